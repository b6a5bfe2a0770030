package telemetry

import (
	"syscall"
	"testing"
)

// TestResidentMemory checks that the reported memory includes allocations outside the Go heap, such as those of the
// storage engine.
func TestResidentMemory(t *testing.T) {
	const size = 32 << 20
	before := residentMemory()
	b, err := syscall.Mmap(-1, 0, size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE)
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Munmap(b)
	for i := 0; i < size; i += syscall.Getpagesize() {
		b[i] = 1
	}
	if grown := residentMemory() - before; grown < size/2 || grown > 2*size {
		t.Errorf("after touching %d bytes, the resident memory has grown by %d", size, grown)
	}
}
