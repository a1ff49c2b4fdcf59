package conveyor

import (
	"cmp"
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/keepalive"
)

// The lease of three heartbeats leaves time to try the other nodes.
const callTimeout = 3 * time.Second

// A router is the nodes of a cluster. After a failed call, all calls go to the next node.
type router struct {
	nodes   []*grpc.ClientConn
	mutex   sync.Mutex
	current *turn
}

// A turn is the time in which one node gets the calls. Its end cancels them, so that no stream stays
// with a node that hangs or has no majority.
type turn struct {
	index int
	ctx   context.Context
	end   context.CancelFunc
}

func newTurn(index int) *turn {
	ctx, end := context.WithCancel(context.Background())
	return &turn{index: index, ctx: ctx, end: end}
}

func readToken() (string, error) {
	path := os.Getenv("CONVEYOR_TOKEN_FILE")
	if path == "" {
		return os.Getenv("CONVEYOR_TOKEN"), nil
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return "", fmt.Errorf("CONVEYOR_TOKEN_FILE: %w", err)
	}
	words := strings.Fields(string(content))
	if len(words) != 1 {
		return "", fmt.Errorf("CONVEYOR_TOKEN_FILE: the file must have one token")
	}
	return words[0], nil
}

// A bearer adds the current token to each call.
type bearer struct {
	mutex sync.Mutex
	token string
}

func (b *bearer) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if token, err := readToken(); err != nil {
		log.Printf("%v; using the previous token", err)
	} else {
		b.token = token
	}
	if b.token == "" {
		return nil, nil
	}
	return map[string]string{"authorization": "Bearer " + b.token}, nil
}

func (*bearer) RequireTransportSecurity() bool {
	return false
}

func connect() (*router, error) {
	security, err := clientCredentials()
	if err != nil {
		return nil, err
	}
	token, err := readToken()
	if err != nil {
		return nil, err
	}
	login := &bearer{token: token}
	reconnect := grpc.ConnectParams{Backoff: backoff.DefaultConfig, MinConnectTimeout: callTimeout}
	reconnect.Backoff.MaxDelay = 2 * time.Second
	r := &router{current: newTurn(0)}
	for address := range strings.SplitSeq(cmp.Or(os.Getenv("CONVEYOR_SERVER"), "127.0.0.1:50051"), ",") {
		node, err := grpc.NewClient(
			strings.TrimSpace(address),
			grpc.WithTransportCredentials(security),
			grpc.WithPerRPCCredentials(login),
			grpc.WithConnectParams(reconnect),
			grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second}),
		)
		if err != nil {
			return nil, fmt.Errorf("CONVEYOR_SERVER: %w", err)
		}
		r.nodes = append(r.nodes, node)
	}
	return r, nil
}

func (r *router) currentTurn() *turn {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.current
}

// skip moves on from a node. Several calls can fail in one turn, and must not skip the next node too.
func (r *router) skip(failed *turn) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.current == failed {
		failed.end()
		r.current = newTurn((failed.index + 1) % len(r.nodes))
	}
}

// call sends one request and returns its response. On the wire, this is also a valid stream.
func (r *router) call(m method, request message) (message, error) {
	turn := r.currentTurn()
	ctx, cancel := context.WithTimeout(turn.ctx, callTimeout)
	defer cancel()
	response := m.newResponse()
	err := r.nodes[turn.index].Invoke(ctx, m.path(), request.Interface(), response.Interface())
	if err != nil {
		r.skip(turn)
	}
	return response, err
}

// A stream is an open call with many requests and responses.
type stream struct {
	call   grpc.ClientStream
	method method
	cancel context.CancelFunc
	skip   func()
}

func (r *router) open(m method) (*stream, error) {
	turn := r.currentTurn()
	ctx, cancel := context.WithCancel(turn.ctx)
	description := &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}
	call, err := r.nodes[turn.index].NewStream(ctx, description, m.path())
	if err != nil {
		cancel()
		r.skip(turn)
		return nil, err
	}
	return &stream{call: call, method: m, cancel: cancel, skip: func() { r.skip(turn) }}, nil
}

// send leaves its error to receive, which gets the status of the call.
func (s *stream) send(request message) {
	_ = s.call.SendMsg(request.Interface())
}

func (s *stream) receive() (message, error) {
	response := s.method.newResponse()
	err := s.call.RecvMsg(response.Interface())
	if err != nil {
		s.skip()
	}
	return response, err
}
