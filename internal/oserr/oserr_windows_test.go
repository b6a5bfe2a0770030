package oserr

import (
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"golang.org/x/sys/windows"
)

func TestWindowsErrors(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	r.Close()
	_, brokenPipe := w.WriteString("x")
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	_, portInUse := net.Listen("tcp", l.Addr().String())
	for cause, errno := range map[error]syscall.Errno{
		brokenPipe:                      syscall.EPIPE,
		portInUse:                       syscall.EADDRINUSE,
		syscall.ENOSPC:                  syscall.ENOSPC,
		windows.ERROR_DISK_FULL:         syscall.ENOSPC,
		windows.ERROR_HANDLE_DISK_FULL:  syscall.ENOSPC,
		windows.ERROR_WRITE_PROTECT:     syscall.EROFS,
		windows.ERROR_SHARING_VIOLATION: syscall.EBUSY,
		windows.ERROR_INVALID_FUNCTION:  syscall.ENOLCK,
		windows.WSAECONNRESET:           syscall.ECONNRESET,
	} {
		err := &fs.PathError{Op: "write", Path: "file", Err: cause}
		if !Is(err, errno) || !InText(err.Error(), errno) {
			t.Errorf("%q is not recognized as %q", err, errno)
		}
		if Is(windows.ERROR_ACCESS_DENIED, errno) || Is(nil, errno) {
			t.Errorf("another error is taken for %q", errno)
		}
	}
}

func TestWindowsExitCodes(t *testing.T) {
	for code, want := range map[windows.NTStatus]bool{
		0: false, 1: false, windows.STATUS_ACCESS_VIOLATION: false, windows.STATUS_CONTROL_C_EXIT: true,
	} {
		cmd := exec.Command("cmd", "/c", "exit", fmt.Sprint(int32(code)))
		if err := cmd.Run(); Signaled(cmd.ProcessState) != want {
			t.Errorf("Signaled is %v after %v", !want, err)
		}
	}
}
