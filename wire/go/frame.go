// SPDX-License-Identifier: Apache-2.0

// Package wire is the server's side of the wire protocol (wire/SPEC.md) for Raft libraries in
// Go: give Run a Raft, and it is a system that raftperf measures.
package wire

import (
	"encoding/binary"
	"errors"
	"unicode/utf8"
)

const (
	magic        = 0x4552495754464152
	versionMax   = 5
	headerSize   = 16
	bodyMax      = 16<<20 + keySize
	errorTextMax = 1024
)

type kind uint8

const (
	kindHello kind = iota + 1
	kindAppend
	kindCompareAndSet
	kindGet
	kindStatus
	kindTransferLeader
	kindAppliedWrites
	kindMembers
	kindChangeMembers
	kindPut
	kindGetValue
	kindDelayApply
	kindGroups
	kindStartGroups
	kindSpreadGroups
	kindGroupWrites
)

func (k kind) isRead() bool { return k == kindGet || k == kindGetValue }

type replyStatus uint8

const (
	statusOK replyStatus = iota
	statusMismatch
	statusNotLeader
	statusBusy
	statusError
)

// Role is what a node is at the moment.
type Role uint8

const (
	Follower Role = iota
	Candidate
	Leader
	Unavailable
)

// NoNode stands for a leader that nobody knows.
const NoNode = -1

// NodeStatus is SPEC.md, section 5. Nodes are counted from 0.
type NodeStatus struct {
	Node           int
	Role           Role
	Leader         int
	Term           uint64
	CommitIndex    uint64
	AppliedIndex   uint64
	OperationCount uint64
	Checksum       uint64
	RunToken       uint64
}

var little = binary.LittleEndian

// A request's body points into what was received.
type request struct {
	kind kind
	id   uint64
	body []byte
}

// Of each kind whose size is fixed.
var requestBodySizes = [...]uint32{
	kindHello: 12, kindCompareAndSet: 24, kindGet: 8, kindStatus: 0, kindTransferLeader: 4,
	kindAppliedWrites: 16, kindMembers: 0, kindGetValue: keySize, kindDelayApply: 8,
	kindGroups: 0, kindStartGroups: 8, kindSpreadGroups: 0, kindGroupWrites: 24,
}

func (k kind) takes(length uint32) bool {
	switch k {
	case kindAppend:
		return length > 0
	case kindPut:
		return length > keySize
	case kindChangeMembers:
		return length >= 16 && length <= 520 && length%8 == 0
	default:
		return length == requestBodySizes[k]
	}
}

// parse reads the first frame of input. Its size is 0 if it has not all come yet. An error says
// why the connection must be closed (SPEC.md, section 6).
func parse(input []byte, isFirst bool) (frame request, size int, err error) {
	if len(input) < headerSize {
		return request{}, 0, nil
	}
	length := little.Uint32(input)
	frame = request{kind: kind(input[4]), id: little.Uint64(input[8:])}
	switch {
	case length > bodyMax:
		return frame, 0, errors.New("body length above the maximum")
	case input[6] != 0 || input[7] != 0:
		return frame, 0, errors.New("reserved field is not 0")
	case frame.kind&0x80 != 0:
		return frame, 0, errors.New("a reply from a client")
	case frame.kind < kindHello || frame.kind > kindGroupWrites:
		return frame, 0, errors.New("unknown kind")
	case input[5] != 0:
		return frame, 0, errors.New("a request with a status")
	case !frame.kind.takes(length):
		return frame, 0, errors.New("body length does not fit the kind")
	case isFirst != (frame.kind == kindHello):
		return frame, 0, errors.New("hello is the first frame and comes once")
	}
	size = headerSize + int(length)
	if len(input) < size {
		return request{}, 0, nil
	}
	frame.body = input[headerSize:size:size]
	if isFirst && little.Uint64(frame.body) != magic {
		return frame, 0, errors.New("hello with a wrong magic")
	}
	return frame, size, nil
}

// appendHeader begins a reply whose body has the given length.
func appendHeader(out []byte, kind kind, id uint64, status replyStatus, length int) []byte {
	out = little.AppendUint32(out, uint32(length))
	out = append(out, byte(kind)|0x80, byte(status), 0, 0)
	return little.AppendUint64(out, id)
}

// appendValue is a reply with a log index or a key's value.
func appendValue(out []byte, kind kind, id uint64, status replyStatus, value uint64) []byte {
	return little.AppendUint64(appendHeader(out, kind, id, status, 8), value)
}

func appendNotLeader(out []byte, kind kind, id uint64, hint int) []byte {
	return little.AppendUint32(appendHeader(out, kind, id, statusNotLeader, 4), uint32(int32(hint)))
}

// appendError cuts a long text between two characters.
func appendError(out []byte, kind kind, id uint64, text string) []byte {
	if len(text) > errorTextMax {
		end := errorTextMax
		for !utf8.RuneStart(text[end]) {
			end--
		}
		text = text[:end]
	}
	return append(appendHeader(out, kind, id, statusError, len(text)), text...)
}

func appendHello(out []byte, id uint64, version uint16, node int, runToken uint64, lengthMax uint32) []byte {
	out = appendHeader(out, kindHello, id, statusOK, 20)
	out = little.AppendUint32(out, uint32(version))
	out = little.AppendUint32(out, uint32(int32(node)))
	out = little.AppendUint64(out, runToken)
	return little.AppendUint32(out, lengthMax)
}

func appendNodeStatus(out []byte, id uint64, status NodeStatus) []byte {
	out = appendHeader(out, kindStatus, id, statusOK, 64)
	for _, word := range [...]uint32{
		uint32(int32(status.Node)), uint32(status.Role), uint32(int32(status.Leader)), 0,
	} {
		out = little.AppendUint32(out, word)
	}
	for _, word := range [...]uint64{
		status.Term, status.CommitIndex, status.AppliedIndex, status.OperationCount, status.Checksum,
		status.RunToken,
	} {
		out = little.AppendUint64(out, word)
	}
	return out
}
