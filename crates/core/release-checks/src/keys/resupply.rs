//! Gives an approver that replaces another one the keys of old sessions
//! (docs/explanation/cryptography.md section 10). This is called *re-supply*: the other approvers,
//! as *holders*, send the *successor* the keys that its predecessor was dealt. Both sides rely only
//! on their own copy of the audit log, and on session headers that a trusted edge has signed.

use bailiwick_envelope::header::{HeaderError, SealedPart, SessionHeader, VerifiedHeader};
use bailiwick_envelope::resupply::Resupply;
use bailiwick_envelope::roster::UpdateInForce;
use bailiwick_threshold::{ResuppliedKeys, ResupplyError, ResupplyRefusal, resupply};
use bailiwick_types::{Name, SessionId, SlotMask};
use rand_core::CryptoRng;

use crate::keys::{KeysError, MemberKeys};
use crate::trust::JurisdictionTrust;

/// The reason that a session's keys cannot be supplied or collected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OldSessionError {
    /// The edge is not in the member's trust file.
    #[error("edge {0} is not trusted")]
    UnknownEdge(Name),
    /// The header does not verify.
    #[error("the session's header is invalid")]
    Header(#[from] HeaderError),
    /// The session belongs to a different certificate or jurisdiction than the update.
    #[error("the session and the roster update belong to different certificates")]
    OtherCertificate,
    /// The member has no seat, or no key for the period.
    #[error(transparent)]
    Keys(#[from] KeysError),
    /// The member has no part of the session.
    #[error("this member has no part of the session")]
    NoPart,
    /// The holder may not, or cannot, re-supply this slot.
    #[error(transparent)]
    Holder(#[from] ResupplyError),
}

/// An old session whose header a trusted edge has signed, and whose certificate has a roster update
/// in force.
#[derive(Debug)]
pub struct OldSession<'a> {
    header: VerifiedHeader,
    update: UpdateInForce<'a>,
}

/// The result of processing the holders' messages for one session.
#[derive(Debug)]
pub struct CollectedPart {
    /// The successor's part of the session, encrypted to its own key for the period. If keys are
    /// still missing, the error identifies each one by the set of slots that have it.
    pub part: Result<SealedPart, Vec<SlotMask>>,
    /// The errors for rejected re-supply messages. If an error names the approver that sent the
    /// message, that approver is at fault.
    pub refused: Vec<ResupplyRefusal>,
}

impl<'a> OldSession<'a> {
    /// Verifies a header that the leader sent.
    ///
    /// # Errors
    /// [`OldSessionError`] names the first check that fails.
    pub fn verify(
        header: SessionHeader,
        update: UpdateInForce<'a>,
        trust: &JurisdictionTrust,
    ) -> Result<Self, OldSessionError> {
        let body = update.certificate().body();
        let jurisdiction = trust.jurisdiction();
        let has_period = update.certificate().period_of(&header.body.kid).is_some();
        if !has_period
            || body.jurisdiction != jurisdiction
            || header.body.shard.jurisdiction != jurisdiction
        {
            return Err(OldSessionError::OtherCertificate);
        }

        let edge = trust
            .edge(&header.body.edge)
            .copied()
            .ok_or_else(|| OldSessionError::UnknownEdge(header.body.edge.clone()))?;
        let header = header.verify_under(body, &edge)?;
        Ok(Self { header, update })
    }

    /// Returns the session's id.
    pub fn sid(&self) -> SessionId {
        self.header.sid()
    }
}

impl MemberKeys {
    /// Seals this member's keys of a session to the successor of another slot. `supplied` is this
    /// member's own part, if it came from an earlier re-supply.
    ///
    /// # Errors
    /// [`OldSessionError`]; nothing was sealed.
    ///
    /// # Security
    /// Each key gives its holder set's value for every record of the session. The keys are sealed
    /// only to the successor named by an update in force, regardless of who asks.
    pub fn resupply(
        &self,
        rng: &mut impl CryptoRng,
        session: &OldSession<'_>,
        supplied: Option<&SealedPart>,
        trust: &JurisdictionTrust,
    ) -> Result<Resupply, OldSessionError> {
        let seat = self.seat(trust)?;
        let header = &session.header;
        let kid = header.body().kid;
        let key = self
            .period_key(trust.jurisdiction(), kid)
            .ok_or(KeysError::NoKey(kid))?;

        let part = supplied
            .or_else(|| header.header().part(seat.role, seat.slot))
            .ok_or(OldSessionError::NoPart)?;
        let update = &session.update;

        Ok(resupply(
            rng,
            update,
            header,
            part,
            key,
            self.signing_key(),
        )?)
    }

    /// Assembles the member's part of a session from holders' messages, checking each against the
    /// header's commitments.
    ///
    /// # Errors
    /// [`OldSessionError`] when there is no key of the period.
    pub fn collect(
        &self,
        rng: &mut impl CryptoRng,
        session: &OldSession<'_>,
        messages: &[&Resupply],
        trust: &JurisdictionTrust,
    ) -> Result<CollectedPart, OldSessionError> {
        let kid = session.header.body().kid;
        let key = self
            .period_key(trust.jurisdiction(), kid)
            .ok_or(KeysError::NoKey(kid))?;

        let mut supplied = ResuppliedKeys::new(&session.header, session.update)
            .ok_or(OldSessionError::OtherCertificate)?;
        let refused = messages
            .iter()
            .map(|message| supplied.add_message(message, key))
            .filter_map(Result::err)
            .collect();
        let part = supplied.into_part(rng);
        Ok(CollectedPart { part, refused })
    }
}
