// SPDX-License-Identifier: Apache-2.0
//! Three real nodes on free ports, spoken to in the wire protocol, and stopped with the test.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::process::{Child, Command, Stdio};
use std::sync::Mutex;
use std::time::{Duration, Instant};

pub const PROGRAM: &str = env!("CARGO_BIN_EXE_raftperf-raft-rs-server");
const NODES: usize = 3;
const PATIENCE: Duration = Duration::from_secs(30);

pub const OK: u8 = 0;
pub const NOT_LEADER: u8 = 2;

/// Waits for `condition`, or fails the test.
pub fn eventually(what: &str, mut condition: impl FnMut() -> bool) {
    let start = Instant::now();
    while !condition() {
        assert!(start.elapsed() < PATIENCE, "still waiting: {what}");
        std::thread::sleep(Duration::from_millis(20));
    }
}

/// The first client port, which the others and then the raft ports follow. openraft's tests take
/// the lower half of each block of 20, and other tests none below 15000.
fn free_ports() -> usize {
    let is_free = |port| TcpListener::bind(("127.0.0.1", port as u16)).is_ok();
    let blocks = (std::process::id() as usize..).map(|block| 12_010 + block % 150 * 20);
    blocks.take(150).find(|first| (*first..first + 2 * NODES).all(is_free)).expect("free ports")
}

fn number(bytes: &[u8]) -> u64 {
    u64::from_le_bytes(*bytes.first_chunk().unwrap())
}

pub struct Cluster {
    first_port: usize,
    processes: Vec<Child>,
}

impl Drop for Cluster {
    fn drop(&mut self) {
        (0..self.processes.len()).for_each(|node| self.kill(node));
    }
}

impl Cluster {
    pub fn start(options: &str) -> Self {
        static CHOOSING_PORTS: Mutex<()> = Mutex::new(());
        let _choosing = CHOOSING_PORTS.lock();
        let mut cluster = Self { first_port: free_ports(), processes: Vec::new() };
        let all = Vec::from_iter((0..NODES).map(|node| cluster.address(node))).join(",");
        for node in 0..NODES {
            let raft = cluster.address(NODES + node);
            let words = format!("--node {node} --nodes {all} --raft-listen {raft} {options}");
            let process =
                Command::new(PROGRAM).args(words.split(' ')).stdout(Stdio::piped()).spawn();
            cluster.processes.push(process.unwrap());
            let mut ready = BufReader::new(cluster.processes[node].stdout.take().unwrap()).lines();
            assert!(ready.next().expect("a ready line").unwrap().contains("ready"));
        }
        cluster
    }

    fn address(&self, offset: usize) -> String {
        format!("127.0.0.1:{}", self.first_port + offset)
    }

    pub fn kill(&mut self, node: usize) {
        let _ = self.processes[node].kill();
        let _ = self.processes[node].wait();
    }

    /// `name` is STOP or CONT.
    pub fn signal(&self, node: usize, name: &str) {
        let pid = self.processes[node].id().to_string();
        assert!(Command::new("kill").args(["-s", name, &pid]).status().unwrap().success());
    }

    /// The node that took a write, and then the others.
    pub fn roles(&self) -> [usize; NODES] {
        let mut leader = None;
        eventually("a leader", || {
            leader = (0..NODES).find(|node| self.put(*node, b"first") == OK);
            leader.is_some()
        });
        eventually("all agree", || self.agree());
        std::array::from_fn(|step| (leader.unwrap() + step) % NODES)
    }

    /// The applied index, the operation count and the checksum.
    pub fn progress(&self, node: usize) -> [u64; 3] {
        let status = self.request(node, 5, &[]).1;
        [32, 40, 48].map(|offset| number(&status[offset..]))
    }

    pub fn agree(&self) -> bool {
        (1..NODES).all(|node| self.progress(node) == self.progress(0))
    }

    /// Always of the same key. Returns the status.
    pub fn put(&self, node: usize, value: &[u8]) -> u8 {
        self.request(node, 10, &[&[0; 8], value].concat()).0
    }

    pub fn get_value(&self, node: usize) -> (u8, Vec<u8>) {
        self.request(node, 11, &[0; 8])
    }

    pub fn delay_apply(&self, node: usize, nanoseconds: u64) -> u64 {
        number(&self.request(node, 12, &nanoseconds.to_le_bytes()).1)
    }

    /// The status and the body of the reply.
    fn request(&self, node: usize, kind: u8, body: &[u8]) -> (u8, Vec<u8>) {
        let mut stream = TcpStream::connect(self.address(node)).unwrap();
        stream.set_read_timeout(Some(PATIENCE)).unwrap();
        let mut call = |kind: u8, body: &[u8]| {
            let mut header = [0; 16];
            header[..4].copy_from_slice(&(body.len() as u32).to_le_bytes());
            header[4] = kind;
            stream.write_all(&[&header, body].concat()).unwrap();
            stream.read_exact(&mut header).unwrap();
            let mut reply = vec![0; number(&header) as u32 as usize];
            stream.read_exact(&mut reply).unwrap();
            (header[5], reply)
        };
        assert_eq!(call(1, b"RAFTWIRE\x04\0\x04\0").0, OK);
        call(kind, body)
    }
}
