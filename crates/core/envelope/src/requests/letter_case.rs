//! The letter cases of an account id that is a UUID.
//!
//! Pseudonyms depend on the letter case, but a UUID is the same in lower and in upper case (RFC
//! 9562, section 4). The records of one account may therefore be stored under both spellings. No
//! other id has a second case.

use bailiwick_types::account::{plain, spellings};

/// The number of hexadecimal digits in each group of a UUID.
const UUID_GROUPS: [usize; 5] = [8, 4, 4, 4, 12];

/// Returns whether an account id is a UUID, in any letter case.
pub fn is_uuid(account: &str) -> bool {
    let id = plain(account);
    id.split('-').map(str::len).eq(UUID_GROUPS)
        && id
            .bytes()
            .all(|byte| byte == b'-' || byte.is_ascii_hexdigit())
}

/// Returns a UUID in lower and in upper case, without the spelling that was given. The list is
/// empty for any other id.
pub fn other_cases(account: &str) -> Vec<String> {
    if !is_uuid(account) {
        return Vec::new();
    }
    let id = plain(account);
    [id.to_ascii_lowercase(), id.to_ascii_uppercase()]
        .into_iter()
        .filter(|other| other != id)
        .collect()
}

/// Returns every spelling under which an account's records may be stored: its [`spellings`], and
/// then its [`other_cases`].
pub fn all_spellings(account: &str) -> Vec<String> {
    [spellings(account), other_cases(account)].concat()
}

/// Returns the one text that all spellings of an account id have in common.
pub fn canonical_spelling(account: &str) -> String {
    if is_uuid(account) {
        return plain(account).to_ascii_lowercase();
    }
    spellings(account).swap_remove(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    const LOWER: &str = "f81d4fae-7dec-11d0-a765-00a0c91e6bf6";
    const UPPER: &str = "F81D4FAE-7DEC-11D0-A765-00A0C91E6BF6";

    #[test]
    fn only_a_uuid_has_other_cases() {
        assert_eq!(other_cases(LOWER), [UPPER]);
        assert_eq!(all_spellings(UPPER), [UPPER, LOWER]);
        assert_eq!(other_cases(&LOWER.replace('f', "F")), [LOWER, UPPER]);
        let only_digits = "12345678-1234-1234-1234-123456789012";
        for account in ["Alice", &LOWER[1..], &LOWER.replace('f', "g"), only_digits] {
            assert_eq!(all_spellings(account), [account]);
        }
    }
}
