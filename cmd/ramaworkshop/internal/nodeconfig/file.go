package nodeconfig

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/pflag"

	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// flagValue is a flag's value and its origin.
type flagValue struct {
	value string
	// raw is the value as written, including any quotes and trailing comment. It is needed to find data directories of
	// earlier releases, which treated all of this text as the path.
	raw string
	// origin says where the value was set: FILE:LINE, the name of an environment variable, or the flag.
	origin string
	inFile bool
	// err is set if the value is invalid. The error is ignored if the value is overridden, for example by a
	// command-line flag.
	err error
}

// readConfigFile reads the NAME = VALUE lines of a node's configuration file.
func readConfigFile(file string, flags *pflag.FlagSet) (map[string]flagValue, error) {
	b, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("--config: %w", err)
	}
	var names []string
	flags.VisitAll(func(f *pflag.Flag) {
		if settable(f) {
			names = append(names, f.Name)
		}
	})
	values := map[string]flagValue{}
	for n, line := range strings.Split(string(textfile.Text(b)), "\n") {
		origin := fmt.Sprintf("%s:%d", file, n+1)
		if strings.Contains(line, "\x00") {
			return nil, fmt.Errorf("%s: the file is not UTF-8 or UTF-16 text; save it as UTF-8", origin)
		}
		// Strip a byte order mark from every line, because concatenated files can contain several.
		line = strings.TrimSpace(strings.TrimPrefix(line, "\ufeff"))
		if strings.Contains(line, "\r") {
			return nil, fmt.Errorf("%s: the line contains a carriage return; "+
				"save the file with LF or CRLF line endings", origin)
		}
		if line == "" || line[0] == '#' {
			continue
		}
		name, raw, ok := strings.Cut(line, "=")
		name, raw = strings.TrimSpace(name), strings.TrimSpace(raw)
		switch {
		case !ok || name == "" || strings.ContainsAny(name, "#;/"):
			return nil, fmt.Errorf("%s: expected NAME = VALUE, such as name = node1, or a comment that starts with #",
				origin)
		case name[0] == '-':
			return nil, fmt.Errorf("%s: %q starts with a dash; in this file, write flags without their leading dashes, such "+
				"as name = node1", origin, name)
		case !slices.Contains(names, name):
			visible := strings.Trim(fmt.Sprintf("%+q", name), `"`)
			return nil, fmt.Errorf("%s: unknown flag --%s%s", origin, visible, near.Suggestion(name, names))
		}
		v := flagValue{raw: raw, origin: origin, inFile: true}
		if _, isList := flags.Lookup(name).Value.(pflag.SliceValue); isList {
			v.value, v.err = configList(raw)
		} else {
			v.value, v.err = configValue(raw)
		}
		if first, ok := values[name]; ok && (first.value != v.value || first.err != nil) && first.raw != raw {
			return nil, fmt.Errorf("%s: %s already has a different value at %s; keep only one of the two lines",
				origin, name, first.origin)
		}
		values[name] = v
	}
	return values, nil
}

var (
	shellVariable = regexp.MustCompile(`\$[{(A-Za-z_]|%\w+%`)
	// foreignSyntax matches punctuation that belongs to other configuration formats, such as a // comment or a trailing
	// comma.
	foreignSyntax = regexp.MustCompile("[#;\"“”„«»`]|^[=‘’]|^\\[.*\\]$|,$|\\s(//|/\\*|--|\\\\$)|\\s\\S*=")
)

// configValue parses the value on a configuration line, removing any quotes and trailing comment. Backslashes are
// literal, so that Windows paths need no escaping.
func configValue(raw string) (string, error) {
	var value string
	quoted := strings.HasPrefix(raw, `"`) || strings.HasPrefix(raw, "'")
	if quoted {
		inner, rest, closed := strings.Cut(raw[1:], raw[:1])
		if !closed {
			return "", fmt.Errorf("the closing quote (%s) is missing", raw[:1])
		}
		if rest = strings.TrimSpace(rest); rest != "" && rest[0] != '#' {
			return "", fmt.Errorf("unexpected %q after the closing quote; start a comment with #", rest)
		}
		value = inner
	} else {
		value = cutConfigComment(raw)
	}
	if strings.ContainsRune(value, utf8.RuneError) {
		return "", errors.New("the value is not valid UTF-8; save the file as UTF-8")
	}
	if shellVariable.MatchString(value) && raw[0] != '\'' {
		return "", fmt.Errorf("variables are not expanded in %q; write out the value, or put it in single quotes to use it "+
			"as it is", value)
	}
	if quoted {
		return value, nil
	}
	if strings.ContainsFunc(value, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return "", fmt.Errorf("%q contains an invisible character; remove it, or put the value in quotes", value)
	}
	if s := foreignSyntax.FindString(value); s != "" {
		return "", fmt.Errorf(`%q is ambiguous because of %q; put the value in straight quotes ('...'), and start a `+
			"comment with a space and #", value, strings.TrimSpace(s))
	}
	return value, nil
}

// configList normalizes a list from the configuration file. For example, both ["a", "b"] and "a,b" become a,b.
func configList(raw string) (string, error) {
	value := cutConfigComment(raw)
	// Strip the list's brackets. An IPv6 address such as [::1]:80 is not affected, because it does not end with "]".
	if strings.HasPrefix(value, "[") && strings.HasSuffix(value, "]") {
		value = value[1 : len(value)-1]
	}
	for _, quote := range []string{`"`, "'"} {
		if strings.Count(value, quote)%2 != 0 {
			return "", fmt.Errorf("the closing quote (%s) is missing", quote)
		}
		value = strings.ReplaceAll(value, quote, " ")
	}
	items := listItems(value)
	for _, item := range items {
		if strings.Count(item, "[") != strings.Count(item, "]") {
			return "", fmt.Errorf("%q has an unmatched bracket; write the whole list on one line", item)
		}
		if _, err := configValue(item); err != nil || item == `\` || item == "//" {
			return "", fmt.Errorf("%q is not a valid list item; separate items with commas on one line, and start a comment "+
				"with a space and #", item)
		}
	}
	return strings.Join(items, ","), nil
}

// listItems splits texts at commas and white space.
func listItems(texts ...string) []string {
	return strings.Fields(strings.ReplaceAll(strings.Join(texts, ","), ",", " "))
}

var configComment = regexp.MustCompile(`(^|[\s\p{Zs}])#.*`)

func cutConfigComment(s string) string {
	return strings.TrimSpace(configComment.ReplaceAllString(s, ""))
}
