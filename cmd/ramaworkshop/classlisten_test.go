//go:build unix

package main

import (
	"bufio"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestJoinInstructions(t *testing.T) {
	for _, c := range []struct{ public, host, link, warning string }{
		{"", "192.0.2.7", "http://192.0.2.7:70/code", "Traffic is not encrypted."},
		{"", "::1", `"http://[::1]:70/code"`, "only on this machine"},
		{"https://school.example/rama", "127.0.0.1", "https://school.example/rama/code", ""},
		{"https://school.example", "0.0.0.0", "https://school.example/code", "between the proxy"},
	} {
		base, _ := url.ParseRequestURI(c.public) // nil for ""
		command, warning := joinInstructions(base, c.host, &net.TCPAddr{IP: net.ParseIP(c.host), Port: 70}, "code")
		if strings.Fields(command)[3] != c.link || !strings.Contains(warning, c.warning) || c.warning == "" && warning != "" {
			t.Errorf("%+v: got %q and %q", c, command, warning)
		}
	}
}

func TestNetworkAddress(t *testing.T) {
	// The name of each interface lists its addresses.
	interfaces := []net.Interface{
		{Name: "127.0.0.1 10.255.255.254", Flags: net.FlagRunning | net.FlagLoopback},
		{Name: "172.17.0.1", Flags: net.FlagUp},
		{Name: "10.8.0.2", Flags: net.FlagRunning | net.FlagPointToPoint},
		{Name: "169.254.1.1 2001:db8::1", Flags: net.FlagRunning},
		{Name: "fe80::1 192.168.1.7", Flags: net.FlagRunning | net.FlagUp},
		{Name: "192.168.56.1", Flags: net.FlagRunning},
	}
	addrs := func(i *net.Interface) (out []net.Addr, _ error) {
		for ip := range strings.FieldsSeq(i.Name) {
			out = append(out, &net.IPNet{IP: net.ParseIP(ip)})
		}
		return out, nil
	}
	for n, want := range map[int]string{0: "localhost", 4: "localhost", 6: "192.168.1.7"} {
		if got := networkAddress(interfaces[:n], addrs); got != want {
			t.Errorf("with %d interfaces: got %s, want %s", n, got, want)
		}
	}
}

// TestCommandExitsBeforeItsUpload holds back all uploads until the learner's command has exited.
func TestCommandExitsBeforeItsUpload(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	dir := t.TempDir()
	teacher := exec.CommandContext(t.Context(), "ramaworkshop", "class", "--dir", dir, "--listen", "127.0.0.1:0", t.TempDir())
	out, err := teacher.StdoutPipe()
	if err == nil {
		err = teacher.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = teacher.Wait() })
	defer time.AfterFunc(waitLimit, func() { out.Close() }).Stop()
	lines := bufio.NewScanner(out)
	await := func(text string) string {
		for lines.Scan() {
			if strings.Contains(lines.Text(), text) {
				return lines.Text()
			}
		}
		t.Fatalf("the teacher never saw %q", text)
		return ""
	}
	link, err := url.Parse(strings.Fields(await("progress share"))[3])
	if err != nil {
		t.Fatal(err)
	}
	var gate sync.RWMutex
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: link.Host})
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		gate.RLock()
		defer gate.RUnlock()
		forward.ServeHTTP(w, r)
	}))
	defer proxy.Close()
	learn := func(want string, args ...string) {
		b, err := exec.CommandContext(t.Context(), "ramaworkshop", append(args, "--dir", dir)...).CombinedOutput()
		if err != nil || !strings.Contains(string(b), want) || strings.Contains(string(b), "Cannot share") {
			t.Errorf("%v: %v\n%s", args, err, b)
		}
	}
	learn("not encrypted", "progress", "share", proxy.URL+link.Path, "--name", "Zoë")
	await("Zoë")
	// Only a process that receives the response removes this marker, so the upload must outlive the command.
	marker := filepath.Join(dir, ".ramaworkshop", "share-reported")
	if err := os.WriteFile(marker, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	gate.Lock()
	learn("", "hint", "fib")
	gate.Unlock()
	await(" fib")
	if !eventually(func() bool { _, err := os.Stat(marker); return err != nil }) {
		t.Error("no process completed the upload")
	}
}

func TestSharedFileIgnoresUmask(t *testing.T) {
	t.Parallel()
	class := t.TempDir()
	out, err := exec.CommandContext(t.Context(), "sh", "-c",
		`umask 077 && ramaworkshop --dir "$0" progress share "$1" && ls -l "$1"`, t.TempDir(), class).CombinedOutput()
	if err != nil || !strings.Contains(string(out), "-rw-r--r--") {
		t.Errorf("%v\n%s", err, out)
	}
}
