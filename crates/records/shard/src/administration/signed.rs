//! Decides which commands need a signature and whose, and verifies it against the root. A shard
//! whose root requires no signatures takes the leader's word for the caller.

use std::time::Duration;

use bailiwick_envelope::authorisation::{Action, VALID_FOR};
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::signers::{Right, Root};
use bailiwick_envelope::{IdentityKey, sha256};
use bailiwick_types::store::StoreError;
use bailiwick_types::{Name, Timestamp, codec};

use super::changes::CONFIRM_WITHIN;
use super::enrolment::{Kind, edge_key, find, panel_seat};
use super::kept_signatures;
use super::root::root;
use crate::compat::wire::CommandBody;
use crate::machine::{Machine, Stop};
use crate::payloads::ResidencyStep;
use crate::rejection::{Rejection, SignerRejection};
use crate::signatures::Proof;
use crate::state::tables::USED_SIGNATURES;

/// The number of expired signatures that each signed command deletes.
const FORGOTTEN_PER_COMMAND: usize = 16;

impl CommandBody {
    /// Wraps the command with its proof, if there is one.
    pub fn with_proof(self, proof: Option<Proof>) -> Self {
        // A command that is too long to encode is refused later, with or without its proof.
        match proof.map(|proof| (Box::new(proof), codec::encode(&self))) {
            Some((proof, Ok(command))) => Self::Signed {
                command: command.into(),
                proof,
            },
            _ => self,
        }
    }

    /// Returns the action that must be signed for this command, and the rights (such as operator or
    /// edge) that qualify a signer. Any one of them is enough. Returns `None` if the command needs
    /// no signature.
    pub fn action(&self) -> Option<(Action, &'static [Right])> {
        const OPERATOR: &[Right] = &[Right::Operator];
        const RECALLER: &[Right] = &[Right::Operator, Right::Intake];
        const INTAKE: &[Right] = &[Right::Intake];
        const EDGE: &[Right] = &[Right::Edge];
        const PERSON: &[Right] = &[Right::Operator, Right::Panel];

        let enrol = |enrolled| (Action::Enrol(enrolled), OPERATOR);
        Some(match self {
            Self::RecallRequest { request, reason } => (
                Action::Recall {
                    request: *request,
                    reason: reason.clone(),
                },
                RECALLER,
            ),
            Self::EraseSubject { subject, .. } => (Action::Erase(*subject), INTAKE),
            Self::DeleteAccount { subject, last, .. } => {
                (Action::DeleteAccount(*subject, *last), EDGE)
            }
            Self::EndNumbers { endings, .. } => (Action::EndNumbers(endings.clone()), EDGE),
            Self::ReportEndings {
                backend, endings, ..
            } => (
                Action::ReportEndings(backend.clone(), endings.clone()),
                EDGE,
            ),
            Self::KeepEndings {
                backend, endings, ..
            } => (Action::KeepEndings(backend.clone(), endings.clone()), EDGE),
            Self::AcceptEndings(until) => (Action::AcceptEndings(*until), OPERATOR),
            Self::DeleteAccountAt {
                backend,
                subject,
                at,
                covers_stored,
                ..
            } => (
                Action::DeleteAccountAt {
                    backend: backend.clone(),
                    subject: *subject,
                    at: *at,
                    covers_stored: *covers_stored,
                },
                EDGE,
            ),
            Self::Unfreeze => (Action::Unfreeze, OPERATOR),
            Self::DeclareTheft(theft) => (Action::DeclareTheft(theft.clone()), OPERATOR),
            Self::DeclareLoss(since) => (Action::DeclareLoss(*since), OPERATOR),
            Self::Grow { count, .. } => (Action::Grow(*count), OPERATOR),
            Self::Residency(ResidencyStep::Consent(rules)) => {
                (Action::ChangeResidency(rules.clone()), OPERATOR)
            }
            Self::ConsentToDeletion => (Action::DeleteGroup, OPERATOR),
            Self::ProposeChange(change) | Self::ProposeSeals(change) => {
                (Action::Propose(change.id()), PERSON)
            }
            Self::ConfirmChange { change } => (Action::Confirm(*change), PERSON),
            Self::EnrolEdge { edge, key } => enrol(Enrolment::Edge {
                name: edge.clone(),
                key: *key,
            }),
            Self::EnrolIntake { name } => enrol(Enrolment::Intake { name: name.clone() }),
            Self::EnrolRecipient {
                name,
                key,
                certificate,
            } => enrol(Enrolment::Recipient {
                name: name.clone(),
                key: key.clone(),
                certificate: *certificate,
            }),
            Self::EnrolPanel { name, seat, key } => enrol(Enrolment::Panel {
                name: name.clone(),
                seat: *seat,
                key: *key,
            }),
            Self::EnrolPanelPasskey { name, seat, key } => enrol(Enrolment::PanelPasskey {
                name: name.clone(),
                seat: *seat,
                key: *key,
            }),
            _ => return None,
        })
    }
}

/// A verified signature, which must be recorded as used once its command has succeeded.
pub(crate) struct VerifiedSignature {
    /// The key in the table of used signatures: `expiry u64 | SHA-256 of the signature`.
    key: Vec<u8>,
    action: Action,
    proof: Proof,
}

impl VerifiedSignature {
    /// Records the signature as used, and deletes some that have expired.
    pub(crate) fn spend(self, machine: &mut Machine<'_>) -> Result<(), StoreError> {
        kept_signatures::remember(machine, &self.action, &self.proof)?;
        if let (Action::DeclareTheft(theft), Proof::Signature(signed)) = (&self.action, self.proof)
        {
            super::thefts::keep_signature(machine, theft, signed)?;
        }
        mark_used(machine, &self.key)
    }
}

/// Adds a key to the table of used signatures, and deletes some that have expired.
pub(super) fn mark_used(machine: &mut Machine<'_>, used: &[u8]) -> Result<(), StoreError> {
    // Each key starts with its expiry in big-endian order, so expired signatures sort first.
    let now = machine.stamp.0.to_be_bytes();
    let oldest = machine
        .reader()
        .scan_prefix(USED_SIGNATURES, &[], FORGOTTEN_PER_COMMAND)?;
    for (key, _) in oldest.iter().filter(|(key, _)| key[..] < now[..]) {
        machine.store.delete(USED_SIGNATURES, key)?;
    }
    machine.store.put(USED_SIGNATURES, used, &[])
}

/// Checks that a command has the signature that it needs, and returns it without its wrapper. The
/// signer becomes the command's caller, regardless of the name that the leader gave.
pub(crate) fn check(
    machine: &mut Machine<'_>,
    body: CommandBody,
) -> Result<(CommandBody, Option<VerifiedSignature>), Stop> {
    let (body, proof) = match body {
        CommandBody::Signed { command, proof } => {
            let inner: CommandBody = codec::decode(&command).map_err(|_| Rejection::Malformed)?;
            (inner, Some(*proof))
        }
        body => (body, None),
    };

    let Some((action, rights)) = body.action() else {
        return match proof {
            Some(_) => Err(Rejection::Malformed.into()),
            None => Ok((body, None)),
        };
    };

    let Some(root) = root(machine.reader())?.filter(|root| root.requires_signatures) else {
        return Ok((body, None));
    };

    let signer = describe_signers(rights);
    let Some(proof) = proof else {
        return Err(SignerRejection::Unsigned { signer }.into());
    };

    let key = verify(machine, &proof, &action)?;
    let owner = find_key_owner(machine, &root, rights, &proof.key())?;
    machine.by = owner.ok_or(SignerRejection::Unknown { signer })?;
    Ok((body, Some(VerifiedSignature { key, action, proof })))
}

/// Names the possible signers for a message, such as "an operator or intake".
fn describe_signers(rights: &[Right]) -> String {
    let words: Vec<&str> = rights
        .iter()
        .map(|right| match right {
            Right::Panel => "member of the rights panel",
            other => other.as_str(),
        })
        .collect();
    format!("an {}", words.join(" or "))
}

/// Verifies that a proof is for this action and group, is current, and has not been used. Returns
/// its key in the table of used signatures.
fn verify(machine: &Machine<'_>, proof: &Proof, action: &Action) -> Result<Vec<u8>, Stop> {
    let state = &machine.state;
    if !proof.is_for(&state.origin, state.shard, action) {
        return Err(SignerRejection::Invalid.into());
    }
    let (signature, lifetime) = match proof {
        Proof::Signature(signed) => (signed.signature, VALID_FOR),
        Proof::Consent(consent) => (consent.signature, CONFIRM_WITHIN),
    };
    check_unused(machine, proof.signed_at(), lifetime, &signature.0)
}

/// Checks that a signature from the time `at` is current and has not been used. `unique` identifies
/// the signature. Returns its key for [`mark_used`].
pub(super) fn check_unused(
    machine: &Machine<'_>,
    at: Timestamp,
    lifetime: Duration,
    unique: &[u8],
) -> Result<Vec<u8>, Stop> {
    let stamp = machine.stamp;
    let expiry = at.plus(lifetime);
    if at > stamp.plus(VALID_FOR) || expiry < stamp {
        return Err(SignerRejection::Expired { stamp }.into());
    }

    let used = [&expiry.0.to_be_bytes()[..], &sha256(unique).0].concat();
    if machine.reader().get(USED_SIGNATURES, &used)?.is_some() {
        return Err(SignerRejection::Used.into());
    }
    Ok(used)
}

/// Finds the person or service for which the root gives `key` one of these rights. An enrolment
/// grants no right, but a revocation takes it away at once.
pub(super) fn find_key_owner(
    machine: &Machine<'_>,
    root: &Root,
    rights: &[Right],
    key: &IdentityKey,
) -> Result<Option<Name>, StoreError> {
    let store = machine.reader();
    for right in rights {
        let Some(name) = root.signers.owner(*right, key) else {
            continue;
        };

        let is_enrolled = match right {
            Right::Intake => find(store, Kind::Intake, name)?.is_some(),
            Right::Edge => edge_key(store, name)? == Some(*key),
            Right::Panel => panel_seat(store, name, key)?.is_some(),
            _ => true,
        };
        if is_enrolled {
            return Ok(Some(name.clone()));
        }
    }

    Ok(None)
}
