// SPDX-License-Identifier: Apache-2.0
//! Real nodes on free ports, spoken to over HTTP, and stopped with the test.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use serde_json::Value;

pub const PROGRAM: &str = env!("CARGO_BIN_EXE_raftperf-openraft-server");
const PATIENCE: Duration = Duration::from_secs(30);

pub struct Cluster {
    nodes: Vec<Node>,
    data: PathBuf,
}

struct Node {
    command: Vec<String>,
    address: String,
    process: Child,
    ready: Value,
}

/// Waits for `condition`, or fails the test.
pub fn eventually(what: &str, mut condition: impl FnMut() -> bool) {
    let start = Instant::now();
    while !condition() {
        assert!(start.elapsed() < PATIENCE, "still waiting: {what}");
        std::thread::sleep(Duration::from_millis(20));
    }
}

/// The first of `nodes` client ports, whose raft ports follow them. Other tests that run meanwhile
/// take none below 15000.
fn free_ports(nodes: u16) -> u16 {
    let is_free = |port| TcpListener::bind(("127.0.0.1", port)).is_ok();
    let mut first = 12_000 + (std::process::id() % 150) as u16 * 20;
    while !(first..first + 2 * nodes).all(is_free) || !claim(first) {
        first = 12_000 + (first - 12_000 + 20) % 3_000;
    }
    first
}

/// Blocks of ports are given once to the tests of one program, which run at the same time.
fn claim(first: u16) -> bool {
    static TAKEN: std::sync::Mutex<Vec<u16>> = std::sync::Mutex::new(Vec::new());
    let mut taken = TAKEN.lock().unwrap();
    let is_new = !taken.contains(&first);
    taken.push(first);
    is_new
}

impl Node {
    fn start(command: Vec<String>, address: String) -> Self {
        let mut process =
            Command::new(PROGRAM).args(&command).stdout(Stdio::piped()).spawn().unwrap();
        let mut line = String::new();
        BufReader::new(process.stdout.take().unwrap()).read_line(&mut line).unwrap();
        let ready = serde_json::from_str::<Value>(&line).expect("a ready line");
        assert_eq!(ready["event"], "ready");
        Self { command, address, process, ready }
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        self.nodes.clear();
        let _ = std::fs::remove_dir_all(&self.data);
    }
}

impl Cluster {
    pub fn start(nodes: u16, arguments: &[&str]) -> Self {
        let first = free_ports(nodes);
        let address = |i: u16| format!("127.0.0.1:{}", first + i);
        let all = (0..nodes).map(address).collect::<Vec<_>>().join(",");
        let data = std::env::temp_dir().join(format!("raftperf-{}-{first}", std::process::id()));
        let start = |i: u16| {
            let (node, raft) = (i.to_string(), address(nodes + i));
            let dir = data.join(&node).display().to_string();
            let own = ["--node", &node, "--nodes", &all, "--raft-listen", &raft, "--dir", &dir];
            let command = own.iter().chain(arguments).map(|word| (*word).to_owned()).collect();
            Node::start(command, address(i))
        };
        Self { nodes: (0..nodes).map(start).collect(), data }
    }

    pub fn address(&self, node: usize) -> &str {
        &self.nodes[node].address
    }

    pub fn ready(&self, node: usize) -> &Value {
        &self.nodes[node].ready
    }

    pub fn kill(&mut self, node: usize) {
        self.nodes[node].process.kill().unwrap();
        self.nodes[node].process.wait().unwrap();
    }

    /// With the same command and data directory.
    pub fn restart(&mut self, node: usize) {
        let Node { command, address, .. } = &self.nodes[node];
        self.nodes[node] = Node::start(command.clone(), address.clone());
    }

    /// SIGTERM; its exit status.
    pub fn terminate(&mut self, node: usize) -> Option<i32> {
        let process = &mut self.nodes[node].process;
        let pid = process.id().to_string();
        assert!(Command::new("kill").args(["-TERM", &pid]).status().unwrap().success());
        process.wait().unwrap().code()
    }

    pub fn get(&self, node: usize, path: &str) -> (u16, String) {
        self.request(node, "GET", path, "").unwrap()
    }

    /// If the machine has stood still, a leader takes no writes until it hears its followers again.
    pub fn post(&self, node: usize, path: &str, body: &str) -> (u16, String) {
        let mut reply = (0, String::new());
        eventually("the leader's lease", || {
            reply = self.request(node, "POST", path, body).unwrap();
            !reply.1.contains("LeaseExpired")
        });
        reply
    }

    pub fn status(&self, node: usize) -> Value {
        serde_json::from_str(&self.get(node, "/raftperf/status").1).unwrap()
    }

    /// The node that leads and has committed something.
    pub fn leader(&self) -> usize {
        let mut leader = 0;
        eventually("a leader", || {
            let found = (0..self.nodes.len()).find(|node| {
                let status = self.request(*node, "GET", "/raftperf/status", "");
                status.is_ok_and(|(_, body)| body.contains(r#""role":"leader""#))
                    && self.post(*node, "/consistent_read", r#""""#).1.starts_with(r#"{"Ok""#)
            });
            leader = found.unwrap_or(leader);
            found.is_some()
        });
        leader
    }

    /// Whether all nodes have applied the same.
    pub fn agree(&self) -> bool {
        let progress = |node| {
            let status = self.status(node);
            (status["applied_index"].clone(), status["checksum"].clone())
        };
        (1..self.nodes.len()).all(|node| progress(node) == progress(0))
    }

    fn request(
        &self,
        node: usize,
        method: &str,
        path: &str,
        body: &str,
    ) -> std::io::Result<(u16, String)> {
        let mut stream = TcpStream::connect(&self.nodes[node].address)?;
        stream.set_read_timeout(Some(PATIENCE))?;
        let length = body.len();
        let request = format!(
            "{method} {path} HTTP/1.1\r\nhost: test\r\nconnection: close\r\n\
             content-length: {length}\r\n\r\n{body}"
        );
        // A server that refuses a long body may close before it has read it all.
        let _ = stream.write_all(request.as_bytes());
        let mut reply = Vec::new();
        let _ = stream.read_to_end(&mut reply);
        let reply = String::from_utf8_lossy(&reply);
        let (head, body) = reply.split_once("\r\n\r\n").ok_or(std::io::ErrorKind::UnexpectedEof)?;
        let status = head.split(' ').nth(1).and_then(|status| status.parse().ok());
        Ok((status.expect("a status"), body.to_owned()))
    }
}
