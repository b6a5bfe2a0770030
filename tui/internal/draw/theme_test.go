package draw

import (
	"fmt"
	"image/color"
	"strconv"
	"strings"
	"testing"

	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"
	"github.com/lucasb-eyer/go-colorful"
	"pgregory.net/rapid"
)

// displayedColor returns the text colour that a terminal shows for params, the parameters of an SGR escape sequence. It
// approximates faint text as halfway between the text colour and the background.
func displayedColor(t fataler, params string, bg colorful.Color) colorful.Color {
	white, black := colorful.Color{R: 1, G: 1, B: 1}, colorful.Color{}
	text := black
	if isDark(bg) {
		text = white
	}
	ns := strings.Split(params, ";")
	n, err := strconv.Atoi(ns[0])
	var c color.Color
	switch {
	case err != nil:
		t.Fatalf("the parameters are %q", params)
	case len(ns) == 5 && (n == 38 || n == 48):
		var r, g, b uint8
		if _, err := fmt.Sscanf(params[3:], "2;%d;%d;%d", &r, &g, &b); err != nil {
			t.Fatalf("%s: %v", params, err)
		}
		c = color.RGBA{r, g, b, 255}
	case len(ns) == 3 && (n == 38 || n == 48):
		i, _ := strconv.Atoi(ns[2])
		c = ansi.IndexedColor(i)
	case n == 1:
		c = text
	case n == 2:
		c = text.BlendRgb(bg, 0.5)
	case n >= 90 && n < 98:
		c = ansi.BasicColor(n - 90 + 8)
	case n >= 30 && n < 38:
		c = ansi.BasicColor(n - 30)
	default:
		t.Fatalf("the parameters are %q", params)
	}
	out, _ := colorful.MakeColor(c)
	return out
}

type fataler interface{ Fatalf(string, ...any) }

// TestContrast checks that all text is legible on every background, including on highlighted lines and with reduced
// palettes.
func TestContrast(t *testing.T) {
	minContrast := map[ink]float64{inkQuiet: 3, inkLine: 1.3} // borders need less contrast than text
	check := func(t *rapid.T, th *Theme, ground colorful.Color, limit float64) {
		for i := range pigments {
			if i == inkMarked {
				continue
			}
			want := minContrast[i]
			if want == 0 {
				want = 4.5 // the minimum in the Web Content Accessibility Guidelines
			}
			want = min(want, limit)
			if got := contrast(displayedColor(t, th[i], ground), ground); got < want-0.05 {
				t.Fatalf("ink %d has a contrast of %.2f on %s, want %.2f", i, got, ground.Hex(), want)
			}
		}
	}
	grounds := []string{"#000000", "#ffffff", "#1e1e1e", "#002b36", "#fdf6e3", "#282a36", "#16181d", "#777777"}
	rapid.Check(t, func(t *rapid.T) {
		hex := rapid.SampledFrom(grounds).Draw(t, "known")
		if rapid.Bool().Draw(t, "any") {
			hex = fmt.Sprintf("#%06x", rapid.IntRange(0, 0xffffff).Draw(t, "ground"))
		}
		ground, _ := colorful.Hex(hex)
		for _, p := range []colorprofile.Profile{colorprofile.ANSI256, colorprofile.TrueColor} {
			th := NewTheme(p, ground)
			check(t, th, ground, maxContrast(ground))
			if th[inkMarked] != "" {
				marked := displayedColor(t, th[inkMarked], ground)
				check(t, th, marked, maxContrast(marked))
			}
		}
	})
	rapid.Check(t, func(t *rapid.T) {
		ground := rapid.SampledFrom([]color.Color{color.Black, color.White}).Draw(t, "ground")
		on, _ := colorful.MakeColor(ground)
		check(t, NewTheme(colorprofile.ANSI, ground), on, 21)
	})
}

// TestKeyColorsDiffer checks that any two colours in KeyPalette are easy to tell apart.
func TestKeyColorsDiffer(t *testing.T) {
	for _, hex := range []string{"#000000", "#1e1e1e", "#ffffff", "#fdf6e3"} {
		ground, _ := colorful.Hex(hex)
		th := NewTheme(colorprofile.TrueColor, ground)
		var all []colorful.Color
		for _, s := range KeyPalette {
			all = append(all, displayedColor(t, th[s.GetForeground().(ink)], ground))
		}
		for i, a := range all {
			for j, b := range all[:i] {
				if d := a.DistanceCIEDE2000(b); d < 0.1 {
					t.Errorf("on %s keys %d and %d are alike: %s %s, %.3f", hex, i, j, a.Hex(), b.Hex(), d)
				}
			}
		}
	}
}

// TestThemeDraws checks that Apply replaces the placeholder colours in a string with the theme's real ones, and changes
// nothing else.
func TestThemeDraws(t *testing.T) {
	th := NewTheme(colorprofile.ANSI, nil)
	for in, want := range map[string]string{
		"plain 38;5;39m":                           "plain 38;5;39m",
		"\x1b[38;5;71mok\x1b[m":                    "\x1b[32mok\x1b[m",
		"\x1b[1;38;5;71mok\x1b[m":                  "\x1b[1;32mok\x1b[m",
		"\x1b[48;5;236ma\x1b[m":                    "\x1b[1ma\x1b[m",
		"\x1b[1;48;5;236;4ma\x1b[m":                "\x1b[1;1;4ma\x1b[m",
		"\x1b[38;5;3ma\x1b[38;2;1;2;3mb\x1b[2Kc":   "\x1b[38;5;3ma\x1b[38;2;1;2;3mb\x1b[2Kc",
		"\x1b]8;;file:///a\x07\x1b[38;5;71ma\x1b[": "\x1b]8;;file:///a\x07\x1b[32ma\x1b[",
	} {
		if got := th.Apply(in); got != want {
			t.Errorf("%q: %q, want %q", in, got, want)
		}
	}
	bare := NewTheme(colorprofile.ASCII, color.White)
	if got := bare.Apply(Focused.Render("a") + Success.Render("b")); got != "\x1b[1;7ma\x1b[mb\x1b[m" {
		t.Errorf("without colours: %q", got)
	}
}

func TestParseBackground(t *testing.T) {
	for s, want := range map[string]color.Color{
		"": nil, "default;default": nil, "15;0": color.Black, "0;15": color.White, "0;default;15": color.White,
		"0;7": color.White, "7;8": color.Black, "x": nil, "0;99": nil,
	} {
		if got := ParseBackground(s); got != want {
			t.Errorf("%q: %v", s, got)
		}
	}
}
