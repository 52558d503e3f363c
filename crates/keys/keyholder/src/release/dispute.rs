//! The approver's step in settling a dispute (`bailiwick dispute reveal`): it seals the disputed
//! session key to an auditor. The checks are in `bailiwick_release_checks::release::dispute`.

use anyhow::Context;
use bailiwick_api::evidence::{PAGE_RECORDS, ReadEvidence};
use bailiwick_calls::{Cluster, calls, partitions};
use bailiwick_daemon::access::{ACCESS_LOG, Access, AccessLog};
use bailiwick_daemon::data_lock::DataLock;
use bailiwick_daemon::files;
use bailiwick_envelope::EncapsulationKey;
use bailiwick_envelope::evidence::Evidence;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_release_checks::MemberKeys;
use bailiwick_release_checks::release::dispute::{Dispute, DisputedSession, Revelation};
use bailiwick_types::ShardId;
use futures::future::BoxFuture;

use crate::config::ApproverConfig;
use crate::keys::keystore::Keystore;
use crate::own_trust;

/// Reads the header of the disputed record's session from the vaults.
///
/// # Errors
/// Fails if the vaults do not answer, or no longer have the request's selection.
pub fn read_disputed_header<'a>(
    cluster: &'a Cluster,
    dispute: &'a Dispute,
) -> BoxFuture<'a, anyhow::Result<SessionHeader>> {
    Box::pin(async move {
        let label = &dispute.label;
        let layout = partitions::layout(cluster, label.jurisdiction).await?;
        for partition in layout.of_kinds(&label.subject, &[label.category]) {
            let shard = ShardId {
                jurisdiction: label.jurisdiction,
                partition,
            };
            let mut read = ReadEvidence {
                shard,
                request: dispute.selection.request,
                from: 0,
                limit: PAGE_RECORDS,
            };

            while read.from <= dispute.index {
                let page: Evidence = cluster.send(shard, calls::READ_FROZEN, &read).await?;
                if let Some(header) = page
                    .sessions
                    .into_iter()
                    .find(|header| header.id() == label.sid)
                {
                    return Ok(header);
                }

                if page.records.is_empty() {
                    break;
                }

                read.from = read.from.saturating_add(page.records.len() as u32);
            }
        }

        anyhow::bail!("the request's selection has no record of the disputed session")
    })
}

/// Checks a dispute against this approver's trust file and its copy of the log, and seals the
/// disputed key to `auditor`. The approver must be stopped.
///
/// # Errors
/// Returns the reason why this approver reveals nothing.
pub fn reveal_disputed_key(
    config: &ApproverConfig,
    dispute: &Dispute,
    header: SessionHeader,
    auditor: &EncapsulationKey,
) -> anyhow::Result<Revelation> {
    let jurisdiction = dispute.label.jurisdiction;
    let kid = dispute.period();
    let trust_file = own_trust::read_trust_file(config)?;
    let trust = trust_file
        .jurisdiction(jurisdiction)
        .with_context(|| format!("the trust file has no jurisdiction {jurisdiction}"))?;

    let _lock =
        DataLock::take(&config.data).context("cannot lock the data folder: stop the approver")?;
    let keystore = Keystore::open(&config.data, config.wrapping.as_ref())
        .context("cannot open the key store")?;
    let identity = files::read_signing_key(&config.identity_key)?;
    let mut keys = MemberKeys::new(config.name.clone(), identity);
    keystore.load(jurisdiction, &mut keys)?;

    let sid = header.id();
    let session = DisputedSession {
        certificate: keystore
            .certificate_for_period(jurisdiction, kid)?
            .with_context(|| format!("this member has no certificate for period {kid}"))?,
        supplied: keystore
            .supplied_parts([(header.body.shard, kid, sid)])?
            .remove(&sid),
        header,
    };

    let follower = keystore.load_follower(jurisdiction, trust.origin())?;
    let trust_and_log = (trust, &follower);
    let revelation = keys.reveal(
        &mut bailiwick_random::rng(),
        dispute,
        session,
        trust_and_log,
        auditor,
    )?;

    let request = dispute.selection.request;
    let object = format!("{jurisdiction}/{request} to {}", auditor.recipient_hash());
    AccessLog::new(config.data.join(ACCESS_LOG))
        .record(Access::by_login("reveal-key", &object))
        .context("cannot write the access log")?;
    Ok(revelation)
}
