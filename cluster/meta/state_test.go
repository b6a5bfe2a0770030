package meta

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

var writeStored = flag.Bool("write-stored", false, "write the stored state of this format, which is done once")

func checkStored(t *testing.T, name string) {
	t.Helper()
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	s, err := DecodeState(b)
	if err != nil {
		t.Fatal(name, err)
	}
	m, err := s.Module("todo")
	if err != nil {
		t.Fatal(name, err)
	}
	if m.State != Updating || m.Next() == nil || string(s.Source(m.Next().Source)) != "new source" ||
		m.Metadata.Version != 1 || len(m.Options) != 1 || len(s.Log) != 3+len(s.Tokens) || s.Cluster != "c1" {
		t.Errorf("%s: read as %+v", name, m)
	}
	if _, _, err := s.Apply(Command{Do: &Destroy{Module: "todo"}}); err != nil {
		t.Errorf("%s: %v", name, err)
	}
}

func TestWriteStored(t *testing.T) {
	if !*writeStored {
		t.Skip("only with -write-stored")
	}
	s := &State{}
	for n, a := range []Action{
		&Found{Cluster: "c1"},
		&Launch{Module: "todo", Source: []byte("source"), Tasks: 4, Threads: 2, Workers: 2, Nodes: []string{"a", "b"},
			Args: []byte(`{"x":1}`)},
		&Report{Module: "todo", Instance: 1, Worker: 0, Incarnation: 1, State: Serving, Address: "127.0.0.1:4000"},
		&Report{Module: "todo", Instance: 1, Worker: 1, Incarnation: 2, State: Serving, Address: "127.0.0.1:4001"},
		&SetMetadata{Module: "todo", Bytes: []byte("numbers")},
		&SetOption{Module: "todo", Target: "*d", Name: "depot.max", Value: []byte("5")},
		&CreateToken{Hash: Hash([]byte("token")), Name: "shop", Role: Append, For: time.Hour},
		&Update{Module: "todo", Source: []byte("new source")},
	} {
		var err error
		at := time.Date(2026, 12, 23, 20, 0, n, 0, time.UTC)
		if s, _, err = s.Apply(Command{ID: fmt.Sprint(n), By: "ann", At: at, Do: a}); err != nil {
			t.Fatal(err)
		}
	}
	b, err := s.Encode()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(fmt.Sprintf("testdata/stored/format%d.json", format), b, 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestTokensAreStored(t *testing.T) {
	s, _, err := new(State).Apply(Command{Do: &CreateToken{Hash: Hash([]byte("x")), Name: "x", Role: Read}})
	if err != nil {
		t.Fatal(err)
	}
	b, err := s.Encode()
	if err == nil {
		s, err = DecodeState(b)
	}
	if err != nil || len(s.Tokens) != 1 {
		t.Errorf("%s is decoded as %+v, %v", b, s, err)
	}
}

func TestNewerFormats(t *testing.T) {
	if _, err := DecodeState([]byte(`{"format":99,"state":{}}`)); !errors.Is(err, ErrFormat) {
		t.Errorf("a newer state: %v", err)
	}
	if _, err := DecodeCommand([]byte(`{"format":99,"do":"found"}`)); !errors.Is(err, ErrFormat) {
		t.Errorf("a newer command: %v", err)
	}
	if _, err := DecodeCommand([]byte(`{"format":1,"do":"dance"}`)); !errors.Is(err, ErrFormat) {
		t.Errorf("an unknown command: %v", err)
	}
	for _, bad := range []string{"", "null", `{"format":1}`, `{"format":0,"state":{}}`, "{"} {
		if _, err := DecodeState([]byte(bad)); err == nil {
			t.Errorf("%q was read as a state", bad)
		}
	}
}

// TestRandomCommands applies random commands to two copies of a state. The second copy acts like a Raft follower: it
// decodes each command, and is sometimes restored from a snapshot. The copies must stay equal, earlier states must
// never be modified, and the invariants must hold.
func TestRandomCommands(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		nodes := []string{"a", "b", "c"}
		modules := []string{"m", "n"}
		s, replica := &State{}, &State{}
		for step := range 60 {
			c := Command{ID: fmt.Sprint(rapid.IntRange(0, 500).Draw(t, "id")), By: "x", At: time.Unix(int64(step), 0)}
			c.Do = drawAction(t, s, nodes, rapid.SampledFrom(modules).Draw(t, "module"))
			before := encode(t, s)
			next, _, err := s.Apply(c)
			if !bytes.Equal(before, encode(t, s)) {
				t.Fatalf("%T changed the state before it", c.Do)
			}
			if (err != nil) && next != s {
				t.Fatalf("%T was refused and changed something", c.Do)
			}
			checkState(t, s, next)
			s = next

			b, err := c.Encode()
			if err != nil {
				t.Fatal(err)
			}
			if c, err = DecodeCommand(b); err != nil {
				t.Fatal(err)
			}
			replica, _, _ = replica.Apply(c)
			if rapid.IntRange(0, 5).Draw(t, "restore") == 0 {
				if replica, err = DecodeState(encode(t, replica)); err != nil {
					t.Fatal(err)
				}
			}
			if a, b := encode(t, s), encode(t, replica); !bytes.Equal(a, b) {
				t.Fatalf("the replica differs after %T\n%s\n%s", c.Do, a, b)
			}
		}
	})
}

func drawAction(t *rapid.T, s *State, nodes []string, module string) Action {
	small := func(name string) int { return rapid.IntRange(0, 3).Draw(t, name) }
	source := []byte(rapid.SampledFrom([]string{"one", "two", "three"}).Draw(t, "source"))
	switch rapid.IntRange(0, 14).Draw(t, "action") {
	case 13:
		name := fmt.Sprint(small("token"))
		return &CreateToken{Hash: Hash([]byte(name)), Name: name, Role: Read, For: time.Duration(small("hours")) * time.Hour}
	case 14:
		return &RevokeToken{Token: fmt.Sprint(small("token"))}
	case 0, 1:
		l := &Launch{Module: module, Source: source, Tasks: 1 << small("tasks"), Threads: small("threads"),
			Workers: small("workers"), Nodes: nodes}
		if module == "n" && small("needs") == 0 {
			l.Needs = []string{"m"}
		}
		return l
	case 2:
		return &Update{Module: module, Source: source}
	case 3:
		return &Scale{Module: module, Threads: small("threads"), Workers: small("workers"), Nodes: nodes}
	case 4:
		if small("really") == 0 {
			return &Destroy{Module: module}
		}
	case 5:
		if small("really") == 0 {
			return &Gone{Node: rapid.SampledFrom(nodes).Draw(t, "node")}
		}
	case 6:
		return &SetMetadata{Module: module, Version: uint64(small("version")), Bytes: source}
	case 7:
		return &SetOption{Module: module, Name: "o", Value: []byte(fmt.Sprint(small("value")))}
	}
	r := &Report{Module: module, Incarnation: uint64(small("incarnation"))}
	if m := s.Modules[module]; m != nil && len(m.Instances) > 0 {
		i := rapid.SampledFrom(m.Instances).Draw(t, "instance")
		r.Instance, r.Worker = i.Number, rapid.IntRange(0, len(i.Workers)-1).Draw(t, "worker")
		r.Incarnation += i.Workers[r.Worker].Incarnation
	}
	states := []WorkerState{Starting, Prepared, Prepared, Serving, Serving, Serving, Down, Ended, Ended}
	r.State = rapid.SampledFrom(states).Draw(t, "state")
	return r
}

func encode(t *rapid.T, s *State) []byte {
	b, err := s.Encode()
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// checkState checks that s is a valid state, and that the transition to s was legal.
func checkState(t *rapid.T, before, s *State) {
	if s != before && s.Version != before.Version+1 || s.Last < before.Last {
		t.Fatalf("version %d and instance %d came after %d and %d", s.Version, s.Last, before.Version, before.Last)
	}
	used := map[string]bool{}
	for name, m := range s.Modules {
		if name != m.Name || len(m.Instances) > 2 {
			t.Fatalf("%s: %+v", name, m)
		}
		if (len(m.Instances) == 0) != (m.State == Failed) || m.State == Running && len(m.Instances) != 1 {
			t.Fatalf("%s is %s with %d instances", name, m.State, len(m.Instances))
		}
		for n, i := range m.Instances {
			used[i.Source] = true
			if s.Source(i.Source) == nil {
				t.Fatalf("the source of %s is gone", name)
			}
			if i.Number > s.Last || i.Store > i.Number || n > 0 && i.Number <= m.Instances[0].Number {
				t.Fatalf("%s: instance %d of %d, data %d", name, i.Number, s.Last, i.Store)
			}
			if len(i.Assignments) != i.Threads || len(i.Workers) < 1 || i.Threads < len(i.Workers) || i.Tasks < i.Threads {
				t.Fatalf("%s: %+v", name, i)
			}
			for w := range i.Workers {
				if !slices.ContainsFunc(i.Assignments, func(g Assignment) bool { return g.Worker == w }) {
					t.Fatalf("%s: worker %d leads nothing", name, w)
				}
			}
			if m.State == Running && i.Leaving {
				t.Fatalf("%s runs and leaves", name)
			}
			if old := before.Modules[name]; old != nil {
				for _, o := range old.Instances {
					for g := range o.Assignments {
						if o.Number == i.Number && o.Assignments[g].Epoch > i.Assignments[g].Epoch {
							t.Fatalf("%s: the epoch of group %d went back", name, g)
						}
					}
				}
			}
		}
		open := 0
		for _, o := range s.Log {
			if o.Module == name && o.Ended == nil {
				open++
			}
		}
		if want := map[bool]int{true: 0, false: 1}[m.State == Running || m.State == Failed]; open != want {
			t.Fatalf("%s is %s, and %d operations are under way", name, m.State, open)
		}
	}
	if got := slices.Sorted(maps.Keys(s.sources)); !slices.Equal(got, slices.Sorted(maps.Keys(used))) {
		t.Fatalf("sources %v are kept, and %v are used", got, used)
	}
}
