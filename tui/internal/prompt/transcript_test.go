package prompt

import (
	"strconv"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// TestErrorLines checks that the prompt never truncates an error message. If there is enough space, the message must
// start on the same line as the caret (^) that marks the error.
func TestErrorLines(t *testing.T) {
	t.Parallel()
	advice := "there is no such name here, and these are the names that there are"
	for _, c := range []struct{ text, want string }{
		{advice, "there is no such name here, and these\nare the names that there are"},
		{"  f(x)\n    ^ " + advice, "  f(x)\n    ^ there is no such name here, and\n      these are the names that there are"},
		{
			"  f(1, 2, 3, 4, 5, 6, 7, 8, x)\n                              ^ " + advice,
			"  f(1, 2, 3, 4, 5, 6, 7, 8, x)\n                              ^\n" +
				"  there is no such name here, and these\n  are the names that there are",
		},
		{
			"  f(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, x)\n                                           ^ no",
			"… 8, 9, 10, 11, 12, x)\n                    ^ no",
		},
		{"one\n  x\n  ^ no\ntwo", "one\n  x\n  ^ no\ntwo"},
	} {
		if got := tuitest.PlainLines(ErrorLines(c.text, 40)); got != c.want {
			t.Errorf("got\n%s\nwant\n%s", got, c.want)
		}
	}
}

// TestTranscriptScrolling checks that the transcript shows its last rows by default, and scrolling stops at the first
// row.
func TestTranscriptScrolling(t *testing.T) {
	t.Parallel()
	transcript := newTranscript()
	for i := range 5 {
		transcript.add(live.Output{Text: "line "})
		transcript.add(live.Output{Text: strconv.Itoa(i) + "\n"})
	}
	for up, want := range map[int]string{0: "line 2 line 3 line 4 0", 1: "line 1 line 2 line 3 1", 99: "line 0 line 1 line 2 2"} {
		rows, offset := transcript.view(20, 3, up)
		if got := strings.Join(rows, " ") + " " + strconv.Itoa(offset); got != want {
			t.Errorf("%d up: %q, want %q", up, got, want)
		}
	}
	for i := range 10_000 {
		transcript.add(live.Output{Text: strconv.Itoa(i) + strings.Repeat(" wide", 3000) + "\n"})
	}
	if rows, _ := transcript.view(20, 3, 0); len(transcript.items) > 2*keptItems ||
		!strings.Contains(rows[2], "15004 bytes total") {
		t.Errorf("%d parts, at the end %q", len(transcript.items), rows)
	}
}

func TestErrorsNameIDs(t *testing.T) {
	id := uuid.UUID{1}
	tr := &transcript{names: valueview.NewKeyColors(nil)}
	tr.names.Names().Set(id, "home")
	for text, want := range map[string]string{
		`the set at [ID "ID"]`: `the set at [home "ID"]`,
		"f(ID)\n  ^ no key ID": "f(ID)\n  ^ no key home",
	} {
		item := &transcriptItem{Output: live.Output{Kind: live.Error, Text: strings.ReplaceAll(text, "ID", id.String())}}
		got := ansi.Strip(strings.Join(tr.render(item, 100), "\n"))
		if got != strings.ReplaceAll(want, "ID", id.String()) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestLongWantWraps(t *testing.T) {
	tr := newTranscript()
	tr.add(live.Output{Kind: live.Value, Text: "want [" + strings.Repeat("1 ", 40) + "2]"})
	if rows, _ := tr.view(40, 9, 0); !strings.HasSuffix(tuitest.PlainLines(rows), "2]") {
		t.Errorf("got %q", rows)
	}
}
