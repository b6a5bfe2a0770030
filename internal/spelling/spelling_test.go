package spelling

import (
	"bytes"
	"compress/flate"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var wordLists = flag.String("words", "", "lists of words, with commas between, that are packed anew")

func TestDecomposedAccents(t *testing.T) {
	var c Checker
	if got := c.Check("a cre\u0300merie"); len(got) > 0 {
		t.Errorf("got %v for a part of a word", got)
	}
	if a, b := c.Check("a d\u00e9pot"), c.Check("a de\u0301pot"); len(a) != 1 || !slices.Equal(a, b) {
		t.Errorf("got %v with a composed accent, but %v with a decomposed one", a, b)
	}
	if c.Know("de\u0301pot"); len(c.Check("a d\u00e9pot")) > 0 {
		t.Error("a word that was added with a decomposed accent is unknown")
	}
}

func TestCheck(t *testing.T) {
	var c Checker
	c.Know("func hashMod(qwertz int) { rebalancer }")
	for text, want := range map[string]string{
		"Teh depot recieves a record.":                   "Teh→the recieves→receives",
		"The partitons, and the partitons again.":        "partitons→partitions",
		"A Serf cluster; Kubernets is a name. Kubernets": "",
		"hashmod, Qwertz and the rebalancer are known":   "",
		"microbatches are uncommitted in a subtask":      "",
		"colour and color, don't and isn't":              "",
		"main.go, x_cuont, a/wrod, tsak3 and e.g. this":  "",
		"one wrod.": "wrod→word",
		strings.Repeat("Die Partition eines Depots enthält Datensätze in ihrer Reihenfolge. ", 3): "",
	} {
		var got []string
		for _, d := range c.Check(text) {
			if text[d.At:d.At+len(d.Word)] != d.Word {
				t.Errorf("%q is not at %d", d.Word, d.At)
			}
			got = append(got, d.Word+"→"+d.Meant)
		}
		if got := strings.Join(got, " "); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

// TestPack regenerates the dictionary from the files given in the -words flag. Without the flag, it only checks the
// dictionary's size.
func TestPack(t *testing.T) {
	if *wordLists == "" {
		if len(dictionary()) < 60_000 {
			t.Errorf("there are %d words", len(dictionary()))
		}
		return
	}
	var all []string
	for _, path := range strings.Split(*wordLists, ",") {
		b, err := os.ReadFile(filepath.Clean(path))
		if err != nil {
			t.Fatal(err)
		}
		for _, w := range strings.Fields(string(b)) {
			if regexp.MustCompile(`^[a-z]{2,}$`).MatchString(w) {
				all = append(all, w)
			}
		}
	}
	slices.Sort(all)
	var out bytes.Buffer
	pack, _ := flate.NewWriter(&out, flate.BestCompression)
	last := ""
	for _, w := range slices.Compact(all) {
		n := 0
		for n < min(len(w), len(last)) && w[n] == last[n] {
			n++
		}
		pack.Write(append([]byte{'A' + byte(n)}, w[n:]...))
		last = w
	}
	pack.Close()
	if err := os.WriteFile("words.flate", out.Bytes(), fs.FileMode(0o644)); err != nil {
		t.Fatal(err)
	}
}
