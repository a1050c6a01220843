// SPDX-License-Identifier: Apache-2.0
//! The members in the library's terms. It counts them from 1.

use raft::eraftpb::{ConfChangeSingle, ConfChangeType, ConfChangeV2, ConfState};
use raftperf_wire::{node_of, MemberId, Members, NodeId};

pub fn raft_id(member: MemberId) -> u64 {
    member + 1
}

pub fn node_id(raft_id: u64) -> Option<NodeId> {
    raft_id.checked_sub(1).map(node_of)
}

pub fn members_of(state: &ConfState) -> Members {
    let ours = |ids: &[u64]| ids.iter().map(|id| id - 1).collect();
    Members {
        voters: ours(&state.voters),
        outgoing: ours(&state.voters_outgoing),
        learners: ours(&state.learners),
        is_uncommitted: false,
    }
}

/// The library enters and leaves a joint configuration by itself if several members change.
pub fn steps_between(before: &Members, after: &Members) -> ConfChangeV2 {
    let steps = [
        (&after.voters - &before.voters, ConfChangeType::AddNode),
        (&after.learners - &before.learners, ConfChangeType::AddLearnerNode),
        (&before.all() - &after.all(), ConfChangeType::RemoveNode),
    ];
    let changes = steps.into_iter().flat_map(|(ids, change_type)| {
        ids.into_iter().map(move |id| ConfChangeSingle {
            change_type,
            node_id: raft_id(id),
            ..ConfChangeSingle::default()
        })
    });
    ConfChangeV2 { changes: changes.collect(), ..ConfChangeV2::default() }
}
