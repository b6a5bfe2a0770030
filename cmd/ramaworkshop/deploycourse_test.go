//go:build unix

package main

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// deployer is a learner who does exercises on a cluster.
type deployer struct {
	*learner
	folder *workshop.Folder
	grader *program.Grader
	// retryTimeout limits how long grading is retried if the verdict is not the expected one. Retries are needed
	// because replicas may still be recovering after a command has returned.
	retryTimeout time.Duration
}

// newDeployer returns a deployer with a new workshop folder, and the list of the chapter's cluster exercises.
func newDeployer(t *testing.T, chapter string) (d *deployer, all []*exercises.Exercise) {
	d = &deployer{learner: newLearner(t), grader: program.NewGrader()}
	t.Cleanup(func() { d.grader.Close() })
	var err error
	if d.folder, err = workshop.Open(d.dir); err != nil {
		t.Fatal(err)
	}
	for _, e := range exercises.All().Exercises {
		if e.Commands != "" && e.Chapter == chapter {
			all = append(all, e)
		}
	}
	return d, all
}

// checkExercise grades the solution and every sample answer of a cluster exercise, and checks each verdict.
func (d *deployer) checkExercise(e *exercises.Exercise) {
	d.Helper()
	for _, w := range e.Wrong() {
		if w.Commands != "" {
			d.wantFinding(w.Finding, e, "wrong/"+w.Name, e.Solution, d.runCommands(e, e.Solution, w.Commands))
		}
	}
	output := d.runCommands(e, e.Solution, e.Commands)
	d.wantFinding("", e, "solution", e.Solution, output)
	if strings.Contains(e.Commands, "run 11-production/kill-the-leader") &&
		!strings.Contains(output, "has a new leader") {
		d.Errorf("%s: the load generator did not stop at the failover:\n%s\n%s", e.ID, output,
			d.runCommands(e, e.Solution, "ramaworkshop status TodoAppModule"))
	}
	for _, w := range e.Wrong() {
		if w.Commands == "" {
			d.wantFinding(w.Finding, e, "wrong/"+w.Name, w.Text, "")
		}
	}
	for _, a := range e.Right() {
		d.wantFinding("", e, "right/"+a.Name, a.Text, "")
	}
}

// wantFinding grades an answer against the cluster, and checks that the verdict has the given finding code. The code ""
// means that the answer must pass, and "*" accepts any failure. commandOutput is logged if the check fails.
func (d *deployer) wantFinding(finding string, e *exercises.Exercise, name string, text []byte, commandOutput string) {
	d.Helper()
	for end := time.Now().Add(d.retryTimeout); ; time.Sleep(time.Second) {
		problem := d.gradeOnce(finding, e, name, text)
		if problem == "" {
			return
		}
		if !time.Now().Before(end) {
			d.Errorf("%s, %s: %s; the commands said\n%s", e.ID, name, problem, commandOutput)
			return
		}
	}
}

// gradeOnce grades a file once. It returns "" if the verdict has the expected finding, and otherwise describes the
// mismatch.
func (d *deployer) gradeOnce(finding string, e *exercises.Exercise, name string, text []byte) (problem string) {
	d.Helper()
	v, err := d.grader.Grade(d.Context(), e, text, exercises.Options{Folder: d.dir, Timeout: time.Minute})
	if err != nil {
		d.Fatal(err)
	}
	var got []string
	for _, c := range v.Checks {
		if c.Status == grade.NotYet {
			got = append(got, c.Code)
			d.Logf("%s, %s: [%s] %s: %s %s (%d ms)", e.ID, name, c.Code, c.Name, c.Finding, c.Got, v.DurationMS)
		}
	}
	codes := strings.Join(got, " ")
	if finding == "*" && v.Status == grade.NotYet {
		return ""
	}
	if codes != finding || v.Status != grade.NotYet && v.Status != grade.Passed {
		return fmt.Sprintf("it is %s %s and finds [%s], want [%s]", v.Status, v.Reason, codes, finding)
	}
	return ""
}

// runCommands writes text to the exercise's file, runs commands in the learner's folder, and returns their output. It
// ignores failed commands, because the caller grades the resulting cluster state.
func (d *deployer) runCommands(e *exercises.Exercise, text []byte, commands string) string {
	d.Helper()
	if err := os.WriteFile(d.folder.File(e), text, 0o600); err != nil {
		d.Fatal(err)
	}
	cmd := exec.CommandContext(d.Context(), "sh", "-c", commands)
	cmd.Dir = d.dir
	out, _ := cmd.CombinedOutput()
	d.Logf("%s\n%s", commands, out)
	return string(out)
}

// TestExercisesOnCluster runs the exercises of the Deploy chapter in order on a real cluster. Each exercise must fail
// at first, and pass with the solution. Wrong commands and wrong files must produce the expected findings.
func TestExercisesOnCluster(t *testing.T) {
	suite.OnlyLong(t)
	d, all := newDeployer(t, "deploy")
	d.wantFinding("no-cluster", all[0], "without a cluster", all[0].Start, "")
	for _, e := range all {
		d.wantFinding("*", e, "start", e.Start, "")
		// RAMAWORKSHOP_CLUSTER names a different cluster in this test. Check that the learner is advised to unset that
		// variable.
		if e.ID == "launch-the-app" {
			d.expect("!unset RAMAWORKSHOP_CLUSTER", "check", e.ID)
		}
		d.checkExercise(e)
	}
	// Check that the earlier exercises still pass. Skip "shopping" and "lose-a-node", because one of the wrong answers
	// tried above has destroyed their data.
	for _, e := range all {
		if e.ID != "shopping" && e.ID != "lose-a-node" {
			d.wantFinding("", e, "at the end", e.Solution, "")
		}
	}
	d.checkWatcher()
}

// TestCoreDeploysTheLearnersApp passes two handlers out of order, and then only the cluster exercises of the route core.
func TestCoreDeploysTheLearnersApp(t *testing.T) {
	suite.OnlyLong(t)
	d, all := newDeployer(t, "deploy")
	d.expect("core", "route", "core")
	own := strings.NewReplacer("*left", "*myCount", "newTodo", "makeItem")
	for _, id := range []string{"remove-list", "create-user"} {
		e := d.folder.Catalog.Find(id)
		d.runCommands(e, []byte(own.Replace(string(e.Solution))), "")
		d.expect("passed", "check", id)
		own = strings.NewReplacer("*since", "*myTime")
	}
	for _, e := range all {
		if !d.folder.Route().HasExercise(e.Chapter, e.ID) {
			continue
		}
		text, commands := string(e.Solution), e.Commands
		if e.ID == "first-update" {
			const name = `Path(Key("name"), TermVal("*name")),`
			text = strings.Replace(string(d.folder.Start(e)), name, name+`Path(Key("location"), TermVal("somewhere")),`, 1)
			if !strings.Contains(text, "*myCount") || !strings.Contains(text, "*myTime") {
				t.Fatalf("the app lacks a handler of the learner:\n%s", text)
			}
			commands = "ramaworkshop deploy --action launch --system-module monitoring && " + commands
		}
		d.wantFinding("", e, "on the route", []byte(text), d.runCommands(e, []byte(text), commands))
	}
}

// TestProductionExercisesOnCluster checks that the Production chapter can be completed starting from an empty folder.
// It also checks that a correct answer file does not pass until the exercise's commands have been run.
func TestProductionExercisesOnCluster(t *testing.T) {
	suite.OnlyLong(t)
	d, all := newDeployer(t, "production")
	for _, e := range exercises.All().Exercises {
		if e.Chapter == "production" && e.Commands == "" {
			d.wantFinding("", e, "solution", e.Solution, "")
		}
	}
	d.wantFinding("no-cluster", all[0], "without a cluster", all[0].Start, "")
	for _, e := range all {
		// Skip this exercise, because TestDrillExercisesOnCluster covers it.
		if e.ID == "diagnose" {
			continue
		}
		d.retryTimeout = 0
		d.wantFinding("*", e, "the answer without the commands", e.Solution, "")
		d.retryTimeout = waitLimit
		if d.checkExercise(e); t.Failed() {
			// Stop here, because each exercise depends on the cluster state that the previous one leaves.
			return
		}
		// Check that the exercise still passes after a restart, which may change the leaders.
		if e.ID == "kill-the-leader" {
			d.wantFinding("", e, "after a restart", e.Solution, d.runCommands(e, e.Solution, "ramaworkshop cluster up"))
		}
	}
}

// checkWatcher checks that an append to a depot triggers a notification from workshop.ClusterChanges.
func (d *deployer) checkWatcher() {
	d.Helper()
	var notifications atomic.Int64
	changes := workshop.ClusterChanges(d.Context(), d.dir)
	go func() {
		for range changes {
			notifications.Add(1)
		}
	}()
	for deadline := time.Now().Add(waitLimit); notifications.Load() == 0; time.Sleep(500 * time.Millisecond) {
		if time.Now().After(deadline) {
			d.Fatal("nobody is told that something was appended")
		}
		d.expect("stored", "append", "TodoAppModule", "*userDepot", `{"username": "no type"}`)
	}
}
