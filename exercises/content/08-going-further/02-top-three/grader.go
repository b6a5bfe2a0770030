//go:build exercise

package main

import (
	"fmt"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

const tasks = 4

// songs is in ascending order of plays: the first song is played once, the second twice, and so on. Each of the three
// most played songs hashes to a different task.
var songs = []string{"Jolene", "Imagine", "Waterloo", "Lola", "Dancing Queen", "Hurt", "Fernando"}

func Grade(t *grade.T) {
	t.Advise(remedies...)
	c := t.Cluster()
	err := c.Launch(t.Context(), Radio, Launch{Tasks: tasks, Threads: 1})
	if grade.HasCode(err, "already-bound", "*top") {
		t.Diagnose("line-left", `*top is bound twice.`)
	} else if grade.HasCode(err, "no-origin") || grade.HasCode(err, "after-aggregation") {
		t.Diagnose("takes-rows-too-early", "The last partitioner of a query must be OriginPartition(). The query can "+
			"aggregate once, after that partitioner.")
	}
	t.NoError("the module launches", err)
	r := &radio{t: t, c: c, plays: map[string]int{}}
	for i, song := range songs {
		r.play(song, i+1)
	}
	if !r.right() {
		return
	}
	r.before = r.ranking()[:3]
	if r.play("Fernando", 1); !r.right() {
		return
	}
	r.before = nil
	if r.play("Imagine", 10); !r.right() || !t.Spread(tasks, "$$songs") || !t.Shares(tasks, "$$songs") || !edges(t) ||
		!t.Separately(manySongs) {
		return
	}
	t.Check("the answer to Travels is correct", func(k *grade.C) {
		k.Choose("Travels", Travels, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "The query is correct. Now answer the question by setting Travels."},
			{Name: "AllSongs", Text: AllSongs, Code: "not-all-travel",
				Why: "There is no need to send 16,000 songs. A song can be in the overall top three only if it is in the top " +
					"three on its own task. Each task therefore sends only its top three."},
			{Name: "ThreeOfEachTask", Text: ThreeOfEachTask},
			{Name: "ThreeSongs", Text: ThreeSongs, Code: "three-of-which",
				Why: "The overall top three are not known until the results from all tasks are combined. Each task knows only " +
					"its own songs, and any of its three most played songs could be in the overall top three."},
		})
	})
}

// edges checks the edge cases of a ranking: fewer than three songs, songs on the same task, and equal counts.
func edges(t *grade.T) (ok bool) {
	r := &radio{t: t, c: t.Cluster(), plays: map[string]int{}}
	t.NoError("the module launches", r.c.Launch(t.Context(), Radio, Launch{Tasks: tasks, Threads: 1}))
	for i, times := range []int{0, 1, 2, 2, 1} {
		if times > 0 {
			r.play(HashingKeys(string(rune('A'+i))+" minor ", tasks)[1], times)
		}
		got, err := r.c.Query("Radio", "top").Invoke(t.Context())
		want := r.ranking()[:min(3, i)]
		t.Check("ties and short rankings are correct", func(k *grade.C) {
			k.NoError(err)
			if ok = err == nil && r.ranked(got, want); !ok {
				k.Fail("short-or-tied", "The play counts are %v. The result must list the three most played songs, or all "+
					"songs if there are fewer. Songs with equal counts can be in any order.", Value(r.plays))
				k.Equal(got, want, "")
			}
		})
		if !ok {
			return false
		}
	}
	return true
}

// ranked reports whether the rankings got and want are equivalent. They may break ties differently.
func (r *radio) ranked(got any, want L) bool {
	list, isList := got.([]any)
	seen := map[string]bool{}
	for i, e := range list {
		pair, _ := e.([]any)
		if len(pair) != 2 || i >= len(want) {
			return false
		}
		song, _ := pair[0].(string)
		if !Equal(pair[1], r.plays[song]) || !Equal(pair[1], want[i].(L)[1]) {
			return false
		}
		seen[song] = true
	}
	return (isList || got == nil) && len(seen) == len(want)
}

// radio holds a test cluster and the expected play counts.
type radio struct {
	t     *grade.T
	c     *Cluster
	plays map[string]int
	all   int
	// The "before" field holds the previous top three, without the latest play, or nil. A query that returns this list
	// is out of date.
	before L
}

func (r *radio) play(song string, times int) {
	for range times {
		_, err := r.c.Depot("Radio", "*plays").Append(r.t.Context(), song)
		r.t.NoError("plays can be appended", err)
		r.plays[song]++
		r.all++
	}
	r.t.NoError("plays are processed", r.c.WaitForMicrobatch(r.t.Context(), "Radio", "count", r.all))
}

// ranking returns all songs with their play counts, highest count first.
func (r *radio) ranking() L {
	out := L{}
	for _, song := range slices.Sorted(maps.Keys(r.plays)) {
		n := r.plays[song]
		out = append(out, L{song, n})
	}
	slices.SortFunc(out, func(a, b any) int { return b.(L)[1].(int) - a.(L)[1].(int) })
	return out
}

// right reports whether the query returns the correct top three songs.
func (r *radio) right() bool {
	t := r.t
	var got any
	var asked grade.Span
	want := r.ranking()[:3]
	on0, everywhere, wrong := true, false, false
	// The query may start on a random task, so one correct result could be luck. Run it several times.
	for range 5 {
		before := len(t.Hops())
		var result any
		var err error
		span := t.Span(func() { result, err = r.c.Query("Radio", "top").Invoke(t.Context()) })
		if !wrong { // keep the first wrong result
			got, asked, wrong = result, span, !Equal(result, want)
		}
		if severalResults(err) {
			t.Diagnose("result-for-each-song", "Your query emits several results, but it must return a single list.")
		}
		t.NoError("the query named top returns a result", err)
		for _, h := range t.Hops()[before:] {
			on0 = on0 && h.To == 0
			everywhere = everywhere || h.Why == "AllPartition"
		}
	}
	if wrong {
		r.diagnose(got, on0, everywhere)
	}
	t.Check("the top three songs are correct", func(k *grade.C) {
		k.During(asked)
		k.Equal(got, want, "Expected the three most played songs with their play counts, highest count first.")
	})
	return Equal(got, want)
}

// diagnose explains a wrong ranking. on0 is true if the query ran only on task 0, and "everywhere" if it ran on all.
func (r *radio) diagnose(got any, on0, everywhere bool) {
	t := r.t
	if r.before != nil && Equal(got, r.before) {
		t.Diagnose("always-the-same", `The song "Fernando" was played again, but the result still has its old count. `+
			"The query must return the current contents of $$songs each time it is invoked.")
		return
	}
	list, isList := got.([]any)
	if !isList || len(list) == 0 {
		if _, isMap := got.(map[any]any); isMap {
			t.Diagnose("map-without-order", "Your query returns a map, which cannot represent a ranking.")
		} else if _, isNumber := got.(int64); isNumber {
			t.Diagnose("one-number", "Your query returns a single number instead of three songs.")
		} else {
			t.Diagnose("nothing-ranked", "Your query returns %v instead of a list of three songs.", Value(got))
		}
		return
	}
	const element = "Each element of the result must be a list of a song and then its play count, but one is %v."
	home := map[int]bool{}
	var names []string
	for _, e := range list {
		pair, _ := e.([]any)
		switch e.(type) {
		case string:
			t.Diagnose("names-only", element, Value(e))
			return
		case int64:
			t.Diagnose("numbers-only", element, Value(e))
			return
		}
		if len(pair) != 2 {
			return
		}
		song, isText := pair[0].(string)
		if !isText {
			t.Diagnose("swapped", element, Value(e))
			return
		}
		if song == "song" {
			t.Diagnose("no-sign", `Your result contains the literal string "song". A variable name starts with *.`)
			return
		}
		if !Equal(pair[1], r.plays[song]) {
			return // the diagnoses below are about the choice and order of correct elements
		}
		home[grade.TaskOf(song, tasks)] = true
		names = append(names, song)
	}
	ranking := r.ranking()
	least := slices.Clone(ranking)
	slices.Reverse(least)
	switch {
	case !everywhere && len(home) == 1 && home[0] && on0:
		t.Diagnose("task-0-only", "The query ran only on task 0, and its result contains only songs of that task.")
	case !everywhere && len(home) == 1:
		t.Diagnose("one-task", "Your result contains only songs from one task.")
	case Equal(list, ranking[:min(len(list), len(ranking))]):
		code := "too-many"
		if len(list) < 3 {
			code = "too-few"
		}
		t.Diagnose(code, "The songs are sorted correctly, but the list has length %d instead of 3.", len(list))
	case Equal(list, least[:min(len(list), len(least))]):
		t.Diagnose("least-played", "Your result contains the least played songs instead of the most played.")
	case len(list) == 3 && Equal(Set(list), Set(ranking[:3])):
		t.Diagnose("another-order", "The songs are correct but in the wrong order. The most played song must come first.")
	case len(list) > 3:
		t.Diagnose("all-songs", "Your result has %d elements instead of the three most played songs.", len(list))
	case Equal(names, L{"Waterloo", "Lola", "Jolene"}):
		t.Diagnose("no-sort", "Your result contains the three songs that come last by name, not the three most played.")
	case Equal(list, ranking[1:4]):
		t.Diagnose("top-song-missing", "Your result omits the most played song, %v.", Value(ranking[0]))
	default:
		t.Diagnose("not-by-plays", "The result is not the three most played songs in descending order.")
	}
}

// manySongs checks the ranking of many songs on one task. The top songs are at both ends of the alphabet, so a query
// must scan all titles to find them.
func manySongs(t *grade.T) {
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), Radio, Launch{Tasks: 1, Threads: 1}))
	r := &radio{t: t, c: c, plays: map[string]int{}}
	play := func(songs ...string) {
		for _, song := range songs {
			if offer(t, c.Depot("Radio", "*plays"), song) {
				r.plays[song]++
			}
		}
	}
	t.Together(c, Radio, func() {
		for i := range plenty {
			play(fmt.Sprint("song ", i), "zoo")
		}
		play("", "", "", "Zoo", "Zoo", "Zoo", "Zoo", "zoo ", "zoo ")
	})
	t.Settle()
	got, err := c.Query("Radio", "top").Invoke(t.Context())
	t.NoError("the query named top returns a result", err)
	m := comparison{t, "the top three of many songs are correct",
		"Over 100 songs were played, some with similar or empty titles."}
	want := r.ranking()[:min(3, len(r.plays))]
	if r.ranked(got, want) { // a shortened run can have ties
		got = want
	}
	m.equal(got, want, "The ranking is wrong.")
}

var remedies = []grade.Advice{
	{Code: "line-left", Text: `Remove the placeholder Let(L{}).Out("*top") if it is still there.`},
	{Code: "map-without-order", Text: "Use aggs.TopMonotonic to build a sorted list."},
	{Code: "task-0-only", Text: "Use AllPartition to read every task."},
	{Code: "one-task", Text: "Use AllPartition to run the LocalSelect on every task."},
	{Code: "no-sort", Text: "The sort key must be the play count."},
}
