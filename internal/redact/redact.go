// Package redact hides secrets in text that is logged or reported. Secrets come from a node's environment variables
// whose names start with [Prefix].
//
// The package also recognizes a secret that was trimmed, or escaped for a URL, HTML, Go or JSON. It prevents only
// accidental leaks: a module can still reveal a secret on purpose.
package redact

import (
	"bytes"
	"cmp"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

// Prefix marks secrets: an environment variable holds a secret if its name begins with Prefix.
const Prefix = "RAMAWORKSHOP_SECRET_"

// minLength is the minimum length for a secret to be redacted. A shorter secret would match ordinary text too often.
const minLength = 4

// Label returns the text that replaces the value of a secret.
func Label(name string) string { return "[secret " + name + "]" }

// A Set is a collection of secrets to redact. It is immutable, and the nil Set redacts nothing.
type Set struct {
	labels   map[string]string // maps each plain or encoded secret value to its replacement text
	replacer *strings.Replacer
}

// FromEnviron returns the Set of the secrets in env, which has the format of os.Environ.
func FromEnviron(env []string) (s *Set) {
	for _, v := range env {
		key, value, _ := strings.Cut(v, "=")
		if name, ok := strings.CutPrefix(key, Prefix); ok {
			s = s.With(name, value)
		}
	}
	return s
}

// With returns a Set that contains the secrets of s and the given secret.
func (s *Set) With(name, value string) *Set {
	labels := map[string]string{}
	if s != nil {
		maps.Copy(labels, s.labels)
	}
	known := len(labels)
	for form := range secretForms(value) {
		labels[form] = cmp.Or(labels[form], Label(name))
	}
	if len(labels) == known {
		return s
	}
	var pairs []string
	longestFirst := func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) }
	for _, form := range slices.SortedFunc(maps.Keys(labels), longestFirst) {
		pairs = append(pairs, form, labels[form])
	}
	// Protect existing labels, such as "[secret NAME]", by replacing each with itself. Otherwise, redacting a message a
	// second time could replace text inside a label.
	for _, label := range labels {
		pairs = append(pairs, label, label)
	}
	return &Set{labels, strings.NewReplacer(pairs...)}
}

// String returns text with each secret value replaced by its [Label].
func (s *Set) String(text string) string {
	if s == nil {
		return text
	}
	return s.replacer.Replace(text)
}

// partialMatchLen returns how many bytes at the end of b could be the beginning of a secret. For example, it returns 3
// if b ends in "swo" and a secret is "swordfish".
func (s *Set) partialMatchLen(b []byte) (n int) {
	for form := range s.labels {
		for k := min(len(form)-1, len(b)); k > n; k-- {
			if string(b[len(b)-k:]) == form[:k] {
				n = k
			}
		}
	}
	return n
}

// safeCut returns the highest offset, up to end, at which b can be cut without splitting a secret.
func (s *Set) safeCut(b []byte, end int) int {
	for form := range s.labels {
		from := max(0, end-len(form)+1)
		if at := bytes.Index(b[from:], []byte(form)); at >= 0 && from+at < end {
			return s.safeCut(b, from+at)
		}
	}
	return end
}

// A Writer redacts the secrets in a stream, including those that span several calls to Write.
type Writer struct {
	set     *Set
	to      io.Writer
	pending []byte
}

// Writer returns a Writer that writes redacted output to the given writer. The caller must call Flush at the end of the
// stream.
func (s *Set) Writer(to io.Writer) *Writer { return &Writer{set: s, to: to} }

// Write implements io.Writer. It holds back the bytes that may be the start of a secret.
func (w *Writer) Write(p []byte) (int, error) {
	if w.set == nil {
		return w.to.Write(p)
	}
	w.pending = append(w.pending, p...)
	return len(p), w.release(w.set.safeCut(w.pending, len(w.pending)-w.set.partialMatchLen(w.pending)))
}

// Flush writes the remaining bytes. Write held them back because they might have been the start of a secret.
func (w *Writer) Flush() error { return w.release(len(w.pending)) }

func (w *Writer) release(n int) error {
	if n == 0 {
		return nil
	}
	_, err := io.WriteString(w.to, w.set.String(string(w.pending[:n])))
	w.pending = slices.Delete(w.pending, 0, n)
	return err
}

// processSecrets holds the secrets that the modules of this process have read.
var (
	processSecrets atomic.Pointer[Set]
	addMu          sync.Mutex
)

// Add registers a secret for [String] to redact. The secret stays registered until the process exits.
func Add(name, value string) {
	addMu.Lock()
	defer addMu.Unlock()
	processSecrets.Store(processSecrets.Load().With(name, value))
}

// String returns a copy of text in which all registered secrets are redacted (see [Add]).
func String(text string) string { return processSecrets.Load().String(text) }
