package lineinput

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"

	"github.com/creack/pty"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

const refused = "(refused)"

func describe(l Line) string {
	if errors.Is(l.Err, ErrTooLong) {
		return refused
	} else if l.Err != nil {
		return l.Err.Error()
	}
	return l.Text
}

func readAll(tb testing.TB, in io.Reader, limit int) (lines []string) {
	for l := range Read(tb.Context(), in, limit) {
		lines = append(lines, describe(l))
	}
	return lines
}

// TestGeneratedInput combines lengths around the limit with line ends, encodings and sizes of reads.
func TestGeneratedInput(t *testing.T) {
	const limit = 8
	encodings := []encoding.Encoding{
		encoding.Nop, unicode.UTF8BOM,
		unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
	}
	readers := []func(io.Reader) io.Reader{iotest.OneByteReader, iotest.HalfReader, iotest.DataErrReader}
	r := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		end := []string{"\n", "\r\n", "\r"}[r.IntN(3)]
		var text string
		var want []string
		for left := r.IntN(5); left >= 0; left-- {
			line := strings.Repeat("👍", r.IntN(2)) + strings.Repeat("x", r.IntN(limit+3))
			text += line
			if left > 0 || line == "" || r.IntN(2) == 0 {
				text += end
			}
			if len(line) > limit {
				line = refused
			}
			want = append(want, line)
		}
		text, err := encodings[r.IntN(len(encodings))].NewEncoder().String(text)
		if err != nil {
			t.Fatal(err)
		}
		got := readAll(t, readers[r.IntN(len(readers))](strings.NewReader(text)), limit)
		if !slices.Equal(got, want) {
			t.Fatalf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestUnusualInput(t *testing.T) {
	for text, want := range map[string][]string{
		"":               nil,
		"a\nb\rc\r\nd\r": {"a", "b\rc", "d"},
		"a\r\r\nb\r\r\n": {"a", "b"},
		"a\r\nb\rc\n":    {"a", "b\rc"},
		"a\rb\r\nc\nd\r": {"a", "b", "c", "d"},
		"\ufeffa\xe9\n":  {"a\xe9"}, // the prompt must see an invalid byte to refuse it
	} {
		if got := readAll(t, strings.NewReader(text), 100); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestReadErrorDropsPartialLine(t *testing.T) {
	in := io.MultiReader(strings.NewReader("status\ndestroy App"), iotest.ErrReader(errors.New("broken")))
	want := []string{"status", "cannot read the input: broken"}
	if got := readAll(t, in, 100); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLineArrivesWithoutFurtherInput(t *testing.T) {
	for text, want := range map[string]string{
		"\n": "", "a\r": "a", "\ufeffa\n": "a",
		strings.Repeat("x", 40): "cannot read the input: line 1 has more than 0 MB, and no end was found; " + advice,
	} {
		in, w := io.Pipe()
		go io.WriteString(w, text)
		if got := describe(<-Read(t.Context(), in, 8)); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
		w.Close()
	}
}

func TestInterruptionIsNotTheEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		lines := Read(ctx, strings.NewReader("a\nb\n"), 8)
		cancel()
		synctest.Wait()
		select {
		case l, ok := <-lines:
			t.Errorf("received %v, %v", l, ok)
		default:
		}
	})
}

func TestLineThatTheTerminalCuts(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux cuts lines")
	}
	master, slave, err := pty.Open()
	if err != nil {
		t.Skip("needs access to a pseudo-terminal:", err)
	}
	defer master.Close()
	defer slave.Close()
	go io.Copy(io.Discard, master)
	fits := strings.Repeat("x", linuxTerminalLine-1)
	go io.WriteString(master, fits+"\n"+fits+fits+"\nnext\n\x04")
	if got := readAll(t, slave, 1<<20); !slices.Equal(got, []string{fits, refused, "next"}) {
		t.Errorf("got %.20q", got)
	}
}

// BenchmarkRead reads one long line, beside the standard library.
func BenchmarkRead(b *testing.B) {
	for _, mb := range []int{1, 30} {
		text := strings.Repeat("x", mb<<20) + "\n"
		b.Run(fmt.Sprintf("%dMB/lineinput", mb), func(b *testing.B) {
			for b.Loop() {
				readAll(b, strings.NewReader(text), len(text))
			}
		})
		b.Run(fmt.Sprintf("%dMB/bufio", mb), func(b *testing.B) {
			for b.Loop() {
				_, _ = bufio.NewReader(strings.NewReader(text)).ReadString('\n')
			}
		})
	}
}
