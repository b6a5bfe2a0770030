package suite

import (
	"flag"
	"os"
	"testing"

	"github.com/rogpeppe/go-internal/diff"
)

// Golden fails with a diff unless a file has the contents got. With the test's flag -rewrite, it writes the file.
func Golden(t testing.TB, file, got string) {
	t.Helper()
	want, err := os.ReadFile(file)
	if flag.Lookup("rewrite").Value.String() == "true" {
		want, err = []byte(got), os.WriteFile(file, []byte(got), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	if d := diff.Diff(file, want, "got", []byte(got)); d != nil {
		t.Errorf("%s\nTo accept the change, run go generate ./..., or this test with -tags medium -rewrite.", d)
	}
}
