//go:build medium

package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// A cluster is where a history runs: a simulation, or workers.
type cluster interface {
	engine.Client
	// plan performs a dry run of an update.
	plan(m *engine.Module, del []string) (*engine.Readings, error)
	// update deploys a version. refused is set if the dry run has refused it for a reason that it does not wait for.
	update(m *engine.Module, del []string, refused bool) error
	// operate performs a step that depends on the kind of cluster.
	operate(name string, rng *rand.Rand) error
	pass(millis int64)
	// calm suspends the random faults until the result is called.
	calm() (resume func())
	// eventually waits until f succeeds, and otherwise returns its last error.
	eventually(f func() error) error
}

// A setup holds the choices that apply to a whole history.
type setup struct {
	tasks, threads, replication int
	mirror                      bool
}

// A run is one execution of a history.
type run struct {
	model
	ctx     context.Context
	setup   setup
	cluster cluster
	// running is the deployed version, and module its code. draft receives the edits for the next update.
	running, draft *version
	module         *engine.Module
	// clients holds all versions that were deployed. Their clients may still exist.
	clients []*version
	pending []pendingAppend
	// ignored holds the warnings of the accepted updates.
	ignored []string
	*coverage
	log []string
}

type pendingAppend struct {
	engine.Pending
	id     int
	client *version
}

// errStopped ends a history whose module has rightly refused to run on outdated data, or whose user has confirmed
// damage.
var errStopped = errors.New("the model no longer describes the data")

// execute runs a history, and returns the first violation.
func execute(h history, c *coverage) (r *run, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*suite.Patience)
	defer cancel()
	rng := rand.New(rand.NewPCG(h.seed, 1))
	r = &run{ctx: ctx, model: model{floors: map[lookup]int{}}, setup: h.setup(), coverage: c}
	first := firstVersion(rng)
	module, err := first.load()
	r.deployed(first, module)
	if err != nil {
		return r, err
	}
	if h.workers {
		err = startWorkers(r)
	} else {
		err = startSimulation(r, h.seed)
	}
	if r.cluster != nil {
		defer func() { err = errors.Join(err, r.cluster.Close()) }()
	}
	if err != nil {
		return r, err
	}
	for _, s := range slices.Concat([]step{{"append", h.seed}, {"check", 0}}, h.steps, []step{{"check", 0}}) {
		r.logf("%v", s)
		if err := r.perform(s); errors.Is(err, errStopped) {
			break
		} else if err != nil && r.ignored != nil {
			return r, fmt.Errorf("%v, after the warnings %q: %w", s, r.ignored, err)
		} else if err != nil {
			return r, fmt.Errorf("%v: %w", s, err)
		}
	}
	return r, nil
}

func (r *run) logf(format string, args ...any) { r.log = append(r.log, fmt.Sprintf(format, args...)) }

func (r *run) deployed(v *version, m *engine.Module) {
	r.running, r.draft, r.module, r.clients = v, v.next(), m, append(r.clients, v)
}

func (r *run) launch() engine.Launch {
	return engine.Launch{Tasks: r.setup.tasks, Threads: r.setup.threads}
}

func (r *run) perform(s step) error {
	rng := rand.New(rand.NewPCG(s.seed, 2))
	if e, ok := edits[s.name]; ok {
		e.apply(r.draft, rng)
		r.draft.keepValues(r.running)
		r.draft.risky = r.draft.risky || e.ingredient != refactorings
		r.edited = append(r.edited, e.ingredient)
		return nil
	}
	switch s.name {
	case "append":
		r.append(r.running, rng, 1+rng.IntN(3*names/2))
	case "old-client":
		if old := pick(rng, r.clients...); r.running.accepts(old) {
			r.append(old, rng, names/2)
		}
	case "pass":
		r.cluster.pass(rng.Int64N(pick[int64](rng, 5, 30, 150)))
	case "read":
		return r.read(pick(rng, r.running.Indexes...), rng.Perm(names)[:6])
	case "check":
		defer r.endEpisode()
		return r.check()
	case "update":
		return r.update(rng)
	case "force":
		return r.force(rng)
	default:
		return r.cluster.operate(s.name, rng)
	}
	return nil
}

// append sends new orders without waiting for them.
func (r *run) append(client *version, rng *rand.Rand, count int) {
	for range count {
		id := len(r.orders)
		o := order{user: rng.IntN(names), city: rng.IntN(names), cents: pick(rng, 1, 1, -1) * (1 + rng.IntN(9)), sent: 1}
		r.orders = append(r.orders, o)
		if p, err := r.cluster.Append("Shop", "*in", r.record(client, id), task.FullAck); err == nil {
			r.pending = append(r.pending, pendingAppend{p, id, client})
		} else {
			r.logf("  order %d: %v", id, err)
		}
	}
	for _, x := range r.running.Indexes {
		r.note(map[bool]string{false: streams, true: microbatches}[x.Microbatch])
	}
	if r.setup.mirror {
		r.note(mirrors)
	}
}

// awaitAppends waits for the answers to the appends of some clients, and collects the others that have arrived.
func (r *run) awaitAppends(of func(client *version) bool) (err error) {
	canceled, cancel := context.WithCancel(r.ctx)
	cancel()
	r.pending = slices.DeleteFunc(r.pending, func(p pendingAppend) bool {
		ctx := canceled
		if of(p.client) {
			ctx = r.ctx
		}
		_, answer := p.Wait(ctx)
		switch {
		case answer == nil:
			r.orders[p.id].stored++
			r.counts["acknowledged appends"]++
		case errors.Is(answer, context.Canceled) && ctx == canceled:
			return false
		case r.ctx.Err() != nil:
			err = fmt.Errorf("the append of order %d got no answer", p.id)
		case errors.Is(answer, task.ErrNotStored):
			r.orders[p.id].sent--
		default:
			r.logf("  order %d: %v", p.id, answer)
		}
		return true
	})
	return err
}

// collect notes the answers that have arrived.
func (r *run) collect() error { return r.awaitAppends(func(*version) bool { return false }) }

// interrupt notes a step that makes the client resend its unanswered appends.
func (r *run) interrupt(retries bool) error {
	err := r.collect()
	if retries && len(r.pending) > 0 {
		r.note(retriedAppends)
	}
	return err
}

// read queries an index while work is in flight. A fault may keep a query from answering.
func (r *run) read(x index, keys []int) error {
	if err := r.collect(); err != nil {
		return err
	}
	for _, key := range keys {
		result, err := r.query(x, key)
		var failure *task.Failure
		if simtest.Unsure(err) || errors.As(err, &failure) && failure.At == "" {
			continue
		}
		if err == nil {
			r.counts["reads"]++
			err = r.observe(x, key, result)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// maxRemedies is how many refusals of one version the user responds to.
const maxRemedies = 4

// update deploys the draft. The user ignores all warnings, except in the few updates that have RefuseWarnings. If the
// update is refused, the user applies a remedy that the message offers, and otherwise abandons the draft.
func (r *run) update(rng *rand.Rand) error {
	defer func() { r.draft, r.edited = r.running.next(), nil }()
	refuseWarnings := rng.IntN(8) == 0
	for range maxRemedies {
		m, plan, err := r.dryRun(refuseWarnings)
		if plan == nil {
			return err
		}
		if done, err := r.deploy(r.draft, m, plan); done || err != nil {
			return err
		}
		objections := verdictOf(plan).objections(m)
		if len(objections) == 0 || !r.respond(pick(rng, objections...), rng) {
			break
		}
	}
	return nil
}

// dryRun loads and checks the draft. The plan is nil after a violation, and if the draft rightly does not compile.
func (r *run) dryRun(refuseWarnings bool) (m *engine.Module, plan *engine.Readings, err error) {
	v := r.draft
	if m, err = v.load(); err == nil {
		m.RefuseWarnings = refuseWarnings
		plan, err = r.cluster.plan(m, v.deleted(r.running))
	}
	switch {
	case err != nil && !v.refusedBy(err):
		return nil, nil, r.failed(v, fmt.Errorf("a safe update was refused: %w", err))
	case plan == nil:
		return nil, nil, nil
	}
	objections := verdictOf(plan).objections(m)
	if (err != nil) != (len(objections) > 0) {
		return nil, nil, r.failed(v, fmt.Errorf("the dry run lists the objections %v, but returned %v", objections, err))
	}
	for _, c := range objections {
		if c.Damage && v.PlacedBy == "" && strings.Contains(c.Detail, "HashPartition") {
			return nil, nil, r.failed(v, fmt.Errorf("a module that partitions by key was refused: %s", c.Detail))
		}
	}
	if err := r.checkReplacedMigrations(objections); err != nil {
		return nil, nil, r.failed(v, err)
	}
	return m, plan, nil
}

// checkReplacedMigrations expects the dry run to have objected to each replacement of a migration that is still
// running. Unlike that of Ledger, the data would not show an abandoned one.
func (r *run) checkReplacedMigrations(objections []engine.Change) error {
	replaced := slices.DeleteFunc(r.draft.replacedMigrations(r.running), func(object string) bool {
		return slices.ContainsFunc(objections, func(c engine.Change) bool { return c.Object == object })
	})
	if len(replaced) == 0 {
		return nil
	}
	defer r.cluster.calm()()
	all, _ := r.cluster.Migrations(r.ctx, "Shop") // a fault may keep the tasks from answering
	for _, m := range all {
		if m.Done < m.Tasks && slices.Contains(replaced, m.Object) {
			return fmt.Errorf("the dry run lets the update abandon the migration %+v", m)
		}
	}
	return nil
}

// force is like update, but the user confirms the damage, which ends the history. The module must then accept its own
// code without the confirmations, as it must after deploy --yes.
func (r *run) force(rng *rand.Rand) error {
	_, plan, err := r.dryRun(false)
	if err != nil {
		return err
	}
	if plan == nil || !every(verdictOf(plan).refusals, func(c engine.Change) bool { return c.Damage }) {
		return r.update(rng)
	}
	v := r.draft
	for _, c := range verdictOf(plan).refusals {
		v.Confirmed = append(v.Confirmed, confirmation.FindString(c.Detail))
	}
	m, plan, err := r.dryRun(false)
	if plan == nil {
		return err
	}
	if refusals := verdictOf(plan).refusals; refusals != nil {
		return r.failed(v, fmt.Errorf("the confirmations have not lifted %v", refusals))
	}
	if done, err := r.deploy(v, m, plan); !done { // records that were in flight can add a refusal
		r.draft, r.edited = r.running.next(), nil
		return err
	}
	r.counts[confirmedDamage]++
	for range 3 {
		r.append(r.running, rng, rng.IntN(names))
		r.cluster.pass(rng.Int64N(150))
		if err := r.perform(step{pick(rng, "relaunch", "update"), rng.Uint64()}); err != nil {
			return fmt.Errorf("after confirmed damage: %w", err)
		}
	}
	return errStopped
}

// refusedBy reports whether err is a valid reason not to run v.
func (v *version) refusedBy(err error) bool {
	var refusal *engine.UpdateError
	switch {
	case errors.Is(err, engine.ErrMigrationStopped): // the migrations of Shop do not fail
		return false
	case v.refusedForClash(err):
		return true
	case errors.As(err, &refusal):
		return v.risky || refusal.At == "missed migration" || every(reasons(err), isRefusedWarning)
	}
	return err != nil && v.hasClash()
}

// refusedForClash reports whether err names two fields of v that have one key. The function reasons omits that reason.
func (v *version) refusedForClash(err error) bool {
	return err != nil && v.hasClash() && strings.Contains(err.Error(), "have the same key")
}

// failed returns an error that includes the code of a version.
func (r *run) failed(v *version, err error) error {
	return fmt.Errorf("%w, in this version:\n%s", err, v.source())
}

// deploy attempts an update, and reports whether it was accepted.
func (r *run) deploy(v *version, m *engine.Module, plan *engine.Readings) (bool, error) {
	if err := r.awaitAppends(func(client *version) bool { return !v.accepts(client) }); err != nil {
		return false, err
	}
	verdict := verdictOf(plan)
	objections := verdict.objections(m)
	waits := every(objections, engine.Change.AbandonsMigration)
	err := r.cluster.update(m, v.deleted(r.running), len(objections) > 0 && !waits)
	switch {
	case every(reasons(err), abandonsMigration) && !v.refusedForClash(err):
		return false, r.failed(v, fmt.Errorf("the update did not wait: %w", err))
	case v.refusedBy(err):
		r.logf("  refused: %v", err)
		r.counts["refused updates"]++
		if slices.ContainsFunc(objections, func(c engine.Change) bool { return c.Damage }) {
			r.counts[refusedDamage]++
		}
		return false, nil
	case err != nil:
		return false, r.failed(v, err)
	case len(objections) > 0 && verdict.refusals == nil && !every(objections, restsOnLatestRecords):
		return false, r.failed(v, fmt.Errorf("RefuseWarnings has accepted %v", objections))
	case waits:
		r.counts[awaitedMigrations]++
	}
	m.RefuseWarnings = false // a restore launches the module again
	r.counts["accepted updates"]++
	for _, c := range verdict.warnings {
		r.counts[ignoredWarnings]++
		r.ignored = append(r.ignored, c.Object+" "+c.Detail)
	}
	r.note(r.edited...)
	for _, c := range plan.Changes {
		r.logf("  %s %s: %s", c.Action, c.Object, c.Detail)
		if c.Action == engine.ActionMigrate {
			r.note(map[bool]string{false: pstateMigrations, true: depotMigrations}[c.Object == "*in"])
		}
		if c.Action == engine.ActionMigrate && strings.HasPrefix(c.Detail, "resumes") {
			r.note(resumedMigrations)
		}
	}
	r.deployed(v, m)
	return true, nil
}

// respond applies one of the remedies in a message, and reports whether there was one.
func (r *run) respond(c engine.Change, rng *rand.Rand) bool {
	offered := r.draft.remedies(c, func() {
		defer r.cluster.calm()()
		// If the migrations are stuck, the update is refused again, and the next check finds the cause.
		_ = r.cluster.eventually(r.migrated)
	})
	if offered == nil {
		return false
	}
	chosen := pick(rng, offered...)
	r.logf("  remedy %q for %s %s", chosen.name, c.Object, c.Detail)
	chosen.apply()
	r.draft.risky = true
	r.counts["remedy "+chosen.name]++
	r.edited = append(r.edited, remedies)
	return true
}

// migrated returns an error unless all migrations have finished.
func (r *run) migrated() error {
	all, err := r.cluster.Migrations(r.ctx, "Shop")
	for _, m := range all {
		if m.Done < m.Tasks {
			return fmt.Errorf("the migration has not finished: %+v", m)
		}
	}
	return err
}

// A checkpoint is the state of the test at the time of a backup or a copy.
type checkpoint struct {
	mark
	version *version
	module  *engine.Module
}

func (r *run) checkpoint() (checkpoint, error) {
	err := r.collect()
	return checkpoint{r.mark(), r.running, r.module}, err
}

// restored returns the test to a checkpoint, including the module's code.
func (r *run) restored(at checkpoint) {
	r.returnTo(at.mark, false)
	r.deployed(at.version, at.module)
}
