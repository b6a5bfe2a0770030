package webui

import (
	"fmt"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/monitoring"
)

// Charts mark what was done to their module in their window, the latest first, where it belongs.
func TestMarks(t *testing.T) {
	now := time.Date(2026, 12, 24, 12, 0, 0, 0, time.UTC)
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
	a := &asked{seen: &api.Seen{State: s}}
	for module, want := range map[string]string{"Shop": "destroy 600, update 300, ", "Words": "update 400, ", "": ""} {
		got := ""
		for _, m := range a.marks(module, monitoring.Windows[0], now) {
			got += fmt.Sprintf("%s %.0f, ", m.What, m.X)
		}
		if got != want {
			t.Errorf("of %q, the marks are %s and not %s", module, got, want)
		}
	}
	for _, w := range monitoring.Windows {
		if axes[w.Name][0] == "" || axes[w.Name][1] == "" {
			t.Errorf("the charts of a %s have no axis", w.Name)
		}
	}
}
