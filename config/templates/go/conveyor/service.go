// Package conveyor connects a function to the router. You need not change it.
//
// It registers the service, renews its lease with heartbeats, answers health checks, and finishes its
// work before it stops. Environment variables:
//
//	CONVEYOR_SERVER   nodes of the router, separated by commas; the default is 127.0.0.1:50051
//	CONVEYOR_TOKEN    token, if the router requires one
//	CONVEYOR_TOKEN_FILE or a file with it, which is read for each call
//	CONVEYOR_TLS__CA, CONVEYOR_TLS__CERT, CONVEYOR_TLS__KEY   files, if the router uses TLS
//	SERVICE_ADDR      where the router reaches this service; the default is 127.0.0.1 with a free port
//	SERVICE_TLS__CERT, SERVICE_TLS__KEY   files, to serve with TLS
//	SERVICE_TLS__CA   file, to accept only callers with a certificate of this authority
package conveyor

import (
	"context"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"os/signal"
	"syscall"
	"time"
)

const stopTimeout = 20 * time.Second

// A service answers calls with its handlers, or does its own work.
type service struct {
	name     string
	kind     string
	handlers []handler
	// work returns once the service is stopped. An earlier return stops the service.
	work func(stopped context.Context, nodes *router)
}

// run returns after a signal or a drain. An error ends the process.
func (s service) run() {
	if err := s.serveUntilStopped(); err != nil {
		log.Fatal(err)
	}
}

func (s service) serveUntilStopped() error {
	stopped, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	nodes, err := connect()
	if err != nil {
		return err
	}
	id := fmt.Sprintf("%s-%08x", s.name, rand.Uint32())
	server, err := serve(stopped, id, s.handlers)
	if err != nil {
		return err
	}
	worked := make(chan struct{})
	go func() {
		defer close(worked)
		if s.work != nil {
			s.work(stopped, nodes)
			stop()
		}
	}()
	entry := &registration{router: nodes, server: server, name: s.name, kind: s.kind, serviceID: id}
	if err := entry.keep(stopped); err != nil {
		return err
	}
	stop()
	log.Print("stopping")
	if entry.deregister(true) {
		defer entry.deregister(false)
	}
	finished := make(chan struct{})
	go func() {
		defer close(finished)
		server.GracefulStop()
		<-worked
	}()
	select {
	case <-finished:
		return nil
	case <-time.After(stopTimeout):
		return fmt.Errorf("work is unfinished after %v; its records will be sent again", stopTimeout)
	}
}
