//! Collects the keys that a trust file allows to sign commands and statements. The approver signs
//! this list for the vaults, which have no trust file.

use std::collections::BTreeSet;

use bailiwick_envelope::extensions::ExtendedRoster;
use bailiwick_envelope::pseudonym_keys::KeySuccessor;
use bailiwick_envelope::signers::{Grant, Right, SignerRoster, Signers};
use bailiwick_envelope::statement::Stated;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::{Role, Timestamp};

use super::form::{JurisdictionForm, field_error};
use super::{JurisdictionTrust, TrustError};
use crate::keys::{KeysError, MemberKeys};

/// Lists the signers in a jurisdiction's table.
///
/// # Errors
/// Fails if one key would count as two signers, or if too few operators are listed to end a freeze.
pub(super) fn list_signers(form: &JurisdictionForm) -> Result<Signers, TrustError> {
    let bad = |name: &str, reason: &str| field_error(form.jurisdiction, name, reason);
    let mut grants = BTreeSet::new();
    let mut keys: BTreeSet<_> = form.edges.iter().map(|edge| edge.key).collect();
    for operator in &form.operators {
        if !keys.insert(operator.key) {
            return Err(bad("operators", "a key is listed twice"));
        }

        grants.insert(Grant::new(
            Right::Operator,
            operator.person.clone(),
            operator.key,
        ));
    }

    for intake in &form.intakes {
        if !keys.insert(intake.key) {
            return Err(bad("intakes", "a key is listed twice"));
        }
        grants.insert(Grant::new(Right::Intake, intake.name.clone(), intake.key));
    }

    let operators: BTreeSet<_> = form
        .operators
        .iter()
        .map(|operator| &operator.person)
        .collect();

    let unfreeze_signers = form.unfreeze_signers.unwrap_or(1);
    if !(1..=operators.len().max(1)).contains(&usize::from(unfreeze_signers)) {
        let reason = "must be between 1 and the number of people under `operators`";
        return Err(bad("unfreeze_signers", reason));
    }

    for edge in form.edges.iter().filter(|edge| !edge.retired) {
        grants.insert(Grant::new(Right::Edge, edge.name.clone(), edge.key));
    }

    for member in &form.panel {
        grants.insert(Grant::new(Right::Panel, member.person.clone(), member.key));
    }

    let reviewers = Role::ALL
        .into_iter()
        .flat_map(|role| &form.roster.committee(role).members)
        .flat_map(|member| &member.reviewers)
        .chain(form.former.iter().flat_map(|member| &member.reviewers));
    for reviewer in reviewers {
        grants.insert(Grant::new(
            Right::Reviewer,
            reviewer.person.clone(),
            reviewer.key,
        ));
    }

    for caseworker in &form.caseworkers {
        grants.extend(
            Stated::KNOWN_WORDS
                .iter()
                .copied()
                .filter(|word| caseworker.states.contains(*word))
                .map(|word| {
                    Grant::new(
                        Right::States(word),
                        caseworker.person.clone(),
                        caseworker.key,
                    )
                }),
        );
    }

    Ok(Signers::new(grants, unfreeze_signers))
}

impl MemberKeys {
    /// Signs the list of signers in this member's trust file.
    ///
    /// The list also names the later keys in `pseudonyms`. The vaults start one only when a quorum
    /// of each committee has listed it.
    ///
    /// # Errors
    /// Returns [`KeysError`] if the trust file does not list this member.
    pub fn sign_roster_of_signers(
        &self,
        trust: &JurisdictionTrust,
        pseudonyms: Option<&PseudonymKey>,
        now: Timestamp,
    ) -> Result<SignerRoster, KeysError> {
        let seat = self.seat(trust)?;
        let mut signers = trust.signers.clone();
        signers.add_released_later_keys(&later_keys_of(pseudonyms));
        Ok(SignerRoster::sign(
            (trust.jurisdiction, &trust.origin),
            (seat.role, seat.slot),
            now,
            signers,
            self.signing_key(),
        ))
    }

    /// Signs a list of signers again with this member's extensions. Returns `None` if it has none.
    pub fn extend_roster(
        &self,
        roster: &SignerRoster,
        pseudonyms: Option<&PseudonymKey>,
    ) -> Option<ExtendedRoster> {
        let extensions = ExtendedRoster::extensions_for(&later_keys_of(pseudonyms));
        (!extensions.is_empty())
            .then(|| ExtendedRoster::sign(roster.clone(), extensions, self.signing_key()))
    }
}

fn later_keys_of(pseudonyms: Option<&PseudonymKey>) -> Vec<KeySuccessor> {
    pseudonyms.map_or_else(Vec::new, |key| key.successors().collect())
}
