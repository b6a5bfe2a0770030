package redact

import (
	"encoding/json"
	"html"
	"maps"
	"net/url"
	"strconv"
	"strings"
)

// escapes lists the ways in which a program may escape a secret before printing it, such as URL encoding.
var escapes = append([]func(string) string{
	url.PathEscape,
	func(s string) string { return (&url.URL{Path: s}).EscapedPath() },
	func(s string) string { return (&url.URL{Fragment: s}).EscapedFragment() },
	func(s string) string { return url.User(s).String() },
	func(s string) string { return strings.ReplaceAll(url.QueryEscape(s), "+", "%20") },
	func(s string) string { return unquoted(strconv.QuoteToASCII(s)) },
	html.EscapeString,
}, outerEscapes...)

// outerEscapes are the encodings that a program may apply to a secret that has already been escaped once. For example,
// a secret may be escaped in a URL, and a log line may then quote that URL.
var outerEscapes = []func(string) string{
	func(s string) string { return s },
	url.QueryEscape,
	func(s string) string { return unquoted(strconv.Quote(s)) },
	func(s string) string { return jsonString(s, true) },
	func(s string) string { return jsonString(s, false) },
}

func unquoted(s string) string { return s[1 : len(s)-1] }

func jsonString(s string, escapeHTML bool) string {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(escapeHTML)
	_ = e.Encode(s) // encoding a string cannot fail
	return unquoted(strings.TrimSuffix(b.String(), "\n"))
}

// secretForms returns the plain and encoded variants of a secret that may appear in output. It omits strings that
// contain a line break, because logs are processed line by line.
func secretForms(value string) map[string]bool {
	// Collect the unencoded variants that a program might print: the whole secret, its lines joined together, and each
	// line alone. Also include copies without the surrounding spaces and quotes.
	plain := []string{value, strings.NewReplacer("\r", "", "\n", "").Replace(value)}
	for _, part := range append(strings.FieldsFunc(value, func(r rune) bool { return r == '\n' || r == '\r' }), value) {
		part = strings.TrimSpace(strings.TrimPrefix(part, "\ufeff"))
		plain = append(plain, part, strings.TrimSpace(strings.Trim(part, `"'`)))
	}
	escaped, all := map[string]bool{}, map[string]bool{}
	for _, text := range plain {
		for _, escape := range escapes {
			if len(text) >= minLength {
				escaped[escape(text)] = true
			}
		}
	}
	for text := range escaped {
		for _, wrap := range outerEscapes {
			all[wrap(text)] = true
		}
	}
	maps.DeleteFunc(all, func(form string, _ bool) bool { return strings.Contains(form, "\n") })
	return all
}
