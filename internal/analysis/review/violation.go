package review

import (
	"cmp"
	"context"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
)

// Scope limits a review to a part of its search for a broken invariant. Main's own input is always tried.
type Scope struct {
	// Faults adds crashes, lost messages, reruns and races in that input.
	Faults bool
	// Inputs is the number of generated inputs.
	Inputs int
}

// Violation is a finding about an invariant or a poison record.
type Violation struct {
	Finding
	// Brief is the Text without the trails of the records. InvariantAt is the position of the invariant, if any.
	Brief, InvariantAt string
}

// FirstViolation reviews a program within a scope, and ignores findings of other kinds. It returns a problem if Main
// fails or an invariant cannot be evaluated. Both results are nil if the invariants hold.
func FirstViolation(ctx context.Context, p Program, s Scope) (*Violation, *Gap) {
	p.scope = &s
	p.Enough = func(r *Report) bool { return len(r.Problems) > 0 || slices.ContainsFunc(r.Findings, isViolation) }
	r := Run(ctx, p)
	if i := slices.IndexFunc(r.Findings, isViolation); i >= 0 {
		f := r.Findings[i]
		return &Violation{f, cmp.Or(f.Brief, f.Text), f.AlsoAt}, nil
	} else if len(r.Problems) > 0 {
		return nil, &r.Problems[0]
	}
	return nil, nil
}

func isViolation(f Finding) bool { return f.Code == report.Invariant || f.Code == report.PoisonRecord }

// checkKind says which scopes include a check.
type checkKind int

const (
	inEveryScope checkKind = iota
	withFaults
	inNoScope
)

// includes reports whether a check runs. A nil scope is that of a whole review.
func (s *Scope) includes(k checkKind) bool {
	return s == nil || k == inEveryScope || k == withFaults && s.Faults
}
