package lint

import (
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"
)

const module = "github.com/ramaworkshop/ramaworkshop/"

// floors are the packages by floor; a folder stands for everything below it, and the longest
// name that fits counts. What is on no floor fails the test: it has to be given one here.
var floors = map[string]int{
	"internal/near":                1,
	"internal/protocol":            1,
	"internal/spelling":            1,
	"internal/golines":             2,
	"internal/snapshot":            1,
	"internal/analysis":            3,
	"internal/linediff":            1,
	"internal/brief":               1,
	"internal/lists":               1,
	"internal/suite":               1,
	"engine/value":                 1,
	"engine/valuejson":             1,
	"storage":                      1,
	"cluster/link":                 1,
	"cluster/certs":                1,
	"cluster/netfault":             1,
	"cluster/sameuser":             1,
	"engine/op":                    2,
	"engine/path":                  2,
	"engine/depot":                 2,
	"engine/pstate":                2,
	"engine/topology":              2,
	"engine/cost":                  2,
	"engine/journal":               2,
	"engine/trace":                 2,
	"engine/lineage":               2,
	"engine/recordtype":            2,
	"engine/diff":                  2,
	"engine/agg":                   2,
	"engine/batch":                 2,
	"engine/dataflow":              2,
	"engine/task":                  2,
	"cluster/conductor":            2,
	"cluster/api":                  2,
	"cluster/supervisor":           2,
	"cluster/local":                3,
	"cluster/telemetry":            3,
	"cluster/web/auth":             3,
	"engine/remote":                2,
	"engine":                       3,
	"internal/browse":              3,
	"internal/runenv":              3,
	"internal/simtest":             4,
	"internal/lifecycle":           7,
	"rama":                         4,
	"internal/ramabridge":          3,
	"cluster/deploy":               6,
	"internal/live":                6,
	"internal/cliargs":             6,
	"cluster/status":               5,
	"cluster/telemetry/monitoring": 6,
	"cluster/web/rest":             6,
	"cluster/transfer":             5,
	"internal/redact":              1,
	"cluster/deploy/binaries":      2,
	"cluster/deploy/inspect":       4,
	"cluster/deploy/nativebuild":   6,
	"rama/native":                  6,
	"cluster/web/webui":            6,
	"internal/clustertest":         4,
	"cluster/client":               4,
	"cluster/worker":               4,
	"cluster/backup":               4,
	"interp":                       5,
	"exercises/grade":              5,
	"examples":                     5,
	"lessons":                      6,
	"exercises":                    6,
	"program":                      6,
	"workshop":                     6,
	"cluster/node":                 7,
	"internal/answertest":          7,
	"internal/apptest":             7,
	"internal/torture":             7,
	"tui":                          7,
	"bench":                        7,
	"cluster/meta":                 2,
	"cluster/deploy/bundle":        6,
	"cluster/worker/process":       6,
	"engine/placement":             1,
	"internal/lineinput":           1,
	"internal/textfile":            1,
	"internal/timelimit":           1,
	"internal/library":             1,
	"internal/goversion":           1,
	"internal/bytesize":            1,
	"internal/durable":             1,
	"internal/errcode":             1,
	"internal/oserr":               1,
	"internal/ports":               1,
	"internal/privatedir":          1,
	"internal/plural":              1,
	"internal/sleep":               1,
	"engine/sched":                 2,
	"engine/replica":               2,
	"cmd/ramaworkshop":             8,

	// Tools of the repository: they may read everything, and nothing imports them.
	"internal/lint":     9,
	"internal/released": 9,
	"internal/winetest": 9,
	"internal/stubgen":  9,
	"docs/images":       9,
}

// doors are the libraries that only one package may import.
var doors = map[string]string{
	"github.com/cockroachdb/pebble": "storage",
	"github.com/traefik/yaegi":      "interp",
	"go.etcd.io/raft":               "engine/replica",
	"charm.land":                    "tui",
	"github.com/spf13/cobra":        "cmd/ramaworkshop",
	"github.com/benbjohnson":        "engine/value",
	"github.com/tinylib/msgp":       "engine/value",
	"github.com/go-json-experiment": "engine/valuejson",
	"github.com/hashicorp":          "cluster",
	"github.com/jackc/pgx":          "bench",
	"github.com/gomodule/redigo":    "bench",
	"google.golang.org/grpc":        "cluster",
	"github.com/prometheus":         "cluster/telemetry",
	"go.opentelemetry.io":           "cluster/telemetry/otlp",
}

func floorOf(pkg string) (int, bool) {
	best, floor := -1, 0
	for name, f := range floors {
		if (pkg == name || strings.HasPrefix(pkg, name+"/")) && len(name) > best {
			best, floor = len(name), f
		}
	}
	return floor, best >= 0
}

func below(pkg, door string) bool { return pkg == door || strings.HasPrefix(pkg, door+"/") }

func TestImportsGoDown(t *testing.T) {
	for _, file := range goFiles(t) {
		pkg := filepath.ToSlash(filepath.Dir(file))
		if pkg == "cluster" { // it has only a comment, and its floor would become the default of its subpackages
			continue
		}
		floor, ok := floorOf(pkg)
		if !ok {
			t.Errorf("%s: the package %s is on no floor", file, pkg)
			continue
		}
		f, err := parser.ParseFile(token.NewFileSet(), filepath.Join(root, file), nil, parser.ImportsOnly)
		if err != nil {
			t.Error(err)
			continue
		}
		isTest := strings.HasSuffix(file, "_test.go")
		for _, im := range f.Imports {
			path := strings.Trim(im.Path.Value, `"`)
			for lib, door := range doors {
				if strings.HasPrefix(path, lib) && !below(pkg, door) && !isTest {
					t.Errorf("%s imports %s, whose only door is %s", file, path, door)
				}
			}
			own, ok := strings.CutPrefix(path, module)
			if !ok || isTest {
				continue
			}
			if to, _ := floorOf(own); to > floor {
				t.Errorf("%s (floor %d) imports %s (floor %d): imports go down", file, floor, own, to)
			}
		}
	}
}
