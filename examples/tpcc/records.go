package tpcc

// Strides for composite IDs: district ID = warehouse*100 + district number, and order line ID = order*16 + line number.
// In the records below, amounts are in cents, and rates are in hundredths of a percent.
const (
	districtsStride = 100
	linesStride     = 16
)

// NewOrder enters an order. Its result is the total price, or RolledBack if an item does not exist.
//
// Terminal and Sequence together identify a transaction that writes. A terminal (a client) runs one transaction at a
// time, and increases Sequence for each one.
type NewOrder struct {
	Terminal, Sequence, Time      int64
	Warehouse, District, Customer int64
	Lines                         []Line
}

// RolledBack is the result of a NewOrder that has changed nothing.
const RolledBack = -1

// Line is a line of a NewOrder. Supplier is the warehouse that has the stock.
type Line struct{ Number, Item, Supplier, Quantity int64 }

// Payment records a payment, and returns the customer's balance. If Customer is 0, LastName selects the customer.
type Payment struct {
	Terminal, Sequence, Time   int64
	Warehouse, District        int64
	CustomerDistrict, Customer int64
	LastName                   string
	Amount                     int64
}

// Delivery delivers the oldest open order of each district, and returns the sum of the amounts.
type Delivery struct {
	Terminal, Sequence, Time int64
	Warehouse, Carrier       int64
}

// OrderStatus reads a customer and the customer's latest order. If Customer is 0, LastName selects the customer.
type OrderStatus struct {
	Warehouse, District, Customer int64
	LastName                      string
}

// StockLevel examines the items in a district's last 20 orders. It counts the items with stock below Threshold.
type StockLevel struct{ Warehouse, District, Threshold int64 }

// Rows is a part of the initial data. Owner is the warehouse or district to which the rows belong, or 0 for items.
type Rows struct {
	Table            string
	Warehouse, Owner int64
	Rows             map[any]any
}
