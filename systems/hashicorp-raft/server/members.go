// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/hashicorp/raft"

	"raftperf/wire"
)

// For how long a change may wait for the leader's loop.
const enqueueTimeout = 400 * time.Millisecond

func id(member uint64) raft.ServerID { return raft.ServerID(strconv.FormatUint(member, 10)) }

func memberOf(id raft.ServerID) uint64 {
	member, _ := strconv.ParseUint(string(id), 10, 64)
	return member
}

func (n *node) Members() wire.Members {
	latest, committed := n.GetConfiguration().Configuration(), n.committed.Load()
	members := wire.Members{
		Voters: wire.IDs{}, Learners: wire.IDs{},
		IsUncommitted: committed == nil || !slices.Equal(committed.Servers, latest.Servers),
	}
	for _, server := range latest.Servers {
		if server.Suffrage == raft.Voter {
			members.Voters[memberOf(server.ID)] = true
		} else {
			members.Learners[memberOf(server.ID)] = true
		}
	}
	return members
}

func (n *node) Change(change wire.Change) (bool, error) {
	if members := n.Members(); members.IsUncommitted || members.Has(change) {
		return !members.IsUncommitted, nil
	}
	server, address := id(change.IDs[0]), raft.ServerAddress(n.nodes[wire.NodeOf(change.IDs[0])])
	err := errors.New("the library changes one member at a time")
	switch change.Action {
	case wire.AddLearner:
		err = n.AddNonvoter(server, address, 0, enqueueTimeout).Error()
	case wire.AddVoter:
		err = n.AddVoter(server, address, 0, enqueueTimeout).Error()
	case wire.Remove:
		err = n.RemoveServer(server, 0, enqueueTimeout).Error()
	case wire.SetVoters:
	}
	return err == nil, err
}
