// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"raftperf/wire"
)

func TestAFollowersReadEndsOnceItIsAppliedOrOverdue(t *testing.T) {
	const waiting, served, refused = "waiting", "served", "refused"
	for name, c := range map[string]struct {
		answerTo        string // the request that the leader answers with index 7
		commit, applied uint64
		patience        time.Duration
		want            string
	}{
		"applied":           {"ours", 7, 7, time.Hour, served},
		"not applied":       {"ours", 7, 6, time.Hour, waiting},
		"applied slowly":    {"ours", 7, 6, -time.Hour, waiting},
		"an earlier answer": {"earlier", 7, 7, time.Hour, waiting},
		"request lost":      {"earlier", 7, 7, -time.Hour, refused},
		"entries lost":      {"ours", 6, 6, -time.Hour, refused},
	} {
		read := &pendingRead{name: []byte("ours"), deadline: time.Now().Add(c.patience), done: make(chan error, 1)}
		n := &node{read: read, appliedIndex: c.applied}
		n.noteReadStates([]raft.ReadState{{Index: 7, RequestCtx: []byte(c.answerTo)}})
		n.checkRead(&raft.BasicStatus{HardState: &raftpb.HardState{Commit: &c.commit}})
		got := waiting
		if len(read.done) > 0 {
			got = map[error]string{nil: served, wire.ErrNotLeader: refused}[<-read.done]
		}
		if got != c.want {
			t.Errorf("%s: the read is %s", name, got)
		}
	}
}
