//! The two kinds of record that Bailiwick can store and disclose: phone numbers and IP addresses.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use crate::worded_enum;

worded_enum! {
    /// The kind of a record. This differs from the legal category of a disclosure, such as
    /// identification or traffic data, which a policy derives from a request's purpose and scope.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    #[repr(u8)]
    pub enum Category {
        /// A phone number, with the time at which it was confirmed.
        Phone = 1 => "phone",
        /// An IP address and port, with the time at which they were seen.
        Ip = 2 => "ip",
    }
}

impl Category {
    /// Returns the byte that represents the category in canonical encodings.
    pub fn code(self) -> u8 {
        self as u8
    }

    /// Returns the category with this byte.
    pub fn from_code(code: u8) -> Option<Self> {
        Self::ALL
            .into_iter()
            .find(|category| category.code() == code)
    }

    /// Returns the length in bytes to which a plaintext of this category is padded before sealing.
    /// A ciphertext's length then reveals nothing but its category.
    pub fn padded_length(self) -> usize {
        match self {
            Self::Phone => 32,
            Self::Ip => 48,
        }
    }
}

impl fmt::Display for Category {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.as_str())
    }
}

/// The text is neither `phone` nor `ip`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected 'phone' or 'ip'")]
pub struct ParseCategoryError;

impl FromStr for Category {
    type Err = ParseCategoryError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::from_word(text).ok_or(ParseCategoryError)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn codes_and_words_round_trip() {
        for category in Category::ALL {
            assert_eq!(Category::from_code(category.code()), Some(category));
            assert_eq!(category.as_str().parse(), Ok(category));
        }
        assert_eq!(Category::from_code(0), None);
        assert!("email".parse::<Category>().is_err());
    }
}
