// SPDX-License-Identifier: Apache-2.0
#include "drivers/http/http_client.h"

#include <httplib.h>

#include <future>
#include <sstream>

#include "base/text_input.h"

namespace raftperf::drivers {
namespace {

constexpr std::chrono::milliseconds kWatchdogDelay{50};  // The library's own error comes first.

/// Later versions of cpp-httplib report a wrong host name as an error of its own.
template <typename Code>
Code without_hostname_error(Code error) {
  if constexpr (requires { Code::SSLServerHostnameVerification; }) {
    return error == Code::SSLServerHostnameVerification ? Code::SSLServerVerification : error;
  }
  return error;
}

/// Explains an error. The library's own messages are single words, such as "Read".
std::string problem_of(httplib::Error error) {
  switch (error) {
    case httplib::Error::Connection:
      return "cannot connect";
    case httplib::Error::ConnectionTimeout:
      return "connection timed out";
    case httplib::Error::Canceled:
    case httplib::Error::Read:
      return "no complete HTTP response";
    case httplib::Error::SSLConnection:
      return "TLS handshake failed: the server has no TLS, or rejects the client certificate";
    case httplib::Error::SSLLoadingCerts:
      return "tls_ca, tls_cert or tls_key cannot be read";
    case httplib::Error::SSLServerVerification:
      return "the server's certificate is not accepted; pass its CA certificate with --cacert";
    case httplib::Error::Write:
      return "the request could not be sent";
    default:
      return httplib::to_string(error);
  }
}

std::unique_ptr<httplib::ClientImpl> make_client(const net::Endpoint& endpoint,
                                                 const cluster::StatusSource& source) {
  const std::string ca = source.setting("tls_ca");
  if (ca.empty()) {
    return std::make_unique<httplib::ClientImpl>(endpoint.host, endpoint.port);
  }
  const std::string name = source.setting("tls_server_name");
  auto client =
      std::make_unique<httplib::SSLClient>(name.empty() ? endpoint.host : name, endpoint.port,
                                           source.setting("tls_cert"), source.setting("tls_key"));
  if (!name.empty()) {
    const auto resolved = net::resolve(endpoint);  // The library takes a literal address only.
    client->set_hostname_addr_map(
        {{name, resolved ? net::literal(resolved->front()).host : endpoint.host}});
  }
  if (ca != "system") {
    client->set_ca_cert_path(ca);
  }
  return client;
}

/// The driver has validated both settings.
httplib::Headers headers_of(const cluster::StatusSource& source) {
  const auto file = read_text_file(source.setting("headers_file"));
  std::istringstream lines(source.setting("headers") + '\n' + (file ? *file : ""));
  httplib::Headers headers;
  for (std::string text; std::getline(lines, text);) {
    const std::string_view line = strip_blanks(text);
    if (const std::size_t colon = line.find(':'); colon != std::string_view::npos) {
      headers.emplace(line.substr(0, colon), strip_blanks(line.substr(colon + 1)));
    }
  }
  return headers;
}

}  // namespace

HttpClient::HttpClient(const net::Endpoint& endpoint, const cluster::StatusSource& source)
    : address_(net::to_string(endpoint)), client_(make_client(endpoint, source)) {
  client_->set_keep_alive(true);
  client_->set_tcp_nodelay(true);
  client_->set_default_headers(headers_of(source));
}

HttpClient::~HttpClient() = default;

Result<HttpClient::Reply> HttpClient::request(const char* method, const std::string& path,
                                              const std::string& body,
                                              std::chrono::milliseconds timeout) {
  httplib::Request message;
  message.method = method;
  message.path = path;
  message.body = body;
  if (!body.empty()) {
    message.set_header("Content-Type", "application/json");
  }
  return send(message, timeout);
}

Result<int> HttpClient::get(const std::string& path, std::chrono::milliseconds timeout,
                            const std::function<bool(std::string_view)>& receive) {
  httplib::Request message;
  message.method = "GET";
  message.path = path;
  message.set_header("Accept-Encoding", "identity");  // Compressing costs the server more.
  message.content_receiver = [&](const char* bytes, std::size_t size, auto /*offset*/,
                                 auto /*total*/) {
    return receive({bytes, size});
  };
  TRY_ASSIGN(const Reply reply, send(message, timeout));
  return reply.status;
}

void HttpClient::disconnect() { client_->stop(); }

Result<HttpClient::Reply> HttpClient::send(const httplib::Request& message,
                                           std::chrono::milliseconds timeout) {
  const std::string& path = message.path;
  client_->set_connection_timeout(timeout);
  client_->set_read_timeout(timeout);
  client_->set_write_timeout(timeout);
  // The library's timeouts start again with each byte, so a slow server could hold a request for
  // ever.
  std::promise<void> done;
  const auto watchdog = std::async(std::launch::async, [this, timeout, ended = done.get_future()] {
    if (ended.wait_for(timeout + kWatchdogDelay) == std::future_status::timeout) {
      client_->stop();
    }
  });
  const httplib::Result reply = client_->send(message);
  done.set_value();
  watchdog.wait();
  const httplib::Error error = without_hostname_error(reply.error());
  tls_failed_ =
      error == httplib::Error::SSLConnection || error == httplib::Error::SSLServerVerification;
  if (!reply) {
    // A query may contain a token.
    return Error::unavailable("{}{}: {}", address_, path.substr(0, path.find('?')),
                              problem_of(error));
  }
  return Reply{.status = reply->status, .body = reply->body};
}

}  // namespace raftperf::drivers
