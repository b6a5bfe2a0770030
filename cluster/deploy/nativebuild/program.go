package nativebuild

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/mod/module"

	"github.com/ramaworkshop/ramaworkshop/internal/goversion"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
)

// HarnessPackage is the package that the generated files of a Program may import.
const HarnessPackage = libraryPath + "/program/harness"

// Program is a package to compile for this machine.
type Program struct {
	// Dir is the package's directory. Files, by name, take the place of its Go files.
	Dir   string
	Files map[string][]byte
	// Start is the exported function that runs the program. It is "" for a package main.
	Start string
}

// BuildError is the output of a failed "go build".
type BuildError struct{ Output string }

func (e *BuildError) Error() string { return e.Output }

// Build compiles the program inside its Go module, and returns the path of the binary, which is in tempDir. A program
// that the go command cannot place in a module is compiled in a temporary one.
func (p Program) Build(ctx context.Context, tempDir string) (binary string, err error) {
	if _, err := exec.LookPath("go"); err != nil {
		return "", fmt.Errorf("%w, but the go command is not in PATH: install Go from https://go.dev/dl/, or omit "+
			"--native", ErrToolchain)
	}
	b, target, moduleErr := p.prepare(ctx, p.Dir, tempDir)
	if errors.Is(moduleErr, protocol.ErrMismatch) {
		return "", moduleErr
	}
	if moduleErr != nil {
		dir := filepath.Join(tempDir, "source")
		goMod := "module example.com/program\ngo " + strings.TrimPrefix(goversion.Language, "go") + "\n"
		err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(filepath.Join(dir, "go.mod"), []byte(goMod), 0o600))
		if err != nil {
			return "", err
		}
		if b, target, err = p.prepare(ctx, dir, tempDir, "GOWORK=off"); err != nil {
			return "", err
		}
	}
	binary = filepath.Join(tempDir, "program")
	if runtime.GOOS == "windows" {
		binary += ".exe"
	}
	// The program runs once, without a debugger. Leaving out its debug information makes linking much faster.
	_, err = b.run(ctx, "build", "-buildvcs=false", "-ldflags=-w", "-o", binary, target)
	switch {
	case err == nil || ctx.Err() != nil:
		return binary, err
	case moduleErr != nil && !errors.Is(moduleErr, errNoModule):
		return "", fmt.Errorf("cannot use the Go module of %s: %w\nWithout that module, the program does not compile:\n%w",
			p.Dir, moduleErr, err)
	}
	return "", &BuildError{err.Error()}
}

// prepare lays the program's files over dir, and returns the package to build.
func (p Program) prepare(ctx context.Context, dir, tempDir string, env ...string) (*builder, string, error) {
	b := &builder{tempDir: tempDir, env: env, overlay: map[string]string{}}
	if err := b.locate(dir); err != nil {
		return nil, "", err
	}
	err := errors.Join(b.provideHarness(ctx), b.keepOnly(nil))
	for name, text := range p.Files {
		err = errors.Join(err, b.addOverlay(filepath.Join(b.dir, name), text))
	}
	if err != nil {
		return nil, "", err
	}
	// Listing the harness brings the copy of go.mod up to date. The build itself must not look for further modules.
	if _, err := b.run(ctx, "list", "-find", HarnessPackage); err != nil {
		return nil, "", err
	}
	if i := slices.Index(b.flags, "-mod=mod"); i >= 0 {
		b.flags[i] = "-mod=readonly"
	}
	out, err := b.run(ctx, "list", "-e", "-find", ".")
	importPath := strings.TrimSpace(string(out))
	if err == nil {
		err = module.CheckImportPath(importPath)
	}
	if err != nil || p.Start == "" {
		return b, ".", err
	}
	return b, "./" + generatedDir, b.addMain(importPath, p.Start)
}

// provideHarness lets the build import HarnessPackage. It uses the project's own copy of the library if that has the
// package, and otherwise the source of this command.
func (b *builder) provideHarness(ctx context.Context) error {
	settings, err := b.configure(ctx)
	if err != nil {
		return err
	}
	mod, err := readModule(settings.GOMOD)
	if err != nil {
		return err
	}
	out, _ := b.goCommand(ctx, "list", "-find", "-f", "{{.Dir}}", HarnessPackage) // no output if it is missing
	dir := strings.TrimSpace(string(out))
	if dir == "" {
		return b.useOwnLibrary(ctx, mod, settings)
	}
	root := filepath.Dir(filepath.Dir(dir))
	if err := checkLibrary(root); err != nil {
		return err
	}
	switch {
	case strings.HasSuffix(filepath.ToSlash(dir), "/vendor/"+HarnessPackage):
		return nil
	case settings.GOWORK != "":
		return b.copyWorkspace(settings.GOWORK, []string{settings.GOWORK + ".sum", filepath.Join(root, "go.sum")})
	default:
		return b.copyModule(mod, root)
	}
}
