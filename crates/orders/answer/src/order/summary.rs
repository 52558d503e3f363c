//! Sums up the records of one account for the first page: each phone number with its times, and the
//! latest IP addresses. Each is followed by its reservations.

use std::collections::BTreeMap;

use bailiwick_types::{Category, Timestamp};

use super::notes::Notes;
use super::words;
use crate::cover::Cover;
use crate::formatting::{format_briefly, format_instant};
use crate::language::Language;
use crate::language::Text;
use crate::last_address::describe_none;
use crate::pdf::Paragraph;
use crate::record::AnswerRecord;
use crate::record_words::{describe_end, describe_use, mark_uncertain};
use crate::texts::{last_address, order_summary as text};
use crate::{reservations, users};

/// The maximum number of one user's IP addresses on the first page. The annex has all of them.
const ADDRESSES_LISTED: usize = 3;

/// The paragraphs about one account, while they are collected.
pub(super) struct Summary<'a> {
    pub(super) cover: &'a Cover,
    /// The jurisdiction that keeps the records.
    pub(super) place: &'a str,
    /// The number of the annex that has the records.
    pub(super) annex: usize,
    /// The subject of a sentence which says that nothing was found.
    pub(super) search: &'a str,
    pub(super) language: Language,
    pub(super) notes: &'a mut Notes,
    pub(super) paragraphs: &'a mut Vec<Paragraph>,
}

/// The facts that decide which uses of an account's addresses the first page quotes.
struct Uses<'a> {
    /// The logins that come closest to the order's ports and times.
    closest: Vec<&'a AnswerRecord>,
    /// The time of the newest login, if the order asks for the last address.
    newest: Option<Timestamp>,
    /// Whether the order asks for the account's IP records.
    are_asked: bool,
}

impl Summary<'_> {
    /// Adds the results for `account`. `records` are its records, sorted as a package sorts them.
    pub(super) fn add_account(&mut self, account: &str, records: &[AnswerRecord]) {
        let cover = self.cover;
        let language = self.language;
        let is_asked = |kind: Category| {
            cover
                .asked
                .iter()
                .any(|lookup| lookup.account == account && lookup.kind == kind)
        };
        let uses = Uses {
            closest: cover
                .addresses_of(account)
                .flat_map(|search| search.closest_logins(account, records))
                .collect(),
            newest: cover
                .last_address
                .as_ref()
                .and_then(|_| newest_login(records)),
            are_asked: is_asked(Category::Ip),
        };

        let users = users::of_account(records, self.language);

        // The reader must meet this warning before the records, which may be a stranger's.
        if users.iter().any(|user| user.introduction.is_some()) {
            let reservation = language.of(users::DIFFERENT_PEOPLE).to_owned();
            for Paragraph::Plain(note) | Paragraph::Bold(note) in self.notes.cite(vec![reservation])
            {
                self.paragraphs.push(Paragraph::Bold(note));
            }
        }

        for user in &users {
            self.paragraphs
                .extend(user.introduction.clone().map(Paragraph::Bold));
            let (numbers, addresses): (Vec<&AnswerRecord>, Vec<&AnswerRecord>) =
                user.records.iter().partition(|record| record.is_phone());
            for number in &numbers {
                self.add_number(number);
            }
            let about_all = reservations::of_numbers(&numbers, language);
            self.paragraphs.extend(self.notes.cite(about_all));

            self.add_addresses(&addresses, &uses);
        }

        let search = self.search;
        let place = self.place;
        if is_asked(Category::Phone) && !records.iter().any(AnswerRecord::is_phone) {
            self.add(if cover.is_current {
                words::no_current_number(language, search, place)
            } else {
                words::no_number(language, search, place, self.annex)
            });
        }

        if uses.are_asked && records.iter().all(AnswerRecord::is_phone) {
            self.add(match cover.last_address {
                Some(_) => describe_none(search, place, language),
                None => words::no_address(language, search, place, self.annex),
            });
        }
    }

    fn add(&mut self, text: String) {
        self.paragraphs.push(Paragraph::Plain(text));
    }

    fn add_value(&mut self, label: Text, value: &str) {
        let label = self.language.of(label);
        self.paragraphs
            .push(Paragraph::Bold(format!("{label} {value}")));
    }

    fn add_reservations(&mut self, records: &[&AnswerRecord]) {
        let of_record =
            |record: &&AnswerRecord| reservations::of_record(record, self.cover, self.language);
        let texts = records.iter().flat_map(of_record).collect();
        self.paragraphs.extend(self.notes.cite(texts));
    }

    fn add_number(&mut self, record: &AnswerRecord) {
        let say = |texts| self.language.of(texts);

        // The start of a period is the minute of its first confirmation, which may not be enclosed.
        let minute = |instant: &str| instant.get(..16).map(str::to_owned);
        let first = match &record.from {
            Some(from) if minute(from) != minute(&record.at) => from,
            _ => &record.at,
        };

        let last = record.last_confirmed_at();
        let confirmed = if first == last {
            words::confirmed(self.language, &format_briefly(first))
        } else {
            words::confirmed_again(self.language, &format_briefly(first), &format_briefly(last))
        };

        let end = describe_end(record, self.cover, self.language);
        let is_clause = record.doubt.is_some() || record.elsewhere.confirmed_again.is_some();
        let end = match (&record.until, &record.at_least_until, &record.from) {
            _ if is_clause => end,
            (None, None, Some(_)) => end,
            (None, None, None) => words::end(self.language, &end),
            (Some(_), ..) => words::until(self.language, self.place, &end),
            (None, Some(bound), _) => {
                let bound =
                    format_briefly(bound) + mark_uncertain(record, self.cover, self.language);
                words::at_least_until(self.language, self.place, &bound)
            }
        };

        let times = format!("{confirmed}{} {end}.", say(text::SEMICOLON));
        self.add_value(words::NUMBER, &record.value);
        self.add(times);
        self.add_reservations(&[record]);
    }

    /// Adds the last address on record, those by which the account was found, and then the latest.
    fn add_addresses(&mut self, records: &[&AnswerRecord], uses: &Uses<'_>) {
        let mut by_address = BTreeMap::<&str, Vec<&AnswerRecord>>::new();
        for record in records {
            by_address.entry(&record.value).or_default().push(record);
        }

        let is_newest =
            |login: &AnswerRecord| uses.newest.is_some() && uses.newest == newest_login([login]);
        let mut addresses: Vec<Vec<&AnswerRecord>> = by_address.into_values().collect();
        addresses.sort_by_cached_key(|logins| {
            let last = logins[logins.len() - 1];
            std::cmp::Reverse((
                is_newest(last),
                last.is_of_target(),
                format_instant(&last.at),
            ))
        });

        let further = addresses.split_off(addresses.len().min(ADDRESSES_LISTED));
        for logins in &addresses {
            let last = logins[logins.len() - 1];
            if is_newest(last) {
                let heading = last_address::heading(self.language, self.place, &last.value);
                self.paragraphs.push(Paragraph::Bold(heading));
            } else {
                self.add_value(words::ADDRESS, &last.value);
            }

            self.add_uses(logins, uses);
            self.add_reservations(logins);
        }

        if !further.is_empty() {
            self.add(words::further_addresses(self.language, further.len()));
            self.add_reservations(&further.concat());
        }
    }

    /// Quotes the uses of one address that the order asks about. `logins` are sorted by time, and
    /// there is at least one.
    fn add_uses(&mut self, logins: &[&AnswerRecord], uses: &Uses<'_>) {
        let language = self.language;
        let last = logins[logins.len() - 1];
        let last_use = describe_use(last, language);
        if uses.newest.is_some() {
            return self.add(last_address::last_used(language, &last_use));
        }

        let mut closest = uses.closest.clone();
        closest.retain(|login| logins.contains(login));
        for login in &closest {
            let is_match = self
                .cover
                .addresses
                .iter()
                .filter(|search| search.is_login_of(&login.account, login))
                .flat_map(|search| &search.ordered)
                .any(|used| used.is_matched_by(login));

            let sentence = if is_match {
                words::matching_use
            } else {
                words::closest_use
            };
            self.add(sentence(language, &describe_use(login, language)));
        }

        // The account may have used the address again after the order's period.
        if closest.is_empty() || (uses.are_asked && !closest.contains(&last)) {
            self.add(words::latest_use(language, &last_use));
        }
    }
}

/// Returns the time of the newest IP record.
pub(super) fn newest_login<'a>(
    records: impl IntoIterator<Item = &'a AnswerRecord>,
) -> Option<Timestamp> {
    records
        .into_iter()
        .filter(|record| !record.is_phone())
        .filter_map(|login| Timestamp::parse_rfc3339(&login.at).ok())
        .max()
}
