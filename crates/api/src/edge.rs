//! The edge's HTTP API: `POST /v1/record` takes one record, `POST /v1/records` up to 1,000.
//! Unknown fields are refused; a record's fault never refuses its neighbours.

use bailiwick_envelope::record::{IpEvent, TransportProtocol};
use bailiwick_types::limits::ACCOUNT_BYTES;
use bailiwick_types::{Jurisdiction, word_codes, worded_enum};
use serde::de::{Deserializer, Error};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::desk::redacted_debug;
use crate::schema::{Described, Schemas, enumerations, shapes};

/// Most records of one call.
pub const BATCH_RECORDS: usize = 1000;
/// Longest body of one call: 1,000 records of at most 1 KiB, and framing.
pub const BODY_BYTES: usize = 2 << 20;

/// Describes texts and numbers whose limits their Rust types do not tell.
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
    /// An instant with its offset from UTC.
    Instant: { "type": "string", "format": "date-time" };
    /// A port.
    Port: { "type": "integer", "minimum": 1, "maximum": 65535 };
}

/// The records of a call, described with their number.
#[derive(Debug)]
pub struct Batch;

impl Described for Batch {
    fn schema(schemas: &mut Schemas) -> Value {
        let items = schemas.of::<RecordInput>();
        json!({ "type": "array", "items": items, "minItems": 1, "maxItems": BATCH_RECORDS })
    }
}

shapes! {
    /// One record as a backend service hands it in.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct RecordInput one of (phone: PhoneRecord, ip: IpRecord) {
        /// The record's id, a lower-case UUID. Without one it follows from the record's content, so that a record that is
        /// sent again is stored once.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub id: Option<String> as Option<Uuid>,
        /// The subject's account id at the service, 1 to 128 bytes. It never leaves the edge in clear.
        pub account: String as AccountId,
        /// The subject's declared or verified residence (ISO 3166-1 alpha-2). It decides custody; without it
        /// the country of the phone number does.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub residence: Option<String> as Option<CountryCode>,
        /// A phone number; exactly one of `phone` and `ip` is given.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub phone: Option<PhoneInput>,
        /// An IP observation.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub ip: Option<IpInput>,
    }
}

/// A whole number, also as tables write it in which another row has none: `51234.0`.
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
        match is_whole {
            true => Ok(Self(number as u32)),
            false => Err(D::Error::custom(
                "expected a whole number from 0 to 4294967295",
            )),
        }
    }
}

// A record in clear must not reach a log line through `{:?}`.
redacted_debug!(RecordInput, PhoneInput, IpInput, EndingInput);

shapes! {
    /// A statement that an account no longer has its phone number, and has no new one in the same jurisdiction.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct EndingInput {
        /// The subject's account id at the service.
        pub account: String as AccountId,
        /// The residence under which the number was stored, or the `custody` that the edge answered then.
        pub residence: String as CountryCode,
        /// When the number ended, RFC 3339 with an offset.
        pub ended_at: String as Instant,
    }

    /// The endings of one call.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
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

    /// An IP observation.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct IpInput {
        /// The address, which may come with its port: `192.0.2.1`, `192.0.2.1:443`, `[2001:db8::7]:443`.
        pub address: String as AddressText,
        /// The subscriber's source port. Leave it out when nobody knows it, as behind a proxy: the record says so.
        /// Many subscribers share one IPv4 address, and without the port nobody can tell them apart.
        #[serde(
            default,
            deserialize_with = "Whole::optional",
            skip_serializing_if = "Option::is_none"
        )]
        pub port: Option<u32> as Option<Port>,
        /// `tcp` or `udp`.
        pub transport: TransportProtocol,
        /// `login`, `session` or `message`.
        pub event: IpEvent,
        /// When it was seen, RFC 3339 with an offset.
        pub seen_at: String as Instant,
        /// How far the clock may have been off, in milliseconds.
        #[serde(default, deserialize_with = "Whole::needed")]
        pub accuracy_ms: u32,
    }

    /// The records of one call.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct PutRecords {
        /// 1 to 1,000 records.
        pub records: Vec<RecordInput> as Batch,
    }

    /// What became of the records, in order.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct PutRecordsReply {
        /// One result per record.
        pub results: Vec<RecordResult>,
    }

    /// What became of one record.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct RecordResult {
        /// The record's id, when it was readable.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub id: Option<String> as Option<Uuid>,
        /// The status.
        pub status: RecordStatus,
        /// The custody jurisdiction, when one was found.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub custody: Option<Jurisdiction>,
        /// What custody was chosen by.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub basis: Option<CustodyBasis>,
        /// The territory that residence or number names, where its records are in another state's custody.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub territory: Option<Jurisdiction>,
        /// Why it was not stored.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub error: Option<FieldError>,
    }
}

worded_enum! {
    /// What a record's custody was chosen by.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    pub enum CustodyBasis {
        /// The declared or verified residence.
        Residence => "residence",
        /// The country of the full phone number.
        PhoneRegion => "phone-region",
        /// Nothing names a country: the configured `unknown` jurisdiction.
        Unknown => "unknown",
        /// The named country is not served: the configured `unknown` jurisdiction.
        Unserved => "unserved",
        /// No numbering plan knows the number's range: the configured `unknown` jurisdiction.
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
    /// What would become of records; none of them was stored.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct CheckedRecords {
        /// The cluster that the edge writes to, if it answers.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub cluster: Option<String>,
        /// One result per record, in order.
        pub results: Vec<CheckedRecord>,
    }

    /// What would become of one record.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct CheckedRecord {
        /// The record as it would be stored: with its id, and every value in its one form.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub record: Option<RecordInput>,
        /// The jurisdiction that would have custody.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub custody: Option<Jurisdiction>,
        /// What custody follows from.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub basis: Option<CustodyBasis>,
        /// The territory that residence or number names, where its records are in another state's custody.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub territory: Option<Jurisdiction>,
        /// Why it would be refused.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub error: Option<FieldError>,
    }
}

worded_enum! {
    /// The status of one record.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum RecordStatus {
        /// On disk on a quorum of its jurisdiction's nodes.
        Stored => "stored",
        /// The record was stored before; this one was dropped.
        Duplicate => "duplicate",
        /// Not stored: the record's fault.
        Refused => "refused",
        /// Perhaps stored, or not taken for a passing reason that `error` names: send it again with the
        /// same id.
        Unknown => "unknown",
    }
}

enumerations! {
    CustodyBasis as "CustodyBasis": CustodyBasis::ALL;
    RecordStatus as "RecordStatus": RecordStatus::ALL;
}

shapes! {
    /// What is wrong with a field.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    #[error("{field}: {message}")]
    pub struct FieldError {
        /// The field's path, such as `ip.port`.
        pub field: String,
        /// A stable word for programs.
        pub code: FieldErrorCode as String,
        /// What is wrong, for persons; never repeats the value.
        pub message: String,
    }
}

impl FieldError {
    /// An error of a field.
    pub fn new(field: &str, code: impl AsRef<str>, message: &str) -> Self {
        Self {
            field: field.to_owned(),
            code: code.as_ref().into(),
            message: message.to_owned(),
        }
    }
}

word_codes! {
    /// What is wrong with a record or a call, as a code for programs. The words are part of the public API: none is changed,
    /// or given to another fault. A call that the cluster rejected has the word of a `RejectionCode`.
    FieldErrorCode,
    // JSON.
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
    // A record and its id.
    NoIdentifier = "no_identifier",
    TwoIdentifiers = "two_identifiers",
    UpperCase = "upper_case",
    Nil = "nil",
    /// Another record has the id.
    Conflict = "conflict",
    // Account ids.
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
    // Phone numbers.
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
    // Addresses and ports.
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
    // Instants.
    NoOffset = "no_offset",
    Offset = "offset",
    AmbiguousDate = "ambiguous_date",
    LeapSecond = "leap_second",
    Before1970 = "before_1970",
    Future = "future",
    // Custody.
    EuropeanUnion = "european_union",
    UnitedKingdom = "united_kingdom",
    Unassigned = "unassigned",
    NoCustody = "no_custody",
    Unserved = "unserved",
    // What the edge could not do just now, or with this record.
    Overloaded = "overloaded",
    Frozen = "frozen",
    NoSession = "no_session",
    Stopping = "stopping",
    ShardRefused = "shard_refused",
    NotSealable = "not_sealable",
}

// These codes are words, because a new variant would break programs that match on all of them.
impl FieldErrorCode {
    /// The record is older than its jurisdiction keeps records of its kind.
    pub const PAST_RETENTION: &'static str = "past_retention";
    /// The account had no phone number that could be ended at that time.
    pub const NO_NUMBER: &'static str = "no_number";
    /// The day's budget for ending phone numbers is used up.
    pub const OVER_BUDGET: &'static str = "over_budget";
}

shapes! {
    /// The body of every HTTP error.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct ErrorBody {
        /// What is wrong.
        pub error: FieldError,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_port_may_come_out_of_a_column_of_fractions() {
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

    /// Also where a newer edge has one that this build does not know.
    #[test]
    fn a_code_is_its_word_in_json() {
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
