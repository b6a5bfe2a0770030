package rama_test

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// responseLoser is a cluster that loses the response to the first append to the module "M".
type responseLoser struct {
	*Cluster
	t                 *testing.T
	arrived, isolated chan struct{}
}

// newResponseLoser launches "M", whose depot "*in" has one source with the given body.
func newResponseLoser(t *testing.T, body Stmt) *responseLoser {
	suite.OnlyMedium(t) // the worker waits four seconds for its unreachable client
	l := &responseLoser{Joined(t.TempDir(), 1), t, make(chan struct{}), make(chan struct{})}
	t.Cleanup(func() { l.Close() })
	var hasArrived atomic.Bool
	l.launch(Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		topologies.Stream("s").Source("*in", "*v", Async(func(context.Context) (any, error) {
			if hasArrived.CompareAndSwap(false, true) {
				close(l.arrived)
				<-l.isolated
			}
			return nil, nil
		}), body)
	}))
	return l
}

func (l *responseLoser) launch(m *ModuleDef) {
	if err := l.Launch(l.t.Context(), m, Launch{Tasks: 1}); err != nil {
		l.t.Fatal(err)
	}
}

// during runs send. It partitions the worker of "M" while the record is in progress, and replaces the worker once it
// has processed the record.
func (l *responseLoser) during(send func(context.Context, any, ...Option) (Acks, error)) (acks Acks, err error) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		acks, err = send(l.t.Context(), "ann")
	}()
	<-l.arrived
	workers := ramabridge.Client(l.Cluster).(*clustertest.Cluster)
	workers.Isolate("M")
	close(l.isolated)
	if err := workers.Restart(l.t.Context(), "M", 0); err != nil {
		l.t.Fatal(err)
	}
	<-done
	return acks, err
}

func (l *responseLoser) copies() int64 {
	info, err := l.Depot("M", "*in").PartitionInfo(l.t.Context(), 0)
	if err != nil {
		l.t.Fatal(err)
	}
	return info.End
}

func TestLostAcksFailTheAppend(t *testing.T) {
	t.Parallel()
	l := newResponseLoser(t, AckReturn("taken"))
	in := l.Depot("M", "*in")
	acks, err := l.during(in.Append)
	if stored, known := in.Stored(err); !errors.Is(err, task.ErrAcksLost) || !stored || !known || l.copies() != 1 {
		t.Errorf("got %v and %d copies; stored %v, known %v: %v", acks, l.copies(), stored, known, err)
	}
}

func TestLostAcksOfASourceWithoutAckReturn(t *testing.T) {
	t.Parallel()
	l := newResponseLoser(t, Do())
	if _, err := l.during(l.Depot("M", "*in").Append); err != nil || l.copies() != 1 {
		t.Errorf("got %d copies: %v", l.copies(), err)
	}
}

func TestLostAcksAreFetchedByAppendAtLeastOnce(t *testing.T) {
	t.Parallel()
	l := newResponseLoser(t, AckReturn("taken"))
	acks, err := l.during(l.Depot("M", "*in").AppendAtLeastOnce)
	if err != nil || acks["s"] != "taken" || l.copies() != 2 {
		t.Errorf("got %v and %d copies: %v", acks, l.copies(), err)
	}
}

func TestLostAcksFailOnlyADepotAppendThatBindsThem(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		append Stmt
		fails  bool
	}{
		"unbound": {DepotAppend("*out", "*v", FullAck), false},
		"bound":   {Do(DepotAppend("*out", "*v", FullAck).Out("*acks"), AckReturn("*acks")), true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newResponseLoser(t, AckReturn("taken"))
			l.launch(Module("Sender", func(setup *Setup, topologies *Topologies) {
				setup.DeclareDepot("*in", Random)
				setup.MirrorDepot("*out", "M", "*in")
				topologies.Stream("s").Source("*in", "*v", HashPartitionOf("*out", "*v"), test.append)
			}))
			acks, err := l.during(l.Depot("Sender", "*in").Append)
			isLost := err != nil && strings.Contains(err.Error(), "AckReturn values were lost")
			if test.fails && !isLost || !test.fails && (err != nil || l.copies() != 1) {
				t.Errorf("got %v and %d copies: %v", acks, l.copies(), err)
			}
		})
	}
}

// TestGracefulRestartKeepsAcks replaces a worker after some of the sources have processed a record.
func TestGracefulRestartKeepsAcks(t *testing.T) {
	suite.OnlyMedium(t) // the worker waits three seconds for the record
	t.Parallel()
	c := Joined(t.TempDir(), 2)
	defer c.Close()
	arrived := make(chan struct{})
	var hasArrived, secondHasArrived atomic.Bool
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random, Global)
		topologies.Stream("quick").Source("*in", "*v", AckReturn("quick"))
		topologies.Stream("silent").Source("*in", "*v", Filter(false), AckReturn("silent"))
		two := topologies.Stream("two")
		two.Source("*in", "*v", AckReturn("first"))
		two.SourceWith(SourceOptions{Depot: "*in", ID: "second"}, "*v", Async(func(ctx context.Context) (any, error) {
			if secondHasArrived.CompareAndSwap(false, true) {
				<-ctx.Done()
			}
			return nil, nil
		}))
		topologies.Stream("slow").Source("*in", "*v", Async(func(ctx context.Context) (any, error) {
			if hasArrived.CompareAndSwap(false, true) {
				close(arrived)
				<-ctx.Done()
			}
			return nil, nil
		}), AckReturn("slow"))
	})
	if err := c.Launch(t.Context(), m, Launch{Tasks: 2, Threads: 2}); err != nil {
		t.Fatal(err)
	}
	pending := c.Depot("M", "*in").AppendAsync(t.Context(), 1)
	<-arrived
	if err := ramabridge.Client(c).(*clustertest.Cluster).Restart(t.Context(), "M", 0); err != nil {
		t.Fatal(err)
	}
	acks, err := pending.Wait(t.Context())
	if want := (Acks{"quick": "quick", "two": "first", "slow": "slow"}); err != nil || !reflect.DeepEqual(acks, want) {
		t.Errorf("got %v, want %v: %v", acks, want, err)
	}
}

func TestAppendReturnsIfAnUpdateDropsItsRecord(t *testing.T) {
	suite.OnlyMedium(t) // the update waits for the record
	t.Parallel()
	c := NewCluster()
	defer c.Close()
	arrived := make(chan struct{})
	module := func(options ...Option) *ModuleDef {
		return Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random, options...)
			topologies.Stream("s").Source("*in", "*v", Async(func(ctx context.Context) (any, error) {
				close(arrived)
				<-ctx.Done()
				return nil, nil
			}), AckReturn("processed"))
		})
	}
	if err := c.Launch(t.Context(), module(), Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	pending := c.Depot("M", "*in").AppendAsync(t.Context(), 1)
	<-arrived
	if err := c.Update(t.Context(), module(DepotMigration("drop", func(any) any { return Tombstone }))); err != nil {
		t.Fatal(err)
	}
	if acks, err := pending.Wait(t.Context()); err != nil || len(acks) > 0 {
		t.Errorf("got %v: %v", acks, err)
	}
}
