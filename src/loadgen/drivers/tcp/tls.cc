// SPDX-License-Identifier: Apache-2.0
#include "drivers/tcp/tls.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "base/check.h"

namespace raftperf::drivers {

namespace {

/// The first of OpenSSL's errors, which names the cause; forgets the others.
std::string take_error() {
  const unsigned long code = ERR_get_error();
  const char* reason = code == 0 ? nullptr : ERR_reason_error_string(code);
  ERR_clear_error();
  return reason != nullptr ? reason : "the server closed the connection";
}

bool is_address(const std::string& host) {
  std::array<unsigned char, sizeof(in6_addr)> ignored;
  return ::inet_pton(AF_INET, host.c_str(), ignored.data()) == 1 ||
         ::inet_pton(AF_INET6, host.c_str(), ignored.data()) == 1;
}

Error refused(const char* setting, const std::string& file) {
  const unsigned long code = ERR_peek_error();
  if (ERR_GET_LIB(code) == ERR_LIB_SYS) {  // OpenSSL has no text for these.
    ERR_clear_error();
    return Error::invalid("{} '{}': {}", setting, file, std::strerror(ERR_GET_REASON(code)));
  }
  if (ERR_GET_LIB(code) == ERR_LIB_X509 && ERR_GET_REASON(code) == X509_R_KEY_VALUES_MISMATCH) {
    ERR_clear_error();
    return Error::invalid("{} '{}': not the private key of --cert", setting, file);
  }
  return Error::invalid("{} '{}': {}", setting, file, take_error())
      .advise("expected PEM format in ASCII or UTF-8");
}

}  // namespace

/// OpenSSL's way to the socket. Its own reads with `read`, which has no stamps, and writes with
/// `write`, which ends the process where the server has gone.
struct TlsStream::Socket {
  static int read(BIO* bio, char* data, int size) {
    auto& stream = *static_cast<TlsStream*>(BIO_get_data(bio));
    const net::Received got = net::receive(stream.fd_, data, static_cast<std::size_t>(size));
    BIO_clear_retry_flags(bio);
    if (got.size > 0) {
      stream.stamp_ = got.stamp;
    } else if (got.size < 0 && errno == EAGAIN) {
      BIO_set_retry_read(bio);
    }
    return static_cast<int>(got.size);
  }

  static int write(BIO* bio, const char* data, int size) {
    const int fd = static_cast<TlsStream*>(BIO_get_data(bio))->fd_;
    const ssize_t sent =
        ::send(fd, data, static_cast<std::size_t>(size), MSG_NOSIGNAL | MSG_DONTWAIT);
    BIO_clear_retry_flags(bio);
    if (sent < 0 && (errno == EAGAIN || errno == EINTR)) {
      BIO_set_retry_write(bio);
    }
    return static_cast<int>(sent);
  }

  static long control(BIO* /*bio*/, int command, long /*number*/, void* /*pointer*/) {
    return command == BIO_CTRL_FLUSH ? 1 : 0;  // nothing is kept back
  }

  static BIO* make(TlsStream& stream) {
    static BIO_METHOD* const method = [] {
      BIO_METHOD* made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "socket");
      CHECK(made != nullptr);
      BIO_meth_set_read(made, read);
      BIO_meth_set_write(made, write);
      BIO_meth_set_ctrl(made, control);
      return made;
    }();
    BIO* bio = BIO_new(method);
    CHECK(bio != nullptr);
    BIO_set_data(bio, &stream);
    BIO_set_init(bio, 1);
    return bio;
  }
};

TlsStream::TlsStream(SSL_CTX* context, int fd, const std::string& server)
    : fd_(fd), ssl_(SSL_new(context)) {
  BIO* socket = Socket::make(*this);
  SSL_set_bio(ssl_.get(), socket, socket);
  X509_VERIFY_PARAM* wanted = SSL_get0_param(ssl_.get());
  if (is_address(server)) {
    X509_VERIFY_PARAM_set1_ip_asc(wanted, server.c_str());
  } else {
    X509_VERIFY_PARAM_set1_host(wanted, server.c_str(), server.size());
    // What SSL_set_tlsext_host_name does, without its C cast.
    SSL_ctrl(ssl_.get(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
             const_cast<char*>(server.c_str()));
  }
  SSL_set_connect_state(ssl_.get());
}

TlsStream::Handshake TlsStream::shake_hands() noexcept {
  ERR_clear_error();
  const int returned = SSL_do_handshake(ssl_.get());
  if (returned == 1) {
    // Else each record takes two system calls: one for its length, one for the rest. Not before:
    // the event that ends a handshake need not be one that makes a driver read.
    SSL_set_read_ahead(ssl_.get(), 1);
    return Handshake::kDone;
  }
  if (failure(returned) < 0 && errno == EAGAIN) {
    return Handshake::kGoesOn;
  }
  const long verified = SSL_get_verify_result(ssl_.get());
  problem_ = fmt::format("TLS: {}", verified == X509_V_OK
                                        ? problem_
                                        : "the server's certificate is not accepted: " +
                                              std::string(X509_verify_cert_error_string(verified)));
  return Handshake::kFailed;
}

ssize_t TlsStream::send(const void* data, std::size_t size) noexcept {
  ERR_clear_error();
  std::size_t sent = 0;
  const int returned = SSL_write_ex(ssl_.get(), data, size, &sent);
  return returned == 1 ? static_cast<ssize_t>(sent) : failure(returned);
}

net::Received TlsStream::receive(void* data, std::size_t size) noexcept {
  ERR_clear_error();
  std::size_t got = 0;
  const int returned = SSL_read_ex(ssl_.get(), data, size, &got);
  return {.size = returned == 1 ? static_cast<ssize_t>(got) : failure(returned), .stamp = stamp_};
}

ssize_t TlsStream::failure(int returned) noexcept {
  switch (SSL_get_error(ssl_.get(), returned)) {
    case SSL_ERROR_WANT_READ:
    case SSL_ERROR_WANT_WRITE:
      errno = EAGAIN;
      return -1;
    case SSL_ERROR_ZERO_RETURN:
      return 0;
    default:
      problem_ = take_error();
      errno = ECONNRESET;
      return -1;
  }
}

Result<std::unique_ptr<TlsClient>> TlsClient::take(std::map<std::string, std::string>& settings,
                                                   std::string_view protocol) {
  const auto taken = [&](const char* name) {
    const auto node = settings.extract(name);
    return node.empty() ? std::string() : node.mapped();
  };
  const std::string ca = taken("tls_ca");
  const std::string certificate = taken("tls_cert");
  const std::string key = taken("tls_key");
  std::string server_name = taken("tls_server_name");
  if (ca.empty()) {
    return certificate.empty() && key.empty() && server_name.empty()
               ? Result<std::unique_ptr<TlsClient>>(std::unique_ptr<TlsClient>())
               : Error::invalid("tls_ca is missing")
                     .advise("pass the servers' CA certificate with --cacert");
  }
  if (certificate.empty() != key.empty()) {
    return Error::invalid("tls_cert and tls_key must be given together (--cert and --key)");
  }
  auto made = std::make_unique<TlsClient>();
  made->server_name_ = std::move(server_name);
  made->context_.reset(SSL_CTX_new(TLS_client_method()));
  SSL_CTX* context = made->context_.get();
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
  SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  const std::string offer = static_cast<char>(protocol.size()) + std::string(protocol);
  SSL_CTX_set_alpn_protos(context, reinterpret_cast<const unsigned char*>(offer.data()),
                          static_cast<unsigned>(offer.size()));
  if ((ca == "system" ? SSL_CTX_set_default_verify_paths(context)
                      : SSL_CTX_load_verify_locations(context, ca.c_str(), nullptr)) != 1) {
    return refused("tls_ca", ca);
  }
  if (!certificate.empty() &&
      SSL_CTX_use_certificate_chain_file(context, certificate.c_str()) != 1) {
    return refused("tls_cert", certificate);
  }
  if (!key.empty() && SSL_CTX_use_PrivateKey_file(context, key.c_str(), SSL_FILETYPE_PEM) != 1) {
    return refused("tls_key", key);
  }
  return made;
}

std::unique_ptr<TlsStream> TlsClient::start(int fd, const net::Endpoint& server) const {
  return std::unique_ptr<TlsStream>(
      new TlsStream(context_.get(), fd, server_name_.empty() ? server.host : server_name_));
}

}  // namespace raftperf::drivers
