// SPDX-License-Identifier: Apache-2.0
//! What an operation adds to a replica's checksum: section 5 of wire/SPEC.md.

const APPEND: u64 = 2;
const COMPARE_AND_SET: u64 = 3;
const PUT_VALUE: u64 = 10;
const PUT_KEY: u64 = 11;

pub(crate) fn of_append(payload: &[u8]) -> u64 {
    hash(APPEND, payload)
}

/// `words` are the key and the expected, desired and resulting values.
pub(crate) fn of_compare_and_set(words: [u64; 4]) -> u64 {
    hash(COMPARE_AND_SET, words.map(u64::to_le_bytes).as_flattened())
}

pub(crate) fn of_put(key: u64, value: &[u8]) -> u64 {
    let mut head = [0; 24];
    let length = head.len().min(8 + value.len());
    head[..8].copy_from_slice(&key.to_le_bytes());
    head[8..length].copy_from_slice(&value[..length - 8]);
    hash(PUT_VALUE, value).wrapping_add(hash(PUT_KEY, &head[..length]))
}

/// The specification's `h`.
pub fn hash(kind: u64, bytes: &[u8]) -> u64 {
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
    use crate::vectors;

    #[test]
    fn is_that_of_the_vectors() {
        let vectors = vectors::read("checksum.txt");
        assert!(vectors.len() > 10);
        for vector in vectors {
            let mix = match vector.text("kind") {
                "append" => of_append(&vector.bytes("payload")),
                _ => of_compare_and_set(
                    ["key", "expected", "desired", "value_after"].map(|name| vector.number(name)),
                ),
            };
            assert_eq!(mix, vector.number("mix"), "{vector:?}");
        }
    }
}
