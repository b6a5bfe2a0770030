package task

import "fmt"

// A Queue holds one kind of the messages that a turn has left over. The messages of a queue keep their order, but they
// can overtake those of other queues.
type Queue int

// The queues. The exported ones receive most requests of clients.
const (
	AppendQueue     Queue = iota // clients' appends, and the requests that must follow the appends before them
	MirrorQueue                  // the appends of other modules' topologies
	ReadQueue                    // selects, depot reads, proxies, requests for status and commands of operators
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

// QueueOf returns the queue in which m waits. It has no default, because the queue decides what a message waits for on
// a busy thread, and whether a draining thread runs it.
func (p *Program) QueueOf(m Message) Queue {
	switch m := m.(type) {
	case *Select, *morePages, *Read, *Follow, *Watch, *Unwatch, *Locate, *Preview, *ExportDepot, *ExportPState,
		*Failing, *Progress, *Migrations, *Sample:
		return ReadQueue
	case *Skip, *Configure, *Pause: // an operator often sends these because of a backlog
		return ReadQueue
	case *Info:
		if m.Overtakes {
			return ReadQueue
		}
		return AppendQueue
	case *Measure:
		return m.Queue
	case *Ask, *queryTimer, *visitCheck:
		return QueryQueue
	case *wakeUp, *Replay, *rerunRecords, *pull, *tick, *trimNow, *exportTimer, *requestTimer, *Resume, *Wake:
		return timerQueue
	case *migrateTimer, *rewriteTimer:
		return migrationQueue
	case *Broken, *streamTimeoutTimer, *probe:
		return reportQueue
	case *Phase, *Ready, *Processed, *runnerTimer, *notifyTimer, *applyTimer:
		return microbatchQueue
	case *Append:
		return m.queue()
	case *Await, *FindAppend, *owed: // these follow the append that they ask about
		return AppendQueue
	case *Route:
		return p.QueueOf(m.Message)
	case *Done:
		return p.reportQueueOf(m.Root.Topology)
	case *probeAnswer: // it must not overtake the reports
		return p.reportQueueOf(m.Asker.Topology)
	case *silenceReport:
		return p.reportQueueOf(m.Topology)
	case *Pulled:
		if m.Topology < len(p.Streams) {
			return timerQueue
		}
		return microbatchQueue
	case *Hop, *Page, *Body, *Each, *Round, *Packet:
		return p.topologyQueue(m.(rooted).root().Topology)
	case *Async, *Away: // a scheduler handles these, so no thread receives them
	}
	panic(fmt.Sprintf("task: %T has no queue", m))
}

func (m *Append) queue() Queue {
	switch {
	case m.own:
		return ownAppendQueue
	case m.By != "":
		return MirrorQueue
	}
	return AppendQueue
}

func (p *Program) reportQueueOf(topology int) Queue {
	if topology < len(p.Streams) {
		return reportQueue
	}
	return p.topologyQueue(topology)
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
