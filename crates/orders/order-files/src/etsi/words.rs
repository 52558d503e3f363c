//! The dictionary values of ETSI TS 103 120, including those for European orders. Senders use
//! several names for the same dictionary, so a field accepts its values from any ETSI dictionary.
//! Unknown values are reported as not understood.

use bailiwick_policy::vocabulary::CaseType;

use crate::element::Element;
use crate::received::{Data, Doubt};
use crate::remark::Remark;

/// The values for the legal type of an order.
pub(super) const LEGAL_TYPES: &[&str] = &["EPOC", "EPOCPR"];

/// The values for the priority of an order.
pub(super) const PRIORITIES: &[&str] = &[
    "High",
    "Routine",
    "TenDaysASAP",
    "TenDaysSubjectToEA",
    "EightHours",
];

/// The flags that an ETSI message can set on an order, or on one of its demands for data.
pub(super) const FLAGS: &[&str] = &[
    "IsEmergency",
    "IsConsensual",
    "IsTest",
    "IsDataAvailable",
    "IsNonLocal",
    "IsLocal",
    "DelayInformingUser",
    "EnforcingAuthorityNotified",
];

/// The statuses of all kinds of objects, each with whether it means that the object is not in
/// force, either not yet or no longer.
const STATES: [(&str, bool); 18] = [
    ("AwaitingApproval", true),
    ("AwaitingUpdateApproval", true),
    ("CreatingForCSP", true),
    ("Rejected", true),
    ("Suspended", true),
    ("Cancelled", true),
    ("Expired", true),
    ("Invalid", true),
    ("Error", true),
    ("EmergencyApproval", false),
    ("Approved", false),
    ("SubmittedToCSP", false),
    ("AwaitingDisclosure", false),
    ("Disclosed", false),
    ("DisclosureNotAvailable", false),
    ("AwaitingPreservation", false),
    ("Preserved", false),
    ("PreservationNotAvailable", false),
];

const CASES: [(&str, CaseType); 17] = [
    (
        "ChildExploitationOrChildSexualAbuse",
        CaseType::ChildExploitation,
    ),
    ("Corruption", CaseType::Corruption),
    ("Cybercrime", CaseType::Cybercrime),
    ("Defamation", CaseType::Defamation),
    ("DrugsOrDrugTrafficking", CaseType::Drugs),
    ("HarassmentOrThreatToPersonalSafety", CaseType::Harassment),
    ("HateSpeech", CaseType::HateSpeech),
    ("HumanTrafficking", CaseType::HumanTrafficking),
    ("MissingPerson", CaseType::MissingPerson),
    ("MoneyLaundering", CaseType::MoneyLaundering),
    ("OtherFinancialCrimeOrFraud", CaseType::Fraud),
    ("SexualAbuseOrExploitation", CaseType::SexualAbuse),
    ("Theft", CaseType::Theft),
    ("TerrorismOrThreatToPublicSafety", CaseType::Terrorism),
    ("ViolenceOrCrimeAgainstAPerson", CaseType::Violence),
    ("Other", CaseType::Other),
    ("NotSpecified", CaseType::NotSpecified),
];

const REQUESTS: [(&str, &[Data]); 7] = [
    ("SubscriberData", &[Data::Subscriber]),
    ("UserIdentifyingData", &[Data::Identification]),
    ("TrafficData", &[Data::Traffic]),
    ("StoredContentData", &[Data::Content]),
    (
        "SubscriberDataAndUserIdentifyingData",
        &[Data::Subscriber, Data::Identification],
    ),
    (
        "TrafficDataAndStoredContentData",
        &[Data::Traffic, Data::Content],
    ),
    ("Other", &[Data::Other]),
];

/// Returns the dictionary name and the value of a coded field in an ETSI message, if ETSI owns the
/// dictionary. Returns `None` for a field with two values.
fn etsi_entry(entry: &Element) -> Option<(&str, &str)> {
    let part = |name| Some(entry.single(name).ok()?.map_or("", Element::peek));
    let owner = part("common:Owner")?;
    let dictionary = part("common:Name")?;
    let value = part("common:Value")?;
    (owner == "ETSI").then_some((dictionary, value))
}

fn look_up<T: Copy>(entry: &Element, word: &str, words: &[(&str, T)]) -> Option<T> {
    let (_, meaning) = words.iter().find(|(known, _)| *known == word)?;
    entry.keep();
    Some(*meaning)
}

/// Returns the value of a coded field in an ETSI message and marks it as read, if the value is in
/// `words`.
pub(super) fn word<'a>(entry: &'a Element, words: &[&str]) -> Option<&'a str> {
    let (_, value) = etsi_entry(entry)?;
    words.contains(&value).then(|| {
        entry.keep();
        value
    })
}

pub(super) fn case_type(entry: &Element) -> Option<CaseType> {
    let (_, value) = etsi_entry(entry)?;
    look_up(entry, value, &CASES)
}

pub(super) fn data(entry: &Element) -> &'static [Data] {
    let Some((dictionary, value)) = etsi_entry(entry) else {
        return &[];
    };

    let of = |word: &str| {
        REQUESTS
            .iter()
            .find(|(known, _)| *known == word)
            .map(|(_, data)| *data)
    };
    let asked = match (of(dictionary), of(value)) {
        // A public converter for the European forms puts the value for two categories into the
        // dictionary name, and always sets the value itself to subscriber data.
        (Some(both), Some([Data::Subscriber])) if both.len() == 2 => Some(both),
        // In any other case, a category in the dictionary name that differs from the value is a
        // contradiction.
        (Some(named), asked) if asked != Some(named) => None,
        (_, asked) => asked,
    };

    if asked.is_some() {
        entry.keep();
    }

    asked.unwrap_or_default()
}

/// Adds a warning for the clerk if the status of an ETSI object suggests that the order is not in
/// force.
pub(super) fn check_status(object: &Element, names: &[&str], doubts: &mut Vec<Doubt>) {
    for entry in names.iter().filter_map(|name| object.child(name)) {
        if let Some((_, status)) = etsi_entry(entry)
            && look_up(entry, status, &STATES) == Some(true)
        {
            doubts.push(Doubt::new(&entry.path, Remark::Status(status.to_owned())));
        }
    }
}
