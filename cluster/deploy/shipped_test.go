package deploy

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/examples/social"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// The tests of package program check the solutions of the exercises.
func TestShippedModulesHaveNoWarnings(t *testing.T) {
	c, err := engine.New(engine.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	defer runenv.ForgetWarnings()
	check := func(name string, load func() (*engine.Module, error)) {
		runenv.ForgetWarnings()
		m, err := load()
		if err == nil {
			_, err = c.Check(m, engine.Launch{Tasks: 4})
		}
		if runenv.Built(m, err) != nil || len(runenv.Warnings()) > 0 {
			t.Errorf("%s: %v, with the warnings %v", name, err, runenv.Warnings())
		}
	}
	for dir, names := range map[string]string{
		"cluster/telemetry/monitoring/module": "module.go", "internal/torture/module": "module.go",
		"examples/leaderboard": "module.go", "examples/todo": "module.go commands.go",
		"examples/tpcc": "module.go records.go", "tui/internal/tour": "friends.go.txt",
		"workshop/templates/program": "main.go.txt",
		"workshop/templates/service": "module.go.txt bookings.go.txt",
	} {
		source := &bundle.Source{Warn: true}
		for name := range strings.FieldsSeq(names) {
			text, err := os.ReadFile(filepath.Join("../..", dir, name))
			if err != nil {
				t.Fatal(err)
			}
			source.Files = append(source.Files, bundle.File{Name: strings.TrimSuffix(name, ".txt"), Text: string(text)})
		}
		check(dir, func() (*engine.Module, error) { return source.Load("", io.Discard) })
	}
	check("examples/social, which must be compiled", func() (*engine.Module, error) {
		runenv.WarnAbout(runenv.Source{})
		return ramabridge.Module(social.Social.WithSettings(map[string]string{"webhook.url": "http://localhost"}).
			WithSecrets(map[string]string{"WEBHOOK_KEY": "not a real key"}))
	})
}
