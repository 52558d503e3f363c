//! The desk's HTTP handlers that read the register of authorities, and that change the register or
//! the policy. A change needs two people. They sign on their own devices, and the desk forwards
//! their signatures.

use bailiwick_api::desk::{
    AuthorityDetail, AuthorityList, AuthorityRecord, ChangeDetail, ChangeList, ChangeTaken,
    OfChange, OfJurisdiction, ProposedChange, RegisterDetail, RegisterPart, RegisterRange,
    SignedObject,
};
use bailiwick_api::register::{ChangeByPasskey, HandInChange, RegisteredAuthority, WaitingChange};
use bailiwick_client::{calls, register};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::consent::{ChangeConsent, ChangeStep, PasskeyConsent};
use bailiwick_envelope::proposal::Change;
use bailiwick_envelope::schedule::Retention;
use bailiwick_policy::AuthorityEntry;
use bailiwick_service::http::{Call, Problem, canonical, check_signature, signed};
use bailiwick_types::{Digest, Identity, ShardId, Timestamp};

use super::Desk;
use super::access::PERSON;

fn authority(registered: RegisteredAuthority) -> Option<AuthorityDetail> {
    // Skip an entry in a newer format that this build cannot decode.
    let entry = AuthorityEntry::from_bytes(&registered.entry).ok()?;
    Some(AuthorityDetail {
        digest: entry.digest(),
        forum: entry.forum,
        kind: entry.kind.as_str().to_owned(),
        state: entry.status.as_str().to_owned(),
        competences: entry
            .competences
            .iter()
            .map(|competence| competence.as_str().to_owned())
            .collect(),
        // The cast is safe, because an entry has at most 256 officers.
        officers: entry.officers.len() as u32,
        name: entry.name,
        proposed_by: registered.proposed_by,
        confirmed_by: registered.confirmed_by,
        since: registered.since.into(),
    })
}

pub(super) async fn list_authorities(
    desk: Call<Desk>,
    part: RegisterPart,
) -> Result<AuthorityList, Problem> {
    desk.home_shard(part.jurisdiction).await?;
    let page = register::read_register_page(&desk.cluster, part.jurisdiction, part.after).await?;
    Ok(AuthorityList {
        authorities: page.authorities.into_iter().filter_map(authority).collect(),
        more: page.more,
    })
}

pub(super) fn change(waiting: WaitingChange) -> ChangeDetail {
    let (authority, policy) = match &waiting.change {
        Change::Authority(statement) => (Some(statement.name.clone()), None),
        Change::Policy(statement) => (None, Some(statement.version)),
    };
    ChangeDetail {
        id: waiting.id,
        authority,
        policy,
        proposed_by: waiting.proposed_by,
        proposed_at: waiting.proposed_at.into(),
        confirmed_by: waiting.confirmed_by,
        due: waiting.due_at.into(),
        to_sign: hex::encode(waiting.change.to_bytes()),
    }
}

pub(super) async fn list_changes(
    desk: Call<Desk>,
    asked: OfJurisdiction,
) -> Result<ChangeList, Problem> {
    desk.home_shard(asked.jurisdiction).await?;
    let page = register::read_register_page(&desk.cluster, asked.jurisdiction, None).await?;
    Ok(ChangeList {
        policy: page.policy.map(|(_, version)| version),
        changes: page.changes.into_iter().map(change).collect(),
    })
}

pub(super) async fn read_register(
    desk: Call<Desk>,
    asked: RegisterRange,
) -> Result<RegisterDetail, Problem> {
    let cluster = &desk.cluster;
    let jurisdiction = asked.jurisdiction;
    desk.home_shard(jurisdiction).await?;

    let read = match (&asked.from, asked.limit) {
        (Some(first), _) => register::read_register_from(cluster, jurisdiction, first),
        (None, Some(_)) => register::read_register_page(cluster, jurisdiction, None),
        (None, None) => register::read_register(cluster, jurisdiction),
    };
    let mut page = read.await?;

    // If more pages follow, this page's last authority begins the next one.
    let count = page
        .authorities
        .len()
        .saturating_sub(usize::from(page.more))
        .min(asked.limit.map_or(usize::MAX, |limit| limit as usize));

    let mut detail = RegisterDetail::default();
    let next = page.authorities.drain(count..).next();
    detail.next = next.and_then(authority).map(|authority| authority.name);

    let own = desk.register.get();
    for stored in page.authorities {
        let name = AuthorityEntry::from_bytes(&stored.entry).map(|entry| entry.name);
        let entry = hex::encode(&stored.entry);
        let mut record = AuthorityRecord::new(
            entry,
            stored.proposed_by,
            stored.confirmed_by,
            stored.since.into(),
        );
        record.call_back = stored.callback.map(|call| call.finding);

        if let Ok(name) = name {
            record.title = own.titles().get(&name).cloned();
            record.encryption = Some(own.encryption(&name).to_string());
        }

        detail.authorities.push(record);
    }

    detail.changes = page
        .changes
        .into_iter()
        .map(change)
        .filter(|change| change.authority.is_some())
        .collect();
    Ok(detail)
}

/// Refuses a policy without retention, or whose retention allows no valid key periods. Once the
/// current keys ran out, no record could be sealed under the latter.
fn check_retention(change: &Change) -> Result<(), Problem> {
    let Change::Policy(policy) = change else {
        return Ok(());
    };
    let Some(terms) = &policy.terms.retention else {
        let reason = "a new policy must state how long records are kept";
        return Err(Problem::input("change.retention", "malformed", reason));
    };
    Retention::of_terms(terms).map(drop).map_err(|error| {
        let reason = format!("{error}, so no keys can be made for its records");
        Problem::input("change.retention", "range", &reason)
    })
}

impl Desk {
    /// Forwards a person's signed consent to a change of the policy or register to the vaults,
    /// after checking its signature. `is_same` says whether the consent names the expected change
    /// and action, such as proposing or confirming.
    async fn hand_in(
        &self,
        shard: ShardId,
        change: Option<Change>,
        consent: ChangeConsent,
        is_same: bool,
    ) -> Result<ChangeTaken, Problem> {
        let is_here = consent.jurisdiction == shard.jurisdiction;
        check_signature(is_same && is_here, "signed.change", consent.verify())?;
        let message = HandInChange {
            shard,
            change,
            consent,
        };
        let taken = self.cluster.send(shard, calls::HAND_IN_CHANGE, &message);
        let due: Timestamp = taken.await?;
        Ok(ChangeTaken {
            change: consent.change,
            due: due.into(),
        })
    }

    /// Forwards a consent that a person has signed in the console, after checking that the passkey
    /// is their own. `change` is the proposed change, or `None` for a confirmation.
    async fn hand_in_by_passkey(
        &self,
        caller: &Identity,
        shard: ShardId,
        id: Digest,
        change: Option<Change>,
        signed: &str,
    ) -> Result<ChangeTaken, Problem> {
        let consent: PasskeyConsent = canonical("signed", signed)?;
        let origin = self
            .trust
            .jurisdiction(shard.jurisdiction)
            .filter(|trust| {
                trust
                    .panel
                    .iter()
                    .any(|member| member.person == caller.id && member.key == consent.key)
            })
            .map(|trust| trust.origin.clone())
            .ok_or_else(|| {
                let reason =
                    "the desk's trust file does not list this passkey for you on the rights panel";
                Problem::input("signed.key", "other_key", reason)
            })?;
        check_signature(
            consent.change == id,
            "signed.change",
            consent.verify_in(&origin),
        )?;

        let message = ChangeByPasskey::new(shard, change, consent);
        let due: Timestamp = self
            .cluster
            .send(shard, calls::CHANGE_BY_PASSKEY, &message)
            .await?;

        Ok(ChangeTaken {
            change: id,
            due: due.into(),
        })
    }
}

pub(super) async fn propose(
    desk: Call<Desk>,
    asked: OfJurisdiction,
    body: ProposedChange,
) -> Result<ChangeTaken, Problem> {
    let change: Change = canonical("change", &body.change)?;
    check_retention(&change)?;
    if desk.caller.role == PERSON {
        let shard = desk.home_shard(asked.jurisdiction).await?;
        return desk
            .hand_in_by_passkey(&desk.caller, shard, change.id(), Some(change), &body.signed)
            .await;
    }
    let consent: ChangeConsent = canonical("signed", &body.signed)?;
    let shard = desk.home_shard(asked.jurisdiction).await?;
    let is_same = consent.step == ChangeStep::Propose && consent.change == change.id();
    desk.hand_in(shard, Some(change), consent, is_same).await
}

pub(super) async fn confirm(
    desk: Call<Desk>,
    asked: OfChange,
    body: SignedObject,
) -> Result<ChangeTaken, Problem> {
    if desk.caller.role == PERSON {
        let shard = desk.home_shard(asked.jurisdiction).await?;
        return desk
            .hand_in_by_passkey(&desk.caller, shard, asked.change, None, &body.signed)
            .await;
    }
    let consent: ChangeConsent = signed(&body)?;
    let shard = desk.home_shard(asked.jurisdiction).await?;
    let is_same = consent.step == ChangeStep::Confirm && consent.change == asked.change;
    desk.hand_in(shard, None, consent, is_same).await
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::proposal::{KeptDays, PolicyStatement, PolicyTerms, RetentionTerms};
    use bailiwick_types::Digest;

    use super::*;

    #[test]
    fn a_policy_that_leaves_no_keys_is_refused() {
        for (max, is_refused) in [(Some(3653), false), (Some(3654), true), (None, true)] {
            let retention = max.map(|max| RetentionTerms {
                ip: KeptDays { min: 1, max },
                phone: KeptDays { min: 1, max },
                keeps_numbers_in_use: false,
            });
            let change = Change::Policy(PolicyStatement {
                digest: Digest([1; 32]),
                version: 2,
                terms: PolicyTerms {
                    preservation: None,
                    retention,
                },
            });
            assert_eq!(
                check_retention(&change).is_err(),
                is_refused,
                "{max:?} days"
            );
        }
    }
}
