// SPDX-License-Identifier: Apache-2.0
//! Frames on a stream. Every wait here may be cancelled without losing a byte.

use std::{io, mem};

use bytes::{Buf, Bytes, BytesMut};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};

const LENGTH_BYTES: usize = 4;
/// Above it a length is taken for something else than this protocol.
const FRAME_MAX: usize = 1 << 30;
const READ_BYTES: usize = 64 << 10;
/// What a connection keeps for its next messages after longer ones.
const KEPT_BYTES: usize = 1 << 20;

pub struct FrameReader<S> {
    stream: S,
    /// Received and not yet returned, which may be more than one frame.
    buffer: BytesMut,
}

impl<S: AsyncRead + Unpin> FrameReader<S> {
    pub fn new(stream: S) -> Self {
        Self { stream, buffer: BytesMut::new() }
    }

    /// The next message. The end of the stream is an error.
    pub async fn receive(&mut self) -> io::Result<Bytes> {
        loop {
            if let Some((length, rest)) = self.buffer.split_first_chunk() {
                let length = u32::from_le_bytes(*length) as usize;
                if length > FRAME_MAX {
                    return Err(io::Error::other("this is not another node"));
                }
                if rest.len() >= length {
                    self.buffer.advance(LENGTH_BYTES);
                    return Ok(self.buffer.split_to(length).freeze());
                }
            }
            // With room to spare a read takes all that has come, and need not be followed by one
            // that finds nothing. Messages in the log keep their buffer, so it is used up first.
            if self.buffer.capacity() - self.buffer.len() < READ_BYTES / 8 {
                self.buffer.reserve(READ_BYTES);
            }
            if self.stream.read_buf(&mut self.buffer).await? == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
        }
    }
}

/// Collects frames, so that one system call writes many.
pub struct FrameWriter<S> {
    stream: S,
    buffer: Vec<u8>,
    written: usize,
}

impl<S: AsyncWrite + Unpin> FrameWriter<S> {
    pub fn new(stream: S) -> Self {
        Self { stream, buffer: Vec::new(), written: 0 }
    }

    /// Adds the message that `encode` appends to its argument.
    pub fn push(&mut self, encode: impl FnOnce(&mut Vec<u8>)) {
        push(&mut self.buffer, encode);
    }

    /// Bytes held. They are released together, once the last is written.
    pub fn backlog(&self) -> usize {
        self.buffer.len()
    }

    pub async fn flush(&mut self) -> io::Result<()> {
        while self.written < self.buffer.len() {
            match self.stream.write(&self.buffer[self.written..]).await? {
                0 => return Err(io::ErrorKind::WriteZero.into()),
                bytes => self.written += bytes,
            }
        }
        self.written = 0;
        self.buffer.clear();
        self.buffer.shrink_to(KEPT_BYTES);
        Ok(())
    }

    /// Takes frames that [`push`] made, and leaves an empty buffer. REQUIRES: no backlog.
    pub(super) fn take(&mut self, frames: &mut Vec<u8>) {
        mem::swap(&mut self.buffer, frames);
    }
}

pub(super) fn push(buffer: &mut Vec<u8>, encode: impl FnOnce(&mut Vec<u8>)) {
    let start = buffer.len();
    buffer.extend([0; LENGTH_BYTES]);
    encode(buffer);
    let length = buffer.len() - start - LENGTH_BYTES;
    assert!(length <= FRAME_MAX, "a message of {length} bytes is too long for another node");
    buffer[start..start + LENGTH_BYTES].copy_from_slice(&(length as u32).to_le_bytes());
}

#[cfg(test)]
mod tests {
    use std::future::ready;

    use super::*;

    #[tokio::test]
    async fn frames_are_read_as_written_whatever_the_pieces() {
        let messages = [0, 1, 100_000, 2 * KEPT_BYTES, 3].map(|length| vec![length as u8; length]);
        for piece in [1000, 10 * KEPT_BYTES] {
            let (near, far) = tokio::io::duplex(piece);
            let write = async {
                let mut writer = FrameWriter::new(near);
                for message in &messages {
                    writer.push(|buffer| buffer.extend_from_slice(message));
                    tokio::select! {
                        biased;
                        flushed = writer.flush() => flushed.unwrap(),
                        () = ready(()) => {} // Cancels it in the middle of a frame.
                    }
                }
                writer.flush().await.unwrap();
                assert!(writer.buffer.capacity() <= KEPT_BYTES);
                writer.stream.write_all(&[9, 0, 0, 0, 8]).await.unwrap(); // Part of one more.
            };
            let read = async {
                let mut reader = FrameReader::new(far);
                for message in &messages {
                    assert_eq!(reader.receive().await.unwrap(), message);
                }
                let cut_off = reader.receive().await.unwrap_err();
                assert_eq!(cut_off.kind(), io::ErrorKind::UnexpectedEof);
            };
            tokio::join!(write, read);
        }
    }

    #[tokio::test]
    async fn a_length_that_no_node_sends_is_refused() {
        let refused = FrameReader::new(&[0xff; 8][..]).receive().await.unwrap_err();
        assert_eq!(refused.to_string(), "this is not another node");
    }
}
