//go:build exercise

package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const launchOwn = `
  ramaworkshop deploy --action launch --source 10-deploy/own-module \
    --tasks 4 --threads 2 --workers 2`

func Grade(t *grade.T) {
	d := deployed{t: t, Deployed: t.Deployed()}
	d.app = d.furthest()
	ok := false
	t.Check("your module is running on more than one node", func(k *grade.C) {
		switch {
		case d.app == nil && d.Elsewhere != "":
			k.Fail("commands-go-elsewhere", "Your commands may have gone to a different cluster, because RAMAWORKSHOP_CLUSTER "+
				"is set to %s. That variable overrides the workshop folder's cluster. In the shell where you run commands, "+
				"unset the variable and launch your module again:\n  unset RAMAWORKSHOP_CLUSTER%s",
				d.Elsewhere, launchOwn)
		case d.Module(app) == nil:
			k.Fail("app-gone", "The to-do app is not on your cluster, and your module must run alongside it. Launch the "+
				"app:%s", launch)
		case d.app == nil:
			k.Fail("no-own-module", "Your cluster has no modules other than those from the earlier exercises. Write your own "+
				"module, and launch it:%s", launchOwn)
		case d.app.State == "failed":
			k.Fail("launch-failed", "The launch of %s failed: %s%s", d.app.Name, d.app.Reason, d.again(launchOwn))
		case d.app.State != "running":
			k.Fail("not-ready", "Module %s is not running (its state is %s). Wait a moment, and then check "+
				"again.", d.app.Name, d.app.State)
		case d.away() != nil:
			k.Fail("worker-away", "A worker on %s is not running. To restart the stopped nodes, run:%s", d.away().Node, up)
		case len(d.app.Workers) < 2:
			k.Fail("one-worker", "%s has only one worker, so it runs on a single node. This command scales it out and keeps "+
				"all data:\n  ramaworkshop scale --module %s --workers 2", d.app.Name, d.app.Name)
		default:
			ok = true
		}
	})
	if !ok || !d.isUsed() {
		return
	}
	t.Check("your module has been updated", func(k *grade.C) {
		source, _ := t.SourceOf(d.app.Name)
		update := "\n  ramaworkshop deploy --action update --source " + cmp.Or(source, "10-deploy/own-module")
		switch done, failed := d.updated(); {
		case failed != "":
			k.Fail("update-failed", "The last update of %s failed, and the old version is still running: "+
				"%s%s", d.app.Name, failed, d.again(update))
		case !done:
			k.Fail("not-updated", "%s has data, but you have not deployed an update since you launched the module. Change "+
				"something in your file, and then deploy the update with this command, which keeps all "+
				"data:%s", d.app.Name, update)
		case !d.SourceChanged(d.app.Name):
			k.Fail("same-source", "You updated %s, but with the same source that it was launched with. Change the module, "+
				"for example by adding a PState. Save the file, and deploy it again:%s", d.app.Name, update)
		}
	})
}

// given lists the modules that were deployed in earlier exercises. None of them counts as the learner's own module.
var given = []string{app, "Monitoring", "Reads"}

// The furthest method returns the learner's own deployed module, or nil. If there are several, it picks the one that
// has progressed furthest in the exercise. In a tie, it picks the one that was launched last.
func (d deployed) furthest() (m *grade.DeployedModule) {
	var most int
	for i := range d.Modules {
		d.app = &d.Modules[i]
		if slices.Contains(given, d.app.Name) {
			continue
		}
		far := 0
		for _, done := range []bool{d.app.State == "running", len(d.app.Workers) >= 2, d.isUpdated()} {
			far *= 2
			if done {
				far++
			}
		}
		far = far*1_000_000 + d.launched()
		if m == nil || far > most {
			m, most = d.app, far
		}
	}
	return m
}

func (d deployed) isUpdated() bool {
	ok, failed := d.updated()
	return ok && failed == "" && d.SourceChanged(d.app.Name)
}

// The launched method returns the index in d.Log of the module's latest launch.
func (d deployed) launched() (at int) {
	for i, o := range d.Log {
		if o.Module == d.app.Name && o.What == "launch" {
			at = i
		}
	}
	return at
}

// toAppend returns a hint that tells the learner to append a record to one of the depots. The hint includes a shell
// command with an example record, which is derived from the module's source code if possible.
func (d deployed) toAppend(depots []string) string {
	depot, record, say := first(depots), "", "Append a record"
	if _, text := d.t.SourceOf(d.app.Name); text != "" {
		for _, name := range depots {
			if record = grade.RecordFor(text, name); record != "" {
				depot = name
				break
			}
		}
	}
	switch record {
	case "":
		say += " of the type that the source expects, such as a string"
		record = `"alice"`
	case "...": // the source binds the whole record to one variable
		say += ", for example"
		record = `"alice"`
	default:
		say += ", replacing the dots with your own values"
	}
	return fmt.Sprintf("%s:\n  ramaworkshop append %s '%s' \\\n    '%s'", say, d.app.Name, depot, record)
}

// isUsed checks that the learner's module has received a record and stored data in a PState.
func (d deployed) isUsed() (ok bool) {
	depots, pstates, err := d.Objects(d.app.Name)
	d.t.NoError("your module responds", err)
	records := int64(0)
	for _, depot := range depots {
		for p := range d.app.Tasks {
			ctx, cancel := context.WithTimeout(d.t.Context(), answers)
			info, err := d.Cluster.Depot(d.app.Name, depot).PartitionInfo(ctx, p)
			cancel()
			if err != nil {
				// An error is expected for a global depot, which has only partition 0.
				break
			}
			records += info.End
		}
	}
	kept := false
	for _, pstate := range pstates {
		for _, key := range HashingKeys("", d.app.Tasks) {
			ctx, cancel := context.WithTimeout(d.t.Context(), answers)
			got, err := d.Cluster.PState(d.app.Name, pstate).PKey(key).Select(ctx, Stay)
			cancel()
			kept = kept || err == nil && len(got) > 0 && !isEmpty(got[0])
		}
	}
	d.t.Check("your module has stored data", func(k *grade.C) {
		switch {
		case records == 0 && !kept:
			k.Fail("nothing-appended", "%s is running, but nothing has been appended yet. Its depots are %v. "+
				"%s", d.app.Name, depots,
				d.toAppend(depots))
		case !kept:
			k.Fail("nothing-kept", "Module %s has records in its depots, but its PStates %v are all empty. Check that a "+
				"topology reads these records and writes to a PState. To see whether processing fails, run:\n  ramaworkshop "+
				"status %s", d.app.Name, pstates, d.app.Name)
		default:
			ok = true
		}
	})
	return ok
}

func first(names []string) string {
	if len(names) == 0 {
		return "*depot"
	}
	return names[0]
}

// isEmpty reports whether a partition's value is nil, zero or an empty collection.
func isEmpty(v any) bool {
	text := fmt.Sprint(Value(v))
	return v == nil || text == "{}" || text == "[]" || text == "#{}" || text == "0"
}
