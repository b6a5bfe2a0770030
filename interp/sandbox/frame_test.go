package sandbox

import (
	"bytes"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value/valuetest"
)

// FuzzFrames checks that decoding any input yields either an error or frames that encode back to the same bytes.
func FuzzFrames(f *testing.F) {
	f.Add([]byte{Stdout, 2, 0, 0, 0, 'h', 'i', FirstKind, 0, 0, 0, 0})
	f.Add([]byte{Stdout, 0, 0, 0, 3})
	f.Fuzz(func(t *testing.T, b []byte) {
		valuetest.InProportion(t, len(b), func() {
			var out bytes.Buffer
			in := newFrames(bytes.NewReader(b), &out)
			for {
				fr, err := in.read()
				if err != nil {
					break
				}
				if err := in.write(fr.Kind, fr.Data); err != nil {
					t.Fatal(err)
				}
			}
			if !bytes.HasPrefix(b, out.Bytes()) {
				t.Errorf("%x came back as %x", b, out.Bytes())
			}
		})
	})
}
