//! Finds the drafts of key certificates that a change of a committee has overtaken.
//!
//! Such a draft names an approver that has been replaced since, so it can never be completed. The
//! group keeps it for a week. Each approver that was asked to sign it would report a refusal.

use std::collections::BTreeSet;

use bailiwick_envelope::IdentityKey;
use bailiwick_shard::query;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, Role, Timestamp};

/// The approvers of a draft or a certificate, with the time at which the log got it.
struct Membership {
    at: Timestamp,
    approvers: Vec<IdentityKey>,
}

/// Returns the ids of the overtaken drafts.
pub(crate) fn overtaken_drafts(store: &dyn ReadStore) -> Result<BTreeSet<Digest>, StoreError> {
    let drafts = query::drafts(store)?;
    let Some(oldest) = drafts.iter().map(|draft| draft.called_at).min() else {
        return Ok(BTreeSet::new());
    };

    let certificates = certificates_since(store, oldest)?;
    let mut overtaken = BTreeSet::new();
    for draft in drafts {
        let planned = Membership {
            at: draft.called_at,
            approvers: Role::ALL
                .into_iter()
                .flat_map(|role| &draft.plan.committee(role).members)
                .map(|member| member.identity)
                .collect(),
        };
        if is_overtaken(&planned, &certificates) {
            overtaken.insert(draft.draft);
        }
    }

    Ok(overtaken)
}

/// Returns the certificates back to the one that was the newest at `time`, the newest first.
fn certificates_since(
    store: &dyn ReadStore,
    time: Timestamp,
) -> Result<Vec<Membership>, StoreError> {
    let mut certificates = Vec::new();
    for before in (0..query::newest_certificate_number(store)?).rev() {
        let (page, _) = query::certificate_page(store, before)?;
        let Some((_, logged)) = page.first() else {
            break;
        };

        let members = logged.certificate.body.members();
        certificates.push(Membership {
            at: logged.leaf.logged_at,
            approvers: members.map(|(_, member)| member.identity).collect(),
        });
        if logged.leaf.logged_at <= time {
            break;
        }
    }

    Ok(certificates)
}

/// Returns whether a later certificate has dropped one of the draft's approvers. An approver that
/// no certificate has had is a successor, whose draft must go on.
fn is_overtaken(draft: &Membership, certificates: &[Membership]) -> bool {
    let [newest, earlier @ ..] = certificates else {
        return false;
    };
    let has_left = |approver: &IdentityKey| {
        !newest.approvers.contains(approver)
            && earlier.iter().any(|old| old.approvers.contains(approver))
    };
    draft.at < newest.at && draft.approvers.iter().any(has_left)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_draft_with_an_approver_that_has_left_since_is_overtaken() {
        let membership = |at, approvers: [u8; 2]| Membership {
            at: Timestamp(at),
            approvers: approvers.map(|key| IdentityKey([key; 32])).into(),
        };
        let certificates = [membership(30, [1, 3]), membership(10, [1, 2])];

        for (at, approvers, expected) in [
            (20, [1, 2], true),
            (20, [1, 3], false),
            // A successor's draft was waiting while another draft was completed.
            (20, [1, 4], false),
            // An operator with an old bundle must be told why the approvers refuse.
            (40, [1, 2], false),
        ] {
            let draft = membership(at, approvers);
            assert_eq!(
                is_overtaken(&draft, &certificates),
                expected,
                "{at} {approvers:?}"
            );
        }
    }
}
