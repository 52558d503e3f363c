//! Determines the author of a signed statement or decision that an intake desk or an approver
//! forwards. The author is the person who signed it, never the forwarding service. The vault uses
//! this only to tell people apart. Each approver checks their identity and signature against its
//! own trust file.

use bailiwick_api::Refusal;
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::statement::CaseStatement;
use bailiwick_shard::{query, view};
use bailiwick_types::{Identity, Name, PeerRole, RejectionCode, ShardId};

use crate::Vault;
use crate::proposals::refuse_unless;

impl Vault {
    /// Returns the author of a decision: the caller, or the signer if an intake desk or an approver
    /// forwards it.
    pub(crate) async fn decision_author(
        &self,
        peer: &Identity,
        shard: ShardId,
        key: &IdentityKey,
    ) -> Result<Identity, Refusal> {
        if peer.role != PeerRole::Intake && peer.role.committee().is_none() {
            return Ok(peer.clone());
        }
        self.check_enrolled(peer, shard).await?;
        let of_panel = self.panel_member(shard, *key).await?;
        Ok(as_person(
            peer,
            of_panel.unwrap_or_else(|| name_of_key(key)),
        ))
    }

    /// Returns the author of a statement: the caller, or the signer if an intake desk forwards it.
    /// A desk cannot speak for another service, but can for a clerk who has her own enrolment.
    pub(crate) async fn statement_author(
        &self,
        peer: &Identity,
        shard: ShardId,
        statement: &CaseStatement,
    ) -> Result<Identity, Refusal> {
        if peer.role != PeerRole::Intake || statement.by == peer.id {
            return Ok(peer.clone());
        }
        self.check_enrolled(peer, shard).await?;
        let by = statement.by.clone();
        let is_service = self
            .query(shard, move |store| query::is_service(store, &by))
            .await?;
        refuse_unless(!is_service, RejectionCode::StatementPerson, || {
            format!("statement.by: {} is a service, not a person", statement.by)
        })?;
        Ok(as_person(peer, statement.by.clone()))
    }

    /// Returns the name of the rights panel's member who has this key, if any.
    pub(super) async fn panel_member(
        &self,
        shard: ShardId,
        key: IdentityKey,
    ) -> Result<Option<Name>, Refusal> {
        Ok(self
            .query(shard, |store| query::enrolments(store))
            .await?
            .into_iter()
            .find_map(|enrolment| match enrolment {
                view::Enrolled::Panel { name, key: own, .. } if own == key => Some(name),
                _ => None,
            }))
    }
}

pub(super) fn as_person(service: &Identity, id: Name) -> Identity {
    Identity {
        role: PeerRole::Reviewer,
        id,
        ..service.clone()
    }
}

/// Derives a name from the key of a person who is not enrolled, so that the person has the same
/// name through every desk and approver.
fn name_of_key(key: &IdentityKey) -> Name {
    format!("key-{}", hex::encode(&key.0[..16]))
        .parse()
        .expect("lower-case letters, digits and a dash")
}
