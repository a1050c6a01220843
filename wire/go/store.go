// SPDX-License-Identifier: Apache-2.0

package wire

const (
	keySize      = 8
	slotsPerPage = 512
)

// store is the key-value store of SPEC.md, section 10. Values are immutable, and pages are copied on
// write, so a point-in-time view costs one pointer per page.
type store struct {
	slotOf     map[uint64]int
	pages      []*page
	generation uint64 // A page of an earlier generation may be shared with a view.
	mixSum     uint64 // the sum of the stored values' terms in the checksum
	valueBytes int64
}

type page struct {
	generation uint64
	slots      []slot
}

type slot struct {
	key, mix uint64
	value    []byte
}

// mixPut is what a put adds to the checksum: SPEC.md, section 5.
func mixPut(key uint64, value []byte) uint64 {
	var head [keySize + identitySize]byte
	little.PutUint64(head[:], key)
	length := keySize + copy(head[keySize:], value)
	return mix(kindPut, value) + mix(kindGetValue, head[:length])
}

// put takes ownership of the value, and returns its term in the checksum.
func (s *store) put(key uint64, value []byte) uint64 {
	at, isKnown := s.slotOf[key]
	if !isKnown {
		at = s.addSlot(key)
	}
	p := s.pages[at/slotsPerPage]
	if p.generation != s.generation {
		p = &page{s.generation, append(make([]slot, 0, slotsPerPage), p.slots...)}
		s.pages[at/slotsPerPage] = p
	}
	if !isKnown {
		p.slots = append(p.slots, slot{})
	}
	stored, mixed := &p.slots[at%slotsPerPage], mixPut(key, value)
	s.mixSum += mixed - stored.mix
	s.valueBytes += int64(len(value) - len(stored.value))
	*stored = slot{key, mixed, value}
	return mixed
}

func (s *store) addSlot(key uint64) int {
	at := len(s.slotOf)
	if at == 0 {
		s.slotOf = map[uint64]int{}
	}
	if at%slotsPerPage == 0 {
		s.pages = append(s.pages, &page{s.generation, make([]slot, 0, slotsPerPage)})
	}
	s.slotOf[key] = at
	return at
}

// get returns nil for a key that was never written.
func (s *store) get(key uint64) []byte {
	at, isKnown := s.slotOf[key]
	if !isKnown {
		return nil
	}
	return s.pages[at/slotsPerPage].slots[at%slotsPerPage].value
}

// freeze returns the current pages, which later puts do not change.
func (s *store) freeze() []*page {
	s.generation++
	return append([]*page(nil), s.pages...)
}
