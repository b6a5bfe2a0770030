package tpcc

// These constants pack two numbers into one ID:
//
//	district ID   = warehouse*100 + district number
//	order line ID = order*16 + line number
//
// In the records below, amounts are in cents, and rates are in hundredths of a percent.
const (
	districtsStride = 100
	linesStride     = 16
)

// NewOrder is the transaction that places an order. Its result is the total price, or RolledBack if an item does not
// exist.
//
// Every write transaction is identified by the pair of Terminal and Sequence. A terminal (a client) runs one
// transaction at a time, and increases Sequence for each transaction.
type NewOrder struct {
	Terminal, Sequence, Time      int64
	Warehouse, District, Customer int64
	Lines                         []Line
}

// RolledBack is the result of a NewOrder that contains an unknown item. Such an order changes nothing.
const RolledBack = -1

// Line is one entry of a NewOrder: an item and its quantity. Supplier is the warehouse that supplies the item.
type Line struct{ Number, Item, Supplier, Quantity int64 }

// Payment is a request to record a payment. Its result is the customer's balance. If Customer is 0, the customer is
// looked up by LastName.
type Payment struct {
	Terminal, Sequence, Time   int64
	Warehouse, District        int64
	CustomerDistrict, Customer int64
	LastName                   string
	Amount                     int64
}

// Delivery requests the delivery of the oldest open order in each district. The result is the sum of the amounts of
// those orders.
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

// Rows is a batch of initial rows for one table. Warehouse selects the task that receives the batch. Owner is the
// PState key under which the rows are stored: a warehouse ID, a district ID, or 0 for items.
type Rows struct {
	Table            string
	Warehouse, Owner int64
	Rows             map[any]any
}
