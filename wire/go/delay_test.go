// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"math"
	"testing"
	"time"
)

func (s *session) delayApply(nanoseconds uint64) (delayedWrites uint64) {
	s.send(kindDelayApply, word(nanoseconds))
	return little.Uint64(s.expect(kindDelayApply, statusOK))
}

func TestADelayedBatchLeavesTheServerResponsiveAndEndsWithTheDelay(t *testing.T) {
	s := connect(t, leader(), ReadLog)
	s.delayApply(math.MaxUint64)
	s.send(kindGet, word(1))
	s.send(kindAppend, []byte{1})
	s.send(kindPut, putBody(1, []byte{1}))
	go s.server.Apply([]Entry{s.nextEntry(), s.nextEntry(), s.nextEntry()})
	s.expect(kindGet, statusOK) // A read is not delayed, and is answered before its batch ends.
	for s.delayApply(math.MaxUint64) == 0 {
		time.Sleep(time.Millisecond)
	}
	if index, count, _ := s.status(); index != 1 || count != 0 {
		t.Errorf("while the first write waits: applied index %d, %d operations", index, count)
	}
	s.delayApply(0)
	s.expect(kindAppend, statusOK)
	s.expect(kindPut, statusOK)
	if delayed := s.delayApply(0); delayed != 1 {
		t.Errorf("%d delayed writes, want 1", delayed)
	}
}

func TestTheFixedAndInjectedDelaysAddUp(t *testing.T) {
	d, overslept := applyDelay{fixed: 300 * time.Microsecond}, time.Duration(0)
	d.inject(200_000)
	start := time.Now()
	for i := 0; i < 20; i++ {
		d.wait(&overslept)
	}
	if elapsed := time.Since(start); elapsed < 10*time.Millisecond || overslept > oversleptMax {
		t.Errorf("20 writes took %v, and overslept %v", elapsed, overslept)
	}
}

func TestOversleepingIsDeductedFromTheNextWrite(t *testing.T) {
	d, overslept := applyDelay{fixed: time.Millisecond}, 3*time.Millisecond
	d.wait(&overslept)
	if overslept != 2*time.Millisecond || d.delayedWrites.Load() != 0 {
		t.Errorf("%v remain, and %d writes count as delayed by delay_apply", overslept, d.delayedWrites.Load())
	}
}
