//! Looks up where the accounts of an order have records, and describes the result for each of its
//! targets.

use bailiwick_answer::Language;
use bailiwick_api::desk::{AskedHoldings, OfficeDetail, RecordPlaces};
use bailiwick_casework::lookup::LookupReply;
use bailiwick_client::holdings::Holdings;
use bailiwick_daemon::review::account_records::AccountRecords;
use bailiwick_types::account::number_or_address;
use bailiwick_types::{Digest, Jurisdiction};
use futures::future::join_all;

use super::draft::OrderDraft;
use super::lower_case::{self, LowerCaseHint};
use crate::pages::{join_jurisdictions, jurisdiction_sentence};
use crate::visit::Visit;
use crate::words::{arrival, desk};

/// The result of looking up some accounts in each of a clerk's jurisdictions.
#[derive(Clone, Default)]
pub(super) struct Lookup {
    replies: Vec<(Jurisdiction, LookupReply)>,
    hints: Vec<LowerCaseHint>,
}

impl Lookup {
    /// Looks up accounts in each of the clerk's jurisdictions. With the query `last_address`, only
    /// each account's newest address counts.
    pub(super) async fn everywhere(
        visit: &Visit,
        office: &OfficeDetail,
        ask: &AskedHoldings,
        last_address: Option<&str>,
    ) -> Self {
        let looks = office
            .jurisdictions
            .iter()
            .copied()
            .map(|jurisdiction| look(visit, jurisdiction, ask, last_address));
        Self {
            replies: join_all(looks).await,
            hints: Vec::new(),
        }
    }

    /// Looks up the accounts among the targets in `ask`, for the order `id`. The result is cached,
    /// because every lookup is logged and counts towards a daily limit. Only a jurisdiction that
    /// did not answer is asked again. Call this only for an order that can be entered.
    pub(super) async fn for_order(
        visit: &Visit,
        office: &OfficeDetail,
        id: Digest,
        draft: &OrderDraft,
        mut ask: AskedHoldings,
        last_address: Option<&str>,
    ) -> Self {
        ask.accounts.retain(|target| is_account(target));
        if ask.accounts.is_empty() {
            return Self::default();
        }

        let mut lookup = match draft.lookup.clone() {
            None => Self::everywhere(visit, office, &ask, last_address).await,
            Some(mut known) => {
                if !known.ask_again(visit, &ask, last_address).await {
                    return known;
                }
                known
            }
        };
        lookup.hints = lower_case::hints(visit, office, ask, last_address, &lookup).await;

        let known = OrderDraft {
            lookup: Some(lookup.clone()),
            ..draft.clone()
        };
        visit.session.keep_order(id, known);
        lookup
    }

    /// Asks the jurisdictions that have not answered yet, and returns whether any of them answers
    /// now.
    async fn ask_again(
        &mut self,
        visit: &Visit,
        ask: &AskedHoldings,
        last_address: Option<&str>,
    ) -> bool {
        let silent = self.places().unknown;
        let looks = silent
            .iter()
            .copied()
            .map(|jurisdiction| look(visit, jurisdiction, ask, last_address));
        for (jurisdiction, reply) in join_all(looks).await {
            if let Some(earlier) = self
                .replies
                .iter_mut()
                .find(|(other, _)| *other == jurisdiction)
            {
                earlier.1 = reply;
            }
        }
        self.places().unknown != silent
    }

    /// Ignores the phone numbers that were replaced before the period, which no answer discloses.
    pub(super) fn without_replaced(mut self) -> Self {
        for (_, reply) in &mut self.replies {
            reply.remove_replaced();
        }
        self
    }

    /// Returns the result for all accounts together.
    pub(super) fn places(&self) -> RecordPlaces {
        let mut places = RecordPlaces::default();
        for (_, reply) in &self.replies {
            places.found.extend(&reply.places.found);
            places.empty.extend(&reply.places.empty);
            places.unknown.extend(&reply.places.unknown);
        }
        places
    }

    /// Describes the result for an order of accounts as a whole, and then for each of `targets`.
    /// Phone numbers and IP addresses are left out once they have been searched for.
    pub(super) fn lines(
        &self,
        language: Language,
        targets: &[String],
        is_searched: bool,
    ) -> Vec<String> {
        let places = self.places();

        // "No records in DE" would seem to cover the numbers and addresses too.
        let mut lines = if targets.iter().all(|target| is_account(target)) {
            describe_jurisdictions(language, &places)
        } else {
            Vec::new()
        };

        // The first lines say everything about a single account that has records.
        let is_described = targets.len() == 1 && !places.found.is_empty();
        for target in targets {
            if is_account(target) {
                if !is_described {
                    lines.push(self.account_line(language, target));
                }
            } else if !is_searched {
                lines.push(arrival::needs_search(language, target));
            }
        }

        lines.extend(self.hints.iter().map(|hint| {
            let codes = join_jurisdictions(&hint.jurisdictions);
            arrival::lower_case_has_records(language, &hint.account, &hint.lower_case, &codes)
        }));

        let lost: Vec<Jurisdiction> = self
            .replies
            .iter()
            .filter_map(|(jurisdiction, reply)| reply.may_be_lost.then_some(*jurisdiction))
            .collect();
        if !lost.is_empty() {
            lines.push(describe_loss(language, &lost));
        }
        lines
    }

    /// Returns the result for each of `accounts`, as the plan takes it.
    pub(super) fn holdings(&self, accounts: &[String]) -> Holdings {
        let mut holdings = Holdings::default();
        for (jurisdiction, reply) in &self.replies {
            if !reply.places.unknown.is_empty() {
                holdings.unknown.insert(*jurisdiction, String::new());
                continue;
            }
            // A reply without a list of accounts says only whether any of the accounts has records.
            let has_records = |index: &usize| match &reply.with_records {
                Some(names) => names.contains(&accounts[*index]),
                None => !reply.places.found.is_empty(),
            };
            let found = (0..accounts.len()).filter(has_records).collect();
            holdings.looked.insert(*jurisdiction, found);
        }
        holdings
    }

    fn account_line(&self, language: Language, account: &str) -> String {
        let found = self.jurisdictions_with_records(account);
        // A reply without a list of accounts says only whether any of the accounts has records.
        let unchecked: Vec<Jurisdiction> = self
            .replies
            .iter()
            .filter(|(_, reply)| reply.with_records.is_none() && reply.places.empty.is_empty())
            .map(|(jurisdiction, _)| *jurisdiction)
            .collect();
        let records = AccountRecords {
            account: account.to_owned(),
            found,
            unknown: unchecked,
        };
        describe_account(language, &records)
    }

    /// Returns whether every jurisdiction has answered that an account has no records.
    pub(super) fn has_no_records(&self, account: &str) -> bool {
        let is_checked = |(_, reply): &(Jurisdiction, LookupReply)| reply.with_records.is_some();
        self.replies.iter().all(is_checked) && self.jurisdictions_with_records(account).is_empty()
    }

    pub(super) fn jurisdictions_with_records(&self, account: &str) -> Vec<Jurisdiction> {
        self.replies
            .iter()
            .filter(|(_, reply)| {
                reply
                    .with_records
                    .iter()
                    .flatten()
                    .any(|name| name == account)
            })
            .map(|(jurisdiction, _)| *jurisdiction)
            .collect()
    }
}

/// Says where an account has records.
pub(in crate::pages) fn describe_account(language: Language, records: &AccountRecords) -> String {
    let account = &records.account;
    if !records.found.is_empty() {
        arrival::has_records(language, account, &join_jurisdictions(&records.found))
    } else if records.unknown.is_empty() {
        arrival::has_no_records(language, account)
    } else {
        arrival::may_have_records(language, account, &join_jurisdictions(&records.unknown))
    }
}

/// Says that records may have been lost in `jurisdictions`.
pub(in crate::pages) fn describe_loss(
    language: Language,
    jurisdictions: &[Jurisdiction],
) -> String {
    desk::may_be_lost(language, &join_jurisdictions(jurisdictions))
}

async fn look(
    visit: &Visit,
    jurisdiction: Jurisdiction,
    ask: &AskedHoldings,
    last_address: Option<&str>,
) -> (Jurisdiction, LookupReply) {
    let query = last_address.unwrap_or_default();
    let reply = visit
        .post(&format!("/v1/holdings/{jurisdiction}{query}"), ask)
        .await
        .unwrap_or_else(|_| LookupReply::unknown(jurisdiction));
    (jurisdiction, reply)
}

fn is_account(target: &str) -> bool {
    number_or_address(target).is_none()
}

/// Describes which jurisdictions have records, have none, or could not be checked.
pub(super) fn describe_jurisdictions(language: Language, places: &RecordPlaces) -> Vec<String> {
    [
        jurisdiction_sentence(language, &places.found, desk::found_in),
        jurisdiction_sentence(language, &places.empty, desk::none_in),
        jurisdiction_sentence(language, &places.unknown, desk::unknown_in),
    ]
    .into_iter()
    .flatten()
    .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_account_is_not_called_empty_while_a_jurisdiction_is_unchecked() {
        let germany: Jurisdiction = "DE".parse().expect("a state");
        let from_older_desk = r#"{"found": ["DE"], "empty": [], "unknown": []}"#;
        let from_older_desk = serde_json::from_str(from_older_desk).expect("a reply");
        for reply in [LookupReply::unknown(germany), from_older_desk] {
            let lookup = Lookup {
                replies: vec![(germany, reply)],
                ..Lookup::default()
            };
            assert_eq!(
                lookup.account_line(Language::English, "ada"),
                "ada may have records in DE, where it could not be checked."
            );
        }
    }

    #[test]
    fn the_plan_learns_which_accounts_have_records_and_which_lookups_failed() {
        let [de, fr]: [Jurisdiction; 2] = ["DE", "FR"].map(|code| code.parse().expect("a state"));
        let found = r#"{"found": ["FR"], "empty": [], "unknown": [], "with_records": ["bob"]}"#;
        let found = serde_json::from_str(found).expect("a reply");
        let lookup = Lookup {
            replies: vec![(de, LookupReply::unknown(de)), (fr, found)],
            ..Lookup::default()
        };
        let holdings = lookup.holdings(&["ada".to_owned(), "bob".to_owned()]);
        assert_eq!(holdings.looked, [(fr, [1].into())].into());
        assert!(holdings.unknown.contains_key(&de));
    }

    #[test]
    fn a_lookup_names_the_jurisdictions_that_may_have_lost_records() {
        for may_be_lost in [false, true] {
            let reply = serde_json::json!({
                "found": [], "empty": ["DE"], "unknown": [], "may_be_lost": may_be_lost,
            });
            let reply = serde_json::from_value(reply).expect("a reply");
            let lookup = Lookup {
                replies: vec![("DE".parse().expect("a state"), reply)],
                ..Lookup::default()
            };
            let lines = lookup.lines(Language::English, &["ada".to_owned()], false);
            let text = lines.join(" ");
            assert_eq!(text.contains("lost in DE"), may_be_lost, "{text}");
        }
    }
}
