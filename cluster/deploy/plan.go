package deploy

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/internal/redact"
)

// A Plan describes what an update would do.
type Plan struct {
	Module  string          `json:"module"`
	Refused bool            `json:"refused"`
	Changes []engine.Change `json:"changes"`

	confirmed *engine.Confirmations
}

func (p *Plan) add(changes ...engine.Change) {
	p.Changes = append(p.Changes, changes...)
}

func (p *Plan) note(action, object, detail string) {
	p.add(engine.Change{Action: action, Object: object, Detail: detail})
}

// refusal returns the reasons for which the update is refused, or nil.
func (p *Plan) refusal() error {
	var errs []error
	for _, c := range p.Changes {
		if c.Action == engine.ActionRefuse {
			errs = append(errs, fmt.Errorf("update %s: %s", p.Module, strings.TrimSpace(c.Object+" "+c.Detail)))
		}
	}
	return errors.Join(errs...)
}

// DryRun returns the plan that Update would follow. It adds what Update learns only by submitting the update: the
// backlogs that are lost, and the response of the conductors.
func (c *Cluster) DryRun(ctx context.Context, code *Code, toDelete []string) (*Plan, error) {
	u, err := c.prepareUpdate(ctx, code, toDelete, awaitedMigrations{}, true)
	if err != nil {
		return nil, err
	}
	c.completePlan(ctx, u)
	for i := range u.plan.Changes {
		if change := &u.plan.Changes[i]; u.waitsFor(*change) {
			change.Action, change.KeepsData = engine.ActionWarn, true
			change.Detail = "is being migrated, so the update would wait until that migration has finished"
		}
	}
	u.plan.Refused = u.plan.refusal() != nil
	engine.SortChanges(u.plan.Changes)
	return u.plan, nil
}

func (c *Cluster) completePlan(ctx context.Context, u *preparedUpdate) {
	p := u.plan
	for _, r := range sourceChanges(u.Readings, c.watchBacklog(ctx, u)()) {
		name, detail := "backlog", ""
		switch {
		case !r.Gone:
			name, detail = "existing records of "+r.Depot, "would skip any existing records in "+r.Depot
		case r.Depot != "":
			name, detail = "backlog of "+r.Depot, "would lose a subscription to "+r.Depot+", and skip its backlog"
		case r.Left == nil:
			detail = "would be removed with its backlog, whose size the workers did not report"
		case *r.Left > 0:
			detail = "would be removed with a backlog of " + plural.Count(int(*r.Left), "unprocessed record")
		default:
			continue
		}
		w := p.confirmed.OneTimeWarning("topology "+r.Topology, name, detail)
		// A PState that would miss records has its own refusal, unless the module cannot start, so that nobody knows its
		// backlog. A topology without PStates has only effects that the check cannot follow.
		pstates := u.pstatesOf(r)
		kept := slices.ContainsFunc(pstates, func(name string) bool { return !slices.Contains(u.toDelete, name) })
		down := cannotStart(u.state.Modules[u.name])
		w.KeepsData = !r.Gone || len(pstates) > 0 && !kept
		w.Unverified = r.Gone && r.Left == nil && !down
		p.add(w.DamagesIf(r.Left != nil && len(pstates) == 0 || down && kept))
	}
	if _, _, err := u.state.Apply(meta.Command{Revision: meta.Revision, Do: u.action}); err != nil {
		p.note(engine.ActionRefuse, "", err.Error())
	}
	for i := range p.Changes {
		switch change := &p.Changes[i]; {
		case c.RefuseWarnings && change.Action == engine.ActionWarn:
			change.Action = engine.ActionRefuse
			change.Detail += " (to accept all warnings, omit --refuse-warnings)"
		case c.RefuseWarnings || !change.Damage || change.Action != engine.ActionRefuse:
		case c.AcceptDamage:
			change.Action = engine.ActionWarn
		default:
			change.Detail += ", or pass --yes"
		}
	}
}

// pstatesOf returns the PStates of a topology that the update removes.
func (u *preparedUpdate) pstatesOf(r Reading) []string {
	for _, gone := range u.Readings.Gone {
		if r.Gone && gone.Topology == r.Topology {
			return gone.PStates
		}
	}
	return nil
}

// plan combines the engine's findings with those about the deployment. next is the deployment of the new version.
func (c *Cluster) plan(ctx context.Context, m *checkedModule, current *meta.Module, next meta.Deployment) *Plan {
	p, running := &Plan{Module: m.name, Changes: []engine.Change{}, confirmed: m.Readings.Confirmed}, current.Now()
	for _, key := range slices.Sorted(maps.Keys(next.Settings)) {
		if was, ok := running.Settings[key]; !ok || was != next.Settings[key] {
			p.note(engine.ActionChange, "setting "+key, "becomes "+next.Settings[key])
		}
	}
	for _, key := range slices.Sorted(maps.Keys(running.Settings)) {
		if _, ok := next.Settings[key]; !ok {
			p.note(engine.ActionDelete, "setting "+key, "")
		}
	}
	if running.Binary == nil && next.Binary != nil {
		p.note(engine.ActionChange, "module "+m.name, "is interpreted and becomes compiled")
	} else if running.Binary != nil && next.Binary == nil {
		p.note(engine.ActionChange, "module "+m.name, "is compiled and becomes interpreted")
	}
	unchanged := len(p.Changes) == 0 && c.runsCode(ctx, running, m)
	for _, change := range m.Readings.Changes {
		if slices.ContainsFunc(current.Options, func(o meta.Option) bool {
			return engine.OptionObject(o.Target, o.Name) == change.Object
		}) {
			change.Detail += ", but the value from set-option takes precedence"
		}
		if unchanged && change.Damage { // an earlier update has done it
			change.Action, change.Damage = engine.ActionWarn, false
		}
		if !change.Unverified || !unchanged || change.Action == engine.ActionSample {
			p.add(change)
		}
	}
	c.checkNodes(ctx, p, running.Nodes(), next, m.Secrets)
	return p
}

// runsCode reports whether an instance is known to run the same module, from the same source or binary, as m.
func (c *Cluster) runsCode(ctx context.Context, i *meta.Instance, m *checkedModule) bool {
	var args meta.Args
	if json.Unmarshal(i.Args, &args) != nil || args.Module != m.variable {
		return false
	}
	if i.Binary != nil {
		return m.binary != nil && *i.Binary == *m.binary
	}
	source, err := c.Node().Source(ctx, api.SourceQuery{Hash: i.Source})
	return err == nil && bytes.Equal(source, m.source)
}

// secretsTimeout limits the wait for a node that is asked about its secrets.
const secretsTimeout = 5 * time.Second

// checkNodes adds the reasons why the named nodes cannot run the new version.
func (c *Cluster) checkNodes(ctx context.Context, p *Plan, names []string, d meta.Deployment, secrets []string) {
	if d.Binary == nil && len(secrets) == 0 {
		return
	}
	nodes, err := c.Node().Nodes(ctx)
	if err != nil {
		p.add(p.confirmed.Unverified("module "+p.Module, "unchecked nodes",
			fmt.Sprintf("was not checked against its nodes and their secrets: %v", err)))
		return
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		n := api.Node{State: api.NodeMissing}
		if at := slices.IndexFunc(nodes, func(n api.Node) bool { return n.Name == name }); at >= 0 {
			n = nodes[at]
		}
		if reason := n.Unfit(d); n.State == api.NodeMissing && d.Binary != nil {
			p.note(engine.ActionRefuse, "node "+name, api.NotJoined)
		} else if reason != "" {
			p.note(engine.ActionRefuse, "node "+name, reason)
		}
		missing, err := c.missingSecrets(ctx, n, secrets)
		for _, secret := range secrets {
			if err != nil {
				p.add(p.confirmed.Unverified("secret "+secret, "unchecked node "+name,
					fmt.Sprintf("was not checked on node %s: %v", name, err)))
			} else if slices.Contains(missing, secret) {
				p.note(engine.ActionRefuse, "secret "+secret, fmt.Sprintf("is not set on node %s: restart the node with the "+
					"environment variable %s", name, redact.Prefix+secret))
			}
		}
	}
}

func (c *Cluster) missingSecrets(ctx context.Context, n api.Node, secrets []string) ([]string, error) {
	if len(secrets) == 0 {
		return nil, nil
	} else if n.State != api.NodeAlive {
		return nil, fmt.Errorf("its state is %q", n.State)
	}
	node, err := c.Node().Peer(n.Address)
	if err != nil {
		return nil, err
	}
	defer node.Close()
	ctx, cancel := context.WithTimeout(ctx, secretsTimeout)
	defer cancel()
	return node.MissingSecrets(ctx, secrets)
}
