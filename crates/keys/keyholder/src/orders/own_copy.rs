//! Decrypts an approver's copy of an order from the command line, on the approver's machine. It
//! works whether or not the approver is running, and writes only to the access log.

#[cfg(feature = "full")]
use std::collections::BTreeMap;
#[cfg(feature = "full")]
use std::sync::Mutex;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::Refusal;
use bailiwick_api::order::ReadOrder;
use bailiwick_calls::{CallFailure, Cluster, ClusterOptions, SendError, calls};
#[cfg(feature = "full")]
use bailiwick_daemon::access::{ACCESS_LOG, Access, AccessLog};
#[cfg(feature = "full")]
use bailiwick_daemon::files;
#[cfg(feature = "full")]
use bailiwick_daemon::hardening::hide_memory;
#[cfg(feature = "full")]
use bailiwick_daemon::review::account_records::AccountRecords;
use bailiwick_envelope::case::OrderForMember;
#[cfg(feature = "full")]
use bailiwick_envelope::request::DisclosureRequest;
#[cfg(feature = "full")]
use bailiwick_release_checks::{
    JurisdictionTrust, MemberKeys, OpenedOrder, SubjectRefusal, SubjectsConfirmed, TrustFile,
};
use bailiwick_types::{Jurisdiction, RequestId, ShardId};
#[cfg(feature = "full")]
use futures::future::BoxFuture;

#[cfg(feature = "full")]
use super::order_read::CheckedOrder;
#[cfg(feature = "full")]
use super::reading::{OrderEvaluator, order_file};
use crate::config::ApproverConfig;
#[cfg(feature = "full")]
use crate::keys::keystore::Keystore;
#[cfg(feature = "full")]
use crate::{own_trust, policy_copies, pseudonym_keys};

/// The overall timeout of one call to the vaults.
pub(crate) const DEADLINE: Duration = Duration::from_secs(10);

/// Creates a client for the vaults, with the approver's TLS identity.
///
/// # Errors
/// Fails if that identity cannot be loaded.
pub fn vault_client(config: &ApproverConfig) -> anyhow::Result<Cluster> {
    let tls = bailiwick_daemon::revocations::load(&config.tls, &config.trust_domain, &config.data)
        .context("cannot load the TLS identity")?;
    Ok(Cluster::new(ClusterOptions {
        seeds: config.seeds.clone(),
        tls,
        deadline: DEADLINE,
    }))
}

/// Decrypts the approver's copy of a request's order, and evaluates the approver's policies on it.
/// If `jurisdiction` is `None`, searches every jurisdiction that the approver serves. The
/// approver's access log records the login name of the reader. The caller fills in
/// [`CheckedOrder::may_be_lost`].
///
/// # Errors
/// Fails if one of the approver's files cannot be read, if no vault has the order, or if the
/// request asks for different subjects than the order names.
#[cfg(feature = "full")]
pub fn read_own_copy<'a>(
    config: &'a ApproverConfig,
    cluster: &'a Cluster,
    request: RequestId,
    jurisdiction: Option<Jurisdiction>,
) -> BoxFuture<'a, anyhow::Result<(CheckedOrder, DisclosureRequest)>> {
    Box::pin(async move {
        hide_memory().context("cannot keep secrets out of core dumps")?;
        let files = MemberFiles::open(config)?;
        let jurisdictions = config
            .jurisdictions
            .iter()
            .copied()
            .filter(|served| jurisdiction.is_none_or(|wanted| wanted == *served));

        for jurisdiction in jurisdictions {
            if let Some(order_copy) = own_copy(cluster, jurisdiction, request).await? {
                let read = files.read(cluster, jurisdiction, &order_copy).await?;
                AccessLog::new(config.data.join(ACCESS_LOG))
                    .record(Access::by_login(
                        "read-order",
                        &format!("{jurisdiction}/{request}"),
                    ))
                    .context("cannot write the access log")?;
                return Ok((read, order_copy.request));
            }
        }

        anyhow::bail!(
            "no vault has a copy of request {request}'s order for {}",
            config.name
        )
    })
}

/// Fetches this approver's encrypted copy of a request's order from a jurisdiction's vaults.
/// Returns `None` if they have none.
///
/// # Errors
/// Fails if the vaults refuse or do not answer, or return a different request.
pub(crate) async fn own_copy(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    request: RequestId,
) -> anyhow::Result<Option<OrderForMember>> {
    let shard = ShardId::home(jurisdiction);
    let read = ReadOrder { shard, request };
    let reply = cluster.send(shard, calls::READ_ORDER, &read);
    let order_copy: OrderForMember = match reply.await {
        Err(
            SendError::NotFound(_)
            | SendError::Failed(CallFailure::Refused(Refusal::NoSuchShard(_))),
        ) => {
            return Ok(None);
        }
        reply => reply
            .with_context(|| format!("cannot ask the vaults of {jurisdiction} for the order"))?,
    };

    ensure!(
        order_copy.request.id() == request,
        "a vault of {jurisdiction} showed another request: raise an alarm"
    );
    Ok(Some(order_copy))
}

/// The approver's configuration, trust file and key store, opened by a process other than the
/// approver.
#[cfg(feature = "full")]
struct MemberFiles<'a> {
    config: &'a ApproverConfig,
    trust: TrustFile,
    keystore: Keystore,
}

#[cfg(feature = "full")]
impl<'a> MemberFiles<'a> {
    fn open(config: &'a ApproverConfig) -> anyhow::Result<Self> {
        let data = &config.data;
        ensure!(
            data.is_dir(),
            "{} is not an approver's data folder",
            data.display()
        );

        // Do not set up wrapping in a folder whose keys were never wrapped, because that would
        // change the folder.
        let wrapping = config
            .wrapping
            .as_ref()
            .filter(|_| data.join("wrapping").exists());

        Ok(Self {
            config,
            trust: own_trust::read_trust_file(config)?,
            keystore: Keystore::open(data, wrapping).context("cannot open the key store")?,
        })
    }

    async fn read(
        &self,
        cluster: &Cluster,
        jurisdiction: Jurisdiction,
        order_copy: &OrderForMember,
    ) -> anyhow::Result<CheckedOrder> {
        let trust = self
            .trust
            .jurisdiction(jurisdiction)
            .with_context(|| format!("the trust file has no jurisdiction {jurisdiction}"))?;
        let (opened, subjects) = self.open_copy(trust, order_copy)?;

        let reader = OrderEvaluator {
            config: self.config,
            trust,
            policies: &policy_copies(self.config, trust)?,
            follower: &self.keystore.load_follower(jurisdiction, trust.origin())?,
            earlier: &Mutex::default(),
            cluster,
        };

        let document = opened.document();
        let mut read = reader
            .read(
                opened.seat(),
                document,
                subjects.as_ref(),
                &order_copy.request,
            )
            .await?;

        for number in (0..=u8::MAX).take(document.attachments.len()) {
            let place = usize::from(number);
            if read
                .contents
                .iter()
                .all(|(kept_place, _)| *kept_place != place)
                && let Some(contents) =
                    order_file(cluster, &order_copy.request, document, number).await?
            {
                read.contents.push((place, contents));
            }
        }

        let own_keys = pseudonym_keys(self.config)?;
        let keys: BTreeMap<_, _> = own_keys.iter().map(|(place, key)| (*place, key)).collect();
        let request = &order_copy.request;
        read.records = AccountRecords::look_up(
            cluster,
            &keys,
            request,
            &document.accounts,
            &request.reference,
        )
        .await;

        Ok(read)
    }

    /// Decrypts the order, and checks that it names the request's subjects. The second value is
    /// `None` if the order names phone numbers or IP addresses, because only the running approver
    /// can resolve those.
    fn open_copy<'order>(
        &self,
        trust: &JurisdictionTrust,
        order_copy: &'order OrderForMember,
    ) -> anyhow::Result<(OpenedOrder<'order>, Option<SubjectsConfirmed>)> {
        let config = self.config;
        let jurisdiction = trust.jurisdiction();
        let identity = files::read_signing_key(&config.identity_key)?;
        let mut keys = MemberKeys::new(config.name.clone(), identity);
        self.keystore
            .load_documents(jurisdiction, &mut keys)
            .context("cannot load the keys that orders are sealed to")?;

        let pseudonyms = config
            .pseudonym_keys
            .get(&jurisdiction)
            .with_context(|| format!("`pseudonym_keys` has no entry for {jurisdiction}"))?;
        let pseudonyms = files::read_pseudonym_key(pseudonyms)?;
        let request = &order_copy.request;
        let sealed = &order_copy.sealed;
        let mismatch = "the order and the request do not belong together";

        let opened = OpenedOrder::open(&keys, trust, &pseudonyms, request, sealed);
        let subjects = SubjectsConfirmed::verify(&keys, trust, &pseudonyms, request, sealed);
        let subjects = match subjects {
            Err(SubjectRefusal::NotFound) => None,
            subjects => Some(subjects.context(mismatch)?),
        };
        Ok((opened.context(mismatch)?, subjects))
    }
}
