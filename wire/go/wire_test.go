// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"bytes"
	"encoding/hex"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// vector is one of wire/vectors, whose README.md has the format.
type vector map[string]string

func readVectors(t *testing.T, name string) (vectors []vector) {
	text, err := os.ReadFile("../vectors/" + name)
	if err != nil {
		t.Fatal(err)
	}
	text = regexp.MustCompile(`(?m)^#.*\n`).ReplaceAll(text, nil)
	for _, block := range strings.Split(strings.TrimSpace(string(text)), "\n\n") {
		v := vector{}
		for _, line := range strings.Split(strings.TrimSpace(block), "\n") {
			field, value, _ := strings.Cut(line, " ")
			v[field] = value
		}
		vectors = append(vectors, v)
	}
	return vectors
}

func (v vector) bytes(t *testing.T, field string) (out []byte) {
	for _, word := range strings.Fields(v[field]) {
		digits, times, isRepeated := strings.Cut(word, "*")
		bytes, err := hex.DecodeString(digits)
		if err != nil {
			t.Fatal(err)
		}
		if isRepeated {
			count, err := strconv.Atoi(times)
			if err != nil {
				t.Fatal(err)
			}
			bytes = append(bytes, strings.Repeat(string(bytes[:1]), count-1)...)
		}
		out = append(out, bytes...)
	}
	return out
}

// number reads one of 64 bits, and a node's, which may be negative.
func (v vector) number(t *testing.T, field string) uint64 {
	if value, err := strconv.ParseInt(v[field], 0, 64); err == nil {
		return uint64(value)
	}
	value, err := strconv.ParseUint(v[field], 0, 64)
	if err != nil {
		t.Fatal(field, err)
	}
	return value
}

func (v vector) place(t *testing.T, field string, names string) int {
	for i, name := range strings.Fields(names) {
		if name == v[field] {
			return i
		}
	}
	t.Fatalf("%s: %q", field, v[field])
	return 0
}

func (v vector) kind(t *testing.T) kind {
	return kind(1 + v.place(t, "kind", "hello append compare_and_set get status transfer_leader"))
}

// requestBody puts the fields together as SPEC.md has them.
func (v vector) requestBody(t *testing.T) []byte {
	body := v.bytes(t, "payload")
	for _, field := range []string{"magic", "key", "expected", "desired"} {
		if _, ok := v[field]; ok {
			body = little.AppendUint64(body, v.number(t, field))
		}
	}
	if _, ok := v["version_min"]; ok {
		body = little.AppendUint16(body, uint16(v.number(t, "version_min")))
		body = little.AppendUint16(body, uint16(v.number(t, "version_max")))
	}
	if _, ok := v["node"]; ok {
		body = little.AppendUint32(body, uint32(v.number(t, "node")))
	}
	return body
}

func (v vector) reply(t *testing.T) []byte {
	kind, id := v.kind(t), v.number(t, "id")
	status := replyStatus(v.place(t, "status", "ok mismatch not_leader busy error"))
	switch {
	case status == statusNotLeader:
		return appendNotLeader(nil, kind, id, int(int64(v.number(t, "hint"))))
	case status == statusError:
		return appendError(nil, kind, id, string(v.bytes(t, "text")))
	case status == statusBusy, kind == kindTransferLeader:
		return appendHeader(nil, kind, id, status, 0)
	case kind == kindHello:
		return appendHello(nil, id, uint16(v.number(t, "version")), int(int64(v.number(t, "node"))), v.number(t, "run_token"),
			uint32(v.number(t, "body_length_max")))
	case kind == kindStatus:
		return appendNodeStatus(nil, id, NodeStatus{
			Node:   int(int64(v.number(t, "node"))),
			Role:   Role(v.place(t, "role", "follower candidate leader unavailable")),
			Leader: int(int64(v.number(t, "leader"))),
			Term:   v.number(t, "term"), CommitIndex: v.number(t, "commit_index"),
			AppliedIndex: v.number(t, "applied_index"), OperationCount: v.number(t, "operation_count"),
			Checksum: v.number(t, "checksum"), RunToken: v.number(t, "run_token"),
		})
	case kind == kindAppend:
		return appendValue(nil, kind, id, status, v.number(t, "log_index"))
	default:
		return appendValue(nil, kind, id, status, v.number(t, "value"))
	}
}

func TestFrames(t *testing.T) {
	for _, v := range readVectors(t, "frames.txt") {
		whole := v.bytes(t, "hex")
		if v["type"] == "reply" {
			if reply := v.reply(t); !bytes.Equal(reply, whole) {
				t.Errorf("%s: %x", v["name"], reply)
			}
			continue
		}
		isFirst := v["kind"] == "hello"
		frame, size, err := parse(whole, isFirst)
		if err != nil || size != len(whole) || frame.kind != v.kind(t) || frame.id != v.number(t, "id") ||
			!bytes.Equal(frame.body, v.requestBody(t)) {
			t.Errorf("%s: %v, %d bytes, error %v", v["name"], frame, size, err)
		}
		for _, length := range []int{0, headerSize - 1, len(whole) - 1} {
			if _, size, err := parse(whole[:length], isFirst); size != 0 || err != nil {
				t.Errorf("%s: the first %d bytes: size %d, error %v", v["name"], length, size, err)
			}
		}
	}
}

func TestMalformed(t *testing.T) {
	for _, v := range readVectors(t, "malformed.txt") {
		if v["receiver"] == "client" {
			continue
		}
		input, frames := v.bytes(t, "hex"), uint64(0)
		for {
			_, size, err := parse(input, frames == 0)
			if err != nil {
				break
			}
			if size == 0 {
				t.Fatalf("%s: is taken", v["name"])
			}
			input = input[size:]
			frames++
		}
		if frames != v.number(t, "frames") {
			t.Errorf("%s: refused after %d frames", v["name"], frames)
		}
	}
}

func TestChecksum(t *testing.T) {
	for _, v := range readVectors(t, "checksum.txt") {
		s := state{values: map[uint64]uint64{}}
		if v["kind"] == "append" {
			s.append(v.bytes(t, "payload"))
		} else {
			key, expected, after := v.number(t, "key"), v.number(t, "expected"), v.number(t, "value_after")
			s.values[key] = expected
			if after != v.number(t, "desired") {
				s.values[key] = after // it does not match
			}
			value, matched := s.compareAndSet(v.requestBody(t))
			if value != after || matched != (after == v.number(t, "desired")) {
				t.Errorf("%s: the value is %d", v["name"], value)
			}
		}
		if s.checksum != v.number(t, "mix") || s.operationCount != 1 {
			t.Errorf("%s: %#x", v["name"], s.checksum)
		}
	}
}
