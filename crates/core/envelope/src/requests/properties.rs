//! The facts about a request that its released format has no fields for, and the list of
//! [extensions](crate::extensions) that carries them (docs/explanation/cryptography.md section 7).
//!
//! ```text
//! request's salt = H("salt", "extensions", documents, seed, extensions), with the marks of `compat`
//! ```
//! The request's id covers its salt, and reviewers and approvers sign that id. A vault can
//! therefore neither change the list nor deny that there is one.
//!
//! A released recipient recomputes the whole salt from the cover note. A request therefore has a
//! list only if it says more than the marks that such a recipient reads.

use serde::{Deserialize, Serialize};

use crate::compat::salt_marks::SaltMarks;
use crate::encoding::Canonical;
use crate::extensions::{CarryRules, ExtensionError, ExtensionTag, Extensions};
use crate::request::DisclosureRequest;
use crate::tags::{HashTag, hash};

const KNOWN: &[ExtensionTag] = &[
    ExtensionTag::MUST_ENCRYPT,
    ExtensionTag::PSEUDONYM_KEYS,
    ExtensionTag::NARROWED,
    ExtensionTag::CARRY_RULES,
    ExtensionTag::FINDINGS,
];

/// The facts that intake states about a request. The vaults can read them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RequestProperties {
    /// Whether the order asks for an encrypted answer.
    pub must_encrypt: bool,
    /// The number of pseudonym keys under which the scope names each subject.
    pub pseudonym_keys: u16,
    /// Whether the request opens records that the answer must leave out, such as the other logins
    /// of a matching minute. The cover note says which.
    pub is_narrowed: bool,
    /// Whether the request follows a search, and reviewers must answer findings about its result.
    pub has_findings: bool,
    /// Whether each window of IP addresses may select only its first minute, and so shows that the
    /// subject has no later address before the window's end. This is a mark in the salt and no
    /// extension, because approvers must know it after the vaults have deleted the list.
    pub is_for_last_address: bool,
}

impl RequestProperties {
    /// Returns the properties of a request that states nothing but its number of pseudonym keys.
    pub fn under_keys(pseudonym_keys: u16) -> Self {
        Self {
            must_encrypt: false,
            pseudonym_keys,
            is_narrowed: false,
            has_findings: false,
            is_for_last_address: false,
        }
    }

    /// Derives the request's salt from `seed` and these properties, which changes its id. Returns
    /// the list that must be submitted with the request, if it needs one.
    pub fn bind(
        &self,
        request: &mut DisclosureRequest,
        seed: [u8; 32],
    ) -> Option<RequestExtensions> {
        self.bind_with_rules(request, seed, &CarryRules::default())
    }

    /// Works like [`Self::bind`], and also binds the request to `rules`.
    pub fn bind_with_rules(
        &self,
        request: &mut DisclosureRequest,
        seed: [u8; 32],
        rules: &CarryRules,
    ) -> Option<RequestExtensions> {
        let marks = SaltMarks::without_list(self);
        if marks.properties() == *self && rules.is_empty() {
            request.salt = marks.write(seed);
            return None;
        }
        let mut list = self.to_extensions();
        if !rules.is_empty() {
            list.set_critical(ExtensionTag::CARRY_RULES, rules.to_bytes());
        }
        let extensions = RequestExtensions { seed, list };
        request.salt = extensions.salt(request, self);
        Some(extensions)
    }

    /// Verifies the list that was shown for a request, and reads it.
    ///
    /// # Errors
    /// Returns [`ExtensionError`] if the list is missing, is not the request's own, or has a
    /// critical extension that this release does not know.
    pub fn verify(
        request: &DisclosureRequest,
        shown: Option<&RequestExtensions>,
    ) -> Result<Self, ExtensionError> {
        let marks = SaltMarks::read(request);
        let Some(extensions) = shown else {
            return match marks.has_list {
                true => Err(ExtensionError::Missing),
                false => Ok(marks.properties()),
            };
        };

        let properties = Self {
            is_for_last_address: marks.is_for_last_address,
            ..Self::from_extensions(&extensions.list)?
        };
        if extensions.salt(request, &properties) != request.salt
            || marks != SaltMarks::with_list(&properties)
        {
            return Err(ExtensionError::Changed);
        }

        extensions.list.check_critical(KNOWN)?;
        extensions.decode_carry_rules()?;
        Ok(properties)
    }

    fn to_extensions(self) -> Extensions {
        let mut list = Extensions::default();
        if self.must_encrypt {
            list.set_critical(ExtensionTag::MUST_ENCRYPT, Vec::new());
        }
        if self.pseudonym_keys > 1 {
            let count = self.pseudonym_keys.to_be_bytes();
            list.set_critical(ExtensionTag::PSEUDONYM_KEYS, count.to_vec());
        }
        if self.is_narrowed {
            list.set_critical(ExtensionTag::NARROWED, Vec::new());
        }
        if self.has_findings {
            list.set_optional(ExtensionTag::FINDINGS, Vec::new());
        }
        list
    }

    fn from_extensions(list: &Extensions) -> Result<Self, ExtensionError> {
        let is_set = |tag: ExtensionTag| match list.value(tag) {
            None => Ok(false),
            Some([]) => Ok(true),
            Some(_) => Err(ExtensionError::Value(tag.number)),
        };

        let pseudonym_keys = match list.value(ExtensionTag::PSEUDONYM_KEYS) {
            None => 1,
            Some(&[high, low]) => u16::from_be_bytes([high, low]),
            Some(_) => return Err(ExtensionError::Value(ExtensionTag::PSEUDONYM_KEYS.number)),
        };

        Ok(Self {
            must_encrypt: is_set(ExtensionTag::MUST_ENCRYPT)?,
            pseudonym_keys,
            is_narrowed: is_set(ExtensionTag::NARROWED)?,
            has_findings: is_set(ExtensionTag::FINDINGS)?,
            is_for_last_address: false,
        })
    }
}

/// A request's list of extensions, with the seed from which its salt is derived.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestExtensions {
    seed: [u8; 32],
    list: Extensions,
}

impl RequestExtensions {
    /// Returns the carry rules of a list that [`RequestProperties::verify`] has accepted.
    pub fn carry_rules(&self) -> CarryRules {
        self.decode_carry_rules().unwrap_or_default()
    }

    fn decode_carry_rules(&self) -> Result<CarryRules, ExtensionError> {
        let tag = ExtensionTag::CARRY_RULES;
        self.list
            .value(tag)
            .map_or_else(|| Ok(CarryRules::default()), CarryRules::from_bytes)
            .map_err(|_| ExtensionError::Value(tag.number))
    }

    fn salt(&self, request: &DisclosureRequest, properties: &RequestProperties) -> [u8; 32] {
        let digest = hash(HashTag::Salt, |e| {
            e.text("extensions")
                .digest(&request.documents)
                .bytes(&self.seed);
            self.list.encode(e);
        });
        SaltMarks::with_list(properties).write(digest.0)
    }
}

impl DisclosureRequest {
    /// Returns whether the request has a list of extensions, which a reader must fetch and give to
    /// [`RequestProperties::verify`].
    pub fn has_extensions(&self) -> bool {
        SaltMarks::read(self).has_list
    }

    /// Returns whether [`RequestProperties::bind`] has derived the request's salt from `seed`.
    pub fn has_seed(&self, seed: [u8; 32], shown: Option<&RequestExtensions>) -> bool {
        RequestProperties::verify(self, shown).is_ok()
            && match shown {
                Some(extensions) => extensions.seed == seed,
                None => SaltMarks::read(self).write(seed) == self.salt,
            }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::{Digest, Timestamp};

    use super::*;
    use crate::keys::EncapsulationKey;
    use crate::request::{Purpose, Recipient};

    const SEED: [u8; 32] = [7; 32];

    fn request() -> DisclosureRequest {
        let name = || "anna".parse().expect("a name");
        let france = "FR".parse().expect("a jurisdiction");
        DisclosureRequest {
            jurisdiction: france,
            forum: france,
            scope: Vec::new(),
            purpose: Purpose::Identify,
            legal_basis: String::new(),
            authority: name(),
            reference: String::new(),
            entered_by: name(),
            documents: Digest([1; 32]),
            recipient: Recipient {
                name: name(),
                key: EncapsulationKey::new(&[0; 1216]).expect("a key's length"),
                certificate: Digest::default(),
            },
            cap: 1,
            not_after: Timestamp(1),
            forum_policy: Digest::default(),
            custody_policy: Digest::default(),
            generation: 1,
            salt: [0; 32],
        }
    }

    fn narrowed() -> RequestProperties {
        RequestProperties {
            is_narrowed: true,
            ..RequestProperties::under_keys(1)
        }
    }

    #[test]
    fn a_request_that_released_programs_understand_keeps_their_salt() {
        let mut request = request();
        let mut properties = RequestProperties::under_keys(1);
        assert_eq!(properties.bind(&mut request, SEED), None);
        assert_eq!(request.salt, SEED);
        (properties.must_encrypt, properties.pseudonym_keys) = (true, 3);
        assert_eq!(properties.bind(&mut request, SEED), None);
        let released = [&b"encrypt:"[..], &[7; 16], b"pseudo\0\x03"].concat();
        assert_eq!(request.salt[..], released);
        assert_eq!(RequestProperties::verify(&request, None), Ok(properties));
        assert!(request.has_seed(SEED, None) && !request.has_seed([8; 32], None));
    }

    #[test]
    fn a_vault_can_neither_strip_nor_change_a_list() {
        for (must_encrypt, pseudonym_keys) in [(false, 1), (true, 1), (false, 2), (true, 16)] {
            let properties = RequestProperties {
                must_encrypt,
                pseudonym_keys,
                is_narrowed: true,
                has_findings: must_encrypt,
                is_for_last_address: pseudonym_keys > 1,
            };

            let mut request = request();
            let own = properties.bind(&mut request, SEED).expect("a list");
            let verify = |shown| RequestProperties::verify(&request, shown);
            assert_eq!(verify(Some(&own)), Ok(properties));
            assert_eq!(request.pseudonym_keys(), pseudonym_keys);
            assert_eq!(request.asks_for_last_address(), pseudonym_keys > 1);
            assert_eq!(request.salt.starts_with(b"encrypt:"), must_encrypt);
            assert!(request.has_seed(SEED, Some(&own)) && !request.has_seed([8; 32], Some(&own)));

            let wider = RequestProperties {
                is_narrowed: false,
                ..properties
            };
            let list = wider.to_extensions();
            let changed = RequestExtensions { seed: SEED, list };
            assert_eq!(verify(None), Err(ExtensionError::Missing));
            assert_eq!(verify(Some(&changed)), Err(ExtensionError::Changed));
        }
    }

    #[test]
    fn a_vault_cannot_add_a_list() {
        let added = narrowed().bind(&mut request(), SEED);
        let verified = RequestProperties::verify(&request(), added.as_ref());
        assert_eq!(verified, Err(ExtensionError::Changed));
    }

    #[test]
    fn an_unknown_extension_is_refused_only_if_it_is_critical() {
        let verify = |set: fn(&mut Extensions, ExtensionTag, Vec<u8>)| {
            let mut request = request();
            let mut extensions = narrowed().bind(&mut request, SEED).expect("a list");
            set(&mut extensions.list, ExtensionTag::new(900), vec![1]);
            request.salt = extensions.salt(&request, &narrowed());
            RequestProperties::verify(&request, Some(&extensions))
        };
        assert_eq!(verify(Extensions::set_optional), Ok(narrowed()));
        assert_eq!(
            verify(Extensions::set_critical),
            Err(ExtensionError::UnknownCritical(900))
        );
    }
}
