package rest

import "testing"

// TestNamesFromTheReference checks that Rama's Clojure and Java names translate to Go names, such as "+" to Plus. The
// translations come from the tables in the DSL reference. Those tables also contain remarks, which must not be mistaken
// for names.
func TestNamesFromTheReference(t *testing.T) {
	for name, want := range map[string]string{
		"+": "Plus", "-": "Minus", "/": "Div", "Ops.SIZE": "Count", "Ops.INC_LONG": "Inc", "some?": "NotNil", "<=": "Le",
		"Ops.TO_STRING": "Str", "ops/range>": "Range", "Ops.RANGE": "Range", "class": "TypeName", "vec": "ToList",
		"Ops.MODULE_INSTANCE_INFO": "", "subvec": "", "nthpath": "",
	} {
		got := ""
		if o := lookupOp(name); o != nil {
			got = o.Name
		}
		if got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	for name, want := range map[string]string{
		"keypath": "Key", "subMap": "Submap", "subset": "Subset", "INDEXED-VALS": "IndexedVals", "termVoid": "None",
		"NIL->VECTOR": "NilToList", "filterPred": "Pred", "sublist": "SRange", "index": "IndexNav", "pred<=": "PredLe",
	} {
		if got := navigators().goNames[normalizeName(name)]; got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
}
