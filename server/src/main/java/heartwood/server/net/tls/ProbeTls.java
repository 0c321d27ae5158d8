package heartwood.server.net.tls;

import heartwood.server.config.ServerConfig;
import heartwood.server.config.TlsMode;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.net.Socket;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * The rules of {@code tls-peers} for the blocking sockets of an empty node, which has no event
 * loops yet. Such a node may wait long, so each handshake reads the files again. Thread-safe.
 */
public final class ProbeTls {
  private final ServerConfig config;
  private final TlsMode mode;
  private final TlsFailures failures = new TlsFailures(TlsPort.PEERS);

  /** The two directions of a connection. Closing its socket closes them. */
  public record Streams(InputStream in, OutputStream out) {}

  public ProbeTls(ServerConfig config) {
    this.config = config;
    this.mode = TlsPort.PEERS.mode(config);
  }

  /** Runs the handshake on a socket that has connected, if the mode asks for one. */
  public Streams connect(Socket socket) throws IOException {
    if (!mode.connectsWithTls()) {
      return new Streams(socket.getInputStream(), socket.getOutputStream());
    }
    Credentials credentials = read();
    return handshake(
        (SSLSocket)
            factory(credentials, credentials.client())
                .createSocket(socket, null, socket.getPort(), true),
        credentials);
  }

  /** Tells TLS from plaintext on an accepted socket. Logs and throws a refusal. */
  public Streams accept(Socket socket) throws IOException {
    int first = socket.getInputStream().read();
    if (first < 0) {
      throw new EOFException();
    }
    InputStream consumed = new ByteArrayInputStream(new byte[] {(byte) first});
    if (first != TlsGate.HANDSHAKE_BYTE) {
      if (mode == TlsMode.REQUIRE) {
        throw refusal(socket, TlsGate.PLAINTEXT_REFUSED);
      }
      return new Streams(
          new SequenceInputStream(consumed, socket.getInputStream()), socket.getOutputStream());
    }
    if (mode == TlsMode.OFF) {
      throw refusal(socket, TlsGate.tlsRefused(TlsPort.PEERS));
    }
    try {
      Credentials credentials = read();
      SSLSocket secured =
          (SSLSocket)
              factory(credentials, credentials.server()).createSocket(socket, consumed, true);
      secured.setNeedClientAuth(true);
      return handshake(secured, credentials);
    } catch (SSLException e) {
      throw refusal(socket, TlsFailures.explain(e));
    }
  }

  private IOException refusal(Socket socket, String reason) {
    failures.refused(socket.getRemoteSocketAddress(), reason);
    return new IOException(reason);
  }

  private Credentials read() throws SSLException {
    try {
      return Credentials.read(config);
    } catch (UnusableTlsException e) {
      throw new SSLException(e.getMessage());
    }
  }

  private static SSLSocketFactory factory(Credentials credentials, Identity own)
      throws SSLException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(own.keyManagers(), new TrustManager[] {credentials.peerCheck()}, null);
      return context.getSocketFactory();
    } catch (UnusableTlsException | GeneralSecurityException e) {
      throw new SSLException(e.getMessage());
    }
  }

  private static Streams handshake(SSLSocket socket, Credentials credentials) throws IOException {
    socket.setEnabledProtocols(credentials.protocols().toArray(String[]::new));
    socket.setEnabledCipherSuites(TlsContexts.CIPHERS.toArray(String[]::new));
    socket.startHandshake();
    return new Streams(socket.getInputStream(), socket.getOutputStream());
  }
}
