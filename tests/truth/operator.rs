//! Changes the cluster as its operators do: with more partitions, and with new keys.

use std::fs;

use anyhow::{Context, Result};

use crate::cluster::{Cluster, wait_for};
use crate::random::Random;
use crate::time::iso;

pub(crate) const JURISDICTIONS: [&str; 3] = ["DE", "FR", "US"];

/// Raises a jurisdiction's number of partitions to `partitions`, unless that is 1.
pub(crate) fn grow(cluster: &Cluster, code: &str, partitions: u16) -> Result<()> {
    if partitions > 1 {
        let command =
            format!("operator jurisdiction change {code} --partitions {partitions} --yes");
        cluster.run("operator-1", &command)?.checked()?;
    }
    Ok(())
}

/// Makes the keys for the coming days, as an installation's timer does every day.
pub(crate) fn rotate_keys(cluster: &Cluster) -> Result<()> {
    cluster.run("operator-1", "key rotate")?.checked().map(drop)
}

/// Gives each jurisdiction a new pseudonym key, which starts about a quarter of an hour later.
pub(crate) fn add_pseudonym_keys(cluster: &Cluster, random: &mut Random) -> Result<()> {
    for code in JURISDICTIONS {
        let path = cluster.path(&format!("dev/keys/pseudonym-{code}.key"));
        let key: String = (0..4).map(|_| format!("{:016x}", random.next())).collect();
        let earlier = fs::read_to_string(&path)?;
        let start = iso(cluster.clock.now());
        fs::write(&path, format!("{}\n{key} {start}\n", earlier.trim_end()))?;
    }

    cluster.restart()?;
    wait_for(|| {
        let status = cluster.run("operator-1", "status")?.documents();
        let keys = status
            .first()
            .and_then(|status| status["pseudonym_keys"].as_array());
        Ok(keys
            .filter(|keys| keys.len() == JURISDICTIONS.len())
            .map(drop))
    })
    .context("the vaults have not scheduled the new pseudonym keys")
}
