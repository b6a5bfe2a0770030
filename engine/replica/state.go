package replica

import (
	"encoding/binary"
	"errors"
	"fmt"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// ErrDamaged means that a replica's store has lost data or belongs to another replica. The damaged replica may have
// forgotten its votes and the entries that it acknowledged, so it must never rejoin its group. Replace it with a
// replica that has a new ID.
var ErrDamaged = errors.New("the replica's data is damaged")

// format is the version number of the encoding. It is the first byte of every message, of every log entry's data, and
// of the stored appliedState.
const format = 1

var (
	appliedKey = storage.GroupKey("applied")
	idKey      = storage.ReplicaKey("id")
	voteKey    = storage.ReplicaKey("vote")
)

// position identifies a log entry.
type position struct{ index, term uint64 }

// membership is the Raft configuration of a group: the replicas that belong to it.
type membership struct {
	conf *pb.ConfState
	// generation is the configuration's version number. Each membership change copies it from Members.Generation.
	generation uint64
}

// appliedState holds the position of the last applied log entry, and the group's membership at that entry. It is
// written atomically with the entry's data.
type appliedState struct {
	position
	membership
}

func (a appliedState) encode() []byte {
	return append(appendNumbers([]byte{format}, a.index, a.term, a.generation), marshal(a.conf)...)
}

// decodeApplied decodes the result of appliedState.encode. An empty b is valid, and means that the replica has no
// snapshot yet.
func decodeApplied(b []byte) (appliedState, error) {
	a := appliedState{membership: membership{conf: &pb.ConfState{}}}
	if len(b) == 0 {
		return a, nil
	}
	if b[0] != format {
		return a, errFormat(b[0])
	}
	rest, ok := readNumbers(b[1:], &a.index, &a.term, &a.generation)
	if !ok || proto.Unmarshal(rest, a.conf) != nil {
		return a, fmt.Errorf("%w: cannot decode its applied state", ErrDamaged)
	}
	return a, nil
}

func errFormat(found byte) error {
	return fmt.Errorf("the replicated data has format %d, but this release of ramaworkshop supports format %d: use the "+
		"release that wrote it, or a newer one", found, format)
}

// hardState is what Raft requires a replica to remember besides its log.
type hardState struct{ term, vote, commit uint64 }

func (h hardState) encode() []byte { return appendNumbers(nil, h.term, h.vote, h.commit) }

// bootstrapAt is the log position at which a new group starts.
//
// The store may already hold data that is not in the log, so a member that joins later needs a snapshot. Starting above
// 0 makes the log look truncated, which forces Raft to send that snapshot.
var bootstrapAt = position{index: 10, term: 1}

// Init prepares db as the store of the replica with the given ID, which must not be 0.
//
// If voters is not empty, Init bootstraps a new group. The stores of all voters must then hold the same data. If voters
// is empty, the replica will wait for a leader to add it to a group.
func Init(db *storage.DB, id uint64, voters []uint64) error {
	b := db.NewBatch()
	defer b.Close()
	b.Set(idKey, appendNumbers(nil, id))
	if len(voters) > 0 {
		b.Set(appliedKey, appliedState{bootstrapAt, membership{conf: &pb.ConfState{Voters: voters}}}.encode())
		b.Set(storage.LogPrefix(), appendNumbers(nil, bootstrapAt.index, bootstrapAt.term))
		b.Set(voteKey, hardState{term: bootstrapAt.term, commit: bootstrapAt.index}.encode())
	}
	return db.Apply(b)
}

// Digest computes a checksum for comparing replicas (see storage.Export.Digest). Replicas that have applied the same
// log entries must get the same checksum.
func Digest(e *storage.Export, from []byte, size int) (sum uint64, next []byte, err error) {
	// Skip appliedKey. Its value includes the group's membership, which replicas can encode differently.
	return e.Digest(from, appliedKey, size)
}

// StoredID returns the ID that Init assigned to a store. It returns 0 if the store has no ID.
func StoredID(db *storage.DB) (id uint64, err error) {
	err = loadNumbers(db, idKey, &id)
	return id, err
}

// loadNumbers decodes the uvarints stored under key into the given variables. It leaves the variables unchanged if the
// key does not exist.
func loadNumbers(db *storage.DB, key []byte, to ...*uint64) error {
	b, found, err := db.Get(nil, key)
	if err != nil || !found {
		return wrapReadError(err)
	}
	if _, ok := readNumbers(b, to...); !ok {
		return fmt.Errorf("%w: cannot decode the key %q", ErrDamaged, key)
	}
	return nil
}

// wrapReadError wraps a read error in ErrDamaged if the cause is corruption. It returns other errors, such as a lack of
// file descriptors, unchanged.
func wrapReadError(err error) error {
	if errors.Is(err, storage.ErrCorrupt) {
		return wrapDamaged(err)
	}
	return err
}

// wrapDamaged wraps a non-nil error in ErrDamaged.
func wrapDamaged(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: %w", ErrDamaged, err)
}

func appendNumbers(b []byte, ns ...uint64) []byte {
	for _, n := range ns {
		b = binary.AppendUvarint(b, n)
	}
	return b
}

func readNumbers(b []byte, to ...*uint64) (rest []byte, ok bool) {
	for _, n := range to {
		v, size := binary.Uvarint(b)
		if size <= 0 {
			return nil, false
		}
		*n, b = v, b[size:]
	}
	return b, true
}

func marshal(m proto.Message) []byte { return marshalAppend(nil, m) }

func marshalAppend(b []byte, m proto.Message) []byte {
	b, err := proto.MarshalOptions{}.MarshalAppend(b, m)
	// Encoding cannot fail, because Raft's messages have no required fields and no strings.
	if err != nil {
		panic(err)
	}
	return b
}
