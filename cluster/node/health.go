package node

import (
	"context"
	"errors"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// Gossip misses two faults. It cannot notice a slow disk, because it never uses the disk. It cannot notice a broken
// link between two nodes, because it routes around the link.
//
// To detect these faults, each node probes its own disk, and periodically polls all other nodes for their api.Health.
// One such poll is called a round. It uses neither the disk nor the Raft log, so it works even if the disk has stalled.

const (
	// cutRounds is the number of polls that a peer must miss, while it answers other nodes, before our link to it is
	// considered cut.
	//
	// After a peer crashes, other nodes may still report it as reachable for two polls. cutRounds must therefore exceed
	// 2, or a crash would look like a cut link.
	cutRounds = 4
	// If a peer stops answering, its last health report remains in use for staleRounds polls.
	staleRounds = 2
)

// peerHealth holds the results of probing one peer.
type peerHealth struct {
	last api.Health
	// silentRounds counts the polls that the peer has missed since its last response.
	//
	// suspicion scores the evidence that the peer is up but our link to it is cut. A missed poll raises the score if
	// other nodes can reach the peer, and lowers the score otherwise.
	silentRounds, suspicion int
	// inboundMisses counts how many times in a row the peer has reported that it cannot reach this node.
	inboundMisses int
}

// peersHealth holds a peerHealth for each other node, by name.
type peersHealth map[string]peerHealth

// next returns the peers' health after one more round of polls, given the polled nodes and their answers.
func (prev peersHealth) next(self string, polled []string, answers map[string]api.Health) peersHealth {
	reachedByOthers := map[string]bool{}
	for _, a := range answers {
		for _, name := range a.Reaches {
			reachedByOthers[name] = true
		}
	}
	all := peersHealth{}
	for _, name := range polled {
		p := prev[name]
		if a, ok := answers[name]; ok {
			if p = (peerHealth{last: a}); slices.Contains(a.Misses, self) {
				p.inboundMisses = prev[name].inboundMisses + 1
			}
		} else if p.silentRounds++; reachedByOthers[name] {
			p.suspicion = min(p.suspicion+1, cutRounds+staleRounds)
		} else {
			p.suspicion = max(p.suspicion-1, 0)
		}
		if p.silentRounds > staleRounds {
			p.last, p.inboundMisses = api.Health{}, 0
		}
		all[name] = p
	}
	return all
}

// localReport returns this node's health report, which lists the peers that it can and cannot reach.
func (all peersHealth) localReport() (h api.Health) {
	for _, name := range slices.Sorted(maps.Keys(all)) {
		p := all[name]
		if p.silentRounds == 0 {
			h.Reaches = append(h.Reaches, name)
			continue
		}
		if h.Misses = append(h.Misses, name); p.suspicion >= cutRounds {
			h.CutFrom = append(h.CutFrom, name)
		}
	}
	return h
}

// unreachable detects a one-way network failure, in which this node can call the Raft voters but they cannot call it.
// It returns true if a majority of the voters are affected, and could elect a leader among themselves.
//
// To the voters, this node appears to have crashed. Only this node can tell the difference, because it still reads
// their health reports.
func (all peersHealth) unreachable(voters []string) bool {
	disconnected := slices.DeleteFunc(slices.Clone(voters), func(name string) bool {
		return all[name].inboundMisses < cutRounds || all[name].last.Disk == meta.DiskStalled
	})
	return slices.ContainsFunc(disconnected, func(candidate string) bool {
		votes := 0
		for _, name := range disconnected {
			if name == candidate || slices.Contains(all[candidate].last.Reaches, name) {
				votes++
			}
		}
		return votes > len(voters)/2
	})
}

// impairments lists the cluster's disk faults and cut links, based on the health reports of all nodes. A link counts as
// cut if the node at either end reports it.
func (all peersHealth) impairments(self string, own api.Health) meta.Impairments {
	reports := map[string]api.Health{self: own}
	for name, p := range all {
		reports[name] = p.last
	}
	out := meta.Impairments{}
	cut := func(a, b string) {
		if i := out[a]; !out.Cut(a, b) {
			i.CutFrom = append(i.CutFrom, b)
			slices.Sort(i.CutFrom)
			out[a] = i
		}
	}
	for name, h := range reports {
		if h.Disk != "" {
			out[name] = meta.Impairment{Disk: h.Disk, CutFrom: out[name].CutFrom}
		}
		for _, other := range h.CutFrom {
			cut(name, other)
			cut(other, name)
		}
	}
	return out
}

// watchHealth keeps the node's view of slow disks and cut links up to date.
//
// It also suspends the local conductor if this node has a stalled disk or cannot receive calls from the other voters.
// Raft would otherwise keep such a node as leader, because its outgoing calls still work.
func (n *Node) watchHealth(ctx context.Context) {
	diskChanged := make(chan struct{}, 1)
	n.run(func(ctx context.Context) {
		n.watchDisk(ctx, func(d meta.Disk) {
			n.views.update(func(v *view) { v.health.Disk = d })
			select {
			case diskChanged <- struct{}{}:
			default:
			}
		})
	})
	n.run(n.logImpairments)
	var peers peersHealth
	for {
		due := time.After(probeInterval)
		asked, answers := n.pollHealth(ctx)
		peers = peers.next(n.cfg.Name, asked, answers)
		prev, _ := n.views.get()
		own := peers.localReport()
		own.Disk = prev.health.Disk
		impaired := peers.impairments(n.cfg.Name, own)
		if !reflect.DeepEqual(own, prev.health) || !reflect.DeepEqual(impaired, prev.impaired) {
			n.views.update(func(v *view) {
				own.Disk = v.health.Disk
				v.health, v.impaired = own, impaired
			})
			n.wake()
		}
		unreachable := peers.unreachable(n.namesOf(prev.voters))
		if unreachable != prev.unreachable {
			n.setUnreachable(unreachable)
		}
		if c := n.conductor(); c != nil {
			voters := c.Members()
			c.Suspend(unreachable || own.Disk == meta.DiskStalled && len(n.healthyVoters(voters)) > len(voters)/2)
		}
		select {
		case <-ctx.Done():
			return
		case <-due:
		case <-diskChanged:
		}
	}
}

func (n *Node) namesOf(voters []meta.Member) (names []string) {
	nodes := n.members.all()
	for _, v := range voters {
		names = append(names, voterName(v, nodes))
	}
	return names
}

var errUnreachable = errors.New("a majority of the conductors cannot connect to this node")

func (n *Node) setUnreachable(unreachable bool) {
	n.views.update(func(v *view) { v.unreachable = unreachable })
	if unreachable {
		n.log.Warn(errUnreachable.Error()+", so it cannot lead the cluster", "hint", "check the firewall and --advertise",
			"address", n.address)
	} else {
		n.log.Info("the conductors can connect to this node again")
	}
}

// pollHealth asks the other nodes for their health. It returns the names of the nodes that it asked, and their answers
// by name.
func (n *Node) pollHealth(ctx context.Context) (polled []string, answers map[string]api.Health) {
	ctx, cancel := context.WithTimeout(ctx, probeInterval)
	defer cancel()
	others := slices.DeleteFunc(n.members.all(), func(m member) bool {
		return m.Name == n.cfg.Name || m.State == api.NodeLeft
	})
	for _, m := range others {
		polled = append(polled, m.Name)
	}
	answers = map[string]api.Health{}
	for m, a := range callAll(ctx, n, others, func(c *api.Client, ctx context.Context, _ member) (*api.Surveyed, error) {
		return c.Survey(ctx, api.SurveyQuery{After: math.MaxUint64, Health: true})
	}) {
		if a.ID == m.ID {
			answers[m.Name] = a.Health
		}
	}
	return polled, answers
}

// healthyVoters returns the other voters that answered the last health poll and have a healthy disk.
func (n *Node) healthyVoters(voters []meta.Member) (healthy []meta.Member) {
	v, _ := n.views.get()
	nodes := n.members.all()
	for _, voter := range voters {
		if voter.Name = voterName(voter, nodes); slices.Contains(v.health.Reaches, voter.Name) &&
			v.impaired[voter.Name].Disk == "" && n.isAlive(voter.ID) {
			healthy = append(healthy, voter)
		}
	}
	return healthy
}

// logImpairments logs the cluster's faulty disks and broken network links whenever that list changes.
func (n *Node) logImpairments(ctx context.Context) {
	logged := ""
	for {
		v, changed := n.views.get()
		faults := strings.Join(v.impaired.Faults(), ", ")
		switch faults {
		case logged:
		case "":
			n.log.Info("no node is impaired anymore")
		default:
			n.log.Warn("the cluster is impaired: " + faults)
		}
		logged = faults
		select {
		case <-ctx.Done():
			return
		case <-changed:
		}
	}
}
