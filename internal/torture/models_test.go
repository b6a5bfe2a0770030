//go:build medium

package torture

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// write and read build operations on the key "a".
func write(v int64, call, ret time.Duration, out outcome) op {
	return op{Key: "a", Depot: "*d", Record: fmt.Sprint(v), Value: v, Call: call, Return: ret, Outcome: out}
}

func read(call, ret time.Duration, result ...int64) op {
	return op{Key: "a", Result: result, Call: call, Return: ret, Outcome: acknowledged}
}

func transfer(from, to string, amount int64, copies int) op {
	o := write(amount, 1, 2, acknowledged)
	o.Key, o.To, o.Copies = from, to, copies
	return o
}

func kindOf(v *Violation) string {
	if v == nil {
		return ""
	}
	return v.Kind
}

func TestModelsCheckHistories(t *testing.T) {
	first, second := write(1, 1, 2, acknowledged), write(2, 3, 4, acknowledged)
	unanswered, refused := write(2, 3, 4, unknown), write(2, 3, 4, rejected)
	failedRead := op{Key: "a", Call: 5, Return: 6, Outcome: unknown}
	out, in := transfer("a", "b", 5, 1), transfer("b", "a", 7, 1)
	for _, c := range []struct {
		name  string
		model model
		ops   []op
		want  string
	}{
		{"set: complete read", setModel{}, []op{first, second, read(5, 6, 1, 2), failedRead}, ""},
		{"set: concurrent read", setModel{}, []op{first, second, read(3, 6, 1)}, ""},
		{"set: unanswered add appears late", setModel{}, []op{unanswered, read(5, 6), read(7, 8, 2)}, ""},
		{"set: acknowledged add is missing", setModel{}, []op{first, second, read(5, 6, 1)}, "stale"},
		{"set: element disappears", setModel{}, []op{unanswered, read(5, 6, 2), read(7, 8)}, "stale"},
		{"set: element twice", setModel{}, []op{first, read(5, 6, 1, 1)}, "duplicated"},
		{"set: rejected add appears", setModel{}, []op{refused, read(5, 6, 2)}, "phantom"},
		{"set: element before its add", setModel{}, []op{read(1, 2, 2), second}, "phantom"},

		{"register: latest value", registerModel{}, []op{read(0, 1, 0), first, second, read(5, 6, 2), failedRead}, ""},
		{"register: concurrent read", registerModel{}, []op{first, second, read(3, 6, 1)}, ""},
		{"register: unanswered write is late", registerModel{}, []op{first, unanswered, read(5, 6, 1), read(7, 8, 2)}, ""},
		{"register: stale read", registerModel{}, []op{first, second, read(5, 6, 1)}, "nonlinearizable"},
		{"register: lost write", registerModel{}, []op{first, read(5, 6, 0)}, "nonlinearizable"},
		{"register: read goes back", registerModel{}, []op{first, unanswered, read(5, 6, 2), read(7, 8, 1)}, "nonlinearizable"},
		{"register: rejected write appears", registerModel{}, []op{refused, read(5, 6, 2)}, "nonlinearizable"},

		{"bank: microbatch lags", accountModel{}, []op{out, in, read(3, 4, 0, 0), read(5, 6, 5, 0), read(7, 8, 5, 7)}, ""},
		{"bank: totals go back", accountModel{}, []op{out, in, read(3, 4, 5, 7), read(5, 6, 5, 0)}, "stale"},
		{"bank: transfer applied twice", accountModel{}, []op{out, read(3, 4, 10, 0)}, "duplicated"},
	} {
		if got := c.model.check("a", c.ops); kindOf(got) != c.want {
			t.Errorf("%s: got %v, want %q", c.name, got, c.want)
		}
	}
}

func TestModelsCheckFinalValues(t *testing.T) {
	absent, present := write(1, 1, 2, unknown), write(2, 1, 2, unknown)
	present.Copies = 1
	appends := []op{absent, present}
	transfers := []op{transfer("a", "b", 5, 1), transfer("b", "a", 7, 1), transfer("a", "a", 1, 1), transfer("a", "b", 9, 0)}
	for _, c := range []struct {
		model model
		ops   []op
		last  []int64
		want  string
	}{
		{setModel{}, appends, []int64{2}, ""},
		{setModel{}, appends, nil, "lost"},
		{setModel{}, appends, []int64{1, 2}, "phantom"},
		{registerModel{}, appends, []int64{2}, ""},
		{registerModel{}, appends, []int64{1}, "phantom"},
		{accountModel{}, transfers, []int64{6, 8}, ""},
		{accountModel{}, transfers, []int64{6, 1}, "unbalanced"},
		{accountModel{}, transfers, []int64{15, 8}, "unbalanced"},
	} {
		if got := c.model.final("a", c.ops, read(8, 9, c.last...)); kindOf(got) != c.want {
			t.Errorf("%T with the final value %v: got %v, want %q", c.model, c.last, got, c.want)
		}
	}
}

func TestCheckDepot(t *testing.T) {
	for out, byCopies := range map[outcome][3]string{
		acknowledged: {"lost", "", "duplicated"},
		stored:       {"lost", "", "duplicated"},
		unknown:      {"", "", "duplicated"},
		rejected:     {"", "phantom", "duplicated"},
	} {
		for copies, want := range byCopies {
			o, got := write(1, 1, 2, out), ""
			for _, v := range checkDepot("*d", []*op{&o}, map[string]int{"1": copies}) {
				got += v.Kind
			}
			if got != want || o.Copies != copies {
				t.Errorf("%s append with %d copies: got %q and %d copies, want %q", out, copies, got, o.Copies, want)
			}
		}
	}
	if found := checkDepot("*d", nil, map[string]int{"1": 1}); len(found) != 1 || found[0].Kind != "phantom" {
		t.Errorf("a record that nobody appended: %v", found)
	}
}

// TestCheckChanged checks two properties of load.checkChanged. A read may see a write that is still in progress. A key
// is checked again whenever an operation on that key returns.
func TestCheckChanged(t *testing.T) {
	l := newLoad("set", time.Now())
	l.history.begin(write(1, 0, 0, unknown)) // this write stays in progress
	l.history.begin(op{Key: "a"})(acknowledged, []int64{1}, nil)
	// Move the start time back, so that later operations get later timestamps even with a coarse clock.
	l.history.began = l.history.began.Add(-time.Second)
	end := l.history.begin(op{Key: "a"})
	if found := l.checkChanged(); len(found) > 0 {
		t.Fatal(found)
	}
	end(acknowledged, nil, nil)
	if found := l.checkChanged(); len(found) != 1 || found[0].Kind != "stale" || found[0].Key != "a" {
		t.Errorf("got %v, want a stale read", found)
	}
}

func TestPercentile(t *testing.T) {
	var all []time.Duration
	for d := range time.Duration(200) {
		all = append(all, 200-d)
	}
	got := []time.Duration{percentile(all, 50), percentile(all, 99), percentile(all, 100), percentile(all[:1], 50)}
	if !slices.Equal(got, []time.Duration{100, 198, 200, 200}) {
		t.Error(got)
	}
}
