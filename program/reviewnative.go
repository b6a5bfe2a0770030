package program

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// reviewNative compiles the program together with the review, and runs it.
func reviewNative(ctx context.Context, sourceDir string, own ownFiles, o ReviewOptions) (*review.Report, error) {
	pkg, mistakes := withHarness(own[0].Name, own[0].Text, o.Beside)
	if slices.Contains(mistakes, nothingToRun(own[0].Name)) {
		return review.Run(ctx, review.Program{}), nil
	} else if len(mistakes) > 0 {
		return unreviewable(mistakes), nil
	}
	if pkg.harness != "" {
		for _, f := range own {
			for _, v := range packageVariables(f) {
				pkg.files[f.Name] = fmt.Appendf(pkg.files[f.Name], "\nfunc init() { %sVariable(%q, %q, &%[2]s) }", pkg.prefix,
					v.Name, v.At)
			}
		}
	}
	dir, err := os.MkdirTemp("", "ramaworkshop-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	bin, err := pkg.compile(ctx, sourceDir, dir, o.FrontEnd)
	if ce, ok := errors.AsType[*exercises.CompileError](err); ok {
		return unreviewable(pkg.own(ce.Mistakes)), nil
	} else if err != nil {
		return nil, err
	}

	limited, cancel := context.WithTimeout(ctx, o.timeout())
	defer cancel()
	cmd := sandbox.Apart(exec.CommandContext(limited, bin))
	file := filepath.Join(dir, "review.json")
	options, _ := json.Marshal(o.settings(own)) // plain fields cannot fail to encode
	if err := os.WriteFile(file+review.OptionsSuffix, options, 0o600); err != nil {
		return nil, err
	}
	cmd.Env = append(os.Environ(), review.ReportFileEnv+"="+file)
	stderr, err := os.Create(filepath.Join(dir, "stderr"))
	if err != nil {
		return nil, err
	}
	defer stderr.Close()
	cmd.Stderr = stderr
	failure := cmd.Run()
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	saved, _ := os.ReadFile(file)
	result, err := decode[*review.Report](saved)
	stage := "The review did not finish"
	if err != nil {
		result, stage = report.New(), "Main did not return"
	}
	if limited.Err() != nil {
		result.Problems = []review.Gap{{Text: fmt.Sprintf("%s within %v (--timeout).", stage, o.timeout())}}
	} else if cmd.ProcessState == nil {
		return nil, failure
	} else if failure != nil || err != nil {
		printed := make([]byte, 2000)
		n, _ := stderr.ReadAt(printed, 0)
		result.Problems = []review.Gap{{Text: fmt.Sprintf("%s: %v\n%s", stage, cmd.ProcessState,
			bytes.TrimSpace(printed[:n]))}}
	}
	if pkg.note != "" {
		result.Warnings = append(result.Warnings, review.Gap{Text: pkg.note})
	}
	for i := range result.Findings {
		result.Findings[i].Replay = nil
	}
	return result, nil
}
