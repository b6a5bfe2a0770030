package rest

import (
	"os"
	"strings"
	"testing"
)

// TestReleasedNames checks that requests can still use every released name. A line of a file has a Go name, followed by
// its accepted names as error messages spell them.
func TestReleasedNames(t *testing.T) {
	for file, d := range map[string]*dictionary{"navigators.txt": navigators(), "functions.txt": functions()} {
		text, err := os.ReadFile("testdata/" + file)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(text)) {
			names := strings.Fields(line)
			for _, name := range names[1:] {
				word := normalizeName(name)
				if d.goNames[word] != names[0] || d.spellings[word] != name {
					t.Errorf("%s: %s means %q and is spelled %q, want %s", file, name, d.goNames[word], d.spellings[word], names[0])
				}
			}
		}
	}
}

func TestUnknownNames(t *testing.T) {
	const expected = ": expected the Go, Clojure or Java name of a function in package ops"
	for body, want := range map[string]string{
		`[["mapVal"]]`:          `unknown navigator "mapVal"; did you mean "mapVals"?`,
		`[["NIL->VECTO"]]`:      `unknown navigator "NIL->VECTO"; did you mean "NIL->VECTOR"?`,
		`[["IndexedValsFrom"]]`: `unknown navigator "IndexedValsFrom"; did you mean "indexedVals"?`,
		`[["xyzzy"]]`:           `unknown navigator "xyzzy"`,
		`[[""]]`:                `unknown navigator ""`,
		`[["Self"]]`:            `unknown navigator "Self"`,
		`[["customNav"]]`:       `unknown navigator "customNav"`,
		`[["recursive-path"]]`:  `unknown navigator "recursive-path"`,
		`["#__fsubvec"]`:        `unknown function "subvec"` + expected,
		`["#__fcuont"]`:         `unknown function "cuont"` + expected + `; did you mean "count"?`,
		`["#__fcons"]`:          `unknown function "cons"` + expected + `; did you mean "conj"?`,
		`["#__fLESS_THEN"]`:     `unknown function "LESS_THEN"` + expected + `; did you mean "LESS_THAN"?`,
	} {
		if _, _, err := readPath([]byte(body)); err == nil || err.Error() != want {
			t.Errorf("%s: got %v, want %s", body, err, want)
		}
	}
}

// TestRamaNames checks that Rama's Clojure and Java names translate to Go names, such as "+" to Plus.
func TestRamaNames(t *testing.T) {
	for name, want := range map[string]string{
		"+": "Plus", "-": "Minus", "/": "Div", "Ops.SIZE": "Count", "Ops.INC_LONG": "Inc", "some?": "NotNil", "<=": "Le",
		"Ops.TO_STRING": "Str", "ops/range>": "Range", "Ops.RANGE": "Range", "class": "TypeName", "vec": "ToList",
		"Ops.MODULE_INSTANCE_INFO": "", "subvec": "", "nthpath": "",
	} {
		got := ""
		if o := lookupOp(name); o != nil {
			got = o.Name
		}
		if got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	for name, want := range map[string]string{
		"keypath": "Key", "subMap": "Submap", "subset": "Subset", "INDEXED-VALS": "IndexedVals", "termVoid": "None",
		"NIL->VECTOR": "NilToList", "filterPred": "Pred", "sublist": "SRange", "index": "IndexNav", "pred<=": "PredLe",
	} {
		if got := navigators().goNames[normalizeName(name)]; got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
}
