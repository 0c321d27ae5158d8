"""One certificate for nodes and for Redis, which then accept clients with and without TLS."""
import socket
import ssl

from rig import HOST, Rig, peer, run
from rig.servers import Node, start_server


class Certificates:
    def __init__(self, rig: Rig) -> None:
        folder = rig.directory / "tls"
        run(*rig.heartwood, "certs", "--out", folder, HOST)
        self.rig, self.authority = rig, folder / "ca.crt"
        self.context = ssl.create_default_context(cafile=self.authority)
        self.files = ["--tls-auth-clients", "no", "--tls-cert-file", folder / "node.crt", "--tls-key-file", folder / "node.key",
                      "--tls-ca-cert-file", self.authority]
        self.flags = ["--tls-clients", "allow", *self.files]  # Of a node.

    def start_redis(self) -> tuple[Node, int]:
        """Also returns its port for TLS. It has its defaults, but saves nothing."""
        port = next(self.rig.ports)
        return start_server(self.rig, "redis", "--tls-port", port, *self.files, "--save", "", program=[peer("redis", "redis-server")]), port

    def wrap(self, connection: socket.socket) -> socket.socket:
        return self.context.wrap_socket(connection, server_hostname=HOST)
