package mutate

import (
	"fmt"
	"strings"
)

// EquivalentFile is the name of an optional file in an exercise's folder. The file lists the mutants that are correct
// answers. An entry is one or more "mutant: KEY" lines followed by a "reason: TEXT" line. Indented lines continue the
// reason. Blank lines and lines that start with # are ignored.
const EquivalentFile = "equivalent.txt"

// An equivalent is an entry of an [EquivalentFile]: a mutant that is still a correct solution, and the reason why.
type equivalent struct {
	key, reason string
	line        int
}

// parseEquivalents parses an EquivalentFile, which lists the mutants that are still correct solutions, each with a
// reason. Malformed lines and mutants without a reason are returned as problems, not as entries.
func parseEquivalents(name, text string) (entries []equivalent, problems []string) {
	problem := func(line int, format string, args ...any) {
		problems = append(problems, fmt.Sprintf("%s:%d: ", name, line)+fmt.Sprintf(format, args...))
	}
	var group []equivalent
	reason, inReason := "", false
	flush := func() {
		for _, e := range group {
			if e.reason = strings.TrimSpace(reason); e.reason != "" {
				entries = append(entries, e)
			} else {
				problem(e.line, `the mutant has no reason: add a "reason:" line that explains why the task allows it`)
			}
		}
		group, reason, inReason = nil, "", false
	}
	listed := map[string]int{}
	for i, raw := range strings.Split(text, "\n") {
		line := strings.TrimSpace(raw)
		field, value, _ := strings.Cut(line, ":")
		switch value = strings.TrimSpace(value); {
		case line == "" || line[0] == '#':
		case field == "mutant":
			if inReason {
				flush()
			}
			if first := listed[value]; first > 0 {
				problem(i+1, "the mutant is already listed on line %d", first)
				continue
			}
			listed[value] = i + 1
			group = append(group, equivalent{key: value, line: i + 1})
		case field == "reason" && len(group) > 0 && !inReason:
			reason, inReason = value, true
		case inReason && (raw[0] == ' ' || raw[0] == '\t'):
			reason += " " + line
		default:
			problem(i+1, `unexpected line: an entry is one or more "mutant: KEY" lines followed by one "reason: TEXT" line`)
		}
	}
	flush()
	return entries, problems
}
