package sched

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

const faultSyntaxHelp = `"stop", "lose", "double", "delay" or "rerun" for random faults, or a specific fault such as ` +
	`"stop task 3 after write 2" or "lose hop 5"; separate multiple faults with semicolons`

// ParseFaults parses a semicolon-separated list of faults.
//
//	stop task 3 after write 2; lose hop 5; double; delay
//	rerun; rerun task 3 after write 2; rerun 2 records of task 3 after write 2
//	crash leader of task 3 after write 2; partition leader; partition follower of task 0
func ParseFaults(text string) ([]Fault, error) {
	var out []Fault
	for part := range strings.SplitSeq(text, ";") {
		if strings.TrimSpace(part) == "" {
			continue
		}
		f, err := parseFault(part)
		if err != nil {
			return nil, err
		}
		out = append(out, f)
	}
	if len(out) == 0 {
		return nil, fmt.Errorf("no fault specified: use %s", faultSyntaxHelp)
	}
	return out, nil
}

func parseFault(text string) (Fault, error) {
	words := strings.Fields(strings.ToLower(text))
	f := Fault{Kind: FaultKind(words[0]), Task: AnyTask}
	rest, ofTask := words[1:], "task"
	if len(rest) > 0 && FaultKind(words[0]+" "+rest[0]).NeedsReplicas() {
		f.Kind, rest, ofTask = FaultKind(words[0]+" "+rest[0]), rest[1:], "of task"
	}
	parseNumber := func(name string, minimum int) (int, bool) {
		before := strings.Fields(name)
		if len(rest) <= len(before) || strings.Join(rest[:len(before)], " ") != name {
			return 0, false
		}
		n, err := strconv.Atoi(rest[len(before)])
		if err != nil || n < minimum {
			return 0, false
		}
		rest = rest[len(before)+1:]
		return n, true
	}
	if f.Kind == Rerun && len(rest) > 1 && strings.TrimSuffix(rest[1], "s") == "record" {
		n, err := strconv.Atoi(rest[0])
		if err != nil || n < 1 || n > task.MaxRerun {
			return f, fmt.Errorf("invalid fault %q: the number of records must be from 1 to %d", strings.TrimSpace(text),
				task.MaxRerun)
		}
		f.Records, rest, ofTask = n, rest[2:], "of task"
	}
	switch f.Kind {
	case Stop, Rerun, CrashLeader, PartitionLeader, PartitionFollower:
		if t, ok := parseNumber(ofTask, 0); ok {
			f.Task = t
		}
		f.N, _ = parseNumber("after write", 1)
		if f.Kind == Rerun && f.N > 0 {
			f.Records = max(f.Records, 1)
		}
	case Lose, Double, Delay:
		f.N, _ = parseNumber("hop", 1)
	default:
		rest = words
	}
	if len(rest) > 0 {
		return f, fmt.Errorf("invalid fault %q: %s", strings.TrimSpace(text), suggestFault(text, rest))
	}
	return f, nil
}

// suggestFault suggests a correction for an invalid fault. rest holds the words that could not be
// parsed.
func suggestFault(text string, rest []string) string {
	if separated := strings.NewReplacer(",", ";", " and ", ";").Replace(text); separated != text {
		if faults, err := ParseFaults(separated); err == nil {
			return fmt.Sprintf("separate faults with semicolons, as in %q", FaultWords(faults))
		}
	}
	if len(rest) > 1 {
		what := rest[len(rest)-2]
		if n, err := strconv.Atoi(rest[len(rest)-1]); err == nil && n < 1 && (what == "hop" || what == "write") {
			return fmt.Sprintf("%ss are numbered from 1", what)
		}
	}
	if strings.EqualFold(strings.Fields(text)[0], string(Rerun)) {
		return `use "rerun", "rerun task 3 after write 2" or "rerun 2 records of task 3 after write 2"`
	}
	if lower := strings.ToLower(text); strings.Contains(lower, "partition") || strings.Contains(lower, "leader") ||
		strings.Contains(lower, "follower") || strings.Contains(lower, "replica") {
		return `for a replicated module, use "crash leader", "partition leader" or "partition follower", optionally ` +
			`followed by a position such as "of task 3 after write 2"`
	}
	return "use " + faultSyntaxHelp
}

// maxListedFaults is how many faults a message lists. A long run can inject thousands.
const maxListedFaults = 8

// FaultSummary formats at most maxListedFaults faults. It abbreviates the rest, as in "and 3 more".
func FaultSummary(faults []Fault) string {
	if len(faults) <= maxListedFaults {
		return FaultWords(faults)
	}
	return fmt.Sprintf("%s and %d more", FaultWords(faults[:maxListedFaults]), len(faults)-maxListedFaults)
}

// ReproducingFaults chooses the faults to print in a command that reproduces a run. It prefers the exact faults that
// were injected, such as "lose hop 5". If there are too many, it returns the faults as they were requested, such as
// "lose". With the same seed, both give the same run.
func ReproducingFaults(exact, requested []Fault) []Fault {
	if len(exact) > max(maxListedFaults, len(requested)) {
		return requested
	}
	return exact
}

// FaultWords formats faults in the syntax that ParseFaults accepts.
func FaultWords(faults []Fault) string {
	return lists.Join(faults, "; ", Fault.String)
}

// String formats the fault in the syntax that ParseFaults accepts.
func (f Fault) String() string {
	switch {
	case !f.Kind.AfterWrite() && f.N > 0:
		return fmt.Sprintf("%s hop %d", f.Kind, f.N)
	case !f.Kind.AfterWrite():
		return string(f.Kind)
	}
	text := string(f.Kind)
	counted := f.Records > 1 || f.Records == 1 && f.N == 0
	if counted {
		text += " " + plural.Count(f.Records, "record")
	}
	if f.Task != AnyTask {
		if counted || f.Kind.NeedsReplicas() {
			text += " of"
		}
		text += fmt.Sprintf(" task %d", f.Task)
	}
	if f.N > 0 {
		text += fmt.Sprintf(" after write %d", f.N)
	}
	return text
}
