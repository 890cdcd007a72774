package main

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"crypto/tls"
	"encoding/pem"
	"io"
	"log"
	"net"
	"net/http"
	"time"

	"k8s.io/client-go/util/cert"
)

const (
	loopback     = "127.0.0.1"
	unauthorized = `{"kind":"Status","apiVersion":"v1","metadata":{},"status":"Failure","message":"Unauthorized","reason":"Unauthorized","code":401}` + "\n"
)

// server is a running HTTPS server.
type server struct {
	url, token string
	authority  []byte     // the certificate of the CA, in PEM format
	failed     chan error // receives the error that ends the server
	stop       func()     // ends all requests and closes the port
}

// listen starts to serve api on a free loopback port. It logs connection errors to stderr.
func listen(api http.Handler, stderr io.Writer) (*server, error) {
	certificate, key, err := cert.GenerateSelfSignedCertKey(loopback, nil, nil)
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", loopback+":0")
	if err != nil {
		return nil, err
	}
	_, authority := pem.Decode(certificate) // the server's own certificate comes first
	s := &server{url: "https://" + listener.Addr().String(), token: rand.Text(), authority: authority, failed: make(chan error, 1)}
	requests, endRequests := context.WithCancel(context.Background())
	https := &http.Server{
		Handler:           requireToken(s.token, api),
		TLSConfig:         &tls.Config{Certificates: []tls.Certificate{pair}},
		BaseContext:       func(net.Listener) context.Context { return requests },
		ReadHeaderTimeout: 30 * time.Second,
		IdleTimeout:       90 * time.Second,
		ErrorLog:          log.New(stderr, "jobsim-apiserver: ", 0),
	}
	s.stop = func() {
		endRequests() // watches never end by themselves
		grace, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		if https.Shutdown(grace) != nil {
			_ = https.Close() // Shutdown has closed the listener, the only source of errors
		}
	}
	go func() { s.failed <- https.ServeTLS(listener, "", "") }()
	return s, nil
}

// requireToken answers 401 to requests that lack the bearer token.
func requireToken(token string, next http.Handler) http.Handler {
	want := []byte("Bearer " + token)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if subtle.ConstantTimeCompare([]byte(r.Header.Get("Authorization")), want) == 1 {
			next.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusUnauthorized)
		_, _ = io.WriteString(w, unauthorized) // an error means that the client has gone
	})
}
