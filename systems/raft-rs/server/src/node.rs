// SPDX-License-Identifier: Apache-2.0
//! One node as its clients and peers see it. Their requests become events for the driver.

use std::future::Future;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard};
use std::task::{Context, Poll};

use bytes::Bytes;
use protobuf::Message as _;
use raft::eraftpb::Message;
use raftperf_wire::peers::split;
use raftperf_wire::{
    disk, ApplyTime, Change, Members, NodeId, Operation, Pacer, Raft, ReadMode, Refusal, Role,
    Status, Written,
};
use tokio::net::TcpStream;
use tokio::sync::{mpsc, oneshot, Semaphore};

use crate::driver::{Driver, Event};
use crate::members::{members_of, raft_id};
use crate::options::Options;
use crate::requests::Writer;
use crate::storage::{Files, Replica, Store};

/// What the driver changes and the connections read. A handle; its clones are the same.
#[derive(Clone, Default)]
pub struct Shared(Arc<Mutex<View>>);

#[derive(Default)]
pub struct View {
    pub replica: Replica,
    /// Without the fields that `replica` has.
    pub status: Status,
}

impl Shared {
    pub fn lock(&self) -> MutexGuard<'_, View> {
        self.0.lock().expect("a panic aborts the process")
    }
}

pub struct Node {
    /// Bounded by `room`, by the connections' limits, and by the leader's window of messages.
    events: mpsc::UnboundedSender<Event>,
    shared: Shared,
    /// One permit for each further write that may be in flight.
    room: Arc<Semaphore>,
    apply_time: Arc<ApplyTime>,
    read_mode: ReadMode,
}

/// A write on its way through the log.
pub struct Proposal(oneshot::Receiver<Written>);

impl Future for Proposal {
    type Output = Written;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context) -> Poll<Written> {
        Pin::new(&mut self.0).poll(context).map(|written| written.unwrap_or(Written::Unknown))
    }
}

impl Node {
    pub async fn start(options: &Options) -> Result<Arc<Self>, String> {
        let common = &options.common;
        let shared = Shared::default();
        shared.lock().status =
            Status { node: common.node, run_token: common.run_token, ..Status::default() };
        let recovered = disk::open::<Files>(common, usize::MAX)?;
        let store = Store::recover(recovered, common.first_members().len(), shared.clone()).await;
        let (events, queue) = mpsc::unbounded_channel();
        let apply_time = ApplyTime::new(options.apply_time);
        let pacer = Pacer::new(apply_time.clone());
        let driver = Driver::new(options, store, shared.clone(), events.clone(), pacer)?;
        tokio::spawn(driver.run(queue));
        let room = Arc::new(Semaphore::new(options.pending_max as usize));
        Ok(Arc::new(Self { events, shared, room, apply_time, read_mode: options.read_mode }))
    }

    fn send(&self, event: Event) {
        let _ = self.events.send(event); // Fails only while the process ends.
    }

    fn leads(&self) -> Result<(), Refusal> {
        let status = &self.shared.lock().status;
        match status.role {
            Role::Leader => Ok(()),
            _ => Err(Refusal::NotLeader(status.leader)),
        }
    }
}

impl Raft for Node {
    type Proposal = Proposal;

    fn status(&self) -> Status {
        let View { replica, status } = &*self.shared.lock();
        Status {
            commit_index: status.commit_index.max(replica.applied.index),
            applied_index: replica.applied.index,
            operation_count: replica.state.operation_count,
            checksum: replica.state.checksum,
            ..*status
        }
    }

    async fn propose(&self, operation: Operation) -> Result<Proposal, Refusal> {
        self.leads()?;
        let room = self.room.clone().try_acquire_owned().map_err(|_| Refusal::Busy)?;
        let (client, written) = oneshot::channel();
        let data = match operation {
            Operation::Read => Vec::new(),
            write => postcard::to_stdvec(&write).expect("an operation encodes"),
        };
        self.send(Event::Write(data.into(), Writer { client, _room: room }));
        Ok(Proposal(written))
    }

    async fn confirm(&self) -> Result<(), Refusal> {
        let (reader, confirmed) = oneshot::channel();
        self.send(Event::Read(reader));
        confirmed.await.map_err(|_| self.leads().err().unwrap_or(Refusal::NotLeader(None)))
    }

    fn reads_use_log(&self) -> bool {
        self.read_mode == ReadMode::Log
    }

    fn value(&self, key: u64) -> u64 {
        self.shared.lock().replica.state.value(key)
    }

    fn stored_value(&self, key: u64) -> Option<Bytes> {
        Some(self.shared.lock().replica.state.stored_value(key))
    }

    fn apply_time(&self) -> Option<&ApplyTime> {
        Some(&self.apply_time)
    }

    fn applied_writes(&self, stream: u64, from: u64) -> Option<Vec<u64>> {
        Some(self.shared.lock().replica.state.applied_writes(stream, from))
    }

    fn members(&self) -> Option<Members> {
        Some(members_of(&self.shared.lock().replica.members()))
    }

    async fn change_members(&self, change: Change) -> Result<bool, String> {
        let (client, answer) = oneshot::channel();
        self.send(Event::Change(change, client));
        answer.await.unwrap_or(Ok(false))
    }

    async fn transfer_leader(&self, to: NodeId) -> Result<(), String> {
        let to = self.members().unwrap_or_default().voter_at(to)?;
        self.send(Event::Transfer(raft_id(to)));
        Ok(())
    }

    async fn serve_peer(self: Arc<Self>, stream: TcpStream) {
        let (mut reader, _writer) = split(stream);
        while let Ok(frame) = reader.receive().await {
            let Ok(message) = Message::parse_from_carllerche_bytes(&frame) else { return };
            self.send(Event::Message(Box::new(message)));
        }
    }
}
