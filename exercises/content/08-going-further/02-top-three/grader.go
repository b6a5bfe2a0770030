//go:build exercise

package main

import (
	"maps"
	"slices"
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const tasks = 4

// songs are played once, twice, and so on. The last three are on three tasks.
var songs = []string{"Jolene", "Imagine", "Waterloo", "Lola", "Dancing Queen", "Hurt", "Fernando"}

func Grade(t *grade.T) {
	c := t.Cluster()
	err := c.Launch(t.Context(), Radio, Launch{Tasks: tasks, Threads: 1})
	if err != nil && strings.Contains(err.Error(), "*top is bound already") {
		t.Diagnose("line-left", "*top is bound twice. Let(L{}).Out(\"*top\") was only there until there is an "+
			"aggregator: take it out.")
	} else if err != nil && strings.Contains(err.Error(), "OriginPartition") {
		t.Diagnose("takes-rows-too-early", "An aggregator takes all rows, and what stands behind it stays where they "+
			"met. So all partitioners come before it: OriginPartition() first, then the aggregator.")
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
	r.play("Imagine", 10)
	if !r.right() || !t.Spread(tasks, "$$songs") {
		return
	}
	t.Check("you know what travels", func(k *grade.C) {
		k.Choose("Travels", Travels, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "top is right. One question is left: Travels is not set yet."},
			{Name: "AllSongs", Text: AllSongs, Code: "not-all-travel",
				Why: "16,000 songs would be a lot, for three. A song that is not among the first three of its own " +
					"task cannot be among the first three of all: so each task ranks its own songs, before anything " +
					"travels."},
			{Name: "ThreeOfEachTask", Text: ThreeOfEachTask},
			{Name: "ThreeSongs", Text: ThreeSongs, Code: "three-of-which",
				Why: "Which three they are is known when the songs of all tasks have met. Before that, a task knows " +
					"only its own: each of its first three may be among the first three of all."},
		})
	})
}

// radio is a cluster, and what was played on it.
type radio struct {
	t      *grade.T
	c      *Cluster
	plays  map[string]int
	all    int
	before L // the top three before more songs were played
}

func (r *radio) play(song string, times int) {
	for range times {
		_, err := r.c.Depot("Radio", "*plays").Append(r.t.Context(), song)
		r.t.NoError("songs are played", err)
		r.plays[song]++
		r.all++
	}
	r.t.NoError("plays are counted", r.c.WaitForMicrobatch(r.t.Context(), "Radio", "count", r.all))
}

// ranking is all songs with their plays, which differ, the one with the most first.
func (r *radio) ranking() L {
	var out L
	for _, song := range slices.Sorted(maps.Keys(r.plays)) {
		n := r.plays[song]
		out = append(out, L{song, n})
	}
	slices.SortFunc(out, func(a, b any) int { return b.(L)[1].(int) - a.(L)[1].(int) })
	return out
}

// right asks for the top three, and reports whether they are right.
func (r *radio) right() bool {
	t := r.t
	var got any
	on0, everywhere := true, false
	for range 5 { // it begins on any task
		before := len(t.Hops())
		var err error
		got, err = r.c.Query("Radio", "top").Invoke(t.Context())
		if severalResults(err) {
			t.Diagnose("result-for-each-song", "top has a result for each song, and whoever asks wants one List of "+
				"them. aggs.Limit keeps rows; aggs.TopMonotonic makes a List.")
		}
		t.NoError("top answers", err)
		on0 = on0 && t.Hops()[before].To == 0
		for _, h := range t.Hops()[before:] {
			everywhere = everywhere || h.Why == "AllPartition"
		}
	}
	want := r.ranking()[:3]
	if !Equal(got, want) {
		r.diagnose(got, on0, everywhere)
	}
	t.Check("the top three", func(k *grade.C) {
		k.Equal(got, want, "these are the three songs that were played most, each with its plays, the first one first")
	})
	return Equal(got, want)
}

// diagnose says why a ranking is wrong. on0 reports whether the query always began on task 0, and everywhere whether
// it went to all tasks.
func (r *radio) diagnose(got any, on0, everywhere bool) {
	t := r.t
	if r.before != nil && Equal(got, r.before) {
		t.Diagnose("always-the-same", "Imagine was played 10 more times, and now it is the first. But top is what it was "+
			"before: it has to look at $$songs each time it is asked.")
		return
	}
	list, isList := got.([]any)
	if !isList || len(list) == 0 {
		if _, isMap := got.(map[any]any); isMap {
			t.Diagnose("map-without-order", "This is a Map of songs, and a Map does not say which of them comes "+
				"first. aggs.TopMonotonic makes a List, in order.")
		} else if _, isNumber := got.(int64); isNumber {
			t.Diagnose("one-number", "top is one number, and not three songs. aggs.TopMonotonic makes a List of the "+
				"first ones.")
		} else {
			t.Diagnose("nothing-ranked", "top has no songs yet. First every task is to emit its songs, then an "+
				"aggregator keeps the first three.")
		}
		return
	}
	home := map[int]bool{}
	var names []string
	for _, e := range list {
		pair, _ := e.([]any)
		switch e.(type) {
		case string:
			t.Diagnose("names-only", "Here are songs without their plays, so nobody can tell which comes first. An "+
				"element of the ranking is a List of both: L{\"*song\", \"*plays\"}.")
			return
		case int64:
			t.Diagnose("numbers-only", "These are plays, and nobody knows of which songs. An element of the ranking "+
				"is a List of both: L{\"*song\", \"*plays\"}.")
			return
		}
		if len(pair) != 2 {
			return
		}
		song, isText := pair[0].(string)
		if !isText {
			t.Diagnose("swapped", "Each element has its plays first, and then the song. It is the other way round: "+
				"L{\"*song\", \"*plays\"}.")
			return
		}
		if song == "song" {
			t.Diagnose("no-sign", "Every element has the text \"song\". The name of a variable begins with its sign: "+
				"\"*song\".")
			return
		}
		home[grade.TaskOf(song, tasks)] = true
		names = append(names, song)
	}
	ranking := r.ranking()
	least := slices.Clone(ranking)
	slices.Reverse(least)
	switch {
	case !everywhere && len(home) == 1 && on0:
		t.Diagnose("task-0-only", "These are songs of task 0. But $$songs is not Global: each song is on the task "+
			"that it hashes to, so all tasks have some. AllPartition goes to all of them.")
	case !everywhere && len(home) == 1:
		t.Diagnose("one-task", "These are songs of a single task, and each time it may be another one. LocalSelect "+
			"reads the task where the query is: it has to be on all of them. AllPartition goes there.")
	case Equal(list, ranking[:min(len(list), len(ranking))]):
		code := "too-many"
		if len(list) < 3 {
			code = "too-few"
		}
		t.Diagnose(code, "The order is right, but the List has %d of them. Three are wanted: that is the first "+
			"argument of aggs.TopMonotonic.", len(list))
	case Equal(list, least[:min(len(list), len(least))]):
		t.Diagnose("least-played", "These are the songs that were played least. Without Ascending the greatest come "+
			"first.")
	case len(list) == 3 && Equal(Set(list), Set(ranking[:3])):
		t.Diagnose("another-order", "These are the right songs, in another order: the one with the most plays comes first.")
	case len(list) > 3:
		t.Diagnose("all-songs", "These are %d songs, and not in the order of their plays. aggs.TopMonotonic keeps the first "+
			"ones of a ranking only.", len(list))
	case Equal(names, L{"Waterloo", "Lola", "Jolene"}): // the last ones of the alphabet
		t.Diagnose("no-sort", "These are three songs, but not those with the most plays: they are sorted by their "+
			"names. aggs.TopMonotonic has to be told what it sorts by: Sort is a function of an element, and of "+
			"L{\"*song\", \"*plays\"} ops.Last is the plays.")
	default:
		t.Diagnose("not-by-plays", "These are not the three songs with the most plays, in that order. "+
			"aggs.TopMonotonic sorts all rows and keeps the first ones, by what Sort makes of an element: of "+
			"L{\"*song\", \"*plays\"} ops.Last is the plays.")
	}
}
