"""Restores one archive from a mock of S3 that answers late, with this build and with an earlier one."""
import http.server
import os
import threading
import time
import urllib.parse
from pathlib import Path

from rig import HOST, Process, Rig, run
from rig.builds import BUILD_HELP, LAST_RELEASE, launcher_of
from rig.servers import start_server

PAGE_OBJECTS = 1000
MAX_SHARE = 0.2  # Of the time that one request after another would take.


def restore_speed(rig: Rig) -> None:
    rig.option("--segments", 1000, "the size of the archive")
    rig.option("--delay", 50, "the milliseconds that each request takes", least=0)
    rig.option("--against", LAST_RELEASE, f"the build that makes the archive: {BUILD_HELP}")
    options = rig.parse()
    earlier, archive = launcher_of(options.against), rig.directory / "archive"
    node = start_server(rig, "source", program=[*earlier, "server"])
    Process(rig, "archiver", *earlier, "archive", "--to", archive, "-p", node.port, "--interval", "5ms")
    rig.until("a base backup", lambda: list(archive.glob("*/base-*.backup")))
    client, skipped = node.client(), len(list(archive.glob("*/log-*.segment")))
    while len(list(archive.glob("*/log-*.segment"))) < skipped + options.segments:
        client.incr("counter")
    rig.kill_all()
    endpoint = serve(rig, archive, options.delay / 1000)
    keys = {"AWS_ACCESS_KEY_ID": "made-up", "AWS_SECRET_ACCESS_KEY": "made-up", "AWS_REGION": "us-east-1", "AWS_EC2_METADATA_DISABLED": "true"}
    seconds, results = [], set()
    for name, launcher in (("earlier", earlier), ("this", rig.heartwood)):
        began = time.monotonic()
        output = run(*launcher, "restore", "s3://bucket", "--s3-endpoint", endpoint, "--dir", rig.directory / name, env=os.environ | keys)
        seconds.append(time.monotonic() - began)
        results.add(output[output.index("restored @"):].partition(" into ")[0])
        print(f"{name} build: {seconds[-1]:.1f} s")
    print(f"ratio: {seconds[1] / seconds[0]:.2f}")
    assert len(results) == 1, results
    rig.verdict.target(seconds[1] < MAX_SHARE * options.segments * options.delay / 1000, "the restore waits for its downloads")


def serve(rig: Rig, folder: Path, delay_seconds: float) -> str:
    """Serves a folder as a bucket that can be listed and read. Returns the endpoint."""
    names = sorted(str(file.relative_to(folder)) for file in folder.glob("*/*"))

    class Bucket(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        def do_GET(self) -> None:
            time.sleep(delay_seconds)
            url = urllib.parse.urlsplit(self.path)
            name = url.path.removeprefix("/bucket").lstrip("/")
            body = (folder / name).read_bytes() if name in names else page(url.query)
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, format: str, *values: object) -> None:
            pass

    def page(query: str) -> bytes:
        first = int(urllib.parse.parse_qs(query).get("continuation-token", ["0"])[0])
        end = first + PAGE_OBJECTS
        objects = "".join(f"<Contents><Key>{name}</Key><Size>{(folder / name).stat().st_size}</Size></Contents>" for name in names[first:end])
        return (f"<ListBucketResult><IsTruncated>{str(end < len(names)).lower()}</IsTruncated>"
                f"<NextContinuationToken>{end}</NextContinuationToken>{objects}</ListBucketResult>").encode()

    class Server(http.server.ThreadingHTTPServer):
        request_queue_size = 128

    server = rig.enter_context(Server((HOST, 0), Bucket))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    rig.callback(server.shutdown)
    return f"http://{HOST}:{server.server_address[1]}"
