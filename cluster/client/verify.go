package client

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// Check asks a worker process to verify its data. Exactly one field is set.
type Check struct {
	// Files asks the process to verify the checksums of its files.
	Files bool `json:"files,omitempty"`
	// Compare asks a leader to compare all data with that of its followers.
	Compare bool `json:"compare,omitempty"`
	// Digest asks a replica to hash a key range, for comparison with the other replicas. The value is the ID of the log
	// entry that specifies the range.
	Digest uint64 `json:"digest,omitempty"`
}

// Checked is a response to a Check. The worker sends any number of progress responses, and then a final response in
// which Done is set.
type Checked struct {
	Done bool `json:"done,omitempty"`
	// Error says why the check could not be completed.
	Error string `json:"error,omitempty"`

	// Bytes is the total size of the verified files. If a file is damaged, Damage describes the problem.
	Bytes  int64  `json:"bytes,omitempty"`
	Damage string `json:"damage,omitempty"`

	// Sum and Next are set in response to Check.Digest. Sum is the hash of the requested key range. Next is the first
	// key of the following range, or nil after the last range.
	Sum  uint64 `json:"sum,omitempty"`
	Next []byte `json:"next,omitempty"`

	// These fields answer Check.Compare. Compared lists the replicas whose data was fully compared. Diverged lists the
	// replicas whose data differs from the majority's. Undecided is set if the data differs and no majority agrees.
	Compared  []uint64 `json:"compared,omitempty"`
	Diverged  []uint64 `json:"diverged,omitempty"`
	Undecided bool     `json:"undecided,omitempty"`
}

// checkStallTimeout is how long AskCheck waits for the next sign of progress from a worker that is verifying its data.
const checkStallTimeout = 30 * time.Second

// AskCheck asks a worker process to verify its data, and waits for the result. greeting.Check selects the kind of
// verification.
func AskCheck(ctx context.Context, host *link.Host, address, peerID string, greeting Greeting) Checked {
	hello, _ := json.Marshal(greeting) // cannot fail
	responses := checkResponses{make(chan struct{}, 1), make(chan Checked, 1)}
	l := host.Dial(address, peerID, hello, responses)
	defer l.Close()
	for limit := responseTimeout; ; limit = checkStallTimeout {
		select {
		case <-responses.progress:
		case c := <-responses.result:
			return c
		case <-time.After(limit):
			return Checked{Error: fmt.Sprintf("no response within %v", limit)}
		case <-ctx.Done():
			return Checked{Error: context.Cause(ctx).Error()}
		}
	}
}

type checkResponses struct {
	progress chan struct{}
	result   chan Checked
}

// Receive implements link.Handler.
func (r checkResponses) Receive(_ *link.Link, messages [][]byte) {
	var c Checked
	switch err := json.Unmarshal(messages[len(messages)-1], &c); {
	case err != nil:
		r.Gone(nil, fmt.Errorf("invalid response: %w", err))
	case c.Done:
		trySend(r.result, c)
	default:
		trySend(r.progress, struct{}{})
	}
}

// Gone implements link.Handler.
func (r checkResponses) Gone(_ *link.Link, cause error) {
	trySend(r.result, Checked{Error: cause.Error()})
}

func trySend[T any](to chan T, v T) {
	select {
	case to <- v:
	default:
	}
}

// Check asks a worker process to verify its data, and waits for the result. For a replicated worker, r is the replica
// to ask. For an unreplicated worker, r.ID is 0.
func (o *Opened) Check(
	ctx context.Context, module string, i *meta.Instance, worker int, r meta.Replica, c Check,
) Checked {
	id := WorkerID(i.Number, worker)
	if r.ID != 0 {
		id = ReplicaID(i.Number, worker, r.ID)
	}
	hi := Greeting{Module: module, Instance: i.Number, Identity: Identity{Store: i.StoreID}, Check: &c}
	return AskCheck(ctx, o.host, r.Address, id, hi)
}
