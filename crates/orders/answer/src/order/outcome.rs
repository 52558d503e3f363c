//! Decides what the letter says of each target of an order.
//!
//! # Security
//! A request that is refused or still open exists only because some of its targets have records.
//! The letter must not show which ones, or where. Three rules see to that:
//!
//! 1. Such a request stands for every target that its jurisdiction might have been asked about, and
//!    not only for those that it names.
//! 2. Beside it, that jurisdiction says "not held" only in an answer that its committees have
//!    released.
//! 3. Beside it, no other jurisdiction says "not held" without its committees, because the rest
//!    would be the place.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_types::{Category, Jurisdiction, Timestamp};

use super::{Enclosure, Matches, Outline, Part, SearchReport, Status, Target};
use crate::cover::{AddressUse, Period};
use crate::record::AnswerRecord;
use crate::spelling::OddSpelling;

/// One statement about a target. A number that follows `part` is a position in [`Outline::parts`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outcome {
    /// An enclosure has records of the target.
    Disclosed {
        /// The part.
        part: usize,
        /// The accounts that the records belong to.
        accounts: BTreeSet<String>,
        /// The number of records.
        records: usize,
        /// Whether the target is an address, and the logins do not match each of the order's ports
        /// and times.
        is_doubtful: bool,
    },
    /// The request's records were opened, but their package is not at hand. It may never have been
    /// sent.
    NotEnclosed,
    /// An enclosure has records that it links to no target, and that may be this one's.
    Unassigned {
        /// The part.
        part: usize,
    },
    /// The part's jurisdiction has no records of the target.
    NotHeld {
        /// The part.
        part: usize,
    },
    /// The number or address leads to an account, but the part's jurisdiction has none of the
    /// records asked for.
    NothingOfAccount {
        /// The part.
        part: usize,
    },
    /// Several accounts match and all were looked up. The part's jurisdiction has no records of
    /// those that are not named.
    NothingOfAccounts {
        /// The part.
        part: usize,
        /// The number of accounts that match.
        matching: usize,
    },
    /// The number led to an account that confirmed a number again before the period.
    FormerHolder {
        /// The part.
        part: usize,
        /// The account's position among the former holders of the part's enclosure.
        holder: usize,
    },
    /// This many accounts used the address, but none with a port that the order names.
    OtherPorts(usize),
    /// This many accounts match, and the order does not single one out.
    Ambiguous(usize),
    /// This many accounts used the address, and none is shown to have done so at the order's time.
    NoneFits(usize),
    /// This many accounts had the number one after another, which is more than one order may name.
    SuccessiveHolders(usize),
    /// The part is a search that found nobody, but could not examine all records.
    SearchIncomplete {
        /// The part.
        part: usize,
    },
    /// Some of the work on the target is not finished.
    Open,
    /// The order is not carried out for the target, beyond what the other statements say.
    Refused,
    /// Only some of the kinds of record or some of the period were looked up.
    RestNotSearched,
    /// No request asked for the target's records.
    NotSearched,
    /// Several jurisdictions have records of the number or address, and the order singles out no
    /// account.
    Shared,
    /// Several jurisdictions have users of the address, and none is shown to have had the order's
    /// port and time.
    NoneFitsAnywhere,
    /// The part's answer has no record of the target, but lacks records that did not open.
    Unreadable {
        /// The part.
        part: usize,
    },
    /// The account has no records, but its id has an [`OddSpelling`], so another may be meant.
    OddSpelling,
}

impl Outcome {
    /// Returns the part whose jurisdiction has no records, if the statement says that.
    pub(super) fn denial(&self) -> Option<usize> {
        match self {
            Self::NotHeld { part }
            | Self::NothingOfAccount { part }
            | Self::NothingOfAccounts { part, .. } => Some(*part),
            _ => None,
        }
    }

    /// Returns whether the letter cannot tell what an opened request has found.
    fn is_unknown(&self) -> bool {
        matches!(self, Self::NotEnclosed | Self::Unassigned { .. })
    }
}

/// Returns the statements about each target, in the sequence of [`Outline::targets`]. Every target
/// has at least one.
pub fn outcomes(outline: &Outline, enclosures: &[Enclosure]) -> Vec<BTreeSet<Outcome>> {
    let about = |(position, target)| {
        let target = TargetInOrder {
            outline,
            enclosures,
            position,
            target,
        };
        target.outcomes()
    };
    outline.targets.iter().enumerate().map(about).collect()
}

struct TargetInOrder<'a> {
    outline: &'a Outline,
    enclosures: &'a [Enclosure],
    position: usize,
    target: &'a Target,
}

impl TargetInOrder<'_> {
    fn outcomes(&self) -> BTreeSet<Outcome> {
        let parts = &self.outline.parts;
        let places: BTreeSet<Jurisdiction> = parts.iter().map(|part| part.jurisdiction).collect();
        let mut outcomes = BTreeSet::new();
        for place in places {
            outcomes = merge(outcomes, self.in_jurisdiction(place));
        }

        let is_unapproved = |outcome: &Outcome| {
            let part = outcome.denial();
            part.is_some_and(|part| parts[part].has_no_records())
        };
        if outcomes.contains(&Outcome::Open) || outcomes.contains(&Outcome::Refused) {
            let hide = |outcome: Outcome| match outcome {
                _ if !is_unapproved(&outcome) => Some(outcome),
                // The letter then reads as it would if the request about the other accounts were
                // refused or open.
                Outcome::NothingOfAccounts { part, matching } => self
                    .parts_in(parts[part].jurisdiction)
                    .any(|(_, other)| other.status == Status::Opened && self.is_in(other))
                    .then_some(Outcome::Ambiguous(matching)),
                _ => None,
            };
            outcomes = outcomes.into_iter().filter_map(hide).collect();
        }

        let is_denial = |outcome: &Outcome| outcome.denial().is_some();
        let is_compared = parts
            .iter()
            .any(|part| part.is_compared && !part.is_unmentioned && self.is_in(part));
        if !is_compared && outcomes.iter().any(is_denial) {
            outcomes.retain(|outcome| !is_denial(outcome));
            outcomes.insert(Outcome::Open);
        }

        // This comes after the rules that hide a denial, because it shows as much as one.
        let is_disclosed = |outcome: &Outcome| matches!(outcome, Outcome::Disclosed { .. });
        if outcomes.iter().any(is_denial)
            && !outcomes.iter().any(is_disclosed)
            && OddSpelling::of(&self.target.name).is_some()
        {
            outcomes.retain(|outcome| !is_denial(outcome) && *outcome != Outcome::RestNotSearched);
            outcomes.insert(Outcome::OddSpelling);
        }

        if outcomes.is_empty() {
            // The clerk enters an order's accounts only after its search.
            let is_early = parts
                .iter()
                .any(|part| self.outline.is_unfinished(part) && !part.is_unmentioned);
            outcomes.insert(if is_early {
                Outcome::Open
            } else {
                self.in_unexplained_part().unwrap_or(Outcome::NotSearched)
            });
        }

        outcomes
    }

    /// Returns the statement about a number or an address that an opened request may cover. Without
    /// the result of the search, intake cannot tell which targets led to that request.
    fn in_unexplained_part(&self) -> Option<Outcome> {
        self.target.kind?;
        self.outline
            .parts
            .iter()
            .enumerate()
            .filter(|(_, part)| part.status == Status::Opened && part.targets.is_empty())
            .map(|(number, part)| self.in_package(number, part))
            .find(Outcome::is_unknown)
    }

    /// Returns whether a part covers the target. Its package knows that better than intake, which
    /// may lack the result of the search, or may have found the same account through another
    /// target.
    fn is_in(&self, part: &Part) -> bool {
        let is_listed = part.targets.contains(&self.position);
        self.enclosure(part).map_or(is_listed, |enclosure| {
            let is_left_out = enclosure.cover.left_out.contains(&self.target.name);
            (is_listed && !is_left_out) || !self.records_in(enclosure).is_empty()
        })
    }

    fn enclosure(&self, part: &Part) -> Option<&Enclosure> {
        let is_its = |enclosure: &&Enclosure| enclosure.request == part.request;
        let enclosure = self.enclosures.iter().find(is_its);
        enclosure.filter(|_| part.status == Status::Opened)
    }

    fn records_in<'e>(&self, enclosure: &'e Enclosure) -> Vec<&'e AnswerRecord> {
        let name = self.target.name.as_str();
        let is_of_target = |record: &&AnswerRecord| match self.target.kind {
            None => record.account == name,
            Some(_) => record.targets().any(|target| target.name == name),
        };
        enclosure.records.iter().filter(is_of_target).collect()
    }

    /// Says that a request about the target has no records of it.
    fn denial(&self, part: usize) -> Outcome {
        match self.target.kind {
            None => Outcome::NotHeld { part },
            Some(_) => Outcome::NothingOfAccount { part },
        }
    }

    /// Returns the parts that a jurisdiction decides on, with their positions.
    fn parts_in(&self, place: Jurisdiction) -> impl Iterator<Item = (usize, &Part)> + Clone {
        let parts = self.outline.parts.iter().enumerate();
        parts.filter(move |(_, part)| part.jurisdiction == place && !part.is_unmentioned)
    }

    fn in_jurisdiction(&self, place: Jurisdiction) -> Vec<Outcome> {
        let parts = self.parts_in(place);
        let own = parts.clone().filter(|(_, part)| self.is_in(part));
        let is_opened = own.clone().any(|(_, part)| part.status == Status::Opened);
        let may_be_asked = self.target.kind.is_none() || own.clone().next().is_some();
        let stands_for = |part: &Part| match part.status {
            Status::Searched(_) => may_be_asked && !is_opened,
            _ => self.is_in(part) || (!part.is_search && may_be_asked && !is_opened),
        };
        let mut outcomes: Vec<Outcome> = parts
            .filter(|(_, part)| stands_for(part))
            .filter_map(|(_, part)| match part.status {
                Status::Refused(_) => Some(Outcome::Refused),
                _ => self.outline.is_unfinished(part).then_some(Outcome::Open),
            })
            .collect();
        if !is_opened && !outcomes.is_empty() {
            return outcomes;
        }

        let has_request = own.clone().any(|(_, part)| !part.is_search);
        let mut is_narrowed = Vec::new();
        let mut has_outdated_denial = false;
        let has_rest =
            |part: &Part, is_repeat| part.is_narrowed || (is_repeat && part.is_narrower_repeat);
        for (number, part) in own.clone() {
            let outcome = match &part.status {
                Status::Opened => self.in_package(number, part),
                Status::NoData { .. } => self.denial(number),
                Status::Searched(report) if !has_request => match self.in_search(number, report) {
                    Some(outcome) => outcome,
                    None => continue,
                },
                _ => continue,
            };

            if outcome.denial().is_some() && self.is_contradicted(part) {
                has_outdated_denial = true;
                continue;
            }

            let is_complete = self.is_fully_searched(part, &outcome);
            is_narrowed.push(has_rest(part, has_outdated_denial) && !is_complete);
            outcomes.push(outcome);
        }

        let matches = own.filter_map(|(_, part)| match &part.status {
            Status::Searched(report) => report.matches.get(&self.position),
            _ => None,
        });
        let mut matches = matches.max_by_key(|matches| matches.accounts).copied();
        self.add_former_holders(place, &mut outcomes, &mut matches);
        if let Some(matches) = matches {
            self.add_other_matches(&mut outcomes, matches);
        }
        if !is_narrowed.is_empty() && !is_narrowed.contains(&false) {
            outcomes.push(Outcome::RestNotSearched);
        }

        outcomes
    }

    /// Returns whether a part is a search that covers all that the order asks about the target.
    fn is_fully_searched(&self, part: &Part, outcome: &Outcome) -> bool {
        let Status::Searched(report) = &part.status else {
            return false;
        };
        let scope = report.scopes.get(&self.position);
        // If nobody fits around the order's times, a login in the rest of the period still may.
        let fits_nobody = matches!(
            outcome,
            Outcome::NotHeld { .. } | Outcome::OtherPorts(_) | Outcome::NoneFits(_)
        );
        scope.is_some_and(|scope| scope.is_complete && !(fits_nobody && scope.period.is_some()))
    }

    /// Returns whether a request without records of the target may be contradicted by another one
    /// in its jurisdiction. Records can be stored or deleted between two requests.
    fn is_contradicted(&self, empty: &Part) -> bool {
        let is_denied = |record: &&AnswerRecord| match &empty.status {
            Status::NoData { kinds, period } => is_within(record, kinds, *period),
            _ => true,
        };
        self.parts_in(empty.jurisdiction)
            .filter(|(_, other)| other.status == Status::Opened && self.is_in(other))
            .any(|(_, other)| {
                self.enclosure(other)
                    .is_none_or(|enclosure| self.records_in(enclosure).iter().any(is_denied))
            })
    }

    /// Adds the accounts that turned out to have left before the period. They no longer count among
    /// the search's `matches`, and the letter does not say that they have no records.
    fn add_former_holders(
        &self,
        place: Jurisdiction,
        outcomes: &mut Vec<Outcome>,
        matches: &mut Option<Matches>,
    ) {
        // Several requests can be about the same account.
        let mut former = BTreeMap::new();
        for (part, request) in self.parts_in(place) {
            let Some(enclosure) = self.enclosure(request) else {
                continue;
            };

            let holders = &enclosure.cover.former_holders;
            for (holder, facts) in holders.iter().enumerate() {
                if facts.number == self.target.name {
                    // Two accounts of one request can have left in the same minute.
                    let alike = holders[..holder].iter().filter(|other| *other == facts);
                    former.insert(
                        (&facts.confirmed_again, alike.count()),
                        Outcome::FormerHolder { part, holder },
                    );
                }
            }
        }

        if former.is_empty() {
            return;
        }

        let mut rest = matches.as_mut();
        if let Some(rest) = &mut rest {
            rest.accounts = rest.accounts.saturating_sub(former.len());
            rest.requested = rest.requested.saturating_sub(former.len());
        }

        if rest.as_ref().is_none_or(|rest| rest.requested == 0) {
            outcomes.retain(|outcome| outcome.denial().is_none());
            let unnamed = rest.map_or(0, |rest| rest.accounts);
            if outcomes.is_empty() && unnamed > 0 {
                outcomes.push(Outcome::Ambiguous(unnamed));
            }
        }

        outcomes.extend(former.into_values());
    }

    /// Says how many accounts match, unless the letter names them all. If the clerk has chosen only
    /// some, that those have no records says nothing about the others.
    fn add_other_matches(&self, outcomes: &mut Vec<Outcome>, matches: Matches) {
        let parts = &self.outline.parts;
        let mut named = BTreeSet::new();
        let mut disclosing = None;
        for outcome in outcomes.iter() {
            if let Outcome::Disclosed { part, accounts, .. } = outcome {
                named.extend(accounts);
                disclosing = Some(*part);
            }
        }

        let matching = matches.accounts;
        let Some(part) = disclosing.or_else(|| outcomes.iter().find_map(Outcome::denial)) else {
            return;
        };
        if matching <= named.len().max(1) {
            return;
        }

        if matches.requested < matching {
            outcomes.retain(|outcome| outcome.denial().is_none());
            outcomes.push(if matches.is_shared {
                Outcome::Shared
            } else {
                Outcome::Ambiguous(matching)
            });
        } else if disclosing.is_none() {
            for outcome in outcomes.iter_mut() {
                if let Some(part) = outcome.denial() {
                    *outcome = Outcome::NothingOfAccounts { part, matching };
                }
            }

            let status = |outcome: &Outcome| outcome.denial().map(|part| &parts[part].status);
            outcomes
                .dedup_by(|next, first| status(next).is_some() && status(next) == status(first));
        } else if !outcomes.iter().any(Outcome::is_unknown) && !self.has_withheld_logins() {
            // No committee has released what a request without records says, so the statement must
            // not pass for the annex's.
            let part = self
                .parts_in(parts[part].jurisdiction)
                .find(|(_, other)| {
                    matches!(other.status, Status::NoData { .. }) && self.is_in(other)
                })
                .map_or(part, |(empty, _)| empty);
            outcomes.retain(|outcome| outcome.denial().is_none());
            outcomes.push(Outcome::NothingOfAccounts { part, matching });
        }
    }

    /// Returns whether an annex leaves out an account because its opened logins have other ports.
    /// The annex says so itself.
    fn has_withheld_logins(&self) -> bool {
        self.enclosures
            .iter()
            .flat_map(|enclosure| &enclosure.cover.addresses)
            .any(|search| {
                search.address.to_string() == self.target.name && !search.other_logins.is_empty()
            })
    }

    /// Returns the result of a search, unless a better match in another jurisdiction answers for
    /// it.
    fn in_search(&self, part: usize, report: &SearchReport) -> Option<Outcome> {
        let has_gap = report
            .gaps
            .iter()
            .any(|gap| Some(gap.category) == self.target.kind);
        let Some(matches) = report.matches.get(&self.position) else {
            return Some(if self.outline.parts[part].has_no_records() && !has_gap {
                Outcome::NotHeld { part }
            } else {
                Outcome::SearchIncomplete { part }
            });
        };

        Some(match matches.accounts {
            0 if has_gap || !report.is_whole => Outcome::SearchIncomplete { part },
            _ if matches.is_outranked => return None,
            _ if matches.is_shared => Outcome::Shared,
            _ if matches.unfitting_users > 0 && !report.is_whole => {
                Outcome::SearchIncomplete { part }
            }
            _ if matches.unfitting_users > 0 => Outcome::NoneFits(matches.unfitting_users),
            0 if matches.other_ports > 0 => Outcome::OtherPorts(matches.other_ports),
            0 => Outcome::NotHeld { part },
            several if matches.is_ambiguous && matches.is_successive => {
                Outcome::SuccessiveHolders(several)
            }
            several if matches.is_ambiguous => Outcome::Ambiguous(several),
            _ => Outcome::NotSearched,
        })
    }

    fn in_package(&self, number: usize, part: &Part) -> Outcome {
        let Some(enclosure) = self.enclosure(part) else {
            return Outcome::NotEnclosed;
        };

        let name = self.target.name.as_str();
        let records = self.records_in(enclosure);
        if !records.is_empty() {
            return Outcome::Disclosed {
                part: number,
                accounts: records
                    .iter()
                    .map(|record| record.account.clone())
                    .collect(),
                records: records.len(),
                is_doubtful: self.target.kind == Some(Category::Ip)
                    && !is_exact_match(enclosure, name),
            };
        }

        // Records that no target accounts for could be this one's.
        let is_named = |record: &AnswerRecord| {
            record.found_by.is_some()
                || self
                    .outline
                    .targets
                    .iter()
                    .any(|target| target.name == record.account)
        };
        if !enclosure.records.iter().all(is_named) {
            return Outcome::Unassigned { part: number };
        }

        if enclosure.cover.unreadable_records > 0 {
            return Outcome::Unreadable { part: number };
        }

        let ruled_out = enclosure.cover.addresses.iter().find(|search| {
            self.target.kind.is_some()
                && search.address.to_string() == name
                && search.accounts.is_empty()
                && search.other_ports > 0
        });
        let Some(search) = ruled_out else {
            return self.denial(number);
        };

        match search.accounts_found {
            // The ports of the remaining accounts have not been compared.
            Some(found) if found > search.other_ports => Outcome::NoneFits(found),
            _ => Outcome::OtherPorts(search.other_ports),
        }
    }
}

/// Adds a further jurisdiction's statements. If both count users of an address, neither count
/// stays: an account has another pseudonym in each, so their sum could count it twice.
fn merge(mut all: BTreeSet<Outcome>, further: Vec<Outcome>) -> BTreeSet<Outcome> {
    let has_users = |outcome: &Outcome| {
        matches!(
            outcome,
            Outcome::OtherPorts(_) | Outcome::NoneFits(_) | Outcome::NoneFitsAnywhere
        )
    };
    let is_in_both = all.iter().any(has_users) && further.iter().any(has_users);
    all.extend(further);
    if is_in_both {
        all.retain(|outcome| !has_users(outcome));
        all.insert(Outcome::NoneFitsAnywhere);
    }
    all
}

/// Returns whether each use of `address` that the order names has a login with its port and second,
/// and each account that the enclosure names for it has such a login.
fn is_exact_match(enclosure: &Enclosure, address: &str) -> bool {
    let Some(search) = enclosure
        .cover
        .addresses
        .iter()
        .find(|search| search.address.to_string() == address)
    else {
        return false;
    };

    let has_login = |account: &String, used: &AddressUse| {
        let is_match = |login| search.is_login_of(account, login) && used.is_matched_by(login);
        enclosure.records.iter().any(is_match)
    };
    let accounts = &search.accounts;
    let uses = &search.ordered;

    (1..=uses.len()).contains(&accounts.len())
        && uses
            .iter()
            .all(|used| accounts.iter().any(|account| has_login(account, used)))
        && accounts
            .iter()
            .all(|account| uses.iter().any(|used| has_login(account, used)))
}

/// Returns whether a record may be of one of these kinds and of this period.
fn is_within(record: &AnswerRecord, kinds: &[Category], period: Period) -> bool {
    let instant = |text: &String| Timestamp::parse_rfc3339(text).ok();
    let (first, last) = if record.kind == Category::Ip.as_str() {
        (Some(&record.at), Some(&record.at))
    } else {
        (record.from.as_ref(), record.until.as_ref())
    };
    kinds.iter().any(|kind| kind.as_str() == record.kind)
        && first
            .and_then(instant)
            .is_none_or(|first| first < period.to)
        && last
            .and_then(instant)
            .is_none_or(|last| period.from <= last)
}
