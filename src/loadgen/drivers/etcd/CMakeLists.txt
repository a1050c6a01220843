# etcd's load goes through the gRPC driver, which compiles etcd_requests.cc.
raftperf_cold(etcd_client.cc etcd_keys.cc etcd_members.cc etcd_probe.cc etcd_protocol.cc
  etcd_store.cc etcd_watch.cc)
