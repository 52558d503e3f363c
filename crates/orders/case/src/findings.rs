//! Works out from a case's orders and requests whether its users have to be told, and who they are.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_api::desk::OfRequest;
use bailiwick_api::moment::Moment;
use bailiwick_envelope::case::{Awaited, RequestView};
use bailiwick_envelope::letter_case::other_cases;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::DRILL;
use bailiwick_policy::law::Law;
use bailiwick_policy::vocabulary::Party;
use bailiwick_threshold::{PseudonymKey, named_pseudonym};
use bailiwick_types::account::{named, unmarked};
use bailiwick_types::{Category, Jurisdiction, Name, RequestState, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

/// The fields of an entered order that concern its notice. They are read without the checks of
/// `Order::parse`, which a stored order may not pass.
#[derive(Clone, Deserialize)]
pub struct OrderTerms {
    instrument: Name,
    gag_until: Option<Moment>,
    scope: OrderSubjects,
}

#[derive(Clone, Deserialize)]
struct OrderSubjects {
    subjects: Vec<String>,
}

/// One request of a case.
pub struct CasePart<'a> {
    /// The order for which it was entered.
    pub order: OrderTerms,
    /// The request, or `None` if the vaults have deleted it.
    pub view: Option<RequestView>,
    /// The law of the issuing state, if the desk's policy describes it.
    pub law: Option<&'a Law>,
    /// Whether the request's history has `notice-settled`. The view shows no statements about a
    /// request without a ticket.
    pub is_settled_in_history: bool,
    /// Whether `view` is the desk's copy of a disclosure that a restore has lost. Such a part is in
    /// addition to the one for its entry, because the same request may have been entered again.
    pub is_lost: bool,
}

/// What the desk has last learned about a case's requests.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Findings {
    /// The number of requests that the case had. The findings do not cover later ones.
    pub entries: usize,
    /// Whether none of the requests can disclose anything more.
    pub is_over: bool,
    /// The latest end of secrecy that the orders, the vaults or the case's other arrivals name.
    pub secret_until: Option<Timestamp>,
    /// Whether the order was still secret by the vaults' clock.
    pub is_secret_in_log: bool,
    /// Whether the issuing authority tells the users of any disclosure.
    pub authority_informs: bool,
    /// The order of the latest disclosure, if there was one.
    pub disclosed: Option<Disclosure>,
    /// Whether different orders have disclosed records, so that one text would be false for some
    /// users.
    pub is_mixed: bool,
    /// The disclosures for which `notice-settled` has not been stated.
    pub unsettled: Vec<OfRequest>,
    /// The unsettled disclosures that the vaults have lost. They are not in `unsettled`.
    #[serde(default)]
    pub lost: Vec<OfRequest>,
}

/// The order behind a disclosure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Disclosure {
    /// The issuing state.
    pub forum: Jurisdiction,
    /// The issuing authority.
    pub authority: Name,
    /// The authority's reference.
    pub reference: String,
    /// The law that the order cites.
    pub legal_basis: String,
    /// The time of the last approval.
    pub approved_at: Timestamp,
}

/// The users of a case, each with the kinds of record that were disclosed.
#[derive(Default)]
pub struct Users {
    /// The users whose accounts the desk knows.
    pub named: BTreeMap<String, BTreeSet<Category>>,
    /// The users whom a search has found. The desk knows only their pseudonyms.
    pub unnamed: BTreeMap<(Jurisdiction, SubjectPseudonym), BTreeSet<Category>>,
}

impl CasePart<'_> {
    fn is_over(&self, now: Timestamp) -> bool {
        self.is_lost
            || self.view.as_ref().is_none_or(|view| match view.state {
                RequestState::Disclosed => view.request.not_after <= now,
                state => !state.is_open(),
            })
    }

    /// Returns the request if it has released records to an authority. Searches, drills and users'
    /// requests for their own data do not.
    pub(crate) fn disclosure(&self) -> Option<&RequestView> {
        self.view.as_ref().filter(|view| {
            let request = &view.request;
            let is_own = request.purpose == Purpose::Search
                || self.order.instrument.as_str() == DRILL
                || self
                    .law
                    .is_some_and(|law| law.is_own_office(&request.authority));
            // These are the states in which vaults accept `notice-settled` for a disclosure.
            let is_recalled = view.state == RequestState::Recalled && !view.releases.is_empty();
            !is_own && (view.state.is_disclosed() || is_recalled)
        })
    }

    pub(crate) fn is_settled(&self) -> bool {
        self.is_settled_in_history || self.view.as_ref().is_some_and(is_settled)
    }

    /// The policy may have changed since the disclosure, so the approvers' view of that time
    /// counts too. A single approver cannot suppress a notice.
    fn authority_informs(&self, view: &RequestView) -> bool {
        let assessments = view.case.iter().flat_map(|case| &case.assessments);
        let (agreeing, others): (Vec<_>, Vec<_>) = assessments
            .map(|assessment| assessment.notice.authority_informs)
            .partition(|informs| *informs);
        let by_policy = self.law.map(|law| law.informs(&self.order.instrument));
        by_policy == Some(Party::IssuingAuthority)
            || view.awaited.contains(&Awaited::AuthorityNotice)
            || agreeing.len() >= others.len().max(1)
    }
}

fn is_settled(view: &RequestView) -> bool {
    let mut statements = view.case.iter().flat_map(|case| &case.statements);
    view.state == RequestState::Closed
        || statements.any(|statement| statement.what == Stated::NoticeSettled)
}

impl Findings {
    /// Works the findings out from all of a case's requests.
    pub fn new(parts: &[CasePart<'_>], now: Timestamp) -> Self {
        let mut findings = Self {
            entries: parts.iter().filter(|part| !part.is_lost).count(),
            is_over: parts.iter().all(|part| part.is_over(now)),
            ..Self::default()
        };
        for part in parts {
            let mut awaited = part.view.iter().flat_map(|view| &view.awaited);
            let in_log = awaited.find_map(|awaited| match awaited {
                Awaited::Secrecy(until) => Some(*until),
                _ => None,
            });

            let ordered = part.order.gag_until.map(|until| until.0);
            findings.is_secret_in_log |= in_log.is_some();
            findings.secret_until = findings.secret_until.max(ordered).max(in_log);

            let Some(view) = part.disclosure() else {
                continue;
            };

            let request = &view.request;
            let decided = view
                .decisions
                .iter()
                .map(|approval| approval.statement.decided_at);
            findings.authority_informs |= part.authority_informs(view);
            findings.is_mixed |= findings.disclosed.as_ref().is_some_and(|earlier| {
                earlier.authority != request.authority || earlier.reference != request.reference
            });
            findings.disclosed = Some(Disclosure {
                forum: request.forum,
                authority: request.authority.clone(),
                reference: request.reference.clone(),
                legal_basis: request.legal_basis.clone(),
                approved_at: decided.fold(view.logged_at, Timestamp::max).min(now),
            });

            if !part.is_settled() {
                let list = if part.is_lost {
                    &mut findings.lost
                } else {
                    &mut findings.unsettled
                };

                list.push(OfRequest {
                    jurisdiction: request.jurisdiction,
                    request: view.id,
                });
            }
        }

        findings
    }
}

impl Users {
    /// Lists the subjects of the disclosures. An account that the order names is left out if no
    /// approved request covers it.
    pub fn new<'a>(
        parts: &[CasePart<'_>],
        key: impl Fn(Jurisdiction) -> Option<&'a PseudonymKey>,
    ) -> Self {
        let mut users = Self::default();
        for part in parts {
            let Some(view) = part.disclosure() else {
                continue;
            };

            let jurisdiction = view.request.jurisdiction;
            let accounts = key(jurisdiction).map(|key| accounts_by_pseudonym(&part.order, key));
            let scope = &view.request.scope;
            let aliases = key(jurisdiction).map_or_else(BTreeMap::new, |key| key.aliases_in(scope));
            for line in scope
                .iter()
                .filter(|line| !aliases.contains_key(&line.subject))
            {
                let kinds = match accounts.as_ref().and_then(|known| known.get(&line.subject)) {
                    Some(account) => users.named.entry(account.clone()).or_default(),
                    None => users
                        .unnamed
                        .entry((jurisdiction, line.subject))
                        .or_default(),
                };
                kinds.extend(&line.categories);
            }
        }

        users
    }

    /// Gives the users of a jurisdiction the accounts that a list has for their pseudonyms.
    pub fn name(
        &mut self,
        jurisdiction: Jurisdiction,
        accounts: BTreeMap<SubjectPseudonym, String>,
    ) {
        for (subject, account) in accounts {
            if let Some(kinds) = self.unnamed.remove(&(jurisdiction, subject)) {
                self.named.entry(account).or_default().extend(kinds);
            }
        }
    }
}

/// Maps every spelling of the order's accounts to the first one, so that a user is told once.
fn accounts_by_pseudonym(
    order: &OrderTerms,
    key: &PseudonymKey,
) -> BTreeMap<SubjectPseudonym, String> {
    let mut accounts = BTreeMap::new();
    for subject in &order.scope.subjects {
        let spellings = named(subject).unwrap_or_default();
        let Some(first) = spellings.first() else {
            continue;
        };
        for spelling in spellings.iter().chain(&other_cases(subject)) {
            accounts
                .entry(named_pseudonym(key, spelling))
                .or_insert_with(|| unmarked(first).to_owned());
        }
    }
    accounts
}
