package webui

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestVitals checks how a module's key metrics are displayed. If some processes have not responded, a total is shown as
// a lower bound, such as "≥ 50/s". Instead of "≥ 0", the page shows "unknown".
func TestVitals(t *testing.T) {
	in := &meta.Instance{Replication: 2, Workers: make([]meta.Worker, 2), Replicas: [][]meta.Replica{{{}, {}}, {{}, {}}}}
	m := &meta.Module{Name: "M", Instances: []*meta.Instance{in}}
	report := func(up time.Duration, records int64) telemetry.Worker {
		return telemetry.Worker{
			Module: "M", Workers: 2, Up: up, Memory: 40 << 20, Disk: 1 << 20, Topologies: []telemetry.Topology{{Kind: telemetry.Stream}},
			Threads: []task.Stats{{Topologies: []task.TopologyStats{{Records: records}}}},
		}
	}
	unseen := worker{Told: report(time.Hour+10*time.Second, 1500)}
	seen := worker{Told: unseen.Told, Before: new(report(time.Hour, 1000))}
	follower := telemetry.Usage{Memory: 10 << 20, Disk: 1 << 20}
	both := []telemetry.Usage{follower, follower}
	for want, r := range map[string]readings{
		"100/s, 0, 0/s, 4 MB 4 replicas, 100 MB 4 replicas":             {workers: []worker{seen, seen}, followers: both},
		"measuring…, 0, measuring…, 4 MB 4 replicas, 100 MB 4 replicas": {workers: []worker{unseen, unseen}, followers: both},
		"≥ 50/s, unknown, unknown, ≥ 2 MB 2 of 4 replicas, ≥ 50 MB 2 of 4 replicas": {
			workers: []worker{seen, {}}, followers: []telemetry.Usage{follower, {}},
		},
		"unknown, unknown, unknown, unknown, unknown": {},
	} {
		var got []string
		for _, v := range r.vitals(m, history{}) {
			got = append(got, strings.TrimSpace(v.Text+" "+v.Note))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("got %q, want %s", got, want)
		}
	}
}

// TestTroubleComesFirst checks that an unhealthy module is listed first on the overview page of a large cluster,
// regardless of its name.
func TestTroubleComesFirst(t *testing.T) {
	w := httptest.NewRecorder()
	newLargeCluster(func(s *meta.State) {
		s.Modules["Module0500"].Now().Workers[0].State = meta.Lost
		s.Modules["Module0999"].State = meta.Failed
	}).ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil))
	rows := strings.Split(w.Body.String(), `<tr id="module-Module`)[1:]
	if len(rows) != maxModules || rows[0][:4]+" "+rows[1][:4]+" "+rows[2][:4] != "0999 0500 0000" {
		t.Errorf("the %d rows start with %.4q", len(rows), rows[:min(3, len(rows))])
	}
}

// TestHistoriesAreBounded simulates a hung monitoring module. Pages must not keep waiting for the metric histories, and
// fetches must not pile up.
func TestHistoriesAreBounded(t *testing.T) {
	var modules []string
	for i := range 50 {
		modules = append(modules, fmt.Sprint(i))
	}
	var calls atomic.Int64
	respond := make(chan struct{})
	fetch := func(context.Context, string) (history, error) {
		calls.Add(1)
		<-respond
		return history{Seconds: 10}, nil
	}
	h := &histories{byModule: map[string]cachedHistory{}}
	expired, cancel := context.WithCancel(t.Context())
	cancel()
	suite.Eventually(t, "the refresh has started", func() bool {
		h.get(expired, modules, fetch)
		return calls.Load() >= maxLookups
	})
	if h.get(expired, modules, fetch); calls.Load() != maxLookups {
		t.Errorf("%d requests are running", calls.Load())
	}
	close(respond)
	if got := h.get(t.Context(), modules, fetch); got["49"].Seconds != 10 || calls.Load() != 50 {
		t.Errorf("after %d requests the last history is %+v", calls.Load(), got["49"])
	}
}
