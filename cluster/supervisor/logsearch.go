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

// Lines searches a worker's log for lines that contain substr, and returns the last maxLines matches. The search
// ignores case and includes the rotated log file.
func Lines(path, substr string, maxLines int) ([]string, error) {
	substr = strings.ToLower(substr)
	var out []string // newest first
	for n, file := range []string{path, path + ".1"} {
		b, err := os.ReadFile(file)
		if n > 0 && errors.Is(err, fs.ErrNotExist) {
			break
		}
		if err != nil {
			return nil, err
		}
		for b = bytes.TrimSuffix(b, []byte("\n")); len(b) > 0 && len(out) < maxLines; {
			at := bytes.LastIndexByte(b, '\n')
			line := strings.ToValidUTF8(string(b[at+1:]), "\uFFFD")
			b = b[:max(at, 0)]
			if substr != "" && !strings.Contains(strings.ToLower(line), substr) {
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
