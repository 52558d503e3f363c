//! A disclosed record, with all that an answer knows about it. Other modules put it into words.

use serde::{Deserialize, Serialize};

use crate::doubt::DoubtfulEnd;

/// A disclosed record, in the form in which the authority receives it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnswerRecord {
    /// The account that the record belongs to, or the person's pseudonym if the account is unknown.
    #[serde(default)]
    pub account: String,
    /// The name that tells the subject from others, if a search found them but not their account.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unidentified_subject: Option<String>,
    /// The phone numbers or IP addresses in the order by which the subject was found. Absent if the
    /// order names accounts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub found_by: Option<String>,
    /// `phone` or `ip`.
    pub kind: String,
    /// The phone number with its leading `+`, or the IP address.
    pub value: String,
    /// The source port, when it is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub port: Option<u16>,
    /// For an IP record, the protocol: `tcp`, `udp` or `unknown`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub transport: Option<String>,
    /// For an IP record, the type of event during which the address was seen.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub event: Option<String>,
    /// The exact instant, in UTC.
    pub at: String,
    /// For an IP record, the possible error of the clock, in milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub accuracy_ms: Option<u32>,
    /// The confirmation from which the phone number is on record without a break, in UTC.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Until when the phone number is on record in this jurisdiction. If `from` is set, but neither
    /// this field nor `at_least_until`, no end was reported.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<String>,
    /// Until when the number is certainly on record, if its end is not known. If the account
    /// confirmed a number again elsewhere, this is the minute of its last confirmation here.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_least_until: Option<String>,
    /// A reported end that is not relied on. For a phone number, it is the time `at_least_until`,
    /// unless the account had confirmed a number again before it.
    #[serde(flatten)]
    pub doubt: Option<DoubtfulEnd>,
    /// The start of the period in which the vaults stored the record, in UTC. Absent if that is not
    /// known, as in some stored packages.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stored_from: Option<String>,
    /// The end of the period in which the vaults stored the record, in UTC.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stored_until: Option<String>,
    /// Whether a backend or an edge that has been declared stolen may have sent the record.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub suspect: bool,
    /// The result of asking the other jurisdictions about the account.
    #[serde(flatten)]
    pub elsewhere: Elsewhere,
    /// The record's id.
    pub record: String,
    /// For a phone number in a package, its last confirmation, if `at` is an earlier one.
    #[serde(flatten)]
    pub last_confirmation: Option<LastConfirmation>,
    /// The minute in which the record's account was deleted. Later records under the same id belong
    /// to a new account.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account_deleted_at: Option<String>,
    /// The minute in which an earlier account with the same id was deleted, unless that was before
    /// the request's period.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub earlier_account_deleted_at: Option<String>,
}

impl AnswerRecord {
    /// Returns whether this is the record of a phone number.
    pub(crate) fn is_phone(&self) -> bool {
        self.kind == "phone"
    }

    /// Returns whether this is an IPv4 address without a port, which other people may have used at
    /// the same time.
    pub(crate) fn may_be_shared(&self) -> bool {
        self.kind == "ip" && self.port.is_none() && !self.value.contains(':')
    }
}

/// The name under which a package lists a subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AccountName {
    /// The id of the subject's account, or the name by which the request knows the subject.
    Known(String),
    /// A search found the subject, but not their account. The name tells them from other subjects.
    Unknown(String),
}

/// The last confirmation of a phone number in an answer, if that is not also the first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LastConfirmation {
    /// The exact instant, in UTC.
    #[serde(rename = "last_confirmed_at")]
    pub at: String,
    /// The id of its record.
    #[serde(rename = "last_record")]
    pub record: String,
    /// The start of the period in which the vaults stored that record, in UTC.
    #[serde(rename = "last_stored_from", skip_serializing_if = "Option::is_none")]
    pub stored_from: Option<String>,
    /// The end of that period, in UTC.
    #[serde(rename = "last_stored_until", skip_serializing_if = "Option::is_none")]
    pub stored_until: Option<String>,
}

/// The result of looking up a record's account in the other jurisdictions and under its other
/// pseudonyms. Times are whole minutes in UTC. An IP record has a result only if a phone number led
/// to its account.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Elsewhere {
    /// A minute in which the account confirmed a number again, which may have been the same one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub confirmed_again: Option<String>,
    /// Whether a backend or an edge that has been declared stolen may have sent that confirmation.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub confirmed_again_suspect: bool,
    /// Whether that confirmation or a later one would rule the account out, but was stored after
    /// the order.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub confirmed_again_late: bool,
    /// The end that the record's own jurisdiction knows, if it is later than that confirmation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at_most_until: Option<String>,
    /// The minute from which the account is known to have had the number without a break, if a
    /// confirmation elsewhere may or may not have interrupted it before.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unbroken_from: Option<String>,
    /// Whether an earlier confirmation may belong to the number's period, so that `from` is only
    /// the latest possible start.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub may_start_earlier: bool,
    /// Whether the account can have several pseudonyms, and those could not be looked up.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub period_not_checked: bool,
    /// Whether some jurisdiction could not be asked.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub not_asked_elsewhere: bool,
    /// The order's numbers that led to the account, although it may no longer have had them. Only
    /// saved records have this, because a package does not link the account to those numbers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub former_holder: Vec<FormerHolder>,
}

/// An account that a search found by a phone number, and that confirmed a number in another
/// jurisdiction before the order's period.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerHolder {
    /// The number in the order.
    pub number: String,
    /// The minute of the later confirmation, in UTC.
    pub confirmed_again: String,
    /// Whether a theft that was declared after the records were opened puts that minute in doubt.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub suspect: bool,
}
