package runview

import (
	"context"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// Translator translates Go files to Clojure. It is the type of program.Clojure.
type Translator func(ctx context.Context, files []exercises.File) (*program.Translation, error)

// Translate returns the files in Clojure, or else a message that says why there is no translation.
func Translate(
	ctx context.Context, translate Translator, files []exercises.File,
) (lines []stepper.TranslatedLine, problem string) {
	out, err := translate(ctx, files)
	switch {
	case err != nil:
		problem = "The translation to Clojure failed: " + err.Error()
	case len(out.Mistakes) > 0:
		problem = fmt.Sprintf("The file cannot be shown in Clojure until it compiles. %v", out.Mistakes[0])
	case len(out.Lines) == 0:
		problem = "Nothing to show in Clojure: the file defines no module, RamaFn, RamaOp, path or schema."
	default:
		for _, l := range out.Lines {
			lines = append(lines, stepper.TranslatedLine{Text: l.Text, At: l.At})
		}
	}
	return lines, problem
}
