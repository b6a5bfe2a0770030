package main

import (
	"encoding/json"
	"os/exec"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestJSONOfFailures checks that every command with --json prints JSON when it fails.
func TestJSONOfFailures(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	n := 0
	var check func(c *cobra.Command)
	check = func(c *cobra.Command) {
		for _, sub := range c.Commands() {
			check(sub)
		}
		if c.Flags().Lookup("json") == nil {
			return
		}
		n++
		args := append(strings.Fields(c.CommandPath())[1:], "--nonsense", "--json")
		out, err := exec.CommandContext(t.Context(), "ramaworkshop", args...).Output()
		var result struct{ Error string }
		if json.Unmarshal(out, &result) != nil || !strings.Contains(result.Error, "--nonsense") || err == nil {
			t.Errorf("%s prints %q, %v", c.CommandPath(), out, err)
		}
	}
	check(newRoot())
	if n < 15 {
		t.Errorf("only %d commands have --json", n)
	}
}
