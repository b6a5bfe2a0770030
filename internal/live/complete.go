package live

import (
	"context"
	"go/token"
	"regexp"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

const (
	// literal matches a string, a number or a UUID.
	literal = `"(?:\\.|[^"\\])*"|\b[0-9a-f]{8}-[0-9a-f-]{27}|-?\b\d+(?:\.\d+)?`
	// maxExamples bounds the records that completion offers.
	maxExamples = 50
)

var (
	keyLiteral = regexp.MustCompile(literal)
	// firstKey captures the key with which a path starts.
	firstKey = regexp.MustCompile(`^(?:Key|Must)\((` + literal + `)`)
	// partialKey matches a path of keys that ends inside one, such as `Key("a"), Must("b`. It captures the earlier keys
	// and the partial one.
	partialKey = regexp.MustCompile(
		`^(?:Key|Must)\(((?:(?:` + literal + `)(?:, *|\), *(?:Key|Must)\())*)("[^"]*|[\w-]*)$`)
)

// Complete returns the completions at the cursor. Each can replace text[from:cursor].
func (r *Run) Complete(ctx context.Context, text string, cursor int) (from int, list []Completion) {
	p, scope := r.p, r.Scope()
	if kind := scope.Classify(text); r.o.Cluster != nil && (kind != syntax.Short || scope.Connected) {
		// The arguments of a command line are not Go.
		if from, list := r.cluster.Complete(r.o.Parse, text, cursor); len(list) > 0 || kind == syntax.Line {
			return from, list
		}
	}
	if _, isCommand := p.parse(text); isCommand && !scope.Connected && (!r.o.Simulated || p.realData) {
		if a, err := p.session.Do(ctx, program.Request{}); err == nil {
			p.answered(a)
		}
	}
	if partial, list := p.completeCommand(ctx, text[:cursor]); len(list) > 0 && !scope.Connected {
		return cursor - len(partial), list
	}
	from, names := p.session.Complete(text, cursor)
	for _, c := range syntax.Commands {
		if from == 0 && !scope.Connected && strings.HasPrefix(c.Name, text[:cursor]) && !p.session.Declares(c.Name) {
			if c.Shape != "" {
				c.Name, c.Shape = c.Name+" ", c.Shape[1:]
			}
			list = append(list, c)
		}
	}
	isCommand := len(list) > 0
	for _, c := range names {
		// Next to a command, omit Go's append, and names that match only if case is ignored.
		if !isCommand || c.Name != "append" && strings.HasPrefix(c.Name, text[:cursor]) {
			list = append(list, Completion{Name: c.Name, Shape: c.Shape, About: workshop.About(c.Package, c.Of, c.Name)})
		}
	}
	return from, append(p.completeNames(text[from:cursor]), list...)
}

// completeCommand completes the names, records and keys in a short command. They replace partial, the end of text.
func (p *process) completeCommand(ctx context.Context, text string) (partial string, list []Completion) {
	c, ok := p.parse(text)
	_, partial, started := strings.Cut(strings.TrimLeft(text, " "), " ")
	if !ok || !started {
		return "", nil
	}
	c, partial = p.withName(c), strings.TrimLeft(partial, " ")
	rest, named := strings.CutPrefix(partial, c.Name+" ")
	objects := p.objects(c.Word)
	if named {
		partial = strings.TrimLeft(rest, " ")
		objects = slices.DeleteFunc(objects, func(o object) bool { return o.Name != c.Name })
	}
	offer := func(name, about string) {
		known := slices.ContainsFunc(list, func(c Completion) bool { return c.Name == name })
		if strings.HasPrefix(name, partial) && !known && len(list) < maxExamples {
			list = append(list, Completion{Name: name, About: about})
		}
	}
	switch c.Word {
	case "use":
		for _, name := range p.moduleNames() {
			offer(name, "")
		}
	case "append":
		for _, r := range p.examples(objects) {
			offer(r.Text, r.Depot)
		}
	case "select":
		last := 1 + strings.LastIndexAny(partial, "(, ")
		if m := partialKey.FindStringSubmatch(p.names.Expand(partial[:last]) + partial[last:]); m != nil {
			partial = m[2]
			prefix := partial
			if token.IsIdentifier(partial) { // the stored keys have full IDs
				prefix = ""
			}
			for _, o := range objects {
				for _, key := range p.storedKeys(ctx, o, keyLiteral.FindAllString(m[1], -1), prefix) {
					offer(p.names.Apply(key)+")", o.Name)
				}
			}
			return partial, list
		}
		if len(objects) == 1 && partial == "" {
			for _, key := range p.storedKeys(ctx, objects[0], nil, "") {
				offer("Key("+p.names.Apply(key)+")", objects[0].Name)
			}
		}
	}
	if !named && (len(list) == 0 || c.Name != "") {
		for _, o := range objects {
			offer(o.Name+" ", o.Module)
		}
	}
	return partial, list
}

// storedKeys returns keys from the recorded state, never from real data.
func (p *process) storedKeys(ctx context.Context, o object, parents []string, prefix string) []string {
	if !p.o.Simulated || p.exited {
		return nil
	}
	request := &program.KeysRequest{PStateRef: o, Parents: parents, Prefix: prefix}
	a, err := p.session.Do(ctx, program.Request{Keys: request})
	if err != nil {
		return nil
	}
	p.track(a)
	return a.Keys
}

// examples returns records for the depots: those of Main, those typed so far, and generated ones of other types. A
// record starts with its depot if its type does not imply one.
func (p *process) examples(depots []object) (records []program.Record) {
	known := slices.Clone(p.main.Records[:min(len(p.main.Records), 10*maxExamples)])
	// An ID that only one record has, such as that of a request, must be new each time.
	uses, counted := map[uuid.UUID]int{}, map[string]bool{}
	for _, r := range known {
		if !counted[r.Text] {
			counted[r.Text] = true
			cliargs.ReplaceUUIDs(r.Text, func(id uuid.UUID) string { uses[id]++; return "" })
		}
	}
	for i, r := range known {
		known[i].Text = cliargs.ReplaceUUIDs(r.Text, func(id uuid.UUID) string {
			if uses[id] == 1 {
				return "NewUUID()"
			}
			p.names.Add(id)
			return p.names.Apply(id.String())
		})
	}
	for _, in := range p.inputs[max(0, len(p.inputs)-maxExamples):] {
		if c, _ := syntax.Parse(in.text); c.Word == "append" && !strings.Contains(c.Args, "\n") {
			known = append(known, program.Record{Depot: in.name, Text: c.Args})
		}
	}
	for _, e := range p.catalog.Examples {
		covers := func(r program.Record) bool {
			return r.Depot == e.Depot && (recordType(e.Text) == "" || recordType(r.Text) == recordType(e.Text))
		}
		if !slices.ContainsFunc(known, covers) {
			known = append(known, e)
		}
	}
	names := namesOf(depots)
	for _, r := range known {
		if r.Text == "" || !slices.Contains(names, r.Depot) {
			continue
		}
		if len(names) > 1 && recordType(r.Text) == "" {
			r.Text = r.Depot + " " + r.Text
		}
		records = append(records, r)
	}
	return records
}

// suggestion returns an input with which a new user can start or continue.
func (p *process) suggestion() string {
	if !p.o.Simulated || p.realData {
		return ""
	}
	if len(p.catalog.Faults) > 0 {
		for _, in := range slices.Backward(p.inputs) {
			if c, _ := syntax.Parse(in.text); c.Word == "append" || in.appended {
				return in.text
			}
		}
	}
	switch {
	case len(p.inputs) > 0 && p.inputs[len(p.inputs)-1].waited >= maxRetryWait:
		return "" // more waiting is unlikely to help
	case p.catalog.Unfinished:
		return "wait"
	case len(p.inputs) > 0:
		return ""
	case len(p.calls) > 0:
		return p.calls[0]
	case len(p.catalog.TestPStates) > 0:
		return "select " + p.catalog.TestPStates[0] + " MapKeys"
	}
	if records := p.examples(p.objects("append")); len(records) > 0 {
		return "append " + records[0].Text
	}
	return ""
}
