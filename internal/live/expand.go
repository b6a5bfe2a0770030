package live

import (
	"cmp"
	"context"
	"fmt"
	"go/token"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// object is a depot, PState or query of a module. A TestPState has no module, and the name of its variable.
type object = program.PStateRef

var objectNouns = map[string]string{"append": "depot", "select": "PState", "query": "query"}

// objects lists what a command can refer to.
func (p *process) objects(word string) (all []object) {
	for _, m := range p.catalog.Modules {
		for _, name := range map[string][]string{"append": m.Depots, "select": m.PStates, "query": m.Queries}[word] {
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

// splitVariable makes the TestPState in "select p PATH" the name of the command.
func (p *process) splitVariable(c Command) Command {
	if word, rest := cutWord(c.Args); c.Word == "select" && c.Name == "" && slices.Contains(p.catalog.TestPStates, word) {
		c.Name, c.Args = word, rest
	}
	return c
}

// resolve finds the object of a command. previous is the name that the command used before a replay, or "".
func (p *process) resolve(ctx context.Context, c Command, previous string) (object, error) {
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
	case len(names) == 0 && len(p.catalog.Modules) == 0:
		return object{}, p.noModule()
	case len(names) == 0:
		return object{}, refuse("%s has no %s that a client can use", strings.Join(p.moduleNames(), ", "), noun)
	case c.Name != "" && !slices.Contains(names, c.Name):
		return object{}, refuse("there is no %s %s that a client can use; write %s", noun, brief(c.Name),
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
func (p *process) fits(ctx context.Context, c Command, o object) bool {
	if c.Word == "select" {
		m := firstKey.FindStringSubmatch(c.Args)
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

// expand returns the Go code that append, select or query stands for.
func (p *process) expand(ctx context.Context, c Command) (string, error) {
	c = p.splitVariable(c)
	if c.Word == "append" && c.Args == "" {
		return "", usage(c)
	}
	if c.Word == "select" && c.Args == "" {
		c.Args = "Stay"
	}
	if c.Word == "append" && token.IsIdentifier(c.Args) && !p.isValue(c.Args) {
		return "", refuse("%s is not declared; to append a string, write append %[1]q", c.Args)
	}
	if c.Word == "select" && keyLiteral.FindString(c.Args) == c.Args {
		return "", refuse("%s is not a path; to look up this key, write select Key(%[1]s)", brief(c.Args))
	}
	if c.Word == "select" {
		c.Args = p.spread(c.Args)
	}
	o, err := p.resolve(ctx, c, p.current.name)
	if err != nil {
		return "", err
	}
	p.current.name = o.Name
	switch args := goValues(c.Args); {
	case c.Word == "append":
		return fmt.Sprintf("c.Depot(%q, %q).Append(ctx, %s)", o.Module, o.Name, args), nil
	case c.Word == "query":
		return fmt.Sprintf("c.Query(%q, %q).Invoke(%s)", o.Module, o.Name, strings.TrimSuffix("ctx, "+args, ", ")), nil
	case o.Module == "":
		return fmt.Sprintf("%s.Select(%s)", o.Name, args), nil
	case c.PKey != "":
		return fmt.Sprintf("c.PState(%q, %q).PKey(%s).Select(ctx, %s)", o.Module, o.Name, goValues(c.PKey), args), nil
	default:
		return fmt.Sprintf("c.PState(%q, %q).Select(ctx, %s)", o.Module, o.Name, args), nil
	}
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
	if list, err := value.FromJSON([]byte("[" + text + "]")); err == nil {
		text = strings.TrimSuffix(strings.TrimPrefix(program.GoSyntax(list), "L{"), "}")
	}
	return cliargs.ReplaceUUIDs(text, cliargs.UUIDLiteral)
}
