package lineinput

import (
	"io"
	"os"
	"os/signal"
	"time"
)

func terminalReader(f *os.File) io.Reader { return console{f} }

// console continues reading after Ctrl+C, which ends a read of a Windows console like the end of the input.
type console struct{ f *os.File }

// signalDelay is how long the signal may follow the end of the read. Windows delivers it on a new thread.
const signalDelay = 200 * time.Millisecond

// Read implements io.Reader.
func (c console) Read(b []byte) (int, error) {
	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, os.Interrupt)
	defer signal.Stop(interrupts)
	for {
		n, err := c.f.Read(b)
		if err == nil {
			return n, nil
		}
		select {
		case <-interrupts:
		case <-time.After(signalDelay):
			return n, err
		}
	}
}
