// SPDX-License-Identifier: Apache-2.0
//! The codec of wire/SPEC.md.

use bytes::{Buf, BufMut, Bytes, BytesMut};

use crate::{NodeId, Operation, Role, Status};

const HEADER_BYTES: usize = 16;
const KEY_BYTES: usize = 8;
const BODY_MAX: usize = KEY_BYTES + (16 << 20);
const MAGIC: u64 = 0x4552_4957_5446_4152;

const HELLO: u8 = 1;
const APPEND: u8 = 2;
const COMPARE_AND_SET: u8 = 3;
const GET: u8 = 4;
const STATUS: u8 = 5;
const TRANSFER_LEADER: u8 = 6;
const APPLIED_WRITES: u8 = 7;
const MEMBERS: u8 = 8;
const CHANGE_MEMBERS: u8 = 9;
const PUT: u8 = 10;
const GET_VALUE: u8 = 11;
const DELAY_APPLY: u8 = 12;
const IS_REPLY: u8 = 0x80;

/// What a reply repeats of its request.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Tag {
    kind: u8,
    id: u64,
}

#[derive(Debug)]
pub enum Request {
    /// The versions that the client speaks, the lowest and the highest.
    Hello(u16, u16),
    Write(Operation),
    Get(u64),
    Status,
    TransferLeader(i32),
    /// The stream, and the first run that is wanted.
    AppliedWrites(u64, u64),
    Members,
    /// The action, and then its ids.
    ChangeMembers(Vec<u64>),
    GetValue(u64),
    /// In nanoseconds.
    DelayApply(u64),
}

/// Takes the next request off `input`: nothing if it is not whole yet, or why it is
/// malformed. Only the first one may be, and must be, a hello.
pub fn decode(
    input: &mut BytesMut,
    is_first: bool,
) -> Result<Option<(Tag, Request)>, &'static str> {
    if input.len() < HEADER_BYTES {
        return Ok(None);
    }
    let mut header = &input[..HEADER_BYTES];
    let length = header.get_u32_le() as usize;
    let (kind, status, reserved) = (header.get_u8(), header.get_u8(), header.get_u16_le());
    let tag = Tag { kind, id: header.get_u64_le() };
    check(length, kind, status, reserved)?;
    match (is_first, kind) {
        (true, HELLO) | (false, APPEND..) => {}
        (true, _) => return Err("the first frame is not hello"),
        (false, _) => return Err("a second hello"),
    }
    if input.len() < HEADER_BYTES + length {
        input.reserve(HEADER_BYTES + length - input.len());
        return Ok(None);
    }
    input.advance(HEADER_BYTES);
    let body = input.split_to(length).freeze();
    Ok(Some((tag, parse(kind, body)?)))
}

fn check(length: usize, kind: u8, status: u8, reserved: u16) -> Result<(), &'static str> {
    if length > BODY_MAX {
        return Err("body length above the maximum");
    }
    if kind & IS_REPLY != 0 {
        return Err("a reply from a client");
    }
    if status != 0 {
        return Err("a request with a status");
    }
    if reserved != 0 {
        return Err("reserved field is not 0");
    }
    let fits = match kind {
        HELLO => length == 12,
        APPEND => length > 0,
        COMPARE_AND_SET => length == 24,
        PUT => length > KEY_BYTES,
        GET | GET_VALUE | DELAY_APPLY => length == 8,
        STATUS | MEMBERS => length == 0,
        CHANGE_MEMBERS => (16..=520).contains(&length) && length.is_multiple_of(8),
        TRANSFER_LEADER => length == 4,
        APPLIED_WRITES => length == 16,
        _ => return Err("unknown kind"),
    };
    if fits {
        Ok(())
    } else {
        Err("body length does not fit the kind")
    }
}

/// REQUIRES: `body` has the length that `check` asks of this kind.
fn parse(kind: u8, mut body: Bytes) -> Result<Request, &'static str> {
    Ok(match kind {
        HELLO if body.get_u64_le() != MAGIC => return Err("hello with a wrong magic"),
        HELLO => Request::Hello(body.get_u16_le(), body.get_u16_le()),
        APPEND => Request::Write(Operation::Append { payload: body }),
        COMPARE_AND_SET => Request::Write(Operation::CompareAndSet {
            key: body.get_u64_le(),
            expected: body.get_u64_le(),
            desired: body.get_u64_le(),
        }),
        PUT => Request::Write(Operation::Put { key: body.get_u64_le(), value: body }),
        GET => Request::Get(body.get_u64_le()),
        GET_VALUE => Request::GetValue(body.get_u64_le()),
        DELAY_APPLY => Request::DelayApply(body.get_u64_le()),
        TRANSFER_LEADER => Request::TransferLeader(body.get_i32_le()),
        APPLIED_WRITES => Request::AppliedWrites(body.get_u64_le(), body.get_u64_le()),
        MEMBERS => Request::Members,
        CHANGE_MEMBERS => {
            Request::ChangeMembers((0..body.len() / 8).map(|_| body.get_u64_le()).collect())
        }
        _ => Request::Status,
    })
}

pub enum Reply<'a> {
    Hello {
        version: u16,
        node: NodeId,
        run_token: u64,
    },
    /// A log index, the value that a key has now, or a count of delayed writes.
    Number(u64),
    /// From the store.
    Value(&'a [u8]),
    /// The value that a key has instead of the expected one.
    Mismatch(u64),
    Status(&'a Status),
    /// A page of the ledger, or the members.
    Words(&'a [u64]),
    Done,
    /// With the node that leads, if one is known.
    NotLeader(Option<NodeId>),
    Busy,
    Error(&'a str),
}

impl Reply<'_> {
    pub fn encode(&self, tag: Tag, output: &mut BytesMut) {
        let start = output.len();
        output.put_bytes(0, 4);
        output.put_u8(tag.kind | IS_REPLY);
        output.put_u8(match self {
            Reply::Mismatch(_) => 1,
            Reply::NotLeader(_) => 2,
            Reply::Busy => 3,
            Reply::Error(_) => 4,
            _ => 0,
        });
        output.put_u16_le(0);
        output.put_u64_le(tag.id);
        self.encode_body(output);
        let length = (output.len() - start - HEADER_BYTES) as u32;
        output[start..start + 4].copy_from_slice(&length.to_le_bytes());
    }

    fn encode_body(&self, output: &mut BytesMut) {
        match self {
            Reply::Hello { version, node, run_token } => {
                output.put_u16_le(*version);
                output.put_u16_le(0);
                output.put_i32_le(*node as i32);
                output.put_u64_le(*run_token);
                output.put_u32_le(BODY_MAX as u32);
            }
            Reply::Number(value) | Reply::Mismatch(value) => output.put_u64_le(*value),
            Reply::Value(value) => output.put_slice(value),
            Reply::Status(status) => encode_status(status, output),
            Reply::Words(page) => page.iter().for_each(|word| output.put_u64_le(*word)),
            Reply::NotLeader(hint) => output.put_i32_le(index(*hint)),
            Reply::Error(text) => output.put_slice(&text.as_bytes()[..text.len().min(1024)]),
            Reply::Done | Reply::Busy => {}
        }
    }
}

fn encode_status(status: &Status, output: &mut BytesMut) {
    output.put_i32_le(status.node as i32);
    output.put_u32_le(match status.role {
        Role::Follower => 0,
        Role::Candidate => 1,
        Role::Leader => 2,
        Role::Unavailable => 3,
    });
    output.put_i32_le(index(status.leader));
    output.put_u32_le(0);
    for number in [
        status.term,
        status.commit_index,
        status.applied_index,
        status.operation_count,
        status.checksum,
        status.run_token,
    ] {
        output.put_u64_le(number);
    }
}

fn index(node: Option<NodeId>) -> i32 {
    node.map_or(-1, |node| node as i32)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::vectors::{self, Vector};

    const KINDS: [&str; 6] =
        ["hello", "append", "compare_and_set", "get", "status", "transfer_leader"];

    fn tag(vector: &Vector) -> Tag {
        let kind = KINDS.iter().position(|kind| *kind == vector.text("kind")).unwrap() as u8 + 1;
        Tag { kind, id: vector.number("id") }
    }

    fn expect_request(request: Request, vector: &Vector) {
        match request {
            Request::Hello(lowest, highest) => {
                assert_eq!(u64::from(lowest), vector.number("version_min"));
                assert_eq!(u64::from(highest), vector.number("version_max"));
            }
            Request::Write(Operation::Append { payload }) => {
                assert_eq!(payload, vector.bytes("payload"));
            }
            Request::Write(Operation::CompareAndSet { key, expected, desired }) => {
                assert_eq!(key, vector.number("key"));
                assert_eq!(expected, vector.number("expected"));
                assert_eq!(desired, vector.number("desired"));
            }
            Request::Get(key) => assert_eq!(key, vector.number("key")),
            Request::TransferLeader(node) => assert_eq!(node, vector.number("node") as i32),
            Request::Status => assert_eq!(vector.text("kind"), "status"),
            _ => panic!("frames.txt has version 1 only"),
        }
    }

    fn node(vector: &Vector, field: &str) -> Option<NodeId> {
        Some(vector.number(field)).filter(|node| *node as i32 >= 0)
    }

    fn status(vector: &Vector) -> Status {
        Status {
            node: vector.number("node"),
            role: match vector.text("role") {
                "follower" => Role::Follower,
                "candidate" => Role::Candidate,
                "leader" => Role::Leader,
                _ => Role::Unavailable,
            },
            leader: node(vector, "leader"),
            term: vector.number("term"),
            commit_index: vector.number("commit_index"),
            applied_index: vector.number("applied_index"),
            operation_count: vector.number("operation_count"),
            checksum: vector.number("checksum"),
            run_token: vector.number("run_token"),
        }
    }

    fn encoded(vector: &Vector) -> BytesMut {
        let mut output = BytesMut::new();
        let mut encode = |reply: Reply| reply.encode(tag(vector), &mut output);
        match (vector.text("status"), vector.text("kind")) {
            ("ok", "hello") => encode(Reply::Hello {
                version: vector.number("version") as u16,
                node: vector.number("node"),
                run_token: vector.number("run_token"),
            }),
            ("ok", "append") => encode(Reply::Number(vector.number("log_index"))),
            ("ok", "status") => encode(Reply::Status(&status(vector))),
            ("ok", "transfer_leader") => encode(Reply::Done),
            ("ok", _) => encode(Reply::Number(vector.number("value"))),
            ("mismatch", _) => encode(Reply::Mismatch(vector.number("value"))),
            ("not_leader", _) => encode(Reply::NotLeader(node(vector, "hint"))),
            ("busy", _) => encode(Reply::Busy),
            _ => {
                let text = vector.find("text").map(|_| vector.bytes("text")).unwrap_or_default();
                encode(Reply::Error(std::str::from_utf8(&text).unwrap()));
            }
        }
        output
    }

    #[test]
    fn frames_are_those_of_the_vectors() {
        let vectors = vectors::read("frames.txt");
        assert!(vectors.len() > 40);
        for vector in vectors {
            let hex = vector.bytes("hex");
            if vector.text("type") == "request" {
                let mut input = BytesMut::from(&hex[..]);
                let is_first = vector.text("kind") == "hello";
                let (read, request) = decode(&mut input, is_first).unwrap().unwrap();
                assert!(input.is_empty());
                assert_eq!(read, tag(&vector));
                expect_request(request, &vector);
            } else if vector.find("body_length_max").is_some() {
                // The last field is each server's own.
                let expected = [&hex[..hex.len() - 4], &16_777_224u32.to_le_bytes()].concat();
                assert_eq!(encoded(&vector), expected, "{vector:?}");
            } else {
                assert_eq!(encoded(&vector), hex, "{vector:?}");
            }
        }
    }

    #[test]
    fn what_is_malformed_is_refused_at_the_same_frame() {
        for vector in vectors::read("malformed.txt") {
            if vector.text("receiver") != "server" {
                continue;
            }
            let mut input = BytesMut::from(&vector.bytes("hex")[..]);
            let mut frames = 0;
            let end = loop {
                match decode(&mut input, frames == 0) {
                    Ok(Some(_)) => frames += 1,
                    end => break end,
                }
            };
            assert!(end.is_err(), "{vector:?}");
            assert_eq!(frames, vector.number("frames"), "{vector:?}");
        }
    }

    #[test]
    fn the_kinds_of_version_4_have_their_lengths() {
        for (kind, length) in [(PUT, 8), (PUT, BODY_MAX + 1), (GET_VALUE, 9), (DELAY_APPLY, 0)] {
            assert!(check(length, kind, 0, 0).is_err(), "{kind} {length}");
        }
        assert_eq!(check(8, DELAY_APPLY + 1, 0, 0), Err("unknown kind"));
    }

    #[test]
    fn a_frame_in_pieces_waits_for_its_end() {
        let vectors = vectors::read("frames.txt");
        let hex = vectors.iter().find(|v| v.text("name") == "append-nine").unwrap().bytes("hex");
        let mut input = BytesMut::new();
        for byte in &hex[..hex.len() - 1] {
            input.put_u8(*byte);
            assert!(decode(&mut input, false).unwrap().is_none());
        }
        input.put_u8(hex[hex.len() - 1]);
        assert!(decode(&mut input, false).unwrap().is_some());
    }
}
