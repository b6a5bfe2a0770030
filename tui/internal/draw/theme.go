package draw

import (
	"fmt"
	"image/color"
	"strconv"
	"strings"

	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"
	"github.com/lucasb-eyer/go-colorful"
)

// Theme holds the colours for one terminal. Text is styled and cached before those colours are known, so styles use
// placeholder colours, called inks. The theme replaces the inks when a frame is output.
//
// If the terminal reports its background colour, each colour is computed to contrast with it. Otherwise the theme uses
// the terminal's own sixteen colours.
type Theme [256]string // SGR colour parameters, indexed by ink

// ink is a placeholder colour, which a Theme replaces with the actual colour. Each ink is itself one of the 256
// standard terminal colours, so text looks about right even without a Theme.
type ink = ansi.IndexedColor

// pigment defines the actual colour in which an ink is displayed.
type pigment struct {
	hue, chroma float64 // coordinates in the Oklch colour space; hue is in degrees
	contrast    float64 // minimum contrast with the background

	// These are the ANSI style codes for terminals that cannot show the exact colour:
	//  - basic: for 16 colours, on an unknown, a dark and a light background, in that order
	//  - bare: for no colour at all
	basic [3]string
	bare  string
}

// NewTheme returns the theme for a terminal with the given colour profile and background colour. The background is nil
// if it is unknown.
func NewTheme(p colorprofile.Profile, background color.Color) *Theme {
	t := &Theme{}
	var tint colorful.Color
	if background != nil && p > colorprofile.ANSI {
		tint, _ = colorful.MakeColor(background)
		tint, t[inkMarked] = highlightColor(tint, p)
	}
	for i, g := range pigments {
		switch {
		case p <= colorprofile.ASCII && p != colorprofile.Unknown:
			t[i] = g.bare
		case background == nil:
			t[i] = g.basic[0]
		case p <= colorprofile.ANSI && isDark(background):
			t[i] = g.basic[1]
		case p <= colorprofile.ANSI:
			t[i] = g.basic[2]
		case i != inkMarked:
			t[i] = g.paramsOn(tint, p)
		}
	}
	return t
}

// highlightColor tints the terminal's background, bg, for use behind highlighted lines. It returns the tint and the
// escape sequence parameters that select it. If the terminal cannot display a suitable tint, it returns bg and "".
func highlightColor(bg colorful.Color, p colorprofile.Profile) (tint colorful.Color, params string) {
	c := p.Convert(withContrast(pigments[inkMarked], bg, pigments[inkMarked].contrast))
	tint, _ = colorful.MakeColor(c)
	if got := contrast(tint, bg); got > 1.5 || got < 1.05 || maxContrast(tint) < 8 ||
		isDark(tint) != isDark(bg) {
		return bg, ""
	}
	return tint, sgrParams(48, c)
}

// paramsOn returns the SGR parameters for a shade of this colour that is legible on the given background.
func (g pigment) paramsOn(bg colorful.Color, p colorprofile.Profile) string {
	minContrast := min(g.contrast, maxContrast(bg))
	want := minContrast
	if isDark(bg) {
		// Add contrast, because light text on a dark background looks thinner.
		want = min(1.5*minContrast, maxContrast(bg))
	}
	// Rounding to a 256-colour palette can reduce the contrast, so keep raising the target contrast until the rounded
	// colour is legible.
	for ; ; want *= 1.05 {
		c := p.Convert(withContrast(g, bg, want))
		if got, _ := colorful.MakeColor(c); contrast(got, bg) >= minContrast-0.01 || want > 21 {
			return sgrParams(38, c)
		}
	}
}

// withContrast lightens or darkens g until it has the wanted contrast with the background bg. The hue is preserved.
func withContrast(g pigment, bg colorful.Color, want float64) colorful.Color {
	lighter := isDark(bg)
	at := func(l float64) colorful.Color {
		chroma := g.chroma * min(1, 5*(1-l), 5*l) // fade to white and black at the extremes
		return colorful.OkLch(l, chroma, g.hue).Clamped()
	}
	near, _, _ := bg.OkLch()
	end := 0.0
	if lighter {
		end = 1
	}
	for range 24 {
		if mid := (near + end) / 2; contrast(at(mid), bg) < want {
			near = mid
		} else {
			end = mid
		}
	}
	return at(end)
}

// isDark reports whether white text is at least as readable as black text on the background c.
func isDark(c color.Color) bool {
	g, _ := colorful.MakeColor(c)
	return contrast(colorful.Color{R: 1, G: 1, B: 1}, g) >= contrast(colorful.Color{}, g)
}

// maxContrast returns the highest possible contrast with a background.
func maxContrast(bg colorful.Color) float64 {
	return max(contrast(colorful.Color{R: 1, G: 1, B: 1}, bg), contrast(colorful.Color{}, bg))
}

// contrast returns the contrast ratio of two colours, from 1 to 21.
func contrast(a, b colorful.Color) float64 {
	x, y := luminance(a), luminance(b)
	return (max(x, y) + 0.05) / (min(x, y) + 0.05)
}

func luminance(c colorful.Color) float64 {
	r, g, b := c.LinearRgb()
	return 0.2126*r + 0.7152*g + 0.0722*b
}

// sgrParams returns the parameters of the ANSI escape sequence (SGR) that sets a colour, such as "38;5;208". layer is
// 38 for the foreground or 48 for the background.
func sgrParams(layer int, c color.Color) string {
	if i, ok := c.(ansi.IndexedColor); ok {
		return fmt.Sprintf("%d;5;%d", layer, i)
	}
	r, g, b, _ := c.RGBA()
	return fmt.Sprintf("%d;2;%d;%d;%d", layer, r>>8, g>>8, b>>8)
}

// Apply replaces the placeholder colours (inks) in styled text with the theme's actual colours.
func (t *Theme) Apply(s string) string {
	var b strings.Builder
	b.Grow(len(s) + len(s)/4)
	for {
		i := strings.Index(s, "\x1b[")
		if i < 0 {
			break
		}
		b.WriteString(s[:i])
		s = s[i:]
		end := 2
		for end < len(s) && (s[end] >= '0' && s[end] <= '9' || s[end] == ';') {
			end++
		}
		if end == len(s) || s[end] != 'm' || !strings.Contains(s[:end], "8;5;") {
			b.WriteString(s[:end])
			s = s[end:]
			continue
		}
		if p := t.replace(s[2:end]); p != "" {
			b.WriteString("\x1b[" + p + "m")
		}
		s = s[end+1:]
	}
	b.WriteString(s)
	return b.String()
}

// replace applies the theme to the parameters of one ANSI escape sequence. Each placeholder colour (ink) becomes the
// theme's actual colour.
func (t *Theme) replace(params string) string {
	var out []string
	ps := strings.Split(params, ";")
	for i := 0; i < len(ps); i++ {
		if (ps[i] == "38" || ps[i] == "48") && i+2 < len(ps) && ps[i+1] == "5" {
			n, _ := strconv.Atoi(ps[i+2])
			p := strings.Join(ps[i:i+3], ";")
			if _, ok := pigments[ink(n)]; ok {
				p = t[n&0xff]
			}
			if i += 2; p != "" {
				out = append(out, p)
			}
			continue
		}
		out = append(out, ps[i])
	}
	return strings.Join(out, ";")
}

// ParseBackground returns the background colour given by $COLORFGBG, such as white for "0;15". It returns nil for an
// invalid value. Use it when the terminal does not report its own background.
func ParseBackground(colorfgbg string) color.Color {
	n, err := strconv.Atoi(colorfgbg[strings.LastIndexByte(colorfgbg, ';')+1:])
	switch {
	case err != nil || n < 0 || n > 15:
		return nil
	case n == 7 || n > 8:
		return color.White
	}
	return color.Black
}
