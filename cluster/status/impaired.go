package status

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// The conditions of a worker that runs on an impaired node.
const (
	// Stalled means that the disk of a worker or replica does not complete writes.
	Stalled Condition = "stalled"
	// Partitioned means that a network failure separates a worker from another worker of the same module.
	Partitioned Condition = "partitioned"
)

// impairedWorker returns Stalled if the disk of worker n has stalled, or Partitioned if the worker cannot reach another
// worker of its module. It returns "" if neither applies, or if the worker is unavailable.
func impairedWorker(i *meta.Instance, n int) Condition {
	w := i.Workers[n]
	cutOff := func(other meta.Worker) bool { return isServing(other) && i.Impaired.Cut(w.Node, other.Node) }
	switch {
	case !Available(w) || i.Impaired[w.Node].IsZero():
	case i.Impaired[w.Node].Disk == meta.DiskStalled:
		return Stalled
	case slices.ContainsFunc(i.Workers, cutOff):
		return Partitioned
	}
	return ""
}

// impairmentNotes returns a suffix for a node's displayed state, such as ", disk stalled".
func impairmentNotes(i meta.Impairment) string {
	s := ""
	if i.Disk != "" {
		s += ", disk " + string(i.Disk)
	}
	if len(i.CutFrom) > 0 {
		s += ", cut off from " + strings.Join(i.CutFrom, " and ")
	}
	return s
}

// impairmentAdvice describes each impairment and suggests remedies.
func impairmentAdvice(all meta.Impairments) (out []string) {
	for _, fault := range all.Faults() {
		out = append(out, sentence(fault))
	}
	return append(out, impairmentRemedies(all)...)
}

func impairmentRemedies(all meta.Impairments) (out []string) {
	disks, links := false, false
	for _, i := range all {
		disks, links = disks || i.Disk != "", links || len(i.CutFrom) > 0
	}
	if disks {
		out = append(out, "Check the disk, or stop its node. Leaders move to nodes with working disks where they can.")
	}
	if links {
		out = append(out, "Check the network and firewalls between the nodes. Leaders move off both ends of a cut link "+
			"where they can.")
	}
	return out
}

// Problems returns sentences about the missing conductors and the impaired nodes.
func (all Nodes) Problems() []string {
	impaired := meta.Impairments{}
	for _, n := range all {
		if !n.Impairment.IsZero() {
			impaired[n.Name] = n.Impairment
		}
	}
	return append(all.MissingConductors(), impairmentAdvice(impaired)...)
}

// Warnings summarizes a cluster's disk and network problems for the health check. It leaves out the node names, because
// the health check is served without authentication.
func Warnings(all meta.Impairments) (out []string) {
	disks, ends := map[meta.Disk]int{}, 0
	for _, i := range all {
		disks[i.Disk]++
		ends += len(i.CutFrom)
	}
	add := func(count int, what string) {
		if count > 0 {
			out = append(out, fmt.Sprintf("warning: %s: %d", what, count))
		}
	}
	add(disks[meta.DiskStalled], "nodes with a stalled disk")
	add(disks[meta.DiskSlow], "nodes with a slow disk")
	add(ends/2, "cut links between nodes")
	return out
}
