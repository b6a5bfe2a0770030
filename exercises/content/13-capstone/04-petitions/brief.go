//go:build exercise

package main

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

var (
	sign     = &grade.Function{Name: "Sign", Answer: Sign, Model: (*site).sign}
	withdraw = &grade.Function{Name: "Withdraw", Answer: Withdraw, Model: (*site).withdraw, Allowed: (*site).decided}
	count    = &grade.Function{Name: "Count", Answer: Count, Model: (*site).count, Lag: time.Minute}
	signed   = &grade.Function{Name: "Signed", Answer: Signed, Model: (*site).signed, Lag: time.Minute}

	petitionSite = &grade.Brief{
		Module:    Petitions,
		Functions: []*grade.Function{sign, withdraw, count, signed},
		Model: func() any {
			return &site{accepted: map[string]bool{}, current: map[string][]signing{}, counts: map[string]int64{}}
		},
		Reads: func(model any) []grade.Invocation { return model.(*site).reads() },
	}
)

// site is the model.
type site struct {
	accepted map[string]bool      // the result of Sign, by signature
	current  map[string][]signing // by user, in the order of their times
	counts   map[string]int64     // by petition
}

type signing struct {
	signature, petition string
	at                  int64
}

func (s *site) sign(signature, user, petition string, at int64) bool {
	if _, decided := s.accepted[signature]; !decided {
		s.accepted[signature] = !s.hasSigned(user, petition)
		if s.accepted[signature] {
			s.current[user] = slices.Insert(s.current[user], s.signedBefore(user, at), signing{signature, petition, at})
			s.counts[petition]++
		}
	}
	return s.accepted[signature]
}

func (s *site) hasSigned(user, petition string) bool {
	return slices.ContainsFunc(s.current[user], func(other signing) bool { return other.petition == petition })
}

// signedBefore counts the current signatures of a user that precede a time.
func (s *site) signedBefore(user string, at int64) int {
	n, _ := slices.BinarySearchFunc(s.current[user], at, func(e signing, at int64) int { return cmp.Compare(e.at, at) })
	return n
}

func (s *site) decided(signature, _ string) bool {
	_, found := s.accepted[signature]
	return found
}

func (s *site) withdraw(signature, user string) {
	i := slices.IndexFunc(s.current[user], func(e signing) bool { return e.signature == signature })
	if i >= 0 {
		s.counts[s.current[user][i].petition]--
		s.current[user] = slices.Delete(s.current[user], i, i+1)
	}
}

func (s *site) count(petition string) int64 { return s.counts[petition] }

func (s *site) signed(user string, before int64, limit int) (page []Entry) {
	for i := s.signedBefore(user, before) - 1; i >= 0 && len(page) < limit; i-- {
		e := s.current[user][i]
		page = append(page, Entry{e.petition, e.at, s.counts[e.petition]})
	}
	return page
}

// On four tasks, these users and petitions are all on different ones.
const ann, ben, lakes, trams = "ann", "ben", "lakes", "trams"

// firstPage is a bound that follows all times.
const firstPage = math.MaxInt64

func (s *site) reads() []grade.Invocation {
	reads := []grade.Invocation{count.With(lakes), count.With(trams)}
	for _, user := range []string{ann, ben} {
		reads = append(reads, signed.With(user, firstPage, 100))
		if current := s.current[user]; len(current) > 1 {
			reads = append(reads, signed.With(user, firstPage, 1), signed.With(user, current[len(current)-1].at, 1))
		}
	}
	return reads
}
