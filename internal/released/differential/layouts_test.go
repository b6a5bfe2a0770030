//go:build unix && medium

package differential

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// layoutMain prints one line for each way in which other files can affect it. A line is named after the sibling that
// can change it. The verbs are for the expression that needs another file, and for the package's entry point.
const layoutMain = `import ("context"; "fmt")

type Status struct{ N int }

var limit, routes, plugins = 1, map[string]int{}, []string{}

func register(name string) bool { plugins = append(plugins, name); return true }

func Main(context.Context) error {
	var closures []func() int
	for i := 0; i < 2; i++ {
		closures = append(closures, func() int { return i })
	}
	fmt.Printf("limit=%%d\nroutes=%%v\nplugin=%%v\nstatus=%%v\n", limit, routes, plugins, Status{})
	fmt.Printf("loop=%%d\nneeded=%%v\n", closures[0](), %s)
	return nil
}
%s`

// siblings are files without their package clauses.
var siblings = map[string]string{
	"limit.go":        "func init() { limit = 100 }",
	"routes.go":       "var added = addRoute()\nfunc addRoute() int { routes[\"/\"]++; return 1 }",
	"plugin.go":       `var _ = register("plugin")`,
	"status.go":       `func (Status) String() string { return "open" }`,
	"unused.go":       "func unused() int { return limit }",
	"other.go":        "import \"context\"\nfunc Main(context.Context) error { panic(\"another program\") }",
	"broken.go":       "func (",
	"mistyped.go":     `var mistyped int = "text"`,
	"server.go":       "import \"net/http\"\nvar mux = http.NewServeMux()",
	"main_test.go":    "import \"testing\"\nfunc init() { limit = 2 }\nfunc TestMain(*testing.M) {}",
	"limit_plan9.go":  "func init() { limit = 3 }",
	"_draft.go":       "func init() { limit = 4 }",
	"sub/limit.go":    "func init() { panic(\"another package\") }",
	"shadow.go":       "var len, min = 1, 2",
	"notes.go.backup": "func init() { limit = 5 }",
}

var includedNote = regexp.MustCompile(`Including (.*) with`)

// layoutProbes generates directories with a program, and runs the directory or one of its files.
func layoutProbes(g generator, n int) family {
	probes, layouts, targets := map[string]string{}, map[string]map[string]string{}, map[string]string{}
	for i := range n {
		id, files := fmt.Sprint("layout", i), map[string]string{}
		pkg, dir := pick(g, "main", "main", "shop"), pick(g, "", "", "app/", "my app/")
		write := func(name, head, body string) {
			text := head + "package " + pkg + "\n\n" + body + "\n"
			files[dir+name] = pick(g, text, text, text, text, "\ufeff"+text, strings.ReplaceAll(text, "\n", "\r\n"))
		}
		needed := pick(g, "0", "0", "0", "helper()", "map[string]int{Gold: 1}")
		if needed != "0" {
			write("helper.go", "", "const Gold = \"gold\"\nfunc helper() int { return 7 }")
		}
		entry := pick(g, "main.go", "main.go", "a.go", "zz.go")
		write(entry, "", fmt.Sprintf(layoutMain, needed, pick(g, "", "func main() { Main(nil) }")))
		names := slices.Sorted(maps.Keys(siblings))
		for range g.IntN(5) {
			name := pick(g, pick(g, names...), pick(g, "limit.go", "routes.go", "plugin.go", "status.go"))
			write(name, pick(g, "", "", "", "", "//go:build ignore\n\n", "//go:build go1.21\n\n"), siblings[name])
		}
		if version := pick(g, "", "", "1.21", "1.22", "1.26.0"); version != "" {
			files["go.mod"] = "module example.com/shop\n\ngo " + version + "\n"
		}
		layouts[id], targets[id] = files, "./"+dir+pick(g, "", entry, entry)
		probes[id] = "ramaworkshop run " + targets[id] + "\n"
		for _, name := range slices.Sorted(maps.Keys(files)) {
			probes[id] += "-- " + name + " --\n" + files[name]
		}
	}
	return family{"layouts", probes, func(t *testing.T, v *version) results {
		all := results{}
		for id, files := range layouts {
			stdout, stderr, err := v.interpret(t, writeFiles(t, files), targets[id])
			if err != nil {
				all[id] = result{Err: err.Error()}
				continue
			}
			for line := range strings.Lines(stdout) {
				key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
				all.set(id, key, value)
			}
			if m := includedNote.FindStringSubmatch(stderr); m != nil {
				all.set(id, "included", m[1])
			}
		}
		return all
	}}
}
