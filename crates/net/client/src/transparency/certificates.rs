//! Reads key certificates for edges, reviewers and recipients. Each certificate is verified against
//! the caller's trust file, and must be in the log under a fresh cosigned checkpoint
//! (docs/explanation/cryptography.md section 4).

use std::collections::BTreeMap;

use bailiwick_api::session::{
    CertificateList, Certificates, ListCertificates, LoggedCertificate, ReadCertificates,
};
use bailiwick_envelope::certificate::{CertificateError, VerifiedCertificate};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_types::limits::CERTIFICATE_CHECKPOINT_AGE;
use bailiwick_types::{CertificateId, Jurisdiction, Role, ShardId, Timestamp};
use futures::future::BoxFuture;
use tokio::time::Instant;

use crate::calls;
use crate::checkpoint::{CheckpointError, LOOK, PATIENCE, VerifiedCheckpoint};
use crate::cluster::{CallFailure, Cluster};
use crate::trust::{JurisdictionTrust, TrustFile};

/// The reason that no usable certificate was found.
#[derive(Debug, thiserror::Error)]
pub enum CertificatesError {
    /// The caller's trust file does not list the jurisdiction.
    #[error("the trust file has no jurisdiction {0}")]
    NotTrusted(Jurisdiction),
    /// The cluster did not answer.
    #[error(transparent)]
    Call(#[from] CallFailure),
    /// The checkpoint or a proof does not verify.
    #[error(transparent)]
    Checkpoint(#[from] CheckpointError),
    /// A certificate is not signed by the trusted members. This is an alarm, because an attacker
    /// may be offering its own keys.
    #[error("a certificate of {jurisdiction} is not signed by the trusted members")]
    Certificate {
        /// The jurisdiction.
        jurisdiction: Jurisdiction,
        /// The check that failed.
        source: CertificateError,
    },
    /// The certificate is for another jurisdiction, or the leaf that came with it is not its own.
    #[error("the leaf that was shown for a certificate belongs to another one")]
    OtherLeaf,
    /// No certificate has a period that covers now.
    #[error("no key certificate of {0} is valid now")]
    NoPeriod(Jurisdiction),
}

/// A key certificate, and its key period that covers the current time.
#[derive(Clone, Debug)]
pub struct LiveCertificate {
    /// The certificate.
    pub certificate: VerifiedCertificate,
    /// The index of the period.
    pub period: usize,
}

/// Which key certificates to ask a vault for: the newest ones for ordinary periods, the newest ones
/// for lasting periods, or a page of all certificates after a given number.
#[derive(Clone, Copy)]
enum CertificateQuery {
    Newest,
    Lasting,
    After(u32),
}

/// Certificates keyed by the index of their leaf, which puts the oldest first.
type ByLeaf = BTreeMap<u64, VerifiedCertificate>;

/// Reads and verifies all certificates of a jurisdiction, oldest first.
///
/// # Errors
/// Returns [`CertificatesError`]. A single untrusted certificate fails the whole call.
pub fn read_certificates<'a>(
    cluster: &'a Cluster,
    trust: &'a TrustFile,
    jurisdiction: Jurisdiction,
    now: Timestamp,
) -> BoxFuture<'a, Result<Vec<VerifiedCertificate>, CertificatesError>> {
    Box::pin(async move {
        let trusted = trust.trusted(jurisdiction, CertificatesError::NotTrusted)?;
        let mut all = ByLeaf::new();
        let mut wanted = CertificateQuery::After(0);
        loop {
            let (page, next) = read_page(cluster, trusted, wanted, now).await?;
            if let Some(error) = page.strange {
                return Err(error);
            }

            let page = page.believed;
            let known = all.len();
            all.extend(page);

            match next {
                // Continue only if the page added a certificate, so that a vault cannot make the
                // client page forever.
                Some(next) if all.len() > known => wanted = CertificateQuery::After(next),
                _ => return Ok(all.into_values().collect()),
            }
        }
    })
}

/// Returns the threshold of `role` in the certificate `id`, or `None` if it is not in
/// `certificates`.
pub fn needed(certificates: &[VerifiedCertificate], id: CertificateId, role: Role) -> Option<u8> {
    let certificate = certificates.iter().find(|known| known.id() == id)?;
    Some(certificate.body().committee(role).threshold.needed())
}

/// The certificates of one reply, after verification.
#[derive(Default)]
struct Page {
    believed: ByLeaf,
    /// The error for the first certificate that the trust file does not accept.
    strange: Option<CertificatesError>,
}

/// Reads and verifies one page. Also returns the cursor for the next page, if there is one.
async fn read_page(
    cluster: &Cluster,
    trusted: &JurisdictionTrust,
    wanted: CertificateQuery,
    now: Timestamp,
) -> Result<(Page, Option<u32>), CertificatesError> {
    let shard = ShardId::home(trusted.jurisdiction);
    let until = Instant::now() + PATIENCE;
    loop {
        let read = match wanted {
            CertificateQuery::Newest => {
                newest_certificates(cluster, shard, calls::READ_CERTIFICATE).await?
            }
            CertificateQuery::Lasting => {
                newest_certificates(cluster, shard, calls::READ_LASTING_CERTIFICATES).await?
            }
            CertificateQuery::After(after) => {
                let message = ListCertificates { shard, after };
                cluster
                    .ask_shard(shard, calls::LIST_CERTIFICATES, &message)
                    .await?
            }
        };
        if read.valid.is_empty() {
            return Ok((Page::default(), None));
        }

        let note = read.checkpoint.as_deref();
        match VerifiedCheckpoint::verify(note, trusted, now, CERTIFICATE_CHECKPOINT_AGE) {
            Ok(checkpoint) => {
                let mut page = Page::default();
                for found in read.valid {
                    let leaf_index = found.leaf_index;
                    match verify(found, trusted, &checkpoint) {
                        Ok(certificate) => drop(page.believed.insert(leaf_index, certificate)),
                        Err(error @ CertificatesError::Certificate { .. }) => {
                            page.strange.get_or_insert(error);
                        }
                        Err(error) => return Err(error),
                    }
                }

                return Ok((page, read.more.then_some(read.last)));
            }
            Err(error) if error.may_pass_later() && Instant::now() < until => {
                tokio::time::sleep(LOOK).await;
            }
            Err(error) => return Err(error.into()),
        }
    }
}

fn verify(
    found: LoggedCertificate,
    trust: &JurisdictionTrust,
    checkpoint: &VerifiedCheckpoint,
) -> Result<VerifiedCertificate, CertificatesError> {
    let jurisdiction = trust.jurisdiction;
    let certificate = found
        .certificate
        .verify_past(&trust.roster, &trust.former)
        .map_err(|source| CertificatesError::Certificate {
            jurisdiction,
            source,
        })?;
    if certificate.body().jurisdiction != jurisdiction {
        return Err(CertificatesError::OtherLeaf);
    }

    match found.leaf.content {
        LeafContent::Certificate { certificate: id } if id == certificate.id() => {}
        _ => return Err(CertificatesError::OtherLeaf),
    }

    checkpoint.includes(&found.leaf, found.leaf_index, &found.proof)?;
    Ok(certificate)
}

/// Returns the newest key certificate that lists the current approvers and has a key period
/// covering `now`. It is never a certificate for lasting periods. If one is found, other
/// certificates that do not verify only log an alarm, so that an old certificate with unknown
/// approvers does not stop sealing.
///
/// # Errors
/// [`CertificatesError`].
pub fn live_certificate<'a>(
    cluster: &'a Cluster,
    trust: &'a TrustFile,
    jurisdiction: Jurisdiction,
    now: Timestamp,
) -> BoxFuture<'a, Result<LiveCertificate, CertificatesError>> {
    current_certificate(cluster, trust, jurisdiction, false, now)
}

/// Works like [`live_certificate`], for the lasting or for the ordinary certificates.
///
/// # Security
/// The vault's choice is not trusted. An IP address that was sealed under a lasting certificate
/// would never become unreadable.
pub(crate) fn current_certificate<'a>(
    cluster: &'a Cluster,
    trust: &'a TrustFile,
    jurisdiction: Jurisdiction,
    is_lasting: bool,
    now: Timestamp,
) -> BoxFuture<'a, Result<LiveCertificate, CertificatesError>> {
    Box::pin(async move {
        let trusted = trust.trusted(jurisdiction, CertificatesError::NotTrusted)?;
        let wanted = if is_lasting {
            CertificateQuery::Lasting
        } else {
            CertificateQuery::Newest
        };

        let (newest, _) = read_page(cluster, trusted, wanted, now).await?;
        let live = newest
            .believed
            .into_values()
            .filter(|certificate| {
                certificate.is_current() && certificate.body().is_lasting() == is_lasting
            })
            .rev()
            .find_map(|certificate| {
                let period = certificate.period_at(now)?;
                Some(LiveCertificate {
                    certificate,
                    period,
                })
            });

        match (live, newest.strange) {
            (Some(live), strange) => {
                if let Some(error) = strange {
                    let source = std::error::Error::source(&error).map(ToString::to_string);
                    tracing::error!(%jurisdiction, %error, source, "alarm: ignoring a certificate that does not verify");
                }
                Ok(live)
            }
            (None, Some(error)) => Err(error),
            (None, None) => Err(CertificatesError::NoPeriod(jurisdiction)),
        }
    })
}

/// Reads the newest certificates, unverified, and returns them as a single page.
async fn newest_certificates(
    cluster: &Cluster,
    shard: ShardId,
    call: calls::Call<ReadCertificates, Certificates>,
) -> Result<CertificateList, CallFailure> {
    let newest = cluster
        .ask_shard(shard, call, &ReadCertificates { shard })
        .await?;
    Ok(CertificateList {
        valid: newest.valid,
        checkpoint: newest.checkpoint,
        last: 0,
        more: false,
    })
}
