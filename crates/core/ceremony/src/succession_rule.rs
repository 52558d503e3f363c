//! The one rule for a new key of an organisation: the other organisation consents, and so does
//! either the old key or a quorum of the organisation's approvers.
//!
//! Both organisations must have signed that quorum, so a thief of either key cannot appoint it. It
//! outranks the old key: a recovery may start from a former key, and then replaces the planned
//! successions after that key. Each verifier takes all keys from what it has accepted before, and
//! never from the new file.

use bailiwick_envelope::IdentityKey;

use crate::document::Document;
use crate::error::{CeremonyError, require};
use crate::roster::Roster;
use crate::succession::{Endorsement, Quorum, Succession};

/// What a verifier knows about the organisation whose key changes.
pub(crate) struct SuccessionRule<'a> {
    accepted: &'a Roster,
    /// The keys of the other organisation.
    others: Vec<IdentityKey>,
    /// The newest quorum that the other organisation is known to have accepted.
    endorsed: Option<Quorum>,
    /// Whether a planned succession needs the other organisation. A stored succession may lack its
    /// agreement.
    needs_agreement: bool,
    /// Whether a recovery needs an endorsement. A stored recovery may lack one.
    needs_endorsement: bool,
}

impl<'a> SuccessionRule<'a> {
    /// Returns the rule for an organisation's own machine, given the parts of its accepted bundle.
    pub(crate) fn for_own(own: &'a Roster, peer: &Roster, peer_file: Option<&str>) -> Self {
        let attestation = peer.attestation(peer_file);
        Self {
            accepted: own,
            others: vec![peer.key],
            needs_agreement: peer_file.is_some(),
            needs_endorsement: attestation.is_some(),
            endorsed: attestation.and_then(|attestation| attestation.accepted),
        }
    }

    /// Returns the rule for the other organisation's folder and machines, which have accepted
    /// `peer`.
    pub(crate) fn for_peer(own: &Roster, peer: &'a Roster, peer_file: Option<&str>) -> Self {
        let attestation = peer.attestation(peer_file);

        // A key that a recovery has replaced may be stolen. It may also have consented before that,
        // so it counts until the peer's roster shows that the peer knows of the recovery.
        let known = attestation
            .as_ref()
            .and_then(|attestation| attestation.accepted.as_ref());

        let replaceable = own.replaceable_signers();
        let knows_recovery = known.is_some_and(|quorum| replaceable.contains(&quorum.key));
        Self {
            accepted: peer,
            others: if knows_recovery {
                replaceable
            } else {
                own.signers()
            },
            endorsed: Some(peer.approver_quorum()),
            needs_agreement: attestation.is_some(),
            needs_endorsement: false,
        }
    }

    /// Checks that `roster` has the accepted key, or a rightful replacement of it. `document` is
    /// the file that the roster came in.
    pub(crate) fn check(&self, roster: &Roster, document: Document) -> Result<(), CeremonyError> {
        let accepted = self.accepted;
        let organisation = &accepted.organisation;
        let new = roster.successions_after(accepted);
        let shared = roster.generation() - new.len();
        let outranks = shared >= accepted.final_successions()
            && new
                .iter()
                .any(|succession| succession.endorsement.is_some());

        if roster.signers()[shared] != accepted.signers()[shared]
            || (shared < accepted.generation() && !outranks)
        {
            if roster.key != accepted.key && accepted.signers().contains(&roster.key) {
                let organisation = organisation.clone();
                return Err(CeremonyError::ReplacedKey {
                    document,
                    organisation,
                });
            }

            return Err(CeremonyError::OtherSigner(document));
        }

        require!(
            roster.key == accepted.key
                || (roster.organisation == *organisation
                    && roster.committee == accepted.committee
                    && roster.trust_domain == accepted.trust_domain),
            "{organisation} must keep its name, committee and trust domain under a new key"
        );

        let mut owners = self.keys_in_office();
        for succession in new {
            self.check_consents(succession, &owners)?;
            if succession.endorsement.is_some() {
                owners = vec![succession.terms.to];
            }
        }

        Ok(())
    }

    /// Returns the organisation's keys that may have signed the endorsed quorum. A key that was
    /// replaced before the last recovery or endorsement may be in other hands.
    fn keys_in_office(&self) -> Vec<IdentityKey> {
        let mut keys = self.accepted.replaceable_signers();
        let endorsed = self.endorsed.as_ref().map(|quorum| quorum.key);
        let first = keys.iter().position(|key| Some(*key) == endorsed);
        keys.split_off(first.unwrap_or(0))
    }

    fn check_consents(
        &self,
        succession: &Succession,
        owners: &[IdentityKey],
    ) -> Result<(), CeremonyError> {
        let organisation = &self.accepted.organisation;
        if let Some(endorsement) = &succession.endorsement {
            require!(
                endorsement.is_from(&self.others, &succession.terms),
                "the other organisation has not endorsed the approvers that name the new key of {organisation}"
            );
            self.check_quorum(succession, &endorsement.quorum)?;
            if !self.knows_quorum(endorsement, owners) {
                return Err(self.no_consent("its present approvers".to_owned()));
            }
        } else if !succession.is_planned() {
            self.check_quorum(succession, &self.accepted.approver_quorum())?;
            if self.needs_endorsement {
                let missing = "approvers that the other organisation has endorsed";
                return Err(self.no_consent(missing.to_owned()));
            }
        } else if !self.needs_agreement {
            return Ok(());
        }

        succession.check_agreed(organisation, &self.others)
    }

    fn check_quorum(&self, succession: &Succession, quorum: &Quorum) -> Result<(), CeremonyError> {
        let needed = quorum.needed;
        let count = succession.consents_among(quorum);
        if count < usize::from(needed) || !quorum.is_complete() {
            return Err(self.no_consent(format!("{needed} of its approvers (it has {count})")));
        }
        Ok(())
    }

    /// Returns whether the organisation itself has had this quorum, and not before the last one
    /// that is known to be endorsed. The other organisation could otherwise name strangers or
    /// former approvers.
    fn knows_quorum(&self, endorsement: &Endorsement, owners: &[IdentityKey]) -> bool {
        let quorum = &endorsement.quorum;
        let is_signed = endorsement
            .owner
            .as_ref()
            .is_some_and(|owner| quorum.is_signed(owner) && owner.speaks_for(owners));
        let is_outdated = self.endorsed.as_ref().is_some_and(|newest| {
            newest.key == quorum.key
                && newest.version > quorum.version
                && !newest.has_members_of(quorum)
        });
        quorum.has_members_of(&self.accepted.approver_quorum()) || (is_signed && !is_outdated)
    }

    fn no_consent(&self, missing: String) -> CeremonyError {
        CeremonyError::NoConsent {
            organisation: self.accepted.organisation.clone(),
            missing,
        }
    }
}
