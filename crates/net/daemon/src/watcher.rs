//! The one loop that notices changes in whom a service trusts. Every second, and on SIGHUP, it:
//!
//! 1. installs a bundle that was copied into the member's folder;
//! 2. reloads the TLS files, if a bundle, a signal or their issuer has changed them;
//! 3. offers a new version of a signed trust file to the service;
//! 4. renews the [confirmation] of the bundle that is in force;
//! 5. reports the [recoveries](crate::joined::recoveries) for which the member waits.
//!
//! Bundles from the vaults are [fetched](crate::publishing::fetching) beside the loop, so that a
//! slow vault cannot delay a file that was copied by hand.

use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;
use std::sync::{Arc, OnceLock, Weak};
use std::time::{Duration, Instant, SystemTime};

use bailiwick_ceremony::Bundle;
use bailiwick_transport::TlsIdentity;
use bailiwick_transport::limits::EXPIRY_REMINDER_PERIOD;
use tokio::sync::{Notify, watch};
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use crate::clock;
use crate::joined::{self, MemberFolder, POLL_INTERVAL};
use crate::lifecycle::Hangups;
use crate::publishing::confirmation::{self, Confirmation};
use crate::publishing::fetching::Fetcher;
use crate::register_file::{Stamp, TIME_RESOLUTION};
use crate::trust_source::TrustSource;

/// How often the TLS files are compared. An issuer may replace them one after the other.
const TLS_PERIOD: Duration = Duration::from_secs(30);
/// The pause after a bundle was refused.
const RETRY_PAUSE: Duration = Duration::from_secs(10);

/// The folder from which this process has its configuration.
static MEMBER: OnceLock<MemberFolder> = OnceLock::new();
/// Notified when a bundle from the vaults has been installed.
static FETCHED: Notify = Notify::const_new();

/// The bundle that a service has accepted last, or `None` if its files were written by hand.
pub type AcceptedBundle = watch::Receiver<Option<Arc<Bundle>>>;

/// Makes [`start`] follow the bundles of this member. Only a program's `main` path calls it,
/// because it applies to the whole process.
pub fn set_member(member: MemberFolder) {
    MEMBER.get_or_init(|| member);
}

/// Returns the folder of this process's unpacked bundle, if it has one.
pub fn bundle_folder() -> Option<PathBuf> {
    MEMBER.get().map(|member| member.paths().unpacked)
}

/// Starts the watcher of a service. Call it after `source` is loaded, and before the service
/// accepts a decision. The watcher ends when the identity is dropped.
pub fn start(tls: &Arc<TlsIdentity>, source: Option<&Arc<TrustSource>>) -> AcceptedBundle {
    let member = MEMBER.get().cloned();
    let accepted = Watcher::spawn(member.clone(), Some(tls), source);
    if let Some(member) = member {
        tokio::spawn(Fetcher::new(member, tls.clone()).run(accepted.clone()));
    }
    accepted
}

/// Makes the watcher run its steps now.
pub(crate) fn wake() {
    FETCHED.notify_one();
}

/// The state of the loop.
pub(crate) struct Watcher {
    bundle: Option<BundleWatch>,
    tls: Option<TlsWatch>,
    source: Option<Weak<TrustSource>>,
}

impl Watcher {
    /// Starts a loop for the given parts. It ends when the identity or the source is dropped.
    pub(crate) fn spawn(
        member: Option<MemberFolder>,
        tls: Option<&Arc<TlsIdentity>>,
        source: Option<&Arc<TrustSource>>,
    ) -> AcceptedBundle {
        let (sender, accepted) = watch::channel(None);
        let mut bundle = member.map(|member| BundleWatch::new(member, sender));
        if let Some(bundle) = &mut bundle {
            bundle.begin(tls.map(Arc::as_ref), source.map(Arc::as_ref));
        }
        if let Some(source) = source {
            source.mark_watched();
        }

        let mut watcher = Self {
            bundle,
            tls: tls.map(TlsWatch::new),
            source: source.map(Arc::downgrade),
        };

        let mut hangups = Hangups::listen();
        tokio::spawn(async move {
            loop {
                let is_asked = tokio::select! {
                    () = hangups.next() => true,
                    () = FETCHED.notified() => false,
                    () = sleep(POLL_INTERVAL) => false,
                };
                match spawn_blocking(move || watcher.look(is_asked)).await {
                    Ok(Some(next)) => watcher = next,
                    _ => return,
                }
            }
        });

        accepted
    }

    /// Runs the steps once. Returns `None` if the service is gone.
    fn look(mut self, is_asked: bool) -> Option<Self> {
        let tls = match &self.tls {
            Some(files) => Some(files.identity.upgrade()?),
            None => None,
        };

        let source = match &self.source {
            Some(source) => Some(source.upgrade()?),
            None => None,
        };

        let is_new = self.bundle.as_mut().is_some_and(|bundle| {
            bundle.install_offered(is_asked);
            bundle.load_accepted()
        });
        if let Some((files, tls)) = self.tls.as_mut().zip(tls.as_deref()) {
            files.look(tls, is_asked || is_new);
        }
        if let Some(source) = &source {
            source.offer_new_version(is_asked || is_new);
        }
        if let Some(bundle) = &mut self.bundle {
            bundle.confirm(tls.as_deref(), source.as_deref());
            bundle.report_recoveries();
        }

        Some(self)
    }
}

/// Follows a member's folder.
struct BundleWatch {
    member: MemberFolder,
    accepted: watch::Sender<Option<Arc<Bundle>>>,
    /// The inode and modification time of the accepted bundle's file when it was read.
    stamp: Option<(u64, SystemTime)>,
    /// The time of the last refusal, and whether the attempt before it had failed too.
    refused: Option<(Instant, bool)>,
    /// The stamps of the offered and the accepted bundle, and the time at which they were first
    /// seen.
    seen: ([Option<Stamp>; 2], Instant),
    /// Whether those files need no further comparison. With a register, each can have many
    /// megabytes.
    is_settled: bool,
    /// The revocation lists with which the accepted bundle was last confirmed.
    lists: Option<Vec<String>>,
    warning: Option<String>,
}

impl BundleWatch {
    fn new(member: MemberFolder, accepted: watch::Sender<Option<Arc<Bundle>>>) -> Self {
        Self {
            member,
            accepted,
            stamp: None,
            refused: None,
            seen: ([None; 2], Instant::now()),
            is_settled: false,
            lists: None,
            warning: None,
        }
    }

    /// Puts the first confirmation into force. A service that has started with an earlier trust
    /// file has only the saved one.
    fn begin(&mut self, tls: Option<&TlsIdentity>, source: Option<&TrustSource>) {
        self.load_accepted();
        let folder = self.member.paths().unpacked;
        let bundle = self.accepted.borrow().clone();
        confirmation::put_in_force(
            bundle.and_then(|bundle| Confirmation::saved(&folder, &bundle, clock::now())),
        );
        self.confirm(tls, source);
    }

    fn install_offered(&mut self, is_asked: bool) {
        let is_paused =
            |(at, is_repeated): (Instant, bool)| is_repeated && at.elapsed() < RETRY_PAUSE;
        if !is_asked && self.refused.is_some_and(is_paused) {
            return;
        }

        let stamps = self.member.stamps();
        if stamps != self.seen.0 {
            self.seen = (stamps, Instant::now());
        } else if self.is_settled && !is_asked {
            return;
        }

        let is_old = self.seen.1.elapsed() > TIME_RESOLUTION;
        let refreshed = self.member.refresh();
        self.is_settled = is_old && refreshed.is_ok();

        let Err(error) = refreshed else {
            self.refused = None;
            joined::set_bundle_fault(None);
            return;
        };

        // The first attempt may have read the file while it was being copied.
        let is_repeated = self.refused.is_some();
        self.refused = Some((Instant::now(), is_repeated));
        if is_repeated {
            joined::set_bundle_fault(Some(format!("{error:#}")));
        }
    }

    /// Reads the accepted bundle if any process has replaced it, and returns whether it has.
    fn load_accepted(&mut self) -> bool {
        let stamp = std::fs::metadata(self.member.accepted_path())
            .ok()
            .and_then(|file| Some((file.ino(), file.modified().ok()?)));
        if stamp == self.stamp {
            return false;
        }
        let Ok(bundle) = self.member.accepted() else {
            return false;
        };
        if std::mem::replace(&mut self.stamp, stamp).is_some() {
            let digest = bundle.rosters().digest();
            tracing::info!(version = bundle.version(), %digest, "bundle accepted");
        }

        joined::restart::compare(&self.member, &bundle);
        self.accepted.send_replace(Some(Arc::new(bundle)));
        self.lists = None;
        true
    }

    fn report_recoveries(&self) {
        let accepted = self.accepted.borrow().clone();
        if let Some(accepted) = accepted {
            self.member.report_recoveries(&accepted);
        }
    }

    /// Renews the confirmation, but only once the service works with the accepted bundle's trust
    /// file. A removed person would otherwise count again until the service has switched.
    fn confirm(&mut self, tls: Option<&TlsIdentity>, source: Option<&TrustSource>) {
        let Some(bundle) = self.accepted.borrow().clone() else {
            return;
        };

        let folder = self.member.paths().unpacked;
        let is_in_force = source
            .filter(|source| source.is_signed() && source.path().starts_with(&folder))
            .is_none_or(|source| source.version_in_use() == Some(bundle.own.bundle_version()));
        let lists = tls
            .filter(|_| bundle.confirmation_limit().is_some())
            .map(TlsIdentity::kept_lists_as_pem)
            .unwrap_or_default();
        if is_in_force && self.lists.as_ref() != Some(&lists) {
            confirmation::put_in_force(Confirmation::renew(&folder, &bundle, &lists, clock::now()));
            self.lists = Some(lists);
        }

        let warning = confirmation::warning();
        if let Some(line) = warning.as_ref().filter(|_| warning != self.warning) {
            tracing::error!("{line}");
        }

        self.warning = warning;
    }
}

/// Follows the TLS files.
struct TlsWatch {
    identity: Weak<TlsIdentity>,
    stamps: Vec<Option<(SystemTime, u64)>>,
    compared: Instant,
    reminded: Instant,
}

impl TlsWatch {
    fn new(tls: &Arc<TlsIdentity>) -> Self {
        Self {
            identity: Arc::downgrade(tls),
            stamps: tls.file_stamps(),
            compared: Instant::now(),
            reminded: Instant::now(),
        }
    }

    fn look(&mut self, tls: &TlsIdentity, is_forced: bool) {
        if self.reminded.elapsed() >= EXPIRY_REMINDER_PERIOD {
            tls.warn_of_ends();
            self.reminded = Instant::now();
        }
        if !is_forced && self.compared.elapsed() < TLS_PERIOD {
            return;
        }
        self.compared = Instant::now();
        let stamps = tls.file_stamps();
        if (is_forced || stamps != self.stamps) && tls.reload_now_and_log() {
            self.stamps = stamps;
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_ceremony::Kind;
    use bailiwick_envelope::IdentityKey;

    use super::*;
    use crate::joined::{BUNDLE_FILE, NodeFile};

    /// A bundle that went unread would keep a removed person in. The files here are not bundles, so
    /// a refusal shows that the watcher has read them.
    #[test]
    fn settled_files_are_compared_again_when_either_is_replaced() {
        let folder = tempfile::tempdir().expect("a folder");
        let member = MemberFolder {
            folder: folder.path().to_owned(),
            offered: folder.path().join(BUNDLE_FILE),
            node: NodeFile {
                name: "legal-1".parse().expect("a name"),
                kind: Kind::Approver,
                identity: IdentityKey([1; 32]),
                state: None,
                organisation: None,
            },
        };
        std::fs::create_dir(member.paths().unpacked).expect("a folder");

        let paths = [member.offered.clone(), member.accepted_path()];
        for changed in &paths {
            for path in &paths {
                std::fs::write(path, "old").expect("written");
            }

            let mut bundle = BundleWatch::new(member.clone(), watch::channel(None).0);

            // A second write could still leave the same stamp, so young files do not settle.
            bundle.seen = (member.stamps(), Instant::now() + 1000 * TIME_RESOLUTION);
            bundle.install_offered(false);
            assert!(!bundle.is_settled);

            bundle.seen.1 = Instant::now() - 2 * TIME_RESOLUTION;
            bundle.install_offered(false);
            assert!(bundle.is_settled && bundle.refused.is_none());

            crate::files::replace(changed, b"new").expect("written");
            bundle.install_offered(false);
            assert!(!bundle.is_settled && bundle.refused.is_some());
        }
    }
}
