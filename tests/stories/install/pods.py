"""Follows docs/install.md with the vaults and edges of deploy/kubernetes: pods.py PROGRAM FOLDER. Run it as root in new network, mount and
process namespaces, with helm, kubectl, etcd and kube-apiserver on the PATH.

Helm installs the chart on a real API server. No kubelet runs, so this script reads the objects back, and runs each container's command as
its user, in an otherwise empty root folder with its mounts.
"""

import base64
import json
import os
import re
import shlex
import subprocess

import follow
from follow import PROGRAM, REPOSITORY, WORK, Reader, read_guide, require, wait_for

CHART = REPOSITORY / "deploy/kubernetes"


def run(command, **options):
    done = subprocess.run(command, shell=True, cwd=WORK, capture_output=True, text=True, **options)
    require(done.returncode == 0 and "Warning" not in done.stderr, f"{command}\n{done.stdout}{done.stderr}")
    return done.stdout


def get(kind, name=""):
    return json.loads(run(f"kubectl get {kind} {name} --output json"))


def start_api_server(processes):
    run("ip link set lo up && openssl genrsa -out accounts.key 2048 && echo secret,admin,1,system:masters >tokens.csv")
    api_server = (
        "kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certificates --token-auth-file tokens.csv --bind-address 127.0.0.1"
        " --advertise-address 192.0.2.1 --service-cluster-ip-range 10.0.0.0/24 --service-account-issuer test"
        " --service-account-key-file accounts.key --service-account-signing-key-file accounts.key"
    )
    with (WORK / "api-server.log").open("w") as log:
        processes += [subprocess.Popen(command.split(), cwd=WORK, stdout=log, stderr=log) for command in ["etcd", api_server]]
    os.environ["KUBECONFIG"] = str(WORK / "kubeconfig")
    run("kubectl config set-cluster test --server https://127.0.0.1:6443 --insecure-skip-tls-verify")
    run("kubectl config set-credentials admin --token secret && kubectl config set-context test --cluster test --user admin")
    run("kubectl config use-context test")
    wait_for(lambda: subprocess.run(["kubectl", "get", "--raw", "/readyz"], capture_output=True).returncode == 0, "no API server")
    run("kubectl create namespace bailiwick && kubectl config set-context --current --namespace bailiwick")
    run("kubectl label namespace bailiwick pod-security.kubernetes.io/enforce=restricted && kubectl create serviceaccount default")


def read_volume(volume):
    """Returns the files of a volume that consists of config maps and secrets."""
    files = {}
    for source in volume["projected"]["sources"] if "projected" in volume else [volume]:
        if "configMap" in source:
            files |= {name: text.encode() for name, text in get("configmap", source["configMap"]["name"])["data"].items()}
        else:
            secret = run(f"kubectl get secret {source['secret']['name']} --ignore-not-found --output json")
            files |= {name: base64.b64decode(text) for name, text in json.loads(secret or "{}").get("data", {}).items()}
    return files


class Pod:
    """A StatefulSet's pod, in the network of the host with its name."""

    def __init__(self, host):
        self.host, self.folder = host, host.path("/pod")
        self.spec = get("statefulset", host.name)["spec"]["template"]["spec"]
        self.user = self.spec["securityContext"]["runAsUser"]
        (self.folder / "data").mkdir(parents=True)
        os.chown(self.folder / "data", 0, self.spec["securityContext"]["fsGroup"])
        (self.folder / "data").chmod(0o2775)

    def check_admission(self):
        """Checks that the API server admits the pod under the restricted security standard."""
        volumes = [*self.spec["volumes"], {"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]
        pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": self.host.name}, "spec": self.spec | {"volumes": volumes}}
        run("kubectl create --dry-run=server --filename -", input=json.dumps(pod))

    def write_volumes(self):
        for volume in self.spec["volumes"]:
            (self.folder / volume["name"]).mkdir(exist_ok=True)
            for name, content in read_volume(volume).items():
                path = self.folder / volume["name"] / name
                path.write_bytes(content)
                path.chmod(volume.get("projected", volume.get("configMap"))["defaultMode"])
                os.chown(path, 0, self.spec["securityContext"]["fsGroup"])

    def start(self, container, **options):
        libraries = re.findall(r"/\S+", run(f"ldd {PROGRAM}"))
        mounts = [(PROGRAM, "/usr/bin/bailiwick", True), *((path, path, True) for path in libraries)]
        mounts += [(self.host.path(path), path, True) for path in ["/etc/hosts", "/etc/nsswitch.conf"]] + [("/proc", "/proc", False)]
        for mount in container["volumeMounts"]:
            mounts.append((self.folder / mount["name"] / mount.get("subPath", ""), mount["mountPath"], mount.get("readOnly")))
        script = ["mkdir -p root", "mount -t tmpfs -o mode=755 tmpfs root"]
        for source, target, is_read_only in mounts:
            script.append(f"mkdir -p root{target}" if os.path.isdir(source) else f"install -D /dev/null root{target}")
            script.append(f"mount --bind {'--read-only' if is_read_only else ''} {source} root{target}")
        variables = [f"{variable['name']}={variable['value']}" for variable in container.get("env", [])]
        program = ["/usr/sbin/chroot", f"--userspec={self.user}:{self.user}", "root", "/usr/bin/bailiwick", *container["args"]]
        script += ["mount -o remount,ro root", shlex.join(["exec", "env", "-i", *variables, *program])]
        command = ["nsenter", "--net", f"--target={self.host.holder.pid}", "unshare", "--mount", "sh", "-ec", "\n".join(script)]
        return subprocess.Popen(command, cwd=self.folder, stdin=subprocess.DEVNULL, stderr=subprocess.STDOUT, text=True, **options)

    def restart(self):
        """Runs the containers in order, until one fails. Returns the logs of the init containers."""
        if self.host.services:
            self.host.stop("pod")
        self.write_volumes()
        logs = {}
        for container in self.spec["initContainers"]:
            process = self.start(container, stdout=subprocess.PIPE)
            logs[container["name"]] = process.communicate()[0]
            if process.returncode:
                return logs
        with self.host.path("/run/pod.log").open("a") as log:
            self.host.services["pod"] = self.start(self.spec["containers"][0], stdout=log)
        return logs

    def is_ready(self, monitor):
        container = self.spec["containers"][0]
        probe = container["readinessProbe"]["httpGet"]
        [port] = (port["containerPort"] for port in container["ports"] if port["name"] == probe["port"])
        return monitor.run(f"curl --silent --fail 'http://{self.host.name}.example.org:{port}{probe['path']}'")[0] == 0


def restart_all(pods):
    for pod in pods:
        logs = pod.restart()
        require(pod.host.services, f"{pod.host.name} does not start: {logs}")


def install(hosts, processes):
    bucket, reader, provider = follow.create_hosts(hosts), Reader(hosts), hosts["provider"]
    start_api_server(processes)
    names = [name for name in follow.SERVERS if name.startswith(("vault-", "edge-"))]
    folder, pods = provider.path(provider.home), []
    for step in (step for step in read_guide("install.md") if step.section in ("Set up", "Check the whole path")):
        if "node init vault" in step.command:
            values = f"--set code={json.loads(provider.run('bailiwick org show --output json')[1])['code']}"
            values += f" --set-json 'edge.names={json.dumps(names[len(follow.VAULTS):])}'"
            run(f"helm install eu {CHART} {values}")
            pods = [Pod(hosts[name]) for name in names]
            for pod in pods:
                pod.check_admission()
                (folder / f"{pod.host.name}.card").write_text(pod.restart()["card"])
                require(not pod.host.services, f"{pod.host.name} starts without a bundle")
            for admin in follow.ADMINS:
                hosts[admin].run(r"""printf '[publishing]\nconfirm_within = "3d"\n' >> settings.toml""")
        if "node join" in step.command and names[0] in step.hosts:
            (WORK / "authorities.pem").write_text(bucket.certificate)
            files = " ".join(f"--from-file {path}" for path in [folder / "backup.writer", folder / "bucket.credentials", "authorities.pem"])
            run(f"kubectl create secret generic bailiwick-backup {files}")
            run(f"helm upgrade eu {CHART} {values} --set-file bundle={folder}/provider.bundle")
            restart_all(pods)
        if "record import" in step.command:
            wait_for(lambda: all(pod.is_ready(hosts["ops-1"]) for pod in pods), "the pods do not become ready")
        machines = [name for name in step.hosts if name not in names]
        reader.follow(follow.only_codes(step._replace(hosts=machines)))
    wait_for(lambda: bucket.increments("FR"), "the pods make no backups")

    # A pod must also start when a published bundle has superseded the one that is mounted.
    reader.follow(follow.Step("", ["provider"], "bailiwick org renew && bailiwick org publish", []))
    newest = (folder / "provider.bundle").read_text()
    wait_for(lambda: all((pod.folder / "data/bundle/accepted.bundle").read_text() == newest for pod in pods), "a pod fetches no bundle")
    restart_all(pods)
    reader.follow(follow.Step("", ["olga"], "bailiwick status --check", []))
    print("the chart's containers form a cluster that answers an order")


def main(hosts):
    processes = []
    try:
        install(hosts, processes)
    finally:
        for process in processes:
            process.kill()


if __name__ == "__main__":
    follow.run_story(main)
