package workshop

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// Typed is what was typed at the prompt, in the folder that is around a path. There is none in other places.
type Typed struct{ path string }

// keptTyped is how many texts are kept at least; at twice as many the older half goes.
const keptTyped = 1000

// TypedIn is that of a workshop folder; "" keeps nothing.
func TypedIn(dir string) Typed {
	if dir == "" {
		return Typed{}
	}
	return Typed{filepath.Join(dir, ".ramaworkshop", "typed.jsonl")}
}

// Texts are what was typed, the oldest first. What cannot be read of it is left out.
func (t Typed) Texts() (out []string, err error) {
	if t.path == "" {
		return nil, nil
	}
	b, err := os.ReadFile(t.path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for line := range bytes.Lines(b) {
		var text string
		if json.Unmarshal(line, &text) == nil {
			out = append(out, text)
		}
	}
	if len(out) > 2*keptTyped {
		out = slices.Clone(out[len(out)-keptTyped:])
		var left bytes.Buffer
		for _, text := range out {
			left.Write(lineOf(text))
		}
		err = writeFile(t.path, left.Bytes())
	}
	return out, err
}

// Add keeps a text. Several prompts may do that at once.
func (t Typed) Add(text string) error {
	if t.path == "" {
		return nil
	}
	f, err := os.OpenFile(t.path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(lineOf(text))
	return errors.Join(err, f.Close())
}

func lineOf(text string) []byte {
	b, _ := json.Marshal(text) // a string can always be written
	return append(b, '\n')
}
