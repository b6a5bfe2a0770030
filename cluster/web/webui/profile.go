package webui

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
)

// defaultProfileDuration is the default duration of a CPU profile.
const defaultProfileDuration = 10 * time.Second

type badProfileRequest struct{ error }

// Is makes errors.Is match errBadRequest, so that the response has status 400.
func (badProfileRequest) Is(target error) bool { return target == errBadRequest }

// profile serves a process's profile in the format of "go tool pprof".
func (c Cluster) profile(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), telemetry.LongestProfile+10*time.Second)
	defer cancel()
	a := &pageRequest{Cluster: c, ctx: ctx, r: r}
	v := view{Node: c.Node, At: "nodes", Module: r.PathValue("module")}
	if !a.authorize(w, &v, meta.Admin) {
		return
	}
	b, name, err := a.takeProfile(&v)
	if err != nil {
		p := a.problem(err)
		v.Title, v.Body = "Profiling failed", p
		c.write(w, p.Code, "error", v)
		return
	}
	h := w.Header()
	h.Set("Content-Type", "application/octet-stream")
	h.Set("Content-Disposition", "attachment; filename*=UTF-8''"+url.PathEscape(name+".pprof"))
	h.Set("Content-Length", strconv.Itoa(len(b)))
	_, _ = w.Write(b) // fails if the client has disconnected
}

func (a *pageRequest) takeProfile(v *view) (b []byte, name string, err error) {
	// Reject requests from other sites, because profiling is expensive.
	if from := a.r.Header.Get("Sec-Fetch-Site"); from == "cross-site" || from == "same-site" {
		return nil, "", badProfileRequest{errors.New("cross-site requests are not allowed")}
	}
	kind, duration := a.r.PathValue("kind"), time.Duration(0)
	if kind == "cpu" {
		seconds, err := strconv.Atoi(cmp.Or(a.r.FormValue("seconds"), strconv.Itoa(int(defaultProfileDuration.Seconds()))))
		if duration = time.Duration(seconds) * time.Second; err != nil || duration <= 0 {
			return nil, "", badProfileRequest{errors.New("seconds must be a positive integer")}
		}
	}
	if err := telemetry.CheckProfile(kind, duration); err != nil {
		return nil, "", badProfileRequest{err}
	}
	if err := a.loadCluster(v); err != nil {
		return nil, "", err
	}
	if node := a.r.PathValue("node"); node != "" {
		c, err := a.nodeNamed(node)
		if err == nil {
			b, err = c.Profile(a.ctx, api.ProfileQuery{Kind: kind, Lasts: duration})
		}
		return b, node + "-" + kind, err
	}
	w, _, err := a.requestedWorker()
	if err != nil {
		return nil, "", err
	}
	c, err := a.Open(a.ctx)
	if err == nil {
		b, err = c.Profile(a.ctx, w.Module, w.Nth, kind, duration)
	}
	return b, fmt.Sprintf("%s-%d-%s", w.Module, w.Nth, kind), err
}
