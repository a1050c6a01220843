// SPDX-License-Identifier: Apache-2.0
//
// Command lines, which CLI11 reads. Its header costs each file that includes it some fifteen
// seconds of compiling, so arguments.cc is the only one that does.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace raftperf {

/// An option or a positional word that was added, for what else there is to say of it. A handle,
/// valid as long as the program's `Arguments`.
class Argument {
 public:
  explicit Argument(CLI::Option* option) noexcept : option_(option) {}

  Argument required();
  Argument type_name(const std::string& name);
  Argument one_of(const std::vector<std::string>& words);
  Argument in_range(std::int64_t least, std::int64_t most);
  /// It takes exactly so many values.
  Argument expected(int values);
  Argument delimiter(char between);
  /// The heading under which the help has it.
  Argument group(const std::string& title);
  Argument capture_default_str();

  /// Valid after parsing.
  [[nodiscard]] bool given() const;

 private:
  CLI::Option* option_;
};

struct EarlyEnd;

/// What a program or one of its commands takes. A handle: a copy stands for the same command.
class Arguments {
 public:
  /// Those of a program.
  Arguments(const std::string& program, const std::string& description);

  /// What has commands needs one of them on the command line.
  [[nodiscard]] Arguments add_command(const std::string& name,
                                      const std::string& description) const;
  /// Another name of this command.
  void alias(const std::string& name) const;
  void add_version(const std::string& version) const;
  /// The column of the help in which explanations begin. Commands that are added later inherit it.
  void set_help_column(std::size_t column) const;

  /// The heading under which the help of the program lists this command.
  void set_heading(const std::string& heading) const;
  /// Limits --help to these options, in this order; --help-all has all. REQUIRES: it has them.
  void set_main_options(const std::vector<std::string>& flags) const;

  /// Command lines that the help ends with, each with a remark behind a #.
  void add_examples(const std::vector<std::string>& lines) const;

  /// `parse` writes to `to`, which must outlive it: a text, a number, or a vector of texts or
  /// paths, which takes all the values that follow. Of a single value that is given more than once
  /// the last one counts, because start commands are put together from parts.
  template <typename T>
  Argument add_option(const std::string& name, T& to, const std::string& help) const;
  /// An option with one value that may be given many times; `to` has each as it was typed.
  Argument add_repeated(const std::string& name, std::vector<std::string>& to,
                        const std::string& help) const;
  void add_flag(const std::string& name, bool& to, const std::string& help) const;

  /// Reads the words that follow the program's name. Returns nothing if all of them were read.
  [[nodiscard]] std::optional<EarlyEnd> parse(std::vector<std::string> words) const;
  /// Whether the command line names this command. Valid after parsing.
  [[nodiscard]] bool given() const;

  /// With the names of the program and of the commands around it: "raftperf cluster start".
  [[nodiscard]] std::string name() const;
  [[nodiscard]] bool has_option(const std::string& flag) const;
  /// Whether this command or one below it has the option.
  [[nodiscard]] bool has_option_below(const std::string& flag) const;
  /// The whole name of the first command below that is called so: "raftperf cluster start"; or "".
  [[nodiscard]] std::string command_below(const std::string& word) const;
  /// The names of its commands and its options.
  [[nodiscard]] std::vector<std::string> known_words() const;
  /// The innermost command that the words name.
  [[nodiscard]] Arguments named_by(const std::vector<std::string>& words) const;

  /// What the help of a command says of one option or positional word.
  struct Entry {
    std::string names;  ///< "-o,--out", or "system".
    std::string value;  ///< What stands for its value; "" for flags and positional words.
    std::string help;

    bool operator==(const Entry&) const = default;
  };
  /// In the order of the help, without --help and --help-all.
  [[nodiscard]] std::vector<Entry> entries() const;
  [[nodiscard]] std::vector<Arguments> commands() const;
  [[nodiscard]] std::string description() const;
  /// As the help ends with them; empty if there are none.
  [[nodiscard]] std::string examples() const;

 private:
  explicit Arguments(std::shared_ptr<CLI::App> app) noexcept : app_(std::move(app)) {}

  std::shared_ptr<CLI::App> app_;  ///< Keeps the whole program's alive.
};

/// What ended the parsing before all words were read: a mistake, --help or --version.
struct EarlyEnd {
  enum class Kind : std::uint8_t { kHelp, kUnknownWord, kMissingValue, kOtherMistake };

  Kind kind;
  std::string text;   ///< With kHelp for standard output; else what is wrong, in one line.
  std::string word;   ///< The unknown word, or the option without a value.
  Arguments command;  ///< The innermost that was recognised.
};

/// What was typed may hold line ends; a message is one line.
std::string one_line(std::string message);

}  // namespace raftperf
