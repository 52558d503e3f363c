//! Enrols and revokes the identities that may act in a shard: edges, intake services, recipients
//! and members of the rights panel. This module also sets the policy that new requests must name.

use std::collections::BTreeSet;

use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::theft::Sender;
use bailiwick_envelope::{Encoder, HashTag, IdentityKey, hash};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, Name, Slot};

use super::root::root;
use super::thefts::is_stolen;
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::{ChangeRejection, EnrolmentRejection, RequestRejection};
use crate::state::rows::{parse, read, write};
use crate::state::tables::{ENROLMENTS, REVOKED};

/// The maximum number of enrolled identities of each kind. A recipient takes 1.3 KiB, so the rows
/// of one kind stay under 6 MiB.
pub(crate) const ENROLLED_OF_A_KIND: usize = 4096;

/// The kind of an enrolled identity. Its value is the first byte of the row's key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub(crate) enum Kind {
    Edge = 1,
    Intake = 2,
    Recipient = 3,
    Panel = 4,
    /// A rights panel member's passkey, which is enrolled in addition to their key file.
    PanelPasskey = 5,
}

/// The two kinds of key that a member of the rights panel can sign with.
const PANEL: [Kind; 2] = [Kind::Panel, Kind::PanelPasskey];

fn key(kind: Kind, name: &Name) -> Vec<u8> {
    [&[kind as u8], name.as_str().as_bytes()].concat()
}

/// Looks up an enrolled identity by its kind and name.
pub(crate) fn find(
    store: &dyn ReadStore,
    kind: Kind,
    name: &Name,
) -> Result<Option<Enrolment>, StoreError> {
    read(store, ENROLMENTS, &key(kind, name))
}

/// Returns an edge's signing key, or `None` if the edge is not enrolled or has been declared
/// stolen.
pub(crate) fn edge_key(
    store: &dyn ReadStore,
    edge: &Name,
) -> Result<Option<IdentityKey>, StoreError> {
    Ok(match find(store, Kind::Edge, edge)? {
        Some(Enrolment::Edge { key, .. }) if !is_stolen(store, Sender::Edge, edge)? => Some(key),
        _ => None,
    })
}

/// Returns all enrolled identities, ordered by kind (edges, intake services, recipients, the rights
/// panel) and then by name.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn all_enrolments(store: &dyn ReadStore) -> Result<Vec<Enrolment>, StoreError> {
    store
        .scan_prefix(ENROLMENTS, &[], 5 * ENROLLED_OF_A_KIND)?
        .iter()
        .map(|(_, value)| parse(ENROLMENTS, value))
        .collect()
}

/// Returns the revoked identities whose names have not been enrolled again, except passkeys.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn revoked_enrolments(store: &dyn ReadStore) -> Result<Vec<Enrolment>, StoreError> {
    store
        .scan_prefix(REVOKED, &[], usize::MAX)?
        .iter()
        .map(|(_, value)| parse(REVOKED, value))
        .collect()
}

/// An enrolled key file or passkey of a member of the rights panel.
struct PanelEnrolment {
    kind: Kind,
    person: Name,
    seat: Slot,
}

/// Lists the enrolled keys of the rights panel. Each of the 7 seats belongs to at most one person.
fn panel_keys(store: &dyn ReadStore) -> Result<Vec<PanelEnrolment>, StoreError> {
    let mut keys = Vec::new();
    for kind in PANEL {
        for (_, value) in store.scan_prefix(ENROLMENTS, &[kind as u8], ENROLLED_OF_A_KIND)? {
            if let Enrolment::Panel { name, seat, .. } = parse(ENROLMENTS, &value)? {
                keys.push(PanelEnrolment {
                    kind,
                    person: name,
                    seat,
                });
            }
        }
    }
    Ok(keys)
}

/// Counts the occupied seats of the rights panel.
pub(crate) fn panel_seats(store: &dyn ReadStore) -> Result<usize, StoreError> {
    let seats: BTreeSet<Slot> = panel_keys(store)?
        .into_iter()
        .map(|enrolment| enrolment.seat)
        .collect();
    Ok(seats.len())
}

/// Returns a person's seat on the rights panel if `signer` is their enrolled key file or passkey.
pub(crate) fn panel_seat(
    store: &dyn ReadStore,
    person: &Name,
    signer: &IdentityKey,
) -> Result<Option<Slot>, StoreError> {
    for kind in PANEL {
        match find(store, kind, person)? {
            Some(Enrolment::Panel { seat, key, .. }) if key == *signer => return Ok(Some(seat)),
            _ => {}
        }
    }
    Ok(None)
}

/// Checks that no other person has the seat, and that this person's other key is not enrolled for a
/// different seat.
fn check_seat(machine: &Machine<'_>, kind: Kind, name: &Name, seat: Slot) -> Result<(), Stop> {
    let conflicts = |other: &PanelEnrolment| {
        if other.person == *name {
            other.kind != kind && other.seat != seat
        } else {
            other.seat == seat
        }
    };
    match panel_keys(machine.reader())?.into_iter().find(conflicts) {
        Some(PanelEnrolment { person, seat, .. }) => {
            Err(EnrolmentRejection::Seat { person, seat }.into())
        }
        None => Ok(()),
    }
}

pub(crate) fn enrol(
    machine: &mut Machine<'_>,
    kind: Kind,
    enrolled: Enrolment,
) -> Result<Outcome, Stop> {
    let name = enrolled.name();
    if let Enrolment::Panel { seat, .. } = enrolled {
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
    if read::<Enrolment>(machine.reader(), REVOKED, &key(kind, name))?.is_some() {
        machine.store.delete(REVOKED, &key(kind, name))?;
    }

    let digest = enrolment_digest("enrol", |e| encode_enrolment(e, &enrolled));
    machine.log(LeafContent::Enrolment { digest })?;
    Ok(Outcome::Accepted)
}

/// Removes a person from the rights panel by revoking both their key file and their passkey.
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
    if kind != Kind::PanelPasskey && machine.has(Feature::RememberedRevocations)? {
        write(machine.store, REVOKED, &key(kind, &name), &enrolled)?;
    }
    let digest = enrolment_digest("revoke", |e| encode_enrolment(e, &enrolled));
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

    if machine.state.certificates > 0 && machine.has(Feature::SignedCommands)? {
        return Err(ChangeRejection::TwoPersons.into());
    }

    machine.check_not_frozen()?;
    machine.state.policy = Some((digest, version));
    let digest = policy_digest(digest, version);
    machine.log(LeafContent::Enrolment { digest })?;
    Ok(Outcome::Accepted)
}

/// Logs all enrolments and the policy again. An audit log that continues under a new origin begins
/// with these leaves.
pub(crate) fn log_all(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    let mut digests: Vec<Digest> = all_enrolments(machine.reader())?
        .iter()
        .map(|enrolled| enrolment_digest("enrol", |e| encode_enrolment(e, enrolled)))
        .collect();
    if let Some((digest, version)) = machine.state.policy {
        digests.push(policy_digest(digest, version));
    }

    for digest in digests {
        machine.log(LeafContent::Enrolment { digest })?;
    }
    Ok(())
}

fn policy_digest(digest: Digest, version: u32) -> Digest {
    enrolment_digest("policy", |e| {
        e.digest(&digest).u32(version);
    })
}

/// Computes the digest in an enrolment leaf: `H("command", "enrol" | "revoke" | "policy", ..)`.
fn enrolment_digest(action: &str, fill: impl FnOnce(&mut Encoder)) -> Digest {
    hash(HashTag::CommandKey, |e| {
        e.text(action);
        fill(e);
    })
}

fn encode_enrolment(encoder: &mut Encoder, enrolled: &Enrolment) {
    match enrolled {
        Enrolment::Edge { name, key } => {
            encoder
                .u8(Kind::Edge as u8)
                .text(name.as_str())
                .bytes(&key.0);
        }
        Enrolment::Intake { name } => {
            encoder.u8(Kind::Intake as u8).text(name.as_str());
        }
        Enrolment::Recipient {
            name,
            key,
            certificate,
        } => {
            encoder.u8(Kind::Recipient as u8).text(name.as_str());
            encoder.bytes(key.as_bytes()).digest(certificate);
        }
        Enrolment::Panel { name, seat, key } | Enrolment::PanelPasskey { name, seat, key } => {
            encoder.u8(Kind::Panel as u8).text(name.as_str());
            encoder.u8(seat.number()).bytes(&key.0);
        }
    }
}

/// Returns whether `name` is a service, which means that it is enrolled for intake and is not a
/// caseworker. A clerk with her own card is enrolled too, but the root lets her make statements.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn is_service(store: &dyn ReadStore, name: &Name) -> Result<bool, StoreError> {
    if find(store, Kind::Intake, name)?.is_none() {
        return Ok(false);
    }
    let is_caseworker = root(store)?.is_some_and(|root| {
        root.signers
            .grants
            .iter()
            .any(|grant| grant.name == *name && Stated::KNOWN_WORDS.contains(&grant.right.as_str()))
    });
    Ok(!is_caseworker)
}

pub(crate) fn check_service(machine: &Machine<'_>) -> Result<(), Stop> {
    match find(machine.reader(), Kind::Intake, &machine.by)? {
        Some(_) => Ok(()),
        None => Err(RequestRejection::NotIntake(machine.by.clone()).into()),
    }
}

/// Checks that the caller is an enrolled intake service, and is the one named in `entered_by`.
pub(crate) fn check_sender(machine: &Machine<'_>, entered_by: &Name) -> Result<(), Stop> {
    if *entered_by != machine.by {
        let entered_by = entered_by.clone();
        let by = machine.by.clone();
        return Err(RequestRejection::OtherPerson { entered_by, by }.into());
    }
    check_service(machine)
}
