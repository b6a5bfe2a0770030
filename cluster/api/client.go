package api

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os/user"
	"strings"
	"time"

	"github.com/google/uuid"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/keepalive"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/netfault"
	"github.com/ramaworkshop/ramaworkshop/cluster/sameuser"
)

// Client calls the API of one node. It is safe for concurrent use.
type Client struct {
	// Conn is the gRPC connection. It can also be used for the node's other services.
	Conn *grpc.ClientConn
	// By is the user name under which the cluster logs this client's commands. The default is the user who runs this
	// process.
	By        string
	address   string
	secure    bool
	tlsConfig *tls.Config
	lastProbe probe
	advice    string // appended to a "connection refused" error
}

const (
	// MaxMessage is the maximum size of a request or response. The largest ones contain module source or the cluster
	// state.
	MaxMessage = 64 << 20

	callTimeout     = 30 * time.Second // the timeout of a call whose context has no deadline
	longPollTimeout = 20 * time.Second // how long a node waits for a newer state before it responds

	// pingInterval is the interval between keepalive pings on an idle connection. pingTimeout is how long to wait for
	// the reply.
	pingInterval, pingTimeout = 10 * time.Second, 5 * time.Second
)

// Dial returns a client for the node at the given address. It does not connect yet, so the first request reports any
// connection error. Pass a nil tlsConfig if the node does not use TLS.
func Dial(address string, tlsConfig *tls.Config, opts ...grpc.DialOption) (*Client, error) {
	creds := sameuser.Credentials(tlsConfig)
	pauses := backoff.Config{BaseDelay: 50 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: time.Second}
	conn, err := grpc.NewClient("passthrough:///"+address, append(append(opts, netfault.Self().DialOptions()...),
		grpc.WithTransportCredentials(creds), grpc.WithNoProxy(), grpc.WithDisableServiceConfig(),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: pauses, MinConnectTimeout: 5 * time.Second}),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: pingInterval, Timeout: pingTimeout}),
		grpc.WithPerRPCCredentials(announceRelease{}),
		grpc.WithDefaultCallOptions(grpc.CallContentSubtype(Codec), grpc.MaxCallRecvMsgSize(MaxMessage),
			grpc.MaxCallSendMsgSize(MaxMessage)))...)
	if err != nil {
		return nil, fmt.Errorf("invalid node address %q (expected HOST:PORT, such as localhost:1973): %w", address, err)
	}
	c := &Client{
		Conn: conn, address: address, secure: tlsConfig != nil, tlsConfig: tlsConfig, advice: startClusterAdvice,
	}
	for _, o := range opts {
		if o, ok := o.(ifRefused); ok {
			c.advice = o.advice
		}
	}
	if u, err := user.Current(); err == nil {
		c.By = u.Username
	}
	return c, nil
}

// Close closes the connection.
func (c *Client) Close() error { return c.Conn.Close() }

func call[A any](ctx context.Context, c *Client, name string, q any, opts ...grpc.CallOption) (A, error) {
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, callTimeout)
		defer cancel()
	}
	var a responseEnvelope[A]
	if err := c.Conn.Invoke(ctx, "/"+service+"/"+MethodName(name), q, &a, opts...); err != nil {
		return a.Value, c.explain(ctx, err)
	}
	if a.Refused != nil {
		return a.Value, a.Refused
	}
	return a.Value, nil
}

// temporaryError means that a node cannot serve a request at the moment. The request may be retried.
type temporaryError struct{ text string }

func (l *temporaryError) Error() string { return l.text }

// Later reports whether err is a temporary failure, so that the request may be retried later.
func Later(err error) bool {
	var l *temporaryError
	return errors.As(err, &l)
}

// State returns the cluster's metadata. It retries while there is no leader.
func (c *Client) State(ctx context.Context, q StateQuery) (*Seen, error) {
	return withRetry(ctx, func(ctx context.Context) (*Seen, error) { return c.StateNow(ctx, q) })
}

// StateNow requests the cluster's state once, without the retries of Client.State. Nodes use it to forward requests.
func (c *Client) StateNow(ctx context.Context, q StateQuery) (*Seen, error) {
	return call[*Seen](ctx, c, "State", &q)
}

// withRetry calls request, and retries it after each temporary error until the deadline expires.
func withRetry[A any](ctx context.Context, request func(ctx context.Context) (A, error)) (A, error) {
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, callTimeout)
		defer cancel()
	}
	for {
		a, err := request(ctx)
		if !Later(err) {
			return a, err
		}
		select {
		case <-ctx.Done():
			if cause := context.Cause(ctx); cause != context.DeadlineExceeded {
				return a, fmt.Errorf("%w (%w)", err, cause)
			}
			return a, fmt.Errorf("%w (%w)", err, timeoutError{})
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// timeoutError is context.DeadlineExceeded with a message for operators.
type timeoutError struct{}

func (timeoutError) Error() string { return "timed out" }
func (timeoutError) Unwrap() error { return context.DeadlineExceeded }

// Newer waits for a state that is newer than version q.After.
func (c *Client) Newer(ctx context.Context, q StateQuery) (*Seen, error) {
	for {
		pollCtx, cancel := context.WithTimeout(ctx, longPollTimeout+callTimeout)
		seen, err := c.State(pollCtx, q)
		cancel()
		switch {
		case err == nil && q.AnsweredBy(seen.State.Version, seen.Observed), err != nil && !Later(err):
			return seen, err
		case ctx.Err() != nil:
			return nil, cmp.Or(err, context.Cause(ctx))
		}
	}
}

// Polled is the long-poll timeout: how long a node waits for a newer state before it returns the current one.
const Polled = longPollTimeout

// Nodes returns the nodes, sorted by name.
func (c *Client) Nodes(ctx context.Context) ([]Node, error) {
	return call[[]Node](ctx, c, "Nodes", &NodesQuery{})
}

// Supervisors returns the names of the nodes that can take new workers now.
func (c *Client) Supervisors(ctx context.Context) ([]string, error) {
	nodes, err := c.Nodes(ctx)
	var out []string
	for _, n := range nodes {
		if n.Available() {
			out = append(out, n.Name)
		}
	}
	return out, err
}

// Source returns the module source with the given hash.
func (c *Client) Source(ctx context.Context, q SourceQuery) ([]byte, error) {
	return call[[]byte](ctx, c, "Source", &q)
}

// Log returns the tail of a worker's log. The worker must run on the connected node.
func (c *Client) Log(ctx context.Context, q LogQuery) (string, error) {
	return call[string](ctx, c, "Log", &q)
}

// Worker returns the process history and log of a worker on the connected node.
func (c *Client) Worker(ctx context.Context, q WorkerQuery) (*Worker, error) {
	return call[*Worker](ctx, c, "Worker", &q)
}

// Conducts returns the node's progress in the conductors' Raft log.
func (c *Client) Conducts(ctx context.Context) (meta.Progress, error) {
	return call[meta.Progress](ctx, c, "Conducts", &ConductsQuery{})
}

// Profile returns a profile of the connected node's process.
func (c *Client) Profile(ctx context.Context, q ProfileQuery) ([]byte, error) {
	return call[[]byte](ctx, c, "Profile", &q)
}

// Vouch asks the connected node to promise that it will join only founder's cluster. The founder is a node that is
// about to bootstrap a new cluster.
func (c *Client) Vouch(ctx context.Context, founder Founder) (Vouched, error) {
	return call[Vouched](ctx, c, "Vouch", &founder)
}

// Survey returns the connected node's local view of the cluster, without involving the leader.
func (c *Client) Survey(ctx context.Context, q SurveyQuery) (*Surveyed, error) {
	return call[*Surveyed](ctx, c, "Survey", &q)
}

// Drain marks the connected node as drained, or clears that mark. A drained node takes no new workers.
func (c *Client) Drain(ctx context.Context, q Drainage) error {
	_, err := call[Empty](ctx, c, "Drain", &q)
	return err
}

// Remove removes the named node from the cluster. That node must not be running. Remove retries while the cluster has
// no leader.
func (c *Client) Remove(ctx context.Context, name string) error {
	_, err := withRetry(ctx, func(ctx context.Context) (Empty, error) {
		return Empty{}, c.RemoveNow(ctx, Removal{Name: name})
	})
	return err
}

// RemoveNow is like Remove but does not retry. Nodes use it to forward requests.
func (c *Client) RemoveNow(ctx context.Context, q Removal) error {
	_, err := call[Empty](ctx, c, "Remove", &q)
	return err
}

// Order submits a command to the leader, without retrying.
func (c *Client) Order(ctx context.Context, q Order) (meta.Answer, error) {
	return call[meta.Answer](ctx, c, "Do", &q)
}

type byKey struct{}

// As returns a context for sending commands on behalf of the given user. The operation log then records that user
// instead of Client.By.
func As(ctx context.Context, userName string) context.Context {
	return context.WithValue(ctx, byKey{}, userName)
}

// Do submits an action to the conductors. It retries while there is no leader. If the action is rejected, the error
// is a *meta.Refusal.
func (c *Client) Do(ctx context.Context, a meta.Action) (meta.Answer, error) {
	by, ok := ctx.Value(byKey{}).(string)
	if !ok {
		by = c.By
	}
	cmd, err := meta.Command{ID: uuid.NewString(), By: by, At: time.Now(), Do: a}.Encode()
	if err != nil {
		return meta.Answer{}, err
	}
	return withRetry(ctx, func(ctx context.Context) (meta.Answer, error) {
		return c.Order(ctx, Order{Command: cmd})
	})
}

// maxWorkerFailures is how many times a new worker may fail before Settled stops waiting for it.
const maxWorkerFailures = 5

// Settled waits for a launch, update, scale or destroy operation to finish. Pass it the Answer that Do returned for the
// operation. The optional callbacks receive each intermediate state of the module.
//
// Settled returns the module, or nil if the module no longer exists. It returns an error if the operation fails or is
// stuck.
func (c *Client) Settled(
	ctx context.Context, module string, a meta.Answer, progress ...func(m *meta.Module),
) (*meta.Module, error) {
	q := StateQuery{After: a.Version - 1, Log: true}
	failedStarts := map[uint64]bool{}
	for {
		latest, err := c.Newer(ctx, q)
		if err != nil {
			return nil, err
		}
		m := latest.State.Modules[module]
		for _, o := range latest.State.Log {
			if o.Number != a.Operation || o.Ended == nil {
				continue
			}
			if strings.HasPrefix(o.Failed, "the update failed") {
				// The failure message already names the operation, so do not repeat it.
				return m, fmt.Errorf("%s: %s", module, o.Failed)
			}
			if o.Failed != "" {
				return m, fmt.Errorf("%s: %s failed: %s", module, o.What, o.Failed)
			}
			return m, nil
		}
		if m.Switched() && m.Now().Binary.OtherProtocol() { // a rollback has led to a version that never starts
			return m, fmt.Errorf("%s: %s\nThe module stays down until an update succeeds. Its data is kept", module, m.Reason)
		}
		if w := m.Stuck(); w != nil {
			if failedStarts[w.Incarnation] = true; len(failedStarts) == maxWorkerFailures {
				return m, fmt.Errorf("module %s: a worker on node %s keeps failing to start: %s\nThe previous workers have "+
					"stopped, so no records are being processed. Fix the problem and update %[1]s. The module's data is "+
					"kept", module, w.Node, w.Reason)
			}
		}
		for _, notify := range progress {
			if notify != nil && m != nil {
				notify(m)
			}
		}
		q.After = latest.State.Version
	}
}

// MissingSecrets returns those of the named secrets that are not set on the connected node.
func (c *Client) MissingSecrets(ctx context.Context, names []string) ([]string, error) {
	return call[[]string](ctx, c, "MissingSecrets", &SecretsQuery{names})
}
