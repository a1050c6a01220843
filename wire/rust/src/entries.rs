// SPDX-License-Identifier: Apache-2.0
//! The part of a log that is kept in memory.

use std::collections::{vec_deque, VecDeque};
use std::ops::Range;

/// Entries by position. Freeing a snapshot's worth at once would stall the node, so purged ones are
/// only hidden, and each new entry frees one of them.
pub struct Entries<T> {
    all: VecDeque<T>,
    /// How many at the front of `all` are purged.
    hidden: usize,
}

impl<T> Entries<T> {
    pub fn count(&self) -> usize {
        self.all.len() - self.hidden
    }

    pub fn get(&self, position: usize) -> Option<&T> {
        self.all.get(self.hidden + position)
    }

    pub fn last(&self) -> Option<&T> {
        self.get(self.count().checked_sub(1)?)
    }

    pub fn range(&self, positions: Range<usize>) -> vec_deque::Iter<'_, T> {
        self.all.range(self.hidden + positions.start..self.hidden + positions.end)
    }

    pub fn append(&mut self, entries: impl IntoIterator<Item = T>) {
        for entry in entries {
            if self.hidden > 0 {
                self.hidden -= 1;
                self.all.pop_front();
            }
            self.all.push_back(entry);
        }
    }

    /// Keeps the first `count`.
    pub fn truncate(&mut self, count: usize) {
        self.all.truncate(self.hidden + count);
    }

    /// Removes the first `count`.
    pub fn purge(&mut self, count: usize) {
        assert!(count <= self.count());
        self.hidden += count;
    }
}

impl<T> FromIterator<T> for Entries<T> {
    fn from_iter<I: IntoIterator<Item = T>>(entries: I) -> Self {
        Self { all: entries.into_iter().collect(), hidden: 0 }
    }
}

#[cfg(test)]
mod tests {
    use super::Entries;

    #[test]
    fn purged_entries_are_gone_at_once_and_freed_by_later_ones() {
        let mut entries: Entries<u32> = (0..10).collect();
        entries.purge(8);
        entries.append(10..13);
        assert!(entries.range(0..entries.count()).copied().eq(8..13));
        assert_eq!(entries.all.len(), 10);
        entries.truncate(1);
        assert_eq!((entries.last(), entries.get(1)), (Some(&8), None));
        entries.purge(1);
        assert_eq!(entries.last(), None);
    }
}
