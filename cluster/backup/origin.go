package backup

import (
	"fmt"
	"slices"
	"strings"
)

// Origin identifies the cluster that a backup was taken from. It is empty in backups written by earlier releases.
type Origin struct {
	Cluster string `json:"cluster,omitempty"`
	// Nodes lists the nodes that ran the module. The names help the operator to recognize the cluster.
	Nodes []string `json:"nodes,omitempty"`
	// RestoredFrom is set if the module was itself restored from a backup. It is the ID of the cluster that wrote that
	// earlier backup.
	RestoredFrom string `json:"restored_from,omitempty"`
}

// Describe returns a human-readable name for the cluster.
func (o Origin) Describe() string {
	return fmt.Sprintf("cluster %.8s (%s)", o.Cluster, strings.Join(o.Nodes, ", "))
}

// manifestsWithOrigin yields the readable manifests that have an Origin, newest first.
func (d *Dir) manifestsWithOrigin(yield func(*Manifest) bool) {
	// Ignore the error. The backup or restore lists the directory again later, and reports the error then.
	ids, _ := d.IDs()
	for _, id := range slices.Backward(ids) {
		if m, err := d.read(id); err == nil && m.Cluster != "" && !yield(m) {
			return
		}
	}
}

// CheckWriter returns an error if all backups in the directory come from clusters other than o.Cluster. This keeps two
// clusters from sharing a directory by accident.
//
// Backups from o.RestoredFrom count as the cluster's own, so that a restored module can keep its directory. Backups
// without an Origin are ignored, and an empty directory passes.
func (d *Dir) CheckWriter(o Origin) error {
	var other *Manifest
	for m := range d.manifestsWithOrigin {
		if m.Cluster == o.Cluster || m.Cluster == o.RestoredFrom {
			return nil
		} else if other == nil {
			other = m
		}
	}
	if other == nil {
		return nil
	}
	return fmt.Errorf("--to %s: the directory has backups of module %s from %s, but this is %s. Use a separate "+
		"directory for each cluster, or add --shared to write to this one anyway",
		d.root, d.module, other.Describe(), o.Describe())
}

// CheckLatest checks that a restore can safely default to the latest backup. If not, the error asks the user to choose
// a backup. targetCluster is the ID of the cluster to restore into, or "" if it is unknown.
//
// The default is safe if all backups come from one cluster, or from a chain of restores. For example, cluster A wrote
// backups, the module was restored from A into B, and B wrote more backups. A third cluster can then restore the latest
// one.
//
// If the latest backup has no Origin, it counts as coming from an unrelated cluster.
func (d *Dir) CheckLatest(targetCluster string) error {
	var latest []*Manifest // the latest backup of each cluster
	ambiguous := false
	var next *Manifest
	for m := range d.manifestsWithOrigin {
		known := slices.ContainsFunc(latest, func(l *Manifest) bool { return l.Cluster == m.Cluster })
		if next != nil && next.Cluster != m.Cluster &&
			(known || next.RestoredFrom != m.Cluster || m.Cluster == targetCluster) {
			ambiguous = true
		}
		if next = m; !known {
			latest = append(latest, m)
		}
	}
	var choices strings.Builder
	sources := fmt.Sprintf("%d clusters", len(latest))
	if last, err := d.Manifest(""); err == nil && last.Cluster == "" && latest != nil {
		ambiguous, sources = true, "clusters that may differ"
		fmt.Fprintf(&choices, "\n  --id %s  from an unknown cluster, because an earlier release wrote it", last.ID)
	}
	if !ambiguous {
		return nil
	}
	for _, m := range latest {
		fmt.Fprintf(&choices, "\n  --id %s  from %s", m.ID, m.Describe())
		if m.Cluster == targetCluster {
			choices.WriteString(", which is this cluster")
		}
	}
	return fmt.Errorf("--from %s: the directory has backups of module %s from %s, so select one with --id. The "+
		"latest backup of each cluster is:%s", d.root, d.module, sources, &choices)
}
