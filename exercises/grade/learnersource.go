package grade

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// SourceOf returns the path and the text of the learner's file that defines the named module. If several files match,
// it picks the most recently modified. If none matches, the path is "".
//
// The path can be passed to "deploy --source". For a file such as shop/main.go, it is just the directory, "shop".
func (t *T) SourceOf(module string) (source, text string) {
	if t.folder == "" {
		return "", ""
	}
	defines := regexp.MustCompile(`\bModule\(\s*"` + regexp.QuoteMeta(module) + `"`)
	var latest time.Time
	// Search the workshop folder and two levels of subdirectories, because the learner may keep a program outside the
	// chapter directories.
	for _, depth := range []string{"*.go", "*/*.go", "*/*/*.go"} {
		files, _ := fs.Glob(os.DirFS(t.folder), depth) // use DirFS, so that the folder's name is not read as a pattern
		for _, file := range files {
			file = filepath.Join(t.folder, file)
			info, err := os.Stat(file)
			if err != nil || !info.Mode().IsRegular() || !info.ModTime().After(latest) {
				continue
			}
			b, err := os.ReadFile(file)
			if err != nil || !defines.Match(b) {
				continue
			}
			name, err := filepath.Rel(t.folder, file)
			if err != nil {
				continue
			}
			if name = filepath.ToSlash(name); path.Base(name) == ownFile && path.Dir(name) != "." {
				name = path.Dir(name)
			}
			latest, source, text = info.ModTime(), name, string(b)
		}
	}
	return source, text
}

var (
	keyNames  = regexp.MustCompile(`"\*(\w+)"`)
	firstType = regexp.MustCompile(`^"\*\w+",\s*SubSource\([^,]*,\s*On\((\w+)\{`)
	oneValue  = regexp.MustCompile(`^"\*\w+"`)
)

// RecordFor infers from a module's source text which fields a depot's records need. It returns a template for
// "ramaworkshop append", such as {"user": ..., "friend": ...}, or "" if it cannot infer the fields.
func RecordFor(text, depot string) string {
	name := regexp.QuoteMeta(`"` + depot + `"`)
	sourceCall := regexp.MustCompile(`\bSource(?:With\(SourceOptions\{Depot: ` + name + `[^}\n]*\}|\(` + name + `),\s*`)
	at := sourceCall.FindStringIndex(text)
	if at == nil {
		return ""
	}
	binding := text[at[1]:]
	// A microbatch source binds the whole microbatch to a variable such as "%mb". The records are bound later, in
	// Invoke("%mb").Out(...), so skip ahead to that Out.
	if strings.HasPrefix(binding, `"%`) {
		_, rest, ok := strings.Cut(binding, ").Out(")
		if !ok {
			return ""
		}
		binding = rest
	}
	if keys, ok := strings.CutPrefix(binding, "Keys("); ok {
		keys, _, _ = strings.Cut(keys, ")")
		var fields []string
		for _, k := range keyNames.FindAllStringSubmatch(keys, -1) {
			fields = append(fields, `"`+k[1]+`": ...`)
		}
		return "{" + strings.Join(fields, ", ") + "}"
	}
	if m := firstType.FindStringSubmatch(binding); m != nil {
		return m[1] + "{...}"
	}
	if oneValue.MatchString(binding) {
		return "..."
	}
	return ""
}
