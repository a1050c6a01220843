// SPDX-License-Identifier: Apache-2.0
//! A connection to a leader whose commits the test decides.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

use bytes::Bytes;
use tokio::net::TcpListener;
use tokio::sync::{mpsc, oneshot, watch};

use super::*;
use crate::{vectors, ApplyTime, Pacer, Status};

const OK: u8 = 0;
const MISMATCH: u8 = 1;
const NOT_LEADER: u8 = 2;
const ERROR: u8 = 4;
const NO_HINT: [u8; 4] = [0xff; 4];

struct Leader {
    apply_time: Arc<ApplyTime>,
    values_read: AtomicUsize,
    reads_use_log: AtomicBool,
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

    fn reads_use_log(&self) -> bool {
        self.reads_use_log.load(Relaxed)
    }

    fn value(&self, key: u64) -> u64 {
        key + 100
    }

    fn applied_writes(&self, _: u64, _: u64) -> Option<Vec<u64>> {
        Some(Vec::new())
    }

    /// As many bytes as the key says.
    fn stored_value(&self, key: u64) -> Option<Bytes> {
        self.values_read.fetch_add(1, Relaxed);
        Some(vec![7; key as usize].into())
    }

    fn apply_time(&self) -> Option<&ApplyTime> {
        Some(&self.apply_time)
    }

    async fn transfer_leader(&self, _: NodeId) -> Result<(), String> {
        Ok(())
    }

    async fn serve_peer(self: Arc<Self>, _: TcpStream) {}
}

struct Client {
    leader: Arc<Leader>,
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
        let leader = Arc::new(Leader {
            apply_time: ApplyTime::new(Duration::ZERO),
            values_read: AtomicUsize::new(0),
            reads_use_log: AtomicBool::new(false),
            writes: to_writes,
            confirmations: to_confirmations,
        });
        let stop = watch::Sender::new(false);
        tokio::spawn(serve(
            listener.accept().await.unwrap().0,
            leader.clone(),
            Stop(stop.subscribe()),
        ));
        Self { leader, stream, writes, confirmations, stop }
    }

    async fn greeted() -> Self {
        let mut client = Self::connect().await;
        client.send(&[frame(1, 0, b"RAFTWIRE\x01\0\x09\0")]).await;
        let (_, status, body) = client.receive().await.unwrap();
        assert_eq!((status, body[0]), (OK, 4));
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

#[tokio::test]
async fn large_values_are_read_only_as_the_client_takes_them() {
    const LENGTH: u64 = 16 << 20;
    let mut client = Client::greeted().await;
    client.send(&Vec::from_iter((0..20).map(|id| frame(11, id, &LENGTH.to_le_bytes())))).await;
    client.confirmations.recv().await.unwrap().send(Ok(())).unwrap();
    for id in 0..20 {
        assert!(client.receive().await == Some((id, OK, vec![7; LENGTH as usize])));
        assert!(client.leader.values_read.load(Relaxed) < id as usize + 10);
    }
}

#[tokio::test]
async fn delay_apply_returns_the_count_of_delayed_writes() {
    let mut client = Client::greeted().await;
    client.send(&[frame(12, 1, &5u64.to_le_bytes())]).await;
    assert_eq!(client.receive().await, number(1, OK, 0));
    assert!(Pacer::new(client.leader.apply_time.clone()).begin());
    client.send(&[frame(12, 2, &[0; 8])]).await;
    assert_eq!(client.receive().await, number(2, OK, 1));
}

#[tokio::test]
async fn fixed_members_are_an_empty_list_that_cannot_change() {
    let mut client = Client::greeted().await;
    client.send(&[frame(8, 1, &[]), frame(9, 2, &[1u64, 2].map(u64::to_le_bytes).concat())]).await;
    assert_eq!(client.receive().await, number(1, OK, 0));
    assert_eq!(client.receive().await.unwrap().1, ERROR);
}

#[tokio::test]
async fn a_put_needs_version_4() {
    let mut client = Client::connect().await;
    client.send(&[frame(1, 0, b"RAFTWIRE\x01\0\x03\0"), frame(10, 1, &[0; 9])]).await;
    assert_eq!(client.receive().await.unwrap().2[0], 3);
    assert_eq!(client.receive().await, None);
}

#[tokio::test]
async fn a_read_in_the_log_is_refused_if_its_outcome_is_unknown() {
    let mut client = Client::greeted().await;
    client.leader.reads_use_log.store(true, Relaxed);
    client.send(&[frame(4, 1, &[0; 8]), frame(11, 2, &3u64.to_le_bytes())]).await;
    client.end_write(Written::Unknown).await;
    assert_eq!(client.receive().await, Some((1, NOT_LEADER, NO_HINT.into())));
    client.end_write(Written::Applied { index: 42, compared: None }).await;
    assert_eq!(client.receive().await, Some((2, OK, vec![7; 3])));
}
