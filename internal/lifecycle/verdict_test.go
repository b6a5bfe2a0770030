//go:build medium

package lifecycle

import (
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
)

// This file reads the verdict on an update: the changes of its dry run, and its error.

// A verdict holds the objections of a dry run.
type verdict struct {
	// warnings omits those about something that could not be checked, as RefuseWarnings does.
	refusals, warnings []engine.Change
}

func verdictOf(plan *engine.Readings) (v verdict) {
	for _, c := range plan.Changes {
		if c.Action == engine.ActionRefuse {
			v.refusals = append(v.refusals, c)
		} else if c.Action == engine.ActionWarn && !c.Unverified {
			v.warnings = append(v.warnings, c)
		}
	}
	return v
}

// objections returns the reasons to refuse a module.
func (v verdict) objections(m *engine.Module) []engine.Change {
	if m.RefuseWarnings {
		return slices.Concat(v.refusals, v.warnings)
	}
	return v.refusals
}

// restsOnLatestRecords reports whether a finding can disappear when more records are appended after the dry run.
func restsOnLatestRecords(c engine.Change) bool {
	return strings.Contains(c.Detail, "that were tested")
}

// every reports whether there are elements, and all of them satisfy f.
func every[T any](all []T, f func(T) bool) bool {
	return len(all) > 0 && !slices.ContainsFunc(all, func(e T) bool { return !f(e) })
}

// reasons returns the message of each reason for a refusal. The error's own message lists only the first few.
func reasons(err error) (texts []string) {
	switch err := err.(type) {
	case *engine.UpdateError:
		return []string{err.Error()}
	case interface{ Unwrap() error }:
		return reasons(err.Unwrap())
	case interface{ Unwrap() []error }:
		for _, inner := range err.Unwrap() {
			texts = append(texts, reasons(inner)...)
		}
	}
	return texts
}

func abandonsMigration(reason string) bool {
	return strings.Contains(reason, "replaces the unfinished migration") ||
		strings.Contains(reason, "replaces the failed migration")
}

func isRefusedWarning(reason string) bool {
	return strings.Contains(reason, "because of RefuseWarnings")
}

// confirmation matches the call that a refusal prints.
var confirmation = regexp.MustCompile(`setup\.ConfirmTypeChange\("[^"]+", "[^"]+"\)`)
