//! The form with which a clerk enters an order as a request. The clerk chooses the jurisdictions
//! and the recipient, states the findings, and may narrow the scope.

use axum::response::Response;
use bailiwick_answer::Language;
use bailiwick_api::desk::{EnterRequest, OfficeDetail, OrderPackage};
use bailiwick_api::moment::Moment;
use bailiwick_casework::entry::CAP;
use bailiwick_casework::entry_plan::{Period, PlannedRequest};
use bailiwick_casework::plan::{Action, Demand, Lookups, Options, Plan, Warning, plan};
use bailiwick_policy::vocabulary::{Conflict, ProtectedSubject};
use bailiwick_policy::{IntakeFindings, Order};
use bailiwick_types::account::number_or_address;
use bailiwick_types::{Category, Digest, Jurisdiction, Timestamp};
use serde_json::{Value, json};

use super::draft::OrderDraft;
use super::entered::{self, EntryResult, Limits, Report, entered_page};
use super::fields::{Choice, Field, local};
use super::found::{self, SearchResults, about_found, choices};
use super::order::reject_outdated;
use super::over_cap::{CAP_FIELD, DIVIDE_FIELD, PERIODS_FIELD, cap_field};
use super::plan::search_findings;
use super::{arrival, until, voided};
use crate::page_error::PageError;
use crate::visit::{Fields, PathParameters, Visit, parse_field};
use crate::words::desk::tables;
use crate::words::{self, Text, case, desk};

/// The form value with which a clerk states that they checked, and that the order concerns no
/// specially protected person, such as a journalist.
const NO_PROTECTED_PERSON: &str = "none";
/// The form fields that mark a search (`SEARCH`), and a request about the subjects that a search
/// found (`FOUND`).
const SEARCH: &str = "search";
const FOUND: &str = "found";

/// The names and values that a form sends without showing them.
pub(super) type HiddenFields = Vec<(&'static str, String)>;

/// The display data of the form that enters an order or a search.
pub(super) struct EntryForm {
    /// The name of the field that marks a search or a request about found subjects, if this is one.
    pub(super) kind: Option<&'static str>,
    /// The form's title, which names the kind of request.
    pub(super) title: &'static str,
    pub(super) fields: Vec<Field>,
    /// The fields with which the clerk can request less than the order asks for.
    pub(super) less: Vec<Field>,
}

impl EntryForm {
    /// Returns the fields that this form sends if the clerk changes nothing. Returns `None` unless
    /// it enters the people whom a search has found, and there are none to choose from.
    pub(super) fn as_it_stands(&self) -> Option<HiddenFields> {
        const NAMES: [&str; 7] = [
            "place",
            "recipient",
            "dual",
            "conflict",
            "protected",
            "account",
            "kind",
        ];

        let has_choice = self
            .fields
            .iter()
            .any(|field| !NAMES.contains(&field.name.as_str()));
        if self.kind != Some(FOUND) || has_choice {
            return None;
        }

        let mut values = vec![(FOUND, true.to_string())];
        for name in NAMES {
            let fields = self.fields.iter().chain(&self.less);
            let chosen = fields
                .filter(|field| field.name == name)
                .flat_map(|field| &field.options)
                .filter(|option| option.is_chosen);
            values.extend(chosen.map(|option| (name, option.word.clone())));
        }

        Some(values)
    }
}

/// Builds the form that carries out the searches of `plan`, or else its requests. `people` are the
/// results of the searches that the requests follow.
pub(super) fn entry_form(
    language: Language,
    draft: &OrderDraft,
    order: &Order,
    office: &OfficeDetail,
    plan: &Plan,
    people: &[SearchResults],
) -> EntryForm {
    let mut fields = choices(language, people);
    let mut less = less(language, order);
    if order.scope.is_current {
        less.retain(|field| !["from", "to"].contains(&field.name.as_str()));
    }

    // A prefilled time would narrow a period that has moved on by the time of the entry.
    if draft.status().ends_now {
        for field in less
            .iter_mut()
            .filter(|field| field.kind == "datetime-local")
        {
            field.value.clear();
        }
    }

    let searches = plan.places(Action::Search);
    let is_search = !searches.is_empty();
    let (kind, title, likely) = if is_search {
        // A search covers all kinds of identifier in the order and opens no records, so it
        // needs no kinds and no record limit.
        less.retain(|field| !["kind", CAP_FIELD].contains(&field.name.as_str()));
        (Some(SEARCH), desk::SEARCH, searches)
    } else {
        let kind = (!people.is_empty()).then_some(FOUND);
        (kind, desk::ENTER, plan.places(Action::Request))
    };

    let title = language.of(title);
    let mut offered = &likely;
    if kind.is_none() {
        offered = &office.jurisdictions;
        for field in less.iter_mut().filter(|field| field.name == "account") {
            field.options = accounts_of(&order.scope.subjects)
                .iter()
                .map(|account| Choice::new(account, account, true))
                .collect();
        }
    }

    // A request that replaces an earlier one stays in that request's jurisdiction, so the form
    // offers no choice of jurisdiction.
    if draft.replaces.is_none() {
        let choice = |jurisdiction: &Jurisdiction| {
            Choice::new(jurisdiction, jurisdiction, likely.contains(jurisdiction))
        };
        let label = language.of(desk::PLACE);
        let hint = language.of(desk::PLACE_HINT);
        let options = offered.iter().map(choice);
        fields.push(Field::chosen("place", label, hint, options, true));
    } else if let Some(request_ref) = draft.voided() {
        // The session forgets the voided request after the entry, but the form can be sent twice.
        let choice = Choice::new(request_ref.jurisdiction, request_ref.jurisdiction, true);
        let field = Field::chosen("place", language.of(desk::PLACE), "", [choice], true);
        fields.push(Field {
            is_hidden: true,
            ..field
        });
    }

    let [label, hint] = if is_search {
        [desk::SEARCHER, desk::SEARCHER_HINT]
    } else {
        [desk::RECIPIENT, desk::RECIPIENT_HINT]
    }
    .map(|text| language.of(text));

    let recipient = |(at, name): (usize, _)| Choice::new(name, name, at == 0);
    let recipients = office.recipients.iter().enumerate().map(recipient);
    fields.push(Field::chosen("recipient", label, hint, recipients, false));
    fields.extend(findings(language, &draft.findings));

    EntryForm {
        kind,
        title,
        fields,
        less,
    }
}

/// Returns the subjects that are accounts, and need no search.
pub(super) fn accounts_of(subjects: &[String]) -> Vec<String> {
    Demand::preservation(subjects).accounts
}

/// Builds the fields for the clerk's findings about an order. [`EntryFields::findings`] reads them
/// back. The `earlier` findings, with which the order's search was entered, are selected.
fn findings(language: Language, earlier: &IntakeFindings) -> [Field; 3] {
    let answer = earlier
        .dual_criminality
        .map(|dual| (dual.custody, dual.establishment));
    let classes = earlier.protected.as_ref();
    let dual = tables::DUAL.map(|((custody, establishment), word)| {
        let text = tables::dual(language, custody, establishment);
        Choice::new(word, text, answer == Some((custody, establishment)))
    });

    let conflicts = Conflict::ALL.iter().map(|conflict| {
        let text = tables::conflict(language, *conflict);
        Choice::new(conflict, text, earlier.conflict == Some(*conflict))
    });
    let is_unprotected = classes.is_some_and(|classes| classes.is_empty());
    let nobody = Choice::new(
        NO_PROTECTED_PERSON,
        tables::unprotected(language),
        is_unprotected,
    );

    let protected = ProtectedSubject::ALL.iter().map(|class| {
        let text = tables::protected(language, *class);
        Choice::new(
            class,
            text,
            classes.is_some_and(|classes| classes.contains(class)),
        )
    });
    let protected = [nobody].into_iter().chain(protected);

    let hint = language.of(desk::UNCHECKED_HINT);
    [
        Field::chosen("dual", language.of(desk::DUAL), hint, dual, false),
        Field::chosen(
            "conflict",
            language.of(desk::CONFLICT),
            hint,
            conflicts,
            false,
        ),
        Field::chosen(
            "protected",
            language.of(desk::PROTECTED),
            hint,
            protected,
            true,
        ),
    ]
}

fn less(language: Language, order: &Order) -> Vec<Field> {
    let scope = &order.scope;
    let accounts = scope
        .subjects
        .iter()
        .map(|account| Choice::new(account, account, true));

    let is_number = |subject: &String| number_or_address(subject).is_some();
    let whom = if scope.subjects.iter().any(is_number) {
        language.of(case::WHOM)
    } else {
        language.of(case::ACCOUNTS)
    };

    let kinds = scope.kinds.iter().map(|kind| {
        let text = tables::kind(language, *kind);
        Choice::new(kind, text, true)
    });
    let field = |name| tables::field(language, name).unwrap_or_default();

    let instant = |name, label, hint: Text, value| {
        Field::typed(name, label, language.of(hint), "datetime-local", value)
    };
    let from = local(&scope.from.to_string());
    let to = until::format_end(scope.to, Some(scope.from));

    vec![
        Field::chosen(
            "account",
            whom,
            language.of(desk::LESS_HINT),
            accounts,
            true,
        ),
        Field::chosen(
            "kind",
            field("scope.kinds"),
            language.of(desk::LESS_HINT),
            kinds,
            true,
        ),
        instant("from", field("scope.from"), desk::LESS_HINT, from),
        instant("to", field("scope.to"), words::arrival::PERIOD_END_HINT, to),
        cap_field(language, CAP),
    ]
}

/// Parses a time from a form field, to the minute and in UTC.
pub(super) fn typed_instant(given: &str) -> Result<Moment, PageError> {
    Timestamp::parse_rfc3339(&format!("{}:00Z", local(given)))
        .map(Moment)
        .map_err(|_| PageError::Malformed)
}

/// The fields of a submitted entry form.
struct EntryFields(Vec<(String, String)>);

impl EntryFields {
    fn all<'a>(&'a self, name: &str) -> impl Iterator<Item = &'a str> {
        self.0
            .iter()
            .filter(move |(key, value)| key == name && !value.is_empty())
            .map(|(_, value)| value.as_str())
    }

    fn first_value(&self, name: &str) -> Option<&str> {
        self.all(name).next()
    }

    /// Returns the findings as the JSON that the desk expects. Unanswered questions are omitted.
    fn findings(&self) -> String {
        let mut findings = serde_json::Map::new();
        let dual = self.first_value("dual").unwrap_or_default();
        let dual = tables::DUAL.into_iter().find(|(_, word)| *word == dual);
        if let Some(((custody, establishment), _)) = dual {
            let answer = json!({"custody": custody, "establishment": establishment});
            findings.insert("dual_criminality".to_owned(), answer);
        }
        if let Some(conflict) = self.first_value("conflict") {
            findings.insert("conflict".to_owned(), conflict.into());
        }

        if self.first_value("protected").is_some() {
            let protected: Vec<Value> = self
                .all("protected")
                .filter(|word| *word != NO_PROTECTED_PERSON)
                .map(Value::from)
                .collect();
            findings.insert("protected".to_owned(), protected.into());
        }

        Value::Object(findings).to_string()
    }

    /// Returns the text of the field `name`, unless it is empty or still has its `prefilled` value.
    fn changed_value(&self, name: &str, prefilled: &str) -> Option<&str> {
        self.first_value(name).filter(|given| *given != prefilled)
    }

    /// Returns the number of consecutive periods that the clerk has accepted for a jurisdiction, if
    /// any.
    fn periods(&self, jurisdiction: Jurisdiction) -> Result<Option<u32>, PageError> {
        let is_divided = self
            .all(DIVIDE_FIELD)
            .any(|code| code == jurisdiction.as_str());
        let count = self.first_value(PERIODS_FIELD).unwrap_or_default();
        is_divided.then(|| parse_field(count)).transpose()
    }

    /// Builds the request for the part of the order that the clerk selected.
    fn request(
        &self,
        draft: &OrderDraft,
        package: &OrderPackage,
        order: &Order,
    ) -> Result<EnterRequest, PageError> {
        let scope = &order.scope;
        let is_search = self.first_value(SEARCH).is_some();
        let recipient = self.first_value("recipient").ok_or(PageError::Malformed)?;
        let subjects: Vec<String> = self.all("account").map(str::to_owned).collect();
        let kinds: Vec<Category> = self
            .all("kind")
            .map(parse_field)
            .collect::<Result<_, _>>()?;
        if kinds.is_empty() && !is_search {
            // Reject a form in which no kind of record is selected, because the desk would
            // interpret an empty list as all kinds.
            return Err(PageError::Malformed);
        }

        let from = self
            .changed_value("from", &local(&scope.from.to_string()))
            .map(typed_instant)
            .transpose()?;
        let start = from.map_or(scope.from, |from| from.0);
        let to = self
            .changed_value("to", &until::format_end(scope.to, Some(scope.from)))
            .map(|given| until::parse_end(given, Some(start)).ok_or(PageError::Malformed))
            .transpose()?;

        Ok(EnterRequest {
            package: package.clone(),
            attachments: draft.files.clone(),
            findings: Some(self.findings()),
            recipient: parse_field(recipient)?,
            cap: self.first_value(CAP_FIELD).map(parse_field).transpose()?,
            generation: draft
                .replaces
                .as_ref()
                .map(|earlier| earlier.generation.saturating_add(1)),
            subjects: (subjects.len() < scope.subjects.len()).then_some(subjects),
            kinds: (!is_search && kinds.len() < scope.kinds.len()).then_some(kinds),
            from,
            to: to.map(Moment),
            again: None,
            search: is_search.then_some(true),
            accounts_as_written: None,
        })
    }
}

/// `POST /orders/{order}/enter`: enters the order in each selected jurisdiction. Submitting the
/// form again does not create a second request.
pub(crate) async fn enter(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Fields(given): Fields<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    let mut draft = arrival::load(&visit, id).await?;
    if draft.status().ends_now && reject_outdated(&visit, &draft, &given).is_none() {
        draft = Box::pin(arrival::end_period(&visit, id)).await?;
    }
    if let Some(outdated) = reject_outdated(&visit, &draft, &given) {
        return Ok(outdated);
    }

    let given = EntryFields(given);
    if let Some(earlier) = draft.replaces.as_ref().filter(|earlier| earlier.is_partial)
        && given.first_value("was-narrowed").is_none()
    {
        let lines =
            [desk::WAS_NARROWED, words::typing::FILL_IN].map(|text| visit.say(text).to_owned());
        let problem = EntryResult::problem(earlier.request_ref.jurisdiction, lines.into());
        return Ok(entered_page(
            &visit,
            visit.say(desk::NOT_READY),
            vec![problem],
        ));
    }

    let package = draft.package().ok_or(PageError::Malformed)?;
    let order = Order::parse(&package.order).map_err(|_| PageError::Malformed)?;
    let ask = given.request(&draft, &package, &order)?;
    if draft.is_preservation() && ask.search.is_none() {
        return Err(PageError::Malformed);
    }

    let (requests, warnings) = Box::pin(planned(&visit, &draft, &order, &ask, &given)).await?;
    let attempts = match entered::send(&visit, id, requests).await? {
        Ok(attempts) => attempts,
        Err(failure) => {
            return Ok(entered_page(
                &visit,
                visit.say(desk::NOT_READY),
                vec![failure],
            ));
        }
    };

    let is_search = ask.search.is_some();
    if !attempts.is_empty() && attempts.iter().all(|attempt| attempt.outcome.is_ok()) {
        visit.optional(Box::pin(voided::finish(&visit, id, &draft, is_search)).await);
    }

    let policy = draft.lists.policy.as_ref();
    let limits = Limits {
        allowed: policy.map_or(u32::MAX, |policy| policy.limits().max_records),
        period: policy.and_then(|policy| Period::of(&order, &ask, policy)),
    };
    let mut report = Report::new(id, is_search, limits);

    let hold = if is_search {
        None
    } else {
        draft.follows.as_ref()
    };
    for attempt in attempts {
        report.add(&visit, attempt, hold).await;
    }

    for warning in &warnings {
        report.add_warning(&visit, warning);
    }

    Ok(Box::pin(report.show(&visit, &given.0)).await)
}

/// Returns the request for each selected jurisdiction, and the warnings about what they leave out.
async fn planned(
    visit: &Visit,
    draft: &OrderDraft,
    order: &Order,
    ask: &EnterRequest,
    given: &EntryFields,
) -> Result<(Vec<PlannedRequest>, Vec<Warning>), PageError> {
    let jurisdictions: Vec<Jurisdiction> = match &draft.replaces {
        Some(earlier) => vec![earlier.request_ref.jurisdiction],
        None => given
            .all("place")
            .map(parse_field)
            .collect::<Result<_, _>>()?,
    };
    if jurisdictions.is_empty() {
        return Err(PageError::Malformed);
    }

    let people = match given.first_value(FOUND) {
        Some(_) => found::people(visit, draft).await?,
        None => Vec::new(),
    };

    let subjects = ask.subjects.as_ref().unwrap_or(&order.scope.subjects);
    let demand = Demand::disclosure(order.forum, subjects);
    let lookups = Lookups {
        searches: search_findings(&people, Some(&given.0)),
        ..Lookups::default()
    };

    let options = Options {
        chosen: &jurisdictions,
        home: None,
    };
    let plan = plan(&demand, draft.lists.policy.as_slice(), &lookups, options);

    let mut requests = Vec::new();
    for step in &plan.steps {
        let mut ask = ask.clone();
        if step.action == Action::Request && step.subjects.len() < subjects.len() {
            ask.subjects = Some(step.subjects.clone());
        }

        let found = step
            .uses_search
            .then(|| about_found(draft, step.jurisdiction, &ask, &given.0));
        requests.push(PlannedRequest {
            jurisdiction: step.jurisdiction,
            request: found.is_none().then_some(ask),
            found,
            periods: given.periods(step.jurisdiction)?,
        });
    }

    Ok((requests, plan.warnings))
}

#[cfg(test)]
mod tests {
    use super::*;

    const ORDER: &str = include_str!("../../../../../../config/order.json");

    fn given(pairs: &[(&str, &str)]) -> EntryFields {
        let owned = |(key, value): &(&str, &str)| ((*key).to_owned(), (*value).to_owned());
        EntryFields(pairs.iter().map(owned).collect())
    }

    /// An unanswered question must not reach the approvers as if the clerk had checked it.
    #[test]
    fn unanswered_findings_are_omitted() {
        assert_eq!(given(&[("dual", "")]).findings(), "{}");
        let all = given(&[
            ("dual", "custody"),
            ("conflict", "none"),
            ("protected", "none"),
        ]);
        let findings: Value = all.findings().parse().expect("JSON");
        let expected = json!({
            "dual_criminality": {"custody": true, "establishment": false},
            "conflict": "none",
            "protected": [],
        });
        assert_eq!(findings, expected);
        let both = given(&[("protected", "none"), ("protected", "lawyer")]);
        assert_eq!(both.findings(), r#"{"protected":["lawyer"]}"#);
    }

    #[test]
    fn the_request_after_a_search_repeats_its_findings_unless_there_is_a_choice() {
        for json in [
            r#"{"dual_criminality": {"custody": true, "establishment": false}, "conflict": "none", "protected": []}"#,
            r#"{"protected": ["lawyer"]}"#,
        ] {
            let earlier = IntakeFindings::parse(json).expect("findings");
            let mut form = EntryForm {
                kind: Some(FOUND),
                title: "",
                fields: findings(Language::English, &earlier).into(),
                less: Vec::new(),
            };
            let values = form.as_it_stands().expect("no choice").into_iter();
            let sent = EntryFields(
                values
                    .map(|(name, value)| (name.to_owned(), value))
                    .collect(),
            );
            assert_eq!(IntakeFindings::parse(&sent.findings()), Ok(earlier));

            form.fields
                .push(Field::chosen("person-0", "", "", [], true));
            assert!(form.as_it_stands().is_none());
        }
    }

    #[test]
    fn request_is_narrowed_only_by_changed_fields() {
        let order = Order::parse(ORDER).expect("the sample");
        let package = OrderPackage {
            order: ORDER.to_owned(),
            ..OrderPackage::default()
        };

        let draft = OrderDraft::default();
        let all = [
            ("recipient", "desk-1"),
            ("account", "account-4711"),
            ("kind", "ip"),
            ("from", "2026-11-20T18:00"),
            ("to", "2026-11-20T19:00"),
            ("cap", "20"),
        ];
        let ask = given(&all)
            .request(&draft, &package, &order)
            .expect("a request");
        assert!(ask.subjects.is_none() && ask.kinds.is_none());
        assert!(ask.from.is_none() && ask.to.is_none());
        assert_eq!((ask.cap, ask.generation), (Some(20), None));

        let later = [
            ("recipient", "desk-1"),
            ("kind", "ip"),
            ("from", "2026-11-20T18:30"),
            ("to", "2026-11-20T18:44"),
        ];
        let ask = given(&later)
            .request(&draft, &package, &order)
            .expect("a request");
        let from = ask.from.map(|from| from.to_string());
        assert_eq!(from.as_deref(), Some("2026-11-20T18:30:00Z"));

        let to = ask.to.map(|to| to.to_string());
        assert_eq!(to.as_deref(), Some("2026-11-20T18:45:00Z"));
        assert_eq!(ask.subjects, Some(Vec::new()), "nobody was left");

        let nothing = given(&later[..1]).request(&draft, &package, &order);
        assert!(nothing.is_err());
    }
}
