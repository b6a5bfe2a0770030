package traceview_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/traceview"
)

func TestRowsKeepEveryResult(t *testing.T) {
	files := map[string][]byte{"main.go": []byte("\tf(\"\x1b[2J\", " + strings.Repeat("x", 200) + "),\r\n")}
	for _, text := range []string{"", "true", strings.Repeat("found nothing ", 12), strings.Repeat("数", 100)} {
		for width := range 100 {
			trace := traceview.Trace{
				{Text: text}, {At: "main.go:1:2", Text: text, Depth: 1, Marked: true}, {At: "b.go:999:9", Text: text, Depth: 2},
			}.WithCode(files)
			rows := trace.Rows(width)
			all, want := strings.Join(strings.Fields(strings.Join(rows, "")), ""), strings.ReplaceAll(text, " ", "")
			if text != "" && strings.Count(all, want) != 3 || strings.Contains(all, "\x1b") || !strings.Contains(all, "b.go:") {
				t.Fatalf("at %d columns: %q", width, rows)
			}
			for _, row := range rows {
				if width >= 40 && utf8.RuneCountInString(row)+strings.Count(row, "数") > width {
					t.Fatalf("wider than %d: %q", width, row)
				}
			}
		}
	}
}
