package cliargs

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/interp"
)

// Path parses a comma-separated list of navigators in Go syntax, such as Key("hello"), MapVals.
func Path(text string) (*path.Compiled, error) {
	v, problems, err := evaluate("Path(", text, ")", nil)
	switch {
	case err != nil:
		return nil, fmt.Errorf("invalid path %s: %w", value.Cut(text, value.Quoted), err)
	case len(problems) > 0:
		return nil, pathError(text, problems)
	}
	p, err := ramabridge.Path(v)
	if err != nil {
		return nil, fmt.Errorf("invalid path %s: %w", value.Cut(text, value.Quoted), err)
	}
	return p, nil
}

func pathError(text string, problems []interp.Problem) error {
	first := problems[0]
	if first.Kind == interp.Syntax {
		// The text was parsed as Path(text). A stray parenthesis in the text can pair up with one of Path's, which
		// makes the syntax error confusing. Parse it again as []Nav{text} to get a clearer error.
		_, reparsed, _ := evaluate("[]Nav{", text, "}", nil)
		if len(reparsed) > 0 && reparsed[0].Kind == interp.Syntax && reparsed[0].Line > 0 {
			first = reparsed[0]
			first.Message = strings.TrimSuffix(first.Message, " in this composite literal")
		}
	}
	plain := strings.TrimSpace(text)
	if !strings.ContainsAny(plain, "(),\"`") && (first.Kind == interp.Syntax || first.Unknown) {
		return fmt.Errorf("%s is not a path: if you meant it as a key, write %s", value.Cut(plain, value.Quoted),
			Quote("Key("+formatKey(plain)+")"))
	}
	wrapKey := func(key string) string { return "Key(" + key + ")" }
	if err := missingQuotesError("invalid path", text, problems, wrapKey); err != nil {
		return err
	}
	return positionedError("invalid path", text, first)
}
