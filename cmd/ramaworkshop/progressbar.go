package main

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync/atomic"
	"time"
)

// meter is the progress bar of an import or an export.
type meter struct {
	records atomic.Int64
	// done and total measure the progress, in any unit. If total is 0, the meter shows only the record count.
	done, total atomic.Int64
}

// show starts displaying the progress meter if standard error is a terminal. The returned function stops and erases the
// meter.
func (m *meter) show(noun string) (hide func()) {
	line := newProgressLine(os.Stderr)
	if line.screen == nil {
		return func() {}
	}
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		began := time.Now()
		for tick := time.Tick(200 * time.Millisecond); ; {
			select {
			case <-tick:
				line.show(m.line(noun, time.Since(began)))
			case <-stop:
				line.clear()
				return
			}
		}
	}()
	return func() {
		close(stop)
		<-stopped
	}
}

func (m *meter) line(noun string, elapsed time.Duration) string {
	const width = 24
	n := m.records.Load()
	line := fmt.Sprintf("%d %s, %.0f/s", n, noun, float64(n)/elapsed.Seconds())
	if total := m.total.Load(); total > 0 {
		done := min(m.done.Load(), total)
		line = fmt.Sprintf("[%-*s] %3d%%  %s", width, strings.Repeat("#", int(width*done/total)), 100*done/total, line)
	}
	return line
}

// meteredReader is an io.Reader that advances a progress meter by the number of bytes read.
type meteredReader struct {
	r io.Reader
	m *meter
}

func (r meteredReader) Read(b []byte) (int, error) {
	n, err := r.r.Read(b)
	r.m.done.Add(int64(n))
	return n, err
}
