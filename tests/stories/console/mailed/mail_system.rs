//! Real mail programs on loopback. Dovecot has the provider's mailbox, and Mailpit stands for every
//! mailbox outside. Between them run the commands of the shipped units, with the files in
//! `deploy/mail`.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Mutex;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::Layout;
use bailiwick_devcluster::mailbox;
use bailiwick_tests::pages::repository;
use bailiwick_tests::{Group, ending, eventually, process_with_argument, signal};
use serde_json::Value;
use tempfile::TempDir;

use super::super::PATIENCE;
use crate::deploy::systemd::{allowed_calls, filters, forbidden_calls, watched};

const PASSWORD: &str = "only-for-this-story";
/// The pause between two looks into Mailpit, each of which starts a process.
const PAUSE: Duration = Duration::from_millis(250);

pub(super) struct MailSystem {
    service: Option<Group>,
    _servers: [Group; 2],
    lmtp: u16,
    web: u16,
    /// The paths and variables in the shipped files, each with its value in this story.
    places: Vec<(String, String)>,
    /// The e-mails that Mailpit has received, by their `Message-ID`.
    received: Mutex<BTreeMap<String, String>>,
    /// The system calls that the units allow, and a script that records any other call of a
    /// command.
    allowed: BTreeSet<String>,
    watcher: PathBuf,
    folder: TempDir,
}

/// Runs a command whose arguments have no spaces, and returns its output.
pub(super) fn run(folder: &Path, line: &str) -> anyhow::Result<Vec<u8>> {
    let (program, arguments) = line.split_once(' ').context("arguments")?;
    output(
        Command::new(program)
            .args(arguments.split(' '))
            .current_dir(folder),
    )
}

fn output(command: &mut Command) -> anyhow::Result<Vec<u8>> {
    let done = command.output().with_context(|| format!("{command:?}"))?;
    let said = String::from_utf8_lossy(&done.stderr);
    ensure!(done.status.success(), "{command:?}: {said}");
    Ok(done.stdout)
}

/// Stops the process of the development cluster that has this argument.
async fn stop(argument: &str) -> anyhow::Result<()> {
    signal("-TERM", process_with_argument(argument)?)?;
    eventually("the end of a service", PATIENCE, || async {
        Ok(process_with_argument(argument).is_err().then_some(()))
    })
    .await
}

fn tools() -> anyhow::Result<PathBuf> {
    let folder = repository().join("target/tools/dovecot");
    folder.canonicalize().context("run .ci/tools first")
}

fn libraries() -> anyhow::Result<PathBuf> {
    Ok(tools()?.join(format!("usr/lib/{}-linux-gnu", std::env::consts::ARCH)))
}

fn shipped(file: &str) -> anyhow::Result<String> {
    fs::read_to_string(repository().join("deploy").join(file)).with_context(|| file.to_owned())
}

fn replaced(text: &str, pairs: &[(impl AsRef<str>, impl AsRef<str>)]) -> String {
    pairs.iter().fold(text.to_owned(), |text, (old, new)| {
        text.replace(old.as_ref(), new.as_ref())
    })
}

/// Starts Dovecot, which needs root because it changes users.
fn start_dovecot(folder: &Path, imap: u16, lmtp: u16) -> anyhow::Result<Group> {
    // Its user must reach the mailbox.
    fs::set_permissions(folder, Permissions::from_mode(0o711))?;
    run(folder, "install -d -o nobody home")?;

    let words = [
        ("@FOLDER@", folder.display().to_string()),
        ("@PASSWORD@", PASSWORD.to_owned()),
        ("@IMAP@", imap.to_string()),
        ("@LMTP@", lmtp.to_string()),
    ];
    let config = replaced(include_str!("dovecot.conf"), &words);
    fs::write(folder.join("dovecot.conf"), config)?;

    let mut command = ending("unshare");
    command
        .args(["--mount", "sh", "-c", include_str!("dovecot.sh"), "sh"])
        .args([&tools()?, folder])
        .env("LD_LIBRARY_PATH", libraries()?);
    Group::start(command, &folder.join("dovecot.log"))
}

fn start_mailpit(folder: &Path, smtp: u16, web: u16) -> anyhow::Result<Group> {
    fs::write(
        folder.join("users"),
        format!("legal@example.org:{PASSWORD}"),
    )?;
    let arguments = format!(
        "--disable-version-check --smtp-disable-rdns --smtp 127.0.0.1:{smtp} --listen 127.0.0.1:{web} --database mailpit.db \
         --smtp-auth-file users --smtp-require-starttls --smtp-tls-cert server.pem --smtp-tls-key server.key"
    );
    let mut command = ending(repository().join("target/tools/mailpit/bin/mailpit"));
    command.args(arguments.split(' ')).current_dir(folder);
    Group::start(command, &folder.join("mailpit.log"))
}

impl MailSystem {
    /// Starts the programs, and has them take the place of the development cluster's mail service.
    pub(super) async fn start(layout: &Layout) -> anyhow::Result<Self> {
        let folder = tempfile::tempdir()?;
        let path = folder.path();
        let here = path.display().to_string();

        // A test cluster reserves ten more ports than it uses.
        let [imap, lmtp, smtp, web] = [60, 61, 62, 63].map(|it| layout.ports().base() + it);
        let certify = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=127.0.0.1 \
                       -addext subjectAltName=IP:127.0.0.1,DNS:127.0.0.1 -keyout server.key -out server.pem";
        run(path, certify)?;

        let servers = [
            start_dovecot(path, imap, lmtp)?,
            start_mailpit(path, smtp, web)?,
        ];

        let text = |path: PathBuf| path.display().to_string();
        let socket = text(layout.root().join("clerk/mail.sock"));
        let mut places: Vec<(String, String)> = [
            ("/etc/bailiwick-mail", here.as_str()),
            ("/var/lib/bailiwick-mail", &here),
            ("/run/bailiwick-mail/mail.sock", &socket),
            (
                "/usr/bin/bailiwick",
                env!("CARGO_BIN_EXE_bailiwick-process"),
            ),
            ("/usr/bin/mbsync", &text(tools()?.join("usr/bin/mbsync"))),
            (
                "/etc/ssl/certs/ca-certificates.crt",
                &text(path.join("server.pem")),
            ),
            ("mail.example.org", "127.0.0.1"),
            ("Port 993", &format!("Port {imap}")),
            ("port 587", &format!("port {smtp}")),
        ]
        .map(|(old, new)| (old.to_owned(), new.to_owned()))
        .into();

        let settings = shipped("mail/mail.env")?;
        let variables = settings.lines().filter_map(|line| line.split_once('='));
        places.extend(variables.map(|(name, value)| (format!("${{{name}}}"), value.to_owned())));

        for file in ["mbsyncrc", "msmtprc"] {
            let sample = shipped(&format!("mail/{file}"))?;
            fs::write(path.join(file), replaced(&sample, &places))?;
        }

        fs::write(path.join("password"), format!("{PASSWORD}\n"))?;
        let tmpfiles = replaced(&shipped("systemd/bailiwick.tmpfiles")?, &places);
        for made in tmpfiles
            .split_whitespace()
            .filter(|it| it.starts_with(&here))
        {
            fs::create_dir_all(made)?;
        }

        let unit = repository().join("deploy/systemd/bailiwick-mail.service");
        let allowed = allowed_calls(&filters(&unit)?)?;
        let watcher = watched(path, &allowed, "env")?;

        let outbox = mailbox::folder(layout).join("outbox");
        stop(&format!("--outbox={}", outbox.display())).await?;
        let mut system = Self {
            service: None,
            _servers: servers,
            lmtp,
            web,
            places,
            received: Mutex::default(),
            allowed,
            watcher,
            folder,
        };

        // Sending fails before Mailpit listens, and the desk would then wait half a minute.
        eventually("the mail servers", PATIENCE, || async {
            tokio::time::sleep(PAUSE).await;
            for port in [lmtp, smtp] {
                std::net::TcpStream::connect(("127.0.0.1", port))?;
            }
            system.fetch().map(Some)
        })
        .await
        .with_context(|| system.logs())?;
        system.restart_service()?;

        Ok(system)
    }

    /// Returns the output of the servers and of the mail service.
    pub(super) fn logs(&self) -> String {
        ["dovecot.log", "mailpit.log", "service.log"]
            .map(|log| fs::read_to_string(self.folder.path().join(log)).unwrap_or_default())
            .join("\n")
    }

    /// Checks that the units would have let their commands do everything that they did.
    pub(super) fn check_system_calls(&self) -> anyhow::Result<()> {
        let (watched, calls) = forbidden_calls(self.folder.path(), &self.allowed)?;
        ensure!(watched >= 3, "{watched} commands were watched");
        ensure!(calls.is_empty(), "forbidden calls were made: {calls:#?}");
        Ok(())
    }

    /// Returns the commands of a shipped unit.
    fn commands(&self, unit: &str) -> anyhow::Result<Vec<Command>> {
        let text = replaced(&shipped(&format!("systemd/{unit}"))?, &self.places);
        let lines = text.lines().filter(|line| line.starts_with("Exec"));
        lines
            .map(|line| {
                let mut command = ending(&self.watcher);
                command.args(line.split_once('=').context("a command")?.1.split(' '));
                Ok(command)
            })
            .collect()
    }

    /// Kills the mail service if it runs, and starts it.
    pub(super) fn restart_service(&mut self) -> anyhow::Result<()> {
        self.service = None;
        let command = self.commands("bailiwick-mail.service")?.remove(0);
        let log = self.folder.path().join("service.log");
        self.service = Some(Group::start(command, &log)?);
        Ok(())
    }

    /// Does what the timer does every minute.
    fn fetch(&self) -> anyhow::Result<()> {
        for mut command in self.commands("bailiwick-mail-fetch.service")? {
            output(command.env("LD_LIBRARY_PATH", libraries()?))?;
        }
        Ok(())
    }

    /// Delivers e-mails to the provider's mailbox as its mail server does, and fetches them.
    /// Somebody has opened them in a mail program in between, which must not hide them from the
    /// desk.
    pub(super) fn deliver(&self, mails: &[&str]) -> anyhow::Result<()> {
        let folder = self.folder.path();
        for mail in mails {
            fs::write(folder.join("arriving"), mail)?;
            let arguments = format!(
                "--host=127.0.0.1 --port={} --protocol=lmtp --from=relay@example.org legal@example.org",
                self.lmtp
            );
            let file = fs::File::open(folder.join("arriving"))?;
            output(Command::new("msmtp").args(arguments.split(' ')).stdin(file))?;
        }

        let mailbox = folder.join("home/Maildir");
        for entry in fs::read_dir(mailbox.join("new"))? {
            let entry = entry?;
            let seen = format!("cur/{}:2,S", entry.file_name().display());
            fs::rename(entry.path(), mailbox.join(seen))?;
        }

        self.fetch()
    }

    /// Waits until the desk has taken every e-mail.
    pub(super) async fn wait_until_read(&self) -> anyhow::Result<()> {
        let new = self.folder.path().join("Maildir/new");
        eventually("an empty Maildir", PATIENCE, || async {
            Ok(fs::read_dir(&new)?.next().is_none().then_some(()))
        })
        .await
    }

    /// Leaves every e-mail as a crash does that comes after the desk has stored it, and before it
    /// is moved.
    pub(super) fn crash_before_moving(&mut self) -> anyhow::Result<()> {
        self.service = None;
        let maildir = self.folder.path().join("Maildir");
        for entry in fs::read_dir(maildir.join("cur"))? {
            let entry = entry?;
            fs::rename(entry.path(), maildir.join("new").join(entry.file_name()))?;
        }
        self.restart_service()
    }

    fn ask_mailpit(&self, path: &str) -> anyhow::Result<Vec<u8>> {
        let address = format!("http://127.0.0.1:{}/api/v1/{path}", self.web);
        run(
            self.folder.path(),
            &format!("curl -sSf --noproxy * {address}"),
        )
    }

    /// Returns the e-mails with this text that have left the provider so far.
    pub(super) fn sent_so_far(&self, text: &str) -> anyhow::Result<Vec<String>> {
        let list: Value = serde_json::from_slice(&self.ask_mailpit("messages?limit=1000")?)?;
        let mut received = self.received.lock().expect("unpoisoned");
        for message in list["messages"].as_array().context("a list")? {
            let field = |name: &str| message[name].as_str().context("an id");
            if !received.contains_key(field("MessageID")?) {
                let raw = self.ask_mailpit(&format!("message/{}/raw", field("ID")?))?;
                let mail = String::from_utf8(raw)?.replace('\r', "");
                received.insert(field("MessageID")?.to_owned(), mail);
            }
        }
        let mails = received.values().filter(|mail| mail.contains(text));
        Ok(mails.cloned().collect())
    }

    /// Waits for an e-mail that has all these texts.
    pub(super) async fn sent(&self, texts: &[&str]) -> anyhow::Result<String> {
        eventually(&format!("an e-mail with {texts:?}"), PATIENCE, || async {
            tokio::time::sleep(PAUSE).await;
            Ok(self
                .sent_so_far("")?
                .into_iter()
                .find(|mail| texts.iter().all(|text| mail.contains(text))))
        })
        .await
    }
}
