package exercises

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/goversion"
	"github.com/ramaworkshop/ramaworkshop/internal/library"
	"github.com/ramaworkshop/ramaworkshop/internal/oserr"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/timelimit"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// ErrNoToolchain is the error of native grading on a machine without Go, or without this
// program's source.
var ErrNoToolchain = errors.New("compiling requires the go command and the ramaworkshop source code")

// sourceRoot is the folder of this module's source.
func sourceRoot() (string, error) {
	root, err := library.Dir()
	if err != nil {
		return "", fmt.Errorf("%w: %w; run ramaworkshop from its archive or from a clone", ErrNoToolchain, err)
	}
	if _, err := exec.LookPath("go"); err != nil {
		return "", fmt.Errorf("%w: go command not found (%v)", ErrNoToolchain, err)
	}
	return root, nil
}

// Compile builds the files of a main package, by name, against this module, and returns the
// program. The sources are laid over the module: nothing is written into it. The error of a
// program that does not compile is a *CompileError, that of a go command that cannot work a *ToolError.
func Compile(ctx context.Context, dir string, files map[string][]byte) (program string, err error) {
	defer func() {
		if oserr.Is(err, syscall.ENOSPC) {
			err = fmt.Errorf("not enough disk space in the temporary directory %s to compile the program: free some space, or "+
				"set TMPDIR (TMP on Windows) to another directory (%w)", os.TempDir(), err)
		}
	}()
	root, err := sourceRoot()
	if err != nil {
		return "", err
	}
	pkg := filepath.Join(root, "internal", "compiled_"+filepath.Base(dir))
	overlay := map[string]map[string]string{"Replace": {}}
	for name, b := range files {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, b, 0o600); err != nil {
			return "", err
		}
		overlay["Replace"][filepath.Join(pkg, name)] = path
	}
	b, err := json.Marshal(overlay)
	if err != nil {
		return "", err
	}
	list := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(list, b, 0o600); err != nil {
		return "", err
	}
	program = filepath.Join(dir, "program")
	if runtime.GOOS == "windows" {
		program += ".exe"
	}
	// The program runs once, without a debugger. Leaving out its debug information makes linking much faster.
	// Without -e, the compiler stops after ten errors, which can all be a grader's uses of one missing name.
	args := []string{"build", "-ldflags=-w", "-gcflags=-e", "-overlay", list, "-o", program, pkg}
	cmd := sandbox.Apart(exec.CommandContext(ctx, "go", args...))
	cmd.Dir = root
	cmd.Env = append(cmd.Environ(), goFlags(ctx, root)...)
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := cmd.Run(); err != nil {
		if ctx.Err() != nil {
			return "", ctx.Err()
		}
		if oserr.InText(out.String(), syscall.ENOSPC) { // which is no mistake in the program
			return "", fmt.Errorf("go build: %w", syscall.ENOSPC)
		}
		return "", ParseBuildOutput(nameOnly(out.String(), root, dir, pkg), files)
	}
	return program, nil
}

// goFlags returns the environment variable with which the go command compiles the library in root.
func goFlags(ctx context.Context, root string) []string {
	out, err := exec.CommandContext(ctx, "go", "-C", root, "env", "GOVERSION", "GOFLAGS").Output()
	if err != nil {
		return nil // the build reports why the go command fails
	}
	version, flags, _ := strings.Cut(strings.TrimSpace(string(out)), "\n")
	return []string{"GOFLAGS=" + goversion.Flags(version, flags)}
}

// nameOnly takes away the folders where the files are and where they are laid over. The go command writes a path as
// seen from root where that is shorter.
func nameOnly(said, root string, folders ...string) string {
	for _, f := range folders {
		said = strings.ReplaceAll(said, f+string(filepath.Separator), "")
		if rel, err := filepath.Rel(root, f); err == nil {
			said = strings.ReplaceAll(said, rel+string(filepath.Separator), "")
		}
	}
	return said
}

const nativeMain = `package main

import "github.com/ramaworkshop/ramaworkshop/exercises/grade"

func main() { grade.Main(Grade) }
`

// compileGrader compiles the instrumented program. Errors are reported for the files as the learner wrote them.
func compileGrader(ctx context.Context, dir string, own, grader []File, isBrief bool) (program string, err error) {
	compile := func(all []File) (string, error) {
		files := map[string][]byte{unused("harness.go", all): []byte(nativeMain)}
		for _, f := range all {
			files[f.Name] = f.Text
		}
		return Compile(ctx, dir, files)
	}
	if own, grader, ok := Instrument(own, grader, isBrief); ok {
		if program, err := compile(slices.Concat(own, grader)); err == nil {
			return program, nil
		}
	}
	return compile(slices.Concat(own, grader))
}

// keepSource returns the environment variable that describes the learner's files to a compiled grader.
func keepSource(own []File) string {
	texts := map[string][]byte{}
	for _, f := range own {
		texts[f.Name] = f.Text
	}
	return runenv.KeepSource(slices.Sorted(maps.Keys(texts)), report.AcceptedScopes(texts, report.DiffersFromRama))
}

// GradeNative grades a file with the compiler instead of the interpreter. The timeout is for the
// run, not for the compiler.
func GradeNative(ctx context.Context, e *Exercise, file []byte, o Options) (*Verdict, error) {
	dir, err := os.MkdirTemp("", "ramaworkshop-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	own := append([]File{{"main.go", file}}, o.Beside...)
	program, err := compileGrader(ctx, dir, own, e.GraderFor(file, o.Beside...), e.IsBrief)
	v := NewVerdict(e)
	var wrong *CompileError
	var broken *ToolError
	switch {
	case errors.As(err, &wrong):
		v.Result = NotRun("it compiles", "compile", wrong.of(o.Beside)...)
		return v, nil
	case errors.As(err, &broken):
		v.Result = grade.Result{Status: grade.CouldNotJudge, Reason: broken.Error(), Checks: []grade.Check{}}
		return v, nil
	}
	if err != nil {
		return nil, err
	}
	req := grade.Request{Seeds: o.Seeds, Folder: o.Folder, Result: filepath.Join(dir, "result.json")}
	b, err := json.Marshal(req)
	if err != nil {
		return nil, err
	}
	reqFile := filepath.Join(dir, "request.json")
	if err := os.WriteFile(reqFile, b, 0o600); err != nil {
		return nil, err
	}
	limited, cancel := context.WithTimeout(ctx, o.Timeout+timelimit.Allowance)
	defer cancel()
	cmd := sandbox.Apart(exec.CommandContext(limited, program, reqFile))
	cmd.Env = append(os.Environ(), timelimit.Env(o.Timeout), keepSource(own))
	var printed strings.Builder
	out := sandbox.NewOutput(&printed, 0) // as much as of one that is interpreted
	cmd.Stdout, cmd.Stderr = out, out
	runErr := cmd.Run()
	v.Output = printed.String()
	b, err = os.ReadFile(req.Result)
	switch {
	case err == nil:
		return v, json.Unmarshal(b, &v.Result)
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case limited.Err() != nil:
		reason := timelimit.Starved(o.Timeout + timelimit.Allowance)
		v.Result = grade.Result{Status: grade.CouldNotJudge, Reason: reason, Checks: []grade.Check{}}
		return v, nil
	case cmd.ProcessState == nil:
		return nil, fmt.Errorf("start the compiled program: %w", runErr)
	case cmd.ProcessState.ExitCode() == timelimit.ExitStatus:
		v.Result = NotRun("it runs to completion", "deadline",
			dataflow.Mistake{Text: fmt.Sprintf("the program did not finish within %v", o.Timeout)})
		return v, nil
	}
	v.Result = NotRun("it runs to completion", "crash",
		dataflow.Mistake{Text: fmt.Sprintf("the program exited unexpectedly: %v", runErr)})
	return v, nil
}
