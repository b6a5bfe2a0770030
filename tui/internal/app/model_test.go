package app

import (
	"errors"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/apptest"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
)

// model is the to-do app as its users expect it. It knows the labels of the actions, but not their records.
type model struct {
	names, locations [2]string
	lists            []*modelList
}

type modelList struct {
	name   string
	owners []string
	items  []modelItem
}

type modelItem struct {
	text string
	done bool
}

type modelRow struct {
	text string
	list *modelList
	item int
}

func (m *model) rows(user int) []modelRow {
	profile := m.names[user]
	if profile == "" {
		profile = "+ sign up"
	} else if m.locations[user] != "" {
		profile += " · " + m.locations[user]
	}
	rows := []modelRow{{text: profile}}
	for _, l := range m.lists {
		if !slices.Contains(l.owners, users[user]) {
			continue
		}
		rows = append(rows, modelRow{text: l.name + "  " + strings.Join(l.owners, ", "), list: l})
		for i, item := range l.items {
			box := "[ ] "
			if item.done {
				box = "[x] "
			}
			rows = append(rows, modelRow{box + item.text, l, i})
		}
		rows = append(rows, modelRow{text: "+ item", list: l})
	}
	return append(rows, modelRow{text: "+ list"})
}

// apply performs an action, or returns its refusal.
func (m *model) apply(user int, r modelRow, label, text string) (refusal string) {
	l, i := r.list, r.item
	switch label {
	case "sign up", "edit name":
		m.names[user] = text
	case "sign up again":
		return "User already exists"
	case "edit location":
		m.locations[user] = text
	case "list":
		if m.names[user] == "" {
			return users[user] + " must sign up first."
		}
		m.lists = append(m.lists, &modelList{name: text, owners: []string{users[user]}})
	case "share with " + users[1-user]:
		if m.names[1-user] == "" {
			return users[1-user] + " must sign up first."
		}
		l.owners = slices.Clone(users[:])
	case "remove":
		l.owners = slices.DeleteFunc(l.owners, func(owner string) bool { return owner == users[user] })
	case "item":
		l.items = append(l.items, modelItem{text: text})
	case "complete", "reopen":
		l.items[i].done = !l.items[i].done
	case "edit":
		l.items[i].text = text
	case "move up":
		l.items[i], l.items[i-1] = l.items[i-1], l.items[i]
	case "move down":
		l.items[i], l.items[i+1] = l.items[i+1], l.items[i]
	case "delete":
		l.items = slices.Delete(l.items, i, i+1)
	default:
		panic("the model has no action " + label)
	}
	return ""
}

// An offer is an action of the pane.
type offer struct{ user, row, choice int }

// chooseOffer prefers the labels that have been used least, so that a short sequence has every kind of action.
func chooseOffer(v *View, random *rand.Rand, used map[string]int, mayChoose func(user int, label string) bool) (best offer) {
	lowest := -1.0
	for user, s := range v.sides {
		for i, r := range s.rows {
			for choice, a := range r.actions {
				score := random.ExpFloat64() * float64(1+used[a.label])
				if a.command == removeList || a.command == deleteTodo { // let the lists grow
					score *= 8
				}
				if mayChoose(user, a.label) && (lowest < 0 || score < lowest) {
					best, lowest = offer{user, i, choice}, score
				}
			}
		}
	}
	return best
}

// followModel performs random actions with the mouse, and compares both sides with the model after each. send must
// run a request, which may be nil, and update the view.
func followModel(t *testing.T, v *View, seed uint64, steps int, send func(*prompt.Request)) {
	var m model
	random, used := rand.New(rand.NewPCG(seed, 0)), map[string]int{}
	render := func() []string {
		return strings.Split(ansi.Strip(strings.Join(v.Render(200, 200, runview.New(runview.Live), true), "\n")), "\n")
	}
	late := random.IntN(len(users)) // signs up only after the other has had time to share a list
	send(nil)
	for step := range steps {
		o := chooseOffer(v, random, used, func(user int, label string) bool {
			tooEarly := label == "sign up" && user == late && step < steps/3
			needsPage := label == "list" && len(m.lists) == maxLists
			return !tooEarly && !needsPage
		})
		label := v.sides[o.user].rows[o.row].actions[o.choice].label
		text := []string{"milk", "eggs", "Jan 5", "*name", "日本語"}[random.IntN(5)]
		used[label]++
		t.Logf("seed %d: %s, row %d: %s (%s)", seed, users[o.user], o.row, label, text)
		v.side, v.sides[o.user].cursor = o.user, o.row
		y := slices.IndexFunc(render(), func(line string) bool { return strings.Contains(line, "▸") })
		request := v.Click(100*o.user+50, y)
		if v.Choosing() {
			lines := render()
			before, _, _ := strings.Cut(lines[len(lines)-1], label)
			request = v.Click(ansi.StringWidth(before), len(lines)-1)
		}
		if v.Text != nil {
			v.Text = prompt.NewField(text)
			request = v.Enter()
		}
		send(request)
		want := m.apply(o.user, m.rows(o.user)[o.row], label, text)
		_, got, _ := strings.Cut(ansi.Cut(render()[o.row+2], 100*o.user, 100*o.user+100), "! ")
		if strings.TrimSpace(got) != want {
			t.Fatalf("the refusal below the row is %q, want %q", got, want)
		}
		m.compare(t, v)
	}
}

func (m *model) compare(t *testing.T, v *View) {
	t.Helper()
	for user, s := range v.sides {
		var got, want []string
		for _, r := range s.rows {
			if r.hasBox {
				r.suffix = "" // each app has its own extra fields
			}
			if !strings.Contains(r.text, "+ load") {
				got = append(got, ansi.Strip(r.text+r.suffix))
			}
		}
		for _, r := range m.rows(user) {
			want = append(want, r.text)
		}
		if !slices.Equal(got, want) {
			t.Fatalf("%s sees\n%q, want\n%q", users[user], got, want)
		}
	}
}

// forEachApp runs a subtest for our solution and for each of the other passing apps.
func forEachApp(t *testing.T, test func(t *testing.T, files []exercises.File, seeds *rand.Rand)) {
	seed, _ := strconv.ParseUint(os.Getenv(suite.Variable), 10, 64)
	run := func(i int, name string, files []exercises.File) {
		t.Run(name, func(t *testing.T) { test(t, files, rand.New(rand.NewPCG(seed, uint64(i)))) })
	}
	run(0, "solution", []exercises.File{{Name: "main.go", Text: exercises.All().Find("remove-list").Solution}})
	if !suite.Medium(t) {
		return
	}
	for i, app := range apptest.All(t) {
		run(1+i, app.Name, app.Files())
	}
}

func TestOfferedActions(t *testing.T) {
	sequences := suite.Few(t, 1, suite.Size(3, 30))
	forEachApp(t, func(t *testing.T, files []exercises.File, seeds *rand.Rand) {
		for range sequences {
			l := open(t, string(files[0].Text), files[1:]...)
			followModel(t, &l.View, seeds.Uint64(), 60, func(r *prompt.Request) { l.send(r).screen() })
			l.run.Close()
		}
	})
}

func TestOfferedActionsOnCluster(t *testing.T) {
	suite.OnlyLong(t)
	binary, dir := filepath.Join(t.TempDir(), "ramaworkshop"), t.TempDir()
	if out, err := exec.Command("go", "build", "-o", binary, "../../../cmd/ramaworkshop").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	t.Setenv("RAMAWORKSHOP_CLUSTER", "")
	run := func(t *testing.T, args ...string) string {
		t.Helper()
		out, err := exec.Command(binary, append([]string{"--dir", dir}, args...)...).CombinedOutput()
		if err != nil {
			t.Fatalf("%q: %v: %s", args, err, out)
		}
		return string(out)
	}
	run(t, "list")
	run(t, "cluster", "up", "--nodes", "1")
	defer run(t, "cluster", "down")
	forEachApp(t, func(t *testing.T, files []exercises.File, seeds *rand.Rand) {
		source := t.TempDir()
		for _, f := range files {
			if err := os.WriteFile(filepath.Join(source, f.Name), f.Text, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		run(t, "deploy", "--action", "launch", "--source", source, "--tasks", "4", "--threads", "2", "--workers", "2")
		defer run(t, "destroy", Module)
		c := &Cluster{Target: clustercmd.Target{Dir: dir}}
		defer c.Close()
		var v View
		followModel(t, &v, seeds.Uint64(), 60, func(r *prompt.Request) {
			if r != nil {
				words := strings.SplitN(r.Text, " ", 3)
				r.Observe(live.Output{Kind: live.Printed, Text: run(t, words[0], Module, words[1], words[2])})
			}
			s := Read(t.Context(), c, v.snapshot)
			for timedOut(s) {
				s = Read(t.Context(), c, v.snapshot)
			}
			v.Update(s, live.State{})
		})
	})
}

// timedOut reports whether a part of a snapshot is outdated, which can happen on a busy machine.
func timedOut(s *Snapshot) bool {
	err := s.err
	for _, r := range s.reads {
		err = errors.Join(err, r.err)
	}
	return errors.Is(err, errNoAnswer)
}
