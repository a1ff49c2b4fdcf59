package conveyor

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"os"
	"strings"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	health "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// The default of 4 MiB would turn larger records into dead letters.
const maxRequestBytes = 64 << 20

// A handler answers one method by filling in the response.
type handler struct {
	method method
	handle func(request, response message) error
}

// A server answers the calls of the nodes.
type server struct {
	*grpc.Server
	host    string
	port    uint32
	usesTLS bool
}

func serve(stopped context.Context, serviceID string, handlers []handler) (*server, error) {
	security, err := serverCredentials()
	if err != nil {
		return nil, err
	}
	address := cmp.Or(os.Getenv("SERVICE_ADDR"), "127.0.0.1:0")
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("SERVICE_ADDR: %w", err)
	}
	host, _, _ := net.SplitHostPort(address)
	s := &server{
		Server:  grpc.NewServer(grpc.Creds(security), grpc.MaxRecvMsgSize(maxRequestBytes)),
		host:    host,
		port:    uint32(listener.Addr().(*net.TCPAddr).Port),
		usesTLS: security != nil,
	}
	health.RegisterHealthServer(s, healthServer{stopped: stopped})
	if len(handlers) > 0 {
		s.RegisterService(describeService(serviceID, handlers), nil)
	}
	go s.Serve(listener)
	return s, nil
}

// describeService handles one request at a time, so that the user's function needs no locks.
func describeService(serviceID string, handlers []handler) *grpc.ServiceDesc {
	var mutex sync.Mutex
	service := &grpc.ServiceDesc{ServiceName: string(handlers[0].method.Parent().FullName())}
	for _, h := range handlers {
		answer := func(_ any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
			if err := checkServiceID(ctx, serviceID); err != nil {
				return nil, err
			}
			request, response := h.method.newRequest(), h.method.newResponse()
			if err := decode(request.Interface()); err != nil {
				return nil, err
			}
			mutex.Lock()
			defer mutex.Unlock()
			// The node sends the records of a cancelled call again.
			if err := ctx.Err(); err != nil {
				return nil, err
			}
			return response.Interface(), h.handle(request, response)
		}
		service.Methods = append(service.Methods, grpc.MethodDesc{MethodName: string(h.method.Name()), Handler: answer})
	}
	return service
}

// checkServiceID refuses a call for an earlier service at this address. A call lists percent-encoded
// ids, or none.
func checkServiceID(ctx context.Context, own string) error {
	asked := strings.Join(metadata.ValueFromIncomingContext(ctx, "conveyor-service-id"), ",")
	if asked == "" {
		return nil
	}
	for encoded := range strings.SplitSeq(asked, ",") {
		if id, _ := url.PathUnescape(encoded); id == own {
			return nil
		}
	}
	return status.Errorf(codes.Unavailable, "this is service %s, not %s", own, asked)
}

// A healthServer ends its watches when the service stops, since they would delay the stop.
type healthServer struct {
	health.UnimplementedHealthServer
	stopped context.Context
}

var serving = &health.HealthCheckResponse{Status: health.HealthCheckResponse_SERVING}

func (healthServer) Check(context.Context, *health.HealthCheckRequest) (*health.HealthCheckResponse, error) {
	return serving, nil
}

func (h healthServer) Watch(_ *health.HealthCheckRequest, watch health.Health_WatchServer) error {
	err := watch.Send(serving)
	select {
	case <-h.stopped.Done():
	case <-watch.Context().Done():
	}
	return err
}
