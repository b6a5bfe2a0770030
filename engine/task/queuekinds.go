package task

// A Queue holds one kind of the messages that a turn has left over. The messages of a queue keep their order, but they
// can overtake those of other queues.
type Queue int

// The queues. The exported ones receive most requests of clients.
const (
	AppendQueue     Queue = iota // clients' appends, and the requests that must follow the appends before them
	MirrorQueue                  // the appends of other modules' topologies
	ReadQueue                    // selects, depot reads, proxies and requests for status
	QueryQueue                   // queries and their events
	timerQueue                   // retries, sources that catch up, and ticks
	migrationQueue               // the slices of migrations
	streamQueue                  // the events of stream topologies' records that have begun
	reportQueue                  // the reports that such events have finished, or were lost
	ownAppendQueue               // the appends of this module's topologies
	microbatchQueue              // the phases and events of microbatches
	numQueues
)

var (
	clientQueues = []Queue{ReadQueue, QueryQueue}
	workQueues   = []Queue{timerQueue, streamQueue, microbatchQueue, ownAppendQueue, MirrorQueue, AppendQueue}
)

// QueueOf returns the queue in which m waits.
func (p *Program) QueueOf(m Message) Queue {
	switch m := m.(type) {
	case *Select, *morePages, *Read, *Follow, *Watch, *Unwatch, *Locate, *Preview, *ExportDepot, *ExportPState,
		*Failing, *Skip, *Progress, *Migrations:
		return ReadQueue
	case *Info:
		if m.Overtakes {
			return ReadQueue
		}
	case *Measure:
		return m.Queue
	case *Ask, *queryTimer:
		return QueryQueue
	case *wakeUp, *Replay, *rerunRecords, *pull, *tick, *trimNow, *mirrorTimer:
		return timerQueue
	case *migrateTimer, *rewriteTimer:
		return migrationQueue
	case *streamTimeoutTimer:
		return streamQueue
	case *Broken:
		return reportQueue
	case *Phase, *Ready, *Processed, *Pause, *runnerTimer, *notifyTimer, *applyTimer:
		return microbatchQueue
	case *Append:
		if m.own {
			return ownAppendQueue
		}
		if m.By != "" {
			return MirrorQueue
		}
	case *Route:
		return p.QueueOf(m.Message)
	case *Done:
		if m.Root.Topology < len(p.Streams) {
			return reportQueue
		}
		return p.topologyQueue(m.Root.Topology)
	case *silenceReport:
		if m.Topology < len(p.Streams) {
			return reportQueue
		}
		return p.topologyQueue(m.Topology)
	case *Pulled:
		if m.Topology < len(p.Streams) {
			return timerQueue
		}
		return microbatchQueue
	case rooted:
		return p.topologyQueue(m.root().Topology)
	}
	return AppendQueue
}

func (p *Program) topologyQueue(topology int) Queue {
	switch {
	case topology < len(p.Streams):
		return streamQueue
	case topology < len(p.Streams)+len(p.Microbatches):
		return microbatchQueue
	}
	return QueryQueue
}
