//! Lets a machine check what its bundle says about the other organisation, so that it need not take
//! its own administrator's word for it.
//!
//! A bundle encloses the other organisation's roster, as that organisation has signed it. A machine
//! pins that key with its first bundle, and follows it only through successions. A stored bundle
//! may enclose nothing. A machine accepts such bundles only until it has seen one that does.

use crate::bundle::Bundle;
use crate::document::Document;
use crate::error::{CeremonyError, require};
use crate::roster::Roster;
use crate::succession_rule::SuccessionRule;
use crate::trust::is_made_from;

impl Bundle {
    /// Checks that the enclosed file, if there is one, is the signed form of [`Bundle::peer`].
    pub(crate) fn check_enclosure(&self) -> Result<(), CeremonyError> {
        let Some(text) = &self.peer_file else {
            return Ok(());
        };
        let signed: Roster = Document::Roster.verify(text, |roster: &Roster| roster.key)?;
        require!(
            signed == self.peer,
            "the bundle has a roster of {} that this organisation has not signed",
            self.peer.organisation
        );
        Ok(())
    }

    /// Checks that neither roster claims anything of the other organisation, and that the trust
    /// file follows from the two. A bundle that encloses no roster passes, because its signer could
    /// write both.
    ///
    /// # Errors
    /// Fails if a roster breaks a rule, or if the trust file lists anything that the rosters do
    /// not.
    pub fn check_content(&self) -> Result<(), CeremonyError> {
        if self.peer_file.is_none() {
            return Ok(());
        }
        self.own.check()?;
        self.peer.check()?;
        self.rosters().check()?;
        require!(
            is_made_from(&self.trust, self.rosters())?,
            "the bundle's trust file does not follow from the rosters of {} and {}",
            self.own.organisation,
            self.peer.organisation
        );
        Ok(())
    }

    /// Checks that the other organisation is still the one in the `accepted` bundle.
    pub(crate) fn check_keeps_peer(&self, accepted: &Self) -> Result<(), CeremonyError> {
        let organisation = &accepted.peer.organisation;
        require!(
            self.peer_file.is_some() || accepted.peer_file.is_none(),
            "the bundle lacks the signed roster of {organisation}: its signer must upgrade the \
             program, and accept that roster again with `bailiwick org trust`"
        );
        self.peer.check_chain()?;
        SuccessionRule::for_peer(&self.own, &accepted.peer, accepted.peer_file.as_deref())
            .check(&self.peer, Document::Roster)
            .map_err(|error| {
                CeremonyError::Invalid(format!("the bundle replaces {organisation}: {error}"))
            })
    }
}
