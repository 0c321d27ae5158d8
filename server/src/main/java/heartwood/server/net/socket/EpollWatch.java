package heartwood.server.net.socket;

import static java.util.Objects.requireNonNull;

import io.netty.channel.Channel;
import io.netty.channel.IoEvent;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Netty's epoll handler, changed to keep watching a socket that is registered for no events.
 * Confined to its event loop.
 *
 * <p>Netty 4.2 removes such a socket from epoll and forgets that it did. When a write has to wait
 * later, Netty tries to change the missing registration, fails, and drops the rest of the reply.
 * That happens to a client that has closed its sending side and is still being answered. So such a
 * socket waits for errors instead, which epoll always reports.
 *
 * <p>The sockets of clients are edge-triggered, so that epoll reports them in the order of their
 * oldest unread input. It would keep a level-triggered socket in its ready list from one poll to
 * the next. After a pause between the two, that socket's input would overtake all older input.
 *
 * <p>It also asks {@link BusyPoll} before it sleeps, and leaves it to {@link ReadyClients} when a
 * client is served.
 */
final class EpollWatch implements IoHandler {
  private static final IoHandlerContext WITHOUT_WAITING =
      new IoHandlerContext() {
        @Override
        public boolean canBlock() {
          return false;
        }

        @Override
        public long delayNanos(long currentTimeNanos) {
          return 0;
        }

        @Override
        public long deadlineNanos() {
          return -1;
        }
      };

  private final IoHandler epoll;
  private final BusyPoll busyPoll;
  private final ReadyClients ready = new ReadyClients(System::nanoTime);

  /** The number of events that the last poll handled. */
  private int handled;

  @SuppressWarnings("ThreadPriorityCheck") // Only speed depends on the yield.
  private EpollWatch(IoHandler epoll, Duration pollTime) {
    this.epoll = epoll;
    this.busyPoll = new BusyPoll(pollTime.toNanos(), System::nanoTime, Thread::yield);
  }

  static IoHandlerFactory newFactory(Duration pollTime) {
    IoHandlerFactory factory = EpollIoHandler.newFactory();
    return executor -> new EpollWatch(factory.newHandler(executor), pollTime);
  }

  @Override
  public void initialize() {
    epoll.initialize();
  }

  @Override
  public int run(IoHandlerContext context) {
    if (ready.hasWaiting()) {
      runTurn(WITHOUT_WAITING);
    } else if (!context.canBlock() || !busyPoll.poll(() -> findsWork(context))) {
      runTurn(context);
    }
    busyPoll.onEvents(handled);
    return handled;
  }

  private boolean findsWork(IoHandlerContext context) {
    runTurn(WITHOUT_WAITING);
    return handled > 0 || !context.canBlock();
  }

  private void runTurn(IoHandlerContext context) {
    ready.beginTurn();
    handled = epoll.run(context);
  }

  /** How long the loop has polled without finding work. */
  long pollingNanos() {
    return busyPoll.spentNanos();
  }

  @Override
  public void prepareToDestroy() {
    epoll.prepareToDestroy();
  }

  @Override
  public void destroy() {
    epoll.destroy();
  }

  @Override
  public IoRegistration register(IoHandle handle) throws Exception {
    if (handle instanceof Channel.Unsafe socket) {
      Channel channel = socket.voidPromise().channel();
      if (channel.hasAttr(Sockets.OF_CLIENTS)) {
        ClientHandle client = new ClientHandle((EpollIoHandle) handle, channel);
        client.registration =
            new Registration(epoll.register(client), !(channel instanceof ServerChannel));
        return client.registration;
      }
    }
    return new Registration(epoll.register(handle), false);
  }

  @Override
  public void wakeup() {
    epoll.wakeup();
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> handleType) {
    return epoll.isCompatible(handleType);
  }

  @SuppressWarnings("try") // Netty declares close so.
  private final class ClientHandle implements EpollIoHandle, ReadyClients.Client {
    private final EpollIoHandle socket;
    private final Channel channel;
    private @Nullable Registration registration;

    /** Each event has the socket's whole state, so it replaces an earlier one that still waits. */
    private @Nullable IoEvent event;

    ClientHandle(EpollIoHandle socket, Channel channel) {
      this.socket = socket;
      this.channel = channel;
    }

    @Override
    public void handle(IoRegistration same, IoEvent latest) {
      event = latest;
      ready.onReady(this);
    }

    @Override
    public void serve() {
      Registration watched = requireNonNull(registration);
      if (watched.isCancelled) {
        return; // It was closed while it waited.
      }
      socket.handle(watched, requireNonNull(event));
      if (watched.awaitsEdge() && hasFilledBuffer()) {
        watched.rearm(); // Netty reads only so much in one turn, and the rest brings no new edge.
      }
    }

    @SuppressWarnings("deprecation") // Netty still returns that type.
    private boolean hasFilledBuffer() {
      RecvByteBufAllocator.Handle reads = channel.unsafe().recvBufAllocHandle();
      return reads.lastBytesRead() > 0 && reads.lastBytesRead() == reads.attemptedBytesRead();
    }

    @Override
    public FileDescriptor fd() {
      return socket.fd();
    }

    @Override
    public void registered() {
      socket.registered();
    }

    @Override
    public void unregistered() {
      socket.unregistered();
    }

    @Override
    public void close() throws Exception {
      socket.close();
    }
  }

  private static final class Registration implements IoRegistration {
    private final IoRegistration registration;
    private final boolean isEdgeTriggered;

    /** The events that epoll watches; null until it has the socket. */
    private @Nullable EpollIoOps watched;

    private volatile boolean isCancelled;

    Registration(IoRegistration registration, boolean isEdgeTriggered) {
      this.registration = registration;
      this.isEdgeTriggered = isEdgeTriggered;
    }

    /** Whether only new input would make epoll report the socket as readable. */
    boolean awaitsEdge() {
      return isEdgeTriggered
          && !isCancelled
          && watched != null
          && watched.contains(EpollIoOps.EPOLLIN);
    }

    /** Makes epoll report the socket again, if it is still ready. */
    void rearm() {
      registration.submit(requireNonNull(watched));
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // Netty declares it so.
    public <T> T attachment() {
      return registration.attachment();
    }

    @Override
    public long submit(IoOps ops) {
      boolean isNothing = EpollIoOps.NONE.equals(ops);
      if (isNothing && watched == null) {
        return registration.submit(ops);
      }
      EpollIoOps wanted = isNothing ? EpollIoOps.EPOLLERR : (EpollIoOps) ops;
      watched = isEdgeTriggered ? wanted.with(EpollIoOps.EPOLLET) : wanted;
      return registration.submit(watched);
    }

    @Override
    public boolean isValid() {
      return registration.isValid();
    }

    @Override
    public boolean cancel() {
      isCancelled = true;
      return registration.cancel();
    }
  }
}
