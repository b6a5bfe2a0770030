package runenv

import "sync/atomic"

var realDataGuard atomic.Pointer[func(call string) error]

// GuardRealData makes guard decide whether the program may open a real cluster or data on disk. The argument of guard
// is "OpenCluster" or "OnDisk".
func GuardRealData(guard func(call string) error) { realDataGuard.Store(&guard) }

// OpenRealData must be called before a real cluster or data on disk is opened. It returns the guard's refusal, and
// reports whether there is a guard.
func OpenRealData(call string) (guarded bool, err error) {
	if guard := realDataGuard.Load(); guard != nil {
		return true, (*guard)(call)
	}
	return false, nil
}
