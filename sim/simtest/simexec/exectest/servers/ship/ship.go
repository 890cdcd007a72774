// Package ship is the work that all example workers do.
package ship

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"time"
)

// A Shipper ships orders, which takes a second each and is safe to repeat.
type Shipper struct {
	Transport http.RoundTripper
	// AcksEarly selects a bug that loses orders: the acknowledgement comes before the work.
	AcksEarly bool
}

// Handle calls [Shipper.Handle] for a main package. The variable ACK=early selects the bug.
func Handle(ctx context.Context, order string, ack func() error) error {
	return Shipper{AcksEarly: os.Getenv("ACK") == "early"}.Handle(ctx, order, ack)
}

// Handle ships an order, and acknowledges it.
func (s Shipper) Handle(ctx context.Context, order string, ack func() error) error {
	if s.AcksEarly {
		if err := ack(); err != nil {
			return err
		}
		return s.ship(ctx, order)
	}
	if err := s.ship(ctx, order); err != nil {
		return err
	}
	return ack()
}

func (s Shipper) ship(ctx context.Context, order string) error {
	time.Sleep(time.Second)
	request, _ := http.NewRequestWithContext(ctx, "PUT", "http://shop/"+order, nil)
	client := http.Client{Transport: s.Transport, Timeout: 10 * time.Second}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("shipping %s: %s", order, response.Status)
	}
	return nil
}
