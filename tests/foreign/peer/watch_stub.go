// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"flag"
	"net"
	"sync"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"
)

var (
	trouble = flag.Int64("at", 0, "the revision at which the watch stub stalls, or has its defect")
	stall   = flag.Duration("stall", 0, "the watch stub holds every event for this long, once")
	defect  = flag.String("defect", "", "the watch stub's defect: drop, repeat, reorder, delete, bare, invent, outside or mute")
)

type write struct {
	event *mvccpb.Event
	due   time.Time // When watchers get it.
}

// watchStub is one etcd member that serves no reads, and sends each Put to every watcher after -delay.
type watchStub struct {
	pb.UnimplementedKVServer
	pb.UnimplementedWatchServer
	pb.UnimplementedMaintenanceServer
	mutex     sync.Mutex
	writes    []write // That of revision r has the index r-1.
	latest    map[string]*mvccpb.KeyValue
	heldUntil time.Time
}

func (s *watchStub) from(revision int64) []write {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.writes[min(revision-1, int64(len(s.writes))):]
}

func (s *watchStub) header() *pb.ResponseHeader {
	return &pb.ResponseHeader{ClusterId: 1, MemberId: 1, Revision: int64(len(s.from(1)))}
}

func (s *watchStub) Status(context.Context, *pb.StatusRequest) (*pb.StatusResponse, error) {
	return &pb.StatusResponse{Header: s.header(), Version: "stub", Leader: 1, RaftTerm: 1, DbSizeQuota: 1 << 40}, nil
}

func (s *watchStub) Range(context.Context, *pb.RangeRequest) (*pb.RangeResponse, error) {
	return &pb.RangeResponse{Header: s.header()}, nil
}

func (s *watchStub) DeleteRange(context.Context, *pb.DeleteRangeRequest) (*pb.DeleteRangeResponse, error) {
	return &pb.DeleteRangeResponse{Header: s.header()}, nil
}

func (s *watchStub) Put(_ context.Context, put *pb.PutRequest) (*pb.PutResponse, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	revision := int64(len(s.writes)) + 1
	due := time.Now().Add(*delay)
	if revision == *trouble {
		s.heldUntil = due.Add(*stall)
	}
	if due.Before(s.heldUntil) {
		due = s.heldUntil
	}
	event := &mvccpb.Event{
		Kv:     &mvccpb.KeyValue{Key: put.Key, Value: put.Value, CreateRevision: revision, ModRevision: revision},
		PrevKv: s.latest[string(put.Key)],
	}
	if event.PrevKv != nil {
		event.Kv.CreateRevision = event.PrevKv.CreateRevision
	}
	s.latest[string(put.Key)] = event.Kv
	s.writes = append(s.writes, write{event, due})
	return &pb.PutResponse{Header: &pb.ResponseHeader{Revision: revision}}, nil
}

func (s *watchStub) withDefect(event *mvccpb.Event) []*mvccpb.Event {
	switch since := event.Kv.ModRevision - *trouble; {
	case since == 0 && (*defect == "drop" || *defect == "reorder"):
		return nil
	case since == 0 && *defect == "repeat":
		return []*mvccpb.Event{event, event}
	case since == 1 && *defect == "reorder":
		return []*mvccpb.Event{event, s.from(*trouble)[0].event}
	case since == 0 && *defect == "delete":
		return []*mvccpb.Event{{Type: mvccpb.DELETE, Kv: event.Kv, PrevKv: event.PrevKv}}
	case since == 0 && *defect == "bare":
		return []*mvccpb.Event{{Kv: event.Kv}}
	case since == 0 && *defect == "invent":
		return []*mvccpb.Event{event, {Kv: &mvccpb.KeyValue{Key: []byte(string(event.Kv.Key) + "99"), ModRevision: *trouble}}}
	case since == 0 && *defect == "outside":
		return []*mvccpb.Event{event, {Kv: &mvccpb.KeyValue{Key: []byte("elsewhere/1"), ModRevision: *trouble}}}
	case since >= 0 && *defect == "mute":
		return nil
	}
	return []*mvccpb.Event{event}
}

func (s *watchStub) Watch(stream pb.Watch_WatchServer) error {
	request, err := stream.Recv()
	if err != nil {
		return err
	}
	next := request.GetCreateRequest().StartRevision
	var wantsProgress atomic.Bool
	go func() {
		for request, err := stream.Recv(); err == nil; request, err = stream.Recv() {
			wantsProgress.Store(request.GetProgressRequest() != nil)
		}
	}()
	for err = stream.Send(&pb.WatchResponse{Created: true}); err == nil; err = stream.Context().Err() {
		time.Sleep(time.Millisecond)
		var events []*mvccpb.Event
		now := time.Now()
		for _, each := range s.from(next) {
			if each.due.After(now) {
				break
			}
			events = append(events, s.withDefect(each.event)...)
			next++
		}
		if len(events) > 0 {
			if err = stream.Send(&pb.WatchResponse{Events: events}); err != nil {
				break
			}
		}
		if wantsProgress.Swap(false) {
			if err = stream.Send(&pb.WatchResponse{Header: &pb.ResponseHeader{Revision: next - 1}}); err != nil {
				break
			}
		}
	}
	return err
}

func serveWatches() error {
	listener, err := net.Listen("tcp", *address)
	if err != nil {
		return err
	}
	server, stub := grpc.NewServer(), &watchStub{latest: map[string]*mvccpb.KeyValue{}}
	pb.RegisterKVServer(server, stub)
	pb.RegisterWatchServer(server, stub)
	pb.RegisterMaintenanceServer(server, stub)
	return server.Serve(listener)
}
