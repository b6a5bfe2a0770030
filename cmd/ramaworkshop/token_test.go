//go:build unix

package main

import (
	"bytes"
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// startTLSNode starts a node with TLS certificates, and returns the URL of its web UI. The returned function runs a
// ramaworkshop command against that node, using a client certificate.
func startTLSNode(t *testing.T, flags ...string) (site string, run func(args ...string) (out, stderr string)) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "tls")
	if out, err := exec.Command("ramaworkshop", "tls", "init", "--tls-dir", dir).CombinedOutput(); err != nil {
		t.Fatalf("%s %v", out, err)
	}
	n := startNode(t, "node1", append(flags, "--tls-dir", dir)...)
	m := regexp.MustCompile(`(https?://\S+) +web UI`).FindStringSubmatch(n.output())
	if m == nil {
		t.Fatalf("the node says %q", n.output())
	}
	return m[1], func(args ...string) (string, string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "ramaworkshop", append(args, "--cluster", n.address, "--tls-dir", dir)...)
		var out, stderr bytes.Buffer
		cmd.Stdout, cmd.Stderr = &out, &stderr
		_ = cmd.Run() // errors appear in the output
		return out.String(), stderr.String()
	}
}

// TestToken checks that a token is printed once, authenticates a client, and can be revoked by name.
func TestToken(t *testing.T) {
	t.Parallel()
	site, run := startTLSNode(t)
	text, stderr := run("token", "create", "--role", "read", "--name", "shop", "--for", "30d")
	if !regexp.MustCompile(`^rama_\w{26}\n$`).MatchString(text) ||
		!strings.Contains(stderr, "Created token shop with the role read") {
		t.Fatalf("create prints %q and says %q", text, stderr)
	}
	status := func() int {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, site+"/api/modules", http.NoBody)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+strings.TrimSpace(text))
		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		answer.Body.Close()
		return answer.StatusCode
	}
	if got := status(); got != http.StatusOK {
		t.Errorf("with the token there is %d", got)
	}
	var tokens []map[string]any
	out, _ := run("token", "list", "--json")
	if err := json.Unmarshal([]byte(out), &tokens); err != nil || len(tokens) != 1 || tokens[0]["name"] != "shop" ||
		tokens[0]["until"] == nil || strings.Contains(out, strings.TrimSpace(text)) {
		t.Errorf("list prints %s, %v", out, err)
	}
	for _, f := range []struct{ args, want string }{
		{"create", "--role is required: specify read, append or admin"},
		{"create --role boss", `unknown role "boss"`},
		{"create --role read --for soon", "such as 30d or 12h"},
		{"create --role read --for 0d", "such as 30d or 12h"},
		{"create --role read --name shop", "token shop already exists"},
		{"revoke nobody", `token "nobody" not found`},
	} {
		if out, stderr := run(append([]string{"token"}, strings.Fields(f.args)...)...); out != "" ||
			!strings.Contains(stderr, f.want) {
			t.Errorf("token %s prints %q and says %q", f.args, out, stderr)
		}
	}
	other, _ := run("token", "create", "--role", "admin")
	// Revoke the token twice, identifying it by its secret. Neither attempt may print the secret.
	for range 2 {
		if out, stderr := run("token", "revoke", strings.TrimSpace(other)); strings.Contains(out+stderr, "rama_") ||
			out+stderr == "" {
			t.Errorf("revoke prints %q and says %q", out, stderr)
		}
	}
	if out, stderr := run("token", "revoke", "shop"); out != "Revoked token shop.\n" {
		t.Errorf("revoke prints %q and says %q", out, stderr)
	}
	if got := status(); got != http.StatusUnauthorized {
		t.Errorf("with the token that was revoked there is %d", got)
	}
}

// TestProfile checks that the profile command writes a file in the format of "go tool pprof".
func TestProfile(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	_, run := startTLSNode(t)
	file := filepath.Join(t.TempDir(), "p")
	for _, f := range []struct{ args, want string }{
		{"--node node1 --kind goroutine -o " + file, "Saved the profile to"},
		{"--node node1 --lasts 1s -o " + file, "Saved the profile to"},
		{"--node node2", `unknown node "node2"`},
		{"--node node1 --kind trace", `unknown profile kind "trace": expected one of cpu, heap`},
		{"--node node1 --lasts 1h", "between 0 and 1m0s"},
		{"Words", `module "Words" not found`},
		{"Words first", "expected a worker number"},
	} {
		out, stderr := run(append([]string{"profile"}, strings.Fields(f.args)...)...)
		if !strings.Contains(out+stderr, f.want) {
			t.Errorf("profile %s prints %q and says %q", f.args, out, stderr)
		}
	}
	if b, err := os.ReadFile(file); err != nil || !bytes.HasPrefix(b, []byte("\x1f\x8b")) {
		t.Errorf("the profile is %.20q, %v", b, err)
	}
}

func TestDays(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"": 0, "30d": 720 * time.Hour, "12h": 12 * time.Hour, "1d12h": 36 * time.Hour, "1.5h": 90 * time.Minute,
	} {
		if got, err := parseDays(text); got != want || err != nil {
			t.Errorf("%q is %v, %v", text, got, err)
		}
	}
	for _, bad := range []string{"d", "3", "-3d", "99999d", "3d4", "3dd", "-1h", "1d-30h"} {
		if got, err := parseDays(bad); err == nil {
			t.Errorf("%q is %v", bad, got)
		}
	}
}
