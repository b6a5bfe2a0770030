package status

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

func TestDamagedUnreplicatedWorker(t *testing.T) {
	const why = meta.DataDamaged + ": 000014.sst is corrupt"
	m := &meta.Module{State: meta.Running, Instances: []*meta.Instance{{Workers: []meta.Worker{worker(meta.Serving, why)}}}}
	if r := RowOf(m); r.Summary() != "is degraded: worker 0 on node1 is damaged" || r.Down != 0 {
		t.Errorf("the module %s, and %d workers are down", r.Summary(), r.Down)
	}
	s := &meta.State{Modules: map[string]*meta.Module{"M": m}}
	if own, other := DamageWarning(s, "M"), DamageWarning(s, "N"); !strings.Contains(own, "data: 1") || other != "" {
		t.Errorf("the warnings are %q and %q", own, other)
	}
	down := verifyFiles(t.Context(), nil, "M", m.Now(), 0, meta.Replica{Worker: worker(meta.Down, why)})
	advice := Verification{Factor: 1, Copies: []VerifiedCopy{down}}.Advice()
	if down.Verdict != Corrupt || len(advice) != 1 || !strings.Contains(advice[0], "cannot run") {
		t.Errorf("a worker that cannot open its data is %s: %q", down.Verdict, advice)
	}
}

func TestAdviceOnDamagedReplicas(t *testing.T) {
	// The map's keys have one letter per replica: i (intact), l (lost), d (damaged and running) or x (damaged and
	// down).
	for replicas, want := range map[string]string{
		"iix": "",
		"ddi": "",
		"ddd": "Worker 0 has no undamaged copy. Try to take a backup",
		"xxx": "Worker 0 has no undamaged copy, and cannot run",
		"ixx": "ramaworkshop rebuild",
		"ddl": "until its undamaged replicas are running",
		"ixl": "until its undamaged replicas are running",
	} {
		m, v := replicatedModule(), Verification{Module: "M", Factor: 3}
		i := m.Now()
		for n, kind := range replicas {
			r := &i.Replicas[0][n]
			r.State = map[rune]meta.WorkerState{'i': meta.Serving, 'd': meta.Serving, 'l': meta.Lost, 'x': meta.Down}[kind]
			if kind == 'd' || kind == 'x' {
				r.Damaged, r.Leaving = true, true
				i.Replicas[0] = append(i.Replicas[0], meta.Replica{
					ID: r.ID + 3, Joining: true, Worker: meta.Worker{Node: r.Node, State: meta.Serving},
				})
			}
		}
		if i.Voters(0, meta.Serving) < i.Quorum() {
			i.Replicas[0][0].Leads, i.Workers[0].State = meta.Leadership{}, meta.Down
		}
		for _, r := range i.Replicas[0] {
			c := VerifiedCopy{Verdict: Intact, state: r.State}
			if r.Damaged || r.Joining || r.State != meta.Serving {
				c = verifyFiles(t.Context(), nil, "M", i, 0, r)
			}
			v.Copies = append(v.Copies, c)
		}
		for command, advice := range map[string][]string{"status": Advice(RowOf(m).Groups, nil), "verify": v.Advice()} {
			got := strings.Join(advice, " ")
			reassures := strings.Contains(got, "No action") || strings.Contains(got, "automatically") ||
				strings.Contains(got, "is being rebuilt")
			if !strings.Contains(got, want) || reassures != (want == "") {
				t.Errorf("%s with %s: %s", command, replicas, got)
			}
		}
		if !strings.Contains(v.Lacks(), " of 3 replicas") {
			t.Errorf("%s: %s", replicas, v.Lacks())
		}
	}
}
