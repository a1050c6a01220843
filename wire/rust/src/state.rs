// SPDX-License-Identifier: Apache-2.0
//! The replicated state machine of wire/SPEC.md.

use std::collections::HashMap;

use bytes::Bytes;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::checksum;
use crate::ledger::Ledger;
use crate::store::Store;

const BALLAST_TAG: &[u8] = b"BALLAST\0";

/// A client's entry in the log.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Operation {
    Append {
        payload: Bytes,
    },
    CompareAndSet {
        key: u64,
        expected: u64,
        desired: u64,
    },
    Put {
        key: u64,
        value: Bytes,
    },
    /// It changes nothing, and takes no apply time.
    Read,
}

/// The result of a compare-and-set.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Compared {
    /// What the key has now.
    pub value: u64,
    /// Whether it had what was expected, and so has what was desired.
    pub is_equal: bool,
}

/// What all replicas agree on.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct State {
    values: HashMap<u64, u64>,
    /// Clients' writes applied, mismatches included.
    pub operation_count: u64,
    /// Equal on replicas that applied the same operations.
    pub checksum: u64,
    ledger: Ledger,
    ballast: Vec<Bytes>,
    store: Store,
}

/// A snapshot leaves the store's part out of the checksum, so a value that it loses shows there.
impl Serialize for State {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { values, operation_count, checksum, ledger, ballast, store } = self;
        let rest = checksum.wrapping_sub(store.checksum());
        (values, operation_count, rest, ledger, ballast, store).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for State {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (values, operation_count, rest, ledger, ballast, store) =
            Deserialize::deserialize(deserializer)?;
        let checksum = Store::checksum(&store).wrapping_add(rest);
        Ok(Self { values, operation_count, checksum, ledger, ballast, store })
    }
}

impl State {
    /// Returns something only for a compare-and-set.
    pub fn apply(&mut self, operation: &Operation) -> Option<Compared> {
        match *operation {
            Operation::Append { ref payload } => {
                self.count_identified(payload, checksum::of_append(payload));
                if payload.starts_with(BALLAST_TAG) {
                    // A copy, because the payload may share a far larger buffer.
                    self.ballast.push(Bytes::copy_from_slice(payload));
                }
                None
            }
            Operation::CompareAndSet { key, expected, desired } => {
                let held = self.values.entry(key).or_default();
                let is_equal = *held == expected;
                if is_equal {
                    *held = desired;
                }
                let value = *held;
                self.count(checksum::of_compare_and_set([key, expected, desired, value]));
                Some(Compared { value, is_equal })
            }
            Operation::Put { key, ref value } => {
                let mix = self.store.put(key, value);
                self.count_identified(value, mix);
                None
            }
            Operation::Read => None,
        }
    }

    fn count(&mut self, mix: u64) {
        self.operation_count += 1;
        self.checksum = self.checksum.wrapping_add(mix);
    }

    /// Counts one write, also of a kind that only one server knows, and records it in the ledger if
    /// `identity` begins with one. `mix` is its checksum.
    pub fn count_identified(&mut self, identity: &[u8], mix: u64) {
        self.count(mix);
        self.ledger.record(identity, mix);
    }

    /// The reply to applied_writes: the runs of a stream's numbers, from run number `from`.
    pub fn applied_writes(&mut self, stream: u64, from: u64) -> Vec<u64> {
        self.ledger.page(stream, from)
    }

    /// 0 for a key that was never written.
    pub fn value(&self, key: u64) -> u64 {
        self.values.get(&key).copied().unwrap_or_default()
    }

    /// What the last put of `key` stored; empty if there was none.
    pub fn stored_value(&self, key: u64) -> Bytes {
        self.store.get(key)
    }
}

#[cfg(test)]
mod tests {
    use bytes::BytesMut;

    use super::*;
    use crate::frame::{decode, Reply, Request, Tag};
    use crate::vectors;

    fn request(frame: &[u8]) -> (Tag, Request) {
        decode(&mut BytesMut::from(frame), false).unwrap().unwrap()
    }

    #[test]
    fn the_store_is_that_of_the_vectors_with_and_without_snapshots() {
        let vectors = vectors::read("store.txt");
        assert!(vectors.len() > 10);
        let mut states = [State::default(), State::default()];
        for vector in vectors {
            let name = vector.text("name");
            if vector.find("put").is_some() {
                let (_, Request::Write(put)) = request(&vector.bytes("put")) else { panic!() };
                states.iter_mut().for_each(|state| assert_eq!(state.apply(&put), None));
            }
            states[1] = postcard::from_bytes(&postcard::to_stdvec(&states[1]).unwrap()).unwrap();
            let (tag, Request::GetValue(key)) = request(&vector.bytes("get_value")) else {
                panic!()
            };
            let expected = vector.bytes("reply");
            for state in &mut states {
                let mut reply = BytesMut::new();
                Reply::Value(&state.stored_value(key)).encode(tag, &mut reply);
                assert!(reply == expected, "{name}");
                assert_eq!(state.operation_count, vector.number("operation_count"), "{name}");
                assert_eq!(state.checksum, vector.number("checksum"), "{name}");
                let chain = state.applied_writes(0x3157_5052_0000_0001, 0)[1];
                assert_eq!(chain, vector.number("chain"), "{name}");
                assert!(state.ballast.is_empty() && state.value(key) == 0, "{name}");
            }
        }
    }

    #[test]
    fn a_value_that_a_snapshot_changed_shows_in_the_checksum() {
        let mut state = State::default();
        state.apply(&Operation::Put { key: 7, value: "value".into() });
        let mut snapshot = postcard::to_stdvec(&state).unwrap();
        *snapshot.last_mut().unwrap() = b'E';
        let restored: State = postcard::from_bytes(&snapshot).unwrap();
        assert_eq!(restored.stored_value(7), "valuE");
        assert_ne!(restored.checksum, state.checksum);
    }

    #[test]
    fn snapshots_carry_the_ballast_alone() {
        let mut state = State::default();
        for payload in ["BALLAST\0 of any length", "BALLAST", "discarded"] {
            state.apply(&Operation::Append { payload: payload.into() });
        }
        let restored: State = postcard::from_bytes(&postcard::to_stdvec(&state).unwrap()).unwrap();
        assert_eq!(restored.ballast, ["BALLAST\0 of any length"]);
    }

    #[test]
    fn a_mismatch_is_counted_and_changes_no_value() {
        let mut state = State::default();
        let mut swap = |expected, desired| {
            state.apply(&Operation::CompareAndSet { key: 7, expected, desired })
        };
        assert_eq!(swap(0, 5), Some(Compared { value: 5, is_equal: true }));
        assert_eq!(swap(0, 6), Some(Compared { value: 5, is_equal: false }));
        assert_eq!(state.apply(&Operation::Append { payload: "x".into() }), None);
        assert_eq!(state.apply(&Operation::Read), None);
        assert_eq!((state.value(7), state.value(8), state.operation_count), (5, 0, 3));
        let sum = checksum::of_compare_and_set([7, 0, 5, 5])
            .wrapping_add(checksum::of_compare_and_set([7, 0, 6, 5]))
            .wrapping_add(checksum::of_append(b"x"));
        assert_eq!(state.checksum, sum);
    }
}
