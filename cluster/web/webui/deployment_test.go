package webui

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
)

// TestDeployment checks that the Deployment section of a module's page shows the module's binary and settings. If the
// module has neither a binary nor settings, the page must omit the section.
func TestDeployment(t *testing.T) {
	render := func(d meta.Deployment) string {
		in := &meta.Instance{Number: 1, Deployment: d, Workers: []meta.Worker{{Node: "a", State: meta.Serving}}}
		state := &meta.State{Modules: map[string]*meta.Module{"M": {Name: "M", State: meta.Running, Instances: []*meta.Instance{in}}}}
		body, w := moduleBody{Module: status.Known(&api.Seen{State: state}, "M")}, httptest.NewRecorder()
		Cluster{pages: templates}.write(w, http.StatusOK, "module", view{Module: "M", Body: body})
		return w.Body.String()
	}
	page := render(meta.Deployment{
		Binary: &meta.Binary{Hash: "abc123", Size: 40 << 20, Platform: "linux/arm64"}, Settings: map[string]string{"region": "<eu>"},
	})
	assertContains(t, page, "Compiled for <code>linux/arm64", "40 MB", "abc123", "region", "<eu>")
	if strings.Contains(page, "<eu>") || strings.Contains(render(meta.Deployment{}), "Deployment") {
		t.Error("a setting is not escaped, or a module without a binary and settings has the section")
	}
}
