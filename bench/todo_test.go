//go:build medium

package bench

import (
	"errors"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// The module does what the commands say.
func TestTodoApp(t *testing.T) {
	e := &todoEngine{}
	if err := e.start(t.Context(), ""); err != nil {
		t.Fatal(err)
	}
	defer e.stop()
	conn, _ := e.connect(t.Context())
	type item struct {
		list  int64
		title string
		done  bool
	}
	items, versions := map[int64]*item{}, map[int64]int64{}
	g := newCommands(1)
	kinds := [3]int{}
	for range 500 {
		c := g.next()
		if err := conn.send(t.Context(), c); err != nil {
			t.Fatal(err)
		}
		if err := conn.wait(t.Context()); err != nil {
			t.Fatal(err)
		}
		kinds[c.kind]++
		versions[c.list]++
		switch c.kind {
		case addItem:
			items[c.item] = &item{c.list, c.title, false}
		case toggleItem:
			items[c.item].done = !items[c.item].done
		case renameItem:
			items[c.item].title = c.title
		}
	}
	if kinds[addItem] < 250 || kinds[toggleItem] < 100 || kinds[renameItem] < 25 {
		t.Errorf("the mix is %v", kinds)
	}
	lists := e.cluster.PState("TodoApp", "$$lists")
	for list, want := range versions {
		if got, err := lists.SelectOne(t.Context(), Key(list, "version")); err != nil || got != want {
			t.Errorf("version of list %d: got %v %v, want %d", list, got, err, want)
		}
	}
	for id, want := range items {
		got, err := lists.SelectOne(t.Context(), Key(want.list, "items", id))
		if err != nil || !Equal(got, map[string]any{"title": want.title, "done": want.done}) {
			t.Errorf("item %d: got %v %v, want %v", id, got, err, want)
		}
	}
}

// Every system that is installed takes the commands, alone and in a pipeline.
func TestTodoSystems(t *testing.T) {
	systems := map[string]todoSystem{"ours": &todoEngine{}}
	if p := findPostgres(); p != nil {
		systems["PostgreSQL"] = p
	}
	if r := findRedis(); r != nil {
		systems["Redis"] = r
	}
	for name, s := range systems {
		t.Run(name, func(t *testing.T) {
			setup := &todoSetup{name: name, system: s, clients: 3, flight: 1}
			defer func() {
				if err := setup.end(); err != nil {
					t.Error(err)
				}
			}()
			if err := setup.begin(t.Context(), false); err != nil {
				t.Fatal(err)
			}
			for i, flight := range []int{1, 4} {
				f, err := connect(t.Context(), s, 100*i, 3, flight)
				if err != nil {
					t.Fatal(err)
				}
				suite.WithLimit(t, 200*time.Millisecond, func(limit time.Duration) error {
					l, err := f.run(t.Context(), 0, limit)
					if err == nil && l.rate == 0 {
						return errors.New("no command was answered")
					}
					if err != nil || l.rate <= 0 || l.p50 <= 0 || l.p99 < l.p50 {
						t.Errorf("%d in flight: %v %v", flight, l, err)
					}
					return nil
				})
				f.close()
			}
			if p, ok := s.(*postgres); ok {
				checkPostgresClient(t, p)
			}
		})
	}
}
