package link

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
)

// Memory connects the hosts of one process, for tests: its connections break where the test wants it.
type Memory struct {
	// Fate, if it is there, decides on each frame that is sent over a connection to an address: number counts those of
	// that connection, both ways, from 0. The greeting and its answer are frames, too. It must not call the Memory.
	Fate func(addr string, number int) Fate

	mu    sync.Mutex
	hosts map[string]Server
	pipes map[*pipe]bool
}

// Fate is what becomes of a frame in a Memory.
type Fate int

const (
	Arrives Fate = iota
	Last         // it arrives, then the connection is over
	Lost         // the connection is over; this frame is lost, and all that have not been received yet
)

// Listen lets a host be reached at an address, or nobody if h is nil.
func (m *Memory) Listen(addr string, h Server) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.hosts == nil {
		m.hosts, m.pipes = map[string]Server{}, map[*pipe]bool{}
	}
	m.hosts[addr] = h
}

// Dial is for Options.Dial.
func (m *Memory) Dial(_ context.Context, addr string) (Conn, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	h := m.hosts[addr]
	if h == nil {
		return nil, fmt.Errorf("nothing is listening at %s", addr)
	}
	p := &pipe{of: m, addr: addr}
	p.moved.L = &p.mu
	m.pipes[p] = true
	go h.Serve(pipeEnd{p, 1})
	return pipeEnd{p, 0}, nil
}

// Break breaks all connections to an address; what has not been received yet is lost.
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

// pipeRoom is how many frames a pipe holds each way until Send waits.
const pipeRoom = 16

var errBroke = errors.New("the connection was broken")

type pipe struct {
	of    *Memory
	addr  string
	mu    sync.Mutex
	moved sync.Cond
	sent  int
	ended bool
	ways  [2][][]byte // frames to the one who dialed, and to the one who was dialed
}

// end ends the pipe. Unless they are lost, frames that were sent before can still be received.
func (p *pipe) end(lost bool) {
	p.ended = true
	if lost {
		p.ways = [2][][]byte{}
	}
	p.moved.Broadcast()
}

type pipeEnd struct {
	*pipe
	side int
}

func (e pipeEnd) Send(frame [][]byte) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	to := &e.ways[1-e.side]
	for !e.ended && len(*to) >= pipeRoom {
		e.moved.Wait()
	}
	if e.ended {
		return errBroke
	}
	fate := Arrives
	if e.of.Fate != nil {
		fate = e.of.Fate(e.addr, e.sent)
	}
	e.sent++
	*to = append(*to, slices.Concat(frame...))
	if fate != Arrives {
		e.end(fate == Lost)
	}
	e.moved.Broadcast()
	return nil
}

func (e pipeEnd) Receive() ([]byte, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	from := &e.ways[e.side]
	for !e.ended && len(*from) == 0 {
		e.moved.Wait()
	}
	if len(*from) == 0 {
		return nil, errBroke
	}
	frame := (*from)[0]
	*from = (*from)[1:]
	e.moved.Broadcast()
	return frame, nil
}

func (e pipeEnd) Close() {
	e.mu.Lock()
	e.end(false)
	e.mu.Unlock()
	e.of.mu.Lock()
	delete(e.of.pipes, e.pipe)
	e.of.mu.Unlock()
}

func (e pipeEnd) Remote() string {
	if e.side == 0 {
		return e.addr
	}
	return "a client of " + e.addr
}
