package heartwood.tools.client;

import heartwood.server.net.tls.Authorities;
import heartwood.server.net.tls.Identity;
import heartwood.server.net.tls.UnusableTlsException;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * How a tool uses TLS. Unlike redis-cli, it checks that the server's certificate names the host.
 * Thread-safe.
 */
public final class ClientTls {
  private static final String HOST_CHECK = "HTTPS";
  private static final String CA_OPTION = "--cacert";

  private final TrustManager trust;
  private final @Nullable Identity identity;
  private final String serverName;
  private final String caOption;
  private final boolean isVerifying;
  private final SSLContext context;

  /**
   * @param authorities null: the server's certificate is not verified
   * @param identity the client's certificate; null if it has none
   * @param serverName the name that the server's certificate must have; empty: the host
   */
  public ClientTls(
      @Nullable Authorities authorities, @Nullable Identity identity, String serverName)
      throws UnusableTlsException {
    this(authorities, identity, serverName, CA_OPTION);
  }

  /**
   * @param caOption the option that sets the authorities, for errors
   */
  public ClientTls(
      @Nullable Authorities authorities,
      @Nullable Identity identity,
      String serverName,
      String caOption)
      throws UnusableTlsException {
    this.caOption = caOption;
    this.trust =
        authorities == null
            ? InsecureTrustManagerFactory.INSTANCE.getTrustManagers()[0]
            : authorities.trustManager();
    this.identity = identity;
    this.serverName = serverName;
    this.isVerifying = authorities != null;
    try {
      context = SSLContext.getInstance("TLS");
      context.init(
          identity == null ? null : identity.keyManagers(), new TrustManager[] {trust}, null);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM has no TLS", e);
    }
  }

  /** TLS without a client certificate, which trusts the CAs of the system. */
  public static ClientTls ofSystem() {
    try {
      return new ClientTls(Authorities.read("", ""), null, "");
    } catch (UnusableTlsException e) {
      throw new IllegalStateException(e);
    }
  }

  /** For the JDK's HTTP client. */
  public SSLContext context() {
    return context;
  }

  /** For Netty. Pass {@link #serverName} when creating a handler. */
  public SslContext nettyContext() throws SSLException {
    SslContextBuilder builder =
        SslContextBuilder.forClient()
            .sslProvider(OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK)
            .endpointIdentificationAlgorithm(isVerifying ? HOST_CHECK : null)
            .trustManager(trust);
    return (identity == null ? builder : builder.keyManager(identity.key(), identity.chain()))
        .build();
  }

  /** The name that the certificate of a host must have. */
  public String serverName(String host) {
    return serverName.isEmpty() ? host : serverName;
  }

  /** Runs the handshake on a connected socket. Closing the result closes that socket too. */
  public Socket secure(Socket socket, String host) throws IOException {
    SSLSocket secured =
        (SSLSocket)
            context
                .getSocketFactory()
                .createSocket(socket, serverName(host), socket.getPort(), true);
    SSLParameters parameters = secured.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm(isVerifying ? HOST_CHECK : null);
    secured.setSSLParameters(parameters);
    try {
      secured.startHandshake();
    } catch (SocketTimeoutException e) {
      throw new IOException("no answer to the TLS handshake. Is TLS on at the server?", e);
    } catch (SSLException e) {
      throw new IOException(explain(e, caOption), e);
    }
    return secured;
  }

  /** Says why a handshake failed, without the names of Java's classes. */
  public static String explain(SSLException failure) {
    return explain(failure, CA_OPTION);
  }

  private static String explain(SSLException failure, String caOption) {
    String reason = String.valueOf(failure.getMessage());
    for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateExpiredException) {
        reason = "the server's certificate has expired";
      } else if (cause instanceof CertPathBuilderException) {
        reason = "no trusted CA has signed the server's certificate. Name its CA with " + caOption;
      } else if (cause instanceof CertificateException) {
        reason = String.valueOf(cause.getMessage());
      } else if (cause instanceof EOFException) {
        reason = "the server closed the connection. Is TLS on at that port?";
      }
    }
    return "TLS handshake failed: " + reason;
  }
}
