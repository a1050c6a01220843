// SPDX-License-Identifier: Apache-2.0

// Command raftperf-linearizability checks a recorded history with Porcupine and prints the result
// as JSON. The exit status is 0 for any result, and 2 if the history cannot be read.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"time"

	"github.com/anishathalye/porcupine"
)

const memoryTarget = 800 << 20

type report struct {
	Status     string   `json:"status"`
	Reads      string   `json:"reads,omitempty"` // If they may be stale: the status with them.
	Operations int      `json:"operations"`
	Keys       int      `json:"keys"`
	Key        uint64   `json:"key,omitempty"`
	Witness    []string `json:"witness,omitempty"`
	StaleRead  string   `json:"stale_read,omitempty"`
	StaleAt    float64  `json:"stale_read_at_s,omitempty"`
	Visualized bool     `json:"visualized"`
	Spans      []span   `json:"spans,omitempty"`
}

// span is an operation of the witness, for a chart.
type span struct {
	From float64 `json:"from_s"`
	To   float64 `json:"to_s"`
	Node int     `json:"node"`
	Text string  `json:"text"`
}

// The values of -model, which are those of raftperf's --check.
const (
	linearizable       = "linearizable"
	linearizableWrites = "linearizable-writes"
)

func judge(h *history, name string, timeout time.Duration, page string) report {
	deadline := time.Now().Add(timeout)
	if name == linearizable {
		return judgeBy(h, allOperations, deadline, page)
	}
	r := judgeBy(h, withoutStaleReads, deadline, page)
	if r.Status == "ok" {
		r = judgeBy(h, allOperations, deadline, page)
		r.Status, r.Reads = "ok", r.Status
	}
	return r
}

func judgeBy(h *history, m model, deadline time.Time, page string) report {
	r := report{Status: "undecided", Operations: h.size(), Keys: len(h.byKey)}
	switch result, key := checkHistory(h, m, deadline); result {
	case porcupine.Ok:
		r.Status = "ok"
	case porcupine.Illegal:
		r.Status, r.Key = "violated", h.firstKey+uint64(key)
		steps := stepsOf(m(h.entries(key)))
		r.StaleRead, r.StaleAt = staleRead(steps)
		for _, s := range witness(steps) {
			r.Witness = append(r.Witness, s.String())
			r.Spans = append(r.Spans, s.span())
		}
		if page != "" {
			err := visualize(steps, page)
			if r.Visualized = err == nil; err != nil {
				fmt.Fprintln(os.Stderr, "raftperf-linearizability:", err)
			}
		}
	}
	return r
}

func run() error {
	timeout := flag.Duration("timeout", time.Minute, "time after which the result is undecided")
	page := flag.String("html", "", "file for the visualization of a violation")
	name := flag.String("model", linearizable, linearizable+" or "+linearizableWrites)
	flag.Parse()
	if *name != linearizable && *name != linearizableWrites {
		return fmt.Errorf("-model %s: use %s or %s", *name, linearizable, linearizableWrites)
	}
	if flag.NArg() != 1 {
		return errors.New("expected one history file (example: -timeout 5m results/run/history.bin)")
	}
	debug.SetMemoryLimit(memoryTarget)
	file, err := os.ReadFile(flag.Arg(0))
	if err != nil {
		return err
	}
	h, err := parseHistory(file)
	if err != nil {
		return fmt.Errorf("%s: %w", flag.Arg(0), err)
	}
	r := judge(h, *name, *timeout, *page)
	return json.NewEncoder(os.Stdout).Encode(r)
}

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "raftperf-linearizability:", err)
		os.Exit(2)
	}
}
