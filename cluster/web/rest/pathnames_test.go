package rest

import "testing"

// TestNamesFromTheReference checks the lookup of Go names in the DSL reference. A Clojure or Java name must resolve to
// its Go name, such as "+" to Plus. A remark in the reference's tables must not be mistaken for a name.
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
