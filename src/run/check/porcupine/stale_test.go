// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"
	"time"
)

func TestAStaleReadIsPutInWords(t *testing.T) {
	entries := []entry{put(1), put(2), get(1), final(2)}
	for i, ms := range []int64{0, 10, 50, 90} {
		entries[i].call, entries[i].ret = ms*1e6, (ms+1)*1e6
	}
	got := verdict(t, time.Minute, entries).StaleRead
	want := "node0 returned the old value " + valueText(1) + " at 0.051 s, although node0 had acknowledged the write of " +
		valueText(2) + " 39 ms before the read began"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOtherViolationsAreNoStaleReads(t *testing.T) {
	for name, entries := range map[string][]entry{
		"lost write":            {put(1), put(2), get(1), final(1)},
		"a write saw the value": {put(1), put(2), get(1), cas(1, 3)},
		"invented value":        {put(1), get(7)},
	} {
		if r := verdict(t, time.Minute, inSequence(entries)); r.Status != "violated" || r.StaleRead != "" {
			t.Errorf("%s: %+v", name, r)
		}
	}
}
