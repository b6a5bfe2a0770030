package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/program"
)

// samplePreamble is the package clause and imports for the programs that run code samples. Its last line prevents
// "imported and not used" errors.
const samplePreamble = `package main

import (
	"context"
	"fmt"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var _, _, _, _ = fmt.Sprint, time.Now, ops.Inc, aggs.Count
`

// runSamples replaces each line "SAMPLE x" in source with find(x). It then runs the resulting program, and compares the
// output with want.
func runSamples(t *testing.T, source, want string, find func(substr string) string) {
	t.Helper()
	text := regexp.MustCompile(`(?m)^\s*SAMPLE (.*)$`).ReplaceAllStringFunc(source, func(line string) string {
		_, substr, _ := strings.Cut(line, "SAMPLE ")
		return find(substr)
	})
	file := filepath.Join(t.TempDir(), "sample.go")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	var out, stderr strings.Builder
	got, err := program.Run(t.Context(), file, program.RunOptions{Stdout: &out, Stderr: &stderr})
	if err != nil || len(got.Mistakes) > 0 || out.String() != want || stderr.Len() > 0 {
		t.Errorf("got %q, want %q\n%q %+v %v\n%s", out.String(), want, stderr.String(), got, err, text)
	}
}

var goSample = regexp.MustCompile("(?s)```go\n(.*?)```")
