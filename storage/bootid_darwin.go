package storage

import "syscall"

func readBootID() ([]byte, error) {
	id, err := syscall.Sysctl("kern.bootsessionuuid")
	return []byte(id), err
}
