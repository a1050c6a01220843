// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
)

const (
	snapshotBufferSize = 256 << 10
	pairSize           = 16 // a key with its register's value, or with its value's length
)

// snapshotHeader begins a snapshot. The registers of compare_and_set, the ledger and the ballast follow
// it, and then each value of the store after its key and length.
type snapshotHeader struct {
	AppliedIndex, OperationCount uint64
	// Checksum omits the stored values. A restore computes their terms from the bytes that it reads.
	Checksum                               uint64
	RegistersSize, LedgerSize, BallastSize uint64
	KeyCount                               uint64
}

// View is the state at one log index. Any goroutine may serialise it while later entries are applied.
type View struct {
	header                     snapshotHeader
	registers, ledger, ballast []byte
	pages                      []*page
	valueBytes                 int64
}

// View captures the state without copying the stored values or the ballast.
func (s *Server) View() *View {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.state.view(s.appliedIndex)
}

// BeginSnapshot is View, and also logs the event by which raftperf counts snapshots.
func (s *Server) BeginSnapshot() *View {
	view := s.View()
	TimedEvent("snapshot", "index", view.header.AppliedIndex)
	return view
}

// Snapshot is BeginSnapshot for a library that takes the whole state as one buffer.
func (s *Server) Snapshot() []byte { return s.BeginSnapshot().bytes() }

// Restore is RestoreFrom for a library that delivers the whole state as one buffer.
func (s *Server) Restore(snapshot []byte) error { return s.RestoreFrom(bytes.NewReader(snapshot)) }

// RestoreFrom replaces the state with a snapshot's. The old state is served until the snapshot has
// been read to its end, and remains after an error.
func (s *Server) RestoreFrom(from io.Reader) error {
	restored, index, err := readSnapshot(from)
	if err != nil {
		return fmt.Errorf("cannot restore the snapshot: %w", err)
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.state, s.appliedIndex = restored, index
	Event("restored", "index", index)
	return nil
}

func (s *state) view(appliedIndex uint64) *View {
	v := &View{
		registers: make([]byte, 0, pairSize*len(s.values)), ledger: s.ledger.save(nil),
		ballast: s.ballast, // The ballast only grows, so these bytes do not change.
		pages:   s.store.freeze(), valueBytes: s.store.valueBytes,
	}
	for key, value := range s.values {
		v.registers = little.AppendUint64(little.AppendUint64(v.registers, key), value)
	}
	v.header = snapshotHeader{
		AppliedIndex: appliedIndex, OperationCount: s.operationCount, Checksum: s.checksum - s.store.mixSum,
		RegistersSize: uint64(len(v.registers)), LedgerSize: uint64(len(v.ledger)),
		BallastSize: uint64(len(v.ballast)), KeyCount: uint64(len(s.store.slotOf)),
	}
	return v
}

// Size is the number of bytes that Save writes.
func (v *View) Size() int64 {
	sections := binary.Size(v.header) + len(v.registers) + len(v.ledger) + len(v.ballast)
	return int64(sections) + pairSize*int64(v.header.KeyCount) + v.valueBytes
}

// Save streams the snapshot that Server.RestoreFrom reads.
func (v *View) Save(to io.Writer) error {
	out := bufio.NewWriterSize(to, snapshotBufferSize) // Flush returns the first error of any write.
	binary.Write(out, little, v.header)
	for _, section := range [...][]byte{v.registers, v.ledger, v.ballast} {
		out.Write(section)
	}
	pair := make([]byte, pairSize)
	for _, p := range v.pages {
		for _, stored := range p.slots {
			little.PutUint64(pair, stored.key)
			little.PutUint64(pair[keySize:], uint64(len(stored.value)))
			out.Write(pair)
			out.Write(stored.value)
		}
	}
	return out.Flush()
}

func (v *View) bytes() []byte {
	out := bytes.NewBuffer(make([]byte, 0, v.Size()))
	v.Save(out) // Writing to a bytes.Buffer cannot fail.
	return out.Bytes()
}

var errDamagedSnapshot = errors.New("its lengths do not match its contents")

func readSnapshot(from io.Reader) (s state, appliedIndex uint64, err error) {
	in := bufio.NewReaderSize(from, snapshotBufferSize)
	var header snapshotHeader
	if err := binary.Read(in, little, &header); err != nil {
		return state{}, 0, err
	}
	var sections [3]bytes.Buffer // They grow with the input, because a size may be damaged.
	for i, size := range [...]uint64{header.RegistersSize, header.LedgerSize, header.BallastSize} {
		if size > math.MaxInt64 {
			return state{}, 0, errDamagedSnapshot
		}
		if _, err := io.CopyN(&sections[i], in, int64(size)); err != nil {
			return state{}, 0, err
		}
	}
	if s.values, err = restoreRegisters(sections[0].Bytes()); err != nil {
		return state{}, 0, err
	}
	if s.ledger, err = restoreLedger(sections[1].Bytes()); err != nil {
		return state{}, 0, err
	}
	if s.store, err = readStore(in, header.KeyCount); err != nil {
		return state{}, 0, err
	}
	if _, err := in.ReadByte(); err == nil {
		return state{}, 0, errDamagedSnapshot
	} else if err != io.EOF {
		return state{}, 0, err
	}
	s.ballast = sections[2].Bytes()
	s.operationCount, s.checksum = header.OperationCount, header.Checksum+s.store.mixSum
	return s, header.AppliedIndex, nil
}

func restoreRegisters(saved []byte) (map[uint64]uint64, error) {
	if len(saved)%pairSize != 0 {
		return nil, errDamagedSnapshot
	}
	values := make(map[uint64]uint64, len(saved)/pairSize)
	for ; len(saved) > 0; saved = saved[pairSize:] {
		values[little.Uint64(saved)] = little.Uint64(saved[keySize:])
	}
	return values, nil
}

func readStore(in io.Reader, keyCount uint64) (s store, err error) {
	pair := make([]byte, pairSize)
	for ; keyCount > 0; keyCount-- {
		if _, err := io.ReadFull(in, pair); err != nil {
			return store{}, err
		}
		length := little.Uint64(pair[keySize:])
		if length > bodyMax {
			return store{}, errDamagedSnapshot
		}
		value := make([]byte, length)
		if _, err := io.ReadFull(in, value); err != nil {
			return store{}, err
		}
		s.put(little.Uint64(pair), value)
	}
	return s, nil
}
