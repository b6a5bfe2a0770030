package link

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
)

// Memory is an in-process transport with fault injection, for tests.
type Memory struct {
	// Fate, if set, is called for each frame, and decides whether the frame arrives or the connection breaks. It gets
	// the dialed address and the frame's number. Each connection numbers its frames from 0, counting both directions
	// and the handshake. Fate must not call methods of the Memory.
	Fate func(addr string, frame int) Fate

	mu    sync.Mutex
	hosts map[string]Server
	pipes map[*pipe]bool
}

// Fate is the outcome of sending a frame through Memory, the in-process transport for tests.
type Fate int

const (
	Arrives Fate = iota
	Last         // the frame arrives, then the connection fails
	Lost         // the connection fails, losing this frame and all others in flight
)

// Listen registers h at addr. A nil h removes the listener.
func (m *Memory) Listen(addr string, h Server) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.hosts == nil {
		m.hosts, m.pipes = map[string]Server{}, map[*pipe]bool{}
	}
	m.hosts[addr] = h
}

// Dial implements Options.Dial.
func (m *Memory) Dial(_ context.Context, addr string) (Conn, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	h := m.hosts[addr]
	if h == nil {
		return nil, fmt.Errorf("nothing is listening at %s", addr)
	}
	p := &pipe{network: m, addr: addr}
	p.changed.L = &p.mu
	m.pipes[p] = true
	go h.Serve(pipeEnd{p, 1})
	return pipeEnd{p, 0}, nil
}

// Break breaks all connections to an address. Frames in flight are lost.
func (m *Memory) Break(addr string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for p := range m.pipes {
		if p.addr == addr {
			p.mu.Lock()
			p.end(true)
			p.mu.Unlock()
		}
	}
}

// pipeCapacity is how many frames a pipe buffers in each direction before Send blocks.
const pipeCapacity = 16

var errBroken = errors.New("the connection was broken")

type pipe struct {
	network *Memory
	addr    string
	mu      sync.Mutex
	changed sync.Cond
	sent    int
	ended   bool
	queues  [2][][]byte // frames to the dialer, and frames to the listener
}

// end closes the pipe. Buffered frames can still be received, unless discard is set.
func (p *pipe) end(discard bool) {
	p.ended = true
	if discard {
		p.queues = [2][][]byte{}
	}
	p.changed.Broadcast()
}

type pipeEnd struct {
	*pipe
	side int
}

func (e pipeEnd) Send(frame [][]byte) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	to := &e.queues[1-e.side]
	for !e.ended && len(*to) >= pipeCapacity {
		e.changed.Wait()
	}
	if e.ended {
		return errBroken
	}
	fate := Arrives
	if e.network.Fate != nil {
		fate = e.network.Fate(e.addr, e.sent)
	}
	e.sent++
	*to = append(*to, slices.Concat(frame...))
	if fate != Arrives {
		e.end(fate == Lost)
	}
	e.changed.Broadcast()
	return nil
}

func (e pipeEnd) Receive() ([]byte, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	from := &e.queues[e.side]
	for !e.ended && len(*from) == 0 {
		e.changed.Wait()
	}
	if len(*from) == 0 {
		return nil, errBroken
	}
	frame := (*from)[0]
	*from = (*from)[1:]
	e.changed.Broadcast()
	return frame, nil
}

func (e pipeEnd) Close() {
	e.mu.Lock()
	e.end(false)
	e.mu.Unlock()
	e.network.mu.Lock()
	delete(e.network.pipes, e.pipe)
	e.network.mu.Unlock()
}

func (e pipeEnd) Remote() string {
	if e.side == 0 {
		return e.addr
	}
	return "a client of " + e.addr
}
