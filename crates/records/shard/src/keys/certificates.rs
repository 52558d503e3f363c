//! Creates key certificates (docs/explanation/cryptography.md section 4). An operator calls for
//! keys, each member offers its own, the shard assembles the body, and each member signs it. An
//! absent member's [reserve](super::reserves) takes the place of both steps.
//!
//! The shard checks only that a certificate is consistent. Each verifier's own trust file decides
//! whether to trust it. A member signs only a certificate that has its own offer in its slot, and
//! the members from its own trust file in the other slots.
//!
//! There is no key ceremony, because approvers belong to different organisations and only make
//! outgoing connections. The operator does not compose the certificate either, so it can call for
//! any certificate but gains no access by doing so. Certificates are kept forever, because old
//! records open under them. They take 200 to 500 KiB for each month.

use std::collections::BTreeSet;

use bailiwick_envelope::certificate::{
    CertificateBody, Committee, KeyCertificate, Member, MemberSignature, Period, kid,
};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::offer::{CommitteePlan, KeyOffer, PlannedMember};
use bailiwick_envelope::reserve::AbsentMember;
use bailiwick_envelope::roster::ROSTER_DELAY;
use bailiwick_envelope::{Encoder, HashTag, SUITE, SignatureTag, hash};
use bailiwick_types::limits::{LASTING_CERTIFICATES, LIVE_CERTIFICATES};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{CertificateId, CommandKey, Digest, Jurisdiction, Role, Slot, Timestamp};

use super::{compat, live_periods, reserves, rosters, succession};
use crate::compat::{Feature, has_feature};
use crate::log::leaf;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::payloads::CertificatePlan;
use crate::rejection::CertificateRejection;
use crate::state::rows::{
    CertificateRow, DraftRow, MemberRow, PeriodRow, corrupt, decode_rows_by_id, read, read_array,
    read_required, tail_u32, write,
};
use crate::state::tables::{
    CERTIFICATE_OF, CERTIFICATES, DRAFT_OF, DRAFTS, LEAVES, MEMBERS, PERIOD_OF, PERIODS, member_key,
};
use crate::view::DRAFT_LIFETIME;

/// The maximum number of key certificates in preparation (drafts). Each takes at most 800 KiB (14
/// members with 41 keys and 64 reviewers each).
pub(crate) const DRAFTS_UNDER_WAY: usize = 8;

pub(crate) fn call_for_keys(
    machine: &mut Machine<'_>,
    key: CommandKey,
    plan: CertificatePlan,
    absent: Vec<AbsentMember>,
) -> Result<Outcome, Stop> {
    machine.check_not_frozen()?;
    check_members(&plan)?;
    succession::check_plan(machine, &plan, &absent)?;
    if !Period::are_consecutive(&plan.periods, plan.not_before..plan.not_after) {
        return Err(CertificateRejection::PlanPeriods.into());
    }

    check_live(machine, &plan.periods)?;
    let stamp = machine.stamp;

    // A draft that waits for an absent member would otherwise come back to life when it returns.
    let is_replaced = |row: &DraftRow| {
        let has_signed = |member: &AbsentMember| {
            row.signatures
                .iter()
                .any(|(role, slot, _)| (*role, *slot) == (member.role, member.slot))
        };
        !absent.iter().all(has_signed)
    };

    let (stale, fresh): (Vec<_>, Vec<_>) = drafts(machine.reader())?
        .into_iter()
        .partition(|(_, row)| stamp.since(row.called_at) > DRAFT_LIFETIME || is_replaced(row));
    if fresh.len() >= DRAFTS_UNDER_WAY {
        let limit = DRAFTS_UNDER_WAY;
        return Err(CertificateRejection::TooManyDrafts { limit }.into());
    }

    let draft = draft_id(&key, &plan);
    let mut row = DraftRow {
        plan,
        called_at: stamp,
        offers: Vec::new(),
        certificate: None,
        signatures: Vec::new(),
    };
    reserves::fill_draft(machine, &mut row, absent)?;

    for (draft, row) in &stale {
        remove_draft(machine, draft, row)?;
    }

    write(machine.store, DRAFTS, &draft.0, &row)?;
    Ok(Outcome::Drafted { draft })
}

fn remove_draft(
    machine: &mut Machine<'_>,
    draft: &Digest,
    row: &DraftRow,
) -> Result<(), StoreError> {
    if let Some(certificate) = &row.certificate {
        machine.store.delete(DRAFT_OF, &certificate.0)?;
    }
    machine.store.delete(DRAFTS, &draft.0)
}

/// Counts the key certificates, either lasting or ordinary, that have a key period whose data is
/// not all deleted yet.
fn live_certificates(store: &dyn ReadStore, is_lasting: bool) -> Result<usize, StoreError> {
    if !has_feature(store, Feature::LivePeriods)? {
        return compat::count_live_certificates(store);
    }
    let mut live = 0;
    // A certificate's last period outlives the others.
    for (number, _) in live_periods::all(store)?
        .into_iter()
        .filter(|(_, live_period)| live_period.is_lasting() == is_lasting)
    {
        let own = period(store, number)?.certificate_number;
        let next: Option<PeriodRow> = read(store, PERIODS, &(number + 1).to_be_bytes())?;
        live += usize::from(next.is_none_or(|next| next.certificate_number != own));
    }
    Ok(live)
}

/// Checks that a new key certificate with these periods stays within the limit on certificates
/// whose periods are not all deleted yet.
pub(crate) fn check_live(machine: &Machine<'_>, periods: &[Period]) -> Result<(), Stop> {
    let is_lasting = periods.iter().any(Period::is_lasting);
    let live = live_certificates(machine.reader(), is_lasting)?;
    let limit = if is_lasting {
        LASTING_CERTIFICATES
    } else {
        LIVE_CERTIFICATES
    };
    if live >= limit {
        return Err(CertificateRejection::TooManyLive { limit }.into());
    }
    Ok(())
}

/// Checks that each role has slots 1 to n, that ids and keys are distinct, and that no organisation
/// is in both roles.
fn check_members(plan: &CertificatePlan) -> Result<(), CertificateRejection> {
    let mut names = BTreeSet::new();
    let mut identities = BTreeSet::new();
    for role in Role::ALL {
        let committee = plan.committee(role);
        let slots = committee.members.iter().map(|member| member.slot);
        let are_distinct = committee
            .members
            .iter()
            .all(|member| names.insert(&member.name) && identities.insert(&member.identity));
        if !are_distinct || !slots.eq(committee.threshold.slots()) {
            return Err(CertificateRejection::PlanMembers { role });
        }
    }

    let organisations = |committee: &CommitteePlan| -> BTreeSet<_> {
        committee
            .members
            .iter()
            .map(|member| member.organisation.clone())
            .collect()
    };

    let shares_organisation =
        !organisations(&plan.workflow).is_disjoint(&organisations(&plan.legal_review));
    if shares_organisation {
        let role = Role::LegalReview;
        Err(CertificateRejection::PlanMembers { role })
    } else {
        Ok(())
    }
}

/// Computes a draft's id, `H("command", "draft", command key, plan)`.
fn draft_id(key: &CommandKey, plan: &CertificatePlan) -> Digest {
    let times = |e: &mut Encoder, times: &[Timestamp]| {
        for time in times {
            e.u64(time.0);
        }
    };

    let member = |e: &mut Encoder, member: &PlannedMember| {
        e.u8(member.slot.number())
            .text(member.organisation.as_str())
            .text(member.name.as_str())
            .bytes(&member.identity.0);
    };

    hash(HashTag::CommandKey, |e| {
        e.text("draft").bytes(&key.0);
        times(e, &[plan.not_before, plan.not_after]);
        e.list(|e| {
            for period in &plan.periods {
                times(e, &[period.not_before, period.not_after, period.erase_by]);
            }
        });

        for role in Role::ALL {
            let committee = plan.committee(role);
            e.u8(committee.threshold.needed());
            e.list(|e| committee.members.iter().for_each(|m| member(e, m)));
        }
    })
}

pub(crate) fn offer_keys(machine: &mut Machine<'_>, offer: KeyOffer) -> Result<Outcome, Stop> {
    let draft = offer.draft;
    let unknown = CertificateRejection::UnknownDraft(draft);
    let mut row: DraftRow = read(machine.reader(), DRAFTS, &draft.0)?.ok_or(unknown)?;
    check_offer(&row, &offer)?;

    let role = offer.role;
    let slot = offer.member.slot;
    let is_same_seat = |(r, s, _): &(Role, Slot, Member)| (*r, *s) == (role, slot);
    let known = row.offers.iter().find(|entry| is_same_seat(entry));
    if known.is_some_and(|(_, _, member)| *member == offer.member) {
        return Ok(Outcome::Accepted);
    }

    let is_reserved = row
        .signatures
        .iter()
        .any(|(r, s, _)| (*r, *s) == (role, slot));
    if row.certificate.is_some() || is_reserved {
        return Err(CertificateRejection::OfferedBefore { role, slot }.into());
    }

    row.offers.retain(|entry| !is_same_seat(entry));
    row.offers.push((role, slot, offer.member));
    row.offers.sort_by_key(|(role, slot, _)| (*role, *slot));

    let mut outcome = Outcome::Accepted;
    if let Some(body) = assemble_body(&row, machine.state.shard.jurisdiction) {
        body.check().map_err(|error| CertificateRejection::Body {
            reason: error.to_string(),
        })?;

        let certificate = body.id();
        row.certificate = Some(certificate);
        machine.store.put(DRAFT_OF, &certificate.0, &draft.0)?;
        outcome = Outcome::BodyBuilt { certificate };
    }

    write(machine.store, DRAFTS, &draft.0, &row)?;
    Ok(outcome)
}

/// Checks that an offer is signed by the planned identity, is for its slot, and has one key per
/// period.
fn check_offer(row: &DraftRow, offer: &KeyOffer) -> Result<(), CertificateRejection> {
    let role = offer.role;
    let member = &offer.member;
    let slot = member.slot;
    let planned = row
        .plan
        .committee(role)
        .members
        .iter()
        .find(|planned| {
            planned.slot == slot
                && planned.organisation == member.organisation
                && planned.name == member.name
                && planned.identity == member.identity
        })
        .ok_or(CertificateRejection::NotPlanned { role, slot })?;

    if member.periods.len() != row.plan.periods.len() || member.reviewers.is_empty() {
        return Err(CertificateRejection::OfferKeys { role, slot });
    }

    offer
        .verify(&planned.identity)
        .map_err(|_| CertificateRejection::Signature { role, slot })
}

/// Assembles the certificate's body from a draft's offers, once all members have offered.
pub(crate) fn assemble_body(row: &DraftRow, jurisdiction: Jurisdiction) -> Option<CertificateBody> {
    let committee = |role: Role| -> Option<Committee> {
        let threshold = row.plan.committee(role).threshold;
        let members: Vec<Member> = row
            .offers
            .iter()
            .filter(|(offered, _, _)| *offered == role)
            .map(|(_, _, member)| member.clone())
            .collect();
        let is_complete = members.len() == usize::from(threshold.members());
        is_complete.then_some(Committee { threshold, members })
    };

    Some(CertificateBody {
        suite: SUITE,
        jurisdiction,
        not_before: row.plan.not_before,
        not_after: row.plan.not_after,
        periods: row.plan.periods.clone(),
        workflow: committee(Role::Workflow)?,
        legal_review: committee(Role::LegalReview)?,
    })
}

pub(crate) fn sign_certificate(
    machine: &mut Machine<'_>,
    id: CertificateId,
    signed: MemberSignature,
) -> Result<Outcome, Stop> {
    let unknown = CertificateRejection::UnknownCertificate(id);
    let Some(draft) = read_array::<32>(machine.reader(), DRAFT_OF, &id.0)?.map(Digest) else {
        let row = by_id(machine.reader(), &id)?.ok_or(unknown)?;
        check_signature(&row.certificate.body, &id, &signed)?;
        let leaf_index = row.leaf_index;
        add_late_signature(machine, &id, row, signed)?;
        return Ok(Outcome::CertificateValid {
            certificate: id,
            leaf_index,
        });
    };

    let mut row: DraftRow = read_required(machine.reader(), DRAFTS, &draft.0)?;
    let body = assemble_body(&row, machine.state.shard.jurisdiction).ok_or(unknown)?;
    check_signature(&body, &id, &signed)?;

    let role = signed.role;
    let slot = signed.slot;
    if row
        .signatures
        .iter()
        .any(|(r, s, _)| (*r, *s) == (role, slot))
    {
        return Ok(Outcome::Accepted);
    }

    row.signatures.push((role, slot, signed.signature));
    row.signatures.sort_by_key(|(role, slot, _)| (*role, *slot));
    if row.signatures.len() < body.members().count() {
        write(machine.store, DRAFTS, &draft.0, &row)?;
        return Ok(Outcome::Accepted);
    }

    let signature = |(role, slot, signature): &(Role, Slot, _)| MemberSignature {
        role: *role,
        slot: *slot,
        signature: *signature,
    };
    let signatures = row.signatures.iter().map(signature).collect();
    let certificate = KeyCertificate { body, signatures };
    let absent = certificate
        .absent_members()
        .map_err(|error| CertificateRejection::Body {
            reason: error.to_string(),
        })?;

    check_live(machine, &certificate.body.periods)?;
    succession::check_certificate(machine, &certificate.body, &absent)?;
    remove_draft(machine, &draft, &row)?;

    let leaf_index = install(machine, id, certificate)?;
    Ok(Outcome::CertificateValid {
        certificate: id,
        leaf_index,
    })
}

/// Puts the signature of a member that has returned in place of that of its reserved keys. The
/// certificate's id does not change, because it does not cover the signatures.
fn add_late_signature(
    machine: &mut Machine<'_>,
    id: &CertificateId,
    mut row: CertificateRow,
    signed: MemberSignature,
) -> Result<(), StoreError> {
    let seat = (signed.role, signed.slot);
    if !row
        .certificate
        .absent_members()
        .is_ok_and(|absent| absent.contains(&seat))
    {
        return Ok(());
    }

    for signature in &mut row.certificate.signatures {
        if (signature.role, signature.slot) == seat {
            *signature = signed;
        }
    }

    let number =
        certificate_number(machine.reader(), id)?.ok_or_else(|| corrupt(CERTIFICATE_OF))?;
    write(machine.store, CERTIFICATES, &number.to_be_bytes(), &row)
}

fn check_signature(
    body: &CertificateBody,
    id: &CertificateId,
    signed: &MemberSignature,
) -> Result<(), CertificateRejection> {
    let role = signed.role;
    let slot = signed.slot;
    let rejection = CertificateRejection::Signature { role, slot };
    let member = body.committee(role).member(slot).ok_or(rejection.clone())?;
    let fill = |e: &mut Encoder| {
        e.bytes(&id.0);
    };
    member
        .identity
        .verify(SignatureTag::Certificate, fill, &signed.signature)
        .map_err(|_| rejection)
}

/// Makes a certificate valid: logs its leaf and gives its periods their numbers.
pub(crate) fn install(
    machine: &mut Machine<'_>,
    id: CertificateId,
    certificate: KeyCertificate,
) -> Result<u64, StoreError> {
    let leaf_index = machine.log(LeafContent::Certificate { certificate: id })?;
    machine.state.certificates += 1;
    let number = machine.state.certificates;
    let first_period = machine.state.periods + 1;
    let has_live_periods = machine.has(Feature::LivePeriods)?;

    let body = &certificate.body;
    for (index, period) in body.periods.iter().enumerate() {
        // A certificate has at most 40 periods.
        let index = index as u16;
        machine.state.periods += 1;

        let key = machine.state.periods.to_be_bytes();
        let row = PeriodRow {
            certificate_number: number,
            certificate: id,
            index,
            kid: kid(&id, index),
            not_before: period.not_before,
            not_after: period.not_after,
            erase_by: period.erase_by,
            workflow: body.workflow.threshold,
            legal_review: body.legal_review.threshold,
        };
        machine.store.put(PERIOD_OF, &row.kid.0, &key)?;
        write(machine.store, PERIODS, &key, &row)?;

        if has_live_periods {
            live_periods::open(machine, machine.state.periods, &row)?;
        }
    }

    for (role, member) in body.members() {
        let key = member_key(&number.to_be_bytes(), role, member.slot, &[]);
        let row = MemberRow {
            name: member.name.clone(),
            identity: member.identity,
            reviewers: member.reviewers.clone(),
        };
        write(machine.store, MEMBERS, &key, &row)?;
    }

    machine
        .store
        .put(CERTIFICATE_OF, &id.0, &number.to_be_bytes())?;

    let row = CertificateRow {
        certificate,
        leaf_index,
        first_period,
    };
    write(machine.store, CERTIFICATES, &number.to_be_bytes(), &row)?;
    Ok(leaf_index)
}

/// Looks up a valid certificate by its id.
pub(crate) fn by_id(
    store: &dyn ReadStore,
    id: &CertificateId,
) -> Result<Option<CertificateRow>, StoreError> {
    match store.get(CERTIFICATE_OF, &id.0)? {
        Some(number) => read_required(store, CERTIFICATES, &number).map(Some),
        None => Ok(None),
    }
}

/// Returns the number of a valid certificate.
pub(crate) fn certificate_number(
    store: &dyn ReadStore,
    id: &CertificateId,
) -> Result<Option<u32>, StoreError> {
    Ok(read_array(store, CERTIFICATE_OF, &id.0)?.map(u32::from_be_bytes))
}

/// Returns all drafts, which are key certificates that still wait for offers or signatures.
pub(crate) fn drafts(store: &dyn ReadStore) -> Result<Vec<(Digest, DraftRow)>, StoreError> {
    let rows = store.scan_prefix(DRAFTS, &[], usize::MAX)?;
    decode_rows_by_id(DRAFTS, &rows, Digest)
}

/// Looks up a key period's number and row by its key id.
pub(crate) fn find_period(
    store: &dyn ReadStore,
    kid: &bailiwick_types::KeyId,
) -> Result<Option<(u32, PeriodRow)>, StoreError> {
    let Some(number) = read_array(store, PERIOD_OF, &kid.0)?.map(u32::from_be_bytes) else {
        return Ok(None);
    };
    Ok(Some((number, period(store, number)?)))
}

/// Reads a key period's row by its number.
pub(crate) fn period(store: &dyn ReadStore, number: u32) -> Result<PeriodRow, StoreError> {
    read_required(store, PERIODS, &number.to_be_bytes())
}

/// Finds a certificate's first key period. Its row has the committees' thresholds, which saves
/// reading the whole certificate.
pub(crate) fn first_period(
    store: &dyn ReadStore,
    certificate_number: u32,
) -> Result<PeriodRow, StoreError> {
    let (last, _) = store.last(PERIODS)?.ok_or_else(|| corrupt(PERIODS))?;
    // Binary search works because a later certificate has higher period numbers.
    let mut before = 0;
    let mut first = tail_u32(PERIODS, &last)?;
    while first - before > 1 {
        let middle = before + (first - before) / 2;
        if period(store, middle)?.certificate_number < certificate_number {
            before = middle
        } else {
            first = middle
        }
    }
    period(store, first)
}

/// Returns the member in a certificate's slot at time `at`, which is the original member or the
/// successor in force. Returns `None` if the slot is vacant or does not exist.
pub(crate) fn member(
    store: &dyn ReadStore,
    certificate_number: u32,
    role: Role,
    slot: Slot,
    at: Timestamp,
) -> Result<Option<MemberRow>, StoreError> {
    let first = first_member(store, certificate_number, role, slot)?;
    rosters::occupant_at(store, certificate_number, role, slot, first, at)
}

/// Returns the number of the newest certificate that was logged before the leaf `index`.
pub(crate) fn newest_before(machine: &Machine<'_>, index: u64) -> Result<Option<u32>, StoreError> {
    for number in (1..=machine.state.certificates).rev() {
        let row: CertificateRow =
            read_required(machine.reader(), CERTIFICATES, &number.to_be_bytes())?;
        if row.leaf_index < index {
            return Ok(Some(number));
        }
    }
    Ok(None)
}

/// Returns the number of the newest certificate that was logged at least [`ROSTER_DELAY`] before
/// `at`.
pub(crate) fn day_old_at(machine: &Machine<'_>, at: Timestamp) -> Result<Option<u32>, StoreError> {
    let store = machine.reader();
    for number in (1..=machine.state.certificates).rev() {
        let row: CertificateRow = read_required(store, CERTIFICATES, &number.to_be_bytes())?;
        let logged = leaf(store, row.leaf_index)?.ok_or_else(|| corrupt(LEAVES))?;
        if logged.logged_at.plus(ROSTER_DELAY) <= at {
            return Ok(Some(number));
        }
    }
    Ok(None)
}

/// Returns every member that has ever occupied a certificate's slot, starting with the original
/// one.
pub(crate) fn occupants(
    store: &dyn ReadStore,
    certificate_number: u32,
    role: Role,
    slot: Slot,
) -> Result<Vec<MemberRow>, StoreError> {
    let first = first_member(store, certificate_number, role, slot)?;
    let successors = rosters::successors(store, certificate_number, role, slot)?;
    Ok(first.into_iter().chain(successors).collect())
}

fn first_member(
    store: &dyn ReadStore,
    certificate_number: u32,
    role: Role,
    slot: Slot,
) -> Result<Option<MemberRow>, StoreError> {
    let key = member_key(&certificate_number.to_be_bytes(), role, slot, &[]);
    read(store, MEMBERS, &key)
}
