// SPDX-License-Identifier: Apache-2.0

package main

import (
	"runtime"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"github.com/anishathalye/porcupine"
)

// checkHistory checks the keys independently, which suffices because linearizability is local.
// With the result Illegal it returns the first key that violates it.
func checkHistory(h *history, m model, deadline time.Time) (porcupine.CheckResult, uint32) {
	keys := make([]uint32, 0, len(h.byKey))
	for key := range h.byKey {
		keys = append(keys, key)
	}
	sort.Slice(keys, func(i, j int) bool { return keys[i] < keys[j] })
	results := make([]porcupine.CheckResult, len(keys))
	var taken atomic.Int64
	var stop atomic.Bool
	var workers sync.WaitGroup
	for n := runtime.GOMAXPROCS(0); n > 0; n-- {
		workers.Add(1)
		go func() {
			defer workers.Done()
			for !stop.Load() {
				i := int(taken.Add(1)) - 1
				if i >= len(keys) {
					return
				}
				results[i] = checkSteps(stepsOf(m(h.entries(keys[i]))), deadline)
				if results[i] != porcupine.Ok {
					stop.Store(true)
				}
			}
		}()
	}
	workers.Wait()
	for i, result := range results {
		if result == porcupine.Illegal {
			return result, keys[i]
		}
	}
	if stop.Load() {
		return porcupine.Unknown, 0
	}
	return porcupine.Ok, 0
}
