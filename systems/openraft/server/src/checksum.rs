// SPDX-License-Identifier: Apache-2.0
//! What an operation adds to a replica's checksum: section 5 of wire/SPEC.md.

use crate::types::{Applied, Command};

const APPEND: u64 = 2;
const COMPARE_AND_SET: u64 = 3;
const SET: u64 = 0x100; // Not an operation of the wire protocol.

pub fn mix(command: &Command, applied: &Applied) -> u64 {
    match command {
        Command::Append { payload } => hash(APPEND, payload),
        Command::CompareAndSet { key, expected, desired } => {
            let value = applied.compared.map_or(0, |compared| compared.value);
            let mut bytes = [0; 32];
            for (i, word) in [*key, *expected, *desired, value].iter().enumerate() {
                bytes[8 * i..8 * i + 8].copy_from_slice(&word.to_le_bytes());
            }
            hash(COMPARE_AND_SET, &bytes)
        }
        Command::Set { key, value } => hash(hash(SET, key.as_bytes()), value.as_bytes()),
        Command::Group(_) => unreachable!("a group is applied command by command"),
    }
}

fn hash(kind: u64, bytes: &[u8]) -> u64 {
    let mut x = 0xcbf2_9ce4_8422_2325 ^ kind;
    let mut mix_in = |word: u64| {
        x = (x ^ word).wrapping_mul(0x9E37_79B9_7F4A_7C15);
        x ^= x >> 32;
    };
    let words = bytes.chunks_exact(8);
    let rest = words.remainder();
    for word in words {
        mix_in(u64::from_le_bytes(word.try_into().expect("8 bytes")));
    }
    if !rest.is_empty() {
        let mut last = [0; 8];
        last[..rest.len()].copy_from_slice(rest);
        mix_in(u64::from_le_bytes(last));
    }
    mix_in(bytes.len() as u64);
    x
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::Compared;
    use crate::vectors::{self, Vector};

    fn command(vector: &Vector) -> Command {
        match vector.text("kind") {
            "append" => Command::Append { payload: vector.bytes("payload").into() },
            _ => Command::CompareAndSet {
                key: vector.number("key"),
                expected: vector.number("expected"),
                desired: vector.number("desired"),
            },
        }
    }

    #[test]
    fn is_that_of_the_vectors() {
        let vectors = vectors::read("checksum.txt");
        assert!(vectors.len() > 10);
        for vector in vectors {
            let value = vector.find("value_after").map(|_| vector.number("value_after"));
            let compared = value.map(|value| Compared { value, is_equal: true });
            let applied = Applied { compared, ..Applied::default() };
            assert_eq!(mix(&command(&vector), &applied), vector.number("mix"), "{vector:?}");
        }
    }

    #[test]
    fn of_a_set_depends_on_key_and_value() {
        let set = |key: &str, value: &str| {
            mix(&Command::Set { key: key.into(), value: value.into() }, &Applied::default())
        };
        assert_ne!(set("a", "bc"), set("ab", "c"));
        assert_ne!(set("a", "b"), set("b", "a"));
        assert_eq!(set("a", "b"), set("a", "b"));
    }
}
