package exercises

import (
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// CompileError holds the compiler's errors for a program.
type CompileError struct{ Mistakes []dataflow.Mistake }

func (e *CompileError) Error() string {
	return lists.Join(e.Mistakes, "\n", dataflow.Mistake.String)
}

// wholeFile is the position of an error about a declaration that the file lacks, also in the interpreter.
const wholeFile = "main.go:1:1"

// FailsInGrader reports whether the verdict has a compile error in the grader, and no position in the learner's code.
func (v *Verdict) FailsInGrader() bool {
	return len(v.Checks) > 0 && v.Checks[0].Code == "compile" && v.Checks[0].At == wholeFile
}

// The "of" method selects the compiler errors to show to the learner. It prefers errors in the learner's files: main.go
// and otherFiles.
//
// If only the grader fails to compile, the learner must have omitted or changed a declaration. The grader's errors are
// then reworded to say so.
func (e *CompileError) of(otherFiles []File) []dataflow.Mistake {
	var own, missing []dataflow.Mistake
	for _, m := range e.Mistakes {
		file, _, _ := dataflow.Pos(m.At).Split()
		if file == "main.go" || slices.ContainsFunc(otherFiles, func(f File) bool { return f.Name == file }) {
			own = append(own, m)
			continue
		}
		text := "your file does not match what the exercise expects: " + m.Text
		if name, ok := strings.CutPrefix(m.Text, "undefined: "); ok {
			text = "your file must define " + name
		}
		m = dataflow.Mistake{At: wholeFile, Text: text}
		if !slices.Contains(missing, m) {
			missing = append(missing, m)
		}
	}
	// If the learner's code lacks declarations, hide errors about unused imports, because the missing code will
	// probably use those imports. The interpreter does the same.
	if len(missing) > 0 {
		own = slices.DeleteFunc(own, func(m dataflow.Mistake) bool {
			return strings.HasSuffix(m.Text, " imported and not used")
		})
	}
	if len(own) > 0 {
		return own
	}
	return missing
}

// ToolError is a failure of the go command itself, such as a missing cache, no network or a full
// disk.
type ToolError struct{ Output string }

func (e *ToolError) Error() string {
	advice := "Fix this problem, or omit --native"
	if _, err := os.UserHomeDir(); err != nil {
		advice = "The go command needs a home directory for its build cache and modules. Set HOME, or set both GOCACHE and " +
			"GOMODCACHE. Alternatively, omit --native"
	}
	return "the go command failed before it could compile the " +
		"program:\n" + strings.TrimSpace(e.Output) + "\n" + advice + "."
}

// positionedLine matches a compiler message that has a source position.
var positionedLine = regexp.MustCompile(`^(?:\./)?([^:\s]+\.go)(:\d+(?::\d+)?): (.*)$`)

// ParseBuildOutput converts the output of a failed go command to an error. The result is a CompileError if the output
// refers to lines of the program's files, and a ToolError otherwise.
func ParseBuildOutput(output string, files map[string][]byte) error {
	var out []dataflow.Mistake
	inMessage := false
	for _, line := range strings.Split(output, "\n") {
		line = strings.TrimRight(line, "\r")
		m := positionedLine.FindStringSubmatch(line)
		switch {
		case m != nil && files[m[1]] != nil:
			out = append(out, dataflow.Mistake{At: m[1] + m[2], Text: m[3]})
			inMessage = true
		case inMessage && strings.HasPrefix(line, "\t"):
			out[len(out)-1].Text += "; " + strings.TrimSpace(line)
		default:
			inMessage = false
		}
	}
	if len(out) == 0 {
		return &ToolError{output}
	}
	return &CompileError{out}
}
