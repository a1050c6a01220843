# Status only: etcd's load goes through the gRPC driver.
raftperf_protocol(etcd_client.cc etcd_keys.cc etcd_probe.cc etcd_protocol.cc)
