package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// measuredExercise is the exercise that is saved and checked.
const measuredExercise = "mend-the-counts"

// saveVerdict measures the time from saving a file to its recorded verdict in a running watch,
// beside what the Go compiler needs for the same file.
func saveVerdict(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "save-verdict", What: "median time in watch mode from saving a stream exercise until it is graded",
		Unit: "ms", AtMost: 150, Peer: compilerPeer,
	}
	e := exercises.All().Find(measuredExercise)
	g := program.NewGrader()
	defer g.Close()
	timed, err := timeSaves(ctx, g, []savedAnswer{solutionOf(e)}, 21)
	if err != nil {
		return f, err
	}
	f.Value = timed[0].median
	err = f.timeCompiler(ctx, g, e)
	return f, err
}

const compilerPeer = "the same file with the Go compiler, measured once"

// timeCompiler sets the baseline to the time that grading the exercise takes with the Go compiler.
func (f *Figure) timeCompiler(ctx context.Context, g *program.Grader, e *exercises.Exercise) error {
	start := time.Now()
	_, err := g.Grade(ctx, e, e.Solution, exercises.Options{Native: true})
	if errors.Is(err, exercises.ErrNoToolchain) {
		f.skipPeer("no baseline: " + err.Error())
		return nil
	}
	f.PeerValue = millis(start)
	return err
}

func millis(start time.Time) float64 { return float64(time.Since(start).Microseconds()) / 1000 }

// coldCheck measures "ramaworkshop check" of one exercise as a whole process, beside "ramaworkshop
// version", which does nothing.
func coldCheck(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "cold-check", What: `median time of "ramaworkshop check" for one exercise, including process startup`,
		Unit: "ms", AtMost: 400, Peer: "\"ramaworkshop version\"",
	}
	dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
	if err != nil {
		return f, err
	}
	defer os.RemoveAll(dir)
	bin, err := executable(ctx, dir)
	if err != nil {
		return f, err
	}
	folder, err := workshop.Open(filepath.Join(dir, "workshop"))
	if err != nil {
		return f, err
	}
	e := folder.Catalog.Find(measuredExercise)
	if err := os.WriteFile(folder.File(e), e.Solution, 0o644); err != nil {
		return f, err
	}
	time1 := func(args ...string) (float64, error) {
		start := time.Now()
		out, err := exec.CommandContext(ctx, bin, args...).CombinedOutput()
		if err != nil {
			return 0, fmt.Errorf("%v: %w: %s", args, err, out)
		}
		return millis(start), nil
	}
	var took, idle []float64
	for range 11 {
		t, err := time1("--dir", folder.Dir, "check", measuredExercise)
		if err != nil {
			return f, err
		}
		took = append(took, t)
		if t, err = time1("version"); err != nil {
			return f, err
		}
		idle = append(idle, t)
	}
	f.Value, f.PeerValue = median(took), median(idle)
	return f, nil
}

// executable is this program, or in a test one that is built for it.
func executable(ctx context.Context, dir string) (string, error) {
	if !testing.Testing() {
		return os.Executable()
	}
	bin := filepath.Join(dir, "ramaworkshop")
	cmd := exec.CommandContext(ctx, "go", "build", "-o", bin, "github.com/ramaworkshop/ramaworkshop/cmd/ramaworkshop")
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%w: %s", err, out)
	}
	return bin, err
}
