// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"time"
)

// staleRead describes the read that returned a value for the longest time after a client had seen
// it replaced. It is empty if there is none, or if a write or the final read saw such a value
// too, which is a loss.
func staleRead(steps []step) (words string, atSeconds float64) {
	var stale, newer *step
	for i := range steps {
		r := &steps[i]
		w := firstToReplace(steps, r)
		switch {
		case w == nil:
		case r.kind != read:
			return "", 0
		case stale == nil || r.call-w.ret > stale.call-newer.ret:
			stale, newer = r, w
		}
	}
	if stale == nil {
		return "", 0
	}
	old, shown := "the old value "+valueText(stale.observed), "acknowledged the write of"
	if stale.observed == 0 {
		old = "no value"
	}
	if !newer.writes {
		shown = "returned the newer"
	}
	atSeconds = time.Duration(stale.ret).Seconds()
	return fmt.Sprintf("node%d returned %s at %.3f s, although node%d had %s %s %.3g ms before the read began",
		stale.node, old, atSeconds, newer.node, shown, valueText(newer.leaves()),
		float64(stale.call-newer.ret)/float64(time.Millisecond)), atSeconds
}

// leaves is the value that the key held when the step ended.
func (s *step) leaves() uint64 {
	if s.writes {
		return s.written
	}
	return s.observed
}

// firstToReplace finds the earliest step that had shown a later value than `r` observes, before
// `r` began.
func firstToReplace(steps []step, r *step) *step {
	var first *step
	for i := range steps {
		w := &steps[i]
		if r.observes && !r.unknown && !w.unknown && w.ret < r.call &&
			follows(steps, w.leaves(), r.observed) && (first == nil || w.ret < first.ret) {
			first = w
		}
	}
	return first
}

// follows reports whether `later` was certainly written after `earlier`.
func follows(steps []step, later, earlier uint64) bool {
	for i := range steps {
		w := &steps[i]
		if !w.writes || w.written != later {
			continue
		}
		if earlier == 0 || (w.observes && w.observed == earlier) {
			return true
		}
		for j := range steps {
			if e := &steps[j]; !e.unknown && e.leaves() == earlier && e.ret < w.call {
				return earlier != later
			}
		}
	}
	return false
}
