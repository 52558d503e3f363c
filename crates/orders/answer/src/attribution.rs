//! Explains what links an account to an IP address in an order.
//!
//! Behind a carrier's NAT, a search also finds accounts that merely shared the address. Intake
//! leaves out those whose logins show other ports. The letter compares the opened logins of the
//! rest with the order, and says what it could not compare.

use std::net::IpAddr;
use std::time::Duration;

use bailiwick_types::Timestamp;

use crate::cover::{AddressSearch, AddressUse};
use crate::formatting::{continued, format_account, format_instant};
use crate::language::Language;
use crate::language::Text;
use crate::pdf::Document;
use crate::record::AnswerRecord;
use crate::record_words::{describe_event, format_time};
use crate::texts::attribution as text;

/// The maximum number of logins of one account that the letter lists. The data files have
/// all of them.
const LOGINS_LISTED: usize = 5;

/// How a login's port or time compares with the order's. Better agreement sorts first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Agreement {
    Same,
    /// The order names a whole minute, and the login is in it.
    SameMinute,
    /// The times differ by no more than the error of the clock that made the record.
    WithinError,
    /// Intake has no value from the order.
    NotOrdered,
    /// The record has no value.
    NotRecorded,
    Different,
}

impl Agreement {
    fn between<T: Copy + PartialEq>(ordered: Option<T>, recorded: Option<T>) -> Self {
        match (ordered, recorded) {
            (None, _) => Self::NotOrdered,
            (Some(_), None) => Self::NotRecorded,
            _ if ordered == recorded => Self::Same,
            _ => Self::Different,
        }
    }
}

/// How a login compares with one use of the address that the order names. Closer ones sort first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Comparison {
    port: Agreement,
    second: Agreement,
    distance: Duration,
}

impl Comparison {
    fn new(ordered: AddressUse, login: &AnswerRecord) -> Self {
        let at = Timestamp::parse_rfc3339(&login.at).ok();
        let seconds_apart = ordered.at.zip(at).map_or(0, |(first, at)| {
            let last = first.seconds() + if ordered.is_whole_minute { 59 } else { 0 };
            let after = at.seconds().saturating_sub(last);
            after.max(first.seconds().saturating_sub(at.seconds()))
        });
        let distance = Duration::from_secs(seconds_apart);
        let error = Duration::from_millis(login.accuracy_ms.unwrap_or(0).into());

        Self {
            port: Agreement::between(ordered.port, login.port),
            second: match (ordered.at, at) {
                (None, _) => Agreement::NotOrdered,
                (_, None) => Agreement::NotRecorded,
                _ if distance > error => Agreement::Different,
                _ if !distance.is_zero() => Agreement::WithinError,
                _ if ordered.is_whole_minute => Agreement::SameMinute,
                _ => Agreement::Same,
            },
            distance,
        }
    }

    /// Returns whether the login has the order's port, and its time if the order names one.
    fn is_exact(self) -> bool {
        self.port == Agreement::Same && self.second <= Agreement::NotOrdered
    }

    fn describe(self, language: Language) -> String {
        let port = language.of(match self.port {
            Agreement::Same => text::SAME,
            Agreement::Different => text::DIFFERENT,
            _ => text::PORT_NOT_COMPARED,
        });
        let second = language.of(match self.second {
            Agreement::Same => text::SAME_SAME_SECOND,
            Agreement::SameMinute => text::SAME_MINUTE,
            Agreement::WithinError => text::WITHIN_ERROR,
            Agreement::Different => text::DIFFERENT_DIFFERENT_TIME,
            Agreement::NotOrdered | Agreement::NotRecorded => text::NOT_ORDERED,
        });
        format!("{port}, {second}")
    }

    /// Returns the warning for an account whose closest login compares like this, if it needs one.
    fn warning(self) -> Option<Text> {
        match self.port {
            _ if self.is_exact() => None,
            Agreement::Same => Some(text::WARNING_SAME),
            Agreement::Different => Some(text::WARNING_DIFFERENT),
            _ => Some(text::PORT_NOT_SHOWN),
        }
    }
}

/// Returns the paragraph for an address that `accounts` accounts used, none of them with a port
/// that the order names.
pub fn nobody_named(language: Language, address: IpAddr, accounts: usize) -> String {
    let count = language.of(text::ACCOUNTS_WITH_OTHER_PORTS);
    let label = language.of(text::IP_ADDRESS);
    format!(
        "{label} {address}. {} {count} {accounts}.",
        language.of(text::NOBODY_NAMED)
    )
}

/// Returns the paragraph for an address that `accounts` accounts used, none of them demonstrably at
/// the order's time.
pub fn none_fits(language: Language, address: IpAddr, accounts: usize) -> String {
    let label = language.of(text::IP_ADDRESS);
    let text = text::none_fits(language, accounts);
    format!("{label} {address}. {text}")
}

/// Returns the paragraph for a search that has not read all its matches.
pub fn partial_search(language: Language) -> String {
    language.of(crate::texts::order::PARTIAL_SEARCH).to_owned()
}

impl AddressUse {
    /// Returns whether a login has this port, and this time if there is one.
    pub(crate) fn is_matched_by(self, login: &AnswerRecord) -> bool {
        Comparison::new(self, login).is_exact()
    }

    /// Returns the sentence that restates this use.
    pub(crate) fn restate(self, language: Language) -> String {
        let label = language.of(text::YOUR_ORDER_NAMES);
        format!("{label} {}.", self.describe(language))
    }

    fn describe(self, language: Language) -> String {
        let label = language.of(text::PORT);
        let port = self.port.map(|port| format!("{label} {port}"));
        let whole = language.of(text::THE_WHOLE_MINUTE);
        let at = self.at.map(|at| {
            let time = format_instant(&at.to_string());
            match time.strip_suffix(":00") {
                Some(minute) if self.is_whole_minute => format!("{minute} UTC ({whole})"),
                _ => format!("{time} UTC"),
            }
        });
        port.into_iter().chain(at).collect::<Vec<_>>().join(", ")
    }
}

impl AddressSearch {
    /// Returns whether the order names a port for every use of the address, and the account has
    /// logins from the address, none of which can have had such a port. A login without a stored
    /// port can. `records` must include all of the account's logins in the period ordered.
    pub fn rules_out(&self, account: &str, records: &[AnswerRecord]) -> bool {
        // A clerk's findings can add the port to a time that the authority's message states.
        let has_port = |ordered: &AddressUse| {
            self.ordered
                .iter()
                .any(|other| other.port.is_some() && other.at == ordered.at && other.at.is_some())
                || ordered.port.is_some()
        };

        let may_match = |login: &AnswerRecord| {
            login.port.is_none() || self.ordered.iter().any(|used| used.port == login.port)
        };
        let mut logins = records
            .iter()
            .filter(|record| self.is_login_of(account, record))
            .peekable();

        !self.ordered.is_empty()
            && self.ordered.iter().all(has_port)
            && logins.peek().is_some()
            && !logins.any(may_match)
    }

    /// Returns whether `record` is a login of `account` from this address.
    pub fn is_login_of(&self, account: &str, record: &AnswerRecord) -> bool {
        record.account == account && record.value.parse() == Ok(self.address)
    }

    /// Returns the reservations about the link between `account` and this address, for the first
    /// page. `records` are all records of the answer.
    pub(crate) fn reservations(
        &self,
        account: &str,
        records: &[AnswerRecord],
        language: Language,
    ) -> Vec<String> {
        let logins = self.logins(account, records);
        let about_port = match logins.first() {
            Some((closest, _)) => closest.warning(),
            None => Some(text::PORT_NOT_SHOWN),
        };
        let is_suspect = logins.iter().any(|(_, login)| login.suspect);
        about_port
            .into_iter()
            .chain(is_suspect.then_some(text::MAY_BE_FORGED))
            .map(|texts| language.of(texts).to_owned())
            .collect()
    }

    /// Returns the account's best match for each use that the order names, or its closest login if
    /// none matches. There is none if the order gives neither a port nor a time.
    pub(crate) fn closest_logins<'a>(
        &self,
        account: &str,
        records: &'a [AnswerRecord],
    ) -> Vec<&'a AnswerRecord> {
        if self
            .ordered
            .iter()
            .all(|used| *used == AddressUse::default())
        {
            return Vec::new();
        }

        let logins = self.logins(account, records);
        let mut closest = Vec::new();
        for used in &self.ordered {
            if let Some((_, login)) = logins.iter().find(|(_, login)| used.is_matched_by(login))
                && !closest.contains(login)
            {
                closest.push(*login);
            }
        }

        if closest.is_empty() {
            closest.extend(logins.first().map(|(_, login)| *login));
        }

        closest
    }

    /// Returns whether `login` is from this address, at a time that the order names.
    pub(crate) fn has_ordered_time(&self, login: &AnswerRecord) -> bool {
        login.value.parse() == Ok(self.address)
            && self
                .ordered
                .iter()
                .any(|used| Comparison::new(*used, login).second <= Agreement::WithinError)
    }

    /// Adds the annex's section about this address. `records` are all records of the answer.
    pub(crate) fn add_to(
        &self,
        document: &mut Document,
        records: &[AnswerRecord],
        language: Language,
    ) {
        let label = language.of(text::IP_ADDRESS);
        let heading = format!("{label} {}", self.address);
        document.section(&heading, &continued(&heading, language), |document| {
            self.add_comparison(document, records, language);
        });
    }

    fn add_comparison(
        &self,
        document: &mut Document,
        records: &[AnswerRecord],
        language: Language,
    ) {
        let ruled_out = self.other_ports;
        document.paragraph(language.of(text::SEARCH_LOOKED_ADDRESS_PERIOD));
        document.facts(&self.facts(ruled_out, language));

        if ruled_out > 0 {
            document.paragraph(language.of(if self.accounts.is_empty() {
                text::NOBODY_NAMED
            } else {
                text::OTHERS_NOT_NAMED
            }));
        }

        let label = language.of(text::LOGIN_WITH_ANOTHER_PORT);
        for login in self.other_logins.iter().take(LOGINS_LISTED) {
            document.facts(&[(label, login.describe(language))]);
        }
        let unlisted = self.other_logins.len().saturating_sub(LOGINS_LISTED);
        if unlisted > 0 {
            let label = language.of(text::FURTHER_LOGINS_WITH_OTHER_PORTS);
            document.facts(&[(label, unlisted.to_string())]);
        }

        let examined = self.accounts.len() + ruled_out;
        if self.accounts_found.is_some_and(|found| found > examined)
            && self.ordered.iter().any(|ordered| ordered.port.is_some())
        {
            document.paragraph(language.of(text::OTHERS_NOT_COMPARED));
        }

        for account in &self.accounts {
            let label = language.of(text::ACCOUNT);
            let logins = self.logins(account, records);
            document.together(|document| {
                document.facts(&[(label, format_account(account, language))]);
                add_logins(document, &logins, language);
            });
        }
    }

    fn facts(&self, ruled_out: usize, language: Language) -> Vec<(&'static str, String)> {
        let unknown = language.of(text::UNKNOWN);
        let found = language.of(text::ACCOUNTS_FOUND);
        let answered = language.of(text::THESE_ANSWER);
        let ordered = language.of(text::YOUR_ORDER_NAMES);
        let count = self
            .accounts_found
            .map_or_else(|| unknown.to_owned(), |count| count.to_string());

        let uses = self
            .ordered
            .iter()
            .filter(|used| **used != AddressUse::default())
            .map(|used| (ordered, used.describe(language)));

        let other_ports = language.of(text::THESE_OTHER_PORTS);
        uses.chain([(found, count), (answered, self.accounts.len().to_string())])
            .chain((ruled_out > 0).then(|| (other_ports, ruled_out.to_string())))
            .collect()
    }

    /// Returns an account's logins from this address, those closest to the order first.
    fn logins<'a>(
        &self,
        account: &str,
        records: &'a [AnswerRecord],
    ) -> Vec<(Comparison, &'a AnswerRecord)> {
        let mut logins: Vec<_> = records
            .iter()
            .filter(|record| self.is_login_of(account, record))
            .map(|login| {
                let closest = self
                    .ordered
                    .iter()
                    .map(|ordered| Comparison::new(*ordered, login))
                    .min()
                    .unwrap_or_else(|| Comparison::new(AddressUse::default(), login));
                (closest, login)
            })
            .collect();
        logins.sort_by_key(|(comparison, _)| *comparison);
        logins
    }
}

fn add_logins(document: &mut Document, logins: &[(Comparison, &AnswerRecord)], language: Language) {
    if logins.is_empty() {
        document.paragraph(language.of(text::DO_NOT_KNOW_PORT));
        return;
    }

    let heads = [
        text::TIME_UTC,
        text::SOURCE_PORT,
        text::EVENT,
        text::COMPARED_WITH_YOUR_ORDER,
    ];

    let unknown = language.of(text::UNKNOWN);
    let rows = logins
        .iter()
        .take(LOGINS_LISTED)
        .map(|(comparison, login)| {
            [
                format_time(login),
                login
                    .port
                    .map_or_else(|| unknown.to_owned(), |port| port.to_string()),
                describe_event(login, language).to_owned(),
                comparison.describe(language),
            ]
        });

    let heads = heads.map(|head| language.of(head));
    document.table([150.0, 68.0, 65.0, 192.0], heads, rows);
    let mut listed = logins.iter().take(LOGINS_LISTED);
    if listed.any(|(_, login)| login.port.is_none()) {
        document.paragraph(language.of(text::PORT_NOT_STORED));
    }
    if logins.len() > LOGINS_LISTED {
        document.paragraph(language.of(text::ENCLOSED_RECORDS_FURTHER_LOGINS));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_is_compared_as_exactly_as_the_order_and_the_clock_give_it() {
        for (is_whole_minute, second, accuracy_ms, comparison, is_exact) in [
            (false, "00", 0, "same second", true),
            (true, "00", 0, "same minute", true),
            (true, "59", 0, "same minute", true),
            (false, "05", 5000, "within the clock's error", true),
            (false, "06", 5000, "different time", false),
        ] {
            let ordered = AddressUse {
                port: Some(7),
                at: Timestamp::parse_rfc3339("2026-12-01T20:14:00Z").ok(),
                is_whole_minute,
            };

            let login: AnswerRecord = serde_json::from_value(serde_json::json!({
                "account": "user", "kind": "ip", "value": "192.0.2.7", "port": 7, "record": "0b1c",
                "at": format!("2026-12-01T20:14:{second}Z"), "accuracy_ms": accuracy_ms,
            }))
            .expect("a record");
            let said = Comparison::new(ordered, &login).describe(Language::English);
            assert_eq!(said, format!("same port, {comparison}"));
            assert_eq!(ordered.is_matched_by(&login), is_exact, "{comparison}");

            let named = ordered.describe(Language::English);
            assert_eq!(
                named.contains("20:14 UTC (the whole minute)"),
                is_whole_minute
            );
        }
    }
}
