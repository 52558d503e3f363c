//! Finds the jurisdictions in which no authority of the operator's own register could send an
//! order, or prove one.
//!
//! The approvers report for themselves whether they know any authority, so only the second finding
//! changes the verdict.

use bailiwick_ceremony::Bundle;
use bailiwick_client::Cluster;
use bailiwick_client::register::read_register_page;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::ticket::DRILL;
use bailiwick_policy::vocabulary::AuthorityStatus;
use bailiwick_policy::{AuthorityEntry, Law, Policy, Register};
use bailiwick_types::{Name, Timestamp};
use tokio::time::timeout;

use super::{Document, MAX_ELECTION_TIME};

/// Why no order can come from the authorities of a register.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RegisterFault {
    /// None of them may ask.
    NoAuthority,
    /// None of those that may ask has evidence that the policy accepts.
    NoProof,
}

/// Adds a line for each working jurisdiction that needs a register, but has no usable authority.
pub(super) async fn note_missing(document: &mut Document, cluster: &Cluster, bundle: &Bundle) {
    let Some(system) = &mut document.system else {
        return;
    };

    for row in &mut system.jurisdictions {
        let jurisdiction = row.health.jurisdiction;
        if !document.stopped.contains(&jurisdiction)
            && let Some(policy) = bundle.rosters().policy_with_register(jurisdiction)
            && let Some(fault) = read_fault(cluster, bundle, &policy).await
        {
            system.lacks_register = true;
            row.health.answers_orders &= fault != RegisterFault::NoProof;
            system.warnings.push(match fault {
                RegisterFault::NoAuthority => format!(
                    "{jurisdiction}: no authority that the policy accepts is in effect: see \
                     `bailiwick authority list {jurisdiction}`"
                ),
                RegisterFault::NoProof => format!(
                    "{jurisdiction}: no authority can prove an order: set `accepts_call_backs` in \
                     the policy, or register an officer's key"
                ),
            });
        }
    }

    document.answers_orders = document.ability_to_answer().to_bool();
}

/// Compares the bundle's register with the logged one. Returns `None` if it is usable, or if either
/// is unknown. A register of several pages is plainly in use, and too large to read for every
/// status.
async fn read_fault(cluster: &Cluster, bundle: &Bundle, policy: &Policy) -> Option<RegisterFault> {
    let text = bundle.register.as_deref()?;
    let reading = read_register_page(cluster, policy.jurisdiction(), None);
    let page = timeout(MAX_ELECTION_TIME, reading).await.ok()?.ok()?;
    if page.more {
        return None;
    }
    let logged: Vec<AuthorityEntry> = page
        .authorities
        .iter()
        .map(|registered| AuthorityEntry::from_bytes(&registered.entry).ok())
        .collect::<Option<_>>()?;
    let register = Register::parse(text).ok()?;
    find_fault(&register, &logged, policy, bailiwick_client::now())
}

fn find_fault(
    register: &Register,
    logged: &[AuthorityEntry],
    policy: &Policy,
    now: Timestamp,
) -> Option<RegisterFault> {
    let find = |name: &Name| logged.iter().find(|entry| entry.name == *name);
    let asks = |entry: &&AuthorityEntry| may_ask(entry, find(&entry.name), policy);
    if !register.authorities().any(|entry| asks(&entry)) {
        return Some(RegisterFault::NoAuthority);
    }

    // The log can have an entry that this bundle does not have yet.
    let mut asking = register.authorities().chain(logged).filter(asks);
    (!asking.any(|entry| can_prove(entry, policy, now))).then_some(RegisterFault::NoProof)
}

/// Returns whether the authority has a way to show that an order is genuine (rule R02).
fn can_prove(entry: &AuthorityEntry, policy: &Policy, now: Timestamp) -> bool {
    let has_officer = entry
        .officers
        .iter()
        .any(|officer| officer.status == AuthorityStatus::Active && officer.covers(now));
    let mut instruments = policy
        .law()
        .into_iter()
        .flat_map(|law| law.instruments.values());

    // Only a policy that defines the authority's instruments decides on seals.
    let accepts_seals = !policy.sets_terms_for(entry.forum, None)
        || instruments.any(|instrument| instrument.accepts_seals);
    has_officer
        || (accepts_seals && !entry.seals.is_empty())
        || policy.law().is_some_and(Law::accepts_call_backs)
}

/// Returns whether an approver that has this entry would accept a real order of the authority.
fn may_ask(entry: &AuthorityEntry, logged: Option<&AuthorityEntry>, policy: &Policy) -> bool {
    let reach = policy.reach();
    let is_admitted = logged.is_some() && reach.admits(&entry.name, entry.forum, entry.kind);
    entry.status == AuthorityStatus::Active
        && entry.name.as_str() != DRILL
        && logged.is_none_or(|logged| logged.digest() == entry.digest())
        && (is_admitted || reach.authorities.contains(&entry.name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_authority_counts_only_if_the_policy_and_the_log_allow_it() -> anyhow::Result<()> {
        let text = include_str!("../../../../../config/policies/FR.toml");
        let closed = Policy::parse(text)?;
        let open = Policy::parse(&text.replace("# registered = ", "registered = "))?;
        let register = Register::parse(include_str!("../../../../../config/register.toml"))?;
        let listed = register
            .authority(&"tribunal-paris".parse()?)
            .expect("an entry");
        let mut suspended = listed.clone();

        let mut other = listed.clone();
        suspended.status = AuthorityStatus::Suspended;
        other.name = "cour-lyon".parse()?;
        assert!(may_ask(listed, None, &closed));
        assert!(!may_ask(listed, Some(&suspended), &closed));
        assert!(!may_ask(&suspended, None, &closed));
        assert!(!may_ask(&other, Some(&other), &closed));
        assert!(!may_ask(&other, None, &open));
        assert!(may_ask(&other, Some(&other), &open));

        other.name = DRILL.parse()?;
        assert!(!may_ask(&other, Some(&other), &open));
        Ok(())
    }

    #[test]
    fn an_authority_needs_evidence_that_the_policy_accepts() -> anyhow::Result<()> {
        const CALL_BACKS: &str = "accepts_call_backs = true";
        const SEALS: &str = "accepts_seals = true";
        let sample = include_str!("../../../../../config/policies/FR.toml");
        let register = Register::parse(include_str!("../../../../../config/register.toml"))?;
        let signing = register.authorities().next().expect("an entry").clone();
        let now = signing.officers[0].valid_from;

        let mut on_paper = signing.clone();
        on_paper.officers.clear();
        let mut sealing = on_paper.clone();
        sealing.seals.insert(bailiwick_types::Digest([1; 32]));
        let mut expired = signing.clone();
        (
            expired.officers[0].valid_from,
            expired.officers[0].valid_until,
        ) = (Timestamp(0), now);
        let mut suspended = signing.clone();
        suspended.status = AuthorityStatus::Suspended;

        let no_proof = Some(RegisterFault::NoProof);
        for (entry, settings, expected) in [
            (&signing, "", None),
            (&on_paper, CALL_BACKS, None),
            (&sealing, SEALS, None),
            (&on_paper, "", no_proof),
            (&on_paper, SEALS, no_proof),
            (&sealing, "", no_proof),
            (&expired, "", no_proof),
            (&suspended, CALL_BACKS, Some(RegisterFault::NoAuthority)),
        ] {
            let policy = Policy::parse(&sample.replace(CALL_BACKS, settings))?;
            let register = Register::new(vec![entry.clone()])?;
            let fault = find_fault(&register, &[], &policy, now);
            assert_eq!(fault, expected, "{settings}: {entry:?}");
        }
        Ok(())
    }
}
