package kubectl

import (
	"fmt"
	"net"
	"net/url"
	"strings"

	"github.com/jobsim/jobsim/pod"
)

// probe writes one line that describes a container's probe, unless p is nil (kubectl:
// DescribeProbe).
func (w *describeWriter) probe(title string, p *pod.Probe) {
	if p == nil {
		return
	}
	w.line(2, "%s:\t%s delay=%ds timeout=%ds period=%ds successThreshold=%d failureThreshold=%d", title, probeAction(p),
		p.InitialDelaySeconds, p.TimeoutSeconds, p.PeriodSeconds, p.SuccessThreshold, p.FailureThreshold)
}

func probeAction(p *pod.Probe) string {
	switch {
	case p.Exec != nil:
		return fmt.Sprintf("exec %v", p.Exec.Command)
	case p.HTTPGet != nil:
		get := p.HTTPGet
		address := url.URL{Scheme: strings.ToLower(get.Scheme), Host: net.JoinHostPort(get.Host, get.Port.String()), Path: get.Path}
		return "http-get " + address.String()
	case p.TCPSocket != nil:
		return "tcp-socket " + p.TCPSocket.Host + ":" + p.TCPSocket.Port.String()
	case p.GRPC != nil && p.GRPC.Service != nil:
		return fmt.Sprintf("grpc <pod>:%d %s", p.GRPC.Port, *p.GRPC.Service)
	}
	return "unknown"
}
