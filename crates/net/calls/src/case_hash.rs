//! Hides a court's reference from the vaults that log a lookup for its order. Most of them never
//! get that order, and their audit logs are kept for good.
//!
//! ```text
//! salt = first 16 bytes of HMAC-SHA256(pseudonym key, 1 || "case " || reference), in hexadecimal
//! hash = SHA-256(salt || " " || reference), in hexadecimal
//! ```
//! The key is that of the jurisdiction that is asked, so two logs cannot be joined by their hashes.
//! A repeated lookup has the same hash, and is therefore still logged and charged once.
//!
//! # Security
//! Vaults have no pseudonym key, so they cannot test a guess of a reference. A holder of the key
//! can. A salt opens the hash of its own reference, and of no other.

use bailiwick_envelope::sha256;
use bailiwick_threshold::{PseudonymKey, pseudonym};
use bailiwick_types::{Digest, Name};

/// The text before the name that a desk or an approver appends to a case.
const AUTHOR: &str = " [by ";

/// The hash of a reference in one jurisdiction, with the salt that opens it.
#[non_exhaustive]
pub struct CaseHash {
    /// The salt, in hexadecimal.
    pub salt: String,
    /// The hash that the audit log has.
    pub hash: Digest,
}

impl CaseHash {
    /// Hashes a reference for the jurisdiction whose pseudonym key is `key`.
    pub fn new(key: &PseudonymKey, reference: &str) -> Self {
        // No account id has a control character, and the input for a number or an address starts
        // with 0.
        let salt = pseudonym(key, &format!("\u{1}case {reference}")).to_string();
        let hash = sha256(format!("{salt} {reference}").as_bytes());
        Self { salt, hash }
    }
}

/// Returns the text that a lookup sends in place of `case`. A person's name at its end stays
/// readable.
pub fn logged_case(key: &PseudonymKey, case: &str) -> String {
    let is_name = |rest: &str| {
        rest.strip_suffix(']')
            .is_some_and(|name| name.parse::<Name>().is_ok())
    };
    let reference = case
        .rsplit_once(AUTHOR)
        .filter(|(_, rest)| is_name(rest))
        .map_or(case, |(reference, _)| reference);
    match reference {
        "" => case.to_owned(),
        _ => CaseHash::new(key, reference).hash.to_string() + &case[reference.len()..],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lookup_names_its_person_and_only_a_hash_of_its_reference() {
        let [key, other_key] = [1, 2].map(|byte| PseudonymKey::new(1, [byte; 32]));
        let reference = "1 Js 47/26";
        let CaseHash { salt, hash } = CaseHash::new(&key, reference);
        assert_eq!(hash, sha256(format!("{salt} {reference}").as_bytes()));
        assert_eq!(logged_case(&key, reference), hash.to_string());
        let attributed = logged_case(&key, "1 Js 47/26 [by mila]");
        assert_eq!(attributed, format!("{hash} [by mila]"));

        assert_ne!(CaseHash::new(&other_key, reference).salt, salt);
        assert_ne!(CaseHash::new(&key, "1 Js 48/26").salt, salt);
        assert_eq!(logged_case(&key, "47 [by 1 Js 47/26]").len(), 64);
        assert_eq!(logged_case(&key, ""), "");
    }
}
