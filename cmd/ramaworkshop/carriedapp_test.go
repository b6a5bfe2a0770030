//go:build unix

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/apptest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestCarriedAppsOnCluster takes other apps through the cluster exercises that use the to-do app.
func TestCarriedAppsOnCluster(t *testing.T) {
	suite.OnlyLong(t)
	for _, app := range apptest.All(t) {
		for _, withAnalytics := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s,analytics=%t", app.Name, withAnalytics), func(t *testing.T) {
				d, _ := newDeployer(t, "")
				d.deployApp(app, withAnalytics)
			})
		}
	}
}

// solve edits the file of an exercise, runs its commands, and waits for a pass.
func (d *deployer) solve(e *exercises.Exercise) []byte {
	text, err := d.folder.Read(e)
	if err != nil {
		d.Fatal(err)
	}
	edits := map[string]func(string) string{
		"analytics": apptest.SolveAnalytics, "first-update": apptest.SolveFirstUpdate, "places": apptest.SolvePlaces,
	}
	if edit := edits[e.ID]; edit != nil {
		text = []byte(edit(string(text)))
	} else if e.App() != exercises.EditsApp {
		text = e.Solution
	}
	d.runCommands(e, text, e.Commands)
	d.awaitOutput(e, text, "ramaworkshop check --no-cost "+e.ID, e.ID+": passed")
	return text
}

// awaitOutput repeats a command, because replicas may still be recovering.
func (d *deployer) awaitOutput(e *exercises.Exercise, text []byte, command, want string) {
	for end := time.Now().Add(suite.Patience); !strings.Contains(d.runCommands(e, text, command), want); {
		if time.Now().After(end) {
			d.Fatalf("after %s, %q does not print %q", e.ID, command, want)
		}
		time.Sleep(time.Second)
	}
}

func (d *deployer) deployApp(app apptest.App, withAnalytics bool) {
	finished := d.folder.Catalog.Find("remove-list")
	for _, file := range app.Files() {
		if err := os.WriteFile(filepath.Join(filepath.Dir(d.folder.File(finished)), file.Name), file.Text, 0o644); err != nil {
			d.Fatal(err)
		}
	}
	if d.solve(finished); withAnalytics {
		d.solve(d.folder.Catalog.Find("analytics"))
	}
	d.solve(d.folder.Catalog.Find("three-nodes"))
	const id, send = "01941f29-7c00-7000-8000-000000007115", "ramaworkshop append TodoAppModule '*listDepot' "
	updated := false
	for _, e := range d.folder.Catalog.Exercises {
		if e.Commands == "" || e.App() == "" {
			continue
		}
		text := d.solve(e)
		expect := func(commands, want string) { d.awaitOutput(e, text, strings.ReplaceAll(commands, "ID", id), want) }
		if updated = updated || e.ID == "first-update"; !updated || e.ID == "partition-a-node" {
			continue
		}
		expect(send+`'CreateList{ID, "dave", "Mine"}' && `+send+`'AddTodo{ID, ID, "two words"}' && echo sent`, "sent\n")
		const item = `ramaworkshop select TodoAppModule '$$lists' 'Key(ID, "items"), All'`
		if strings.Contains(string(app.Main), "SetDue") {
			expect(send+`'SetDue{ID, ID, "`+e.ID+`"}' && `+item, `due: "`+e.ID)
		} else {
			expect(item, "words: 2")
		}
		if withAnalytics {
			expect(send+`'MoveTodo{ID, ID, 0}' && ramaworkshop select TodoAppModule '$$telemetry' "Key($(($(date +%s) / 60)))"`,
				`"MoveTodo":`)
		}
	}
}
