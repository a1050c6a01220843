// SPDX-License-Identifier: Apache-2.0
//! Connections between nodes. A frame is its length as a little-endian u32, and a message in
//! whatever format the server chooses.

mod frames;
mod outbox;

use std::io;
use std::time::Duration;

use socket2::SockRef;
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::TcpStream;

pub use frames::{FrameReader, FrameWriter};
pub use outbox::Outbox;

pub type Reader = FrameReader<OwnedReadHalf>;
pub type Writer = FrameWriter<OwnedWriteHalf>;

/// Gives up after `patience`, as the connection does on bytes that go unacknowledged for that
/// long. TCP's own back-off would otherwise prolong a partition by seconds.
pub async fn connect(address: &str, patience: Duration) -> io::Result<(Reader, Writer)> {
    let stream = tokio::time::timeout(patience, TcpStream::connect(address)).await??;
    stream.set_nodelay(true)?;
    SockRef::from(&stream).set_tcp_user_timeout(Some(patience))?;
    Ok(split(stream))
}

pub fn split(stream: TcpStream) -> (Reader, Writer) {
    let (read, write) = stream.into_split();
    (FrameReader::new(read), FrameWriter::new(write))
}
