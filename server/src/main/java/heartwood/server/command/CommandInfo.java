package heartwood.server.command;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandDescription;
import heartwood.engine.command.spec.KeySpec;
import heartwood.engine.command.spec.LegacyRange;
import heartwood.resp.ReplySink;
import java.util.List;

/** Writes a command's entry of COMMAND INFO: ten values, which clients read by position. */
final class CommandInfo {
  private CommandInfo() {}

  static void write(CommandSpec command, ReplySink reply) {
    CommandDescription facts = command.facts();
    LegacyRange range = LegacyRange.of(facts.keySpecs());
    reply.array(10);
    reply.bulk(facts.name());
    reply.integer(facts.arity());
    reply.set(facts.shownFlags().size());
    facts.shownFlags().forEach(flag -> reply.simpleString(flag.word()));
    reply.integer(range.first());
    reply.integer(range.last());
    reply.integer(range.step());
    reply.set(facts.categories().size());
    facts.categories().forEach(category -> reply.simpleString("@" + category.word()));
    reply.set(facts.tips().size());
    facts.tips().forEach(reply::bulk);
    reply.set(facts.keySpecs().size());
    facts.keySpecs().forEach(spec -> write(spec, reply));
    reply.set(command.subcommands().size());
    command.subcommands().forEach(subcommand -> write(subcommand, reply));
  }

  private static void write(KeySpec spec, ReplySink reply) {
    reply.map(3);
    reply.bulk("flags");
    writeStatuses(spec.flags(), reply);
    reply.bulk("begin_search");
    writeBegin(spec.begin(), reply);
    reply.bulk("find_keys");
    writeFind(spec.find(), reply);
  }

  private static void writeBegin(KeySpec.Begin begin, ReplySink reply) {
    if (begin instanceof KeySpec.At at) {
      writeType("index", 1, reply);
      field(reply, "index", at.position());
    } else if (begin instanceof KeySpec.After after) {
      writeType("keyword", 2, reply);
      field(reply, "keyword", after.keyword());
      field(reply, "startfrom", after.startFrom());
    } else {
      writeType("unknown", 0, reply);
    }
  }

  private static void writeFind(KeySpec.Find find, ReplySink reply) {
    if (find instanceof KeySpec.Range range) {
      writeType("range", 3, reply);
      field(reply, "lastkey", range.last());
      field(reply, "keystep", range.step());
      field(reply, "limit", range.limit());
    } else if (find instanceof KeySpec.Count count) {
      writeType("keynum", 3, reply);
      field(reply, "keynumidx", count.countAt());
      field(reply, "firstkey", count.first());
      field(reply, "keystep", count.step());
    } else {
      writeType("unknown", 0, reply);
    }
  }

  private static void writeType(String type, int fieldCount, ReplySink reply) {
    reply.map(2);
    field(reply, "type", type);
    reply.bulk("spec");
    reply.map(fieldCount);
  }

  static void writeStatuses(List<String> words, ReplySink reply) {
    reply.set(words.size());
    words.forEach(reply::simpleString);
  }
}
