//! Reads orders from ETSI TS 103 120 (HI-1) messages, which have one `CREATE` action for each
//! object. A disclosure order is an `AuthorisationObject` with `LDTaskObject`s, and a preservation
//! order has `LPTaskObject`s. `DocumentObject`s carry the original documents.
//!
//! Versions V1.13.1 to V1.23.1 are supported, for which ETSI publishes schemas and examples, as are
//! the European certificates carried in such messages (TS 104 144). A withdrawal is recognised.
//! Responses, deliveries, other updates to an earlier order, interception and takedown are not
//! supported.

mod authorisation;
mod encryption;
mod task;
mod withdrawal;
mod words;

use bailiwick_envelope::sha256;
use bailiwick_types::{Jurisdiction, Timestamp};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

use crate::element::Element;
use crate::error::ReadError;
use crate::received::{Document, Doubt, Received};
use crate::remark::Remark;

/// Fields that every object has, and that do not affect the order.
const COMMON: [&str; 6] = [
    "ObjectIdentifier",
    "OwnerIdentifier",
    "Generation",
    "ExternalIdentifier",
    "AssociatedObjects",
    "LastChanged",
];

/// Actions that are not orders, each with a description for the error message.
const OTHER_ACTIONS: &[(&str, &str)] = pairs! {
    "GET": "asks for the state of something that was sent before (GET)",
    "LIST": "asks for a list of what was sent before (LIST)",
    "UPDATE": "changes something that was sent before (UPDATE)",
    "DELIVER": "delivers data (DELIVER)",
    "GETCSPCONFIG": "asks what the provider supports (GETCSPCONFIG)",
};

/// Object types that cannot be part of a disclosure or preservation order, each with a description
/// for the error message.
const OTHER_OBJECTS: &[(&str, &str)] = pairs! {
    "task:LITaskObject": "orders lawful interception (LITaskObject)",
    "task:TDTaskObject": "orders a takedown (TDTaskObject)",
    "tp:TrafficPolicyObject": "belongs to lawful interception (TrafficPolicyObject)",
    "tp:TrafficRuleObject": "belongs to lawful interception (TrafficRuleObject)",
    "iri:IRIPolicyObject": "belongs to lawful interception (IRIPolicyObject)",
    "iri:IRIRuleObject": "belongs to lawful interception (IRIRuleObject)",
    "dest:LIDestinationObject": "belongs to lawful interception (LIDestinationObject)",
    "notification:NotificationObject": "notifies of something (NotificationObject)",
    "delivery:DeliveryObject": "delivers data (DeliveryObject)",
    "": "an object without a type (xsi:type)",
};

const TASKS: [&str; 2] = ["task:LDTaskObject", "task:LPTaskObject"];

/// ETSI object types that only accompany a demand for data (a task object). Each has the error text
/// for a message that contains the object but no such demand.
const BESIDE_TASKS: &[(&str, &str)] = pairs! {
    "auth:AuthorisationObject": "asks for no data: it has an authorisation, but no task (AuthorisationObject)",
    "doc:DocumentObject": "asks for no data: it has documents, but no task (DocumentObject)",
    "dest:LDDestinationObject": "asks for no data: it says where to send data, but has no task (LDDestinationObject)",
    "encryption:EncryptionObject": "asks for no data: it has keys, but no task (EncryptionObject)",
};

/// Reads an order from an ETSI message.
///
/// # Errors
/// Returns [`ReadError`] if the message is not an order, or a field has an invalid value.
pub(crate) fn read(message: &Element) -> Result<Received, ReadError> {
    let payload = message
        .single("Payload")?
        .filter(|payload| !payload.children().is_empty())
        .ok_or_else(|| {
            ReadError::other_kind("Payload", "an empty message, which asks for nothing")
        })?;
    if let Some(answer) = payload.child("ResponsePayload") {
        let kind = "answers an earlier message (ResponsePayload)";
        return Err(ReadError::other_kind(&answer.path, kind));
    }

    let requests = payload
        .required("RequestPayload")?
        .required("ActionRequests")?;
    if let Some(withdrawal) = withdrawal::find(requests) {
        return Err(withdrawal);
    }

    let objects: Vec<&Element> = requests
        .all("ActionRequest")
        .map(created_object)
        .collect::<Result<_, _>>()?;

    let mut order = Received::default();
    read_header(message, &mut order);
    let of_kind = |kinds: &[&str]| -> Vec<&Element> {
        let known = |object: &&&Element| kinds.contains(&object.kind.as_deref().unwrap_or(""));
        objects.iter().filter(known).copied().collect()
    };
    let tasks = of_kind(&TASKS);
    let authorisations = of_kind(&["auth:AuthorisationObject"]);

    if tasks.is_empty() {
        let kind = BESIDE_TASKS
            .iter()
            .find(|(kind, _)| !of_kind(&[*kind]).is_empty())
            .map_or(
                "asks for no data: it has neither an LDTaskObject nor an LPTaskObject",
                |(_, what)| *what,
            );
        return Err(ReadError::other_kind(&requests.path, kind));
    }

    if let [_, second, ..] = authorisations.as_slice() {
        let reason =
            "there is a second authorisation: each order must come in a message of its own";
        return Err(ReadError::field(&second.path, reason));
    }
    if let Some(authorisation) = authorisations.first() {
        authorisation::read(authorisation, &mut order)?;
    }

    for task in &tasks {
        check_authorised(task, authorisations.first().copied(), &mut order)?;
    }

    task::read_all(&tasks, &mut order)?;

    // If the ETSI `AuthorisationObject` lacks a file number or a date, take them from the issuing
    // authority's approval, which may be in another object.
    let issuing = &order.issuing;
    order.reference = order.reference.or_else(|| issuing.reference.clone());
    if order.issued_at.is_none() && issuing.signed_at.is_some() {
        (order.issued_at, order.issued_offset) = (issuing.signed_at, issuing.signed_offset);
    }
    if order.instrument.is_some() {
        order.check_competence("auth:AuthorisationApprovalDetails");
    }

    for document in of_kind(&["doc:DocumentObject"]) {
        order
            .documents
            .push(read_document(document, &mut order.doubts)?);
    }

    for kept in of_kind(&["dest:LDDestinationObject", "encryption:EncryptionObject"]) {
        kept.keep();
    }

    encryption::read(&objects, &mut order)?;
    for object in objects {
        list_unknown(object, &mut order);
    }

    Ok(order)
}

/// Adds a warning for the clerk about an ETSI object of an unknown type, because its contents could
/// change the meaning of the order.
fn list_unknown(object: &Element, order: &mut Received) {
    let kind = object.kind.as_deref().unwrap_or("");
    let beside = BESIDE_TASKS.iter().map(|(known, _)| known);
    if !TASKS.iter().chain(beside).any(|known| *known == kind) {
        read_common(object);
        order.doubt(&object.path, Remark::UnknownObject(kind.to_owned()));
    }
}

/// Returns the object that a `CREATE` action creates. Fails for other actions, and for objects that
/// are not part of an order.
fn created_object(action: &Element) -> Result<&Element, ReadError> {
    action.keep_all(&["ActionIdentifier"]);
    for (name, kind) in OTHER_ACTIONS {
        if let Some(other) = action.child(name) {
            return Err(ReadError::other_kind(&other.path, kind));
        }
    }
    let object = action.required("CREATE")?.required("HI1Object")?;
    let kind = object.kind.as_deref().unwrap_or("");
    match OTHER_OBJECTS.iter().find(|(name, _)| *name == kind) {
        Some((_, what)) => Err(ReadError::other_kind(&object.path, what)),
        None => Ok(object),
    }
}

fn read_header(message: &Element, order: &mut Received) {
    if let Some(header) = message.child("Header") {
        header.keep();
        order.forum = header
            .child("SenderIdentifier")
            .and_then(|sender| sender.child("CountryCode"))
            .and_then(|country| country.peek().parse().ok());
    }
    for name in ["Signature", "Signatures", "ds:Signature"] {
        for signature in message.all(name) {
            signature.keep();
            order.signed = true;
        }
    }
}

/// Checks that a demand for data (an ETSI task object) belongs to the message's
/// `AuthorisationObject`. A demand that refers only to other objects is based on a different order.
fn check_authorised(
    task: &Element,
    authorisation: Option<&Element>,
    order: &mut Received,
) -> Result<(), ReadError> {
    let Some(associated) = task.child("AssociatedObjects") else {
        return Ok(());
    };

    let mut named = associated.all("AssociatedObject").peekable();
    if named.peek().is_none() {
        return Ok(());
    }
    let Some(authorisation) = authorisation else {
        order.doubt(&associated.path, Remark::OtherMessage);
        return Ok(());
    };

    let authorised = authorisation
        .child("ObjectIdentifier")
        .map_or("", Element::peek);
    if authorised.is_empty() {
        order.doubt(&associated.path, Remark::UnidentifiedAuthorisation);
        return Ok(());
    }
    if named.any(|id| id.peek() == authorised) {
        return Ok(());
    }

    let reason = "it belongs to another authorisation than the message's";
    Err(ReadError::field(&associated.path, reason))
}

/// Reads the fields that all objects have, and returns the object's country.
fn read_common(object: &Element) -> Option<Jurisdiction> {
    object.keep_all(&COMMON);
    keep_national(object, "NationalHandlingParameters", "CountryCode");
    object.text_of("CountryCode")?.parse().ok()
}

/// Reads the fields that all ETSI objects have, and returns the issuing state, whose law governs
/// the order. Adds a warning for the clerk if the message named a different state earlier.
fn read_state(object: &Element, order: &mut Received) -> Option<Jurisdiction> {
    let state = read_common(object);
    if let (Some(before), Some(state)) = (order.forum, state)
        && before != state
    {
        order.doubt(
            &object.path,
            Remark::OtherState {
                object: state,
                message: before,
            },
        );
    }
    state
}

/// Marks the country code of a block of national parameters as read. The standard defines no other
/// field there, so national additions are reported as not understood.
fn keep_national(object: &Element, name: &str, country: &str) {
    if let Some(national) = object.child(name) {
        national.keep_all(&[country]);
    }
}

/// Reports an authority's free-text note as a warning for the clerk, because it can change the
/// meaning of the order and a person must read it.
fn read_note(object: &Element, name: &str, order: &mut Received) {
    if let Some(note) = object.child(name).filter(|note| !note.read().is_empty()) {
        let words: Vec<_> = note.peek().split_whitespace().collect();
        order.doubt(&note.path, Remark::Note(words.join(" ")));
    }
}

fn time(element: &Element) -> Result<Timestamp, ReadError> {
    Timestamp::parse_rfc3339(element.read())
        .map_err(|error| ReadError::field(&element.path, error.to_string()))
}

fn time_of(parent: &Element, name: &str) -> Result<Option<Timestamp>, ReadError> {
    parent.single(name)?.map(time).transpose()
}

fn read_document(object: &Element, doubts: &mut Vec<Doubt>) -> Result<Document, ReadError> {
    read_common(object);
    object.keep_all(&[
        "doc:DocumentTimespan",
        "doc:DocumentProperties",
        "doc:DocumentSignature",
    ]);
    keep_national(object, "doc:NationalDocumentParameters", "doc:CountryCode");
    words::check_status(
        object,
        &["doc:DocumentStatus", "doc:DocumentDesiredStatus"],
        doubts,
    );

    let kind = object.child("doc:DocumentType").map(|entry| {
        entry.keep();
        entry
            .child("common:Value")
            .map_or("", Element::peek)
            .to_owned()
    });

    let reference = object.text_of("doc:DocumentReference");
    let name = object.text_of("doc:DocumentName").or(reference);
    let body = object.child("doc:DocumentBody");
    let contents = body
        .map(|body| read_contents(body, doubts))
        .transpose()?
        .unwrap_or_default();

    let media_type = body.and_then(|body| body.text_of("doc:ContentType"));
    Ok(Document {
        name: name.map(str::to_owned),
        kind,
        media_type: media_type.map(str::to_owned),
        digest: sha256(&contents),
        contents,
    })
}

fn read_contents(body: &Element, doubts: &mut Vec<Doubt>) -> Result<Vec<u8>, ReadError> {
    let Some(element) = body.child("doc:Contents") else {
        return Ok(Vec::new());
    };

    // Base64 in XML may contain line breaks.
    let text: String = element.read_elsewhere().split_whitespace().collect();
    let contents = BASE64_STANDARD
        .decode(text)
        .map_err(|_| ReadError::field(&element.path, "not base64"))?;

    let checksum = body.text_of("doc:Checksum");
    let algorithm = body.text_of("doc:ChecksumType").unwrap_or_default();
    let plain: String = algorithm
        .chars()
        .filter(char::is_ascii_alphanumeric)
        .collect();

    // Until V1.18 the checksum's type was not stated. ETSI's examples use SHA-256.
    let is_stated = plain.eq_ignore_ascii_case("sha256");
    if let Some(checksum) = checksum
        && (is_stated || (plain.is_empty() && checksum.len() == 64))
        && !checksum.eq_ignore_ascii_case(&sha256(&contents).to_string())
    {
        if is_stated {
            let reason = "the checksum does not match: the contents were changed on the way";
            return Err(ReadError::field(&body.path, reason));
        }
        doubts.push(Doubt::new(&body.path, Remark::ChecksumDiffers));
    }

    Ok(contents)
}
