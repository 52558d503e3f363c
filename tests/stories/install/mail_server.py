"""The provider's mail server, in the test's own network. Dovecot has the mailbox, and Mailpit takes outgoing mail."""

import email
import email.policy
import http.client
import json
import os
import re
import shutil
import smtplib
import subprocess
from email.message import EmailMessage
from pathlib import Path

from follow import REPOSITORY, UNITS, USERS, Host, require
from traffic import OWN_ADDRESS

NAME, MAILBOX, PASSWORD = "mail.example.org", "legal@example.org", "only-for-this-story"
LMTP_PORT, WEB_PORT = 24, 8025
TOOLS = (REPOSITORY / "target/tools").resolve()
SAMPLES = REPOSITORY / "tests/stories/console/mailed"
# The story mounts an empty /mnt, which Dovecot's user can reach.
FOLDER = Path("/mnt/mail")
ENVIRONMENT = os.environ | {"LD_LIBRARY_PATH": f"{TOOLS}/dovecot/usr/lib/{os.uname().machine}-linux-gnu"}


def start(desk: Host) -> None:
    """Starts the servers, which end with the story's process namespace, and makes them known to the desk."""
    (FOLDER / "home").mkdir(parents=True)
    shutil.chown(FOLDER / "home", "nobody")
    certify = (
        f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 730 -subj /CN={NAME}"
        f" -addext subjectAltName=DNS:{NAME} -keyout server.key -out server.pem"
    )
    subprocess.run(certify.split(), cwd=FOLDER, check=True, capture_output=True)
    words = {"FOLDER": FOLDER, "PASSWORD": PASSWORD, "IMAP": 993, "LMTP": LMTP_PORT}
    config = re.sub(r"@(\w+)@", lambda word: str(words[word[1]]), (SAMPLES / "dovecot.conf").read_text())
    (FOLDER / "dovecot.conf").write_text(config.replace("127.0.0.1", OWN_ADDRESS))
    (FOLDER / "users").write_text(f"{MAILBOX}:{PASSWORD}")
    options = (
        f"--disable-version-check --smtp-disable-rdns --smtp {OWN_ADDRESS}:587 --listen 127.0.0.1:{WEB_PORT}"
        " --database mailpit.db --smtp-auth-file users --smtp-require-starttls"
        " --smtp-tls-cert server.pem --smtp-tls-key server.key"
    )
    dovecot = ["unshare", "--mount", "sh", SAMPLES / "dovecot.sh", TOOLS / "dovecot", FOLDER]
    with desk.path("/run/mail-server.log").open("w") as log:
        for command in [dovecot, [TOOLS / "mailpit/bin/mailpit", *options.split()]]:
            subprocess.Popen(command, cwd=FOLDER, env=ENVIRONMENT, stdout=log, stderr=log)
    with desk.path("/etc/hosts").open("a") as hosts:
        hosts.write(f"{OWN_ADDRESS} {NAME}\n")
    shutil.copy(FOLDER / "server.pem", desk.path("/etc/ssl/certs/ca-certificates.crt"))
    shutil.copy(TOOLS / "dovecot/usr/bin/mbsync", desk.path("/home/bin"))


def deliver(sender: str, subject: str, text: str) -> None:
    mail = EmailMessage()
    mail["Authentication-Results"] = f"mx.example.org; dmarc=pass header.from={sender.split('@')[1]}"
    mail["From"], mail["To"], mail["Subject"] = sender, MAILBOX, subject
    mail.set_content(text)
    with smtplib.LMTP(OWN_ADDRESS, LMTP_PORT, local_hostname=NAME) as server:
        server.send_message(mail)


def fetch(desk: Host) -> None:
    """Does what the timer does every minute."""
    require(desk.path("/run/bailiwick-mail-fetch.timer.enabled").exists(), "the timer for e-mails is off")
    for line in re.findall(r"^Exec\w+=(.*)", (UNITS / "bailiwick-mail-fetch.service").read_text(), re.M):
        command = line.replace("/usr/bin/mbsync", "/home/bin/mbsync").split()
        subprocess.run([*desk.enter_as(USERS["bailiwick-mail"]), *command], env=ENVIRONMENT, check=True)


def ask_mailpit(path: str) -> bytes:
    connection = http.client.HTTPConnection("127.0.0.1", WEB_PORT, timeout=60)
    connection.request("GET", f"/api/v1/{path}", headers={"Connection": "close"})
    return connection.getresponse().read()


def sent_to(address: str) -> list[EmailMessage]:
    """Returns the e-mails that the desk has sent to an address, newest first."""
    texts = [ask_mailpit(f"message/{mail['ID']}/raw") for mail in json.loads(ask_mailpit("messages"))["messages"]]
    mails = [email.message_from_bytes(text, policy=email.policy.default) for text in texts]
    return [mail for mail in mails if address in mail["To"]]
