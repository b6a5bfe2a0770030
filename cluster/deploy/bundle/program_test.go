package bundle

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// programFiles are the files of the test's directories, without their package clauses.
var programFiles = map[string]string{
	"main.go":      "import \"context\"\nfunc Main(context.Context) error { return helper() }",
	"helper.go":    "func helper() error { return nil }",
	"alone.go":     "import (\"context\"; \"log\")\ntype T int\nfunc Main(context.Context) error { log.Print(min(T(1), 2)); return nil }",
	"shadows.go":   "var log, min int",
	"methods.go":   "func (T) String() string { return \"\" }",
	"iface.go":     "import \"fmt\"\ntype T int\nvar _ fmt.Stringer = T(0)",
	"server.go":    "import \"net/http\"\nvar mux = http.NewServeMux()\nfunc main() {}",
	"routes.go":    "func routes() { _ = mux }",
	"init.go":      "import \"os\"\nfunc init() { os.Exit(0) }",
	"registers.go": "func init() { _ = helper() }",
	"broken.go":    "func (",
	"empty.go":     "",
	"x_test.go":    "import \"testing\"",
}

func TestReadProgram(t *testing.T) {
	for _, c := range []struct {
		dir, arg   string
		runs       bool
		want, note string
	}{
		{"main helper x_test", ".", true, "helper main", ""},
		{"main helper", "main.go", true, "helper main", ""},
		{"main helper", "helper.go", true, "helper main", ""},
		{"main helper", "helper.go", false, "helper", "Omitting main.go, which helper.go does not need"},
		{"main helper server routes", ".", true, "helper main", "routes.go: it needs server.go"},
		{"main helper server", "main.go", true, "helper main", `server.go: it imports "net/http"`},
		{"main helper init", ".", true, "helper init main", "it has an init function"},
		{"helper server", ".", true, "helper server", "no file declares func Main"},
		{"helper server", ".", false, "helper", "Omitting server.go"},
		{"server routes", ".", false, "routes server", ""},
		{"main helper broken empty server", ".", true, "broken empty helper main", "Omitting server.go"},
		{"main helper alone", "main.go", true, "helper main", "Omitting alone.go"},
		{"main helper alone", "alone.go", true, "alone", ""},
		{"alone shadows", "alone.go", true, "alone", "Omitting shadows.go"},
		{"alone methods init broken", "alone.go", true, "alone methods", "Omitting broken.go, init.go,"},
		{"alone methods", "alone.go", true, "alone methods", "Including methods.go with alone.go"},
		{"alone main methods", "alone.go", true, "alone methods", "Including methods.go with alone.go"},
		{"alone registers helper", "alone.go", true, "alone helper registers", "Including helper.go, registers.go with"},
		{"iface methods", "iface.go", false, "iface methods", ""},
		{"main helper alone", ".", true, "", "alone.go, main.go each declare Main"},
	} {
		dir := t.TempDir()
		for name := range strings.FieldsSeq(c.dir) {
			text := programFiles[name+".go"]
			if text != "" {
				text = "package main\n" + text
			}
			if err := os.WriteFile(filepath.Join(dir, name+".go"), []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		var names []string
		var notes string
		if s, err := ReadProgram(filepath.Join(dir, c.arg), c.runs); err != nil {
			notes = err.Error()
		} else {
			for _, f := range s.Files {
				names = append(names, strings.TrimSuffix(f.Name, ".go"))
			}
			notes = strings.Join(slices.Concat(s.Notes, s.ImportNotes), "\n")
		}
		if got := strings.Join(names, " "); got != c.want || !strings.Contains(notes, c.note) || c.note == "" && notes != "" {
			t.Errorf("%s in {%s}, runs %v: got {%s} and %q, want {%s} and %q", c.arg, c.dir, c.runs, got, notes, c.want, c.note)
		}
	}
}

func TestLibraryIsDeployedWithoutItsFrontEnd(t *testing.T) {
	s := &Source{Files: []File{
		{"counts.go", strings.Replace(counts, "package main", "package lib", 1) + "func size(s string) int { return 0 }"},
		{"server.go", "package lib\n" + programFiles["server.go"]},
	}}
	var out strings.Builder
	if _, sent, err := s.LoadNeeded("", &out); err != nil || len(sent.Files) != 1 || !strings.Contains(out.String(), "server.go") {
		t.Errorf("got %v, %v and %q", sent, err, out.String())
	}
}
