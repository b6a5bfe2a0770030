package engine_test

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

//go:generate go test -tags medium -vet=off . -run Scripts -rewrite

// TestModuleScripts runs the scripts in testdata/modules, which test the lifecycle of modules and their
// data. A command's input is the text below it in the script. The commands are:
//
//   - launch tasks=N: launch the module M, as declared in the input (see parseModule)
//   - update delete=(OBJECT, ...): update M to the declarations in the input
//   - append DEPOT: append the input as a record
//   - select PSTATE: print a PState's values, one line per partition
//   - destroy: destroy the module
//   - close, open: close or open the cluster
//   - stored: list the contents of storage
func TestModuleScripts(t *testing.T) {
	files, err := filepath.Glob("testdata/modules/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	for _, f := range files {
		t.Run(strings.TrimSuffix(filepath.Base(f), ".txt"), func(t *testing.T) {
			disk := storeCopy{}
			dir := t.TempDir()
			open := func() *Cluster { return NewCluster(OnDisk(dir), Seed(1), runenv.Hooks{Tap: disk.apply}) }
			c := open()
			defer func() { c.Close() }()
			datadriven.RunTest(t, f, func(t *testing.T, d *datadriven.TestData) string {
				var out string
				var err error
				switch d.Cmd {
				case "launch":
					var tasks int
					d.ScanArgs(t, "tasks", &tasks)
					err = c.Launch(t.Context(), parseModule(d.Input), Launch{Tasks: tasks})
				case "update":
					var o UpdateOptions
					for _, a := range d.CmdArgs {
						o.Delete = a.Vals
					}
					err = c.Update(t.Context(), parseModule(d.Input), o)
				case "append":
					v, parseErr := value.Parse(d.Input)
					if parseErr != nil {
						d.Fatalf(t, "%v", parseErr)
					}
					_, err = c.Depot("M", d.CmdArgs[0].Key).Append(t.Context(), v)
				case "select":
					var info DepotInfo
					info, err = c.Depot("M", "*in").Info(t.Context())
					for _, k := range HashingKeys("k", info.Partitions) {
						var vs []any
						vs, err = c.PState("M", d.CmdArgs[0].Key).PKey(k).Select(t.Context(), MapVals)
						out += value.String(value.NewList(vs...)) + "\n"
					}
				case "destroy":
					err = c.Destroy(t.Context(), "M")
				case "close":
					err = c.Close()
				case "open":
					c = open()
				case "stored":
					out = disk.String()
				default:
					d.Fatalf(t, "there is no command %s", d.Cmd)
				}
				if err != nil {
					return "error: " + err.Error() + "\n"
				}
				return cmp.Or(out, "ok\n")
			})
		})
	}
}

// parseModule builds a module named M, with one depot for each line of text. The line "*d" declares just the depot. The
// line "*d $$p" also declares a topology, named after the depot, that counts the records in $$p.
func parseModule(text string) *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		for line := range strings.Lines(text) {
			names := strings.Fields(line)
			setup.DeclareDepot(names[0], Random)
			if len(names) < 2 {
				continue
			}
			s := topologies.Stream(names[0][1:])
			s.DeclarePState(names[1], MapSchema(String, Long))
			s.Source(names[0], "*k", LocalTransform(names[1], Key("*k"), NilToVal(0), Term(ops.Inc)))
		}
	})
}

// storeCopy is an in-memory copy of the store's contents. It is built by replaying the store's write batches.
type storeCopy map[string][]byte

func (s storeCopy) apply(b *storage.Batch) {
	b.Each(func(key, val []byte, ranged bool) {
		switch {
		case ranged:
			maps.DeleteFunc(s, func(k string, _ []byte) bool { return k >= string(key) && k < string(val) })
		case val == nil:
			delete(s, string(key))
		default:
			s[string(key)] = bytes.Clone(val)
		}
	})
}

// String lists the objects of each module, with each object's numeric ID and row count.
func (s storeCopy) String() string {
	var b strings.Builder
	names := map[string]string{}
	for _, k := range slices.Sorted(maps.Keys(s)) {
		name, ok := strings.CutPrefix(k, string(storage.MetaKey("module ")))
		if !ok {
			continue
		}
		v, _ := value.Decode(s[k])
		id, _ := v.(*value.Map).Get("id")
		objects, _ := v.(*value.Map).Get("objects")
		fmt.Fprintf(&b, "module %s is number %v: %s\n", name, id, value.String(objects))
		for name, n := range objects.(*value.Map).All() {
			names[fmt.Sprint(id, " ", n)] = fmt.Sprint(name)
		}
	}
	spaces := map[storage.Space]string{
		storage.SpaceDepot: "records", storage.SpaceDepotInfo: "beginnings", storage.SpaceRows: "rows",
		storage.SpaceSizes: "sizes", storage.SpaceProgress: "progress",
	}
	rows := map[string]int{}
	for k := range s {
		if k[0] != storage.ModulePrefix(0)[0] {
			continue
		}
		id, n := binary.BigEndian.Uint32([]byte(k[1:])), binary.BigEndian.Uint16([]byte(k[8:]))
		rows[fmt.Sprintf("%s of module %d, %s", cmp.Or(names[fmt.Sprint(id, " ", n)], "nothing"), id, spaces[storage.Space(k[7])])]++
	}
	for _, k := range slices.Sorted(maps.Keys(rows)) {
		fmt.Fprintf(&b, "%s: %d\n", k, rows[k])
	}
	return cmp.Or(b.String(), "nothing\n")
}
