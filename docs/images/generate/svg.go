//go:build medium

package main

import (
	"bytes"
	"fmt"
	"html"
	"strings"
	"unicode"

	"github.com/charmbracelet/x/ansi"
	"github.com/hinshun/vt10x"
)

// Sizes, in pixels.
const cellWidth, cellHeight, baseline, margin, captionHeight = 9, 18, 14, 12, 40

const boldMode = 1 << 2 // the bold bit of vt10x.Glyph.Mode

type frame struct {
	rows    [][]vt10x.Glyph
	seconds float64
	caption string
}

// colors returns the terminal's default colours.
func colors() (fg, bg vt10x.Color) {
	if *light {
		return 0x1f2328, 0xffffff
	}
	return 0xe6edf3, 0x0d1117
}

func hex(c vt10x.Color) string {
	switch fg, bg := colors(); {
	case c == vt10x.DefaultFG:
		c = fg
	case c == vt10x.DefaultBG:
		c = bg
	case c < 256:
		r, g, b, _ := ansi.IndexedColor(c).RGBA()
		c = vt10x.Color(r>>8<<16 | g>>8<<8 | b>>8)
	}
	return fmt.Sprintf("#%06x", c)
}

// svg renders the captured frames as an SVG image. Multiple frames become a CSS animation. Viewers without animation
// show the first frame.
func (t *terminal) svg(title string) []byte {
	columns, rows := t.screen.Size()
	w, h := columns*cellWidth+2*margin, rows*cellHeight+2*margin
	var total, start float64
	for _, f := range t.frames {
		total += f.seconds
	}
	if total > 0 {
		h += captionHeight
	}
	b := new(bytes.Buffer)
	fmt.Fprintf(b, `<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d"
 font-family="Menlo,'DejaVu Sans Mono',Consolas,monospace" font-size="15" fill="%s">
<title>%s</title><rect width="100%%" height="100%%" rx="8" fill="%s"/>
`, w, h, hex(vt10x.DefaultFG), html.EscapeString(title), hex(vt10x.DefaultBG))
	for i, f := range t.frames {
		fmt.Fprintf(b, `<g id="f%d" opacity="%d">`, i, 1-min(i, 1))
		if total > 0 {
			fmt.Fprintf(b, `<style>@keyframes f%d{0%%{opacity:0}%.2f%%{opacity:1}%.2f%%,100%%{opacity:0}}
@media (prefers-reduced-motion:no-preference){#f%[1]d{animation:f%[1]d %[4]gs step-end infinite}}</style>
<text x="50%%" y="%d" text-anchor="middle" font-family="sans-serif" font-size="19">%s</text>`,
				i, 100*start/total, 100*(start+f.seconds)/total, total, h-captionHeight/2, html.EscapeString(f.caption))
			start += f.seconds
		}
		for y, row := range f.rows {
			drawRow(b, row, margin+y*cellHeight)
		}
		b.WriteString("</g>\n")
	}
	return append(b.Bytes(), "</svg>\n"...)
}

// drawRow writes one terminal row as SVG. It splits the row into runs of cells with the same style. Each run gets an
// explicit position, so that columns line up in any font.
func drawRow(b *bytes.Buffer, row []vt10x.Glyph, y int) {
	for from, to := 0, 0; from < len(row); from = to {
		first, text := row[from], ""
		for ; to < len(row) && continuesRun(first, row[to]); to++ {
			if text += string(max(' ', row[to].Char)); strings.HasSuffix(text, "  ") && first.Char > ' ' {
				break // end the run at a double space, which SVG would collapse
			}
		}
		x := margin + from*cellWidth
		if first.BG != vt10x.DefaultBG {
			fmt.Fprintf(b, `<path d="M%d %dh%dv%dH%[1]dz" fill="%[5]s" shape-rendering="crispEdges"/>`,
				x, y, (to-from)*cellWidth, cellHeight, hex(first.BG))
		}
		if text = strings.TrimRight(text, " "); text == "" {
			continue
		}
		fmt.Fprintf(b, `<text x="%d" y="%d"`, x, y+baseline)
		if n := len([]rune(text)); n > 1 {
			fmt.Fprintf(b, ` textLength="%d" lengthAdjust="spacingAndGlyphs"`, n*cellWidth)
		}
		if first.FG != vt10x.DefaultFG {
			fmt.Fprintf(b, ` fill="%s"`, hex(first.FG))
		}
		if first.Mode&boldMode != 0 {
			b.WriteString(` font-weight="bold"`)
		}
		fmt.Fprintf(b, ">%s</text>", html.EscapeString(text))
	}
	b.WriteByte('\n')
}

// continuesRun reports whether cell c can join the run of cells that starts with first. A run has a single style, and
// holds either ASCII text or one repeated character.
func continuesRun(first, c vt10x.Glyph) bool {
	ascii := first.Char > ' ' && max(first.Char, c.Char) <= unicode.MaxASCII
	return first.FG == c.FG && first.BG == c.BG && first.Mode == c.Mode && (ascii || first.Char == c.Char)
}
