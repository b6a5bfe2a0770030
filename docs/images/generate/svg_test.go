//go:build medium

package main

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/lucasb-eyer/go-colorful"
)

// TestPicturesAreLegible checks the contrast of all words in the recorded pictures. A frame that is captured before the
// program knows the background has the terminal's 16 colours, some of which are too dark.
func TestPicturesAreLegible(t *testing.T) {
	const minContrast = 3
	luminance := func(hex string) float64 {
		c, err := colorful.Hex(hex)
		if err != nil {
			t.Fatal(err)
		}
		_, y, _ := c.Xyz()
		return y + 0.05
	}
	_, background := colors()
	// Text with its own background directly follows the path that draws it.
	words := regexp.MustCompile(`(?:<path [^>]*fill="(#\w+)"[^>]*>)?<text [^>]*fill="(#\w+)"[^>]*>([^<]*[a-z][^<]*)<`)
	for _, name := range []string{"demo.svg", "cost.svg", "failover.svg"} {
		svg, err := os.ReadFile(filepath.Join("..", name))
		matches := words.FindAllStringSubmatch(string(svg), -1)
		if len(matches) == 0 {
			t.Fatalf("%s has no coloured words: %v", name, err)
		}
		for _, m := range matches {
			bg, fg := luminance(cmp.Or(m[1], hex(background))), luminance(m[2])
			if contrast := max(fg, bg) / min(fg, bg); contrast < minContrast {
				t.Fatalf("%s: %q has a contrast of %.1f:1", name, m[3], contrast)
			}
		}
	}
}
