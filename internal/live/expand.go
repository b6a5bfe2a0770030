package live

import (
	"cmp"
	"context"
	"fmt"
	"go/scanner"
	"go/token"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/govalue"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// object is a depot, PState or query of a module. A TestPState has no module, and the name of its variable.
type object = program.PStateRef

var objectNouns = map[string]string{"append": "depot", "select": "PState", "query": "query"}

// objects lists what a command can refer to.
func (p *process) objects(word string) (all []object) {
	for _, m := range p.catalog.Modules {
		for _, name := range m.For(word) {
			all = append(all, object{Module: m.Name, Name: name})
		}
	}
	if word == "select" {
		for _, name := range p.catalog.TestPStates {
			all = append(all, object{Name: name})
		}
	}
	return all
}

// withName recognizes the name in a command such as "select p PATH", where p is a TestPState.
func (p *process) withName(c syntax.Command) syntax.Command {
	var inputs []map[string]int
	for _, m := range p.catalog.Modules {
		inputs = append(inputs, m.Inputs)
	}
	return c.Among(namesOf(p.objects(c.Word)), inputs...)
}

// resolve finds the object of a command. previous is the name that the command used before a replay, or "".
func (p *process) resolve(ctx context.Context, c syntax.Command, previous string) (object, error) {
	noun, fitting := objectNouns[c.Word], p.objects(c.Word)
	// prefer narrows the candidates, unless none would remain.
	prefer := func(keep func(object) bool) {
		if len(fitting) < 2 {
			return
		}
		if kept := slices.DeleteFunc(slices.Clone(fitting), func(o object) bool { return !keep(o) }); len(kept) > 0 {
			fitting = kept
		}
	}
	switch names := namesOf(fitting); {
	case p.module != "" && p.catalog.Error == "" && !slices.Contains(p.moduleNames(), p.module) &&
		!slices.Contains(p.catalog.TestPStates, c.Name):
		return object{}, refusal(clustercmd.ModuleGone(p.module, p.moduleNames()).Error())
	case len(names) == 0 && len(p.catalog.Modules) == 0:
		return object{}, p.noModule()
	case len(names) == 0:
		return object{}, refuse("%s has no %s that a client can use", strings.Join(p.moduleNames(), ", "), noun)
	case c.Name != "" && !slices.Contains(names, c.Name):
		return object{}, refuse("there is no %s %s that a client can use; write %s", noun, excerpt(c.Name),
			cmp.Or(near.Name(c.Name, names), strings.Join(names, " or ")))
	}
	prefer(func(o object) bool { return o.Name == cmp.Or(c.Name, previous) })
	prefer(func(o object) bool { return p.module != "" && o.Module == p.module })
	prefer(func(o object) bool { return p.fits(ctx, c, o) })
	switch names := namesOf(fitting); {
	case len(fitting) == 1:
		return fitting[0], nil
	case len(names) == 1:
		return object{}, refuse("several modules have the %s %s; choose one first, as in: use %s", noun, names[0],
			fitting[0].Module)
	default:
		return object{}, refuse("name the %s after %s: %s", noun, c.Word, strings.Join(names, " or "))
	}
}

func namesOf(objects []object) (names []string) {
	for _, o := range objects {
		if !slices.Contains(names, o.Name) {
			names = append(names, o.Name)
		}
	}
	return names
}

// fits reports whether a depot is known to take the record's type, or a PState stores the path's first key.
func (p *process) fits(ctx context.Context, c syntax.Command, o object) bool {
	if c.Word == "select" {
		m := firstKey.FindStringSubmatch(p.names.Expand(c.Args))
		return m != nil && slices.Contains(p.storedKeys(ctx, o, nil, m[1]), m[1])
	}
	name, known := recordType(c.Args), slices.Concat(p.catalog.Examples, p.main.Records)
	return name != "" && slices.ContainsFunc(known, func(r program.Record) bool {
		return r.Module == o.Module && r.Depot == o.Name && recordType(r.Text) == name
	})
}

// recordType returns the name of the struct type in a literal such as Item{"a"}, or "".
func recordType(literal string) string {
	name, _, found := strings.Cut(literal, "{")
	if !found || !token.IsIdentifier(name) || slices.Contains([]string{"M", "L", "Set"}, name) {
		return ""
	}
	return name
}

// An expansion is the Go code that append, select or query stands for.
type expansion struct {
	syntax.Command
	code string
	// args and pkey are the values in Go. The code ends with args and a parenthesis.
	args, pkey string
}

// nameBeforePath matches a variable's name that is followed by a navigator, without a comma.
var nameBeforePath = regexp.MustCompile(`^([a-z]\w*) +[A-Z]`)

func (p *process) expand(ctx context.Context, c syntax.Command) (e expansion, err error) {
	c = p.withName(c)
	switch {
	case c.Word == "append" && c.Args == "":
		return e, refusal(c.Usage())
	case c.Word == "append" && token.IsIdentifier(c.Args) && !p.isValue(c.Args):
		return e, refuse("%s is not declared; to append a string, write append %[1]q", c.Args)
	case c.Word == "select" && c.Args != "" && keyLiteral.FindString(c.Args) == c.Args:
		return e, refuse("%s is not a path; to look up this key, write select Key(%[1]s)", excerpt(c.Args))
	}
	if m := nameBeforePath.FindStringSubmatch(c.Args); c.Word == "select" && c.Name == "" && m != nil && !p.isValue(m[1]) {
		c.Name = m[1] // resolve reports it as unknown
	}
	o, err := p.resolve(ctx, c, p.current.name)
	if err != nil {
		return e, err
	}
	p.current.name = o.Name
	e = expansion{Command: c, args: goValues(c.Args), pkey: goValues(c.PKey)}
	if c.Word == "select" {
		e.args = goValues(p.spread(cmp.Or(c.Args, "Stay")))
	}
	if c.Word == "append" {
		e.args = p.typeRecords(e.args)
	}
	e.args, e.pkey = cliargs.QualifyDSL(e.args, p.session.Declares), cliargs.QualifyDSL(e.pkey, p.session.Declares)
	switch {
	case c.Word == "append":
		e.code = fmt.Sprintf("c.Depot(%q, %q).Append(ctx, %s)", o.Module, o.Name, e.args)
	case c.Word == "query":
		e.code = fmt.Sprintf("c.Query(%q, %q).Invoke(%s)", o.Module, o.Name, strings.TrimSuffix("ctx, "+e.args, ", "))
	case o.Module == "":
		e.code = fmt.Sprintf("%s.Select(%s)", o.Name, e.args)
	case c.PKey != "":
		e.code = fmt.Sprintf("c.PState(%q, %q).PKey(%s).Select(ctx, %s)", o.Module, o.Name, e.pkey, e.args)
	default:
		e.code = fmt.Sprintf("c.PState(%q, %q).Select(ctx, %s)", o.Module, o.Name, e.args)
	}
	return e, nil
}

// typeSources returns Go files with the types of the learner's files and of the earlier inputs.
func (p *process) typeSources() (sources []string) {
	for _, f := range p.files {
		sources = append(sources, string(f.Text))
	}
	for _, in := range p.inputs {
		if !in.rejected && strings.Contains(in.text, "type") {
			sources = append(sources, "package main\n"+typeDeclarations(in.text))
		}
	}
	return sources
}

// typeRecords applies cliargs.TypeRecords with the types that the prompt knows.
func (p *process) typeRecords(code string) string {
	sources := p.typeSources()
	for _, name := range lists.Filter([]string{"NaN", "Inf"}, p.session.Declares) { // the user's names are not floats
		sources = slices.Insert(sources, 0, "package main; var "+name+" any")
	}
	return cliargs.TypeRecords(code, sources, func(name string) bool {
		_, isID := p.names.Lookup(name)
		return isID
	})
}

// typeDeclarations returns the top-level type declarations of an input, which may also have statements.
func typeDeclarations(text string) (declarations string) {
	var s scanner.Scanner
	file := token.NewFileSet().AddFile("", -1, len(text))
	s.Init(file, []byte(text), nil, 0)
	depth, start := 0, -1
	for {
		switch pos, tok, _ := s.Scan(); {
		case tok == token.EOF:
			return declarations
		case tok == token.LPAREN || tok == token.LBRACE:
			depth++
		case tok == token.RPAREN || tok == token.RBRACE:
			depth--
		case depth == 0 && tok == token.TYPE:
			start = file.Offset(pos)
		case depth == 0 && tok == token.SEMICOLON && start >= 0:
			declarations, start = declarations+text[start:file.Offset(pos)]+"\n", -1
		}
	}
}

// typedOffset maps an offset in the code to one in the input. Generated code maps to the start of the input.
func (e expansion) typedOffset(at int) int {
	if start := len(e.code) - len(e.args) - len(")"); at >= start {
		return e.ArgsAt + sameOffset(e.args, e.Args, min(at-start, len(e.args)))
	}
	if start := strings.Index(e.code, ".PKey(") + len(".PKey("); e.pkey != "" && at >= start && at <= start+len(e.pkey) {
		return e.PKeyAt + sameOffset(e.pkey, e.PKey, at-start)
	}
	return 0
}

// sameOffset maps an offset in the result of goValues to one in its argument.
func sameOffset(code, typed string, at int) int {
	switch {
	case strings.HasPrefix(typed, code[:at]):
		return at
	case strings.HasSuffix(typed, code[at:]):
		return len(typed) - len(code[at:])
	}
	word, _, _ := strings.Cut(code[at:], ",") // between two bare UUIDs
	return max(0, strings.Index(typed, word))
}

// ownPath matches a single variable or call, such as "Leaves()".
var ownPath = regexp.MustCompile(`^(\w+)(\([^()]*\))?$`)

// spread adds "..." to a path that is one of the user's variables or calls of type []Nav.
func (p *process) spread(path string) string {
	m := ownPath.FindStringSubmatch(path)
	if m == nil || !p.session.Declares(m[1]) {
		return path
	}
	_, candidates := p.session.Complete(m[1], len(m[1]))
	for _, c := range candidates {
		if c.Name == m[1] && strings.HasSuffix(c.Shape, " []Nav") {
			return path + "..."
		}
	}
	return path
}

func (p *process) isValue(name string) bool {
	return p.session.Declares(name) || slices.Contains([]string{"nil", "null", "true", "false"}, name)
}

// goValues converts a list of values in Go or JSON, possibly with bare UUIDs, to Go.
func goValues(text string) string {
	if list, err := valuejson.Parse([]byte("["+text+"]"), valuejson.Plain); err == nil {
		text = strings.TrimSuffix(strings.TrimPrefix(govalue.ForPrompt(list), "L{"), "}")
	}
	return cliargs.ReplaceUUIDs(text, cliargs.UUIDLiteral)
}
