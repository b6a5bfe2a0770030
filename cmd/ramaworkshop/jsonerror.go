package main

import (
	"errors"
	"slices"

	"github.com/spf13/cobra"
)

// failure is an error that also carries an exit code and a JSON representation. Both are meant for scripts.
type failure struct {
	error
	code int
	json any
}

func (f *failure) Unwrap() error { return f.error }

// tellJSON prints a command's error as JSON on standard output if --json was given, so that a
// script always receives JSON.
func tellJSON(cmd *cobra.Command, args []string, err error) {
	if !wantsJSON(cmd, args) {
		return
	}
	var body any = struct {
		Error string `json:"error"`
	}{err.Error()}
	if f := (*failure)(nil); errors.As(err, &f) && f.json != nil {
		body = f.json
	}
	_ = printJSON(cmd.OutOrStdout(), body) // if printing fails, the exit code still reports the failure
}

// wantsJSON reports whether a command was given --json. It also searches the raw arguments, because an unknown flag
// stops flag parsing early.
func wantsJSON(cmd *cobra.Command, args []string) bool {
	f := cmd.Flags().Lookup("json")
	if f == nil {
		return false
	}
	if end := slices.Index(args, "--"); end >= 0 {
		args = args[:end]
	}
	return f.Value.String() == "true" || slices.Contains(args, "--json")
}
