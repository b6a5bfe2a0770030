package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/node"
)

// transferMemory returns a benchmark that appends and exports about size bytes of data. It measures the peak memory of
// the append and export commands. Both commands stream the data, so their memory use should not depend on size.
func transferMemory(size int) func(context.Context) (Figure, error) {
	return func(ctx context.Context) (Figure, error) {
		f := Figure{
			Name: "transfer-memory", Unit: "MB", RatioAtMost: 1.25, Peer: "the same with a tenth of the data",
			What: fmt.Sprintf("peak resident memory of the append or export command for %d MB of JSON Lines", size>>20),
		}
		if _, err := peakMemory(os.Getpid()); err != nil {
			f.Skipped = "the peak memory of a process is available only on Linux"
			return f, nil
		}
		in, out, err := transferPeaks(ctx, size)
		if err != nil {
			return f, err
		}
		f.Value, f.Note = max(in, out), fmt.Sprintf("import %.0f MB, export %.0f MB", in, out)
		in, out, err = transferPeaks(ctx, size/10)
		f.PeerValue = max(in, out)
		return f, err
	}
}

// transferPeaks returns the peak memory use, in MB, of importing and of exporting about size bytes. It uses a new
// cluster.
func transferPeaks(ctx context.Context, size int) (in, out float64, err error) {
	_, host, cleanup, err := deployWordsWith(ctx, node.Config{}, 1)
	defer func() { err = errors.Join(err, cleanup()) }()
	if err != nil {
		return 0, 0, err
	}
	var block []byte
	for i := range 1000 {
		block = fmt.Appendf(block, "{\"body\":%q,\"text\":\"word-%d\"}\n", strings.Repeat(fmt.Sprintf("%04d", i), 250), i)
	}
	blocks := make([]io.Reader, size/len(block)+1)
	for i := range blocks {
		blocks[i] = bytes.NewReader(block)
	}
	in, err = commandMemory(ctx, io.MultiReader(blocks...), io.Discard,
		"append", "--cluster", host.Address(), "Words", "*words", "-")
	if err != nil {
		return 0, 0, err
	}
	var exported byteCounter
	out, err = commandMemory(ctx, nil, &exported, "export", "--cluster", host.Address(), "Words", "*words")
	if want := len(blocks) * len(block); err == nil && int(exported) != want {
		err = fmt.Errorf("imported %d bytes, but exported %d", want, exported)
	}
	return in, out, err
}

type byteCounter int

func (n *byteCounter) Write(b []byte) (int, error) {
	*n += byteCounter(len(b))
	return len(b), nil
}

// commandMemory runs this program as a child process, and returns the child's peak memory in MB. It reads the peak from
// /proc, because the wait4 system call would also count the parent's memory.
func commandMemory(ctx context.Context, stdin io.Reader, stdout io.Writer, args ...string) (peak float64, err error) {
	exe, err := os.Executable()
	if err != nil {
		return 0, err
	}
	var stderr bytes.Buffer
	cmd := clientCommand(ctx, exe, args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = stdin, stdout, &stderr
	c, err := startChild(cmd)
	if err != nil {
		return 0, err
	}
	for tick := time.Tick(5 * time.Millisecond); ; {
		select {
		case <-tick:
			if now, err := peakMemory(cmd.Process.Pid); err == nil { // peakMemory fails once the process has exited
				peak = max(peak, now)
			}
		case <-c.done:
			if c.err != nil {
				return 0, fmt.Errorf("%s: %w: %s", args[0], c.err, &stderr)
			}
			return peak, nil
		}
	}
}

var highWaterMark = regexp.MustCompile(`VmHWM:\s*(\d+) kB`)

// peakMemory returns the highest resident memory of a running process so far, in MB.
func peakMemory(pid int) (float64, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	m := highWaterMark.FindSubmatch(status)
	if m == nil {
		return 0, errors.Join(fmt.Errorf("the status of process %d has no VmHWM", pid), err)
	}
	kB, err := strconv.ParseFloat(string(m[1]), 64)
	return kB / 1024, err
}
