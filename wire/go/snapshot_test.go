// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"bytes"
	"errors"
	"io"
	"reflect"
	"testing"
)

func putBody(key uint64, value []byte) []byte { return append(little.AppendUint64(nil, key), value...) }

func restoreView(t *testing.T, view *View) state {
	t.Helper()
	snapshot := view.bytes()
	restored, index, err := readSnapshot(bytes.NewReader(snapshot))
	if err != nil || index != view.header.AppliedIndex || int64(len(snapshot)) != view.Size() {
		t.Fatalf("index %d, %d of %d bytes, error %v", index, len(snapshot), view.Size(), err)
	}
	return restored
}

func throughSnapshot(t *testing.T, s *state) state {
	t.Helper()
	return restoreView(t, s.view(13))
}

func stateWithEverySection() *state {
	s := &state{values: map[uint64]uint64{0: 8, 9: 10}}
	s.append([]byte("BALLAST\x00 kept"))
	s.put(putBody(1, little.AppendUint64(little.AppendUint64(nil, streamTag<<32), 5)))
	s.put(putBody(2, []byte("replaced")))
	s.put(putBody(2, []byte("the last value in the snapshot")))
	return s
}

func TestASnapshotRestoresEverySection(t *testing.T) {
	s := stateWithEverySection()
	restored := throughSnapshot(t, s)
	if restored.operationCount != 4 || restored.checksum != s.checksum || !reflect.DeepEqual(restored.values, s.values) ||
		!bytes.Equal(restored.ballast, s.ballast) || !bytes.Equal(restored.ledger.save(nil), s.ledger.save(nil)) ||
		!bytes.Equal(restored.store.get(2), s.store.get(2)) {
		t.Errorf("%+v, want %+v", restored, s)
	}
}

func TestASnapshotOfTheWrongLengthLeavesTheStateAlone(t *testing.T) {
	snapshot := stateWithEverySection().view(13).bytes()
	s := NewServer(0, 1, 0, 1)
	s.appliedIndex = 5
	for length := range snapshot {
		if s.Restore(snapshot[:length]) == nil {
			t.Errorf("the first %d bytes were restored", length)
		}
	}
	if s.Restore(append(snapshot, 0)) == nil || s.AppliedIndex() != 5 {
		t.Errorf("the applied index is %d", s.AppliedIndex())
	}
}

func TestAChangedByteOfTheStoreIsRefusedOrChangesTheChecksum(t *testing.T) {
	s := stateWithEverySection()
	snapshot := s.view(13).bytes()
	for at := len(snapshot) - 2*pairSize - int(s.store.valueBytes); at < len(snapshot); at++ {
		snapshot[at] ^= 1
		restored, _, err := readSnapshot(bytes.NewReader(snapshot))
		if err == nil && restored.checksum == s.checksum {
			t.Errorf("a change of byte %d went unnoticed", at)
		}
		if isInLastValue := at >= len(snapshot)-len(s.store.get(2)); isInLastValue && err != nil {
			t.Errorf("byte %d: %v", at, err)
		}
		snapshot[at] ^= 1
	}
}

func TestAViewIgnoresLaterWrites(t *testing.T) {
	var s state
	var views []*View
	var checksums []uint64
	const keysPerRound = slotsPerPage + 100
	for round := 1; round <= 3; round++ {
		for key := 0; key < round*keysPerRound; key++ {
			s.put(putBody(uint64(key), bytes.Repeat([]byte{byte(round)}, round)))
		}
		s.append([]byte("BALLAST\x00"))
		views, checksums = append(views, s.view(1)), append(checksums, s.checksum)
	}
	for i, view := range views {
		restored, round := restoreView(t, view), i+1
		if restored.checksum != checksums[i] || len(restored.store.slotOf) != round*keysPerRound ||
			len(restored.store.get(0)) != round || len(restored.ballast) != 8*round {
			t.Errorf("the view of round %d has changed", round)
		}
	}
}

func TestSaveReportsAFailedWrite(t *testing.T) {
	reader, writer := io.Pipe()
	reader.Close()
	if err := stateWithEverySection().view(1).Save(writer); !errors.Is(err, io.ErrClosedPipe) {
		t.Error(err)
	}
}
