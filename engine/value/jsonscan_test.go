package value

import (
	"encoding/json"
	"testing"
)

// TestScannerAgreesWithLibrary tries every truncation, deletion and replacement of one byte in a text that uses the
// whole grammar.
func TestScannerAgreesWithLibrary(t *testing.T) {
	const sample = ` {"a\n\u00e9": [-0.5e+10, 12E3, true, false, null, [], {}], "": {"b": 0}} `
	for i := range len(sample) {
		texts := []string{sample[:i], sample[:i] + sample[i+1:]}
		for c := range rune(130) {
			texts = append(texts, sample[:i]+string(c)+sample[i+1:])
		}
		for _, text := range texts {
			s := jsonScanner{text: []byte(text)}
			context := s.value(0)
			s.acceptRun(jsonSpace)
			if valid := context == "" && s.pos == len(text); valid != json.Valid(s.text) || s.pos < i {
				t.Errorf("%q, changed at byte %d: stopped at byte %d with %q", text, i, s.pos, context)
			}
		}
	}
}
