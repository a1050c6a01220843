// SPDX-License-Identifier: Apache-2.0
//! The calling side of a connection.

use std::io;
use std::time::Duration;

use futures_util::{Stream, StreamExt};
use raftperf_wire::peers::{connect, Reader, Writer};
use raftperf_wire::MemberId;
use tokio::time::{sleep_until, Instant};

use super::{push, receive, Reply, Request};

/// Unsent bytes above which no further request is taken.
const BACKLOG_MAX: usize = 1 << 20;

/// A connection to one peer. Opened by the first request, and again by the first one after it was
/// lost. A caller may give up at any point; the connection stays.
pub struct Link {
    target: MemberId,
    address: String,
    /// How long a peer that owes a reply may be silent.
    pub patience: Duration,
    connection: Option<Connection>,
}

struct Connection {
    reader: Reader,
    writer: Writer,
    unanswered: usize,
    /// How many of those belong to callers that gave up.
    abandoned: usize,
    silent_since: Instant,
}

impl Link {
    pub fn new(target: MemberId, address: String, patience: Duration) -> Self {
        Self { target, address, patience, connection: None }
    }

    pub(super) async fn call(&mut self, request: Request) -> io::Result<Reply> {
        self.begin(&request).await?;
        let reply = self.next(&mut None::<futures_util::stream::Empty<Request>>).await?;
        Ok(reply.expect("a request is open"))
    }

    /// Starts an exchange with its first request. Replies to earlier ones will be dropped.
    pub(super) async fn begin(&mut self, request: &Request) -> io::Result<()> {
        let connection = match &mut self.connection {
            Some(connection) => connection,
            none => {
                let (reader, mut writer) = connect(&self.address, self.patience).await?;
                push(&mut writer, &self.target);
                let silent_since = Instant::now();
                none.insert(Connection {
                    reader,
                    writer,
                    unanswered: 0,
                    abandoned: 0,
                    silent_since,
                })
            }
        };
        connection.abandoned = connection.unanswered;
        connection.send(request);
        Ok(())
    }

    /// The exchange's next reply, or `None` after the last. Meanwhile it sends `requests`, and sets
    /// them to `None` at their end.
    pub(super) async fn next(
        &mut self,
        requests: &mut Option<impl Stream<Item = Request> + Unpin>,
    ) -> io::Result<Option<Reply>> {
        let connection = self.connection.as_mut().ok_or(io::ErrorKind::NotConnected)?;
        let reply = connection.next(requests, self.patience).await;
        if reply.is_err() {
            self.connection = None;
        }
        reply
    }
}

impl Connection {
    fn send(&mut self, request: &Request) {
        if self.unanswered == 0 {
            self.silent_since = Instant::now();
        }
        self.unanswered += 1;
        push(&mut self.writer, request);
    }

    async fn next(
        &mut self,
        requests: &mut Option<impl Stream<Item = Request> + Unpin>,
        patience: Duration,
    ) -> io::Result<Option<Reply>> {
        while requests.is_some() || self.unanswered > 0 {
            let backlog = self.writer.backlog();
            let takes_more = requests.is_some() && backlog < BACKLOG_MAX;
            tokio::select! {
                biased;
                request = async { requests.as_mut()?.next().await }, if takes_more => {
                    match request {
                        Some(request) => self.send(&request),
                        None => *requests = None,
                    }
                }
                flushed = self.writer.flush(), if backlog > 0 => flushed?,
                reply = receive(&mut self.reader) => {
                    let reply = reply?;
                    let left = self.unanswered.checked_sub(1);
                    self.unanswered = left.ok_or(io::ErrorKind::InvalidData)?;
                    self.silent_since = Instant::now();
                    match self.abandoned {
                        0 => return Ok(Some(reply)),
                        _ => self.abandoned -= 1,
                    }
                }
                () = sleep_until(self.silent_since + patience), if self.unanswered > 0 => {
                    return Err(io::ErrorKind::TimedOut.into());
                }
            }
        }
        Ok(None)
    }
}
