package main

import (
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/internal/bytesize"
)

// sizeFlag is a command-line flag for a size in bytes. The value may have a unit, as in 512MB. Units are powers of
// 1024.
type sizeFlag struct{ bytes *int64 }

// Set implements pflag.Value.
func (f sizeFlag) Set(text string) error {
	n, err := bytesize.Parse(text)
	if err == nil {
		*f.bytes = n
	}
	return err
}

// String implements pflag.Value.
func (f sizeFlag) String() string {
	return strconv.FormatFloat(float64(*f.bytes)/(1<<20), 'f', -1, 64) + "MB"
}

// Type implements pflag.Value.
func (sizeFlag) Type() string { return "size" }
