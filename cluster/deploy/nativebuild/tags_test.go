//go:build medium

package nativebuild

import (
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// The fake library compiles only with the user's tag, and has the real library's constraint on the version of Go.
func TestBuildTags(t *testing.T) {
	suite.OnlyMedium(t)
	suite.ShareBuildCache(t)
	t.Setenv("GOFLAGS", "-tags=own")
	dir, files := t.TempDir(), maps.Clone(projectFiles)
	files["lib/rama/rama.go"] = "//go:build own && (!go1.28 || untested_go_version)\n\n" + files["lib/rama/rama.go"]
	files["lib/program/harness/harness.go"] = "package harness\n"
	files["lib/internal/protocol/protocol.go"] = fmt.Sprintf("package protocol\nconst Number = %d\n", protocol.Number)
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	source := filepath.Join(dir, "app", "cmd")
	if _, err := Build(t.Context(), source, runtime.GOOS+"/"+runtime.GOARCH, t.TempDir(), io.Discard); err != nil {
		t.Error("module:", err)
	}
	program := Program{Dir: source, Files: map[string][]byte{"main.go": []byte(files["app/cmd/main.go"])}}
	if _, err := program.Build(t.Context(), t.TempDir()); err != nil {
		t.Error("program:", err)
	}
}
