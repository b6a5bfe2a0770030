package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
)

// A probe reports the values of one generated case. dir is for its data.
type probe struct {
	ctx     context.Context
	id, dir string
}

type probes map[string]func(p *probe)

func (all probes) run(ctx context.Context, dir string) error {
	for _, id := range slices.Sorted(maps.Keys(all)) {
		p := &probe{ctx, id, dir + "/" + id}
		p.try(all[id])
	}
	return ctx.Err()
}

// try reports a panic as the probe's error.
func (p *probe) try(f func(p *probe)) {
	defer func() {
		if problem := recover(); problem != nil {
			p.show("error", problem)
		}
	}()
	f(p)
}

func (p *probe) show(key string, v any) { fmt.Printf("%s\t%s\t%q\n", p.id, key, fmt.Sprint(v)) }

func check(err error) {
	if err != nil {
		panic(err)
	}
}
