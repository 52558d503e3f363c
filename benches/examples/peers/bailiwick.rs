//! Bailiwick as a backend sees it: JSON over HTTPS to an edge, which seals the records and stores
//! them on three vaults. Searches, numbers that stay while they are in use, and backups are on.

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_benches::cluster::BenchCluster;
use bailiwick_benches::service::NODES;
use bailiwick_daemon::files::write_secret;
use bailiwick_devcluster::layout::{JURISDICTIONS, TRUST_DOMAIN};
use bailiwick_policy::Policy;
use bailiwick_service::backup_key;
use bailiwick_tests::http::get;
use bailiwick_tests::scrape::Scrape;
use bailiwick_tests::{files, rewrite};
use futures::future::{LocalBoxFuture, try_join_all};

use crate::Options;
use crate::backend::Backend;
use crate::events::COUNTRIES;
use crate::machine::disk_bytes;
use crate::system::{Footprint, Load, Sample, System, run_clients_timed};

/// A leader looks for due records every ten seconds.
const SWEEP_BEGINS_WITHIN: Duration = Duration::from_secs(30);
/// A vault that has deleted more records than this is sweeping. Deleted accounts have fewer.
const SWEEP_RECORDS: u64 = 1000;

pub(crate) struct Bailiwick {
    cluster: BenchCluster,
    codes: Vec<&'static str>,
    records: u64,
}

impl Bailiwick {
    /// Starts a cluster that serves the first `served` of the [`COUNTRIES`].
    pub(crate) async fn start(
        parent: &Path,
        served: usize,
        options: &Options,
    ) -> anyhow::Result<Self> {
        let program = options.program()?;
        let codes: Vec<&str> = COUNTRIES[..served].iter().map(|(code, _)| *code).collect();
        let change_files = |root: &Path| {
            add_jurisdictions(root, &codes[JURISDICTIONS.len()..])?;
            prepare_policies(root, &codes)?;
            backup_key::generate(&root.join("backup.key"))?;

            // With the default of a minute, most increments would be written during another
            // system's turn.
            configure_backups(root, 1)?;
            if let Some(cache_mib) = options.cache_mib {
                configure_vaults(root, "cache_mib", &i64::from(cache_mib).into())?;
                configure_vaults(root, "cache_mib_per_group", &0_i64.into())?;
            }

            Ok(())
        };

        let cluster = Box::pin(BenchCluster::start_from(
            program,
            parent,
            &codes,
            change_files,
        ))
        .await?;

        Ok(Self {
            cluster,
            codes,
            records: 0,
        })
    }

    /// Returns the first vault's sums of deleted records, and of those that wait for a sweep.
    async fn retention(&self) -> anyhow::Result<[u64; 2]> {
        let (_, text) = get(self.cluster.vault_health()?, "/metrics").await?;
        let scrape = Scrape::parse(&text)?;
        let sum = |name: &str| -> anyhow::Result<u64> {
            let value = |code: &&str| scrape.value(name, &[("jurisdiction", *code)]);
            let sum: Option<f64> = self.codes.iter().map(value).sum();
            Ok(sum.with_context(|| format!("a group lacks the metric {name}"))? as u64)
        };
        Ok([
            sum("bailiwick_retention_deleted_records_total")?,
            sum("bailiwick_retention_unswept_records")?,
        ])
    }
}

/// Adds jurisdictions to a development cluster's files. Each gets its own pseudonym key, and a copy
/// of Germany's policy and of its section in the trust files.
fn add_jurisdictions(root: &Path, codes: &[&str]) -> anyhow::Result<()> {
    let paths = files(root)?;
    for code in codes {
        let key = root.join(format!("keys/pseudonym-{code}.key"));
        write_secret(&key, &rand::random())?;
        for path in &paths {
            if path.ends_with("policies/DE.toml") {
                fs::copy(path, path.with_file_name(format!("{code}.toml")))?;
            } else if path.ends_with("trust.toml") {
                rewrite(path, |trust| add_trust_section(trust, code))?;
            } else if path.extension().is_some_and(|suffix| suffix == "toml") {
                rewrite(path, |config| {
                    add_to_configuration(config, code, &key);
                    Ok(())
                })?;
            }
        }
    }

    Ok(())
}

fn add_trust_section(trust: &mut toml::Table, code: &str) -> anyhow::Result<()> {
    let sections = trust["jurisdictions"]
        .as_array_mut()
        .context("expected a list")?;
    let mut section = sections
        .iter()
        .find(|section| section["jurisdiction"].as_str() == Some("DE"))
        .context("expected a section for DE")?
        .clone();
    section["jurisdiction"] = code.into();
    section["origin"] = format!("{TRUST_DOMAIN}/{code}").into();

    for policy in section["policies"].as_array_mut().into_iter().flatten() {
        policy["jurisdiction"] = code.into();
        policy["path"] = format!("policies/{code}.toml").into();
    }

    sections.push(section);
    Ok(())
}

/// Adds a jurisdiction to a configuration or a profile, if that has pseudonym keys.
fn add_to_configuration(config: &mut toml::Table, code: &str, key: &Path) {
    let Some(toml::Value::Table(keys)) = config.get_mut("pseudonym_keys") else {
        return;
    };
    keys.insert(code.to_owned(), key.display().to_string().into());
    if let Some(toml::Value::Array(served)) = config.get_mut("jurisdictions") {
        served.push(code.into());
    }
}

/// Gives all jurisdictions the development cluster's German policy, and allows searches.
pub(crate) fn prepare_policies(root: &Path, codes: &[&str]) -> anyhow::Result<()> {
    let german = fs::read_to_string(root.join("policies/DE.toml"))?;
    let policy = |code: &str| {
        german
            .replace(r#""DE", "FR""#, r#""DE""#)
            .replace(r#""DE""#, &format!("{code:?}"))
    };
    for path in files(root)? {
        for code in codes {
            if path.ends_with(format!("policies/{code}.toml")) {
                fs::write(&path, policy(code))?;
            }
        }

        if !path.ends_with("trust.toml") {
            continue;
        }

        rewrite(&path, |trust| {
            for section in trust["jurisdictions"].as_array_mut().into_iter().flatten() {
                let section = section.as_table_mut().context("expected a table")?;
                let code = section["jurisdiction"]
                    .as_str()
                    .context("expected a code")?;
                let digest = Policy::parse(&policy(code))?.digest();
                section["policies"][0]["digest"] = digest.to_string().into();
                section.insert("search".to_owned(), vec!["phone", "ip"].into());
            }

            Ok(())
        })?;
    }

    Ok(())
}

/// Turns backups on in the vaults' configurations. They need the key `backup.key` in `root`.
pub(crate) fn configure_backups(root: &Path, every_seconds: u32) -> anyhow::Result<()> {
    fs::create_dir(root.join("backups"))?;
    let mut backup: toml::Table = "key = '../backup.writer'\nfolder = '../backups'".parse()?;
    backup.insert("every_seconds".to_owned(), i64::from(every_seconds).into());
    configure_vaults(root, "backup", &backup.into())
}

/// Sets a key in the configuration of each vault.
fn configure_vaults(root: &Path, key: &str, value: &toml::Value) -> anyhow::Result<()> {
    for number in 1..=NODES {
        rewrite(
            &root.join(format!("vault-{number}/vault-{number}.toml")),
            |vault| {
                vault.insert(key.to_owned(), value.clone());
                Ok(())
            },
        )?;
    }
    Ok(())
}

impl System for Bailiwick {
    fn name(&self) -> String {
        "Bailiwick".to_owned()
    }

    fn processes(&self) -> Vec<(String, u32)> {
        self.cluster.processes()
    }

    fn records(&self) -> u64 {
        self.records
    }

    fn store(&mut self, load: Load) -> LocalBoxFuture<'_, anyhow::Result<Sample>> {
        Box::pin(async move {
            let (address, tls) = self.cluster.backend()?;
            let connecting = (0..load.clients).map(|_| Backend::connect(&address, &tls));
            let mut clients = try_join_all(connecting).await?;
            let sample =
                run_clients_timed(clients.iter_mut().map(|client| send(client, load))).await?;
            self.records += sample.stored;
            Ok(sample)
        })
    }

    fn begin_sweep(&mut self) -> LocalBoxFuture<'_, anyhow::Result<()>> {
        Box::pin(async move {
            let started_at = Instant::now();
            while self.retention().await?[0] <= SWEEP_RECORDS {
                ensure!(started_at.elapsed() < SWEEP_BEGINS_WITHIN, "no sweep began");
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
            Ok(())
        })
    }

    fn swept_records(&mut self) -> LocalBoxFuture<'_, anyhow::Result<Option<u64>>> {
        Box::pin(async move {
            let [deleted, unswept] = self.retention().await?;
            if unswept > 0 {
                return Ok(None);
            }
            self.records -= deleted;
            Ok(Some(deleted))
        })
    }

    fn footprint(&self) -> LocalBoxFuture<'_, anyhow::Result<Footprint>> {
        Box::pin(async move {
            let data = self.cluster.vault_data();
            let log_bytes = disk_bytes(&data.join("wal"));
            Ok(Footprint {
                data_bytes: disk_bytes(&data).saturating_sub(log_bytes),
                log_bytes,
            })
        })
    }
}

/// Makes one client's calls.
async fn send(client: &mut Backend, load: Load) -> anyhow::Result<Sample> {
    let mut sample = Sample::default();
    for _ in 0..load.calls {
        sample.time(client.store(load)).await?;
    }
    Ok(sample)
}
