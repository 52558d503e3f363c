//! Simulates both committees inside the benchmark's process, to certify keys and acknowledge
//! sessions in any number of jurisdictions. Real approver processes would dominate the measurement.

use anyhow::Context;
use bailiwick_api::blocks::AppendBlocks;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::session::{AcknowledgeSession, OfferKeys, OpenSession, SignCertificate};
use bailiwick_casework::profile::Profile;
use bailiwick_client::operator::Operator;
use bailiwick_client::{Cluster, now};
use bailiwick_commands::connect;
use bailiwick_commands::key::certify::plan;
use bailiwick_commands::setup::command_key;
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::layout::{EDGE, JURISDICTIONS, Layout, REVIEWERS, approver, name};
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_release_checks::{DraftKeys, JurisdictionTrust, MemberKeys, TrustFile};
use bailiwick_tests::sealing::untagged;
use bailiwick_threshold::{Sealer, SessionParameters, open_session};
use bailiwick_transport::Procedure;
use bailiwick_types::limits::{SESSION_BLOCKS, SESSION_LIFETIME};
use bailiwick_types::{Jurisdiction, ShardId, Timestamp};

use crate::records::to_seal;

/// The number of seconds in a day.
const DAY: u64 = 86_400;

/// The keys and connections of the edge, and of all approvers that must answer before it can seal.
pub struct Committee {
    profile: Profile,
    trust: String,
    members: Vec<(Cluster, MemberKeys)>,
    edge: Cluster,
    edge_key: SigningKey,
}

/// A jurisdiction with a key certificate, so that records can be sealed for it.
pub struct Certified {
    shard: ShardId,
    trust: JurisdictionTrust,
    certificate: VerifiedCertificate,
}

/// One session, whose blocks are appended one after the other.
pub struct Lane {
    shard: ShardId,
    sealer: Sealer,
    edge: Cluster,
}

impl Committee {
    /// Loads the TLS certificates and keys of the approvers and the edge from a cluster's folder.
    ///
    /// # Errors
    /// Fails if a file in the folder cannot be read.
    pub fn new(layout: &Layout, profile: &Profile) -> anyhow::Result<Self> {
        let reach = |id: &str| {
            let mut profile = profile.clone();
            profile.tls.certificate = layout.root().join("tls").join(format!("{id}.pem"));
            profile.tls.key = profile.tls.certificate.with_extension("key");
            anyhow::Ok(connect::cluster(&profile)?)
        };
        let member = |role, slot| {
            let id = approver(role, slot);
            let identity = read_signing_key(&layout.key(id.as_str()))?;
            anyhow::Ok((reach(id.as_str())?, MemberKeys::new(id, identity)))
        };
        let members = REVIEWERS.iter().map(|(role, slot, _)| member(*role, *slot));

        Ok(Self {
            profile: profile.clone(),
            trust: std::fs::read_to_string(layout.root().join("trust.toml"))?,
            members: members.collect::<anyhow::Result<_>>()?,
            edge: reach(EDGE)?,
            edge_key: read_signing_key(&layout.key(EDGE))?,
        })
    }

    /// Returns the trust file entry for `jurisdiction`, which is a copy of the first jurisdiction's
    /// entry.
    fn jurisdiction_trust(&self, jurisdiction: Jurisdiction) -> anyhow::Result<JurisdictionTrust> {
        let first = JURISDICTIONS[0].0;
        let file: toml::Table = toml::from_str(&self.trust)?;
        let mut entry = file
            .get("jurisdictions")
            .and_then(toml::Value::as_array)
            .context("jurisdictions")?
            .iter()
            .find(|entry| entry["jurisdiction"].as_str() == Some(first))
            .context("the first one")?
            .clone();
        let table = entry.as_table_mut().context("a table")?;
        table.insert("jurisdiction".to_owned(), jurisdiction.to_string().into());

        let jurisdictions = toml::Value::Array(vec![entry]);
        let file = toml::Table::from_iter([("jurisdictions".to_owned(), jurisdictions)]);
        let trust = TrustFile::parse(&toml::to_string(&file)?)?;
        Ok(trust
            .jurisdiction(jurisdiction)
            .context("it is there")?
            .clone())
    }

    /// Enrols the edge, and certifies keys for today and tomorrow.
    ///
    /// # Errors
    /// Returns the error of the first step that is refused.
    pub async fn certify(
        &mut self,
        operator: &Operator,
        jurisdiction: Jurisdiction,
    ) -> anyhow::Result<Certified> {
        let shard = ShardId::home(jurisdiction);
        let trust = self.jurisdiction_trust(jurisdiction)?;
        let key = IdentityKey::of(&self.edge_key);
        let edge = Enrolment::Edge {
            name: name(EDGE),
            key,
        };
        operator
            .enrol(jurisdiction, edge)
            .await
            .context("enrol the edge")?;

        let mut first_entry = self.profile.trust_of(JURISDICTIONS[0].0.parse()?)?;
        first_entry.jurisdiction = jurisdiction;
        let today = Timestamp::from_seconds(now().seconds() / DAY * DAY);
        let call = plan(
            &first_entry,
            today,
            2,
            bailiwick_envelope::schedule::DAY * 30,
            command_key()?,
        )?;
        let periods = call.periods.len();
        let draft = operator.call_for_keys(call).await?;

        let mut drawn = Vec::new();
        for (reach, keys) in &self.members {
            let fresh = DraftKeys::generate(&mut rand::rng(), periods);
            let offer = keys.offer(draft, &trust, &fresh)?;
            let message = OfferKeys { shard, offer };
            let _: Accepted = reach
                .call(Some(shard), Procedure::OfferKeys, &message)
                .await?;
            drawn.push(fresh);
        }

        let read = operator.certificates(jurisdiction).await?;
        let body = read
            .drafts
            .into_iter()
            .find_map(|draft| draft.body)
            .context("all have offered")?;
        for ((reach, keys), fresh) in self.members.iter().zip(&drawn) {
            let message = SignCertificate {
                shard,
                certificate: body.id(),
                signature: keys.sign_certificate(&body, &trust, fresh)?,
            };
            let _: Accepted = reach
                .call(Some(shard), Procedure::SignCertificate, &message)
                .await?;
        }

        let certificate = operator
            .certificates(jurisdiction)
            .await?
            .valid
            .into_iter()
            .next()
            .context("all have signed")?
            .certificate
            .verify(trust.roster())?;

        for ((_, keys), fresh) in self.members.iter_mut().zip(drawn) {
            keys.adopt(&certificate, &trust, fresh)?;
        }

        Ok(Certified {
            shard,
            trust,
            certificate,
        })
    }

    /// Starts a session, and acknowledges it as every approver.
    ///
    /// # Errors
    /// Returns the error of the first step that is refused.
    pub async fn open(&self, certified: &Certified) -> anyhow::Result<Lane> {
        let shard = certified.shard;
        let certificate = &certified.certificate;
        let parameters = SessionParameters {
            certificate,
            period: certificate.period_at(now()).context("a period of today")?,
            high_water: None,
            shard,
            edge: name(EDGE),
            edge_key: &self.edge_key,
            now: now(),
            lifetime: SESSION_LIFETIME,
            max_block: SESSION_BLOCKS,
        };

        let (header, sealer) = open_session(&mut rand::rng(), parameters)?;
        let message = OpenSession {
            shard,
            header: header.clone(),
        };
        let _: Accepted = self
            .edge
            .call(Some(shard), Procedure::OpenSession, &message)
            .await?;

        let body = certificate.body();
        let thresholds = (body.workflow.threshold, body.legal_review.threshold);
        let edge = IdentityKey::of(&self.edge_key);
        let header = header.verify(&edge, thresholds.0, thresholds.1)?;
        for (reach, keys) in &self.members {
            let message = AcknowledgeSession {
                shard,
                acknowledgement: keys.acknowledge(&header, certificate, &certified.trust)?,
            };
            let _: Accepted = reach
                .call(Some(shard), Procedure::AcknowledgeSession, &message)
                .await?;
        }

        Ok(Lane {
            shard,
            sealer,
            edge: self.edge.clone(),
        })
    }
}

impl Lane {
    /// Seals `blocks` blocks with this many records each.
    ///
    /// # Errors
    /// Fails if the session has ended.
    pub fn seal(&mut self, blocks: usize, records: usize) -> anyhow::Result<Vec<AppendBlocks>> {
        let seal = |_| {
            let block = self.sealer.seal(&to_seal(records, now()), 1, now())?;
            Ok(untagged(self.shard, &block))
        };
        (0..blocks).map(seal).collect()
    }

    /// Returns the client with which the edge appends blocks.
    pub fn edge(&self) -> Cluster {
        self.edge.clone()
    }
}
