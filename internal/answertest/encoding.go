package answertest

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// stored adds the fields that the JSON form of a verdict omits.
type stored struct {
	Verdict exercises.Verdict
	Labels  grade.Labels
	Journal []byte
}

// Encode writes a verdict with its journal, compressed and with a checksum.
func Encode(w io.Writer, v *exercises.Verdict) error {
	s := stored{Verdict: *v, Labels: v.Labels}
	var enc journal.Encoder
	for _, e := range v.Journal {
		s.Journal = enc.Encode(s.Journal, e)
	}
	z := gzip.NewWriter(w)
	return errors.Join(json.NewEncoder(z).Encode(s), z.Close())
}

// Decode reads the output of Encode.
func Decode(data []byte) (*exercises.Verdict, error) {
	z, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	if data, err = io.ReadAll(z); err != nil {
		return nil, err
	}
	var s stored
	if err := json.Unmarshal(data, &s); err != nil {
		return nil, err
	}
	v := &s.Verdict
	v.Labels = s.Labels
	var dec journal.Decoder
	for len(s.Journal) > 0 {
		e, rest, err := dec.Decode(s.Journal)
		if err != nil {
			return nil, err
		}
		v.Journal, s.Journal = append(v.Journal, e), rest
	}
	return v, nil
}
