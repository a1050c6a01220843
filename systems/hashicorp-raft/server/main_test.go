// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"

	"raftperf/wire"
)

// gatedStore counts writes of commands. Holding its lock stands for a slow sync.
type gatedStore struct {
	*raft.InmemStore
	gate   sync.Mutex
	writes int
}

func (s *gatedStore) StoreLogs(logs []*raft.Log) error {
	s.gate.Lock()
	defer s.gate.Unlock()
	if logs[0].Type == raft.LogCommand {
		s.writes++
	}
	return s.InmemStore.StoreLogs(logs)
}

func TestRequestsOfOneConnectionShareALogWrite(t *testing.T) {
	config := newConfig(wire.Options{ElectionTimeout: 20 * time.Millisecond}, hclog.NewNullLogger())
	log := &gatedStore{InmemStore: raft.NewInmemStore()}
	address, transport := raft.NewInmemTransport("")
	n := &node{server: wire.NewServer(0, 1, 0, 1), proposals: make(chan proposal, 1)}
	var err error
	n.Raft, err = raft.NewRaft(config, n, log, log, raft.NewInmemSnapshotStore(), transport)
	if err != nil {
		t.Fatal(err)
	}
	defer n.Shutdown()
	members := raft.Configuration{Servers: []raft.Server{{ID: id(0), Address: address}}}
	if err := n.BootstrapCluster(members).Error(); err != nil {
		t.Fatal(err)
	}
	<-n.LeaderCh()

	log.gate.Lock()
	go n.Propose(make([][]byte, 1000))
	select {
	case proposed := <-n.proposals:
		log.gate.Unlock()
		if err := proposed.futures[999].Error(); err != nil {
			t.Fatal(err)
		}
	case <-time.After(30 * time.Second):
		t.Fatal("requests do not queue while the log is being written")
	}
	if log.writes > 2 {
		t.Errorf("1000 requests took %d log writes, want at most 2", log.writes)
	}
}

func TestATruncatedBurstDoesNotEnlargeLaterWrites(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	*logStore = "boltdb"
	opened, err := openLog(t.TempDir(), hclog.NewNullLogger())
	must(err)
	log := opened.(*boltdb.BoltStore)
	defer log.Close()
	const burst = 4000
	entries := make([]*raft.Log, burst)
	for i := range entries {
		entries[i] = &raft.Log{Index: uint64(i + 1), Data: make([]byte, 4096)}
	}
	must(log.StoreLogs(entries))
	must(log.DeleteRange(1, burst))

	before := log.Stats().TxStats.PageAlloc
	must(log.StoreLog(&raft.Log{Index: burst + 1}))
	if pages := (log.Stats().TxStats.PageAlloc - before) / os.Getpagesize(); pages > 3 {
		t.Errorf("one empty entry took %d pages, want at most 3", pages)
	}
}
