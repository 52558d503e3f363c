//! A member's records of when it first saw each recovery of an organisation's key, and the alerts
//! that a service raises until it has followed.
//!
//! ```text
//! <folder>/succession.toml          the request that `node consent` was given; the service cannot write it
//! <state>/bundle/recoveries.toml    the recoveries that bundles have brought
//! ```
//! A record that cannot be read counts as missing, so the wait begins again.

use std::path::Path;
use std::sync::Mutex;

use anyhow::Context;
use bailiwick_ceremony::{Bundle, Wait};
use bailiwick_locks::lock;
use bailiwick_types::Timestamp;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::{MemberFolder, read_document};
use crate::host::open_folder::OpenFolder;

/// The file in the member's folder that has the [`Wait`] for a request.
pub const REQUEST_WAIT_FILE: &str = "succession.toml";
const BUNDLE_WAITS_FILE: &str = "recoveries.toml";

/// This process's lines for the health report.
static ALERTS: Mutex<Vec<String>> = Mutex::new(Vec::new());

#[derive(Default, Serialize, Deserialize)]
struct SavedWaits {
    waits: Vec<Wait>,
}

impl MemberFolder {
    /// Returns the waits that this member has begun.
    pub fn waits(&self) -> Vec<Wait> {
        let saved: Option<SavedWaits> = read_record(&self.paths().unpacked.join(BUNDLE_WAITS_FILE));
        let mut waits = saved.unwrap_or_default().waits;
        let requested: Option<Wait> = read_record(&self.folder.join(REQUEST_WAIT_FILE));
        if let Some(wait) = requested.filter(|wait| !waits.contains(wait)) {
            waits.push(wait);
        }
        waits
    }

    /// Fails until the member has waited for each new recovery in `bundle`, and records the start
    /// of a wait in `root`, which is the folder of the accepted bundle.
    pub(super) fn check_waits(
        &self,
        root: &OpenFolder,
        bundle: &Bundle,
        accepted: &Bundle,
        now: Timestamp,
    ) -> anyhow::Result<()> {
        let mut waits = self.waits();
        let known = waits.len();
        let outcome = bundle.check_waits(accepted, &mut waits, now);
        if waits.len() > known {
            let text = toml::to_string(&SavedWaits { waits })?;
            root.replace_file(BUNDLE_WAITS_FILE, text.as_bytes())
                .with_context(|| format!("cannot write {BUNDLE_WAITS_FILE}"))?;
        }
        Ok(outcome?)
    }

    /// Updates this process's alerts, and logs the new ones.
    pub(crate) fn report_recoveries(&self, accepted: &Bundle) {
        let lines: Vec<String> = self
            .waits()
            .iter()
            .filter_map(|wait| wait.alert(accepted))
            .collect();
        let mut reported = lock(&ALERTS);
        for line in lines.iter().filter(|line| !reported.contains(line)) {
            tracing::error!("{line}");
        }
        *reported = lines;
    }
}

/// Returns a line for each recovery that this process waits for.
pub(crate) fn alerts() -> Vec<String> {
    lock(&ALERTS).clone()
}

fn read_record<T: DeserializeOwned>(path: &Path) -> Option<T> {
    toml::from_str(&read_document(path).ok()?).ok()
}
