// SPDX-License-Identifier: Apache-2.0
#include "drivers/etcd/etcd_requests.h"

#include <algorithm>
#include <array>
#include <protozero/pbf_writer.hpp>

#include "drivers/etcd/etcd_names.h"
#include "kubernetes/workload/mix.h"
#include "net/protobuf.h"

namespace raftperf::drivers {
namespace {

using load::Verb;

// Field numbers of rpc.proto and kv.proto.
namespace range {
enum : std::uint32_t { kKey = 1, kEnd = 2, kLimit = 3, kRevision = 4 };
}
namespace page {
enum : std::uint32_t { kEntries = 2, kMore = 3 };
}
namespace put {
enum : std::uint32_t { kKey = 1, kValue = 2, kLease = 3 };
}
namespace txn {
enum : std::uint32_t { kCompare = 1, kSuccess = 2, kFailure = 3 };
enum : std::uint32_t { kRange = 1, kPut = 2, kDelete = 3 };
enum : std::uint32_t { kTarget = 2, kKey = 3, kModRevision = 6 };
constexpr int kTargetMod = 2;
}  // namespace txn
constexpr std::array<std::uint32_t, 2> kHeaderRevision{1, 3};
constexpr std::array<std::uint32_t, 2> kEntryRevision{2, 3};
constexpr std::array<std::uint32_t, 1> kSucceeded{2};
constexpr std::array<std::uint32_t, 4> kRevisionOnFailure{3, 1, 2, 3};

struct EtcdMethods {
  GrpcMethod range{.path = "/etcdserverpb.KV/Range"};
  GrpcMethod put{.path = "/etcdserverpb.KV/Put"};
  GrpcMethod txn{.path = "/etcdserverpb.KV/Txn"};
  GrpcMethod grant{.path = "/etcdserverpb.Lease/LeaseGrant"};
};

const EtcdMethods& methods() {
  static const EtcdMethods all;
  return all;
}

}  // namespace

const std::string& EtcdRequests::value_of(const load::Operation& operation) {
  value_.resize(operation.value_size);
  load::write_payload(operation, std::as_writable_bytes(std::span(value_)));
  return value_;
}

const GrpcMethod& EtcdRequests::next(const load::Operation& operation, std::string& message) {
  message.clear();
  if (operation.verb == Verb::kList) {
    write_list(operation, message);
    return methods().range;
  }
  const std::string key =
      etcd::object_key(config_.key_prefix, config_.groups[operation.group], operation.key);
  protozero::pbf_writer writer(message);
  if (operation.verb == Verb::kGet) {
    writer.add_bytes(range::kKey, key);
    writer.add_uint64(range::kLimit, 1);
    return methods().range;
  }
  if (operation.verb == Verb::kPut) {
    writer.add_bytes(put::kKey, key);
    writer.add_bytes(put::kValue, value_of(operation));
    return methods().put;
  }
  if (operation.verb == Verb::kLease &&
      (operation.expected >= granted_.size() || !granted_[operation.expected])) {
    writer.add_int64(1, config_.lease_ttl.count());
    writer.add_uint64(2, etcd::lease_id(config_.key_prefix, operation.expected));
    return methods().grant;
  }
  write_transaction(operation, key, message);
  return methods().txn;
}

void EtcdRequests::write_list(const load::Operation& operation, std::string& message) const {
  const List& list = lists_[operation.id.slot()];
  const std::string prefix =
      etcd::group_prefix(config_.key_prefix, config_.groups[operation.group]);
  protozero::pbf_writer writer(message);
  writer.add_bytes(range::kKey, list.from.empty() ? prefix : list.from);
  writer.add_bytes(range::kEnd, etcd::end_of(prefix));
  const std::uint64_t fitting =
      std::max<std::uint64_t>(1, config_.page_bytes_max / load::listed_bytes(operation.value_size));
  writer.add_uint64(range::kLimit, config_.page_bytes_max == 0
                                       ? config_.page_size
                                       : std::min<std::uint64_t>(fitting, config_.page_size));
  writer.add_uint64(range::kRevision, list.revision);
}

void EtcdRequests::write_transaction(const load::Operation& operation, const std::string& key,
                                     std::string& message) {
  const bool creates = operation.verb == Verb::kCreate || operation.verb == Verb::kLease;
  protozero::pbf_writer writer(message);
  {
    protozero::pbf_writer compare(writer, txn::kCompare);
    compare.add_enum(txn::kTarget, txn::kTargetMod);
    compare.add_bytes(txn::kKey, key);
    compare.add_uint64(txn::kModRevision, creates ? 0 : operation.expected);
  }
  {
    const bool deletes = operation.verb == Verb::kDelete;
    protozero::pbf_writer success(writer, txn::kSuccess);
    protozero::pbf_writer request(success, deletes ? txn::kDelete : txn::kPut);
    request.add_bytes(put::kKey, key);
    if (!deletes) {
      request.add_bytes(put::kValue, value_of(operation));
    }
    if (operation.verb == Verb::kLease) {
      request.add_uint64(put::kLease, etcd::lease_id(config_.key_prefix, operation.expected));
    }
  }
  if (!creates) {
    protozero::pbf_writer failure(writer, txn::kFailure);
    protozero::pbf_writer(failure, txn::kRange).add_bytes(range::kKey, key);
  }
}

bool EtcdRequests::continues(const load::Operation& operation, const GrpcReply& reply) {
  if (reply.method == &methods().grant) {
    if (reply.status != 0 && reply.message.find("already exists") == std::string_view::npos) {
      return false;
    }
    granted_.resize(std::max<std::size_t>(granted_.size(), operation.expected + 1));
    granted_[operation.expected] = true;
    return true;
  }
  if (operation.verb != Verb::kList || reply.status != 0) {
    return false;
  }
  List& list = lists_[operation.id.slot()];
  std::string_view last;
  bool has_more = false;
  std::span<const std::byte> rest = reply.body;
  for (net::protobuf::Field field; net::protobuf::take_field(rest, field);) {
    last = field.number() == page::kEntries ? field.text() : last;
    list.objects += field.number() == page::kEntries ? 1U : 0U;
    has_more = has_more || (field.number() == page::kMore && field.value != 0);
  }
  list.from = std::string(net::protobuf::find_field(last, range::kKey).text()) + '\0';
  list.revision = list.revision == 0 ? revision_of(reply) : list.revision;
  return has_more && !last.empty();
}

std::uint64_t EtcdRequests::revision_of(const GrpcReply& reply) {
  return number_at(reply.body, kHeaderRevision);
}

load::Completion EtcdRequests::completion(const load::Operation& operation,
                                          const GrpcReply& reply) const {
  if (is_read(operation.verb)) {
    return {.id = reply.id,
            .value = operation.verb == Verb::kList ? lists_[operation.id.slot()].objects
                                                   : number_at(reply.body, kEntryRevision)};
  }
  if (operation.verb == Verb::kPut || number_at(reply.body, kSucceeded) != 0) {
    return {.id = reply.id, .value = revision_of(reply)};
  }
  return {.id = reply.id,
          .reason = load::Reason::kMismatch,
          .value = number_at(reply.body, kRevisionOnFailure)};
}

}  // namespace raftperf::drivers
