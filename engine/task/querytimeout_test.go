package task

import (
	"testing"
	"time"
)

func TestOtherOptionsKeepTheQueryTimeout(t *testing.T) {
	p := &Program{Queries: []Query{{Topology: Topology{Name: "q"}, Options: DefaultQueryOptions()}}}
	for _, step := range []struct {
		option string
		value  int64
		want   time.Duration
	}{
		{queryAsyncTimeout, 5, 30 * time.Second},
		{"topology.query.timeout.millis", 2000, 2 * time.Second},
		{queryAsyncTimeout, 1, 2 * time.Second},
	} {
		p.Configured("", step.option, step.value)
		if got := p.QueryLimit(0); got != step.want {
			t.Errorf("after setting %s to %d: the timeout is %v, want %v", step.option, step.value, got, step.want)
		}
	}
}
