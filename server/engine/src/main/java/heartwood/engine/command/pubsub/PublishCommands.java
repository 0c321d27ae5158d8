package heartwood.engine.command.pubsub;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction.PubSub;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.KeyspaceCommand;
import heartwood.engine.command.PubSubCommand;
import heartwood.engine.command.PubSubCommand.Call;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.pubsub.ChannelKind;
import heartwood.engine.pubsub.Message;
import heartwood.engine.pubsub.PubSubRequest;
import heartwood.engine.pubsub.PubSubRequest.Kind;
import heartwood.engine.pubsub.SubscriberCounts;
import heartwood.engine.pubsub.SubscriberTable;
import heartwood.engine.pubsub.UncertainMessages;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** PUBLISH, SPUBLISH and PUBSUB, which the leader answers with the help of all nodes. */
final class PublishCommands {
  /** A read-only script cannot publish: its messages could reach all nodes only through the log. */
  private static final String READ_ONLY =
      "ERR Write commands are not allowed from read-only scripts.";

  private PublishCommands() {}

  static void register(CommandTable table) {
    registerPublish(table, "publish", Kind.PUBLISH);
    registerPublish(table, "spublish", Kind.SPUBLISH);
    registerQuery(table, "numsub", null, args -> counts(Kind.NUMSUB, args));
    registerQuery(table, "shardnumsub", null, args -> counts(Kind.SHARDNUMSUB, args));
    registerQuery(table, "channels", ChannelKind.CHANNEL, args -> names(Kind.CHANNELS, args));
    registerQuery(
        table, "shardchannels", ChannelKind.SHARD, args -> names(Kind.SHARDCHANNELS, args));
    registerQuery(table, "numpat", ChannelKind.PATTERN, PublishCommands::patterns);
  }

  /**
   * @param listed the kind of which the reply needs all names, if any
   */
  private static void registerQuery(
      CommandTable table, String subcommand, @Nullable ChannelKind listed, PubSubCommand query) {
    KeyspaceCommand inside =
        (args, keyspace, reply) -> {
          Errors.require(
              keyspace.has(Feature.SCRIPTS_SEE_SUBSCRIBERS),
              "ERR PUBSUB is not possible inside a transaction or a script");
          SubscriberTable subscribers = subscribersOf(keyspace);
          Errors.require(
              listed == null || subscribers.isComplete(listed),
              "ERR too many subscriptions to list inside a transaction or a script");
          Call call = query.parse(args);
          call.reply().accept(subscribers.answer(call.request()), reply);
        };
    table.register("pubsub|" + subcommand, new PubSub(query, inside, true));
  }

  /**
   * The leader cannot ask other nodes while it applies an entry. Before version 6 the table is
   * empty.
   */
  private static SubscriberTable subscribersOf(Keyspace keyspace) {
    return new SubscriberTable(keyspace.present().history().latest(), keyspace.budget());
  }

  /**
   * PUBLISH channel message: replies with the number of clients that get it. Inside a transaction
   * or a script the message is sent at the commit.
   */
  private static void registerPublish(CommandTable table, String name, Kind kind) {
    PubSubCommand outside =
        args ->
            new Call(
                new PubSubRequest(kind, null, List.of(args.bytes(1), args.bytes(2))),
                PublishCommands::replyReceivers);
    table.register(
        name,
        new PubSub(
            outside,
            (args, keyspace, reply) -> {
              Errors.require(keyspace.isWriting(), READ_ONLY);
              Message message = new Message(kind == Kind.SPUBLISH, args.bytes(1), args.bytes(2));
              keyspace.events().publish(message.isSharded(), message.channel(), message.payload());
              reply.integer(subscribersOf(keyspace).receivers(message));
            },
            false));
  }

  private static void replyReceivers(SubscriberCounts tally, ReplySink reply) {
    if (tally.hasMissed()) {
      reply.error(
          "UNCERTAIN The leader changed: the message may have reached only some subscribers"
              + UncertainMessages.ADVICE);
    } else {
      reply.integer(tally.of(new byte[0]));
    }
  }

  /** PUBSUB NUMSUB [channel ...]: replies with each channel and its number of subscribers. */
  private static Call counts(Kind kind, Arguments args) {
    List<byte[]> channels = words(args);
    return new Call(
        new PubSubRequest(kind, null, channels),
        (tally, reply) -> {
          reply.array(2 * channels.size());
          for (byte[] channel : channels) {
            reply.bulk(channel);
            reply.integer(tally.of(channel));
          }
        });
  }

  /** PUBSUB CHANNELS [pattern]: replies with the channels that have subscribers. */
  private static Call names(Kind kind, Arguments args) {
    if (args.count() > 3) {
      throw new CommandException(
          "ERR unknown subcommand or wrong number of arguments for '"
              + args.text(1)
              + "'. Try PUBSUB HELP.");
    }
    return new Call(new PubSubRequest(kind, null, words(args)), PublishCommands::replyNames);
  }

  private static void replyNames(SubscriberCounts tally, ReplySink reply) {
    if (tally.isGivenUp()) {
      reply.error("ERR matching the channels takes too many steps: use a simpler pattern");
      return;
    }
    reply.array(tally.counts().size());
    tally.counts().keySet().forEach(name -> reply.bulk(name.duplicate()));
  }

  /** PUBSUB NUMPAT: replies with the number of different patterns. */
  private static Call patterns(Arguments args) {
    return new Call(
        new PubSubRequest(Kind.PATTERNS, null, List.of()),
        (tally, reply) -> reply.integer(tally.counts().size()));
  }

  /** The arguments after the subcommand. */
  private static List<byte[]> words(Arguments args) {
    List<byte[]> words = new ArrayList<>();
    for (int i = 2; i < args.count(); i++) {
      words.add(args.bytes(i));
    }
    return words;
  }
}
