// SPDX-License-Identifier: Apache-2.0
//! Which identified writes a replica has applied, and in what order: section 7 of wire/SPEC.md.

use bytes::Buf;
use serde::{Deserialize, Serialize};

const STREAM_TAG: u64 = 0x3157_5052;
const IDENTITY_BYTES: usize = 16;
const WRITE_NUMBER_END: u64 = 1 << 62;
const STREAMS_KEPT: usize = 4;
const RUNS_PER_PAGE: usize = 4096;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Ledger {
    streams_begun: u64,
    /// The newest first.
    streams: Vec<Stream>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Stream {
    id: u64,
    chain: u64,
    write_count: u64,
    /// The bounds of the runs of numbers.
    firsts: Vec<u64>,
    ends: Vec<u64>,
    /// The length of both lists after the last compaction.
    compact_len: usize,
}

impl Ledger {
    /// Ignores a payload without an identity. `mix` is what the append adds to the checksum.
    pub fn record(&mut self, mut payload: &[u8], mix: u64) {
        if payload.len() < IDENTITY_BYTES {
            return;
        }
        let (id, number) = (payload.get_u64_le(), payload.get_u64_le());
        if id >> 32 != STREAM_TAG || number >= WRITE_NUMBER_END {
            return;
        }
        let index = self.streams.iter().position(|stream| stream.id == id).unwrap_or_else(|| {
            self.streams_begun += 1;
            self.streams.insert(0, Stream { id, ..Stream::default() });
            self.streams.truncate(STREAMS_KEPT);
            0
        });
        self.streams[index].add(number, mix);
    }

    /// The reply to applied_writes.
    pub fn page(&mut self, id: u64, from: u64) -> Vec<u64> {
        let Some(stream) = self.streams.iter_mut().find(|stream| stream.id == id) else {
            return vec![self.streams_begun, 0, 0, 0];
        };
        stream.compact();
        let runs = stream.firsts.iter().zip(&stream.ends).map(|(first, end)| [*first, *end]);
        let header = [self.streams_begun, stream.chain, stream.write_count, runs.len() as u64];
        header.into_iter().chain(runs.skip(from as usize).take(RUNS_PER_PAGE).flatten()).collect()
    }
}

impl Stream {
    fn add(&mut self, number: u64, mix: u64) {
        let product = (self.chain ^ mix).wrapping_mul(0x9E37_79B9_7F4A_7C15);
        self.chain = product ^ (product >> 32);
        self.write_count += 1;
        if let Some(end) = self.ends.last_mut().filter(|end| **end == number) {
            *end += 1;
            return;
        }
        self.firsts.push(number);
        self.ends.push(number + 1);
        if self.ends.len() > 2 * self.compact_len + 64 {
            self.compact();
        }
    }

    /// Sorts both lists, and removes the values that they have in common.
    fn compact(&mut self) {
        if self.ends.len() == self.compact_len {
            return;
        }
        self.firsts.sort_unstable();
        self.ends.sort_unstable();
        let mut rest = self.firsts.split_off(0).into_iter().peekable();
        self.ends.retain(|end| {
            while let Some(first) = rest.next_if(|first| first < end) {
                self.firsts.push(first);
            }
            rest.next_if_eq(end).is_none()
        });
        self.compact_len = self.ends.len();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{vectors, Operation, State};

    #[test]
    fn pages_are_those_of_the_vectors_wherever_a_snapshot_is_restored() {
        for vector in vectors::read("ledger.txt") {
            let (bytes, request) = (vector.bytes("payloads"), vector.bytes("request"));
            let payloads = bytes.chunks(vector.number("payload_size") as usize);
            for restore_at in 0..=payloads.len() {
                let mut state = State::default();
                for (at, payload) in payloads.clone().enumerate() {
                    state.apply(&Operation::Append { payload: payload.to_vec().into() });
                    if at == restore_at {
                        let snapshot = postcard::to_stdvec(&state).unwrap();
                        state = postcard::from_bytes(&snapshot).unwrap();
                    }
                }
                let mut request = &request[..];
                let page = state.applied_writes(request.get_u64_le(), request.get_u64_le());
                let reply: Vec<u8> = page.into_iter().flat_map(u64::to_le_bytes).collect();
                assert_eq!(reply, vector.bytes("reply"), "{}", vector.text("name"));
            }
        }
    }

    #[test]
    fn a_snapshot_that_ends_early_is_refused() {
        let mut state = State::default();
        for stream in 0..200 {
            let payload = [(STREAM_TAG << 32 | stream).to_le_bytes(), [0; 8]].concat();
            state.apply(&Operation::Append { payload: payload.into() });
        }
        let whole = postcard::to_stdvec(&state).unwrap();
        assert_eq!(postcard::from_bytes::<State>(&whole).unwrap(), state);
        for end in 0..whole.len() {
            assert!(postcard::from_bytes::<State>(&whole[..end]).is_err(), "{end}");
        }
    }
}
