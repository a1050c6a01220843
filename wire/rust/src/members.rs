// SPDX-License-Identifier: Apache-2.0
//! Lists and changes of the members: section 8 of wire/SPEC.md.

use std::collections::BTreeSet;

use crate::NodeId;

/// A node's index plus 1,000 times its generation.
pub type MemberId = u64;

pub fn node_of(member: MemberId) -> NodeId {
    member % 1000
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Members {
    pub voters: BTreeSet<MemberId>,
    /// The earlier voters, during a joint change.
    pub outgoing: BTreeSet<MemberId>,
    pub learners: BTreeSet<MemberId>,
    pub is_uncommitted: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Change {
    AddLearner(MemberId),
    AddVoter(MemberId),
    Remove(MemberId),
    SetVoters(BTreeSet<MemberId>),
}

impl Change {
    /// From the words of a request. An error is the text of the reply.
    pub(crate) fn read(words: &[u64]) -> Result<Self, String> {
        match *words {
            [1, id] => Ok(Self::AddLearner(id)),
            [2, id] => Ok(Self::AddVoter(id)),
            [3, id] => Ok(Self::Remove(id)),
            [4, ref ids @ ..] => Ok(Self::SetVoters(ids.iter().copied().collect())),
            _ => Err("no such action with this number of ids".into()),
        }
    }
}

impl Members {
    pub fn all(&self) -> BTreeSet<MemberId> {
        &(&self.voters | &self.outgoing) | &self.learners
    }

    /// The id of a node that votes.
    pub fn voter_at(&self, node: NodeId) -> Result<MemberId, String> {
        let found = self.voters.iter().find(|id| node_of(**id) == node);
        found.copied().ok_or_else(|| format!("node {node} is not a voter in this cluster"))
    }

    /// The committed result of a change, in a cluster that has `node_count` addresses.
    pub fn after(&self, change: &Change, node_count: usize) -> Result<Self, String> {
        let (mut voters, mut all) = (self.voters.clone(), self.all());
        match change {
            Change::AddLearner(id) => _ = all.insert(*id),
            Change::AddVoter(id) => _ = voters.insert(*id),
            Change::Remove(id) => _ = (voters.remove(id), all.remove(id)),
            Change::SetVoters(ids) => voters.clone_from(ids),
        }
        let after = Self { learners: &all - &voters, voters, ..Self::default() };
        if (&after.all() - &self.all()).iter().any(|id| node_of(*id) >= node_count as NodeId) {
            return Err("an id names no node".into());
        }
        if after.voters.is_empty() {
            return Err("no voter would remain".into());
        }
        Ok(after)
    }

    pub(crate) fn words(&self) -> Vec<u64> {
        let votes =
            |id| u64::from(self.voters.contains(&id)) + 2 * u64::from(self.outgoing.contains(&id));
        let listed = self.all().into_iter().flat_map(|id| [id, votes(id)]);
        [self.is_uncommitted.into()].into_iter().chain(listed).collect()
    }
}

#[cfg(test)]
mod tests {
    use bytes::BytesMut;

    use super::*;
    use crate::frame::{decode, Request};
    use crate::vectors;

    #[test]
    fn lists_and_changes_are_those_of_the_vectors() {
        for vector in vectors::read("members.txt") {
            let ids =
                |field| vector.text(field).split(' ').filter_map(|id| id.parse().ok()).collect();
            let members = Members {
                voters: ids("voters"),
                outgoing: ids("outgoing"),
                learners: ids("learners"),
                is_uncommitted: vector.number("uncommitted") == 1,
            };
            let body: Vec<u8> = members.words().into_iter().flat_map(u64::to_le_bytes).collect();
            assert_eq!(body, vector.bytes("reply")[16..], "{vector:?}");
            let mut input = BytesMut::from(&vector.bytes("request")[..]);
            let Ok(Some((_, Request::ChangeMembers(words)))) = decode(&mut input, false) else {
                panic!("{vector:?}");
            };
            let after = members.after(&Change::read(&words).unwrap(), 5).unwrap();
            assert_eq!(after.voters, ids("voters_after"), "{vector:?}");
            assert_eq!(after.learners, ids("learners_after"), "{vector:?}");
        }
    }
}
