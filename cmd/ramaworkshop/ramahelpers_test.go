//go:build unix

package main

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/helpers"
)

// TestHelpersInDeployedModule checks that an interpreted module can use all of rama/helpers on a cluster, and that a
// client in another process can page through a set.
func TestHelpersInDeployedModule(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	l := newLearner(t)
	l.startCluster(1)
	source := filepath.Join(t.TempDir(), "shop.go")
	if err := os.WriteFile(source, []byte(`package shop

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/helpers"
)

var Shop = Module("Shop", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*views", HashBy("user"))
	s := topologies.Stream("views")
	ids := helpers.DeclareIDs("$$ids", s)
	recent := helpers.DeclareBoundedSets("$$recent", s, String, String, 3,
		helpers.SetOptions{ID: func(product string) string { return product[:1] }, IDClass: String})
	later := helpers.DeclareScheduler("$$later", setup, s)
	s.Source("*views", "*view", ids.Next("*id"), later.Schedule("*id", 0, "*view"))
	later.Handle(Keys("*user", "*product"), recent.Add("*user", "*product"))
})
`), 0o644); err != nil {
		t.Fatal(err)
	}
	l.expect("Shop", "deploy", "--action", "launch", "--source", source, "--threads", "2", "--workers", "2")
	for _, product := range []string{"tea", "cup", "pot", "jam"} {
		l.expect("", "append", "Shop", "*views", `{"user": "alice", "product": "`+product+`"}`)
		l.expectEventually(product, "select", "Shop", "$$recent", `Key("alice", "elements"), SortedMapRangeToEnd(20)`)
	}

	cluster, err := local.At(l.dir)
	if err != nil {
		t.Fatal(err)
	}
	nodes, err := cluster.Nodes()
	if err != nil {
		t.Fatal(err)
	}
	c, err := rama.OpenCluster(t.Context(), nodes[0].RPC)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	var page struct {
		Elements []string
		Cursor   int64
	}
	for _, want := range [][]string{{"jam", "pot"}, {"cup"}} {
		err := c.PState("Shop", "$$recent").SelectInto(t.Context(), &page, helpers.Newest("alice", page.Cursor, 2)...)
		if err != nil || !slices.Equal(page.Elements, want) {
			t.Errorf("got %v, %v; want %v", page, err, want)
		}
	}
}
