//! Notices a clock that has jumped, and a folder that was restored from an older copy, before the
//! organisation signs anything.

use std::path::PathBuf;

use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::terminal::note;
use bailiwick_daemon::{files, revocations};

use super::folder::OrgFolder;

/// The file in the private folder whose existence says that the folder is an older copy.
const OUTDATED: &str = "outdated";
/// The way to bring such a folder up to date.
const CATCH_UP: &str = "run `bailiwick org renew --catch-up FILE` with the newest bundle that one \
                        of your machines has accepted";
const OUTDATED_REASON: &str = "this folder is an older copy, because the vaults have had a later \
                               revocation list than it has signed";

impl OrgFolder {
    /// Warns if the clock seems to have jumped.
    pub(super) fn warn_of_clock_jump(&self) {
        // The file is missing until the first exchange with the vaults.
        let kept = std::fs::read_to_string(self.private().join(revocations::KEPT_LISTS)).ok();
        let now = bailiwick_client::now();
        if let Some(warning) = self.organisation.describe_clock_jump(kept.as_deref(), now) {
            note(&format!("warning: {warning}"));
        }
    }

    /// Fails if the folder is known to be an older copy, and warns if the clock seems to have
    /// jumped.
    pub(super) fn ensure_ready_to_sign(&self, what: &str) -> Result<(), Failure> {
        if self.is_outdated() {
            return Err(Failure::refused(what, OUTDATED_REASON, CATCH_UP));
        }
        self.warn_of_clock_jump();
        Ok(())
    }

    /// Warns if the folder is known to be an older copy.
    pub(super) fn warn_if_outdated(&self) {
        if self.is_outdated() {
            note(&format!(
                "warning: {OUTDATED_REASON}. Its lists keep every revocation, but it signs no \
                 roster or bundle until you {CATCH_UP}"
            ));
        }
    }

    /// Records that the folder is an older copy.
    pub(super) fn mark_outdated(&self) -> Result<(), Failure> {
        let path = self.outdated_path();
        files::replace(&path, b"").for_file(&path)
    }

    /// Records that the folder has caught up.
    pub(super) fn mark_current(&self) -> Result<(), Failure> {
        let path = self.outdated_path();
        files::optional(std::fs::remove_file(&path))
            .map(drop)
            .for_file(&path)
    }

    fn is_outdated(&self) -> bool {
        self.outdated_path().exists()
    }

    fn outdated_path(&self) -> PathBuf {
        self.private().join(OUTDATED)
    }
}
