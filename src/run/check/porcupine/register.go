// SPDX-License-Identifier: Apache-2.0

package main

import (
	"sort"
	"time"

	"github.com/anishathalye/porcupine"
)

// step is what an entry demands of a register: to hold `observed`, to take `written`, or both.
type step struct {
	entry
	observes, writes bool
}

// register is one key. Its initial value 0 means that it does not exist.
var register = porcupine.Model{
	Init: func() any { return uint64(0) },
	Step: func(state, input, _ any) (bool, any) {
		s := input.(*step)
		if s.observes && (state.(uint64) != s.observed || s.refusesAMatch()) {
			return false, state
		}
		if s.writes {
			return true, s.written
		}
		return true, state
	},
	DescribeOperation: func(input, _ any) string { return input.(*step).describe() },
	DescribeState:     func(state any) string { return valueText(state.(uint64)) },
}

// refusesAMatch reports a compare-and-set that failed although it found what it expected.
func (e entry) refusesAMatch() bool { return e.kind == mismatch && e.observed == e.written }

// model selects the entries of one key that must be linearizable.
type model func([]entry) []entry

func allOperations(entries []entry) []entry { return entries }

// withoutStaleReads drops the reads of a value that the key may have had at some earlier time. A
// read of any other value stays, as does the final read, which shows whether a write was lost.
func withoutStaleReads(entries []entry) []entry {
	sent := map[uint64]int64{}
	for _, e := range entries {
		if e.kind == write || e.kind == swap {
			sent[e.written] = e.call
		}
	}
	var kept []entry
	for _, e := range entries {
		call, isSent := sent[e.observed]
		if e.kind != read || (e.observed != 0 && (!isSent || call > e.ret)) {
			kept = append(kept, e)
		}
	}
	return kept
}

// stepsOf orders one key's entries by their calls and settles writes of unknown outcome. Values
// are unique, so such a write took effect if its value was observed, and is irrelevant otherwise.
// A client expects only values that it has seen, so unknown swaps never depend on each other.
func stepsOf(entries []entry) []step {
	steps := make([]step, 0, len(entries))
	var unknown []step
	for _, e := range entries {
		s := step{entry: e, observes: e.kind != write, writes: e.kind == write || e.kind == swap}
		if e.unknown {
			unknown = append(unknown, s)
		} else {
			steps = append(steps, s)
		}
	}
	for _, s := range unknown {
		if s.writes && isObserved(steps, s.written) {
			steps = append(steps, s)
		}
	}
	sort.SliceStable(steps, func(i, j int) bool { return steps[i].call < steps[j].call })
	return steps
}

func isObserved(steps []step, value uint64) bool {
	for i := range steps {
		if steps[i].observes && steps[i].observed == value {
			return true
		}
	}
	return false
}

// operationsOf leaves writes of unknown outcome open until the end of the history.
func operationsOf(steps []step) []porcupine.Operation {
	var end int64
	for i := range steps {
		if i == 0 || steps[i].ret > end {
			end = steps[i].ret
		}
	}
	operations := make([]porcupine.Operation, 0, len(steps))
	for i := range steps {
		s := steps[i] // A copy: after a timeout Porcupine may still read it.
		if s.unknown {
			s.ret = end
		}
		if s.observes || s.writes {
			operations = append(operations, porcupine.Operation{Input: &s, Call: s.call, Return: s.ret})
		}
	}
	return operations
}

func checkSteps(steps []step, deadline time.Time) porcupine.CheckResult {
	left := time.Until(deadline)
	if left <= 0 {
		return porcupine.Unknown
	}
	return porcupine.CheckOperationsTimeout(register, operationsOf(steps), left)
}
