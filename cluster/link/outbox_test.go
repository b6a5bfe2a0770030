package link

import (
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
)

// TestOutboxMemory checks that the outbox allocates little more than the size of its messages, and does not copy long
// messages.
func TestOutboxMemory(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for _, c := range []struct {
		name               string
		minSize, sizeLimit int
		maxRatio           float64 // the maximum number of bytes allocated per byte sent
	}{
		{"short", 50, 150, 1.7},
		{"around what is copied", maxCopiedSize - 500, maxCopiedSize + 500, 0.8},
		{"mixed", 10, 10 * maxCopiedSize, 0.2},
		{"long", 100 << 10, 300 << 10, 0.005},
		{"in parts", frameSize + 1, 3 * frameSize, 0.001},
	} {
		var messages [][]byte
		total := 0
		for total < window {
			m := make([]byte, c.minSize+random.IntN(c.sizeLimit-c.minSize))
			messages = append(messages, m)
			total += len(m)
		}
		var o outbox
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		for _, m := range messages {
			o.add(m)
		}
		runtime.ReadMemStats(&after)
		if each := float64(after.TotalAlloc-before.TotalAlloc) / float64(total); each > c.maxRatio {
			t.Errorf("%s: %.4f bytes are allocated for each that is sent, not up to %.4f", c.name, each, c.maxRatio)
		}
	}
}

// TestOutboxFrames checks that messages of all lengths survive framing unchanged.
func TestOutboxFrames(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 2))
	o := outbox{first: 1}
	var sent, got [][]byte
	var long []byte
	const count = 600
	for i := range count {
		m := noise[random.IntN(900):][:random.IntN([]int{1, 100, 2 * maxCopiedSize, 2 * frameSize}[random.IntN(4)])]
		sent = append(sent, m)
		o.add(m)
		for o.ready() && (random.IntN(30) == 0 || i == count-1) {
			f, number := o.take()
			body := slices.Concat(f.body...)
			if len(body) != f.size || len(body) > frameSize+3 {
				t.Fatalf("a frame of %d bytes says that it has %d", len(body), f.size)
			}
			if f.kind == kindMessages {
				got = splitMessages(body, got)
			} else if long = append(long, body...); len(long) == f.total {
				got, long = append(got, long), nil
			}
			if err := o.dropAcked(number); err != nil {
				t.Fatal(err)
			}
		}
	}
	if len(got) != len(sent) || o.bytes != 0 {
		t.Fatalf("%d of %d came, and %d bytes wait", len(got), len(sent), o.bytes)
	}
	for i, m := range got {
		if string(m) != string(sent[i]) {
			t.Fatalf("message %d has %d bytes, not the %d that were sent", i, len(m), len(sent[i]))
		}
	}
}
