//! Reads the `AuthorisationObject` of an ETSI message, which gives the order's issuer, legal basis
//! and priority.

use bailiwick_policy::UtcOffset;
use bailiwick_policy::vocabulary::{IssuerKind, Priority};
use bailiwick_types::Timestamp;

use super::words::{self, FLAGS, LEGAL_TYPES, PRIORITIES, word};
use super::{keep_national, read_note, read_state, time, time_of};
use crate::element::Element;
use crate::error::ReadError;
use crate::received::{Aim, Authority, Contact, Received};
use crate::remark::Remark;
use crate::value::{date, international};

/// Known fields that are kept verbatim and do not affect the order.
const KEPT: [&str; 5] = [
    "auth:AuthorisationCSPID",
    "auth:AuthorisationServedTimestamp",
    "auth:AuthorisationTerminationTimestamp",
    "auth:AuthorisationJurisdiction",
    "auth:AuthorisationLegalEntity",
];

pub(super) fn read(object: &Element, order: &mut Received) -> Result<(), ReadError> {
    object.keep_all(&KEPT);
    keep_national(
        object,
        "auth:NationalAuthorisationParameters",
        "auth:CountryCode",
    );
    order.forum = read_state(object, order).or(order.forum);
    order.reference = object
        .text_of("auth:AuthorisationReference")
        .map(str::to_owned);

    let legal_type = object.child("auth:AuthorisationLegalType");
    match legal_type.and_then(|entry| word(entry, LEGAL_TYPES)) {
        Some("EPOC") => order.make_european(Aim::Disclose),
        Some("EPOCPR") => order.make_european(Aim::Preserve),
        _ => {}
    }

    let statuses = [
        "auth:AuthorisationStatus",
        "auth:AuthorisationDesiredStatus",
    ];
    words::check_status(object, &statuses, &mut order.doubts);
    order.case_type = object
        .child("auth:AuthorisationTypeOfCase")
        .and_then(words::case_type);

    object
        .all("auth:AuthorisationApprovalDetails")
        .for_each(|approval| read_approval(approval, order));
    if let Some(reference) = &order.issuing.reference {
        order.reference = Some(reference.clone());
    }

    let mut start = None;
    if let Some(timespan) = object.single("auth:AuthorisationTimespan")? {
        start = timespan.child("auth:StartTime");
        order.valid_from = time_of(timespan, "auth:StartTime")?;
        order.valid_until = time_of(timespan, "auth:EndTime")?;
    }

    let creation = object.child("auth:AuthorisationCreationTimestamp");
    let created = creation.map(time).transpose()?;
    order.issued_at = order.issuing.signed_at.or(created);

    // Without either, the draft assumes the start of the validity, and needs its offset.
    order.issued_offset = match order.issuing.signed_at {
        Some(_) => order.issuing.signed_offset,
        None => offset_of(creation.or(start)),
    };
    read_urgency(object, order);
    read_note(object, "auth:AuthorisationManualInformation", order);

    Ok(())
}

fn offset_of(time: Option<&Element>) -> UtcOffset {
    UtcOffset::of_time(time.map_or("", Element::peek))
}

fn read_urgency(object: &Element, order: &mut Received) {
    let priority = object
        .child("auth:AuthorisationPriority")
        .and_then(|entry| word(entry, PRIORITIES));
    order.has_priority = priority.is_some();

    match priority {
        Some("High") => order.priority = Priority::High,
        Some("EightHours") => order.priority = Priority::Emergency,
        _ => {}
    }

    let flags = object.child("auth:AuthorisationFlags").into_iter();
    for flag in flags.flat_map(|flags| flags.all("auth:AuthorisationFlag")) {
        match word(flag, FLAGS) {
            Some("IsEmergency") => order.priority = Priority::Emergency,
            Some("DelayInformingUser") => order.secret = true,
            Some("EnforcingAuthorityNotified") => order.enforcing = Some(Authority::default()),
            Some("IsTest") => order.doubt(&flag.path, Remark::Test),
            _ => {}
        }
    }

    if priority.is_some() {
        let waits = priority == Some("TenDaysSubjectToEA");
        order.check_notified("auth:AuthorisationPriority", waits);
    }
}

/// Reads the details of an authority's approval from an ETSI message. They describe the validating
/// authority if the approval's type says so, and otherwise the issuing authority.
pub(super) fn read_approval(approval: &Element, order: &mut Received) {
    let kind = approval.text_of("common:ApprovalType");
    let validates = kind == Some("ValidatingAuthority");
    let taken = if validates {
        order.validating.is_some()
    } else {
        order.issuing != Authority::default()
    };

    if taken {
        // The message already named an authority in this role (issuing or validating), so only keep
        // this further approval verbatim.
        return approval.keep();
    }

    approval.keep_all(&["common:ApprovalDescription"]);
    keep_national(approval, "common:ApprovalNationalDetails", COUNTRY);
    if let Some(signature) = approval.child("common:ApprovalDigitalSignature") {
        keep_national(signature, "common:NationalDigitalSignature", COUNTRY);
    }

    // XML Schema allows both `true` and `1`.
    if let Some("true" | "1") = approval.text_of("common:ApprovalIsEmergency") {
        order.doubt(&approval.path, Remark::ApprovedBeforeValidation);
    }

    let details = approval.child("common:ApproverDetails");
    if let Some(identity) = details.and_then(|details| details.child("common:ApproverIdentity")) {
        keep_national(identity, "common:NationalApproverIdentity", COUNTRY);
    }

    let listed = details.into_iter().flat_map(|details| details.all(CONTACT));
    let owned = |text: Option<&str>| text.map(str::to_owned);
    let authority = Authority {
        name: owned(details.and_then(|details| details.text_of("common:ApproverName"))),
        kind: details
            .and_then(|details| details.child("common:ApproverRole"))
            .and_then(parse_role),
        reference: owned(approval.text_of("common:ApprovalReference")),
        signed_at: read_signing_time(approval, order),
        signed_offset: offset_of(approval.child("common:ApprovalTimestamp")),
        contacts: listed.flat_map(contacts).collect(),
    };

    if validates {
        order.validating = Some(authority)
    } else {
        order.issuing = authority
    }
}

const CONTACT: &str = "common:ApproverContactDetails";
const COUNTRY: &str = "common:CountryCode";

/// Reads the time of an approval. A date alone is accepted, because the forms have only a date here
/// and some senders copy it.
fn read_signing_time(approval: &Element, order: &mut Received) -> Option<Timestamp> {
    let at = approval
        .child("common:ApprovalTimestamp")
        .filter(|at| !at.read().is_empty())?;
    match date(at.peek()) {
        Ok(signed) => Some(signed),
        Err(reason) => {
            order.doubt(&at.path, Remark::InvalidDate(reason));
            None
        }
    }
}

fn parse_role(element: &Element) -> Option<IssuerKind> {
    match element.read() {
        "JudgeCourtOrInvestigatingJudge" => Some(IssuerKind::Court),
        "PublicProsecutor" => Some(IssuerKind::Prosecutor),
        "OtherCompetentAuthority" => Some(IssuerKind::Agency),
        // Before the European dictionary existed, this field was free text.
        _ => None,
    }
}

/// Reads an authority's contact details from an ETSI message. Until V1.19 of the standard, the
/// name, email and phone fields had different element names, and a message may use both sets. If
/// their values differ, they describe two people.
fn contacts(details: &Element) -> Vec<Contact> {
    let text = |name| details.text_of(name).map(str::to_owned);
    let number = |text: String| international(&text).unwrap_or(text);
    let languages = details
        .all("common:Languages")
        .filter_map(|language| language.text_of("common:ISO639Set1LanguageIdentifier"));
    let mut first = Contact {
        name: text("common:Name"),
        role: text("common:Role"),
        email: text("common:EmailAddress"),
        phone: text("common:PhoneNumber").map(number),
        fax: text("common:FaxNumber").map(number),
        address: text("common:Address"),
        languages: languages.map(str::to_owned).collect(),
    };

    let mut second = Contact::default();
    let name = text("common:ApproverAlternateName");
    let email = text("common:ApproverEmailAddress");
    let phone = text("common:ApproverPhoneNumber").map(number);
    for (first, second, older) in [
        (&mut first.name, &mut second.name, name),
        (&mut first.email, &mut second.email, email),
        (&mut first.phone, &mut second.phone, phone),
    ] {
        if first.is_none() {
            *first = older;
        } else if *first != older {
            *second = older;
        }
    }

    let is_stated = |contact: &Contact| *contact != Contact::default();
    [first, second].into_iter().filter(is_stated).collect()
}
