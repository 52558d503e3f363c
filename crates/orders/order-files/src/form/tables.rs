//! Defines the fields of all forms: Annexes I and II of Regulation (EU) 2023/1543 as corrected on
//! 13 July 2026, and one form for national orders. The two annexes share most sections, under
//! different letters.

use super::Shape::{
    Addresses, Country, Date, Forbidden, Name, Phone, Phones, Text, Texts, Tick, Word,
    Words as Several,
};
use super::{Field, Form, Section, Words};
use crate::received::Aim;

pub(super) static FORMS: [Form; 3] = [
    Form {
        name: "epoc",
        title: "European Production Order Certificate (EPOC), Annex I of Regulation (EU) 2023/1543",
        european: Some(Aim::Disclose),
        sections: &[
            ("A", &AUTHORITY),
            ("B", &ADDRESSEE),
            ("C", &DEADLINE),
            ("D", &EARLIER),
            ("E", &IDENTIFIERS),
            ("F", &DATA),
            ("G", &CASE),
            ("H", &INFORMING),
            ("I", &ISSUING),
            ("J", &VALIDATING),
            ("K", &ENFORCING),
            ("L", &TRANSFER),
            ("M", &FOR_ENFORCING),
        ],
    },
    Form {
        name: "epoc-pr",
        title: "European Preservation Order Certificate (EPOC-PR), Annex II of Regulation (EU) 2023/1543",
        european: Some(Aim::Preserve),
        sections: &[
            ("A", &AUTHORITY),
            ("B", &ADDRESSEE),
            ("C", &IDENTIFIERS),
            ("D", &DATA),
            ("E", &PRESERVATION_CASE),
            ("F", &ISSUING),
            ("G", &VALIDATING),
        ],
    },
    Form {
        name: "national",
        title: "An order under national law",
        european: None,
        sections: &[
            ("", &INSTRUMENT),
            ("", &AUTHORITY),
            ("", &URGENCY),
            ("", &IDENTIFIERS),
            ("", &PLAIN_DATA),
            ("", &PLAIN_CASE),
            ("", &ISSUING),
            ("", &VALIDATING),
        ],
    },
];

/// Builds the table of a section's fields, with one field per row.
macro_rules! lines {
    ($($key:literal: $shape:expr, $label:literal;)+) => {
        &[$(Field { key: $key, label: $label, shape: $shape }),+]
    };
}

static INSTRUMENT: Section = Section {
    key: "instrument",
    title: "The instrument",
    fields: lines! {
        "name": Name, "The instrument, as the policy names it";
        "legal_basis": Text, "The law that it cites";
        "valid_from": Date, "Valid from";
        "valid_until": Date, "Valid until";
        "secret_until": Date, "Secret until";
    },
};

static AUTHORITY: Section = Section {
    key: "authority",
    title: "Issuing and validating authority",
    fields: lines! {
        "state": Country, "Issuing State, by its code, such as DE";
        "issuing": Text, "Issuing authority";
        "validating": Text, "Validating authority, where applicable";
        "issuing_file": Text, "File number of the issuing authority";
        "validating_file": Text, "File number of the validating authority";
    },
};

const ADDRESSEES: Words = pairs! {
    "designated-establishment": "designated establishment",
    "legal-representative": "legal representative",
    "other": "another addressee, in an emergency, because the first did not react in time",
};

static ADDRESSEE: Section = Section {
    key: "addressee",
    title: "Addressee",
    fields: lines! {
        "name": Text, "Addressee";
        "kind": Word(ADDRESSEES), "Kind of addressee";
        "address": Text, "Address";
        "reached_by": Text, "Tel. No/Fax No/email";
        "person": Text, "Contact person";
        "file": Text, "File number of the addressee";
        "provider": Text, "Service provider concerned, if not the addressee";
        "information": Text, "Any other relevant information";
    },
};

const DEADLINES: Words = pairs! {
    "ten-days": "within 10 days, without notification of the enforcing authority",
    "after-notification": "the enforcing authority is notified: at the end of the 10 days, or once it clears the order",
    "eight-hours": "within 8 hours, in an emergency",
};
const EMERGENCIES: Words = pairs! {
    "life": "a threat to the life, physical integrity or safety of a person",
    "infrastructure": "a threat to a critical infrastructure, with danger to people",
};

static DEADLINE: Section = Section {
    key: "deadline",
    title: "Deadlines",
    fields: lines! {
        "produce": Word(DEADLINES), "When the data must be produced";
        "emergency": Several(EMERGENCIES), "What the emergency is";
        "other": Text, "Procedural or other deadlines";
        "information": Text, "Additional information, such as the reasons for the emergency";
    },
};

static URGENCY: Section = Section {
    key: "deadline",
    title: "Urgency",
    fields: lines! {
        "emergency": Several(EMERGENCIES), "If it is an emergency: what is threatened";
        "information": Text, "The reasons for the emergency";
        "other": Text, "Deadlines that the order sets";
    },
};

const EXTENT: Words = pairs! {
    "totally": "totally",
    "partially": "partially",
};

static EARLIER: Section = Section {
    key: "earlier",
    title: "Relation to an earlier request",
    fields: lines! {
        "preserved": Word(EXTENT), "The data were preserved under an earlier request";
        "preserved_by": Text, "It was issued by (authority and file number)";
        "preserved_issued": Date, "Date of its issue";
        "preserved_sent": Date, "Date of its transmission";
        "preserved_sent_to": Text, "It was transmitted to (recipient and its file number)";
        "produced": Tick, "The data are related to an earlier production order";
        "produced_by": Text, "It was issued by (authority and file number)";
        "produced_issued": Date, "Date of its issue";
        "produced_sent": Date, "Date of its transmission";
        "produced_sent_to": Text, "It was transmitted to (recipient and its file number)";
        "information": Text, "Any other relevant information";
    },
};

static IDENTIFIERS: Section = Section {
    key: "identifiers",
    title: "Whose data are requested",
    fields: lines! {
        "ip_addresses": Addresses, "IP addresses, each with its time";
        "phone_numbers": Phones, "Tel. No";
        "emails": Texts, "Email addresses";
        "imeis": Texts, "IMEI numbers";
        "macs": Texts, "MAC addresses";
        "users": Texts, "User names, login IDs or account names";
        "services": Texts, "Names of the services";
        "other": Texts, "Other";
        "from": Date, "Time range of the data: from";
        "to": Date, "Time range of the data: to";
        "information": Text, "Additional information";
    },
};

const SUBSCRIBER: Words = pairs! {
    "identity": "name, date of birth, address, contact information, other identity data",
    "registration": "date, time and type of registration, contract, identity check, copies of documents",
    "service": "type of service and its duration, identifiers at registration or activation, devices",
    "profile": "profile information",
    "validation": "data on the validation of the use of the service",
    "payment": "debit or credit card information, other means of payment",
    "puk": "PUK codes",
};
const CONNECTIONS: Words = pairs! {
    "ip-addresses": "IP addresses",
    "logs": "logs",
    "access-numbers": "access numbers",
    "source-ports": "source ports",
    "time-stamps": "time stamps",
    "user-id": "user ID",
    "interface": "interface",
};
const TELEPHONY: Words = pairs! {
    "identifiers": "outgoing (A) and incoming (B) identifiers",
    "times": "time and duration of connections",
    "attempts": "call attempts",
    "base-station": "base station ID",
    "bearer": "bearer or teleservice used",
};
const INTERNET: Words = pairs! {
    "routing": "routing information: IP addresses, ports, browser, headers",
    "base-station": "base station ID",
    "volume": "volume of data",
    "times": "date and time of connections",
    "duration": "duration of connections or access sessions",
};
const HOSTING: Words = pairs! {
    "logfiles": "logfiles",
    "tickets": "tickets",
};
const PURCHASES: Words = pairs! {
    "purchases": "purchase history",
    "prepaid": "prepaid balance charging history",
};
const CONTENT: Words = pairs! {
    "mailbox": "(web)mailbox dump",
    "storage": "online storage dump",
    "page": "pagedump",
    "messages": "message log or backup",
    "voicemail": "voicemail dump",
    "server": "server contents",
    "device": "device backup",
    "contacts": "contact list",
};

static DATA: Section = Section {
    key: "data",
    title: "Requested data",
    fields: lines! {
        "subscriber": Tick, "(a) Subscriber data";
        "subscriber_items": Several(SUBSCRIBER), "(a) Which";
        "subscriber_other": Text, "(a) Other";
        "identification": Tick, "(b) Data for the sole purpose of identifying the user";
        "identification_items": Several(CONNECTIONS), "(b) IP connection records";
        "identification_from": Date, "(b) Time range, if another than above: from";
        "identification_to": Date, "(b) Time range, if another than above: to";
        "identification_other": Text, "(b) Other";
        "traffic": Tick, "(c) Traffic data";
        "telephony_items": Several(TELEPHONY), "(c)(i) (Mobile) telephony";
        "telephony_other": Text, "(c)(i) Other";
        "internet_items": Several(INTERNET), "(c)(ii) Internet";
        "internet_other": Text, "(c)(ii) Other";
        "hosting_items": Several(HOSTING), "(c)(iii) Hosting";
        "hosting_other": Text, "(c)(iii) Other";
        "purchase_items": Several(PURCHASES), "(c)(iv) Other";
        "purchase_other": Text, "(c)(iv) Anything else";
        "content": Tick, "(d) Content data";
        "content_items": Several(CONTENT), "(d) Which";
        "content_other": Text, "(d) Other";
        "limits": Text, "What specifies or limits the range of the data";
    },
};

static PLAIN_DATA: Section = Section {
    key: "data",
    title: "Requested data",
    fields: lines! {
        "subscriber": Tick, "Who the user is: the phone number of an account";
        "identification": Tick, "IP addresses, only to identify a user";
        "traffic": Tick, "IP addresses as a history";
        "content": Tick, "Content";
        "limits": Text, "In the order's own words";
    },
};

const PURPOSES: Words = pairs! {
    "proceedings": "criminal proceedings",
    "sentence": "execution of a sentence of at least 4 months, where the person absconded",
};
const THRESHOLDS: Words = pairs! {
    "three-years": "a maximum sentence of at least 3 years",
    "listed": "listed offences against payment means, against children or against information systems",
    "terrorism": "terrorist offences",
};
const PROVIDERS: Words = pairs! {
    "controller": "controller",
    "processor": "processor",
};
const PROCESSORS: Words = pairs! {
    "unknown": "the controller cannot be identified",
    "harm": "addressing the controller might harm the investigation",
};
const CONTROLLERS: Words = pairs! {
    "inform": "inform the controller",
    "do-not-inform": "do not inform the controller until further notice",
};

static CASE: Section = Section {
    key: "case",
    title: "Conditions of the order",
    fields: lines! {
        "purpose": Several(PURPOSES), "(a) Purpose of the order";
        "offence": Text, "(b) Nature and legal classification of the offence, and the statutory provision";
        "threshold": Several(THRESHOLDS), "(c) For traffic or content data: which offence";
        "provider": Word(PROVIDERS), "(d) Role of the service provider";
        "processor_reason": Several(PROCESSORS), "(d) Why the processor is addressed";
        "controller": Word(CONTROLLERS), "(d) Informing the controller";
        "controller_reason": Text, "(d) Why the controller is not informed";
        "information": Text, "(e) Any other relevant information";
    },
};

static PRESERVATION_CASE: Section = Section {
    key: "case",
    title: "Conditions of the order",
    fields: lines! {
        "purpose": Several(PURPOSES), "(a) Purpose of the order";
        "offence": Text, "(b) Nature and legal classification of the offence, and the statutory provision";
    },
};

static PLAIN_CASE: Section = Section {
    key: "case",
    title: "The case",
    fields: lines! {
        "offence": Text, "The conduct, and the law that forbids it";
        "information": Text, "Anything else that the order says";
    },
};

const DELAYS: Words = pairs! {
    "inquiries": "to avoid obstructing inquiries",
    "prevention": "to avoid prejudicing prevention, investigation or penalties",
    "public-security": "to protect public security",
    "national-security": "to protect national security",
    "rights": "to protect the rights and freedoms of others",
};

static INFORMING: Section = Section {
    key: "informing",
    title: "Information of the person (by the authority; the addressee must not inform them)",
    fields: lines! {
        "delayed": Tick, "The authority delays informing the person";
        "reasons": Several(DELAYS), "Why";
    },
};

const ISSUERS: Words = pairs! {
    "court": "judge, court or investigating judge",
    "judge": "a judge, if the document says so",
    "investigating-judge": "an investigating judge, if the document says so",
    "prosecutor": "public prosecutor",
    "police": "other competent authority: police",
    "agency": "other competent authority: another agency",
    "grand-jury": "a grand jury",
    "independent-authoriser": "a body that authorises for others",
    "central-authority": "a central authority for mutual legal assistance",
};

static ISSUING: Section = Section {
    key: "issuing",
    title: "Details of the issuing authority",
    fields: lines! {
        "kind": Word(ISSUERS), "Type of issuing authority";
        "before_validation": Tick, "Issued without prior validation, in an emergency";
        "name": Text, "Name of authority";
        "representative": Text, "Name of its representative";
        "post": Text, "Post held (title/grade)";
        "file": Text, "File number";
        "address": Text, "Address";
        "phone": Phone, "Tel. No";
        "fax": Phone, "Fax No";
        "email": Text, "Email";
        "languages": Texts, "Languages spoken";
        "contact_name": Text, "Contact point, if another: name";
        "contact_address": Text, "Contact point: address";
        "contact_phone": Phone, "Contact point: Tel. No";
        "contact_fax": Phone, "Contact point: Fax No";
        "contact_email": Text, "Contact point: email";
        "date": Date, "Date";
        "signature": Text, "Signature, seal or stamp: what kind, and whose";
    },
};

static VALIDATING: Section = Section {
    key: "validating",
    title: "Details of the validating authority, where applicable",
    fields: lines! {
        "kind": Word(ISSUERS), "Type of validating authority";
        "name": Text, "Name of authority";
        "representative": Text, "Name of its representative";
        "post": Text, "Post held (title/grade)";
        "file": Text, "File number";
        "address": Text, "Address";
        "phone": Phone, "Tel. No";
        "fax": Phone, "Fax No";
        "email": Text, "Email";
        "languages": Texts, "Languages spoken";
        "date": Date, "Date";
        "signature": Text, "Signature, seal or stamp: what kind, and whose";
    },
};

static ENFORCING: Section = Section {
    key: "enforcing",
    title: "Notification of the enforcing authority",
    fields: lines! {
        "notified": Tick, "The certificate is notified to the enforcing authority";
        "name": Text, "Name of the enforcing authority";
        "address": Text, "Address";
        "phone": Phone, "Tel. No";
        "fax": Phone, "Fax No";
        "email": Text, "Email";
    },
};

const RECIPIENTS: Words = pairs! {
    "issuing": "the issuing authority",
    "validating": "the validating authority",
    "other": "another competent authority",
};

static TRANSFER: Section = Section {
    key: "transfer",
    title: "Transfer of the data",
    fields: lines! {
        "to": Several(RECIPIENTS), "(a) To whom";
        "other": Text, "(a) Name and contact details of the other authority";
        "format": Text, "(b) Preferred format or means";
    },
};

static FOR_ENFORCING: Section = Section {
    key: "for_enforcing_authority",
    title: "Further information for the enforcing authority alone: copy nothing of it, and tell the sender if it came to you",
    fields: lines! {
        "necessity": Forbidden, "Grounds of necessity and proportionality";
        "summary": Forbidden, "Summary description of the case";
        "offences": Forbidden, "Offences of the list";
        "information": Forbidden, "Additional information";
    },
};
