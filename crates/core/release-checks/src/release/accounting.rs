//! Accounting, which compares what each member says that it released with what was logged and what
//! was opened.
//!
//! Each member keeps a ledger of the parts that it sends. The ledger has one numbered and signed
//! entry per request, with a running total, and the entry is durable before any part is sent. An
//! auditor with the log and the ledgers can reconcile them:
//!
//! ```text
//! issued (ledger) = logged (release leaves) = delivered (acknowledged by the recipient)
//! ```
//! A part is one record's values for one request. For a search, it is one session's values, and no
//! record is opened. Parts that are sent again to the same recipient are not counted twice. An
//! entry is an upper bound, because a member may stop after writing it and before sending.
//!
//! This module does not store or transfer ledger files. Their signatures prove who wrote them.

use std::collections::BTreeMap;
#[cfg(feature = "full")]
use std::collections::BTreeSet;

#[cfg(feature = "full")]
use bailiwick_envelope::approval::InvolvedCertificates;
use bailiwick_envelope::keys::{SignatureError, sign};
#[cfg(feature = "full")]
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
#[cfg(feature = "full")]
use bailiwick_envelope::release::ReleaseIntent;
#[cfg(feature = "full")]
use bailiwick_envelope::tally::{CaseEvent, CaseEvents};
use bailiwick_envelope::{IdentityKey, Signature, SignatureTag, canonical_fields};
#[cfg(feature = "full")]
use bailiwick_types::{CertificateId, Role, Slot};
use bailiwick_types::{RequestId, Timestamp};

use crate::keys::MemberKeys;
use crate::trust::{JurisdictionTrust, Seat};

/// The maximum length in bytes of a log's origin in a ledger entry.
const ORIGIN_BYTES: usize = bailiwick_tlog::MAX_ORIGIN_BYTES;

/// One entry of a member's ledger.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IssuedParts {
    /// The origin of the log that has the release.
    pub origin: String,
    /// The member.
    pub seat: Seat,
    /// The entry's number, from 1.
    pub number: u64,
    /// The request.
    pub request: RequestId,
    /// The number of selected entries (records, or for a search, sessions) for which the approver
    /// sent shares.
    pub parts: u32,
    /// The sum of `parts` over this ledger entry and all earlier ones.
    pub total: u64,
    /// The time of the entry, by the member's clock.
    pub issued_at: Timestamp,
    /// The member's signature, `Sig(m, "issued", ..)`, over the fields above.
    pub signature: Signature,
}

impl IssuedParts {
    /// Verifies the member's signature.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this entry.
    pub fn verify(&self, member: &IdentityKey) -> Result<(), SignatureError> {
        member.verify(SignatureTag::Issued, |e| self.signed(e), &self.signature)
    }
}

canonical_fields!(Seat as "seat": role, slot);

canonical_fields!(
    IssuedParts as "issued": origin, seat as fields, number, request, parts, total, issued_at | signature;
    "origin", "too long": |issued| issued.origin.len() <= ORIGIN_BYTES
);

/// The reason that an entry does not follow the ones before it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LedgerError {
    /// The entry belongs to another log or member.
    #[error("entry {0} belongs to another log or member")]
    Other(u64),
    /// Earlier entries are missing, or the entry is repeated.
    #[error("entry {found} was found in place of entry {expected}")]
    Number {
        /// The number that the next entry must have.
        expected: u64,
        /// The entry's number.
        found: u64,
    },
    /// The entry's total does not match the sum of the entries.
    #[error("entry {0}: the total does not match the entries")]
    Total(u64),
    /// The member did not sign the entry.
    #[error("entry {0} is not signed by the member")]
    NotSigned(u64),
}

/// An approver's ledger for one audit log. For each request, it has the number of records for which
/// the approver sent shares.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ledger {
    origin: String,
    seat: Seat,
    issued: BTreeMap<RequestId, u32>,
    total: u64,
}

impl Ledger {
    /// Creates an empty ledger.
    pub fn new(origin: &str, seat: Seat) -> Self {
        Self {
            origin: origin.to_owned(),
            seat,
            issued: BTreeMap::new(),
            total: 0,
        }
    }

    /// Returns whether an entry belongs to this ledger's log. A log that continues under a new
    /// origin has a new ledger.
    pub fn owns_entry(&self, entry: &IssuedParts) -> bool {
        entry.origin == self.origin
    }

    /// Checks and adds the next entry, without verifying its signature.
    ///
    /// # Errors
    /// Returns [`LedgerError`] if the entry does not follow the earlier ones.
    pub fn add_entry(&mut self, entry: &IssuedParts) -> Result<(), LedgerError> {
        let found = entry.number;
        if !self.owns_entry(entry) || entry.seat != self.seat {
            return Err(LedgerError::Other(found));
        }

        let expected = self.issued.len() as u64 + 1;
        if found != expected || self.issued.contains_key(&entry.request) {
            return Err(LedgerError::Number { expected, found });
        }
        let total = self.total.checked_add(u64::from(entry.parts));
        if total != Some(entry.total) {
            return Err(LedgerError::Total(found));
        }

        self.issued.insert(entry.request, entry.parts);
        self.total = entry.total;
        Ok(())
    }

    /// Builds the entry that must be durable before a request's parts are sent. Returns `None` if
    /// the request already has one, which means that its parts are being sent again.
    pub fn next_entry(
        &self,
        request: RequestId,
        parts: u32,
        keys: &MemberKeys,
        now: Timestamp,
    ) -> Option<IssuedParts> {
        if self.has(request) {
            return None;
        }

        let mut entry = IssuedParts {
            origin: self.origin.clone(),
            seat: self.seat,
            number: self.issued.len() as u64 + 1,
            request,
            parts,
            total: self.total.saturating_add(u64::from(parts)),
            issued_at: now,
            signature: Signature::MISSING,
        };
        entry.signature = sign(keys.signing_key(), SignatureTag::Issued, |e| {
            entry.signed(e)
        });

        Some(entry)
    }

    /// Returns whether the ledger has an entry for a request.
    pub fn has(&self, request: RequestId) -> bool {
        self.issued.contains_key(&request)
    }

    /// Returns the total number of parts in the ledger.
    pub fn total(&self) -> u64 {
        self.total
    }

    /// Returns the member's seat.
    pub fn seat(&self) -> Seat {
        self.seat
    }

    /// Verifies a ledger that was handed to an auditor. Every entry must be signed by the same
    /// current or former member of its slot. Entries for other logs are skipped.
    ///
    /// # Errors
    /// Returns [`LedgerError`] for the first invalid entry.
    pub fn verify_handed_over(
        entries: &[IssuedParts],
        trust: &JurisdictionTrust,
    ) -> Result<Option<HandedLedger>, LedgerError> {
        let mut entries = entries
            .iter()
            .filter(|entry| entry.origin == trust.origin())
            .peekable();
        let Some(first) = entries.peek() else {
            return Ok(None);
        };

        let seat = first.seat;
        let member = *slot_member_keys(trust, seat)
            .find(|member| first.verify(member).is_ok())
            .ok_or(LedgerError::NotSigned(first.number))?;

        let mut ledger = Self::new(trust.origin(), seat);
        for entry in entries {
            if entry.verify(&member).is_err() {
                return Err(LedgerError::NotSigned(entry.number));
            }
            ledger.add_entry(entry)?;
        }

        Ok(Some(HandedLedger { member, ledger }))
    }
}

/// A ledger that was handed over, with the key of the member that signed it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HandedLedger {
    /// The key of the member that signed the ledger.
    pub member: IdentityKey,
    /// The verified ledger.
    pub ledger: Ledger,
}

/// Iterates over the keys of a slot's current and former members in the trust file.
fn slot_member_keys(trust: &JurisdictionTrust, seat: Seat) -> impl Iterator<Item = &IdentityKey> {
    let present = trust.roster().committee(seat.role).member(seat.slot);
    let former = trust
        .former()
        .iter()
        .filter(move |former| (former.role, former.slot) == (seat.role, seat.slot))
        // If only reviewers have left, the member is still the current one.
        .filter(|former| former.has_left(trust.roster()))
        .map(|former| &former.identity);
    present
        .into_iter()
        .map(|member| &member.identity)
        .chain(former)
}

/// A difference between the issued, logged and delivered numbers.
#[cfg(feature = "full")]
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Imbalance {
    /// An approver's ledger shows that it sent shares, but the audit log has no release leaf for
    /// them. This is an alarm.
    #[error("{} slot {} released {parts} parts for {request} without logging it", seat.role, seat.slot)]
    NotLogged {
        /// The member.
        seat: Seat,
        /// The request.
        request: RequestId,
        /// The number of records for which the approver sent shares.
        parts: u32,
    },
    /// An approver sent shares for a different number of records than it logged. This is an alarm.
    #[error("{} slot {} logged {logged} parts for {request} at leaf {leaf}, but released {issued}", seat.role, seat.slot)]
    Parts {
        /// The member.
        seat: Seat,
        /// The request.
        request: RequestId,
        /// The index of the release leaf.
        leaf: u64,
        /// The number of released records according to the release leaf.
        logged: u32,
        /// The number of released records according to the approver's ledger.
        issued: u32,
    },
    /// A logged release is missing from the member's ledger. Either the release was stopped after
    /// its leaf, or entries were lost.
    #[error("{} slot {} logged a release for {request} at leaf {leaf}, but its ledger does not have it", seat.role, seat.slot)]
    NotIssued {
        /// The member.
        seat: Seat,
        /// The request.
        request: RequestId,
        /// The index of the release leaf.
        leaf: u64,
    },
    /// A recipient opened a different number of records than were released to it.
    #[error(
        "{delivered} records were opened for {request}, but {released} were released (leaf {leaf})"
    )]
    Delivered {
        /// The request.
        request: RequestId,
        /// The leaf of the delivery.
        leaf: u64,
        /// The number of records that the recipient opened.
        delivered: u32,
        /// The number of records for which both committees logged enough releases.
        released: u32,
    },
}

#[cfg(feature = "full")]
impl Imbalance {
    /// Returns whether this shows misconduct, rather than a release that stopped halfway.
    pub fn is_alarm(&self) -> bool {
        match self {
            Self::NotLogged { .. } | Self::Parts { .. } => true,
            Self::NotIssued { .. } => false,
            Self::Delivered {
                delivered,
                released,
                ..
            } => delivered > released,
        }
    }
}

/// One member's totals.
#[cfg(feature = "full")]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MemberAccount {
    /// The member.
    pub seat: Seat,
    /// Whether the member has left that slot.
    pub has_left: bool,
    /// The total number of records in the approver's release leaves.
    pub logged: u64,
    /// The total number of records in the approver's ledger, or `None` if no ledger was provided.
    pub issued: Option<u64>,
}

/// The result of reconciling a log with its ledgers.
#[cfg(feature = "full")]
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Accounts {
    /// The totals of each member.
    pub members: Vec<MemberAccount>,
    /// The total number of records that recipients have acknowledged.
    pub delivered: u64,
    /// The differences found, in log order.
    pub imbalances: Vec<Imbalance>,
}

/// Identifies a member by seat and key, because a slot may have had several members.
#[cfg(feature = "full")]
type MemberIdentity = (Seat, IdentityKey);

/// The number of records that a release or a delivery states, with the index of its leaf.
#[cfg(feature = "full")]
#[derive(Clone, Copy)]
struct LoggedCount {
    leaf: u64,
    count: u32,
}

/// The logged releases and delivery of one request.
#[cfg(feature = "full")]
#[derive(Default)]
struct RequestActivity {
    releases: BTreeMap<MemberIdentity, LoggedCount>,
    /// The certificates whose thresholds apply.
    involved: InvolvedCertificates,
    delivery: Option<LoggedCount>,
}

/// Returns the requests in an audit log that are searches, and so open no record.
///
/// This is inferred from the statistics that are logged with each release, for which only the
/// leader at the time vouches. Before version 15 of the vaults' commands, a released search is
/// counted as "no data". Since then it is not counted on release, while every other request is
/// counted as disclosed.
#[cfg(feature = "full")]
pub fn searches<'a>(log: impl IntoIterator<Item = &'a LeafContent>) -> BTreeSet<RequestId> {
    let mut searches = BTreeSet::new();
    let mut roles: BTreeMap<RequestId, BTreeSet<Role>> = BTreeMap::new();

    // The requests that were disclosed, or that arrived before the log began to count.
    let mut others = BTreeSet::new();
    let mut is_counting = false;
    let mut released = None;
    for content in log {
        let events = match content {
            LeafContent::Release(intent) if intent.count > 0 => {
                released = Some(intent.request);
                if is_counting {
                    roles.entry(intent.request).or_default().insert(intent.role);
                }
                continue;
            }
            // A release and its entry in the statistics are logged together, but the leaves that
            // begin a new quarter may come between them.
            LeafContent::ReportPeriod(_) => {
                is_counting = true;
                continue;
            }
            LeafContent::QuarterTotal(_) | LeafContent::Carried(_) => continue,
            LeafContent::Request { request } if !is_counting => {
                others.insert(*request);
                CaseEvents::default()
            }
            LeafContent::Tally(tally) => tally.events,
            // A reversal can follow the release of any other request.
            LeafContent::CaseStep(step) if step.counted.reversed_events().is_none() => {
                step.counted.events
            }
            _ => CaseEvents::default(),
        };

        let counted = released.take();
        if events.contains(CaseEvent::NoData) {
            searches.extend(counted);
        }
        if events.contains(CaseEvent::Disclosed) {
            others.extend(counted);
        }
    }

    roles.retain(|request, roles| roles.len() == Role::ALL.len() && !others.contains(request));
    searches.extend(roles.into_keys());
    searches
}

/// Reconciles a whole log with the ledgers that were provided. `needed` gives a role's threshold in
/// a certificate. For unknown certificates and for requests without approvals, the trust file's
/// threshold is used.
#[cfg(feature = "full")]
pub fn reconcile(
    leaves: &[(u64, OpenedLeaf)],
    trust: &JurisdictionTrust,
    ledgers: &[HandedLedger],
    needed: &dyn Fn(CertificateId, Role) -> Option<u8>,
) -> Accounts {
    let mut requests: BTreeMap<RequestId, RequestActivity> = BTreeMap::new();
    for (index, leaf) in leaves {
        match &leaf.content {
            // A denial releases no shares, so no ledger has it.
            LeafContent::Release(intent) if intent.count > 0 => {
                // A leaf that no member signed is not a release.
                let Some(member) = intent_signer(intent, trust) else {
                    continue;
                };

                let activity = requests.entry(intent.request).or_default();

                // The same intent logged again is the same release.
                activity.releases.entry(member).or_insert(LoggedCount {
                    leaf: *index,
                    count: intent.count,
                });
            }
            LeafContent::Decision(approval) => {
                let activity = requests.entry(approval.statement.request).or_default();
                activity.involved.take(&approval.statement);
            }
            LeafContent::Delivery { request, count } => {
                let activity = requests.entry(*request).or_default();
                activity.delivery = Some(LoggedCount {
                    leaf: *index,
                    count: *count,
                });
            }
            _ => {}
        }
    }

    let searches = searches(leaves.iter().map(|(_, leaf)| &leaf.content));
    let mut imbalances: Vec<(u64, Imbalance)> = Vec::new();
    for (request, activity) in &requests {
        let is_search = searches.contains(request);
        imbalances.extend(delivery_imbalance(
            *request, is_search, activity, trust, needed,
        ));
        for ledger in ledgers {
            imbalances.extend(ledger_imbalance(*request, activity, ledger));
        }
    }

    for HandedLedger { member, ledger } in ledgers {
        let seat = ledger.seat;
        let logged = |request| {
            requests
                .get(request)
                .is_some_and(|activity| activity.releases.contains_key(&(seat, *member)))
        };
        for (request, parts) in ledger.issued.iter().filter(|(request, _)| !logged(request)) {
            let imbalance = Imbalance::NotLogged {
                seat,
                request: *request,
                parts: *parts,
            };
            imbalances.push((u64::MAX, imbalance));
        }
    }

    imbalances.sort_by_key(|(leaf, _)| *leaf);
    let account = |signer: MemberIdentity| {
        let releases = requests
            .values()
            .filter_map(|activity| activity.releases.get(&signer));
        let (seat, member) = signer;
        let present = trust.roster().committee(seat.role).member(seat.slot);

        MemberAccount {
            seat,
            has_left: present.is_none_or(|present| present.identity != member),
            logged: releases.map(|release| u64::from(release.count)).sum(),
            issued: ledgers
                .iter()
                .find(|handed| (handed.ledger.seat, handed.member) == signer)
                .map(|handed| handed.ledger.total()),
        }
    };

    let members = trust.cosigners().iter().flat_map(|cosigner| {
        let seat = cosigner.seat;
        slot_member_keys(trust, seat).map(move |member| account((seat, *member)))
    });

    // List a former member only if it has released something or provided a ledger.
    let is_of_interest = |account: &MemberAccount| {
        !account.has_left || account.logged > 0 || account.issued.is_some()
    };
    let deliveries = requests.values().filter_map(|activity| activity.delivery);

    Accounts {
        members: members.filter(is_of_interest).collect(),
        delivered: deliveries.map(|delivery| u64::from(delivery.count)).sum(),
        imbalances: imbalances
            .into_iter()
            .map(|(_, imbalance)| imbalance)
            .collect(),
    }
}

/// Returns the slot's current or former member that signed an intent.
#[cfg(feature = "full")]
fn intent_signer(intent: &ReleaseIntent, trust: &JurisdictionTrust) -> Option<MemberIdentity> {
    let role = intent.role;
    let slot = intent.slot;
    let seat = Seat { role, slot };
    let member = slot_member_keys(trust, seat).find(|member| intent.verify(member).is_ok());
    member.map(|member| (seat, *member))
}

/// Compares a delivery with the number of records for which t members of each role released parts.
/// A release that was never acknowledged counts as zero records delivered. A search releases no
/// records.
#[cfg(feature = "full")]
fn delivery_imbalance(
    request: RequestId,
    is_search: bool,
    activity: &RequestActivity,
    trust: &JurisdictionTrust,
    needed: &dyn Fn(CertificateId, Role) -> Option<u8>,
) -> Option<(u64, Imbalance)> {
    let last = activity.releases.values().map(|release| release.leaf).max();
    let (leaf, delivered) = match activity.delivery {
        Some(delivery) => (delivery.leaf, delivery.count),
        None => (last?, 0),
    };

    let by_role = Role::ALL.into_iter().map(|role| {
        // An approver and its successor in the same slot release the same shares, so each slot
        // counts once.
        let mut by_slot: BTreeMap<Slot, u32> = BTreeMap::new();
        for ((seat, _), release) in &activity.releases {
            if seat.role == role {
                let largest = by_slot.entry(seat.slot).or_default();
                *largest = (*largest).max(release.count);
            }
        }

        let mut parts: Vec<u32> = by_slot.into_values().collect();
        parts.sort_unstable_by(|a, b| b.cmp(a));
        let by_certificates = activity.involved.needed(|id| needed(id, role));
        let own_threshold = trust.roster().committee(role).needed;
        let needed = by_certificates.ok().flatten().unwrap_or(own_threshold);

        parts
            .get(usize::from(needed).saturating_sub(1))
            .copied()
            .unwrap_or_default()
    });

    let released = if is_search {
        0
    } else {
        by_role.min().unwrap_or_default()
    };
    let imbalance = Imbalance::Delivered {
        request,
        leaf,
        delivered,
        released,
    };
    (delivered != released).then_some((leaf, imbalance))
}

/// Compares a member's ledger entry for a request with its release leaf.
#[cfg(feature = "full")]
fn ledger_imbalance(
    request: RequestId,
    activity: &RequestActivity,
    HandedLedger { member, ledger }: &HandedLedger,
) -> Option<(u64, Imbalance)> {
    let seat = ledger.seat;
    let LoggedCount {
        leaf,
        count: logged,
    } = *activity.releases.get(&(seat, *member))?;
    let imbalance = match ledger.issued.get(&request) {
        None => Imbalance::NotIssued {
            seat,
            request,
            leaf,
        },
        Some(issued) if *issued != logged => Imbalance::Parts {
            seat,
            request,
            leaf,
            logged,
            issued: *issued,
        },
        Some(_) => return None,
    };

    Some((leaf, imbalance))
}
