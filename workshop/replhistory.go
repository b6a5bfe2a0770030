package workshop

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/rogpeppe/go-internal/robustio"

	"github.com/ramaworkshop/ramaworkshop/internal/durable"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// Typed is the REPL's input history. It is stored in the workshop folder. Outside a workshop folder, no history is
// stored.
type Typed struct{ path string }

// historySize is the number of REPL inputs to keep. The history may grow to twice this size before it is trimmed.
const historySize = 1000

// private is the mode of the history, which holds the records and settings that were typed for real clusters.
const private = 0o600

// TypedIn returns the REPL input history of the workshop folder dir. If dir is "", the history stores nothing.
func TypedIn(dir string) Typed {
	if dir == "" {
		return Typed{}
	}
	return Typed{filepath.Join(dir, ".ramaworkshop", "typed.jsonl")}
}

// Texts returns the inputs, oldest first. It skips corrupt entries.
func (t Typed) Texts() (out []string, err error) {
	if t.path == "" {
		return nil, nil
	}
	b, err := robustio.ReadFile(t.path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	_ = os.Chmod(t.path, private) // earlier releases made the file readable; not all file systems have modes
	for line := range bytes.Lines(b) {
		var text string
		if json.Unmarshal(line, &text) == nil {
			out = append(out, text)
		}
	}
	if err == nil && len(out) > 2*historySize {
		out = slices.Clone(out[len(out)-historySize:])
		var left bytes.Buffer
		for _, text := range out {
			left.Write(jsonLine(text))
		}
		err = durable.WriteFile(t.path, left.Bytes(), private)
	}
	return out, err
}

// Add appends a REPL input to the history file. Several processes may call Add concurrently.
func (t Typed) Add(text string) error {
	if t.path == "" || len(text) > textfile.MaxFile { // the prompt refuses such an input
		return nil
	}
	f, err := os.OpenFile(t.path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, private)
	if err != nil {
		return err
	}
	_, err = f.Write(jsonLine(text))
	return errors.Join(err, f.Close())
}

func jsonLine(text string) []byte {
	b, _ := json.Marshal(text) // a string cannot fail to encode
	return append(b, '\n')
}
