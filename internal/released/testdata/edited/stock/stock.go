// Package stock has the types of fourth/stock after two edits that would damage its data.
package stock

// Slot has its fields in another order.
type Slot struct{ SKU, Shop string }

// Delivery has lost the tag of Count.
type Delivery struct {
	Slot  Slot
	Count int
}
