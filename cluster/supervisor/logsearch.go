package supervisor

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"
)

// maxLineBytes is the length to which Lines truncates each line.
const maxLineBytes = 1000

// Lines returns the last lines of a worker's log that contain the given string, up to the given maximum number. The
// search ignores case and includes the rotated log file.
func Lines(path, find string, most int) ([]string, error) {
	find = strings.ToLower(find)
	var out []string // newest first
	for n, file := range []string{path, path + ".1"} {
		b, err := os.ReadFile(file)
		if n > 0 && errors.Is(err, fs.ErrNotExist) {
			break
		}
		if err != nil {
			return nil, err
		}
		for b = bytes.TrimSuffix(b, []byte("\n")); len(b) > 0 && len(out) < most; {
			at := bytes.LastIndexByte(b, '\n')
			line := strings.ToValidUTF8(string(b[at+1:]), "\uFFFD")
			b = b[:max(at, 0)]
			if find != "" && !strings.Contains(strings.ToLower(line), find) {
				continue
			}
			if len(line) > maxLineBytes {
				line = strings.ToValidUTF8(line[:maxLineBytes], "") + "…"
			}
			out = append(out, line)
		}
	}
	slices.Reverse(out)
	return out, nil
}
