// SPDX-License-Identifier: Apache-2.0
#include "base/arguments.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>

#include "base/check.h"
#include "base/say.h"

namespace raftperf {
namespace {

/// Whoever repeats a flag whose value is a list ("K=V,...") probably expects the lists to add up.
void warn_of_replaced_lists(const CLI::App& command, const std::string& program) {
  for (const CLI::Option* option : command.get_options()) {
    if (option->count() > 1 && option->get_type_name().ends_with(",...") &&
        option->get_multi_option_policy() == CLI::MultiOptionPolicy::TakeLast) {
      say(stderr,
          "{}: warning: only the last {} counts; to use all of them, join their values with "
          "commas\n",
          program, option->get_name());
    }
  }
  for (const CLI::App* below : command.get_subcommands()) {
    warn_of_replaced_lists(*below, program);
  }
}

/// --help has the main options of a command, if it names any. --help-all has all, by their groups.
class HelpFormatter final : public CLI::Formatter {
 public:
  HelpFormatter(std::size_t column, std::vector<const CLI::Option*> main) : main_(std::move(main)) {
    column_width(column);
  }

  std::string make_help(const CLI::App* app, std::string name,
                        CLI::AppFormatMode mode) const override {
    if (main_.empty() || mode == CLI::AppFormatMode::All) {
      return Formatter::make_help(app, name, CLI::AppFormatMode::Normal);
    }
    return make_description(app) + make_usage(app, name) + make_positionals(app) +
           make_group("Main options", false, main_) + "\n" + make_footer(app);
  }

 private:
  std::vector<const CLI::Option*> main_;
};

}  // namespace

Argument Argument::required() { return Argument(option_->required()); }
Argument Argument::type_name(const std::string& name) { return Argument(option_->type_name(name)); }
Argument Argument::one_of(const std::vector<std::string>& words) {
  return Argument(option_->check(CLI::IsMember(words).description("")));
}
Argument Argument::in_range(std::int64_t least, std::int64_t most) {
  return Argument(option_->check(CLI::Range(least, most).description("")));
}
Argument Argument::expected(int values) { return Argument(option_->expected(values)); }
Argument Argument::delimiter(char between) { return Argument(option_->delimiter(between)); }
Argument Argument::group(const std::string& title) { return Argument(option_->group(title)); }
Argument Argument::capture_default_str() { return Argument(option_->capture_default_str()); }
bool Argument::given() const { return option_->count() > 0; }

Arguments::Arguments(const std::string& program, const std::string& description)
    : app_(std::make_shared<CLI::App>(description, program)) {}

Arguments Arguments::add_command(const std::string& name, const std::string& description) const {
  CLI::App* command = app_->require_subcommand(1)->add_subcommand(name, description);
  for (CLI::App* each : {app_.get(), command}) {
    each->set_help_all_flag("--help-all", "list every option")->group("");
  }
  return Arguments({app_, command});
}
void Arguments::alias(const std::string& name) const { app_->alias(name); }
void Arguments::add_version(const std::string& version) const {
  app_->set_version_flag("--version", version);
}
void Arguments::set_help_column(std::size_t column) const {
  app_->formatter(std::make_shared<HelpFormatter>(column, std::vector<const CLI::Option*>()));
}
void Arguments::set_heading(const std::string& heading) const { app_->group(heading); }

void Arguments::set_main_options(const std::vector<std::string>& flags) const {
  std::vector<const CLI::Option*> main;
  for (const std::string& flag : flags) {
    main.push_back(app_->get_option_no_throw(flag));
    CHECK(main.back() != nullptr);
  }
  main.push_back(app_->set_help_all_flag("--help-all", "list every option"));
  app_->formatter(
      std::make_shared<HelpFormatter>(app_->get_formatter()->get_column_width(), std::move(main)));
}

void Arguments::add_examples(const std::vector<std::string>& lines) const {
  std::string text = "Examples:";
  for (const std::string& line : lines) {
    text += "\n  " + line;
  }
  app_->footer(text);
}

template <typename T>
Argument Arguments::add_option(const std::string& name, T& to, const std::string& help) const {
  CLI::Option* option = app_->add_option(name, to, help);
  return Argument(option->get_items_expected_max() == 1 ? option->take_last() : option);
}
using Text = const std::string&;
template Argument Arguments::add_option(Text, std::string&, Text) const;
template Argument Arguments::add_option(Text, std::vector<std::string>&, Text) const;
template Argument Arguments::add_option(Text, std::vector<std::filesystem::path>&, Text) const;
template Argument Arguments::add_option(Text, double&, Text) const;
template Argument Arguments::add_option(Text, std::int32_t&, Text) const;
template Argument Arguments::add_option(Text, std::uint32_t&, Text) const;
template Argument Arguments::add_option(Text, std::uint64_t&, Text) const;

Argument Arguments::add_repeated(const std::string& name, std::vector<std::string>& to,
                                 const std::string& help) const {
  const auto take = [&to](const CLI::results_t& typed) {
    to = typed;
    return true;
  };
  return Argument(app_->add_option(name, take, help)
                      ->type_size(1)
                      ->expected(1)
                      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll));
}

void Arguments::add_flag(const std::string& name, bool& to, const std::string& help) const {
  app_->add_flag(name, to, help);
}

std::optional<EarlyEnd> Arguments::parse(std::vector<std::string> words) const {
  using Kind = EarlyEnd::Kind;
  std::reverse(words.begin(), words.end());  // CLI11 takes them from the back.
  try {
    app_->parse(std::move(words));
    warn_of_replaced_lists(*app_, app_->get_name());
    return std::nullopt;
  } catch (const CLI::CallForVersion& version) {
    return EarlyEnd{Kind::kHelp, std::string(version.what()) + "\n", "", *this};
  } catch (const CLI::Success& success) {
    const bool wants_all = dynamic_cast<const CLI::CallForAllHelp*>(&success) != nullptr;
    std::string help =
        app_->help("", wants_all ? CLI::AppFormatMode::All : CLI::AppFormatMode::Normal);
    for (std::size_t at = 0; (at = help.find("\n\n\n", at)) != std::string::npos;) {
      help.erase(at, 1);  // The library puts two blank lines between groups.
    }
    return EarlyEnd{Kind::kHelp, std::move(help), "", *this};
  } catch (const CLI::ParseError& error) {
    CLI::App* command = app_.get();
    while (!command->get_subcommands().empty()) {
      command = command->get_subcommands().front();
    }
    EarlyEnd end{Kind::kOtherMistake, one_line(error.what()), "", Arguments({app_, command})};
    // By code: the library puts the command's name where the error's should be.
    const auto code = static_cast<CLI::ExitCodes>(error.get_exit_code());
    const auto own = command->remaining(true);
    const auto extras = own.empty() ? app_->remaining(true) : own;
    // A mistyped subcommand is reported as one that is missing.
    if ((code == CLI::ExitCodes::ExtrasError || code == CLI::ExitCodes::RequiredError) &&
        !extras.empty()) {
      end.kind = Kind::kUnknownWord;
      end.word = extras.front().substr(0, extras.front().find('='));
    } else if (code == CLI::ExitCodes::ArgumentMismatch) {
      // "--rate: 1 required R missing"
      end.kind = Kind::kMissingValue;
      end.word = end.text.substr(0, end.text.find(':'));
    }
    return end;
  }
}

bool Arguments::given() const { return app_->parsed(); }

std::string Arguments::name() const {
  std::string name = app_->get_name();
  for (const CLI::App* outer = app_->get_parent(); outer != nullptr; outer = outer->get_parent()) {
    name = outer->get_name() + " " + name;
  }
  return name;
}

bool Arguments::has_option(const std::string& flag) const {
  return app_->get_option_no_throw(flag) != nullptr;
}

bool Arguments::has_option_below(const std::string& flag) const {
  const auto commands = app_->get_subcommands({});
  return has_option(flag) || std::any_of(commands.begin(), commands.end(), [&](CLI::App* command) {
           return Arguments({app_, command}).has_option_below(flag);
         });
}

std::string Arguments::command_below(const std::string& word) const {
  std::string found;
  for (CLI::App* command : app_->get_subcommands({})) {
    const Arguments below({app_, command});
    if (found.empty()) {
      found = command->check_name(word) ? below.name() : below.command_below(word);
    }
  }
  return found;
}

std::vector<std::string> Arguments::known_words() const {
  std::vector<std::string> words;
  for (const CLI::App* command : app_->get_subcommands({})) {
    words.push_back(command->get_name());
  }
  for (const CLI::Option* option : app_->get_options()) {
    for (const std::string& name : option->get_lnames()) {
      words.push_back("--" + name);
    }
  }
  return words;
}

Arguments Arguments::named_by(const std::vector<std::string>& words) const {
  CLI::App* command = app_.get();
  for (const std::string& word : words) {
    for (CLI::App* next : command->get_subcommands({})) {
      command = next->check_name(word) ? next : command;
    }
  }
  return Arguments({app_, command});
}

std::vector<Arguments::Entry> Arguments::entries() const {
  std::vector<Entry> entries;
  for (const CLI::Option* option : app_->get_options()) {
    if (option == app_->get_help_ptr() || option == app_->get_help_all_ptr() ||
        option->get_group().empty()) {
      continue;
    }
    const bool takes_value = !option->get_positional() && option->get_items_expected_max() > 0;
    const std::string fallback = option->get_default_str();
    entries.push_back(
        {.names = option->get_name(option->get_positional(), true),
         .value = takes_value ? option->get_type_name() : "",
         .help = option->get_description() + (fallback.empty() ? "" : " [" + fallback + "]")});
  }
  return entries;
}

std::vector<Arguments> Arguments::commands() const {
  std::vector<Arguments> commands;
  for (CLI::App* command : app_->get_subcommands({})) {
    commands.push_back(Arguments({app_, command}));
  }
  return commands;
}

std::string Arguments::description() const { return app_->get_description(); }
std::string Arguments::examples() const { return app_->get_footer(); }

std::string one_line(std::string message) {
  std::replace_if(
      message.begin(), message.end(), [](unsigned char c) { return c < ' '; }, ' ');
  return message;
}

}  // namespace raftperf
