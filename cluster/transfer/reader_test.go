package transfer

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
)

func gzipped(t *testing.T, text string) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	if _, err := io.WriteString(z, text); err != nil || z.Close() != nil {
		t.Fatal(err)
	}
	return b.String()
}

func inUTF16(text string, order binary.AppendByteOrder) string {
	var b []byte
	for _, u := range utf16.Encode([]rune(text)) {
		b = order.AppendUint16(b, u)
	}
	return string(b)
}

// transcript reads all records and describes them in one string. For example, "line 1=7 2!MESSAGE" means that line 1
// holds the value 7, and that line 2 has an error. In the Array format, the string starts with "element" instead.
func transcript(in io.Reader, format Format, skip Ranges) string {
	r, err := NewReader(in, format, skip)
	if err != nil {
		return "!" + err.Error()
	}
	out := []string{r.Format.Unit()}
	for record, ok := r.Next(); ok; record, ok = r.Next() {
		if record.Err != nil {
			out = append(out, fmt.Sprintf("%d!%v", record.At.From, record.Err))
		} else {
			out = append(out, fmt.Sprintf("%v=%s", Ranges{record.At}, value.String(record.Value)))
		}
	}
	return strings.Join(out, " ")
}

func TestReader(t *testing.T) {
	z := gzipped(t, "1\n23")
	for _, c := range []struct {
		in     string
		format Format
		skip   Ranges
		want   string // a trailing … matches any further text
	}{
		{in: "", want: "line"},
		{in: "7", want: "line 1=7"},
		{in: "name,age\nAda,36\n", want: "line 1!expected JSON, but found fields that are separated by commas, as in a CSV file…"},
		{in: "\ufeff\"a\" \r\n\r\n \t\r\n{\"b\": \"]\\\"\"}\r\n\ufeffnull\r2.0", want: `line 1="a" 4={"b": "]\""} 5=nil 6=2.0`},
		{in: "{\n \"a\": [\n1]\n}\n{\n}\n", want: `line 1-4={"a": [1]} 5-6={}`},
		{in: inUTF16("\ufeff\"😀\"\r\n2", binary.LittleEndian), want: `line 1="😀" 2=2`},
		{in: gzipped(t, inUTF16("[1, 2]", binary.BigEndian)), want: "element 1=1 2=2"},
		{in: z[:len(z)-4], want: "line 1=1 2!cannot decompress the input as gzip: unexpected EOF"},
		{in: "PK\x03\x04", want: "!the input is a ZIP archive…"},
		{in: "1\x00\x00\x00", want: "!the input starts like UTF-32…"},

		{in: "\ufeff [\r\n{\"a\": 1},\r\n[2], \"x\"\r\n]\r\n", want: `element 1={"a": 1} 2=[2] 3="x"`},
		{in: "[ ]", want: "element"},
		{in: "[1, 2]\n", format: Lines, want: "line 1=[1 2]"},
		{in: "[1]\n[2]\n", want: "line 1=[1] 2=[2]"},
		{in: "[1\n[2]\n", want: "line 1!unexpected end of JSON input at line 1, column 3"},
		{in: "[\n1\n]\n[2]", want: "!the input starts with an array, but continues at line 4, column 1…"},
		{in: "[1] 2", format: Array, want: "element 1=1 2!expected the end of the input after the array at line 1, column 5…"},
		{in: "{}", format: Array, want: "element 1!expected an array at line 1, column 1, but found '{'"},
		{in: "[1, 23", want: "element 1=1 2!expected a comma or ] after the element at line 1, column 7, but the input ends"},
		{in: "[1,]", want: "element 1=1 2!expected an element at line 1, column 4, but found ']'"},
		{in: "[\"é\", {\"a\" 1}]", want: `element 1="é" 2!invalid character '1' after object name (expecting ':') at line 1, column 12`},

		{in: "1\n{\"a\": 1\n{\"a\": 2}\n", want: "line 1=1 2!unexpected end of JSON input at line 2, column 8"},
		{in: "1\n\"a\n\"b\"\n", want: `line 1=1 2!invalid character '\n' in string at line 2, column 3…`},
		{in: "1\n\n1 2\n3", want: `line 1=1 3!unexpected data after the JSON value: "2" at line 3, column 3…`},
		{in: "1 2\n", want: "line 1!unexpected data after the JSON value…"},
		{in: "1\n{\n\"a\": 1\n\"b\": 2}", want: `line 1=1 2!invalid character '"' after object value (expecting ',' or '}') at line 4, column 1`},
		{in: "1\n\"\xe9\"", want: "line 1=1 2!invalid UTF-8 at byte 1 (0xe9), line 2, column 2"},
		{in: `{"a": "#__set": [1]}}`, want: "line 1!invalid character ':' after object value…"},
		{in: "}", want: "line 1!invalid character '}'…"},

		{in: "1\n{bad\n3\n4\n", skip: Ranges{{1, 2}, {4, 9}}, want: "line 3=3"},
		{in: "[{\"a\": 1, \"a\": 1e999}, \"\xe9\", 3]", skip: Ranges{{1, 2}}, want: "element 3=3"},
		{in: "[NaN, 2]", skip: Ranges{{1, 1}}, want: "element 1!invalid number NaN at line 1, column 2: JSON numbers " +
			"must be finite\nTo skip an element that is not JSON, replace it with null"},
		{in: "[1, NaN]\n[2]\n", want: "line 1!invalid number NaN at line 1, column 5…"},
		{in: `[1, "#__?", 3, 4]`, skip: Ranges{{1, 2}, {4, 4}}, want: "element 3=3"},
	} {
		if c.format == "" {
			c.format = Auto
		}
		head := c.in[:min(len(c.in), 4)] // an archive is recognized by its first read
		for _, in := range []io.Reader{
			iotest.DataErrReader(strings.NewReader(c.in)),
			io.MultiReader(strings.NewReader(head), iotest.OneByteReader(strings.NewReader(c.in[len(head):]))),
		} {
			got := transcript(in, c.format, c.skip)
			if want, more := strings.CutSuffix(c.want, "…"); got != want && !(more && strings.HasPrefix(got, want)) {
				t.Errorf("%q:\n got %s\nwant %s", c.in, got, c.want)
			}
		}
	}
}

// endlessReader repeats its text forever. n counts the bytes read.
type endlessReader struct {
	text string
	n    int
}

func (e *endlessReader) Read(b []byte) (int, error) {
	for i := range b {
		b[i] = e.text[(e.n+i)%len(e.text)]
	}
	e.n += len(b)
	return len(b), nil
}

// TestReaderStreams checks that the Reader does not buffer the whole input, even for a large array or a line with a
// missing bracket.
func TestReaderStreams(t *testing.T) {
	for _, c := range []struct {
		head, repeated string
		valid          bool
	}{{"[", `{"a": 1},`, true}, {"{\"a\":\n", "{\"a\": 1}\n", false}} {
		rest := &endlessReader{text: c.repeated}
		r, err := NewReader(io.MultiReader(strings.NewReader(c.head), rest), Auto, nil)
		if err != nil {
			t.Fatal(err)
		}
		if record, ok := r.Next(); !ok || (record.Err == nil) != c.valid || rest.n > 2*lookAhead {
			t.Errorf("%q: got %+v after %d bytes", c.head, record, rest.n)
		}
	}
}

func TestParseRanges(t *testing.T) {
	rs, err := ParseRanges("9, 1-3,4,2-2,6-7")
	if err != nil || rs.String() != "1-4,6-7,9" || !rs.Has(6) || rs.Has(5) || rs.Has(10) {
		t.Errorf("got %v, %v", rs, err)
	}
	for _, bad := range []string{"0", "3-2", "1-", "-1", "a", "1,,2"} {
		if rs, err := ParseRanges(bad); err == nil {
			t.Errorf("%q is read as %v", bad, rs)
		}
	}
}

func TestMisfitInAnArrayHasItsLine(t *testing.T) {
	type Item struct{ N int }
	r, err := NewReader(strings.NewReader("[\n  {},\n  {\"n\": true}\n]"), Auto, nil)
	if err != nil {
		t.Fatal(err)
	}
	types := valuejson.Types{Structs: []reflect.Type{reflect.TypeFor[Item]()}}
	if r.Form, err = types.Form("Item"); err != nil {
		t.Fatal(err)
	}
	r.Next()
	if record, _ := r.Next(); !strings.HasSuffix(fmt.Sprint(record.Err), "starts at line 3, column 3") {
		t.Errorf("got %+v", record)
	}
}
