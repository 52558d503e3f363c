//! Compares an authority's entry in the desk's register file with the register in the vaults. One
//! person can change the file, but a change in the vaults takes two people and is logged.

use std::collections::BTreeSet;

use axum::http::StatusCode;
use bailiwick_api::register::{RegisteredAuthority, WaitingChange};
use bailiwick_client::register::read_register_from;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::proposal::Change;
use bailiwick_policy::AuthorityEntry;
use bailiwick_service::http::Problem;
use bailiwick_types::Jurisdiction;

use crate::Desk;

/// How the desk's entry for an authority compares with the logged register. If jurisdictions
/// disagree, the variant that is listed later counts, so one different entry outweighs equal ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum LoggedEntry {
    /// They do not know the authority.
    Missing,
    /// Two people have signed the same entry for a new authority, but it has not taken effect.
    Waiting,
    /// The same entry is in effect.
    Equal,
    /// Another entry is in effect.
    Different,
}

impl LoggedEntry {
    fn compare(
        own: &AuthorityEntry,
        in_effect: &[RegisteredAuthority],
        changes: &[WaitingChange],
    ) -> Self {
        let own_bytes = own.to_bytes();
        let adds_own = |waiting: &WaitingChange| {
            waiting.confirmed_by.is_some()
                && matches!(&waiting.change, Change::Authority(new) if new.entry == own_bytes)
        };
        let logged = in_effect
            .iter()
            .filter_map(|logged| AuthorityEntry::from_bytes(&logged.entry).ok())
            .find(|logged| logged.name == own.name);
        match logged {
            Some(logged) if logged.digest() == own.digest() => Self::Equal,
            Some(_) => Self::Different,
            None if changes.iter().any(adds_own) => Self::Waiting,
            None => Self::Missing,
        }
    }

    /// Asks the vaults of those `jurisdictions` that the desk serves.
    pub(super) async fn read(
        desk: &Desk,
        own: &AuthorityEntry,
        jurisdictions: BTreeSet<Jurisdiction>,
    ) -> Result<Self, Problem> {
        let mut result = Self::Missing;
        for jurisdiction in jurisdictions {
            if desk.custodies.contains_key(&jurisdiction) {
                let page = read_register_from(&desk.cluster, jurisdiction, &own.name).await?;
                result = result.max(Self::compare(own, &page.authorities, &page.changes));
            }
        }
        Ok(result)
    }
}

/// Returns the refusal to write to an authority whose entry is not the logged one.
pub(super) fn not_logged(entry: &AuthorityEntry) -> Problem {
    let reason = format!(
        "the logged register lacks the desk's entry for {}: ask the rights panel to compare the two",
        entry.name
    );
    tracing::error!("{reason}");
    Problem::new(StatusCode::CONFLICT, "shown_address", "not_logged", &reason)
}

#[cfg(test)]
mod tests {
    use bailiwick_casework::register::change;
    use bailiwick_policy::Register;
    use bailiwick_testkit::parties::name;
    use bailiwick_types::{Digest, Timestamp};

    use super::*;

    #[test]
    fn an_entry_counts_only_if_two_people_have_logged_it() {
        use LoggedEntry::{Different, Equal, Missing, Waiting};

        let sample = include_str!("../../../../../config/register.toml");
        let register = Register::parse(sample).expect("the sample");
        let own = register.authorities().next().expect("an entry");
        let mut moved = own.clone();
        let mut other = own.clone();
        moved.callback_contact += ", somebody@elsewhere.example";
        other.name = name("another-court");

        let logged = |entry: &AuthorityEntry| RegisteredAuthority {
            entry: entry.to_bytes().into(),
            callback: None,
            proposed_by: name("gina"),
            confirmed_by: name("hugo"),
            since: Timestamp(0),
        };

        let waiting = |entry: &AuthorityEntry, is_confirmed: bool| WaitingChange {
            id: Digest::default(),
            change: change(entry, None, None),
            proposed_by: name("gina"),
            proposed_at: Timestamp(0),
            confirmed_by: is_confirmed.then(|| name("hugo")),
            due_at: Timestamp(0),
        };

        for (in_effect, change, expected) in [
            (own, waiting(&moved, true), Equal),
            (&moved, waiting(own, true), Different),
            (&other, waiting(own, true), Waiting),
            (&other, waiting(own, false), Missing),
            (&other, waiting(&moved, true), Missing),
        ] {
            let found = LoggedEntry::compare(own, &[logged(in_effect)], &[change]);
            assert_eq!(found, expected);
        }
    }
}
