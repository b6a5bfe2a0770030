package rama

import (
	"context"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Query declares a query topology, which computes a result on the tasks that hold the data. "in" lists the query's
// parameters, and "out" is its result variable. The body runs as a Batch, and its last partitioner is OriginPartition.
// A query reads the committed state of PStates.
//
// If the first statement is a partitioner that depends only on the parameters, the query starts directly on that
// partitioner's target task.
//
//	topologies.Query("total", In("*words"), "*sum",
//		ops.Explode("*words").Out("*word"),
//		Select("$$counts", Key("*word")).Out("*count"),
//		OriginPartition(),
//		aggs.Sum(Or("*count", 0)).Out("*sum"),
//	)
func (t *Topologies) Query(name string, in []any, out string, body ...Stmt) {
	t.m.Queries = append(t.m.Queries, &engine.Query{
		Name: name, At: placeOf(name), In: binds(in), Out: out, Body: nodes("Query", 3, body),
	})
}

// OriginPartition moves the computation back to the task on which the query started.
func OriginPartition() *Expr { return partition(dataflow.PartOrigin) }

// InvokeQuery calls a query topology of this module, or one declared with MirrorQuery, and
// continues with the result in a new event. A query may call itself.
//
//	InvokeQuery("total", L{"*a", "*b"}).Out("*sum")
func InvokeQuery(name string, args ...any) *Expr {
	return newExpr(dataflow.QueryOp{Name: name}, args...)
}

// MirrorQuery makes a query topology of another module available to InvokeQuery under the given name. The other module
// must already be running.
func (s *Setup) MirrorQuery(name, module, query string) {
	s.m.Mirrors = append(s.m.Mirrors, engine.Mirror{
		Name: name, Module: module, Object: query, At: placeOf(name), Query: true,
	})
}

// QueryClient is a client for a query topology.
type QueryClient struct {
	c            *Cluster
	module, name string
}

// Query returns a client for a query topology. If the topology does not exist, the client's calls
// return an error.
func (c *Cluster) Query(module, query string) *QueryClient { return &QueryClient{c, module, query} }

// Invoke runs the query and returns its result. If a statement fails, the error is a *TopologyError with the
// statement's position. A query that runs too long fails with ErrTimeout. The option topology.query.timeout.millis sets
// the limit, which defaults to 30 seconds.
//
//	sum, err := cluster.Query("Words", "total").Invoke(ctx, L{"a", "b"})
func (q *QueryClient) Invoke(ctx context.Context, args ...any) (any, error) {
	v, err := q.invoke(ctx, args)
	return value.ToGo(v), err
}

// invoke runs the query and returns its result as a value of the engine.
func (q *QueryClient) invoke(ctx context.Context, args []any) (any, error) {
	if err := q.c.usable(ctx); err != nil {
		return nil, err
	}
	vs := make([]any, len(args))
	for i, a := range args {
		v, err := value.From(a)
		if err != nil {
			return nil, fmt.Errorf("invalid argument %d for query %s: %w", i+1, q.name, err)
		}
		vs[i] = v
	}
	return q.c.c.Invoke(ctx, q.module, q.name, vs)
}
