package live

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// Hint is what a prompt shows about an input while it is being typed.
type Hint struct {
	// IsPath is set if the input reads a PState. Matches is then its preview, or nil if the path is not valid.
	IsPath  bool
	Matches *journal.Matches
	// Text is a line with the result of the preview, the reason why there is none, or possible completions.
	Text string
}

// goSelect matches the start of a select on a TestPState in Go, such as "p.Select(".
var goSelect = regexp.MustCompile(`^(\w+)\.Select(?:One)?\(`)

// MaxHinted is the size in bytes above which an input gets no hint.
const MaxHinted = 8 << 10

// Hint previews a partly typed input. It only looks at the recorded state of a simulation.
func (r *Run) Hint(ctx context.Context, text string) (h Hint) {
	p := r.p
	if !r.o.Simulated || r.usesRealData() || p.exited || len(text) > MaxHinted {
		return h
	}
	c, _ := p.parse(text)
	if m := goSelect.FindStringSubmatch(text); m != nil && slices.Contains(p.catalog.TestPStates, m[1]) {
		c = syntax.Command{Word: "select", Name: m[1], Args: strings.TrimSuffix(syntax.CloseBrackets(text)[len(m[0]):], ")")}
	}
	c = p.withName(c)
	h.IsPath = c.Word == "select" && c.Args != ""
	if h.IsPath {
		var err error
		if h.Matches, err = p.preview(ctx, c); err != nil {
			h.Text = err.Error()
		} else {
			h.Text = describeMatches(h.Matches)
		}
	}
	if _, list := p.completeCommand(ctx, text); len(list) > 0 && (h.Matches == nil || len(h.Matches.Locations) == 0) {
		h.Text = "tab:"
		for _, c := range list {
			h.Text += "  " + c.Name
		}
	}
	return h
}

func (p *process) preview(ctx context.Context, c syntax.Command) (*journal.Matches, error) {
	c.Args, c.PKey = p.spread(syntax.CloseBrackets(p.names.Expand(c.Args))), p.names.Expand(c.PKey)
	o, err := p.resolve(ctx, c, "")
	if err != nil {
		return nil, err
	}
	a, err := p.session.Do(ctx, program.Request{
		Preview: &program.Preview{PStateRef: o, Path: goValues(c.Args), PKey: goValues(c.PKey)},
	})
	if err != nil {
		return nil, err
	}
	p.track(a)
	if len(a.Mistakes) > 0 {
		return nil, errors.New(a.Mistakes[0].Text)
	}
	return a.DecodeMatches()
}

func describeMatches(m *journal.Matches) string {
	if len(m.Steps) == 0 {
		return ""
	}
	last := m.Steps[len(m.Steps)-1]
	var values []string
	for _, v := range last.First {
		values = append(values, brief.Value(v, excerptWidth))
	}
	if last.Visited > len(values) {
		values = append(values, "…")
	}
	return "→ " + cmp.Or(strings.Join(values, ", "), "no values")
}
