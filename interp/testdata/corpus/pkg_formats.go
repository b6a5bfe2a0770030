package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"index/suffixarray"
	"io"
	"io/fs"
	"mime"
	"net/mail"
	"net/textproto"
	"regexp/syntax"
	"time"
	_ "time/tzdata"
)

type stripes struct{}

func (stripes) ColorModel() color.Model { return color.GrayModel }
func (stripes) Bounds() image.Rectangle { return image.Rect(0, 0, 2, 2) }
func (stripes) At(x, y int) color.Color { return color.Gray{Y: uint8(100 * x)} }

func main() {
	var zipped, tarred, encoded bytes.Buffer
	zw := zip.NewWriter(&zipped)
	w, _ := zw.Create("dir/a.txt")
	io.WriteString(w, "contents")
	zw.Close()
	zr, _ := zip.NewReader(bytes.NewReader(zipped.Bytes()), int64(zipped.Len()))
	fs.WalkDir(zr, ".", func(path string, d fs.DirEntry, err error) error {
		text, _ := fs.ReadFile(zr, path)
		fmt.Println(path, d.IsDir(), string(text))
		return err
	})
	tw := tar.NewWriter(&tarred)
	tw.WriteHeader(&tar.Header{Name: "empty", Mode: 0o600})
	tw.Close()
	header, err := tar.NewReader(&tarred).Next()
	fmt.Println(header.Name, header.FileInfo().Mode(), err)

	png.Encode(&encoded, stripes{})
	decoded, format, err := image.Decode(&encoded)
	canvas := image.NewRGBA(decoded.Bounds())
	draw.Draw(canvas, canvas.Bounds(), decoded, image.Point{}, draw.Src)
	fmt.Println(format, err, canvas.At(1, 1), color.White)

	fmt.Println(mime.ParseMediaType("text/html; charset=UTF-8"))
	fmt.Println(mime.QEncoding.Encode("utf-8", "é"), textproto.CanonicalMIMEHeaderKey("content-type"))
	fmt.Println(mail.ParseAddress("Ann <ann@example.com>"))
	fmt.Println(syntax.Parse("a+|b", syntax.Perl))
	fmt.Println(suffixarray.New([]byte("banana")).Lookup([]byte("nan"), -1))
	fmt.Println(time.LoadLocation("Asia/Tokyo"))
}
