package worker

import (
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/sleep"
)

const (
	// A worker whose outbox is full renews the throttling at throttleInterval, and it lasts for throttleLease. It
	// therefore ends even if that worker crashes.
	throttleInterval = 50 * time.Millisecond
	throttleLease    = 3 * throttleInterval
	// throttleWarningDelay is how long the throttling must last to be logged.
	throttleWarningDelay = 5 * time.Second
)

// throttleWhileFull keeps the module from beginning records while the outbox is over its limit. That includes the other
// workers, because their records can hop to this one. module is the target of the append that filled the outbox.
func (o *outbox) throttleWhileFull(module string) {
	defer o.full.Store(false)
	w, limit := o.w, o.w.cfg.Memory.outboxLimit()
	warning := time.AfterFunc(throttleWarningDelay, func() {
		w.warn(fmt.Sprintf("module %s accepts no appends and begins no records, because %d MB of its NoAck appends are "+
			`waiting to be stored; run "ramaworkshop status %s"`, w.module, limit>>20, module))
	})
	defer warning.Stop()
	for o.bytes.Load() > limit && w.alive.Err() == nil {
		w.throttle()
		for _, p := range w.peers {
			if p != nil && p.connected() {
				p.conn.Throttle()
			}
		}
		sleep.For(w.alive, throttleInterval)
	}
}

// throttle keeps the worker's threads from beginning records for throttleLease.
func (w *Worker) throttle() {
	select {
	case <-w.launched:
		w.part.Throttle(throttleLease)
	default: // the next renewal has an effect
	}
}
