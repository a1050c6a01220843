// SPDX-License-Identifier: Apache-2.0
//! raftperf-openraft-server: openraft as a system under test. README.md says how to run it.

mod checksum;
mod disk;
mod group_commit;
mod http;
mod leadership;
mod log_store;
mod node;
mod options;
mod peers;
mod state_machine;
mod types;
#[cfg(test)]
mod vectors;
mod wire;

use std::io;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use clap::Parser;
use serde_json::json;
use tokio::net::{lookup_host, TcpListener, TcpSocket, TcpStream};
use tokio::runtime::Builder;
use tokio::signal::unix::{signal, SignalKind};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use crate::node::Node;
use crate::options::{Options, Protocol};
use crate::peers::Peers;

fn main() -> ExitCode {
    let options = Options::parse();
    let runtime = match options.threads {
        1 => Builder::new_current_thread().enable_all().build(),
        threads => {
            Builder::new_multi_thread().worker_threads(threads as usize).enable_all().build()
        }
    };
    let ended = runtime.map_err(|error| error.to_string()).and_then(|runtime| {
        let ended = runtime.block_on(run(options));
        runtime.shutdown_background();
        ended
    });
    match ended {
        Ok(()) => ExitCode::SUCCESS,
        Err(reason) => {
            eprintln!("raftperf-openraft-server: {reason}");
            ExitCode::FAILURE
        }
    }
}

async fn run(options: Options) -> Result<(), String> {
    let (address, raft_port_offset) = options.addresses()?;
    let clients = listen(&address).await?;
    let peers = listen(&options.raft_listen).await?;
    let node = Arc::new(Node::start(&options, Peers::new(raft_port_offset)).await?);
    let mut terminate = signal(SignalKind::terminate()).map_err(|error| error.to_string())?;
    let mut interrupt = signal(SignalKind::interrupt()).map_err(|error| error.to_string())?;
    println!(
        "{}",
        json!({
            "event": "ready", "system": "openraft", "node": options.node, "client": address,
            "raft": options.raft_listen, "pid": std::process::id(),
            "run_token": options.run_token, "durability": options.durability,
        })
    );

    let stop = CancellationToken::new();
    let connections = TaskTracker::new();
    tokio::spawn(accept_peers(peers, node.clone()));
    tokio::spawn(leadership::log_changes(node.raft.server_metrics()));
    if options.bootstrap && options.node == 0 {
        let (node, addresses) = (node.clone(), options.nodes.clone());
        tokio::spawn(async move { node.bootstrap(&addresses).await });
    }
    let accept = accept_clients(&clients, options.protocol, &node, &connections, &stop);
    tokio::select! {
        () = accept => {}
        reason = node.failure() => return Err(reason),
        _ = terminate.recv() => {}
        _ = interrupt.recv() => {}
    }
    node.close();
    stop.cancel();
    connections.close();
    let _ = tokio::time::timeout(options.drain_timeout, connections.wait()).await;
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

async fn accept_clients(
    listener: &TcpListener,
    protocol: Protocol,
    node: &Arc<Node>,
    connections: &TaskTracker,
    stop: &CancellationToken,
) {
    loop {
        let stream = accept(listener).await;
        match protocol {
            Protocol::Http => connections.spawn(http::serve(stream, node.clone(), stop.clone())),
            Protocol::Wire => connections.spawn(wire::serve(stream, node.clone(), stop.clone())),
        };
    }
}

async fn accept_peers(listener: TcpListener, node: Arc<Node>) {
    loop {
        let stream = accept(&listener).await;
        tokio::spawn(peers::serve(stream, node.raft.clone()));
    }
}
