// SPDX-License-Identifier: Apache-2.0
//! HTTP/1.1: the routes of upstream's key-value example with its JSON, and the status
//! document of raftperf.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use http_body_util::{BodyExt, Full, Limited};
use hyper::body::Incoming;
use hyper::header::CONTENT_TYPE;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::TokioIo;
use openraft::async_runtime::WatchReceiver;
use openraft::errors::{Infallible, RaftError};
use openraft::BasicNode;
use raftperf_wire::{NodeId, Raft, Role, Stop};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::json;
use tokio::net::TcpStream;

use crate::node::Node;
use crate::types::{Command, TypeConfig};

/// A value of 16 MiB, with room for its key and the JSON around them.
const BODY_MAX: usize = 17 << 20;

type Reply = Response<Full<Bytes>>;

/// Why a request has no answer of its route.
enum Failure {
    Refused(StatusCode, String),
    /// Whatever was answered might be false.
    Unknown,
}

#[derive(Deserialize)]
enum Write {
    Set { key: Arc<str>, value: Arc<str> },
}

#[derive(Deserialize)]
struct Transfer {
    node: NodeId,
}

/// Serves one connection until its client closes it, or until `stop` and the request that is
/// open then is answered.
pub async fn serve(stream: TcpStream, node: Arc<Node>, mut stop: Stop) {
    let service = service_fn(|request| answer(&node, request));
    let connection = http1::Builder::new().serve_connection(TokioIo::new(stream), service);
    let mut connection = std::pin::pin!(connection);
    // What breaks a connection is its client's business; there is nobody to tell.
    tokio::select! {
        _ = connection.as_mut() => return,
        () = stop.requested() => connection.as_mut().graceful_shutdown(),
    }
    let _ = connection.await;
}

/// An error closes the connection without an answer.
async fn answer(node: &Arc<Node>, request: Request<Incoming>) -> Result<Reply, &'static str> {
    match route(node, request).await {
        Ok(reply) => Ok(reply),
        Err(Failure::Refused(status, reason)) => {
            Ok(reply(status, json!({ "error": reason }).to_string()))
        }
        Err(Failure::Unknown) => Err("the write may or may not be applied"),
    }
}

async fn route(node: &Arc<Node>, request: Request<Incoming>) -> Result<Reply, Failure> {
    let (head, body) = request.into_parts();
    let body = Limited::new(body, BODY_MAX).collect().await.map_err(|error| {
        let reason = format!("{error}; raftperf's server takes bodies of up to {BODY_MAX} bytes");
        Failure::Refused(StatusCode::PAYLOAD_TOO_LARGE, reason)
    })?;
    let body = body.to_bytes();
    match (head.method, head.uri.path()) {
        (Method::POST, "/write") => {
            let Write::Set { key, value } = parse(&body)?;
            write(node, Command::Set { key, value }).await
        }
        (Method::POST, "/raftperf/append") if !body.is_empty() => {
            write(node, Command::Append { payload: body }).await
        }
        (Method::POST, "/read") => Ok(read(node, &parse::<String>(&body)?)),
        (Method::POST, "/consistent_read") => {
            let key = parse::<String>(&body)?;
            match node.linearize().await {
                Ok(()) => Ok(read(node, &key)),
                Err(error) => Ok(ok(&Err::<(), _>(error))),
            }
        }
        (Method::GET, "/metrics") => {
            let metrics = node.metrics.borrow_watched().clone();
            Ok(ok(&Ok::<_, Infallible>(metrics)))
        }
        (Method::POST, "/init") => {
            let nodes = members(node, parse(&body)?);
            Ok(ok(&node.raft.initialize(nodes).await))
        }
        (Method::POST, "/add-learner") => {
            let (id, address) = parse::<(NodeId, String)>(&body)?;
            Ok(ok(&node.raft.add_learner(id, BasicNode::new(address), true).await))
        }
        (Method::POST, "/change-membership") => {
            let members = parse::<BTreeSet<NodeId>>(&body)?;
            Ok(ok(&node.raft.change_membership(members, false).await))
        }
        (Method::GET, "/raftperf/status") => Ok(ok(&status(node))),
        (Method::GET, "/raftperf/applied-writes") => applied_writes(node, head.uri.query()),
        (Method::POST, "/raftperf/write") => probe(node).await,
        (Method::POST, "/raftperf/delay-apply") => {
            Ok(ok(&node.state.apply_time.delay(parse(&body)?)))
        }
        (Method::POST, "/raftperf/transfer-leader") => {
            transfer_leader(node, parse::<Transfer>(&body)?.node).await.map_err(unavailable)?;
            Ok(ok(&json!({})))
        }
        (method, path) => {
            Err(Failure::Refused(StatusCode::NOT_FOUND, format!("there is no {method} {path}")))
        }
    }
}

/// As upstream: 200 whatever came of it; the body says.
async fn write(node: &Node, command: Command) -> Result<Reply, Failure> {
    let written = node.write(command).await.ok_or(Failure::Unknown)?;
    Ok(ok(&written.map_err(RaftError::<TypeConfig, _>::APIError)))
}

async fn transfer_leader(node: &Node, to: NodeId) -> Result<(), String> {
    let status = node.status();
    match (status.role, status.leader) {
        (Role::Leader, _) if to == node.id => Ok(()),
        (Role::Leader, _) => node.transfer_leader(to).await,
        (_, Some(leader)) => Err(format!("node {} does not lead; node {leader} does", node.id)),
        (_, None) => Err("no leader is known".to_owned()),
    }
}

fn read(node: &Node, key: &str) -> Reply {
    ok(&Ok::<_, Infallible>(node.state.text(key).unwrap_or_default()))
}

/// No nodes stand for this one alone.
fn members(node: &Node, nodes: Vec<(NodeId, String)>) -> BTreeMap<NodeId, BasicNode> {
    if nodes.is_empty() {
        return BTreeMap::from([(node.id, BasicNode::new(&node.address))]);
    }
    nodes.into_iter().map(|(id, address)| (id, BasicNode::new(address))).collect()
}

fn status(node: &Node) -> serde_json::Value {
    let status = node.status();
    json!({
        "node": status.node,
        "role": status.role,
        "leader": status.leader,
        "term": status.term,
        "commit_index": status.commit_index,
        "applied_index": status.applied_index,
        "operation_count": status.operation_count,
        "checksum": status.checksum.to_string(),
        "run_token": status.run_token.to_string(),
        "applied_writes": true,
    })
}

fn applied_writes(node: &Node, query: Option<&str>) -> Result<Reply, Failure> {
    let number = |name: &str| {
        let mut pairs = query.unwrap_or_default().split('&');
        let value = pairs.find_map(|pair| pair.strip_prefix(name)?.strip_prefix('=')?.parse().ok());
        value.ok_or_else(|| Failure::Refused(StatusCode::BAD_REQUEST, format!("{name} is missing")))
    };
    let words = node.state.applied_writes(number("stream")?, number("from")?);
    let page: Vec<u8> = words.into_iter().flat_map(u64::to_le_bytes).collect();
    Ok(Response::new(Full::new(page.into())))
}

async fn probe(node: &Node) -> Result<Reply, Failure> {
    match node.write(Command::Append { payload: Bytes::from_static(&[0; 8]) }).await {
        Some(Ok(_)) => Ok(ok(&json!({}))),
        Some(Err(error)) => Err(unavailable(error.to_string())),
        None => Err(Failure::Unknown),
    }
}

fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, Failure> {
    serde_json::from_slice(body)
        .map_err(|error| Failure::Refused(StatusCode::BAD_REQUEST, error.to_string()))
}

fn unavailable(reason: String) -> Failure {
    Failure::Refused(StatusCode::SERVICE_UNAVAILABLE, reason)
}

fn ok<T: Serialize>(value: &T) -> Reply {
    reply(StatusCode::OK, serde_json::to_vec(value).expect("these types are JSON"))
}

fn reply(status: StatusCode, body: impl Into<Bytes>) -> Reply {
    Response::builder()
        .status(status)
        .header(CONTENT_TYPE, "application/json")
        .body(Full::new(body.into()))
        .expect("a status and one header")
}
