// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"errors"
	"sort"
)

const (
	streamTag      = 0x31575052
	identitySize   = 16
	writeNumberEnd = 1 << 62
	streamsKept    = 4
	runsPerPage    = 4096
)

// ledger records which identified writes a replica has applied, and in what order: SPEC.md, section 7.
type ledger struct {
	streamsBegun uint64
	streams      [streamsKept]stream // the newest first; an unused one has id 0
	activeGroups uint64              // above 1, numbers are listed as SPEC.md, section 12 says
}

type stream struct {
	id, chain, writeCount uint64
	firsts, ends          []uint64 // of the runs of numbers
	compactSize           int      // of both lists after the last compaction
}

func identityOf(payload []byte) (stream, number uint64, ok bool) {
	if len(payload) < identitySize {
		return 0, 0, false
	}
	stream, number = little.Uint64(payload), little.Uint64(payload[8:])
	return stream, number, stream>>32 == streamTag && number < writeNumberEnd
}

// record ignores a payload without an identity. The mix is what the write adds to the checksum.
func (l *ledger) record(payload []byte, mix uint64) {
	id, number, ok := identityOf(payload)
	if !ok {
		return
	}
	if active := l.activeGroups; active > 1 {
		number = number%active*(writeNumberEnd/active) + number/active
	}
	s := l.find(id)
	if s == nil {
		l.streamsBegun++
		copy(l.streams[1:], l.streams[:])
		l.streams[0] = stream{id: id}
		s = &l.streams[0]
	}
	product := (s.chain ^ mix) * multiplier
	s.chain = product ^ product>>32
	s.writeCount++
	if last := len(s.ends) - 1; last >= 0 && s.ends[last] == number {
		s.ends[last]++
		return
	}
	s.firsts, s.ends = append(s.firsts, number), append(s.ends, number+1)
	if len(s.ends) > 2*s.compactSize+64 {
		s.compact()
	}
}

func (l *ledger) find(id uint64) *stream {
	for i := range l.streams {
		if l.streams[i].id == id {
			return &l.streams[i]
		}
	}
	return nil
}

// page is the reply to the body of a request of kind applied_writes.
func (l *ledger) page(request []byte) []byte {
	s := l.find(little.Uint64(request))
	if s == nil {
		s = &stream{}
	}
	return s.appendTo(little.AppendUint64(nil, l.streamsBegun), little.Uint64(request[8:]), runsPerPage)
}

func (l *ledger) save(out []byte) []byte {
	out = little.AppendUint64(out, l.streamsBegun)
	for i := range l.streams {
		if s := &l.streams[i]; s.id != 0 {
			out = s.appendTo(little.AppendUint64(out, s.id), 0, s.writeCount)
		}
	}
	return out
}

func restoreLedger(saved []byte) (ledger, error) {
	isValid := true
	next := func() (word uint64) {
		if isValid = isValid && len(saved) >= 8; isValid {
			word, saved = little.Uint64(saved), saved[8:]
		}
		return word
	}
	l := ledger{streamsBegun: next()}
	for i := uint64(0); i < l.streamsBegun && i < streamsKept; i++ {
		s := stream{id: next(), chain: next(), writeCount: next()}
		for runs := next(); runs > 0 && isValid; runs-- {
			first, end := next(), next()
			isValid = isValid && first < end
			s.firsts, s.ends = append(s.firsts, first), append(s.ends, end)
		}
		l.streams[i] = s
	}
	if !isValid || len(saved) > 0 {
		return ledger{}, errors.New("the snapshot's list of applied writes is damaged")
	}
	return l, nil
}

// compact sorts both lists, and removes the values that they have in common.
func (s *stream) compact() {
	if len(s.ends) == s.compactSize {
		return
	}
	sort.Slice(s.firsts, func(a, b int) bool { return s.firsts[a] < s.firsts[b] })
	sort.Slice(s.ends, func(a, b int) bool { return s.ends[a] < s.ends[b] })
	rest, firsts, ends := s.firsts, s.firsts[:0], s.ends[:0]
	for _, end := range s.ends {
		for len(rest) > 0 && rest[0] < end {
			firsts, rest = append(firsts, rest[0]), rest[1:]
		}
		if len(rest) > 0 && rest[0] == end {
			rest = rest[1:]
		} else {
			ends = append(ends, end)
		}
	}
	s.firsts, s.ends, s.compactSize = firsts, ends, len(ends)
}

func (s *stream) appendTo(out []byte, from, limit uint64) []byte {
	s.compact()
	runCount := uint64(len(s.ends))
	for _, word := range [...]uint64{s.chain, s.writeCount, runCount} {
		out = little.AppendUint64(out, word)
	}
	for i := from; i < runCount && i-from < limit; i++ {
		out = little.AppendUint64(little.AppendUint64(out, s.firsts[i]), s.ends[i])
	}
	return out
}
