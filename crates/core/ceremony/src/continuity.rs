//! Finds rosters and bundles that were signed from an older copy of an organisation's folder. They
//! would bring back removed members and revoked certificates, and drop members that joined later.
//!
//! A roster never forgets a member: each one is either present or listed as departed.

use crate::bundle::Bundle;
use crate::error::{CeremonyError, require};
use crate::lists::{CertificateName, ListContent};
use crate::roster::{DepartedMember, Roster};

const REMEDY: &str = "its signer's folder is an older copy, so run `bailiwick org renew --catch-up` \
                      there with the newest bundle that one of its machines has accepted";

impl Roster {
    /// Checks that this roster knows every change that the `earlier` one has. That includes a
    /// roster of a former key, but not one of an unrelated key.
    ///
    /// # Errors
    /// Fails if it lacks a departure, a member or a jurisdiction's pseudonym key.
    pub fn check_continues(&self, earlier: &Self) -> Result<(), CeremonyError> {
        if !self.signers().contains(&earlier.key) {
            return Ok(());
        }

        let organisation = &self.organisation;
        if let Some(DepartedMember { name, .. }) = self.first_forgotten_departure(earlier) {
            return Err(CeremonyError::Invalid(format!(
                "the roster of {organisation} forgets that {name} was removed: {REMEDY}"
            )));
        }

        for card in earlier.members.iter().map(|member| &member.card) {
            require!(
                self.members
                    .iter()
                    .any(|member| member.card.identity == card.identity)
                    || self
                        .departed
                        .iter()
                        .any(|gone| gone.identity == card.identity),
                "the roster of {organisation} forgets that {} was admitted: {REMEDY}",
                card.name
            );
        }

        // A new administrator cannot keep the key of a removed jurisdiction if only the lost folder
        // had it.
        for jurisdiction in earlier
            .pseudonym_keys
            .keys()
            .filter(|_| self.key == earlier.key)
        {
            require!(
                self.pseudonym_keys.contains_key(jurisdiction),
                "the roster of {organisation} forgets that {jurisdiction} was added: {REMEDY}"
            );
        }

        if let Some(jurisdiction) = self.first_forgotten_key(earlier) {
            return Err(CeremonyError::Invalid(format!(
                "the roster of {organisation} forgets a new pseudonym key of {jurisdiction}: {REMEDY}"
            )));
        }

        Ok(())
    }

    /// Returns the first member that has left according to `other`, but not according to this
    /// roster.
    pub(crate) fn first_forgotten_departure<'a>(
        &self,
        other: &'a Self,
    ) -> Option<&'a DepartedMember> {
        other.departed.iter().find(|gone| {
            self.departed
                .iter()
                .all(|known| known.identity != gone.identity)
        })
    }

    pub(crate) fn lists(&self) -> Vec<ListContent> {
        ListContent::parse_all(self.revocations.as_deref())
    }
}

impl Bundle {
    /// Checks that this bundle does not come from an older copy of the folder that signed the
    /// `accepted` one. An old bundle passes, because [`Self::check_follows`] refuses it.
    ///
    /// # Errors
    /// Fails if it was signed later without having a higher version, or undoes a change.
    pub fn check_continues(&self, accepted: &Self) -> Result<(), CeremonyError> {
        let signers = self.own.signers();
        let is_newer = self.own.is_newer_than(&accepted.own);
        let may_outrank = is_newer && signers[0] == accepted.own.signers()[0];
        if !signers.contains(&accepted.own.key) && !may_outrank {
            return Ok(());
        }

        let accepted_lists = accepted.own.lists();
        if !is_newer {
            let date = |lists: &[ListContent]| lists.iter().map(|list| list.made).max();
            require!(
                date(&self.own.lists()) <= date(&accepted_lists),
                "the bundle has version {}, but was signed after the accepted version {}: {REMEDY}",
                self.version(),
                accepted.version()
            );
            return Ok(());
        }

        // A thief may have invented the version of a roster that came without its signature.
        let is_first_signed = accepted.peer_file.is_none() && self.peer_file.is_some();
        require!(
            is_first_signed || !accepted.peer.is_newer_than(&self.peer),
            "the bundle goes back to an older roster of {}: {REMEDY}",
            self.peer.organisation
        );

        // A thief of the old key may have made the accepted changes, so they cannot bind a new
        // administrator to which the other organisation has consented.
        let mut successions = self.own.successions_after(&accepted.own).iter();
        if self.own.key != accepted.own.key
            && successions.all(|succession| succession.is_agreed_by(&[accepted.peer.key]))
        {
            return Ok(());
        }

        self.own.check_continues(&accepted.own)?;
        for (name, certificate) in &self.certificates {
            require!(
                !CertificateName::parse(certificate)
                    .is_some_and(|certificate| certificate.is_revoked_by(&accepted_lists)),
                "the bundle brings back a revoked certificate of {name}: {REMEDY}"
            );
        }

        Ok(())
    }
}
