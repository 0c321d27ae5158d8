package heartwood.server.command;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.ArgumentDoc;
import heartwood.engine.command.spec.CommandDescription;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a command's documentation for COMMAND DOCS. redis-cli and other tools use it for their
 * help and hints.
 */
final class CommandDocs {
  private CommandDocs() {}

  /** Writes the command's name and the map with its documentation. */
  static void write(CommandSpec command, ReplySink reply) {
    CommandDescription facts = command.facts();
    boolean isDeprecated = facts.deprecatedSince() != null;
    boolean hasArguments = !facts.arguments().isEmpty();
    reply.bulk(facts.name());
    reply.map(
        4 + (isDeprecated ? 3 : 0) + (hasArguments ? 1 : 0) + (command.isContainer() ? 1 : 0));
    field(reply, "summary", facts.summary());
    field(reply, "since", facts.since());
    field(reply, "group", facts.group());
    field(reply, "complexity", facts.complexity());
    if (facts.deprecatedSince() != null) {
      reply.bulk("doc_flags");
      CommandInfo.writeStatuses(List.of("deprecated"), reply);
      field(reply, "deprecated_since", facts.deprecatedSince());
      field(reply, "replaced_by", String.valueOf(facts.replacedBy()));
    }
    if (hasArguments) {
      reply.bulk("arguments");
      writeArguments(facts.arguments(), reply);
    }
    if (command.isContainer()) {
      reply.bulk("subcommands");
      reply.map(command.subcommands().size());
      command.subcommands().forEach(subcommand -> write(subcommand, reply));
    }
  }

  private static void writeArguments(List<ArgumentDoc> arguments, ReplySink reply) {
    reply.array(arguments.size());
    for (ArgumentDoc argument : arguments) {
      writeArgument(argument, reply);
    }
  }

  private static void writeArgument(ArgumentDoc argument, ReplySink reply) {
    boolean hasParts = !argument.parts().isEmpty();
    boolean isKey = argument.keySpecIndex() >= 0;
    List<String> flags = flags(argument);
    reply.map(
        2
            + 1 // its parts or its display text
            + (isKey ? 1 : 0)
            + (argument.token() == null ? 0 : 1)
            + (flags.isEmpty() ? 0 : 1));
    field(reply, "name", argument.name());
    field(reply, "type", argument.type().word());
    if (!hasParts) {
      field(reply, "display_text", argument.name());
    }
    if (isKey) {
      field(reply, "key_spec_index", argument.keySpecIndex());
    }
    if (argument.token() != null) {
      field(reply, "token", argument.token());
    }
    if (!flags.isEmpty()) {
      reply.bulk("flags");
      CommandInfo.writeStatuses(flags, reply);
    }
    if (hasParts) {
      reply.bulk("arguments");
      writeArguments(argument.parts(), reply);
    }
  }

  private static List<String> flags(ArgumentDoc argument) {
    List<String> flags = new ArrayList<>();
    if (argument.optional()) {
      flags.add("optional");
    }
    if (argument.multiple()) {
      flags.add("multiple");
    }
    if (argument.multipleToken()) {
      flags.add("multiple_token");
    }
    return flags;
  }
}
