//! Signs the keys that a member keeps in reserve, and the certificates that were made with them
//! while it was absent (docs/explanation/cryptography.md section 4).

use bailiwick_envelope::certificate::{MemberSignature, Period, VerifiedCertificate};
use bailiwick_envelope::offer::PlannedMember;
use bailiwick_envelope::reserve::{KeyReserve, ReservedKeys};

use super::{DraftKeys, KeysError, MemberKeys};
use crate::trust::JurisdictionTrust;

impl MemberKeys {
    /// Signs each set of keys for its run of periods.
    ///
    /// # Errors
    /// [`KeysError::NoSeat`].
    ///
    /// # Security
    /// The periods must follow from the member's own policy, and never from a vault's message.
    pub fn reserve(
        &self,
        trust: &JurisdictionTrust,
        runs: &[(Vec<Period>, DraftKeys)],
    ) -> Result<KeyReserve, KeysError> {
        let (seat, own) = self.own_entry(trust)?;
        let member = PlannedMember {
            slot: seat.slot,
            organisation: own.organisation.clone(),
            name: own.name.clone(),
            identity: own.identity,
        };

        let jurisdiction = trust.jurisdiction();
        let mut signed = Vec::new();
        for (periods, keys) in runs {
            let (role, entry) = self.entry_with(trust, keys)?;
            signed.push(ReservedKeys::sign(
                jurisdiction,
                role,
                periods.clone(),
                entry,
                &self.identity,
            ));
        }

        Ok(KeyReserve::new(seat.role, member, signed))
    }

    /// Signs a certificate that was made with this member's reserve, after the checks of
    /// [`MemberKeys::sign_certificate`]. The member has already signed its keys and their periods.
    /// Programs that know no reserves accept the certificate once every member has signed it.
    ///
    /// # Errors
    /// [`KeysError`] names the first check that fails.
    pub fn sign_after_absence(
        &self,
        certificate: &VerifiedCertificate,
        trust: &JurisdictionTrust,
    ) -> Result<MemberSignature, KeysError> {
        let seat = self.seat(trust)?;
        self.sign_body(&certificate.certificate().body, trust, |_| {
            certificate.was_absent(seat.role, seat.slot)
        })
    }
}
