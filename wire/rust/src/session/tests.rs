// SPDX-License-Identifier: Apache-2.0
//! A connection to a leader whose commits the test decides.

use std::time::Duration;

use tokio::net::TcpListener;
use tokio::sync::{mpsc, oneshot, watch};

use super::*;
use crate::{vectors, Status};

const OK: u8 = 0;
const MISMATCH: u8 = 1;
const NOT_LEADER: u8 = 2;
const NO_HINT: [u8; 4] = [0xff; 4];

struct Leader {
    writes: mpsc::UnboundedSender<oneshot::Sender<Written>>,
    confirmations: mpsc::UnboundedSender<oneshot::Sender<Result<(), Refusal>>>,
}

impl Raft for Leader {
    type Proposal = Pin<Box<dyn Future<Output = Written> + Send>>;

    fn status(&self) -> Status {
        Status { role: Role::Leader, ..Status::default() }
    }

    async fn propose(&self, _: Operation) -> Result<Self::Proposal, Refusal> {
        let (sender, written) = oneshot::channel();
        self.writes.send(sender).unwrap();
        Ok(Box::pin(async { written.await.unwrap_or(Written::Unknown) }))
    }

    async fn confirm(&self) -> Result<(), Refusal> {
        let (sender, confirmed) = oneshot::channel();
        self.confirmations.send(sender).unwrap();
        confirmed.await.unwrap()
    }

    fn value(&self, key: u64) -> u64 {
        key + 100
    }

    async fn transfer_leader(&self, _: NodeId) -> Result<(), String> {
        Ok(())
    }

    async fn serve_peer(self: Arc<Self>, _: TcpStream) {}
}

struct Client {
    stream: TcpStream,
    writes: mpsc::UnboundedReceiver<oneshot::Sender<Written>>,
    confirmations: mpsc::UnboundedReceiver<oneshot::Sender<Result<(), Refusal>>>,
    stop: watch::Sender<bool>,
}

fn frame(kind: u8, id: u64, body: &[u8]) -> Vec<u8> {
    [&(body.len() as u32).to_le_bytes(), &[kind, 0, 0, 0], &id.to_le_bytes()[..], body].concat()
}

impl Client {
    async fn connect() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let stream = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
        let (to_writes, writes) = mpsc::unbounded_channel();
        let (to_confirmations, confirmations) = mpsc::unbounded_channel();
        let leader = Arc::new(Leader { writes: to_writes, confirmations: to_confirmations });
        let stop = watch::Sender::new(false);
        tokio::spawn(serve(listener.accept().await.unwrap().0, leader, Stop(stop.subscribe())));
        Self { stream, writes, confirmations, stop }
    }

    async fn greeted() -> Self {
        let mut client = Self::connect().await;
        client.send(&[frame(1, 0, b"RAFTWIRE\x01\0\x01\0")]).await;
        assert_eq!(client.receive().await.unwrap().1, OK);
        client
    }

    async fn send(&mut self, frames: &[Vec<u8>]) {
        self.stream.write_all(&frames.concat()).await.unwrap();
    }

    /// A reply's id, status and body; nothing once the server has closed.
    async fn receive(&mut self) -> Option<(u64, u8, Vec<u8>)> {
        let mut header = [0; 16];
        let read = self.stream.read_exact(&mut header);
        tokio::time::timeout(Duration::from_secs(60), read).await.unwrap().ok()?;
        let mut body = vec![0; (&header[..]).get_u32_le() as usize];
        self.stream.read_exact(&mut body).await.unwrap();
        Some(((&header[8..]).get_u64_le(), header[5], body))
    }

    async fn end_write(&mut self, written: Written) {
        self.writes.recv().await.unwrap().send(written).unwrap();
    }
}

fn number(id: u64, status: u8, value: u64) -> Option<(u64, u8, Vec<u8>)> {
    Some((id, status, value.to_le_bytes().into()))
}

#[tokio::test]
async fn writes_are_answered_until_the_outcome_of_one_is_unknown() {
    let mut client = Client::greeted().await;
    let append = |id| frame(2, id, b"x");
    client.send(&[append(1), frame(3, 2, &[0; 24]), append(3), append(4)]).await;
    client.end_write(Written::Applied { index: 42, compared: None }).await;
    let compared = Some(Compared { value: 9, is_equal: false });
    client.end_write(Written::Applied { index: 43, compared }).await;
    client.end_write(Written::Refused(Refusal::NotLeader(Some(2)))).await;
    client.end_write(Written::Unknown).await;
    assert_eq!(client.receive().await, number(1, OK, 42));
    assert_eq!(client.receive().await, number(2, MISMATCH, 9));
    assert_eq!(client.receive().await, Some((3, NOT_LEADER, vec![2, 0, 0, 0])));
    assert_eq!(client.receive().await, None);
}

#[tokio::test]
async fn a_get_waits_for_a_confirmation_that_began_after_it() {
    let mut client = Client::greeted().await;
    let get = |id: u64| frame(4, id, &id.to_le_bytes());
    client.send(&[get(1), get(2)]).await;
    let first = client.confirmations.recv().await.unwrap();
    client.send(&[get(3)]).await;
    let second = client.confirmations.recv().await.unwrap();
    first.send(Ok(())).unwrap();
    assert_eq!(client.receive().await, number(1, OK, 101));
    assert_eq!(client.receive().await, number(2, OK, 102));
    second.send(Err(Refusal::NotLeader(None))).unwrap();
    assert_eq!(client.receive().await, Some((3, NOT_LEADER, NO_HINT.into())));
}

#[tokio::test]
async fn a_stop_completes_open_writes_and_takes_no_more() {
    let mut client = Client::greeted().await;
    client.send(&[frame(2, 1, b"x")]).await;
    let open = client.writes.recv().await.unwrap();
    client.stop.send_replace(true);
    client.send(&[frame(2, 2, b"x")]).await;
    assert_eq!(client.receive().await, Some((2, NOT_LEADER, NO_HINT.into())));
    open.send(Written::Applied { index: 5, compared: None }).unwrap();
    assert_eq!(client.receive().await, number(1, OK, 5));
    assert_eq!(client.receive().await, None);
    client.stop.closed().await;
}

#[tokio::test]
async fn malformed_input_closes_the_connection() {
    let vectors = vectors::read("malformed.txt");
    for vector in vectors.iter().filter(|vector| vector.text("receiver") == "server") {
        let mut client = Client::connect().await;
        let _ = client.stream.write_all(&vector.bytes("hex")).await; // It may have closed.
        let mut replies = 0;
        while client.receive().await.is_some() {
            replies += 1;
        }
        assert!(replies <= vector.number("frames"), "{vector:?}");
    }
}
