//go:build unix

package main

import (
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/released"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/workshop/class"
)

// TestUpgradeOfClassServer checks that a learner on the latest release can join, update and leave a current class.
func TestUpgradeOfClassServer(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	executable, home, exports := released.Executable(t, released.Latest()), t.TempDir(), t.TempDir()
	handler, err := class.NewServer(exercises.All(), exports)
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(handler)
	defer server.Close()

	share := func(args ...string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), executable, append([]string{"progress", "share"}, args...)...)
		cmd.Dir, cmd.Env = home, append(os.Environ(), "HOME="+home)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", cmd, err, out)
		}
	}
	wantLearners := func(want ...string) {
		t.Helper()
		var got []string
		for _, l := range class.Read(exercises.All(), []string{exports}, time.Hour).Learners {
			got = append(got, l.Name)
		}
		if !slices.Equal(got, want) {
			t.Fatalf("the class has %q, want %q", got, want)
		}
	}
	share(server.URL+"/"+handler.Code, "--name", "Ada")
	wantLearners("Ada")
	share(server.URL+"/"+handler.Code, "--name", "Ada Lovelace")
	wantLearners("Ada Lovelace")
	share("--stop")
	wantLearners()
}
