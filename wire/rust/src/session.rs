// SPDX-License-Identifier: Apache-2.0
//! The server's side of one connection of the wire protocol.

use std::collections::VecDeque;
use std::future::{poll_fn, Future};
use std::mem;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use bytes::{Buf, BytesMut};
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::task::{unconstrained, JoinSet};

use crate::frame::{decode, Reply, Request, Tag};
use crate::{
    events, Change, Compared, Members, NodeId, Operation, Raft, Refusal, Role, Stop, Written,
};

const INPUT_BYTES: usize = 64 << 10;
/// Requests without an answer above which a connection is told *busy*.
const OPEN_MAX: usize = 1 << 16;
/// Unsent bytes of replies above which a connection is not read, and its gets are not answered.
const OUTPUT_MAX: usize = 1 << 20;
/// After so long the client is told *busy*, and the change goes on.
const CHANGE_PATIENCE: Duration = Duration::from_millis(400);

/// What a get or a get_value asks for.
#[derive(Clone, Copy)]
enum Key {
    Number(u64),
    Stored(u64),
}

type Gets = Vec<(Tag, Key)>;

/// A request in the log. It has a key if it is a read.
type Logged = (Tag, Option<Key>);

/// One client's connection.
struct Session<R: Raft> {
    node: Arc<R>,
    /// 0 before the hello.
    version: u16,
    is_stopping: bool,
    /// Writes in the log, in its order, which is that of their answers.
    writes: VecDeque<(Logged, R::Proposal)>,
    /// Gets that arrived together share one confirmation.
    new_gets: Gets,
    confirmations: JoinSet<(Gets, Result<(), Refusal>)>,
    /// They wait for room in `output`, since a few bytes of request can ask for 16 MiB.
    confirmed_gets: VecDeque<(Tag, Key)>,
    open_gets: usize,
    output: BytesMut,
}

/// Why a connection is closed: by a reason for the log, or without one.
type Closed = Option<&'static str>;

/// Serves one connection until its client closes it, it is malformed, or a write's end cannot
/// be known; or until `stop` and all that is open then is answered.
pub async fn serve<R: Raft>(stream: TcpStream, node: Arc<R>, stop: Stop) {
    let peer = stream.peer_addr();
    let session = Session {
        node,
        version: 0,
        is_stopping: false,
        writes: VecDeque::new(),
        new_gets: Gets::new(),
        confirmations: JoinSet::new(),
        confirmed_gets: VecDeque::new(),
        open_gets: 0,
        output: BytesMut::new(),
    };
    if let Some(reason) = session.converse(stream, stop).await {
        let peer = peer.map_or("a client".to_owned(), |peer| peer.to_string());
        events::log("closed", json!({"peer": peer, "reason": reason}));
    }
}

/// Moves all writes that have ended from the front of `writes` to `ended`. Ready if there are any.
fn take_ended<P: Future<Output = Written> + Unpin>(
    writes: &mut VecDeque<(Logged, P)>,
    ended: &mut Vec<(Logged, Written)>,
    context: &mut Context,
) -> Poll<()> {
    while let Some((logged, proposal)) = writes.front_mut() {
        let Poll::Ready(written) = Pin::new(proposal).poll(context) else { break };
        ended.push((*logged, written));
        writes.pop_front();
    }
    if ended.is_empty() {
        Poll::Pending
    } else {
        Poll::Ready(())
    }
}

impl<R: Raft> Session<R> {
    async fn converse(mut self, mut stream: TcpStream, mut stop: Stop) -> Closed {
        let (mut read, mut write) = stream.split();
        let mut input = BytesMut::with_capacity(INPUT_BYTES);
        let mut ended = Vec::new();
        let closed = loop {
            self.answer_gets();
            let is_idle = self.open() == 0 && self.output.is_empty();
            if is_idle && stop.is_requested() {
                return None;
            }
            // Tokio's budget would cut a batch of replies into writes of 128.
            let some_ended =
                unconstrained(poll_fn(|context| take_ended(&mut self.writes, &mut ended, context)));
            tokio::select! {
                biased;
                written = write.write(&self.output), if !self.output.is_empty() => match written {
                    Ok(bytes) if bytes > 0 => self.output.advance(bytes),
                    _ => return None,
                },
                () = some_ended => {
                    if !ended.drain(..).all(|(logged, written)| self.end_proposal(logged, written)) {
                        break None;
                    }
                }
                Some(Ok((gets, confirmed))) = self.confirmations.join_next() => {
                    self.end_confirmation(gets, confirmed);
                }
                received = read.read_buf(&mut input), if self.output.len() < OUTPUT_MAX => {
                    if !received.is_ok_and(|bytes| bytes > 0) {
                        return None;
                    }
                    self.is_stopping = stop.is_requested();
                    if let Err(closed) = self.consume(&mut input).await {
                        break closed;
                    }
                    input.reserve(INPUT_BYTES / 4);
                }
                () = stop.requested(), if is_idle => return None,
            }
        };
        let _ = write.write_all(&self.output).await;
        closed
    }

    fn open(&self) -> usize {
        self.writes.len() + self.open_gets
    }

    /// Handles all whole frames of `input`.
    async fn consume(&mut self, input: &mut BytesMut) -> Result<(), Closed> {
        while let Some((tag, request)) = decode(input, self.version == 0).map_err(Some)? {
            match request {
                Request::Write(Operation::Put { .. }) | Request::GetValue(_)
                    if self.version < 4 =>
                {
                    return Err(Some("unknown kind"));
                }
                Request::Write(_) | Request::Get(_) | Request::GetValue(_) if self.is_stopping => {
                    self.refuse(tag, Refusal::NotLeader(None));
                }
                Request::Write(_) | Request::Get(_) | Request::GetValue(_)
                    if self.open() >= OPEN_MAX =>
                {
                    self.refuse(tag, Refusal::Busy);
                }
                Request::Write(operation) => self.propose((tag, None), operation).await,
                Request::Get(key) => self.get(tag, Key::Number(key)).await,
                Request::GetValue(key) => self.get(tag, Key::Stored(key)).await,
                Request::DelayApply(nanoseconds) => {
                    let time = self.node.apply_time().ok_or("unknown kind")?;
                    self.reply(tag, Reply::Number(time.delay(nanoseconds)));
                }
                Request::Hello(lowest, highest) => self.greet(tag, lowest, highest)?,
                Request::AppliedWrites(stream, from) => {
                    let page = self.node.applied_writes(stream, from).ok_or("unknown kind")?;
                    self.reply(tag, Reply::Words(&page));
                }
                Request::Members => {
                    let members = self.members()?;
                    self.reply(tag, Reply::Words(&members.words()));
                }
                Request::ChangeMembers(words) => {
                    self.members()?;
                    self.change_members(tag, &words).await;
                }
                Request::Status => {
                    let status = self.node.status();
                    self.reply(tag, Reply::Status(&status));
                }
                Request::TransferLeader(to) => self.transfer_leader(tag, to).await,
            }
        }
        if !self.new_gets.is_empty() {
            let (node, gets) = (self.node.clone(), mem::take(&mut self.new_gets));
            self.confirmations.spawn(async move { (gets, node.confirm().await) });
        }
        Ok(())
    }

    fn greet(&mut self, tag: Tag, lowest: u16, highest: u16) -> Result<(), Closed> {
        let has_store = self.node.stored_value(0).is_some() && self.node.apply_time().is_some();
        let newest = match (self.node.applied_writes(0, 0), self.node.members()) {
            (None, _) => 1,
            (Some(_), _) if has_store => 4,
            (Some(_), None) => 2,
            (Some(_), Some(_)) => 3,
        };
        let version = highest.min(newest);
        if version < lowest.max(1) {
            self.reply(tag, Reply::Error(&format!("this server speaks up to version {newest}")));
            return Err(None);
        }
        self.version = version;
        let status = self.node.status();
        self.reply(tag, Reply::Hello { version, node: status.node, run_token: status.run_token });
        Ok(())
    }

    fn members(&self) -> Result<Members, Closed> {
        let fixed = || (self.version >= 3).then(Members::default);
        self.node.members().or_else(fixed).ok_or(Some("unknown kind"))
    }

    fn reply(&mut self, tag: Tag, reply: Reply) {
        reply.encode(tag, &mut self.output);
    }

    fn refuse(&mut self, tag: Tag, refusal: Refusal) {
        match refusal {
            Refusal::NotLeader(hint) => self.reply(tag, Reply::NotLeader(hint)),
            Refusal::Busy => self.reply(tag, Reply::Busy),
        }
    }

    async fn propose(&mut self, (tag, key): Logged, operation: Operation) {
        match self.node.propose(operation).await {
            Ok(proposal) => self.writes.push_back(((tag, key), proposal)),
            Err(refusal) => self.refuse(tag, refusal),
        }
    }

    async fn get(&mut self, tag: Tag, key: Key) {
        if self.node.reads_use_log() {
            return self.propose((tag, Some(key)), Operation::Read).await;
        }
        self.new_gets.push((tag, key));
        self.open_gets += 1;
    }

    async fn transfer_leader(&mut self, tag: Tag, to: i32) {
        let status = self.node.status();
        if status.role != Role::Leader {
            return self.reply(tag, Reply::NotLeader(status.leader));
        }
        let started = match NodeId::try_from(to) {
            Ok(to) if to == status.node => Ok(()),
            Ok(to) => self.node.transfer_leader(to).await,
            Err(_) => Err(format!("there is no node {to}")),
        };
        match started {
            Ok(()) => self.reply(tag, Reply::Done),
            Err(reason) => self.reply(tag, Reply::Error(&reason)),
        }
    }

    async fn change_members(&mut self, tag: Tag, words: &[u64]) {
        let status = self.node.status();
        if status.role != Role::Leader {
            return self.reply(tag, Reply::NotLeader(status.leader));
        }
        let (node, change) = (self.node.clone(), Change::read(words));
        // On a task of its own, since a change that is dropped may stay half done.
        let changing = tokio::spawn(async move { node.change_members(change?).await });
        match tokio::time::timeout(CHANGE_PATIENCE, changing).await {
            Ok(Ok(Ok(true))) => self.reply(tag, Reply::Done),
            Ok(Ok(Err(reason))) => self.reply(tag, Reply::Error(&reason)),
            _ => self.reply(tag, Reply::Busy),
        }
    }

    /// False if nothing true can be said.
    fn end_proposal(&mut self, (tag, key): Logged, written: Written) -> bool {
        let Some(key) = key else { return self.answer_write(tag, written) };
        match written {
            Written::Applied { .. } => {
                self.confirmed_gets.push_back((tag, key));
                self.open_gets += 1;
            }
            Written::Refused(refusal) => self.refuse(tag, refusal),
            Written::Unknown => self.refuse(tag, Refusal::NotLeader(None)),
        }
        true
    }

    fn answer_write(&mut self, tag: Tag, written: Written) -> bool {
        match written {
            Written::Applied { index, compared } => {
                let reply = match compared {
                    None => Reply::Number(index),
                    Some(Compared { value, is_equal: true }) => Reply::Number(value),
                    Some(Compared { value, is_equal: false }) => Reply::Mismatch(value),
                };
                self.reply(tag, reply);
            }
            Written::Refused(refusal) => self.refuse(tag, refusal),
            Written::Unknown => return false,
        }
        true
    }

    fn end_confirmation(&mut self, gets: Gets, confirmed: Result<(), Refusal>) {
        match confirmed {
            Ok(()) => self.confirmed_gets.extend(gets),
            Err(refusal) => {
                self.open_gets -= gets.len();
                gets.into_iter().for_each(|(tag, _)| self.refuse(tag, refusal));
            }
        }
    }

    fn answer_gets(&mut self) {
        while self.output.len() < OUTPUT_MAX {
            let Some((tag, key)) = self.confirmed_gets.pop_front() else { return };
            self.open_gets -= 1;
            match key {
                Key::Number(key) => self.reply(tag, Reply::Number(self.node.value(key))),
                Key::Stored(key) => {
                    let value = self.node.stored_value(key).unwrap_or_default();
                    self.reply(tag, Reply::Value(&value));
                }
            }
        }
    }
}

#[cfg(test)]
mod tests;
