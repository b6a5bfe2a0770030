package status

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// Verdict is the result of verifying one copy of a worker's data.
type Verdict string

// The verdicts.
const (
	Intact Verdict = "intact"
	// Corrupt means that the copy has a damaged file.
	Corrupt Verdict = "damaged"
	// Diverged means that this copy differs from a majority of the replicas. Different means that the replicas
	// disagree, and that no majority has the same data.
	Diverged  Verdict = "diverged"
	Different Verdict = "different"
	// Unverified means that the copy's files could not be checked, or that its data could not be compared.
	Unverified Verdict = "not verified"
)

// Verification is the result of Verify.
type Verification struct {
	Module string         `json:"module"`
	Factor int            `json:"replication_factor"`
	Copies []VerifiedCopy `json:"copies"`
}

// VerifiedCopy is the result of verifying one copy of a worker's data. Each replica is a copy, and an unreplicated
// worker has a single copy.
type VerifiedCopy struct {
	Worker  int     `json:"worker"`
	Replica uint64  `json:"replica,omitempty"`
	Node    string  `json:"node"`
	Verdict Verdict `json:"result"`
	// Bytes is the size of the files that were read.
	Bytes  int64  `json:"bytes"`
	Reason string `json:"reason,omitempty"`
	// Joining is set for a replacement replica that does not vote yet.
	Joining bool `json:"joining,omitempty"`

	state meta.WorkerState
}

// Verify checks every copy of a module's data for damaged files, and compares the replicas. To limit the disk load, it
// checks one worker at a time.
func Verify(ctx context.Context, c *client.Opened, name string) (Verification, error) {
	v := Verification{Module: name}
	i, err := runningInstance(ctx, c, name)
	if err != nil {
		return v, err
	}
	v.Factor = max(i.Replication, 1)
	for n := range i.Workers {
		group := i.Processes(n)
		copies := make([]VerifiedCopy, len(group))
		var wg sync.WaitGroup
		for at, r := range group {
			wg.Go(func() { copies[at] = verifyFiles(ctx, c, name, i, n, r) })
		}
		// Compare the replicas only if none is damaged. A damaged replica is about to be replaced, and the group's
		// leader may be changing.
		if wg.Wait(); i.Replicated() && !slices.ContainsFunc(copies, hasVerdict(Corrupt)) {
			applyComparison(copies, compareReplicas(ctx, c, name, n))
		}
		v.Copies = append(v.Copies, copies...)
	}
	return v, ctx.Err()
}

func hasVerdict(v Verdict) func(VerifiedCopy) bool {
	return func(c VerifiedCopy) bool { return c.Verdict == v }
}

// runningInstance returns a module's current instance. It fails if an operation on the module is in progress.
func runningInstance(ctx context.Context, c *client.Opened, name string) (*meta.Instance, error) {
	seen, err := c.Node().Newer(ctx, api.StateQuery{})
	if err != nil {
		return nil, err
	}
	m, err := seen.State.Module(name)
	if err != nil {
		return nil, err
	}
	if m.State != meta.Running {
		return nil, fmt.Errorf(`module %s cannot be verified because its state is %q: see "ramaworkshop status %[1]s"`, name,
			m.State)
	}
	return m.Now(), nil
}

func verifyFiles(
	ctx context.Context, c *client.Opened, module string, i *meta.Instance, n int, r meta.Replica,
) VerifiedCopy {
	v := VerifiedCopy{Worker: n, Replica: r.ID, Node: r.Node, Verdict: Unverified, Joining: r.Joining, state: r.State}
	switch {
	case r.Damaged, isDamaged(r) && r.State != meta.Serving:
		v.Verdict, v.Reason = Corrupt, r.Reason
	case r.State != meta.Serving:
		v.Reason = cmp.Or(r.Reason, "it is "+string(r.State))
	case r.Joining:
		v.Reason = "it is a replacement that does not have the leader's data yet"
	default:
		files := c.Check(ctx, module, i, n, r, client.Check{Files: true})
		if v.Bytes, v.Reason = files.Bytes, cmp.Or(files.Damage, files.Error); files.Damage != "" {
			v.Verdict = Corrupt
		} else if files.Error == "" {
			v.Verdict = Intact
		}
	}
	return v
}

// compareReplicas asks the leader of worker n to check that the worker's replicas hold the same data. A failed request
// is retried, in case a failover is in progress.
func compareReplicas(ctx context.Context, c *client.Opened, module string, n int) (result client.Checked) {
	for attempt := 1; ; attempt++ {
		result = client.Checked{Error: "the worker has no leader"}
		if i, err := runningInstance(ctx, c, module); err != nil {
			return client.Checked{Error: err.Error()}
		} else if n < len(i.Workers) && i.Leader(n) != nil {
			result = c.Check(ctx, module, i, n, *i.Leader(n), client.Check{Compare: true})
		}
		if result.Error == "" || attempt == 3 {
			return result
		}
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
		}
	}
}

// applyComparison updates the verdict of each Intact copy. c is the result of comparing the replicas' data.
func applyComparison(copies []VerifiedCopy, c client.Checked) {
	for at := range copies {
		switch v := &copies[at]; {
		case v.Verdict != Intact:
		case c.Error != "":
			v.Verdict, v.Reason = Unverified, "its files are intact, but its data was not compared: "+c.Error
		case !slices.Contains(c.Compared, v.Replica):
			v.Verdict, v.Reason = Unverified, "its files are intact, but it did not send its leader a digest"
		case c.Undecided:
			v.Verdict = Different
		case slices.Contains(c.Diverged, v.Replica):
			v.Verdict, v.Reason = Diverged, "its data differs from that of a majority of the replicas"
		}
	}
}

// Lacks returns a summary such as "1 of 3 replicas of module M did not pass", or "" if every copy of the data is
// intact. A copy that could not be checked does not pass.
func (v Verification) Lacks() string {
	bad := slices.DeleteFunc(slices.Clone(v.Copies), hasVerdict(Intact))
	if len(bad) == 0 {
		return ""
	}
	// Do not count joining replicas. Each one replaces another replica, which is already counted.
	joining := func(c VerifiedCopy) bool { return c.Joining }
	all, replacements := slices.DeleteFunc(slices.Clone(v.Copies), joining), len(bad)
	if bad = slices.DeleteFunc(bad, joining); len(bad) == 0 {
		return fmt.Sprintf("%s of module %s could not be verified", plural.Count(replacements, "new replica"), v.Module)
	}
	problem := "did not pass"
	if !slices.ContainsFunc(bad, func(c VerifiedCopy) bool { return c.Verdict != Unverified }) {
		problem = "could not be verified"
	}
	unit := "replica"
	if v.Factor == 1 {
		unit = "worker"
	}
	return fmt.Sprintf("%d of %s of module %s %s", len(bad), plural.Count(len(all), unit), v.Module, problem)
}

// Advice returns sentences that explain what will happen to the copies that are not intact, and what the operator can
// do.
func (v Verification) Advice() (out []string) {
	for _, c := range v.Copies {
		var group []meta.Replica
		for _, o := range v.Copies {
			if o.Worker == c.Worker {
				group = append(group, meta.Replica{
					Worker: meta.Worker{State: o.state}, Joining: o.Joining, Damaged: o.Verdict == Corrupt,
				})
			}
		}
		advice := irreparableAdvice(c.Worker, v.Factor, group).String()
		switch {
		case advice != "":
		case c.Verdict == Corrupt:
			advice = fmt.Sprintf("The damaged replica on %s is replaced automatically. Check that node's disk.", c.Node)
		case c.Verdict == Diverged:
			advice = fmt.Sprintf(`The diverged replica on %s is replaced automatically, and its data is moved to "orphaned" `+
				"in that node's data directory.", c.Node)
		case c.Verdict == Different:
			advice = fmt.Sprintf("The replicas of worker %d differ, and no majority agrees. Start any replica that is down "+
				`and verify again, or keep the leader's data by copying it with "ramaworkshop scale".`, c.Worker)
		case c.Verdict == Unverified:
			advice = fmt.Sprintf(`Verify again when "ramaworkshop status %s" shows the module as running.`, v.Module)
		}
		if advice != "" && !slices.Contains(out, advice) {
			out = append(out, advice)
		}
	}
	return out
}
