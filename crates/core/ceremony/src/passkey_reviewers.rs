//! Admits reviewers who have only passkeys, and tells both organisations about them.
//!
//! Such a reviewer is a member like any other, so the rules on slots, names and departures apply.
//! The organisation writes the card itself: its identity is that of one of the person's passkeys,
//! and it has no signing request.

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::roster::Departure;
use bailiwick_types::{Name, Timestamp};
use rand_core::CryptoRng;

use crate::card::{Card, Kind};
use crate::error::{CeremonyError, invalid_input_error, require};
use crate::organisation::Organisation;
use crate::roster::{DepartedMember, Roster};

impl Organisation {
    /// Makes a person a reviewer of `approver` without a key file. The person's passkey must be
    /// [admitted](Self::admit_passkey) first.
    ///
    /// # Errors
    /// Fails if the passkey or the approver is unknown, or the person has a key file or another
    /// approver.
    pub fn admit_passkey_reviewer(
        &mut self,
        person: &Name,
        approver: &Name,
        now: Timestamp,
        rng: &mut impl CryptoRng,
    ) -> Result<(), CeremonyError> {
        let roster = self.roster();
        if let Some(member) = roster.member(person) {
            let has_same_slot = roster
                .all(Kind::Approver)
                .any(|other| other.card.name == *approver && other.slot == member.slot);
            require!(
                member.card.has_only_passkeys() && has_same_slot,
                "{person} is already admitted, with a key file or for another approver: give a new \
                 passkey and --replaces {person}"
            );
            return Ok(());
        }

        let identity = roster
            .passkeys_of(person)
            .next()
            .map(|first| first.passkey.identity())
            .ok_or_else(|| {
                invalid_input_error(format!(
                    "{person} has no passkey: give the file from `bailiwick review enrol --out`"
                ))
            })?;
        let card = Card {
            approver: Some(approver.clone()),
            ..Card::new(Kind::Reviewer, person.clone(), identity, String::new())
        };
        self.admit(vec![card], now, rng)
    }
}

impl Roster {
    /// Returns a warning about the reviewers who have only passkeys, unless that was already so in
    /// the `earlier` roster.
    pub fn passkey_only_warning(&self, earlier: Option<&Self>) -> Option<String> {
        let known = earlier.map(Self::passkey_reviewers).unwrap_or_default();
        let mut names = self.passkey_reviewers();
        names.retain(|name| !known.contains(name));
        (!names.is_empty()).then(|| {
            format!(
                "{} will have no key file, and so cannot take a second look. A person who controls \
                 their consoles can obtain their approvals unnoticed.",
                names.join(", ")
            )
        })
    }

    fn passkey_reviewers(&self) -> Vec<&str> {
        self.members
            .iter()
            .filter(|member| member.card.has_only_passkeys())
            .map(|member| member.card.name.as_str())
            .collect()
    }

    /// Puts a new passkey on the card that has the replaced one, if there is such a card. The old
    /// identity departs, so that an older copy of the organisation's folder cannot bring it back.
    pub(crate) fn replace_passkey_on_card(&mut self, old: IdentityKey, new: IdentityKey) {
        let mut cards = self.members.iter_mut().map(|member| &mut member.card);
        if let Some(card) = cards.find(|card| card.identity == old) {
            card.identity = new;
            self.departed.push(DepartedMember {
                kind: card.kind,
                name: card.name.clone(),
                identity: old,
                departure: Departure::Retired,
                stolen_since: None,
            });
        }
    }
}
