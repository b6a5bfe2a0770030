package webui

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// maxLogLines is the maximum number of log lines on a page.
const maxLogLines = 1000

// logBody holds the data for showing a worker's log on a page.
type logBody struct {
	worker
	// On:     the worker's process history and log, fetched from its node
	// Silent: the error message, if that fetch failed
	// Find:   the text to search for in the log
	On     *api.Worker
	Silent string
	Find   string
	// Other is the name of the node that stores the log. It is set only on the standalone log page.
	Other string
	// Window is the time range of the page, which a search keeps.
	Window string
}

func (a *pageRequest) logOf(w worker) logBody {
	b := logBody{worker: w, Find: a.r.FormValue("find"), Window: a.r.FormValue("window")}
	var err error
	if b.On, err = a.fetchLog(w, b.Find); err != nil {
		b.Silent = err.Error()
	}
	return b
}

// logPage shows a worker's log. The URL names the node that stores the log, so the page works even if the worker or the
// module no longer exists.
func (a *pageRequest) logPage() (string, any, error) {
	w := worker{Module: a.r.PathValue("module"), Worker: meta.Worker{Node: a.r.FormValue("node")}}
	var err error
	if w.Nth, err = strconv.Atoi(a.r.PathValue("worker")); err != nil || w.Nth < 0 {
		return "", nil, fmt.Errorf("%w: the worker number must be a non-negative integer", errNoPage)
	}
	if _, err := a.nodeNamed(w.Node); errors.Is(err, errNoPage) {
		return "", nil, err
	}
	b := a.logOf(w)
	b.Other = w.Node
	return fmt.Sprintf("Log of worker %d of %s", w.Nth, w.Module), b, nil
}

// fetchLog fetches a worker's process history and log from its node.
func (a *pageRequest) fetchLog(w worker, search string) (*api.Worker, error) {
	c, err := a.nodeNamed(w.Node)
	if err != nil {
		return nil, err
	}
	on, err := c.Worker(a.ctx, api.WorkerQuery{
		Module: w.Module, Instance: w.Instance, Worker: w.Nth, Find: search, Lines: maxLogLines,
	})
	if a.ctx.Err() != nil {
		return nil, errors.New("no response yet")
	}
	if err == nil {
		slices.Reverse(on.Processes) // newest first
	}
	return on, err
}
