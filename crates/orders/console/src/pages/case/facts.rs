//! Builds the facts on a case's page: which authority asks, about whom, for what purpose, and which
//! records would be opened.

use std::collections::BTreeMap;

use bailiwick_answer::Language;
use bailiwick_api::console::{CaseFile, FoundDay};
use bailiwick_api::desk::RequestDetail;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_policy::vocabulary::Extent;
use bailiwick_policy::{Order, UtcOffset};
use bailiwick_types::account::number_or_address;
use bailiwick_types::time::MICROS_PER_MINUTE;
use bailiwick_types::{Name, Timestamp};

use super::periods;
use crate::moments;
use crate::visit::Visit;
use crate::words::{arrival, case, codes, offences, typing};

/// The value of `officer` for an order whose signatory is not in the register.
pub(in crate::pages) const NOT_LISTED: &str = "not-listed";
/// The value of `law` for an order that cites none of the policy's laws.
pub(in crate::pages) const OTHER_LAW: &str = "other";
/// The maximum number of bars in the chart of records by day. For longer periods, each bar covers
/// several days.
const MAX_BARS: u64 = 31;
/// The width of the longest bar in the chart of a request's records by day, in pixels.
const WIDTH: u64 = 200;
const DAY: u64 = 24 * 60 * MICROS_PER_MINUTE;

/// A group of labelled values under one heading on a case's page.
pub(in crate::pages) struct Section {
    pub(in crate::pages) id: &'static str,
    pub(in crate::pages) heading: &'static str,
    pub(in crate::pages) facts: Vec<Fact>,
}

/// A label with one or more values, as shown on a case's page.
pub(in crate::pages) struct Fact {
    pub(in crate::pages) name: &'static str,
    pub(in crate::pages) values: Vec<Value>,
}

/// A value to display: plain text, or a time with its formatted text.
pub(in crate::pages) struct Value {
    pub(in crate::pages) text: String,
    /// The time in machine-readable form, or empty if the value is plain text.
    pub(in crate::pages) instant: String,
}

impl From<String> for Value {
    fn from(text: String) -> Self {
        let instant = String::new();
        Self { text, instant }
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        text.to_owned().into()
    }
}

/// Creates a fact with a single value.
pub(in crate::pages) fn fact(name: &'static str, value: impl Into<Value>) -> Fact {
    let values = vec![value.into()];
    Fact { name, values }
}

/// Lists the subjects that an order names, with account ids separate from phone numbers and IP
/// addresses.
pub(in crate::pages) fn subject_facts(language: Language, subjects: &[String]) -> Vec<Fact> {
    let (numbers, accounts): (Vec<&String>, Vec<&String>) = subjects
        .iter()
        .partition(|subject| number_or_address(subject).is_some());
    [
        (language.of(case::ACCOUNTS), accounts),
        (language.of(case::NUMBERS), numbers),
    ]
    .into_iter()
    .filter(|(_, people)| !people.is_empty())
    .map(|(name, people)| Fact {
        name,
        values: people
            .into_iter()
            .map(|subject| subject.as_str().into())
            .collect(),
    })
    .collect()
}

/// Creates the display value for a time.
pub(in crate::pages) fn instant(language: Language, at: Timestamp) -> Value {
    written(language, at, UtcOffset::default())
}

/// Creates the display value for a time in the zone of its order.
pub(in crate::pages) fn written(language: Language, at: Timestamp, offset: UtcOffset) -> Value {
    Value {
        text: moments::at_offset(language, at, offset),
        instant: at.to_string(),
    }
}

/// Creates the display value for a time of issue as the order states it, so that it can be compared
/// with the original.
pub(in crate::pages) fn issued(language: Language, at: Timestamp, offset: UtcOffset) -> Value {
    if offset.is_midnight(at) {
        let day = moments::day(language, offset.local(at));
        format!("{day} (UTC{})", moments::after_utc(offset)).into()
    } else {
        written(language, at, offset)
    }
}

/// Parses the order of a case. Returns `None` if it is missing or invalid.
pub(in crate::pages) fn order(file: &CaseFile) -> Option<Order> {
    let text = file.order.as_ref()?.text.as_deref()?;
    Order::parse(text).ok()
}

/// Decodes the request of a case. Returns `None` if it is missing or invalid.
pub(in crate::pages) fn request(file: &CaseFile) -> Option<DisclosureRequest> {
    let bytes = hex::decode(&file.request.to_sign.request).ok()?;
    DisclosureRequest::from_bytes(&bytes).ok()
}

/// Builds all sections of facts for a case.
pub(in crate::pages) fn sections(visit: &Visit, file: &CaseFile) -> Vec<Section> {
    let language = visit.language;
    let order = order(file);
    let order = order.as_ref();
    let section = |id, heading, facts| Section { id, heading, facts };

    vec![
        section(
            "who",
            language.of(case::WHO),
            authority_facts(visit, file, order),
        ),
        section(
            "whom",
            language.of(case::WHOM),
            person_facts(language, file, order),
        ),
        section(
            "purpose",
            language.of(case::WHAT_FOR),
            purpose_facts(language, file, order),
        ),
        section(
            "records",
            language.of(case::WHICH),
            record_facts(language, file, order),
        ),
    ]
}

fn authority_facts(visit: &Visit, file: &CaseFile, order: Option<&Order>) -> Vec<Fact> {
    let language = visit.language;
    let request = &file.request;
    let authority = format!(
        "{} ({})",
        visit.console.authority(&request.authority),
        request.forum
    );
    let mut facts = vec![
        fact(visit.say(case::AUTHORITY), authority),
        fact(visit.say(case::REFERENCE), request.reference.as_str()),
        fact(visit.say(case::LEGAL_BASIS), request.legal_basis.as_str()),
    ];
    facts.extend(order.and_then(|order| law(language, order)));

    match &request.case {
        Some(case) => {
            let kind = codes::instrument(language, &case.instrument);
            facts.push(fact(visit.say(case::INSTRUMENT), kind));
            facts.push(officer(language, &case.officer));
        }
        None => facts.push(fact(visit.say(case::SIGNATURE), visit.say(case::UNSIGNED))),
    }

    let Some(order) = order else {
        return facts;
    };

    facts.push(fact(
        visit.say(case::ISSUED_BY),
        codes::issuer(language, order.issuer),
    ));
    if let Some(validator) = &order.validator {
        let kind = codes::issuer(language, validator.kind);
        let by = format!("{} ({kind})", visit.console.authority(&validator.authority));
        facts.push(fact(visit.say(case::VALIDATED_BY), by));
    }

    facts.push(fact(
        visit.say(case::ISSUED_AT),
        issued(language, order.issued_at, order.issued_offset),
    ));
    facts.push(fact(
        visit.say(case::VALID_UNTIL),
        written(language, order.valid_until, order.offsets.valid_until),
    ));

    facts
}

/// Returns the policy's law for which the order's citation was taken, if that was a choice.
pub(in crate::pages) fn law(language: Language, order: &Order) -> Option<Fact> {
    let name = match order.law.as_deref()? {
        OTHER_LAW => language.of(typing::OTHER_LAW),
        name => name,
    };
    Some(fact(language.of(case::LAW), name))
}

/// Returns the order's offence with its maximum sentence.
pub(in crate::pages) fn offence(language: Language, order: &Order) -> Option<Fact> {
    let offence = order.offence.as_ref()?;
    let code = offence.code.as_str();
    let code = offences::translate(language, code).unwrap_or(code);
    let text = match offence.stated_years() {
        Some(years) => case::offence_of(language, &offence.label, code, years),
        None => case::offence_without_sentence(language, &offence.label, code),
    };
    Some(fact(language.of(case::OFFENCE), text))
}

/// Says what the original asks for and what is requested, unless the original states its period.
pub(in crate::pages) fn describe_extent(language: Language, order: &Order) -> Option<String> {
    let scope = &order.scope;
    let from = moments::at_offset(language, scope.from, order.offsets.from);
    let to = moments::at_offset(language, scope.to, order.offsets.to);
    match scope.extent {
        Extent::Stated => None,
        Extent::ToDate => Some(case::to_date(language, &from, &to)),
        Extent::All => Some(case::all_on_record(language, &from, &to)),
        Extent::Other => {
            let latest = scope.last_address?.day_end().unwrap_or(order.issued_at);
            Some(case::only_last_address(
                language,
                &moments::at_offset(language, latest, order.issued_offset),
            ))
        }
    }
}

fn person_facts(language: Language, file: &CaseFile, order: Option<&Order>) -> Vec<Fact> {
    let mut accounts = file
        .order
        .as_ref()
        .map_or_else(Vec::new, |sheet| sheet.accounts.clone());

    // The order's own sequence is easier to compare with the original.
    accounts.sort_by_cached_key(|account| {
        order?
            .scope
            .subjects
            .iter()
            .position(|target| target == account)
    });

    let mut facts = subject_facts(language, &accounts);
    if facts.is_empty() {
        facts.push(fact(
            language.of(case::ACCOUNTS),
            language.of(case::NOT_SHOWN),
        ));
    }

    if let Some(order) = order {
        let mut role = fact(
            language.of(case::PART),
            codes::subject(language, order.subject_role),
        );
        if order.is_victim_emergency() {
            role.values.push(language.of(case::VICTIM_HINT).into());
        }
        facts.push(role);
    }

    facts
}

fn purpose_facts(language: Language, file: &CaseFile, order: Option<&Order>) -> Vec<Fact> {
    let mut facts = vec![fact(
        language.of(case::PURPOSE),
        codes::purpose(language, file.request.purpose),
    )];
    if let Some(order) = order {
        facts.extend(offence(language, order));
        let kind = codes::case_type(language, order.case_type);
        facts.push(fact(language.of(case::CASE_TYPE), kind));
        facts.push(fact(
            language.of(case::URGENCY),
            codes::priority(language, order.priority),
        ));
        if let Some(threat) = &order.threat {
            let victim = codes::victim(language, threat.victim);
            let text = format!("{victim}: {}", threat.statement);
            facts.push(fact(language.of(case::THREAT), text));
        }
    }

    if let Some(until) = file.secret_until {
        let offset = order.map(|order| order.offsets.gag_until);
        facts.push(Fact {
            name: language.of(case::SECRET),
            values: vec![
                written(language, until.0, offset.unwrap_or_default()),
                language.of(case::SECRET_HINT).into(),
            ],
        });
    }

    facts
}

fn record_facts(language: Language, file: &CaseFile, order: Option<&Order>) -> Vec<Fact> {
    let request = &file.request;
    let mut facts = vec![
        fact(
            language.of(case::FOUND),
            describe_selection(language, request),
        ),
        fact(language.of(case::RECIPIENT), request.recipient.as_str()),
    ];
    if request.count == 0 && request.state.is_open() {
        facts[0]
            .values
            .push(language.of(case::LEADS_TO_DENIAL).into());
    }

    facts.extend(self::request(file).map(|signed| periods::of_request(language, &signed, order)));
    facts.extend(order.map(|order| periods::of_order(language, order)));
    facts
}

/// Says up to which time an order asks for the last address, if it does.
pub(in crate::pages) fn describe_last_address(language: Language, order: &Order) -> Option<String> {
    let at = |instant| moments::at_offset(language, instant, order.issued_offset);
    Some(match order.scope.last_address?.day_end() {
        Some(end) => arrival::last_address_of_day(language, &at(end)),
        None => arrival::last_address(language, &at(order.issued_at)),
    })
}

/// Returns the facts about the time window that an order covers.
pub(in crate::pages) fn period(language: Language, order: &Order) -> Vec<Fact> {
    if let Some(sentence) = periods::in_words(language, order) {
        return vec![fact(language.of(arrival::PERIOD), sentence)];
    }
    let [from, to] = periods::bounds(language, order.scope.from, order.scope.to, order.offsets);
    vec![
        fact(language.of(case::FROM), from),
        fact(language.of(case::TO), to),
    ]
}

/// Describes how many records would be disclosed.
pub(in crate::pages) fn describe_selection(language: Language, request: &RequestDetail) -> String {
    let addresses = request.count.saturating_sub(request.phones);
    match request.purpose {
        Purpose::Search => codes::no_records(language).to_owned(),
        Purpose::Identify | Purpose::History => {
            case::records_of(language, addresses, request.phones)
        }
    }
}

/// One bar in the chart of a request's records: the records of one day, or of several consecutive
/// days.
pub(super) struct Bar {
    pub(super) name: String,
    pub(super) width: u64,
    pub(super) records: String,
}

/// Builds the bar chart of a request's records by day.
pub(super) fn bars(language: Language, days: &[FoundDay]) -> Vec<Bar> {
    let numbers = days.iter().map(|found| found.day.0.0 / DAY);
    let (Some(first), Some(last)) = (numbers.clone().min(), numbers.max()) else {
        return Vec::new();
    };

    let together = (last - first + 1).div_ceil(MAX_BARS);
    let mut groups: BTreeMap<u64, [u32; 2]> = BTreeMap::new();
    for found in days {
        let group = (found.day.0.0 / DAY - first) / together;
        let [addresses, phones] = groups.entry(group).or_default();
        *addresses = addresses.saturating_add(found.addresses);
        *phones = phones.saturating_add(found.phones);
    }

    let length = |[addresses, phones]: &[u32; 2]| u64::from(*addresses) + u64::from(*phones);
    let longest = groups.values().map(length).max().unwrap_or_default().max(1);
    let day = |number: u64| moments::day(language, Timestamp(number * DAY));
    let bar = |(group, records): (&u64, &[u32; 2])| {
        let begin = first + group * together;
        Bar {
            name: match together {
                1 => day(begin),
                _ => format!("{} – {}", day(begin), day(begin + together - 1)),
            },
            width: (length(records) * WIDTH / longest).max(2),
            records: case::records_of(language, records[0], records[1]),
        }
    };

    groups.iter().map(bar).collect()
}

/// Builds the fact that names an order's officer.
pub(in crate::pages) fn officer(language: Language, officer: &Name) -> Fact {
    let name = match officer.as_str() {
        NOT_LISTED => language.of(arrival::OTHER_OFFICER),
        name => name,
    };
    fact(language.of(case::OFFICER), name)
}

#[cfg(test)]
mod tests {
    use bailiwick_api::moment::Moment;

    use super::*;

    #[test]
    fn a_long_period_has_bars_of_several_days() {
        let found = |number: u64| FoundDay {
            day: Moment(Timestamp((20_000 + number) * DAY)),
            addresses: 1,
            phones: 0,
        };

        let bars_of = |days: &[FoundDay]| bars(Language::English, days);
        assert!(bars_of(&[]).is_empty());
        let single = bars_of(&[found(0)]);
        let [bar] = &single[..] else {
            panic!("a day is a bar");
        };
        assert_eq!((bar.name.as_str(), bar.width), ("4 Oct 2024", WIDTH));
        assert_eq!(bar.records, "1 IP address record");

        let days: Vec<FoundDay> = (0..100).map(found).collect();
        let shown = bars_of(&days);
        assert_eq!(shown.len(), 25);
        assert_eq!(shown[0].name, "4 Oct 2024 – 7 Oct 2024");
        assert!(
            shown
                .iter()
                .all(|bar| bar.records == "4 IP address records")
        );
    }
}
