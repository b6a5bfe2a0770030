package bench

// alternate calls measure and baseline in turn for several rounds, and stores the median results in f.
func (f *Figure) alternate(measure, baseline func() (float64, error)) error {
	return f.alternateRounds(1, 5, measure, baseline)
}

// alternateRounds calls measure and baseline in turn for the given number of rounds, and stores the median results in
// f. warmUp is the number of extra rounds to run first. Their results are discarded.
func (f *Figure) alternateRounds(warmUp, rounds int, measure, baseline func() (float64, error)) error {
	var ours, peer, ratios []float64
	for i := range warmUp + rounds {
		a, err := measure()
		if err != nil {
			return err
		}
		b, err := baseline()
		if err != nil {
			return err
		}
		if i >= warmUp {
			ours, peer, ratios = append(ours, a), append(peer, b), append(ratios, a/b)
		}
	}
	f.Value, f.PeerValue, f.Ratio = median(ours), median(peer), median(ratios)
	return nil
}
