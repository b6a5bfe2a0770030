package cliargs_test

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
)

func TestWindowsAdvice(t *testing.T) {
	// The keys are arguments as PowerShell 5.1 or cmd.exe passes them on.
	for arg, want := range map[string]bool{"alice": true, "{a: 1}": true, "": true, "4x": true, "'42'": true, "[1,": false} {
		_, err := cliargs.Value(arg, nil)
		if got := cliargs.WindowsAdvice([]string{arg}, err.Error()); strings.Contains(got, "PowerShell 7.3") != want {
			t.Errorf("%v: got the advice %q", err, got)
		}
	}
	if cliargs.WindowsAdvice([]string{"--faults", "'stop;", "lose'"}, "too many arguments") == "" {
		t.Error("no advice for an argument that cmd.exe has split")
	}
}
