package bench

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"time"
)

// browser is a headless Chromium with one tab, controlled over a pipe with the DevTools protocol.
// Each message is JSON followed by a NUL byte.
type browser struct {
	server       *child
	dir          string
	requestPipe  *os.File
	responses    *bufio.Reader
	responsePipe *os.File
	lastID       int
	session      string
}

// findBrowser returns the path of a Chromium or Chrome executable. It returns "" on Windows, or if PATH has no such
// executable.
func findBrowser() string {
	if runtime.GOOS == "windows" {
		return ""
	}
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome", "google-chrome-stable"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	return ""
}

// openBrowser starts a browser that caches nothing.
func openBrowser(path string) (b *browser, err error) {
	b = &browser{}
	var stderr bytes.Buffer
	defer func() {
		if err == nil {
			return
		}
		// Stop the browser first, so that its error output is complete.
		closeErr := b.close()
		lines := strings.Split(strings.TrimSpace(stderr.String()), "\n")
		err = errors.Join(fmt.Errorf("%s: %w: %s", path, err, lines[len(lines)-1]), closeErr)
	}()
	if b.dir, err = os.MkdirTemp("", "ramaworkshop-bench-"); err != nil {
		return b, err
	}
	attr, err := childAttr("", "", syscall.SIGKILL)
	if err != nil {
		return b, err
	}
	childIn, to, err := os.Pipe()
	if err != nil {
		return b, err
	}
	b.requestPipe = to
	from, childOut, err := os.Pipe()
	if err != nil {
		return b, err
	}
	b.responsePipe, b.responses = from, bufio.NewReader(from)
	if err := errors.Join(setBlocking(childIn), setBlocking(childOut)); err != nil {
		return b, err
	}
	cmd := exec.Command(path, "--headless", "--disable-gpu", "--disable-background-networking",
		"--disable-component-update", "--no-first-run", "--window-size=1280,800", "--user-data-dir="+b.dir,
		"--remote-debugging-pipe", "about:blank")
	if os.Geteuid() == 0 { // Chromium's sandbox does not work as root
		cmd.Args = append(cmd.Args, "--no-sandbox")
	}
	cmd.ExtraFiles, cmd.SysProcAttr = []*os.File{childIn, childOut}, attr
	cmd.Stderr = &stderr
	server, err := startChild(cmd)
	if err == nil {
		b.server = server
	}
	// Close this process's copies of the pipe ends that the browser has inherited. Otherwise, reads from the pipe would
	// not return EOF when the browser exits.
	if err := errors.Join(err, childIn.Close(), childOut.Close()); err != nil {
		return b, err
	}
	var target struct{ TargetID string }
	if err := b.call("Target.createTarget", map[string]any{"url": "about:blank"}, &target); err != nil {
		return b, err
	}
	var session struct{ SessionID string }
	err = b.call("Target.attachToTarget", map[string]any{"targetId": target.TargetID, "flatten": true}, &session)
	if err != nil {
		return b, err
	}
	b.session = session.SessionID
	for _, on := range []string{"Page.enable", "Network.enable"} {
		if err := b.call(on, nil, nil); err != nil {
			return b, err
		}
	}
	return b, b.call("Network.setCacheDisabled", map[string]any{"cacheDisabled": true}, nil)
}

func (b *browser) close() error {
	err := b.server.stop(syscall.SIGTERM)
	for _, f := range []*os.File{b.requestPipe, b.responsePipe} {
		if f != nil {
			err = errors.Join(err, f.Close())
		}
	}
	if b.dir != "" {
		err = errors.Join(err, os.RemoveAll(b.dir))
	}
	return err
}

// browserTimeout is the timeout for a response from the browser.
const browserTimeout = 20 * time.Second

// call invokes a DevTools method and waits for the result, ignoring any events.
func (b *browser) call(method string, params map[string]any, result any) error {
	b.lastID++
	q, err := json.Marshal(struct {
		ID        int            `json:"id"`
		Method    string         `json:"method"`
		Params    map[string]any `json:"params,omitempty"`
		SessionID string         `json:"sessionId,omitempty"` // identifies the target tab; empty for the browser
	}{b.lastID, method, params, b.session})
	if err != nil {
		return err
	}
	limit := time.Now().Add(browserTimeout)
	if err := errors.Join(b.requestPipe.SetWriteDeadline(limit), b.responsePipe.SetReadDeadline(limit)); err != nil {
		return err
	}
	if _, err := b.requestPipe.Write(append(q, 0)); err != nil {
		return fmt.Errorf("%s: %w", method, err)
	}
	for {
		line, err := b.responses.ReadBytes(0)
		if err != nil {
			return fmt.Errorf("%s: %w", method, err)
		}
		var a struct {
			ID     int
			Result json.RawMessage
			Error  *struct{ Message string }
		}
		if err := json.Unmarshal(line[:len(line)-1], &a); err != nil {
			return fmt.Errorf("%s: %w", method, err)
		}
		switch {
		case a.ID != b.lastID:
			continue
		case a.Error != nil:
			return fmt.Errorf("%s: %s", method, a.Error.Message)
		case result != nil:
			return json.Unmarshal(a.Result, result)
		}
		return nil
	}
}

// pageLoad holds the measurements of a page load.
type pageLoad struct {
	// After is the time from navigation to the first contentful paint, in milliseconds.
	After float64
	// Bytes is the transferred size of the page and of the resources that were loaded before the first paint.
	Bytes float64
}

// firstPaintScript is a JavaScript expression that waits for a page's first contentful paint. It is a format string,
// whose argument is the page's URL.
const firstPaintScript = `new Promise((done, fail) => {
	const page = performance.getEntriesByType("navigation")[0]
	if (location.href !== %q) return fail("it is " + location.href)
	new PerformanceObserver(all => {
		const first = all.getEntriesByName("first-contentful-paint")[0]
		if (!first) return
		const needed = performance.getEntriesByType("resource").filter(r => r.initiatorType !== "fetch")
		done({after: first.startTime, bytes: [page, ...needed].reduce((sum, r) => sum + r.transferSize, 0)})
	}).observe({type: "paint", buffered: true})
})`

// open navigates to a page, and measures the time and the bytes needed until the first paint.
func (b *browser) open(ctx context.Context, address string) (p pageLoad, err error) {
	if err := ctx.Err(); err != nil {
		return p, err
	}
	var result struct{ ErrorText string }
	if err := b.call("Page.navigate", map[string]any{"url": address}, &result); err != nil || result.ErrorText != "" {
		return p, fmt.Errorf("%s: %w", address, errors.Join(err, errors.New(result.ErrorText)))
	}
	var got struct {
		Result           struct{ Value pageLoad }
		ExceptionDetails *struct {
			Exception struct{ Value, Description string }
		}
	}
	err = b.call("Runtime.evaluate", map[string]any{
		"expression": fmt.Sprintf(firstPaintScript, address), "awaitPromise": true, "returnByValue": true,
	}, &got)
	if e := got.ExceptionDetails; err == nil && e != nil {
		err = errors.New(e.Exception.Value + e.Exception.Description)
	}
	if err != nil {
		err = fmt.Errorf("%s: %w", address, err)
	}
	return got.Result.Value, err
}
