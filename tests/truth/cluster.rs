//! Starts `bailiwick dev`, and reaches it as its users do: with the program, and over HTTP.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use rustix::process::{Pid, Signal, kill_process, kill_process_group};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use serde_json::Value;
use tempfile::TempDir;

use crate::clock::Clock;
use crate::time::Time;

/// The time after which any single step counts as stuck.
const PATIENCE: Duration = Duration::from_secs(150);
/// The shortest and the longest pause between two attempts.
const PAUSES: (Duration, Duration) = (Duration::from_millis(300), Duration::from_secs(3));
/// How long a leader keeps the other voters' time once it has found its own clock ahead of theirs.
const CLOCK_DISTRUST: Duration = Duration::from_secs(31);
/// How many ports a cluster uses.
const PORTS: u16 = 60;
/// Clusters take their ports from this range, which lies below the ports for outgoing connections.
const FREE_PORTS: std::ops::Range<u16> = 12_000..31_900;

/// A running cluster. Dropping it stops the cluster and removes its folder.
pub(crate) struct Cluster {
    program: PathBuf,
    port: u16,
    pub(crate) clock: Clock,
    /// `bailiwick dev`, which leads the process group of all services.
    process: Mutex<Child>,
    /// The services that the test has started itself, by name.
    restarted: Mutex<BTreeMap<String, Child>>,
    folder: TempDir,
}

impl Drop for Cluster {
    fn drop(&mut self) {
        // This fails if all processes have already ended.
        let _ = self.stop(Signal::KILL);
    }
}

/// The result of a command.
pub(crate) struct Output {
    pub(crate) is_success: bool,
    pub(crate) stdout: String,
    pub(crate) stderr: String,
}

impl Output {
    pub(crate) fn checked(self) -> Result<Self> {
        ensure!(self.is_success, "{}", self.stderr.trim());
        Ok(self)
    }

    /// Returns the JSON documents that the command printed.
    pub(crate) fn documents(&self) -> Vec<Value> {
        serde_json::Deserializer::from_str(&self.stdout)
            .into_iter()
            .map_while(Result::ok)
            .collect()
    }
}

impl Cluster {
    /// Starts a cluster whose clock shows `now`.
    pub(crate) fn start(
        program: &Path,
        port: Option<u16>,
        now: Time,
        searches_abroad: bool,
    ) -> Result<Self> {
        // Several test programs may search at once, so each starts at another place.
        let places = FREE_PORTS.step_by(PORTS.into());
        let skipped = std::process::id() as usize % places.len();
        let port = port
            .or_else(|| {
                places
                    .clone()
                    .skip(skipped)
                    .chain(places)
                    .find(|first| are_free(*first))
            })
            .context("no free ports")?;

        let mut folder = tempfile::tempdir()?;
        folder.disable_cleanup(std::env::var_os("BAILIWICK_TESTS_KEEP").is_some());
        let clock = Clock::starting_at(folder.path().join("clock"), now)?;
        let process = spawn(program, port, &clock, folder.path(), searches_abroad)?;
        let cluster = Self {
            process: Mutex::new(process),
            program: program.to_owned(),
            port,
            clock,
            restarted: Mutex::default(),
            folder,
        };
        cluster.wait_until_ready()?;

        Ok(cluster)
    }

    /// Stops all services in good order, and starts them again.
    pub(crate) fn restart(&self) -> Result<()> {
        self.stop(Signal::TERM)?;
        self.start_again()
    }

    /// Works like [`Self::restart`], and moves the clock while all services are stopped.
    pub(crate) fn restart_at(&self, at: Time) -> Result<()> {
        self.stop(Signal::TERM)?;
        self.clock.set(at)?;
        self.start_again()
    }

    /// Kills all services, as a power cut does.
    pub(crate) fn kill(&self) -> Result<()> {
        self.stop(Signal::KILL)?;

        // The services are children of `dev`, so only their ports show that they are gone.
        wait_for(|| Ok(are_free(self.port).then_some(())))
    }

    fn stop(&self, signal: Signal) -> Result<()> {
        let mut process = self.process();
        kill_process_group(Pid::from_child(&process), signal)?;
        process.wait()?;

        let mut restarted = self.restarted.lock().expect("no panic holds it");
        while let Some((_, mut service)) = restarted.pop_first() {
            service.wait()?;
        }
        Ok(())
    }

    fn process(&self) -> MutexGuard<'_, Child> {
        self.process.lock().expect("no panic holds it")
    }

    pub(crate) fn start_again(&self) -> Result<()> {
        *self.process() = spawn(
            &self.program,
            self.port,
            &self.clock,
            self.folder.path(),
            false,
        )?;
        self.wait_until_ready()
    }

    fn wait_until_ready(&self) -> Result<()> {
        let log = || fs::read_to_string(self.path("dev.log")).unwrap_or_default();
        wait_for(|| {
            ensure!(!log().contains("stopping"), "the cluster has stopped");
            Ok(log().contains("all services are ready").then_some(()))
        })
        .with_context(log)
    }

    /// Moves the clock, and waits until every group uses the new time. The processes do not see the
    /// change at the same moment, so a leader may take it for a fault of its own clock.
    pub(crate) fn move_clock(&self, at: Time) -> Result<()> {
        let earlier = self.count_clock_faults()?;
        self.clock.move_to(at)?;
        if self.count_clock_faults()? > earlier {
            std::thread::sleep(CLOCK_DISTRUST);
        }
        Ok(())
    }

    fn count_clock_faults(&self) -> Result<usize> {
        let mut count = 0;
        for entry in fs::read_dir(self.path("dev/logs"))? {
            let log = fs::read(entry?.path())?;
            count += String::from_utf8_lossy(&log)
                .matches("clock is ahead of most others")
                .count();
        }
        Ok(count)
    }

    pub(crate) fn console_port(&self) -> u16 {
        self.port + 4
    }

    /// Returns the address at which a vault publishes a jurisdiction's log.
    pub(crate) fn published_log(&self, code: &str) -> String {
        let vault = if code == "US" { 4 } else { 1 };
        format!("http://127.0.0.1:{}/log/{code}", self.port + 50 + vault)
    }

    /// Returns a path in the folder in which commands run. The cluster's own files are in `dev`.
    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    pub(crate) fn log_of(&self, service: &str) -> PathBuf {
        self.path(&format!("dev/logs/{service}.log"))
    }

    /// Kills one of this cluster's services, and waits until it is gone.
    pub(crate) fn kill_service(&self, name: &str) -> Result<()> {
        if let Some(mut service) = self
            .restarted
            .lock()
            .expect("no panic holds it")
            .remove(name)
        {
            service.kill()?;
            service.wait()?;
            return Ok(());
        }

        let config = format!("{name}.toml");
        let own_folder = self.folder.path().canonicalize()?;
        let folder = |process: Pid| PathBuf::from(format!("/proc/{}", process.as_raw_nonzero()));
        let service = fs::read_dir("/proc")?
            .filter_map(|entry| Pid::from_raw(entry.ok()?.file_name().to_str()?.parse().ok()?))
            .filter(|process| {
                fs::read_link(folder(*process).join("cwd")).is_ok_and(|cwd| cwd == own_folder)
            })
            .find(|process| {
                fs::read(folder(*process).join("cmdline"))
                    .is_ok_and(|arguments| find(&arguments, config.as_bytes()).is_some())
            })
            .with_context(|| format!("{name} is not running"))?;
        kill_process(service, Signal::KILL)?;

        wait_for(|| Ok((!folder(service).exists()).then_some(())))
    }

    /// Starts a vault that was killed. It ends with the rest of the cluster.
    pub(crate) fn start_vault(&self, name: &str) -> Result<()> {
        self.start_service("vault", name)
    }

    /// Starts the desk for programs, and waits until it answers.
    pub(crate) fn start_desk(&self) -> Result<()> {
        self.start_service("desk", "intake-1")?;
        wait_for(|| Ok(self.call_desk("GET", "/v1/office", "").ok().map(drop)))
    }

    fn start_service(&self, command: &str, name: &str) -> Result<()> {
        let log = File::options()
            .create(true)
            .append(true)
            .open(self.log_of(name))?;
        let service = Command::new("env")
            .args(self.clock.environment())
            .arg(&self.program)
            .args([command, "--config", &format!("dev/{name}/{name}.toml")])
            .current_dir(self.folder.path())
            .env_remove("BAILIWICK_PROFILE")
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .process_group(self.process().id().try_into()?)
            .spawn()?;
        self.restarted
            .lock()
            .expect("no panic holds it")
            .insert(name.to_owned(), service);

        Ok(())
    }

    /// Runs the program as `person`. The arguments are separated by spaces.
    pub(crate) fn run(&self, person: &str, arguments: &str) -> Result<Output> {
        let output = Command::new("timeout")
            .arg(PATIENCE.as_secs().to_string())
            .arg("env")
            .args(self.clock.environment())
            .arg(&self.program)
            .args([
                "--profile",
                &format!("dev/profiles/{person}.toml"),
                "--output",
                "json",
            ])
            .args(arguments.split_whitespace())
            .current_dir(self.folder.path())
            .stdin(Stdio::null())
            .output()?;

        Ok(Output {
            is_success: output.status.success(),
            stdout: String::from_utf8(output.stdout)?,
            stderr: format!("`{arguments}`: {}", String::from_utf8(output.stderr)?),
        })
    }

    /// Posts to the edge as a backend, and repeats the call while its outcome is unknown.
    pub(crate) fn post_to_edge(&self, path: &str, body: &str) -> Result<(u16, Value)> {
        self.call(self.port, "POST", path, body)
    }

    /// Calls the desk as a company's case system.
    pub(crate) fn call_desk(&self, method: &str, path: &str, body: &str) -> Result<(u16, Value)> {
        self.call(self.port + 2, method, path, body)
    }

    fn call(&self, port: u16, method: &str, path: &str, body: &str) -> Result<(u16, Value)> {
        let mut roots = rustls::RootCertStore::empty();
        for authority in CertificateDer::pem_file_iter(self.path("dev/tls/authority.pem"))? {
            roots.add(authority?)?;
        }

        let chain = CertificateDer::pem_file_iter(self.path("dev/tls/backend-1.pem"))?
            .collect::<Result<_, _>>()?;
        let key = PrivateKeyDer::from_pem_file(self.path("dev/tls/backend-1.key"))?;
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let config = Arc::new(
            rustls::ClientConfig::builder_with_provider(provider)
                .with_safe_default_protocol_versions()?
                .with_root_certificates(roots)
                .with_client_auth_cert(chain, key)?,
        );

        let head = format!(
            "{method} {path} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\n"
        );
        let mut last_reply = String::new();

        wait_for(|| {
            let tls = rustls::ClientConnection::new(config.clone(), "127.0.0.1".try_into()?)?;
            let response = exchange(
                rustls::StreamOwned::new(tls, connect(port)?),
                &head,
                body.as_bytes(),
            )?;
            let text = response.text();
            if response.status == 503 || text.contains(r#""status":"unknown""#) {
                last_reply = text;
                return Ok(None);
            }

            Ok(Some((
                response.status,
                serde_json::from_str(&text).context(text)?,
            )))
        })
        .with_context(|| format!("{path} last answered {last_reply:.600}"))
    }
}

fn are_free(first_port: u16) -> bool {
    (first_port..first_port + PORTS).all(|port| TcpListener::bind(("127.0.0.1", port)).is_ok())
}

/// Runs `bailiwick dev` in a process group of its own. `timeout` ends it if the test is killed.
/// Only the first start needs `searches_abroad`.
fn spawn(
    program: &Path,
    port: u16,
    clock: &Clock,
    folder: &Path,
    searches_abroad: bool,
) -> Result<Child> {
    let log = File::create(folder.join("dev.log"))?;
    Ok(Command::new("timeout")
        .args(["--kill-after=30", "1800", "env"])
        .args(clock.environment())
        .arg(program)
        .args(["dev", "--data", "dev", "--port", &port.to_string()])
        .args(searches_abroad.then_some("--search-abroad"))
        .current_dir(folder)
        .env_remove("BAILIWICK_PROFILE")
        .stdin(Stdio::null())
        .stdout(log.try_clone()?)
        .stderr(log)
        .process_group(0)
        .spawn()?)
}

/// Repeats `attempt` until it returns a value.
pub(crate) fn wait_for<T>(mut attempt: impl FnMut() -> Result<Option<T>>) -> Result<T> {
    let start = Instant::now();
    while start.elapsed() < PATIENCE {
        if let Some(value) = attempt()? {
            return Ok(value);
        }
        // Most attempts start a process, so a slow machine gets fewer of them.
        std::thread::sleep((start.elapsed() / 2).clamp(PAUSES.0, PAUSES.1));
    }
    bail!("nothing happened in {PATIENCE:?}")
}

pub(crate) struct Response {
    pub(crate) status: u16,
    head: String,
    pub(crate) body: Vec<u8>,
}

impl Response {
    pub(crate) fn text(&self) -> String {
        String::from_utf8_lossy(&self.body).into_owned()
    }

    pub(crate) fn headers<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a str> {
        let headers = self.head.lines().filter_map(|line| line.split_once(": "));
        headers
            .filter(move |(key, _)| key.eq_ignore_ascii_case(name))
            .map(|(_, value)| value)
    }
}

pub(crate) fn connect(port: u16) -> Result<TcpStream> {
    let stream = TcpStream::connect(("127.0.0.1", port))?;
    stream.set_read_timeout(Some(PATIENCE))?;
    Ok(stream)
}

pub(crate) fn find(bytes: &[u8], wanted: &[u8]) -> Option<usize> {
    bytes
        .windows(wanted.len())
        .position(|window| window == wanted)
}

/// Sends one HTTP request, and reads the response until the server closes the connection.
pub(crate) fn exchange(mut stream: impl Read + Write, head: &str, body: &[u8]) -> Result<Response> {
    let head = format!(
        "{head}Connection: close\r\nContent-Length: {}\r\n\r\n",
        body.len()
    );
    stream.write_all(&[head.as_bytes(), body].concat())?;

    let mut bytes = Vec::new();
    stream.read_to_end(&mut bytes)?;
    let end = find(&bytes, b"\r\n\r\n").context("the response has no head")?;
    let body = bytes.split_off(end + 4);
    let head = String::from_utf8(bytes)?;
    let status = head
        .split(' ')
        .nth(1)
        .context("the response has no status")?
        .parse()?;
    let mut response = Response { status, head, body };

    if response
        .headers("transfer-encoding")
        .any(|coding| coding == "chunked")
    {
        let chunks = std::mem::take(&mut response.body);
        let mut rest = &chunks[..];
        while let Some(line) = find(rest, b"\r\n") {
            let length = usize::from_str_radix(std::str::from_utf8(&rest[..line])?, 16)?;
            response.body.extend(&rest[line + 2..][..length]);
            rest = &rest[line + length + 4..];
        }
    }

    Ok(response)
}
