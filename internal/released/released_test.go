package released

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/program"
)

func TestMain(m *testing.M) {
	program.ServeIfChild()
	os.Exit(m.Run())
}

// unpackTemp returns a temporary copy of a directory written by the first release.
func unpackTemp(t *testing.T, name string) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), name)
	if err := Unpack("testdata/first/"+name+".tar.gz", dir); err != nil {
		t.Fatal(err)
	}
	return dir
}
