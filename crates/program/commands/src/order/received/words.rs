//! Formats the content of an authority's file as text for a clerk.

use std::fmt::Display;

use bailiwick_order_files::{Aim, Assumption, Authority, Objection, Part, Received, Said};

use super::ReadView;

/// The maximum number of characters printed for one value. JSON output is not shortened.
const MAX_PRINTED_CHARS: usize = 200;

/// A list of output lines, each with a name and a value.
#[derive(Default)]
struct Lines(Vec<String>);

impl Lines {
    fn say(&mut self, name: &str, value: impl Display) {
        self.0.push(format!("{name:14}  {value}"));
    }

    fn say_if(&mut self, name: &str, value: Option<impl Display>) {
        if let Some(value) = value {
            self.say(name, value);
        }
    }
}

/// Formats the full report on a file: the order that it contains, the fields needed to convert it,
/// and every value as the file states it.
pub(super) fn read_in_words(view: &ReadView<'_>) -> String {
    let mut lines = Lines::default();
    say_order(view.order, &mut lines);
    say_parts(view.order, &mut lines);

    for doubt in &view.order.doubts {
        lines.say("look at", format!("{}: {}", doubt.field, doubt.reason));
    }

    for unread in &view.order.unread {
        lines.say("not understood", said_in_words(unread));
    }

    let part = match view.order.parts.len() {
        1 => "",
        _ => ", part 1",
    };

    let title = format!("\nto convert it (`bailiwick order convert`){part}");
    lines.0.push(title);
    for missing in &view.missing {
        lines.say("missing", format!("{}: {}", missing.field, missing.hint));
    }

    for assumption in &view.assumed {
        lines.say("assumed", assumed_in_words(assumption));
    }

    say_rules(view, &mut lines);
    lines.0.push("\nall values in the file".to_owned());
    lines.0.extend(view.order.said.iter().map(said_in_words));
    lines.0.join("\n")
}

fn say_order(order: &Received, lines: &mut Lines) {
    let aim = match order.aim {
        Aim::Disclose => "to disclose data",
        Aim::Preserve => "to preserve data without disclosing it",
    };

    let instrument = order
        .instrument
        .as_ref()
        .map_or("an order", |name| name.as_str());

    let forum = match order.forum {
        Some(forum) => forum.to_string(),
        None => "an unnamed state".to_owned(),
    };

    lines.say(
        "order",
        format!("{instrument} of {forum}, {}, {aim}", order.priority),
    );
    lines.say_if("reference", order.reference.as_ref());
    lines.say_if("issued by", authority_in_words(&order.issuing));
    lines.say_if(
        "validated by",
        order.validating.as_ref().and_then(authority_in_words),
    );

    if let Some(enforcing) = &order.enforcing {
        let name = authority_in_words(enforcing);
        lines.say(
            "notified",
            name.unwrap_or_else(|| "the enforcing authority".to_owned()),
        );
    }

    lines.say_if(
        "issued at",
        order.issued_at.map(|at| order.issued_offset.format(at)),
    );
    lines.say_if("valid until", order.valid_until);
    lines.say_if("conduct", order.offence.as_ref());
    if order.victim.is_some() {
        lines.say_if("threat", order.threat.as_ref());
    }
    if order.secret {
        lines.say("secret", "the authority is not telling the person for now");
    }

    if order.signed {
        lines.say("signature", "in the file; nobody has verified it");
    }
}

fn say_parts(order: &Received, lines: &mut Lines) {
    for (index, part) in order.parts.iter().enumerate() {
        let name = match order.parts.len() {
            1 => "asks for".to_owned(),
            _ => format!("part {}", index + 1),
        };
        lines.say(&name, part_in_words(part));
        part.identifiers
            .iter()
            .for_each(|identifier| lines.say("about", identifier));
    }

    for document in &order.documents {
        let name = document.name.as_deref().unwrap_or("without a name");
        let length = document.contents.len();
        let digest = document.digest;
        lines.say(
            "document",
            format!("{name}, {length} bytes, SHA-256 {digest}"),
        );
    }
}

fn say_rules(view: &ReadView<'_>, lines: &mut Lines) {
    let Some(tried) = &view.rules else {
        if view.order.aim == Aim::Disclose {
            lines.say("rules", "not checked: name the policy with --policy");
        }
        return;
    };

    let jurisdiction = tried.policy;
    match &tried.objections {
        None => lines.say("rules", "not checked: too much is missing"),
        Some(objections) if objections.is_empty() => {
            lines.say(
                "rules",
                format!("no rule of {jurisdiction}'s policy objects so far"),
            );
        }
        Some(objections) => {
            for objection in objections {
                lines.say(
                    "rule",
                    format!("{jurisdiction}: {}", objection_in_words(objection)),
                );
            }
        }
    }
}

fn authority_in_words(authority: &Authority) -> Option<String> {
    let mut text = authority.name.clone()?;
    if let Some(kind) = authority.kind {
        text.push_str(&format!(" ({kind})"));
    }
    let mut contacts = authority.contacts.iter();
    if let Some(phone) = contacts.find_map(|contact| contact.phone.as_ref()) {
        // Mark the contact's phone number as coming from the order itself and so unverified,
        // because a forger would also supply a phone number.
        text.push_str(&format!(", phone {phone} (as the order says)"));
    }
    Some(text)
}

/// Formats the number of separate demands in an authority's file, for example as `one part`.
pub(super) fn parts_in_words(parts: &[Part]) -> String {
    match parts.len() {
        1 => "one part".to_owned(),
        several => format!("{several} parts"),
    }
}

fn part_in_words(part: &Part) -> String {
    let data: Vec<_> = part.data.iter().map(ToString::to_string).collect();
    let mut text = if data.is_empty() {
        "data of an unnamed kind".to_owned()
    } else {
        data.join(" and ")
    };

    let times = [
        ("from", part.from),
        ("until before", part.to),
        ("kept until", part.keep_until),
    ];

    let instants = part.at.iter().map(|at| ("at", Some(*at)));
    for (word, at) in times.into_iter().chain(instants) {
        if let Some(at) = at {
            text.push_str(&format!(" {word} {at}"));
        }
    }

    text
}

/// Formats a value that was assumed for a field that the authority's file leaves out, with the
/// reason.
pub(super) fn assumed_in_words(assumption: &Assumption) -> String {
    format!(
        "{} = {}: {}",
        assumption.field, assumption.value, assumption.why
    )
}

/// Formats a policy rule's objection to an order: the rule, the reason and any refusal code.
pub(super) fn objection_in_words(objection: &Objection) -> String {
    match objection.code {
        Some(code) => format!("{} {} ({code})", objection.rule, objection.reason),
        None => format!("{} {}", objection.rule, objection.reason),
    }
}

/// Formats a field of an authority's file with its value. The prefix that all field paths of an
/// ETSI message (a standard format for orders) share is omitted, and long values are shortened.
pub(super) fn said_in_words(said: &Said) -> String {
    let field = said
        .field
        .trim_start_matches("Payload/RequestPayload/ActionRequests/")
        .replace("/CREATE/HI1Object", "");
    let value = said.value.replace('\n', " ");
    match value.char_indices().nth(MAX_PRINTED_CHARS) {
        None => format!("{field} = {value}"),
        Some((end, _)) => {
            let shown = &value[..end];
            let length = value.len();
            format!("{field} = {shown}.. ({length} bytes)")
        }
    }
}
