// SPDX-License-Identifier: Apache-2.0
//! The task that owns the `RawNode`: it steps all waiting events, then handles one `Ready`. As in
//! TiKV, it goes on while the log is synced, and reports that with `on_persist_ready`. It also
//! goes on while a write takes its apply time, and reports that with `advance_apply_to`.

use std::collections::VecDeque;
use std::mem;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use protobuf::Message as _;
use raft::eraftpb::{ConfChangeV2, ConfState, Entry, Message, MessageType};
use raft::{Config, RawNode, SnapshotStatus, StateRole, INVALID_ID};
use raftperf_wire::events::Roles;
use raftperf_wire::peers::Outbox;
use raftperf_wire::{events, fail, Change, Pacer, Refusal, Role, Written};
use tokio::sync::{mpsc, oneshot};
use tokio::time::MissedTickBehavior;

use crate::members::{members_of, node_id, steps_between};
use crate::node::Shared;
use crate::options::Options;
use crate::requests::{Reader, Reads, Writer, Writes};
use crate::storage::{changes_members, is_write, Id, Store};

pub enum Event {
    /// With the entry's data.
    Write(Bytes, Writer),
    Read(Reader),
    Transfer(u64),
    /// Answered as `Raft::change_members` is.
    Change(Change, oneshot::Sender<Result<bool, String>>),
    Message(Box<Message>),
    /// The `Ready` of this number and all before it are stored.
    Stored(u64),
}

/// A `Ready` whose changes, or an earlier one's, are not yet stored.
struct Unstored {
    number: u64,
    /// False if it only waits for earlier ones.
    has_changes: bool,
    messages: Vec<Message>,
}

pub struct Driver {
    raw: RawNode<Store>,
    shared: Shared,
    events: mpsc::UnboundedSender<Event>,
    /// By node; none for this one.
    outboxes: Vec<Option<Arc<Outbox>>>,
    unstored: VecDeque<Unstored>,
    new_writes: Vec<(Bytes, Writer)>,
    writes: Writes,
    reads: Reads,
    /// The term and the leader that the open reads rely on.
    read_leader: Option<(u64, u64)>,
    /// Committed entries. While there are any, the first one waits for `pacer`.
    unapplied: VecDeque<Entry>,
    pacer: Pacer,
    roles: Roles,
    ticks_since_led: usize,
    tick: Duration,
    last_snapshot: u64,
    snapshot_threshold: u64,
    snapshot_trailing: u64,
    steps_down_on_removal: bool,
}

impl Driver {
    pub fn new(
        options: &Options,
        store: Store,
        shared: Shared,
        events: mpsc::UnboundedSender<Event>,
        pacer: Pacer,
    ) -> Result<Self, String> {
        let applied = shared.lock().replica.applied.index;
        let config = Config { applied, ..options.config()? };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let mut outboxes = Vec::new();
        for (node, address) in (0..).zip(&options.common.nodes) {
            let address = options.common.raft_address(address)?;
            let is_peer = node != options.common.node;
            outboxes.push(is_peer.then(|| Outbox::open(address, options.election_timeout)));
        }
        Ok(Self {
            raw: RawNode::new(&config, store, &logger).map_err(|error| error.to_string())?,
            shared,
            events,
            outboxes,
            unstored: VecDeque::new(),
            new_writes: Vec::new(),
            writes: Writes::default(),
            reads: Reads::new(),
            read_leader: None,
            unapplied: VecDeque::new(),
            pacer,
            roles: Roles::default(),
            ticks_since_led: 0,
            tick: options.tick(),
            last_snapshot: applied,
            snapshot_threshold: options.snapshot_threshold,
            snapshot_trailing: options.snapshot_trailing,
            steps_down_on_removal: options.step_down_on_removal,
        })
    }

    pub async fn run(mut self, mut queue: mpsc::UnboundedReceiver<Event>) {
        let mut ticks = tokio::time::interval(self.tick);
        // After a pause, a burst of ticks would start an election before any message is read.
        ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
        let mut events = Vec::new();
        loop {
            tokio::select! {
                           biased;
                           _ = ticks.tick() => self.tick(),
                           () = self.pacer.wait() => {
            let waited = self.unapplied.pop_front();
            self.apply(waited);
            }
                           _ = queue.recv_many(&mut events, usize::MAX) => {
                               events.drain(..).for_each(|event| self.handle(event));
                           }
                       }
            self.propose();
            while self.start_reads() || self.raw.has_ready() {
                self.handle_ready().await;
            }
            self.publish();
        }
    }

    fn leads(&self) -> bool {
        self.raw.raft.state == StateRole::Leader
    }

    fn tick(&mut self) {
        self.raw.tick();
        self.ticks_since_led = if self.leads() { 0 } else { self.ticks_since_led + 1 };
        // The next leader's first commit decides the open writes. Without it they stay unknown.
        if self.ticks_since_led > self.raw.raft.election_timeout() {
            self.writes.abandon();
        }
        // Nothing tells a follower that its leader has dropped a round.
        if !self.leads() {
            self.reads.tick(self.raw.raft.election_timeout());
        }
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::Write(data, writer) => self.new_writes.push((data, writer)),
            Event::Read(reader) => self.reads.add(reader),
            Event::Transfer(to) => self.raw.transfer_leader(to),
            Event::Change(change, client) => _ = client.send(self.propose_change(&change)),
            // It is for an earlier member at this address.
            Event::Message(message) if message.to != self.raw.raft.id => {}
            // An error is a message from a stranger, or one that must not come from the network.
            Event::Message(message) => _ = self.raw.step(*message),
            Event::Stored(number) => self.stored(number),
        }
    }

    /// All new writes in one proposal, so that they share a message to each follower.
    fn propose(&mut self) {
        if self.new_writes.is_empty() {
            return;
        }
        let raft = &self.raw.raft;
        let first = Id { term: raft.term, index: raft.raft_log.last_index() + 1 };
        let hint = node_id(raft.leader_id).filter(|_| !self.leads());
        let entries = self.new_writes.iter_mut();
        let proposal = Message {
            msg_type: MessageType::MsgPropose,
            from: raft.id,
            entries: entries
                .map(|(data, _)| Entry { data: mem::take(data), ..Entry::default() })
                .collect(),
            ..Message::default()
        };
        // A follower would forward it. A leader drops it during a transfer.
        let is_in_log = self.leads() && self.raw.step(proposal).is_ok();
        let writers = self.new_writes.drain(..).map(|(_, writer)| writer);
        if is_in_log {
            self.writes.add(first, writers);
        } else {
            writers.for_each(|writer| writer.end(Written::Refused(Refusal::NotLeader(hint))));
        }
    }

    /// The library ignores a proposal while an earlier change is not applied.
    fn propose_change(&mut self, change: &Change) -> Result<bool, String> {
        let before = members_of(&self.shared.lock().replica.members());
        let after = before.after(change, self.outboxes.len())?;
        if after != before && before.outgoing.is_empty() && self.leads() {
            let steps = steps_between(&before, &after);
            self.raw.propose_conf_change(Vec::new(), steps).map_err(|error| error.to_string())?;
        }
        Ok(after == before)
    }

    fn apply_change(&mut self, entry: &Entry) -> ConfState {
        let change = ConfChangeV2::parse_from_bytes(&entry.data).expect("a change");
        let members = self.raw.apply_conf_change(&change).unwrap_or_else(|error| fail(error));
        events::members(&members);
        if self.steps_down_on_removal && self.leads() && !self.raw.raft.promotable() {
            self.raw.raft.become_follower(self.raw.raft.term, INVALID_ID);
        }
        members
    }

    /// Asks for one `ReadIndex` for all new reads, which a follower forwards. Returns whether it did.
    fn start_reads(&mut self) -> bool {
        // raft-rs forgets its rounds when a leadership ends, and ignores them until the next one
        // has committed an entry.
        let raft = &self.raw.raft;
        let leader = (raft.leader_id != INVALID_ID).then_some((raft.term, raft.leader_id));
        if mem::replace(&mut self.read_leader, leader) != leader || leader.is_none() {
            self.reads.refuse();
        }
        if leader.is_none() || (self.leads() && !self.raw.raft.commit_to_current_term()) {
            return false;
        }
        self.reads.start_round().map(|context| self.raw.read_index(context)).is_some()
    }

    async fn handle_ready(&mut self) {
        let mut ready = self.raw.ready();
        let number = ready.number();
        // Only a leader has these. It sends its entries while it writes them.
        let messages = ready.take_messages();
        let store = self.raw.mut_store();
        if let Some(hard_state) = ready.hs() {
            store.save_vote(hard_state).await;
        }
        let has_snapshot = !ready.snapshot().is_empty();
        if has_snapshot {
            store.install(ready.snapshot()).await;
            self.last_snapshot = ready.snapshot().get_metadata().index;
            self.writes.abandon();
            self.unapplied.clear();
            self.pacer.rest();
        }
        let events = self.events.clone();
        let done = move || _ = events.send(Event::Stored(number));
        let has_changes = ready.must_sync() && store.save(ready.take_entries(), done).await;
        // raft-rs must not hear that a snapshot is applied before it hears that it is stored.
        if has_snapshot {
            store.stored().await;
        }
        let unstored = Unstored { number, has_changes, messages: ready.take_persisted_messages() };
        for read in ready.take_read_states() {
            self.reads.confirmed(&read.request_ctx, read.index);
        }
        let committed = ready.take_committed_entries();
        // Nothing else may step the node between `ready` and this.
        self.raw.advance_append_async(ready);
        messages.into_iter().for_each(|message| self.send(message));
        self.unstored.push_back(unstored);
        self.stored(if has_snapshot { number } else { 0 });
        if let Some(change) = committed.iter().rfind(|entry| changes_members(entry)) {
            self.raw.mut_store().save_commit(change.index).await;
        }
        self.unapplied.extend(committed);
        self.apply(None);
    }

    /// Completes every `Ready` up to `number`, and those behind them that changed nothing.
    fn stored(&mut self, number: u64) {
        while self
            .unstored
            .front()
            .is_some_and(|ready| ready.number <= number || !ready.has_changes)
        {
            let ready = self.unstored.pop_front().expect("there is a front");
            self.raw.on_persist_ready(ready.number);
            ready.messages.into_iter().for_each(|message| self.send(message));
        }
    }

    fn send(&mut self, message: Message) {
        let node = node_id(message.to).and_then(|node| self.outboxes.get(node as usize));
        let Some(Some(outbox)) = node else { return };
        let is_sent = outbox.send(|buffer| message.write_to_vec(buffer).expect("it encodes"));
        if !is_sent {
            self.raw.report_unreachable(message.to);
        }
        // Later messages queue behind a snapshot. If it is lost, the follower rejects them.
        if message.msg_type == MessageType::MsgSnapshot {
            let status = if is_sent { SnapshotStatus::Finish } else { SnapshotStatus::Failure };
            self.raw.report_snapshot(message.to, status);
        }
    }

    /// The next committed entry, unless it has to wait for its apply time.
    fn next_to_apply(&mut self) -> Option<Entry> {
        let Some(entry) = self.unapplied.front() else {
            self.pacer.rest();
            return None;
        };
        if self.pacer.is_waiting() || (is_write(entry) && self.pacer.begin()) {
            return None;
        }
        self.unapplied.pop_front()
    }

    /// Applies `waited`, which has had its time, and then all entries up to one that must wait.
    fn apply(&mut self, mut waited: Option<Entry>) {
        let applied = {
            let shared = self.shared.clone();
            let mut view = shared.lock();
            while let Some(entry) = &waited.take().or_else(|| self.next_to_apply()) {
                if changes_members(entry) {
                    drop(view); // The library may ask for a snapshot.
                    let members = self.apply_change(entry);
                    view = shared.lock();
                    view.replica.set_members(&members);
                }
                let replica = &mut view.replica;
                replica.applied = Id::of(entry);
                let compared = if is_write(entry) {
                    replica.state.apply(&postcard::from_bytes(&entry.data).expect("an operation"))
                } else {
                    None
                };
                self.writes.applied(replica.applied, compared);
            }
            view.replica.applied.index
        };
        self.raw.advance_apply_to(applied);
        self.reads.applied(applied);
        if applied - self.last_snapshot >= self.snapshot_threshold && !self.raw.store().is_saving()
        {
            self.last_snapshot = applied;
            self.raw.mut_store().compact(self.snapshot_trailing);
        }
    }

    fn publish(&mut self) {
        let raft = &self.raw.raft;
        let status = &mut self.shared.lock().status;
        status.role = match raft.state {
            StateRole::Follower => Role::Follower,
            StateRole::PreCandidate | StateRole::Candidate => Role::Candidate,
            StateRole::Leader => Role::Leader,
        };
        status.leader = node_id(raft.leader_id);
        status.term = raft.term;
        status.commit_index = raft.raft_log.committed;
        self.roles.observe(status.role, status.term, status.leader);
    }
}
