// SPDX-License-Identifier: Apache-2.0
//! One-way messages to a peer, for a library that tolerates their loss.

use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use tokio::sync::Notify;

use super::{connect, frames};

/// Unsent bytes above which messages are refused.
const BACKLOG_MAX: usize = 64 << 20;
const RETRY: Duration = Duration::from_millis(50);

/// Keeps a connection to one peer. Messages arrive in order, or not at all.
#[derive(Default)]
pub struct Outbox {
    /// `None` while there is no connection.
    frames: Mutex<Option<Vec<u8>>>,
    filled: Notify,
}

impl Outbox {
    /// Connects in the background, again and again. [`connect`] explains `patience`.
    pub fn open(address: String, patience: Duration) -> Arc<Self> {
        let outbox = Arc::new(Self::default());
        let own = outbox.clone();
        tokio::spawn(async move {
            loop {
                let _ = own.deliver(&address, patience).await;
                *own.frames() = None;
                tokio::time::sleep(RETRY).await;
            }
        });
        outbox
    }

    /// Queues the message that `encode` appends to its argument, and never waits. False if the
    /// peer is unreachable or too far behind.
    pub fn send(&self, encode: impl FnOnce(&mut Vec<u8>)) -> bool {
        match &mut *self.frames() {
            Some(buffer) if buffer.len() < BACKLOG_MAX => frames::push(buffer, encode),
            _ => return false,
        }
        self.filled.notify_one();
        true
    }

    /// Returns when the connection has ended.
    async fn deliver(&self, address: &str, patience: Duration) -> io::Result<()> {
        let (mut reader, mut writer) = connect(address, patience).await?;
        *self.frames() = Some(Vec::new());
        loop {
            tokio::select! {
                biased;
                () = self.filled.notified() => {}
                // The peer sends nothing. Its end is noticed here before a message is lost to it.
                ended = reader.receive() => return ended.map(drop),
            }
            writer.take(self.frames().as_mut().expect("there is a connection"));
            writer.flush().await?;
        }
    }

    fn frames(&self) -> MutexGuard<'_, Option<Vec<u8>>> {
        self.frames.lock().expect("a panic aborts the process")
    }
}

#[cfg(test)]
mod tests {
    use tokio::net::TcpListener;

    use super::*;
    use crate::peers::split;

    #[tokio::test]
    async fn refuses_without_a_connection_and_replaces_a_lost_one() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let outbox = Outbox::open(address, Duration::from_secs(60));
        assert!(!outbox.send(|buffer| buffer.push(0)));
        for first in [1, 3] {
            let (mut reader, _writer) = split(listener.accept().await.unwrap().0);
            while !outbox.send(|buffer| buffer.push(first)) {
                tokio::task::yield_now().await;
            }
            assert!(outbox.send(|buffer| buffer.push(first + 1)));
            assert_eq!(reader.receive().await.unwrap()[..], [first]);
            assert_eq!(reader.receive().await.unwrap()[..], [first + 1]);
        }
    }
}
