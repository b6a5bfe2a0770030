package client

import (
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/trace"
)

// Greeting is the JSON handshake that a process sends when it opens a link to a worker.
type Greeting struct {
	Module   string `json:"module"`
	Instance uint64 `json:"instance"`
	// Identity identifies the instance that the caller wants to reach.
	Identity
	// Worker is the caller's worker number, and Sum is the checksum of the caller's program. Both are set only if the
	// caller is a worker of the same instance.
	Worker *int   `json:"worker,omitempty"`
	Sum    uint64 `json:"sum,omitempty"`
	// Redial is used together with Worker. It is set if this link replaces an earlier one, whose undelivered messages
	// the caller has discarded.
	Redial bool `json:"redial,omitempty"`
	// If Metadata is set, the caller wants only the module's metadata.
	Metadata bool `json:"metadata,omitempty"`
	// If Busy is set, the caller wants only a report of the worker's blocked task threads.
	Busy bool `json:"busy,omitempty"`
	// If Telemetry is set, the caller wants only the worker's metrics, as a telemetry.Worker.
	Telemetry bool `json:"telemetry,omitempty"`
	// Trace, if set, identifies a depot record, and the caller wants only that record's trace. A zero Record asks for
	// the latest traces.
	Trace *trace.Record `json:"trace,omitempty"`
	// If Profile is set, the caller wants a profile of that kind from the worker process. The Lasts field specifies how
	// long to collect samples.
	Profile string        `json:"profile,omitempty"`
	Lasts   time.Duration `json:"lasts,omitempty"`
	// Copy requests the data of the listed tasks, which the calling worker is taking over.
	Copy []int `json:"copy,omitempty"`
	// CopyFor is used together with Copy. It is the number of the module instance that the calling worker belongs to.
	CopyFor uint64 `json:"copy_for,omitempty"`
	// Check asks the worker to verify its data. The link is then used for nothing else. See AskCheck.
	Check *Check `json:"check,omitempty"`
	// Backup and Restore request that the link be used for a backup or a restore. See package backup.
	Backup  bool `json:"backup,omitempty"`
	Restore bool `json:"restore,omitempty"`
	// Replica is the caller's replica ID, if the caller is a replica. Subscribe asks the receiving replica to send an
	// Announcement whenever it starts or stops serving as leader.
	Replica   uint64 `json:"replica,omitempty"`
	Subscribe bool   `json:"subscribe,omitempty"`
}
