//! The details that follow a record's search token: the port and second of a login, and the account
//! id (docs/explanation/cryptography.md section 14).
//!
//! ```text
//! stored  = ct | search token 16 | login 3, only in an IP record | account 64 or 144
//! login   = (port or 0, u16 | time, u8) XOR first 3 bytes of H("token", "login", b, i, v ..)
//! time    = second + 60 j     if the clock's error is at most 0, 1, 5 or 30 seconds, for j from 0 to 3
//!           240 + j           if the login was within 2^j minutes of the minute's middle
//! account = AES-256-GCM(k, nonce 1, aad = x, account id padded with zeros to 48 or 128 bytes)
//! ```
//! The values `v` are those of the search token, so an approved search for an address shows the
//! ports of its logins without opening any record. The key `k` is the record's own, so the account
//! opens only with the record. The block's manifest covers both.

use bailiwick_types::Category;
use bailiwick_types::limits::ACCOUNT_BYTES;

use crate::block::SealedRecord;
#[cfg(feature = "full")]
use crate::record::IpRecord;
use crate::search::TOKEN_BYTES;
use crate::tags::{HashTag, hash};

/// The size in bytes of a login's encrypted port and second.
pub const LOGIN_BYTES: usize = 3;
/// The size in bytes of the authentication tag of a sealed account id.
const TAG_BYTES: usize = 16;
/// The errors of a clock, in seconds, with which a login's details still have its second.
const SMALL_ERRORS: [u32; 4] = [0, 1, 5, 30];
/// The first time code for a larger error.
const LARGE_ERRORS: u8 = 240;
/// The second that stands for a whole minute.
const MIDDLE: u8 = 30;

/// The length to which an account id is padded before it is sealed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum AccountPadding {
    /// 48 bytes, which fit a UUID and most names.
    Short,
    /// 128 bytes, which fit every account id.
    Long,
}

impl AccountPadding {
    /// Returns the shortest padding that fits an account id.
    pub fn fitting(account: &str) -> Self {
        if account.len() <= Self::Short.bytes() {
            Self::Short
        } else {
            Self::Long
        }
    }

    /// Returns the length of a padded id in bytes.
    pub const fn bytes(self) -> usize {
        match self {
            Self::Short => 48,
            Self::Long => ACCOUNT_BYTES,
        }
    }

    /// Returns the number of bytes that follow the ciphertext of a record with details, including
    /// its search token.
    pub(super) fn suffix_length(self, category: Category) -> usize {
        TOKEN_BYTES + login_length(category) + self.bytes() + TAG_BYTES
    }
}

fn login_length(category: Category) -> usize {
    match category {
        Category::Phone => 0,
        Category::Ip => LOGIN_BYTES,
    }
}

/// The encrypted details of a stored record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SealedDetails<'a> {
    /// The port and second, if the record is an IP record.
    pub login: Option<[u8; LOGIN_BYTES]>,
    /// The sealed account id.
    pub account: &'a [u8],
    /// The length to which the account id was padded.
    pub padding: AccountPadding,
}

impl<'a> SealedDetails<'a> {
    /// Returns the details at the end of a stored ciphertext of this kind, if it has any.
    pub fn behind(category: Category, ciphertext: &'a [u8]) -> Option<Self> {
        let suffix = ciphertext.get(SealedRecord::ciphertext_length(category)..)?;
        let padding = [AccountPadding::Short, AccountPadding::Long]
            .into_iter()
            .find(|padding| padding.suffix_length(category) == suffix.len())?;
        let (login, account) = suffix[TOKEN_BYTES..].split_at(login_length(category));
        Some(Self {
            login: login.try_into().ok(),
            account,
            padding,
        })
    }
}

/// What a search shows of a login besides its minute. Its `Debug` output is redacted.
#[derive(Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct LoginDetails {
    /// The source port, if the backend knew it.
    pub port: Option<u16>,
    /// The second within the label's minute. It is 30 if the error is more than 30 seconds.
    pub second: u8,
    /// By how many seconds the true time may differ, rounded up. It is 0 for an error of less than
    /// half a second, and in stored records that state no error.
    pub error_seconds: u32,
}

impl std::fmt::Debug for LoginDetails {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("LoginDetails(redacted)")
    }
}

impl LoginDetails {
    /// Takes the details from a login.
    #[cfg(feature = "full")]
    pub fn new(login: &IpRecord) -> Self {
        let error_seconds = match login.accuracy_ms {
            ..500 => 0,
            accuracy_ms => accuracy_ms.div_ceil(1000),
        };
        let second = (login.seen_at.seconds() % 60) as u8;
        Self::from_time_code(login.port, time_code(second, error_seconds))
    }

    fn from_time_code(port: Option<u16>, code: u8) -> Self {
        let (second, error_seconds) = match SMALL_ERRORS.get(usize::from(code / 60)) {
            Some(error) => (code % 60, *error),
            None => (MIDDLE, 60 << (code - LARGE_ERRORS)),
        };
        Self {
            port,
            second,
            error_seconds,
        }
    }

    /// Encrypts the details of record `index` of `block`. `values` are those of the record's search
    /// token, in canonical order.
    pub fn seal<'a>(
        self,
        block: u16,
        index: u16,
        values: impl IntoIterator<Item = &'a [u8; 32]>,
    ) -> [u8; LOGIN_BYTES] {
        self.seal_with_pad(&login_pad(block, index, values))
    }

    /// Encrypts the details like [`Self::seal`], given the hash `H("token", "login", b, i, v ..)`.
    pub fn seal_with_pad(self, pad: &[u8; 32]) -> [u8; LOGIN_BYTES] {
        let [high, low] = self.port.unwrap_or(0).to_be_bytes();
        mask([high, low, time_code(self.second, self.error_seconds)], pad)
    }

    /// Reverses [`Self::seal`]. Every three bytes stand for some details, so the result means
    /// something only with the right `values`.
    pub fn open<'a>(
        sealed: [u8; LOGIN_BYTES],
        block: u16,
        index: u16,
        values: impl IntoIterator<Item = &'a [u8; 32]>,
    ) -> Option<Self> {
        let [high, low, time] = mask(sealed, &login_pad(block, index, values));
        let port = Some(u16::from_be_bytes([high, low])).filter(|port| *port != 0);
        Some(Self::from_time_code(port, time))
    }
}

/// Returns the code of the shortest span of time that has every second within the error.
fn time_code(second: u8, error_seconds: u32) -> u8 {
    let small = (0_u8..)
        .zip(SMALL_ERRORS)
        .find(|(_, bound)| error_seconds <= *bound);
    if let Some((step, _)) = small {
        return 60 * step + second % 60;
    }
    let from_middle = error_seconds.saturating_add(second.abs_diff(MIDDLE).into());
    LARGE_ERRORS
        + (0..15)
            .find(|step| from_middle <= 60_u32 << *step)
            .unwrap_or(15)
}

/// Computes a login's one-time pad. The pad depends on the record's position, so that vaults cannot
/// see which logins from one address have the same port.
fn login_pad<'a>(
    block: u16,
    index: u16,
    values: impl IntoIterator<Item = &'a [u8; 32]>,
) -> [u8; 32] {
    let pad = hash(HashTag::SearchToken, |e| {
        e.text("login").u16(block).u16(index);
        for value in values {
            e.bytes(value);
        }
    });
    pad.0
}

fn mask(bytes: [u8; LOGIN_BYTES], pad: &[u8; 32]) -> [u8; LOGIN_BYTES] {
    std::array::from_fn(|position| bytes[position] ^ pad[position])
}

#[cfg(test)]
mod tests {
    use bailiwick_types::{Digest, Minute, RecordId, SubjectPseudonym};

    use super::*;
    use crate::search::SearchToken;

    #[test]
    fn a_login_opens_only_with_its_own_values_and_position() {
        let values = [[1; 32], [2; 32]];
        for (port, second) in [(None, 0), (Some(1), 59), (Some(65_535), 7)] {
            let login = LoginDetails::from_time_code(port, second);
            let sealed = login.seal(3, 4, &values);
            assert_eq!(LoginDetails::open(sealed, 3, 4, &values), Some(login));
            assert_ne!(sealed, login.seal(3, 5, &values));
            assert_ne!(sealed, login.seal(4, 4, &values));
            assert_ne!(sealed, login.seal(3, 4, &[[1; 32], [3; 32]]));
        }
    }

    #[test]
    fn a_logins_span_of_time_covers_its_clocks_error() {
        for code in 0..=u8::MAX {
            let login = LoginDetails::from_time_code(None, code);
            assert_eq!(time_code(login.second, login.error_seconds), code);
        }
        for (second, error, shown) in [
            (7, 0, (7, 0)),
            (7, 2, (7, 5)),
            (59, 30, (59, 30)),
            (0, 31, (30, 120)),
            (40, 50, (30, 60)),
            (7, u32::MAX, (30, 60 << 15)),
        ] {
            let login = LoginDetails::from_time_code(None, time_code(second, error));
            assert_eq!((login.second, login.error_seconds), shown);
        }
    }

    #[test]
    fn every_form_of_a_row_is_read_back_and_no_other_flags_are_accepted() {
        for (category, suffix, flags, padding) in [
            (Category::Phone, 0, 0x00, None),
            (Category::Ip, 16, 0x80, None),
            (Category::Phone, 80, 0xc0, Some(AccountPadding::Short)),
            (Category::Ip, 83, 0xc0, Some(AccountPadding::Short)),
            (Category::Phone, 160, 0xa0, Some(AccountPadding::Long)),
            (Category::Ip, 163, 0xa0, Some(AccountPadding::Long)),
        ] {
            let mut ciphertext = vec![1; SealedRecord::ciphertext_length(category)];
            ciphertext.extend((0..suffix).map(|offset| if offset < 16 { 2 } else { 3 }));
            let record = SealedRecord {
                record: RecordId([4; 16]),
                subject: SubjectPseudonym([5; 16]),
                category,
                minute: Minute(6),
                alpha: Digest([7; 32]),
                ciphertext,
            };

            let token = (suffix > 0).then_some(SearchToken([2; 16]));
            assert_eq!(record.search_token(), token);
            assert_eq!(record.details().map(|details| details.padding), padding);

            let mut row = Vec::new();
            record.write_row(&mut row);
            assert_eq!(row[0], category.code() | flags);
            assert_eq!(SealedRecord::from_row(&row), Ok(record));

            for invalid in [0x20, 0x40, 0x60, 0xe0] {
                row[0] = category.code() | invalid;
                assert!(SealedRecord::from_row(&row).is_err());
            }
        }
    }
}
