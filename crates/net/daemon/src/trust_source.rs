//! Reads a service's trust file, and offers each new version that its organisation has signed. The
//! [watcher](crate::watcher) decides when.
//!
//! Only the file on this machine's disk is ever read, and the cluster cannot change its content. If
//! the configuration names no signer, the file is read once, when the service starts. A new key of
//! the signer counts once the bundle beside the file shows that it is rightful.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bailiwick_ceremony::BundleVersion;
use bailiwick_envelope::IdentityKey;
use bailiwick_locks::lock;
use tokio::sync::watch;
use tokio::time::Instant;

use crate::accepted_bundle;
use crate::signed_trust::{SignedTrustError, verify};
use crate::trust_in_use::{self, TrustInUse, copy_path, read};
use crate::watcher::Watcher;

/// How long to wait before offering a version again that the service could not use, for example
/// because a key file was missing.
const RETRY_PERIOD: Duration = Duration::from_secs(10);

/// One of an organisation's keys, after its rank.
type RankedSigner = (u64, IdentityKey);

/// One version of a trust file, with a valid signature.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Version {
    number: Number,
    text: Arc<str>,
}

/// The place of a version among all versions. A later key comes after all versions of an earlier
/// one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Number {
    /// The rank of the key that signed it.
    generation: u64,
    version: u64,
}

impl Number {
    /// Verifies a text that any of `signers` may have signed.
    fn of(text: &str, signers: &[RankedSigner]) -> Result<Self, SignedTrustError> {
        for &(generation, signer) in signers.iter().rev() {
            match verify(text, &signer) {
                Err(SignedTrustError::Signature) => {}
                outcome => {
                    return outcome.map(|version| Self {
                        generation,
                        version,
                    });
                }
            }
        }
        Err(SignedTrustError::Signature)
    }
}

impl Version {
    /// Returns the text of the file.
    pub fn text(&self) -> &str {
        &self.text
    }
}

/// A service's trust file on disk.
#[derive(Debug)]
pub struct TrustSource {
    path: PathBuf,
    data: PathBuf,
    signer: Option<IdentityKey>,
    state: Mutex<State>,
    /// The version that waits to be used, and whether to try it even if it has just failed.
    offers: watch::Sender<Option<(Version, bool)>>,
}

#[derive(Debug, Default)]
struct State {
    /// The keys that the organisation has had, oldest first. Only the last may sign the file on
    /// disk.
    signers: Vec<RankedSigner>,
    /// The newest version that has been seen, whether or not the service could use it.
    newest: Option<Version>,
    /// The version that the service uses without a fault.
    in_use: Option<Number>,
    fault: Option<String>,
    is_watched: bool,
}

impl TrustSource {
    /// Describes the trust file at `path`, for a service with the data folder `data`. With a
    /// `signer`, only files that this key has signed are accepted, and none that is older than the
    /// copy in the data folder.
    pub fn open(path: &Path, data: &Path, signer: Option<IdentityKey>) -> Arc<Self> {
        let signers = signers_beside(path, signer)
            .unwrap_or_else(|| Vec::from_iter(signer.map(|key| (0, key))));
        let newest = signer.and_then(|_| {
            let text = read(&copy_path(data)).ok()?;
            let number = Number::of(&text, &signers).ok()?;
            let text = text.into();
            Some(Version { number, text })
        });

        Arc::new(Self {
            path: path.to_owned(),
            data: data.to_owned(),
            signer,
            offers: watch::Sender::new(None),
            state: Mutex::new(State {
                signers,
                newest,
                ..State::default()
            }),
        })
    }

    /// Returns whether the file must be signed, and so is reloaded when it changes.
    pub fn is_signed(&self) -> bool {
        self.signer.is_some()
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    fn lock_state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    /// Reads the file as it is on disk now.
    ///
    /// # Errors
    /// Fails if the file cannot be read, or if it must be signed and is forged, changed or older.
    pub fn read(&self) -> anyhow::Result<Arc<str>> {
        let text = read(&self.path)?;
        if self.signer.is_none() {
            return Ok(text.into());
        }

        let mut state = self.lock_state();
        if let Some(newest) = state.newest.as_ref().filter(|newest| *newest.text == *text) {
            return Ok(newest.text.clone());
        }

        let present = state.signers.last().copied();
        if Number::of(&text, present.as_slice()) == Err(SignedTrustError::Signature)
            && let Some(signers) = signers_beside(&self.path, present.map(|(_, key)| key))
        {
            state.signers = signers;
        }

        let number = Number::of(&text, &state.signers)?;
        anyhow::ensure!(
            state
                .signers
                .last()
                .is_some_and(|(rank, _)| *rank == number.generation),
            "it is signed with a key that has been replaced"
        );

        match state.newest.as_ref().map(|newest| newest.number) {
            Some(newest) if number < newest => Err(SignedTrustError::Older {
                found: number.version,
                newest: newest.version,
            }
            .into()),
            Some(newest) if number == newest => {
                Err(SignedTrustError::Reused(number.version).into())
            }
            _ => {
                let text: Arc<str> = text.into();
                state.newest = Some(Version {
                    number,
                    text: text.clone(),
                });
                Ok(text)
            }
        }
    }

    /// Returns the text that says which people have access. If the file must be signed, that is the
    /// newest signed version, even if the service could not use the rest of it.
    pub(crate) fn read_for_access(&self) -> anyhow::Result<Arc<str>> {
        self.read()
            .or_else(|error| Ok(self.lock_state().newest.clone().ok_or(error)?.text))
    }

    /// Reads the file when the service starts, and falls back to the saved copy if it is unusable.
    /// `parse` parses the text, and `obstacles` lists the problems that would prevent working with
    /// it.
    ///
    /// # Errors
    /// Fails if the file cannot be used and there is no copy of an earlier one, or if a copy cannot
    /// be saved.
    pub fn load<T>(
        &self,
        parse: impl Fn(&str) -> anyhow::Result<T>,
        obstacles: impl Fn(&T) -> Vec<String>,
    ) -> anyhow::Result<TrustInUse<T>> {
        let version = |text: &str| {
            self.signer
                .map(|_| Number::of(text, &self.lock_state().signers))
                .transpose()
        };
        let TrustInUse {
            trust: (trust, number),
            fault,
        } = TrustInUse::choose_file_or_copy(
            self.read(),
            &self.path,
            &self.data,
            |text| {
                let number = version(text)?;
                Ok((parse(text)?, number))
            },
            |(trust, _)| obstacles(trust),
        )?;

        let mut state = self.lock_state();
        state.in_use = number.filter(|_| fault.is_none() || obstacles(&trust).is_empty());
        state.fault.clone_from(&fault);
        Ok(TrustInUse { trust, fault })
    }

    /// Returns the problem with the file on disk, if there is one, as a line for the health report.
    pub fn fault(&self) -> Option<String> {
        self.lock_state().fault.clone()
    }

    /// Returns the new versions of the file. It starts a watcher if the service has none.
    pub fn updates(self: &Arc<Self>) -> Updates {
        let is_watched = self.lock_state().is_watched;
        if !is_watched {
            Watcher::spawn(None, None, Some(self));
        }
        Updates {
            source: self.clone(),
            offers: self.offers.subscribe(),
            offered: None,
        }
    }

    pub(crate) fn mark_watched(&self) {
        self.lock_state().is_watched = true;
    }

    /// Returns the version that the service works with, if the file is signed and has no fault.
    pub(crate) fn version_in_use(&self) -> Option<BundleVersion> {
        self.lock_state().in_use.map(|number| BundleVersion {
            generation: number.generation,
            version: number.version,
        })
    }

    /// Reads a signed file, and passes a new version on to [`Updates`].
    pub(crate) fn offer_new_version(&self, is_asked: bool) {
        if self.is_signed() {
            let offer = self.new_version_on_disk();
            self.offers
                .send_replace(offer.map(|version| (version, is_asked)));
        }
    }

    /// Returns the version on disk, unless it is refused or already in use.
    fn new_version_on_disk(&self) -> Option<Version> {
        if let Err(error) = self.read() {
            self.refuse(&error);
            return None;
        }
        let mut state = self.lock_state();
        let newest = state.newest.clone()?;
        if state.in_use == Some(newest.number) {
            state.fault = None;
            return None;
        }
        Some(newest)
    }

    /// Saves a version that the service is about to use, so that no older one is accepted after a
    /// restart.
    ///
    /// # Errors
    /// Fails if the data folder cannot be written.
    pub fn save(&self, version: &Version) -> anyhow::Result<()> {
        trust_in_use::save(&self.data, &version.text)
    }

    /// Records that the service now uses a version.
    pub fn confirm(&self, version: &Version) {
        let mut state = self.lock_state();
        state.in_use = Some(version.number);
        state.fault = None;
        tracing::info!(path = %self.path.display(), version = version.number.version, "trust file reloaded");
    }

    /// Records and logs why the file on disk is not used.
    pub fn refuse(&self, error: &anyhow::Error) {
        let fault = trust_in_use::describe_fault(&self.path, error, trust_in_use::KEEPS_PREVIOUS);
        let mut state = self.lock_state();
        if state.fault.as_ref() != Some(&fault) {
            tracing::error!("{fault}");
            state.fault = Some(fault);
        }
    }
}

/// Returns the organisation's keys according to the accepted bundle in the trust file's folder.
fn signers_beside(path: &Path, signer: Option<IdentityKey>) -> Option<Vec<RankedSigner>> {
    accepted_bundle::signers(path.parent()?, signer?)
}

/// The new versions of a trust file.
#[derive(Debug)]
pub struct Updates {
    source: Arc<TrustSource>,
    offers: watch::Receiver<Option<(Version, bool)>>,
    /// The version that was offered last, and when.
    offered: Option<(Number, Instant)>,
}

impl Updates {
    /// Waits for a signed version that is not in use yet. The caller then either calls
    /// [`TrustSource::save`] and [`TrustSource::confirm`], or [`TrustSource::refuse`]. Never
    /// returns for a file that need not be signed.
    pub async fn next(&mut self) -> Version {
        loop {
            // The sender is part of the source, so the channel stays open.
            let _ = self.offers.changed().await;
            let Some((version, is_asked)) = self.offers.borrow_and_update().clone() else {
                continue;
            };

            // The watcher repeats its offer while the service is still switching.
            if self.source.lock_state().in_use >= Some(version.number) {
                continue;
            }

            let has_just_failed = self.offered.is_some_and(|(number, offered_at)| {
                number == version.number && offered_at.elapsed() < RETRY_PERIOD
            });
            if is_asked || !has_just_failed {
                self.offered = Some((version.number, Instant::now()));
                return version;
            }
        }
    }
}

#[cfg(test)]
mod tests;
