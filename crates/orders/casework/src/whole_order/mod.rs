//! Brings the requests of one order together for the one letter that answers it.
//!
//! Intake writes the [`Outline`] here, because only intake can tell which targets a request covers.
//! The recipient adds the records in [`enclosures`].

mod doubts;
pub mod enclosures;
mod missing;
mod search_scope;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_answer::cover::Period;
use bailiwick_answer::order::{
    Matches, Outline, Part, SearchReport, Status, Target, refusal_reasons, stopped_reasons,
};
use bailiwick_answer::reply::is_wrongly_entered;
use bailiwick_answer::{Heading, Language, Reply};
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_envelope::search::SearchGap;
use bailiwick_policy::Policy;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::account::number_or_address;
use bailiwick_types::{Category, RequestId, RequestState, SubjectPseudonym};

use crate::answer_limits::retention_of;
use crate::comparison::is_compared;
use crate::correspondence::OrderSaid;
use crate::correspondence::accounts::subjects;
use crate::correspondence::coverage::{Coverage, is_covered_by, pseudonyms};
use crate::gate::Facts;
use crate::letter::Draft;
use crate::letter_case::one_spelling;
use crate::search_summary::SearchSummary;
use crate::standing::{Stage, refusal_of};

pub use doubts::DoubtfulEvents;
pub use missing::{MissingRequests, find_whereabouts, look_up};

/// One request of an order, with what intake knows about it.
pub struct OrderRequest<'a> {
    /// The request.
    pub view: RequestView,
    /// The pseudonym key of its jurisdiction.
    pub key: &'a PseudonymKey,
    /// The records that it could not look at, if it is a search.
    pub gaps: Vec<SearchGap>,
    /// Whether the clerk has finished with it.
    pub is_closed: bool,
    /// Whether a thief may have hidden records from it.
    pub may_lack_records: bool,
    /// The losses that can affect its result.
    pub losses: Vec<Period>,
    /// The thefts and endings that can put a search's links in doubt.
    pub events: DoubtfulEvents,
    /// Whether it found no records, and the approvers have yet to [read its order](crate::reading).
    pub is_unread: bool,
}

/// An order with all of its requests.
pub struct WholeOrder<'a> {
    /// The heading of the letter.
    pub heading: Heading,
    /// The language of the letter.
    pub language: Language,
    /// The details of the order.
    pub order: &'a OrderSaid,
    /// The requests, the oldest first.
    pub requests: &'a [OrderRequest<'a>],
    /// The results of the searches among them, as far as they are known.
    pub searches: &'a [SearchSummary],
    /// The writer's policies, from which a refusal takes its limits.
    pub policies: &'a [&'a Policy],
}

impl WholeOrder<'_> {
    /// Describes the order and the state of its requests, as far as the gate lets the authority
    /// hear them.
    pub fn outline(&self, facts: &Facts) -> Outline {
        let mut outline = self.describe(|view| facts.check_heard(view).is_ok(), &facts.outdated);
        facts.complete(&mut outline);
        outline
    }

    /// Describes the order and the state of its requests, without the gate's checks.
    #[cfg(test)]
    pub(crate) fn unchecked_outline(&self) -> Outline {
        self.describe(|_| true, &[])
    }

    fn describe(&self, is_heard: impl Fn(&RequestView) -> bool, outdated: &[RequestId]) -> Outline {
        let mut targets: Vec<Target> = Vec::new();
        for target in self
            .order
            .targets
            .iter()
            .map(|subject| target(subject, self.order))
        {
            if !targets.contains(&target) {
                targets.push(target);
            }
        }

        let mut heading = self.heading.clone();
        if let Some(address) = &self.order.address {
            heading.authority = format!("{}\n{address}", heading.authority);
        }

        let scope = self.order.scope.as_ref().filter(|scope| !scope.is_current);
        let heard = || {
            self.requests
                .iter()
                .filter(|request| is_heard(&request.view))
        };
        let latest = heard().next_back().map(|request| &request.view.request);
        let mut parts = self.parts(&targets, outdated);
        for part in &mut parts {
            part.is_unmentioned = heard().all(|request| request.view.id != part.request);
        }

        // A request that another has replaced says nothing in the letter. A reservation about a
        // refused one would show that it had found no records.
        let has_result = |request: &&OrderRequest<'_>| {
            parts.iter().any(|part| {
                part.request == request.view.id
                    && !matches!(part.status, Status::Open | Status::Refused(_))
            })
        };
        let results = || heard().filter(has_result);
        let may_lack_records = results().any(|request| request.may_lack_records);
        let losses = results()
            .flat_map(|request| request.losses.clone())
            .collect();

        Outline {
            heading,
            language: self.language,
            legal_basis: latest
                .map(|request| request.legal_basis.clone())
                .unwrap_or_default(),
            issued_at: self.order.issued_at,
            order_date: self.order.order_date,
            period: scope.map(|scope| Period {
                from: scope.from,
                to: scope.to,
            }),
            may_lack_records,
            losses,
            unsearched_before: scope.and_then(|scope| scope.unsearched_before()),
            leaves_out_places: false,
            has_retractions: false,
            has_late_undoing: false,
            has_unchecked_retractions: false,
            parts,
            targets,
        }
    }

    /// Describes the requests that are neither void nor replaced. A repetition takes its targets
    /// from those that a retraction has `outdated`, even if they have disclosed records.
    fn parts(&self, targets: &[Target], outdated: &[RequestId]) -> Vec<Part> {
        let mut parts: Vec<(Part, &RequestView)> = Vec::new();
        for request in self.requests {
            if let Some(part) = self.part(request, targets, outdated) {
                parts.retain_mut(|(earlier, view)| {
                    if outdated.contains(&view.id) && repeats(&part, earlier) {
                        earlier.targets = &earlier.targets - &part.targets;
                        return !earlier.targets.is_empty();
                    }

                    !replaces(&part, earlier, view)
                        || (matches!(earlier.status, Status::NoData { .. })
                            && self.leaves_out_people(&request.view, view))
                });
                parts.push((part, &request.view));
            }
        }

        // A clerk can enter an order's kinds of record or its period in several requests.
        let completed = |(position, (part, view)): (usize, &(Part, &RequestView))| {
            let is_whole = |skips_repeated: bool| {
                let lines: Vec<_> = parts
                    .iter()
                    .enumerate()
                    .filter(|(_, (other, _))| {
                        !other.is_search && other.jurisdiction == part.jurisdiction
                    })
                    .filter(|(at, (_, other))| {
                        !(skips_repeated && *at < position && overlaps(view, other))
                    })
                    .flat_map(|(_, (_, other))| &other.request.scope)
                    .collect();
                let scope = self.order.scope.as_ref();
                scope.is_some_and(|scope| is_covered_by(view, &lines, scope))
            };

            Part {
                is_narrowed: part.is_narrowed && !is_whole(false),
                is_narrower_repeat: part.is_narrowed && is_whole(false) && !is_whole(true),
                ..part.clone()
            }
        };

        parts.iter().enumerate().map(completed).collect()
    }

    /// Returns whether the later request leaves out a subject that a search found and the earlier
    /// request names.
    fn leaves_out_people(&self, later: &RequestView, earlier: &RequestView) -> bool {
        let later = subjects(later);
        let earlier = subjects(earlier);
        self.searches
            .iter()
            .flat_map(|search| search.people.values())
            .flat_map(|(people, _)| people)
            .any(|person| earlier.contains(person) && !later.contains(person))
    }

    /// Returns the positions of the targets whose subjects in the order satisfy `is_wanted`.
    fn positions(
        &self,
        targets: &[Target],
        is_wanted: impl Fn(&String) -> bool,
    ) -> BTreeSet<usize> {
        self.order
            .targets
            .iter()
            .filter(|subject| is_wanted(subject))
            .filter_map(|subject| {
                let named = target(subject, self.order);
                targets.iter().position(|listed| *listed == named)
            })
            .collect()
    }

    /// Describes a request, unless it is void or concerns none of the targets.
    fn part(
        &self,
        request: &OrderRequest<'_>,
        targets: &[Target],
        outdated: &[RequestId],
    ) -> Option<Part> {
        let view = &request.view;
        let scope = subjects(view);

        // A request that follows a search names the people found, and not what was searched for.
        let is_covered = |subject: &String| {
            let found = self
                .searches
                .iter()
                .filter_map(|search| search.people.get(&number_or_address(subject)?.1))
                .flat_map(|(people, _)| people.iter().copied());

            pseudonyms(request.key, subject)
                .into_iter()
                .chain(found)
                .any(|pseudonym| scope.contains(&pseudonym))
        };

        let covered = self.positions(targets, is_covered);
        let status = self.status(request, targets, outdated)?;
        let ordered = self.order.scope.as_ref();
        let retention = match status {
            Status::Open | Status::Refused(_) => Vec::new(),
            _ => retention_of(self.policies, &view.request, ordered, view.logged_at),
        };

        // The cover of opened records has their time.
        let may_deny = match &status {
            Status::NoData { .. } => true,
            // The vaults refuse a search that selects nothing because it had to skip records.
            Status::Searched(_) if view.state == RequestState::NoData => true,
            Status::Searched(report) => report.matches.values().any(|found| found.accounts == 0),
            _ => false,
        };

        let last_address = if matches!(status, Status::NoData { .. }) {
            view.request.last_address_lines().next()
        } else {
            None
        };

        // Opened records stay in the letter even if the search that led to them is not at hand. If
        // the order needs no search, they are those of a mistyped account.
        let may_be_found = targets.iter().any(|target| target.kind.is_some());
        (!covered.is_empty() || (status == Status::Opened && may_be_found)).then(|| Part {
            jurisdiction: view.request.jurisdiction,
            request: view.id,
            is_search: view.request.purpose == Purpose::Search,
            targets: covered,
            is_narrowed: Coverage::within_order(view, self.order, None).is_narrowed,
            is_narrower_repeat: false,
            is_compared: is_compared(view, &self.order.targets),
            retention,
            searched_at: may_deny.then_some(view.logged_at),
            last_address: last_address.map(|line| line.to.start()),
            unasked: Default::default(),
            is_unmentioned: false,
            status,
        })
    }

    fn status(
        &self,
        request: &OrderRequest<'_>,
        targets: &[Target],
        outdated: &[RequestId],
    ) -> Option<Status> {
        let view = &request.view;
        let is_search = view.request.purpose == Purpose::Search;
        let now = self.heading.written_at;
        let summary = self
            .searches
            .iter()
            .find(|search| search.request == view.id);
        let stage = Stage::of(view, &self.order.targets, request.is_unread, now)?;

        Some(match stage {
            _ if view.state.is_disclosed() && summary.is_some() => {
                self.report(request, summary, targets, outdated)
            }
            Stage::Released if !is_search => Status::Opened,
            Stage::Refusal => match refusal_of(view, now) {
                Some(code) => self.refusal(view, code),
                None => Status::Refused(stopped_reasons(self.language)),
            },
            // The letter shows an uncompared denial only if another part has its targets compared.
            Stage::Denial | Stage::Uncompared if is_search => {
                self.report(request, None, targets, outdated)
            }
            Stage::Denial | Stage::Uncompared => {
                // An order for numbers also has a line for each person's matched logins, which says
                // nothing about the others.
                let lines = &view.request.scope;
                let is_for_numbers = |line: &&ScopeLine| line.categories.contains(&Category::Phone);
                let line = lines.iter().find(is_for_numbers).or(lines.first())?;

                Status::NoData {
                    kinds: line.categories.clone(),
                    period: Period {
                        from: line.from.start(),
                        to: line.to.start(),
                    },
                }
            }
            // The result of a search that has been run is not at hand.
            Stage::Released => Status::Open,
            Stage::Missing | Stage::Waiting | Stage::Unread | Stage::Unchecked => Status::Open,
        })
    }

    fn report(
        &self,
        request: &OrderRequest<'_>,
        summary: Option<&SearchSummary>,
        targets: &[Target],
        outdated: &[RequestId],
    ) -> Status {
        let matches: BTreeMap<usize, Matches> = targets
            .iter()
            .enumerate()
            .filter(|(_, target)| target.kind.is_some())
            .filter_map(|(position, target)| {
                let (people, matches) = summary?.people.get(&target.name)?;
                let requested = self.count_requested(request, &target.name, people, outdated);
                Some((
                    position,
                    Matches {
                        requested,
                        doubts: self.link_doubts(request, summary?, target),
                        ..*matches
                    },
                ))
            })
            .collect();

        Status::Searched(SearchReport {
            scopes: search_scope::by_target(request, self.order, targets, &matches),
            matches,
            is_whole: summary.is_some_and(|summary| summary.is_whole),
            gaps: request.gaps.clone(),
            is_closed: request.is_closed,
        })
    }

    /// Counts the `people` whom a search found for the target `name`, and whose records an answered
    /// request has looked up. An `outdated` result does not count, because the letter lacks it.
    fn count_requested(
        &self,
        search: &OrderRequest<'_>,
        name: &str,
        people: &[SubjectPseudonym],
        outdated: &[RequestId],
    ) -> usize {
        // The records of a person to whom another target leads may have been opened for that target
        // alone.
        let of_other_targets: BTreeSet<SubjectPseudonym> = self
            .searches
            .iter()
            .flat_map(|summary| &summary.people)
            .filter(|(target, _)| *target != name)
            .flat_map(|(_, (people, _))| people.iter().copied())
            .chain(
                self.order
                    .targets
                    .iter()
                    .flat_map(|target| pseudonyms(search.key, target)),
            )
            .collect();

        let mut answered = Vec::new();
        for request in self.requests {
            let view = &request.view;
            if view.request.purpose == Purpose::Search
                || view.request.jurisdiction != search.view.request.jurisdiction
                || outdated.contains(&view.id)
            {
                continue;
            }

            let mut requested = subjects(view);
            requested.retain(|person| people.contains(person));
            match self.status(request, &[], outdated) {
                _ if requested.is_empty() => continue,
                Some(Status::Opened) => {
                    requested.retain(|person| !of_other_targets.contains(person))
                }
                Some(Status::NoData { .. }) => {}
                _ => continue,
            }

            answered.push((view, requested));
        }

        let mut in_full: BTreeSet<SubjectPseudonym> = BTreeSet::new();
        let mut most_at_once = 0;
        for (view, requested) in &answered {
            // Narrowed requests may each have asked for something else, so they do not add up. Nor
            // does one count if another asks for more about only some of its people, because the
            // letter would claim that for all of them.
            if !Coverage::within_order(view, self.order, None).is_narrowed {
                in_full.extend(requested);
            } else if answered.iter().all(|(other, its_people)| {
                requested.is_subset(its_people) || !asks_for_more(other, view)
            }) {
                most_at_once = most_at_once.max(requested.len());
            }
        }

        most_at_once.max(in_full.len())
    }

    fn refusal(&self, view: &RequestView, code: RefusalCode) -> Status {
        let draft = Draft {
            heading: self.heading.clone(),
            language: self.language,
            reply: Reply {
                code,
                questions: Vec::new(),
            },
            order: self.order,
            view: Some(view),
            coverage: &Coverage::default(),
            gaps: &[],
            policies: self.policies,
        };
        Status::Refused(refusal_reasons(&draft.grounds(), code, self.language))
    }
}

fn target(subject: &str, order: &OrderSaid) -> Target {
    // Searches and records name a number or an address in its canonical form, however the order
    // writes it.
    let (kind, name) = match number_or_address(subject) {
        Some((kind, name)) => (Some(kind), name),
        None => (None, one_spelling(subject)),
    };

    let ports: BTreeSet<u16> = order
        .connections
        .iter()
        .filter(|connection| kind.is_some() && connection.address.to_string() == name)
        .filter_map(|connection| connection.port)
        .collect();

    Target {
        name,
        kind,
        ports: ports.into_iter().collect(),
    }
}

/// Returns whether a later request answers anew for the targets that it shares with an earlier one.
/// A search also does so for the requests that followed the earlier search, because it can find
/// other people, or nobody.
fn repeats(later: &Part, earlier: &Part) -> bool {
    later.jurisdiction == earlier.jurisdiction
        && (later.is_search || !(earlier.is_search || later.is_narrowed))
}

/// Returns whether a later request takes the place of an earlier one that disclosed nothing. A
/// request for less than the order does not, because the earlier one still says what became of the
/// rest.
fn replaces(later: &Part, earlier: &Part, earlier_view: &RequestView) -> bool {
    (later.jurisdiction, later.is_search) == (earlier.jurisdiction, earlier.is_search)
        && earlier.targets.is_subset(&later.targets)
        && earlier.status != Status::Opened
        && (later.is_search || !later.is_narrowed || is_wrongly_entered(earlier_view))
}

/// Returns whether `first` asks for a kind of record or a time that `second` does not, about
/// whomever.
fn asks_for_more(first: &RequestView, second: &RequestView) -> bool {
    first.request.scope.iter().any(|line| {
        !second.request.scope.iter().any(|other| {
            other.from <= line.from
                && line.to <= other.to
                && line
                    .categories
                    .iter()
                    .all(|kind| other.categories.contains(kind))
        })
    })
}

/// Returns whether two requests ask for some of the same records.
fn overlaps(first: &RequestView, second: &RequestView) -> bool {
    first.request.scope.iter().any(|line| {
        second.request.scope.iter().any(|other| {
            line.subject == other.subject
                && line.from < other.to
                && other.from < line.to
                && line
                    .categories
                    .iter()
                    .any(|kind| other.categories.contains(kind))
        })
    })
}
