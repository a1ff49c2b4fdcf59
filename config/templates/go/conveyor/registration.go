package conveyor

import (
	"context"
	"fmt"
	"log"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

const (
	heartbeatSeconds = 5
	retryPause       = 500 * time.Millisecond
)

var (
	registerMethod   = findMethod("registry.ServiceRegistry.Register")
	heartbeatMethod  = findMethod("registry.ServiceRegistry.Heartbeat")
	deregisterMethod = findMethod("registry.ServiceRegistry.Deregister")
)

// A registration is the entry of a service in the registry.
type registration struct {
	router    *router
	server    *server
	name      string
	kind      string
	serviceID string
	id        string // Empty until the first registration.
}

// keep registers and sends heartbeats, until the service is stopped or drained. It fails if
// every node refuses the first registration.
func (r *registration) keep(stopped context.Context) error {
	for refusals := 0; stopped.Err() == nil; {
		mustDrain, err := r.renew()
		if mustDrain {
			log.Print("the router asks this service to drain")
			return nil
		}
		if err == nil {
			sleep(stopped, heartbeatSeconds*time.Second)
			continue
		}
		if r.id == "" && isRefusal(err) {
			if refusals++; refusals >= len(r.router.nodes) {
				return fmt.Errorf("the router refuses the registration: %w", err)
			}
		}
		log.Printf("a call to the router failed; trying the next node: %v", err)
		sleep(stopped, retryPause)
	}
	return nil
}

func isRefusal(err error) bool {
	code := status.Code(err)
	return code == codes.Unauthenticated || code == codes.PermissionDenied || code == codes.InvalidArgument
}

// renew gives each heartbeat its own stream, for the timeout.
func (r *registration) renew() (mustDrain bool, err error) {
	if r.id == "" {
		return false, r.register()
	}
	request := r.newRequest(heartbeatMethod)
	request.edit("health").set("status", "HEALTH_STATUS_HEALTHY")
	response, err := r.router.call(heartbeatMethod, request)
	if err != nil {
		return false, err
	}
	if !response.get("acknowledged").Bool() {
		return false, r.register()
	}
	for _, command := range response.list("commands") {
		mustDrain = mustDrain || command.has("drain")
	}
	return mustDrain, nil
}

func (r *registration) register() error {
	request := registerMethod.newRequest()
	request.edit("identity").set("service_id", r.serviceID).set("name", r.name).set("service_type", r.kind)
	request.edit("endpoint").set("host", r.server.host).set("port", r.server.port).set("use_tls", r.server.usesTLS)
	request.edit("heartbeat_interval").set("seconds", int64(heartbeatSeconds))
	response, err := r.router.call(registerMethod, request)
	if err != nil {
		return err
	}
	r.id = response.get("registration_id").String()
	log.Printf("registered %s at %s:%d", r.name, r.server.host, r.server.port)
	return nil
}

// deregister reports whether a node has confirmed it. With isGraceful, the nodes start no more calls
// but wait for those that run.
func (r *registration) deregister(isGraceful bool) bool {
	if r.id == "" {
		return false
	}
	request := r.newRequest(deregisterMethod).set("graceful", isGraceful)
	for range r.router.nodes {
		_, err := r.router.call(deregisterMethod, request)
		if err == nil || status.Code(err) == codes.NotFound {
			return true
		}
		log.Printf("cannot deregister: %v", err)
	}
	return false
}

func (r *registration) newRequest(m method) message {
	return m.newRequest().set("service_id", r.serviceID).set("registration_id", r.id)
}

// sleep returns early when the service stops.
func sleep(stopped context.Context, duration time.Duration) {
	select {
	case <-stopped.Done():
	case <-time.After(duration):
	}
}
