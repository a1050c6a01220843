// SPDX-License-Identifier: Apache-2.0

package wire

// Entry is a committed log entry. Data is one that Propose was given, or empty for the library's own.
type Entry struct {
	Index uint64
	Data  []byte
}

func (e Entry) kind() kind { return kind(e.Data[4]) }

// Apply changes the state by committed entries, in log order, and answers those from this node's
// clients. Call it with all available entries, from one goroutine at a time. It keeps no reference to
// them. With --apply-time or delay_apply it blocks before each write, and holds no lock meanwhile.
func (s *Server) Apply(entries []Entry) {
	for ; len(entries) > 0 && s.delay.perWrite() > 0; entries = entries[1:] {
		if next := entries[0]; len(next.Data) > 0 && !next.kind().isRead() {
			s.delay.wait(&s.overslept)
		}
		s.applyNow(entries[:1])
	}
	s.applyNow(entries)
}

func (s *Server) applyNow(entries []Entry) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.state.ledger.activeGroups = uint64(s.activeGroups)
	for _, entry := range entries {
		s.appliedIndex = entry.Index
		if len(entry.Data) == 0 {
			continue
		}
		ticket, body := little.Uint64(entry.Data[8:]), entry.Data[headerSize:]
		status, value := statusOK, entry.Index
		switch entry.kind() {
		case kindAppend:
			s.state.append(body)
		case kindPut:
			s.state.put(body)
		case kindCompareAndSet:
			matched := false
			if value, matched = s.state.compareAndSet(body); !matched {
				status = statusMismatch
			}
		case kindGet, kindGetValue:
			s.answerRead(read{ticket, little.Uint64(body)})
			continue
		}
		if from, isOurs := s.take(ticket); isOurs {
			from.reply(status, value)
		}
	}
}
