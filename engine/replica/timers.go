package replica

import (
	"math"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// This package implements its own election timers, because etcd/raft draws its timeouts from crypto/rand, which a
// simulation cannot reproduce. Only a leader uses Raft's timers (RawNode.Tick).
//
// The durations below are in milliseconds.
const (
	// heartbeat is the interval at which a leader advances Raft's clock and sends heartbeats. slowHeartbeat is used
	// instead if Config.Coalesce is set.
	heartbeat, slowHeartbeat = 60, 100
	// quorumCheckInterval is the interval at which a leader checks that it has heard from a quorum.
	quorumCheckInterval = 900
	// If the leader is silent for electionTimeout, a follower forgets that leader and may vote for another replica.
	// After a further random delay of up to electionTimeout, the follower starts its own campaign.
	electionTimeout = 300
	// patientTimeout replaces electionTimeout while the leader is preparing to serve (see SetPatient).
	patientTimeout = 5000
	// activeWindow is how long a follower counts as active after its last message.
	activeWindow = 1000
	// The preferred leader (Config.Preferred) gets a head start in the first election. It campaigns every
	// eagerInterval, until eagerDuration has passed since startup.
	eagerInterval, eagerDuration = 50, 1000
	// soleVoterDelay replaces the election timeout in a group with one voter.
	soleVoterDelay = 5
	// If a timer fires more than maxTimerDelay late, the process is assumed to have been paused or starved of CPU time.
	maxTimerDelay = 100
	// A leader resigns if a log write takes longer than writeTimeout. A large write gets extra time, enough to write
	// its data at minBytesPerSecond.
	writeTimeout, minBytesPerSecond = 2000, 4 << 20
	// maxDiskDelay is how many milliseconds the leader's disk may lag behind the followers' disks. At this limit, the
	// leader hands over to a follower.
	maxDiskDelay = 3000

	never = math.MaxInt64
)

type timers struct {
	ticking                      bool // true while this replica is the leader
	tickAt, forgetAt, campaignAt int64
	// resignAt is when the leader resigns if its handover has not succeeded. writeDeadline is the time after which the
	// log write in progress counts as hung.
	resignAt, writeDeadline int64
	eagerUntil              int64
	// writeIndex is the log's last index when the current write started. tickIndex is its last index at the previous
	// tick.
	writeIndex, tickIndex uint64
	// overtaken is set if the followers' disks were ahead at the previous tick: they had already stored the entries
	// that the leader was still writing.
	overtaken bool
	// diskDelay estimates how far the leader's disk lags behind the followers' disks, in milliseconds. It grows while
	// the leader is writing entries that the followers have already stored.
	diskDelay int64
	// lostElections counts the elections since the replica last heard from a leader.
	lostElections int
	// electionPostponed is set if this follower has postponed an election since it last heard from a leader. It may do
	// so once, when its timer fires late: a paused process may have unread messages from the leader.
	electionPostponed bool
	retired           bool
	patient           bool

	// lastContact maps each member's ID to the time of its last message.
	lastContact map[uint64]int64
	// recentCommit holds the commit index at the last few ticks, oldest first.
	recentCommit [8]uint64
}

func (n *Node) heartbeat() int64 {
	if n.cfg.Coalesce {
		return slowHeartbeat
	}
	return heartbeat
}

func (n *Node) startTimers() {
	n.lastContact = map[uint64]int64{}
	if n.cfg.Preferred {
		n.eagerUntil = n.now + eagerDuration
	}
	n.resetElectionTimer()
}

func (n *Node) resetElectionTimer() {
	conf := n.members.conf
	n.forgetAt = n.now + electionTimeout
	switch voters := conf.GetVoters(); {
	case len(voters) == 1 && voters[0] == n.id && len(conf.GetVotersOutgoing()) == 0:
		n.campaignAt = n.now + soleVoterDelay
	case n.now < n.eagerUntil:
		n.campaignAt = n.now + eagerInterval
	case n.patient:
		n.campaignAt = n.now + patientTimeout + n.cfg.Rand.Int64N(electionTimeout)
	default:
		// Back off exponentially after lost elections. The timeout may have been too short for the voters to write
		// their votes to disk.
		n.campaignAt = n.now + (electionTimeout+n.cfg.Rand.Int64N(electionTimeout))<<min(n.lostElections/2, 3)
	}
}

// updateTimers resets the timers when this replica becomes the leader or stops being the leader.
func (n *Node) updateTimers(isLeader bool) {
	if isLeader == n.ticking {
		return
	}
	n.ticking, n.resignAt, n.eagerUntil, n.lostElections = isLeader, never, 0, 0
	if !isLeader {
		n.resetElectionTimer()
		return
	}
	n.tickAt, n.diskDelay = n.now+n.heartbeat(), 0
	for i := range n.recentCommit {
		n.recentCommit[i] = n.hard.commit
	}
}

// noteContact records the time of this contact with the sender of m. It restarts the election timer if m comes from the
// leader or shows that an election is starting. Call it before Raft handles m.
func (n *Node) noteContact(m *pb.Message) {
	n.lastContact[m.GetFrom()] = n.now
	switch t := m.GetType(); {
	case t == pb.MsgApp || t == pb.MsgHeartbeat || t == pb.MsgSnap:
		if m.GetTerm() >= n.hard.term {
			n.eagerUntil, n.lostElections, n.electionPostponed = 0, 0, false
			n.resetElectionTimer()
		}
	case t == pb.MsgVote && m.GetTerm() > n.hard.term, t == pb.MsgTimeoutNow,
		t == pb.MsgPreVoteResp && !m.GetReject() && n.role == raft.StatePreCandidate:
		// An election is starting, and this replica should not start a competing one. Restart its election timer. A
		// preferred replica (see Config.Preferred) also gives up its head start.
		n.eagerUntil = 0
		n.resetElectionTimer()
	}
}

func (n *Node) startWriteTimer(size int) {
	n.writeDeadline = n.now + writeTimeout + int64(size)*1000/minBytesPerSecond
	n.writeIndex, n.overtaken = n.lastIndex, false
}

// slowerThanFollowers reports whether the leader's disk has been persistently slower than those of its followers. The
// leader calls it at each tick, and each call updates the measurement in n.diskDelay.
func (n *Node) slowerThanFollowers() bool {
	overtaken := n.running[LogLane] && n.hard.commit >= n.writeIndex
	switch {
	case n.hard.commit < n.tickIndex: // the followers are slow too
		n.diskDelay -= 2 * n.heartbeat()
	case overtaken && n.overtaken:
		n.diskDelay += n.heartbeat()
	default:
		n.diskDelay -= n.heartbeat() / 4
	}
	n.diskDelay, n.overtaken, n.tickIndex = max(0, n.diskDelay), overtaken, n.lastIndex
	return n.diskDelay >= maxDiskDelay
}

// Retire prevents the replica from becoming a candidate in elections. The replica still votes and stores entries.
func (n *Node) Retire() { n.retired = true }

// SetPatient switches between the normal election timeout and the much longer patientTimeout. Use the longer one while
// the leader is preparing to serve, because a change of leader would discard the preparation.
func (n *Node) SetPatient(now int64, on bool) {
	if on != n.patient {
		n.runAndDrain(now, func() {
			n.patient = on
			n.resetElectionTimer()
		})
	}
}

// NextTimer returns the time at which Tick must be called next. Any other call on the Node can change this time.
func (n *Node) NextTimer() int64 {
	switch {
	case n.err != nil:
		return never
	case n.ticking:
		return n.tickAt
	}
	return min(n.forgetAt, n.campaignAt)
}

// Tick runs the timers that are due.
func (n *Node) Tick(now int64) {
	if due := n.NextTimer(); due <= now {
		n.runAndDrain(now, func() {
			if n.ticking {
				n.tickLeader()
			} else {
				n.tickFollower(due)
			}
		})
	}
}

func (n *Node) tickLeader() {
	n.tickAt = n.now + n.heartbeat()
	// Resign if a log write hangs. Otherwise this leader would keep sending heartbeats, and the followers would never
	// elect a new one.
	hung := n.running[LogLane] && n.now > n.writeDeadline && n.successor() != 0
	if hung || n.now >= n.resignAt {
		n.resign()
		return
	}
	if n.slowerThanFollowers() && n.resignAt == never && n.successor() != 0 {
		n.HandOver(n.now, 0)
	}
	copy(n.recentCommit[:], n.recentCommit[1:])
	n.recentCommit[len(n.recentCommit)-1] = n.hard.commit
	n.raw.Tick()
	n.drain()
	n.retryTransfers()
	n.retryReadIndex()
	n.changeMembers()
}

func (n *Node) tickFollower(due int64) {
	if n.now-due > maxTimerDelay && !n.electionPostponed && n.leader != 0 {
		// The timer fired late, so this process was probably paused. Postpone the election once, because messages from
		// the leader may still be unread.
		n.electionPostponed = true
		n.resetElectionTimer()
		return
	}
	if n.now >= n.forgetAt {
		n.forgetAt = never
		check(n.raw.ForgetLeader())
	}
	if n.now < n.campaignAt {
		return
	}
	// Do not start an election while a log write is pending. The previous election may still be waiting for this
	// replica's own vote to reach the disk.
	if !n.retired && !n.running[LogLane] && len(n.appends) == 0 {
		if n.role == raft.StateCandidate {
			n.lostElections++
		}
		check(n.raw.Campaign())
	}
	n.resetElectionTimer()
}
