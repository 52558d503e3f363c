//! The desk's HTTP handlers for the results of an order's searches. They say whom the order means,
//! and enter the request about those people.

use std::sync::Arc;

use axum::http::StatusCode;
use bailiwick_api::desk::{
    AskedFound, EnterFound, MatchedBy, MatchedPeople, OfJurisdiction, PersonFound,
};
use bailiwick_case::PartChange;
use bailiwick_casework::found::{
    FoundError, FoundFile, FoundPerson, SearchTotals, accounts_of, compare,
};
use bailiwick_casework::missing_searches::MissingSearches;
use bailiwick_casework::search::search_places;
use bailiwick_casework::submission::keep_to_first_search;
use bailiwick_policy::{IntakeFindings, Order};
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Identity, Jurisdiction, Timestamp};

use super::Desk;
use super::entering::{EnterIn, EntryCall, EntryPlace, Preparation};
use super::entry_reply::{EntryPreparation, EntryReply, findings_problem, read_order};

pub(super) async fn read_people(
    desk: Call<Desk>,
    asked: OfJurisdiction,
    ask: AskedFound,
) -> Result<MatchedPeople, Problem> {
    let (order, _) = read_order(&ask.package)?;
    let custody = desk.custody(asked.jurisdiction)?;
    let number = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
    let files = desk.compared_files(&order, &ask.found).await?;
    let missing = desk.missing_searches(&order, &files).await;
    let mut reply = MatchedPeople::default();
    (reply.pending, reply.failed) = (missing.pending, missing.failed);

    for file in own_files(&files, asked.jurisdiction)? {
        for (subject, result) in file.people_of(&order, &custody.pseudonyms)? {
            let mut matched = MatchedBy::default();
            matched.subject = subject;
            matched.people = result.people.iter().map(person).collect::<Result<_, _>>()?;
            matched.rivals = result.rivals.iter().map(person).collect::<Result<_, _>>()?;
            matched.accounts_found = number(result.accounts_found());
            matched.other_ports = number(result.other_ports());
            matched.is_settled = !result.needs_choice();
            matched.is_outranked = result.comparison.is_outranked;
            matched.is_shared = result.comparison.is_shared;
            reply.searched.push(matched);
        }
    }

    Ok(reply)
}

pub(super) async fn enter(
    desk: Call<Desk>,
    asked: EntryPlace,
    ask: EnterFound,
) -> Result<EntryReply, Problem> {
    enter_people(desk.service(), &desk.caller, &asked.into(), ask).await
}

/// Enters the request about the people whom searches have found.
pub(super) async fn enter_people(
    desk: &Arc<Desk>,
    caller: &Identity,
    asked: &EnterIn,
    mut ask: EnterFound,
) -> Result<EntryReply, Problem> {
    let jurisdiction = asked.jurisdiction;
    desk.home_shard(jurisdiction).await?;
    let (mut order, _) = read_order(&ask.enter.package)?;
    desk.attach_files(&mut ask.enter, asked.arrival, order.documents);

    let enter = &ask.enter;
    let findings = enter
        .findings
        .as_deref()
        .map(IntakeFindings::parse)
        .transpose()
        .map_err(|refusal| findings_problem(enter, refusal))?;

    let files = desk.order_files(asked.arrival, enter).await?;
    bailiwick_casework::connections::complete(&mut order.scope, findings.as_ref(), &files);
    let key = &desk.custody(jurisdiction)?.pseudonyms;
    let subjects = enter.subjects.as_deref();
    let results = desk.compared_files(&order, &ask.found).await?;
    let searches = own_files(&results, jurisdiction)?;

    let missing = desk.missing_searches(&order, &results).await;
    if let Some(other) = missing.pending.iter().find(|other| **other != jurisdiction) {
        let reason = format!(
            "the search in {other} may have a better match: add its result, or withdraw it"
        );
        return Err(Problem::new(
            StatusCode::CONFLICT,
            "found",
            "search_pending",
            &reason,
        ));
    }

    let mut proofs = Vec::new();
    for file in &searches {
        proofs.extend(file.proofs(&order, subjects, key, &ask.people)?);
    }

    let found = accounts_of(proofs)?;
    let totals = SearchTotals::new(&searches, &order, key);
    totals.check(&found)?;
    desk.check_officer(caller, &enter.package).await?;

    let entered = desk.prepare(asked, caller, enter, &ask, |entry| {
        entry.prepare_found(enter, found)
    })?;
    let mut entered = entered.with_totals(totals).with_missing(&missing);
    for search in &searches {
        entered.limits.add_search(search);
    }

    let call = EntryCall {
        caller,
        parameters: asked,
        ask: enter,
        found: Some(&ask),
    };
    let reply = desk.enter(call, entered).await?;
    if asked.only.is_some() {
        return Ok(reply);
    }
    if let Some(id) = asked.arrival {
        for result in &results {
            desk.note_search(id, result).await?;
        }
    }

    // The new request now has the order's deadline, so the searches that preceded it need no reply
    // of their own.
    for search in searches {
        desk.change_part((jurisdiction, search.request), PartChange::Settled)
            .await?;
    }

    Ok(reply)
}

/// Checks or announces the request that [`enter`] would enter.
pub(super) async fn prepare(
    desk: Call<Desk>,
    mut asked: EnterIn,
    ask: EnterFound,
) -> Result<EntryPreparation, Problem> {
    asked.only.get_or_insert(Preparation::Check);
    let reply = enter_people(desk.service(), &desk.caller, &asked, ask);
    Ok(EntryPreparation(reply.await?))
}

/// Returns the files of one jurisdiction. It is an error if there are only those of others.
pub(super) fn own_files(
    files: &[FoundFile],
    jurisdiction: Jurisdiction,
) -> Result<Vec<FoundFile>, Problem> {
    let is_own = |file: &&FoundFile| file.jurisdiction == jurisdiction;
    let own: Vec<FoundFile> = files.iter().filter(is_own).cloned().collect();
    if own.is_empty() && !files.is_empty() {
        let reason = "it is what was found in another jurisdiction";
        return Err(Problem::input("found", "other_jurisdiction", reason));
    }
    Ok(own)
}

fn person(found: &FoundPerson) -> Result<PersonFound, FoundError> {
    let minute = |text: &str| {
        Timestamp::parse_rfc3339(text).map_err(|error| FoundError::Damaged(error.to_string()))
    };
    Ok(PersonFound {
        person: found.subject.to_string(),
        records: u32::try_from(found.records).unwrap_or(u32::MAX),
        first: minute(&found.first)?.into(),
        last: minute(&found.last)?.into(),
    })
}

impl Desk {
    /// Returns the jurisdictions in which the desk can enter a search for an order.
    pub(super) fn searchable(&self, order: &Order) -> Vec<Jurisdiction> {
        let mut jurisdictions =
            search_places(order, self.policies.values().map(|file| &file.policy));
        jurisdictions.retain(|jurisdiction| self.custodies.contains_key(jurisdiction));
        jurisdictions
    }

    /// Parses the result files of searches, each under the policy of its jurisdiction.
    pub(super) fn found_files(&self, texts: &[String]) -> Result<Vec<FoundFile>, Problem> {
        let mut files = Vec::new();
        for text in texts {
            let file = FoundFile::parse(text)?;
            self.custody(file.jurisdiction)?;
            let policy = self.policies.get(&file.jurisdiction);
            files.push(file.under(policy.map(|file| &file.policy)));
        }
        Ok(files)
    }

    /// Parses the result files of an order's searches, and compares those of different
    /// jurisdictions.
    pub(super) async fn compared_files(
        &self,
        order: &Order,
        texts: &[String],
    ) -> Result<Vec<FoundFile>, Problem> {
        let mut files = self.found_files(texts)?;
        keep_to_first_search(&self.cluster, &mut files, order).await?;
        compare(&mut files, order, &self.pseudonym_keys());
        Ok(files)
    }

    async fn missing_searches(&self, order: &Order, files: &[FoundFile]) -> MissingSearches {
        let searchable = self.searchable(order);
        let keys = self.pseudonym_keys();
        MissingSearches::find(&self.cluster, order, files, &searchable, &keys).await
    }
}
