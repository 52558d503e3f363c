//! PostgreSQL with one or two standbys, TLS and pgcrypto, driven by `pgbench` with prepared
//! statements. `schema.sql`, `single.sql` and `batch.sql` define its work.

use std::fs::{self, File, OpenOptions};
use std::io::Write;
use std::os::unix::fs::chown;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use anyhow::{Context, ensure};
use futures::future::LocalBoxFuture;
use rustix::process::{Pid, Signal, geteuid, kill_process};
use tempfile::TempDir;
use tokio::task::JoinHandle;

use crate::credentials::{self, AUTHORITY, CERTIFICATE, KEY, USER};
use crate::events::RETENTION;
use crate::machine::free_ports;
use crate::system::{Footprint, Load, Sample, System, retry_until_ok, run_for_output};

/// The folder in which Debian and Ubuntu install each version.
const VERSIONS: &str = "/usr/lib/postgresql";

pub(crate) struct Postgres {
    programs: PathBuf,
    /// The user and group that run the programs if this process is root, which PostgreSQL refuses.
    owner: Option<(u32, u32)>,
    port: u16,
    version: String,
    servers: Vec<(&'static str, Child)>,
    records: u64,
    /// The running deletion of old addresses, which prints their number.
    sweep: Option<JoinHandle<anyhow::Result<String>>>,
    folder: TempDir,
}

impl Postgres {
    /// Starts two or three servers, one for each of the `copies`.
    pub(crate) async fn start(
        parent: &Path,
        programs: Option<&Path>,
        copies: usize,
    ) -> anyhow::Result<Self> {
        let [port, second_port, third_port] = free_ports()?;
        let mut postgres = Self {
            programs: match programs {
                Some(folder) => folder.canonicalize().context("cannot find --postgres")?,
                None => newest_version()?,
            },
            owner: geteuid().is_root().then(unprivileged_user).transpose()?,
            port,
            version: String::new(),
            servers: Vec::new(),
            records: 0,
            sweep: None,
            folder: credentials::create(parent)?,
        };
        postgres.create_primary().await?;
        postgres.serve("primary", port)?;

        postgres.version = retry_until_ok(async || postgres.query("SHOW server_version").await)
            .await
            .with_context(|| postgres.read_log("primary"))?;

        let standbys = [("standby", second_port), ("standby-2", third_port)];
        for (role, port) in standbys.into_iter().take(copies - 1) {
            let copy = format!("--pgdata={role} --write-recovery-conf --checkpoint=fast --no-sync");
            run_for_output(postgres.command("pg_basebackup", &copy)).await?;
            postgres.serve(role, port)?;
            retry_until_ok(async || postgres.check_standbys().await)
                .await
                .with_context(|| postgres.read_log(role))?;
        }

        postgres.query(include_str!("schema.sql")).await?;
        Ok(postgres)
    }

    async fn create_primary(&self) -> anyhow::Result<()> {
        let folder = self.folder.path();
        fs::write(folder.join("single.sql"), include_str!("single.sql"))?;
        fs::write(folder.join("batch.sql"), include_str!("batch.sql"))?;

        if let Some((user, group)) = self.owner {
            for entry in fs::read_dir(folder)? {
                chown(entry?.path(), Some(user), Some(group))?;
            }
            chown(folder, Some(user), Some(group))?;
        }

        let create =
            format!("--pgdata=primary --username={USER} --locale=C --auth=reject --data-checksums");
        run_for_output(self.command("initdb", &create)).await?;

        let access = ["all", "replication"]
            .map(|database| format!("hostssl {database} {USER} 127.0.0.1/32 cert\n"));
        fs::write(folder.join("primary/pg_hba.conf"), access.concat())?;
        OpenOptions::new()
            .append(true)
            .open(folder.join("primary/postgresql.conf"))?
            .write_all(include_bytes!("postgresql.conf"))?;

        Ok(())
    }

    /// Prepares one of PostgreSQL's programs. The environment is cleared, so that the user's own
    /// settings cannot direct it to another server.
    fn command(&self, program: &str, arguments: &str) -> Command {
        let folder = self.folder.path();
        let mut command = Command::new(self.programs.join(program));
        command
            .args(arguments.split_whitespace())
            .current_dir(folder)
            .stdin(Stdio::null())
            .env_clear()
            .env("PGHOST", "127.0.0.1")
            .env("PGPORT", self.port.to_string())
            .env("PGUSER", USER)
            .env("PGDATABASE", "postgres")
            .env("PGSSLMODE", "verify-ca")
            .env("PGSSLROOTCERT", folder.join(AUTHORITY))
            .env("PGSSLCERT", folder.join(CERTIFICATE))
            .env("PGSSLKEY", folder.join(KEY));

        if let Some((user, group)) = self.owner {
            command.uid(user).gid(group);
        }

        command
    }

    fn serve(&mut self, role: &'static str, port: u16) -> anyhow::Result<()> {
        let server = self
            .command("postgres", &format!("-D {role} -p {port}"))
            .stderr(File::create(self.log_path(role))?)
            .spawn()
            .context("cannot run postgres")?;
        self.servers.push((role, server));
        Ok(())
    }

    fn log_path(&self, role: &str) -> PathBuf {
        self.folder.path().join(format!("{role}.log"))
    }

    fn read_log(&self, role: &str) -> String {
        let log = fs::read_to_string(self.log_path(role)).unwrap_or_default();
        format!("the log of the {role}:\n{log}")
    }

    /// Prepares `psql` to run statements one after the other.
    fn psql(&self, statements: &[&str]) -> Command {
        let mut psql = self.command("psql", "--no-psqlrc --no-align --tuples-only --quiet");
        psql.args(statements.iter().map(|sql| format!("--command={sql}")));
        psql
    }

    async fn query(&self, sql: &str) -> anyhow::Result<String> {
        run_for_output(self.psql(&[sql])).await
    }

    /// Reads and removes the log of `pgbench`, whose third column has each call's microseconds.
    fn take_latencies(&self) -> anyhow::Result<Vec<Duration>> {
        let mut latencies = Vec::new();
        for entry in fs::read_dir(self.folder.path())? {
            let path = entry?.path();
            if path.file_stem().is_some_and(|name| name == "pgbench_log") {
                for line in fs::read_to_string(&path)?.lines() {
                    let micros = line
                        .split(' ')
                        .nth(2)
                        .context("a short line in pgbench's log")?;
                    latencies.push(Duration::from_micros(micros.parse()?));
                }
                fs::remove_file(path)?;
            }
        }
        Ok(latencies)
    }

    async fn query_number(&self, sql: &str) -> anyhow::Result<u64> {
        let answer = self.query(sql).await?;
        answer
            .parse()
            .with_context(|| format!("`{sql}` gave `{answer}`"))
    }

    async fn check_standbys(&self) -> anyhow::Result<()> {
        let sql = "SELECT count(*) FROM pg_stat_replication JOIN pg_stat_ssl USING (pid) \
                   WHERE sync_state = 'quorum' AND ssl";
        let standbys = self.query_number(sql).await?;
        ensure!(
            standbys + 1 == self.servers.len() as u64,
            "a standby is not synchronous, or does not use TLS"
        );
        Ok(())
    }

    /// Returns the number of rows that were inserted. A session reports its rows when
    /// it ends, so this first waits for those of `pgbench`.
    async fn inserted_rows(&self) -> anyhow::Result<u64> {
        let sessions = "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'pgbench'";
        retry_until_ok(async || {
            ensure!(
                self.query_number(sessions).await? == 0,
                "pgbench is still connected"
            );
            Ok(())
        })
        .await?;
        self.query_number("SELECT n_tup_ins FROM pg_stat_user_tables")
            .await
    }
}

impl System for Postgres {
    fn name(&self) -> String {
        let version = self.version.split(' ').next().unwrap_or_default();
        format!("PostgreSQL {version}")
    }

    fn processes(&self) -> Vec<(String, u32)> {
        self.servers
            .iter()
            .map(|(role, server)| ((*role).to_owned(), server.id()))
            .collect()
    }

    fn records(&self) -> u64 {
        self.records
    }

    fn store(&mut self, load: Load) -> LocalBoxFuture<'_, anyhow::Result<Sample>> {
        Box::pin(async move {
            let Load {
                batch,
                clients,
                calls,
                jurisdictions,
                due_at,
            } = load;

            let script = if batch == 1 {
                "single.sql"
            } else {
                "batch.sql"
            };

            let age = due_at.map_or(0, |_| RETENTION.as_secs());
            let before = self.inserted_rows().await?;
            let arguments = format!(
                "--no-vacuum --protocol=prepared --client={clients} --transactions={calls} \
                 --define=batch={batch} --define=jurisdictions={jurisdictions} --define=age={age} \
                 --log --file={script}"
            );
            let report = run_for_output(self.command("pgbench", &arguments)).await?;
            let calls_per_second: f64 = report
                .lines()
                .filter_map(|line| line.strip_prefix("tps = ")?.split(' ').next()?.parse().ok())
                .next_back()
                .with_context(|| format!("pgbench reported no rate:\n{report}"))?;

            let stored = self.inserted_rows().await? - before;
            self.records += stored;
            Ok(Sample {
                stored,
                duration: Duration::from_secs_f64((clients * calls) as f64 / calls_per_second),
                latencies: self.take_latencies()?,
            })
        })
    }

    fn begin_sweep(&mut self) -> LocalBoxFuture<'_, anyhow::Result<()>> {
        let delete = format!(
            "WITH gone AS (DELETE FROM records WHERE is_address AND seen < now() - interval '{} s' \
             RETURNING 1) SELECT count(*) FROM gone",
            RETENTION.as_secs()
        );
        let psql = self.psql(&[&delete, "VACUUM records"]);
        self.sweep = Some(tokio::spawn(run_for_output(psql)));
        Box::pin(async { Ok(()) })
    }

    fn swept_records(&mut self) -> LocalBoxFuture<'_, anyhow::Result<Option<u64>>> {
        Box::pin(async move {
            let Some(sweep) = self.sweep.take_if(|sweep| sweep.is_finished()) else {
                return Ok(None);
            };
            let deleted: u64 = sweep.await??.parse()?;
            self.records -= deleted;
            Ok(Some(deleted))
        })
    }

    fn footprint(&self) -> LocalBoxFuture<'_, anyhow::Result<Footprint>> {
        Box::pin(async move {
            Ok(Footprint {
                data_bytes: self
                    .query_number("SELECT pg_total_relation_size('records')")
                    .await?,
                log_bytes: self
                    .query_number("SELECT sum(size) FROM pg_ls_waldir()")
                    .await?,
            })
        })
    }
}

impl Drop for Postgres {
    /// Asks for an immediate shutdown. Unlike SIGKILL, it also frees the shared memory.
    fn drop(&mut self) {
        for (_, server) in &mut self.servers {
            if kill_process(Pid::from_child(server), Signal::QUIT).is_ok() {
                let _ = server.wait();
            }
        }
    }
}

/// Returns the folder with the programs of the newest installed version.
fn newest_version() -> anyhow::Result<PathBuf> {
    fs::read_dir(VERSIONS)
        .into_iter()
        .flatten()
        .filter_map(|entry| entry.ok()?.file_name().to_str()?.parse::<u32>().ok())
        .map(|version| (version, PathBuf::from(format!("{VERSIONS}/{version}/bin"))))
        .filter(|(_, programs)| programs.join("postgres").exists())
        .max()
        .map(|(_, programs)| programs)
        .context("install the package postgresql, or name its programs' folder with --postgres")
}

/// Returns the user and group ids of the account `postgres`, or else of `nobody`.
fn unprivileged_user() -> anyhow::Result<(u32, u32)> {
    let accounts = fs::read_to_string("/etc/passwd")?;
    let ids = |name: &str| -> Option<(u32, u32)> {
        let line = accounts.lines().find_map(|line| line.strip_prefix(name))?;
        let mut fields = line.split(':').skip(1);
        Some((fields.next()?.parse().ok()?, fields.next()?.parse().ok()?))
    };
    ids("postgres:")
        .or_else(|| ids("nobody:"))
        .context("PostgreSQL does not run as root, and there is no account `postgres` or `nobody`")
}
