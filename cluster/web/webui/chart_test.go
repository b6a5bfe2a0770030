package webui

import (
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/monitoring"
)

// TestMarks checks the marks that a chart shows for operations such as an update. Only operations on the chart's module
// and within its time window get a mark. The newest comes first.
func TestMarks(t *testing.T) {
	now := time.Date(2026, 12, 24, 11, 59, 59, 0, time.UTC)
	s := &meta.State{Modules: map[string]*meta.Module{"Shop": {}}}
	for _, o := range []struct {
		module, what string
		ago          time.Duration
	}{
		{"Shop", "launch", 2 * time.Hour}, {"Shop", "update", 30 * time.Minute}, {"Words", "update", 20 * time.Minute},
		{"", "create a token", time.Minute}, {"Shop", "destroy", 0}, {"Shop", "by a clock that is fast", -time.Minute},
	} {
		s.Log = append(s.Log, meta.Operation{Module: o.module, What: o.what, At: now.Add(-o.ago)})
	}
	a := &pageRequest{snapshot: &api.Seen{State: s}}
	for module, want := range map[string]string{"Shop": "destroy 100, update 50, ", "Words": "update 67, ", "": ""} {
		got := ""
		for _, m := range a.marks(module, spanOf(now, time.Hour, time.Minute)) {
			got += fmt.Sprintf("%s %.0f, ", m.What, m.X)
		}
		if got != want {
			t.Errorf("of %q, the marks are %s and not %s", module, got, want)
		}
	}
}

func tickTexts(ticks []tick) string {
	var out []string
	for _, t := range ticks {
		out = append(out, t.Text)
	}
	return strings.Join(out, ", ")
}

func TestYAxis(t *testing.T) {
	for _, c := range []struct {
		unit unit
		peak float64
		want string
	}{
		{perSecond, 0, "0/s, 0.5/s, 1/s"}, {perSecond, 1234, "0/s, 500/s, 1000/s, 1500/s"},
		{perSecond, 70_001, "0/s, 20 k/s, 40 k/s, 60 k/s, 80 k/s"}, {inItems, 0.2, "0, 1"}, {inItems, 3, "0, 1, 2, 3"},
		{inItems, 1.2e6, "0, 500\u2009000, 1\u2009000\u2009000, 1\u2009500\u2009000"},
		{inPercent, 1, "0%, 50%, 100%"}, {inPercent, 0, "0%, 1%, 2%, 3%"},
		{inSeconds, 0.0071, "0s, 2ms, 4ms, 6ms, 8ms"}, {inBytes, 1.1e9, "0 B, 512 MB, 1 GB, 1.5 GB"},
	} {
		if top, ticks := c.unit.yAxis(c.peak); tickTexts(ticks) != c.want || top < c.peak {
			t.Errorf("for a peak of %v the axis reaches %v with %s, want %s", c.peak, top, tickTexts(ticks), c.want)
		}
	}
	if got := inBytes.format(512 << 20); got != "512 MB" {
		t.Errorf("--worker-memory 512MB is displayed as %s", got)
	}
}

// TestTimeAxis checks that the ticks fall on round times in the browser's time zone, even if the server does not know
// that zone by name.
func TestTimeAxis(t *testing.T) {
	r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)
	r.Header.Set("Cookie", zoneCookie+"=Nowhere/Special|330")
	now := time.Date(2026, 12, 24, 12, 2, 25, 0, time.UTC).In(zoneOf(r))
	want := map[string]string{
		"5m": "17:28, 17:29, 17:30, 17:31, 17:32", "hour": "16:45, 17:00, 17:15, 17:30",
		"day": "18:00, Dec 24, 06:00, 12:00", "week": "Dec 18, Dec 20, Dec 22, Dec 24",
		"month": "Nov 30, Dec 7, Dec 14, Dec 21", "year": "Jan 2026, Apr 2026, Jul 2026, Oct 2026",
	}
	for _, w := range monitoring.Windows {
		if got := tickTexts(spanOf(now, w.Lasts(), w.Width()).axis().Ticks); got != want[w.Name] {
			t.Errorf("the ticks of the %s are %s", w.Label, got)
		}
	}
	labels := strings.Split(spanOf(now, 5*time.Minute, 10*time.Second).axis().Labels, "|")
	if len(labels) != 30 || labels[29] != "17:32:20 UTC+05:30" {
		t.Errorf("the labels are %q", labels)
	}
	for _, bad := range []string{"", "|", "../../x|y", "x|99999"} {
		if r.Header.Set("Cookie", zoneCookie+"="+bad); zoneOf(r) != time.Local {
			t.Errorf("%q is the zone %v", bad, zoneOf(r))
		}
	}
}

// TestGaps checks that a missing point is drawn as a gap, and that points outside the time window are dropped.
func TestGaps(t *testing.T) {
	s := spanOf(time.Unix(59, 0), time.Minute, 10*time.Second)
	values := slotValues(s, []int64{-10, 0, 10, 40, 60}, func(p int64) time.Time { return time.Unix(p, 0) },
		func(p int64) float64 { return float64(p) })
	path, dots := linePaths(values, 50)
	if got := path + ";" + dots + ";" + inItems.formatAll(values); got != "M0.5 100 1.5 80;M4.5 20h0;0|10|||40|" {
		t.Error(got)
	}
}

func TestLagOfManyPartitions(t *testing.T) {
	for _, n := range []int{256, 4096} {
		input := status.Lag{Topology: "count", Depot: "*in", Partitions: make([]*int64, n), Partial: true}
		for i := 16; i < n; i++ {
			input.Partitions[i] = new(int64(i % 200))
			input.Total += *input.Partitions[i]
		}
		w := httptest.NewRecorder()
		lags := lagsOf("M", []status.Lag{input})
		Cluster{pages: templates}.write(w, http.StatusOK, "topology", view{Module: "M", Body: topologyBody{Lags: lags}})
		assertContains(t, w.Body.String(), "The lag of 16 partitions is unknown",
			"Partition 199 has the highest value: 199. Unknown", "?task=199", `class="absent"`, `data-values="|`)
		if l := lags[0]; len(l.Worst) != maxLagging || l.Bars.Axis.Slots != 256 || w.Body.Len() > 30_000 {
			t.Errorf("%d partitions have %d rows, %d bars and %d bytes", n, len(l.Worst), l.Bars.Axis.Slots, w.Body.Len())
		}
	}
	if b := barsOf(slices.Repeat([]float64{math.NaN()}, 4), "", "", inItems); b.Plots != nil {
		t.Error("there are bars without values")
	}
}

// TestCurrentValueAndPeak checks the figures above a chart. The current value is the latest complete sample in every
// time range, a count is a whole number, and only a real maximum is called the peak.
func TestCurrentValueAndPeak(t *testing.T) {
	type point = monitoring.Work
	a := &pageRequest{ctx: t.Context(), r: &http.Request{}, snapshot: &api.Seen{State: &meta.State{}}}
	minute := time.Date(2026, 12, 24, 12, 0, 0, 0, time.UTC)
	samples := []point{
		{At: minute.Add(10 * time.Second), Behind: 500}, {At: minute.Add(20 * time.Second), Behind: 120, Records: 38},
		{At: minute.Add(30 * time.Second), Behind: 60},
	}
	for _, c := range []struct {
		second     time.Duration
		highest    float64
		lacksPeaks bool
		want       string
	}{
		{35, 500, false, "120, peak 500; 38/s, highest mean 9.5/s; "}, // some nodes may not have reported yet
		{38, 500, false, "60, peak 500; 0/s, highest mean 9.5/s; "},
		{59, 500, false, "no data, peak 500; no data, highest mean 9.5/s; "},
		{38, 184.6, true, "60, peak ≥ 185; 0/s, highest mean 9.5/s; "},
	} {
		out := charts{Window: monitoring.Windows[0], now: minute.Add(c.second * time.Second)}
		fetch := func(w monitoring.Window) (monitoring.Series[point], error) {
			if w == monitoring.Latest {
				return monitoring.Series[point]{Seconds: 10, Points: samples}, nil
			}
			points := []point{{At: minute, Behind: c.highest, Records: 9.5}}
			return monitoring.Series[point]{Seconds: 60, Points: points, LacksPeaks: c.lacksPeaks}, nil
		}
		addPlots(a, &out, fetch, func(p point) time.Time { return p.At },
			single("Lag", inItems, func(p point) float64 { return p.Behind }),
			single("Records", perSecond, func(p point) float64 { return p.Records }))
		got := ""
		for _, p := range out.Plots {
			got += p.Series[0].Now + ", " + p.Peak + "; "
		}
		if got != c.want {
			t.Errorf("at second %d: got %q, want %q", c.second, got, c.want)
		}
	}
}
