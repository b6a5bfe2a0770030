package transfer

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"fmt"
	"io"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

const (
	bufferSize    = 64 << 10
	byteOrderMark = "\ufeff"
)

// archives maps magic bytes to unsupported archive formats, for error messages.
var archives = map[string]string{
	"PK\x03\x04": "a ZIP archive", "\x28\xb5\x2f\xfd": "compressed with zstd", "\xfd7zXZ": "compressed with xz",
	"BZh": "compressed with bzip2",
}

// decompress returns a reader that decompresses the input if it starts with the gzip magic bytes.
func decompress(in io.Reader) (io.Reader, error) {
	r := bufio.NewReaderSize(in, bufferSize)
	if _, err := r.Peek(2); err != nil && err != io.EOF {
		return nil, err
	}
	head, _ := r.Peek(r.Buffered())
	for magic, what := range archives {
		if bytes.HasPrefix(head, []byte(magic)) {
			return nil, fmt.Errorf("the input is %s, which is not supported: unpack it first, or use gzip", what)
		}
	}
	if !bytes.HasPrefix(head, []byte("\x1f\x8b")) {
		return r, nil
	}
	z, err := gzip.NewReader(r)
	if err != nil {
		return nil, gzipError(err)
	}
	return gzipReader{z}, nil
}

func gzipError(err error) error { return fmt.Errorf("cannot decompress the input as gzip: %w", err) }

// gzipReader wraps read errors so that their messages mention gzip.
type gzipReader struct{ io.Reader }

func (z gzipReader) Read(b []byte) (int, error) {
	n, err := z.Reader.Read(b)
	if err != nil && err != io.EOF {
		err = gzipError(err)
	}
	return n, err
}

// UTF8 returns a reader that converts JSON text from UTF-16 to UTF-8, if necessary. Error messages use inputName. If
// the input has a byte order mark, so does the output.
//
// UTF-16 is recognized even without a mark. JSON always starts with an ASCII character, and in UTF-16, one of that
// character's two bytes is zero.
func UTF8(in io.Reader, inputName string) (io.Reader, error) {
	r := bufio.NewReader(in)
	b, err := r.Peek(2)
	if len(b) == 2 && (b[0] == 0 || b[1] == 0 || b[0] == 0xff) {
		b, err = r.Peek(4)
	}
	switch head := string(b); {
	case err != nil && err != io.EOF:
		return nil, err
	case len(head) == 4 && (head[:2] == "\x00\x00" || head[1:] == "\x00\x00\x00" || head == "\xff\xfe\x00\x00"):
		return nil, fmt.Errorf("%s starts like UTF-32, which is not supported: send it as UTF-8", inputName)
	case len(head) < 2:
	case head[:2] == "\xff\xfe", head[1] == 0:
		return &utf16Reader{r: r, order: binary.LittleEndian, inputName: inputName, hasBOM: head[0] == 0xff}, nil
	case head[:2] == "\xfe\xff", head[0] == 0:
		return &utf16Reader{r: r, order: binary.BigEndian, inputName: inputName, hasBOM: head[0] == 0xfe}, nil
	}
	return r, nil
}

// utf16Reader converts UTF-16 to UTF-8, and returns an error for malformed input. The decoders in unicode/utf16 and
// x/text are unsuitable, because they silently substitute U+FFFD.
type utf16Reader struct {
	r         *bufio.Reader
	order     binary.ByteOrder
	inputName string
	hasBOM    bool // the input starts with a byte order mark
	offset    int64
	out       bytes.Buffer
	err       error
}

// encoding returns the iconv name of the input's encoding.
func (u *utf16Reader) encoding() string {
	switch {
	case u.hasBOM:
		return "UTF-16"
	case u.order == binary.BigEndian:
		return "UTF-16BE"
	}
	return "UTF-16LE"
}

func (u *utf16Reader) Read(b []byte) (int, error) {
	for u.err == nil && (u.out.Len() == 0 || u.out.Len() < len(b) && u.r.Buffered() >= utf8.UTFMax) {
		u.err = u.convert()
	}
	if u.out.Len() == 0 {
		return 0, u.err
	}
	return u.out.Read(b)
}

// convert converts the next character from UTF-16 to UTF-8.
func (u *utf16Reader) convert() error {
	at := u.offset
	r, err := u.readUnit()
	if err == nil && utf16.IsSurrogate(r) {
		low, err := u.readUnit()
		if err != nil && err != io.EOF {
			return err
		}
		if r = utf16.DecodeRune(r, low); r == unicode.ReplacementChar {
			return fmt.Errorf("%s is not valid UTF-16: unpaired surrogate at byte %d", u.inputName, at)
		}
	}
	if err == nil {
		u.out.WriteRune(r)
	}
	return err
}

func (u *utf16Reader) readUnit() (rune, error) {
	b, err := u.r.Peek(2)
	if len(b) == 1 && err == io.EOF {
		err = fmt.Errorf("%s starts like UTF-16, but has an odd number of bytes: send it as UTF-8", u.inputName)
	}
	if err != nil {
		return 0, err
	}
	r := rune(u.order.Uint16(b))
	_, err = u.r.Discard(2)
	u.offset += 2
	return r, err
}
