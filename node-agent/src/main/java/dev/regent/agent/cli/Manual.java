package dev.regent.agent.cli;

import dev.regent.agent.cli.syntax.CommonOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Generates the manual page, the shell completions and the command reference from the commands'
 * help. The package build runs it.
 */
final class Manual {
  /** An option where it is explained, or in a line that shows how to call the command. */
  private static final Pattern OPTION =
      Pattern.compile("(?m)^(?: {2,23}|regent [a-z-]+ )(--[a-z][a-z-]*)");

  private static final Pattern COMMON_OPTIONS = Pattern.compile("Common options:\n(?:.+\n)+");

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

  /** In the language of man(7). */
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

  /** Lines that begin with a dot or an apostrophe would be requests to man. */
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
        text.append("```text\n").append(withoutCommonHelp(command.usage())).append("\n```\n");
      }
    }
    return text.toString();
  }

  /** The page explains the common options once, so each command only names them. */
  private static String withoutCommonHelp(String usage) {
    return COMMON_OPTIONS
        .matcher(usage)
        .replaceAll(found ->
            OPTION
                .matcher(found.group())
                .results()
                .map(option -> option.group(1))
                .collect(Collectors.joining(", ", "Common options: ", "\n")));
  }

  /** For bash: commands, then the options of each, and files for their values. */
  String completion() {
    String names = names();
    StringBuilder script = new StringBuilder("_regent() {\n  local words=\n");
    script.append("  case $COMP_CWORD,${COMP_WORDS[1]} in\n");
    script.append("    1,*) words='%s help' ;;\n".formatted(names));
    script.append("    *,help) words='%s' ;;\n".formatted(names));
    for (SubCommand command : commands) {
      script.append("    *,%s) words='%s' ;;\n".formatted(command.name(), options(command)));
    }
    script.append("  esac\n");
    script.append("  mapfile -t COMPREPLY < <(compgen -W \"$words\" -- \"$2\")\n}\n");
    return script.append("complete -o default -F _regent regent\n").toString();
  }

  /** The same for zsh. */
  String zsh() {
    StringBuilder script = new StringBuilder("#compdef regent\ncase $CURRENT,$words[2] in\n");
    script.append("  2,*|*,help) compadd -- %s help ;;\n".formatted(names()));
    for (SubCommand command : commands) {
      script.append(
          "  *,%s) compadd -- %s || _files ;;\n".formatted(command.name(), options(command)));
    }
    return script.append("esac\n").toString();
  }

  /** The same for fish. */
  String fish() {
    StringBuilder script = new StringBuilder();
    script.append(
        "complete -c regent -f -n __fish_use_subcommand -a '%s help'\n".formatted(names()));
    for (SubCommand command : commands) {
      script.append(
          "complete -c regent -n '__fish_seen_subcommand_from %s' %s\n"
              .formatted(command.name(), options(command).replace("--", "-l ")));
    }
    return script.toString();
  }

  private String names() {
    return commands.stream().map(SubCommand::name).collect(Collectors.joining(" "));
  }

  private static String options(SubCommand command) {
    return OPTION
        .matcher(command.usage())
        .results()
        .map(found -> found.group(1))
        .distinct()
        .sorted()
        .collect(Collectors.joining(" "));
  }
}
