//go:build unix

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/goversion"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// guideEdits says where each Go sample of the guide belongs: in a new file, or before a line of an existing one.
var guideEdits = []struct{ file, before string }{
	{"waitlist.go", ""}, {"module.go", "})"}, {"scenario.go", "\towner, err :="}, {"cmd/server/routes.go", "\treturn http.Max"},
}

// TestServiceGuide follows docs/modules/service.md, with free ports in place of the default ones.
func TestServiceGuide(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("install curl to run this test:", err)
	}
	page, err := os.ReadFile("../../docs/modules/service.md")
	if err != nil {
		t.Fatal(err)
	}
	dir, edits := t.TempDir(), guideEdits
	var node, server string
	stopServer := func() {}
	defer func() { stopServer() }()
	for _, block := range regexp.MustCompile("(?s)```(go|text)\n(.*?)```").FindAllStringSubmatch(string(page), -1) {
		if block[1] == "go" {
			insertSample(t, filepath.Join(dir, edits[0].file), edits[0].before, block[2])
			edits = edits[1:]
			continue
		}
		for _, step := range strings.Split("\n"+block[2], "\n$ ")[1:] {
			line, want, _ := strings.Cut(strings.TrimSpace(step), "\n")
			line = strings.NewReplacer("localhost:1973", node, "localhost:8080", server).Replace(line)
			cmd := exec.Command("sh", "-c", line)
			flags := goversion.Flags(runtime.Version(), "-mod=readonly")
			cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOFLAGS="+flags, "GOPROXY=off", "GOWORK=off", "no_proxy=*")
			switch {
			case strings.HasPrefix(line, "cd "):
				dir = filepath.Join(dir, line[len("cd "):])
			case strings.HasPrefix(line, "ramaworkshop serve"):
				node = startNode(t, "node1").address
			case strings.HasPrefix(line, "go run ./cmd/server"):
				stopServer()
				cmd.Args[2] += " -listen 127.0.0.1:0"
				server, stopServer = startGuideServer(t, cmd)
			default:
				out, err := cmd.CombinedOutput()
				if err != nil || want != "" && strings.TrimSpace(string(out)) != want {
					t.Fatalf("%s: %v\n%s\nwant:\n%s", line, err, out, want)
				}
			}
		}
	}
	if len(edits) > 0 {
		t.Errorf("the guide has no samples for %v", edits)
	}
}

func insertSample(t *testing.T, file, before, sample string) {
	t.Helper()
	if before != "" {
		text, err := os.ReadFile(file)
		if err != nil || !strings.Contains(string(text), before) {
			t.Fatalf("%s has no %q: %v", file, before, err)
		}
		sample = strings.Replace(string(text), before, sample+before, 1)
	}
	if err := os.WriteFile(file, []byte(sample), 0o644); err != nil {
		t.Fatal(err)
	}
}

// startGuideServer returns when the server listens.
func startGuideServer(t *testing.T, cmd *exec.Cmd) (address string, stop func()) {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	cmd.Stderr, cmd.SysProcAttr = log, &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	stop = func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // the server is a child of the go command
		_ = cmd.Wait()
	}
	var text []byte
	if !eventually(func() bool {
		text, _ = os.ReadFile(log.Name())
		_, address, _ = strings.Cut(string(text), "Listening on http://")
		return strings.HasSuffix(address, "\n")
	}) {
		stop()
		t.Fatalf("the server does not listen:\n%s", text)
	}
	return strings.TrimSpace(address), stop
}
