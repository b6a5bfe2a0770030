package journal_test

import (
	"bytes"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/value/valuetest"
)

// FuzzEntry checks that arbitrary bytes either fail to decode, or decode to an entry that survives a round trip.
func FuzzEntry(f *testing.F) {
	for _, e := range []*journal.Entry{
		{},
		{ID: 3, Kind: 2, Object: "$$p", Path: []any{"a", int64(1)}, Old: nil, New: value.NewList(int64(1)), Key: "k"},
		{Names: []string{"*a", "*b"}, Vals: []any{1.5, value.MapOf("a", value.NewSet("b"))}, Text: "text", Removed: true},
	} {
		f.Add(journal.Encode(nil, e))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		valuetest.InProportion(t, len(b), func() {
			e, rest, err := journal.Decode(b)
			if err != nil {
				return
			}
			if len(rest) >= len(b) {
				t.Fatal("an entry of no bytes")
			}
			encoded := journal.Encode(nil, e)
			decoded, rest, err := journal.Decode(encoded)
			if err != nil || len(rest) > 0 {
				t.Fatalf("what was encoded does not decode: %v, %d bytes are left", err, len(rest))
			}
			if reencoded := journal.Encode(nil, decoded); !bytes.Equal(encoded, reencoded) {
				t.Errorf("%x came back as %x", encoded, reencoded)
			}
		})
	})
}
