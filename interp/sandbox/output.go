package sandbox

import (
	"bytes"
	"io"
	"sync"
	"unicode/utf8"
)

// Output writes what a program prints, up to a limit; what comes then is dropped, and a sentence says so. It may
// be used by several goroutines.
type Output struct {
	to io.Writer

	mu   sync.Mutex
	left int
	cut  bool
}

// NewOutput makes an Output of at most limit bytes; 0 means as many as a Sandbox takes.
func NewOutput(to io.Writer, limit int) *Output {
	return &Output{to: to, left: or(limit, defaultOutputKB<<10)}
}

const defaultOutputKB = 1024

const tooMuch = "\n(output truncated: the program printed too much)\n"

// Write implements io.Writer. What is too much does not fail for the program.
func (o *Output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	n := len(b)
	if o.cut {
		return n, nil
	}
	if o.cut = n > o.left; o.cut {
		b = append(begun(b[:o.left]), tooMuch...)
	}
	o.left -= n
	if n == 0 {
		return 0, nil
	}
	if _, err := o.to.Write(b); err != nil {
		return 0, err
	}
	return n, nil
}

// begun is the beginning of a longer text without its last, unfinished line; of a long one that is there, up to
// its last whole character.
func begun(b []byte) []byte {
	const long = 200
	end := bytes.LastIndexByte(b, '\n') + 1
	if len(b)-end >= long {
		end = len(b)
		for i := 1; i <= utf8.UTFMax; i++ {
			if last := b[len(b)-i:]; utf8.RuneStart(last[0]) {
				if !utf8.FullRune(last) {
					end -= i
				}
				break
			}
		}
	}
	return b[:end:end]
}

// sent sends what is written to it as frames of a kind.
type sent struct {
	frames *frames
	kind   byte
}

// Write implements io.Writer.
func (s sent) Write(b []byte) (int, error) { return len(b), s.frames.write(s.kind, b) }
