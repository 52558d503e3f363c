//! The annex of an answer: what was looked up, the records of each account, and a certificate of
//! authenticity. A person signs the certificate, outside this program.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_types::{Category, Timestamp};
use serde::{Deserialize, Serialize};

use crate::cover::{CertificateText, Cover, Lookup, Period};
use crate::formatting::{
    continued, format_account, format_briefly, format_instant, format_minute, name_search,
};
use crate::grounds::translate_citation;
use crate::heading::{BLANK, Heading};
use crate::language::Language;
use crate::language::Text;
use crate::last_address::format_cutoff;
use crate::pdf::{Cell, Document, Paragraph};
use crate::record::AnswerRecord;
use crate::record_words::{UNKNOWN, describe_end, describe_event, format_time};
use crate::storage::format_storage;
use crate::texts::annex as text;
pub(crate) use crate::texts::annex::ESCAPES;
use crate::texts::last_address;
use crate::{stretches, users};

/// The annex with the records of one request.
pub(crate) struct Annex<'a> {
    pub(crate) heading: &'a Heading,
    pub(crate) cover: &'a Cover,
    pub(crate) language: Language,
    /// The records, sorted by account, user, kind and time.
    pub(crate) records: &'a [AnswerRecord],
}

impl Annex<'_> {
    /// Adds the annex on a new page. The certificate of authenticity at its end lists `files`.
    pub(crate) fn add_to(
        &self,
        document: &mut Document,
        title: &str,
        request: &str,
        files: &[ListedFile],
    ) {
        document.new_page();
        document.use_compact_type();
        document.title(title);
        document.continued_as(&continued(title, self.language), |document| {
            let counts = self.count_records();
            self.add_lookups(document, &counts);
            self.explain_empty_lookups(document, &counts);
            self.count_matched_logins(document);
            for search in &self.cover.addresses {
                search.add_to(document, self.records, self.language);
            }
            self.add_record_tables(document);
        });
        document.space(8.0);
        document.together(|document| self.add_certificate(document, request, files));
    }

    fn say(&self, texts: Text) -> &'static str {
        self.language.of(texts)
    }

    /// Counts the records of each account and kind.
    fn count_records(&self) -> Counts<'_> {
        let mut counts = Counts::new();
        for record in self.records {
            let key = (record.account.as_str(), record.kind.as_str());
            *counts.entry(key).or_default() += 1;
        }
        counts
    }

    /// Adds a table of the accounts, kinds and periods that were looked up, with the number of
    /// records found.
    fn add_lookups(&self, document: &mut Document, counts: &Counts<'_>) {
        let mut periods: BTreeMap<(&str, Category), BTreeSet<Period>> = BTreeMap::new();
        for asked in &self.cover.asked {
            let key = (asked.account.as_str(), asked.kind);
            periods.entry(key).or_default().insert(asked.period);
        }

        if periods.is_empty() {
            return;
        }

        let when = if self.cover.is_current {
            text::AS_OF_UTC
        } else {
            text::PERIOD_SEARCHED_UTC
        };

        let write = |kind: Category, searched: Period| {
            if kind == Category::Ip && self.cover.last_address.is_some() {
                last_address::up_to(self.language, &format_cutoff(searched.to))
            } else if self.cover.is_current {
                format_minute(searched.from)
            } else {
                format_period(searched)
            }
        };

        let heads = [text::ACCOUNT, text::DATA, when, text::RECORDS];

        // Nobody knows to which account and kind an unreadable record belongs.
        let none = self.say(match self.cover.unreadable_records {
            0 => text::NONE,
            _ => text::NONE_READABLE,
        });
        let rows = periods.into_iter().map(|((account, kind), periods)| {
            let periods: Vec<String> = periods
                .into_iter()
                .map(|period| write(kind, period))
                .collect();
            let count = counts.get(&(account, kind.as_str()));

            [
                format_account(account, self.language),
                self.kind_label(kind).to_owned(),
                periods.join("; "),
                count.map_or(none.to_owned(), usize::to_string),
            ]
        });
        let heads = heads.map(|head| self.say(head));
        document.table([105.0, 115.0, 190.0, 65.0], heads, rows);
    }

    fn explain_empty_lookups(&self, document: &mut Document, counts: &Counts<'_>) {
        let is_missing = |lookup: &Lookup| {
            !counts.contains_key(&(lookup.account.as_str(), lookup.kind.as_str()))
        };
        if !self.cover.asked.iter().any(is_missing) {
            return;
        }

        if self.cover.unreadable_records > 0 {
            document.paragraph(self.say(text::MAY_BE_UNREADABLE));
        } else {
            let search = name_search(self.cover.searched_at, self.language);
            document.paragraph(&text::where_table_says_none(self.language, &search));
        }
    }

    /// Accounts for the logins that the table of lookups lacks, because the order asks only for
    /// numbers.
    fn count_matched_logins(&self, document: &mut Document) {
        let asked = &self.cover.asked;
        if asked.is_empty() || asked.iter().any(|lookup| lookup.kind == Category::Ip) {
            return;
        }
        let is_match = |record: &&AnswerRecord| !record.is_phone() && record.found_by.is_some();
        let count = self.records.iter().filter(is_match).count();
        if count > 0 {
            document.paragraph(&text::matched_logins(self.language, count));
        }
    }

    fn add_record_tables(&self, document: &mut Document) {
        for records in self.records.chunk_by(|a, b| a.account == b.account) {
            let account = format_account(&records[0].account, self.language);
            document.section(&account, &continued(&account, self.language), |document| {
                if let Some(found_by) = &records[0].found_by {
                    let label = self.say(text::FOUND_BY);
                    document.text(&format!("{label} {found_by}"));
                }
                for user in users::of_account(records, self.language) {
                    self.add_user(document, &account, &user);
                }
            });
        }

        let has = |applies: fn(&AnswerRecord) -> bool| self.records.iter().any(applies);
        let has_error = has(|record| record.accuracy_ms.is_some_and(|error| error > 0));

        // Edges up to 1.7.0 stored these values as defaults, and a record does not show its release.
        let has_default = has(|record| {
            record.transport.as_deref() == Some("tcp") || record.event.as_deref() == Some("login")
        });
        let remarks: Vec<&str> = [
            (has(AnswerRecord::is_phone), text::SERVICE_GAVE_TIMES_PHONE),
            (has_error, text::VALUE_AFTER_POSSIBLE_ERROR),
            (has_default, text::DEFAULTS),
        ]
        .into_iter()
        .filter(|(applies, _)| *applies)
        .map(|(_, remark)| self.say(remark))
        .collect();
        if !remarks.is_empty() {
            document.paragraph(&remarks.join(" "));
        }
    }

    fn add_user(&self, document: &mut Document, account: &str, user: &users::User<'_>) {
        let mut continuation = continued(account, self.language);
        if let Some(introduction) = &user.introduction {
            document.keep_together(80.0);
            document.text(introduction);
            continuation = format!("{continuation} – {introduction}");
        }
        document.continued_as(&continuation, |document| {
            for records in user.records.chunk_by(|a, b| a.kind == b.kind).rev() {
                if records[0].is_phone() {
                    self.add_numbers(document, records);
                } else {
                    self.add_addresses(document, records);
                }
            }
        });
    }

    fn add_numbers(&self, document: &mut Document, records: &[AnswerRecord]) {
        let heads = [
            text::PHONE_NUMBER,
            text::FROM_UTC,
            text::LAST_CONFIRMED_UTC,
            text::UNTIL_UTC,
            text::STORED,
        ];

        let label = self.say(text::LAST_CONFIRMATION);
        let rows = records.iter().map(|record| {
            let first = format_storage(record, self.language);
            let last = record
                .last_record()
                .map(|last| format!("{label} {}", format_storage(&last, self.language)));
            let mut from = record
                .from
                .as_deref()
                .map_or_else(|| format_instant(&record.at), format_briefly);
            if record.elsewhere.may_start_earlier {
                from = text::or_earlier(self.language, &from);
            }

            let stored = [first].into_iter().chain(last).map(Paragraph::Plain);
            [
                Cell::from(record.value.clone()),
                from.into(),
                format_instant(record.last_confirmed_at()).into(),
                describe_end(record, self.cover, self.language).into(),
                Cell(stored.collect()),
            ]
        });
        let heads = heads.map(|head| self.say(head));
        document.table([98.0, 64.0, 98.0, 110.0, 105.0], heads, rows);
    }

    fn add_addresses(&self, document: &mut Document, records: &[AnswerRecord]) {
        let heads = [
            text::IP_ADDRESS,
            text::TIME_UTC,
            text::SOURCE_PORT,
            text::PROTOCOL,
            text::EVENT,
            text::STORED,
        ];

        let unknown = self.say(UNKNOWN);
        let line = |name: String, record: &AnswerRecord| {
            let port = record.port.map(|port| port.to_string());
            let transport = record
                .transport
                .as_deref()
                .filter(|word| *word != "unknown");
            [
                name,
                format_time(record),
                port.unwrap_or_else(|| unknown.to_owned()),
                transport.unwrap_or(unknown).to_owned(),
                describe_event(record, self.language).to_owned(),
                format_storage(record, self.language),
            ]
            .map(Cell::from)
        };

        let account = &records[0].account;
        let searches: Vec<_> = self.cover.addresses_of(account).collect();
        let closest: Vec<_> = searches
            .iter()
            .flat_map(|search| search.closest_logins(account, records))
            .collect();
        let stretches = stretches::of_user(records, |login| {
            self.cover.last_address.is_some()
                || closest.contains(&login)
                || searches.iter().any(|search| search.has_ordered_time(login))
        });
        if stretches.len() < records.len() {
            document.keep_together(80.0);
            document.paragraph(self.say(text::STRETCHES));
        }

        let rows = stretches.iter().map(|stretch| {
            let mut lines = vec![line(stretch.first.value.clone(), stretch.first)];
            if stretch.count > 1 {
                lines.push(line(
                    text::last_of(self.language, stretch.count),
                    stretch.last,
                ));
            }

            lines
        });
        let heads = heads.map(|head| self.say(head));
        document.table_before(0.0, [78.0, 117.0, 63.0, 52.0, 60.0, 105.0], heads, rows);
    }

    fn add_certificate(&self, document: &mut Document, request: &str, files: &[ListedFile]) {
        let text = CertificateText::for_answer(self.cover, self.language);
        let usual_title = self.say(text::CERTIFICATE_OF_AUTHENTICITY);
        document.title(text.title.as_deref().unwrap_or(usual_title));

        let count = text::NUMBER_OF_RECORDS;
        let id = text::REQUEST_IN_OUR_LOG;
        let provider = self.say(text::PROVIDER);
        let [yours, ours, _] = self.heading.references(self.language);
        let mut facts = vec![yours, ours];
        if !self.heading.sender.is_empty() {
            facts.insert(0, (provider, self.heading.sender.join(", ")));
        }

        facts.push((self.say(id), request.to_owned()));
        facts.push((self.say(count), self.records.len().to_string()));
        document.facts(&facts);
        document.paragraph(self.say(text::I_CERTIFY_THE_FOLLOWING));

        let may_be_incomplete = self.cover.may_lack_records
            || self.cover.has_late_undoing
            || self.cover.unreadable_records > 0
            || !self.cover.losses.is_empty();
        let mut statements = text.statements_about(self.records, self.language);
        statements.extend(may_be_incomplete.then(|| self.say(text::MAY_BE_INCOMPLETE).to_owned()));

        for (number, statement) in (1..).zip(&statements) {
            document.paragraph(&format!("{number}. {statement}"));
        }

        let place = self.say(text::PLACE_AND_DATE);

        // The signature must be on the same page as the statements that precede it.
        document.together(|document| {
            let number = statements.len() + 1;
            document.paragraph(&format!("{number}. {}", self.say(text::FILES_CERTIFIED)));
            let heads = [self.say(text::FILE), "SHA-256"];
            let rows = files
                .iter()
                .map(|file| [file.name.clone(), file.sha256.clone()]);
            document.table([100.0, 375.0], heads, rows);

            for paragraph in &text.declaration {
                document.paragraph(paragraph);
            }

            document.space(4.0);
            document.text(&format!("{place} {}", BLANK.repeat(5)));
            document.signature(&self.heading.signature_lines(self.language));
        });
    }

    fn kind_label(&self, kind: Category) -> &'static str {
        self.say(match kind {
            Category::Ip if self.cover.last_address.is_some() => last_address::KIND,
            Category::Ip => text::KIND_LABEL_IP,
            Category::Phone if self.cover.is_current => text::KIND_LABEL_PHONE,
            Category::Phone => text::KIND_LABEL_PHONE_PHONE_NUMBERS,
        })
    }
}

/// A file as the manifest lists it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedFile {
    /// The file's name.
    pub name: String,
    /// The file's length in bytes.
    pub bytes: u64,
    /// The file's SHA-256 hash, as 64 hexadecimal digits.
    pub sha256: String,
}

/// Returns the order's facts, each with its label.
pub(crate) fn order_facts(
    heading: &Heading,
    cover: &Cover,
    language: Language,
) -> Vec<(&'static str, String)> {
    let optional = [
        (
            text::ORDER_ISSUED_ON,
            cover
                .order_date
                .map(|date| date.local)
                .or(cover.issued_at)
                .map(|at| language.date(at)),
        ),
        (
            text::LEGAL_BASIS,
            cover
                .legal_basis
                .as_deref()
                .map(|cited| translate_citation(cited, language)),
        ),
        (
            text::PERIOD_ORDERED,
            cover
                .unsearched_before
                .map(|_| language.of(text::ALL_ON_RECORD).to_owned()),
        ),
        // The policy or the time of entry can have set a bound, so it is not called "ordered".
        (
            text::PERIOD_CONSIDERED_UTC,
            cover.ordered.map(format_period),
        ),
    ];

    let known = optional
        .into_iter()
        .filter_map(|(label, value)| Some((language.of(label), value?)));
    let mut references = heading.references(language);

    // An order from east of UTC must not seem to have arrived before its own date.
    let day = |at: Timestamp| at.seconds() / 86_400;
    if let (Some(date), [.., (_, received)]) = (cover.order_date, &mut references)
        && day(heading.received_at) < day(date.local)
    {
        received.push_str(" (UTC)");
    }

    references.into_iter().chain(known).collect()
}

/// The number of records of each account and kind.
type Counts<'a> = BTreeMap<(&'a str, &'a str), usize>;

pub(crate) fn format_period(period: Period) -> String {
    format!(
        "{} – {}",
        format_minute(period.from),
        format_minute(period.to)
    )
}
