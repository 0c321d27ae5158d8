"""Runs the scripts of the release workflow. They publish to Debian's docker-registry, and to a stub of GitHub's API.

The stub answers only what gh asks for here. It cannot show that GitHub accepts the workflow's token or its files.
The sources of Temurin and of Debian's packages are stubs too, because Debian may have dropped this machine's versions.
"""
from __future__ import annotations

import contextlib
import hashlib
import io
import json
import os
import re
import ssl
import subprocess
import tarfile
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

from rig import HOST, ROOT, Failed, Process, Rig, peer, require, require_linux, run
from rig.builds import require_image_jdk

SCRIPTS = ROOT / ".ci/release"
REPOSITORY = "Owner/Heartwood"
TEMURIN = "/adoptium/temurin25-binaries/releases/download/"
TOKEN, TOKEN_BCRYPT = "token-of-the-check", "$2y$04$3bpQTS4CERkHjwCLvoKEGeFpkvs1UVvc6QKvVjtR3qGU3gzaFiBFy"


class GitHub(ThreadingHTTPServer):
    """One repository with one tag, and at most one release."""

    def __init__(self, port: int, tls: ssl.SSLContext) -> None:
        super().__init__((HOST, port), Request)
        self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"https://{HOST}:{port}"
        self.release: dict[str, Any] = {}
        self.files: dict[str, bytes] = {}

    def answer(self, method: str, target: str, body: bytes) -> object:
        """None is the status 404."""
        path, query = urlsplit(target).path.removeprefix(f"/api/v3/repos/{REPOSITORY}"), parse_qs(urlsplit(target).query)
        if path.startswith(TEMURIN):
            return b"the sources of Java"
        if path == "/api/graphql":
            return {"data": {"repository": {"ref": {"id": "tag"}} if b"ref(" in body else {}}}
        if (method, path) == ("GET", "/releases"):
            return []
        if (method, path) == ("POST", "/upload"):
            assert self.release["draft"], "the release was public before it had all files"
            self.files[query["name"][0]] = body
            return {}
        if path.startswith("/files/"):
            return self.files[path.removeprefix("/files/")]
        if (method, path) in [("POST", "/releases"), ("PATCH", "/releases/1")]:
            self.release |= json.loads(body)
        elif not self.release or path != f"/releases/tags/{self.release['tag_name']}":
            return None
        return self.release | {
            "id": 1, "url": f"{self.url}/releases/1", "html_url": self.url, "upload_url": f"{self.url}/upload{{?name,label}}",
            "assets": [{"name": name, "url": f"{self.url}/files/{name}"} for name in self.files]}


class Request(BaseHTTPRequestHandler):
    server: GitHub

    def do_GET(self) -> None:
        assert self.headers["Authorization"] == (None if self.path.startswith(TEMURIN) else f"token {TOKEN}")
        answer = self.server.answer(self.command, self.path, self.rfile.read(int(self.headers["Content-Length"] or 0)))
        with contextlib.suppress(OSError):  # gh may close the connection before it has the whole answer.
            self.send_response(404 if answer is None else 200)
            self.end_headers()
            if self.command != "HEAD":
                self.wfile.write(answer if isinstance(answer, bytes) else json.dumps(answer).encode())

    do_HEAD = do_POST = do_PATCH = do_GET

    def log_message(self, *_: Any, **__: Any) -> None:
        pass


def release(rig: Rig) -> None:
    rig.option("files", None, "what .ci/release/build has written; default: a new build", nargs="?")
    given = rig.parse(runs_heartwood=False).files
    require_linux(as_root=True)
    require("docker-registry", "openssl")
    helm = peer("kubernetes", "helm")
    version = re.findall(r"<version>([^<]+)", (ROOT / "pom.xml").read_text())[0]
    if not given:
        run(SCRIPTS / "build", f"v{version}", "packages", "image", is_shown=True, env=os.environ | {"IMAGE_JAVA_HOME": str(require_image_jdk())})
    files = Path(given or ROOT / "target/release")

    github, environment = start_servers(rig)
    environment["PATH"] += f":{Path(helm).parent}"
    publish = [SCRIPTS / "publish", f"v{version}", files]
    require_refusal("invalid username", publish, environment | {"GITHUB_ACTOR": "other"})
    assert not github.release, "there is a release without its image"
    sources = sorted({source for archive in files.glob("*-image.tar") for source in debian_sources_of(archive)})
    require_refusal("lacks a source", publish, environment | debian_archive(rig.directory / "incomplete", sources[1:]))
    assert not (rig.directory / "registry/docker").exists(), "there is an image without its sources"
    environment |= debian_archive(rig.directory / "debian", sources)
    run(*publish, env=environment, is_shown=True)

    assert github.release["draft"] is False
    sums = github.files.pop("SHA256SUMS").decode()
    assert set(sums.splitlines()) == {f"{hashlib.sha256(data).hexdigest()}  {name}" for name, data in github.files.items()}
    with tarfile.open(fileobj=io.BytesIO(github.files.pop(f"heartwood-{version}-image-sources.tar"))) as offered:
        names = {Path(name).name.split("_")[0] for name in offered.getnames()}
    assert names >= {"OpenJDK25U-jdk-sources", "glibc", "busybox", "coreutils", *(name for name, _ in sources)}, names
    chart = f"oci://{environment['REGISTRY']}/owner/heartwood/charts/heartwood"
    assert f"`{chart}`" in github.release["body"] and github.files.pop(f"heartwood-{version}.tgz")
    objects = run(helm, "template", chart, "--version", version, "--username", "actor", "--password", TOKEN,
                  "--set", "auth.existingSecret=any,tls.existingSecret=any", env=environment)
    assert set(re.findall(r'(?m)^ *image: "?([^"\s]+)', objects)) == {f"{environment['REGISTRY']}/owner/heartwood:{version}"}
    print("Helm pulls the chart, which uses the release's image")
    assert github.files == {file.name: file.read_bytes() for file in files.iterdir()}
    assert len(list(files.glob("*-redis.tar"))) == len(list(files.glob("*-image.tar")))
    for archive in files.glob("*.tar"):
        image = f"{environment['REGISTRY']}/owner/heartwood:{version}{'-redis' if archive.stem.endswith('-redis') else ''}"
        assert f"`{image}`" in github.release["body"]
        architecture, pulled = archive.name.split("-")[-2], rig.directory / archive.stem
        run("skopeo", "--override-arch", architecture, "copy", "--src-creds", f"actor:{TOKEN}", f"docker://{image}", f"dir:{pulled}",
            env=environment)
        with tarfile.open(archive) as tested:
            assert f"blobs/sha256/{hashlib.sha256((pulled / 'manifest.json').read_bytes()).hexdigest()}" in tested.getnames()
        print(f"a client on {architecture} pulls the image of {archive.name}")
    require_refusal(f"the release v{version} exists", publish, environment)


def debian_sources_of(image: Path) -> list[tuple[str, str]]:
    layer = json.loads(run("tar", "-xOf", image, "manifest.json"))[0]["Layers"][0]
    listed = run("sh", "-c", 'tar -xOf "$0" "$1" | tar -xzO usr/share/doc/packages.txt', image, layer)
    return re.findall(r"(?m)^(?!openjdk )\S+ (\S+)=(\S+)$", listed)


def debian_archive(folder: Path, sources: list[tuple[str, str]]) -> dict[str, str]:
    """Returns the variable that leads apt to it."""
    folder.mkdir()
    with open(folder / "Sources", "w") as index:
        for number, (name, version) in enumerate(sources):
            (file := folder / f"{name}_{number}.dsc").write_bytes(content := f"{name} {version}".encode())
            index.write(f"Package: {name}\nBinary: {name}\nVersion: {version}\nDirectory: .\n"
                        f"Checksums-Sha256:\n {hashlib.sha256(content).hexdigest()} {len(content)} {file.name}\n\n")
    (folder / "list").write_text(f"Types: deb\nURIs: copy:{folder}\nSuites: ./\nTrusted: yes\n")
    return {"DEBIAN_SOURCES": str(folder / "list")}


def start_servers(rig: Rig) -> tuple[GitHub, dict[str, str]]:
    """Returns the stub, and the environment of the workflow's step."""
    certificate, key, users = (rig.directory / name for name in ("server.crt", "server.key", "htpasswd"))
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-subj", "/CN=check",
        "-addext", f"subjectAltName=IP:{HOST}", "-out", certificate, "-keyout", key)
    users.write_text(f"actor:{TOKEN_BCRYPT}\n")
    address = f"{HOST}:{next(rig.ports)}"
    (rig.directory / "registry.yml").write_text(json.dumps({
        "version": 0.1, "log": {"accesslog": {"disabled": True}},
        "storage": {"filesystem": {"rootdirectory": str(rig.directory / "registry")}},
        "auth": {"htpasswd": {"realm": "check", "path": str(users)}},
        "http": {"addr": address, "tls": {"certificate": str(certificate), "key": str(key)}}}))
    registry = Process(rig, "registry", "docker-registry", "serve", rig.directory / "registry.yml")
    rig.until("the registry", lambda: "listening on" in registry.log.read_text())

    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, key)
    github = rig.enter_context(GitHub(next(rig.ports), tls))
    threading.Thread(target=github.serve_forever, daemon=True).start()
    rig.callback(github.shutdown)
    # Nothing of the caller's own logins may reach the script.
    return github, {"PATH": os.environ["PATH"], "HOME": str(rig.directory), "CI": "true", "SSL_CERT_FILE": str(certificate),
                    "REGISTRY": address, "GH_TOKEN": TOKEN, "GITHUB_SERVER_URL": github.url, "GITHUB_REPOSITORY": REPOSITORY,
                    "GITHUB_ACTOR": "actor", "TEMURIN_SERVER": github.url}


def require_refusal(message: str, command: list[Any], environment: dict[str, str]) -> None:
    try:
        output = run(*command, env=environment, stderr=subprocess.STDOUT)
    except Failed as failure:
        assert message in str(failure), failure
        print(f"refused: {message}")
    else:
        raise AssertionError(f"the script has succeeded, but should say: {message}\n{output}")
