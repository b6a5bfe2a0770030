//go:build unix

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// skipCore returns a learner who has skipped all of the route core.
func skipCore(t *testing.T) *deployer {
	d, _ := newDeployer(t, "")
	d.expect("core", "route", "core")
	for _, chapter := range strings.Fields(
		"01-overview 02-depots 03-streams 04-pstates 05-dataflow 06-todo-app 07-microbatches 09-your-own 10-deploy") {
		d.expect("", "skip", chapter)
	}
	return d
}

// deployCore solves the exercises of core that deploy and update the app.
func (d *deployer) deployCore() {
	d.startCluster(3)
	for _, id := range []string{"launch-the-app", "sign-up", "first-update"} {
		e := d.folder.Catalog.Find(id)
		d.runCommands(e, e.Solution, e.Commands)
	}
}

// typePlain enters lines in plain mode, and matches the output with a regular expression.
func (d *deployer) typePlain(lines, want string) {
	d.Helper()
	cmd := exec.CommandContext(d.Context(), "ramaworkshop", "--plain", "--dir", d.dir)
	cmd.Stdin = strings.NewReader(lines)
	out, err := cmd.CombinedOutput()
	if err != nil || !regexp.MustCompile(want).MatchString(oneLine(string(out))) {
		d.Fatalf("%q: want %s, got %v:\n%s", lines, want, err, out)
	}
}

// toSummary are the words of plain mode that lead to the summary, if every exercise is passed or skipped.
const toSummary = "open finale\nskip\nnext\n"

// TestEndingWithoutCluster reaches the finale from another exercise than the last.
func TestEndingWithoutCluster(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	d := skipCore(t)
	d.typePlain("open conclusion\nnext\nnext\n", `for the finale.*Finale: survive.*No node is running.*No node is running`)
	d.expect("Finale: started", "progress")
	w := openWindow(t, "ramaworkshop", "--dir", d.dir)
	w.expect("", "exercises passed", "started ← next")
	w.expect("n", "Finale: survive a failover", "No node is running", "continue without the finale")
	w.expect("n", "Conclusion", "Skipped the finale")
	w.expect("n", "Course summary", "not finished the finale")
	d.expect("Finale: skipped", "progress")
}

// TestEndingFollowsTheReview also checks that the finale does not lead back to the review, although it is shown in the
// exercise before that.
func TestEndingFollowsTheReview(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	skipCore(t).typePlain("open first-update\nnext\nnext\nskip\nnext\n",
		"Review: deploy.*for the finale.*No node is running.*Skipped the finale.*Conclusion.*Course summary")
	w := openWindow(t, "ramaworkshop", "--dir", skipCore(t).dir)
	w.expect("", "exercises passed")
	w.expect("/exercise:first-update\r\r", "1 Exercise")
	w.expect("n", "Review: deploy")
	w.expect("n", "Finale: survive a failover", "No node is running")
	w.expect("\x1b", "exercises passed")
	w.expect("n", "No node is running")
	w.expect("S", "Next steps · Conclusion")
}

// openWorkshop opens the chapter list.
func (d *deployer) openWorkshop() *window {
	// A restarted node runs the executable's file, so that must have the command's name. The window's link does not do.
	command, err := exec.LookPath("ramaworkshop")
	if err != nil {
		d.Fatal(err)
	}
	w := openWindow(d.T, command, "--dir", d.dir)
	w.expect("", "exercises passed")
	return w
}

// openEnding opens the workshop at the review that precedes the finale.
func (d *deployer) openEnding() *window {
	w := d.openWorkshop()
	w.expect("/exercise:first-update\r\r", "A new version", "Press n to continue")
	w.expect("n", "Review: deploy")
	return w
}

// offeredKill returns the node that the ending offers to kill, and the other two.
func offeredKill(t *testing.T, text string) (leader string, others []string) {
	m := regexp.MustCompile(`to run: cluster kill (node\d)`).FindStringSubmatch(text)
	if m == nil {
		t.Fatalf("no kill is offered:\n%s", text)
	}
	return m[1], slices.DeleteFunc([]string{"node1", "node2", "node3"}, func(n string) bool { return n == m[1] })
}

func TestEndingOnCluster(t *testing.T) {
	suite.OnlyLong(t)
	d := skipCore(t)
	d.deployCore()
	w := d.openEnding()
	w.expect("nn", "▸A App", "only copy of task 0", "n to run: scale")
	w.expect("nn", "create a list", "has a copy", "!n to run")
	// The name must stay text in the summary, which is Markdown.
	const list, name = "018f0000-0000-7000-8000-000000000001", `"*Trip* <b>"`
	d.expect("", "append", "TodoAppModule", "*listDepot", "CreateList{"+list+`, "alice", `+name+"}")
	w.expect("", "★ leads "+name, "n to run: append AddTodo")
	w.expect("nn", "[ ] buy stamps", "c to predict", "!n to run")
	w.expect("bb", "You predicted", "n to run: cluster kill")
	w.expect("\x1b", "exercises passed")
	w.expect("q", "keeps running (3 nodes)", "cluster stop --dir")

	w = d.openWorkshop()
	w.expect("n", "n to run: append AddTodo") // the prediction has ended with the program
	w.expect("n", "c to predict")
	w.expect("n", "Make your prediction first", "c to predict")
	w.expect("cc", "You predicted", "n to run: cluster kill", "!wrong")
	_, others := offeredKill(t, w.text())
	d.expect("Killed", "cluster", "kill", others[0])
	w.expect("", others[0]+" is down. To continue", "n to run: cluster start "+others[0])
	w.expect("n", "n to run: cluster kill")
	d.expect("", "append", "TodoAppModule", "*listDepot", "AddTodo{"+list+`, NewUUID(), "passport"}`)
	w.expect("", "[ ] passport", "n to run: cluster kill")
	leader, _ := offeredKill(t, w.text())
	w.expect("nn", leader+" failed", leader+" led "+name, "★ leads "+name, "You predicted", "n to run: cluster start "+leader)
	d.expect("", "append", "TodoAppModule", "*listDepot", "AddTodo{"+list+`, NewUUID(), "tickets"}`)
	w.expect("", "[ ] tickets", "Finale: survive a failover", "started")
	const outcome = `had a copy, and took over. You predicted that "buy stamps" cannot be read until the leader is ` +
		`restarted. That is wrong: a new leader does not wait for the old one. At least 2 of the 3 copies had ` +
		`"buy stamps" on disk when it was acknowledged, and the app read it after the kill. ` +
		"The app read the same data before and after the kill: 1 list and 3 items."
	says := func(text string) {
		t.Helper()
		if !strings.Contains(oneLine(strings.ReplaceAll(w.text(), "│", "")), text) {
			t.Fatalf("want %q on the screen:\n%s", text, w.text())
		}
	}
	says(outcome)
	w.expect("7\r", "Cluster at")
	w.expect("/"+leader+" stopped\r", leader+" stopped responding")
	w.expect("q", "!“")
	w.expect("/replacing\r", "elected node", "replacing")
	w.expect("qq", "!Cluster at")
	w.expect("b", "exercises passed")
	w.expect("n", "n to run: cluster start "+leader)
	w.expect("q", "keeps running (2 nodes)")

	w = d.openWorkshop()
	w.expect("n", "n to run: cluster start "+leader)
	says(outcome)
	_, others = offeredKill(t, "to run: cluster kill "+leader)
	d.expect("Killed", "cluster", "kill", others[0])
	w.expect("", "✗ no majority", "tasks have no majority", "n to run: cluster up --nodes 3")
	w.expect("n", "its copies have caught up", "!offline", "You have finished the finale")
	says("only one of those can take over.")
	d.expect("Finale: done", "progress")
	w.expect("n", "Next steps · Conclusion", "!Skipped")
	w.expect("nn", "─ Course summary ─", "You have passed 1 of", leader+" led "+name, "Press Z")
	says(outcome)
	if pids := d.pids(); slices.Min(pids) == 0 {
		t.Errorf("the summary has stopped nodes: %v", pids)
	}
	w.expect("ZZ", "Stopped the nodes")
	if pids := d.pids(); slices.Max(pids) != 0 {
		t.Errorf("nodes are still running: %v", pids)
	}
	w.expect("n", "Course summary", "!running nodes")
	w.expect("q", "!Course summary")
	w.expect("b", "exercises passed")
	w.expect("/lesson:finale\r\r", "The cluster is stopped", "!cannot read")
	w.expect("8cluster up\r", "[ ] buy stamps", "!The cluster is stopped")
}

// TestEndingComparesOnlyTheCluster kills the leader while the prompt runs a simulation, which has other data.
func TestEndingComparesOnlyTheCluster(t *testing.T) {
	suite.OnlyLong(t)
	d := skipCore(t)
	d.deployCore()
	d.expect("", "scale", "--module", "TodoAppModule", "--replication-factor", "3")
	d.expect("", "append", "TodoAppModule", "*listDepot", `CreateList{NewUUID(), "alice", "Trip"}`)
	w := d.openEnding()
	w.expect("n", "n to run: append AddTodo")
	w.expect("n", "c to predict")
	w.expect("a", "n to run: cluster kill")
	leader, _ := offeredKill(t, w.text())
	w.expect("8disconnect\r", "needs this folder's cluster", "load the example", "!has a copy")
	d.expect("Killed", "cluster", "kill", leader)
	w.expect("connect\r", leader+` led "Trip"`, "1 list and 1", "!differs")
}

func TestPlainEndingOnCluster(t *testing.T) {
	suite.OnlyLong(t)
	d := skipCore(t)
	d.deployCore()
	const open = "open deploy-review\n"
	d.typePlain("open first-update\ncheck\nnext\nnext\nquit\n",
		`Review: deploy.*for the finale.*to run: scale.*running \(3 nodes\)`)
	d.expect("Killed", "cluster", "kill", "node2")
	d.typePlain(open+strings.Repeat("next\n", 4), `Input: cluster start node2.*Input: scale.*create a list.*create a list`)
	d.expect("", "append", "TodoAppModule", "*listDepot", `CreateList{NewUUID(), "alice", "Trip"}`)
	d.typePlain(open+"next\nb\nnext\nnext\n\nd\nanswer a\nb\nnext\n",
		`node\d: leads "Trip".*no open question.*stored and processed.*c\. It.*c\. It.*to predict.*You predicted.*may be lost`+
			`.*no open question.*Killed node.*node\d: offline.*Trip alice.*took over.*may be lost.*That is wrong`+
			`.*read it after the kill.*1 list and 1 item`+
			`.*to run: cluster start.*running \(2 nodes\)`)
	d.typePlain(strings.Repeat("next\n", 4)+"stop nodes\n",
		`open lesson finale.*took over.*have caught up.*Rama differs.*finished the finale.*Conclusion`+
			`.*You have passed 1 of.*took over.*"stop nodes" to stop them.*Stopped the nodes.*>$`)
}

// TestEndingWithBrokenHandler runs the finale on an app that cannot add an item.
func TestEndingWithBrokenHandler(t *testing.T) {
	suite.OnlyLong(t)
	d := skipCore(t)
	d.startCluster(3)
	source := filepath.Join(t.TempDir(), "main.go")
	broken := strings.Replace(string(d.folder.Catalog.Find("remove-list").Solution), "return TodoItem{",
		`panic("broken"); return TodoItem{`, 1)
	if err := os.WriteFile(source, []byte(broken), 0o644); err != nil {
		t.Fatal(err)
	}
	d.expect("", "deploy", "--action", "launch", "--source", source, "--replication-factor", "3")
	d.expect("", "append", "TodoAppModule", "*userDepot", `CreateUser{NewUUID(), "alice", "Alice"}`)
	d.expect("", "append", "TodoAppModule", "*listDepot", `CreateList{NewUUID(), "alice", "Trip"}`)
	d.typePlain("open finale\nnext\n", `broken.*was not acknowledged, so there is nothing to predict.*to run: cluster kill`)
	w := openWindow(t, "ramaworkshop", "--dir", d.dir)
	w.expect("", "exercises passed")
	w.expect("n", "1 record is failing", "ramaworkshop skip-record", "n to run: append")
	command := regexp.MustCompile(`ramaworkshop skip-record.*\d`).FindString(w.text())
	w.expect("8"+command+"\r", "add the item", "!is failing in")
}

// TestSummaryCountsOnlyPassedWork also checks that the summary claims no cluster that the learner has not had.
func TestSummaryCountsOnlyPassedWork(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	d := skipCore(t)
	const rest = `\. You have unanswered questions in 9 reviews\. You have not finished the finale\.[^.]*\. Next steps`
	d.typePlain(toSummary, `passed 0 of \d+ exercises`+rest)
	for _, id := range []string{"create-user", "add-todo"} {
		e := d.folder.Catalog.Find(id)
		d.runCommands(e, e.Solution, "ramaworkshop check "+id)
	}
	d.typePlain(toSummary, `passed 2 of \d+ exercises\. You built 2 handlers of a to-do backend`+rest)
}

// TestSummaryLeadsOn runs the commands of the course summary's numbered steps.
func TestSummaryLeadsOn(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	d := skipCore(t)
	run := func(command string) string {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", command)
		cmd.Dir = d.dir
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
		return oneLine(string(out))
	}
	_, summary, _ := strings.Cut(run("printf '"+toSummary+"' | ramaworkshop --plain"), "Course summary.")
	commands := regexp.MustCompile(`ramaworkshop (route design|(new|review|lesson) [\w-]+)`).FindAllString(summary, -1)
	if len(commands) != 4 {
		t.Fatalf("want route, new, review and lesson in:\n%s", summary)
	}
	for i, want := range []string{"Your route is design", "Created", "No errors found", "Moving to Rama"} {
		if out := run(commands[i]); !strings.Contains(out, want) {
			t.Errorf("%s: want %q in:\n%s", commands[i], want, out)
		}
	}
}
