package grade

import (
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
)

var (
	// sentence matches a sentence with the space after it. A period inside a name, as in aggs.Sum, does not end it.
	sentence = regexp.MustCompile(`(?s).+?(?:[.?]\s+|$)`)
	// imperative matches a sentence that tells the learner what to do.
	imperative = regexp.MustCompile(
		`^(?:(?:To|In) [^,]+, |Then )?(?i:use|add|put|check|make sure|navigate|pass|increment|write|store|update) `)
	// recommended matches the name from the DSL that a sentence recommends first.
	recommended = regexp.MustCompile(`^(?:To [^,]+, )?(?i:use|add) (?:the )?([A-Z]\w+)\b(?:[ ,]|\.\s|\.$)`)
	// guess matches a sentence that asks the learner to look for what the history shows.
	guess      = regexp.MustCompile(`^(?:Check|Also check) (?:for|that|whether) `)
	aboutTasks = regexp.MustCompile(`(?i)partition|\btask|\bhop`)
	firstName  = regexp.MustCompile(`^\w+`)
)

// withConfirmedAdvice removes the advice that a history does not confirm from a finding that was inferred from the
// wrong value alone. What the grader observed remains. certain is false if the history may be that of another value.
// Advice is not confirmed if:
//   - it recommends a Filter or a navigator that the code already has
//   - it only asks the learner to check something
//   - the record never wrote the value, and the advice does not concern the reason
func withConfirmedAdvice(finding string, x *history.Index, h *history.History, certain bool) string {
	var used []string
	for _, l := range h.Lines {
		if e := x.Entry(l.Entry); e != nil && e.Why == "Filter" {
			used = append(used, e.Why)
		}
	}
	reason := ""
	if d := h.Deciding; d != nil {
		reason = d.Why
		steps := x.Steps(d)
		for _, s := range steps {
			used = append(used, firstName.FindString(s.Nav))
		}
		if i := slices.IndexFunc(steps, func(s path.Step) bool { return s.Visited == 0 }); i >= 0 {
			reason = firstName.FindString(steps[i].Nav)
		}
	}
	concernsReason := func(s string) bool {
		return reason != "" && strings.Contains(s, reason) || reason != "Filter" && aboutTasks.MatchString(s)
	}
	sentences := sentence.FindAllString(finding, -1)
	kept := sentences[:min(1, len(sentences))]
	for _, s := range sentences[len(kept):] {
		name := recommended.FindStringSubmatch(s)
		switch {
		case name != nil && slices.Contains(used, name[1]):
		case certain && guess.MatchString(s):
		case certain && h.Diverted && imperative.MatchString(s) && !concernsReason(s):
		default:
			kept = append(kept, s)
			continue
		}
		if strings.HasSuffix(s, "\n") {
			kept[len(kept)-1] = strings.TrimSpace(kept[len(kept)-1]) + "\n"
		}
	}
	return strings.TrimSpace(strings.Join(kept, ""))
}
