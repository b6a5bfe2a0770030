package batch

// InPortions processes up to most items of unknown cost, but stops early if enough returns true. It calls next with
// limits of 1, 2, 4 and so on, and calls enough in between. Items of similar cost thus take at most twice as long as
// enough allows. next reports whether more items remain, and InPortions returns its last results.
func InPortions(most int, enough func() bool, next func(limit int) (more bool, err error)) (more bool, err error) {
	for limit := 1; ; limit = min(2*limit, most) {
		more, err = next(limit)
		most -= limit
		if !more || err != nil || most == 0 || enough() {
			return more, err
		}
	}
}
