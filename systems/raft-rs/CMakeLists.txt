raftperf_rust_system(raft-rs)
