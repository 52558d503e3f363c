//! The rules over the request itself, its decisions, its log and its recipient: R14 to R18, R26 and
//! R28 to R30.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use bailiwick_envelope::approval::RefusalCode as Code;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_types::limits::SELECTION_RECORDS;
use bailiwick_types::{Category, Digest, Name, Role, Slot};

use super::{Context, Ruling, failed, not_applicable, passed};
use crate::case::{AttributionPoint, CaseFacts};
use crate::facts::{RequestFacts, Stage};
use crate::policy::Policy;
use crate::reason::Reason;
use crate::vocabulary::Route;

/// "R14 identifiers well-formed, unique": no line is empty, no subject is asked twice for the same
/// kind and minute, no subject is the nil pseudonym.
pub(super) fn identifiers_unique(facts: &RequestFacts<'_>) -> Ruling {
    let scope = &facts.request.scope;
    let evidence = format!("{} scope lines", scope.len());
    let reason = if scope.is_empty() {
        Reason::ScopeEmpty
    } else if scope.iter().any(|line| line.subject.0 == [0; 16]) {
        Reason::SubjectNil
    } else if scope.iter().any(|line| line.categories.is_empty()) {
        Reason::KindsMissing
    } else if facts.request.purpose == Purpose::Search
        && scope.iter().any(|line| line.categories.len() != 1)
    {
        Reason::SeveralKindsOfIdentifier
    } else if overlaps(scope) {
        Reason::AskedTwice
    } else {
        return passed(evidence);
    };
    failed(Code::ManifestErrors, reason, evidence)
}

/// Sorted by start within each subject and kind, so that only neighbours can overlap.
fn overlaps(scope: &[ScopeLine]) -> bool {
    let mut windows: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for line in scope {
        for category in &line.categories {
            let key = (line.subject, *category);
            windows.entry(key).or_default().push((line.from, line.to));
        }
    }
    windows.values_mut().any(|list| {
        list.sort_unstable();
        list.windows(2).any(|pair| pair[1].0 < pair[0].1)
    })
}

/// "R15 window bounded, not in the future, within policy maximum"; and a long window under the
/// purpose `identify` is a history, which a person must look at. A number is looked for in all that is stored.
pub(super) fn window_bounded(context: &Context<'_>) -> Ruling {
    let (policy, facts) = (context.policy, context.facts);
    let limits = policy.limits();
    let request = facts.request;
    let is_search = request.purpose == Purpose::Search;
    let length = |line: &ScopeLine| line.to.0.saturating_sub(line.from.0);
    let is_bounded = |line: &&ScopeLine| !is_search || line.categories.contains(&Category::Ip);
    let longest = request
        .scope
        .iter()
        .filter(is_bounded)
        .map(length)
        .max()
        .unwrap_or(0);
    let allowed = match policy.search().filter(|_| is_search) {
        Some(search) => search.max_minutes,
        None => limits.max_window_minutes,
    };
    let evidence = format!("{longest} of {allowed} minutes");
    if request.scope.iter().any(|line| line.from >= line.to) {
        return failed(Code::ManifestErrors, Reason::WindowReversed, evidence);
    }
    // Rounding outward may end a window at most one minute after now.
    if request
        .scope
        .iter()
        .any(|line| line.to.0 > facts.now.minute().0.saturating_add(1))
    {
        return failed(Code::ManifestErrors, Reason::WindowInFuture, evidence);
    }
    let most = context
        .terms()?
        .map_or(u32::MAX, |terms| terms.max_window_minutes);
    let limit = allowed.min(most);
    if longest > limit {
        let evidence = format!("{longest} minutes; the limit is {limit}");
        return failed(Code::Overbroad, Reason::WindowTooLong, evidence);
    }
    if let Some(case) = facts.case
        && let Some(ruling) = points_exact(case, context, &evidence)
    {
        return ruling;
    }
    let history = |line: &ScopeLine| {
        let bound = limits
            .max_identify_minutes
            .unwrap_or(limits.max_window_minutes);
        line.categories.contains(&Category::Ip) && length(line) > bound
    };
    if request.purpose == Purpose::Identify && request.scope.iter().any(history) {
        return context.reviewed(Reason::IdentificationOverHistory, evidence);
    }
    passed(evidence)
}

/// "an IP attribution has exact instant (and port for shared IPv4)"; and an address that no
/// provider can have seen from outside attributes nothing. `None` when nothing stands against it.
fn points_exact(case: &CaseFacts, context: &Context<'_>, evidence: &str) -> Option<Ruling> {
    let wrong = |point: &AttributionPoint| {
        let vague = Code::InsufficientInformation;
        let bad = Code::ManifestErrors;
        if !is_public(point.address) {
            Some((bad, Reason::AddressNotPublic))
        } else if point.at.is_none() {
            Some((vague, Reason::InstantMissing))
        } else if point.at.is_some_and(|at| at > context.facts.now) {
            Some((bad, Reason::InstantInFuture))
        } else if point.port == Some(0) {
            Some((bad, Reason::PortZero))
        } else if point.address.is_ipv4() && point.shared == Some(true) && point.port.is_none() {
            Some((vague, Reason::PortMissing))
        } else {
            None
        }
    };
    if let Some((code, reason)) = case.points.iter().find_map(wrong) {
        return Some(failed(code, reason, evidence));
    }
    let unsure = |point: &AttributionPoint| {
        point.address.is_ipv4() && point.shared.is_none() && point.port.is_none()
    };
    case.points
        .iter()
        .any(unsure)
        .then(|| context.reviewed(Reason::PortMayBeMissing, evidence))
}

/// Whether an address can be seen on the open internet: neither private, shared by a carrier's
/// translation, for documentation, mapped, local, nor reserved.
fn is_public(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(v4) => {
            let [first, second, third, _] = v4.octets();
            !(v4.is_private()
                || v4.is_loopback()
                || v4.is_link_local()
                || v4.is_documentation()
                || v4.is_multicast()
                || first == 0
                || first >= 240
                || (first == 100 && (64..128).contains(&second))
                || (first == 198 && (second & 0xfe) == 18)
                || (first == 192 && second == 0 && third == 0))
        }
        IpAddr::V6(v6) => {
            let documentation = v6.segments()[..2] == [0x2001, 0x0db8];
            !documentation && v6.to_ipv4_mapped().is_none() && (v6.segments()[0] & 0xe000) == 0x2000
        }
    }
}

/// "R16 number of subjects within policy maximum; no ranges, no wildcards", and the cap on records.
pub(super) fn subjects_and_records(context: &Context<'_>) -> Ruling {
    let (policy, facts) = (context.policy, context.facts);
    if let Some(several) = several_people(policy, facts) {
        return several;
    }
    let limits = policy.limits();
    let request = facts.request;
    let subjects: BTreeSet<_> = request.scope.iter().map(|line| line.subject).collect();
    let named = facts
        .case
        .and_then(|case| named_subjects(&case.order.scope.subjects, request.purpose))
        .unwrap_or(usize::MAX);
    let count = subjects.len().min(named);
    let most = context
        .terms()?
        .map_or(u32::MAX, |terms| terms.max_subjects);
    let max_subjects = limits.max_subjects.min(most);
    let max_records = match request.purpose {
        Purpose::Identify | Purpose::History => limits.max_records,
        // It selects sessions, of which nothing is disclosed.
        Purpose::Search => SELECTION_RECORDS,
    };
    let evidence = format!(
        "{count} of {max_subjects} subjects, cap {} of {max_records} records, {} selected",
        request.cap,
        facts
            .selected
            .map_or("none yet".to_owned(), |n| n.to_string()),
    );
    let reason = if subjects.is_empty() {
        Reason::SubjectsMissing
    } else if count > max_subjects as usize {
        Reason::TooManySubjects
    } else if request.cap == 0 || request.cap > max_records {
        Reason::CapOutOfRange
    } else if facts
        .selected
        .is_some_and(|selected| selected > request.cap)
    {
        Reason::MoreThanCap
    } else {
        return passed(evidence);
    };
    failed(Code::Overbroad, reason, evidence)
}

/// How many subjects an order names, if its request may have several lines for one of them: for each spelling of an account,
/// or in a search for each form of a number.
fn named_subjects(subjects: &[String], purpose: Purpose) -> Option<usize> {
    if purpose == Purpose::Search {
        return Some(subjects.len());
    }
    // A number or an address is no account, and may stand for several people.
    let accounts = subjects
        .iter()
        .map(|one| bailiwick_types::account::canonical(one).ok())
        .collect::<Option<BTreeSet<_>>>()?;
    (accounts.len() < subjects.len()).then_some(accounts.len())
}

/// A number or an address that stands for more people than the custody jurisdiction's policy allows: the authority can say more
/// of whom it means.
fn several_people(policy: &Policy, facts: &RequestFacts<'_>) -> Option<Ruling> {
    let is_custody = policy.jurisdiction() == facts.request.jurisdiction;
    let (people, allowed) = (facts.people, policy.search()?.max_people);
    (is_custody && people > allowed).then(|| {
        let (code, reason) = (Code::InsufficientInformation, Reason::SeveralPeople);
        let evidence = format!("{people} people by one number or address, {allowed} allowed");
        failed(code, reason, evidence)
    })
}

/// "R17 kinds within {ip, phone}": among those that the policy allows. Whether somebody is looked for by a number or an
/// address, the custody jurisdiction's policy says, too; a search is for what its order asks.
pub(super) fn kinds_allowed(context: &Context<'_>) -> Ruling {
    let (policy, facts) = (context.policy, context.facts);
    let request = facts.request;
    let named: BTreeSet<Category> = request
        .scope
        .iter()
        .flat_map(|line| line.categories.iter().copied())
        .collect();
    let is_search = request.purpose == Purpose::Search;
    let order = facts.case.map(|case| &case.order);
    let (asked, purpose) = match order.filter(|_| is_search) {
        Some(order) => (&order.scope.kinds, order.scope.purpose),
        None => (&named, request.purpose),
    };
    let evidence = format!(
        "{} kinds asked, {} allowed",
        asked.len(),
        policy.kinds().len()
    );
    if policy.jurisdiction() == request.jurisdiction {
        let is_allowed = |kind: &Category| policy.allows_search(*kind);
        if is_search && !named.iter().all(is_allowed) {
            return failed(Code::ServiceNotCovered, Reason::SearchNotAllowed, evidence);
        }
        if let Some(kind) = order.and_then(|order| order.not_searched(policy)) {
            let reason = match kind {
                Category::Phone => Reason::NumberForAccount,
                Category::Ip => Reason::AddressForAccount,
            };
            return failed(Code::ServiceNotCovered, reason, evidence);
        }
    }
    let terms = context.terms()?;
    let kinds = terms.map_or(policy.kinds(), |terms| &terms.kinds);
    let reason = if asked.is_empty() || !asked.is_subset(policy.kinds()) {
        Reason::KindNotAllowed
    } else if !asked.is_subset(kinds) {
        Reason::KindNotOfInstrument
    } else if terms.is_some_and(|terms| !terms.purposes.contains(&purpose)) {
        Reason::PurposeNotOfInstrument
    } else {
        return passed(evidence);
    };
    failed(Code::ServiceNotCovered, reason, evidence)
}

/// "R18 reach table permits a direct answer, else refer to mutual legal assistance". The table is
/// the custody jurisdiction's: what a forum's own policy claims to reach abroad can only narrow it.
pub(super) fn forum_reaches(context: &Context<'_>) -> Ruling {
    let (policy, facts) = (context.policy, context.facts);
    let request = facts.request;
    let forums = &policy.reach().forums;
    let evidence = format!("{} forums allowed", forums.len());
    let (of_custody, of_forum) = (
        policy.jurisdiction() == request.jurisdiction,
        policy.jurisdiction() == request.forum,
    );
    let reason = if !of_custody && !of_forum {
        Reason::PolicyOfOtherState
    } else if of_custody && policy.reach().never.contains(&request.forum) {
        Reason::ForumNeverAnswered
    } else if of_custody && !forums.contains(&request.forum) {
        Reason::ForumDoesNotReach
    } else if policy.law().is_none() || !of_forum {
        return match of_custody {
            true => passed(evidence),
            false => not_applicable(evidence),
        };
    } else {
        context.case()?;
        match context.instrument {
            None => return not_applicable("no instrument; R04 says"),
            Some(instrument) if instrument.route == Route::MutualLegalAssistance => {
                Reason::InstrumentNeedsAssistance
            }
            Some(instrument) if !instrument.reach.contains(&request.jurisdiction) => {
                Reason::InstrumentDoesNotReach
            }
            Some(_) => return passed(evidence),
        }
    };
    failed(Code::NotReachableUseMla, reason, evidence)
}

/// "R26 nobody decides twice, in two roles, or on a request they entered"; and each role's quorum
/// of distinct slots is met. Persons are told apart by their immutable id in the trust roster: a
/// name that somebody else carries elsewhere, or a key that the roster does not know, does not
/// count.
pub(super) fn separate_persons(policy: &Policy, facts: &RequestFacts<'_>) -> Ruling {
    if facts.stage == Stage::Intake {
        return not_applicable("nobody has decided yet");
    }
    let evidence = format!("{} decisions", facts.decisions.len());
    let fail = |reason| failed(Code::Authenticity, reason, evidence.clone());
    let mut persons: BTreeSet<&Name> = BTreeSet::new();
    let mut slots: BTreeSet<(Role, Slot)> = BTreeSet::new();
    for decision in facts.decisions {
        let (role, slot) = (decision.role, decision.slot);
        let Some(person) = facts.roster.reviewer(role, slot, &decision.key) else {
            return fail(Reason::DecidedByStranger);
        };
        if *person == facts.request.entered_by {
            return fail(Reason::DecidedByEnterer);
        }
        if !persons.insert(person) {
            return fail(Reason::PersonDecidedTwice);
        }
        if !slots.insert((role, slot)) {
            return fail(Reason::SlotDecidedTwice);
        }
    }
    let met = Role::ALL.into_iter().all(|role| {
        let decided = slots.iter().filter(|(decided, _)| *decided == role).count();
        let needed = policy.quorum().of(role);
        needed >= 2 && decided >= usize::from(needed)
    });
    match met {
        true => passed(evidence),
        false => fail(Reason::QuorumMissing),
    }
}

/// "R28 policy version pinned": the digests in the request are those of the verifier's own copies,
/// and the policy at hand is one of them and in force.
pub(super) fn policies_pinned(policy: &Policy, facts: &RequestFacts<'_>) -> Ruling {
    let request = facts.request;
    let evidence = format!("version {}, {}", policy.version(), policy.digest().short());
    let own: Option<Digest> = facts.policies.and_then(|own| {
        let equal = own.forum == request.forum_policy && own.custody == request.custody_policy;
        let same = request.forum != request.jurisdiction || own.forum == own.custody;
        let is_custody = policy.jurisdiction() == request.jurisdiction;
        let at_hand = if is_custody { own.custody } else { own.forum };
        (equal && same).then_some(at_hand)
    });
    let reason = if own != Some(policy.digest()) {
        Reason::OtherPolicies
    } else if policy.in_force() > facts.now {
        Reason::PolicyNotInForce
    } else {
        return passed(evidence);
    };
    failed(Code::ManifestErrors, reason, evidence)
}

/// "R29 logged, inclusion verified by each approver".
pub(super) fn logged_and_included(facts: &RequestFacts<'_>) -> Ruling {
    match facts.inclusion {
        Some(inclusion) => {
            let evidence = format!("leaf {} of {}", inclusion.leaf_index, inclusion.size);
            let included =
                inclusion.request == facts.request.id() && inclusion.leaf_index < inclusion.size;
            match included {
                true => passed(evidence),
                false => failed(Code::Authenticity, Reason::OtherLeaf, evidence),
            }
        }
        None if facts.stage == Stage::Intake => not_applicable("logged on acceptance"),
        None => failed(Code::Authenticity, Reason::NotLogged, "none"),
    }
}

/// "R30 recipient key belongs to the verified authority or the desk", by the verifier's own list. Whoever receives a search learns
/// who had a number or used an address, so that the list says who may.
pub(super) fn recipient_belongs(facts: &RequestFacts<'_>) -> Ruling {
    let request = facts.request;
    let asked = &request.recipient;
    let evidence = format!("{} recipients trusted", facts.recipients.len());
    let key = asked.key.recipient_hash();
    let known = facts
        .recipients
        .iter()
        .find(|known| known.name == asked.name && known.key == key);
    let reason = match known {
        None => Reason::OtherRecipientKey,
        Some(known) if known.certificate != asked.certificate => Reason::OtherRecipientCertificate,
        Some(known) if !known.authorities.contains(&request.authority) => {
            Reason::RecipientNotForAuthority
        }
        Some(known) if request.purpose == Purpose::Search && !known.searches => {
            Reason::RecipientNotForSearches
        }
        Some(_) => return passed(evidence),
    };
    failed(Code::Authenticity, reason, evidence)
}
