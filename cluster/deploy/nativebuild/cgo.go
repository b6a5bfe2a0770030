package nativebuild

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
)

const enableCgo = "set the environment variable CGO_ENABLED=1; the nodes then need the same C libraries"

// cgoUse lists the files that need cgo, in the user's packages and in their dependencies.
type cgoUse struct {
	// files lists all files that import "C".
	files []string
	// withoutFallback lists the user's own cgo files for which there is no pure Go fallback.
	withoutFallback []string
}

// findCgo returns the files that are compiled only with cgo. It ignores the ramaworkshop library, which does not need
// cgo.
func (b *builder) findCgo(ctx context.Context) (use cgoUse) {
	if !slices.Contains(b.env, "CGO_ENABLED=0") {
		return use
	}
	withCgo := *b
	withCgo.env = append(slices.Clone(b.env), "CGO_ENABLED=1")
	// Ignore errors here, because "go build" reports them later.
	packages, _ := withCgo.list(ctx, "-e", ".")
	reached := map[string]bool{}
	for n, p := range slices.Backward(packages) {
		isUsers := reached[p.ImportPath] && p.Module != nil && p.Module.Path != libraryPath
		if !isUsers && n != len(packages)-1 {
			continue
		}
		for _, path := range p.Imports {
			reached[path] = true
		}
		var files []string
		for _, name := range p.CgoFiles {
			files = append(files, p.ImportPath+"/"+name)
		}
		use.files = append(use.files, files...)
		if len(files) > 0 && p.Module != nil && p.Module.Main && !b.hasFallback(ctx, p) {
			use.withoutFallback = append(use.withoutFallback, files...)
		}
	}
	return use
}

// hasFallback reports whether package p has a pure Go fallback: files that are built only when cgo is disabled. p must
// come from running "go list" with cgo enabled.
func (b *builder) hasFallback(ctx context.Context, p listedPackage) bool {
	// Ignore errors here, because "go build" reports them later.
	without, _ := b.list(ctx, "-e", p.ImportPath)
	return len(without) > 0 && slices.ContainsFunc(without[len(without)-1].GoFiles, func(name string) bool {
		return !slices.Contains(p.GoFiles, name)
	})
}

func (u cgoUse) String() string {
	names := strings.Join(u.files[:min(3, len(u.files))], ", ")
	if len(u.files) > 3 {
		names += fmt.Sprintf(" and %d more", len(u.files)-3)
	}
	return fmt.Sprintf(`cgo is off, so the build omits these files, which import "C": %s. To include them, %s`, names,
		enableCgo)
}

// check returns an error if disabling cgo would omit some of the user's own code. It returns nil if the user has set
// CGO_ENABLED explicitly.
func (u cgoUse) check() error {
	if len(u.withoutFallback) == 0 || os.Getenv("CGO_ENABLED") != "" {
		return nil
	}
	return fmt.Errorf("cgo is off by default, but these files need it: %s. To compile them, %s. To omit them, set "+
		"CGO_ENABLED=0", strings.Join(u.withoutFallback, ", "), enableCgo)
}

// explain adds a note to a build error. The note lists the files that were omitted because cgo is disabled.
func (u cgoUse) explain(err error) error {
	if len(u.files) == 0 {
		return err
	}
	return fmt.Errorf("%w\nNote: %v", err, u)
}
