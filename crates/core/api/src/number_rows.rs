//! The JSON types of `POST /v1/numbers`, with which a backend states the phone number that each of
//! its accounts has. The row with the latest `since` wins, so rows need no id and no order.

use bailiwick_types::{Jurisdiction, worded_enum};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::desk::redacted_debug;
use crate::edge::{
    AccountId, CountryCode, CustodyBasis, FieldError, FieldErrorCode, Instant, PhoneText,
};
use crate::schema::{Described, Schemas, enumerations, shapes};

/// Returns the refusal of each of the rows that give one account different numbers with the same
/// `since`. `field` is the name of the number's field.
pub fn rival_numbers(field: &str) -> FieldError {
    let message = "another row gives this account a different number with the same `since`: keep \
                   only the right row, or give the later number a later time";
    FieldError::new(field, FieldErrorCode::Ambiguous, message)
}

/// The schema of a phone number that may be `null`, but may not be left out.
struct NumberOrNull;

impl Described for NumberOrNull {
    fn schema(schemas: &mut Schemas) -> Value {
        Option::<PhoneText>::schema(schemas)
    }
}

shapes! {
    /// The phone number that an account has had since a certain time.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct NumberInput {
        /// The account's id at the service, 1 to 128 bytes.
        pub account: String as AccountId,
        /// The user's country of residence (ISO 3166-1 alpha-2). It decides which jurisdiction
        /// keeps the number.
        pub residence: String as CountryCode,
        /// The number in E.164 with its plus, or `null` if the account no longer has one.
        #[serde(deserialize_with = "Option::deserialize")]
        pub number: Option<String> as NumberOrNull,
        /// When the number or the residence last changed, RFC 3339 with an offset. Each change
        /// needs a later time than the one before it. Do not change it when you send the row again.
        pub since: String as Instant,
        /// The user's previous residence, after a move. The number that the account had there ends.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub former_custody: Option<String> as Option<CountryCode>,
    }

    /// The body of a call that states accounts' phone numbers.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct PutNumbers {
        /// 1 to 1,000 rows, in any order.
        pub numbers: Vec<NumberInput>,
    }

    /// The outcome of each row of a call, in the order in which they were sent.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct PutNumbersReply {
        /// One result for each row.
        pub results: Vec<NumberResult>,
    }

    /// The outcome of one row. It does not show what the vaults have stored about the account.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct NumberResult {
        /// `accepted` needs nothing more. After `unknown`, send the row again. After `refused`,
        /// correct it.
        pub status: NumberStatus,
        /// The jurisdiction that keeps the number, when one was found.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub custody: Option<Jurisdiction>,
        /// The basis on which that jurisdiction was chosen.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub basis: Option<CustodyBasis>,
        /// The reason that the row was not accepted.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub error: Option<FieldError>,
    }
}

redacted_debug!(NumberInput);

impl NumberInput {
    /// Creates a row without a former custody.
    pub fn new(account: String, residence: String, number: Option<String>, since: String) -> Self {
        Self {
            account,
            residence,
            number,
            since,
            former_custody: None,
        }
    }
}

impl PutNumbers {
    /// Creates the body of a call.
    pub fn new(numbers: Vec<NumberInput>) -> Self {
        Self { numbers }
    }
}

impl NumberResult {
    /// Creates a result that names no jurisdiction.
    pub fn new(status: NumberStatus, error: Option<FieldError>) -> Self {
        Self {
            status,
            custody: None,
            basis: None,
            error,
        }
    }
}

worded_enum! {
    /// The status of one row.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    #[non_exhaustive]
    pub enum NumberStatus {
        /// The vaults have the row, from this call or an earlier one, or the account's deletion has
        /// replaced it.
        Accepted => "accepted",
        /// The row is invalid, and sending it again unchanged does not help.
        Refused => "refused",
        /// The row may not have reached the vaults. Send it again.
        Unknown => "unknown",
    }
}

enumerations! {
    NumberStatus as "NumberStatus": NumberStatus::ALL;
}
