//go:build !unix

package workshop

import (
	"io/fs"
	"os"
)

// checkAccess detects only read-only files. Windows ignores that attribute on a directory.
func checkAccess(path string) error {
	st, err := os.Stat(path)
	if err == nil && !st.IsDir() && st.Mode()&0o200 == 0 {
		return fs.ErrPermission
	}
	return err
}

func accessAdvice(_, _ string) string { return "check its permissions and its read-only attribute" }
