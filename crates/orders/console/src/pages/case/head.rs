//! Builds the top of a case's page, which is the same for clerks and reviewers: the case's name and
//! number, where it stands, and the order in a few sentences.

use bailiwick_answer::Language;
use bailiwick_api::console::CaseFile;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::Order;
use bailiwick_types::Slot;
use bailiwick_types::account::number_or_address;

use super::facts::order;
use super::periods;
use crate::pages::cases::case_number;
use crate::pages::sign::confirmation_texts;
use crate::pages::standing::{Reader, RequestStatus};
use crate::session::PreviousCase;
use crate::visit::Visit;
use crate::words::cases;

/// The maximum number of subjects that the summary names. The facts below it list all of them.
const MAX_NAMED: usize = 3;

/// The data for `templates/case_head.html`.
pub(in crate::pages) struct Head {
    /// The heading and text of the confirmation that is shown after the visitor has signed.
    pub(in crate::pages) logged: Option<[&'static str; 2]>,
    /// The case on which the visitor has just decided, if this one opened after it.
    pub(in crate::pages) previous: Option<PreviousCase>,
    pub(in crate::pages) authority: String,
    pub(in crate::pages) reference: String,
    /// The request's own number.
    pub(in crate::pages) number: String,
    /// The number by which the desk and the authority know the case, if the desk has told it.
    pub(in crate::pages) case_number: Option<String>,
    pub(in crate::pages) jurisdiction: String,
    pub(in crate::pages) clerk: String,
    pub(in crate::pages) standing: RequestStatus,
    /// The order in words, if the reader has it.
    pub(in crate::pages) summary: Option<String>,
}

impl Head {
    /// `seat` is the visitor's seat on the rights panel.
    pub(in crate::pages) fn new(visit: &Visit, file: &CaseFile, seat: Option<Slot>) -> Self {
        let request = &file.request;
        let authority = visit.console.authority(&request.authority);
        Self {
            logged: confirmation_texts(visit, request.id),
            previous: visit.session.previous(request.id),
            summary: order(file)
                .map(|order| summary(visit.language, &authority, request.purpose, &order)),
            authority,
            reference: request.reference.clone(),
            number: case_number(request.id),
            case_number: None,
            jurisdiction: request.jurisdiction.to_string(),
            clerk: request.entered_by.to_string(),
            standing: RequestStatus::new(&Reader::new(visit, seat), request),
        }
    }
}

pub(in crate::pages) fn summary(
    language: Language,
    authority: &str,
    purpose: Purpose,
    order: &Order,
) -> String {
    let scope = &order.scope;
    let with_uses = |subject: &String| {
        let uses: Vec<String> = subject
            .parse()
            .into_iter()
            .flat_map(|address| scope.connections_from(address))
            .map(ToString::to_string)
            .collect();
        if uses.is_empty() || uses.len() > MAX_NAMED {
            subject.clone()
        } else {
            uses.join("; ")
        }
    };

    let described: Vec<String> = scope
        .subjects
        .iter()
        .take(MAX_NAMED)
        .map(with_uses)
        .collect();
    let named: Vec<&str> = described.iter().map(String::as_str).collect();
    let subjects = cases::some_of(language, &named, scope.subjects.len());

    let kinds: Vec<_> = scope.kinds.iter().copied().collect();
    let needs_search = scope
        .subjects
        .iter()
        .any(|subject| number_or_address(subject).is_some());

    let period = (!scope.is_current).then(|| {
        let [from, to] = periods::bounds(language, scope.from, scope.to, order.offsets);
        cases::period(language, &from.text, &to.text)
    });
    let sentences: Vec<String> = [
        Some(cases::demand(
            language,
            authority,
            &kinds,
            &subjects,
            needs_search,
        )),
        super::facts::describe_extent(language, order)
            .or(period)
            .or_else(|| super::facts::describe_last_address(language, order)),
        order
            .offence
            .as_ref()
            .map(|offence| cases::conduct(language, &offence.label)),
        (purpose == Purpose::Search).then(|| language.of(cases::ONLY_SEARCH).to_owned()),
    ]
    .into_iter()
    .flatten()
    .collect();
    sentences.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_period_ends_as_the_original_says() {
        let mut order =
            Order::parse(include_str!("../../../../../../config/order.json")).expect("an order");
        for (minutes, end) in [(21, "18:20:59"), (60, "19:00"), (360, "23:59:59")] {
            order.scope.to = order
                .scope
                .from
                .plus(std::time::Duration::from_secs(60 * minutes));
            let text = summary(Language::English, "Amtsgericht", Purpose::History, &order);
            assert!(
                text.contains(&format!("to 20 Nov 2026, {end} UTC")),
                "{text}"
            );
        }
    }

    #[test]
    fn an_address_is_named_with_its_port_and_time() {
        let mut order: serde_json::Value = include_str!("../../../../../../config/order.json")
            .parse()
            .expect("JSON");
        order["scope"]["subjects"] = serde_json::json!(["203.0.113.7"]);
        order["scope"]["connections"] = serde_json::json!([{"address": "203.0.113.7", "port": 52002, "at": "2026-11-20T18:14:50Z"}]);
        let order = Order::parse(&order.to_string()).expect("an order");
        let text = summary(Language::English, "Amtsgericht", Purpose::Search, &order);
        assert!(
            text.contains("203.0.113.7:52002") && text.contains("18:14:50"),
            "{text}"
        );
    }

    #[test]
    fn an_order_that_names_a_number_or_an_address_asks_who_is_behind_it() {
        let mut order =
            Order::parse(include_str!("../../../../../../config/order.json")).expect("an order");
        for (subject, asks_who) in [
            ("+4915177700123", true),
            ("203.0.113.7", true),
            ("account-4711", false),
        ] {
            order.scope.subjects = vec![subject.to_owned()];
            for language in Language::ALL {
                let text = summary(language, "Amtsgericht", Purpose::Identify, &order);
                let who = language.of(["who is behind", "qui se trouve derrière", "wer hinter"]);
                assert_eq!(
                    text.contains(&format!("{who} {subject}")),
                    asks_who,
                    "{text}"
                );
            }
        }
    }
}
