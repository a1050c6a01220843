// SPDX-License-Identifier: Apache-2.0
#include "machine/scratch_file.h"

#include <fcntl.h>
#include <sys/wait.h>

#include <string>
#include <vector>

#include "base/fork.h"
#include "base/linux_calls.h"
#include "host/proc.h"

namespace raftperf::machine {

Result<std::unique_ptr<ScratchFile>> ScratchFile::create(const std::filesystem::path& directory) {
  std::unique_ptr<ScratchFile> scratch(new ScratchFile());
  scratch->path_ = directory / ("raftperf-syncs-" + cluster::token_text(cluster::new_run_token()));
  TRY(scratch->start_remover());  // First, so that the file is never without one.
  scratch->file_.reset(
      ::open(scratch->path_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!scratch->file_.valid()) {
    return system_error("cannot create a file");
  }
  return scratch;
}

Result<void> ScratchFile::start_remover() {
  TRY_ASSIGN(Pipe pipe, make_pipe());
  const std::vector<std::string> command{"/bin/sh", "-c", R"(read -r _; exec rm -f -- "$0" 2>&-)",
                                         path_};
  const std::vector<char*> arguments = exec_vector(command);
  remover_ = fork_into([&] {
    ::setsid();  // What kills our process group must leave it alive.
    ::dup2(pipe.read_end.get(), STDIN_FILENO);
    close_others_on_exec();
    ::execv(arguments[0], arguments.data());
  });
  if (remover_ < 0) {
    return system_error("cannot start a process");
  }
  alive_ = std::move(pipe.write_end);
  return {};
}

ScratchFile::~ScratchFile() {
  if (file_.valid()) {
    file_.reset();  // NFS keeps an open file under another name.
    ::unlink(path_.c_str());
  }
  if (remover_ > 0) {
    ::kill(remover_, SIGKILL);
    while (::waitpid(remover_, nullptr, 0) < 0 && errno == EINTR) {
    }
  }
}

}  // namespace raftperf::machine
