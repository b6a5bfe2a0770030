package rest

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/monitoring"
)

// series returns the time series that the request's query parameters select.
func (a *apiRequest) series() (any, error) {
	w, err := monitoring.WindowNamed(a.r.FormValue("window"))
	if err != nil {
		return nil, &badRequest{err}
	}
	module, node := a.r.FormValue("module"), a.r.FormValue("node")
	topology, depot := a.r.FormValue("topology"), a.r.FormValue("depot")
	switch {
	case module == "" && node == "":
		return nil, badf(`the URL must include either the "module" or the "node" parameter, as in ?module=Words&window=day`)
	case module == "":
		nodes, err := a.c.Node().Nodes(a.ctx)
		if err == nil && !slices.ContainsFunc(nodes, func(n api.Node) bool { return n.Name == node }) {
			err = badf("node %q not found", node)
		}
		if err != nil {
			return nil, err
		}
		return monitoring.Loads(a.ctx, a.c, telemetry.OfNode(node), w)
	case topology != "":
		return monitoring.WorkOf(a.ctx, a.c, module, topology, w)
	case depot != "":
		return monitoring.RecordsOf(a.ctx, a.c, module, depot, w)
	case a.r.Form.Has("summary"):
		return monitoring.SummaryOf(a.ctx, a.c, module, w)
	case a.r.Form.Has("tasks"):
		return monitoring.SharesOf(a.ctx, a.c, module, w)
	case a.r.Form.Has("worker"):
		n, err := a.intParam("worker", 0)
		if err != nil {
			return nil, err
		}
		return monitoring.Loads(a.ctx, a.c, telemetry.OfWorker(module, n), w)
	}
	return monitoring.Loads(a.ctx, a.c, telemetry.OfModule(module), w)
}
