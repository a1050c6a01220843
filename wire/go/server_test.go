// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"bytes"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"
)

// fakeRaft hands its proposals to the test, which decides their outcome.
type fakeRaft struct {
	status        NodeStatus
	followerReads bool
	confirmError  error
	confirms      atomic.Int64
	proposed      chan []byte
}

func (r *fakeRaft) Status() NodeStatus        { return r.status }
func (r *fakeRaft) TransferLeader(int) error  { return nil }
func (r *fakeRaft) ConfirmsOnFollowers() bool { return r.followerReads }

func (r *fakeRaft) Confirm() error {
	r.confirms.Add(1)
	return r.confirmError
}

func (r *fakeRaft) Propose(entries [][]byte) {
	for _, entry := range entries {
		r.proposed <- entry
	}
}

// session is a server and one client that has sent its hello.
type session struct {
	*testing.T
	server     *Server
	raft       *fakeRaft
	connection net.Conn
	hello      []byte
	lastIndex  uint64
}

func leader() *fakeRaft { return &fakeRaft{status: NodeStatus{Role: Leader}} }

func connect(t *testing.T, raft *fakeRaft, mode ReadMode) *session {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	raft.proposed = make(chan []byte, 16)
	s := &session{T: t, server: NewServer(0, 3, 0, 16), raft: raft}
	s.server.raft, s.server.readMode = raft, mode
	go s.server.serve(listener)
	if s.connection, err = net.Dial("tcp", listener.Addr().String()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.connection.Close() })
	s.connection.SetDeadline(time.Now().Add(time.Minute))
	s.send(kindHello, append(little.AppendUint64(nil, magic), 1, 0, 9, 0))
	s.hello = s.expect(kindHello, statusOK)
	return s
}

func word(value uint64) []byte { return little.AppendUint64(nil, value) }

func (s *session) send(kind kind, body []byte) {
	frame := append(appendHeader(nil, kind, 1, 0, len(body)), body...)
	frame[4] = byte(kind)
	s.sendFrame(frame)
}

func (s *session) sendFrame(frame []byte) {
	if _, err := s.connection.Write(frame); err != nil {
		s.Fatal(err)
	}
}

func (s *session) receive() []byte {
	s.Helper()
	frame := make([]byte, headerSize)
	_, err := io.ReadFull(s.connection, frame)
	if err == nil {
		frame = append(frame, make([]byte, little.Uint32(frame))...)
		_, err = io.ReadFull(s.connection, frame[headerSize:])
	}
	if err != nil {
		s.Fatal(err)
	}
	return frame
}

// expect returns the body of the next reply.
func (s *session) expect(kind kind, status replyStatus) []byte {
	s.Helper()
	frame := s.receive()
	if frame[4] != byte(kind)|0x80 || frame[5] != byte(status) {
		s.Fatalf("header %x, want kind %d and status %d", frame[:headerSize], kind, status)
	}
	return frame[headerSize:]
}

func (s *session) nextEntry() Entry {
	s.lastIndex++
	return Entry{Index: s.lastIndex, Data: <-s.raft.proposed}
}

// commit applies the next proposal and then overwrites it, as a library may reuse its buffer.
func (s *session) commit() {
	entry := s.nextEntry()
	s.server.Apply([]Entry{entry})
	copy(entry.Data, make([]byte, len(entry.Data)))
}

func (s *session) status() (appliedIndex, operationCount, checksum uint64) {
	s.send(kindStatus, nil)
	body := s.expect(kindStatus, statusOK)
	return little.Uint64(body[32:]), little.Uint64(body[40:]), little.Uint64(body[48:])
}

func (s *session) replay(v vector, mode ReadMode) {
	if _, ok := v["put"]; ok {
		if mixed := mixPut(v.number(s.T, "key"), v.bytes(s.T, "value")); mixed != v.number(s.T, "mix") {
			s.Errorf("%s: mix %#x", v["name"], mixed)
		}
		s.sendFrame(v.bytes(s.T, "put"))
		s.commit()
		if index := little.Uint64(s.expect(kindPut, statusOK)); index != s.lastIndex {
			s.Errorf("%s: log index %d", v["name"], index)
		}
	}
	s.sendFrame(v.bytes(s.T, "get_value"))
	if mode == ReadLog {
		s.commit()
	}
	if reply := s.receive(); !bytes.Equal(reply, v.bytes(s.T, "reply")) {
		s.Errorf("%s: reply %.64x", v["name"], reply)
	}
	_, count, checksum := s.status()
	s.send(kindAppliedWrites, append(word(streamTag<<32|1), word(0)...))
	chain := little.Uint64(s.expect(kindAppliedWrites, statusOK)[8:])
	if count != v.number(s.T, "operation_count") || checksum != v.number(s.T, "checksum") || chain != v.number(s.T, "chain") {
		s.Errorf("%s: count %d, checksum %#x, chain %#x", v["name"], count, checksum, chain)
	}
}

func TestTheStoreHasTheVectors(t *testing.T) {
	vectors := readVectors(t, "store.txt")
	for _, c := range []struct {
		mode       ReadMode
		isRestored bool // from a snapshot after every vector
	}{{ReadIndex, true}, {ReadLog, false}} {
		s := connect(t, leader(), c.mode)
		for _, v := range vectors {
			s.replay(v, c.mode)
			if confirms := s.raft.confirms.Load(); (confirms == 0) != (c.mode == ReadLog) {
				t.Errorf("%s: %d calls of Confirm", c.mode, confirms)
			}
			if c.isRestored {
				snapshot := s.server.Snapshot()
				s = connect(t, leader(), c.mode)
				if err := s.server.Restore(snapshot); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
}

func TestTheLargestValueIsReadBackBetweenSmallReplies(t *testing.T) {
	s := connect(t, leader(), ReadIndex)
	if version, limit := little.Uint16(s.hello), little.Uint32(s.hello[16:]); version != 5 || limit != 16<<20+8 {
		t.Errorf("version %d, bodies up to %d", version, limit)
	}
	values := [][]byte{bytes.Repeat([]byte("0123456789abcdef"), 1<<20), []byte("small")}
	for key, value := range values {
		s.send(kindPut, putBody(uint64(key), value))
		s.commit()
		s.expect(kindPut, statusOK)
	}
	keys := []uint64{1, 0, 0, 1, 0}
	for _, key := range keys {
		s.send(kindGetValue, word(key))
	}
	for _, key := range keys {
		if value := s.expect(kindGetValue, statusOK); !bytes.Equal(value, values[key]) {
			t.Errorf("key %d: %d bytes", key, len(value))
		}
	}
}

func TestBodiesThatDoNotFitTheKindsOfVersion4(t *testing.T) {
	for kind, lengths := range map[kind][]int{kindPut: {0, 8}, kindGetValue: {0, 7, 9}, kindDelayApply: {0, 7, 9}, 13: {8}} {
		for _, length := range lengths {
			header := appendHeader(nil, kind, 1, 0, length)
			header[4] = byte(kind)
			if _, _, err := parse(header, false); err == nil {
				t.Errorf("kind %d takes %d bytes", kind, length)
			}
		}
	}
}

func TestAFollowerServesOnlyReadsThatItsLibraryConfirms(t *testing.T) {
	following := NodeStatus{Role: Follower, Leader: 1}
	for name, c := range map[string]struct {
		raft *fakeRaft
		mode ReadMode
		want replyStatus
	}{
		"read-index":  {&fakeRaft{status: following, followerReads: true}, ReadIndex, statusOK},
		"lease":       {&fakeRaft{status: following, followerReads: true}, ReadLease, statusOK},
		"log":         {&fakeRaft{status: following, followerReads: true}, ReadLog, statusNotLeader},
		"unsupported": {&fakeRaft{status: following}, ReadIndex, statusNotLeader},
		"no leader":   {&fakeRaft{status: NodeStatus{Leader: NoNode}, followerReads: true}, ReadIndex, statusNotLeader},
		"unconfirmed": {&fakeRaft{status: following, followerReads: true, confirmError: ErrNotLeader}, ReadIndex, statusNotLeader},
	} {
		t.Run(name, func(t *testing.T) {
			s := connect(t, c.raft, c.mode)
			for _, kind := range []kind{kindGet, kindGetValue} {
				s.send(kind, word(1))
				s.expect(kind, c.want)
			}
			s.send(kindPut, putBody(1, []byte{1}))
			s.expect(kindPut, statusNotLeader)
		})
	}
}

func TestAnAbandonedReadIsRefusedAndKeepsItsConnection(t *testing.T) {
	s := connect(t, leader(), ReadLog)
	s.send(kindGet, word(1))
	entry := s.nextEntry()
	s.server.AbandonAll()
	s.expect(kindGet, statusNotLeader)
	s.server.Apply([]Entry{entry})
	if index, count, _ := s.status(); index != 1 || count != 0 {
		t.Errorf("applied index %d, %d operations", index, count)
	}
}

func TestAServerWithFixedMembersListsNone(t *testing.T) {
	s := connect(t, leader(), ReadIndex)
	s.send(kindMembers, nil)
	if body := s.expect(kindMembers, statusOK); !bytes.Equal(body, word(0)) {
		t.Errorf("%x", body)
	}
	s.send(kindChangeMembers, append(word(uint64(Remove)), word(1)...))
	s.expect(kindChangeMembers, statusError)
}

func TestAReadModeMustBeOffered(t *testing.T) {
	offered := []ReadMode{ReadIndex, ReadLog}
	if mode, err := parseReadMode("log", offered); mode != ReadLog || err != nil {
		t.Error(mode, err)
	}
	if _, err := parseReadMode("lease", offered); err == nil {
		t.Error("a lease was accepted")
	}
}
