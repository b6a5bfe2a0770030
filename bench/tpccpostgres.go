package bench

import (
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/ramaworkshop/ramaworkshop/examples/tpcc"
)

//go:embed tpcc.sql
var tpccFunctions string

// loadTPCC creates the TPC-C tables in PostgreSQL, and fills them with the data from examples/tpcc.
func (p *postgres) loadTPCC(ctx context.Context, s tpcc.Scale) error {
	c, err := p.open(ctx)
	if err != nil {
		return err
	}
	defer c.close()
	create, keys, columns := "set synchronous_commit = off;", "", map[string][]string{}
	for _, t := range tpcc.Tables {
		columns[t.Name] = slices.Concat(t.Longs, t.Strings)
		create += "create table " + t.Name + " (owner int, id int"
		for _, name := range t.Longs {
			create += ", " + name + " bigint"
		}
		for _, name := range t.Strings {
			create += ", " + name + " text"
		}
		create += ") with (fillfactor = 85);"
		if t.Name != "history" {
			keys += "alter table " + t.Name + " add primary key (owner, id);"
		}
	}
	if _, err := c.request(ctx, &pgproto3.Query{String: create}); err != nil {
		return err
	}
	for rows := range s.Population() {
		if names, isTable := columns[rows.Table]; isTable {
			c.front.Send(&pgproto3.Query{String: "copy " + rows.Table + " from stdin with null '<nil>'"})
			c.front.Send(&pgproto3.CopyData{Data: copyText(rows, names)})
			if _, err := c.request(ctx, &pgproto3.CopyDone{}); err != nil {
				return err
			}
		}
	}
	for _, sql := range []string{keys + tpccFunctions, "vacuum analyze", "checkpoint"} {
		if _, err := c.request(ctx, &pgproto3.Query{String: sql}); err != nil {
			return err
		}
	}
	return nil
}

// copyText formats rows, sorted by ID, as input for PostgreSQL's COPY command.
func copyText(rows tpcc.Rows, columns []string) (text []byte) {
	byID := func(a, b any) int { return cmp.Compare(a.(int64), b.(int64)) }
	add := func(id int64, row any) {
		text = fmt.Appendf(text, "%d\t%d", rows.Owner, id)
		for _, name := range columns {
			text = fmt.Appendf(text, "\t%v", row.(tpcc.Row)[name])
		}
		text = append(text, '\n')
	}
	for _, id := range slices.SortedFunc(maps.Keys(rows.Rows), byID) {
		lines, isOrder := rows.Rows[id].([]any)
		if !isOrder {
			add(id.(int64), rows.Rows[id])
		}
		for n, line := range lines { // PostgreSQL has a row for each line, numbered as in tpcc.sql
			add(id.(int64)*16+int64(n)+1, line)
		}
	}
	return text
}

// connectTPCC opens a session with a prepared statement for each of the five TPC-C transactions.
func (p *postgres) connectTPCC(ctx context.Context) (*postgresConn, error) {
	const three, seven = "($1, $2, $3)", "($1, $2, $3, $4, $5, $6, $7)"
	return p.prepare(ctx, map[string]string{
		"new_order": seven, "payment": seven, "delivery": three, "order_status": three, "stock_level": three,
	})
}

// execute runs a TPC-C transaction in PostgreSQL. It is the counterpart of tpcc.Execute.
func (c *postgresConn) execute(ctx context.Context, tx any) (int64, error) {
	switch t := tx.(type) {
	case tpcc.NewOrder:
		var arrays [3][]byte
		for _, l := range t.Lines {
			for i, n := range [...]int64{l.Item, l.Supplier, l.Quantity} {
				arrays[i] = strconv.AppendInt(append(arrays[i], ','), n, 10)
			}
		}
		array := func(i int) string { return "{" + string(arrays[i][1:]) + "}" }
		return c.call(ctx, "new_order", t.Time, t.Warehouse, t.District, t.Customer, array(0), array(1), array(2))
	case tpcc.Payment:
		return c.call(ctx, "payment", t.Time, t.Warehouse, t.District, t.CustomerDistrict, t.Customer, t.LastName, t.Amount)
	case tpcc.Delivery:
		return c.call(ctx, "delivery", t.Time, t.Warehouse, t.Carrier)
	case tpcc.OrderStatus:
		return c.call(ctx, "order_status", t.District, t.Customer, t.LastName)
	case tpcc.StockLevel:
		return c.call(ctx, "stock_level", t.Warehouse, t.District, t.Threshold)
	}
	return 0, fmt.Errorf("%T is not a transaction", tx)
}

// call runs a prepared function that returns a number, in one round trip.
func (c *postgresConn) call(ctx context.Context, function string, args ...any) (int64, error) {
	parameters := make([][]byte, len(args))
	for i, a := range args {
		parameters[i] = fmt.Append([]byte{}, a)
	}
	c.front.SendBind(&pgproto3.Bind{PreparedStatement: function, Parameters: parameters})
	c.front.SendExecute(&pgproto3.Execute{})
	column, err := c.request(ctx, &pgproto3.Sync{})
	if err != nil {
		return 0, fmt.Errorf("%s: %w", function, err)
	}
	return strconv.ParseInt(column[0], 10, 64)
}

// auditTPCC checks the TPC-C consistency conditions in PostgreSQL. It is the counterpart of tpcc.Audit.
func (p *postgres) auditTPCC(ctx context.Context) error {
	districts, err := p.query(ctx, "table inconsistent")
	if len(districts) > 0 {
		return fmt.Errorf("in PostgreSQL, the districts %v violate a consistency condition", districts)
	}
	return err
}
