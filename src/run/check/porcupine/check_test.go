// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/binary"
	"math/rand"
	"testing"
	"time"
)

func encode(keys ...[]entry) []byte {
	le := binary.LittleEndian
	file := append([]byte(magic), make([]byte, headerSize-len(magic))...)
	for key, entries := range keys {
		for _, e := range entries {
			for _, word := range []uint64{uint64(e.call), uint64(e.ret), e.observed, e.written} {
				file = le.AppendUint64(file, word)
			}
			file = append(le.AppendUint32(file, uint32(key)), 0, 0, byte(e.kind), 0)
			if e.unknown {
				file[len(file)-1] = 1
			}
		}
	}
	le.PutUint64(file[24:], uint64((len(file)-headerSize)/entrySize))
	return file
}

func verdict(t *testing.T, timeout time.Duration, keys ...[]entry) report {
	t.Helper()
	return verdictBy(t, linearizable, timeout, keys...)
}

func verdictBy(t *testing.T, name string, timeout time.Duration, keys ...[]entry) report {
	t.Helper()
	h, err := parseHistory(encode(keys...))
	if err != nil {
		t.Fatal(err)
	}
	return judge(h, name, timeout, "")
}

func get(value uint64) entry    { return entry{kind: read, observed: value} }
func final(value uint64) entry  { return entry{kind: finalRead, observed: value} }
func put(value uint64) entry    { return entry{kind: write, written: value} }
func cas(from, to uint64) entry { return entry{kind: swap, observed: from, written: to} }
func maybe(e entry) entry       { e.unknown = true; return e }

func refused(expected, found uint64) entry {
	return entry{kind: mismatch, observed: found, written: expected}
}

func inSequence(entries []entry) []entry {
	for i := range entries {
		entries[i].call, entries[i].ret = int64(2*i), int64(2*i+1)
	}
	return entries
}

func TestSequentialHistories(t *testing.T) {
	for name, c := range map[string]struct {
		entries []entry
		witness int // 0: linearizable
	}{
		"correct":                 {[]entry{get(0), put(1), cas(1, 2), get(2)}, 0},
		"unknown, never applied":  {[]entry{put(1), maybe(put(2)), maybe(cas(1, 3)), get(1)}, 0},
		"unknown, applied late":   {[]entry{maybe(put(1)), put(2), get(2), get(1)}, 0},
		"unknown, applied twice":  {[]entry{maybe(put(1)), get(1), put(2), get(1)}, 4},
		"lost write":              {[]entry{get(0), put(1), maybe(put(2)), get(0)}, 2},
		"stale read":              {[]entry{put(1), put(2), get(2), put(3), get(2), get(3)}, 3},
		"two winners":             {[]entry{cas(0, 1), cas(0, 2)}, 2},
		"stale mismatch":          {[]entry{cas(0, 1), refused(7, 0)}, 2},
		"mismatch":                {[]entry{cas(0, 1), refused(0, 1), final(1)}, 0},
		"refused match":           {[]entry{cas(0, 1), refused(1, 1), final(1)}, 2},
		"value that nobody wrote": {[]entry{put(1), get(9)}, 1},
	} {
		r := verdict(t, time.Hour, inSequence(c.entries))
		if len(r.Witness) != c.witness || (r.Status == "ok") != (c.witness == 0) {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

func TestLinearizableWritesAllowOnlyStaleReads(t *testing.T) {
	for name, c := range map[string]struct {
		entries       []entry
		status, reads string
	}{
		"correct":                 {[]entry{put(1), get(1), final(1)}, "ok", "ok"},
		"stale read":              {[]entry{put(1), put(2), get(1), get(0), final(2)}, "ok", "violated"},
		"unknown write":           {[]entry{put(1), maybe(put(2)), get(2), get(1), final(2)}, "ok", "violated"},
		"lost write":              {[]entry{put(1), put(2), get(1), final(1)}, "violated", ""},
		"two winners":             {[]entry{cas(0, 1), cas(0, 2), final(2)}, "violated", ""},
		"read from the future":    {[]entry{get(1), put(1), final(1)}, "violated", ""},
		"value that nobody wrote": {[]entry{put(1), get(9), final(1)}, "violated", ""},
	} {
		r := verdictBy(t, linearizableWrites, time.Hour, inSequence(c.entries))
		if r.Status != c.status || r.Reads != c.reads || (len(r.Witness) == 0) != (c.reads == "ok") {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

func TestAStaleReadDoesNotHideALostWriteOfAnotherKey(t *testing.T) {
	stale, lost := inSequence([]entry{put(1), get(0), final(1)}), inSequence([]entry{put(2), final(0)})
	if r := verdictBy(t, linearizableWrites, time.Hour, stale, lost); r.Status != "violated" || r.Key != 1 {
		t.Fatalf("%+v", r)
	}
}

// concurrent simulates a correct register, with 20 unknown writes in a row as an outage makes.
func concurrent(random *rand.Rand) []entry {
	entries := make([]entry, 100)
	var value uint64
	for i := range entries {
		at := int64(10 * i)
		e := entry{call: at - random.Int63n(20), ret: at + random.Int63n(20), observed: value}
		if e.unknown = i >= 40 && i < 60; e.unknown || i%2 == 0 {
			e.kind, e.written = write, uint64(i+1)
			if !e.unknown || random.Intn(2) == 0 {
				value = e.written
			}
		}
		entries[i] = e
	}
	return entries
}

func TestStaleReadAmongUnknownWrites(t *testing.T) {
	for seed := int64(0); seed < 20; seed++ {
		random := rand.New(rand.NewSource(seed))
		good, bad := concurrent(random), concurrent(random)
		if r := verdict(t, time.Hour, good, bad); r.Status != "ok" || r.Operations != 200 {
			t.Fatalf("seed %d: %+v", seed, r)
		}
		bad[61+2*seed].observed = bad[20].written
		r := verdict(t, time.Hour, good, bad)
		if r.Status != "violated" || r.Key != 1 || len(r.Witness) > 5 {
			t.Fatalf("seed %d: %+v", seed, r)
		}
	}
}

func TestTimeoutIsUndecided(t *testing.T) {
	if r := verdict(t, 0, []entry{{}}); r.Status != "undecided" {
		t.Fatalf("%+v", r)
	}
}

func TestDamagedFilesAreRefused(t *testing.T) {
	file := encode([]entry{{}, {}})
	damaged := [][]byte{encode([]entry{{kind: 9}}), encode([]entry{{call: 1}})}
	for length := range file {
		damaged = append(damaged, file[:length])
	}
	for _, bytes := range damaged {
		if _, err := parseHistory(bytes); err == nil {
			t.Errorf("accepted %x", bytes)
		}
	}
}
