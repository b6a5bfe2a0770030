package live_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/answertest"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestOffersReproduce accepts every offer of "try it" on the first failed check of a stored wrong answer. A few
// failures depend on timing or on random partitions, which the journal does not reveal.
func TestOffersReproduce(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const minPercent = 97
	verdicts := answertest.Open(t)
	sample := []string{
		"cart-total/pairs", "invoices/go-map", "prices/each-alone", "arithmetic/text", "cents/ceil",
		"exactly-once/all-in-one-place", "chat/random-depot",
	}
	offers, reproduced, obstacles := 0, 0, map[string]int{}
	for _, e := range exercises.All().Exercises {
		for _, w := range e.Wrong() {
			name := e.ID + "/" + w.Name
			if e.Commands != "" || !suite.Long() && !slices.Contains(sample, name) {
				continue
			}
			t.Run(name, func(t *testing.T) {
				v, c, text := gradeWrong(t, verdicts, e, w.Name)
				p := live.ProspectOf(v, c, nil)
				if !p.Reproduces {
					obstacles[p.Obstacle]++
					return
				}
				offers++
				out := openAnswer(t, text).offer(live.FailedCheck(v, c))
				if strings.Contains(out, "These inputs reproduce") {
					reproduced++
				} else {
					t.Log(name, out[strings.LastIndex(out, "\n")+1:])
				}
			})
		}
	}
	t.Logf("%d of %d offers reproduce the failure; no offer: %v", reproduced, offers, obstacles)
	if offers == 0 || 100*reproduced < minPercent*offers {
		t.Errorf("fewer than %d%% of the offers reproduce the failure", minPercent)
	}
}

func TestFaultInTickIsNotOffered(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	verdicts := answertest.Open(t)
	for name, want := range map[string]bool{"tick-deletes-first": false, "microbatch-appends": true} {
		v, c, _ := gradeWrong(t, verdicts, bikeHire(), name)
		if p := live.ProspectOf(v, c, nil); !p.Loads || p.Reproduces != want {
			t.Errorf("%s: got %+v", name, p)
		}
	}
}
