//! Prints an empty form for a clerk to fill in. Each field comes with its label from the official
//! document and the values that it accepts.

use std::fmt::Write as _;

use bailiwick_policy::Policy;
use bailiwick_types::Name;

use super::tables::FORMS;
use super::{Field, Form, OWN, Shape};

/// The form to print.
#[derive(Clone, Copy, Debug)]
pub enum Template<'a> {
    /// The European Production Order Certificate.
    Production,
    /// The European Preservation Order Certificate.
    Preservation,
    /// A form for a national order under one of a policy's instruments, pre-filled from the policy.
    National {
        /// The forum's policy.
        policy: &'a Policy,
        /// The instrument.
        instrument: &'a Name,
    },
}

/// The fields of the `[order]` section, with hints. The official documents do not contain them, so
/// the clerk must supply them.
const OWN_LINES: &[(&str, &str)] = pairs! {
    "authority": "the issuing authority, as enrolled; its name above is taken where this is empty",
    "officer": "who signs for the authority, as enrolled",
    "offence.code": "the offence in the policy's words, such as fraud",
    "offence.maximum_years": "its maximum sentence in years, if it says so",
    "case_type": "what kind of case it is, such as fraud or missing-person",
    "subject_role": "the person's part in it: suspect, accused, convicted, victim, witness",
    "terms_violation": "whether the conduct breaks your terms of service: true or false",
    "valid_until": "until when the order is valid, if it says so",
    "gag_until": "until when it is secret, if it says so",
    "scope.subjects": "the accounts, where the order names a phone number or an address",
};

/// Returns an empty form as TOML text, or `None` if the policy has no such instrument.
pub fn template(kind: Template<'_>) -> Option<String> {
    let name = match kind {
        Template::Production => "epoc",
        Template::Preservation => "epoc-pr",
        Template::National { .. } => "national",
    };

    let form = FORMS.iter().find(|form| form.name == name)?;
    let mut text = format!(
        "# {}\n#\n# Type what the document says, line by line; leave empty what it leaves empty. Days are written 2026-12-21,\n\
         # times 2026-12-21T18:03:00+01:00, with their offset from UTC. Of several words take those that are ticked.\n\
         \nform = \"{name}\"\n",
        form.title
    );

    if let Template::National { policy, instrument } = kind {
        let known = policy.law()?.instruments.get(instrument)?;
        let bases: Vec<_> = known.legal_bases.iter().map(String::as_str).collect();
        let note = format!("# {}: it rests on {}\n", known.label, bases.join(" or "));
        text.push_str(&note);

        let state = policy.jurisdiction();
        push_sections(
            form,
            &[
                ("instrument.name", instrument.as_str()),
                ("authority.state", state.as_str()),
            ],
            &mut text,
        );
    } else {
        push_sections(form, &[], &mut text);
    }

    push_own(&mut text);
    Some(text)
}

fn push_sections(form: &Form, filled: &[(&str, &str)], text: &mut String) {
    for (letter, section) in form.sections {
        let letter = if letter.is_empty() {
            String::new()
        } else {
            format!("Section {letter}: ")
        };

        let _ = write!(text, "\n# {letter}{}\n", section.title);
        if section
            .fields
            .iter()
            .all(|field| matches!(field.shape, Shape::Forbidden))
        {
            continue;
        }

        let _ = writeln!(text, "[{}]", section.key);
        for field in section.fields {
            let path = format!("{}.{}", section.key, field.key);
            let value = filled.iter().find(|(known, _)| *known == path);
            push_line(field, value.map_or("", |(_, value)| value), text);
        }
    }
}

fn push_line(field: &Field, value: &str, text: &mut String) {
    let _ = writeln!(text, "# {}", field.label);
    let example = match field.shape {
        Shape::Addresses => "\"203.0.113.7:40123 2026-12-20T18:03:00+01:00\"",
        Shape::Phones => "\"+49 30 1234567\"",
        _ => "",
    };
    if !example.is_empty() {
        let _ = writeln!(text, "#   such as [{example}]");
    }
    if let Shape::Word(words) | Shape::Words(words) = field.shape {
        for (word, meaning) in words {
            let _ = writeln!(text, "#   \"{word}\": {meaning}");
        }
    }

    let empty = match field.shape {
        Shape::Tick => "false".to_owned(),
        shape if shape.is_list() => "[]".to_owned(),
        _ => format!("\"{value}\""),
    };
    let _ = writeln!(text, "{} = {empty}", field.key);
}

fn push_own(text: &mut String) {
    let _ = write!(
        text,
        "\n# What your own order needs, and the document does not say\n[{OWN}]\n"
    );
    for (key, label) in OWN_LINES {
        let empty = match *key {
            "scope.subjects" => "[]",
            _ => "\"\"",
        };
        let _ = writeln!(text, "# {label}\n{key} = {empty}");
    }
}
