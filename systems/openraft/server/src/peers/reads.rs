// SPDX-License-Identifier: Apache-2.0
//! A follower's requests for its leader's read index, which openraft leaves to the application.

use std::collections::VecDeque;
use std::io;
use std::sync::Mutex;

use futures_util::{stream, StreamExt};
use raftperf_wire::MemberId;
use tokio::sync::{mpsc, oneshot};

use super::link::Link;
use super::{Peers, ReadIndex, Reply, Request};

/// Dropping it says that the leader gave no index.
type Reader = oneshot::Sender<ReadIndex>;

/// Reads that are waiting share one request, and requests are pipelined.
pub struct LeaderReads {
    peers: Peers,
    /// The leader that was asked last, and the queue of the task that talks to it. The clients'
    /// connections bound the queue.
    relay: Mutex<Option<(MemberId, mpsc::UnboundedSender<Reader>)>>,
}

impl LeaderReads {
    pub fn new(peers: Peers) -> Self {
        Self { peers, relay: Mutex::new(None) }
    }

    /// `None` if that node does not answer, or cannot confirm that it leads.
    pub async fn read_index(&self, leader: MemberId, address: &str) -> Option<ReadIndex> {
        let (reader, index) = oneshot::channel();
        {
            let mut current = self.relay.lock().expect("a panic aborts the process");
            current.take_if(|(asked, queue)| *asked != leader || queue.is_closed());
            let (_, queue) = current.get_or_insert_with(|| {
                let (queue, readers) = mpsc::unbounded_channel();
                tokio::spawn(relay(self.peers.link(leader, address), readers));
                (leader, queue)
            });
            queue.send(reader).ok()?;
        }
        index.await.ok()
    }
}

/// Ends when the connection fails, or when `readers` is closed and all are answered.
async fn relay(mut link: Link, mut readers: mpsc::UnboundedReceiver<Reader>) -> io::Result<()> {
    let rounds = Mutex::new(VecDeque::new());
    let rounds = || rounds.lock().expect("a panic aborts the process");
    let mut requests = stream::poll_fn(|context| {
        let mut round = Vec::new();
        readers.poll_recv_many(context, &mut round, usize::MAX).map(|count| {
            rounds().push_back(round);
            (count > 0).then_some(Request::ReadIndex)
        })
    });
    let Some(first) = requests.next().await else { return Ok(()) };
    link.begin(&first).await?;
    let mut requests = Some(requests);
    while let Some(Reply::ReadIndex(index)) = link.next(&mut requests).await? {
        if let (Some(round), Some(index)) = (rounds().pop_front(), index) {
            round.into_iter().for_each(|reader| _ = reader.send(index)); // A client may be gone.
        }
    }
    Ok(())
}
