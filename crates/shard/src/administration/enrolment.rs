//! Who may act in the shard, and which policy requests must pin.

use std::collections::BTreeSet;

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::{Encoder, HashTag, IdentityKey, hash};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, Name, Slot};

use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::EnrolmentRejection;
use crate::state::rows::{parse, read, write};
use crate::state::tables::ENROLMENTS;
use crate::view::Enrolled;

/// Most identities of one kind: at 1.3 KiB for a recipient, under 6 MiB of rows.
pub(crate) const ENROLLED_OF_A_KIND: usize = 4096;

/// A kind of enrolment, and its first key byte.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub(crate) enum Kind {
    Edge = 1,
    Intake = 2,
    Recipient = 3,
    Panel = 4,
    /// The passkey of a person of the panel, beside the key file.
    PanelPasskey = 5,
}

/// The keys of the rights panel.
const PANEL: [Kind; 2] = [Kind::Panel, Kind::PanelPasskey];

fn key(kind: Kind, name: &Name) -> Vec<u8> {
    [&[kind as u8], name.as_str().as_bytes()].concat()
}

/// The enrolment of an identity of a kind.
pub(crate) fn find(
    store: &dyn ReadStore,
    kind: Kind,
    name: &Name,
) -> Result<Option<Enrolled>, StoreError> {
    read(store, ENROLMENTS, &key(kind, name))
}

/// The key of an enrolled edge.
pub(crate) fn edge_key(
    store: &dyn ReadStore,
    edge: &Name,
) -> Result<Option<IdentityKey>, StoreError> {
    Ok(match find(store, Kind::Edge, edge)? {
        Some(Enrolled::Edge { key, .. }) => Some(key),
        _ => None,
    })
}

/// Everybody enrolled, by kind (edges, intakes, recipients, the panel) and id.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn all(store: &dyn ReadStore) -> Result<Vec<Enrolled>, StoreError> {
    store
        .scan_prefix(ENROLMENTS, &[], 5 * ENROLLED_OF_A_KIND)?
        .iter()
        .map(|(_, value)| parse(ENROLMENTS, value))
        .collect()
}

/// Who sits on the rights panel, by which kind of key and where: at most one person for each of 7 seats.
fn panel(store: &dyn ReadStore) -> Result<Vec<(Kind, Name, Slot)>, StoreError> {
    let mut persons = Vec::new();
    for kind in PANEL {
        for (_, value) in store.scan_prefix(ENROLMENTS, &[kind as u8], ENROLLED_OF_A_KIND)? {
            if let Enrolled::Panel { name, seat, .. } = parse(ENROLMENTS, &value)? {
                persons.push((kind, name, seat));
            }
        }
    }
    Ok(persons)
}

/// How many seats of the rights panel are taken.
pub(crate) fn panel_seats(store: &dyn ReadStore) -> Result<usize, StoreError> {
    let seats: BTreeSet<Slot> = panel(store)?.into_iter().map(|(.., seat)| seat).collect();
    Ok(seats.len())
}

/// The seat at which a person decides with this key, a key file's or a passkey's.
pub(crate) fn seat_of(
    store: &dyn ReadStore,
    person: &Name,
    signer: &IdentityKey,
) -> Result<Option<Slot>, StoreError> {
    for kind in PANEL {
        match find(store, kind, person)? {
            Some(Enrolled::Panel { seat, key, .. }) if key == *signer => return Ok(Some(seat)),
            _ => {}
        }
    }
    Ok(None)
}

/// A seat is one person's, and both keys of a person are for one seat.
fn check_seat(machine: &Machine<'_>, kind: Kind, name: &Name, seat: Slot) -> Result<(), Stop> {
    let stands_against = |(by, person, taken): &(Kind, Name, Slot)| match person == name {
        true => *by != kind && *taken != seat,
        false => *taken == seat,
    };
    match panel(machine.reader())?.into_iter().find(stands_against) {
        Some((_, person, seat)) => Err(EnrolmentRejection::Seat { person, seat }.into()),
        None => Ok(()),
    }
}

pub(crate) fn enrol(
    machine: &mut Machine<'_>,
    kind: Kind,
    enrolled: Enrolled,
) -> Result<Outcome, Stop> {
    let name = enrolled.name();
    if let Enrolled::Panel { seat, .. } = enrolled {
        check_seat(machine, kind, name, seat)?;
    }
    match find(machine.reader(), kind, name)? {
        Some(known) if known == enrolled => return Ok(Outcome::Accepted),
        Some(_) => {}
        None => {
            let limit = ENROLLED_OF_A_KIND;
            let rows = machine
                .reader()
                .scan_prefix(ENROLMENTS, &[kind as u8], limit)?;
            if rows.len() >= limit {
                return Err(EnrolmentRejection::TooMany { limit }.into());
            }
        }
    }
    machine.check_not_frozen()?;
    write(machine.store, ENROLMENTS, &key(kind, name), &enrolled)?;
    let digest = enrolment_digest("enrol", |e| fields(e, &enrolled));
    machine.log(LeafContent::Enrolment { digest })?;
    Ok(Outcome::Accepted)
}

/// A person leaves the rights panel, with each key.
pub(crate) fn revoke_panel(machine: &mut Machine<'_>, name: Name) -> Result<Outcome, Stop> {
    if find(machine.reader(), Kind::PanelPasskey, &name)?.is_some() {
        revoke(machine, Kind::PanelPasskey, name.clone())?;
        if find(machine.reader(), Kind::Panel, &name)?.is_none() {
            return Ok(Outcome::Accepted);
        }
    }
    revoke(machine, Kind::Panel, name)
}

pub(crate) fn revoke(machine: &mut Machine<'_>, kind: Kind, name: Name) -> Result<Outcome, Stop> {
    let Some(enrolled) = find(machine.reader(), kind, &name)? else {
        return Err(EnrolmentRejection::Unknown(name).into());
    };
    machine.store.delete(ENROLMENTS, &key(kind, &name))?;
    let digest = enrolment_digest("revoke", |e| fields(e, &enrolled));
    machine.log(LeafContent::Enrolment { digest })?;
    Ok(Outcome::Accepted)
}

pub(crate) fn set_policy(
    machine: &mut Machine<'_>,
    digest: Digest,
    version: u32,
) -> Result<Outcome, Stop> {
    match machine.state.policy {
        Some(policy) if policy == (digest, version) => return Ok(Outcome::Accepted),
        Some((_, current)) if version <= current => {
            let got = version;
            return Err(EnrolmentRejection::PolicyVersion { current, got }.into());
        }
        _ => {}
    }
    machine.check_not_frozen()?;
    machine.state.policy = Some((digest, version));
    let digest = policy_digest((digest, version));
    machine.log(LeafContent::Enrolment { digest })?;
    Ok(Outcome::Accepted)
}

/// Logs everybody enrolled, and the policy, once more: a log that goes on from another begins so.
pub(crate) fn log_all(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    let mut digests: Vec<Digest> = all(machine.reader())?
        .iter()
        .map(|enrolled| enrolment_digest("enrol", |e| fields(e, enrolled)))
        .collect();
    digests.extend(machine.state.policy.map(policy_digest));
    for digest in digests {
        machine.log(LeafContent::Enrolment { digest })?;
    }
    Ok(())
}

fn policy_digest((digest, version): (Digest, u32)) -> Digest {
    enrolment_digest("policy", |e| {
        e.digest(&digest).u32(version);
    })
}

/// What an enrolment leaf commits to: `H("command", "enrol" | "revoke" | "policy", ..)`.
fn enrolment_digest(action: &str, fill: impl FnOnce(&mut Encoder)) -> Digest {
    hash(HashTag::CommandKey, |e| {
        e.text(action);
        fill(e);
    })
}

fn fields(encoder: &mut Encoder, enrolled: &Enrolled) {
    match enrolled {
        Enrolled::Edge { name, key } => {
            encoder
                .u8(Kind::Edge as u8)
                .text(name.as_str())
                .bytes(&key.0);
        }
        Enrolled::Intake { name } => {
            encoder.u8(Kind::Intake as u8).text(name.as_str());
        }
        Enrolled::Recipient {
            name,
            key,
            certificate,
        } => {
            encoder.u8(Kind::Recipient as u8).text(name.as_str());
            encoder.bytes(key.as_bytes()).digest(certificate);
        }
        Enrolled::Panel { name, seat, key } | Enrolled::PanelPasskey { name, seat, key } => {
            encoder.u8(Kind::Panel as u8).text(name.as_str());
            encoder.u8(seat.number()).bytes(&key.0);
        }
    }
}
