//go:build unix

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/internal/released"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestReleasedFinale checks that a workshop folder of v0.12.0 leads to the brief that core has gained, remembers its
// finished finale, and still has the learner's app on its cluster. internal/released/testdata/twelfth/write/workshop.sh
// describes the folder.
func TestReleasedFinale(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	d := &deployer{learner: newLearner(t)}
	if err := released.Unpack(releasedData+"twelfth/workshop.tar.gz", filepath.Dir(d.dir)); err != nil {
		t.Fatal(err)
	}
	d.adoptCluster()
	const (
		open    = "open conclusion\nnext\n"
		outcome = `node\d led "Trip" until you killed it.*took over.*1 list and 1 item`
	)
	d.expect("Finale: done", "progress")
	d.typePlain("next\nnext\nnext\nnext\nnext\nnext\nskip\n",
		`open lesson deploy-review.*Conclusion.*open lesson from-an-empty-file.*Fishing contest.*Skipped`)
	d.typePlain(open, `You have passed 3 of.*`+outcome)

	d.expect("node3 ", "cluster", "up")
	const list = "018f0000-0000-7000-8000-000000000001"
	d.expect("", "append", "TodoAppModule", "*listDepot", "AddTodo{"+list+`, NewUUID(), "tickets"}`)
	d.expect(`["passport" "tickets"]`, "select", "TodoAppModule", "$$lists",
		"Key("+list+`, "items"), Subselect(All, Key("content"))`)
	// The finale offers no second kill.
	d.typePlain("open finale\nnext\nnext\n", `have caught up.*You have passed 3 of.*`+outcome)
}

// adoptCluster changes the directory and the ports in an unpacked folder's cluster.json, because a local cluster works
// only in the directory that this file names.
func (l *learner) adoptCluster() {
	l.Helper()
	c, err := local.At(l.dir)
	if err != nil {
		l.Fatal(err)
	}
	dir := filepath.Join(c.Folder(), ".cluster")
	file := filepath.Join(dir, "cluster.json")
	var fields map[string]any
	b, err := os.ReadFile(file)
	if err := errors.Join(err, json.Unmarshal(b, &fields)); err != nil {
		l.Fatal(err)
	}
	fields["dir"] = dir
	port := l.firstPort
	for _, node := range fields["nodes"].([]any) {
		for _, address := range []string{"bind", "rpc", "http"} {
			node.(map[string]any)[address] = fmt.Sprint("127.0.0.1:", port)
			port++
		}
	}
	b, err = json.Marshal(fields)
	if err := errors.Join(err, os.WriteFile(file, b, 0o644)); err != nil {
		l.Fatal(err)
	}
}
