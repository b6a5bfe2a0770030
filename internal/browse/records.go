package browse

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Record is a depot record.
type Record struct {
	Offset int64
	Value  any
	// Millis is the Unix time of the append in milliseconds, or 0 if it is unknown.
	Millis int64
	// A depot migration can leave a record without a Value. If the migration dropped the record, Dropped is set. If it
	// failed on the record, the Why field holds the error.
	Dropped bool
	Why     string

	isShortened bool // set by Reader.Preview
}

const droppedProblem = "dropped by a migration"

// Problem explains why the record has no value, or returns "".
func (r Record) Problem() string {
	if r.Dropped {
		return droppedProblem
	}
	return r.Why
}

// Records reads the offsets [from, to) of a depot partition. Reading applies the depot's migration, if it has one. If
// the migration fails on a record, the other records are still returned.
func Records(
	ctx context.Context, c *engine.Router, module, depot string, partition int, from, to int64,
) ([]Record, error) {
	if from >= to {
		return nil, nil
	}
	vs, err := c.Read(ctx, module, depot, partition, from, to)
	migrationFailed := errors.Is(err, task.ErrMigration)
	switch single := to-from == 1; {
	case err != nil && !migrationFailed:
		return nil, err
	case migrationFailed && single:
		why := strings.TrimPrefix(err.Error(), fmt.Sprintf("read %s at %d: ", depot, from))
		return []Record{{Offset: from, Why: why}}, nil
	case migrationFailed:
	case int64(len(vs)) == to-from:
		out := make([]Record, len(vs))
		for i, v := range vs {
			out[i] = Record{Offset: from + int64(i), Value: v}
		}
		return out, nil
	case len(vs) == 0:
		out := make([]Record, to-from)
		for i := range out {
			out[i] = Record{Offset: from + int64(i), Dropped: true}
		}
		return out, nil
	}
	// Bisect the range to find the records that a migration dropped or could not convert. c.Read does not report their
	// offsets.
	half := from + (to-from)/2
	a, err := Records(ctx, c, module, depot, partition, from, half)
	if err != nil {
		return nil, err
	}
	b, err := Records(ctx, c, module, depot, partition, half, to)
	return append(a, b...), err
}
