"""An S3 server for the guide's backups: SeaweedFS with TLS, on a host of the test's own network."""

import collections
import json
import re
import signal
import subprocess
import time

HOST = "s3.example.org"
ADMIN = "admin:admin-secret"

Increment = collections.namedtuple("Increment", "name time chain node")


class Bucket:
    """The bucket of docs/install.md, whose credentials have only the rights that docs/backup.md lists."""

    volumes = 20

    def __init__(self, host, docs):
        self.host = host
        guide = (docs / "install.md").read_text()
        key, secret = (re.search(rf'{name} = "(.*)"', guide)[1] for name in ["access_key_id", "secret_access_key"])
        self.name, self.user = re.search(r'bucket = .* name = "(.*?)"', guide)[1], f"{key}:{secret}"
        self.policy = json.loads(re.search(r"```json\n(.*?)```", (docs / "backup.md").read_text(), re.S)[1])
        self.folder = host.path(host.home)
        identities = [
            {"name": name, "credentials": [dict(zip(["accessKey", "secretKey"], user.split(":")))], "actions": actions}
            for name, user, actions in [("admin", ADMIN, ["Admin"]), ("vault", self.user, [])]
        ]
        (self.folder / "users.json").write_text(json.dumps({"identities": identities}))
        subprocess.run(
            f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={HOST} -keyout tls-key.pem -out tls.pem"
            f" -addext subjectAltName=DNS:{HOST} -addext basicConstraints=CA:FALSE".split(),
            cwd=self.folder, check=True, capture_output=True,
        )
        self.certificate = (self.folder / "tls.pem").read_text()
        # The server puts sockets into /tmp, under names that are the same in every run.
        command = (
            f"mount -t tmpfs tmpfs /tmp && cd {host.home} && exec weed server -dir=/var/lib -ip=127.0.0.1 -master.telemetry=false"
            f" -master.peers=none -master.volumeSizeLimitMB=64 -volume.max={self.volumes} -volume.minFreeSpace=0 -s3 -s3.config=users.json"
            " -s3.ip.bind=0.0.0.0 -s3.port=443 -s3.port.iceberg=0 -s3.key.file=tls-key.pem -s3.cert.file=tls.pem"
        )
        with host.path("/run/weed.log").open("w") as log:
            self.server = subprocess.Popen([*host.enter, "sh", "-c", command], env=host.environment(), stdout=log, stderr=log)
        host.services["weed"] = self.server

    def call(self, user, method, path, body="", options=""):
        """Sends a request, and returns the status and the body of the answer."""
        _, output = self.host.run(
            f"curl --silent --cacert tls.pem --aws-sigv4 aws:amz:us-east-1:s3 --user {user} --request {method} --write-out %{{http_code}}"
            f" --header 'x-amz-content-sha256: UNSIGNED-PAYLOAD' {options} --data-binary '{body}' 'https://{HOST}/{self.name}{path}'"
        )
        return output[-3:], output[:-3]

    def create(self, patience):
        until = time.monotonic() + patience
        while (answer := self.call(ADMIN, "PUT", ""))[0] != "200":
            assert time.monotonic() < until and self.server.poll() is None, f"cannot create the bucket: {answer}"
            time.sleep(0.3)
        for statement in self.policy["Statement"]:
            statement["Principal"] = ["arn:aws:iam:::user/vault", "arn:aws:iam::000000000000:user/vault"]
        answer = self.call(ADMIN, "PUT", "?policy=", json.dumps(self.policy))
        assert answer[0] == "204", f"cannot set the bucket's policy: {answer}"

    def increments(self, group):
        """Returns a group's increments, the oldest first."""
        listing = self.call(self.user, "GET", "?list-type=2")[1]
        found = re.findall(rf"<Key>([^/]*/{group}/(\d+)-(\d+)-\d+-(\d+)-[^<]*\.increment)</Key>", listing)
        return [Increment(name, *map(int, numbers)) for name, *numbers in sorted(found)]

    def download(self, name, file):
        assert self.call(ADMIN, "GET", f"/{name}", options=f"--output {file}")[0] == "200", f"cannot read {name}"

    def overwrite(self, name, file):
        options = "--header 'content-type: application/octet-stream'"
        assert self.call(ADMIN, "PUT", f"/{name}", f"@{file}", options)[0] == "200", f"cannot overwrite {name}"

    def check_vaults_cannot_delete(self):
        answer = self.call(self.user, "DELETE", f"/{self.increments('FR')[0].name}")
        assert answer[0] == "403" and "AccessDenied" in answer[1], f"the vaults' credentials can delete: {answer}"

    def pause(self):
        self.server.send_signal(signal.SIGSTOP)

    def resume(self):
        self.server.send_signal(signal.SIGCONT)

    def has_unread_request(self):
        """Returns whether a client has sent bytes to the S3 port that the server has not read."""
        return bool(re.search(r"^\S+ +[1-9]", self.host.run("ss --no-header --tcp --numeric sport = 443")[1], re.M))
