// SPDX-License-Identifier: Apache-2.0
//
// Runs on the official etcd: started here, also with a database that is full, and running already,
// with other clients' keys, users and certificates.
#include <fmt/format.h>
#include <httplib.h>

#include <algorithm>
#include <atomic>
#include <thread>

#include "host/process.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class Etcd : public ToolTest {
 protected:
  void SetUp() override {
    if (shell("command -v etcd") != 0) {
      GTEST_SKIP() << "there is no etcd in PATH; apt-get install etcd-server";
    }
  }

  /// Runs it in `here()`; its exit status.
  [[nodiscard]] int shell(const std::string& script) const {
    std::filesystem::create_directories(here());
    Process process({.command = {"/bin/sh", "-c", script},
                     .name = "sh",
                     .environment = {},
                     .directory = here(),
                     .out = here() / "shell.out",
                     .err = here() / "shell.err"});
    return process.wait(60s).status;
  }

  [[nodiscard]] Words run_etcd(const Words& more) const {
    return Words{"run", "etcd", "--port-base", port(), "--out", out()} + more;
  }

  /// The answer to a request of etcd's JSON API.
  nlohmann::json ask(const std::string& path, const std::string& request) {
    httplib::Client client("127.0.0.1", ports().base());
    client.set_read_timeout(kLong);  // a put that meets a change of leader takes etcd 7 s
    const auto reply = client.Post("/v3/" + path, request, "application/json");
    EXPECT_TRUE(reply) << path << ": " << httplib::to_string(reply.error());
    return reply ? nlohmann::json::parse(reply->body, nullptr, false) : nlohmann::json();
  }

  [[nodiscard]] std::string nodes() const {
    const int base = ports().base();
    return fmt::format("127.0.0.1:{},127.0.0.1:{},127.0.0.1:{}", base, base + 1, base + 2);
  }
};

TEST_F(Etcd, WhatWasAcknowledgedWasApplied) {
  for (const char* profile : {"native", "transaction"}) {
    for (const Words& load : {Words{"--threads", "10"}, Words{"--mode", "open", "--rate", "300"}}) {
      const Ended ended = run(run_etcd({"--warmup", "300ms", "--measure", "1s", "--durability",
                                        "memory", "--profile", profile}) +
                              load);
      const auto record = read_record();
      SCOPED_TRACE(ended.out + ended.err);
      expect_books_close(record);
      expect_applied(record);
      EXPECT_GT(record.books.ok, 0U);
      EXPECT_TRUE(record.floor.rate_max_per_s);
      EXPECT_EQ(record.cluster.leader_at_start, 0);
      EXPECT_EQ(record.cluster.version.rfind("etcd 3.", 0), 0U) << record.cluster.version;
      std::filesystem::remove_all(out());
    }
  }
}

// Every knob is always passed, and etcd refuses a flag that it does not know.
TEST_F(Etcd, TheOneInPathTakesTheSameKnobsAndNamesItsVersion) {
  ASSERT_EQ(shell("etcd --version | sed -n 's/^etcd Version: /etcd /p'"), 0);
  const std::string version = read_file(here() / "shell.out");
  const Ended ended =
      run(run_etcd({"--executable", *cluster::find_program("etcd"), "--threads", "4", "--warmup",
                    "0s", "--measure", "1s", "--durability", "page-cache"}));
  const auto record = read_record();
  SCOPED_TRACE(ended.out + ended.err);
  expect_applied(record);
  EXPECT_EQ(record.cluster.version + '\n', version);
}

TEST_F(Etcd, ReadsAndWritesAreBookedApart) {
  for (const char* profile : {"native", "serializable", "transaction"}) {
    const Ended ended =
        run(run_etcd({"--reads", "50%", "--rate", "300", "--warmup", "0s", "--measure", "1s",
                      "--durability", "memory", "--profile", profile}));
    SCOPED_TRACE(ended.out + ended.err);
    expect_reads_apart(read_record());
    std::filesystem::remove_all(out());
  }
}

TEST_F(Etcd, TheKubernetesLoadCompactsFiveMinutesAndIsSized) {
  Process tool =
      start(run_etcd({"--workload", "kubernetes:100", "--value-size", "100", "--warmup", "0",
                      "--measure", "200s", "--compact-every", "20s", "--preload-history", "318s",
                      "--cluster-size", "1", "--durability", "memory"}));
  double deleted = 0;
  const auto has_compacted = [&] {
    const auto page = httplib::Client("127.0.0.1", ports().base()).Get("/metrics");
    const std::string name = "\netcd_debugging_mvcc_db_compaction_keys_total ";
    const std::size_t at = page ? page->body.find(name) : std::string::npos;
    deleted = at == std::string::npos ? 0 : std::stod(page->body.substr(at + name.size()));
    return deleted > 0;
  };
  ASSERT_TRUE(eventually(has_compacted, kLong));
  EXPECT_NEAR(deleted, 300 * (10 + 1.0 / 3 + 7 * 3000 / 3600.0), 10);  // At 2 s, up to 20 s before.
  const Ended ended = finish_after_seconds(tool, 1, [](const TimelineRow&) { return true; });
  SCOPED_TRACE(ended.out + ended.err);
  const record::RunRecord record = read_record();
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk);
  const record::NodeCostRecord& node = record.cost.at(0);
  EXPECT_GE(node.resident_peak_bytes.value(), node.resident_end_bytes.value());
  EXPECT_GE(record.leases.value().granted, 3U);
}

// A lower rate would not help, and nobody must be told so.
TEST_F(Etcd, AFullDatabaseIsQuoted) {
  Process tool = start(run_etcd({"--mode", "open", "--rate", "100", "--warmup", "0s", "--measure",
                                 "200s", "--timeout", "30s", "--value-size", "16KiB", "--set",
                                 "quota=2MiB", "--durability", "memory"}));
  // By completion: a backlog can delay the last success by seconds.
  const Ended ended = finish_after_seconds(tool, 3, [](const TimelineRow& row) {
    return row.number("ok") == 0 && row.number("ok_by_completion") == 0 && row.number("sent") > 0;
  });
  const auto record = read_record();
  SCOPED_TRACE(ended.out + ended.err);
  expect_books_close(record);
  const auto& events = record.cluster.events;
  const auto refusal = std::find_if(events.begin(), events.end(),
                                    [](const auto& event) { return event.code == "refuses_all"; });
  ASSERT_NE(refusal, events.end());
  EXPECT_EQ(refusal->detail, "RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded");
  EXPECT_EQ(ended.out.find("lower it"), std::string::npos);
  EXPECT_EQ(record.verification.status, VerificationStatus::kPassed)
      << "etcd applies some of what it refuses";
}

TEST_F(Etcd, ARunningClusterKeepsOtherClientsKeys) {
  const Ended started =
      run({"cluster", "start", "etcd", "--port-base", port(), "--durability", "memory"});
  ASSERT_EQ(started.status, 0) << started.err;
  ask("kv/put", R"({"key":"cmFmdHBlcmY=","value":"bWluZQ=="})");  // raftperf, without the slash
  for (const char* profile : {"native", "transaction"}) {
    // Another client writes meanwhile, and is none of our business.
    std::atomic<bool> over{false};
    int written = 0;
    std::thread other([&] {
      httplib::Client client("127.0.0.1", ports().base());
      client.set_read_timeout(1s);
      while (!over) {
        // etcd drops a put that arrives while the leader is being moved.
        const auto reply = client.Post("/v3/kv/put", R"({"key":"b3RoZXI="})", "application/json");
        written += reply && reply->status == 200 ? 1 : 0;
      }
    });
    const Ended ended = run({"run", "etcd", "--nodes", nodes(), "--threads", "4", "--warmup", "0s",
                             "--measure", "1s", "--profile", profile, "--out", out()});
    over = true;
    other.join();
    EXPECT_GT(written, 0);
    const auto record = read_record();
    SCOPED_TRACE(ended.out + ended.err);
    expect_books_close(record);
    expect_applied(record);
    EXPECT_EQ(record.durability, "memory");
    EXPECT_EQ(record.cluster.leader_at_start, 0);
    std::filesystem::remove_all(out());
    const auto left = ask("kv/range", R"({"key":"cmFm","range_end":"cmFn","keys_only":true})");
    EXPECT_EQ(left.value("count", ""), "2")
        << "that key, and raftperf/ready of the start: " << left;
  }
  EXPECT_EQ(run({"cluster", "stop", "etcd"}).status, 0);
}

/// One member that speaks TLS, and wants users once `want_users` was called.
class SecuredEtcd : public Etcd {
 protected:
  void SetUp() override {
    Etcd::SetUp();
    if (IsSkipped()) {
      return;
    }
    const std::string make = R"(set -e
      openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=ca -keyout ca.key -out ca.crt
      echo subjectAltName=IP:127.0.0.1 >names
      for who in server client; do
        openssl req -newkey rsa:2048 -nodes -subj /CN=$who -keyout $who.key -out $who.csr
        openssl x509 -req -days 2 -in $who.csr -CA ca.crt -CAkey ca.key -CAcreateserial \
          -extfile names -out $who.crt
      done
      printf 'secret\r\n  \r\n' >right; echo guess >wrong)";
    ASSERT_EQ(shell(make), 0) << read_file(here() / "shell.err");
  }

  /// Again, on its data, if it runs already.
  void start_server(const std::string& more) {
    server_.reset();
    const int port = ports().base();
    const std::string peer = fmt::format("http://127.0.0.1:{}", port + PortBlock::kPeersOffset);
    const std::string client = fmt::format("https://127.0.0.1:{}", port);
    server_.emplace(Process::Start{
        .command = {"/bin/sh", "-c",
                    fmt::format("exec etcd --name a --data-dir data --listen-client-urls {1} "
                                "--advertise-client-urls {1} --listen-peer-urls {0} "
                                "--initial-advertise-peer-urls {0} --initial-cluster a={0} "
                                "--cert-file server.crt --key-file server.key {2}",
                                peer, client, more)},
        .name = "sh",
        .environment = {},
        .directory = here(),
        .out = here() / "etcd.out",
        .err = here() / "etcd.err"});
    ASSERT_TRUE(
        eventually([&] { return !ask_secured("kv/range", R"({"key":"YQ=="})").empty(); }, 30s))
        << read_file(here() / "etcd.err");
  }

  nlohmann::json ask_secured(const std::string& path, const std::string& request) {
    httplib::Client client(fmt::format("https://127.0.0.1:{}", ports().base()),
                           here() / "client.crt", here() / "client.key");
    client.set_ca_cert_path(here() / "ca.crt");
    const auto reply = client.Post("/v3/" + path, request, "application/json");
    return reply && reply->status == 200 ? nlohmann::json::parse(reply->body, nullptr, false)
                                         : nlohmann::json();
  }

  void want_users() {
    for (const auto& [path, request] :
         {std::pair("auth/user/add", R"({"name":"root","password":"secret"})"),
          std::pair("auth/role/add", R"({"name":"root"})"),
          std::pair("auth/user/grant", R"({"user":"root","role":"root"})"),
          std::pair("auth/enable", "{}")}) {
      ASSERT_FALSE(ask_secured(path, request).empty()) << path;
    }
  }

  Ended measure(const std::string& access) {
    std::filesystem::remove_all(out());
    Words words{"run",       "etcd", "--nodes",  "127.0.0.1:" + port(),
                "--threads", "4",    "--warmup", "0s",
                "--measure", "1s",   "--out",    out()};
    return run(access.empty() ? words : words + Words{"--set", access});
  }

  void expect_measured(const std::string& access) {
    const Ended ended = measure(access);
    const auto record = read_record();
    SCOPED_TRACE(ended.out + ended.err);
    expect_books_close(record);
    EXPECT_GT(record.books.ok, 0U);
    EXPECT_EQ(record.verification.status, VerificationStatus::kPassed)
        << record.verification.detail;
  }

  void expect_refused(const std::string& access, const std::string& part) {
    const Ended ended = measure(access);
    EXPECT_NE(ended.status, 0);
    EXPECT_NE(ended.err.find(part), std::string::npos) << access << "\n" << ended.err;
  }

 private:
  std::optional<Process> server_;
};

TEST_F(SecuredEtcd, IsMeasuredWithCertificatesAndAPassword) {
  const std::string ca = "tls_ca=" + (here() / "ca.crt").string();
  const std::string all = fmt::format("{},tls_cert={}/client.crt,tls_key={}/client.key", ca,
                                      here().string(), here().string());
  start_server("--client-cert-auth --trusted-ca-file ca.crt");
  expect_refused("", "--cacert FILE");
  expect_refused(ca, "--cert");
  expect_refused(all + ",tls_server_name=other.example", "certificate");
  expect_refused("tls_ca=nowhere", "tls_ca 'nowhere': No such file or directory");
  expect_refused(ca + ",tls_cert=client.crt,tls_key=server.key", "not the private key of --cert");
  expect_refused("tls_ca=names", "expected PEM format");
  expect_measured(all);
  start_server("");  // etcd's JSON API does not know users behind client certificates
  want_users();
  expect_refused(ca + ",user=root,password_file=wrong", "authentication failed");
  expect_measured(ca + ",user=root,password_file=right");
}

}  // namespace
}  // namespace raftperf::e2e
