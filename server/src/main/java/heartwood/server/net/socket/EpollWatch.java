package heartwood.server.net.socket;

import io.netty.channel.Channel;
import io.netty.channel.IoEvent;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import java.time.Duration;

/**
 * Netty's epoll handler, changed to keep watching a socket that is registered for no events.
 * Confined to its event loop.
 *
 * <p>Netty 4.2 removes such a socket from epoll and forgets that it did. When a write has to wait
 * later, Netty tries to change the missing registration, fails, and drops the rest of the reply.
 * That happens to a client that has closed its sending side and is still being answered. So such a
 * socket waits for errors instead, which epoll always reports.
 *
 * <p>It also asks {@link BusyPoll} before it sleeps, and {@link ClientRounds} before it serves a
 * client.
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
  private final ClientRounds rounds = new ClientRounds(System::nanoTime);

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
    boolean hasWork = context.canBlock() && busyPoll.poll(() -> findsWork(context));
    if (!hasWork) {
      rounds.beginTurn();
      handled = epoll.run(context);
    }
    busyPoll.onEvents(handled);
    return handled;
  }

  private boolean findsWork(IoHandlerContext context) {
    rounds.beginTurn();
    handled = epoll.run(WITHOUT_WAITING);
    return handled > 0 || !context.canBlock();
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
    boolean isClient =
        handle instanceof Channel.Unsafe socket
            && socket.voidPromise().channel().hasAttr(Sockets.OF_CLIENTS);
    return new Registration(
        epoll.register(
            isClient ? new ClientHandle((EpollIoHandle) handle, rounds.new Client()) : handle));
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
  private record ClientHandle(EpollIoHandle socket, ClientRounds.Client client)
      implements EpollIoHandle {
    @Override
    public void handle(IoRegistration registration, IoEvent event) {
      if (client.tryServe()) {
        socket.handle(registration, event);
      }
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
    private boolean isWatched;

    Registration(IoRegistration registration) {
      this.registration = registration;
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // Netty declares it so.
    public <T> T attachment() {
      return registration.attachment();
    }

    @Override
    public long submit(IoOps ops) {
      boolean isNothing = EpollIoOps.NONE.equals(ops);
      isWatched |= !isNothing;
      return registration.submit(isNothing && isWatched ? EpollIoOps.EPOLLERR : ops);
    }

    @Override
    public boolean isValid() {
      return registration.isValid();
    }

    @Override
    public boolean cancel() {
      return registration.cancel();
    }
  }
}
