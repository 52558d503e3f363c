//! Counts the accounts of a new hold that have records. It needs the pseudonym key.

use std::collections::BTreeSet;

use bailiwick_api::Refusal;
use bailiwick_api::hold::{ReadHolds, WhichHolds};
use bailiwick_calls::case_hash::logged_case;
use bailiwick_calls::lookups::accounts_with_records;
use bailiwick_calls::{CallFailure, calls};
use bailiwick_daemon::http::Denial;
use bailiwick_envelope::change::PreservationPhase;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_policy::AttributedText;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::{HoldId, ShardId};

use super::protocol::Fault;
use super::{ReviewService, Reviewer};

impl ReviewService {
    /// Returns `None` if the hold is no longer new, or if the lookup fails.
    pub(super) async fn count_held_accounts(
        &self,
        reviewer: &Reviewer<'_>,
        hold: HoldId,
    ) -> Result<Option<u32>, Fault> {
        let jurisdiction = reviewer.trust.jurisdiction();
        let shard = ShardId::home(jurisdiction);
        let read = ReadHolds {
            shard,
            which: WhichHolds::One(hold),
        };
        let page = self
            .cluster
            .send(shard, calls::READ_HOLDS, &read)
            .await
            .map_err(CallFailure::from)?;
        let Some(view) = page.holds.last().filter(|view| view.order.id() == hold) else {
            return Err(Fault::Refused(Refusal::NotFound(format!("hold {hold}"))));
        };

        let scope = &view.order.scope;
        let keys = view.order.pseudonym_keys();
        let key = self.approver.pseudonyms.get(&jurisdiction);

        // The page divides the hold's pseudonyms by its number of keys, so that number must be
        // true.
        if keys > 1 && !key.is_some_and(|key| is_whole(key, keys, scope)) {
            let reason = "it does not name each account under each pseudonym key, or this approver \
                          lacks the newest bundle";
            return Err(Denial::input("hold", "pseudonym_keys", reason).into());
        }
        if view.phase != PreservationPhase::Received {
            return Ok(None);
        }

        let aliases = key.map(|key| key.aliases_in(scope)).unwrap_or_default();
        let case = logged_basis(key, &view.order.basis, reviewer.person.as_str());
        let lines = accounts_with_records(&self.cluster, jurisdiction, scope, &case).await;
        Ok(lines.ok().and_then(|lines| {
            let accounts: BTreeSet<_> = lines
                .iter()
                .filter_map(|index| scope.get(*index))
                .map(|line| aliases.get(&line.subject).unwrap_or(&line.subject))
                .collect();
            u32::try_from(accounts.len()).ok()
        }))
    }
}

/// Returns the case of the lookup. A basis can have a court's reference, so the log gets at most
/// its hash.
fn logged_basis(key: Option<&PseudonymKey>, basis: &str, author: &str) -> String {
    let text = &key.map_or("a hold".to_owned(), |key| logged_case(key, basis));
    AttributedText { text, author }.to_string()
}

/// Returns whether a scope has each of its lines under the first `keys` pseudonym keys.
fn is_whole(key: &PseudonymKey, keys: u16, scope: &[ScopeLine]) -> bool {
    let aliases = key.aliases_in(scope);
    let mut first_lines = scope.to_vec();
    first_lines.retain(|line| !aliases.contains_key(&line.subject));
    keys <= key.count() && key.lines_under(keys, &first_lines) == scope
}

#[cfg(test)]
mod tests {
    use bailiwick_threshold::pseudonym;
    use bailiwick_types::{Category, Minute};

    use super::*;

    #[test]
    fn the_lookup_for_a_hold_does_not_log_its_basis() {
        let key = PseudonymKey::new(1, [1; 32]);
        let basis = "StPO 100g (1 Js 47/26)";
        let hash = bailiwick_calls::case_hash::CaseHash::new(&key, basis).hash;
        let logged = logged_basis(Some(&key), basis, "anna");
        assert_eq!(logged, format!("{hash} [by anna]"));
        assert_eq!(logged_basis(None, basis, "anna"), "a hold [by anna]");
    }

    /// A hold that claims too many keys would show a reviewer fewer accounts than it has.
    #[test]
    fn a_hold_must_name_each_account_under_each_key_that_it_claims() {
        let key = PseudonymKey::new(1, [1; 32]).with_successor(&[2; 32], Minute(100));
        let accounts = ["alice", "bob"].map(|account| ScopeLine {
            subject: pseudonym(&key, account),
            categories: vec![Category::Ip],
            from: Minute(0),
            to: Minute(200),
        });
        let mut scope = key.lines_under(2, &accounts);
        assert!(is_whole(&key, 2, &scope));
        assert!(!is_whole(&key, 4, &scope));
        assert!(!is_whole(&key, 2, &key.lines_under(1, &accounts)));
        assert!(!is_whole(&key, 2, &scope[1..]));
        scope[0].to = Minute(300);
        assert!(!is_whole(&key, 2, &scope));
    }
}
