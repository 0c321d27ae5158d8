package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;
import static heartwood.testsupport.Installed.PYTHON;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.rig.Certificates;
import heartwood.tests.rig.SteadyFlags;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/** Real clients with TLS, a client certificate, and a user of their own. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // JUnit calls start() first.
class TlsClientsTest {
  private static final String HOST = "127.0.0.1";
  private static final String PASSWORD = "sesame";

  private Certificates files;
  private ServerNode node;

  @BeforeAll
  void start(@TempDir Path directory) throws ConfigException {
    files = new Certificates(directory.resolve("tls"));
    String data = directory.resolve("data").toString();
    String[] flags = files.flags("--tls-clients", "require", "--port", "0", "--dir", data);
    node = ServerNode.start(ConfigReader.read(List.of(SteadyFlags.with(flags))), null);
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private String create(String user) throws IOException {
    try (RawConnection admin = Certificates.connect(node.port(), files.client())) {
      String keys = "~" + user + ":*";
      assertThat(
              RawConnection.errorOf(
                  admin.call("ACL", "SETUSER", user, "on", ">" + PASSWORD, keys, "+@all")))
          .isNull();
    }
    return user;
  }

  @Test
  @SuppressWarnings("deprecation") // Applications still use this API of the client.
  void jedis() throws IOException {
    var config =
        DefaultJedisClientConfig.builder()
            .ssl(true)
            .sslSocketFactory(files.client().context().getSocketFactory())
            .user(create("jedis"))
            .password(PASSWORD)
            .timeoutMillis((int) BOUND.toMillis());

    try (Jedis jedis = new Jedis(new HostAndPort(HOST, node.port()), config.build())) {
      assertThat(jedis.aclWhoAmI()).isEqualTo("jedis");
      assertThat(jedis.incr("jedis:count")).isEqualTo(1);
    }
  }

  @Test
  void lettuce() throws IOException {
    RedisClient client =
        RedisClient.create(
            RedisURI.Builder.redis(HOST, node.port())
                .withSsl(true)
                .withAuthentication(create("lettuce"), PASSWORD)
                .withTimeout(BOUND)
                .build());
    SslOptions tls =
        SslOptions.builder()
            .trustManager(new File(files.authority()))
            .keyManager(new File(files.certificate("client")), new File(files.key("client")), null)
            .handshakeTimeout(BOUND)
            .build();
    client.setOptions(ClientOptions.builder().sslOptions(tls).build());

    try (var connection = client.connect()) {
      assertThat(connection.sync().aclWhoami()).isEqualTo("lettuce");
      assertThat(connection.sync().incr("lettuce:count")).isEqualTo(1);
    } finally {
      client.shutdown(Duration.ZERO, BOUND);
    }
  }

  @Test
  void redisCli() throws IOException {
    String printed =
        RedisTool.require("redis-cli")
            .runWithInput(
                "ACL WHOAMI\nINCR cli:count\n",
                "-h",
                HOST,
                "-p",
                node.port(),
                "--tls",
                "--cacert",
                files.authority(),
                "--cert",
                files.certificate("client"),
                "--key",
                files.key("client"),
                "--user",
                create("cli"),
                "--pass",
                PASSWORD,
                "--no-auth-warning");

    assertThat(printed).isEqualTo("cli\n1\n");
  }

  @Test
  void redisPy() throws IOException {
    RedisTool python = RedisTool.require(PYTHON);
    String program =
        """
        import redis, sys
        port, ca, cert, key, user, password = sys.argv[1:]
        r = redis.Redis('127.0.0.1', int(port), username=user, password=password, ssl=True,
                        ssl_ca_certs=ca, ssl_certfile=cert, ssl_keyfile=key, ssl_check_hostname=True)
        print(r.acl_whoami(), r.incr(user + ':count'))
        """;

    assertThat(
            python.runWithInput(
                program,
                Stream.concat(Stream.of("-"), Stream.of(arguments(create("py")))).toArray()))
        .isEqualTo("py 1\n");
  }

  @Test
  void nodeRedis() throws IOException {
    assertThat(NodeScript.run("tls.js", arguments(create("js")))).isEqualTo("js 1\n");
  }

  private Object[] arguments(String user) {
    return new Object[] {
      node.port(),
      files.authority(),
      files.certificate("client"),
      files.key("client"),
      user,
      PASSWORD
    };
  }
}
