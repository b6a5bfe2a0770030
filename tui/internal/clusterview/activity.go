package clusterview

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// Activity is one sample of the counters of all available workers.
type Activity struct {
	// Workers has an element for each worker that was queried. If a worker did not respond, the element's Threads field
	// is empty.
	Workers []telemetry.Worker
}

// activityInterval is the minimum time between two samples.
const activityInterval = time.Second

// sampleActivity asks the workers for their counters. It also reports whether all of them answered.
func sampleActivity(ctx context.Context, c *client.Opened, s *meta.State) (_ *Activity, complete bool) {
	ctx, cancel := context.WithTimeout(ctx, status.Answers)
	defer cancel()
	a := &Activity{c.Telemetry(ctx, s, func(_ *meta.Module, w meta.Worker) bool { return status.Available(w) })}
	complete = true
	for i := range a.Workers {
		if w := &a.Workers[i]; w.Threads == nil {
			w.Incarnation, complete = s.Modules[w.Module].Now().Workers[w.Worker].Incarnation, false
		}
	}
	return a, complete
}

// meter holds a worker's most recently sampled counters, and the throughput computed from them.
type meter struct {
	incarnation uint64
	silent      bool
	up          time.Duration
	// The processed and queued fields count depot records. A record is counted once for each topology that reads it.
	processed, queued int64
	// rate is the throughput in records per second. It is valid only if hasRate is set, which requires two samples.
	rate    float64
	hasRate bool
	group   *telemetry.Group
}

// The meters type computes each worker's throughput from consecutive activity samples.
type meters struct {
	last    *Activity
	workers map[workerKey]meter
	// trends maps a module's name to its recent throughput samples, in records per second, oldest first.
	trends map[string][]float64
}

// trendLength is the number of samples in a sparkline.
const trendLength = 16

// add records a sample and updates the rates. It ignores a nil sample and a repeat of the last sample.
func (ms *meters) add(a *Activity) {
	if a == nil || a == ms.last {
		return
	}
	workers, totals := map[workerKey]meter{}, map[string]float64{}
	for i := range a.Workers {
		w := &a.Workers[i]
		key := workerKey{w.Instance, w.Worker}
		cur := meter{incarnation: w.Incarnation, silent: w.Threads == nil, up: w.Up, group: w.Group}
		for t, sum := range w.Sum().Topologies {
			if w.Topologies[t].Kind != telemetry.Query {
				cur.processed, cur.queued = cur.processed+sum.Records, cur.queued+sum.Behind
			}
		}
		// Compute a rate only if the worker has not restarted between the two samples, because a restart resets its
		// counters.
		if prev, ok := ms.workers[key]; ok && !prev.silent && prev.incarnation == cur.incarnation && cur.up > prev.up {
			cur.rate, cur.hasRate = float64(max(0, cur.processed-prev.processed))/(cur.up-prev.up).Seconds(), true
		}
		if workers[key] = cur; cur.hasRate || ms.trends[w.Module] != nil {
			totals[w.Module] += cur.rate
		}
	}
	trends := map[string][]float64{}
	for module, total := range totals {
		all := append(ms.trends[module], total)
		trends[module] = all[max(0, len(all)-trendLength):]
	}
	ms.last, ms.workers, ms.trends = a, workers, trends
}

// lookup returns the meter of worker n. It returns false if the worker has not been sampled, is unavailable, or has
// restarted since the last sample.
func (ms *meters) lookup(i *meta.Instance, n int) (meter, bool) {
	m, ok := ms.workers[workerKey{i.Number, n}]
	if !ok || !status.Available(i.Workers[n]) || m.incarnation != i.Workers[n].Incarnation {
		return meter{}, false
	}
	return m, true
}

// refine updates e with the latest sample of m's workers. It records the state of their replicas, and which workers did
// not respond. If m is not replicated, e is returned unchanged.
func (ms *meters) refine(e status.Evidence, m *meta.Module) status.Evidence {
	i := m.Now()
	if i == nil || !i.Replicated() || ms.last == nil {
		return e
	}
	e.Leaders = map[int]*telemetry.Group{}
	for n := range i.Workers {
		if sample, ok := ms.lookup(i, n); ok {
			if e.Asked, e.Leaders[n] = true, sample.group; sample.silent && !e.Blocked {
				e.Silent = append(e.Silent, n)
			}
		}
	}
	return e
}

// summary draws the throughput and the backlog of a module. It returns "" until the throughput of at least one worker
// is known, which takes two samples.
func (ms *meters) summary(m *meta.Module) string {
	if m.Now() == nil {
		return ""
	}
	total, atLeast := meter{}, ""
	for n := range m.Now().Workers {
		sample, ok := ms.lookup(m.Now(), n)
		if !ok || sample.silent {
			atLeast = "≥"
		}
		total.rate, total.queued = total.rate+sample.rate, total.queued+sample.queued
		total.hasRate = total.hasRate || sample.hasRate
	}
	if !total.hasRate {
		return ""
	}
	return draw.Arrow.Render(sparkline(ms.trends[m.Name])) + " " + perSecond(total.rate) + " · " + atLeast +
		formatQueued(total.queued)
}

// sparkline draws values as bars, scaled to the largest value. The lowest bar is reserved for zero.
func sparkline(values []float64) string {
	bars := []rune("▁▂▃▄▅▆▇")
	var s strings.Builder
	for _, v := range values {
		s.WriteRune(bars[int(math.Ceil(v/max(slices.Max(values), 1)*float64(len(bars)-1)))])
	}
	return s.String()
}

func perSecond(rate float64) string { return abbreviate(math.Ceil(rate)) + "/s" }

func formatQueued(n int64) string { return abbreviate(float64(n)) + " queued" }

// abbreviate formats a count compactly, as in 950, 1.2k, 34k or 5.6M.
func abbreviate(n float64) string {
	unit := ""
	for _, next := range []string{"k", "M", "G"} {
		if n >= 999.5 {
			n, unit = n/1000, next
		}
	}
	if unit != "" && n < 9.95 {
		return fmt.Sprintf("%.1f%s", n, unit)
	}
	return fmt.Sprintf("%.0f%s", n, unit)
}
