// SPDX-License-Identifier: Apache-2.0
//! Group commit. An openraft 0.9 leader flushes each entry before it takes the next one, so the
//! writes that arrive during a flush are proposed together, as one entry.

use tokio::sync::{mpsc, oneshot};

use crate::types::{Command, Raft, WriteError, WriteResponse};

/// A group is closed at this size.
const GROUP_BYTES: usize = 256 << 10;

type Outcome = Result<WriteResponse, WriteError>;
type Write = (Command, oneshot::Sender<Outcome>);

/// The queue is bounded by the limits of the client connections.
pub struct GroupCommit(mpsc::UnboundedSender<Write>);

impl GroupCommit {
    pub fn start(raft: Raft, writes_max: usize) -> Self {
        let (sender, queue) = mpsc::unbounded_channel();
        tokio::spawn(propose_groups(raft, queue, writes_max));
        Self(sender)
    }

    /// Keeps the order of the calls. `None` if openraft has stopped.
    pub fn propose(&self, command: Command) -> Option<oneshot::Receiver<Outcome>> {
        let (client, outcome) = oneshot::channel();
        self.0.send((command, client)).ok().map(|()| outcome)
    }
}

async fn propose_groups(raft: Raft, mut queue: mpsc::UnboundedReceiver<Write>, writes_max: usize) {
    while let Some(first) = queue.recv().await {
        let mut bytes = first.0.size();
        let mut group = vec![first];
        while group.len() < writes_max && bytes < GROUP_BYTES {
            let Ok(write) = queue.try_recv() else { break };
            bytes += write.0.size();
            group.push(write);
        }
        let (commands, clients): (Vec<_>, Vec<_>) = group.into_iter().unzip();
        let Ok(outcome) = raft.client_write_ff(Command::Group(commands.into())).await else {
            return;
        };
        tokio::spawn(respond(outcome, clients));
        // openraft serves calls in order: this one returns after the flush, before the commit.
        let _ = raft.with_raft_state(|_| ()).await;
    }
}

/// Dropping a client's sender reports an unknown outcome.
async fn respond(outcome: oneshot::Receiver<Outcome>, clients: Vec<oneshot::Sender<Outcome>>) {
    match outcome.await {
        Ok(Ok(WriteResponse { log_id, data, .. })) => {
            for (client, data) in clients.into_iter().zip(data.group) {
                let _ = client.send(Ok(WriteResponse { log_id, data, membership: None }));
            }
        }
        Ok(Err(refusal)) => {
            for client in clients {
                let _ = client.send(Err(refusal.clone()));
            }
        }
        Err(_) => {}
    }
}
