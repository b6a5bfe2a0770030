package torture

import (
	"bufio"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"time"
)

// Report is the result of a run.
type Report struct {
	Seed uint64 `json:"seed"`
	// Command is the command line that repeats the run's fault schedule.
	Command string  `json:"command"`
	Seconds float64 `json:"seconds"`
	// Faults counts the faults of each kind.
	Faults     map[string]int   `json:"faults"`
	Workloads  []WorkloadReport `json:"workloads"`
	Violations []*Violation     `json:"violations"`
	// Outages holds the outages caused by each kind of fault, keyed by the fault's name. Only faults that impair one
	// node or link are included.
	Outages map[string]Outage `json:"outages,omitempty"`
	// Skipped holds the faults that this run could not inject, as a map from name to reason.
	Skipped map[string]string `json:"skipped,omitempty"`
	// Evidence is the directory with the history and the logs. It is kept only after a violation.
	Evidence string `json:"evidence,omitempty"`
}

// WorkloadReport counts the operations of a workload.
type WorkloadReport struct {
	Name string `json:"name"`
	// Acknowledged, Stored, Rejected and Unknown count appends by their outcome. Stored means that the append returned
	// an error, but the record is known to be in the depot.
	Acknowledged int `json:"acknowledged"`
	Stored       int `json:"stored"`
	Rejected     int `json:"rejected"`
	Unknown      int `json:"unknown"`
	// Reads counts the successful reads.
	Reads int `json:"reads"`
	// Kills counts how often a leader of the workload's module was killed. Pause summarizes the resulting failover
	// times.
	Kills int    `json:"kills"`
	Pause *Pause `json:"pause,omitempty"`
}

// Pause summarizes failover times, in seconds. Each time is measured from the kill of a worker's leader to the next
// acknowledged append to that worker.
type Pause struct {
	Median float64 `json:"median"`
	P99    float64 `json:"p99"`
	Max    float64 `json:"max"`
}

// Outage summarizes the outages caused by one kind of fault, in seconds. If a single fault causes several outages, only
// the longest counts.
type Outage struct {
	Count int `json:"count"`
	// Late counts the outages that exceeded PromisedOutage.
	Late int `json:"late"`
	Pause
}

func pauseOf(times []time.Duration) Pause {
	at := func(percent int) float64 { return percentile(times, percent).Round(time.Millisecond).Seconds() }
	return Pause{Median: at(50), P99: at(99), Max: at(100)}
}

func outageOf(times []time.Duration) Outage {
	o := Outage{Count: len(times), Pause: pauseOf(times)}
	for _, t := range times {
		if t > PromisedOutage {
			o.Late++
		}
	}
	return o
}

func (r *Report) injected() (faults int) {
	for _, n := range r.Faults {
		faults += n
	}
	return faults
}

// summary returns the workload's report. All clients must have stopped.
func (l *load) summary() WorkloadReport {
	w := WorkloadReport{Name: l.name, Kills: len(l.failoverTimes)}
	appends := map[outcome]*int{
		acknowledged: &w.Acknowledged, stored: &w.Stored, rejected: &w.Rejected, unknown: &w.Unknown,
	}
	for _, o := range l.history.ops {
		if !o.isRead() {
			*appends[o.Outcome]++
		} else if o.Outcome == acknowledged {
			w.Reads++
		}
	}
	if w.Kills > 0 {
		w.Pause = new(pauseOf(l.failoverTimes))
	}
	return w
}

// saveEvidence writes the history, the report and the last known metadata to the run's directory.
func (r *run) saveEvidence() error {
	var history []any
	for _, l := range r.loads {
		for _, o := range l.history.ops {
			history = append(history, o)
		}
	}
	return errors.Join(
		writeJSONLines(filepath.Join(r.dir, "history.jsonl"), history...),
		writeJSONLines(filepath.Join(r.dir, "report.json"), r.report),
		writeJSONLines(filepath.Join(r.dir, "metadata.json"), r.state),
		os.WriteFile(filepath.Join(r.dir, "faults.log"), r.faultLog.Bytes(), 0o644),
	)
}

func writeJSONLines(path string, values ...any) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(f)
	encoder := json.NewEncoder(w)
	for i := 0; i < len(values) && err == nil; i++ {
		err = encoder.Encode(values[i])
	}
	return errors.Join(err, w.Flush(), f.Close())
}
