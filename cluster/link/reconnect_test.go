package link

import (
	"context"
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

var (
	seeds = flag.Int("seeds", 100, "how many random histories TestWhateverBreaks plays")
	seed  = flag.Uint64("seed", 0, "the only one that it plays")
)

// A linkLog records the messages sent and received on one link in a randomized test.
type linkLog struct {
	mu       sync.Mutex
	ends     [2]*linkLogEnd // the client's end and the worker's end
	firstErr error
}

type linkLogEnd struct {
	log       *linkLog
	link      *Link
	sent, got int
	goneErr   error
}

var noise = func() []byte {
	b := make([]byte, 2*frameSize+1000)
	r := rand.NewChaCha8([32]byte{})
	r.Read(b)
	return b
}()

// testMessage returns message n, whose length and content are derived from n.
func testMessage(n int) []byte {
	size := n * 7 % 300
	if n%97 == 96 {
		size = frameSize*(n%5)/2 + n%3
	}
	return append(binary.BigEndian.AppendUint32(make([]byte, 0, size+4), uint32(n)), noise[n%990:][:size]...)
}

func (e *linkLogEnd) send(count int) {
	for range count {
		if e.link.Send(testMessage(e.sent)) != nil {
			return
		}
		e.log.mu.Lock()
		e.sent++
		e.log.mu.Unlock()
	}
}

func (e *linkLogEnd) fail(format string, args ...any) {
	if e.log.firstErr == nil {
		e.log.firstErr = fmt.Errorf(format, args...)
	}
}

func (e *linkLogEnd) Receive(l *Link, messages [][]byte) {
	if len(messages)%3 == 0 { // sometimes delay, so that connections break while the handler runs
		time.Sleep(time.Duration(len(messages)) * time.Millisecond)
	}
	e.log.mu.Lock()
	defer e.log.mu.Unlock()
	for _, m := range messages {
		if string(m) != string(testMessage(e.got)) {
			e.fail("%s got %d bytes that begin with %x, where message %d was next", l.host.o.Self, len(m), m[:4], e.got)
		}
		e.got++
	}
	if e.goneErr != nil {
		e.fail("%s got messages after Gone", l.host.o.Self)
	}
}

func (e *linkLogEnd) Gone(l *Link, err error) {
	e.log.mu.Lock()
	defer e.log.mu.Unlock()
	if e.goneErr != nil {
		e.fail("%s was told twice: %v, %v", l.host.o.Self, e.goneErr, err)
	}
	e.goneErr = err
}

// A randomRun is the state of one randomized test: a client, a worker, and a network that breaks connections. Both
// processes restart occasionally.
type randomRun struct {
	net          Memory
	random       *rand.Rand
	current      *linkLog
	hosts        [2]*Host
	dead         []*Host
	incarnations [2]uint64

	mu           sync.Mutex // guards the fields that Fate and Dial use
	fates        *rand.Rand
	breakRate    int // on average, one in this many frames breaks the connection
	activeClient uint64
}

func (h *randomRun) fate(string, int) Fate {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.breakRate > 0 && h.fates.IntN(h.breakRate) == 0 {
		return []Fate{Last, Lost}[h.fates.IntN(2)]
	}
	return Arrives
}

// setBreakRate sets how often connections break, and returns the previous rate. A rate of 100 means about one break per
// 100 frames, and 0 means never.
func (h *randomRun) setBreakRate(rate int) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	oldRate := h.breakRate
	h.breakRate = rate
	return oldRate
}

// start starts a new client (side 0) or worker (side 1). The previous one becomes unreachable.
func (h *randomRun) start(side int) {
	h.mu.Lock()
	h.incarnations[side]++
	process := h.incarnations[side]
	if side == 0 {
		h.activeClient = process
	}
	h.mu.Unlock()
	if before := h.hosts[side]; before != nil {
		h.dead = append(h.dead, before)
	}
	host := New(Options{
		Self: Peer{[]string{"client", "worker"}[side], process},
		Dial: func(ctx context.Context, addr string) (Conn, error) {
			h.mu.Lock()
			defer h.mu.Unlock()
			if h.activeClient != process {
				return nil, errors.New("this process has ended")
			}
			return h.net.Dial(ctx, addr)
		},
		Accept: func(l *Link, _ []byte) (Handler, error) {
			end := h.current.ends[1]
			end.link = l
			return end, nil
		},
	})
	h.hosts[side] = host
	if side == 1 {
		h.net.Listen("w:1", host)
	}
	h.net.Break("w:1")
}

func (h *randomRun) dial() error {
	s := &linkLog{}
	s.ends = [2]*linkLogEnd{{log: s}, {log: s}}
	h.current = s
	l := h.hosts[0].Dial("w:1", "worker", nil, s.ends[0])
	s.ends[0].link = l
	return l.Ready(context.Background())
}

func (h *randomRun) run() error {
	h.net.Fate = h.fate
	h.start(1)
	h.start(0)
	if err := h.dial(); err != nil {
		return err
	}
	for range 30 {
		if h.random.IntN(10) == 0 {
			if err := h.restart(h.random.IntN(2)); err != nil {
				return err
			}
		}
		h.current.ends[h.random.IntN(2)].send(h.random.IntN(60))
		time.Sleep(time.Duration(h.random.IntN(40)) * time.Millisecond)
		if h.random.IntN(10) == 0 {
			h.net.Break("w:1")
		}
	}
	// Neither side restarts, so every message must arrive.
	for _, e := range h.current.ends {
		if err := e.link.Room(context.Background(), 0); err != nil {
			return err
		}
	}
	h.current.mu.Lock()
	defer h.current.mu.Unlock()
	for i, e := range h.current.ends {
		if other := h.current.ends[1-i]; e.sent != other.got {
			return fmt.Errorf("%d messages were sent, %d came", e.sent, other.got)
		}
		if e.goneErr != nil {
			return fmt.Errorf("the link ended: %w", e.goneErr)
		}
	}
	return h.current.firstErr
}

// restart restarts the client (side 0) or the worker (side 1), and checks that the surviving side is notified exactly
// once. The survivor may miss messages only at the end of the stream.
func (h *randomRun) restart(side int) error {
	before := h.current
	h.start(side)
	var err error
	if side == 0 {
		err = h.dial()
	}
	time.Sleep(3 * time.Second)
	oldRate := h.setBreakRate(0) // stop breaking connections, so that reconnecting can succeed
	time.Sleep(3 * time.Second)
	h.setBreakRate(oldRate)
	before.mu.Lock()
	survivor := before.ends[1-side]
	if err == nil && before.firstErr != nil {
		err = before.firstErr
	} else if err == nil && !errors.Is(survivor.goneErr, ErrRestarted) {
		err = fmt.Errorf("the other side started anew, and Gone was told: %v", survivor.goneErr)
	} else if err == nil && survivor.got > before.ends[side].sent {
		err = fmt.Errorf("%d messages were sent, %d came", before.ends[side].sent, survivor.got)
	}
	before.mu.Unlock()
	if err == nil && side == 1 {
		err = h.dial()
	}
	return err
}

func TestWhateverBreaks(t *testing.T) {
	suite.OnlyMedium(t)
	play := func(seed uint64) {
		var err error
		synctest.Test(t, func(t *testing.T) {
			h := &randomRun{random: rand.New(rand.NewPCG(seed, 1)), fates: rand.New(rand.NewPCG(seed, 2)),
				breakRate: []int{0, 4, 20, 100}[seed%4]}
			err = h.run()
			for _, host := range append(h.dead, h.hosts[:]...) {
				host.Close()
			}
		})
		if err != nil {
			t.Fatalf("-seed %d: %v", seed, err)
		}
	}
	if *seed != 0 {
		play(*seed)
		return
	}
	for s := range *seeds {
		play(uint64(s + 1))
	}
}
