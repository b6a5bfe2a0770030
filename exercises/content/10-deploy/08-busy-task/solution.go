//go:build exercise

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// Reads counts how often each article of a newspaper is read.
var Reads = Module("Reads", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*reads", HashBy("article"))
	s := topologies.Stream("count")
	s.DeclarePState("$$reads", MapSchema(String, Long))
	s.Source("*reads", Keys("*article"),
		HashPartition("*article"),
		LocalTransform("$$reads", Key("*article"), NilToVal(0), Term(ops.Inc)),
	)
})

// Which task of Reads received nearly all the records in the first run of Main? See *reads in the web UI.
var Busiest = 1

// Main simulates 1,000 readers: ramaworkshop run main.go
func Main(ctx context.Context) error {
	c, err := OpenCluster(ctx, "")
	if err != nil {
		return err
	}
	defer c.Close()
	var reads []*Future
	for i := range 1000 {
		country := "Norway" // the newspaper is based in Oslo
		if i%10 == 0 {
			country = []string{"Denmark", "Finland", "Sweden"}[rand.IntN(3)]
		}
		read := M{"article": fmt.Sprint("article ", rand.IntN(200)), "country": country, "at": time.Now().UnixMilli()}
		reads = append(reads, c.Depot("Reads", "*reads").AppendAsync(ctx, read))
	}
	for _, r := range reads {
		if _, err := r.Wait(ctx); err != nil {
			return err
		}
	}
	fmt.Println("1,000 people have read the paper")
	return nil
}

//review:accept-file rerun approximate counts are enough to observe the load
