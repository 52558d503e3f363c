//! The recipient's side of the construction, which combines the members' partials to open records
//! (docs/explanation/cryptography.md section 9).
//!
//! The caller fetches the partials, and asks more members if needed.

use std::collections::BTreeMap;
use std::sync::Arc;

use bailiwick_envelope::DecodeError;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::label::Label;
use bailiwick_envelope::record::Plaintext;
use bailiwick_envelope::release::RecordValues;
use bailiwick_envelope::selection::Selection;
use bailiwick_types::{Digest, KeyId, RequestId, Role, SelectionId, Slot, SlotMask};

use crate::accounts::OpenedAccounts;
use crate::partial::{SignedPartial, VerifiedPartial};
use crate::sealing::RHO;
use crate::subsets::{CommitteeShares, Search, WorkingShares};

/// A sealed record of the selection, as a recipient receives it from a shard.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SelectedRecord {
    /// The record's index in the selection, from 0.
    pub index: u32,
    /// The record's label.
    pub label: Label,
    /// The commitment to the record's plaintext.
    pub alpha: Digest,
    /// The AES-256-GCM encryption of the padded plaintext and of rho, the secret value that blinds
    /// the commitment to it. The record's search token and details may follow.
    pub ciphertext: Vec<u8>,
    /// The key period of its session.
    pub kid: KeyId,
}

/// An opened record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenedRecord {
    /// The record's index in the selection, from 0.
    pub index: u32,
    /// The record's label.
    pub label: Label,
    /// The decrypted plaintext.
    pub plaintext: Plaintext,
}

/// An approver whose shares differ from those that opened a record. This does not prove that the
/// approver lied, because an edge that handed out inconsistent session keys has the same effect. An
/// auditor can decide which it was from the session key.
#[derive(Clone, Debug)]
pub struct Contradiction {
    /// The key period.
    pub kid: KeyId,
    /// The member's role.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// The record's place in the selection.
    pub index: u32,
    /// The approver's signed partial, as evidence.
    pub signed: Arc<SignedPartial>,
}

/// The reason that a partial was not used.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum UnfitReason {
    /// The partial is for another request.
    #[error("it belongs to another request")]
    OtherRequest,
    /// The partial is for another selection.
    #[error("it belongs to another selection")]
    OtherSelection,
    /// No certificate is known for its period.
    #[error("no certificate is known for its key period")]
    UnknownPeriod,
    /// The signer is neither the certificate's member in that slot nor its trusted successor.
    #[error("it was not signed by the certified member of that slot")]
    NotTheMember,
    /// The approver signed two different partials for the same chunk (numbered batch) of the
    /// selection's records.
    #[error("the slot signed two different answers for the same chunk")]
    SecondBody,
}

/// A partial that was not used. Either its member or the vault that relayed it may be at fault.
#[derive(Clone, Debug)]
pub struct UnfitPartial {
    /// The reason that it was not used.
    pub reason: UnfitReason,
    /// The approver's signed partial, as evidence.
    pub signed: Arc<SignedPartial>,
}

/// A record that did not open while others did.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnopenedRecord {
    /// The record's index in the selection.
    pub index: u32,
    /// The reason that the record did not open.
    pub error: OpeningError,
}

/// The result of opening a selection.
#[derive(Clone, Debug)]
pub struct Opening {
    /// The records that opened, in order of the selection.
    pub records: Vec<OpenedRecord>,
    /// The records that did not open, in order. Callers must check that this is empty, or they may
    /// mistake an incomplete disclosure for a complete one.
    pub unopened: Vec<UnopenedRecord>,
    /// Every approver's answer that differs from the shares that opened its record.
    pub contradicted: Vec<Contradiction>,
    /// Every partial that was not used.
    pub unfit: Vec<UnfitPartial>,
    /// The total number of combinations of approvers whose shares were tried. It is one per record
    /// if all approvers are honest.
    pub tried: u64,
}

/// The reason that a record, or the whole selection, could not be opened.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OpeningError {
    /// The records do not match the logged selection, because of a faulty shard or a forgery.
    #[error("the records differ from the logged selection")]
    NotTheSelection,
    /// No certificate is known for a record's period.
    #[error("record {index}: no certificate is known for its key period")]
    UnknownPeriod {
        /// The record's place in the selection.
        index: u32,
    },
    /// Too few members have answered.
    #[error("record {index}: {have} of {need} {role} members have answered")]
    NotEnough {
        /// The record's place in the selection.
        index: u32,
        /// The role.
        role: Role,
        /// Members with an answer for the record.
        have: u8,
        /// The role's threshold.
        need: u8,
    },
    /// The shares received so far do not open the record, and the faulty party cannot be
    /// identified. Ask more approvers.
    #[error("record {index}: the answers so far cannot open it; ask more members")]
    Unattributed {
        /// The record's place in the selection.
        index: u32,
    },
    /// All members have answered, and no combination opens the record.
    #[error(
        "record {index}: the edge encrypted it wrongly, or too many members of one committee \
         returned wrong values"
    )]
    EdgeFaultOrTooManyLiars {
        /// The record's place in the selection.
        index: u32,
    },
    /// The record decrypts to an invalid plaintext, which is the edge's fault.
    #[error("record {index}: the edge sealed an invalid plaintext")]
    Plaintext {
        /// The record's place in the selection.
        index: u32,
        /// The decoding error.
        source: DecodeError,
    },
}

/// Opens the records of a request's selection from the members' partials.
///
/// # Errors
/// Returns [`OpeningError`] if the records do not match the selection, or if none of them opens. If
/// only some open, the others are listed in [`Opening::unopened`].
pub fn open_records(
    certificates: &BTreeMap<KeyId, &VerifiedCertificate>,
    request: RequestId,
    selection: &Selection,
    records: &[SelectedRecord],
    partials: &[VerifiedPartial],
) -> Result<Opening, OpeningError> {
    open_records_and_accounts(certificates, request, selection, records, partials)
        .map(|(opening, _)| opening)
}

/// Opens records like [`open_records`], and also returns the account ids that are sealed in them.
///
/// # Errors
/// The same as for [`open_records`].
pub fn open_records_and_accounts(
    certificates: &BTreeMap<KeyId, &VerifiedCertificate>,
    request: RequestId,
    selection: &Selection,
    records: &[SelectedRecord],
    partials: &[VerifiedPartial],
) -> Result<(Opening, OpenedAccounts), OpeningError> {
    let mut accounts = OpenedAccounts::default();
    let inputs = check_selection(request, selection, records)?;
    let mut opening = Opening {
        records: Vec::with_capacity(records.len()),
        unopened: Vec::new(),
        contradicted: Vec::new(),
        unfit: Vec::new(),
        tried: 0,
    };
    let answers = collect_answers(certificates, selection, partials, &mut opening.unfit);

    let mut last_good = BTreeMap::new();
    for (record, x) in records.iter().zip(inputs) {
        let search = Search { x, record };
        let outcome = open_record(
            certificates,
            &answers,
            &mut last_good,
            &search,
            &mut opening,
        );

        match outcome {
            Ok((opened, account)) => {
                if let Some(account) = account {
                    accounts.insert(opened.label.subject, account);
                }
                opening.records.push(opened);
            }
            Err(error) => opening.unopened.push(UnopenedRecord {
                index: record.index,
                error,
            }),
        }
    }

    match opening.unopened.first() {
        Some(first) if opening.records.is_empty() => Err(first.error.clone()),
        _ => Ok((opening, accounts)),
    }
}

/// Checks the received records against the logged selection, by recomputing each record's hash and
/// the selection's Merkle root, count and kinds. Returns each record's hash `x`.
fn check_selection(
    request: RequestId,
    selection: &Selection,
    records: &[SelectedRecord],
) -> Result<Vec<Digest>, OpeningError> {
    let numbered = (0..)
        .zip(records)
        .all(|(index, record)| record.index == index);
    let inputs: Vec<Digest> = records
        .iter()
        .map(|record| record.label.record_input(&record.alpha))
        .collect();
    let kinds = records.iter().map(|record| record.label.category);
    let received = Selection::of(request, inputs.iter().copied().zip(kinds));
    if numbered && received == *selection {
        Ok(inputs)
    } else {
        Err(OpeningError::NotTheSelection)
    }
}

/// A member's answer for one record.
pub(crate) type Answer<'a> = (&'a RecordValues, &'a Arc<SignedPartial>);
/// The approvers' shares, indexed by key period, committee and slot, and then by the record's index
/// in the selection.
pub(crate) type Answers<'a> = BTreeMap<(KeyId, Role, Slot), MemberAnswers<'a>>;

/// One approver's answers in one key period, each with its record's index, in ascending order.
#[derive(Default)]
pub(crate) struct MemberAnswers<'a>(Vec<(u32, Answer<'a>)>);

impl<'a> MemberAnswers<'a> {
    /// Returns the answer for the record at `index` in the selection.
    pub(crate) fn get(&self, index: u32) -> Option<Answer<'a>> {
        // The indexes usually have no gaps, and then no search is needed.
        let offset = index.checked_sub(self.0.first()?.0)?;
        let index = match self.0.get(offset as usize) {
            Some((record_index, _)) if *record_index == index => offset as usize,
            _ => self
                .0
                .binary_search_by_key(&index, |(record_index, _)| *record_index)
                .ok()?,
        };
        Some(self.0[index].1)
    }
}

/// Indexes the usable partials. If an approver sent several for the same key period and batch of
/// records, the first is kept. Unusable and conflicting partials are added to `unfit`.
pub(crate) fn collect_answers<'a>(
    certificates: &BTreeMap<KeyId, &VerifiedCertificate>,
    selection: &Selection,
    partials: &'a [VerifiedPartial],
    unfit: &mut Vec<UnfitPartial>,
) -> Answers<'a> {
    let id = selection.id();
    let mut bodies: BTreeMap<_, &VerifiedPartial> = BTreeMap::new();
    for partial in partials {
        let place = partial.place();
        let chunk = (place.kid, place.role, place.slot, place.chunk);
        let mut reason = unfit_reason(certificates, selection.request, id, partial);
        if let (None, Some(first)) = (reason, bodies.get(&chunk)) {
            // An approver that releases again after a crash names another leaf of the audit log,
            // but sends the same shares.
            if first.body().records == partial.body().records {
                continue;
            }
            reason = Some(UnfitReason::SecondBody);
        }

        match reason {
            None => {
                bodies.insert(chunk, partial);
            }
            Some(reason) => unfit.push(UnfitPartial {
                reason,
                signed: Arc::clone(partial.signed()),
            }),
        }
    }

    let mut answers = Answers::new();
    for ((kid, role, slot, _), partial) in bodies {
        let member = answers.entry((kid, role, slot)).or_default();
        let given = partial.body().records.iter();
        member
            .0
            .extend(given.map(|values| (values.index, (values, partial.signed()))));
    }

    // The sort is stable, so an answer in a lower chunk wins over another for the same record.
    for member in answers.values_mut() {
        member.0.sort_by_key(|(index, _)| *index);
        member.0.dedup_by_key(|(index, _)| *index);
    }

    answers
}

fn unfit_reason(
    certificates: &BTreeMap<KeyId, &VerifiedCertificate>,
    request: RequestId,
    selection: SelectionId,
    partial: &VerifiedPartial,
) -> Option<UnfitReason> {
    let place = partial.place();
    if place.request != request {
        return Some(UnfitReason::OtherRequest);
    }
    if partial.body().selection != selection {
        return Some(UnfitReason::OtherSelection);
    }
    let Some(certificate) = certificates.get(&place.kid) else {
        return Some(UnfitReason::UnknownPeriod);
    };

    let may_speak = certificate
        .speakers(place.role, place.slot)
        .any(|speaker| speaker == *partial.member());
    if may_speak {
        None
    } else {
        Some(UnfitReason::NotTheMember)
    }
}

/// For each key period, the approvers of both committees whose shares opened the last record.
type LastGoodQuorums = BTreeMap<KeyId, [SlotMask; 2]>;

/// The members that answered for one record, by role.
type Responders<'a> = [Vec<(Slot, Answer<'a>)>; 2];

/// Opens one record, and the account id in it if there is one.
fn open_record(
    certificates: &BTreeMap<KeyId, &VerifiedCertificate>,
    answers: &Answers<'_>,
    last_good: &mut LastGoodQuorums,
    search: &Search<'_>,
    opening: &mut Opening,
) -> Result<(OpenedRecord, Option<String>), OpeningError> {
    let record = search.record;
    let index = record.index;
    let certificate = certificates
        .get(&record.kid)
        .ok_or(OpeningError::UnknownPeriod { index })?;
    let responders = responders(certificate, answers, record);
    let sides = [0, 1].map(|side| {
        let threshold = certificate.body().committee(Role::ALL[side]).threshold;
        CommitteeShares::new(
            threshold,
            responders[side]
                .iter()
                .map(|(slot, answer)| (*slot, answer.0)),
        )
    });

    for (role, side) in Role::ALL.into_iter().zip(&sides) {
        side.check_enough(index, role)?;
    }

    let first = last_good.get(&record.kid).copied();
    let (shares, tried) = search.run(&sides[0], &sides[1], first);
    opening.tried += tried;

    let shares = shares.ok_or_else(|| {
        if sides.iter().all(CommitteeShares::all_answered) {
            OpeningError::EdgeFaultOrTooManyLiars { index }
        } else {
            OpeningError::Unattributed { index }
        }
    })?;
    last_good.insert(record.kid, shares.subsets);
    note_contradictions(record, &responders, &sides, &shares, opening);

    let padded = &shares.opened[RHO..];
    let plaintext = Plaintext::from_padded(record.label.category, padded)
        .map_err(|source| OpeningError::Plaintext { index, source })?;
    let opened = OpenedRecord {
        index,
        label: record.label.clone(),
        plaintext,
    };
    Ok((opened, shares.account))
}

fn responders<'a>(
    certificate: &VerifiedCertificate,
    answers: &Answers<'a>,
    record: &SelectedRecord,
) -> Responders<'a> {
    Role::ALL.map(|role| {
        let slots = certificate.body().committee(role).threshold.slots();
        let answer = |slot| {
            let member = answers.get(&(record.kid, role, slot))?;
            Some((slot, member.get(record.index)?))
        };
        slots.filter_map(answer).collect()
    })
}

/// Records every approver whose shares differ from those that opened the record.
fn note_contradictions(
    record: &SelectedRecord,
    responders: &Responders<'_>,
    sides: &[CommitteeShares<'_>; 2],
    shares: &WorkingShares,
    opening: &mut Opening,
) {
    for (side, responders) in responders.iter().enumerate() {
        for (slot, (values, signed)) in responders {
            if sides[side].contradicts(values, *slot, &shares.values[side]) {
                opening.contradicted.push(Contradiction {
                    kid: record.kid,
                    role: Role::ALL[side],
                    slot: *slot,
                    index: record.index,
                    signed: Arc::clone(signed),
                });
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::Signature;
    use bailiwick_envelope::release::{PartialBody, PartialPlace};

    use super::*;

    /// A key period's records are interleaved with those of others, so its indexes have gaps.
    #[test]
    fn an_answer_is_found_only_for_its_own_record() {
        let indexes = [3, 4, 5, 8, 9, 20];
        let answer = |index| RecordValues {
            index,
            values: Vec::new(),
        };
        let signed = Arc::new(SignedPartial {
            body: PartialBody {
                place: PartialPlace {
                    request: RequestId([1; 32]),
                    leaf_index: 1,
                    kid: KeyId([1; 32]),
                    role: Role::Workflow,
                    slot: Slot::new(1).expect("a slot"),
                    chunk: 0,
                },
                selection: SelectionId([1; 32]),
                roster: 0,
                records: indexes.map(answer).to_vec(),
            },
            signature: Signature::MISSING,
        });

        let given = signed.body.records.iter();
        let member = MemberAnswers(
            given
                .map(|values| (values.index, (values, &signed)))
                .collect(),
        );
        for index in 0..25 {
            let found_index = member.get(index).map(|(values, _)| values.index);
            assert_eq!(found_index, indexes.contains(&index).then_some(index));
        }
    }
}
