//go:build unix

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/examples/social"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// shareGoCaches makes all commands, even those that run with a different HOME, use the host's Go caches. It also
// disables Go module downloads.
func shareGoCaches(t *testing.T) {
	t.Helper()
	for _, name := range []string{"GOCACHE", "GOMODCACHE"} {
		out, err := exec.CommandContext(t.Context(), "go", "env", name).Output()
		if err != nil {
			t.Fatal(err)
		}
		t.Setenv(name, strings.TrimSpace(string(out)))
	}
	t.Setenv("GOPROXY", "off")
	t.Setenv("GOWORK", "off")
}

// repositoryPath returns the absolute path of a file in this repository.
func repositoryPath(t *testing.T, name string) string {
	t.Helper()
	path, err := filepath.Abs(filepath.Join("../..", name))
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// TestSocialExampleSurvivesNodeLoss checks that the social example keeps delivering posts and webhooks while a node is
// down. The module is compiled, and has replication factor 3.
func TestSocialExampleSurvivesNodeLoss(t *testing.T) {
	suite.OnlyLong(t)
	const key = "the signing key of this test"
	var mu sync.Mutex
	refused, delivered := map[string]bool{}, map[string]bool{} // both are keyed by idempotency key
	accepting := true
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return // the sending worker was killed during the request
		}
		if r.Header.Get("X-Signature") != social.Signature(key, body) {
			t.Errorf("wrong signature for %s", body)
		}
		mu.Lock()
		defer mu.Unlock()
		if id := r.Header.Get("Idempotency-Key"); accepting {
			delivered[id] = true
		} else {
			refused[id] = true
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	defer server.Close()
	accept := func(yes bool) {
		mu.Lock()
		defer mu.Unlock()
		accepting = yes
	}
	await := func(what string, calls map[string]bool, n int) {
		t.Helper()
		suite.Eventually(t, fmt.Sprint(n, " webhook calls ", what), func() bool {
			mu.Lock()
			defer mu.Unlock()
			return len(calls) == n
		})
	}

	shareGoCaches(t)
	t.Setenv("RAMAWORKSHOP_SECRET_WEBHOOK_KEY", key)
	l := newLearner(t)
	l.startCluster(3)
	// With three threads and replication factor 3, the module gets three workers by default. Each node then runs the
	// leader of one worker, so killing any node causes a failover.
	l.expect("Social", "deploy", "--native", "--action", "launch", "--source", repositoryPath(t, "examples/social"),
		"--threads", "3", "--replication-factor", "3", "--set", "webhook.url="+server.URL, "--set", "fanout.chunk=1")

	// send appends a record, and retries on failure. A duplicate is harmless, because the module processes its records
	// idempotently.
	send := func(depot, format string, args ...any) {
		t.Helper()
		var out string
		var err error
		if !eventually(func() bool {
			out, err = l.run("append", "Social", depot, fmt.Sprintf(format, args...), "--dir", l.dir)
			return err == nil
		}) {
			t.Fatalf("append to %s: %v\n%s", depot, err, out)
		}
	}
	authors := []string{"alice", "carol", "dave", "erin", "frank", "grace"}
	post := func(text string) {
		t.Helper()
		for _, author := range authors {
			send("*posts", `NewPost{Author: %q, Text: %q, Key: %[2]q}`, author, text)
		}
	}
	for _, author := range authors {
		send("*signUps", `SignUp{Name: %q, Key: "1"}`, author)
		for _, follower := range []string{"zoe", "bob"} {
			send("*follows", `Follow{Follower: %q, Followee: %q}`, follower, author)
		}
	}
	post("before")
	await("before the failure", delivered, len(authors))

	// Refuse the webhooks, so that node2 is killed while its outbox still contains undelivered events.
	accept(false)
	post("during")
	await("to be refused", refused, len(authors))
	l.expect("node2", "cluster", "kill", "node2")
	accept(true)
	post("after")
	await("in total", delivered, 3*len(authors))

	// A post is delivered to its author's followers in chunks. Check bob's timeline, because he is in the second chunk.
	var out string
	if !eventually(func() bool {
		out, _ = l.run("query", "Social", "timeline", `"bob"`, "0", "100", "--json", "--dir", l.dir)
		return json.Valid([]byte(out)) && strings.Count(out, `"author"`) == 3*len(authors)
	}) {
		t.Errorf("bob's timeline should have %d posts:\n%s", 3*len(authors), out)
	}
}

// TestLessonYourRepository follows the lesson "Your own repository" step by step, and checks that its code and commands
// work.
func TestLessonYourRepository(t *testing.T) {
	suite.OnlyLong(t)
	shareGoCaches(t)
	read := func(path string) string {
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	l := newLearner(t)
	l.startCluster(3)
	home := filepath.Dir(l.dir)
	// Make the learner's folder the default workshop folder.
	if err := os.Symlink(l.dir, filepath.Join(home, "ramaworkshop")); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	// The lesson's tests run before Main has a visit, after it has one, and with the microbatch topology.
	verdicts := []string{"PASS", "error: not-idempotent", "PASS"}
	var last string
	run := func(line string) {
		if sub, ok := strings.CutPrefix(line, "cd "); ok {
			dir = filepath.Join(dir, sub)
			return
		}
		// Wait for the microbatch, as a person who follows the lesson would.
		if strings.HasPrefix(line, "ramaworkshop select") {
			l.expectEventually("1", "select", "Guestbook", "$$visits", `Key("alice")`)
		}
		cmd := exec.CommandContext(t.Context(), "sh", "-c", line)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "HOME="+home)
		out, err := cmd.CombinedOutput()
		last = string(out)
		if line == "go test" {
			if len(verdicts) == 0 || !strings.Contains(last, verdicts[0]) || (err == nil) != (verdicts[0] == "PASS") {
				t.Fatalf("go test should report the first of %q: %v\n%s", verdicts, err, out)
			}
			verdicts = verdicts[1:]
		} else if err != nil {
			t.Fatalf("%s: %v\n%s", line, err, out)
		}
	}
	replace := func(name, pattern, text string) {
		old := read(filepath.Join(dir, name))
		changed := regexp.MustCompile(pattern).ReplaceAllLiteralString(old, text)
		if changed == old {
			t.Fatalf("%s does not match %s", name, pattern)
		}
		write(name, changed)
	}

	lesson := read(repositoryPath(t, "lessons/content/11-production/08-your-repository.md"))
	for _, block := range regexp.MustCompile("(?s)```(\\w+)\n(.*?)```").FindAllStringSubmatch(lesson, -1) {
		kind, text := block[1], block[2]
		switch {
		case kind == "text":
			for line := range strings.Lines(strings.ReplaceAll(text, "\\\n", "")) {
				run(strings.TrimSpace(line))
			}
		case strings.HasPrefix(text, "// module.go\n"):
			write("module.go", text)
		case strings.Contains(text, "Microbatch"):
			// The experiment comes first, and is then undone.
			original := read(filepath.Join(dir, "module.go"))
			replace("module.go", `Random`, "HashBy(ops.Identity)")
			replace("module.go", `.*HashPartition.*\n`, "")
			verdicts = slices.Insert(verdicts, 0, "error: rerun")
			run("go test")
			write("module.go", original)
			replace("module.go", `(?m)(^\ts[ .].*\n){3}`, text)
		default:
			replace("scenario.go", `\treturn nil\n}\n$`, text+"\treturn nil\n}\n")
		}
	}
	if len(verdicts) > 0 || last != "1\n" {
		t.Errorf("the lesson ends with the output %q, want 1; test results not seen: %q", last, verdicts)
	}
}
