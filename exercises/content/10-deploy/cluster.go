//go:build exercise

package main

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// app is the module that this chapter deploys.
const app = "TodoAppModule"

// These are shell commands that the grader's messages suggest to the learner. Long commands are wrapped to fit on the
// screen.
const (
	launch = `
  ramaworkshop deploy --action launch --source 06-todo-app/remove-list \
    --tasks 4 --threads 2 --workers 2`
	up = `
  ramaworkshop cluster up`
	destroy = `
  ramaworkshop destroy TodoAppModule`
)

// signUp returns the command that registers a user.
func signUp(name string) string {
	return fmt.Sprintf(`
  ramaworkshop append TodoAppModule '*userDepot' \
    'CreateUser{RegistrationID: NewUUID(),
      Username: %q, Name: %q}'`, name, strings.ToUpper(name[:1])+name[1:])
}

// The deployed type is the learner's cluster with the app on it.
type deployed struct {
	t *grade.T
	*grade.Deployed
	app *grade.DeployedModule
}

// look inspects the cluster and checks that the app is deployed. If ok is false, the caller should skip its checks.
func look(t *grade.T) (d deployed, ok bool) {
	d = deployed{t: t, Deployed: t.Deployed()}
	d.app = d.Module(app)
	t.Check("the app is deployed", func(k *grade.C) {
		switch {
		case d.app == nil && d.Elsewhere != "":
			k.Fail("commands-go-elsewhere", "%s is not on the workshop folder's cluster. Your commands may have gone to a "+
				"different cluster, because RAMAWORKSHOP_CLUSTER is set to %s. That variable overrides the folder's cluster. In "+
				"the shell where you run commands, unset the variable and launch the app again:\n  unset "+
				"RAMAWORKSHOP_CLUSTER%s", app, d.Elsewhere, launch)
		case d.app == nil && len(d.Modules) == 0:
			k.Fail("no-module", "Your cluster is running but has no modules yet. Launch the to-do app, as the exercise "+
				"launch-the-app describes.")
		case d.app == nil:
			k.Fail("other-module", "Your cluster has a module named %s, but none named %s. A module gets its name from its "+
				"source code, as in Module(%q, ...). This exercise needs the module from the chapter on the to-do app:%s",
				d.Modules[0].Name, app, app, launch)
		case d.app.State == "failed":
			k.Fail("launch-failed", "The launch of %s failed: %s%s", app, d.app.Reason, d.again(launch))
		case d.app.State != "running":
			k.Fail("not-ready", "Module %s is not running (its state is %s). Wait a moment, and then check "+
				"again.", app, d.app.State)
		default:
			ok = true
		}
	})
	return d, ok
}

// The away method returns the first worker that is not running, or nil.
func (d deployed) away() *grade.Worker {
	for i := range d.app.Workers {
		if d.app.Workers[i].State != "running" {
			return &d.app.Workers[i]
		}
	}
	return nil
}

// The answers constant is the timeout for the grader's reads. Without a timeout, a read from a task on a dead node
// would wait forever.
const answers = 2 * time.Second

// The method "one" selects a single value from a PState of the app. On a timeout, it reports a failed check and stops
// the grader.
func (d deployed) one(pstate string, path ...Nav) any {
	ctx, cancel := context.WithTimeout(d.t.Context(), answers)
	defer cancel()
	got, err := d.Cluster.PState(app, pstate).SelectOne(ctx, path...)
	d.read(pstate, err)
	return got
}

// all returns every value that path selects in one of the app's PStates.
func (d deployed) all(pstate string, path ...Nav) []any {
	ctx, cancel := context.WithTimeout(d.t.Context(), answers)
	defer cancel()
	got, err := d.Cluster.PState(app, pstate).Select(ctx, path...)
	d.read(pstate, err)
	return got
}

func (d deployed) read(pstate string, err error) {
	if w := d.away(); err != nil && w != nil {
		d.t.Diagnose("worker-away", "Part of %s is unavailable because its worker on %s is not running. Restart the "+
			"stopped nodes; they keep their data:%s", pstate, w.Node, up)
	}
	if err != nil {
		d.t.NoError(pstate+" can be read", err)
	}
}

// records returns the records of a depot, in no particular order.
func (d deployed) records(depot string) []any {
	ctx, cancel := context.WithTimeout(d.t.Context(), answers)
	defer cancel()
	var out []any
	for p := range d.app.Tasks {
		info, err := d.Cluster.Depot(app, depot).PartitionInfo(ctx, p)
		d.read(depot, err)
		some, err := d.Cluster.Depot(app, depot).Read(ctx, p, max(info.Start, info.End-100), info.End)
		d.read(depot, err)
		out = append(out, some...)
	}
	return out
}

// The again method returns advice that asks the learner to run a failed command again. If a node is unavailable, the
// advice first explains how to bring that node back.
func (d deployed) again(command string) string {
	for _, n := range d.Nodes {
		if _, why := absent(n); why != "" {
			return fmt.Sprintf("\n%s\nThen run this command again:%s", why, command)
		}
	}
	return "\nAll nodes are now up. Fix the problem reported above, and then run this command again:" + command
}

// isA reports whether a record has the named type.
func isA(record any, name string) bool { return strings.HasPrefix(fmt.Sprint(Value(record)), name+"{") }

// quoted formats a value for a finding, quoting strings.
func quoted(v any) string {
	if text, ok := v.(string); ok {
		return fmt.Sprintf("%q", text)
	}
	return fmt.Sprint(Value(v))
}

// noUser fails the check with an explanation of why the user has no profile, or no name in it.
func (d deployed) noUser(k *grade.C, name string) {
	command := signUp(name)
	if d.one("$$profiles", Key(name), View(ops.IsNil)) == false {
		k.Fail("nameless-profile", "%s has a profile without a name. Sign up now:%s\nIf your CreateUser handler "+
			"refuses because the profile exists, set the name:\n"+
			"  ramaworkshop append TodoAppModule '*userDepot' \\\n"+
			"    'EditProfileField{Username: %[1]q, Field: \"name\", Value: %[3]q}'\n"+
			"If that has no effect either, delete the app with its data, and start over:%s%s",
			name, command, strings.ToUpper(name[:1])+name[1:], destroy, launch)
		return
	}
	users, lists := d.records("*userDepot"), d.records("*listDepot")
	for _, r := range append(users, lists...) {
		_, isMap := r.(map[any]any)
		if who := cmp.Or(grade.Field(r, "username"), grade.Field(r, "Username")); isMap && (who == nil || who == name) {
			k.Fail("a-map", "One of the app's depots contains the record %v, which is a map. A record written in JSON becomes "+
				"a map, because JSON has no struct types. The app ignores any record that is not one of its own struct types. "+
				"Write the record as a Go struct literal:%s", Value(r), command)
			return
		}
	}
	for _, r := range lists {
		if isA(r, "CreateUser") {
			k.Fail("other-depot", "*listDepot contains the record %v, but that depot handles only list commands. Append user "+
				"commands to *userDepot:%s", Value(r), command)
			return
		}
	}
	var about any // any command for this user other than CreateUser
	for _, r := range users {
		who, _ := grade.Field(r, "username").(string)
		switch {
		case !isA(r, "CreateUser"):
			if who == name {
				about = r
			}
		case who == name:
			k.Fail("not-handled", "%s has signed up but has no profile. To see whether the record is pending or failing, "+
				"run:\n  ramaworkshop status TodoAppModule", name)
			return
		case strings.EqualFold(strings.TrimSpace(who), name):
			k.Fail("other-name", "A user signed up as %q, but the username must be exactly %q.", who, name)
			return
		}
	}
	if about != nil {
		k.Fail("not-signed-up", "The user %s has not signed up yet and has no profile, so the record %v in *userDepot had "+
			"no effect. Sign up the user with this command, and then append that record again:%s", name, Value(about), command)
		return
	}
	if len(users) == 0 {
		k.Fail("nothing-appended", "The app is running, but nothing has been appended to *userDepot yet. Sign up %s.", name)
		return
	}
	k.Fail("not-there", "%s has no profile yet. Run:%s", name, command)
}

// The absent function explains why n is not an active member of the cluster. It returns a finding code and a message
// for the learner. Both are "" if n is active.
func absent(n grade.Node) (code, why string) {
	switch {
	case !n.Runs:
		return "node-ended", fmt.Sprintf("%s is not running. Restart it; it keeps its data:\n  ramaworkshop cluster start "+
			"%s", n.Name, n.Name)
	case n.Paused:
		return "node-paused", fmt.Sprintf("%s is paused. To resume it, run:\n  ramaworkshop cluster resume "+
			"%s", n.Name, n.Name)
	case n.Cut:
		return "node-cut-off", fmt.Sprintf("%s is partitioned from the other nodes. To reconnect it, run:\n  ramaworkshop "+
			"cluster heal %s", n.Name, n.Name)
	case n.State != "alive":
		return "node-unseen", fmt.Sprintf("%s is running, but the other nodes still report it as %s. They need a few "+
			"seconds to detect the change.", n.Name, n.State)
	}
	return "", ""
}

func many(nodes int) string {
	if nodes == 1 {
		return "1 node"
	}
	return fmt.Sprint(nodes, " nodes")
}

// user is a registered user. place is nil if the user has no location.
type user struct {
	name  string
	place any
	since time.Time
}

func (d deployed) users() []user {
	var out []user
	for _, r := range d.records("*userDepot") {
		if name, ok := grade.Field(r, "username").(string); ok && isA(r, "CreateUser") {
			millis, _ := d.one("$$profiles", Key(name, "createdAtMillis")).(int64)
			out = append(out, user{name, d.one("$$profiles", Key(name, "location")), time.UnixMilli(millis)})
		}
	}
	return out
}

// The updated method reports whether the app has been updated since its launch. If the latest update failed, the second
// result is the reason.
func (d deployed) updated() (ok bool, failed string) {
	for _, o := range d.Log {
		if o.Module != d.app.Name {
			continue
		}
		switch {
		case o.What == "launch":
			ok, failed = false, ""
		case o.What == "update" && o.Failed != "":
			failed = o.Failed
		case o.What == "update" && o.Ended:
			ok, failed = true, ""
		}
	}
	return ok, failed
}

// The scaled method reports whether the app has been scaled since its launch.
func (d deployed) scaled() bool {
	scaled := false
	for _, o := range d.Log {
		if o.Module == app && (o.What == "launch" || o.What == "scale" && o.Ended && o.Failed == "") {
			scaled = o.What == "scale"
		}
	}
	return scaled
}

// keptAlice checks that alice's profile has survived an update.
func (d deployed) keptAlice() bool {
	name := d.one("$$profiles", Key("alice", "name"))
	d.t.Check("alice's profile still exists", func(k *grade.C) {
		if name != nil {
			return
		}
		signedUp := false
		for _, r := range d.records("*userDepot") {
			signedUp = signedUp || isA(r, "CreateUser") && grade.Field(r, "username") == "alice"
		}
		if ok, _ := d.updated(); ok && signedUp {
			k.Fail("profile-lost", "alice signed up, but her profile no longer has a name. A migration replaces each profile "+
				"with the value that your migration function returns. Any field that the function omits is lost. Fix your file, "+
				"update the app, and then sign her up again:%s", signUp("alice"))
			return
		}
		destroyed := false
		for _, o := range d.Log {
			destroyed = destroyed || o.Module == app && o.What == "destroy"
		}
		if destroyed {
			k.Fail("data-gone", "alice's profile no longer exists. Destroying a module deletes all of its data, whereas an "+
				"update keeps the data. Start over:%s%s%s", destroy, launch, signUp("alice"))
			return
		}
		d.noUser(k, "alice")
	})
	return name != nil
}

// runsFile checks that the cluster runs the source code in the given exercise directory.
func (d deployed) runsFile(dir string) bool {
	same, err := d.RunsSource(d.app.Name, dir)
	d.t.Check("the cluster runs the code in "+dir, func(k *grade.C) {
		if k.NoError(err); !same {
			k.Fail("deploy-again", "The module %s on the cluster differs from the one in %s. Saving a file does not change "+
				"a running module. Deploy again:\n  ramaworkshop deploy --action update --source %[2]s", d.app.Name, dir)
		}
	})
	return same
}
