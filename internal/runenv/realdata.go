package runenv

import (
	"errors"
	"sync/atomic"
)

var realDataGuard atomic.Pointer[func(call string) error]

// ErrInMemory is returned by a guard to make OnDisk keep its data in memory.
var ErrInMemory = errors.New("OnDisk is ignored")

// Unavailable is an option of rama.NewCluster. All calls of the resulting cluster fail with Err.
type Unavailable struct{ Err error }

// GuardRealData makes guard decide whether the program may open a real cluster or data on disk. The argument of guard
// is "OpenCluster" or "OnDisk".
func GuardRealData(guard func(call string) error) { realDataGuard.Store(&guard) }

// OpenRealData must be called before a real cluster or data on disk is opened. It returns the guard's refusal. A
// process without a guard has access, unless its calls are being recorded.
func OpenRealData(call string) (err error) {
	defer func() {
		if err == nil {
			realDataOpens.Add(1)
		}
	}()
	if guard := realDataGuard.Load(); guard != nil {
		return (*guard)(call)
	}
	if Get().Record != nil {
		return DenyRealData(call)
	}
	return nil
}

var realDataOpens atomic.Int64

// RealDataOpens returns how often OpenRealData has given its permission.
func RealDataOpens() int64 { return realDataOpens.Load() }

// OpenFailed is set when OpenCluster fails. The prompt clears it when its variable c gets another cluster.
var OpenFailed atomic.Bool

// DenyRealData is the guard of a process that has no permission: OpenCluster fails, and OnDisk is ignored.
func DenyRealData(call string) error {
	recorded := Get().Record != nil
	switch {
	case call == "OnDisk" && recorded:
		return nil // a recorder ignores the directory itself, and reports that
	case call == "OnDisk":
		return ErrInMemory
	case recorded:
		return errors.New("an export or a review never connects to a real cluster; launch the module on NewCluster() instead")
	}
	return errors.New(`this run has no permission to use real data; to connect, run the program with the x key or ` +
		`"ramaworkshop run"`)
}

// AllowRealData is the guard of a process that has the permission.
func AllowRealData(string) error { return nil }

// A Freeze makes every call that would change real data fail with Message. The zero value allows such calls.
type Freeze struct {
	Message string
	// NoDefault also refuses OpenCluster without an address.
	NoDefault bool
}

var frozen atomic.Pointer[Freeze]

// FreezeRealData applies f.
func FreezeRealData(f Freeze) { frozen.Store(&f) }

// Frozen returns an error while real data must not change.
func Frozen() error {
	if f := frozen.Load(); f != nil && f.Message != "" {
		return errors.New(f.Message)
	}
	return nil
}

// DefaultFrozen returns an error while OpenCluster needs an address.
func DefaultFrozen() error {
	if f := frozen.Load(); f != nil && f.NoDefault {
		return errors.New(f.Message)
	}
	return nil
}
