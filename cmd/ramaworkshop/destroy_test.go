//go:build unix

package main

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestDestroyCountdown(t *testing.T) {
	const whole = destroySeconds * time.Second
	for _, c := range []struct {
		typed    string
		closed   bool
		want     time.Duration
		canceled bool
	}{
		{want: whole},
		{closed: true, want: whole},
		{typed: "cancel\n", canceled: true},
		{typed: "\n"},
		{typed: "yes\n"},
		{typed: "No\n", canceled: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			idle, keyboard := io.Pipe()
			defer keyboard.Close()
			if c.closed {
				keyboard.Close()
			}
			start := time.Now()
			err := countDown(t.Context(), io.MultiReader(strings.NewReader(c.typed), idle), io.Discard)
			if got := time.Since(start); got != c.want || (err != nil) != c.canceled {
				t.Errorf("%+v: got %v after %v", c, err, got)
			}
		})
	}
}

func TestDestroyOnATerminal(t *testing.T) {
	l := ledgerCluster(t)
	const destroy, countdown = "ramaworkshop destroy Ledger", "ctrl+c to cancel"
	run := func(script, keys string, status int, want string) {
		t.Helper()
		cmd := l.shellCommand(script)
		tty, output, wait := startInTerminal(t, cmd)
		if keys != "" {
			output.expect("module Ledger and its data from the cluster at ")
			output.expect(countdown)
			if _, err := io.WriteString(tty, keys); err != nil {
				t.Fatal(err)
			}
		}
		wait()
		text := <-output.text
		waitedNeedlessly := keys == "" && strings.Contains(text, countdown)
		if got := cmd.ProcessState.ExitCode(); got != status || !strings.Contains(text, want) || waitedNeedlessly {
			t.Fatalf("%s: got status %d, want %d and %q\n%s", script, got, status, want, text)
		}
	}
	run(destroy+"s", "", 2, "not found, so nothing was deleted")
	run(destroy+"s --yes", "", 2, "not found, so nothing was deleted")
	run("exec "+destroy, "\x03", 130, "module Ledger was not destroyed")
	run(destroy+" | cat", "no\n", 0, "module Ledger was not destroyed")

	// An enter that was typed before the countdown does not end it.
	tty, output, wait := startInTerminal(t, l.shellCommand("read first; exec "+destroy))
	for _, step := range [][2]string{{"\n\n", "9 s. Press ctrl+c to cancel."}, {"\x03", "was not destroyed"}} {
		if _, err := io.WriteString(tty, step[0]); err != nil {
			t.Fatal(err)
		}
		output.expect(step[1])
	}
	wait()
	run(destroy, "\n", 0, "Destroyed")

	if err := os.WriteFile(filepath.Join(l.dir, "ledger.go"), []byte(ledger), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, script := range []string{
		destroy + " --yes", "set -m; " + destroy + " & wait $!", destroy + " </dev/null", destroy + " 2>&1 | cat",
	} {
		l.expectShell("ramaworkshop deploy --action launch --source ledger.go --tasks 1", 0)
		run(script, "", 0, "Destroyed")
	}
}
