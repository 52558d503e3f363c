//! The JSON types of the edge's HTTP API. `POST /v1/record` takes one record, and
//! `POST /v1/records` takes up to 1,000. Unknown fields are refused. An invalid record never causes
//! the other records of the call to be refused.

use bailiwick_envelope::record::{IpEvent, TransportProtocol};
use bailiwick_types::limits::ACCOUNT_BYTES;
use bailiwick_types::{Jurisdiction, word_codes, worded_enum};
use serde::de::{Deserializer, Error};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::desk::redacted_debug;
use crate::moment::Moment;
use crate::schema::{Described, Schemas, enumerations, shapes};

/// The maximum number of records in one call.
pub const BATCH_RECORDS: usize = 1000;
/// The maximum size of a call's body. It allows for 1,000 records of at most 1 KiB each, and for
/// the surrounding JSON.
pub const BODY_BYTES: usize = 2 << 20;

/// Declares marker types that give a string or number field a schema with limits that its Rust type
/// cannot express.
macro_rules! limited {
    ($($(#[$meta:meta])* $name:ident: $schema:tt;)+) => {$(
        $(#[$meta])*
        #[derive(Debug)]
        pub struct $name;

        impl Described for $name {
            fn schema(_: &mut Schemas) -> Value {
                json!($schema)
            }
        }
    )+};
}
limited! {
    /// A record's id: a UUID.
    Uuid: { "type": "string", "format": "uuid" };
    /// An account id. Its limit is 128 bytes, which may be fewer characters.
    AccountId: { "type": "string", "minLength": 1, "maxLength": ACCOUNT_BYTES };
    /// A country's code in upper or lower case.
    CountryCode: { "type": "string", "pattern": "^[A-Za-z]{2}$" };
    /// A phone number in international form.
    PhoneText: { "type": "string", "minLength": 8, "maxLength": 64, "examples": ["+33612345678"] };
    /// An address, with or without its port.
    AddressText: { "type": "string", "minLength": 2, "maxLength": 64, "examples": ["192.0.2.1"] };
    /// A timestamp with its offset from UTC.
    Instant: { "type": "string", "format": "date-time" };
    /// A port.
    Port: { "type": "integer", "minimum": 1, "maximum": 65535 };
}

/// The schema of a call's list of records, including the limits on its length.
#[derive(Debug)]
pub struct Batch;

impl Described for Batch {
    fn schema(schemas: &mut Schemas) -> Value {
        let items = schemas.of::<BackendRecord>();
        json!({ "type": "array", "items": items, "minItems": 1, "maxItems": BATCH_RECORDS })
    }
}

shapes! {
    /// One record as a backend sends it to the edge.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct RecordInput one of (phone: PhoneRecord, ip: IpRecord) {
        /// The record's id, a random lower-case UUID. A record that is sent again with its id is
        /// stored once. If it is omitted, the edge draws one, so a retry stores another copy.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub id: Option<String> as Option<Uuid>,
        /// The subject's account id at the service, 1 to 128 bytes. It never leaves the edge in
        /// clear.
        pub account: String as AccountId,
        /// The subject's declared or verified country of residence (ISO 3166-1 alpha-2). It decides
        /// which jurisdiction keeps the record. If it is omitted, the phone number's country
        /// decides.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub residence: Option<String> as Option<CountryCode>,
        /// A phone number; exactly one of `phone` and `ip` is given.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub phone: Option<PhoneInput>,
        /// One use of an IP address.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub ip: Option<IpInput>,
    }
}

shapes! {
    /// One record as a backend sends it to the edge.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct BackendRecord as RecordInput one of (phone: PhoneRecord, ip: IpRecord) {
        /// The record's id, a random lower-case UUID. A record that is sent again with its id is
        /// stored once. If it is omitted, the edge draws one, so a retry stores another copy.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub id: Option<String> as Option<Uuid>,
        /// The subject's account id at the service, 1 to 128 bytes. It never leaves the edge in
        /// clear.
        pub account: String as AccountId,
        /// The subject's declared or verified country of residence (ISO 3166-1 alpha-2). It decides
        /// which jurisdiction keeps the record. If it is omitted, the phone number's country
        /// decides.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub residence: Option<String> as Option<CountryCode>,
        /// A phone number; exactly one of `phone` and `ip` is given.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub phone: Option<PhoneInput>,
        /// One use of an IP address.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub ip: Option<IpInput>,
        /// Only with `phone`: the `custody` that the edge returned for the account's previous
        /// number. If that is another jurisdiction, the previous number ends there.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub former_custody: Option<String> as Option<CountryCode>,
    }
}

impl BackendRecord {
    /// Separates the record from the account's former custody.
    pub fn split(self) -> (RecordInput, Option<String>) {
        let record = RecordInput {
            id: self.id,
            account: self.account,
            residence: self.residence,
            phone: self.phone,
            ip: self.ip,
        };
        (record, self.former_custody)
    }
}

/// A whole number that may also be written as `51234.0`. Data tools write a column that way when
/// some of its rows are empty.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Whole(pub u32);

impl Whole {
    fn needed<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u32, D::Error> {
        Self::deserialize(deserializer).map(|number| number.0)
    }

    fn optional<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<u32>, D::Error> {
        Ok(Option::<Self>::deserialize(deserializer)?.map(|number| number.0))
    }
}

impl<'de> Deserialize<'de> for Whole {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let number = f64::deserialize(deserializer)?;
        let is_whole = number.fract() == 0.0 && (0.0..=f64::from(u32::MAX)).contains(&number);
        if is_whole {
            Ok(Self(number as u32))
        } else {
            Err(D::Error::custom(
                "expected a whole number from 0 to 4294967295",
            ))
        }
    }
}

// Unencrypted records must not reach a log line through `{:?}`.
redacted_debug!(BackendRecord, RecordInput, PhoneInput, IpInput, EndingInput);

shapes! {
    /// A statement that an account no longer has a phone number. If it names the number or one of
    /// its records, it ends no other number.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct EndingInput {
        /// The subject's account id at the service.
        pub account: String as AccountId,
        /// The residence under which the number was stored, or the `custody` that the edge returned
        /// when it stored the number. Leave it out only if `number` is given, and was stored
        /// without a residence.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub residence: Option<String> as Option<CountryCode>,
        /// When the number ended, RFC 3339 with an offset.
        pub ended_at: String as Instant,
        /// The number that has ended, in E.164 with its plus. The vaults cannot compare numbers, so
        /// without `id` the ending only puts the account's number in doubt.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub number: Option<String> as Option<PhoneText>,
        /// The id of the latest confirmation of the number that has ended.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub id: Option<String> as Option<Uuid>,
    }

    /// The body of a call that ends phone numbers, which it may name.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct PutEndings {
        /// 1 to 1,000 endings.
        pub records: Vec<EndingInput>,
    }
}

shapes! {
    /// A phone number.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct PhoneInput {
        /// E.164 with its plus, such as `+33612345678`.
        pub number: String as PhoneText,
        /// When the subject confirmed it, RFC 3339 with an offset.
        pub confirmed_at: String as Instant,
    }

    /// One use of an IP address by an account.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct IpInput {
        /// The address, which may come with its port: `192.0.2.1`, `192.0.2.1:443`,
        /// `[2001:db8::7]:443`.
        pub address: String as AddressText,
        /// The subscriber's source port. Omit it if it is unknown, for example behind a proxy; the
        /// record then states that it is unknown. Many subscribers share one IPv4 address, and they
        /// cannot be told apart without the port.
        #[serde(
            default,
            deserialize_with = "Whole::optional",
            skip_serializing_if = "Option::is_none"
        )]
        pub port: Option<u32> as Option<Port>,
        /// `tcp`, `udp` or `unknown`.
        pub transport: TransportProtocol,
        /// `login`, `session`, `message` or `unknown`.
        pub event: IpEvent,
        /// When the address was used, RFC 3339 with an offset.
        pub seen_at: String as Instant,
        /// How far the clock may have been off, in milliseconds.
        #[serde(default, deserialize_with = "Whole::needed")]
        pub accuracy_ms: u32,
    }

    /// The body of a call that stores several records.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct PutRecords {
        /// 1 to 1,000 records.
        pub records: Vec<RecordInput> as Batch,
    }

    /// The outcome of each record of a call, in the order in which they were sent.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct PutRecordsReply {
        /// One result per record.
        pub results: Vec<RecordResult>,
    }

    /// The outcome of storing one record.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct RecordResult {
        /// The record's id, when it was readable.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub id: Option<String> as Option<Uuid>,
        /// Whether the record was stored.
        pub status: RecordStatus,
        /// The custody jurisdiction, when one was found.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub custody: Option<Jurisdiction>,
        /// The basis on which the custody jurisdiction was chosen.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub basis: Option<CustodyBasis>,
        /// The territory that the residence or phone number points to, if another state keeps that
        /// territory's records.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub territory: Option<Jurisdiction>,
        /// The reason that the record was not stored.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub error: Option<FieldError>,
    }
}

worded_enum! {
    /// The basis on which a record's custody jurisdiction was chosen.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    pub enum CustodyBasis {
        /// The declared or verified residence.
        Residence => "residence",
        /// The country of the full phone number.
        PhoneRegion => "phone-region",
        /// The record names no country, so it goes to the jurisdiction configured as `unknown`.
        Unknown => "unknown",
        /// The record's country is not served, so it goes to the jurisdiction configured as
        /// `unknown`.
        Unserved => "unserved",
        /// The phone number is in no known numbering plan, so it goes to the jurisdiction
        /// configured as `unknown`.
        Unplanned => "unplanned",
    }
}

impl std::fmt::Display for CustodyBasis {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str(match self {
            Self::Residence => "the subject's residence",
            Self::PhoneRegion => "the phone number's country",
            Self::Unknown => "no country is known",
            Self::Unserved => "the named country is not served",
            Self::Unplanned => "the phone number's range is in no numbering plan",
        })
    }
}

shapes! {
    /// The result of a dry run, which checks records without storing any of them.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct CheckedRecords {
        /// The cluster that the edge writes to. Absent if the cluster does not answer.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub cluster: Option<String>,
        /// One result per record, in order.
        pub results: Vec<CheckedRecord>,
    }

    /// The result of a dry run, which checks records without storing any of them.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct CheckReply as CheckedRecords {
        /// The cluster that the edge writes to. Absent if the cluster does not answer.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub cluster: Option<String>,
        /// One result per record, in order.
        pub results: Vec<CheckedRecord>,
        /// The jurisdictions in which no search will find a phone number that is stored now.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub unsearchable_numbers: Vec<Jurisdiction>,
        /// The jurisdictions in which no search will find an IP address that is stored now.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub unsearchable_addresses: Vec<Jurisdiction>,
        /// Always true. It tells the importer of 1.7.0 to give each IP address an id.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        pub conceals_addresses: bool,
        /// The same for phone numbers.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        pub conceals_numbers: bool,
        /// The present time by the slowest clock that dates what is stored. The edge's clock dates
        /// records, and the vaults' clocks date endings.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub earliest_time: Option<Moment>,
        /// The present time by the fastest of those clocks.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub latest_time: Option<Moment>,
        /// The jurisdictions that kept another country's records earlier, and so also end its numbers.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub earlier_custodies: Vec<Jurisdiction>,
    }

    /// The result of checking one record without storing it.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct CheckedRecord {
        /// The record as it would be stored, with its id and with every value in canonical form.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub record: Option<RecordInput>,
        /// The jurisdiction that would have custody.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub custody: Option<Jurisdiction>,
        /// The basis on which the custody jurisdiction would be chosen.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub basis: Option<CustodyBasis>,
        /// The territory that the residence or phone number points to, if another state keeps that
        /// territory's records.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub territory: Option<Jurisdiction>,
        /// The reason that the record would be refused.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub error: Option<FieldError>,
    }
}

worded_enum! {
    /// The status of one record.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum RecordStatus {
        /// The record is on disk on a majority of its jurisdiction's vaults.
        Stored => "stored",
        /// The record was already stored, so this copy was dropped.
        Duplicate => "duplicate",
        /// The record was not stored, because of a problem with the record itself.
        Refused => "refused",
        /// The record may have been stored, or it was not accepted for a temporary reason that
        /// `error` names. Send it again with the same id.
        Unknown => "unknown",
    }
}

enumerations! {
    TransportProtocol: [TransportProtocol::Tcp, TransportProtocol::Udp, TransportProtocol::Unknown];
    IpEvent: [IpEvent::Login, IpEvent::Session, IpEvent::Message, IpEvent::Unknown];
    CustodyBasis as "CustodyBasis": CustodyBasis::ALL;
    RecordStatus as "RecordStatus": RecordStatus::ALL;
}

shapes! {
    /// A validation error in one field.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    #[error("{field}: {message}")]
    pub struct FieldError {
        /// The field's path, such as `ip.port`.
        pub field: String,
        /// A stable code for programs to match on.
        pub code: FieldErrorCode as String,
        /// An explanation for people. It never repeats the field's value.
        pub message: String,
    }
}

impl FieldError {
    /// Creates an error for `field`.
    pub fn new(field: &str, code: impl AsRef<str>, message: &str) -> Self {
        Self {
            field: field.to_owned(),
            code: code.as_ref().into(),
            message: message.to_owned(),
        }
    }
}

word_codes! {
    /// The code that tells a program why a record or a call was refused. The codes are part of the
    /// public API, so they are never renamed or reused. If the cluster rejected the call, the code
    /// is the name of a `RejectionCode`.
    FieldErrorCode,
    // Errors in the JSON.
    Encoding = "encoding",
    ByteOrderMark = "byte_order_mark",
    Syntax = "syntax",
    Form = "form",
    WrongType = "wrong_type",
    Missing = "missing",
    UnknownField = "unknown_field",
    DuplicateField = "duplicate_field",
    UnknownWord = "unknown_word",
    Malformed = "malformed",
    OutOfRange = "out_of_range",
    Empty = "empty",
    TooLong = "too_long",
    TooMany = "too_many",
    // Errors in a record's structure or id.
    NoIdentifier = "no_identifier",
    TwoIdentifiers = "two_identifiers",
    UpperCase = "upper_case",
    Nil = "nil",
    /// A different record already has this id.
    Conflict = "conflict",
    // Errors in account ids.
    ControlCharacter = "control_character",
    InvisibleCharacter = "invisible_character",
    Wildcard = "wildcard",
    /// A range where one account or address is expected.
    Range = "range",
    PhoneNumber = "phone_number",
    IpAddress = "ip_address",
    MissingValue = "missing_value",
    /// A spreadsheet has rounded a long number.
    Rounded = "rounded",
    // Errors in phone numbers.
    NoPlus = "no_plus",
    Digits = "digits",
    Letters = "letters",
    Separator = "separator",
    Extension = "extension",
    ShortCode = "short_code",
    CountryCode = "country_code",
    TrunkPrefix = "trunk_prefix",
    Length = "length",
    /// No numbering plan knows the number's range.
    Unplanned = "unplanned",
    // Errors in addresses and ports.
    List = "list",
    Zone = "zone",
    Octet = "octet",
    LeadingZero = "leading_zero",
    Ambiguous = "ambiguous",
    WithPort = "with_port",
    TwoPorts = "two_ports",
    Zero = "zero",
    Documentation = "documentation",
    LinkLocal = "link_local",
    Loopback = "loopback",
    Multicast = "multicast",
    Private = "private",
    Reserved = "reserved",
    /// An address behind a carrier's NAT.
    Shared = "shared",
    Unspecified = "unspecified",
    // Errors in timestamps.
    NoOffset = "no_offset",
    Offset = "offset",
    AmbiguousDate = "ambiguous_date",
    LeapSecond = "leap_second",
    Before1970 = "before_1970",
    Future = "future",
    // Errors in choosing the custody jurisdiction.
    EuropeanUnion = "european_union",
    UnitedKingdom = "united_kingdom",
    Unassigned = "unassigned",
    NoCustody = "no_custody",
    Unserved = "unserved",
    // Failures of the edge, either temporary or specific to this record.
    Overloaded = "overloaded",
    Frozen = "frozen",
    NoSession = "no_session",
    Stopping = "stopping",
    ShardRefused = "shard_refused",
    NotSealable = "not_sealable",
}

// These codes are string constants, because a new variant would break programs that match
// exhaustively on the enum.
impl FieldErrorCode {
    /// The record is older than its jurisdiction's retention time for its kind.
    pub const PAST_RETENTION: &'static str = "past_retention";
    /// The account had no phone number that could be ended at that time.
    pub const NO_NUMBER: &'static str = "no_number";
    /// The record is from before its account was deleted or erased.
    pub const ERASED: &'static str = "erased";
    /// A deletion has not reached a jurisdiction.
    pub const NOT_REACHED: &'static str = "not_reached";
    /// The day's budget for ending phone numbers or for deleting accounts is used up.
    pub const OVER_BUDGET: &'static str = "over_budget";
    /// The backend has been declared stolen in the record's jurisdiction.
    pub const STOLEN: &'static str = "stolen";
    /// The vaults do not confirm the edge's clock, so the event must be sent again.
    pub const CLOCK: &'static str = "clock";
    /// The certificate may only store records.
    pub const NOT_ALLOWED: &'static str = "not_allowed";
}

shapes! {
    /// The body of every HTTP error.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct ErrorBody {
        /// The error.
        pub error: FieldError,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_port_may_be_written_as_a_whole_float() {
        let read = |port: &str| {
            let text = format!(
                r#"{{"address":"192.0.2.7","port":{port},"transport":"tcp","event":"login","seen_at":"-"}}"#
            );
            serde_json::from_str::<IpInput>(&text).map(|ip| ip.port)
        };
        assert_eq!(read("51234").ok(), Some(Some(51234)));
        assert_eq!(read("51234.0").ok(), Some(Some(51234)));
        assert_eq!(read("null").ok(), Some(None));
        for wrong in ["51234.5", "-1", "4294967296", "\"51234\"", "true"] {
            assert!(read(wrong).is_err(), "{wrong}");
        }
    }

    /// This also holds for a code from a newer edge that this build does not know.
    #[test]
    fn an_error_code_is_serialised_as_its_name() {
        for word in ["unplanned", "of_another_release"] {
            let error = FieldError::new("phone.number", word, "-");
            let json = serde_json::to_value(&error).expect("texts are JSON");
            assert_eq!(json["code"], word);
            assert_eq!(serde_json::from_value::<FieldError>(json).ok(), Some(error));
        }
        assert_eq!(FieldErrorCode::from("unplanned"), FieldErrorCode::Unplanned);
    }

    #[test]
    fn debug_output_repeats_nothing_of_a_record() {
        let record = RecordInput {
            id: None,
            account: "alice".into(),
            residence: Some("FR".into()),
            phone: Some(PhoneInput {
                number: "+33612345678".into(),
                confirmed_at: "2026-01-02T03:04:05Z".into(),
            }),
            ip: None,
        };
        let shown = format!("{record:?} {:?}", record.phone);
        assert!(shown.contains("RecordInput"));
        for secret in ["alice", "FR", "3361", "2026"] {
            assert!(!shown.contains(secret), "{shown}");
        }
    }
}
