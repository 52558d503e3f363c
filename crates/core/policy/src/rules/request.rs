//! Rules R14 to R18, R26 and R28 to R30, which check a request's scope, decisions, log entry and
//! recipient.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use bailiwick_envelope::approval::RefusalCode as Code;
use bailiwick_envelope::letter_case::is_uuid;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_types::limits::SELECTION_RECORDS;
use bailiwick_types::{Category, Digest, Name, Role, Slot};

use super::{Context, Ruling, failed, not_applicable, passed, unknown};
use crate::case::{AttributionPoint, CaseFacts};
use crate::facts::{RequestFacts, Stage};
use crate::measurement::Measurement;
use crate::order::CURRENT_NUMBER_SLACK;
use crate::policy::Policy;
use crate::reason::Reason;
use crate::vocabulary::Route;

/// Checks R14: the request's scope is well-formed. Every subject has at least one kind of record,
/// no pseudonym is all zeros, and no subject is requested twice for the same kind and minute.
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

/// Returns whether two windows overlap for the same subject and kind. The windows are sorted by
/// start, so only neighbours need comparing.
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
        list.array_windows()
            .any(|[earlier, later]| later.0 < earlier.1)
    })
}

/// Checks R15: each window is bounded, not in the future, and within the policy's maximum. A long
/// window with the purpose `identify` amounts to a history, and is flagged for the reviewers. A
/// search for a phone number has no maximum window. Nor has the last address, of whose window
/// approvers open only one minute.
pub(super) fn window_bounded(context: &Context<'_>) -> Ruling {
    let policy = context.policy;
    let facts = context.facts;
    let limits = policy.limits();
    let request = facts.request;
    let is_search = request.purpose == Purpose::Search;
    let length = |line: &ScopeLine| line.to.0.saturating_sub(line.from.0);
    let is_last = request.asks_for_last_address();
    let is_bounded = |line: &&ScopeLine| match line.categories[..] {
        [Category::Ip] => !is_last,
        _ => !is_search || line.categories.contains(&Category::Ip),
    };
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

    // Windows are rounded outward to whole minutes, so a request's window may end up to one minute
    // in the future.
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
        let evidence = Measurement::Window {
            minutes: longest,
            max_minutes: limit,
        }
        .to_string();
        return failed(Code::Overbroad, Reason::WindowTooLong, evidence);
    }

    // Without the earlier requests, the approver cannot tell which minute an order without a period
    // has opened before. R20 says so too, but a policy need not enable it.
    let recently = facts.now.minus(CURRENT_NUMBER_SLACK).minute();
    let is_past = !is_search && request.scope.iter().any(|line| line.from < recently);
    if let Some(case) = facts.case
        && (is_last || (case.order.scope.is_current && is_past))
        && case.earlier.is_none()
    {
        return Err(unknown(Reason::EarlierNotLookedUp, &evidence));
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
        is_bounded(&line) && line.categories.contains(&Category::Ip) && length(line) > bound
    };
    if request.purpose == Purpose::Identify && request.scope.iter().any(history) {
        return context.reviewed(Reason::IdentificationOverHistory, evidence);
    }

    passed(evidence)
}

/// Checks the IP addresses that an order attributes to a user, as part of rule R15. Each needs an
/// exact time, and a port if it is a shared IPv4 address. It must also be public, because the
/// provider cannot have seen any other. Returns `None` if there is no objection.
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

/// Returns whether an address is globally routable. Private, carrier-grade NAT, documentation,
/// IPv4-mapped, local and reserved addresses are not.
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

/// Checks R16: the number of subjects, the cap on records and the size of the selection are within
/// the policy's limits.
pub(super) fn subjects_and_records(context: &Context<'_>) -> Ruling {
    let policy = context.policy;
    let facts = context.facts;
    if let Some(several) = several_people(policy, facts) {
        return several;
    }

    let limits = policy.limits();
    let request = facts.request;
    let named = facts
        .case
        .and_then(|case| named_subjects(&case.order.scope.subjects, request.purpose))
        .unwrap_or(usize::MAX);
    let count = request
        .subject_count()
        .saturating_sub(facts.repeated_subjects)
        .min(named);

    let most = context
        .terms()?
        .map_or(u32::MAX, |terms| terms.max_subjects);
    let max_subjects = limits.max_subjects.min(most);

    let max_records = match request.purpose {
        Purpose::Identify | Purpose::History => limits.max_records,
        // A search selects sessions rather than records, and does not disclose them.
        Purpose::Search => SELECTION_RECORDS,
    };

    let evidence = Measurement::RequestSize {
        subjects: u32::try_from(count).unwrap_or(u32::MAX),
        max_subjects,
        cap: request.cap,
        max_records,
        selected: facts.selected,
    }
    .to_string();

    let reason = if request.scope.is_empty() {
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

/// Counts the people that an order names, if its request may have several pseudonyms for one
/// person. That happens when an account id has several spellings, or a searched phone number has
/// several forms. Returns `None` otherwise.
fn named_subjects(subjects: &[String], purpose: Purpose) -> Option<usize> {
    if purpose == Purpose::Search {
        return Some(subjects.len());
    }
    // Give up if a subject is a phone number or IP address, because it may match several accounts.
    let accounts = subjects
        .iter()
        .map(|subject| bailiwick_types::account::canonical(subject).ok())
        .collect::<Option<BTreeSet<_>>>()?;
    let has_uuid = accounts.iter().any(|account| is_uuid(account));
    (has_uuid || accounts.len() < subjects.len()).then_some(accounts.len())
}

/// Returns a failure if a phone number or IP address matches more subjects than the custody
/// jurisdiction's policy allows. The failure is correctable, since the authority can be more
/// specific.
fn several_people(policy: &Policy, facts: &RequestFacts<'_>) -> Option<Ruling> {
    let is_custody = policy.jurisdiction() == facts.request.jurisdiction;
    let people = facts.people;
    let allowed = policy.search()?.max_people;
    (is_custody && people > allowed).then(|| {
        let code = Code::InsufficientInformation;
        let reason = Reason::SeveralPeople;
        let evidence = Measurement::People {
            people,
            max_people: allowed,
        }
        .to_string();
        failed(code, reason, evidence)
    })
}

/// Checks R17: the policy and the instrument allow the requested kinds of records. The custody
/// jurisdiction's policy must also allow any search by phone number or IP address. A search is
/// judged by the kinds and purpose of its order.
pub(super) fn kinds_allowed(context: &Context<'_>) -> Ruling {
    let policy = context.policy;
    let facts = context.facts;
    let request = facts.request;
    let named: BTreeSet<Category> = request
        .scope
        .iter()
        .flat_map(|line| line.categories.iter().copied())
        .collect();

    let is_search = request.purpose == Purpose::Search;
    let order = facts.case.map(|case| &case.order);
    let (asked, purpose) =
        match order.filter(|order| is_search || order.scope.opens_matched_logins()) {
            Some(order) => (&order.scope.kinds, order.scope.purpose),
            None => (&named, request.purpose),
        };

    let evidence = format!(
        "{} kinds asked, {} allowed",
        asked.len(),
        policy.kinds().len()
    );
    if policy.jurisdiction() == request.jurisdiction {
        // A search shows who else used a number or an address, which is not a user's own data.
        let is_allowed =
            |kind: &Category| policy.allows_search(*kind) && !context.is_subject_access();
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
    let is_for_last_address = asked.contains(&Category::Ip)
        && (request.asks_for_last_address()
            || order.is_some_and(|order| order.scope.last_address.is_some()));
    let reason = if asked.is_empty() || !asked.is_subset(policy.kinds()) {
        Reason::KindNotAllowed
    } else if is_for_last_address && policy.limits().last_address.is_none() {
        Reason::LastAddressNotAllowed
    } else if !asked.is_subset(kinds) {
        Reason::KindNotOfInstrument
    } else if terms.is_some_and(|terms| !terms.purposes.contains(&purpose)) {
        Reason::PurposeNotOfInstrument
    } else {
        return passed(evidence);
    };

    failed(Code::ServiceNotCovered, reason, evidence)
}

/// Checks R18: the forum may ask this custody jurisdiction directly. Otherwise it is referred to
/// mutual legal assistance. The custody jurisdiction's policy decides this, and the forum's own
/// policy can only restrict it further. A state in `reach.european` may send only European orders.
pub(super) fn forum_reaches(context: &Context<'_>) -> Ruling {
    let policy = context.policy;
    let facts = context.facts;
    let request = facts.request;
    let reach = policy.reach();
    let forums = reach.forums.union(&reach.european).count();
    let evidence = format!("{forums} forums allowed");
    let instrument = facts.case.map(|case| &case.order.instrument);
    let of_custody = policy.jurisdiction() == request.jurisdiction;

    let of_forum = policy.jurisdiction() == request.forum;
    let reason = if !of_custody && !of_forum {
        Reason::PolicyOfOtherState
    } else if of_custody && reach.never.contains(&request.forum) {
        Reason::ForumNeverAnswered
    } else if of_custody && !reach.accepts(request.forum, instrument) {
        Reason::ForumDoesNotReach
    } else if of_custody && !reach.forums.contains(&request.forum) && !of_forum {
        // Only the order shows whether its instrument is a European one.
        context.case()?;
        return passed(evidence);
    } else if policy.law().is_none() || !of_forum {
        return if of_custody {
            passed(evidence)
        } else {
            not_applicable(evidence)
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

/// Checks R26: each committee has a quorum of approvals from distinct slots, and no person decided
/// twice, for both committees, or on a request that they entered. People are identified by looking
/// up their key in the trust roster, so a namesake or an unknown key does not count.
pub(super) fn separate_persons(policy: &Policy, facts: &RequestFacts<'_>) -> Ruling {
    if facts.stage == Stage::Intake {
        return not_applicable("nobody has decided yet");
    }

    let evidence = format!("{} decisions", facts.decisions.len());
    let fail = |reason| failed(Code::Authenticity, reason, evidence.clone());
    let mut persons: BTreeSet<&Name> = BTreeSet::new();
    let mut slots: BTreeSet<(Role, Slot)> = BTreeSet::new();
    for decision in facts.decisions {
        let role = decision.role;
        let slot = decision.slot;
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
    if met {
        passed(evidence)
    } else {
        fail(Reason::QuorumMissing)
    }
}

/// Checks R28: the policy digests in the request match the verifier's own copies, and the policy
/// being evaluated is one of them and is in force.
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

/// Checks R29: the verifier has itself verified that the request is in the audit log.
pub(super) fn logged_and_included(facts: &RequestFacts<'_>) -> Ruling {
    match facts.inclusion {
        Some(inclusion) => {
            let evidence = format!("leaf {} of {}", inclusion.leaf_index, inclusion.size);
            let included =
                inclusion.request == facts.request.id() && inclusion.leaf_index < inclusion.size;
            if included {
                passed(evidence)
            } else {
                failed(Code::Authenticity, Reason::OtherLeaf, evidence)
            }
        }
        None if facts.stage == Stage::Intake => not_applicable("logged on acceptance"),
        None => failed(Code::Authenticity, Reason::NotLogged, "none"),
    }
}

/// Checks R30: the verifier's own trust file lists the recipient's key for the request's authority.
/// For a search, the recipient must also be allowed to receive search results, because they reveal
/// who used a phone number or an IP address.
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
        Some(known) if !known.any_authority && !known.authorities.contains(&request.authority) => {
            Reason::RecipientNotForAuthority
        }
        Some(known) if request.purpose == Purpose::Search && !known.searches => {
            Reason::RecipientNotForSearches
        }
        Some(_) => return passed(evidence),
    };

    failed(Code::Authenticity, reason, evidence)
}
