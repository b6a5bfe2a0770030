//go:build !darwin

package storage

import "os"

func readBootID() ([]byte, error) { return os.ReadFile("/proc/sys/kernel/random/boot_id") }
