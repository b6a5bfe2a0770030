// Package nativebuild compiles a module's Go package into a binary that nodes can run. It uses the user's Go toolchain.
//
// [Build] generates a main function that calls package rama/native, and adds it with "go build -overlay". The
// dependencies of rama/native are added to a temporary copy of go.mod or go.work.
// [Program.Build] compiles a program for "run --native" and "review --native" in the same way.
//
// Invariants:
//   - No file in the user's directories is written.
//   - The user's own imports resolve exactly as they do for "go build".
package nativebuild

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/internal/library"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

const (
	libraryPath = "github.com/ramaworkshop/ramaworkshop"
	mainPackage = libraryPath + "/rama/native"
)

// Build returns these errors if a prerequisite is missing on this machine.
var (
	ErrToolchain = errors.New("--native needs the Go toolchain")
	ErrLibrary   = library.ErrNotFound
)

// builder holds the state of one build.
type builder struct {
	dir     string // the package's directory
	tempDir string
	// env and flags are passed to every go command.
	env, flags []string
	// overlay maps a source path to the file that replaces it, or to "" if the path is omitted from the build.
	overlay map[string]string
	copies  int // the number of files written for the overlay
}

// Build compiles a package directory, or the program of a Go file (see [bundle.ReadFor]), for the given platform
// (GOOS/GOARCH). It writes the binary to tempDir, and returns the binary's path.
//
// CGO_ENABLED defaults to 0. Build logs a note if this default excludes any source files.
func Build(ctx context.Context, source, platform, tempDir string, log io.Writer) (binary string, err error) {
	b := &builder{tempDir: tempDir, overlay: map[string]string{}}
	if err := b.locate(source); err != nil {
		return "", err
	}
	if info, err := os.Stat(source); err == nil && !info.IsDir() {
		program, err := bundle.ReadFor(source, platform)
		if err != nil {
			return "", err
		}
		for _, note := range program.Notes {
			fmt.Fprintln(log, note)
		}
		names := program.Excluded // the go command evaluates their constraints itself, and may have cgo
		for _, f := range program.Files {
			names = append(names, f.Name)
		}
		if err := b.keepOnly(names); err != nil {
			return "", err
		}
	}
	if _, err := exec.LookPath("go"); err != nil {
		return "", fmt.Errorf("%w, but the go command is not in PATH: install Go from https://go.dev/dl/, or omit "+
			"--native to have the module interpreted", ErrToolchain)
	}
	goos, goarch, _ := strings.Cut(platform, "/")
	// Disable cgo by default, so that the binary does not depend on the nodes' C library.
	b.env = append(b.env, "GOOS="+goos, "GOARCH="+goarch, "CGO_ENABLED="+cmp.Or(os.Getenv("CGO_ENABLED"), "0"))
	settings, err := b.configure(ctx)
	if err != nil {
		return "", err
	}
	packages, err := b.resolve(ctx, settings)
	cgo := b.findCgo(ctx)
	if cgoErr := cgo.check(); cgoErr != nil {
		return "", cgoErr
	} else if err != nil {
		return "", b.diagnose(cgo.explain(err))
	}
	target, err := b.generate(packages)
	if err == nil {
		err = b.checkVersions(ctx, packages, target)
	}
	if err != nil {
		return "", err
	}
	binary = filepath.Join(tempDir, "module")
	args := []string{"-buildvcs=false", "-o", binary}
	if !strings.Contains(settings.GOFLAGS, "-ldflags") {
		// Omit debug information to speed up linking. Stack traces and profiles still show function names.
		args = append(args, "-ldflags=-s -w")
	}
	if _, err := b.run(ctx, "build", append(args, target)...); err != nil {
		return "", b.diagnose(cgo.explain(fmt.Errorf("cannot compile %s:\n%w", source, err)))
	}
	if len(cgo.files) > 0 && os.Getenv("CGO_ENABLED") == "" {
		fmt.Fprintf(log, "Note: %v.\n", cgo)
	}
	return binary, nil
}

// diagnose adds to the error of a build what textfile.Diagnose finds in the package's files.
func (b *builder) diagnose(err error) error {
	entries, _ := os.ReadDir(b.dir) // the go command reports what cannot be read
	for _, e := range entries {
		file := filepath.Join(b.dir, e.Name())
		_, isReplaced := b.overlay[file]
		if isReplaced || filepath.Ext(file) != ".go" || !e.Type().IsRegular() {
			continue
		}
		text, _ := os.ReadFile(file)
		if cause := textfile.Diagnose(e.Name(), text); cause != nil {
			err = errors.Join(err, cause)
		}
	}
	return err
}

// locate sets b.dir to the package directory.
func (b *builder) locate(source string) error {
	info, err := os.Stat(source)
	if err != nil {
		return err
	}
	if b.dir = source; !info.IsDir() {
		b.dir = filepath.Dir(source)
	}
	if b.dir, err = filepath.Abs(b.dir); err != nil {
		return err
	}
	// Resolve symbolic links, so that the paths passed to "go build -overlay" match the paths that the go command sees.
	b.dir, err = filepath.EvalSymlinks(b.dir)
	return err
}

// keepOnly excludes the Go files of the package's directory from the build, except for the named ones.
func (b *builder) keepOnly(names []string) error {
	entries, err := os.ReadDir(b.dir)
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), ".go") && !e.IsDir() && !slices.Contains(names, e.Name()) {
			b.overlay[filepath.Join(b.dir, e.Name())] = ""
		}
	}
	return err
}

// write creates a file in the temporary directory, and returns its path.
func (b *builder) write(name string, content []byte) (string, error) {
	file := filepath.Join(b.tempDir, name)
	return file, os.WriteFile(file, content, 0o600)
}

// run runs "go list" or "go build", passing b.flags and b.overlay to the command.
func (b *builder) run(ctx context.Context, verb string, args ...string) ([]byte, error) {
	overlay, _ := json.Marshal(map[string]any{"Replace": b.overlay}) // cannot fail
	file, err := b.write("overlay.json", overlay)
	if err != nil {
		return nil, err
	}
	return b.goCommand(ctx, slices.Concat([]string{verb, "-overlay", file}, b.flags, args)...)
}

// goCommand runs the go command in the package's directory. On failure, the returned error includes the command's
// stderr.
func (b *builder) goCommand(ctx context.Context, args ...string) ([]byte, error) {
	cmd := sandbox.Apart(exec.CommandContext(ctx, "go", args...))
	cmd.Dir, cmd.Env, cmd.WaitDelay = b.dir, append(append(os.Environ(), "PWD="+b.dir), b.env...), time.Second
	cmd.Env = append(cmd.Env, "GOTMPDIR="+cmp.Or(os.Getenv("GOTMPDIR"), b.tempDir)) // a killed build leaves its files
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	switch {
	case err == nil:
		return out, nil
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case stderr.Len() == 0:
		return nil, fmt.Errorf("go %s: %w", args[0], err)
	}
	return nil, errors.New(b.diagnostics(stderr.String()))
}

// diagnostics cleans up the go command's output for the user. The build uses temporary copies of some files, so their
// paths are replaced with the original paths. The "# package" headings are removed.
func (b *builder) diagnostics(output string) string {
	for file, content := range b.overlay {
		if relative, err := filepath.Rel(b.dir, content); err == nil && content != "" {
			original := "." + string(filepath.Separator) + filepath.Base(file)
			output = strings.NewReplacer(relative, original, content, original).Replace(output)
		}
	}
	lines := strings.Split(strings.TrimSpace(output), "\n")
	return strings.Join(slices.DeleteFunc(lines, func(l string) bool { return strings.HasPrefix(l, "# ") }), "\n")
}
