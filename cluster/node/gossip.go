package node

import (
	"bytes"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/memberlist"
	"github.com/hashicorp/serf/serf"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/netfault"
	"github.com/ramaworkshop/ramaworkshop/internal/oserr"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
)

// member describes a node as reported by gossip.
type member struct {
	Name, ID string
	RPC      string
	Gossip   string
	Cluster  string
	Version  string
	Roles    []string
	Epoch    int64
	Drained  bool
	State    string // alive, leaving, left or failed
	// Platform is the node's GOOS/GOARCH. AllowNative is set if the node is allowed to run compiled modules.
	Platform    string
	AllowNative bool
}

func (m member) alive() bool       { return m.State == api.NodeAlive }
func (m member) running() bool     { return m.alive() || m.State == api.NodeLeaving }
func (m member) isConductor() bool { return slices.Contains(m.Roles, RoleConductor) }

// members tracks the cluster's membership with Serf.
type members struct {
	serf   *serf.Serf
	id     string
	name   string
	events chan serf.Event
	log    *slog.Logger
	// removed returns the names of the nodes that the metadata lists as removed.
	removed func() []string

	tagUpdates sync.WaitGroup
	announceMu sync.Mutex // serializes tag updates

	mu   sync.Mutex
	tags map[string]string // this node's gossip tags; the map is replaced, never modified
	// address is a copy of this node's gossip address. Reading the address from memberlist's LocalNode would be a data
	// race, because memberlist rewrites it whenever a tag changes.
	address string
	// foreign marks each member whose address has been taken over by a node of another cluster. Serf wrongly reports
	// such a member as alive, because the new owner of the address answers the probes.
	foreign map[string]bool
	// closed is set when shutdown begins. After that, no goroutine may be added to tagUpdates, because shutdown waits
	// on that WaitGroup.
	closed bool
}

// The gossip tags of a node. Their total size is limited to 512 bytes.
const (
	tagID      = "id"
	tagRPC     = "rpc"
	tagRoles   = "roles"
	tagCluster = "cluster"
	tagVersion = "version"
	tagLeaving = "leaving" // the node is shutting down gracefully
	tagEpoch   = "epoch"
	tagDrained = "drained"

	tagPlatform = "platform"
	tagProtocol = "protocol"
	tagNative   = "native"
)

// epochTag formats a recovery epoch for gossip tags and gRPC headers.
func epochTag(epoch int64) string { return strconv.FormatInt(epoch, 10) }

func flagTag(set bool) string {
	if set {
		return "yes"
	}
	return ""
}

func openMembers(c *Config, self identity, rpc string, key []byte, removed func() []string) (*members, error) {
	m := &members{id: self.ID, name: self.Name, events: make(chan serf.Event, 256), log: c.Log, tags: map[string]string{
		tagID: self.ID, tagRPC: rpc, tagRoles: strings.Join(c.Roles, ","),
		tagCluster: self.Cluster, tagVersion: protocol.Release, tagProtocol: api.Protocol,
		tagEpoch: epochTag(self.Epoch), tagDrained: flagTag(self.Drained),
		tagPlatform: platform, tagNative: flagTag(c.AllowNative),
	}}
	m.foreign, m.removed = map[string]bool{}, removed
	host, port, err := net.SplitHostPort(c.Bind)
	if err != nil {
		return nil, err
	}
	conf := serf.DefaultConfig()
	// By default, Serf forgets a failed node after a day and never reconnects to it. Keep such nodes until an operator
	// removes them.
	conf.ReconnectTimeoutOverride, conf.ReapInterval = m, time.Second
	conf.ReconnectInterval = 5 * time.Second
	ml := memberlist.DefaultLANConfig()
	if local, _ := isLocal(c.Bind); local {
		ml = memberlist.DefaultLocalConfig()
		ml.ProbeInterval, ml.SuspicionMaxTimeoutMult = 500*time.Millisecond, 2 // detects a failure in 2 to 4 s
		ml.GossipInterval = 200 * time.Millisecond
		conf.ReconnectInterval = time.Second
	}
	switch host {
	case "localhost":
		host = "127.0.0.1"
	case "":
		host = "0.0.0.0"
	}
	ml.BindAddr = host
	if ml.BindPort, err = strconv.Atoi(port); err != nil {
		return nil, fmt.Errorf("--bind %s: the port must be a number", c.Bind)
	}
	ml.AdvertiseAddr, ml.AdvertisePort = c.Advertise, ml.BindPort
	ml.SecretKey = key
	// A node may restart at a new address. Let it rejoin under its old name without waiting.
	ml.DeadNodeReclaimTime = time.Millisecond
	// Install the gossip hooks. The Ping hook needs conf.DisableCoordinates (set below), or Serf overwrites the hook.
	ml.Merge, ml.Alive, ml.Ping = m, m, m
	ml.MsgpackUseNewTimeFormat = true
	logger := log.New(serfLog{c.Log}, "", 0)
	if netfault.Self() != nil || c.isolated != nil {
		isolated := func() bool { return netfault.Self().Isolated() || c.isIsolated() }
		if ml.Transport, err = newGossipTransport(isolated, host, ml.BindPort, logger); err != nil {
			return nil, explainBind("--bind", c.Bind, err)
		}
	}
	ml.Logger, conf.Logger = logger, logger
	ml.LogOutput, conf.LogOutput = nil, nil
	conf.MemberlistConfig = ml
	conf.NodeName, conf.Tags, conf.EventCh = c.Name, m.tags, m.events
	// Serf need not resolve name conflicts, because NotifyMerge refuses a node whose name is taken.
	conf.EnableNameConflictResolution = false
	conf.LeavePropagateDelay, conf.BroadcastTimeout = 500*time.Millisecond, 2*time.Second
	conf.DisableCoordinates = true
	conf.MsgpackUseNewTimeFormat = true
	// Check first that the port is free, because Serf leaks a goroutine when it cannot listen.
	if ml.Transport != nil { // nothing to check: our own transport already holds the port
	} else if probe, err := net.Listen("tcp", net.JoinHostPort(host, port)); err != nil {
		return nil, explainBind("--bind", c.Bind, err)
	} else if err := probe.Close(); err != nil {
		return nil, err
	}
	m.serf, err = serf.Create(conf)
	if err != nil {
		return nil, explainBind("--bind", c.Bind, err)
	}
	me := m.serf.LocalMember()
	m.mu.Lock()
	defer m.mu.Unlock()
	m.address = netAddress(me.Addr, me.Port)
	return m, nil
}

func explainBind(flag, address string, err error) error {
	if oserr.InText(err.Error(), syscall.EADDRINUSE) {
		return fmt.Errorf("%s %s is already in use, possibly by another node. To start a second node on this machine, "+
			"run\n  ramaworkshop serve --name node2 --bind 127.0.0.1:0 --rpc 127.0.0.1:0 --http 127.0.0.1:0 --join "+
			"127.0.0.1:7946\nwhere --join is the first node's --bind address. If that node belongs to another user, "+
			"omit --join", flag, address)
	}
	if strings.Contains(err.Error(), "no private IP address") {
		return fmt.Errorf("%s %s: this machine has no private IP address to advertise: use --advertise to specify the "+
			"address that other nodes connect to", flag, address)
	}
	return fmt.Errorf("%s %s: %w", flag, address, err)
}

// A joinRefusal is a permanent error from joining a cluster, such as a name conflict.
type joinRefusal struct{ text string }

func (r *joinRefusal) Error() string { return r.text }

// errRejoinTooSoon means that a node restarted at a new address before its peers noticed that it had stopped. The error
// is temporary, so the node should retry joining.
var errRejoinTooSoon = errors.New(
	"the other nodes have not yet detected that this node stopped and restarted at a new address")

// NotifyMerge implements memberlist.MergeDelegate. It can veto a join before the member lists are merged.
func (m *members) NotifyMerge(nodes []*memberlist.Node) error {
	// Check the entry with this node's name last, so that an error names another node, and not this one before its
	// restart.
	if at := slices.IndexFunc(nodes, func(n *memberlist.Node) bool { return n.Name == m.name }); at >= 0 {
		nodes = slices.Concat(nodes[:at], nodes[at+1:], nodes[at:at+1])
	}
	for _, n := range nodes {
		tags := decodeTags(n.Meta)
		if err := m.checkCompatible(n.Name, tags); err != nil {
			return err
		}
		if n.Name != m.name || n.State != memberlist.StateAlive && n.State != memberlist.StateSuspect {
			continue
		}
		switch me := m.gossipAddress(); {
		case me == "":
			return errors.New("this node is starting")
		case me == netAddress(n.Addr, n.Port): // not a conflict: n is this node's entry from before a restart
		case tags[tagID] == m.id:
			return errRejoinTooSoon
		default:
			return &joinRefusal{fmt.Sprintf(
				"the name %s is already used by the node at %s: choose a different name with "+
					"--name", n.Name,
				netAddress(n.Addr, n.Port))}
		}
	}
	return nil
}

// NotifyAlive implements memberlist.AliveDelegate. It is called when gossip reports a live node, and returns an error
// to reject that node.
func (m *members) NotifyAlive(n *memberlist.Node) error {
	return m.checkCompatible(n.Name, decodeTags(n.Meta))
}

// AckPayload implements memberlist.PingDelegate. It adds the cluster ID to each probe response.
func (m *members) AckPayload() []byte {
	m.mu.Lock()
	defer m.mu.Unlock()
	return []byte(m.tags[tagCluster])
}

// NotifyPingComplete implements memberlist.PingDelegate.
//
// A node that loses its disk may bootstrap a new cluster under its old name and address. It still answers our pings,
// but with a different cluster ID. NotifyPingComplete marks such a node as foreign.
func (m *members) NotifyPingComplete(n *memberlist.Node, _ time.Duration, cluster []byte) {
	m.mu.Lock()
	defer m.mu.Unlock()
	mine := m.tags[tagCluster]
	foreign := mine != "" && len(cluster) > 0 && string(cluster) != mine
	if foreign && !m.foreign[n.Name] {
		m.log.Warn("node "+n.Name+" has failed: a node from another cluster now uses the same name and address",
			"hint", "if the node's disk was replaced, restart the node with --join and an empty data directory")
	}
	m.foreign[n.Name] = foreign
}

func (m *members) isForeign(name string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.foreign[name]
}

// checkCompatible returns an error if a node may not join this cluster.
func (m *members) checkCompatible(name string, tags map[string]string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if mine, theirs := m.tags[tagCluster], tags[tagCluster]; mine != "" && theirs != "" && mine != theirs {
		return &joinRefusal{fmt.Sprintf(
			"%s belongs to another cluster and cannot join %s: to move the joining node to a "+
				"different cluster, start it with an empty data directory (--data)", m.name, name)}
	}
	if theirs := protocol.Parse(tags[tagProtocol], tags[tagVersion]); theirs.Number != protocol.Number {
		return mismatchError(m.name, name, theirs)
	}
	return nil
}

// mismatchError returns the error of the node named self for a peer with another protocol number.
func mismatchError(self, peer string, theirs protocol.Version) error {
	return fmt.Errorf("%w: stop all nodes, and start them with the same release. They keep their data",
		protocol.Mismatch(self, protocol.Own, peer, theirs))
}

// decodeTags decodes Serf's tag format: the byte 255, followed by MessagePack.
func decodeTags(meta []byte) map[string]string {
	tags := map[string]string{}
	if len(meta) > 0 && meta[0] == 255 {
		// The error is safe to ignore: it leaves the tags empty, and a node without tags is refused.
		_ = codec.NewDecoder(bytes.NewReader(meta[1:]), &codec.MsgpackHandle{}).Decode(&tags)
	}
	return tags
}

// remove makes the other nodes drop a stopped node at once. A node that misses this learns of it from the metadata.
func (m *members) remove(name string) {
	if err := m.serf.RemoveFailedNodePrune(name); err != nil {
		m.log.Debug("the removal has not reached all nodes yet", "reason", err)
	}
}

// all returns all nodes, including this one, sorted by name. It omits removed nodes, unless they are running.
func (m *members) all() []member {
	var out []member
	removed := m.removed()
	for _, s := range m.serf.Members() {
		state := s.Status.String()
		// Use the node's own tag to decide whether it is leaving. Serf's status can still say "leaving" after the node
		// has restarted.
		if s.Status == serf.StatusAlive || s.Status == serf.StatusLeaving {
			if state = api.NodeAlive; s.Tags[tagLeaving] != "" {
				state = api.NodeLeaving
			} else if m.isForeign(s.Name) {
				state = api.NodeFailed
			}
		}
		if state != api.NodeAlive && state != api.NodeLeaving && slices.Contains(removed, s.Name) {
			continue
		}
		epoch, _ := strconv.ParseInt(s.Tags[tagEpoch], 10, 64) // 0 if the tag is missing
		out = append(out, member{
			Name: s.Name, ID: s.Tags[tagID], RPC: s.Tags[tagRPC], Gossip: netAddress(s.Addr, s.Port),
			Cluster: s.Tags[tagCluster], Version: s.Tags[tagVersion], Roles: strings.Split(s.Tags[tagRoles], ","),
			Epoch: epoch, Drained: s.Tags[tagDrained] != "", State: state,
			Platform: s.Tags[tagPlatform], AllowNative: s.Tags[tagNative] != "",
		})
	}
	slices.SortFunc(out, func(a, b member) int { return strings.Compare(a.Name, b.Name) })
	return out
}

// addressOf returns the current RPC address of a node, or "" if it is unknown.
func (m *members) addressOf(id string) string {
	for _, s := range m.serf.Members() {
		if s.Tags[tagID] == id {
			return s.Tags[tagRPC]
		}
	}
	return ""
}

// gossipAddress returns this node's advertised gossip address.
func (m *members) gossipAddress() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.address
}

func netAddress(ip net.IP, port uint16) string {
	a, _ := netip.AddrFromSlice(ip)
	return netip.AddrPortFrom(a.Unmap(), port).String()
}

// leave announces to the other nodes, if any, that this node is leaving, and shuts down gossip.
func (m *members) leave() error {
	if len(m.serf.Members()) > 1 {
		if err := m.serf.Leave(); err != nil {
			return err
		}
	}
	return m.close()
}

// serfLog writes Serf's log output at debug level.
type serfLog struct{ log *slog.Logger }

// Write implements io.Writer.
func (s serfLog) Write(line []byte) (int, error) {
	text := strings.TrimSpace(string(line))
	severity := ""
	if rest, ok := strings.CutPrefix(text, "["); ok {
		severity, text, _ = strings.Cut(rest, "] ")
	}
	s.log.Debug(text, "severity", strings.ToLower(severity))
	return len(line), nil
}

// setTag changes one of this node's tags and gossips the change asynchronously.
func (m *members) setTag(tag, value string) {
	m.mu.Lock()
	same := m.tags[tag] == value
	m.mu.Unlock()
	if !same {
		m.announceTag(tag, value)
	}
}

// announceTag sets one of this node's tags and gossips it. Unlike setTag, it gossips even if the value is unchanged.
func (m *members) announceTag(tag, value string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return
	}
	m.tags = maps.Clone(m.tags)
	m.tags[tag] = value
	m.tagUpdates.Go(func() {
		m.announceMu.Lock()
		defer m.announceMu.Unlock()
		m.mu.Lock()
		tags := m.tags // use the latest tags, because these goroutines run in any order
		m.mu.Unlock()
		if err := m.serf.SetTags(tags); err != nil {
			m.log.Debug("this node's new tags have not reached all nodes yet", "reason", err)
		}
	})
}

// close shuts down gossip without notifying the other nodes.
func (m *members) close() error {
	m.mu.Lock()
	m.closed = true
	m.mu.Unlock()
	err := m.serf.Shutdown()
	m.tagUpdates.Wait()
	return err
}
