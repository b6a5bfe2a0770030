//go:build unix

package main

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// instructions has a script for each page that tells the learner to press keys. The script starts in the chapter list.
// Each line is an action, optionally followed by " => " and a text that must then appear on the screen:
//
//	KEY         press a key that the page names
//	also KEY    press a key that the page only implies
//	type TEXT   type a text of the page
//	run TEXT    enter a line of the page at the Go prompt
//	open ID     open a lesson or an exercise
//	solve ID    save the solution of an exercise
//	poison ID   save it with a schema that rejects its writes
//	shell TEXT  run a command in the workshop folder (only in TestInstructionsOnCluster)
var instructions = map[string]string{
	"quickstart": `
		esc => No filter to clear
		? => Start here
		esc => Overview
		/ => find:
		type Fix the counts => find: Fix the counts
		enter => Showing matches
		enter => Recorded a run
		e => Editor 1 runs.
		solve mend-the-counts
		also ctrl+c => n next
		3 => Summary
		← => · task
		→ => entry
		8 => simulated
		run append Item{"zoe", "yan"} => $$counts["zoe"]  1
		esc => ? keys
		9 => hops
		7 => cluster up
		q`,
	"lesson:the-goal": `
		open lesson:the-goal
		also x => read by a client
		also esc => Press enter
		also W => Names in Rama
		also esc => lesson ·
		also t => Glossary`,
	"lesson:two-places": `
		open lesson:two-places
		8 => ▸8 Prompt`,
	"lesson:hops": `
		open lesson:hops
		8 => ▸8 Prompt
		run crash => fault pending
		also esc => ? keys`,
	"lesson:depot-partitioning": `
		solve mend-the-counts
		open exercise:mend-the-counts => ✓ passed
		also 6 => ▸6 Source
		tab => hops`,
	"lesson:refusals": `
		poison mend-the-counts
		open exercise:mend-the-counts
		x => Main finished
		also K => was skipped`,
	"lesson:subindexing": `
		solve subindex
		open exercise:subindex => ✓ passed
		also 9 => 800`,
	"lesson:first-module": `
		open lesson:first-module
		x => $$visits["alice"]  2
		e => editing
		also ! => NilToVal(!0)
		enter => line 10:
		also R => Restored the sample
		8 => ▸8 Prompt
		run append "zoe" => $$visits["zoe"]
		esc => ? keys
		esc => Try it`,
	"lesson:running-a-module": `
		open lesson:running-a-module
		also ] => ▸ sample 2
		also [ => ▸ sample 1`,
	"lesson:at-least-once": `
		open exercise:exactly-once
		also 8 => simulated
		run reset
		run crash 3
		run append Play{"Waterloo", "bob"}
		run wait
		run select $$songs Key("Waterloo") => Key("Waterloo"): 2`,
	"lesson:local-cluster": `
		open exercise:three-nodes
		8 => ▸8 Prompt`,
	"lesson:further": `
		open lesson:further
		W => Names in Rama`,
	"lesson:checks-of-your-own": `
		solve own-idea
		open exercise:own-idea => ✓ passed
		also x => Main finished
		F => stop task`,
	"lesson:moving-to-rama": `
		open exercise:mend-the-counts
		also 6 => ▸6 Source
		C => local-transform>`,
	"exercise:find-the-partition":   "open exercise:find-the-partition\nx => Main finished",
	"exercise:predict-the-prints":   "open exercise:predict-the-prints\nx => Main finished",
	"exercise:predict-the-branches": "open exercise:predict-the-branches\nx => Main finished",
	"exercise:predict-the-places":   "open exercise:predict-the-places\nx => Main finished",
	"exercise:create-user": `
		open exercise:create-user
		also 9
		tab => + sign up`,
	"exercise:election": `
		solve election
		open exercise:election => ✓ passed
		also 3 => ▸3 Partitions
		also ( => follows replica
		) => has caught up
		( => follows replica`,

	// These scripts share one cluster, and run in the order of the course.
	"exercise:three-nodes": `
		open exercise:three-nodes
		8 => ▸8 Prompt
		run ramaworkshop cluster --help => for details about a command
		also esc => ? keys`,
	"exercise:sign-up": `
		shell ramaworkshop deploy --action launch --source 06-todo-app/remove-list --tasks 4 --threads 3 --workers 3
		shell ramaworkshop append TodoAppModule '*userDepot' 'CreateUser{RegistrationID: NewUUID(), Username: "alice", Name: "Alice"}'
		open exercise:sign-up
		8 => ▸8 Prompt
		also esc => ? keys
		also 4 => ▸4 PStates
		also 4 => $$profiles
		/
		type alice
		also enter => "registrationID"`,
	"exercise:shopping": `
		solve shopping
		open exercise:shopping => not yet
		x => ✓ passed`,
	"lesson:the-last-owner": `
		open exercise:remove-list
		also 9
		tab => + sign up`,
	"exercise:lose-a-node": `
		open exercise:lose-a-node
		7 => TodoAppModule is running
		a => kill node2
		also j
		also enter => > cluster kill node2
		also enter => Killed node2
		also esc => no leader for thread
		8 => ▸8 Prompt
		also esc => ? keys
		3 => silent for
		also 7
		shell ramaworkshop cluster start node2 => TodoAppModule is running`,
	"exercise:busy-task": `
		shell ramaworkshop deploy --action launch --source 10-deploy/busy-task --tasks 4 --threads 2 --workers 2
		open exercise:busy-task
		x => 1,000 people have read the paper`,
	"exercise:replicate": `
		shell ramaworkshop scale --module TodoAppModule --replication-factor 3
		open exercise:replicate
		7 => ★ leader  ○ follower`,
	"exercise:partition-a-node": `
		open exercise:partition-a-node
		shell ramaworkshop cluster partition node3
		7 => still running
		shell ramaworkshop cluster up`,
	"exercise:diagnose": `
		shell ramaworkshop cluster drill --seed 1
		open exercise:diagnose
		7 => DrillOrders is running`,
}

// instructionPages returns the quick start, the lessons, and the tasks.
func instructionPages(t *testing.T) map[string]string {
	quickstart, err := os.ReadFile("../../docs/quickstart.md")
	if err != nil {
		t.Fatal(err)
	}
	pages := map[string]string{"quickstart": string(quickstart)}
	for _, c := range lessons.All() {
		for _, l := range c.Lessons {
			pages["lesson:"+l.ID] = l.Text
		}
	}
	for _, e := range exercises.All().Exercises {
		pages["exercise:"+e.ID] = e.Task
	}
	return pages
}

var (
	mentionsKeys = regexp.MustCompile("(?i)\\bpress|\\(`\\d`\\)|`[←→()]`")
	keyName      = regexp.MustCompile("`([^`&\\s]|enter|esc|tab|space|ctrl\\+.)`")
)

// TestInstructionsHaveScripts checks that each script has the keys of its page, in the same order.
func TestInstructionsHaveScripts(t *testing.T) {
	t.Parallel()
	for id, page := range instructionPages(t) {
		var named, pressed []string
		for paragraph := range strings.SplitSeq(page, "\n\n") {
			if mentionsKeys.MatchString(paragraph) {
				for _, m := range keyName.FindAllStringSubmatch(paragraph, -1) {
					named = append(named, m[1])
				}
			}
		}
		for line := range strings.Lines(strings.TrimSpace(instructions[id])) {
			if verb, arg, _ := parseInstruction(line); arg == "" {
				pressed = append(pressed, verb)
			} else if (verb == "type" || verb == "run") && !strings.Contains(page, arg) {
				t.Errorf("%s does not contain %q", id, arg)
			}
		}
		if named, pressed = slices.Compact(named), slices.Compact(pressed); !slices.Equal(named, pressed) {
			t.Errorf("%s names the keys %q, but its script in instructions presses %q", id, named, pressed)
		}
	}
}

func parseInstruction(line string) (verb, arg, want string) {
	action, want, _ := strings.Cut(strings.Trim(line, "\t\n"), " => ")
	verb, arg, _ = strings.Cut(action, " ")
	return verb, arg, want
}

// TestInstructions runs the scripts against the real command, in a terminal of 80 by 24 cells.
func TestInstructions(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for id, script := range instructions {
		if name, ok := strings.CutPrefix(id, "exercise:"); ok && exercises.All().Find(name).Commands != "" {
			continue
		}
		t.Run(id, func(t *testing.T) {
			if id != "quickstart" && id != "lesson:at-least-once" {
				suite.OnlyLong(t)
			}
			t.Parallel()
			w := openWindow(t, "ramaworkshop").skipTour()
			w.follow(script, filepath.Join(w.home, "ramaworkshop"))
		})
	}
}

// TestInstructionsOnCluster runs the scripts of the cluster exercises.
func TestInstructionsOnCluster(t *testing.T) {
	suite.OnlyLong(t)
	d, _ := newDeployer(t, "")
	d.startCluster(3)
	w := openWindow(t, "ramaworkshop", "--dir", d.dir).awaitText("exercises passed")
	for _, e := range exercises.All().Exercises {
		if script := instructions["exercise:"+e.ID]; script != "" && e.Commands != "" {
			t.Log(e.ID)
			w.follow(script, d.dir)
			w.follow("1 => ▸1 Exercise\nesc => exercises passed\nesc", d.dir)
		}
	}
}

// follow runs a script of instructions. dir is the workshop folder.
func (w *window) follow(script, dir string) {
	w.t.Helper()
	keys := strings.NewReplacer("enter", "\r", "esc", "\x1b[27u", "←", "\x1b[D", "→", "\x1b[C", "ctrl+c", "\x03",
		"tab", "\t")
	for line := range strings.Lines(strings.TrimSpace(script)) {
		verb, arg, want := parseInstruction(line)
		switch verb {
		case "open":
			w.press("/").awaitText("find:").press(arg).awaitText("find: " + arg).press("\r\r")
			kind, _, _ := strings.Cut(arg, ":")
			w.awaitText(map[string]string{"lesson": "lesson ·", "exercise": "1 Exercise"}[kind])
		case "solve":
			w.saveSolution(dir, arg)
		case "poison":
			w.saveSolution(dir, arg, "String, Long", "String, Bool")
		case "shell":
			cmd := exec.CommandContext(w.t.Context(), "sh", "-c", arg)
			cmd.Dir = dir
			if out, err := cmd.CombinedOutput(); err != nil {
				w.t.Fatalf("%s: %v\n%s", arg, err, out)
			}
		case "type":
			w.press(arg)
		case "run":
			w.press(arg + "\r")
		case "also":
			w.press(keys.Replace(arg))
		default:
			w.press(keys.Replace(verb))
		}
		w.awaitText(want)
	}
	if strings.HasSuffix(script, "\tq") {
		w.awaitExit(0)
	}
}

// TestFaultKeyInGradedRun checks that F runs Main if the learner has not done so.
func TestFaultKeyInGradedRun(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	openWindow(t, "ramaworkshop").skipTour().openExercise().press("F").awaitText("stop task").
		press("s").awaitText("Compare runs")
}

func (w *window) saveSolution(dir, id string, replacements ...string) {
	w.t.Helper()
	f, err := workshop.Open(dir)
	if e := exercises.All().Find(id); err == nil {
		err = os.WriteFile(f.File(e), []byte(strings.NewReplacer(replacements...).Replace(string(e.Solution))), 0o644)
	}
	if err != nil {
		w.t.Fatal(err)
	}
}

// TestQuickStartOnCluster runs the quick start's commands, and checks that its web UI survives the crash.
func TestQuickStartOnCluster(t *testing.T) {
	suite.OnlyLong(t)
	page := instructionPages(t)["quickstart"]
	d, _ := newDeployer(t, "")
	d.startCluster(3)
	e, counts := exercises.All().Find("mend-the-counts"), ""
	for _, command := range regexp.MustCompile(`(?m)^ramaworkshop \w.*`).FindAllString(page, -1) {
		out := d.runCommands(e, e.Solution, command+" || echo FAILED")
		if strings.Contains(out, "FAILED") {
			t.Fatal(command, "failed")
		} else if strings.Contains(command, " select ") {
			counts += out
		}
	}
	if counts != "1\n2\n" {
		t.Errorf("the counts are %q", counts)
	}
	d.expectEventually("under-replicated", "status", "StreamModule")
	c, err := local.At(d.dir)
	if err != nil {
		t.Fatal(err)
	}
	nodes, err := c.Nodes()
	if err != nil {
		t.Fatal(err)
	}
	// A learner's nodes have consecutive ports from 8888.
	port, _ := strconv.Atoi(regexp.MustCompile(`http://localhost:(\d+)`).FindStringSubmatch(page)[1])
	resp, err := http.Get("http://" + nodes[port-8888].HTTP + "/modules/StreamModule")
	if err != nil {
		t.Fatal(err)
	}
	if resp.Body.Close(); resp.StatusCode != http.StatusOK {
		t.Error("the web UI responds with", resp.Status)
	}
}
