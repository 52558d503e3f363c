//! Lets an organisation keep its folder offline. With each bundle, the folder signs the revocation
//! lists of the coming days, and a *courier* on another machine gives each day's list to the
//! vaults.
//!
//! A courier has no key that signs a list, a bundle or a certificate. It has only a TLS key, and
//! the next bundle revokes that. The lists of an earlier courier lack this revocation and have
//! lower numbers, so a process that has seen a later list refuses them.

use bailiwick_types::{Identity, Name, PeerRole, Timestamp, codec};
use rand_core::CryptoRng;
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use super::{IssuedCertificate, Organisation};
use crate::authority::{new_tls_key, signing_request};
use crate::bundle::Bundle;
use crate::error::{CeremonyError, invalid_input_error, require};
use crate::sealed_bundle::SealedBundle;
use crate::validity::{days, validity_for_days};

/// The number of days for which a courier has lists. Every member's certificate lasts at least that
/// long.
pub const COURIER_DAYS: u64 = 180;
/// The first bytes of a courier's file. They are followed by the SHA-256 of the rest.
const HEADER: &[u8] = b"bailiwick courier 1\n";

/// Everything that a machine needs to publish one bundle and its daily revocation lists.
#[derive(Serialize, Deserialize)]
pub struct Courier {
    bundle: String,
    sealed: Option<SealedBundle>,
    /// The date and the PEM text of each list, the earliest first.
    lists: Vec<(Timestamp, String)>,
    certificate: String,
    key: String,
}

impl Courier {
    /// Returns the content of the courier's file, which is secret.
    ///
    /// # Errors
    /// Fails if the file would be too large.
    pub fn to_bytes(&self) -> Result<Zeroizing<Vec<u8>>, CeremonyError> {
        let body = Zeroizing::new(codec::encode_file(self).map_err(invalid_input_error)?);
        let digest = bailiwick_envelope::sha256(&body);
        Ok(Zeroizing::new([HEADER, &digest.0[..], &body[..]].concat()))
    }

    /// Reads a courier's file.
    ///
    /// # Errors
    /// Fails if the file is of another kind, incomplete or damaged.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, CeremonyError> {
        let rest = bytes
            .strip_prefix(HEADER)
            .ok_or_else(|| invalid_input_error("this is not a courier's file of this release"))?;
        let (_, body) = rest
            .split_first_chunk::<32>()
            .filter(|(digest, body)| bailiwick_envelope::sha256(body).0 == **digest)
            .ok_or_else(|| invalid_input_error("the courier's file is incomplete or damaged"))?;
        codec::decode_file(body).map_err(invalid_input_error)
    }

    /// Returns the bundle that the courier belongs to.
    ///
    /// # Errors
    /// Fails if this release cannot read it.
    pub fn bundle(&self) -> Result<Bundle, CeremonyError> {
        Bundle::verify(&self.bundle, None)
    }

    /// Returns the bundle in its form for the vaults, unless the organisation does not publish.
    pub fn sealed_bundle(&self) -> Option<&SealedBundle> {
        self.sealed.as_ref()
    }

    /// Returns the courier's certificate and its private key, both as PEM.
    pub fn credentials(&self) -> (String, Zeroizing<String>) {
        (self.certificate.clone(), Zeroizing::new(self.key.clone()))
    }

    /// Returns the time from which the courier has no new list.
    pub fn ends(&self) -> Timestamp {
        self.lists
            .last()
            .map_or(Timestamp::default(), |(date, _)| date.plus(days(1)))
    }

    /// Returns the revocation list that is due, as PEM.
    ///
    /// # Errors
    /// Fails if the lists have run out.
    pub fn list(&self, now: Timestamp) -> Result<&str, CeremonyError> {
        let ends = self.ends();
        // The signer's clock may be a little ahead, so the first list is always due.
        let due = self
            .lists
            .iter()
            .rfind(|(date, _)| *date <= now)
            .or(self.lists.first());
        let (_, list) = due
            .filter(|_| now < ends)
            .ok_or_else(|| invalid_input_error(format!("the courier's lists ran out at {ends}")))?;
        Ok(list)
    }
}

impl Organisation {
    /// Returns whether each bundle comes with a courier.
    pub fn is_offline(&self) -> bool {
        self.state.is_offline
    }

    /// Sets whether each further bundle comes with a courier.
    ///
    /// # Errors
    /// Fails if the organisation has its own issuer, and so signs no lists.
    pub fn set_offline(&mut self, is_offline: bool) -> Result<(), CeremonyError> {
        require!(
            !is_offline || self.keys.authority.is_some(),
            "your own issuer signs the revocation lists, so this folder can be offline without a courier"
        );
        self.state.is_offline = is_offline;
        Ok(())
    }

    /// Makes the courier of the bundle that was just signed. Returns `None` unless the organisation
    /// is offline.
    ///
    /// # Errors
    /// Fails if the text is not a bundle of this organisation, or the TLS library cannot sign.
    pub fn make_courier(
        &mut self,
        bundle: &str,
        now: Timestamp,
        rng: &mut impl CryptoRng,
    ) -> Result<Option<Courier>, CeremonyError> {
        let Some(authority) = self
            .keys
            .authority
            .as_ref()
            .filter(|_| self.state.is_offline)
        else {
            return Ok(None);
        };

        let identity = Identity {
            trust_domain: self.roster().trust_domain.clone(),
            role: PeerRole::Reviewer,
            region: None,
            id: courier_name()?,
        };

        let key = new_tls_key()?;
        let request = signing_request(&key, Identity::COURIER)?;

        // TOML has only signed integers.
        let serial = (rng.next_u64() >> 1) | 1;
        let validity = validity_for_days(now, COURIER_DAYS + 1);
        let not_after = validity.end;
        let (certificate, _) = authority.issue(&identity, &[], &request, serial, validity)?;
        self.state.issued.push(IssuedCertificate {
            name: identity.id,
            serial,
            not_after,
            revoked_at: None,
            certificate: certificate.clone(),
        });

        let midnight = Timestamp::from_seconds(now.seconds() - now.seconds() % days(1).as_secs());
        let dates = (1..COURIER_DAYS).map(|day| midnight.plus(days(day)));
        let mut lists = Vec::new();
        for date in std::iter::once(now).chain(dates) {
            lists.extend(self.sign_list(now, date)?.map(|list| (date, list)));
        }

        let sealed = Bundle::verify(bundle, Some(self.roster().key))?
            .has_published()
            .then(|| SealedBundle::seal(bundle, &self.keys.signing, rng))
            .transpose()?;

        Ok(Some(Courier {
            bundle: bundle.to_owned(),
            sealed,
            lists,
            certificate,
            key: key.to_string(),
        }))
    }
}

/// Returns the name in every courier's certificate.
pub(super) fn courier_name() -> Result<Name, CeremonyError> {
    Identity::COURIER.parse().map_err(invalid_input_error)
}
