// SPDX-License-Identifier: Apache-2.0
#include "drivers/aeron/java_client.h"

#include <dlfcn.h>
#include <fmt/format.h>

#include <algorithm>
#include <clocale>
#include <cstdlib>
#include <mutex>
#include <optional>
#include <sstream>
#include <thread>

#include "base/check.h"
#include "base/files.h"

namespace raftperf::drivers {
namespace {

namespace fs = std::filesystem;

constexpr const char* kLibrary = "lib/server/libjvm.so";
constexpr const char* kDebianFolder = "/usr/lib/jvm";
constexpr const char* kClass = "raftperf/aeron/client/ClusterClient";

/// Detaches the thread when it ends: a JVM waits at a safepoint for threads it knows.
struct Attachment {
  JavaVM* machine = nullptr;
  JNIEnv* environment = nullptr;
  ~Attachment() {
    if (machine != nullptr) {
      machine->DetachCurrentThread();
    }
  }
};
thread_local Attachment attachment;

/// The home of the `java` in PATH, behind Debian's links.
std::optional<fs::path> home_of_command() {
  const char* variable = std::getenv("PATH");
  std::istringstream folders(variable != nullptr ? variable : "");
  std::string folder;
  while (std::getline(folders, folder, ':')) {
    std::error_code code;
    const fs::path command = fs::canonical(fs::path(folder) / "java", code);
    if (!code) {
      return command.parent_path().parent_path();
    }
  }
  return std::nullopt;
}

std::vector<std::string> options_of(const std::vector<fs::path>& class_path) {
  std::string paths = "-Djava.class.path=";
  for (const fs::path& path : class_path) {
    paths += (paths.back() == '=' ? "" : ":") + path.string();
  }
  return {paths,
          // The program's handlers of INT, TERM, HUP and QUIT stay.
          "-Xrs",
          // Nothing is allocated for an operation, so that this is never collected in a run.
          // The heap grows only for large replies, of which each worker assembles one at a time.
          "-Xms64m", "-Xmx2g", "-XX:+UseSerialGC",
          // Keeps the counters that tell safepoints, without their file: a write to it can wait
          // for a disk while all threads are stopped.
          "-XX:+UsePerfData", "-XX:+PerfDisableSharedMem", "-XX:+DisableAttachMechanism",
          "-XX:ErrorFile=/dev/stderr", "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
          "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
          "--add-exports=java.management/sun.management=ALL-UNNAMED"};
}

Result<JavaVM*> create(void* library, const std::vector<fs::path>& class_path) {
  using Create = jint (*)(JavaVM**, void**, void*);
  const auto create_machine = reinterpret_cast<Create>(::dlsym(library, "JNI_CreateJavaVM"));
  if (create_machine == nullptr) {
    return Error::io("it has no JNI_CreateJavaVM");
  }
  std::vector<std::string> texts = options_of(class_path);
  std::vector<JavaVMOption> options;
  for (std::string& text : texts) {
    options.push_back({.optionString = text.data(), .extraInfo = nullptr});
  }
  JavaVMInitArgs arguments{.version = JNI_VERSION_10,
                           .nOptions = static_cast<jint>(options.size()),
                           .options = options.data(),
                           .ignoreUnrecognized = JNI_FALSE};
  JavaVM* machine = nullptr;
  void* environment = nullptr;
  const jint code = create_machine(&machine, &environment, &arguments);
  if (code != JNI_OK) {
    return Error::io("JNI_CreateJavaVM returned {}", code).advise("Java 17 or later is needed");
  }
  attachment.machine = machine;
  attachment.environment = static_cast<JNIEnv*>(environment);
  return machine;
}

std::string text_of(JNIEnv* java, jobject object) {
  const auto string = static_cast<jstring>(object);
  const char* characters = string != nullptr ? java->GetStringUTFChars(string, nullptr) : nullptr;
  if (characters == nullptr) {
    return {};
  }
  std::string text(characters);
  java->ReleaseStringUTFChars(string, characters);
  java->DeleteLocalRef(string);
  std::replace(text.begin(), text.end(), '\n', ' ');
  return text;
}

/// Where libjvm.so may be, the best guess first.
std::vector<fs::path> jvm_candidates(const std::string& java_home) {
  std::vector<fs::path> homes;
  const char* variable = std::getenv("JAVA_HOME");
  if (!java_home.empty()) {
    homes.emplace_back(java_home);
  } else if (variable != nullptr && *variable != '\0') {
    homes.emplace_back(variable);
  } else {
    if (auto home = home_of_command()) {
      homes.push_back(*std::move(home));
    }
    const std::vector<fs::path> installed = entries_of(kDebianFolder);
    homes.insert(homes.end(), installed.begin(), installed.end());
  }
  for (fs::path& home : homes) {
    home /= kLibrary;
  }
  return homes;
}

}  // namespace

Result<Jvm*> Jvm::start(const std::string& java_home, const std::vector<fs::path>& class_path) {
  static std::mutex mutex;
  static Jvm* started = nullptr;  // GUARDED_BY mutex; never freed, as the machine is not
  const std::scoped_lock lock(mutex);
  if (started != nullptr) {
    return started;
  }
  const std::vector<fs::path> candidates = jvm_candidates(java_home);
  for (const fs::path& path : candidates) {
    void* library = ::dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL);
    if (library == nullptr) {
      continue;
    }
    // On a thread of its own: in the first thread's stack the JVM would put guard pages.
    Result<JavaVM*> machine = nullptr;
    std::thread([&] { machine = create(library, class_path); }).join();
    // It takes over the user's locale for the whole process; our files have no decimal commas.
    (void)std::setlocale(LC_NUMERIC, "C");
    if (!machine) {
      return machine.failure().prefixed("{}: ", path.string());
    }
    started = new Jvm(*machine);
    return started;
  }
  return Error::not_found(
      "no Java virtual machine at {}: install version 17 or later (apt-get install "
      "default-jre-headless) or set "
      "JAVA_HOME",
      candidates.empty() ? "/usr/lib/jvm" : candidates.front().string());
}

JNIEnv* Jvm::environment() {
  if (attachment.machine == nullptr) {
    void* environment = nullptr;
    CHECK_EQ(machine_->AttachCurrentThreadAsDaemon(&environment, nullptr), JNI_OK);
    attachment.machine = machine_;
    attachment.environment = static_cast<JNIEnv*>(environment);
  }
  return attachment.environment;
}

Result<std::unique_ptr<JavaClient>> JavaClient::create(Jvm& jvm, const Options& options) {
  std::unique_ptr<JavaClient> client(new JavaClient);
  client->java_ = jvm.environment();
  const jclass type = client->java_->FindClass(kClass);
  if (client->threw()) {
    return Error::not_found(
        "the driver's Java classes are missing ({}): build them with `make "
        "bench SYSTEMS=aeron`",
        client->thrown_);
  }
  TRY(client->find_methods(type));
  TRY(client->construct(type, options));
  client->java_->DeleteLocalRef(type);
  return client;
}

Result<void> JavaClient::find_methods(jclass type) {
  const struct {
    jmethodID& method;
    const char* name;
    const char* signature;
  } wanted[] = {
      {constructor_, "<init>",
       "(Ljava/nio/ByteBuffer;IZLjava/nio/ByteBuffer;Ljava/nio/ByteBuffer;Ljava/lang/String;"
       "Ljava/lang/String;JZJIJ)V"},
      {connect_, "connect", "()V"},
      {submit_, "submit", "(I)I"},
      {poll_, "poll", "()I"},
      {problem_, "problem", "()Ljava/lang/String;"},
      {statistics_, "statistics", "()[J"},
      {close_, "close", "()V"}};
  for (const auto& each : wanted) {
    each.method = java_->GetMethodID(type, each.name, each.signature);
    if (threw()) {
      return Error::unsupported(
          "the driver's Java classes are of another version ({}): build "
          "them again",
          thrown_);
    }
  }
  return {};
}

Result<void> JavaClient::construct(jclass type, const Options& options) {
  const auto buffer = [this](std::span<std::byte> memory) {
    return memory.empty()
               ? nullptr
               : java_->NewDirectByteBuffer(memory.data(), static_cast<jlong>(memory.size()));
  };
  const jobject object = java_->NewObject(
      type, constructor_, buffer(options.requests), static_cast<jint>(options.message_length),
      static_cast<jboolean>(options.is_store), buffer(options.values), buffer(options.report),
      java_->NewStringUTF(options.ingress_endpoints.c_str()),
      java_->NewStringUTF(options.egress_host.c_str()), static_cast<jlong>(options.token),
      static_cast<jboolean>(options.driver_on_this_thread),
      static_cast<jlong>(options.connect_timeout.count()), static_cast<jint>(options.window_bytes),
      static_cast<jlong>(options.heartbeat_timeout.count()));
  if (threw()) {
    return Error::io("Aeron's media driver did not start: {}", thrown_);
  }
  object_ = java_->NewGlobalRef(object);
  return {};
}

JavaClient::~JavaClient() {
  if (object_ != nullptr) {
    java_->CallVoidMethod(object_, close_);
    (void)threw();
    java_->DeleteGlobalRef(object_);
  }
}

void JavaClient::connect() noexcept {
  java_->CallVoidMethod(object_, connect_);
  (void)threw();
}

std::size_t JavaClient::submit(std::size_t count) noexcept {
  const jint taken = java_->CallIntMethod(object_, submit_, static_cast<jint>(count));
  return threw() ? 0 : static_cast<std::size_t>(taken);
}

std::size_t JavaClient::poll() noexcept {
  const jint answers = java_->CallIntMethod(object_, poll_);
  return threw() ? 0 : static_cast<std::size_t>(answers);
}

std::string JavaClient::problem() {
  std::string text = text_of(java_, java_->CallObjectMethod(object_, problem_));
  (void)threw();
  return text.empty() ? thrown_ : text;
}

JavaClient::Statistics JavaClient::statistics() {
  std::array<jlong, 6> values{0, 0, -1, -1, -1, -1};
  const auto array = static_cast<jlongArray>(java_->CallObjectMethod(object_, statistics_));
  if (!threw()) {
    java_->GetLongArrayRegion(array, 0, static_cast<jsize>(values.size()), values.data());
    java_->DeleteLocalRef(array);
  }
  return {values[0], values[1], values[2], values[3], values[4], values[5]};
}

bool JavaClient::threw() noexcept {
  const jthrowable exception = java_->ExceptionOccurred();
  if (exception == nullptr) [[likely]] {
    return false;
  }
  java_->ExceptionClear();
  const jmethodID to_string =
      java_->GetMethodID(java_->GetObjectClass(exception), "toString", "()Ljava/lang/String;");
  thrown_ = text_of(java_, java_->CallObjectMethod(exception, to_string));
  java_->ExceptionClear();
  java_->DeleteLocalRef(exception);
  return true;
}

}  // namespace raftperf::drivers
