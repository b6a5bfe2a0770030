package main

import (
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/review"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/tui"
)

// stepFinding opens the run of a finding in the stepper.
func (f *flags) stepFinding(cmd *cobra.Command, file string, finding review.Finding, got, _ []*journal.Entry) error {
	text, err := textfile.ReadFile(file)
	if err != nil {
		return err
	}
	return tui.Step(cmd.Context(), tui.StepOptions{
		Title: file + " " + finding.Replay.GotLabel, Plain: f.plain, Console: f.consoles(), File: file, Entries: got,
		Source: tui.Source{Name: filepath.Base(file), Text: string(text)},
	})
}
