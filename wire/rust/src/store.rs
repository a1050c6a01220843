// SPDX-License-Identifier: Apache-2.0
//! The key-value store: section 10 of wire/SPEC.md.

use std::collections::HashMap;

use bytes::Bytes;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::checksum;

/// A shorter value is copied, because it may share a far larger buffer.
const SHARED_BYTES_MIN: usize = 1 << 20;

/// Each key's value and its `mix`. A snapshot holds only the value, and a restore hashes it again.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Store(HashMap<u64, (Bytes, u64)>);

impl Store {
    /// Returns what the put adds to the checksum.
    pub fn put(&mut self, key: u64, value: &Bytes) -> u64 {
        let mix = checksum::of_put(key, value);
        let is_shared = value.len() >= SHARED_BYTES_MIN;
        let kept = if is_shared { value.clone() } else { Bytes::copy_from_slice(value) };
        self.0.insert(key, (kept, mix));
        mix
    }

    pub fn get(&self, key: u64) -> Bytes {
        self.0.get(&key).map(|(value, _)| value.clone()).unwrap_or_default()
    }

    /// The part of the checksum that the stored values account for.
    pub fn checksum(&self) -> u64 {
        self.0.values().fold(0, |sum, (_, mix)| sum.wrapping_add(*mix))
    }
}

impl Serialize for Store {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.0.iter().map(|(key, (value, _))| (key, value)))
    }
}

impl<'de> Deserialize<'de> for Store {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let hashed =
            Vec::<(u64, Bytes)>::deserialize(deserializer)?.into_iter().map(|(key, value)| {
                let mix = checksum::of_put(key, &value);
                (key, (value, mix))
            });
        Ok(Self(hashed.collect()))
    }
}
