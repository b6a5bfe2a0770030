package supervisor

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"time"
)

// RunOnce buffers at most maxResponseBytes of standard output and maxOutputBytes of standard error.
const maxResponseBytes, maxOutputBytes = 16 << 20, 64 << 10

// RunOnce runs a command to completion in a worker's environment, with the given standard input. The command must print
// a line that contains prefix. RunOnce returns the rest of that line as the response, and fails if there is no such
// line. It also returns the command's other output, with secrets removed.
func (s *Supervisor) RunOnce(
	ctx context.Context, command []string, input []byte, prefix string,
) (response []byte, output string, err error) {
	cmd := s.newCmd(command)
	stdout, stderr := &limitedBuffer{limit: maxResponseBytes}, &limitedBuffer{limit: maxOutputBytes}
	redacted := s.secrets.Writer(stderr)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = bytes.NewReader(input), stdout, redacted
	s.mu.Lock()
	if s.closed {
		err = errors.New("the node is shutting down")
	} else {
		s.running.Add(1)
		defer s.running.Done()
	}
	s.mu.Unlock()
	if err == nil {
		err = s.starts.start(cmd)
	}
	if err != nil {
		return nil, "", fmt.Errorf("cannot start the process: %w", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.ctx, cancel)()
	release := context.AfterFunc(ctx, func() { stop(cmd) })
	// Ignore the exit status. The process reports its result on stdout.
	_ = cmd.Wait()
	release()
	_ = redacted.Flush() // cannot fail: the output goes to a buffer in memory
	printed, response, found := bytes.Cut(stdout.data, []byte(prefix))
	response, _, complete := bytes.Cut(response, []byte("\n"))
	output = s.secrets.String(string(printed))
	output = output[:min(len(output), maxOutputBytes)] + string(stderr.data)
	switch {
	case found && complete:
		return response, output, nil
	case ctx.Err() != nil:
		return nil, output, context.Cause(ctx)
	}
	return nil, output, errors.New(cmd.ProcessState.String())
}

// newCmd returns a command that runs args with the same environment variables as a worker. It does not start the
// command.
func (s *Supervisor) newCmd(args []string) *exec.Cmd {
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Env = s.env
	// Limit the wait for output, because a child of the process may keep the pipes open.
	cmd.WaitDelay = time.Second
	prepare(cmd)
	return cmd
}

// limitedBuffer is a buffer that keeps at most limit bytes, and discards everything written after them.
type limitedBuffer struct {
	limit int
	data  []byte
}

// Write implements io.Writer.
func (l *limitedBuffer) Write(p []byte) (int, error) {
	l.data = append(l.data, p[:min(len(p), l.limit-len(l.data))]...)
	return len(p), nil
}

// commandLine returns the command line for the worker's next process. The callback w.want.Command may block, so its
// context is canceled if the worker is asked to stop.
func (w *worker) commandLine() ([]string, error) {
	if w.want.Command == nil {
		return w.s.cfg.Command, nil
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		select {
		case <-w.leave:
		case <-w.kill:
		case <-ctx.Done():
		}
		cancel()
	}()
	return w.want.Command(ctx)
}
