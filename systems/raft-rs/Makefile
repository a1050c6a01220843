SYSTEM := raft-rs
include ../../common.mk
