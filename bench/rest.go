package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/node"
)

// restAppend compares the rate of sequential appends through the REST API and through the Go client.
func restAppend(ctx context.Context) (f Figure, err error) {
	f = Figure{
		Name: "rest-append", Unit: "/s", AtLeast: 0.5,
		What: "sequential appends/s with full ack over HTTP and JSON",
		Peer: "a Go client",
	}
	c, n, cleanup, err := deployWordsWith(ctx, node.Config{HTTP: "127.0.0.1:0"}, 1)
	defer func() { err = errors.Join(err, cleanup()) }()
	if err != nil {
		return f, err
	}
	record := word{"word"}
	overHTTP := func() error {
		r, err := http.NewRequestWithContext(ctx, http.MethodPost, n.HTTP()+"/rest/Words/depot/*words/append",
			bytes.NewReader([]byte(`{"data": {"text": "word"}}`)))
		if err != nil {
			return err
		}
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		body, err := io.ReadAll(resp.Body)
		if err == nil && resp.StatusCode != http.StatusOK {
			err = fmt.Errorf("append over HTTP returned %s: %s", resp.Status, body)
		}
		return err
	}
	direct := func() error {
		_, err := c.Depot("Words", "*words").Append(ctx, record)
		return err
	}
	err = f.alternate(
		func() (float64, error) { return sequentialRate(2000, overHTTP) },
		func() (float64, error) { return sequentialRate(2000, direct) })
	return f, err
}

// sequentialRate runs the callback n times in sequence, and returns the calls per second.
func sequentialRate(n int, do func() error) (float64, error) {
	start := time.Now()
	for range n {
		if err := do(); err != nil {
			return 0, err
		}
	}
	return float64(n) / time.Since(start).Seconds(), nil
}
