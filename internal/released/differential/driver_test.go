//go:build unix && medium

package differential

import (
	"embed"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

//go:embed testdata/driver/*.go
var driverFiles embed.FS

func driverFile(name string) string {
	text, err := driverFiles.ReadFile("testdata/driver/" + name + ".go")
	if err != nil {
		panic(err)
	}
	return string(text)
}

// goProbes are probes in Go. Each declares a function that is named after its ID, and can use the declarations of
// testdata/driver/NAME.go.
type goProbes struct {
	name   string
	probes map[string]string
}

// source returns the family's file, with the probes and a map of them in place of its last line.
func (p goProbes) source() string {
	text, _, _ := strings.Cut(driverFile(p.name), "var "+p.name+" probes")
	ids := slices.Sorted(maps.Keys(p.probes))
	var b strings.Builder
	fmt.Fprintf(&b, "%svar %s = probes{\n", text, p.name)
	for _, id := range ids {
		fmt.Fprintf(&b, "%q: %[1]s,\n", id)
	}
	b.WriteString("}\n")
	for _, id := range ids {
		b.WriteString(p.probes[id])
	}
	return b.String()
}

// buildDriver compiles all families into one program.
func (v *version) buildDriver(t *testing.T, families ...goProbes) {
	files := map[string]string{"main.go": driverFile("main"), "report.go": driverFile("report")}
	for _, p := range families {
		files[p.name+".go"] = p.source()
	}
	dir := writeFiles(t, files)
	paths, _ := filepath.Glob(dir + "/*.go")
	v.driver = filepath.Join(dir, "driver")
	v.goBuild(t, v.driver, append([]string{"-gcflags=-N -l"}, paths...)...)
}

func (p goProbes) compiled() family {
	return family{p.name + "-compiled", p.probes, func(t *testing.T, v *version) results {
		return parseResults(mustRun(t, command(t, t.TempDir(), v.driver, p.name)))
	}}
}

func (p goProbes) interpreted() family {
	return family{p.name + "-interpreted", p.probes, func(t *testing.T, v *version) results {
		main := "package main\nimport \"context\"\nfunc Main(ctx context.Context) error { return %s.run(ctx, %q) }\n"
		dir := writeFiles(t, map[string]string{
			"main.go": fmt.Sprintf(main, p.name, t.TempDir()), "report.go": driverFile("report"), p.name + ".go": p.source(),
		})
		stdout, _, err := v.interpret(t, dir, ".")
		if err != nil {
			t.Fatalf("%s: %v", v.name, err)
		}
		return parseResults(stdout)
	}}
}

// parseResults reads the lines that testdata/driver/report.go prints.
func parseResults(output string) results {
	all := results{}
	for line := range strings.Lines(output) {
		fields := strings.Split(strings.TrimSpace(line), "\t")
		if len(fields) != 3 {
			continue
		}
		value, _ := strconv.Unquote(fields[2])
		if fields[1] == failure {
			all[fields[0]] = result{Err: value}
		} else {
			all.set(fields[0], fields[1], value)
		}
	}
	return all
}
