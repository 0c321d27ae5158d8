"""Plays the scheduler, the kubelet, DNS and the client Service for check-pods, in its private network.

    kubelet.py API BUNDLE IMAGE      API: the URL of kubectl proxy; BUNDLE: the image, as umoci has unpacked it

Works in the current directory, where it writes the pods' logs, their volumes and a file SERVICE.endpoints for each
Service. A pod with another image stays Pending. Each pod has two addresses that were never used, and other pods can
resolve only the IPv6 one. Unlike a kubelet, it restarts no container: it exits when one fails.
"""
import base64
import collections
import itertools
import json
import os
import shutil
import subprocess
import sys
import threading
import time
import traceback
import urllib.error
import urllib.request
from pathlib import Path

API, BUNDLE, IMAGE = sys.argv[1] + "/api/v1/namespaces/data/", Path(sys.argv[2]), sys.argv[3]
ROOT = BUNDLE / "rootfs"
MOUNT = """
mount --bind "$0" "$0"
mount -t proc proc "$0/proc"
for device in null random urandom; do mount --bind "/dev/$device" "$0/dev/$device"; done
while [ "$1" != -- ]; do mount --bind "$1" "$0$2"; shift 2; done
mount -o remount,bind,ro "$0"
shift
exec "$@"
"""
http = urllib.request.build_opener(urllib.request.ProxyHandler({}))
numbers = itertools.count(2)
turns = collections.defaultdict(threading.Lock)  # By name: a pod starts after the one that it replaces has ended.
publishing = threading.Lock()
running = set()
listed = {}  # The API server's pods, by uid.


def call(method, path, body=None):
    """Returns None if the object is gone, or another has its name."""
    kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
    request = urllib.request.Request(API + path, body and json.dumps(body).encode(), {"Content-Type": kind}, method=method)
    try:
        with http.open(request) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        if error.code not in (404, 409, 422):
            raise
        return None


def secret(name):
    return {key: base64.b64decode(value).decode() for key, value in call("GET", f"secrets/{name}")["data"].items()}


def publish():
    with publishing:
        pods = list(running)
        for pod in pods:
            lines = [f"{each.ipv6} {each.host}\n" for each in pods] + [f"{pod.ipv4} {pod.host}\n"]
            (pod.directory / "hosts").write_text("".join(lines))
        for service in call("GET", "services")["items"]:
            selected = [pod for pod in pods if pod.is_ready and service["spec"]["selector"].items() <= pod.labels.items()]
            Path(service["metadata"]["name"] + ".endpoints").write_text("".join(f"{pod.ipv6}\n" for pod in selected))


class Pod:
    def __init__(self, manifest):
        self.uid, self.name, self.spec = manifest["metadata"]["uid"], manifest["metadata"]["name"], manifest["spec"]
        self.host = f"{self.name}.{self.spec['subdomain']}.data.svc.cluster.local"
        self.labels = manifest["metadata"]["labels"]
        self.number = next(numbers)
        self.ipv4, self.ipv6 = f"192.0.2.{self.number}", f"2001:db8::{self.number}"
        self.directory = Path("pods", self.uid).absolute()
        self.is_ready = False
        self.volumes = {}
        self.sandbox = None

    def is_wanted(self):
        manifest = listed.get(self.uid)
        return manifest is not None and "deletionTimestamp" not in manifest["metadata"]

    def live(self):
        with turns[self.name]:
            while self.is_wanted() and not (self.spec["containers"][0]["image"] == IMAGE and self.make_volumes()):
                time.sleep(0.2)
            if self.is_wanted():
                call("POST", f"pods/{self.name}/binding", {"metadata": {"name": self.name}, "target": {"name": "check"}})
                self.open_network()
                for container in self.spec.get("initContainers", []) + self.spec["containers"]:
                    if self.is_wanted():
                        self.run(container)
                self.close_network()
            call("DELETE", f"pods/{self.name}", {"gracePeriodSeconds": 0, "preconditions": {"uid": self.uid}})

    def make_volumes(self):
        """Returns False while a claim is missing."""
        for volume in self.spec["volumes"]:
            path = self.directory / volume["name"]
            if "persistentVolumeClaim" in volume:
                claim = call("GET", "persistentvolumeclaims/" + volume["persistentVolumeClaim"]["claimName"])
                if claim is None or "deletionTimestamp" in claim["metadata"]:
                    return False
                path = Path("volumes", claim["metadata"]["uid"]).absolute()
                (path / "lost+found").mkdir(0o700, parents=True, exist_ok=True)
            path.mkdir(parents=True, exist_ok=True)
            os.chown(path, 0, self.spec["securityContext"]["fsGroup"])
            path.chmod(0o2775)
            if "secret" in volume:
                for key, value in secret(volume["secret"]["secretName"]).items():
                    (path / key).write_text(value)
            self.volumes[volume["name"]] = path
        return True

    def open_network(self):
        """A sandbox holds the network, as the pause container does."""
        self.sandbox = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec sleep infinity"], stdout=subprocess.PIPE)
        self.sandbox.stdout.readline()
        subprocess.run(["sh", "-ec", f"""
            ip link add pod{self.number} type veth peer name eth0 netns {self.sandbox.pid}
            ip link set pod{self.number} master pods up
            nsenter --target {self.sandbox.pid} --net sh -ec 'ip link set lo up; ip address add {self.ipv4}/24 dev eth0
                ip address add {self.ipv6}/64 dev eth0 nodad; ip link set eth0 up'"""], check=True)
        running.add(self)
        publish()

    def close_network(self):
        subprocess.run(["ip", "link", "delete", f"pod{self.number}"], check=True)
        self.sandbox.kill()
        self.sandbox.wait()
        running.remove(self)
        publish()

    def run(self, container):
        process = self.start(container)
        probe = container.get("readinessProbe")
        self.report(False, "Running" if probe else "Pending")
        failures = 0
        while self.is_wanted() and process.poll() is None:
            if probe:
                failures = 0 if self.passes(container, probe) else failures + 1
                is_ready = failures == 0 or (self.is_ready and failures < probe["failureThreshold"])
                if is_ready != self.is_ready:
                    self.report(is_ready, "Running")
            time.sleep(probe["periodSeconds"] if probe else 0.2)
        was_ready, self.is_ready = self.is_ready, False
        publish()
        if process.poll() is not None:
            is_fine = process.returncode == 0 and not probe
        elif self.uid in listed and was_ready:
            time.sleep(container["lifecycle"]["preStop"]["sleep"]["seconds"])
            process.terminate()
            is_fine = process.wait() == 0
        else:  # Deleted by force, which stands for a crash, or not serving.
            process.kill()
            process.wait()
            is_fine = True
        if not is_fine:
            raise RuntimeError(f"{container['name']} of {self.name} has ended with exit code {process.returncode}")

    def start(self, container):
        mounts = [self.directory / "hosts", "/etc/hosts"]
        for mount in container["volumeMounts"]:
            (ROOT / mount["mountPath"][1:]).mkdir(parents=True, exist_ok=True)
            mounts += [self.volumes[mount["name"]], mount["mountPath"]]
        user = "{runAsUser}:{runAsGroup}".format(**self.spec["securityContext"])
        with open(f"{self.name}-{container['name']}.log", "a", encoding="ascii") as log:
            return subprocess.Popen(
                ["nsenter", "--target", str(self.sandbox.pid), "--net", "unshare", "--mount",
                 "sh", "-ec", MOUNT, ROOT, *mounts, "--", "env", "-i", *self.environment(container),
                 shutil.which("chroot"), f"--userspec={user}", ROOT, *container["command"], *container["args"]],
                stdout=log, stderr=log)

    def environment(self, container):
        variables = {"HOSTNAME": self.name, "HEARTWOOD_MEMORY": container["resources"]["limits"]["memory"]}  # No cgroup.
        variables["HEARTWOOD_OPTS"] = os.environ.get("HEARTWOOD_OPTS", "")
        for source in container.get("envFrom", []):
            variables.update(secret(source["secretRef"]["name"]))
        for variable in container["env"]:
            source = variable.get("valueFrom", {})
            if "secretKeyRef" in source:
                variables[variable["name"]] = secret(source["secretKeyRef"]["name"])[source["secretKeyRef"]["key"]]
            else:
                variables[variable["name"]] = self.name if "fieldRef" in source else variable["value"]
        of_image = json.loads((BUNDLE / "config.json").read_text())["process"]["env"]
        return of_image + [f"{name}={value}" for name, value in variables.items()]

    def passes(self, container, probe):
        port = next(each["containerPort"] for each in container["ports"] if each["name"] == probe["httpGet"]["port"])
        try:
            http.open(f"http://[{self.ipv6}]:{port}{probe['httpGet']['path']}", timeout=probe["timeoutSeconds"]).close()
            return True
        except OSError:
            return False

    def report(self, is_ready, phase):
        self.is_ready = is_ready
        publish()
        condition = {"type": "Ready", "status": str(is_ready), "lastTransitionTime": time.strftime("%FT%TZ", time.gmtime())}
        status = {"phase": phase, "podIP": self.ipv6, "conditions": [condition]}
        call("PATCH", f"pods/{self.name}/status", {"metadata": {"uid": self.uid}, "status": status})


def give_up(failure):
    traceback.print_exception(failure.exc_value)
    os._exit(1)


threading.excepthook = give_up
while True:
    before, listed = listed, {pod["metadata"]["uid"]: pod for pod in call("GET", "pods")["items"]}
    for uid in listed.keys() - before.keys():
        threading.Thread(target=Pod(listed[uid]).live, daemon=True).start()
    time.sleep(0.2)
