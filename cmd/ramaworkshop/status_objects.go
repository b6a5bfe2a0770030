package main

import (
	"fmt"
	"io"

	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
)

func printObjects(w io.Writer, objects []status.Object) {
	if len(objects) == 0 {
		return
	}
	fmt.Fprintln(w)
	t := newTable(w, "OBJECT", "PARTITIONER OR SCHEMA")
	for _, o := range objects {
		details := o.Partitioner + o.Schema
		if o.Global {
			details += ", global"
		}
		if o.Private {
			details += ", private"
		}
		t.row(o.Name, details)
	}
	_ = t.Flush() // ignore write errors, as the other print calls do
}

func printTopologies(w io.Writer, ts []status.Topology) {
	if len(ts) == 0 {
		return
	}
	fmt.Fprintln(w)
	t := newTable(w, "TOPOLOGY", "KIND", "BACKLOG")
	for _, topology := range ts {
		backlog := fmt.Sprint(topology.Behind)
		switch {
		case topology.Kind == telemetry.Query:
			backlog = "-"
		case topology.Partial && topology.Behind > 0:
			backlog = "unknown, at least " + backlog
		case topology.Partial:
			backlog = "unknown"
		}
		t.row(topology.Name, topology.Kind, backlog)
	}
	_ = t.Flush() // ignore write errors, as the other print calls do
}
