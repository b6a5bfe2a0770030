//go:build exercise

package main

import (
	"errors"
	"fmt"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// delivery is how votes arrive: once, twice, or with a machine that stops before the n-th event of each.
type delivery struct {
	name    string
	tasks   int
	twice   bool
	stopped int
}

func Grade(t *grade.T) {
	for _, d := range []delivery{
		{"", 4, false, 0}, {" when votes are delivered twice", 8, true, 0},
		{" after a crash", 4, false, 2}, {" after a crash", 16, false, 3},
	} {
		p := &polls{t: t, c: t.Cluster(), delivery: d, choices: map[string]map[string]string{}}
		t.NoError("the module launches", p.c.Launch(t.Context(), Polls, Launch{Tasks: d.tasks, Threads: 2}))
		lunch, trip := fmt.Sprint("lunch ", t.Seed()), fmt.Sprint("trip ", t.Seed())
		for _, v := range []vote{
			{lunch, "alice", "soup"}, {lunch, "bob", "soup"}, {lunch, "carol", "pizza"}, {trip, "alice", "sea"},
			{lunch, "alice", "pizza"}, {trip, "bob", "hills"}, {lunch, "alice", "soup"}, {lunch, "bob", "rice"},
		} {
			if p.vote(v); p.failed {
				return
			}
		}
	}
	for n := 1; n <= 2; n++ {
		if !lastCounts(t, n) {
			return
		}
	}
}

// lastCounts has somebody change their mind while their first vote has failed, before the n-th of its events.
func lastCounts(t *grade.T, n int) (ok bool) {
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), Polls, Launch{Tasks: 4, Threads: 2}))
	for i, choice := range []string{"soup", "pizza"} {
		vote := func() {
			// An error is that of the first vote, which is stored, and is tried again.
			t.Deliver(c.Depot("Polls", "*votes"), M{"poll": "lunch", "by": "alice", "choice": choice})
		}
		if i > 0 {
			vote()
		} else {
			t.Interrupted(n, vote)
		}
	}
	t.Pass(2 * time.Minute)
	got := map[string]any{}
	for _, choice := range []string{"soup", "pizza"} {
		n, err := c.PState("Polls", "$$counts").SelectOne(t.Context(), Key("lunch", choice))
		t.NoError("$$counts can be read", err)
		if got[choice] = n; n == nil {
			got[choice] = 0
		}
	}
	t.Check("only a voter's latest vote is counted, even after a crash", func(k *grade.C) {
		if ok = Equal(got, M{"soup": 0, "pizza": 1}); !ok {
			k.Fail("first-vote-counts", "alice voted for soup and then for pizza. A machine crashed during her first vote, so "+
				"that vote was retried after her second vote had been counted. $$counts is now permanently wrong: %v. When the "+
				"source retries a vote, it must also retry the votes after it:\n  s.SourceWith(SourceOptions{Depot: \"*votes\", "+
				"Retry: AllAfter}, ...\nAllAfter preserves order only within a partition, so all votes in a poll must go to the "+
				"same partition.", Value(got))
		}
	})
	return ok
}

type vote struct{ poll, by, choice string }

// polls is a run: the cluster, and what everybody has chosen last.
type polls struct {
	delivery
	t       *grade.T
	c       *Cluster
	choices map[string]map[string]string // by poll and person
	failed  bool

	// The vote that is looked at, what its sender had chosen before, and how it is told.
	now    vote
	before string
	what   string
}

// vote has a vote delivered, and looks at what is there then.
func (p *polls) vote(v vote) {
	if p.choices[v.poll] == nil {
		p.choices[v.poll] = map[string]string{}
	}
	p.now, p.before = v, p.choices[v.poll][v.by]
	p.what = fmt.Sprintf("After %s voted for %q in %q", v.by, v.choice, v.poll)
	p.choices[v.poll][v.by] = v.choice
	var err error
	deliver := func() {
		record := M{"poll": v.poll, "by": v.by, "choice": v.choice}
		_, err = p.c.Depot("Polls", "*votes").Append(p.t.Context(), record)
	}
	if p.stopped > 0 && p.t.Interrupted(p.stopped, deliver) {
		p.t.Pass(time.Second)
		p.what += " (the vote was retried after a crash partway through processing)"
		p.look()
		return
	} else if p.stopped == 0 {
		deliver()
	}
	p.t.NoError("votes can be appended", err)
	if p.look(); p.twice && !p.failed {
		p.t.Pass(50 * time.Millisecond)
		deliver()
		p.t.NoError("votes can be appended", err)
		p.before = v.choice
		p.what += " (delivered a second time)"
		p.look()
	}
}

// look holds all polls and all people against what was voted.
func (p *polls) look() {
	p.t.Pass(2 * time.Second) // a microbatch topology counts when the append has returned
	for _, poll := range sorted(p.choices) {
		n := map[string]int{"soup": 0, "pizza": 0, "rice": 0, "sea": 0, "hills": 0}
		for _, choice := range p.choices[poll] {
			n[choice]++
		}
		for _, choice := range sorted(n) {
			got, err := p.c.PState("Polls", "$$counts").SelectOne(p.t.Context(), Key(poll, choice))
			if err != nil && !errors.Is(err, ErrObjectNotFound) {
				p.t.Diagnose("flat-counts", `Clients read $$counts with two keys, as in Key("lunch", "soup"), but that read `+
					"failed: %v. Use a map of maps, so that each poll has a map of choices: MapSchema(String, MapSchema(String, "+
					"Long)).", err)
			}
			p.t.NoError("$$counts can be read", err)
			if got == nil {
				got = 0
			}
			if !Equal(got, n[choice]) {
				p.miscounted(poll, choice, got, n[choice])
				return
			}
		}
	}
	p.t.Check("$$counts is correct"+p.name, func(*grade.C) {})
	for _, by := range []string{"alice", "bob", "carol"} {
		want := Set{}
		for _, poll := range sorted(p.choices) {
			if p.choices[poll][by] != "" {
				want = append(want, poll)
			}
		}
		got, err := p.c.PState("Polls", "$$voters").Select(p.t.Context(), Key(by), All)
		p.t.NoError("$$voters can be read", err)
		if !Equal(Set(got), want) || len(got) != len(want) {
			p.misplaced(by, L(got), want)
			return
		}
	}
	p.t.Check("$$voters is correct"+p.name, func(*grade.C) {})
}

// miscounted says what it means that a choice has another number of votes.
func (p *polls) miscounted(poll, choice string, got any, want int) {
	p.failed = true
	n, _ := got.(int64)
	code, text := "miscounted", "The count should be the number of people whose latest vote is for this choice."
	switch at, event, task := p.strayed("$$counts", poll); {
	case event != 0:
		code = "counted-elsewhere"
		text = fmt.Sprintf("The count was written on task %d, but clients look for a poll on the task for the poll's name. "+
			"Check the depot's partitioning and every hop before the write.", task)
		p.t.DiagnoseAt(at, event, code, "%s: %s", p.what, text)
	case n == 0 && choice == p.now.choice && want == 1:
		code, text = "not-counted", "The vote was not counted."
	case choice == p.now.choice && int(n) > want && p.before == p.now.choice:
		code, text = "counted-again", "The same vote was counted twice. Repeating a choice should change nothing, so store "+
			"each person's choice and check it before you count."
	case choice == p.before && int(n) > want:
		code, text = "old-choice-stays", "Your code still counts the voter's previous choice. Each person has one vote per "+
			"poll, so store each person's choice. When they vote again, subtract 1 from the count for their previous choice."
	case p.stopped > 0:
		code, text = "counted-halfway", "The first attempt made only some of its writes, and the retry then added to those "+
			"partial counts. Make all related writes in one event, with no hop between them."
	}
	p.t.Diagnose(code, "%s: %s", p.what, text)
	p.t.Check("$$counts is correct"+p.name, func(k *grade.C) {
		k.Equal(got, want, "%s, the choice %q has the wrong number of votes in the poll %q. %s", p.what, choice, poll, text)
	})
}

// misplaced says what it means that somebody's polls are others.
func (p *polls) misplaced(by string, got L, want Set) {
	p.failed = true
	code, text := "other-polls", "The voter's entry should list every poll that they voted in, with no duplicates."
	switch at, event, task := p.strayed("$$voters", by); {
	case event != 0:
		code = "voter-elsewhere"
		text = fmt.Sprintf("The entry was written on task %d, but clients look for a voter on the task for the voter's "+
			"name. A poll and a voter can be on different tasks, so use HashPartition to hop to the voter's task.", task)
		p.t.DiagnoseAt(at, event, code, "%s: %s", p.what, text)
	case len(got) < len(want) && p.stopped > 0:
		code, text = "retry-stops-early", "The first attempt counted the vote but crashed before it updated $$voters. The "+
			"retry stopped because the vote had already been counted. A retry must skip the completed steps and still run "+
			"the remaining steps."
	case len(got) > len(want):
		code, text = "poll-twice", "A poll is listed more than once. A set has no duplicates: use SetSchema, and add "+
			"elements with NoneElem."
	case len(got) == 0:
		code, text = "no-polls", "Nothing has been written for this voter."
	case len(got) < len(want):
		code, text = "polls-replaced", "Earlier polls are missing. Use NoneElem to add an element to the existing set."
	}
	p.t.Diagnose(code, "%s: %s", p.what, text)
	p.t.Check("$$voters is correct"+p.name, func(k *grade.C) {
		k.Equal(Value(got), Value(want), "%s, $$voters has the wrong polls for %q. %s", p.what, by, text)
	})
}

// strayed finds a write at a key on another task than the key's own.
func (p *polls) strayed(pstate, key string) (at string, event int64, task int) {
	for _, w := range p.t.Writes(pstate) {
		if len(w.Path) > 0 && Equal(w.Path[0], key) && w.Task != grade.TaskOf(key, p.tasks) {
			return w.At, w.Event, w.Task
		}
	}
	return "", 0, 0
}

func sorted(m any) []string {
	keys, err := SelectIn(m, MapKeys)
	if err != nil {
		panic(err)
	}
	var out []string
	for _, k := range keys {
		out = append(out, k.(string))
	}
	return out
}
