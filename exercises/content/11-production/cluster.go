//go:build exercise

package main

import (
	"context"
	"fmt"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// app is the name of the module that the learner runs with replication in this chapter.
const app = "TodoAppModule"

// These are shell commands that the grader's messages suggest to the learner. Long commands are wrapped to fit on the
// screen.
const (
	launch = `
  ramaworkshop deploy --action launch --source 06-todo-app/remove-list \
    --tasks 4 --threads 2 --workers 2 --replication-factor 3`
	replicate = `
  ramaworkshop scale --module TodoAppModule --replication-factor 3`
	status = `
  ramaworkshop status TodoAppModule`
	signUp = `
  ramaworkshop append TodoAppModule '*userDepot' \
    'CreateUser{RegistrationID: NewUUID(),
      Username: "alice", Name: "Alice"}'`
)

// readLimit is how long the grader waits for a read.
const readLimit = 3 * time.Second

// production is the learner's cluster.
type production struct {
	t *grade.T
	*grade.Deployed
}

func inspect(t *grade.T) production { return production{t, t.Deployed()} }

// check runs f as a named check, and reports whether the check passed. To fail the check, f returns a finding's code
// and message. To pass, f returns empty strings.
func (p production) check(name string, f func() (code, why string)) bool {
	code, why := f()
	p.t.Check(name, func(k *grade.C) {
		if code != "" {
			k.Fail(code, "%s", why)
		}
	})
	return code == ""
}

// The replicated method checks that the app is running with at least three replicas of each worker.
func (p production) replicated() bool {
	return p.check("the app has at least three replicas", func() (code, why string) {
		m := p.Module(app)
		factor, _ := p.Replicas(app)
		switch {
		case len(p.Nodes) < 3:
			return "too-few-nodes", fmt.Sprintf("Three replicas need three nodes, but the cluster has %d. Run:\n  "+
				"ramaworkshop cluster up --nodes 3", len(p.Nodes))
		case m == nil && p.Elsewhere != "":
			return "commands-go-elsewhere", fmt.Sprintf("%s is not on the workshop folder's cluster. RAMAWORKSHOP_CLUSTER "+
				"sends commands to %s instead. Unset that variable, and launch the app:%s", app, p.Elsewhere, launch)
		case m == nil:
			return "no-module", "The cluster has no module named " + app + ". In your workshop folder, run:" + launch
		case m.State == "failed":
			return "launch-failed", fmt.Sprintf("%s failed to start: %s\nFix that, and repeat the command.", app, m.Reason)
		case m.State != "running":
			return "not-ready", fmt.Sprintf("%s is %s. Wait a moment, and then check again.", app, m.State)
		case factor < 3 && m.Reason != "":
			return "operation-failed", fmt.Sprintf("The app has replication factor %d, and its last operation failed: "+
				"%s\nFix that, and then run:%s", factor, m.Reason, replicate)
		case factor == 2:
			return "factor-two", "The app has replication factor 2. A majority of two replicas is two, so the app stops " +
				"when either node fails. Run:" + replicate
		case factor < 3:
			return "not-replicated", "The app has replication factor 1, so each task exists on only one node. This " +
				"command adds replicas and keeps the data:" + replicate
		}
		return "", ""
	})
}

// The absent function returns a finding code and an explanation if node n is stopped, paused or partitioned. Otherwise
// it returns empty strings.
func absent(n grade.Node) (code, why string) {
	switch {
	case !n.Runs:
		return "node-down", fmt.Sprintf("%s is not running. To start it, run:\n  ramaworkshop cluster start %[1]s", n.Name)
	case n.Paused:
		return "node-paused", fmt.Sprintf("%s is paused. Run:\n  ramaworkshop cluster resume %[1]s", n.Name)
	case n.Cut:
		return "node-partitioned", fmt.Sprintf("%s is partitioned. Run:\n  ramaworkshop cluster heal %[1]s", n.Name)
	}
	return "", ""
}

// The complete method checks that every worker of the module has all of its replicas running.
func (p production) complete(module string) bool {
	return p.check("every replica is running", func() (code, why string) {
		_, replicas := p.Replicas(module)
		for _, r := range replicas {
			for _, n := range p.Nodes {
				if code, why := absent(n); code != "" && n.Name == r.Node {
					return code, module + " is under-replicated. " + why
				}
			}
		}
		for _, r := range replicas {
			if !r.Ready {
				return "under-replicated", fmt.Sprintf("The replica of worker %d on %s is not ready yet. To see its "+
					"state, run:\n  ramaworkshop status %s", r.Worker, r.Node, module)
			}
		}
		return "", ""
	})
}

// read handles the error from reading a depot or PState. If err is not nil, it reports a finding and stops the grader.
func (p production) read(object string, err error) {
	if err != nil {
		p.t.Diagnose("unreadable", "The grader could not read %s: %v\nTo see the state of the workers, run:%s", object,
			err, status)
		p.t.NoError(object+" can be read", err)
	}
}

// aliceSince returns when alice signed up, or the zero time if she has no profile.
func (p production) aliceSince() time.Time {
	ctx, cancel := context.WithTimeout(p.t.Context(), readLimit)
	defer cancel()
	got, err := p.Cluster.PState(app, "$$profiles").SelectOne(ctx, Key("alice", "createdAtMillis"))
	p.read("$$profiles", err)
	if millis, ok := got.(int64); ok {
		return time.UnixMilli(millis)
	}
	name, err := p.Cluster.PState(app, "$$profiles").SelectOne(ctx, Key("alice", "name"))
	p.read("$$profiles", err)
	if name != nil { // a profile that EditProfileField has repaired has no creation time
		return time.UnixMilli(0)
	}
	return time.Time{}
}

// keptAlice checks that alice's profile was created before an incident, and still exists. The arguments give the
// incident's name for messages, such as "the loss of the disk", and its time.
func (p production) keptAlice(event string, at time.Time) bool {
	since := p.aliceSince()
	return p.check("alice's profile has survived "+event, func() (code, why string) {
		switch {
		case since.IsZero():
			return "no-alice", "alice has no profile, so nothing shows that data has survived " + event + ". Sign her " +
				"up, and then repeat the exercise:" + signUp
		case since.After(at):
			return "alice-too-late", "alice signed up after " + event + ", so her profile does not show that data has " +
				"survived. Now that she has a profile, repeat the exercise."
		}
		return "", ""
	})
}
