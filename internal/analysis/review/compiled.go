package review

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"reflect"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// ReportFileEnv is the environment variable that names the file to which Compiled writes its report.
const ReportFileEnv = "RAMAWORKSHOP_REVIEW_FILE"

// OptionsSuffix, added to that name, gives the file from which Compiled reads its Options as JSON.
const OptionsSuffix = ".options"

// The program's own packages are initialized after this one, and must not open a cluster or a directory either.
func init() {
	if os.Getenv(ReportFileEnv) != "" {
		runenv.Set(runenv.Settings{Record: replay.RefuseCluster})
	}
}

var compiledVariables []Variable

// RegisterVariable makes a package variable of a compiled program known to Compiled.
func RegisterVariable(name, at string, pointer any) {
	compiledVariables = append(compiledVariables, Variable{Name: name, At: at, Value: reflect.ValueOf(pointer).Elem()})
}

// Compiled is the main function of "review --native". It saves the report as JSON before each check and at the end.
func Compiled(main func(ctx context.Context) error) {
	save := func(_ string, r *Report) {
		b, _ := json.Marshal(r) // plain fields cannot fail to encode
		if err := os.WriteFile(os.Getenv(ReportFileEnv), b, 0o600); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
	p := Program{Main: main, Variables: compiledVariables, Compiled: true, Progress: save}
	options, err := os.ReadFile(os.Getenv(ReportFileEnv) + OptionsSuffix)
	if err = cmp.Or(err, json.Unmarshal(options, &p.Options)); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	save("", Run(context.Background(), p))
}
