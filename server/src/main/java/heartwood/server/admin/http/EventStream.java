package heartwood.server.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReporter;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.util.concurrent.ScheduledFuture;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends server-sent events: first the whole report, then its changes, at most ten times a second.
 * Confined to the admin loop.
 *
 * <p>All subscribers get the same frames, but some without the details of clients. Nothing waits
 * for a slow subscriber: it misses frames, and gets the whole report again when its socket accepts
 * bytes. Without subscribers, no data is collected.
 */
final class EventStream {
  private static final Logger logger = LoggerFactory.getLogger(EventStream.class);

  private static final int MAX_SUBSCRIBERS = 32;
  private static final int FRAME_MILLIS = 100;

  /** The number of frames that a subscriber can get after it has reconnected. */
  private static final int KEPT_FRAMES = 100;

  /** After this many frames without progress, a subscriber is disconnected. */
  private static final int STUCK_FRAMES = 600;

  private final EventLoop loop;
  private final NodeReporter reporter;

  /** Distinguishes the frames of this process from those of earlier ones. */
  private final String epoch = Long.toString(System.currentTimeMillis(), Character.MAX_RADIX);

  private final List<Subscriber> subscribers = new ArrayList<>();
  private final ArrayDeque<Frame> frames = new ArrayDeque<>();

  /** The sections of the report as they were sent last. */
  private final Map<String, JsonNode> sent = new LinkedHashMap<>();

  private long lastFrame;
  private int idleFrames;
  private @Nullable ScheduledFuture<?> ticker;

  /**
   * @param head the lines before the data
   */
  private record Frame(String head, String json) {}

  private static final class Subscriber {
    final Channel channel;
    final BooleanSupplier showsClients;
    int missedFrames;

    Subscriber(Channel channel, BooleanSupplier showsClients) {
      this.channel = channel;
      this.showsClients = showsClients;
    }

    void write(Frame frame) {
      String json = showsClients.getAsBoolean() ? frame.json : JsonText.withoutClients(frame.json);
      byte[] bytes = (frame.head + "data: " + json + "\n\n").getBytes(StandardCharsets.UTF_8);
      channel.write(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes)));
    }
  }

  EventStream(EventLoop loop, NodeReporter reporter) {
    this.loop = loop;
    this.reporter = reporter;
  }

  boolean isFull() {
    return subscribers.size() >= MAX_SUBSCRIBERS;
  }

  /**
   * Adds a subscriber. The headers of its response are already sent.
   *
   * @param lastEventId the id of the last frame that it has; null if it has none
   * @param showsClients is asked for each frame, because the rights of a user can change
   */
  void subscribe(Channel channel, @Nullable String lastEventId, BooleanSupplier showsClients) {
    Subscriber subscriber = new Subscriber(channel, showsClients);
    if (ticker == null) {
      reporter.watch(true);
      makeFrame();
      ticker =
          loop.scheduleAtFixedRate(this::tick, FRAME_MILLIS, FRAME_MILLIS, TimeUnit.MILLISECONDS);
    }
    long missed = missedFrames(lastEventId);
    if (missed < 0) {
      subscriber.write(wholeReport());
      // Not a frame of its own, which the page of an older node would take for a change.
      JsonNode past = JsonText.fields(reporter.past()).putPOJO("days", reporter.days());
      subscriber.write(frame("past", JsonText.of(past)));
    } else {
      frames.stream().skip(frames.size() - missed).forEach(subscriber::write);
    }
    channel.flush();
    subscribers.add(subscriber);
    channel.closeFuture().addListener(closed -> subscribers.remove(subscriber));
  }

  /** The number of frames after the given one, or -1 if that one is no longer available. */
  private long missedFrames(@Nullable String lastEventId) {
    if (lastEventId == null || !lastEventId.startsWith(epoch + "-")) {
      return -1;
    }
    try {
      long missed = lastFrame - Long.parseLong(lastEventId.substring(epoch.length() + 1));
      return missed <= frames.size() ? missed : -1;
    } catch (NumberFormatException e) {
      return -1;
    }
  }

  /**
   * Sends the next frame. Catches exceptions, because the event loop would otherwise cancel this
   * task.
   */
  private void tick() {
    try {
      sendChanges();
    } catch (RuntimeException e) {
      logger.warn("cannot send events", e);
    }
  }

  private void sendChanges() {
    idleFrames = subscribers.isEmpty() ? idleFrames + 1 : 0;
    if (idleFrames > KEPT_FRAMES) {
      stop();
      return;
    }
    Frame frame = makeFrame();
    Frame whole = null;
    for (Subscriber subscriber : List.copyOf(subscribers)) {
      if (!subscriber.channel.isWritable()) {
        if (++subscriber.missedFrames > STUCK_FRAMES) {
          subscriber.channel.close();
        }
      } else if (subscriber.missedFrames > 0) {
        subscriber.missedFrames = 0;
        whole = whole == null ? wholeReport() : whole;
        subscriber.write(whole);
      } else if (frame != null) {
        subscriber.write(frame);
      }
      subscriber.channel.flush();
    }
  }

  private void stop() {
    if (ticker != null) {
      ticker.cancel(false);
      ticker = null;
    }
    reporter.watch(false);
    frames.clear();
    sent.clear();
    idleFrames = 0;
  }

  /** The sections that have changed since the last frame; null if none has. */
  private @Nullable Frame makeFrame() {
    Map<String, Object> changed = new LinkedHashMap<>();
    JsonText.fields(reporter.report())
        .forEachEntry(
            (name, section) -> {
              if (!section.equals(sent.put(name, section))) {
                changed.put(name, section);
              }
            });
    List<NodeReport.Message> messages = reporter.takeMessages();
    if (!messages.isEmpty()) {
      changed.put("messages", messages);
    }
    if (changed.size() <= 1) {
      return null; // Only time has passed.
    }
    lastFrame++;
    Frame frame = frame("change", JsonText.of(changed));
    frames.addLast(frame);
    if (frames.size() > KEPT_FRAMES) {
      frames.removeFirst();
    }
    return frame;
  }

  /** The report as of the last frame, so that the changes in the next frame apply to it. */
  private Frame wholeReport() {
    return frame("state", JsonText.of(sent));
  }

  private Frame frame(String event, String json) {
    return new Frame("id: " + epoch + "-" + lastFrame + "\nevent: " + event + "\n", json);
  }
}
