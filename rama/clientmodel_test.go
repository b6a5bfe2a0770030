package rama_test

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// clientModel records what a client was asked and what it answered, and compares that with the depots.
type clientModel struct {
	mu      sync.Mutex
	records []*modelRecord // by ID
	// returned lists the records whose calls have returned.
	returned []*modelRecord
	closes   []modelClose
}

// noWriter marks a record whose position in its partition is not checked.
const noWriter = -1

type modelRecord struct {
	id, writer, key int
	depot           string
	level           Option
	unfinished      bool // the topology never finishes the record
	// mayFail is set if the record is invalid, its context ends, or the client closes. Others must be stored.
	mayFail bool

	future *Future
	waited bool
	// err is the result that the writer received, and lateErr that of a Wait after the last Close.
	err, lateErr error
	copies       int
}

func (r *modelRecord) value() M { return M{"id": r.id, "key": r.key, "unfinished": r.unfinished} }

func (r *modelRecord) String() string {
	return fmt.Sprintf("record %d (%s, %v, error %v, later %v)", r.id, r.depot, r.level, r.err, r.lateErr)
}

// modelClose is a call of Close, with the records that were appended before it began.
type modelClose struct {
	earlier []*modelRecord
	err     error
}

func (m *clientModel) add(r *modelRecord) *modelRecord {
	m.mu.Lock()
	defer m.mu.Unlock()
	r.id = len(m.records)
	m.records = append(m.records, r)
	return r
}

func (m *clientModel) started(r *modelRecord, f *Future) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r.future = f
	m.returned = append(m.returned, r)
}

func (m *clientModel) returnedSoFar() []*modelRecord {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clip(m.returned)
}

func (m *clientModel) close(c *Cluster) {
	call := modelClose{earlier: m.returnedSoFar()}
	call.err = c.Close()
	m.mu.Lock()
	defer m.mu.Unlock()
	m.closes = append(m.closes, call)
}

func (m *clientModel) waitForAll() {
	for _, r := range m.returnedSoFar() {
		if r.future != nil {
			_, r.lateErr = r.future.Wait(context.Background())
		}
	}
}

// reportedAppends returns the number of records that an error of Close reports.
func reportedAppends(err error) (n int) {
	if match := regexp.MustCompile(`(\d+) asynchronous append`).FindStringSubmatch(fmt.Sprint(err)); match != nil {
		n, _ = strconv.Atoi(match[1])
	}
	return n
}

// check reads the depots through c, and reports the first violation of each rule.
func (m *clientModel) check(t *testing.T, c *Cluster) {
	broken := map[string]bool{}
	violation := func(rule, format string, args ...any) {
		if !broken[rule] {
			t.Errorf("%s: %s", rule, fmt.Sprintf(format, args...))
		}
		broken[rule] = true
	}
	outcome := c.Depot("M", "*random").Stored
	for _, depot := range historyDepots {
		for _, partition := range m.read(t, c, depot) {
			latest := map[[2]int]*modelRecord{}
			for _, r := range partition {
				r.copies++
				// A record with an unknown outcome can arrive at any time.
				if _, known := outcome(r.err); !known || r.writer == noWriter {
					continue
				}
				sequence := [2]int{r.writer}
				if depot == "*changing" { // only the records of one key share a partition in every version
					sequence[1] = r.key
				}
				if before := latest[sequence]; before != nil && before.id > r.id {
					violation("order", "%v follows %v", r, before)
				}
				latest[sequence] = r
			}
		}
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	missing := 0
	for _, r := range m.records {
		contradicts := func(err error) bool {
			stored, known := outcome(err)
			claims := known && (err != nil || r.level != NoAck)
			return claims && stored != (r.copies > 0)
		}
		switch {
		case r.copies > 1:
			violation("duplicate", "%v has %d copies", r, r.copies)
		case r.waited && contradicts(r.err), r.future != nil && contradicts(r.lateErr):
			violation("wrong outcome", "%v has %d copies", r, r.copies)
		case r.copies == 0 && !r.mayFail:
			violation("dropped", "%v is not stored", r)
		}
		if _, known := outcome(r.err); r.copies == 0 || !known {
			missing++
		}
	}
	for i, call := range m.closes {
		untold := slices.DeleteFunc(slices.Clone(call.earlier), func(r *modelRecord) bool {
			return r.copies > 0 || r.err != nil
		})
		switch reported := reportedAppends(call.err); {
		case reported < len(untold):
			violation("silent loss", "%d records are missing, such as %v, but Close %d of %d returned %v",
				len(untold), untold[0], i+1, len(m.closes), call.err)
		case reported > missing, reported == 0 && call.err != nil:
			violation("false alarm", "%d records are missing, but Close returned %v", missing, call.err)
		}
	}
}

// read returns the records in each partition of a depot.
func (m *clientModel) read(t *testing.T, c *Cluster, name string) [][]*modelRecord {
	n, err := Engine(c).DepotInfo(t.Context(), "M", name)
	must(t, err)
	d, partitions := c.Depot("M", name), make([][]*modelRecord, n)
	for p := range partitions {
		info, err := d.PartitionInfo(t.Context(), p)
		must(t, err)
		values, err := d.Read(t.Context(), p, 0, info.End)
		must(t, err)
		m.mu.Lock()
		for _, v := range values {
			partitions[p] = append(partitions[p], m.records[v.(map[any]any)["id"].(int64)])
		}
		m.mu.Unlock()
	}
	return partitions
}
