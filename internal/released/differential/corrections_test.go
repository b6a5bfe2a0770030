//go:build unix && medium

package differential

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A difference is a value of a probe that has changed since a release. all has the probe's current values.
type difference struct {
	key, was, now string
	all           map[string]string
}

const (
	missing = "(missing)" // stands for a value that a probe no longer has
	failure = "error"     // is the key of a difference if the probe now fails
)

// A correction is an intended difference from some releases, which are separated by spaces. manual is the passage that
// describes it to users.
type correction struct {
	name, releases, manual string
	covers                 func(d difference) bool
}

var corrections = []correction{
	{"reset", "v0.6.0", "becomes zero if the result could have its key, but lacks it", func(d difference) bool {
		return lastRole(d.key) == absent && slices.Contains(zeros, d.now)
	}},
	{"spelling", "v0.6.0", "fills `UserID`, and promoted fields are filled", func(d difference) bool {
		return strings.Contains(d.key, loose)
	}},
	{"kept", "v0.7.0", "stays unchanged if the result's type or schema has no key for it", func(d difference) bool {
		return (lastRole(d.key) == foreign || lastRole(d.key) == unstored) && slices.Contains(presets, d.now)
	}},
	{"argument", "v0.6.0", "an error to pass a Go function a number that overflows", func(d difference) bool {
		return d.key == failure && lossyArgument.MatchString(d.now)
	}},
	{"once", "v0.6.0", "a migration of a PState that was written meanwhile", func(d difference) bool {
		return strings.HasSuffix(d.key, overlapped) && d.now != missing
	}},
	{"sent", "v0.7.0", "sends a record even after its context ends", func(d difference) bool {
		return d.key == "stored" && d.now == d.all["sent"]
	}},
	{"caret", "v0.7.0", "`certain` only if the run proves it", func(d difference) bool {
		return strings.HasSuffix(d.key, ".suspects[].certain has the type bool") && d.now == missing
	}},
	{"stale", "v0.6.0", "becomes zero if the result could have its key, but lacks it", isNoLongerStale},
	{"stale", "v0.8.0", "does not fit. It now also resets that field", isNoLongerStale},
	{"misfit", "v0.8.0", "does not fit. It now also resets that field", func(d difference) bool {
		return strings.Contains(d.key, loose) && (d.now == missing || zeroValue.MatchString(d.now) ||
			strings.HasSuffix(d.key, " is nil") && d.now == "true")
	}},
	{"variable", "v0.8.0", "to `c` in the REPL, later inputs see that value", func(d difference) bool {
		return d.key == "output" && strings.HasPrefix(d.was, "a cluster") && !strings.Contains(d.now, "a cluster")
	}},
	{"unrelated", "v0.6.0 v0.7.0 v0.8.0", "no longer explains a failed check with records that are unrelated",
		lacks(explanation, "route-selects", "who-is-there", "countries", "cents", "arithmetic", "vans", "cart-total")},
	{"client", upToNinth, "the module is given, and the check is about client code", lacks(explanation, "find-the-counts")},
	{"deciding", upToNinth, "no statement ran for the checked key",
		lacks(`trace\[\]\.deciding`, "connections", "subindex", "prices", "explode-map", "groups", "create-user", "parking",
			"countries", "own-idea", "election", "unread", "fan-out")},
	{"dead end", upToNinth, "the path ran for another key or record",
		lacks(`trace\[\]\.deadEnd`, "subindex", "library", "parking")},
	{"evidence", upToNinth, "the run has no evidence against the statement",
		lacks(`at|event|trace\[\]\.marked`, "vans", "polls")},
	{"comparison", upToNinth, "an error prevented a result, or several results are right",
		lacks("want|got", "four-queries", "write-a-macro", "accounts")},
	{"another record", upToNinth + " v0.10.0", "they described another record than the one that the check names",
		lacks(explanation, "connections", "find-the-counts", "invoices", "subindex", "groups", "library",
			"countries", "polls", "chat", "inventory", "unread")},
	{"another bid", upToNinth + " v0.10.0", "the path ran for another key or record",
		lacks(`trace\[\]\.deadEnd`, "auctions")},
	{"siblings", "v0.6.0", "names them on standard error", func(d difference) bool {
		return strings.Contains(d.all["included"], d.key+".go")
	}},
}

const (
	upToNinth   = "v0.6.0 v0.7.0 v0.8.0 v0.9.0"
	explanation = "at|event|history|suspects|trace"
)

// lacks covers the absence of some optional fields from the checks of some exercises.
func lacks(fields string, ids ...string) func(difference) bool {
	field := regexp.MustCompile(`^\.exercises\[\]\.checks\[\]\.(` + fields + `)\b`)
	return func(d difference) bool {
		return d.now == missing && field.MatchString(d.key) && slices.Contains(ids, d.all[".exercises[0].id"])
	}
}

func isNoLongerStale(d difference) bool { return d.key == "stale" && d.now == "false" }

// zeroValue matches the printed zero values. "0 true" is a nil slice or map.
var zeroValue = regexp.MustCompile(`^([-0]*|false|0 true|(map)?\[[0 ]*\]|<nil> <nil>)$`)

var lossyArgument = regexp.MustCompile(`argument 1 of the Go function: .* to Go type (float32: 1e\+300 |main\.Hidden\d+$)`)

func TestManualNamesCorrections(t *testing.T) {
	page, err := os.ReadFile(root + "/CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Join(strings.Fields(string(page)), " ")
	for _, c := range corrections {
		if !strings.Contains(text, c.manual) {
			t.Errorf("the manual does not describe the correction %s of %s: %q is missing", c.name, c.releases, c.manual)
		}
	}
}

// A correction must not hide the opposite change, a failure, or the same change to another kind of value.
func TestCorrectionsAreNarrow(t *testing.T) {
	one := func(key, value string) result { return result{Values: map[string]string{key: value}} }
	field := func(name string) result { return one(".exercises[].checks[]."+name+" has the type string", "true") }
	for _, c := range []struct {
		release   string
		want, got result
		accepted  bool
	}{
		{"v0.6.0", one(".A"+absent, "preset"), one(".A"+absent, ""), true},
		{"v0.7.0", one(".A"+absent, ""), one(".A"+absent, "preset"), false},
		{"v0.7.0", one(".A"+unstored, ""), one(".A"+unstored, "preset"), true},
		{"v0.6.0", one(".A"+unstored, "preset"), one(".A"+unstored, ""), false},
		{"v0.6.0", one(".A"+absent+".B"+unstored, "preset"), one(".A"+absent+".B"+unstored, ""), false},
		{"v0.6.0", one(".A"+loose, "preset"), result{Err: "refused"}, false},
		{"v0.6.0", one(".A", ""), one(".B", ""), false},
		{"v0.7.0", one("stored", "[0]"), result{Values: map[string]string{"stored": "[]", "sent": "[0]"}}, false},
		{"v0.9.0", field("got"), one(".exercises[0].id", "four-queries"), true},
		{"v0.9.0", field("got"), one(".exercises[0].id", "bank"), false},
		{"v0.9.0", field("code"), one(".exercises[0].id", "four-queries"), false},
		{"v0.6.0", one("limit", "1"), one("limit", "100"), false},
	} {
		if err := checkResult(c.release, c.want, c.got, map[string]int{}); (err == nil) != c.accepted {
			t.Errorf("from %v on %s to %v: got %v", c.want, c.release, c.got, err)
		}
	}
}
