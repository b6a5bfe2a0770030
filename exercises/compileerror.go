package exercises

import (
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
)

// CompileError is what the compiler says about a program.
type CompileError struct{ Mistakes []dataflow.Mistake }

func (e *CompileError) Error() string {
	var lines []string
	for _, m := range e.Mistakes {
		lines = append(lines, m.String())
	}
	return strings.Join(lines, "\n")
}

// of returns what is wrong with a learner's files: main.go and those beside it. What a grader misses is to be written
// there; the rest of what is said of its files follows from theirs.
func (e *CompileError) of(beside []File) []dataflow.Mistake {
	var own, missing []dataflow.Mistake
	for _, m := range e.Mistakes {
		file, _, _ := strings.Cut(m.At, ":")
		if file == "main.go" || slices.ContainsFunc(beside, func(f File) bool { return f.Name == file }) {
			own = append(own, m)
			continue
		}
		text := "your file does not match what the exercise expects: " + m.Text
		if name, ok := strings.CutPrefix(m.Text, "undefined: "); ok {
			text = "your file must define " + name
		}
		if m = (dataflow.Mistake{At: "main.go:1:1", Text: text}); !slices.Contains(missing, m) {
			missing = append(missing, m)
		}
	}
	// As in the interpreter: the declarations that are still missing will probably use the imports.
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

// ToolError is what the go command says when it could not do its work: it has no cache, no network, no room.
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

// placed is a line of the compiler about a place in a file.
var placed = regexp.MustCompile(`^(?:\./)?([^:\s]+\.go)(:\d+(?::\d+)?): (.*)$`)

// compileError tells what is wrong with a program's files from what is wrong with the machine: that has no place in
// them. A line that begins with a tab goes on with the one before.
func compileError(output string, files map[string][]byte) error {
	var out []dataflow.Mistake
	goesOn := false
	for _, line := range strings.Split(output, "\n") {
		line = strings.TrimRight(line, "\r")
		m := placed.FindStringSubmatch(line)
		switch {
		case m != nil && files[m[1]] != nil:
			out = append(out, dataflow.Mistake{At: m[1] + m[2], Text: m[3]})
			goesOn = true
		case goesOn && strings.HasPrefix(line, "\t"):
			out[len(out)-1].Text += "; " + strings.TrimSpace(line)
		default:
			goesOn = false
		}
	}
	if len(out) == 0 {
		return &ToolError{output}
	}
	return &CompileError{out}
}
