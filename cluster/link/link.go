package link

import (
	"context"
	"fmt"
	"sync"
)

// Longest is how long a message may be.
const Longest = 256 << 20

// A Link carries messages both ways between this process and another one. Its methods may be called from anywhere, also
// from handlers.
type Link struct {
	host     *Host
	handler  Handler
	number   uint64
	attempt  uint64 // to connect, the last one
	addr     string
	want     string // ID of the process that was dialed
	greeting []byte

	alive   context.Context // ends with the link
	finish  context.CancelFunc
	up      chan struct{} // closed with the first connection
	decided chan struct{} // closed when Accept has returned, of a link that another process dialed

	// reading is held while a frame is taken: a new connection waits for the end of that.
	reading sync.Mutex
	long    []byte // what has come of a message in parts

	mu     sync.Mutex
	work   sync.Cond // for the one who writes: there may be something, or another connection
	peer   Peer
	met    bool  // peer is known
	conn   Conn  // that carries the link now, or nil
	broken error // what was wrong with the last connection, or the last attempt
	breaks int
	lost   func() bool // stops what ends the link when no connection comes
	err    error       // why the link has ended
	say    *ending     // what the other side is told of it
	mute   bool        // the handler is told nothing more

	sending Conn // the connection on which a frame is being sent, or nil
	turns   alternation

	out   outbox
	rooms []room
	most  int // the largest most of rooms
	in    inbox
}

// A room is somebody who waits until no more than most bytes wait.
type room struct {
	most int
	free chan struct{}
}

func newLink(h *Host, handler Handler) *Link {
	l := &Link{host: h, handler: handler, up: make(chan struct{}), decided: make(chan struct{})}
	l.alive, l.finish = context.WithCancel(context.Background())
	l.work.L = &l.mu
	l.out.first = 1
	return l
}

// Peer is the process on the other side. Of a dialed link it is known when Ready has returned.
func (l *Link) Peer() Peer {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.peer
}

// Send sends a message, which the caller does not change any more. It never waits: look at Waiting, or call Room,
// before you send much. It fails when the link has ended, with the same error as Gone, and for a message longer than
// Longest.
func (l *Link) Send(message []byte) error {
	if len(message) > Longest {
		return fmt.Errorf("a message of %d bytes exceeds the link's limit of %d bytes: split it into several messages",
			len(message), Longest)
	}
	l.mu.Lock()
	if l.err != nil {
		l.mu.Unlock()
		return l.err
	}
	l.out.add(message)
	replies := l.turns.replies()
	l.turns.count(1)
	sent := replies && l.sendDirectly()
	l.mu.Unlock()
	if !sent {
		l.work.Broadcast()
	}
	return nil
}

// Connected reports whether there is a connection now. A link outlives a break for a while.
func (l *Link) Connected() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.conn != nil
}

// Waiting is how many bytes were sent and are not confirmed: the other side's handler is not done with them.
func (l *Link) Waiting() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.out.bytes
}

// Room waits until at most so many bytes are Waiting. With 0, all that was sent is handled. It fails when the link or
// ctx ends before.
func (l *Link) Room(ctx context.Context, most int) error {
	l.mu.Lock()
	if l.err != nil || l.out.bytes <= most {
		defer l.mu.Unlock()
		return l.err
	}
	r := room{most, make(chan struct{})}
	l.rooms, l.most = append(l.rooms, r), max(l.most, most)
	l.mu.Unlock()
	select {
	case <-r.free:
		return nil
	case <-l.alive.Done():
		return l.err
	case <-ctx.Done():
		l.giveUp(r)
		return fmt.Errorf("%d bytes are still queued for %s: %w", l.Waiting(), l.name(), ctx.Err())
	}
}

func (l *Link) giveUp(r room) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, other := range l.rooms {
		if other.free == r.free {
			l.rooms = append(l.rooms[:i], l.rooms[i+1:]...)
			return
		}
	}
}

// confirm drops what the other side has handled, and lets in who waited for that.
func (l *Link) confirm(number uint64) error {
	full := !l.out.ready()
	if err := l.out.confirm(number); err != nil {
		return err
	}
	if full && l.out.ready() {
		l.work.Signal()
	}
	l.letIn()
	return nil
}

func (l *Link) letIn() {
	if len(l.rooms) == 0 || l.out.bytes > l.most {
		return
	}
	still := l.rooms[:0]
	l.most = 0
	for _, r := range l.rooms {
		if l.out.bytes <= r.most {
			close(r.free)
		} else {
			still, l.most = append(still, r), max(l.most, r.most)
		}
	}
	clear(l.rooms[len(still):])
	l.rooms = still
}

// Ready waits until the other process has taken the link. It fails when it refuses, and when ctx ends: then the error
// says what was wrong last.
func (l *Link) Ready(ctx context.Context) error {
	select {
	case <-l.up:
	case <-l.alive.Done():
	case <-ctx.Done():
	}
	l.mu.Lock()
	met, broken, err := l.met, l.broken, l.err
	l.mu.Unlock()
	if met || err != nil {
		return err
	}
	if broken == nil {
		return fmt.Errorf("%s has not responded yet: %w", l.name(), ctx.Err())
	}
	return fmt.Errorf("%s is not reachable yet (%w): %w", l.name(), ctx.Err(), broken)
}

// Close ends the link, for the other side as well. The handler is told nothing more, unless it is just being told.
// Messages that are Waiting may not arrive any more.
func (l *Link) Close() {
	l.end(&ending{ErrClosed, "this process has closed the link to " + l.name()},
		&ending{ErrClosed, l.host.o.Self.String() + " has closed the link"}, false)
}

// name tells users who is on the other side.
func (l *Link) name() string {
	p := l.Peer()
	switch {
	case p.ID != "":
		return fmt.Sprintf("%s (%s)", p, l.addr)
	case l.want != "":
		return fmt.Sprintf("%s (%s)", l.want, l.addr)
	}
	return l.addr
}

// end ends the link, once. The other side is told what it should know, and the handler why, if it is to.
func (l *Link) end(why, say *ending, tell bool) {
	l.mu.Lock()
	if l.err != nil {
		l.mu.Unlock()
		return
	}
	l.err = why
	l.out = outbox{first: 1}
	l.mute = !tell
	c := l.conn
	l.say = say
	if l.lost != nil {
		l.lost()
	}
	run := tell && l.in.begin()
	l.mu.Unlock()
	l.finish()
	l.work.Broadcast()
	if run {
		l.host.start(l.deliver)
	}
	if c != nil && say != nil {
		l.host.o.After(farewellTime, c.Close)
	} else if c != nil {
		c.Close()
	}
	l.host.forget(l)
}
