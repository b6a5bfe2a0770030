package main

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// escaper is a writer that escapes control characters other than newline and tab, so that users' data cannot send
// escape sequences to the terminal. To escape newlines too, use value.Escape.
type escaper struct {
	w       io.Writer
	mu      sync.Mutex
	partial []byte // an incomplete UTF-8 sequence, held until the next Write
}

// Write implements io.Writer.
func (e *escaper) Write(b []byte) (int, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	text := append(e.partial, b...)
	end := len(text)
	for i := end - 1; i >= max(0, len(text)-utf8.UTFMax+1); i-- {
		if !utf8.FullRune(text[i:]) {
			end = i
		}
	}
	e.partial = append([]byte(nil), text[end:]...)
	if _, err := io.WriteString(e.w, value.EscapeLines(string(text[:end]))); err != nil {
		return 0, err
	}
	return len(b), nil
}

// escapeOutput makes a command escape control characters in its output. It is the PreRun hook of commands that print
// cluster data.
func escapeOutput(cmd *cobra.Command, _ []string) {
	cmd.SetOut(&escaper{w: cmd.OutOrStdout()})
	cmd.SetErr(&escaper{w: cmd.ErrOrStderr()})
}

// escapeJSON escapes the control characters that encoding/json leaves unescaped in strings. The input and the result
// are JSON texts that decode to the same value.
func escapeJSON(text string) string {
	var b strings.Builder
	for _, r := range text {
		if r > '~' && value.IsControl(r) {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// hangingIndent escapes a message and indents every line after the first. The indentation prevents those lines from
// being mistaken for the command's own output.
func hangingIndent(message string) string {
	return strings.ReplaceAll(value.EscapeLines(message), "\n", "\n      ")
}

// errorText returns the text of an error, escaped for a terminal. Escaping is needed because a topology's error may
// quote a user's record.
func errorText(err error) string {
	text := err.Error()
	if f := (*task.Failure)(nil); errors.As(err, &f) && f.Text != "" {
		text = strings.Replace(text, f.Text, hangingIndent(f.Text), 1)
	}
	return value.EscapeLines(text)
}

// printLine prints exactly one line. It escapes newlines and other control characters in the arguments.
func printLine(w io.Writer, format string, args ...any) {
	fmt.Fprintln(w, value.Escape(fmt.Sprintf(format, args...)))
}
