package rama_test

import (
	"context"
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func ExampleDepot_Stored() {
	ctx := context.Background()
	c := launchGuestbook(ctx)
	defer c.Close()

	guests := c.Depot("Guestbook", "*guests")
	for _, record := range []any{"Grace", make(chan int), 7} {
		_, err := guests.Append(ctx, record)
		switch stored, known := guests.Stored(err); {
		case err == nil:
			fmt.Println("processed")
		case stored:
			fmt.Println("stored: do not resend")
		case known:
			fmt.Println("not stored")
		default:
			fmt.Println("unknown: resending can create a duplicate")
		}
	}
	// Output:
	// processed
	// not stored
	// stored: do not resend
}

func ExampleTopologyError() {
	ctx := context.Background()
	c := launchGuestbook(ctx)
	defer c.Close()

	_, err := c.Depot("Guestbook", "*guests").Append(ctx, 7) // the topology expects a string
	if failure, ok := errors.AsType[*rama.TopologyError](err); ok {
		fmt.Println(failure.Topology)
	}
	// Output: sign
}

func ExampleSchemaError() {
	counts := rama.NewTestPState(rama.MapSchema(rama.String, rama.Long))
	defer counts.Close()

	err := counts.Transform(rama.Key("a"), rama.TermVal("one"))
	if mismatch, ok := errors.AsType[*rama.SchemaError](err); ok {
		fmt.Println(mismatch.Path, mismatch.Want)
	}
	// Output: [a] Long
}

func ExampleUnboundVarError() {
	err := rama.Run(ops.Identity(1).Out("*count"), ops.Println("*cuont"))
	if unbound, ok := errors.AsType[*rama.UnboundVarError](err); ok {
		fmt.Println(unbound.Name, unbound.Nearest)
	}
	// Output: *cuont *count
}
