//! The facts about an order from which the gate decides.
//!
//! # Security
//! An order is entered in its lead whether or not it has records, and elsewhere only if it has
//! some. Until the lead's request is cleared, the authority therefore hears only about the lead,
//! and about the jurisdictions whose committees have released a part.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_answer::cover::Period;
use bailiwick_answer::order::{Outline, Part, Status};
use bailiwick_client::related::was_answered;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::lead::Leads;
use bailiwick_types::account::number_or_address;
use bailiwick_types::{Jurisdiction, RequestId, RequestState, Timestamp};

use crate::correspondence::accounts::subjects;
use crate::correspondence::coverage::{OtherParts, classify};
use crate::same_case::{is_ended, is_refused_by_panel};
use crate::search_summary::SearchSummary;
use crate::standing::{MissingPart, Obstacle, PartStanding, Stage, Standing, has_result, repeats};

/// What is known about an order. The default knows nothing, and so allows no denial.
#[derive(Clone, Default)]
pub struct Facts {
    /// The order's accounts, phone numbers and IP addresses, if they are known.
    pub targets: Vec<String>,
    /// Whether the writer has the order's text as it was entered.
    pub has_order_text: bool,
    /// The results of the order's searches, as far as the writer has them.
    pub searches: Vec<SearchSummary>,
    /// The order's requests.
    pub requests: Vec<RequestView>,
    /// The requests for other orders with the same authority and file number.
    pub namesakes: Vec<RequestView>,
    /// Those of `requests` that belong to another arrival or version, and so cannot clear this one.
    pub unrelated: Vec<RequestId>,
    /// Those of `requests` whose order the approvers have yet to [read](crate::reading).
    pub unread: Vec<RequestId>,
    /// Those of `requests` whose result a retraction of records has outdated.
    pub outdated: Vec<RequestId>,
    /// Those of `requests` whose result must say that it leaves out retracted records.
    pub with_retractions: Vec<RequestId>,
    /// Those of `requests` whose records a retraction may have deleted before it was undone.
    pub with_late_undoing: Vec<RequestId>,
    /// Those of `requests` for which another jurisdiction has not listed its losses or its
    /// retractions in time.
    pub with_unchecked_retractions: Vec<RequestId>,
    /// For each of `requests` that has a result, the losses of the other jurisdictions that accept
    /// the order.
    pub losses_abroad: BTreeMap<RequestId, Vec<Period>>,
    /// Those of `requests` whose result a desk knows to have been sent.
    pub sent: Vec<RequestId>,
    /// The lead of the order's accounts, unless it names none.
    pub lead: Option<Jurisdiction>,
    /// The lead of the order's searches, if it has any.
    pub search_lead: Option<Jurisdiction>,
    /// The jurisdictions that do not list their requests at the moment.
    pub silent: Vec<Jurisdiction>,
    /// What the vaults' requests do not show, once somebody has found that out.
    pub notes: Option<Notes>,
    /// The present time.
    pub now: Timestamp,
}

/// The facts that the desk keeps with a case, and that the commands look up. There is no default,
/// because a denial needs each of them.
#[derive(Clone, Debug)]
pub struct Notes {
    /// The requests that have yet to be entered.
    pub missing: Vec<MissingPart>,
    /// The jurisdictions that the statement does not answer for.
    pub left_out: BTreeSet<Jurisdiction>,
    /// Why a denial would be false, if the writer has found a reason.
    pub contradiction: Option<Obstacle>,
    /// Whether an e-mail that may correct or withdraw the order is unread.
    pub has_unread_mail: bool,
}

impl Notes {
    /// Returns the notes of a request without an order, which has no other parts and no e-mails.
    pub fn without_order() -> Self {
        Self {
            missing: Vec::new(),
            left_out: BTreeSet::new(),
            contradiction: None,
            has_unread_mail: false,
        }
    }
}

/// The part of an order that is entered in its lead.
#[derive(Clone, Copy, PartialEq, Eq)]
struct LeadPart {
    jurisdiction: Jurisdiction,
    is_search: bool,
}

fn is_search(view: &RequestView) -> bool {
    view.request.purpose == Purpose::Search
}

fn has_accounts(targets: &[String]) -> bool {
    targets.iter().any(|name| number_or_address(name).is_none())
}

fn is_released(view: &RequestView) -> bool {
    view.state.is_disclosed() || was_answered(view)
}

impl Facts {
    /// Describes an order that has these `requests`, and chooses its leads.
    pub fn new(
        targets: &[String],
        requests: Vec<RequestView>,
        leads: &Leads<'_>,
        now: Timestamp,
    ) -> Self {
        let lead_of = |searches: bool| {
            let view = requests.iter().rfind(|view| is_search(view) == searches)?;
            leads.of_request(&view.request, Some(&view.case.as_ref()?.ticket))
        };
        let search_lead = lead_of(true);

        // The request that follows a search is entered only where people were found.
        let lead = if has_accounts(targets) || search_lead.is_none() {
            lead_of(false)
        } else {
            None
        };

        Self {
            lead,
            search_lead,
            targets: targets.to_vec(),
            requests,
            now,
            ..Self::default()
        }
    }

    pub(super) fn notes(&self) -> Result<&Notes, Obstacle> {
        self.notes.as_ref().ok_or(Obstacle::Unknown)
    }

    fn part(&self, view: &RequestView) -> Option<PartStanding> {
        let is_unread = self.unread.contains(&view.id);
        PartStanding::of(view, &self.targets, is_unread, self.now)
    }

    fn own_requests(&self) -> impl DoubleEndedIterator<Item = &RequestView> {
        let is_own = |view: &&RequestView| !self.unrelated.contains(&view.id);
        self.requests.iter().filter(is_own)
    }

    /// Returns the part that leads a search or a request.
    fn lead_of(&self, is_search: bool) -> Option<LeadPart> {
        if !is_search && let Some(jurisdiction) = self.lead {
            return Some(LeadPart {
                jurisdiction,
                is_search: false,
            });
        }
        self.search_lead.map(|jurisdiction| LeadPart {
            jurisdiction,
            is_search: true,
        })
    }

    fn lead_requests(&self) -> impl DoubleEndedIterator<Item = &RequestView> {
        self.own_requests().filter(|view| {
            let part = LeadPart {
                jurisdiction: view.request.jurisdiction,
                is_search: is_search(view),
            };
            self.lead_of(part.is_search) == Some(part)
        })
    }

    /// Returns whether a quorum of each committee's approvers has released a request, or has cleared
    /// its denial.
    fn is_cleared(&self, view: &RequestView) -> bool {
        let is_denied =
            |part: PartStanding| matches!(part.stage, Stage::Denial | Stage::Uncompared);
        is_released(view) || self.part(view).is_some_and(is_denied)
    }

    /// Returns the lead for which the order waits before the authority may hear about a search or a
    /// request in `jurisdiction`. An order that was entered without its lead waits for none, and
    /// only its denials are blocked.
    fn awaited_lead(&self, jurisdiction: Jurisdiction, is_search: bool) -> Option<Jurisdiction> {
        let is_released_there =
            |view: &RequestView| view.request.jurisdiction == jurisdiction && is_released(view);
        if self
            .lead_of(is_search)
            .is_some_and(|lead| lead.jurisdiction == jurisdiction)
            || self.own_requests().any(is_released_there)
            || self.lead_requests().any(|view| self.is_cleared(view))
        {
            return None;
        }

        let entered = self.lead_requests().next_back();
        let is_silent = |lead: &Jurisdiction| self.silent.contains(lead);
        let silent = [self.lead, self.search_lead]
            .into_iter()
            .flatten()
            .find(is_silent);
        entered.map(|view| view.request.jurisdiction).or(silent)
    }

    /// Checks that the authority may hear about a request.
    ///
    /// # Errors
    /// Returns [`Obstacle::Lead`] otherwise.
    pub fn check_heard(&self, view: &RequestView) -> Result<(), Obstacle> {
        match self.awaited_lead(view.request.jurisdiction, is_search(view)) {
            Some(lead) if !is_released(view) => Err(Obstacle::Lead(lead)),
            _ => Ok(()),
        }
    }

    /// Returns the lead's request, if its letter takes the place of the one about `view`.
    pub fn substitute(&self, view: &RequestView) -> Option<&RequestView> {
        self.check_heard(view).err()?;
        self.lead_requests()
            .max_by_key(|lead| (self.part(lead).is_some(), lead.logged_at))
    }

    /// Says what the other requests that the authority may hear about mean for a letter about
    /// `view`.
    pub(super) fn other_parts(&self, view: &RequestView) -> OtherParts {
        // An outdated answer that `view` repeats is not another part of the order.
        let is_repeated =
            |other: &RequestView| self.outdated.contains(&other.id) && repeats(view, other);
        self.requests
            .iter()
            .chain(&self.namesakes)
            .filter(|other| other.id != view.id && self.check_heard(other).is_ok())
            .filter(|other| !is_repeated(other))
            .map(|other| classify(view, other))
            .max()
            .unwrap_or_default()
    }

    /// Returns a jurisdiction that a result does not answer for. That does not depend on its
    /// records.
    pub fn unanswered_place(&self) -> Option<Jurisdiction> {
        let has_part = |jurisdiction: &Jurisdiction| {
            // A search does not answer for the order's accounts.
            self.own_requests()
                .filter_map(|view| self.part(view))
                .any(|part| {
                    part.jurisdiction == *jurisdiction
                        && !(part.is_search && has_accounts(&self.targets))
                })
        };
        self.notes
            .as_ref()?
            .left_out
            .iter()
            .copied()
            .find(|jurisdiction| !has_part(jurisdiction))
    }

    /// Returns a request that a rights panel has refused, unless the same panel has since passed it
    /// on.
    fn refused_by_panel(&self) -> Option<&RequestView> {
        PartStanding::current(&self.requests, &self.targets, self.now)
            .into_iter()
            .map(|(view, _)| view)
            .find(|view| is_refused_by_panel(view))
    }

    /// Returns the lead that has yet to clear the order, before a search or a request without
    /// records may be denied.
    fn uncleared_lead(&self, for_search: bool) -> Option<LeadPart> {
        let lead = self.lead_of(for_search)?;
        let is_cleared = self
            .lead_requests()
            .any(|view| is_search(view) == lead.is_search && self.is_cleared(view));
        (!is_cleared).then_some(lead)
    }

    /// Checks that a request has a result which the authority may have been told.
    pub(super) fn check_answered(&self, view: &RequestView) -> Result<(), Obstacle> {
        if !is_released(view) && !self.sent.contains(&view.id) {
            self.check_heard(view)?;
            self.check_cleared(view)?;
        }
        Ok(())
    }

    /// Checks that the order has come as far as a denial for `view` needs. Returns its standing,
    /// and that of the order's other parts.
    fn check_cleared(
        &self,
        view: &RequestView,
    ) -> Result<(PartStanding, Vec<PartStanding>), Obstacle> {
        let mut others = self.requests.clone();
        others.retain(|other| other.id != view.id);
        let parts = PartStanding::of_others(&others, &self.targets, self.now);

        // A reference can lead to a search that was taken back. The one that replaced it then
        // decides.
        let replacement = parts.iter().copied().rfind(|other| {
            is_search(view) && other.is_search && other.jurisdiction == view.request.jurisdiction
        });
        let own = self.part(view).or(replacement).ok_or(Obstacle::Refused)?;
        Standing::new(Vec::new(), Vec::new(), false).check_denial(Some(own))?;
        if let Some(refused) = self.refused_by_panel() {
            return Err(Obstacle::Panel(refused.request.jurisdiction));
        }

        if own.stage != Stage::Released && view.case.is_some() {
            self.lead_of(own.is_search).ok_or(Obstacle::Unknown)?;
            if let Some(lead) = self.uncleared_lead(own.is_search) {
                return Err(Obstacle::Lead(lead.jurisdiction));
            }
        }

        Ok((own, parts))
    }

    /// Returns the released searches whose result counts. That is not so once a retraction has
    /// outdated it, or a later search has looked for the same numbers and addresses.
    fn released_searches(&self) -> impl Iterator<Item = &RequestView> {
        let is_repeated = move |search: &RequestView| {
            self.own_requests().any(|later| {
                is_search(later)
                    && (later.state.is_disclosed() || later.state == RequestState::NoData)
                    && later.request.jurisdiction == search.request.jurisdiction
                    && later.logged_at > search.logged_at
                    && subjects(search).is_subset(&subjects(later))
            })
        };
        self.own_requests()
            .filter(|view| is_search(view) && view.state.is_disclosed())
            .filter(move |search| !self.outdated.contains(&search.id) && !is_repeated(search))
    }

    fn search_result(&self, search: RequestId) -> Result<&SearchSummary, Obstacle> {
        self.searches
            .iter()
            .find(|result| result.request == search)
            .ok_or(Obstacle::NoSearchResult(search))
    }

    /// Returns the results that a letter about `view` reports. A search that was taken back has
    /// none of its own, and stands for those that replaced it.
    pub(super) fn own_results(&self, view: &RequestView) -> Result<Vec<&SearchSummary>, Obstacle> {
        if !is_search(view) || view.state == RequestState::NoData {
            return Ok(Vec::new());
        }
        if view.state.is_disclosed() {
            return Ok(vec![self.search_result(view.id)?]);
        }
        self.released_searches()
            .filter(|search| search.request.jurisdiction == view.request.jurisdiction)
            .map(|search| self.search_result(search.id))
            .collect()
    }

    /// Checks that the writer has what any denial or result needs: the order's entered text, and the
    /// results of its searches. Requests without an order have neither.
    pub(super) fn check_sources(&self) -> Result<(), Obstacle> {
        if !self.has_order_text && self.own_requests().any(|view| view.case.is_some()) {
            return Err(Obstacle::NoOrderText);
        }
        self.released_searches()
            .try_for_each(|search| self.search_result(search.id).map(drop))
    }

    /// Checks that a letter may say that `view` has found nothing. The notes come last, because
    /// only a denial that nothing else forbids is worth their logged look-ups.
    pub(super) fn check_denial(&self, view: &RequestView) -> Result<(), Obstacle> {
        let (own, parts) = self.check_cleared(view)?;
        if is_ended(view, &self.requests) {
            return Err(Obstacle::Ended);
        }
        if self.outdated.contains(&view.id) {
            return Err(Obstacle::Retracted);
        }

        self.check_sources()?;
        if self
            .own_results(view)?
            .into_iter()
            .any(SearchSummary::fits_somebody)
        {
            return Err(Obstacle::FoundSomebody);
        }

        let notes = self.notes()?;
        if let Some(obstacle) = notes.contradiction {
            return Err(obstacle);
        }

        Standing::new(parts, notes.missing.clone(), notes.has_unread_mail).check_denial(Some(own))
    }

    /// Adds the missing parts to an outline, and takes out the denials that may not be written.
    pub(crate) fn complete(&self, outline: &mut Outline) {
        let refusal = self.refused_by_panel().and_then(|view| {
            let part = outline.parts.iter().find(|part| part.request == view.id)?;
            if part.is_unmentioned {
                return None;
            }
            Some(part.status.clone())
        });
        let only_denies = |part: &Part| match &part.status {
            Status::Searched(report) => report.matches.values().all(|found| found.accounts == 0),
            _ => part.has_no_records(),
        };

        let unknown = self.notes.is_none().then_some(Status::Open);
        let withheld = refusal.or(unknown);
        for part in &mut outline.parts {
            let denies = only_denies(part);

            // Outdated records are withheld when their package is made.
            let has_ended = self
                .requests
                .iter()
                .any(|view| view.id == part.request && is_ended(view, &self.requests));
            let is_outdated = (has_ended || self.outdated.contains(&part.request))
                && (denies || matches!(part.status, Status::Searched(_)));
            let withheld = if denies { withheld.clone() } else { None };
            if let Some(status) = withheld.or(is_outdated.then_some(Status::Open)) {
                part.status = status;
                part.searched_at = None;
                part.last_address = None;
                part.retention.clear();
            }
        }

        let states_result = |requests: &[RequestId]| {
            outline.parts.iter().any(|part| {
                let has_result = !matches!(part.status, Status::Open | Status::Refused(_));
                has_result && !part.is_unmentioned && requests.contains(&part.request)
            })
        };
        let losses_abroad: Vec<Period> = self
            .losses_abroad
            .iter()
            .filter(|(request, _)| states_result(&[**request]))
            .flat_map(|(_, losses)| losses.iter().copied())
            .collect();
        outline.has_retractions = states_result(&self.with_retractions);
        outline.has_late_undoing = states_result(&self.with_late_undoing);
        outline.has_unchecked_retractions = states_result(&self.with_unchecked_retractions);
        outline.losses.extend(losses_abroad);

        let missing = self.notes.iter().flat_map(|notes| notes.missing.clone());
        let entered = outline.parts.len();
        Standing::new(Vec::new(), missing.collect(), false).complete(outline);

        for part in &mut outline.parts[entered..] {
            part.is_unmentioned |= self
                .awaited_lead(part.jurisdiction, part.is_search)
                .is_some();
        }

        for for_search in [true, false] {
            let mentioned = || outline.parts.iter().filter(|part| !part.is_unmentioned);
            if let Some(lead) = self.uncleared_lead(for_search)
                && mentioned().any(|part| part.is_search == for_search && part.has_no_records())
                && mentioned().all(|part| {
                    part.jurisdiction != lead.jurisdiction || part.is_search != lead.is_search
                })
            {
                outline.add_missing(lead.jurisdiction, lead.is_search);
            }
        }

        outline.leaves_out_places = self.unanswered_place().is_some() && has_result(outline);
    }
}
