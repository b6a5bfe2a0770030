package main

import (
	"fmt"
	"regexp"
	"slices"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// A shop is a cluster on disk whose module goes through several versions.
type shop struct {
	p *probe
	c *Cluster
	// confirmed holds the object and the name of each damage that the module accepts.
	confirmed [][2]string
	versions  int
}

const (
	tasks = 2
	// firstBulkID starts the records that only make a migration slow.
	firstBulkID = 1000
)

var customers = []string{"ann", "bob", "cy", "dee", "eve", "fay", "gus", "hal"}

func plus(amount any) Nav { return Term(ops.Plus, amount) }

func (s *shop) close() {
	if s.c != nil {
		s.c.Close()
	}
}

func (s *shop) restart(m *ModuleDef) {
	s.deploy(damage+"|unfinished migration", func() error { // an update would wait for the migration
		s.close()
		s.c = NewCluster(OnDisk(s.p.dir))
		return s.c.Launch(s.p.ctx, m, Launch{Tasks: tasks})
	})
}

func (s *shop) update(m *ModuleDef, deleted ...string) {
	s.deploy(damage, func() error { return s.c.Update(s.p.ctx, m, UpdateOptions{Delete: deleted}) })
}

// damage matches the start of the confirmations that refusals of known damage print.
const damage = "repeated records|missed records|new partitioner|earlier partitioner|changed keys|non-idempotent"

// deploy applies a version. If that is refused, deploy adds the confirmations that start with a pattern, and tries
// again. The data must then equal that of a release which only warned.
func (s *shop) deploy(pattern string, apply func() error) {
	confirmation := regexp.MustCompile(`ConfirmTypeChange\("([^"]+)", "((?:` + pattern + `)[^"]*)"\)`)
	s.versions++
	before, err := len(s.confirmed), apply()
	if err != nil {
		for _, match := range confirmation.FindAllStringSubmatch(err.Error(), -1) {
			s.confirmed = append(s.confirmed, [2]string{match[1], match[2]})
		}
	}
	if len(s.confirmed) > before {
		err = apply()
	}
	check(err)
	s.p.show(fmt.Sprint("refusals of damage in version ", s.versions), len(s.confirmed)-before)
}

func (s *shop) confirm(setup *Setup) {
	for _, c := range s.confirmed {
		setup.ConfirmTypeChange(c[0], c[1])
	}
}

func (s *shop) await(what string, done func() bool) {
	for start := time.Now(); !done(); time.Sleep(2 * time.Millisecond) {
		if time.Since(start) > time.Minute {
			panic("timed out waiting for " + what)
		}
	}
}

// fill appends enough records that a migration outlasts the next restart.
func (s *shop) fill(order func(id int, customer, item string) any) {
	var all []*Future
	for id := firstBulkID; id < firstBulkID+3000; id++ {
		all = append(all, s.c.Depot("Shop", "*orders").AppendAsync(s.p.ctx, order(id, fmt.Sprint(id), "bulk")))
	}
	for _, f := range all {
		_, err := f.Wait(s.p.ctx)
		check(err)
	}
}

func (s *shop) awaitMigrations() {
	s.await("the migrations", func() bool {
		all, err := s.c.Migrations(s.p.ctx, "Shop")
		check(err)
		for _, m := range all {
			if m.Err != "" {
				panic(m.Err)
			}
		}
		return !slices.ContainsFunc(all, func(m Migration) bool { return m.Done < m.Tasks })
	})
}

// use appends an order of each customer, and waits until all records have been processed.
func (s *shop) use(step int, order func(id int, customer, item string) any, microbatches ...string) {
	s.awaitMigrations()
	for i, customer := range customers {
		_, err := s.c.Depot("Shop", "*orders").Append(s.p.ctx, order(10*step+i, customer, customers[(i+step)%8]))
		check(err)
	}
	for _, topology := range microbatches {
		s.await(topology, func() bool {
			info, err := s.c.MicrobatchInfo(s.p.ctx, "Shop", topology)
			check(err)
			return info.Waiting == 0
		})
	}
}

func (s *shop) showDepot() {
	depot := s.c.Depot("Shop", "*orders")
	for partition := 0; partition < tasks; partition++ {
		info, err := depot.PartitionInfo(s.p.ctx, partition)
		check(err)
		records, err := depot.Read(s.p.ctx, partition, 0, info.End)
		check(err)
		s.p.show(fmt.Sprint("records in partition ", partition), len(records))
		for _, r := range records {
			if r, ok := r.(*Record); ok && r.Get("id").(int64) < firstBulkID {
				s.p.show(fmt.Sprint("record ", r.Get("id"), " in partition ", partition), r)
			}
		}
	}
}

func (s *shop) showPState(name string, path ...Nav) {
	for _, customer := range customers {
		selected, err := s.c.PState("Shop", name).Select(s.p.ctx, append(Path(Key(customer)), path...)...)
		check(err)
		s.p.show(name+" of "+customer, selected)
	}
}

var edits probes
