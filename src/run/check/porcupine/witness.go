// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"time"

	"github.com/anishathalye/porcupine"
)

const explainTimeout = 20 * time.Second

// witness shrinks a history that is not linearizable. Dropping an observation, or a write that
// nothing observes, keeps any linearizable history linearizable, so what remains is a proof.
func witness(history []step) []step {
	deadline := time.Now().Add(explainTimeout)
	steps := append([]step(nil), history...)
	dropIfRedundant := func(demand *bool) {
		if *demand {
			*demand = false
			*demand = checkSteps(steps, deadline) != porcupine.Illegal
		}
	}
	// The second pass drops writes whose observers were called before them.
	for pass := 0; pass < 2; pass++ {
		for i := len(steps) - 1; i >= 0; i-- {
			if !isObserved(steps, steps[i].written) {
				dropIfRedundant(&steps[i].writes)
			}
			dropIfRedundant(&steps[i].observes)
		}
	}
	var needed []step
	for _, s := range steps {
		if s.observes || s.writes {
			needed = append(needed, s)
		}
	}
	return needed
}

// visualize writes Porcupine's page, with overlapping operations on separate rows.
func visualize(steps []step, path string) error {
	operations := operationsOf(steps)
	var busyUntil []int64
	for i := range operations {
		row := 0
		for row < len(busyUntil) && busyUntil[row] >= operations[i].Call {
			row++
		}
		if row == len(busyUntil) {
			busyUntil = append(busyUntil, 0)
		}
		busyUntil[row] = operations[i].Return
		operations[i].ClientId = row
	}
	_, info := porcupine.CheckOperationsVerbose(register, operations, explainTimeout)
	return porcupine.VisualizePath(register, info, path)
}

func valueText(value uint64) string {
	if value == 0 {
		return "nothing"
	}
	return fmt.Sprintf("%016x", value)[:8]
}

func (e entry) describe() string {
	observed, written := valueText(e.observed), valueText(e.written)
	if e.refusesAMatch() {
		return fmt.Sprintf("node%d: refused a match with %s", e.node, observed)
	}
	return fmt.Sprintf("node%d: %s", e.node, [...]string{
		read:      "read " + observed,
		write:     "wrote " + written,
		swap:      "replaced " + observed + " with " + written,
		mismatch:  "compare-and-set found " + observed,
		finalRead: "finally read " + observed,
	}[e.kind])
}

func (e entry) span() span {
	end := e.ret
	if e.unknown {
		end = e.call
	}
	return span{time.Duration(e.call).Seconds(), time.Duration(end).Seconds(), int(e.node), e.describe()}
}

func (e entry) String() string {
	end := fmt.Sprintf("to %.6f s", time.Duration(e.ret).Seconds())
	if e.unknown {
		end = "s (outcome unknown)"
	}
	return fmt.Sprintf("%.6f %s, %s", time.Duration(e.call).Seconds(), end, e.describe())
}
