package host

import (
	"context"
	"sync"
	"time"
)

// Watcher receives the reports of a program's probes (see lower.Probe).
type Watcher struct {
	// Active is 0 unless Watch is running.
	Active Cell

	mu  sync.Mutex
	run *watchedRun
}

// Sighting is what one probe has reported.
type Sighting struct {
	// Count is the number of reports. First and Last place the first and the last one among those of all probes.
	Count, First, Last int
	// Values are those of the last report.
	Values []string
}

type watchedRun struct {
	ctx          context.Context
	format       func(v any) string
	earlier, now map[int]*Sighting
	reports      int
}

// Watch runs call, and returns the sightings by probe. It returns nil if call returns false, or if ctx ends first.
//
// Formatting every value of a long loop would be slow, and a value can change after its report. Watch therefore
// formats values only when a probe reaches its count in earlier, which is the result of watching the same call before.
// format must not call the program.
func (w *Watcher) Watch(
	ctx context.Context, call func() bool, earlier map[int]*Sighting, format func(v any) string,
) map[int]*Sighting {
	run := &watchedRun{ctx: ctx, format: format, earlier: earlier, now: map[int]*Sighting{}}
	w.mu.Lock()
	w.run, w.Active.N = run, 1
	w.mu.Unlock()
	done := make(chan bool, 1)
	go func() { done <- call() }()
	ok := false
	select {
	case ok = <-done:
	case <-ctx.Done():
		select {
		case <-done: // a probe has stopped the call
		case <-time.After(time.Second): // it is blocked
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.run, w.Active.N = nil, 0
	if !ok {
		return nil
	}
	return run.now
}

// Reached counts a report, and returns whether the probe should pass its values to Saw.
func (w *Watcher) Reached(probe int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	run := w.run
	if run == nil {
		return false
	}
	if run.ctx.Err() != nil {
		panic(ErrStopped)
	}
	run.reports++
	s := run.now[probe]
	if s == nil {
		s = &Sighting{First: run.reports}
		run.now[probe] = s
	}
	s.Count, s.Last = s.Count+1, run.reports
	return run.earlier[probe] != nil && run.earlier[probe].Count == s.Count
}

// Saw records a value of a probe.
func (w *Watcher) Saw(probe int, v any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if run := w.run; run != nil && run.now[probe] != nil {
		run.now[probe].Values = append(run.now[probe].Values, run.format(v))
	}
}
