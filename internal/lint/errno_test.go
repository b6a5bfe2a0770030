package lint

import (
	"bytes"
	"go/build"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestErrnosAreComparedPortably(t *testing.T) {
	comparison := regexp.MustCompile(`(errors\.Is\([^,]+,|[=!]=|case) syscall\.E[A-Z]+\b|syscall\.E[A-Z]+\.Error\(\)`)
	windows := build.Default
	windows.GOOS = "windows"
	for _, file := range goFiles(t) {
		// SyncDir returns before its comparison on Windows.
		if strings.HasSuffix(file, "_test.go") || filepath.ToSlash(file) == "internal/durable/durable.go" {
			continue
		}
		path := filepath.Join(root, file)
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Contains(text, []byte("syscall.E")) {
			continue
		}
		if built, _ := windows.MatchFile(filepath.Split(path)); built && comparison.Match(text) {
			t.Errorf("%s: %s never matches on Windows: use internal/oserr", file, comparison.Find(text))
		}
	}
}
