package exercises

import (
	"fmt"
	"io/fs"
	"net/url"
	"path"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/internal/spelling"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// Proofread checks a course's texts, and returns one message with a position for each problem. It looks for likely
// misspellings, broken links and references, and unclosed comments and code blocks. It also calls findLongLines to find
// lines that are too wide.
func Proofread(files fs.FS, findLongLines func(text string) []string) ([]string, error) {
	p := &proofreader{files: files, names: map[string]bool{}}
	if err := p.read(); err != nil {
		return nil, err
	}
	if err := p.extendDictionary(); err != nil {
		return nil, err
	}
	for _, t := range p.texts {
		p.checkEncoding(t)
		p.checkSpelling(t)
		comments := lessons.Comments(t.text)
		p.checkComments(t, comments)
		t.text = blankRanges(t.text, comments)
		p.checkLinks(t)
		p.checkFences(t)
		for _, l := range findLongLines(t.text) {
			l = strings.TrimSpace(l)
			p.addProblem(t, max(0, strings.Index(t.text, l)), "this line is wider than the screen: %.60s…", l)
		}
	}
	return p.problems, nil
}

// proofreader is the state of Proofread.
type proofreader struct {
	files    fs.FS
	texts    []courseText
	names    map[string]bool // the names of the chapters, lessons and exercises
	words    spelling.Checker
	problems []string
}

type courseText struct{ name, text string }

// position returns the file name and the line of an offset.
func (t courseText) position(at int) string {
	return fmt.Sprintf("%s:%d", t.name, strings.Count(t.text[:at], "\n")+1)
}

// read loads the Markdown files of the chapters and exercises.
func (p *proofreader) read() error {
	chapters, err := lessons.ChapterDirs(p.files)
	if err != nil {
		return err
	}
	for _, chapter := range chapters {
		dirs, err := lessons.ExerciseDirs(p.files, chapter)
		if err != nil {
			return err
		}
		for _, dir := range append([]string{chapter}, dirs...) {
			p.names[lessons.Name(path.Base(dir))] = true
			texts, err := loadFiles(p.files, dir, ".md")
			if err != nil {
				return err
			}
			for _, t := range texts {
				p.names[lessons.Name(t.Name)] = true
				p.texts = append(p.texts, courseText{path.Join(dir, t.Name+".md"), string(t.Text)})
			}
		}
	}
	return nil
}

// checkEncoding reports a file that was saved in a legacy encoding, such as Windows-1252.
func (p *proofreader) checkEncoding(t courseText) {
	if !utf8.ValidString(t.text) {
		p.addProblem(t, strings.IndexRune(t.text, utf8.RuneError),
			"this line is not valid UTF-8: save the file as UTF-8")
	}
}

// addProblem records a problem at an offset in a text.
func (p *proofreader) addProblem(t courseText, at int, format string, args ...any) {
	p.problems = append(p.problems, t.position(at)+": "+fmt.Sprintf(format, args...))
}

var (
	nonProse     = regexp.MustCompile("(?s)```.*?(?:```|$)|`[^`\n]*`|<!--.*?-->|\\]\\([^)\n]*\\)|https?://\\S+|&\\w+;")
	markdownLink = regexp.MustCompile(`\[[^\]\n]*\]\(\s*([^)\s]+)[^)\n]*\)`)
	commandRef   = regexp.MustCompile(
		`ramaworkshop (?:lesson|hint|solution|reset|skip|check) ([\p{Ll}\pM0-9]+(?:-[\p{Ll}\pM0-9]+)*)`)
)

// maskNonProse replaces everything except prose with spaces, so that offsets are preserved.
func maskNonProse(text string) string {
	return blankRanges(text, nonProse.FindAllStringIndex(text, -1))
}

// blankRanges overwrites ranges of a text with spaces. It keeps line breaks.
func blankRanges(text string, ranges [][]int) string {
	b := []byte(text)
	for _, at := range ranges {
		for i := at[0]; i < at[1]; i++ {
			if b[i] != '\n' {
				b[i] = ' '
			}
		}
	}
	return string(b)
}

// checkLinks reports broken links within the course. It does not check whether the target of an external link exists.
func (p *proofreader) checkLinks(t courseText) {
	// In code, a call such as Sent[Order](s) looks like a link.
	for _, m := range markdownLink.FindAllStringSubmatchIndex(lessons.MaskCode(t.text), -1) {
		to := t.text[m[2]:m[3]]
		if u, err := url.Parse(to); err == nil && u.Scheme != "" {
			if u.Host == "" && strings.HasPrefix(u.Scheme, "http") {
				p.addProblem(t, m[0], "the link %s has no host", to)
			}
			continue
		}
		file, _, _ := strings.Cut(to, "#")
		if file == "" || p.names[file] {
			continue
		}
		if _, err := fs.Stat(p.files, path.Join(path.Dir(t.name), file)); err != nil {
			name := lessons.Name(strings.TrimSuffix(path.Base(file), ".md"))
			p.addProblem(t, m[0], "broken link %s%s", to, p.suggestName(name))
		}
	}
	for _, m := range commandRef.FindAllStringSubmatchIndex(t.text, -1) {
		if name := t.text[m[2]:m[3]]; !p.names[name] {
			p.addProblem(t, m[0], "%q does not refer to a lesson or exercise in this course%s",
				t.text[m[0]:m[1]], p.suggestName(name))
		}
	}
}

// suggestName returns a suffix for an error message, such as `; did you mean "x"?`, where x is the most similar known
// name. It returns "" if no known name is similar.
func (p *proofreader) suggestName(name string) string {
	var names []string
	for n := range p.names {
		names = append(names, n)
	}
	if suggestion := near.Name(name, names); suggestion != "" {
		return fmt.Sprintf("; did you mean %q?", suggestion)
	}
	return ""
}
