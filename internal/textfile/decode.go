package textfile

import (
	"bytes"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Text converts the contents of a UTF-8 or UTF-16 file to UTF-8 with "\n" line endings.
//
// A UTF-16 file is recognized if it starts with a byte order mark or with two ASCII characters.
func Text(b []byte) []byte {
	var from encoding.Encoding
	switch {
	case len(b) >= 4 && b[0] != 0 && b[1] == 0 && b[2] != 0 && b[3] == 0:
		from = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	case len(b) >= 4 && b[0] == 0 && b[1] != 0 && b[2] == 0 && b[3] != 0:
		from = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	default:
		from = encoding.Nop
	}
	b = bytes.ReplaceAll(decode(b, from), []byte("\r\n"), []byte("\n"))
	// Old editors end lines with only a carriage return. Another program may have added a final line feed.
	if !bytes.Contains(bytes.TrimRight(b, "\n"), []byte("\n")) {
		return bytes.ReplaceAll(b, []byte("\r"), []byte("\n"))
	}
	return b
}

// FromUTF16 converts UTF-16 text to UTF-8, and removes the byte order mark. A trailing odd byte is ignored. If b does
// not start with a UTF-16 byte order mark, b is returned unchanged. Unlike [Text], FromUTF16 preserves line endings.
func FromUTF16(b []byte) []byte {
	if !bytes.HasPrefix(b, []byte{0xff, 0xfe}) && !bytes.HasPrefix(b, []byte{0xfe, 0xff}) {
		return b
	}
	return decode(b[:len(b)&^1], encoding.Nop)
}

// decode converts b to UTF-8. The source encoding is given by b's byte order mark, or by fallback if there is no mark.
// If the conversion fails, decode returns b unchanged.
func decode(b []byte, fallback encoding.Encoding) []byte {
	if text, _, err := transform.Bytes(unicode.BOMOverride(fallback.NewDecoder()), b); err == nil {
		return text
	}
	return b
}
