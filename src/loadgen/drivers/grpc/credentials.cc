// SPDX-License-Identifier: Apache-2.0
#include "drivers/grpc/credentials.h"

#include "base/text_input.h"

namespace raftperf::drivers {

Result<Credentials> Credentials::take(std::map<std::string, std::string>& settings) {
  const auto taken = [&](const char* name) {
    const auto node = settings.extract(name);
    return node.empty() ? std::string() : node.mapped();
  };
  Credentials credentials{.user = taken("user"), .password = taken("password")};
  const std::string file = taken("password_file");
  if (credentials.user.empty() != (file.empty() && credentials.password.empty()) ||
      (!file.empty() && !credentials.password.empty())) {
    return Error::invalid("a login needs a user and one password")
        .advise("use --user NAME:PASSWORD, or --user NAME --password-file FILE");
  }
  if (!file.empty()) {
    auto contents = read_text_file(file);
    if (!contents) {  // The error omits the file's name, which may be the password itself.
      return Error::invalid("the password file cannot be read" +
                            contents.error().substr(file.size()));
    }
    credentials.password = *std::move(contents);
    // Spaces on the password's own line are part of it.
    std::string& text = credentials.password;
    text = text.substr(0, text.find_first_of("\r\n", text.find_last_not_of(" \t\r\n") + 1));
  }
  return credentials;
}

}  // namespace raftperf::drivers
