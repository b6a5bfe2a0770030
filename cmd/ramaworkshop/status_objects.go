package main

import (
	"fmt"
	"io"

	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
)

func printObjects(w io.Writer, os []status.Object) {
	if len(os) == 0 {
		return
	}
	fmt.Fprintln(w)
	t := newTable(w, "OBJECT", "PARTITIONER OR SCHEMA")
	for _, o := range os {
		is := o.Partitioner + o.Schema
		if o.Global {
			is += ", global"
		}
		if o.Private {
			is += ", private"
		}
		t.row(o.Name, is)
	}
	_ = t.Flush() // ignore write errors, as the other print calls do
}

func printTopologies(w io.Writer, ts []status.Topology) {
	if len(ts) == 0 {
		return
	}
	fmt.Fprintln(w)
	t := newTable(w, "TOPOLOGY", "KIND", "BACKLOG")
	for _, of := range ts {
		waits := fmt.Sprint(of.Behind)
		switch {
		case of.Kind == telemetry.Query:
			waits = "-"
		case of.Partial && of.Behind > 0:
			waits = "unknown, at least " + waits
		case of.Partial:
			waits = "unknown"
		}
		t.row(of.Name, of.Kind, waits)
	}
	_ = t.Flush() // ignore write errors, as the other print calls do
}
