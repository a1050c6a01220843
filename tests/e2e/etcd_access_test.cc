// SPDX-License-Identifier: Apache-2.0
#include <httplib.h>

#include <fstream>
#include <regex>

#include "drivers/status_probe.h"
#include "tests/e2e/server_test_base.h"

namespace raftperf::e2e {
namespace {

/// Whatever etcdctl reaches is measured.
class EtcdAccess : public ServerTest {
 protected:
  void SetUp() override {
    if (!succeeds("command -v etcd; command -v etcdctl")) {
      GTEST_SKIP() << "needs etcd and etcdctl; apt-get install etcd-server etcd-client";
    }
  }

  [[nodiscard]] std::string url(int node) const { return scheme_ + address(node); }
  [[nodiscard]] std::string peer(int node) const {
    return "http://" + address(PortBlock::kPeersOffset + node);
  }
  [[nodiscard]] std::string etcdctl(int node = 0) const {
    return fmt::format("etcdctl --dial-timeout 20s --command-timeout 20s --endpoints {} {} ",
                       url(node), access_);
  }
  [[nodiscard]] Words at(int node) const { return {"etcd", "--endpoints", url(node)}; }

  /// None of them has the JSON gateway.
  void start_members(int count, const std::string& flags = "", int first = 0) {
    std::string peers;
    for (int i = first; i < first + count; ++i) {
      peers += fmt::format("{}m{}={}", i == first ? "" : ",", i, peer(i));
    }
    for (int i = first; i < first + count; ++i) {
      started_servers.push_back(spawn(fmt::format(
          "exec etcd --name m{0} --listen-client-urls {1} --advertise-client-urls {1} "
          "--listen-peer-urls {2} --initial-advertise-peer-urls {2} --initial-cluster {3} "
          "--unsafe-no-fsync --pre-vote --enable-grpc-gateway=false --bcrypt-cost 4 {4}",
          i, url(i), peer(i), peers, flags)));
    }
    for (int i = first; i < first + count; ++i) {
      await(i);
    }
  }

  void await(int node) {
    const auto endpoint = *net::parse_endpoint(address(node));
    ASSERT_TRUE(eventually(
        [&] { return net::connect_to(endpoint, 1s) && succeeds(etcdctl(node) + "put mine 1"); },
        kLong));
  }

  /// Returns the servers' flags. Their certificate is not valid for clients.
  std::string make_certificates() {
    shell(R"(key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
      openssl req -x509 $key -days 2 -subj /CN=ca -keyout ca.key -out ca.crt
      for who in server client; do
        printf 'subjectAltName=IP:127.0.0.1\nextendedKeyUsage=%sAuth\n' $who >extensions
        openssl req $key -subj /CN=root -keyout $who.key -out $who.csr
        openssl x509 -req -days 2 -in $who.csr -CA ca.crt -CAkey ca.key -CAcreateserial \
          -extfile extensions -out $who.crt
      done)");
    scheme_ = "https://";
    access_ = "--cacert ca.crt --cert client.crt --key client.key";
    return "--cert-file server.crt --key-file server.key --client-cert-auth --trusted-ca-file "
           "ca.crt";
  }

  void enable_users() {
    for (const char* command :
         {"user add root:s3cr3t,pw", "role add root", "user grant-role root root",
          "user add app:app-s3cr3t", "role add app", "user grant-role app app",
          "role grant-permission app --prefix readwrite /app/", "auth enable"}) {
      shell(etcdctl() + command);
    }
    access_ += " --user root:s3cr3t,pw";
  }

  nlohmann::json status(int node) {
    return nlohmann::json::parse(shell(etcdctl(node) + "endpoint status -w json"))[0]["Status"];
  }
  void expect_only_my_key() {
    EXPECT_EQ(shell(etcdctl() + "get --prefix --keys-only ''"), "mine\n\n");
  }

  /// Returns once its load is running.
  Process start_long_run(const Words& more) {
    Process tool = start(Words{"run"} + at(0) + more +
                         Words{"--threads", "4", "--warmup", "0", "--measure", "80s", "--timeout",
                               "30s", "--out", out()});
    await_seconds(1);
    return tool;
  }
  /// Waits until the run has reported this many further seconds.
  void await_seconds(int count) {
    const auto rows = [&] { return std::ranges::count(read_file(out() / "timeline.csv"), '\n'); };
    const auto wanted = std::max<std::ptrdiff_t>(rows(), 1) + count;
    ASSERT_TRUE(eventually([&] { return rows() >= wanted; }, kLong));
  }
  record::RunRecord finish(Process& tool) {
    tool.send_signal(SIGINT);
    EXPECT_EQ(tool.wait(kLong).status, 130) << tool.out() << tool.err();
    return read_record();
  }
  void expect_renewed(Process& tool) {
    const auto record = finish(tool);
    SCOPED_TRACE(tool.out() + tool.err());
    ASSERT_TRUE(record.environment);
    EXPECT_GT(record.environment->at("client_runtime").value("token_renewals", 0), 0);
    EXPECT_EQ(record.books.ok, record.books.sent);
    EXPECT_EQ(record.safety.status, SafetyStatus::kOk);
    expect_only_my_key();
  }

  const Words certificates{"--cacert", "ca.crt", "--cert", "client.crt", "--key", "client.key"};
  const Words root{"--user", "root:s3cr3t,pw"};

 private:
  std::string scheme_ = "http://";
  std::string access_;
};

/// The fixture of the cases that run on both the etcd in PATH and the one that we build.
class EtcdBuilds : public EtcdAccess, public testing::WithParamInterface<std::string> {
 protected:
  void SetUp() override {
    if (GetParam() == "Built") {
      const auto build = std::filesystem::path(RAFTPERF_PROGRAM).parent_path();
      if (!std::filesystem::exists(build / "etcd")) {
        GTEST_SKIP() << "etcd is not built; make build SYSTEMS=etcd";
      }
      path_setup = fmt::format("PATH='{}':$PATH", build.string());
    }
    EtcdAccess::SetUp();
  }
};

TEST_P(EtcdBuilds, OneFollowerWithClientCertificatesIsEnough) {
  start_members(3, make_certificates());
  const auto first = status(0);
  const int follower = first["leader"] == first["header"]["member_id"] ? 1 : 0;
  expect_refused({"etcd", "--nodes", address(0)}, address(0) + " requires TLS", "--cacert");
  expect_refused(at(0), address(0) + ": TLS", "--cacert");
  expect_refused(at(0) + Words{"--cacert", "ca.crt"}, address(0), "--cert and --key");

  std::string script = documented("docs/ETCD.md", "NODES=");
  script = std::regex_replace(script, std::regex("NODES=.*"), "NODES=" + url(follower));
  script = std::regex_replace(script, std::regex("raftperf (run .*)"),
                              fmt::format("'{}' $1 --warmup 0 --measure 300ms --out '{}'",
                                          RAFTPERF_PROGRAM, out().string()));
  const Ended ended = spawn(script).wait(kLong);
  SCOPED_TRACE(ended.out + ended.err);
  expect_applied(read_record());
  EXPECT_EQ(read_record().cluster.nodes.size(), 3U);

  enable_users();  // The certificate's common name is the user now.
  expect_applied(expect_measured(at(follower) + certificates));
  expect_only_my_key();
}

TEST_P(EtcdBuilds, StartedFromAConfigurationFile) {
  std::ofstream(here() / "etcd.yml") << fmt::format(
      "name: a\nlisten-client-urls: {0}\nadvertise-client-urls: {0}\nlisten-peer-urls: "
      "{1}\ninitial-advertise-peer-urls: {1}\ninitial-cluster: a={1}\n",
      url(0), peer(0));
  started_servers.push_back(spawn("exec etcd --config-file etcd.yml"));
  await(0);
  // Like etcdctl, ignore a login that the server does not need.
  const auto record = expect_measured(at(0) + root);
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk);
  EXPECT_EQ(record.cluster.version, "etcd " + status(0).value("version", ""));
  EXPECT_EQ(record.cluster.term_at_end, status(0).value("raftTerm", 0U));
}

TEST_F(EtcdAccess, ThroughAProxyOrAGateway) {
  start_members(3);
  for (const auto& [kind, node] : {std::pair("grpc-proxy", 5), std::pair("gateway", 6)}) {
    started_servers.push_back(
        spawn(fmt::format("exec etcd {} start --listen-addr {} --endpoints {},{},{}", kind,
                          address(node), address(0), address(1), address(2))));
    await(node);
    const auto record = expect_measured(at(node) + Words{"--send-to", "given"});
    EXPECT_EQ(record.cluster.nodes, Words{address(node)});
    EXPECT_FALSE(record.cluster.leader_at_start);
    EXPECT_EQ(record.verification.applied, record.verification.acknowledged);
    EXPECT_EQ(record.safety.status, SafetyStatus::kUndecided);
  }
  expect_refused(at(5), address(5) + " is a proxy", "--send-to given");
  expect_applied(expect_measured(at(6)));
  expect_only_my_key();
}

TEST_P(EtcdBuilds, RefusalsAreQuotedBeforeTheLoad) {
  start_members(1);
  enable_users();
  const Words app{"--user", "app:app-s3cr3t"};
  expect_refused(at(0) + Words{"--user", "root:guess"},
                 "INVALID_ARGUMENT: etcdserver: authentication failed", "--user");
  expect_refused(at(0), "INVALID_ARGUMENT: etcdserver: user name is empty", "--user");
  expect_refused(at(0) + app, "PERMISSION_DENIED: etcdserver: permission denied", "--key-root");
  expect_refused(at(0) + root + Words{"--value-size", "1600KiB"},
                 "INVALID_ARGUMENT: etcdserver: request is too large", "--value-size");
  EXPECT_EQ(expect_measured(at(0) + app + Words{"--key-root", "/app"}).safety.status,
            SafetyStatus::kOk);
  EXPECT_FALSE(succeeds("grep -r s3cr3t " + out().string()));
  expect_only_my_key();
}

TEST_P(EtcdBuilds, SignedTokensAreRenewed) {
  shell("openssl ecparam -name prime256v1 -genkey -noout -out jwt.key");
  start_members(1, "--auth-token jwt,priv-key=jwt.key,sign-method=ES256,ttl=2s");
  enable_users();
  Process tool = start_long_run(root);
  shell(etcdctl() + "role add other");  // Outdates all tokens.
  await_seconds(4);
  expect_renewed(tool);
}

TEST_P(EtcdBuilds, AMixAndItsWatchersOutliveTheirTokensOverTls) {
  shell("openssl ecparam -name prime256v1 -genkey -noout -out jwt.key");
  start_members(
      1, make_certificates() + " --auth-token jwt,priv-key=jwt.key,sign-method=ES256,ttl=2s");
  enable_users();
  Process tool = start_long_run(certificates + Words{"--user", "app:app-s3cr3t", "--key-root",
                                                     "/app", "--mix", "update=8,lease,list",
                                                     "--keys", "50", "--watchers", "2"});
  await_seconds(4);
  expect_renewed(tool);
  EXPECT_GT(read_record().watch.value().matched, 0U);
  EXPECT_TRUE(has(shell(etcdctl() + "lease list"), "found 0 leases"));
}

TEST_F(EtcdAccess, IdleTokensAreRenewed) {
  start_members(1, "--auth-token-ttl 2");
  enable_users();
  std::ofstream(here() / "arrivals") << "0\n4\n";
  const Ended ended = run(Words{"run"} + at(0) + root +
                          Words{"--arrival", "arrivals", "--timeout", "30s", "--out", out()});
  const auto record = read_record();
  SCOPED_TRACE(ended.out + ended.err);
  EXPECT_EQ(record.books.ok, 2U);
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk);
  expect_only_my_key();
}

TEST_F(EtcdAccess, ARevokedPermissionIsNotOverload) {
  start_members(1);
  enable_users();
  Process tool = start_long_run({"--user", "app:app-s3cr3t", "--key-root", "/app"});
  shell(etcdctl() + "user revoke-role app app");
  await_seconds(2);
  const auto record = finish(tool);
  EXPECT_EQ(record.rig.reasons.at(0).code, "access_denied");
  EXPECT_FALSE(has(tool.out(), "OVERLOADED")) << tool.out();
  EXPECT_TRUE(has(tool.err(), "could not be deleted")) << tool.err();
}

TEST_F(EtcdAccess, ManyKeysAndLargeValuesAreReadVerifiedAndDeleted) {
  start_members(1, "--max-request-bytes 8000000");
  for (const Words& keys : {Words{"--keys", "4500", "--key-size", "4096"},
                            Words{"--keys", "2", "--value-size", "5MiB"}}) {
    const auto record = expect_measured(at(0) + keys + Words{"--reads", "50%"});
    EXPECT_EQ(record.counts.misses, 0U);
    EXPECT_EQ(record.safety.status, SafetyStatus::kOk) << record.verification.detail;
  }
  expect_refused(at(0) + Words{"--keys", "100000000", "--reads", "100%"}, "this run needs",
                 "--keys");
  expect_only_my_key();
}

TEST_F(EtcdAccess, APageOfKeysHoldsAtMost16MiBOfValues) {
  start_members(1);
  expect_measured(at(0) + Words{"--keys", "80", "--value-size", "1MiB", "--reads", "100%"});
  // The clean-up deletes page by page, and then the whole prefix.
  const auto metrics = httplib::Client(url(0)).Get("/metrics");
  ASSERT_TRUE(metrics);
  std::smatch deletions;
  ASSERT_TRUE(std::regex_search(
      metrics->body, deletions,
      std::regex(R"(grpc_server_started_total\{grpc_method="DeleteRange".*\} (\d+))")));
  EXPECT_GT(std::stoi(deletions[1]), 80 / 16);
  expect_only_my_key();
}

TEST_F(EtcdAccess, ProbesRefuseDuplicatesOtherClustersAndLearners) {
  start_members(1);
  start_members(1, "", 1);
  shell(etcdctl() + "member add m2 --learner --peer-urls " + peer(2));
  started_servers.push_back(
      spawn(fmt::format("exec etcd --name m2 --listen-client-urls {0} --advertise-client-urls {0} "
                        "--listen-peer-urls {1} --initial-advertise-peer-urls {1} "
                        "--initial-cluster m0={2},m2={1} --initial-cluster-state existing",
                        url(2), peer(2), peer(0))));
  ASSERT_TRUE(eventually([&] { return succeeds(etcdctl(2) + "endpoint status"); }, kLong));
  const auto probes = *cluster::make_probes(
      "etcd",
      *net::parse_endpoints(fmt::format("{0},{0},{1},{2}", address(0), address(1), address(2))));
  EXPECT_EQ(probes[0]->status(kLong)->role, cluster::NodeStatus::Role::kLeader);
  EXPECT_EQ(voter_addresses(probes[0]->members(kLong)), Words{url(0)});
  EXPECT_TRUE(has(probes[1]->status(kLong).error(), "is the same member as node0"));
  EXPECT_TRUE(has(probes[2]->status(kLong).error(), "belongs to another cluster than node0"));
  EXPECT_TRUE(probes[3]->status(kLong)->is_learner);
}

INSTANTIATE_TEST_SUITE_P(, EtcdBuilds, testing::Values("Debian", "Built"),
                         [](const auto& build) { return build.param; });

}  // namespace
}  // namespace raftperf::e2e
