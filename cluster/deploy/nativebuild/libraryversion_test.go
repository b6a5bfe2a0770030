//go:build medium

package nativebuild

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/library"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
)

func TestOwnLibraryVersion(t *testing.T) {
	root, err := library.Dir()
	if err != nil {
		t.Fatal(err)
	}
	if got, err := libraryVersion(root); got != protocol.Own {
		t.Errorf("got %v, %v, want %v", got, err, protocol.Own)
	}
}

func TestProgramRefusesLibraryOfAnotherProtocol(t *testing.T) {
	for release, declarations := range map[string]string{
		"v0.12.0 or earlier":     "",
		"v9.0.0 (protocol 1000)": "package protocol\nconst (\nNumber = 1000\nRelease = \"v9.0.0\"\n)\n",
	} {
		dir := t.TempDir()
		files := map[string]string{
			"lib/go.mod": projectFiles["lib/go.mod"], "app/go.mod": projectFiles["app/go.mod"],
			"lib/program/harness/harness.go": "package harness\n",
		}
		if declarations != "" {
			files["lib/internal/protocol/protocol.go"] = declarations
		}
		for name, text := range files {
			file := filepath.Join(dir, name)
			err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600))
			if err != nil {
				t.Fatal(err)
			}
		}
		main := map[string][]byte{"main.go": []byte("package main\nfunc main() {}\n")}
		_, err := Program{Dir: filepath.Join(dir, "app"), Files: main}.Build(t.Context(), t.TempDir())
		if !errors.Is(err, protocol.ErrMismatch) || !strings.Contains(err.Error(), " is "+release+", but") {
			t.Errorf("with the library of %s: %v", release, err)
		}
	}
}
