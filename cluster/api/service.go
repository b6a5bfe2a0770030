package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/netfault"
)

// Service is the API that a node implements.
type Service interface {
	// State returns the cluster's metadata.
	State(ctx context.Context, q *StateQuery) (*Seen, error)
	// Nodes returns the nodes, sorted by name.
	Nodes(ctx context.Context, q *NodesQuery) ([]Node, error)
	// Do submits a command to the leader.
	Do(ctx context.Context, q *Order) (meta.Answer, error)
	// Source returns a module's source code.
	Source(ctx context.Context, q *SourceQuery) ([]byte, error)
	// Log returns the tail of a worker's log. The worker must be on this node.
	Log(ctx context.Context, q *LogQuery) (string, error)
	// Worker returns the process history and log of a worker on this node.
	Worker(ctx context.Context, q *WorkerQuery) (*Worker, error)
	// Conducts returns this node's progress in the conductors' Raft log.
	Conducts(ctx context.Context, q *ConductsQuery) (meta.Progress, error)
	// Profile returns a profile of this node's process.
	Profile(ctx context.Context, q *ProfileQuery) ([]byte, error)
	// MissingSecrets returns those of the named secrets that this node's workers lack.
	MissingSecrets(ctx context.Context, q *SecretsQuery) ([]string, error)
	// Vouch asks this node to promise that it will join only the caller's cluster. The caller is a node that wants to
	// bootstrap a new cluster.
	Vouch(ctx context.Context, q *Founder) (Vouched, error)
	// Survey returns this node's local view of the cluster. The caller is another node, which either cannot find a
	// leader or has been restored from a backup.
	Survey(ctx context.Context, q *SurveyQuery) (*Surveyed, error)
	// Drain marks this node as drained, or clears the mark. A drained node takes no new workers.
	Drain(ctx context.Context, q *Drainage) (Empty, error)
	// Remove asks the leader to remove a node that is not running.
	Remove(ctx context.Context, q *Removal) (Empty, error)

	// Upload prepares this node to receive a binary. Call the returned store function with the binary's content. store
	// is nil if the node already has an intact copy.
	Upload(ctx context.Context, q *BinaryQuery) (store func(content io.Reader) error, err error)
	// Download opens this node's copy of a binary.
	Download(ctx context.Context, q *BinaryQuery) (io.ReadCloser, error)
	// Ship uploads this node's copy of a binary to another node.
	Ship(ctx context.Context, q *Shipment) (Empty, error)
	// Inspect runs a binary on this node, to describe or check the module that the binary contains.
	Inspect(ctx context.Context, q *Inspection) (*Inspected, error)
}

// StateQuery is a request for the cluster state.
type StateQuery struct {
	// After is the state version that the caller already has. The node delays its response until it has a newer version
	// or the long-poll timeout (Polled) expires. If After is 0, the node responds immediately.
	After uint64 `json:"after,omitempty"`
	// Fresh requests a state that includes all acknowledged commands. Otherwise the state may be slightly stale.
	Fresh bool `json:"fresh,omitempty"`
	// Log requests the operation log along with the state.
	Log bool `json:"log,omitempty"`
	// Tokens requests the access tokens along with the state.
	Tokens bool `json:"tokens,omitempty"`
	// Observed, if set, makes the long poll also return on uncommitted changes, such as a worker restart while there is
	// no leader. Copy the value from Seen.Observed in the previous response.
	//
	// The field is only for callers that route messages to workers. While there is no leader, these callers also
	// receive the addresses of workers on unreachable nodes.
	Observed *uint32 `json:"observed,omitempty"`
	Hops     int     `json:"hops,omitempty"` // how many times the request has been forwarded
}

// AnsweredBy reports whether the cluster state has changed, so that the long poll q can return. The arguments are the
// current State.Version and Seen.Observed.
func (q StateQuery) AnsweredBy(version uint64, observed uint32) bool {
	return version > q.After || version == q.After && q.Observed != nil && *q.Observed != observed
}

// ObservedBits is the width of the digest in Seen.Observed.
const ObservedBits = 24

// Seen is a node's response to a StateQuery. It holds the cluster state as that node knows it, without the modules'
// source code.
type Seen struct {
	State *meta.State `json:"state"`
	// Leader is the name of the node that is the Raft leader, or "" if there is none. Without a leader, no change to
	// the state can be committed.
	Leader string `json:"leader,omitempty"`
	// Observed is a digest of the changes in State that Raft has not committed, or 0 if there are none. An example of
	// such a change is a worker restart that this node saw while there was no leader.
	Observed uint32 `json:"observed,omitempty"`
}

// NodesQuery asks for the nodes.
type NodesQuery struct{}

// Node describes a member of the cluster.
type Node struct {
	Name    string `json:"name"`
	Address string `json:"address"`
	// State is "alive", "leaving", "left", "failed" or "missing". A missing node is a Raft voter that is absent from
	// the gossip member list.
	State   string   `json:"state"`
	Roles   []string `json:"roles"`
	Workers int      `json:"workers"` // the number of workers on the node
	Leader  bool     `json:"leader,omitempty"`
	Version string   `json:"version"`
	// Voter is set if the node is a member of the Raft configuration. If the configuration is unknown, Voter is false
	// for every node.
	Voter bool `json:"voter,omitempty"`
	// Drained is set for a node that takes no new workers.
	Drained bool `json:"drained,omitempty"`
	// Platform is the node's GOOS/GOARCH, and Protocol is its protocol number. Both are empty for a missing node.
	Platform string `json:"platform,omitempty"`
	Protocol string `json:"protocol,omitempty"`
	// AllowNative is set if the node is allowed to run compiled modules.
	AllowNative bool `json:"allow_native,omitempty"`
	meta.Impairment
}

// Order is a request to apply a command to the cluster state.
type Order struct {
	Command json.RawMessage `json:"command"` // encoded by meta.Command.Encode
	Hops    int             `json:"hops,omitempty"`
}

// SourceQuery requests the module source code with the given hash.
type SourceQuery struct {
	Hash string `json:"hash"`
	Hops int    `json:"hops,omitempty"`
}

// LogQuery asks for the end of a worker's log. Bytes limits the size of the result.
type LogQuery struct {
	Module string `json:"module"`
	Worker int    `json:"worker"`
	Bytes  int    `json:"bytes"`
}

// WorkerQuery requests a worker's process history and the end of its log. The Find field filters the log lines by
// substring, and the Lines field limits their number.
type WorkerQuery struct {
	Module   string `json:"module"`
	Instance uint64 `json:"instance"`
	Worker   int    `json:"worker"`
	Find     string `json:"find,omitempty"`
	Lines    int    `json:"lines"`
}

// Worker is a worker's process history and log, as recorded by its node.
type Worker struct {
	// Starts counts how often the node has started the worker since the node itself came up. Processes lists the
	// worker's most recent processes, oldest first.
	Starts    int       `json:"starts"`
	Processes []Process `json:"processes"`
	Log       []string  `json:"log"`
	// NoLog is the reason why the log is unavailable.
	NoLog string `json:"no_log,omitempty"`
}

// Process describes a current or past process of a worker.
type Process struct {
	PID         int       `json:"pid"`
	Incarnation uint64    `json:"incarnation"`
	Began       time.Time `json:"began"`
	// Ended is the time at which the process exited, or nil if it is running. The Why field gives the reason for the
	// exit.
	Ended *time.Time `json:"ended,omitempty"`
	Why   string     `json:"why,omitempty"`
}

// ConductsQuery is the request of Service.Conducts, which reports a conductor's Raft progress.
type ConductsQuery struct{}

// ProfileQuery requests a profile of a node's process. For a CPU profile, the Lasts field is the sampling duration.
type ProfileQuery struct {
	Kind  string        `json:"kind"`
	Lasts time.Duration `json:"lasts,omitempty"`
}

// SecretsQuery names secrets that a module reads.
type SecretsQuery struct {
	Names []string `json:"names"`
}

// Founder is a node that wants to bootstrap a cluster.
type Founder struct {
	ID   string `json:"id"`
	Name string `json:"name"`
}

// Vouched is a node's response to Service.Vouch, which asks the node to help bootstrap a new cluster. Free is true if
// the node agrees. By agreeing, the node promises not to join any other cluster.
type Vouched struct {
	Free bool   `json:"free"`
	Why  string `json:"why,omitempty"` // the reason if Free is false
}

// Empty is the response of a call that returns no data.
type Empty struct{}

// Removal names a node to remove.
type Removal struct {
	Name string `json:"name"`
	Hops int    `json:"hops,omitempty"`
}

// Drainage is the request of Service.Drain. It tells a node to stop taking new workers, or to resume if Drained is
// false. Name must be that node's own name.
type Drainage struct {
	Name    string `json:"name"`
	Drained bool   `json:"drained"`
}

// SurveyQuery asks a node for its copy of the cluster state. The node sends the state only if the version exceeds
// After.
//
// Set Position to get the node's Raft position instead, or Health to get its health report.
type SurveyQuery struct {
	After    uint64 `json:"after,omitempty"`
	Position bool   `json:"position,omitempty"`
	Health   bool   `json:"health,omitempty"`
}

// Health is a node's own report on its disk and its network connections.
type Health struct {
	Disk meta.Disk `json:"disk,omitempty"`
	// Reaches lists the nodes that answered this node's last probe. CutFrom lists the nodes that repeatedly fail to
	// answer this node, although they answer other nodes.
	Reaches []string `json:"reaches,omitempty"`
	CutFrom []string `json:"cut_from,omitempty"`
	// Misses lists the nodes that have not answered this node's last probe.
	Misses []string `json:"misses,omitempty"`
}

// Surveyed is a node's local view of the cluster.
type Surveyed struct {
	ID string `json:"id"`
	// Version is the version of the newest state that the node has seen.
	Version uint64        `json:"version"`
	State   *meta.State   `json:"state,omitempty"`
	Workers []meta.Report `json:"workers,omitempty"`
	// Position summarizes the node's Raft state: its term, the end of its log, and the voters. Leads is true if a
	// quorum has just confirmed the node as leader. Both fields are set only if SurveyQuery.Position was set.
	Position meta.Position `json:"position,omitzero"`
	Leads    bool          `json:"leads,omitempty"`
	// Health is the node's report on its disk and network connections. It is set only on request (SurveyQuery.Health).
	Health Health `json:"health,omitzero"`
}

const service = "ramaworkshop.Node"

// streamWindow is the size of gRPC's flow control window. A fixed size disables gRPC's bandwidth estimation.
const streamWindow = 4 << 20

// ServerOptions returns the options for the gRPC server of a node.
func ServerOptions() []grpc.ServerOption {
	return append(netfault.Self().ServerOptions(),
		// Without this policy, gRPC closes a connection on which a Client sends pings.
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: pingInterval / 2, PermitWithoutStream: true}),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: pingInterval, Timeout: pingTimeout}),
		grpc.StaticStreamWindowSize(streamWindow), grpc.StaticConnWindowSize(streamWindow),
		grpc.MaxRecvMsgSize(MaxMessage), grpc.MaxSendMsgSize(MaxMessage), grpc.UnknownServiceHandler(refuseUnknown),
	)
}

// Register serves a node's API on a gRPC server. The function authorize is called for each request, and rejects the
// request by returning an error. For example, it can allow only nodes to call a certain method.
func Register(s *grpc.Server, node Service, authorize func(ctx context.Context, method string) error) {
	g := &authorizedService{node, authorize}
	s.RegisterService(&grpc.ServiceDesc{ServiceName: service, HandlerType: (*any)(nil), Methods: []grpc.MethodDesc{
		method("State", Service.State), method("Nodes", Service.Nodes), method("Do", Service.Do),
		method("Source", Service.Source), method("Log", Service.Log), method("Vouch", Service.Vouch),
		method("Worker", Service.Worker), method("Conducts", Service.Conducts), method("Profile", Service.Profile),
		method("Survey", Service.Survey), method("Drain", Service.Drain),
		method("Remove", Service.Remove), method("Ship", Service.Ship),
		method("Inspect", Service.Inspect), method("MissingSecrets", Service.MissingSecrets), unnumberedState(),
	}, Streams: transfers}, g)
}

type authorizedService struct {
	Service
	authorize func(ctx context.Context, method string) error
}

// responseEnvelope holds either a call's result or the node's refusal. Sent as a plain gRPC error, a refusal would lose
// its Kind and could be mistaken for a connection failure.
type responseEnvelope[A any] struct {
	Value   A             `json:"value"`
	Refused *meta.Refusal `json:"refused,omitempty"`
}

func method[Q, A any](name string, call func(Service, context.Context, *Q) (A, error)) grpc.MethodDesc {
	return grpc.MethodDesc{MethodName: MethodName(name), Handler: func(srv any, ctx context.Context,
		decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
		q := new(Q)
		if err := decode(q); err != nil {
			return nil, status.Errorf(codes.InvalidArgument, "cannot decode the request: %v", err)
		}
		g := srv.(*authorizedService)
		if err := g.authorize(ctx, name); err != nil {
			return nil, status.Error(codes.PermissionDenied, err.Error())
		}
		v, err := call(g.Service, ctx, q)
		var refused *meta.Refusal
		switch {
		case err == nil:
			return &responseEnvelope[A]{Value: v}, nil
		case errors.As(err, &refused):
			return &responseEnvelope[A]{Refused: refused}, nil
		}
		return nil, status.Error(codes.Aborted, err.Error())
	}}
}

// Codec is the name of the API's gRPC codec. It passes byte slices through unchanged and encodes everything else as
// JSON.
const Codec = "ramaworkshop-json"

type codec struct{}

func init() { encoding.RegisterCodecV2(codec{}) }

func (codec) Name() string { return Codec }

func (codec) Marshal(v any) (mem.BufferSlice, error) {
	if b, ok := v.([]byte); ok {
		return mem.BufferSlice{mem.SliceBuffer(b)}, nil
	}
	b, err := json.Marshal(v)
	return mem.BufferSlice{mem.SliceBuffer(b)}, err
}

func (codec) Unmarshal(data mem.BufferSlice, v any) error {
	b := data.Materialize()
	if to, ok := v.(*[]byte); ok {
		*to = b
		return nil
	}
	if err := json.Unmarshal(b, v); err != nil {
		return fmt.Errorf("decode %T: %w", v, err)
	}
	return nil
}
