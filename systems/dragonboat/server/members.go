// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"time"

	"github.com/lni/dragonboat/v3"

	"raftperf/wire"
)

// voters needs no quorum, unlike the library's only list that has the observers too.
func (n *node) voters() map[uint64]string {
	for _, cluster := range n.host.GetNodeHostInfo(dragonboat.NodeHostInfoOption{SkipLogInfo: true}).ClusterInfoList {
		if cluster.ClusterID == n.group {
			return cluster.Nodes
		}
	}
	return nil
}

// briefly allows three ticks at least, since the library counts timeouts in those.
func briefly() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), max(300*time.Millisecond, 3**heartbeat))
}

// Members is empty without a quorum.
func (n *node) Members() wire.Members {
	ctx, cancel := briefly()
	defer cancel()
	members := wire.Members{Voters: wire.IDs{}, Learners: wire.IDs{}}
	if known, err := n.host.SyncGetClusterMembership(ctx, n.group); err == nil {
		for id := range known.Nodes {
			members.Voters[id-1] = true
		}
		for id := range known.Observers {
			members.Learners[id-1] = true
		}
	}
	return members
}

func (n *node) Change(change wire.Change) (bool, error) {
	if members := n.Members(); len(members.Voters) > 0 && members.Has(change) {
		return true, nil
	}
	ctx, cancel := briefly()
	defer cancel()
	id, address := change.IDs[0]+1, n.options.Nodes[wire.NodeOf(change.IDs[0])]
	err := errors.New("the library changes one member at a time")
	switch change.Action {
	case wire.AddLearner:
		err = n.host.SyncRequestAddObserver(ctx, n.group, id, address, 0)
	case wire.AddVoter:
		err = n.host.SyncRequestAddNode(ctx, n.group, id, address, 0)
	case wire.Remove:
		err = n.host.SyncRequestDeleteNode(ctx, n.group, id, 0)
	case wire.SetVoters:
	}
	return err == nil, err
}
