//! Reads the `LDTaskObject`s and `LPTaskObject`s of an ETSI message, which give the subjects, the
//! categories of data and the time window. Tasks that differ only in their subject are merged into
//! one `Part`.

use bailiwick_policy::vocabulary::Priority;

use super::authorisation::read_approval;
use super::words::{self, FLAGS, word};
use super::{keep_national, read_note, read_state, time, time_of};
use crate::element::Element;
use crate::error::ReadError;
use crate::received::{Address, Aim, Identifier, Part, Received};
use crate::remark::Remark;
use crate::value::{NO_ADDRESS, NO_PHONE, etsi_address, international};

/// Known fields that are kept verbatim and do not affect the order.
const KEPT: [&str; 4] = [
    "task:DeliveryDetails",
    "task:CSPID",
    "task:HandlingProfile",
    "task:AlternativePreservationReferences",
];

pub(super) fn read_all(tasks: &[&Element], order: &mut Received) -> Result<(), ReadError> {
    let preserves = |task: &&Element| task.kind.as_deref() == Some("task:LPTaskObject");
    let aim = match tasks.iter().filter(|task| preserves(task)).count() {
        0 => Aim::Disclose,
        all if all == tasks.len() => Aim::Preserve,
        _ => {
            let reason = "the message orders both disclosure and preservation: each needs a \
                          message of its own";
            return Err(ReadError::field(&tasks[0].path, reason));
        }
    };

    if order.instrument.is_some() && order.aim != aim {
        let reason = "the authorisation belongs to a certificate of the other kind";
        return Err(ReadError::field(&tasks[0].path, reason));
    }

    order.aim = aim;
    for task in tasks {
        let part = read(task, order)?;
        let same = |known: &&mut Part| known.asks_the_same(&part);
        match order.parts.iter_mut().find(same) {
            Some(known) => {
                known.references.extend(part.references);
                known.identifiers.extend(part.identifiers);
            }
            None => order.parts.push(part),
        }
    }

    Ok(())
}

fn read(task: &Element, order: &mut Received) -> Result<Part, ReadError> {
    let state = read_state(task, order);
    order.forum = order.forum.or(state);
    task.keep_all(&KEPT);

    for national in [
        "task:NationalLDTaskingParameters",
        "task:NationalLPTaskingParameters",
    ] {
        keep_national(task, national, "task:CountryCode");
    }

    let statuses = ["task:Status", "task:DesiredStatus"];
    words::check_status(task, &statuses, &mut order.doubts);
    let flags = task.child("task:Flags");
    for flag in flags
        .into_iter()
        .flat_map(|flags| flags.all("task:LDTaskFlag"))
    {
        match word(flag, FLAGS) {
            Some("IsEmergency") => order.priority = Priority::Emergency,
            Some("IsTest") => order.doubt(&flag.path, Remark::Test),
            _ => {}
        }
    }

    task.all("task:ApprovalDetails")
        .for_each(|approval| read_approval(approval, order));
    read_deadlines(task, order);
    read_note(task, "task:ManualInformation", order);

    let reference = task.text_of("task:Reference");
    let mut part = Part {
        references: reference.map(str::to_owned).into_iter().collect(),
        keep_until: time_of(task, "task:DesiredPreservationExpiration")?,
        ..Part::default()
    };
    if let Some(details) = task.single("task:RequestDetails")? {
        read_details(details, &mut part, order)?;
    }
    if part.identifiers.len() > 1 {
        order.doubt(&task.path, Remark::SeveralIdentifiers);
    }

    Ok(part)
}

/// Reports each deadline that the authority sets as a warning for the clerk. Bailiwick's order
/// format has no deadline field, so the clerk must note them.
fn read_deadlines(task: &Element, order: &mut Received) {
    let list = task.child("task:Deadlines").into_iter();
    for deadline in list.flat_map(|list| list.all("task:LDDeadline")) {
        deadline.keep();
        let at = deadline
            .child("task:DateTime")
            .map_or("no time", Element::peek);
        order.doubt(&deadline.path, Remark::Deadline(at.to_owned()));
    }
}

fn read_details(details: &Element, part: &mut Part, order: &mut Received) -> Result<(), ReadError> {
    // A public tool that converts the European forms to ETSI messages uses the `auth` prefix here
    // when an order asks for two categories of data.
    let kind = details
        .child("task:Type")
        .or_else(|| details.child("auth:Type"));
    let data = kind.map_or(&[][..], words::data);
    part.data = data.iter().copied().collect();
    part.from = time_of(details, "task:StartTime")?;
    part.to = time_of(details, "task:EndTime")?;

    for name in ["task:ObservedTime", "task:ObservedTimes"] {
        let times: Result<Vec<_>, _> = details.all(name).map(time).collect();
        part.at.extend(times?);
    }

    let subtypes = details
        .child("task:Subtype")
        .into_iter()
        .flat_map(|list| list.all("task:RequestSubtype"))
        .chain(details.child("task:TargetIdentifierSubtype"));
    for entry in subtypes {
        entry.keep();
        let value = entry.child("common:Value").map_or("", Element::peek);
        part.details.push(value.to_owned());
    }

    let meant = details
        .child("task:TargetIdentifierSubtype")
        .and_then(|entry| entry.child("common:Value"));
    if let Some(kind) = meant {
        order.doubt(&kind.path, Remark::AccountType(kind.peek().to_owned()));
    }
    if let Some(values) = details.single("task:RequestValues")? {
        part.identifiers = read_identifiers(values)?;
    }

    Ok(())
}

fn read_identifiers(values: &Element) -> Result<Vec<Identifier>, ReadError> {
    let mut identifiers: Vec<Identifier> = values
        .all("task:RequestValue")
        .map(read_identifier)
        .collect::<Result<_, _>>()?;
    // A port belongs to a single address, whether it stands before or after it.
    if let [Identifier::Address(address), other] | [other, Identifier::Address(address)] =
        identifiers.as_mut_slice()
        && let Some(port) = port(other)
    {
        address.port = Some(port);
        identifiers.retain(|identifier| matches!(identifier, Identifier::Address(_)));
    }
    Ok(identifiers)
}

/// Returns the number of a port, or `None` for any other identifier.
fn port(identifier: &Identifier) -> Option<u16> {
    let Identifier::Other { kind, value } = identifier else {
        return None;
    };
    let is_port = ["TCPPort", "UDPPort", "Port"]
        .iter()
        .any(|name| kind.eq_ignore_ascii_case(name));
    value.parse().ok().filter(|_| is_port)
}

fn read_identifier(element: &Element) -> Result<Identifier, ReadError> {
    let value = element.required("task:Value")?;
    let format = element.required("task:FormatType")?;
    format.keep();

    let part =
        |name| -> Result<&str, ReadError> { Ok(format.single(name)?.map_or("", Element::peek)) };
    let owner = part("task:FormatOwner")?;
    let name = part("task:FormatName")?;
    let text = value.read();
    if text.is_empty() {
        return Err(ReadError::field(&value.path, "empty"));
    }

    let wrong = |reason| ReadError::field(&value.path, reason);

    // Ignore case: the standard writes `IPv4Address`, and some senders write `IPV4Address`.
    let known = match owner {
        "ETSI" => name.to_ascii_lowercase(),
        _ => String::new(),
    };

    Ok(match known.as_str() {
        "serviceaccessidentifier" => Identifier::Account(text.to_owned()),
        "internationale164" => {
            Identifier::Phone(international(text).ok_or_else(|| wrong(NO_PHONE))?)
        }
        "ipv4address" | "ipv6address" => Identifier::Address(Address {
            address: etsi_address(text).ok_or_else(|| wrong(NO_ADDRESS))?,
            port: None,
            at: None,
            is_whole_minute: false,
        }),
        _ => Identifier::Other {
            kind: name.to_owned(),
            value: text.to_owned(),
        },
    })
}
