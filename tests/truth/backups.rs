//! Turns backups and padded publishing on, rehearses a restore, and restores all vaults after the
//! loss of their disks.

use std::collections::BTreeMap;
use std::fs;

use anyhow::{Context, Result, ensure};

use crate::cluster::{Cluster, wait_for};
use crate::operator::JURISDICTIONS;
use crate::settings;
use crate::status;
use crate::time::Time;

/// A region of a development cluster.
struct Region {
    name: &'static str,
    vaults: [&'static str; 3],
    /// The configuration of a vault in the other region, which may have the directory's backup.
    other_config: &'static str,
}

const REGIONS: [Region; 2] = [
    Region {
        name: "eu",
        vaults: ["vault-1", "vault-2", "vault-3"],
        other_config: "dev/vault-4/vault-4.toml",
    },
    Region {
        name: "us",
        vaults: ["vault-4", "vault-5", "vault-6"],
        other_config: "dev/vault-1/vault-1.toml",
    },
];
const APPROVERS: [&str; 6] = [
    "workflow-1",
    "workflow-2",
    "workflow-3",
    "legal-1",
    "legal-2",
    "legal-3",
];

fn config(service: &str) -> String {
    format!("dev/{service}/{service}.toml")
}

impl Region {
    /// Returns the options with which a vault of this region reads the backups.
    fn source(&self, vault: &str) -> String {
        format!(
            "--config {} --also-from {} --backup-key backup-eu.key",
            config(vault),
            self.other_config
        )
    }
}

/// Gives each region a backup in a folder, and pads the published logs as an installation does.
/// That takes effect at the cluster's next start.
pub(crate) fn turn_on(cluster: &Cluster) -> Result<()> {
    for options in [
        "--region eu --out backup-eu.key",
        "--region us --out backup-us.key --from backup-eu.key",
    ] {
        let command = format!("key generate backup {options}");
        cluster.run("operator-1", &command)?.checked()?;
    }

    for Region { name, vaults, .. } in REGIONS {
        fs::create_dir_all(cluster.path(&format!("backup/{name}")))?;
        let section = format!(
            "[backup]\nkey = \"../../backup-{name}.writer\"\nfolder = \"../../backup/{name}\"\n\
             every_seconds = 2\n"
        );

        for vault in vaults {
            let path = cluster.path(&config(vault));
            settings::replace(&path, "size_step = 8")?;
            let text = fs::read_to_string(&path)?;
            fs::write(path, format!("{text}\n{section}"))?;
        }
    }

    Ok(())
}

/// Waits until the backups have all that the vaults have applied by now. Every rehearsal on the way
/// must pass.
pub(crate) fn rehearse(cluster: &Cluster) -> Result<()> {
    let mut missing = applied_entries(cluster)?;

    wait_for(|| {
        for region in &REGIONS {
            let command = format!(
                "operator snapshot verify {}",
                region.source(region.vaults[0])
            );
            let rehearsal = cluster.run("operator-1", &command)?.checked()?.documents();
            let groups = rehearsal.first().and_then(|groups| groups.as_array());

            for group in groups.context("the rehearsal lists no groups")? {
                let name = group["subject"].as_str().context("no subject")?;
                let position = group["position"].as_str().context("no position")?;
                let (_, index) = position.split_once('.').context("no index")?;
                let index: u64 = index.parse()?;
                missing.retain(|other, applied| other != name || *applied > index);
            }
        }
        Ok(missing.is_empty().then_some(()))
    })
    .with_context(|| format!("the backups do not reach {missing:?}"))
}

/// Returns the last entry that any replica of each group has applied, under the name that the
/// group's backup has.
fn applied_entries(cluster: &Cluster) -> Result<BTreeMap<String, u64>> {
    let status = cluster.run("operator-1", "status")?.checked()?.documents();
    let replicas = status
        .first()
        .and_then(|status| status["groups"].as_array());

    let mut applied = BTreeMap::new();
    for replica in replicas.context("`status` lists no groups")? {
        let group = replica["group"].as_str().context("no group")?;
        let index = replica["applied"].as_u64().unwrap_or(0);
        let name = group.trim_end_matches("/0").replace('/', "-");
        let last = applied.entry(name).or_default();
        *last = index.max(*last);
    }

    ensure!(applied.len() > JURISDICTIONS.len(), "{applied:?}");
    Ok(applied)
}

/// Destroys the data of all vaults, and restores it from the backups as the manual says. Returns
/// the time of the loss.
///
/// The approvers fail first, and the backups catch up. No cosigned leaf is then lost, so the logs
/// keep their origins.
pub(crate) fn lose_and_restore_vaults(cluster: &Cluster) -> Result<Time> {
    for approver in APPROVERS {
        cluster.kill_service(approver)?;
    }
    status::require_problems_with(cluster, &APPROVERS)?;
    rehearse(cluster)?;
    cluster.kill()?;
    let lost_at = cluster.clock.now();

    let checkpoints = fetch_checkpoints(cluster)?;
    renumber(cluster, "dev/nodes.toml")?;
    for vault in REGIONS.iter().flat_map(|region| region.vaults) {
        renumber(cluster, &config(vault))?;
        empty_data_folder(cluster, vault)?;
    }

    for region in &REGIONS {
        for vault in region.vaults {
            let command = format!(
                "operator snapshot restore {} --nodes dev/nodes.toml {checkpoints} --yes",
                region.source(vault)
            );
            cluster.run("operator-1", &command)?.checked()?;
        }
    }

    cluster.start_again()?;
    Ok(lost_at)
}

/// Reads what each approver has cosigned. Returns the options that name those files.
fn fetch_checkpoints(cluster: &Cluster) -> Result<String> {
    let mut options = String::new();
    for approver in APPROVERS {
        for code in JURISDICTIONS {
            let file = format!("{approver}-{code}.checkpoint");
            let command = format!(
                "operator snapshot checkpoint {code} --approver {} --out {file}",
                config(approver)
            );
            cluster.run("operator-1", &command)?.checked()?;
            options += &format!(" --checkpoint {file}");
        }
    }
    Ok(options)
}

/// Gives the vaults in a file new numbers, because a restored vault must not have a former one.
fn renumber(cluster: &Cluster, file: &str) -> Result<()> {
    let path = cluster.path(file);
    let mut renumbered = String::new();
    for line in fs::read_to_string(&path)?.lines() {
        renumbered += &match line.split_once(" = ") {
            Some((key @ ("node" | "id"), number)) => format!("{key} = 1{number}\n"),
            _ => format!("{line}\n"),
        };
    }
    Ok(fs::write(path, renumbered)?)
}

/// Leaves only the key with which the vault signs logs, because the trust files name it.
fn empty_data_folder(cluster: &Cluster, vault: &str) -> Result<()> {
    let folder = cluster.path(&format!("dev/{vault}/data"));
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            fs::remove_dir_all(path)?;
        } else if !path.ends_with("note.key") {
            fs::remove_file(path)?;
        }
    }
    Ok(())
}
