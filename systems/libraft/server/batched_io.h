// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <tuple>
#include <utility>
#include <vector>

#include "systems/libraft/server/raft_c.h"

namespace raftperf::libraft {

/// `raft_apply` of cowsql/raft takes one entry, and asks its `raft_io` for a log write and for a
/// message to each follower. Between `begin` and `flush`, this class joins those requests into one
/// write and one message per follower, which is what 0.15 does for the entries of one call.
///
/// For each entry that a leader has stored, the library counts the votes of all uncommitted ones,
/// which takes quadratic time for a batch. So a stored entry is reported only once its predecessor
/// in the batch has committed. It could not commit any sooner, except during a membership change: a
/// leader that becomes the only voter counts its votes again only at such a report.
class BatchedIo {
 public:
  /// Copies the functions of `io` that do the work, so the caller may replace them afterwards.
  explicit BatchedIo(raft_io& io) : io_(io), send_(io.send), append_(io.append) {}

  void begin() noexcept { is_open_ = true; }

  /// Returns 0, or the error with which the log refused the write.
  int flush() {
    is_open_ = false;
    for (auto& [peer, held] : messages_) {
      release(held);
    }
    // The library cannot take a failed write, so the node has to exit on an error.
    return write_ ? write(write_) : 0;
  }

  /// Reports stored entries, in order, as far as their commits allow.
  void report_stored() {
    const raft& node = *static_cast<raft*>(io_.data);
    while (!stored_.empty()) {
      const Stored next = stored_.front();
      if (next.has_predecessor && !is_closing_ && node.state == RAFT_LEADER &&
          node.configuration_uncommitted_index == 0 && node.commit_index < node.last_stored) {
        return;
      }
      stored_.pop_front();
      next.request->cb(next.request, next.status);
    }
  }

  /// Stops holding reports back. Call it before `raft_close`.
  void close() {
    is_closing_ = true;
    report_stored();
  }

  int append(raft_io_append* request, const raft_entry* entries, unsigned count,
             raft_io_append_cb done) {
    request->cb = done;
    std::unique_ptr<Write> alone;
    Write::add(is_open_ ? write_ : alone, request, entries, count);
    return alone ? write(alone) : 0;
  }

  int send(raft_io_send* request, const raft_message* message, raft_io_send_cb done) {
    if (!is_open_) {
      return send_(&io_, request, message, done);
    }
    HeldMessage& held = messages_[message->server_id];
    if (!held.is_continued_by(*message)) {
      release(held);
      held.first = *message;
    }
    if (message->type != kAppendEntries) {
      return send_(&io_, request, message, done);
    }
    request->cb = done;
    const raft_append_entries& part = message->append_entries;
    Send::add(held.parts, request, part.entries, part.n_entries);
    return 0;
  }

 private:
  /// One request that stands for several. Their entries stay valid until their callbacks.
  template <typename Request>
  struct Joined : Request {
    std::vector<Request*> requests;
    std::vector<raft_entry> entries;

    [[nodiscard]] unsigned size() const { return static_cast<unsigned>(entries.size()); }

    static void add(std::unique_ptr<Joined>& to, Request* request, const raft_entry* more,
                    unsigned count) {
      if (!to) {
        to = std::make_unique<Joined>();
      }
      to->requests.push_back(request);
      to->entries.insert(to->entries.end(), more, more + count);
    }
  };
  using Write = Joined<raft_io_append>;
  using Send = Joined<raft_io_send>;

  struct Stored {
    raft_io_append* request = nullptr;
    int status = 0;
    bool has_predecessor = false;
  };

  struct HeldMessage {
    raft_message first{};
    std::unique_ptr<Send> parts;  ///< Null if nothing is held.

    [[nodiscard]] bool is_continued_by(const raft_message& next) const {
      return parts && next.type == kAppendEntries &&
             next.append_entries.term == first.append_entries.term &&
             next.append_entries.prev_log_index ==
                 first.append_entries.prev_log_index + parts->size();
    }
  };

  /// Takes `parts` unless the log refuses them.
  int write(std::unique_ptr<Write>& parts) {
    parts->data = this;
    const int code = append_(&io_, parts.get(), parts->entries.data(), parts->size(), &written);
    if (code == 0) {
      std::ignore = parts.release();
    }
    return code;
  }

  static void written(raft_io_append* own, int status) {
    const std::unique_ptr<Write> parts(static_cast<Write*>(own));
    auto& self = *static_cast<BatchedIo*>(parts->data);
    for (raft_io_append* request : parts->requests) {
      self.stored_.push_back({request, status, request != parts->requests.front()});
    }
    self.report_stored();
  }

  static void sent(raft_io_send* own, int status) {
    const std::unique_ptr<Send> parts(static_cast<Send*>(own));
    for (raft_io_send* request : parts->requests) {
      request->cb(request, status);
    }
  }

  void release(HeldMessage& held) {
    if (Send* parts = held.parts.release()) {
      held.first.append_entries.entries = parts->entries.data();
      held.first.append_entries.n_entries = parts->size();
      if (const int code = send_(&io_, parts, &held.first, &sent); code != 0) {
        sent(parts, code);
      }
    }
  }

  raft_io& io_;
  decltype(raft_io::send) send_;
  decltype(raft_io::append) append_;
  bool is_open_ = false;
  bool is_closing_ = false;
  std::deque<Stored> stored_;
  std::unique_ptr<Write> write_;
  std::map<raft_id, HeldMessage> messages_;
};

}  // namespace raftperf::libraft
