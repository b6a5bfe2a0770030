// Command write writes the data of an in-process cluster with the modules of ../tags. To create tags.tar.gz, copy both
// directories to a checkout of commit 57f5a51b, and run there:
//
//	go run ./internal/released/testdata/second/write library
//	tar --sort=name --owner=0 --group=0 --numeric-owner -c library | gzip -9n >tags.tar.gz
package main

import (
	"context"
	"os"

	"github.com/ramaworkshop/ramaworkshop/internal/released/testdata/second/tags"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	ctx, c := context.Background(), NewCluster(OnDisk(os.Args[1]))
	nothing := func(*Setup) {}
	for _, m := range []*ModuleDef{
		tags.Elements(Object, nothing), tags.Values, tags.Untagged, tags.Hidden, tags.Drawings, tags.Pairs(nothing),
	} {
		check(c.Launch(ctx, m, Launch{Tasks: 1}))
	}
	store := func(module string, id int) {
		_, err := c.Depot(module, "*ids").Append(ctx, id)
		check(err)
	}
	for id := range tags.Rows {
		store("Elements", id)
	}
	for _, module := range []string{"Values", "Untagged", "Hidden", "Drawings", "Pairs"} {
		store(module, tags.Middle)
	}
	check(c.Close())
	check(NewCluster(OnDisk(os.Args[1])).Close()) // this replaces the log with a smaller table
}
