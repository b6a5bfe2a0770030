package cliargs

import (
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/interp"
)

const uuidForm = `[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}`

var (
	// uuidOrString matches a UUID or a whole string literal. Literals are included so that ReplaceUUIDs can skip any
	// UUID that is inside a string.
	uuidOrString = regexp.MustCompile("\"(?:\\\\.|[^\"\\\\])*\"|`[^`]*`|\\b" + uuidForm + `\b`)
	// uuidVarName matches the variable names that declareUUIDs generates.
	uuidVarName = regexp.MustCompile(`\buuid[0-9a-f]{32}\b`)

	unimported = regexp.MustCompile(`^package (\w+) is not imported; add import .*`)
)

// declareUUIDs replaces each UUID in a Go expression with a variable, because Go has no UUID literals. It returns the
// new expression and the declarations of the variables. Each variable name has the same length as a UUID, so that
// compile errors report the right columns.
func declareUUIDs(text string) (replaced, vars string) {
	declared := map[string]bool{}
	replaced = ReplaceUUIDs(text, func(id uuid.UUID) string {
		name := "uuid" + strings.ReplaceAll(id.String(), "-", "")
		if !declared[name] {
			vars += fmt.Sprintf("var %s = %s\n", name, UUIDLiteral(id))
		}
		declared[name] = true
		return name
	})
	return replaced, vars
}

// ReplaceUUIDs replaces each UUID in a Go expression, except inside strings.
func ReplaceUUIDs(text string, replacement func(uuid.UUID) string) string {
	return uuidOrString.ReplaceAllStringFunc(text, func(s string) string {
		id, err := uuid.Parse(s)
		if err != nil || strings.ContainsAny(s[:1], "\"`") {
			return s
		}
		return replacement(id)
	})
}

// UUIDLiteral returns a Go expression for a UUID.
func UUIDLiteral(id uuid.UUID) string {
	return "UUIDValue{" + strings.Trim(strings.ReplaceAll(fmt.Sprint([16]byte(id)), " ", ", "), "[]") + "}"
}

// argumentName is the name of the generated Go variable that holds the value of a command-line argument. The generated
// file has the same name.
const argumentName = "typedInAShell"

// evaluate computes the Go expression prefix + text + suffix, where text is a command-line argument. Compile errors
// have positions relative to text.
//
// If a module's source is given, the expression can use the module's declarations.
func evaluate(prefix, text, suffix string, source *bundle.Source) (any, []interp.Problem, error) {
	replaced, vars := declareUUIDs(text)
	name, files := argumentName, make([]interp.File, 1)
	dslName, stay := ".", "Stay"
	if source != nil {
		var texts []string
		for _, f := range source.Files {
			texts = append(texts, f.Text)
			files = append(files, interp.File{Name: f.Name, Text: []byte(f.Text)})
		}
		f, err := parser.ParseFile(token.NewFileSet(), "", files[1].Text, parser.PackageClauseOnly)
		if err != nil {
			return nil, nil, fmt.Errorf("module source: %w", err)
		}
		name = f.Name.Name
		replaced = TypeRecords(replaced, texts, func(name string) bool { return uuidVarName.FindString(name) == name })
		if declares := newTyper(texts).declares; clashesWithDSL(declares) {
			dslName, stay, replaced = "rama", "rama.Stay", QualifyDSL(replaced, declares)
			vars = strings.ReplaceAll(vars, "UUIDValue{", "rama.UUIDValue{")
		}
	}
	head := fmt.Sprintf("package %s\nimport %s %q\nimport %q\nvar _, _ = %s, ops.Inc\n%svar %s = %s\n", name, dslName,
		interp.DSL, interp.DSL+"/ops", stay, vars, argumentName, prefix)
	files[0] = interp.File{Name: argumentName, Text: []byte(head + replaced + suffix + "\n")}
	c, problems := interp.Check(files, interp.CheckOptions{})
	for i := range problems {
		p := &problems[i]
		if p.File != argumentName {
			continue
		}
		p.Line -= strings.Count(head, "\n")
		p.Message = uuidVarName.ReplaceAllStringFunc(p.Message, func(s string) string {
			return uuid.MustParse(strings.TrimPrefix(s, "uuid")).String()
		})
		p.Message = unimported.ReplaceAllString(p.Message, "package $1 is not available here; only package ops and the "+
			"DSL's functions are")
	}
	if len(problems) > 0 {
		return nil, problems, nil
	}
	p, err := c.Load(interp.LoadOptions{})
	if err != nil {
		var panicked *interp.Panic
		if errors.As(err, &panicked) {
			err = errors.New(panicked.Message)
		}
		return nil, nil, err
	}
	v, _ := p.Lookup(argumentName)
	return v.Interface(), nil, nil
}

// positionedError converts p, a compile problem in a command-line argument, to an error. The message quotes the
// argument's text and marks the problem with a caret.
func positionedError(what, text string, p interp.Problem) error {
	lines := strings.Split(text, "\n")
	if p.File != argumentName {
		return fmt.Errorf("module source: %w", p)
	}
	if p.Line < 1 || p.Line > len(lines) || p.Col > len(lines[p.Line-1])+1 {
		return fmt.Errorf("%s %s: %s", what, value.Cut(text, value.Quoted), p.Message)
	}
	line := lines[p.Line-1]
	return fmt.Errorf("%s: %s\n  %s\n  %s^", what, p.Message, line,
		strings.Repeat(" ", utf8.RuneCountInString(line[:p.Col-1])))
}
