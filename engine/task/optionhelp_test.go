package task

import "testing"

// TestOptionHelp checks that every option has a description.
func TestOptionHelp(t *testing.T) {
	for _, o := range options {
		if OptionHelp(o.name) == "" {
			t.Errorf("nothing says what %s does", o.name)
		}
	}
	if len(optionHelp) != len(options) {
		t.Errorf("there are %d options, and %d are explained", len(options), len(optionHelp))
	}
}

// TestOptionDefault checks that setting an option to the value from OptionDefault changes nothing.
func TestOptionDefault(t *testing.T) {
	for _, o := range options {
		v, err, same := OptionDefault(o.name), error(nil), false
		switch {
		case o.stream != nil:
			to := DefaultStreamOptions()
			err, same = o.stream(&to, v), to == DefaultStreamOptions()
		case o.microbatch != nil:
			to := DefaultMicrobatchOptions()
			err, same = o.microbatch(&to, v), to == DefaultMicrobatchOptions()
		case o.query != nil:
			to := DefaultQueryOptions()
			err, same = o.query(&to, v), to == DefaultQueryOptions()
		default:
			to := DefaultDepotOptions()
			err, same = o.depot(&to, v), to == DefaultDepotOptions()
		}
		if err != nil || !same {
			t.Errorf("%s is not %v where nothing is set, %v", o.name, v, err)
		}
	}
}
