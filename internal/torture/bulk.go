package torture

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

const (
	bulkDepot = "*bulk"
	// bulkRate is the maximum number of operations per second in the "bulk" workload, whose operations are expensive.
	bulkRate = 6
	// bulkMemory is a worker's memory budget in the "bulk" workload, which tests large Pebble batches. With this
	// budget, the smallest allowed, Pebble already treats 4.8 MB (about 23,000 rows) as large.
	bulkMemory = "128MB"
	// manyRows is enough rows for Pebble to treat the batch as large (see bulkMemory).
	manyRows = 30_000
)

// bulk is a workload that adds elements to sets. Its records vary in size and in the number of PState rows that they
// write.
type bulk struct {
	setModel
	bytes, rows *sizeCycle
}

func newBulk() *bulk {
	return &bulk{
		// Allow 24 KiB of large records per second. The remaining arguments are record sizes, chosen to exceed
		// thresholds in the engine, such as:
		//  - half a write buffer, and a whole one
		//  - the chunk size used during scaling
		//  - a task thread's batch size limit
		bytes: newSizeCycle(24<<10, 5500<<10, 600<<10, 4300<<10, 1100<<10, 10<<20),
		rows:  newSizeCycle(3000, manyRows, 2000, 20_000, 8000, 24_000),
	}
}

// A sizeCycle hands out the sizes for large records, cycling through a fixed list. It limits the total size handed out
// per second, so that a long run does not fill the disk.
type sizeCycle struct {
	sizes               []int
	cycleSum, perSecond int

	mu          sync.Mutex
	next, spent int
}

func newSizeCycle(perSecond int, sizes ...int) *sizeCycle {
	l := &sizeCycle{sizes: sizes, perSecond: perSecond}
	for _, size := range sizes {
		l.cycleSum += size
	}
	return l
}

// take returns the size of the next large record, or 0 if that record would exceed the rate limit l.perSecond. If burst
// is true, the limit may be exceeded by one full cycle of sizes.
func (l *sizeCycle) take(elapsed time.Duration, burst bool) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	size, budget := l.sizes[l.next], l.sizes[0]+l.perSecond*int(elapsed.Seconds())
	if burst {
		budget += l.cycleSum
	}
	if l.spent+size > budget {
		return 0
	}
	l.next, l.spent = (l.next+1)%len(l.sizes), l.spent+size
	return size
}

// logUniform returns a random number between 1 and limit. Every order of magnitude is equally likely.
func logUniform(limit float64) int { return int(math.Pow(limit, rand.Float64())) }

func (b *bulk) write(ctx context.Context, s session, worker int, id int64) op {
	size, rows, elapsed := logUniform(40<<10), logUniform(200), time.Since(s.history.began)
	switch large := rand.IntN(3) == 0; {
	case s.client == probeClient: // a probe measures availability, so its record stays small
	case large:
		size = max(size, b.bytes.take(elapsed, s.client == burstClient))
	case s.client == burstClient:
		rows = manyRows
	default:
		rows = max(rows, b.rows.take(elapsed, false))
	}
	key, word := keyOn(worker, id, identity), fmt.Sprint(id, " ")
	return s.append(ctx, op{Key: key, Value: id, Rows: rows}, bulkDepot, map[string]any{
		"key": key, "element": id, "rows": rows, "padding": strings.Repeat(word, size/len(word)),
	})
}

func (*bulk) read(ctx context.Context, s session, key string) ([]int64, error) {
	return selectInto[int64](ctx, s, "$$bulk", rama.Key(key), rama.All)
}

// checkRows checks each task's partition of the $$rows PState against the records in the depot.
func checkRows(ctx context.Context, s session) error {
	path, err := ramabridge.Path([]rama.Nav{rama.All})
	if err != nil {
		return err
	}
	for task := range layout.Tasks {
		entries, err := s.router.SelectOn(ctx, s.module, "$$rows", task, path)
		if err != nil {
			return err
		}
		got := map[int64]int64{}
		for _, entry := range entries {
			var pair []int64
			if err := value.Into(entry, &pair); err != nil {
				return fmt.Errorf("select from $$rows: %w", err)
			}
			got[pair[0]] = pair[1]
		}
		if v := compareRows(task, s.history.ops, got); v != nil {
			return v
		}
	}
	return nil
}

// compareRows checks that each row in got holds the highest value that ops wrote to that row on the given task. Only
// appends that reached the depot count.
func compareRows(task int, ops []*op, got map[int64]int64) *Violation {
	var want []int64
	for _, o := range ops {
		if o.Copies == 0 || value.TaskOf(o.Key, layout.Tasks) != task {
			continue
		}
		want = append(want, make([]int64, max(0, o.Rows-len(want)))...)
		for row := range o.Rows {
			want[row] = max(want[row], o.Value)
		}
	}
	for row, element := range want {
		if has := got[int64(row)]; has < element {
			return violation("lost", "row %d of task %d is %d, although element %d is in the depot", row, task, has, element)
		} else if has > element {
			return violation("phantom", "row %d of task %d is %d, but no record in the depot writes that", row, task, has)
		}
	}
	if len(got) > len(want) {
		return violation("phantom", "task %d has %d rows, but the records in the depot write %d", task, len(got), len(want))
	}
	return nil
}

// startBurst appends large records in quick succession until stop is called. It works only on the module of the "bulk"
// workload, and does nothing for other modules.
func (r *run) startBurst(ctx context.Context, module string) (stop func()) {
	bursting, cancel := context.WithCancel(ctx)
	var writer sync.WaitGroup
	for _, l := range r.loads {
		if l.name == "bulk" && l.module == module {
			writer.Go(func() {
				for sleep(bursting, 50*time.Millisecond) == nil {
					session{l, burstClient, r.clients[1].Router}.writeTo(ctx, rand.IntN(layout.Workers))
				}
			})
		}
	}
	return func() {
		cancel()
		writer.Wait()
	}
}
