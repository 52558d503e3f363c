//! Determines the author of a signed statement or decision that an intake desk or an approver
//! forwards. The author is the person who signed it, never the forwarding service. The vault uses
//! this only to tell people apart. Each approver checks their identity and signature against its
//! own trust file.

use bailiwick_api::Refusal;
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::statement::CaseStatement;
use bailiwick_shard::query;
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
        if !is_forwarded(peer, &statement.by) {
            return Ok(peer.clone());
        }
        self.check_enrolled(peer, shard).await?;
        let by = statement.by.clone();
        let is_service = self
            .query(shard, move |store| query::is_service(store, &by))
            .await?;
        forwarded_author(peer, &statement.by, is_service)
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
                Enrolment::Panel { name, key: own, .. } if own == key => Some(name),
                _ => None,
            }))
    }
}

/// Returns whether a desk submits a statement in the name of somebody else.
fn is_forwarded(peer: &Identity, by: &Name) -> bool {
    peer.role == PeerRole::Intake && *by != peer.id
}

/// Returns the person `by` for whom a desk forwards a statement, unless that name is a service's.
fn forwarded_author(desk: &Identity, by: &Name, is_service: bool) -> Result<Identity, Refusal> {
    refuse_unless(!is_service, RejectionCode::StatementPerson, || {
        format!("statement.by: {by} is a service, not a person")
    })?;
    Ok(as_person(desk, by.clone()))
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_desk_forwards_a_statement_and_only_a_persons() {
        let name = |text: &str| text.parse::<Name>().expect("a name");
        let peer = |role| Identity {
            trust_domain: "bailiwick.example".parse().expect("a domain"),
            role,
            region: None,
            id: name("intake-1"),
        };
        let desk = peer(PeerRole::Intake);

        let clerk = name("chloe");
        assert!(is_forwarded(&desk, &clerk));
        assert!(!is_forwarded(&desk, &desk.id));
        assert!(!is_forwarded(&peer(PeerRole::Reviewer), &clerk));

        let author = forwarded_author(&desk, &clerk, false).expect("a person");
        assert_eq!((author.role, author.id), (PeerRole::Reviewer, clerk));
        let refusal = forwarded_author(&desk, &name("intake-2"), true).expect_err("a service");
        assert!(
            refusal.to_string().contains("intake-2 is a service"),
            "{refusal}"
        );
    }
}
