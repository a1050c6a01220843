// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"net"
	"time"
)

const (
	handoverPoll = 20 * time.Millisecond
	dialTimeout  = 500 * time.Millisecond
	// A follower may ignore the request while it has entries to apply, as dragonboat's does. So the
	// first request comes one poll after the drain, and it is repeated.
	pollsPerRequest = 10
)

// handOver moves the leadership of this node to the next one that is up, and returns once another
// node leads, none is left, or the timeout has passed. A candidate may be paused or far behind, so
// each but the last gets only half of the time that remains.
func handOver(raft Raft, options Options, timeout time.Duration) {
	if raft.Status().Role != Leader {
		return
	}
	deadline := time.Now().Add(timeout)
	for step := 1; step < len(options.Nodes); step++ {
		to := (options.Node + step) % len(options.Nodes)
		if !votes(raft, to) {
			continue
		}
		until := deadline
		if step+1 < len(options.Nodes) {
			until = time.Now().Add(time.Until(deadline) / 2)
		}
		for poll := 0; time.Now().Before(until) && listens(options.Nodes[to]); poll++ {
			time.Sleep(handoverPoll)
			if leader := raft.Status().Leader; leader != NoNode && leader != options.Node {
				Event("handed_over", "to", leader)
				return
			}
			if poll%pollsPerRequest == 0 {
				go transferTo(raft, to)
			}
		}
	}
}

func votes(raft Raft, node int) bool {
	changing, ok := raft.(Reconfigurable)
	if !ok {
		return true
	}
	_, err := changing.Members().VoterAt(node)
	return err == nil
}

func transferTo(raft Raft, to int) {
	if err := raft.TransferLeader(to); err != nil {
		Event("transfer_failed", "to", to, "reason", err.Error())
	}
}

func listens(address string) bool {
	connection, err := net.DialTimeout("tcp", address, dialTimeout)
	if err == nil {
		connection.Close()
	}
	return err == nil
}
