//go:build unix

package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/creack/pty"

	"github.com/ramaworkshop/ramaworkshop/cluster/transfer"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const ledger = `package ledger

import . "github.com/ramaworkshop/ramaworkshop/rama"

type Deposit struct {
	To    string
	Cents int
	Note  []byte
}

var Ledger = Module("Ledger", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", HashBy("to"))
	setup.DeclareDepot("*copy", HashBy("to"))
	setup.DeclareDepot("*numbers", Random)
	s := topologies.Stream("keep")
	s.DeclarePState("$$cents", MapSchema(String, ListSchema(Long).Subindexed()))
	s.Source("*in", "*d", SubSource("*d", On(Deposit{}, Keys("*to", "*cents"),
		LocalTransform("$$cents", Key("*to"), AfterElem, TermVal("*cents")),
		AckReturn("*cents"),
	)))
	topologies.Microbatch("later").Source("*numbers", "%batch", Invoke("%batch").Out("*n"))
	topologies.Query("same", In("*v"), "*v", OriginPartition())
})
`

func ledgerCluster(t *testing.T) *learner {
	suite.OnlyLong(t)
	t.Parallel()
	l := newLearner(t)
	l.startCluster(1)
	source := filepath.Join(t.TempDir(), "ledger.go")
	if err := os.WriteFile(source, []byte(ledger), 0o600); err != nil {
		t.Fatal(err)
	}
	l.expect("Module Ledger is running", "deploy", "--action", "launch", "--source", source, "--tasks", "2")
	return l
}

// shellCommand returns a command that runs a script in the workshop folder.
func (l *learner) shellCommand(script string) *exec.Cmd {
	cmd := exec.CommandContext(l.Context(), "sh", "-c", script)
	cmd.Dir, cmd.Env = l.dir, append(os.Environ(), "RAMAWORKSHOP_CLUSTER=")
	return cmd
}

// expectShell runs a script, and checks its exit status and parts of its output.
func (l *learner) expectShell(script string, status int, parts ...string) string {
	l.Helper()
	cmd := l.shellCommand(script)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != status {
		l.Fatalf("%s: %v, want status %d\n%s", script, err, status, out)
	}
	for _, part := range parts {
		if !bytes.Contains(out, []byte(part)) {
			l.Fatalf("%s does not print %q, but\n%s", script, part, out)
		}
	}
	return string(out)
}

func TestImportAndExport(t *testing.T) {
	l := ledgerCluster(t)
	const deposit = `{"#__record":["ledger.Deposit","to","cents","note"],"to":"ann","cents":%s,"note":"#__YAQ=="}` + "\n"
	l.expectShell(`ramaworkshop append Ledger '*in' 'Deposit{"ann", 5, []byte{1}}'`, 0)
	l.expectShell(`ramaworkshop export Ledger '*in'`, 0, fmt.Sprintf(deposit, "5"))

	// Check that an import stops at a bad line and prints a command for resuming the import.
	write := func(cents ...string) {
		text := "\ufeff"
		for _, c := range cents {
			text += fmt.Sprintf(deposit, c) + "\r\n"
		}
		if err := os.WriteFile(filepath.Join(l.dir, "my deposits"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("6", "7", "eight", "9")
	const resume = `ramaworkshop append Ledger '*in' --file 'my deposits' --type Map --format lines --skip 1-3`
	l.expectShell(`ramaworkshop append Ledger '*in' --file 'my deposits'`, 2, "line 5: ",
		"Stored: lines 1-3 (2 records).", "\n  "+resume+"\n")
	write("6", "7", "8", "9")
	l.expectShell(resume, 0, "Appended 2 records to *in.")
	out := l.expectShell(`ramaworkshop export Ledger '$$cents'`, 0, `"path":["ann",4],"value":9}`)
	if strings.Count(out, "\n") != 5 {
		t.Errorf("the PState has\n%s", out)
	}

	// Copy a depot through a compressed file, and check that the copy has the same records.
	l.expectShell(
		`ramaworkshop export Ledger '*in' --file in.jsonl.gz && ramaworkshop append Ledger '*copy' - <in.jsonl.gz &&
		ramaworkshop export Ledger '*copy' >copy && gzip -dc in.jsonl.gz | cmp - copy`, 0, "Exported 5 lines", "Appended 5")
	l.expectShell(`ramaworkshop export Ledger '*inn' --file copy`, 2, "did you mean *in?")
	l.expectShell(`gzip -dc in.jsonl.gz | cmp - copy && ! ls *.partial 2>/dev/null`, 0)
	l.expectShell(`ramaworkshop export Ledger $$cents`, 2, "as in '$$cents'")
	l.expectShell(`ramaworkshop export Ledger '*in' --partition 2`, 2, "has no partition 2")
	l.expectShell(`echo '[{"to": "bo"}, 5]' | ramaworkshop append Ledger '*in' - --type Map --json`, 2,
		"No topology handles 1 stored",
		`"unit": "element"`, `"stored_ranges": "1"`, `"failed_at": 2`, `- --type Map --format array --skip 1"`)
	l.expectShell(`ramaworkshop append Ledger '*in' --file nothing`, 2, "no such file")
	l.expectShell(`ramaworkshop append Ledger '*in' 5 --skip 1`, 2, "apply only to an import")

	// Run an import on a terminal, and press Ctrl-C once the import has shown its progress.
	var numbers strings.Builder
	for i := range 30_000 {
		fmt.Fprintln(&numbers, 1_000_000+i)
	}
	cmd := l.shellCommand(`exec ramaworkshop append Ledger '*numbers' - --json`)
	terminal, tty, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer terminal.Close()
	defer tty.Close()
	var stdout bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, tty
	in, err := cmd.StdinPipe()
	if err != nil || cmd.Start() != nil {
		t.Fatal("cannot start the import", err)
	}
	if _, err := io.WriteString(in, numbers.String()); err != nil {
		t.Fatal(err)
	}
	if shown, err := bufio.NewReader(terminal).ReadString('/'); err != nil || !strings.Contains(shown, " records, ") {
		t.Fatalf("the terminal shows %q, %v", shown, err)
	}
	go io.Copy(io.Discard, terminal)
	if err := cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	var report struct {
		Resume  string
		Unknown string `json:"unknown_ranges"`
	}
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() != 130 || json.Unmarshal(stdout.Bytes(), &report) != nil {
		t.Fatalf("%v: %s", err, &stdout)
	}
	if err := os.WriteFile(filepath.Join(l.dir, "numbers"), []byte(numbers.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	l.expectShell(report.Resume+" <numbers", 0)
	l.expectShell(`ramaworkshop export Ledger '*numbers' | sort >got; test -z "$(uniq -d got)"`, 0)
	// The export must equal the input, unless the import reported records with an unknown outcome. Such records can
	// occur on a busy machine, when acknowledgements arrive too late.
	if report.Unknown == "" {
		l.expectShell(`cmp got numbers`, 0)
	}
	out = l.expectShell(`(ramaworkshop export Ledger '*numbers'; echo $? >&2) | head -n 1 >/dev/null`, 0)
	if out != "141\n" {
		t.Errorf("after a broken pipe, export prints %q", out)
	}
}

func TestLongImportReportIsSaved(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	out := importResult{Unit: "line", Resume: "resume"}
	for line := int64(1); line < 200; line += 2 {
		out.Stored = append(out.Stored, transfer.Range{From: line, To: line})
		out.Unknown = append(out.Unknown, transfer.Range{From: line + 1, To: line + 1})
	}
	out.Records, out.UnknownRecords = 100, 100
	text := (&importFlags{file: "f"}).importError(errors.New("no quorum"), out, "M", nil).Error()
	_, file, _ := strings.Cut(text, "The complete lists are in ")
	saved, err := os.ReadFile(strings.TrimSuffix(file, "."))
	if !strings.Contains(text, "Unknown: lines 2,4,6,… (97 more ranges) (100 records)") || err != nil ||
		!strings.Contains(string(saved), out.Unknown.String()) {
		t.Errorf("the report is\n%s\nand the saved one is\n%s\n%v", text, saved, err)
	}
}
