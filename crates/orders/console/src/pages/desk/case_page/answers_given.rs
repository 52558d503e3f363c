//! Lists what was entered with an order and is in none of its other sections. The clerk who signs a
//! transcription answers for all of it, even if a program has typed it.

use bailiwick_answer::Language;
use bailiwick_policy::connection::Connection;
use bailiwick_policy::{IntakeFindings, Order};

use crate::pages::case::facts::{Fact, Section, Value};
use crate::texts::desk_tables;
use crate::words::desk::tables;
use crate::words::{case, desk};

/// Builds the section for an order and the JSON of its findings. An open question is left out.
pub(super) fn section(language: Language, order: &Order, findings: Option<&str>) -> Section {
    let findings = findings
        .and_then(|text| IntakeFindings::parse(text).ok())
        .unwrap_or_default();
    let dual = findings
        .dual_criminality
        .map(|dual| tables::dual(language, dual.custody, dual.establishment));
    let conflict = findings
        .conflict
        .map(|conflict| tables::conflict(language, conflict));

    let groups = findings.protected.iter().flatten();
    let nobody = findings
        .protected
        .as_ref()
        .filter(|groups| groups.is_empty())
        .map(|_| tables::unprotected(language));
    let protected = groups
        .map(|group| tables::protected(language, *group))
        .chain(nobody);

    let points = findings.points.iter().map(|point| Connection {
        port: point.port,
        at: point.at,
        ..Connection::any(point.address)
    });
    let uses = order.scope.connections.iter().copied().chain(points);

    let terms = language.of(if order.terms_violation {
        desk_tables::OPTION_TERMS_VIOLATION
    } else {
        desk_tables::OPTION_TERMS_VIOLATION_NO
    });
    let facts = [
        (
            case::PORTS_AND_TIMES,
            values(uses.map(|connection| connection.to_string())),
        ),
        (desk_tables::FIELD_TERMS_VIOLATION, values([terms])),
        (desk::DUAL, values(dual)),
        (desk::CONFLICT, values(conflict)),
        (desk::PROTECTED, values(protected)),
    ];

    Section {
        id: "answers-given",
        heading: language.of(case::ALSO_ENTERED),
        facts: facts
            .into_iter()
            .filter(|(_, values)| !values.is_empty())
            .map(|(name, values)| Fact {
                name: language.of(name),
                values,
            })
            .collect(),
    }
}

fn values(texts: impl IntoIterator<Item = impl Into<Value>>) -> Vec<Value> {
    texts.into_iter().map(Into::into).collect()
}
