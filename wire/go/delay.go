// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"sync/atomic"
	"syscall"
	"time"
)

const (
	delayMax     = 1 << 62               // keeps sums of delays from overflowing
	delayPoll    = 10 * time.Millisecond // how soon a write that is waiting notices a changed delay
	oversleptMax = 5 * time.Millisecond
	// The runtime's timers can fire this late, so a shorter sleep uses a system call.
	timerResolution = time.Millisecond
)

// applyDelay is the time that applying a write takes: --apply-time plus that of delay_apply
// (SPEC.md, section 11).
type applyDelay struct {
	fixed         time.Duration
	injected      atomic.Int64
	delayedWrites atomic.Uint64
}

// inject serves delay_apply, and returns the value for its reply.
func (d *applyDelay) inject(nanoseconds uint64) (delayedWrites uint64) {
	if nanoseconds > delayMax {
		nanoseconds = delayMax
	}
	d.injected.Store(int64(nanoseconds))
	return d.delayedWrites.Load()
}

func (d *applyDelay) perWrite() time.Duration { return d.fixed + time.Duration(d.injected.Load()) }

// wait blocks for one write. What it sleeps too long is deducted from the caller's next waits.
func (d *applyDelay) wait(overslept *time.Duration) {
	if d.injected.Load() > 0 {
		d.delayedWrites.Add(1)
	}
	start := time.Now().Add(-*overslept)
	remaining := d.perWrite() - *overslept
	for ; remaining > 0; remaining = d.perWrite() - time.Since(start) {
		sleepUpTo(remaining)
	}
	if *overslept = -remaining; *overslept > oversleptMax {
		*overslept = oversleptMax
	}
}

// sleepUpTo may return early.
func sleepUpTo(duration time.Duration) {
	switch {
	case duration > delayPoll+timerResolution:
		time.Sleep(delayPoll)
	case duration > 2*timerResolution:
		time.Sleep(duration - timerResolution)
	default:
		interval := syscall.NsecToTimespec(int64(duration))
		syscall.Nanosleep(&interval, nil)
	}
}
