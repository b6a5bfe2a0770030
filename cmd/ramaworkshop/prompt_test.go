//go:build unix

package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// logModule concatenates its records, so that its state shows their bytes and their order.
const logModule = `package main

import . "github.com/ramaworkshop/ramaworkshop/rama"

var Log = Module("Log", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", Random)
	s := topologies.Stream("core")
	s.DeclarePState("$$log", MapSchema(String, String))
	s.Source("*in", "*s", HashPartition("k"),
		LocalTransform("$$log", Key("k"), NilToVal(""), Term(func(a, b string) string { return a + b }, "*s")))
	topologies.Query("log", In("*k"), "*v", HashPartition("*k"), LocalSelect("$$log", Key("*k")).Out("*v"), OriginPartition())
})
`

// generateInputs returns lines that append to logModule, and the log that they must produce.
func generateInputs(seed uint64) (lines []string, log string) {
	random := rand.New(rand.NewPCG(seed, 82))
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	for i := range 8 {
		record := fmt.Sprint(i) + pick("", " ", "//", "é;", "(", "# ")
		log += record
		text := pick(`append "%s"`, `append *in "%s"`, "append `%s`", `append "*in", "%s"`, "append string(\n\"%s\")",
			`c.Depot("Log", "*in").Append(ctx, "%s")`)
		lines = append(lines, strings.Split(pick("", "> ", "// next\n")+fmt.Sprintf(text, record)+pick("", ";", " // it's ("), "\n")...)
	}
	return append(lines, `query log("k")`), log
}

func writeLogModule(t *testing.T, dir, name string) string {
	t.Helper()
	file := filepath.Join(dir, name+".go")
	if err := os.WriteFile(file, []byte(strings.ReplaceAll(logModule, "Log", name)), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func paste(lines ...string) string { return "\x1b[200~" + strings.Join(lines, "\r") + "\x1b[201~\r" }

func pipe(t *testing.T, lines []string, args ...string) string {
	cmd := exec.CommandContext(t.Context(), "ramaworkshop", args...)
	cmd.Env = append(os.Environ(), "HOME="+t.TempDir(), "RAMAWORKSHOP_CLUSTER=")
	cmd.Stdin = strings.NewReader("\ufeff" + strings.Join(lines, "\r\n"))
	out, _ := cmd.CombinedOutput() // the callers check the output
	return string(out)
}

func wantOutput(t *testing.T, out string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(out, text) {
			t.Errorf("the output lacks %q:\n%s", text, out)
		}
	}
}

func TestTypingPastingAndPipingAgree(t *testing.T) {
	suite.OnlyLong(t)
	file := writeLogModule(t, t.TempDir(), "Log")
	for seed := range uint64(3) {
		lines, log := generateInputs(seed)
		wantOutput(t, pipe(t, lines, "repl", "--live", file), `"`+log+`"`)
		wantOutput(t, pipe(t, append([]string{"", "prompt"}, lines...), "--plain", file), `"`+log+`"`)
		for _, keys := range []string{paste(lines...), strings.Join(lines, "\r") + "\r"} {
			w := openWindow(t, "ramaworkshop", "--no-motion", file)
			w.expect("", "Prompt")
			w.expect("8"+keys, `> query log("k")`, "\n \""+log+`"`)
		}
		w := openWindow(t, "ramaworkshop", "repl", "--live", file)
		w.expect("", "\n>")
		w.expect(paste(lines...), `"`+log+`"`)
	}
}

func TestPromptOnCall(t *testing.T) {
	suite.OnlyLong(t)
	d, _ := newDeployer(t, "deploy")
	d.startCluster(3)
	d.expect("", "deploy", "--action", "launch", "--source", writeLogModule(t, t.TempDir(), "Other"))
	d.expect("", "deploy", "--action", "launch", "--source", writeLogModule(t, t.TempDir(), "Log"),
		"--threads", "1", "--workers", "1", "--replication-factor", "3")
	entry := d.nodes()[2]
	inspect := []string{"inspect", "--cluster", entry.Address}

	lines, log := generateInputs(1)
	wantOutput(t, pipe(t, lines, append(inspect, "--plain")...), "\n"+log+"\n")
	other := strings.ReplaceAll("use Log\n"+strings.Join(lines, "\n"), "Log", "Other")
	wantOutput(t, pipe(t, []string{other}, "repl", "--cluster", entry.Address, "--dir", d.dir), `"`+log+`"`)
	changes := []string{`append "x"`, `c.Depot("Log", "*in").Append(ctx, "x")`, `c.Destroy(ctx, "Log")`, "destroy Log", "yes"}
	wantOutput(t, pipe(t, append(changes, `select Key("k")`), append(inspect, "--plain", "--read-only")...),
		"append can change", "Go code cannot use real data", "\n"+log+"\n")

	// A typed OpenCluster selects the cluster, and no variable reaches it after disconnect.
	wantOutput(t, pipe(t, []string{
		`append "sim"`, fmt.Sprintf("c, err := OpenCluster(ctx, %q)", entry.Address), "use Log", `append "!"`,
		`real := c.Depot("Log", "*in")`, "disconnect", `append "ulated"`, `real.Append(ctx, "x")`, `select Key("k")`,
	}, "repl", "--live", writeLogModule(t, t.TempDir(), "Log")), "Commands now run on a real cluster", `"simulated"`)
	log += "!"

	w := openWindow(t, "ramaworkshop", inspect...)
	w.expect("", "task 0")
	w.expect("8", "Log · REAL CLUSTER")
	d.expect("", "cluster", "kill", entry.Name)
	w.expect(paste(lines...), "\n "+log+log[:len(log)-1]+" ")
	w.expect(paste(`append "a"`, `append Missing{}`, `append "b"`), "Line 1 ran. Line 2 failed. Line 3 did not")
	w.expect(paste("destroy Log", `append "c"`), "deletes the module Log")
	w.expect("yes\r", "Log does not exist; launch it, or enter use Other", "Log · REAL CLUSTER")
	w.expect("use Other\r", "Other · REAL CLUSTER")
}

func TestFailedSelectionInEveryFrontEnd(t *testing.T) {
	suite.OnlyLong(t)
	d, _ := newDeployer(t, "deploy")
	d.startCluster(1)
	file := writeLogModule(t, t.TempDir(), "Log")
	d.expect("", "deploy", "--action", "launch", "--source", file)
	address := d.nodes()[0].Address
	closed := suite.ReserveAddress(t)
	// Each script appends one "+", and no "x".
	log := ""
	script := func(failure string) []string {
		log += "+"
		return []string{
			"connect " + address, `d := c.Depot("Log", "*in")`, failure, `append "x"`, `d.Append(ctx, "x")`,
			`d.AppendAsync(ctx, "x").Wait(ctx)`, "destroy Log", "yes", "connect " + address, `d.Append(ctx, "+")`,
			`v, _ := c.Query("Log", "log").Invoke(ctx, "k")`, `fmt.Sprint("<", v, ">")`,
		}
	}
	repl, inspect := []string{"repl", "--cluster", address}, []string{"inspect", "--cluster", address}
	unreachable := "connect " + closed
	for _, failure := range []string{
		"use Typo", unreachable + "\nuse Log", fmt.Sprintf("c, _ = OpenCluster(ctx, %q)", closed),
		"connect a b\n" + `c, _ = OpenCluster(ctx, "")`,
		"connect a b\n" + `go func() { panic(1) }(); time.Sleep(time.Hour)` + "\n" + `d := c.Depot("Log", "*in")`,
	} {
		for _, args := range [][]string{repl, append(inspect, "--plain")} {
			out := pipe(t, script(failure), args...)
			wantOutput(t, out, "<"+log+">")
		}
	}
	out := pipe(t, append([]string{"", "prompt"}, script(unreachable)...), "--plain", file)
	wantOutput(t, out, "<"+log+">")
	for ready, args := range map[string][]string{"task 0": inspect, "Prompt": {"--no-motion", file}} {
		w := openWindow(t, "ramaworkshop", args...)
		w.expect("", ready)
		keys := "8" + strings.Join(script(unreachable), "\r") + "\r"
		w.expect(keys, "<"+log+">")
	}
	w := openWindow(t, "ramaworkshop", repl...)
	awaitLastLine := func(line string) {
		suite.Eventually(t, "the line "+line, func() bool { return strings.HasSuffix(strings.TrimSpace(w.text()), "\n"+line) })
	}
	for _, line := range script(unreachable) {
		awaitLastLine(">")
		w.expect(line)
		awaitLastLine("> " + line)
		w.expect("\r")
	}
	w.expect("", "<"+log+">")
}

// idle waits until the screen shows no activity, and has stayed the same for several polls.
func (w *window) idle() {
	last, same := "", 0
	eventually(func() bool {
		if text := w.text(); text != last || strings.Contains(text, "◌") {
			last, same = text, 0
		}
		same++
		return same > 3
	})
}

// TestNoKeyWritesRealData presses each documented key on each screen that runs the user's program, and then saves.
func TestNoKeyWritesRealData(t *testing.T) {
	suite.OnlyLong(t)
	table, err := os.ReadFile("../../docs/reference/keys.md")
	if err != nil {
		t.Fatal(err)
	}
	keys := []string{"\r", "\t", " ", "\x1b[27u", "\x1b[A", "\x1b[B", "\x1b[C", "\x1b[D", "Fs", "2\r", "3\r", "8\x13"}
	for _, m := range regexp.MustCompile("`(ctrl\\+)?([!-~])`").FindAllStringSubmatch(string(table), -1) {
		if m[1] != "" {
			m[2] = string(m[2][0] & 0x1f)
		}
		keys = append(keys, m[2])
	}
	slices.Sort(keys)
	keys = slices.DeleteFunc(slices.Compact(keys), func(k string) bool { return k == "e" }) // the editor is not ours
	for _, id := range []string{"mend-the-counts", "three-nodes", "project"} {
		t.Run(id, func(t *testing.T) {
			t.Parallel()
			folder, err := workshop.Open(t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			program, e := newWriter(t), exercises.All().Find(id)
			file, own := filepath.Join(t.TempDir(), "main.go"), "package main"
			if e != nil {
				file, own = folder.File(e), strings.Replace(string(e.Solution), "func Main(", "func original(", 1)
			}
			save := func(comment string) {
				// The screen offers x and the quiz if any file of the package has a Main.
				err := errors.Join(os.WriteFile(file, []byte(own+"\n// "+comment), 0o600),
					os.WriteFile(filepath.Join(filepath.Dir(file), "writer.go"), []byte(writerHead+program.code), 0o600))
				if err != nil {
					t.Fatal(err)
				}
			}
			for _, key := range keys {
				t.Run(strconv.Quote(key), func(t *testing.T) {
					save("opened")
					var w *window
					if e == nil {
						w = openWindow(t, "ramaworkshop", "--no-motion", filepath.Dir(file))
					} else {
						w = openWindow(t, "ramaworkshop", "--no-motion", folder.Dir)
						w.expect("", "exercises passed")
						w.expect("/"+id+"\r\r", "1 Exercise")
					}
					w.expect("", "Verdict")
					w.idle()
					w.press(key).idle()
					if key == "x" && e != nil {
						w.expect("", "Main finished")
						program.opened("x", nil, "init", "main")
					}
					save("saved")
					w.idle()
					program.opened(strconv.Quote(key), nil)
				})
			}
		})
	}
}
