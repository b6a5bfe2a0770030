package webui

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"html/template"
	"io/fs"
	"net/url"
	"reflect"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/bytesize"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// funcs holds the functions that templates can call.
var funcs = template.FuncMap{
	"version":  func() string { return version },
	"route":    moduleLink,
	"noLeader": func() string { return status.NoLeader },
	"command":  func(words []string) string { return lists.Join(words, " ", cliargs.Quote) },
	"visible":  value.EscapeLines,
	"blamed":   blamedLogLink,
	"replicas": replicasOf,
	"far":      conductorLag,
	"size":     bytesize.Format[int64],
	"lasted":   func(d time.Duration) string { return d.Round(time.Second).String() },
	"less":     func(n int) int { return n - 1 },
	"tasks":    formatTasks,
	"many":     func(n any, of string) string { return countNoun(toInt64(n), of) },
	"count":    func(n any) string { return groupDigits(toInt64(n)) },
	"ago":      ago,
	"show":     formatValue,
	"unquoted": brief.Unquoted,
	"keyParam": keyParam,
	"begin":    truncateHTML,
	// Show a negative duration as 0. A duration can be negative if its start and end were measured by different clocks.
	"took": func(d time.Duration) string { return max(0, d).Round(time.Millisecond).String() },
}

// linkFuncs returns the template functions that build URLs. They add prefix to each URL, so that other code can use
// plain routes such as /nodes/node1.
func linkFuncs(prefix string) template.FuncMap {
	return template.FuncMap{
		"at":     func(route string) string { return prefix + route },
		"asset":  func(name string) string { return prefix + asset(name) },
		"link":   func(module string) string { return prefix + moduleLink(module) },
		"object": func(module, kind, name string) string { return prefix + objectLink(module, kind, name) },
		"node":   func(name string) string { return prefix + "/nodes/" + url.PathEscape(name) },
		"worker": func(module string, n int) string { return prefix + objectLink(module, "workers", strconv.Itoa(n)) },
		"log":    func(module string, n int, node string) string { return prefix + logLink(module, n, node) },
	}
}

// version is a hash of the embedded scripts and style sheets. It is added to their URLs, so that browsers can cache
// them until they change.
var version = func() string {
	h := sha256.New()
	names, _ := fs.Glob(files, "assets/*") // fails only for a malformed pattern
	for _, name := range names {
		b, err := files.ReadFile(name)
		if err != nil {
			panic(err) // cannot happen: the file is embedded
		}
		h.Write(b)
	}
	return hex.EncodeToString(h.Sum(nil)[:8])
}()

// asset returns the URL of a script or style sheet. The URL includes a hash of the assets, so browsers can cache the
// file until an asset changes.
func asset(name string) string { return "/assets/" + name + "?" + version }

// formatTasks formats task numbers as a comma-separated list. A long list is truncated.
func formatTasks(stats []task.TaskStats) string {
	const maxShown = 16
	var out []string
	for _, t := range stats[:min(len(stats), maxShown)] {
		out = append(out, strconv.Itoa(t.Task))
	}
	if left := len(stats) - maxShown; left > 0 {
		out = append(out, fmt.Sprintf("and %d more", left))
	}
	return strings.Join(out, ", ")
}

func moduleLink(module string) string { return "/modules/" + url.PathEscape(module) }

// objectLink returns the URL of the page of a topology, a depot or a PState.
func objectLink(module, kind, name string) string {
	return moduleLink(module) + "/" + kind + "/" + url.PathEscape(name)
}

// blamedLogLink finds the worker that a failure message blames, and returns the URL of that worker's log. It returns ""
// if the message names no worker.
func blamedLogLink(module, message string) string {
	n, node, ok := meta.Blamed(message)
	if !ok {
		return ""
	}
	return logLink(module, n, node)
}

// logLink returns the URL of worker n's log on the given node.
func logLink(module string, n int, node string) string {
	return objectLink(module, "workers", strconv.Itoa(n)) + "/log?" + url.Values{"node": {node}}.Encode()
}

// toInt64 converts a value of any integer type to int64.
func toInt64(n any) int64 {
	if v := reflect.ValueOf(n); v.CanUint() {
		return int64(v.Uint())
	} else {
		return v.Int()
	}
}

func countNoun(n int64, noun string) string { return groupDigits(n) + " " + plural.Noun(int(n), noun) }

// groupDigits formats a number with a thin space between thousands.
func groupDigits(n int64) string {
	s := fmt.Sprint(n)
	sign := ""
	if n < 0 {
		sign, s = "−", s[1:]
	}
	var out []string
	for len(s) > 3 {
		out = append([]string{s[len(s)-3:]}, out...)
		s = s[:len(s)-3]
	}
	return sign + strings.Join(append([]string{s}, out...), "\u2009")
}

// ago formats the time since t, such as "5 minutes ago". A time in the future, which clock skew can cause, is shown as
// "just now".
func ago(t time.Time) string {
	d := time.Since(t)
	switch {
	case d < time.Minute:
		return "just now"
	case d < time.Hour:
		return countNoun(int64(d.Minutes()), "minute") + " ago"
	case d < 48*time.Hour:
		return countNoun(int64(d.Hours()), "hour") + " ago"
	}
	return countNoun(int64(d.Hours()/24), "day") + " ago"
}

// maxShownBytes limits the length of one value's text on a page, and maxPageBytes that of all values.
const maxShownBytes, maxPageBytes = 2 << 10, 80_000

// formatValue formats v, omitting entries until the text fits in about maxBytes. Truncating the text instead could
// split an entry or cut off a marker such as "… 5 more".
func formatValue(maxBytes int, v any) string {
	for budget := maxBytes; ; budget = budget * 3 / 4 {
		left := budget
		s := strings.ToValidUTF8(value.String(value.Beginning(v, &left)), "\uFFFD")
		if truncateHTML(maxBytes, s) == s {
			return s
		}
		// Some values cannot be shrunk enough, such as a record with very many fields. As a last resort, cut off the
		// text.
		if budget <= 1 {
			return truncateHTML(maxBytes, s)
		}
	}
}

// truncateHTML truncates s so that it takes at most maxBytes after HTML escaping. It appends an ellipsis if it has
// removed anything.
func truncateHTML(maxBytes int, s string) string {
	for i, r := range s {
		if maxBytes -= utf8.RuneLen(r); strings.ContainsRune(`"'&<>+`, r) {
			maxBytes -= len("&#34;") - 1
		}
		if maxBytes < 0 {
			return s[:i] + "…"
		}
	}
	return s
}
