//! The TOML tables of an approver's trust file, and the checks that refuse an invalid one.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bailiwick_envelope::certificate::{TrustRoster, TrustedCommittee};
use bailiwick_envelope::departed_members::check_former;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::theft::{Sender, Theft};
use bailiwick_envelope::trust_table::{TrustReader, TrustTable};
use bailiwick_envelope::{EncapsulationKey, IdentityKey};
use bailiwick_tlog::{Checkpoint, KeyType, NoteVerifier, empty_root};
use bailiwick_types::digest::parse_hex;
use bailiwick_types::{Digest, Jurisdiction, Name, Role, Slot, Threshold, Timestamp};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use ed25519_dalek::VerifyingKey;
use serde::Deserialize;

use super::{
    Budget, Cosigner, JurisdictionTrust, PolicyReference, Seat, TrustError, TrustedRecipient,
};
use crate::cosignatures::Cosignatures;
use crate::witnesses::OutsideWitnesses;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct FileForm {
    #[serde(default)]
    pub(super) jurisdictions: Vec<JurisdictionForm>,
}

pub(super) type JurisdictionForm = TrustTable<Approver>;

/// Selects the types with which an approver parses the table. It checks every field strictly.
pub(super) struct Approver;

impl TrustReader for Approver {
    type Budget = Budget;
    type Voter = VoterForm;
    type Recipient = RecipientForm;
    type Witnesses = OutsideWitnesses;
    type Cosignatures = Cosignatures;
    type Edges = Vec<EdgeForm>;
    type Policies = Vec<PolicyReference>;
    type Register = Option<String>;
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RecipientForm {
    name: Name,
    key: String,
    certificate: Digest,
    #[serde(default)]
    authorities: Vec<Name>,
    #[serde(default)]
    any_authority: bool,
    #[serde(default)]
    searches: bool,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct VoterForm {
    name: Name,
    key: IdentityKey,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct EdgeForm {
    pub(super) name: Name,
    pub(super) key: IdentityKey,
    #[serde(default)]
    pub(super) retired: bool,
    stolen_since: Option<String>,
}

impl JurisdictionTrust {
    pub(super) fn from_form(form: JurisdictionForm) -> Result<Self, TrustError> {
        let jurisdiction = form.jurisdiction;
        let bad = |name: &str, reason: &str| field_error(jurisdiction, name, reason);
        if Checkpoint::new(&form.origin, 0, empty_root()).is_err() {
            return Err(bad("origin", "this cannot be the name of a log"));
        }

        if form
            .continues
            .as_ref()
            .is_some_and(|before| before.origin == form.origin)
        {
            return Err(bad("continues.origin", "a log cannot continue itself"));
        }

        check_roster(jurisdiction, &form.roster)?;
        let too_many = |role: Role| {
            form.cosignatures.required_from(role) > form.roster.committee(role).members.len()
        };
        if Role::ALL.into_iter().any(too_many) {
            return Err(bad("cosignatures", "more than the committee's members"));
        }

        check_people(&form)?;
        check_former(&form.roster, &form.former).map_err(|reason| bad("former", reason))?;
        let signers = super::signers::list_signers(&form)?;
        let retired_edges = form
            .edges
            .iter()
            .filter(|edge| edge.retired)
            .map(|edge| edge.name.clone())
            .collect();

        let mut edges = BTreeMap::new();
        let mut edge_thefts = Vec::new();
        for edge in form.edges {
            if let Some(text) = &edge.stolen_since {
                let since = Timestamp::parse_rfc3339(text)
                    .map_err(|error| bad("edges.stolen_since", &error.to_string()))?;
                if !edge.retired {
                    return Err(bad("edges.stolen_since", "a stolen edge must be retired"));
                }
                edge_thefts.push(Theft::new(Sender::Edge, edge.name.clone(), since));
            }

            if edges.insert(edge.name, edge.key).is_some() {
                return Err(bad("edges", "an edge is listed twice"));
            }
        }

        let mut owners = BTreeSet::new();
        if !form
            .policies
            .iter()
            .all(|policy| owners.insert(policy.jurisdiction))
        {
            return Err(bad("policies", "a jurisdiction's policy is listed twice"));
        }

        Ok(Self {
            jurisdiction,
            cosigners: build_cosigners(jurisdiction, &form.roster)?,
            voters: parse_voters(jurisdiction, form.voters)?,
            witnesses: form.witnesses,
            cosignatures: form.cosignatures,
            states_with_policy: BTreeSet::new(),
            origin: form.origin,
            continues: form.continues,
            roster: form.roster,
            recipients: parse_recipients(jurisdiction, form.recipients)?,
            edges,
            retired_edges,
            edge_thefts,
            policies: form.policies,
            register: form.register,
            panel: form.panel,
            panel_key: form.panel_key,
            caseworkers: form.caseworkers,
            signers,
            former: form.former,
            budget: form.budget,
            indexes_from: form.indexes_from,
            second_look: form.second_look,
            verified_cosignatures: Arc::default(),
        })
    }
}

pub(super) fn field_error(jurisdiction: Jurisdiction, field: &str, reason: &str) -> TrustError {
    TrustError::Field {
        jurisdiction,
        field: field.to_owned(),
        reason: reason.to_owned(),
    }
}

/// Checks both committees. In particular, no person may decide for two slots and no key may be
/// listed twice, because either would have two votes.
fn check_roster(jurisdiction: Jurisdiction, roster: &TrustRoster) -> Result<(), TrustError> {
    let mut names = BTreeSet::new();
    let mut keys = BTreeSet::new();
    let mut persons = BTreeSet::new();
    for role in Role::ALL {
        let committee = roster.committee(role);
        let bad = |reason: &str| field_error(jurisdiction, &format!("roster.{role}"), reason);
        check_slots(committee).map_err(bad)?;

        for member in &committee.members {
            if !names.insert(&member.name) {
                return Err(bad("a member's name is listed twice"));
            }
            if !keys.insert(member.identity) {
                return Err(bad("a key is listed twice"));
            }

            for reviewer in &member.reviewers {
                if !keys.insert(reviewer.key) {
                    return Err(bad("a key is listed twice"));
                }

                // One person may have several keys, all of them at one slot.
                let seat = (role, member.slot);
                persons.insert((&reviewer.person, seat));
            }
        }
    }

    let distinct: BTreeSet<_> = persons.iter().map(|(person, _)| person).collect();
    if distinct.len() != persons.len() {
        let reason = "one person decides for two slots";
        return Err(field_error(jurisdiction, "roster", reason));
    }

    check_organisations(jurisdiction, roster)
}

/// Checks the rights panel and the caseworkers.
///
/// Each key belongs to one person. No panel member may be a reviewer, so that the same person does
/// not decide twice. A caseworker may also be a reviewer, and rule R21 says who may not make a
/// call-back. A person has at most one key file, and one passkey for each page.
fn check_people(form: &JurisdictionForm) -> Result<(), TrustError> {
    let bad = |name: &str, reason: &str| field_error(form.jurisdiction, name, reason);

    // The person to whom each key belongs. A member's own key belongs to no person.
    let mut owners: BTreeMap<IdentityKey, Option<&Name>> = BTreeMap::new();
    for role in Role::ALL {
        for member in &form.roster.committee(role).members {
            owners.insert(member.identity, None);
            owners.extend(
                member
                    .reviewers
                    .iter()
                    .map(|reviewer| (reviewer.key, Some(&reviewer.person))),
            );
        }
    }

    let reviewers: BTreeSet<&Name> = owners.values().copied().flatten().collect();
    let mut seats: BTreeMap<Slot, &Name> = BTreeMap::new();
    let mut sitting: BTreeMap<&Name, Slot> = BTreeMap::new();
    let mut with_file: BTreeSet<&Name> = BTreeSet::new();
    for member in &form.panel {
        let person = &member.person;
        if *seats.entry(member.seat).or_insert(person) != person {
            return Err(bad("panel.seat", "a seat is listed twice"));
        }

        let has_other_seat = *sitting.entry(person).or_insert(member.seat) != member.seat;
        let has_other_file = !member.is_passkey && !with_file.insert(person);
        let is_known = owners.insert(member.key, Some(person)).is_some();
        if has_other_seat || has_other_file || is_known || reviewers.contains(person) {
            return Err(bad(
                "panel",
                "a person or key is listed twice, or is also listed as a reviewer",
            ));
        }
    }

    let people: BTreeSet<&Name> = owners.values().copied().flatten().collect();
    with_file.clear();
    for caseworker in &form.caseworkers {
        let person = &caseworker.person;
        let has_other_file = !caseworker.is_passkey && !with_file.insert(person);

        // A person who also has another role must use the same key file there.
        let is_own = match owners.insert(caseworker.key, Some(person)) {
            Some(owner) => owner == Some(person),
            None => caseworker.is_passkey || !people.contains(person),
        };

        if has_other_file || !is_own {
            let reason = "a person is listed twice, or a key belongs to another person";
            return Err(bad("caseworkers", reason));
        }

        if !caseworker
            .states
            .iter()
            .all(|word| Stated::KNOWN_WORDS.contains(&word.as_str()))
        {
            return Err(bad(
                "caseworkers.states",
                "there is no statement of that name",
            ));
        }
    }

    Ok(())
}

fn check_slots(committee: &TrustedCommittee) -> Result<(), &'static str> {
    let members = u8::try_from(committee.members.len()).unwrap_or(u8::MAX);
    let threshold = Threshold::new(committee.needed, members).map_err(
        |_| "`needed` must be at least 2 and less than the number of members, which is at most 7",
    )?;
    let slots = committee.members.iter().map(|member| member.slot);
    if slots.eq(threshold.slots()) {
        Ok(())
    } else {
        Err("the slots must be 1, 2, 3 and so on, in order")
    }
}

fn check_organisations(jurisdiction: Jurisdiction, roster: &TrustRoster) -> Result<(), TrustError> {
    let organisations_in = |role: Role| -> BTreeSet<&Name> {
        let members = &roster.committee(role).members;
        members.iter().map(|member| &member.organisation).collect()
    };
    if organisations_in(Role::Workflow).is_disjoint(&organisations_in(Role::LegalReview)) {
        Ok(())
    } else {
        let reason = "an organisation is in both committees";
        Err(field_error(jurisdiction, "roster", reason))
    }
}

fn build_cosigners(
    jurisdiction: Jurisdiction,
    roster: &TrustRoster,
) -> Result<Vec<Cosigner>, TrustError> {
    let mut cosigners = Vec::new();
    for role in Role::ALL {
        for member in &roster.committee(role).members {
            let slot = member.slot;
            let verifier = VerifyingKey::from_bytes(&member.identity.0)
                .ok()
                .and_then(|key| NoteVerifier::cosigner(member.name.as_str(), key).ok())
                .ok_or_else(|| {
                    let name = format!("roster.{role}.members.{slot}.identity");
                    field_error(jurisdiction, &name, "not a valid Ed25519 key")
                })?;
            let seat = Seat { role, slot };
            cosigners.push(Cosigner { seat, verifier });
        }
    }

    Ok(cosigners)
}

/// Parses the voting vaults. Names and keys must be distinct, so that one vault cannot speak for
/// another.
fn parse_voters(
    jurisdiction: Jurisdiction,
    forms: Vec<VoterForm>,
) -> Result<Vec<NoteVerifier>, TrustError> {
    let mut names = BTreeSet::new();
    let mut keys = BTreeSet::new();
    let mut voters = Vec::new();
    for form in forms {
        if !names.insert(form.name.clone()) || !keys.insert(form.key) {
            let reason = "a voter's name or key is listed twice";
            return Err(field_error(jurisdiction, "voters", reason));
        }
        let verifier = VerifyingKey::from_bytes(&form.key.0)
            .ok()
            .and_then(|key| NoteVerifier::new(form.name.as_str(), KeyType::Ed25519, key).ok());
        let reason = "not a valid Ed25519 key";
        voters.push(verifier.ok_or_else(|| field_error(jurisdiction, "voters.key", reason))?);
    }
    Ok(voters)
}

fn parse_recipients(
    jurisdiction: Jurisdiction,
    forms: Vec<RecipientForm>,
) -> Result<Vec<TrustedRecipient>, TrustError> {
    let mut names = BTreeSet::new();
    let mut recipients = Vec::new();
    for form in forms {
        if !names.insert(form.name.clone()) {
            let reason = "a recipient is listed twice";
            return Err(field_error(jurisdiction, "recipients.name", reason));
        }

        let key = parse_key(&form.key).ok_or_else(|| {
            let reason = "expected 1,216 bytes in hexadecimal or base64";
            field_error(jurisdiction, "recipients.key", reason)
        })?;
        recipients.push(TrustedRecipient {
            name: form.name,
            key,
            certificate: form.certificate,
            authorities: form.authorities,
            any_authority: form.any_authority,
            searches: form.searches,
        });
    }

    Ok(recipients)
}

fn parse_key(text: &str) -> Option<EncapsulationKey> {
    if let Ok(bytes) = parse_hex::<{ EncapsulationKey::LENGTH }>(text) {
        return EncapsulationKey::new(&bytes).ok();
    }
    EncapsulationKey::new(&BASE64_STANDARD.decode(text).ok()?).ok()
}
