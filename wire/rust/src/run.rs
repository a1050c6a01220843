// SPDX-License-Identifier: Apache-2.0
//! A server's process: its listeners, its ready line and its end.

use std::fmt::Display;
use std::future::Future;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use std::{env, io, panic, process};

use serde_json::json;
use tokio::net::{lookup_host, TcpListener, TcpSocket, TcpStream};
use tokio::runtime::Builder;
use tokio::signal::unix::{signal, SignalKind};
use tokio::sync::watch;

use crate::handover::hand_over;
use crate::{Options, Raft};

/// Tells a client's connection about SIGTERM. The process waits until all of these are dropped.
pub struct Stop(pub(crate) watch::Receiver<bool>);

impl Stop {
    pub fn is_requested(&self) -> bool {
        *self.0.borrow()
    }

    pub async fn requested(&mut self) {
        let _ = self.0.wait_for(|is_requested| *is_requested).await;
    }
}

/// The program: listens, starts the library with `start`, and serves until SIGTERM.
pub fn run<R: Raft>(
    system: &str,
    options: &Options,
    start: impl Future<Output = Result<Arc<R>, String>>,
) {
    // Tokio would end only the task, and leave a node that runs without one of its parts.
    let report = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        report(panic);
        process::abort();
    }));
    let runtime = match options.threads as usize {
        0 => Builder::new_multi_thread().enable_all().build(),
        1 => Builder::new_current_thread().enable_all().build(),
        threads => Builder::new_multi_thread().worker_threads(threads).enable_all().build(),
    };
    let runtime = runtime.unwrap_or_else(|error| fail(error));
    if let Err(reason) = runtime.block_on(serve(system, options, start)) {
        fail(reason);
    }
    runtime.shutdown_background();
}

/// Ends the process with one line and status 1.
pub fn fail(reason: impl Display) -> ! {
    let program = PathBuf::from(env::args_os().next().unwrap_or_default());
    eprintln!("{}: {reason}", program.file_name().unwrap_or_default().to_string_lossy());
    process::exit(1)
}

async fn serve<R: Raft>(
    system: &str,
    options: &Options,
    start: impl Future<Output = Result<Arc<R>, String>>,
) -> Result<(), String> {
    let address = options.client_address()?;
    for node in &options.nodes {
        options.raft_address(node)?;
    }
    let clients = listen(address).await?;
    let peers = listen(&options.raft_listen).await?;
    let node = start.await?;
    let mut terminate = signal(SignalKind::terminate()).map_err(|error| error.to_string())?;
    let mut interrupt = signal(SignalKind::interrupt()).map_err(|error| error.to_string())?;
    println!(
        "{}",
        json!({
            "event": "ready", "system": system, "node": options.node, "client": address,
            "raft": options.raft_listen, "pid": process::id(),
            "run_token": options.run_token, "durability": options.durability,
        })
    );

    tokio::spawn(accept_peers(peers, node.clone()));
    let stop = watch::Sender::new(false);
    loop {
        tokio::select! {
            stream = accept(&clients) => {
                tokio::spawn(node.clone().serve_client(stream, Stop(stop.subscribe())));
            }
            _ = terminate.recv() => break,
            _ = interrupt.recv() => break,
        }
    }
    let _ = tokio::time::timeout(options.drain_timeout, hand_over(&*node, options)).await;
    stop.send_replace(true);
    let _ = tokio::time::timeout(options.drain_timeout, stop.closed()).await;
    Ok(())
}

/// With room for all the connections that a client makes at once: `TcpListener::bind` has 128.
async fn listen(address: &str) -> Result<TcpListener, String> {
    let listening = async {
        let mut addresses = lookup_host(address).await?;
        let address = addresses.next().ok_or_else(|| io::Error::other("no such host"))?;
        let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
        socket.set_reuseaddr(true)?;
        socket.bind(address)?;
        socket.listen(4096)
    };
    listening.await.map_err(|error: io::Error| format!("cannot listen on {address}: {error}"))
}

/// The next connection. Being out of descriptors ends when somebody closes one.
async fn accept(listener: &TcpListener) -> TcpStream {
    loop {
        match listener.accept().await {
            Ok((stream, _)) if stream.set_nodelay(true).is_ok() => return stream,
            Ok(_) => {}
            Err(_) => tokio::time::sleep(Duration::from_millis(10)).await,
        }
    }
}

async fn accept_peers(listener: TcpListener, node: Arc<impl Raft>) {
    loop {
        let stream = accept(&listener).await;
        tokio::spawn(node.clone().serve_peer(stream));
    }
}
