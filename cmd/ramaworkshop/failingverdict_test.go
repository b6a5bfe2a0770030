//go:build unix

package main

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// TestVerdictsNameAFailingRecord mistypes a field in sign-up, and clears the record with the command in the verdict.
func TestVerdictsNameAFailingRecord(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	d, all := newDeployer(t, "deploy")
	d.startCluster(3)
	signUp := exercises.All().Find("sign-up")
	d.expectShell(exercises.All().Find("launch-the-app").Commands, 0)
	d.runCommands(signUp, signUp.Solution, signUp.Commands)
	const (
		typo    = `ramaworkshop append TodoAppModule '*userDepot' 'EditProfileField{"alice", "Location", "Oslo"}'`
		warning = "Warning: A record is failing in TodoAppModule"
		plain   = `printf 'open sign-up\ncheck\nquit\n' | ramaworkshop --plain`
	)
	d.expectShell(typo, 1)
	d.expectEventually(warning, "check", "sign-up")
	skipCommand := regexp.MustCompile(`ramaworkshop skip-record .*`).FindString
	skip := skipCommand(d.expectShell("ramaworkshop check sign-up", 0, "sign-up: passed"))
	d.expectShell(plain, 0, "Exercise complete", warning, skip)
	if err := os.WriteFile(d.folder.File(all[0]), []byte("package main\nfunc {"), 0o600); err != nil {
		t.Fatal(err)
	}
	d.expectShell("ramaworkshop check "+all[0].ID, 1, warning, skip)
	d.expectShell(strings.Replace(plain, "sign-up", all[0].ID, 1), 0, "does not compile", warning, skip)
	d.expectShell(skip, 0, "skipped")
	if out := d.expectShell("ramaworkshop check sign-up", 0); strings.Contains(out, "Warning") {
		t.Errorf("the warning outlives the record:\n%s", out)
	}

	// A verdict that has passed is not graded again, but its warning follows the cluster.
	command, err := exec.LookPath("ramaworkshop")
	if err != nil {
		t.Fatal(err)
	}
	w := openWindow(t, command, "--no-motion", d.dir)
	w.expect("", "exercises passed")
	w.expect("/sign-up\r\r", "1 Exercise", "✓ passed")
	w.expect("2", "checks passed", "!Checking the cluster", "!warning")
	d.expectShell(typo, 1)
	w.expect("", "✓ passed · 1 warning", warning, "skip-record")
	skip = strings.TrimSpace(skipCommand(w.text()))
	w.expect("8", "esc close")
	w.expect(skip+"\r", "skipped the record", "✓ passed", "!warning")
}

func TestVerdictsDoNotRevealADrill(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	m := startMeters(t)
	failing := func() (text string) {
		for _, f := range workshop.FailingRecords(t.Context(), m.dir) {
			text += f.Text + " " + f.Command + "\n"
		}
		return text
	}
	broken := []string{"/*microbatch*/", `Call(reject, "*k"),`}
	m.write(append(broken, `"Meters"`, `"`+drillModule+`"`)...)
	m.launch("--tasks=1", "--threads=1", "--workers=1")
	m.expect("", "append", drillModule, "*in", `{"k": "!a"}`)
	m.expectEventually("is blocked", "status", drillModule)
	m.update(broken...)
	m.store([]string{"!a"})
	m.await("the warnings", failing, `^Topology totals of Meters keeps failing. ramaworkshop status Meters\n$`)
}
