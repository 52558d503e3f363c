//! Tells reviewers which ports and times an order names, and how many accounts used its IP
//! addresses.

use bailiwick_answer::Language;
use bailiwick_api::console::CaseFile;
use bailiwick_api::desk::MatchedBy;
use bailiwick_policy::Order;

use super::facts::Fact;
use crate::texts::addresses as text;

/// Returns the facts about an order's IP addresses. An order without any has none.
pub(super) fn facts(language: Language, file: &CaseFile, matches: &[MatchedBy]) -> Vec<Fact> {
    let order = file
        .order
        .as_ref()
        .and_then(|sheet| Order::parse(sheet.text.as_ref()?).ok());
    let connections = order.iter().flat_map(|order| &order.scope.connections);

    let counts = matches.iter().map(|matched| {
        text::counts(
            language,
            &matched.subject,
            matched.accounts_found,
            matched.other_ports,
        )
    });
    let mut facts = vec![
        Fact {
            name: language.of(text::CONNECTIONS),
            values: connections
                .map(|connection| connection.to_string().into())
                .collect(),
        },
        Fact {
            name: language.of(text::MATCHES),
            values: counts.map(Into::into).collect(),
        },
    ];
    facts.retain(|fact| !fact.values.is_empty());

    facts
}
