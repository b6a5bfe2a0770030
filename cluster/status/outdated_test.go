package status

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

func TestOutdatedModules(t *testing.T) {
	compiled := func(number string) *meta.Instance {
		down := meta.Worker{State: meta.Down}
		return &meta.Instance{
			Args: []byte(`{"module":"Shop"}`), Deployment: meta.Deployment{Binary: &meta.Binary{Protocol: number}},
			Replication: 2, Workers: []meta.Worker{down},
			Replicas: [][]meta.Replica{{{ID: 1, Worker: down}, {ID: 2, Worker: down}}},
		}
	}
	monitoring := &meta.Instance{Source: minutelyMonitoring, Workers: []meta.Worker{{State: meta.Serving}}}
	for want, i := range map[string]*meta.Instance{
		"ramaworkshop deploy --action update --native --source PATH --module Shop": compiled("1.2"),
		"ramaworkshop deploy --action update --system-module monitoring":           monitoring,
	} {
		got := Evidence{}.Problems(&meta.Module{Name: "M", State: meta.Running, Instances: []*meta.Instance{i}}, nil)
		if len(got) != 1 || len(got[0].Remedies) != 1 || strings.Join(got[0].Remedies[0].Command, " ") != want {
			t.Errorf("got %+v, want only the command %q", got, want)
		}
	}
	if p := outdated(&meta.Module{Instances: []*meta.Instance{compiled(api.Protocol)}}); p != nil {
		t.Errorf("a module of this release has the problem %+v", p)
	}
}
