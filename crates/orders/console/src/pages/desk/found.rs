//! Shows the subjects that searches found for an order's phone numbers and IP addresses. The intake
//! desk interprets the results, because the console has no pseudonym keys. If several people used
//! the same number or address, nobody's data open unless the clerk chooses among them.

use std::collections::BTreeSet;

use bailiwick_answer::Language;
use bailiwick_api::desk::{
    AskedFound, EnterFound, EnterRequest, MatchedBy, MatchedPeople, PersonFound,
};
use bailiwick_casework::found::{FoundFile, choice_for};
use bailiwick_policy::Order;
use bailiwick_types::Jurisdiction;

use super::draft::OrderDraft;
use super::fields::{Choice, Field};
use crate::moments;
use crate::page_error::PageError;
pub(super) use crate::texts::found::*;
use crate::visit::Visit;
use crate::words::desk;

/// The name prefix of the form fields in which the clerk chooses a subject.
const PERSON: &str = "person-";
/// The number of pseudonym digits to display. The search's recipient sees the same number.
const DIGITS: usize = 16;

/// The search results for an order in one jurisdiction.
pub(super) struct SearchResults {
    pub(super) jurisdiction: Jurisdiction,
    pub(super) searched: Vec<MatchedBy>,
    /// The other jurisdictions whose search must be waited for.
    pending: Vec<Jurisdiction>,
    /// The jurisdictions whose search gives no complete result.
    failed: Vec<Jurisdiction>,
}

impl SearchResults {
    /// Returns whether the search found any subject.
    pub(super) fn has_people(&self) -> bool {
        self.searched.iter().any(|search| !search.people.is_empty())
    }

    /// Returns the subjects that single nobody out, and for which `form` chooses nobody.
    pub(super) fn open_choices(&self, form: &[(String, String)]) -> Vec<String> {
        self.searched
            .iter()
            .filter(|search| needs_choice(search) && !self.has_choice(search, form))
            .map(|search| search.subject.clone())
            .collect()
    }

    fn has_choice(&self, search: &MatchedBy, form: &[(String, String)]) -> bool {
        offered(search).any(|found| {
            let value = self.value_of(search, found);
            form.iter()
                .any(|(name, chosen)| name.starts_with(PERSON) && *chosen == value)
        })
    }

    /// Returns the value by which a form chooses a person for the target of `search`. It names the
    /// target only if the choice would otherwise be ambiguous.
    fn value_of(&self, search: &MatchedBy, found: &PersonFound) -> String {
        let others = self
            .searched
            .iter()
            .filter(|other| other.subject != search.subject);
        if others
            .flat_map(offered)
            .any(|other| other.person == found.person)
        {
            choice_for(&found.person, &search.subject)
        } else {
            found.person.clone()
        }
    }

    /// Returns the subjects for which the search found somebody. One that has only rivals here
    /// counts until the clerk has sent a `form` that chooses none of them.
    pub(super) fn matched(&self, form: Option<&[(String, String)]>) -> Vec<String> {
        let has_rival = |search: &MatchedBy| {
            !search.rivals.is_empty() && form.is_none_or(|form| self.has_choice(search, form))
        };
        self.searched
            .iter()
            .filter(|search| !search.people.is_empty() || has_rival(search))
            .map(|search| search.subject.clone())
            .collect()
    }
}

/// Asks the desk to interpret the search result files that were uploaded with the order, for each
/// jurisdiction.
///
/// # Errors
/// [`PageError::Refused`] when a file belongs to another order.
pub(super) async fn people(
    visit: &Visit,
    draft: &OrderDraft,
) -> Result<Vec<SearchResults>, PageError> {
    let Some(package) = draft.package() else {
        return Ok(Vec::new());
    };

    let jurisdictions: BTreeSet<Jurisdiction> = draft
        .found
        .iter()
        .map(|(jurisdiction, _)| *jurisdiction)
        .collect();

    let mut people = Vec::new();
    for jurisdiction in jurisdictions {
        let ask = AskedFound {
            package: package.clone(),
            found: draft.found_for(jurisdiction),
        };
        let path = format!("/v1/found/{jurisdiction}");
        let told: MatchedPeople = visit.post(&path, &ask).await?;
        people.push(SearchResults {
            jurisdiction,
            searched: told.searched,
            pending: told.pending,
            failed: told.failed,
        });
    }

    Ok(people)
}

/// Says for which other jurisdictions' searches the order must wait.
pub(super) fn waits(language: Language, people: &[SearchResults]) -> Vec<String> {
    people
        .first()
        .into_iter()
        .flat_map(|first| &first.pending)
        .map(|jurisdiction| pending(language, jurisdiction.as_str()))
        .collect()
}

/// Names the order's addresses that cannot be searched for, because it does not say when they were
/// used.
pub(super) fn without_time(language: Language, order: &Order) -> Vec<String> {
    let addresses = order.scope.addresses();
    addresses
        .filter(|address| order.scope.address_minutes(*address).is_none())
        .map(|address| needs_time(language, &address.to_string()))
        .collect()
}

/// Returns, for each search, the command that writes the letter to the authority if the search
/// found no subject. The command must name the search. Otherwise the letter would claim that no
/// records exist, even where some could not be searched.
pub(super) fn letter_commands(draft: &OrderDraft) -> impl Iterator<Item = String> {
    draft.found.iter().filter_map(|(jurisdiction, text)| {
        let search = FoundFile::parse(text).ok()?.request;
        Some(format!(
            "bailiwick request letter {} --order ORDER --found FOUND --jurisdiction {jurisdiction} --code data_not_held",
            &search.to_string()[..8]
        ))
    })
}

/// Describes how many people were found for each number or address. A preservation covers them
/// all, so it needs no attribution.
pub(super) fn lines(
    language: Language,
    people: &[SearchResults],
    is_preservation: bool,
) -> Vec<String> {
    let describe = |results: &SearchResults| -> Vec<String> {
        let jurisdiction = results.jurisdiction.as_str();
        let line = |search: &MatchedBy| {
            if search.is_outranked {
                return outranked(language, &search.subject, jurisdiction);
            }

            let listed = search.people.len();
            let mut line = desk::people_found(language, &search.subject, jurisdiction, listed);
            if search.accounts_found as usize > listed {
                let others = other_users(language, search.accounts_found, search.other_ports);
                line = format!("{line} {others}");
            }
            if needs_choice(search) && !is_preservation {
                let result = not_attributed(language, &search.subject);
                line = format!("{line} {result}");
            }

            line
        };

        results.searched.iter().map(line).collect()
    };

    let mut lines: Vec<String> = people.iter().flat_map(describe).collect();
    if !is_preservation && let Some(first) = people.first() {
        for jurisdiction in &first.failed {
            lines.push(failed(language, jurisdiction.as_str()));
        }
    }
    lines
}

fn needs_choice(search: &MatchedBy) -> bool {
    // A desk of release 1.0.0 never says that a result is settled, and counts no accounts.
    let accounts = search.people.len().max(search.accounts_found as usize);
    !search.is_settled && !search.people.is_empty() && (accounts > 1 || search.is_shared)
}

/// Builds a selection field for each number or address that singles nobody out, and for the
/// accounts that fit only by doubtful records.
pub(super) fn choices(language: Language, people: &[SearchResults]) -> Vec<Field> {
    let mut fields = Vec::new();
    for results in people {
        for search in &results.searched {
            let offers = [
                (
                    needs_choice(search),
                    &search.people,
                    desk::meant_hint(language, &search.subject),
                ),
                (
                    !search.rivals.is_empty(),
                    &search.rivals,
                    rivals(language, &search.subject),
                ),
            ];

            for (_, people, hint) in offers.into_iter().filter(|(applies, ..)| *applies) {
                let name = format!("{PERSON}{}", fields.len());
                let options = people
                    .iter()
                    .map(|found| choice(language, results, search, found));
                fields.push(Field {
                    hint,
                    ..Field::chosen(&name, language.of(desk::MEANT), "", options, true)
                });
            }
        }
    }

    fields
}

/// Returns the people who count for a number or an address only if the clerk chooses them.
fn offered(search: &MatchedBy) -> impl Iterator<Item = &PersonFound> {
    let undecided = if needs_choice(search) {
        &search.people[..]
    } else {
        &[]
    };
    undecided.iter().chain(&search.rivals)
}

/// Builds the option for one person, labelled with when they used the number or address.
fn choice(
    language: Language,
    results: &SearchResults,
    search: &MatchedBy,
    found: &PersonFound,
) -> Choice {
    let [first, last] = [found.first, found.last].map(|at| moments::at(language, at.0));
    let records = desk::records_from(language, found.records, &first, &last);
    let digits = found.person.get(..DIGITS).unwrap_or(&found.person);
    let label = format!("{records} ({}, {digits})", results.jurisdiction);
    Choice::new(results.value_of(search, found), label, false)
}

/// Builds the request for one jurisdiction about the people chosen in the form. If there was no
/// choice to make, it covers all people found.
pub(super) fn about_found(
    draft: &OrderDraft,
    jurisdiction: Jurisdiction,
    ask: &EnterRequest,
    form: &[(String, String)],
) -> EnterFound {
    EnterFound {
        enter: ask.clone(),
        found: draft.found_for(jurisdiction),
        people: form
            .iter()
            .filter(|(name, person)| name.starts_with(PERSON) && !person.is_empty())
            .map(|(_, person)| person.clone())
            .collect(),
    }
}
