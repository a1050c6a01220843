// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"bytes"
	"testing"
)

func TestLedgerHasTheVectorsWhereverASnapshotIsRestored(t *testing.T) {
	for _, v := range readVectors(t, "ledger.txt") {
		payloads, size := v.bytes(t, "payloads"), int(v.number(t, "payload_size"))
		for restoreAt := 0; restoreAt <= len(payloads); restoreAt += size {
			s := state{}
			for at := 0; at < len(payloads); at += size {
				s.append(payloads[at : at+size])
				if at == restoreAt {
					s = throughSnapshot(t, &s)
				}
			}
			if page := s.ledger.page(v.bytes(t, "request")); !bytes.Equal(page, v.bytes(t, "reply")) {
				t.Fatalf("%s: %x", v["name"], page)
			}
		}
	}
}

func TestSnapshotsCarryTheBallastAlone(t *testing.T) {
	ballast := []byte("BALLAST\x00 of any length")
	var s state
	for _, payload := range [][]byte{ballast, []byte("BALLAST"), []byte("discarded"), ballast} {
		s.append(payload)
	}
	if restored := throughSnapshot(t, &s); !bytes.Equal(restored.ballast, bytes.Repeat(ballast, 2)) {
		t.Fatalf("%q", restored.ballast)
	}
}
