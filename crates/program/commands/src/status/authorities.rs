//! Finds the jurisdictions in which no authority of the operator's own register could send an
//! order. The approvers have registers of their own, so this is no part of the verdict.

use bailiwick_ceremony::Bundle;
use bailiwick_client::Cluster;
use bailiwick_client::register::read_register_page;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::ticket::DRILL;
use bailiwick_policy::vocabulary::AuthorityStatus;
use bailiwick_policy::{AuthorityEntry, Policy, Register};
use bailiwick_types::Name;
use tokio::time::timeout;

use super::{Document, MAX_ELECTION_TIME};

/// Adds a line for each working jurisdiction that needs a register, but has no authority.
pub(super) async fn note_missing(document: &mut Document, cluster: &Cluster, bundle: &Bundle) {
    let Some(system) = &mut document.system else {
        return;
    };

    for row in &system.jurisdictions {
        let jurisdiction = row.health.jurisdiction;
        if !document.stopped.contains(&jurisdiction)
            && let Some(policy) = bundle.rosters().policy_with_register(jurisdiction)
            && has_authority(cluster, bundle, &policy).await == Some(false)
        {
            system.lacks_register = true;
            system.warnings.push(format!(
                "{jurisdiction}: no authority that the policy accepts is in effect: see `bailiwick \
                 authority list {jurisdiction}`"
            ));
        }
    }
}

/// Compares the bundle's register with the logged one. Returns `None` if either is unknown. A
/// register of several pages is plainly in use, and too large to read for every status.
async fn has_authority(cluster: &Cluster, bundle: &Bundle, policy: &Policy) -> Option<bool> {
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
    let find = |name: &Name| logged.iter().find(|entry| entry.name == *name);
    let register = Register::parse(text).ok()?;
    let mut entries = register.authorities();
    Some(entries.any(|entry| may_ask(entry, find(&entry.name), policy)))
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
}
