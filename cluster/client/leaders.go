package client

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
)

// This file finds the leader among the replicas of each worker. The client subscribes to all replicas, and each replica
// announces when it starts or stops serving as leader.
//
// The client gets the replicas' addresses from the conductors. The conductors also record which replica leads, but that
// is not enough: they learn of a new leader late, and only while they have a quorum.

// Announcement is the JSON message in which a replica tells subscribed clients whether it is serving as leader.
type Announcement struct {
	// Incarnation identifies this replica's latest period as leader. The replica with the highest value is the most
	// recent leader.
	Incarnation uint64 `json:"incarnation"`
	Serving     bool   `json:"serving"`
}

// ReplicaID returns the ID that identifies a replica as a link.Peer.
func ReplicaID(instance uint64, worker int, replica uint64) string {
	return fmt.Sprintf(replicaPrefix+"%d of %s", replica, WorkerID(instance, worker))
}

// localVersionBit marks a Place.Version that the client generated itself, so that the version cannot collide with one
// from the conductors.
const localVersionBit = 1 << 63

// leaderMap locates the workers of replicated modules. Such a worker has several replicas, and leaderMap returns the
// address of the one that currently leads.
type leaderMap struct {
	Map
	host *link.Host
	ctx  context.Context

	mu      sync.Mutex
	version uint64
	modules map[string]*trackedModule
}

// trackedModule holds the state of one replicated module. Its fields are guarded by leaderMap.mu.
type trackedModule struct {
	name string
	// conductorPlace is where the workers run, according to the conductors. The place field is a copy that also
	// reflects leader changes announced by the replicas.
	conductorPlace, place *Place
	subscriptions         map[replicaKey]*subscription
	changed               chan struct{}
}

type replicaKey struct {
	instance uint64
	identity Identity
	worker   int
	Replica
}

// Place implements Map.
func (l *leaderMap) Place(ctx context.Context, module string, knownVersion uint64) (*Place, error) {
	for {
		place, changed := l.current(module)
		if changed == nil {
			if knownVersion&localVersionBit != 0 {
				knownVersion = 0
			}
			place, err := l.Map.Place(ctx, module, knownVersion)
			if err != nil || place.Replicas == nil || l.ctx.Err() != nil {
				return place, err
			}
			l.track(module, place)
			continue
		}
		isUp := func(w Worker) bool { return w.Address != "" }
		if place.Version != knownVersion && slices.ContainsFunc(place.Workers, isUp) {
			return place, nil
		}
		var poll <-chan time.Time
		if slices.Contains(place.Workers, Worker{}) {
			// A worker has no reachable leader. Poll, because there is no notification when a link reconnects.
			poll = time.After(queueCheckInterval)
		}
		select {
		case <-changed:
		case <-poll:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// current returns the addresses of a module's workers, and a channel that is closed when they change. Both are nil if
// the module is not tracked.
func (l *leaderMap) current(module string) (*Place, <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	t := l.modules[module]
	if t == nil {
		return nil, nil
	}
	l.update(t)
	return t.place, t.changed
}

func (l *leaderMap) track(module string, place *Place) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.modules[module] == nil {
		t := &trackedModule{name: module, subscriptions: map[replicaKey]*subscription{}, changed: make(chan struct{})}
		l.modules[module] = t
		l.subscribe(t, place)
		go l.watchReplicas(t, place.Version)
	}
}

// watchReplicas keeps a link open to every replica of a module, so that each can announce whether it is the leader. The
// list of replicas comes from the conductors. If they cannot be asked, the existing links stay open. watchReplicas
// returns when the module is gone or no longer replicated.
func (l *leaderMap) watchReplicas(t *trackedModule, version uint64) {
	for n := 0; l.ctx.Err() == nil; n++ {
		place, err := l.Map.Place(l.ctx, t.name, version)
		if isPermanent(err) || err == nil && place.Replicas == nil {
			break
		} else if err != nil {
			backOff(l.ctx, n)
			continue
		}
		version, n = place.Version, 0
		l.mu.Lock()
		l.subscribe(t, place)
		l.mu.Unlock()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range t.subscriptions {
		s.link.Close()
	}
	clear(t.subscriptions)
	delete(l.modules, t.name)
	close(t.changed)
}

// subscribe subscribes to leader announcements from place.Replicas, and closes t's other subscriptions. The caller
// holds l.mu.
func (l *leaderMap) subscribe(t *trackedModule, place *Place) {
	t.conductorPlace = place
	for at, s := range t.subscriptions {
		if at.instance != place.Instance || at.identity != place.Identity ||
			!slices.Contains(place.Replicas[at.worker], at.Replica) {
			s.link.Close()
			delete(t.subscriptions, at)
		}
	}
	for worker, replicas := range place.Replicas {
		for _, r := range replicas {
			at := replicaKey{place.Instance, place.Identity, worker, r}
			if r.Address != "" && t.subscriptions[at] == nil {
				t.subscriptions[at] = &subscription{l: l, t: t, key: at}
				t.subscriptions[at].dial()
			}
		}
	}
	l.update(t)
}

// update refreshes t.place with the address of each worker's leader. If the conductors and the replicas disagree about
// a leader, the newer report wins. The caller holds l.mu.
func (l *leaderMap) update(t *trackedModule) {
	next := *t.conductorPlace
	next.Workers = slices.Clone(next.Workers)
	latest := make([]*subscription, len(next.Workers))
	for at, s := range t.subscriptions {
		if best := latest[at.worker]; s.Incarnation > 0 && (best == nil || s.Incarnation > best.Incarnation) {
			latest[at.worker] = s
		}
	}
	for i, s := range latest {
		switch w := &next.Workers[i]; {
		case s == nil || s.Incarnation < w.Incarnation:
		case s.Serving && (w.Incarnation > 0 || s.link.Connected()):
			*w = Worker{s.key.Address, s.Incarnation}
		default:
			*w = Worker{}
		}
	}
	if p := t.place; p != nil && p.Instance == next.Instance && p.Provisional == next.Provisional &&
		p.Identity == next.Identity && slices.Equal(p.Workers, next.Workers) {
		return
	}
	l.version++
	next.Version, t.place = localVersionBit|l.version, &next
	close(t.changed)
	t.changed = make(chan struct{})
}

// subscription is a link on which a replica announces whether it is serving as the leader. The embedded Announcement is
// the latest one received.
type subscription struct {
	l    *leaderMap
	t    *trackedModule
	key  replicaKey
	link *link.Link
	Announcement
}

// dial opens the link to the replica. The caller must hold s.l.mu.
func (s *subscription) dial() {
	hello, _ := json.Marshal(Greeting{ // cannot fail
		Module: s.t.name, Instance: s.key.instance, Identity: s.key.identity, Subscribe: true,
	})
	s.link = s.l.host.Dial(s.key.Address, ReplicaID(s.key.instance, s.key.worker, s.key.ID), hello, s)
}

// modify calls f with the lock held, and then recomputes the module's leaders. It does nothing if the subscription has
// ended.
func (s *subscription) modify(f func()) {
	s.l.mu.Lock()
	defer s.l.mu.Unlock()
	if s.t.subscriptions[s.key] == s {
		f()
		s.l.update(s.t)
	}
}

// Receive implements link.Handler.
func (s *subscription) Receive(_ *link.Link, messages [][]byte) {
	var a Announcement
	if json.Unmarshal(messages[len(messages)-1], &a) == nil {
		s.modify(func() { s.Announcement = a })
	}
}

// Gone implements link.Handler.
func (s *subscription) Gone(*link.Link, error) {
	s.modify(func() { s.Serving = false })
	time.AfterFunc(resubscribeDelay, func() { s.modify(s.dial) })
}

// resubscribeDelay is the pause before a replica is dialed again after its link has ended.
const resubscribeDelay = 200 * time.Millisecond
