// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"slices"

	"go.etcd.io/etcd/client/pkg/v3/types"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"raftperf/wire"
)

// The library's ids are ours plus 1, and 0 stands for nobody.
func nodeOf(id uint64) int {
	if id == raft.None {
		return wire.NoNode
	}
	return wire.NodeOf(id - 1)
}

func ours(ids []uint64) wire.IDs {
	set := wire.IDs{}
	for _, id := range ids {
		set[id-1] = true
	}
	return set
}

func (n *node) applyChanges(entries []*raftpb.Entry) error {
	for _, entry := range entries {
		if entry.GetType() != raftpb.EntryConfChangeV2 {
			continue
		}
		change := &raftpb.ConfChangeV2{}
		if err := proto.Unmarshal(entry.Data, change); err != nil {
			return err
		}
		n.adopt(n.ApplyConfChange(change))
	}
	return nil
}

func (n *node) adopt(members *raftpb.ConfState) {
	n.members = members
	for _, id := range slices.Concat(members.Voters, members.VotersOutgoing, members.Learners) {
		n.meet(id)
	}
}

// meet connects to a member, in place of an earlier one at its address.
func (n *node) meet(id uint64) {
	at := nodeOf(id)
	if at < 0 || at >= len(n.newest) || id <= n.newest[at] {
		return
	}
	if earlier := n.newest[at]; earlier != raft.None {
		go n.peers.RemovePeer(types.ID(earlier)) // It waits for goroutines that may wait for this one.
	}
	n.newest[at] = id
	n.peers.AddPeer(types.ID(id), []string{"http://" + n.addresses[at]})
}

func (n *node) applied() wire.Members {
	return wire.Members{
		Voters: ours(n.members.Voters), Outgoing: ours(n.members.VotersOutgoing), Learners: ours(n.members.Learners),
	}
}

func (n *node) Members() wire.Members {
	members := make(chan wire.Members, 1)
	n.calls <- func() { members <- n.applied() }
	return <-members
}

func (n *node) Change(change wire.Change) (isCommitted bool, err error) {
	done := make(chan struct{})
	n.calls <- func() {
		defer close(done)
		members := n.applied()
		if isCommitted = members.Has(change); !isCommitted && len(members.Outgoing) == 0 {
			err = n.proposeMembers(members, members.After(change))
		}
	}
	<-done
	return isCommitted, err
}

// proposeMembers has no effect while an earlier change is not applied. The library enters and leaves
// a joint configuration by itself if several members change.
func (n *node) proposeMembers(before, after wire.Members) error {
	if len(after.Voters) == 0 {
		return errors.New("no voter would remain")
	}
	change := &raftpb.ConfChangeV2{}
	step := func(kind raftpb.ConfChangeType, member uint64) {
		change.Changes = append(change.Changes, &raftpb.ConfChangeSingle{Type: &kind, NodeId: new(member + 1)})
	}
	for _, member := range after.All() {
		if after.Voters[member] && !before.Voters[member] {
			step(raftpb.ConfChangeAddNode, member)
		} else if after.Learners[member] && !before.Learners[member] {
			step(raftpb.ConfChangeAddLearnerNode, member)
		}
	}
	for _, member := range before.All() {
		if !after.Voters[member] && !after.Learners[member] {
			step(raftpb.ConfChangeRemoveNode, member)
		}
	}
	return n.ProposeConfChange(change)
}
