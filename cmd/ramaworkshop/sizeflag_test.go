package main

import "testing"

func TestSizeFlag(t *testing.T) {
	for text, want := range map[string]int64{
		"512MB": 512 << 20, "512MiB": 512 << 20, "512m": 512 << 20, " 1.5 GB ": 1536 << 20, "1T": 1 << 40, "8kB": 8192,
		"512": 0, "": 0, "0MB": 0, "-1GB": 0, "1,5GB": 0, "5Mi": 5 << 20, "99999999999999999999TB": 0,
	} {
		var got, again int64
		if err := (sizeFlag{&got}).Set(text); got != want || (err != nil) != (want == 0) {
			t.Errorf("%q: got %d, want %d: %v", text, got, want, err)
		}
		if printed := (sizeFlag{&got}).String(); want > 0 && (sizeFlag{&again}.Set(printed) != nil || again != want) {
			t.Errorf("%q is printed as %q", text, printed)
		}
	}
}
