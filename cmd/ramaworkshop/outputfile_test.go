//go:build unix

package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/transfer"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const settingsShop = `package main

import (
	"context"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

var Shop = Module("Shop", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", Random)
	topologies.Stream("s").Source("*in", "*v", AckReturn(setup.Setting("region", "eu")))
})

func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	err := c.Launch(ctx, Shop, Launch{Tasks: 1})
	if err == nil {
		_, err = c.Depot("Shop", "*in").Append(ctx, 1)
	}
	return err
}
`

// runScript runs a shell script in dir, with HOME also set to dir. In the script, "fails TEXT COMMAND…" checks that the
// command fails and prints TEXT.
func runScript(t *testing.T, dir, script string, env ...string) {
	t.Helper()
	const fails = `fails() { text=$1; shift; if "$@" >said 2>&1; then exit 1; fi; cat said; grep -qe "$text" said; }` + "\n"
	cmd := exec.CommandContext(t.Context(), "sh", "-exc", fails+script)
	cmd.Dir, cmd.Env = dir, append(append(os.Environ(), "HOME="+dir), env...)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

// startShopNode starts a node and launches the module Shop. It returns the environment entry
// "RAMAWORKSHOP_CLUSTER=ADDRESS", which makes commands connect to that node.
func startShopNode(t *testing.T, dir string) string {
	env := "RAMAWORKSHOP_CLUSTER=" + startNode(t, "node1").address
	writeFiles(t, dir, map[string]string{
		"shop[1]/main.go": settingsShop, "shop[1]/dev.go": "//go:build dev\n\npackage dev\n",
	})
	runScript(t, dir, `ramaworkshop deploy --action launch --tasks 1 --source 'shop[1]' 2>&1 | grep 'constraints: dev.go'
		ramaworkshop append Shop '*in' 1`, env)
	return env
}

// TestEveryOutput checks the commands that write output files. It avoids the real /dev/stdout, because a buggy command
// might replace that symbolic link with a file. The test creates equivalent links instead.
func TestEveryOutput(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	descriptors := "/dev/fd"
	if runtime.GOOS == "linux" {
		descriptors = "/proc/self/fd"
	}
	shared := t.TempDir()
	env := startShopNode(t, shared)
	for name, command := range map[string]string{
		"export":   `ramaworkshop export Shop '*in' --file`,
		"profile":  `ramaworkshop profile Shop --kind goroutine --output`,
		"journal":  `ramaworkshop run '` + shared + `/shop[1]/main.go' --journal`,
		"progress": `ramaworkshop progress export`,
	} {
		t.Run(name, func(t *testing.T) {
			runScript(t, t.TempDir(), `write() { `+command+` "$1"; }
				framed() { test "$(head -n 1 $1)" = before; test "$(tail -c 6 $1)" = after; test $(wc -c <$1) -gt 13; }
				ln -s `+descriptors+`/1 one; ln -s one indirect; ln -s `+descriptors+`/7 seven
				echo before >appended; write indirect >>appended; echo after >>appended; framed appended
				{ echo before >&7; write seven; echo after >&7; } 7>shared; framed shared
				test -L one; test -L seven
				if grep -aq Saved appended; then exit 1; fi

				mkfifo pipe; cat pipe >piped & write pipe; wait; test -p pipe; test -s piped
				ln -s real link; write link; test -L link; test -s real
				fails 'does not exist' write missing/file
				test -z "$(find . -name '*.partial')"`, env)
		})
	}
}

func TestOutputReplacesOnlyAfterSuccess(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"file": "old", "main.go": "old"})
	if err := errors.Join(os.Chmod(filepath.Join(dir, "file"), 0o666), os.Symlink("loop", filepath.Join(dir, "loop"))); err != nil {
		t.Fatal(err)
	}
	write := func(name string, result error) (string, error) {
		err := writeOutput(t.Context(), filepath.Join(dir, name), 0o600, func(o *output) error {
			_, err := o.Write([]byte("new"))
			return errors.Join(err, result)
		})
		b, _ := os.ReadFile(filepath.Join(dir, name))
		return string(b), err
	}
	for name, result := range map[string]error{"file": os.ErrClosed, "main.go": nil, "loop": nil, ".": nil} {
		if got, err := write(name, result); err == nil || got == "new" {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
	for _, name := range []string{"file", strings.Repeat("n", 255)} {
		if got, err := write(name, nil); err != nil || got != "new" {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
	entries, _ := os.ReadDir(dir)
	if info, err := os.Stat(filepath.Join(dir, "file")); err != nil || info.Mode().Perm() != 0o666 || len(entries) != 4 {
		t.Errorf("got %v, %v and the entries %v", info, err, entries)
	}
}

func TestImportFlagsAndSettings(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	dir := t.TempDir()
	runScript(t, dir, `printf '"#__a"\n"#__b"\nbad\n"#__L4"\n' >in
		fails --no-tags ramaworkshop append Shop '*in' --file in
		fails '--no-tags --format lines --skip 1-2$' ramaworkshop append Shop '*in' --file in --no-tags
		ramaworkshop append Shop '*in' --file in --no-tags --skip 1-2 --skip 3
		test "$(ramaworkshop export Shop '*in' | tr -d '\n')" = '1"#__K#__a""#__K#__b""#__K#__L4"'
		echo '{"data": [1, 2]}' | fails "'.data\[\]'" ramaworkshop append Shop '*in' - --max-values 3
		grep -e "- --max-values 0$" said
		printf '_id\n1\n' >one.csv; fails mlr ramaworkshop append Shop '*in' --file one.csv

		fails '--module is required' ramaworkshop deploy --action update --set region=us
		fails 'requires --source' ramaworkshop deploy --action update --module Shop --set region=us --native
		fails 'source is empty' ramaworkshop deploy --action update --module Shop --set region=us --source ''
		ramaworkshop deploy --action update --module Shop --set region=us
		ramaworkshop append Shop '*in' 1 | grep -w us`, startShopNode(t, dir))
}

func TestRunThatDoesNotStart(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"shop.go": settingsShop, "nomain.go": "package main\n", "syntax.go": "func {"})
	runScript(t, dir, `echo old >j
		for arguments in nomain.go syntax.go 'shop.go --faults bogus'; do
			fails . ramaworkshop run $arguments --journal j
			test "$(cat j)" = old
		done
		fails 'journal is empty' ramaworkshop run shop.go --journal ''
		ramaworkshop run shop.go --timeout 1ns 2>&1 | tee said
		if grep -e panic -e divide said; then exit 1; fi`)
}

// TestImportOfLargeRecords checks which imports enforce the default --max-values limit.
//
// The oversized record ends in a deliberate syntax error, because a valid one would be slow to decode. The error
// "trailing comma" therefore means that the limit was not enforced.
func TestImportOfLargeRecords(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"old.json": `{"v":[` + strings.Repeat("1,", transfer.DefaultMaxValues) + "]}"})
	script := `fails 'old.json --max-values 0$' ramaworkshop append Shop '*in' --file old.json
		fails 'trailing comma' ramaworkshop append Shop '*in' --file old.json --format lines
		mv old.json old.jsonl
		fails 'trailing comma' ramaworkshop append Shop '*in' --file old.jsonl`
	if runtime.GOOS == "linux" {
		script += `
		ulimit -d 1000000
		{ printf '"'; tr '\0' a </dev/zero; } | fails ulimit ramaworkshop append Shop '*in' -
		if grep 'ramaworkshop append' said; then exit 1; fi`
	}
	runScript(t, dir, script, startShopNode(t, dir))
}

func TestBackupsOfSeveralClusters(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	dir := t.TempDir()
	_, staging, _ := strings.Cut(startShopNode(t, dir), "=")
	runScript(t, dir, `staging() { ramaworkshop "$@" --cluster `+staging+`; }
		ramaworkshop backup Shop --to b
		fails --shared staging backup Shop --to b
		staging destroy Shop
		staging restore Shop --from b | grep 'another cluster'
		staging deploy --action update --module Shop --set region=us
		staging backup Shop --to b

		ramaworkshop destroy Shop
		fails 'which is this cluster' ramaworkshop restore Shop --from b
		ramaworkshop restore Shop --from b $(grep 'this cluster' said | grep -o -e '--id [0-9.-]*')
		ramaworkshop append Shop '*in' 1 | grep -w eu
		ramaworkshop backup Shop --to b
		fails 'select one with --id' ramaworkshop restore Shop --from b --check

		staging backup Shop --to c
		fails --shared ramaworkshop backup Shop --to c
		ramaworkshop backup Shop --to c --shared`, startShopNode(t, dir))
}

func TestClusterStartReportsMissingSecret(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	l := newLearner(t)
	l.startCluster(1)
	const restart = `ramaworkshop cluster kill node1 && `
	out := l.expectShell(restart+`RAMAWORKSHOP_SECRET_KEY=value ramaworkshop cluster start node1`, 0)
	if strings.Contains(out, "Warning") {
		t.Error(out)
	}
	l.expectShell(restart+`ramaworkshop cluster start node1`, 0, "RAMAWORKSHOP_SECRET_KEY is not set")
	l.expectShell(restart+`RAMAWORKSHOP_SECRET_KEY= ramaworkshop cluster up`, 0, "RAMAWORKSHOP_SECRET_KEY is not set")
}
