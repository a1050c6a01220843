// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/binary"
	"errors"
	"fmt"
)

// The layout of history.bin; see docs/RECORD_FORMAT.md.
const (
	magic      = "RPHIST01"
	headerSize = 32
	entrySize  = 40
)

type kind uint8

const (
	read kind = iota
	write
	swap
	mismatch // Its `written` is the value that it expected.
	finalRead
)

// entry is one operation as the client saw it. Times are in ns from the start of the measurement.
type entry struct {
	call, ret         int64
	observed, written uint64
	node              uint16
	kind              kind
	unknown           bool
}

// history indexes the entries by key, and decodes them on demand to save memory.
type history struct {
	firstKey uint64
	origin   int64
	data     []byte
	byKey    map[uint32][]uint32
}

func parseHistory(file []byte) (*history, error) {
	le := binary.LittleEndian
	if len(file) < headerSize || string(file[:len(magic)]) != magic {
		return nil, errors.New("not a history; use the history.bin of a run with --check linearizable")
	}
	h := &history{
		firstKey: le.Uint64(file[8:]),
		origin:   int64(le.Uint64(file[16:])),
		data:     file[headerSize:],
		byKey:    map[uint32][]uint32{},
	}
	// A missing write would look like a violation.
	if count := le.Uint64(file[24:]); len(h.data)%entrySize != 0 || uint64(h.size()) != count {
		return nil, fmt.Errorf("damaged history: expected %d operations, found %d", count, h.size())
	}
	for i := 0; i < h.size(); i++ {
		raw := h.data[i*entrySize:]
		if e := h.decode(raw); e.kind > finalRead || e.ret < e.call {
			return nil, fmt.Errorf("damaged history: operation %d is invalid", i)
		}
		key := le.Uint32(raw[32:])
		h.byKey[key] = append(h.byKey[key], uint32(i))
	}
	return h, nil
}

func (h *history) size() int { return len(h.data) / entrySize }

func (h *history) decode(raw []byte) entry {
	le := binary.LittleEndian
	return entry{
		call:     int64(le.Uint64(raw)) - h.origin,
		ret:      int64(le.Uint64(raw[8:])) - h.origin,
		observed: le.Uint64(raw[16:]),
		written:  le.Uint64(raw[24:]),
		node:     le.Uint16(raw[36:]),
		kind:     kind(raw[38]),
		unknown:  raw[39] != 0,
	}
}

func (h *history) entries(key uint32) []entry {
	entries := make([]entry, len(h.byKey[key]))
	for i, index := range h.byKey[key] {
		entries[i] = h.decode(h.data[int(index)*entrySize:])
	}
	return entries
}
