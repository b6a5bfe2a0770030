//go:build exercise

package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// These are the names of the test polls. The first two hash to the same task, so their votes get mixed up if a module
// omits the poll from a PState key.
//
// The voters "alice" and "dave" likewise share a task.
var lunch, dinner, trip = nameOn("lunch", "alice", 1), nameOn("dinner", "alice", 1), nameOn("trip", "alice", 2)

var options = []string{"soup", "pizza", "rice", "sea"}

func Grade(t *grade.T) {
	t.Advise(remedies...)
	p := open(t)
	for _, v := range []vote{
		{lunch, "alice", "soup"}, {lunch, "bob", "soup"}, {lunch, "bob", "soup"}, {lunch, "dave", "pizza"},
		{trip, "alice", "sea"}, {dinner, "alice", "soup"}, {lunch, "alice", "pizza"}, {dinner, "dave", "rice"},
		{lunch, "bob", "soup"}, {lunch, "alice", "soup"}, {lunch, "bob", "rice"}, {trip, "alice", "sea"},
	} {
		if !p.vote(v) {
			return
		}
	}
	everyFault(t, func(t *grade.T) {
		p := open(t)
		_ = p.vote(vote{lunch, "alice", "soup"}) && p.vote(vote{lunch, "alice", "pizza"})
	})
	p = open(t)
	t.Slow(2 * time.Second)
	p.burst(8, "soup", "rice", "pizza")
	t.Slow(0)
	everyFault(t, func(t *grade.T) { open(t).burst(1, "soup", "pizza") })
	t.LateDuplicates("many votes are counted", grade.Duplicates{
		Module: Polls, Depot: "*votes",
		Record: func(i int) any { return M{"poll": lunch, "by": fmt.Sprint("voter ", i), "choice": "soup"} },
		Read: func(c *Cluster) (any, error) {
			return c.PState("Polls", "$$counts").SelectOne(t.Context(), Key(lunch, "soup"))
		},
	})
	t.Separately(manyVotes)
}

type vote struct{ poll, by, choice string }

// polls holds a test cluster and the expected state of its PStates.
type polls struct {
	t       *grade.T
	c       *Cluster
	choices map[string]map[string]string // the latest choice, by poll and voter

	last   vote   // the latest vote
	before string // the choice that the latest vote replaced
	what   string
	voted  grade.Span // the processing of the votes that what describes
}

func open(t *grade.T) *polls {
	return &polls{t: t, c: launch(t, Polls), choices: map[string]map[string]string{}}
}

// expect adds a vote to the expected state, and returns the record to append.
func (p *polls) expect(v vote) M {
	if p.choices[v.poll] == nil {
		p.choices[v.poll] = map[string]string{}
	}
	p.last, p.before = v, p.choices[v.poll][v.by]
	p.choices[v.poll][v.by] = v.choice
	return M{"poll": v.poll, "by": v.by, "choice": v.choice}
}

// vote appends a vote, waits until it is processed, and checks all polls and voters.
func (p *polls) vote(v vote) bool {
	p.what = fmt.Sprintf("After %s voted for %q in %q", v.by, v.choice, v.poll)
	p.voted = p.t.Span(func() {
		_, err := p.t.Deliver(p.c.Depot("Polls", "*votes"), p.expect(v))
		if p.t.Faults() == "" {
			p.t.NoError("votes can be appended", err)
		}
		p.t.Settle()
	})
	return p.counted() && p.listed()
}

// burst has n voters each vote for every choice in quick succession. It reports whether the module counted only each
// voter's last vote.
func (p *polls) burst(n int, choices ...string) (ok bool) {
	t := p.t
	voters := []string{"alice", "bob", "carol", "dave", "erin", "frank", "grace", "heidi"}[:n]
	p.voted = t.Span(func() {
		t.Together(p.c, Polls, func() {
			for _, by := range voters {
				for _, choice := range choices {
					store(t, p.c.Depot("Polls", "*votes"), p.expect(vote{lunch, by, choice}))
				}
			}
		})
		t.Settle()
	})
	got, want := M{}, M{}
	for _, choice := range choices {
		got[choice], want[choice] = p.count(lunch, choice), 0
	}
	want[p.last.choice] = n
	p.what = fmt.Sprintf("After alice voted for %v in quick succession", Value(choices))
	if n > 1 {
		p.what = fmt.Sprintf("After each of %d people voted for %v in quick succession", n, Value(choices))
	}
	t.Check(named(t, "only a voter's latest vote counts"), func(k *grade.C) {
		ok = Equal(got, want)
		if !ok {
			k.About("Polls", "$$counts", grade.TaskOf(lunch, tasks), lunch)
			p.reordered(k, voters, Equal(got[choices[0]], n) && Equal(got[p.last.choice], 0))
		}
		k.Equal(got, want, "%s, only the votes for %q should count.", p.what, p.last.choice)
	})
	return ok && p.listed()
}

// The reordered method explains why a burst of votes was miscounted. firstWon is true if the module counted each
// voter's first vote instead of the last.
func (p *polls) reordered(k *grade.C, voters []string, firstWon bool) {
	for _, by := range voters {
		inLunch := func(r any) bool { return grade.Field(r, "by") == by && grade.Field(r, "poll") == lunch }
		if scattered(p.t, "*votes", inLunch) {
			if len(voters) > 1 {
				k.During(grade.Span{}) // the votes of this voter overlap with the others
			}
			k.Fail("votes-reordered", "%s, the counts do not match the latest votes. The votes of %s went to different "+
				"partitions of *votes, and a depot preserves order only within a partition.", p.what, by)
		}
	}
	if firstWon && p.t.Retried() && !p.t.Batched(Polls, "$$counts") {
		k.Fail("first-vote-counts", "%s, the first vote counts instead of the last. The topology retried a vote, and a "+
			"retry must not replace a later vote.", p.what)
	}
}

func (p *polls) count(poll, choice string) (got any) {
	err := p.t.Ask(func() (err error) {
		got, err = p.c.PState("Polls", "$$counts").SelectOne(p.t.Context(), Key(poll, choice))
		return err
	})
	if err != nil && !errors.Is(err, ErrObjectNotFound) {
		p.t.Diagnose("flat-counts", `Clients read $$counts with two keys, as in Key("lunch", "soup"), but that read `+
			"failed: %v.", err)
	}
	p.t.NoError("$$counts can be read", err)
	if got == nil {
		return 0
	}
	return got
}

// counted() checks the vote counts in $$counts.
func (p *polls) counted() (ok bool) {
	p.t.Check(named(p.t, "$$counts is correct"), func(k *grade.C) {
		for _, poll := range slices.Sorted(maps.Keys(p.choices)) {
			want := map[string]int{}
			for _, choice := range p.choices[poll] {
				want[choice]++
			}
			for _, choice := range options {
				if got := p.count(poll, choice); !Equal(got, want[choice]) {
					traceEffect(p.t, k, p.voted, "Polls", "$$counts", poll, choice)
					p.miscounted(k, poll, choice, got, want[choice])
					k.Equal(got, want[choice], "%s, the choice %q has the wrong count in %q.", p.what, choice, poll)
					return
				}
			}
		}
		ok = true
	})
	return ok
}

// miscounted() explains why a vote count is wrong.
func (p *polls) miscounted(k *grade.C, poll, choice string, got any, want int) {
	n, _ := got.(int64)
	code, text := "miscounted", "A count must be the number of people whose latest vote in the poll is for that choice."
	switch w, stray := strayed(p.t, "$$counts", poll); {
	case stray:
		k.FailAt(w.At, w.Event, "counted-elsewhere", "%s, a count of %q was written on task %d, but clients look for a "+
			"poll on the task for the poll's name.", p.what, poll, w.Task)
	case p.t.Reran():
	case p.t.Faults() != "" && p.t.Retried():
		code, text = "counted-halfway", "A vote was retried. A retry sees the writes of every event that the first "+
			"attempt committed."
	case p.t.Faults() != "", poll != p.last.poll:
	case n == 0 && choice == p.last.choice && poll != lunch && p.choices[lunch][p.last.by] == choice:
		code, text = "polls-mixed-up", fmt.Sprintf("A vote must count even if the voter made the same choice in %q.", lunch)
	case n == 0 && choice == p.last.choice && want == 1:
		code = "not-counted"
	case choice == p.last.choice && int(n) > want && p.before == choice:
		code, text = "counted-again", "The voter had already made this choice, so its count must not change."
	case choice == p.before && int(n) > want:
		code, text = "old-choice-stays", "This was the voter's previous choice, so its count must go down by 1."
	}
	k.Fail(code, "%s, the choice %q has the wrong count in %q. %s", p.what, choice, poll, text)
}

// listed() checks that $$voters lists the polls in which each person has voted.
func (p *polls) listed() (ok bool) {
	p.t.Check(named(p.t, "$$voters is correct"), func(k *grade.C) {
		for _, by := range []string{"alice", "bob", "dave"} {
			want := Set{}
			for _, poll := range slices.Sorted(maps.Keys(p.choices)) {
				if p.choices[poll][by] != "" {
					want = append(want, poll)
				}
			}
			if got := selectAll(p.t, p.c, "Polls", "$$voters", Key(by), All); !Equal(Set(got), want) || len(got) != len(want) {
				traceEffect(p.t, k, p.voted, "Polls", "$$voters", by)
				p.unlisted(k, by, got, want)
				k.Equal(L(got), L(want), "%s, $$voters has the wrong polls for %s.", p.what, by)
				return
			}
		}
		ok = true
	})
	return ok
}

// The unlisted method tells the learner why $$voters has the wrong list of polls for a voter.
func (p *polls) unlisted(k *grade.C, by string, got []any, want Set) {
	code, text := "other-polls", "The voter's entry must list every poll that they voted in, with no duplicates."
	switch w, stray := strayed(p.t, "$$voters", by); {
	case stray:
		k.FailAt(w.At, w.Event, "voter-elsewhere", "%s, the entry for %s was written on task %d, but clients look for "+
			"a voter on the task for the voter's name.", p.what, by, w.Task)
	case len(got) < len(want) && p.t.Faults() != "" && p.t.Retried():
		code, text = "retry-stops-early", "The vote was counted, and it was retried. A retry must skip the completed "+
			"steps and still run the remaining steps."
	case len(got) < len(want) && p.t.Faults() != "":
		code, text = "not-retried", "The topology did not retry any vote after the fault."
	case len(got) > len(want) && Equal(Set(got), want):
		code, text = "poll-twice", "A poll is listed more than once."
	case len(p.t.Writes("$$voters")) == 0:
		code, text = "no-polls", "Nothing has been written to $$voters."
	case len(want) > 1 && Equal(got, L{p.last.poll}):
		code, text = "polls-replaced", "Only the latest poll is listed."
	}
	k.Fail(code, "%s, $$voters has the wrong polls for %s. %s", p.what, by, text)
}

// manyVotes appends many votes, and compares the PStates with the expected results. Some people vote again after 40
// simulated days.
func manyVotes(t *grade.T) {
	p := &polls{t: t, c: singleTask(t, Polls), choices: map[string]map[string]string{}}
	pick, choices := picker(t), []string{"soup", "Soup", "soup ", ""}
	var votes []vote
	for _, pair := range ambiguous() {
		votes = append(votes, vote{pair[0], pair[1], "soup"})
	}
	for i, name := range lookalikes {
		votes = append(votes, vote{name, "ann", choices[i%4]}, vote{"ann", name, choices[i%4]})
	}
	for i := range plenty {
		votes = append(votes, vote{"ann", fmt.Sprint("voter ", i), "soup"}, vote{fmt.Sprint("poll ", i), "ann", "soup"})
	}
	cast := func(votes []vote) {
		t.Together(p.c, Polls, func() {
			for _, v := range votes {
				if !t.Omits(M{"poll": v.poll, "by": v.by, "choice": v.choice}) {
					feed(t, p.c.Depot("Polls", "*votes"), p.expect(v))
				}
			}
		})
		t.Settle()
	}
	cast(votes)
	idle(t, p.c, Polls)
	var again []vote
	for _, v := range votes[30:70] {
		again = append(again, vote{v.poll, v.by, choices[pick(4)]}, vote{"ann", "ann", choices[pick(4)]})
	}
	cast(again)
	m := comparison{t, "many votes are counted", "Over 100 people voted in over 100 polls, with similar names and " +
		"choices. Some voted again 40 days later."}
	voted := map[string]Set{}
	for _, poll := range slices.Sorted(maps.Keys(p.choices)) {
		want := map[string]int{}
		for _, by := range slices.Sorted(maps.Keys(p.choices[poll])) {
			want[p.choices[poll][by]]++
			voted[by] = append(voted[by], poll)
		}
		for _, choice := range choices {
			if want[choice] > 0 || !strings.HasPrefix(poll, "poll ") {
				m.equal(p.count(poll, choice), want[choice], "$$counts has the wrong count for %q in the poll %q.", choice, poll)
			}
		}
	}
	for _, by := range slices.Sorted(maps.Keys(voted)) {
		got := selectAll(t, p.c, "Polls", "$$voters", Key(by), All)
		slices.SortFunc(got, Compare)
		m.equal(L(got), L(voted[by]), "$$voters has the wrong polls for %q.", by)
	}
}

var remedies = []grade.Advice{
	{Code: "votes-reordered", Text: "Partition the depot so that one person's votes in a poll stay together."},
	{Code: "voter-elsewhere", Text: "Hop to the voter's task before this write."},
}
