package dev.regent.agent.cli;

import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.HelpText;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.AutoComplete;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Generates the manual page, the shell completions and the command reference from the commands'
 * syntax. The package build runs it.
 */
final class Manual {
  private final List<SubCommand> commands;

  Manual(List<SubCommand> commands) {
    this.commands = List.copyOf(commands);
  }

  /** Writes regent.1, regent.bash, _regent and regent.fish: {@code Manual VERSION DIRECTORY}. */
  public static void main(String[] arguments) throws IOException {
    Manual manual = new Manual(SubCommands.all().list());
    Path directory = Files.createDirectories(Path.of(arguments[1]));
    Files.writeString(directory.resolve("regent.1"), manual.page(arguments[0]));
    Files.writeString(directory.resolve("regent.bash"), manual.completion());
    Files.writeString(directory.resolve("_regent"), manual.zsh());
    Files.writeString(directory.resolve("regent.fish"), manual.fish());
  }

  /** Returns the manual page in the format of man(7). */
  String page(String version) {
    StringBuilder page = new StringBuilder();
    page.append(".TH REGENT 1 \"\" \"regent %s\"\n".formatted(version));
    page.append(".SH NAME\nregent \\- high availability for PostgreSQL\n");
    page.append(".SH SYNOPSIS\n.B regent\n.I COMMAND\n[\\fIOPTION\\fR...]\n");
    page.append(".SH COMMANDS\n");
    for (SubCommand command : commands) {
      page.append(".SS \"%s \\- %s\"\n".formatted(command.name(), escaped(command.summary())));
      page.append(".nf\n").append(escaped(command.usage())).append("\n.fi\n");
    }
    page.append(".SH \"EXIT STATUS\"\n").append(CommandLine.EXIT_CODES).append('\n');
    page.append(".SH FILES\n");
    page.append(".TP\n.I %s\nThe node's configuration.\n".formatted(CommonOptions.USUAL));
    page.append(".TP\n.I /usr/share/doc/regent\nThe complete manual.\n");
    return page.toString();
  }

  /** Escapes text for man, which takes lines that begin with a dot or an apostrophe as requests. */
  private static String escaped(String text) {
    return text.replace("\\", "\\e").replace("-", "\\-").replaceAll("(?m)^(?=[.'])", "\\\\&");
  }

  /** Returns the reference of the built-in commands in {@code docs/command-line.md}. */
  static String markdown(List<SubCommands.Section> sections) {
    StringBuilder text = new StringBuilder();
    for (SubCommands.Section section : sections) {
      text.append("\n## ").append(section.title()).append('\n');
      for (SubCommand command : section.commands()) {
        text.append("\n### `%s`\n\n%s.\n\n".formatted(command.name(), command.summary()));
        text.append("```text\n").append(HelpText.briefUsage(command.forms())).append("\n```\n");
      }
    }
    return text.toString();
  }

  /** Returns the completion for bash, which picocli generates. */
  String completion() {
    CommandSpec regent = Syntax.model(List.of());
    for (SubCommand command : commands) {
      CommandSpec model = completed(options(command));
      for (Syntax form : command.forms()) {
        String subcommand = form.command().substring(command.name().length()).strip();
        if (!subcommand.isEmpty()) {
          model.addSubcommand(subcommand, completed(form.options()));
        }
      }
      regent.addSubcommand(command.name(), model);
    }
    regent.addSubcommand(
        "help", CommandSpec.forAnnotatedObject(picocli.CommandLine.HelpCommand.class));
    return AutoComplete.bash("regent", new picocli.CommandLine(regent.name("regent")));
  }

  /** Returns a model whose values and operands are completed as file names. */
  private static CommandSpec completed(List<Option> options) {
    CommandSpec model = Syntax.model(List.of());
    for (Option option : options) {
      OptionSpec.Builder builder = option.model();
      model.addOption((option.value().isPresent() ? builder.type(Path.class) : builder).build());
    }
    return model.addPositional(
        PositionalParamSpec.builder().index("0..*").type(Path[].class).build());
  }

  /** Returns the completion for zsh: the commands, then the options of each. */
  String zsh() {
    StringBuilder script = new StringBuilder("#compdef regent\ncase $CURRENT,$words[2] in\n");
    script.append("  2,*|*,help) compadd -- %s help ;;\n".formatted(names()));
    for (SubCommand command : commands) {
      script.append(
          "  *,%s) compadd -- %s || _files ;;\n".formatted(command.name(), optionNames(command)));
    }
    return script.append("esac\n").toString();
  }

  /** Returns the completion for fish. */
  String fish() {
    StringBuilder script = new StringBuilder();
    script.append(
        "complete -c regent -f -n __fish_use_subcommand -a '%s help'\n".formatted(names()));
    for (SubCommand command : commands) {
      script.append(
          "complete -c regent -n '__fish_seen_subcommand_from %s' %s\n"
              .formatted(command.name(), optionNames(command).replace("--", "-l ")));
    }
    return script.toString();
  }

  private String names() {
    return commands.stream().map(SubCommand::name).collect(Collectors.joining(" "));
  }

  private static String optionNames(SubCommand command) {
    return options(command).stream().map(Option::name).sorted().collect(Collectors.joining(" "));
  }

  /** Returns the options of all forms of a command, each name once. */
  private static List<Option> options(SubCommand command) {
    Map<String, Option> byName = new TreeMap<>();
    for (Syntax form : command.forms()) {
      form.options().forEach(option -> byName.putIfAbsent(option.name(), option));
    }
    return List.copyOf(byName.values());
  }
}
