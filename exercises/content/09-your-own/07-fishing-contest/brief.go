//go:build exercise

package main

import (
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

var (
	weighCall    = &grade.Function{Name: "Weigh", Answer: Weigh, Model: (*scoreboard).weigh}
	heaviestCall = &grade.Function{Name: "Heaviest", Answer: Heaviest, Model: (*scoreboard).heaviest}
	totalCall    = &grade.Function{Name: "Total", Answer: Total, Model: (*scoreboard).total, Lag: time.Minute}

	fishingContest = &grade.Brief{
		Module:    Contest,
		Functions: []*grade.Function{weighCall, heaviestCall, totalCall},
		Model: func() any {
			return &scoreboard{results: map[string]bool{}, records: map[string]int64{}, totals: map[string]int64{}}
		},
		Reads: func(model any) []grade.Invocation { return model.(*scoreboard).reads() },
	}
)

// On four tasks, these lakes and anglers are all on different ones.
const geneva, garda, ann, bob = "geneva", "garda", "ann", "bob"

// scoreboard is the model.
type scoreboard struct {
	results map[string]bool  // the result of Weigh, by catch
	records map[string]int64 // by lake
	totals  map[string]int64 // by angler

	lastLake, lastAngler string // of the latest new catch
}

func (s *scoreboard) weigh(catch, lake, angler string, grams int64) bool {
	if _, decided := s.results[catch]; !decided {
		s.results[catch] = grams > s.records[lake]
		s.records[lake] = max(s.records[lake], grams)
		s.totals[angler] += grams
		s.lastLake, s.lastAngler = lake, angler
	}
	return s.results[catch]
}

func (s *scoreboard) heaviest(lake string) int64 { return s.records[lake] }

func (s *scoreboard) total(angler string) int64 { return s.totals[angler] }

// reads covers the usual lakes and anglers, and any other that has just had a catch.
func (s *scoreboard) reads() []grade.Invocation {
	reads := []grade.Invocation{
		heaviestCall.With(geneva), heaviestCall.With(garda), totalCall.With(ann), totalCall.With(bob),
	}
	if !slices.Contains([]string{"", geneva, garda}, s.lastLake) {
		reads = append(reads, heaviestCall.With(s.lastLake))
	}
	if !slices.Contains([]string{"", ann, bob}, s.lastAngler) {
		reads = append(reads, totalCall.With(s.lastAngler))
	}
	return reads
}
