package interp

import (
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// Source describes the program for runenv.WarnAbout. Function literals are recognized only with
// CheckOptions.FuncSources.
func (c *Checked) Source() runenv.Source {
	var s runenv.Source
	for _, w := range c.idle {
		s.Warnings = append(s.Warnings, dataflow.Mistake{At: w.At(), Text: w.Message})
	}
	texts := map[string][]byte{}
	for _, f := range c.files {
		texts[f.Name] = f.Text
	}
	s.Accepted = report.AcceptedScopes(texts, report.DiffersFromRama)
	s.IsLiteral = func(fn any) bool {
		name, _, ok := c.NameOf(fn)
		return ok && name == ""
	}
	return s
}

// Source describes the session's files for runenv.WarnAbout.
func (s *Session) Source() runenv.Source {
	if s.checked == nil {
		return runenv.Source{}
	}
	return s.checked.Source()
}
