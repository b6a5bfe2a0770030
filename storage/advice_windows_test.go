package storage

import (
	"strings"
	"testing"

	"golang.org/x/sys/windows"
)

func TestWindowsFullDisk(t *testing.T) {
	for _, err := range []error{explainOpen(windows.ERROR_DISK_FULL), newFailure().set(windows.ERROR_DISK_FULL)} {
		if !strings.Contains(err.Error(), "free some disk space") {
			t.Errorf("no advice in %q", err)
		}
	}
}
