package transfer

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// ErrTable means that the input looks like a CSV file instead of JSON.
var ErrTable = errors.New("expected JSON")

var (
	// ErrTooManyValues means that a record exceeds Reader.MaxValues.
	ErrTooManyValues = errors.New("the record has too many keys and values")
	// ErrTooLarge means that a record exceeds Reader.MaxMemory, or that its JSON text is too long.
	ErrTooLarge = errors.New("the record is too large")
)

var (
	// firstField matches the start of a CSV row, and captures the separator. To avoid matching malformed JSON, it
	// accepts a leading [ or { only in a column name, such as "[id]".
	firstField = regexp.MustCompile(`^(?:"(?:[^"\\\r\n]|"")*"|[\[{]\pL[\pL\d _.-]*[\]}]|` +
		`(?:[^"\[{,;\t|\r\n][^,;\t|\r\n]*)?) *([,;\t|])\s*\S`)
	separators = map[byte]struct{ name, flags string }{
		',': {"commas", "--icsv"}, ';': {"semicolons", "--icsv --ifs ';'"}, '\t': {"tabs", "--itsv"},
		'|': {"vertical bars", "--icsv --ifs '|'"},
	}
)

// tableError is called for a line that is not valid JSON. It returns an ErrTable if the line looks like a CSV row, and
// nil otherwise.
func (r *Reader) tableError(line []byte) error {
	m := firstField.FindSubmatch(line)
	if m == nil {
		return nil
	}
	s := separators[m[1][0]]
	return fmt.Errorf("%w, but found fields that are separated by %s, as in a CSV file: %s", ErrTable, s.name,
		r.convertAdvice(s.flags))
}

// ConvertCSV returns advice on how to import a CSV file.
func (r *Reader) ConvertCSV() string { return r.convertAdvice("--icsv") }

func (r *Reader) convertAdvice(flags string) string {
	commands := append(slices.Clone(r.filters), "mlr "+flags+" --ojsonl cat")
	commands[0] += " FILE"
	return fmt.Sprintf("convert it to JSON Lines, for example with Miller:\n  %s >FILE.jsonl\nThe first row becomes the "+
		"keys. If it is not a header, add --implicit-csv-header before --ojsonl", strings.Join(commands, " | "))
}

// arrayKey finds the first array-valued key in a JSON object, such as "data" in {"n": 1, "data": [...]}.
var arrayKey = regexp.MustCompile(`^\{(?:[^{}\[\]]|\{[^{}\[\]]*\})*?"([A-Za-z_]\w*)"\s*:\s*\[`)

// splitAdvice returns advice on how to split a record that is too large to import, given the head of its JSON text.
func splitAdvice(head []byte) string {
	m := arrayKey.FindSubmatch(head[:min(len(head), bufferSize)])
	switch {
	case m != nil:
		return fmt.Sprintf("To import each element of %q as a record, convert the input with: jq -c '.%[1]s[]' FILE", m[1])
	case bytes.HasPrefix(head, []byte("[")) || bytes.HasPrefix(head, []byte("{")):
		return "To import each of its elements as a record, convert the input, for example with: jq -c '.[]' FILE"
	}
	return "Split the record into parts"
}
