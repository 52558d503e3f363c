//! An organisation's consent to a new key: to its own as the holder of the old key, or to the other
//! organisation's, whose quorum it then endorses.

use rand_core::CryptoRng;

use super::Organisation;
use crate::error::{CeremonyError, invalid_input_error};
use crate::roster::Roster;
use crate::succession::{Consent, Endorsement, Terms};
use crate::succession_request::{ConsentFile, SuccessionRequest};

impl Organisation {
    /// Returns this organisation's consent to a new key for itself, or for the other organisation.
    ///
    /// # Security
    /// Call this only after the request's code has been compared with the new administrator. The
    /// consent gives the new administrator the pseudonym keys.
    ///
    /// # Errors
    /// Fails if the request is for the key of neither organisation.
    pub fn consent(
        &self,
        request: &SuccessionRequest,
        rng: &mut impl CryptoRng,
    ) -> Result<String, CeremonyError> {
        self.check_in_office()?;
        let own = self.roster();
        let key = &self.keys.signing;
        let terms = request.terms;
        let keys = self.open_shared_keys()?.unwrap_or_default();
        let mut digests = keys.digests();

        let mut consent = terms.sign(key);
        let (replaced, endorsement) = match self.peer() {
            _ if terms.from == own.key => (own, None),
            Some(peer) if request.replaces(peer) => {
                digests.retain(|digest| own.record_key != Some(*digest));
                consent.handovers = own.handovers();
                (peer, Some(self.endorse(peer, &terms)))
            }
            _ => {
                let reason = "the request is not for the present key of either organisation";
                return Err(invalid_input_error(reason));
            }
        };

        let file = ConsentFile {
            sealed_keys: keys.seal(&digests, &replaced.organisation, &request.encryption, rng)?,
            terms,
            consent,
            endorsement,
        };
        file.sign(key)
    }

    fn endorse(&self, peer: &Roster, terms: &Terms) -> Endorsement {
        let with_handovers = |mut signature: Consent, roster: &Roster| {
            signature.handovers = roster.handovers();
            signature
        };
        let quorum = peer.approver_quorum();
        let attestation = peer.attestation(self.state.peer_file.as_deref());
        Endorsement {
            owner: attestation.map(|attestation| with_handovers(attestation.own, peer)),
            endorser: with_handovers(quorum.endorse(terms, &self.keys.signing), self.roster()),
            quorum,
        }
    }

    /// Returns whether this organisation has replaced a key or an approver, and the accepted roster
    /// of the other one does not confirm that. Those former keys then still count for a recovery.
    pub fn awaits_endorsement(&self) -> bool {
        let own = self.roster();
        let quorum = own.approver_quorum();
        let has_former_keys = own.generation() > 0
            || own
                .former
                .iter()
                .any(|former| !quorum.approvers.contains(&former.identity));
        let endorsed = self
            .peer()
            .and_then(|peer| peer.attestation(self.state.peer_file.as_deref())?.accepted);
        has_former_keys
            && !endorsed
                .is_some_and(|endorsed| endorsed.key == own.key && endorsed.has_members_of(&quorum))
    }
}
