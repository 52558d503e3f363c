//! Finds the jurisdictions in which no authority could send an order.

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

/// Corrects the verdict for each jurisdiction whose policy accepts only registered authorities.
pub(super) async fn judge(document: &mut Document, cluster: &Cluster, bundle: &Bundle) {
    let Some(system) = &mut document.system else {
        return;
    };

    let rosters = bundle.rosters();
    for row in &mut system.jurisdictions {
        let policy = rosters
            .provider
            .jurisdictions
            .iter()
            .find(|served| served.code == row.health.jurisdiction)
            .and_then(|served| served.parsed_policy().ok());
        let Some(policy) = policy.filter(|policy| policy.law().is_some()) else {
            continue;
        };

        if !row.has_quorums_with_register {
            row.health.answers_orders = false;
        } else if has_authority(cluster, bundle, &policy).await == Some(false) {
            row.health.answers_orders = false;
            system.lacks_register = true;
            system.warnings.push(format!(
                "{0}: no authority that the policy accepts is in effect: see `bailiwick authority list {0}`",
                row.health.jurisdiction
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
        let text = include_str!("../../../../config/policies/FR.toml");
        let closed = Policy::parse(text)?;
        let open = Policy::parse(&text.replace("# registered = ", "registered = "))?;
        let register = Register::parse(include_str!("../../../../config/register.toml"))?;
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
