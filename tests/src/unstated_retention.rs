//! Gives France and the US policies that state no retention, as some that are in force do.
//!
//! All their records share one set of daily keys, and stay until those are destroyed. That is the
//! cheapest cluster, and lets a story choose the keys' lifetime. Germany keeps its policy, a story
//! about retention brings its own, and `bailiwick dev` has the defaults.

use std::path::Path;

use bailiwick_commands::key::certify::{certify, plan};
use bailiwick_commands::setup::command_key;
use bailiwick_devcluster::layout::OPERATOR;
use bailiwick_devcluster::policies::RETENTION;
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::schedule::DAY;
use bailiwick_policy::policy::policy_digest;
use bailiwick_types::Timestamp;

use crate::{PATIENCE, Running, failed, files};

/// Removes the retention from the two policies of a new folder, and updates their digests.
pub(crate) fn apply(root: &Path) -> anyhow::Result<()> {
    let paths = files(root)?;
    for file in ["policies/FR.toml", "policies/US.toml"] {
        let stated = std::fs::read_to_string(root.join(file))?;
        let unstated = stated.replace(RETENTION, "");
        let [before, after] = [&stated, &unstated].map(|text| policy_digest(text).to_string());
        for path in &paths {
            if path.ends_with(file) {
                std::fs::write(path, &unstated)?;
            } else if path.ends_with("trust.toml") {
                let trust = std::fs::read_to_string(path)?;
                std::fs::write(path, trust.replace(&before, &after))?;
            }
        }
    }
    Ok(())
}

/// Certifies France's first keys for `days` days from today. Each day's keys are destroyed
/// `keep_days` days later, and `key certify` gives later ones the same lifetime.
///
/// # Errors
/// Fails if the cluster refuses, or an approver does not sign.
pub async fn certify_first_keys(
    cluster: &Running,
    days: u16,
    keep_days: u32,
) -> anyhow::Result<()> {
    let profile = cluster.stage.profile(OPERATOR).map_err(failed)?;
    let trust = profile.trust_of(home()).map_err(failed)?;
    let now = bailiwick_client::now().seconds();
    let today = Timestamp::from_seconds(now - now % DAY.as_secs());
    let key = command_key().map_err(failed)?;
    let call = plan(&trust, today, days, DAY * keep_days, key).map_err(failed)?;

    let operator = cluster.stage.operator().map_err(failed)?;
    let certified = certify(&operator, &call, 2 * PATIENCE, |_| {}).await;
    certified.map(drop).map_err(failed)
}
