//! Lays out an answer: a letter whose table gives the result for each target, the reasons for
//! refusals, and an annex for each request whose records are enclosed.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use bailiwick_types::{Category, Timestamp};

use super::notes::{Notes, is_result};
use super::summary::{Summary, newest_login};
use super::{Enclosure, Outcome, Outline, Status, outcomes, single, words};
use crate::cover::{AddressSearch, Cover};
use crate::formatting::format_account;
use crate::grounds::Grounds;
use crate::heading::{BLANK, CLOSING, GREETING, Heading};
use crate::language::Language;
use crate::language::Text;
use crate::last_address::describe_none;
use crate::letter::{COVERED, Letter};
use crate::pdf::{Cell, Document, Paragraph, PrintedPdf};
use crate::readable::ListedFile;
use crate::readable::{Annex, ESCAPES, format_period, order_facts};
use crate::record::AnswerRecord;
use crate::reservations;
use crate::spelling::OddSpelling;
use crate::texts::order_letter as text;

/// The number of paragraphs that stay on one page with the signature.
const PARAGRAPHS_WITH_SIGNATURE: usize = 3;

/// Prints the letter. An enclosure is left out unless the outline lists its request as opened.
#[deprecated(note = "only `bailiwick_casework::gate` writes to an authority")]
pub fn print(outline: &Outline, enclosures: &[Enclosure]) -> PrintedPdf {
    OrderLetter::new(&outline.mentioned(), enclosures, None).print()
}

/// Prints the `answer.pdf` of the package for `request`. Its certificate lists `files`.
pub(crate) fn print_package(
    heading: &Heading,
    cover: &Cover,
    language: Language,
    request: &str,
    records: &[AnswerRecord],
    files: &[ListedFile],
) -> PrintedPdf {
    let (outline, enclosure) = single::describe(heading, cover, language, records, files);
    OrderLetter::new(&outline, &[enclosure], Some(request)).print()
}

pub(super) struct OrderLetter<'a> {
    pub(super) outline: &'a Outline,
    /// The enclosures, each after the position of its part.
    pub(super) annexes: Vec<(usize, &'a Enclosure)>,
    pub(super) outcomes: Vec<BTreeSet<Outcome>>,
    /// The positions of the parts on which the table's results rest.
    pub(super) shown_parts: BTreeSet<usize>,
    /// The request whose package the letter belongs to, unless it answers the whole order.
    package: Option<&'a str>,
}

/// The notes and the accounts that the rows of the table have given so far.
struct Shown<'a> {
    notes: Notes,
    /// Each account with the position of the part that has its records.
    accounts: BTreeSet<(usize, &'a str)>,
}

impl<'a> OrderLetter<'a> {
    fn new(outline: &'a Outline, enclosures: &'a [Enclosure], package: Option<&'a str>) -> Self {
        let parts = outline.parts.iter().enumerate();
        let annexes = parts
            .filter(|(_, part)| part.status == Status::Opened)
            .filter_map(|(number, part)| {
                let is_its = |enclosure: &&Enclosure| enclosure.request == part.request;
                Some((number, enclosures.iter().find(is_its)?))
            });
        let mut letter = Self {
            outline,
            annexes: annexes.collect(),
            outcomes: outcomes(outline, enclosures),
            shown_parts: BTreeSet::new(),
            package,
        };
        letter.shown_parts = letter.parts_with_results();

        letter
    }

    fn print(&self) -> PrintedPdf {
        let outline = self.outline;
        let mut document = Document::for_answer();
        self.add_letter(&mut document);

        for (part, enclosure) in &self.annexes {
            let annex = Annex {
                heading: &outline.heading,
                cover: &enclosure.cover,
                language: outline.language,
                records: &enclosure.records,
            };
            let title = words::annex(
                self.outline.language,
                self.annex_number(*part),
                self.place(*part),
            );

            let request = enclosure.request.to_string();
            let request = self.package.unwrap_or(&request);
            annex.add_to(&mut document, &title, request, &enclosure.files);
        }

        document.finish(&outline.heading.reference)
    }

    pub(super) fn say(&self, texts: Text) -> &'static str {
        self.outline.language.of(texts)
    }

    fn has(&self, is_wanted: impl Fn(&Outcome) -> bool) -> bool {
        self.outcomes.iter().flatten().any(is_wanted)
    }

    /// Returns whether the letter gives a phone number, or says whose a number in the order is.
    fn has_numbers(&self) -> bool {
        let mut records = self.annexes.iter().flat_map(|(_, annex)| &annex.records);
        let mut targets = self.outline.targets.iter().zip(&self.outcomes);
        records.any(AnswerRecord::is_phone)
            || targets.any(|(target, outcomes)| {
                target.kind == Some(Category::Phone) && outcomes.iter().any(is_result)
            })
    }

    /// Returns the enclosure of the part at this position.
    pub(super) fn enclosure(&self, part: usize) -> Option<&'a Enclosure> {
        let annex = self.annexes.iter().find(|(number, _)| *number == part);
        annex.map(|(_, enclosure)| *enclosure)
    }

    /// Returns what an enclosure says about the target at `position`, if that is an IP address.
    pub(super) fn address_search(
        &self,
        position: usize,
        enclosure: &'a Enclosure,
    ) -> Option<&'a AddressSearch> {
        let target = &self.outline.targets[position];
        enclosure
            .cover
            .addresses
            .iter()
            .find(|search| target.kind.is_some() && search.address.to_string() == target.name)
    }

    fn add_letter(&self, document: &mut Document) {
        let outline = self.outline;
        let heading = &outline.heading;
        let language = outline.language;
        let is_partial = self.has(|outcome| *outcome == Outcome::Open);
        document.letterhead(&heading.sender);
        document.paragraph(&heading.authority);
        document.paragraph(&language.date(heading.written_at));
        document.title(self.say(if is_partial || outline.leaves_out_places {
            words::PARTIAL_TITLE
        } else {
            words::TITLE
        }));

        let cover = Cover {
            legal_basis: Some(outline.legal_basis.clone()).filter(|cited| !cited.is_empty()),
            issued_at: outline.issued_at,
            order_date: outline.order_date,
            ordered: outline.period,
            unsearched_before: outline.unsearched_before,
            ..Cover::default()
        };
        document.facts(&order_facts(heading, &cover, language));
        document.paragraph(self.say(GREETING));

        document.paragraph(self.say(match self.package {
            Some(_) => words::PACKAGE_OPENING,
            None => words::OPENING,
        }));

        let mut remarks = self.about_extent();
        if self.has_numbers() {
            remarks.push(self.say(words::ON_RECORD).to_owned());
        }

        remarks.extend(match self.package {
            Some(_) => self.remarks_on_package(),
            None => self.remarks_on_order(is_partial),
        });

        let reasons = self.reasons();
        let sign = |document: &mut Document| {
            document.text(self.say(CLOSING));
            document.signature(&heading.signature_lines(language));
        };

        // The signature must not stand alone on a page.
        let following = if remarks.is_empty() && reasons.is_empty() {
            document.measure(|trial| {
                trial.space(10.0);
                trial.paragraph(self.say(ESCAPES));
                sign(trial);
            })
        } else {
            0.0
        };

        let heads = words::COLUMNS.map(|head| self.say(head));
        let rows = self.rows().into_iter();
        document.table_before(following, [92.0, 78.0, 305.0], heads, rows);
        if !document.escaped().is_empty() {
            remarks.push(self.say(ESCAPES).to_owned());
        }

        let first_reason = remarks.len();
        let paragraphs: Vec<(usize, String)> = (0..).zip([remarks, reasons].concat()).collect();
        let add = |document: &mut Document, paragraphs: &[(usize, String)]| {
            for (number, paragraph) in paragraphs {
                if *number == first_reason {
                    document.heading(self.say(words::REFUSAL));
                }
                document.paragraph(paragraph);
            }
        };

        let (first, last) =
            paragraphs.split_at(paragraphs.len().saturating_sub(PARAGRAPHS_WITH_SIGNATURE));
        add(document, first);
        document.together(|document| {
            add(document, last);
            sign(document);
        });
    }

    /// Returns the paragraphs that follow the table in the answer to a whole order.
    fn remarks_on_order(&self, is_partial: bool) -> Vec<String> {
        let outline = self.outline;
        let names_place = |outcome: &Outcome| {
            matches!(outcome, Outcome::Disclosed { .. }) || outcome.denial().is_some()
        };
        let is_not_held = |outcome: &Outcome| matches!(outcome, Outcome::NotHeld { .. });
        let denies_account = outline
            .targets
            .iter()
            .zip(&self.outcomes)
            .any(|(target, said)| target.kind.is_none() && said.iter().any(is_not_held));

        let paragraph = |sentences: &[(bool, Text)]| {
            let applicable = sentences.iter().filter(|(applies, _)| *applies);
            let texts: Vec<&str> = applicable.map(|(_, texts)| self.say(*texts)).collect();
            (!texts.is_empty()).then(|| texts.join(" "))
        };
        let paragraphs = [
            paragraph(&[
                (is_partial, words::PARTIAL),
                (outline.leaves_out_places, words::SOME_PLACES),
            ]),
            paragraph(&[
                (self.has(names_place), words::COVERAGE),
                (outline.period.is_some(), words::PERIOD_END),
                (denies_account, words::SPELLING),
            ]),
            paragraph(&[(!self.annexes.is_empty(), words::ANNEXES)]),
        ];
        paragraphs.into_iter().flatten().collect()
    }

    /// Returns the paragraphs that follow the table in the letter of a package.
    fn remarks_on_package(&self) -> Vec<String> {
        let mut remarks = Vec::new();
        for (_, Enclosure { cover, records, .. }) in &self.annexes {
            let covered = self.say(COVERED);
            remarks.extend(cover.custody.map(|place| format!("{covered} {place}.")));
            if let Some(ordered) = cover.ordered {
                let is_partial = cover.asked.iter().any(|lookup| {
                    ordered.from.minute() < lookup.period.from.minute()
                        || lookup.period.to.minute() < ordered.to.minute()
                });
                remarks.extend(is_partial.then(|| self.say(words::PART_OF_PERIOD).to_owned()));
                remarks.push(self.say(words::PERIOD_END).to_owned());
            }

            if !cover.left_out.is_empty() {
                let names = cover.left_out.join("\n    ");
                remarks.push(format!("{}\n    {names}", self.say(words::LEFT_OUT)));
            }

            // The table has the reservation about addresses without a port.
            let letter = Letter::Answer {
                records: records.len(),
                without_port: 0,
            };
            let sentences = letter.body(&Grounds::default(), self.outline.language);
            remarks.push(sentences.join(" "));
        }

        remarks
    }

    /// Returns one row for each target, with a tier for each statement about it.
    fn rows(&self) -> Vec<Vec<[Cell; 3]>> {
        let language = self.outline.language;
        let mut shown = Shown {
            notes: Notes::new(language),
            accounts: BTreeSet::new(),
        };

        let mut rows = Vec::new();
        for (position, target) in self.outline.targets.iter().enumerate() {
            let mut stated = BTreeSet::new();
            let mut name = Cell::from(target.label(language));
            let mut row = Vec::new();
            for (number, (outcome, has_label)) in self.statements(position).into_iter().enumerate()
            {
                let explanation = self.details(position, outcome, number > 0);
                let mut details = vec![Paragraph::Plain(explanation)];
                let mut times = self.about_times(position, outcome);
                times.retain(|sentence| stated.insert(sentence.clone()));
                details.extend(times.into_iter().map(Paragraph::Plain));
                details.extend(self.results(position, outcome, &mut shown));
                details.extend(shown.notes.cite(self.of_outcome(position, outcome)));

                let label = has_label.then(|| Cell::from(outcome.label(language).to_owned()));
                row.push([
                    std::mem::take(&mut name),
                    label.unwrap_or_default(),
                    Cell(details),
                ]);
            }

            rows.push(row);
        }

        rows
    }

    /// Returns the statements about a target in the sequence of its row, each with whether it has
    /// its own label. "Disclosed" replaces only "Not held", and the annex with the newest use comes
    /// first.
    fn statements(&self, position: usize) -> Vec<(&Outcome, bool)> {
        let is_account = self.outline.targets[position].kind.is_none();
        let mut outcomes = Vec::from_iter(&self.outcomes[position]);
        outcomes.sort_by_cached_key(|outcome| {
            let rank = match outcome {
                Outcome::Disclosed { .. } => 0,
                Outcome::NotHeld { .. } => 1,
                _ => 2,
            };
            (rank, Reverse(self.last_use(outcome)))
        });

        let continues = |outcome: &Outcome| match outcome {
            // A number or an address can lead to another person in each part.
            Outcome::Disclosed { .. } => is_account,
            Outcome::NotHeld { .. } => true,
            _ => false,
        };

        outcomes
            .into_iter()
            .enumerate()
            .map(|(number, outcome)| (outcome, number == 0 || !continues(outcome)))
            .collect()
    }

    /// Returns the earliest last use among a statement's accounts, if it discloses an address of
    /// each.
    pub(super) fn last_use(&self, outcome: &Outcome) -> Option<Timestamp> {
        let Outcome::Disclosed { part, accounts, .. } = outcome else {
            return None;
        };
        let records = &self.enclosure(*part)?.records;
        accounts
            .iter()
            .map(|account| newest_login(records.iter().filter(|record| record.account == *account)))
            .min()?
    }

    /// Returns the results themselves, if the outcome discloses records of the target at
    /// `position`.
    fn results(&self, position: usize, outcome: &Outcome, shown: &mut Shown<'a>) -> Vec<Paragraph> {
        let mut paragraphs = Vec::new();
        let Outcome::Disclosed {
            part,
            accounts,
            is_doubtful,
            ..
        } = outcome
        else {
            return paragraphs;
        };

        let Some(enclosure) = self.enclosure(*part) else {
            return paragraphs;
        };

        let language = self.outline.language;
        let search = self.address_search(position, enclosure);
        let mut by_account: Vec<(&str, &[AnswerRecord])> = enclosure
            .records
            .chunk_by(|a, b| a.account == b.account)
            .map(|records| (records[0].account.as_str(), records))
            .filter(|(account, _)| accounts.contains(*account))
            .collect();

        // The annex also names the accounts to which the address led, but which have no records.
        let linked = search.iter().flat_map(|search| &search.accounts);
        let others = linked.filter(|account| !accounts.contains(*account));
        by_account.extend(others.map(|account| (account.as_str(), &[][..])));

        for (account, records) in by_account.iter().copied() {
            let name = format_account(account, language);

            if !shown.accounts.insert((*part, account)) {
                paragraphs.push(Paragraph::Plain(words::results_above(language, &name)));
                // The reservations about the target's own records affect this row too.
                let notes = records
                    .iter()
                    .filter(|record| record.value == self.outline.targets[position].name)
                    .flat_map(|record| reservations::of_record(record, &enclosure.cover, language));
                paragraphs.extend(shown.notes.cite(notes.collect()));
            } else {
                paragraphs.extend(
                    (by_account.len() > 1)
                        .then(|| Paragraph::Bold(words::results_for(language, &name))),
                );

                let mut summary = Summary {
                    cover: &enclosure.cover,
                    place: self.place(*part),
                    annex: self.annex_number(*part),
                    search: &self.name_search(*part),
                    language,
                    notes: &mut shown.notes,
                    paragraphs: &mut paragraphs,
                };
                summary.add_account(account, records);
            }

            let mut doubts = search.map_or_else(Vec::new, |search| {
                search.reservations(account, &enclosure.records, language)
            });
            let doubt = self.say(words::DOUBTFUL);
            match doubts.first_mut() {
                _ if !is_doubtful => {}
                Some(reason) => *reason = format!("{doubt} {reason}"),
                None => doubts.push(doubt.to_owned()),
            }

            let link = (self.outline.targets[position].name.as_str(), account);
            let cover = &enclosure.cover;
            let records = &enclosure.records;
            doubts.extend(crate::links::reservations(cover, link, records, language));
            paragraphs.extend(shown.notes.cite(doubts));
        }

        paragraphs
    }

    /// Returns the jurisdiction of a part, or a blank for a package whose cover names none.
    pub(super) fn place(&self, part: usize) -> &str {
        let has_none = |enclosure: &Enclosure| enclosure.cover.custody.is_none();
        if self.package.is_some() && self.enclosure(part).is_some_and(has_none) {
            return BLANK;
        }
        self.outline.parts[part].jurisdiction.as_str()
    }

    /// Returns the number of a part's annex.
    fn annex_number(&self, part: usize) -> usize {
        1 + self
            .annexes
            .iter()
            .take_while(|(other, _)| *other != part)
            .count()
    }

    /// Asks for what would single out an account for the target at `position`.
    fn question(&self, position: usize) -> &'static str {
        self.say(match self.outline.targets[position].kind {
            Some(Category::Phone) => words::ASK_FOR_TIME,
            _ => words::ASK_FOR_PORT,
        })
    }

    /// Explains that `count` accounts match the target at `position`, and that not all are named.
    fn ambiguous(&self, position: usize, count: usize, is_further: bool) -> String {
        let target = &self.outline.targets[position];
        let language = self.outline.language;
        let question = self.question(position);
        if !is_further {
            return format!("{} {question}", words::ambiguous(language, count));
        }

        let others = format!("{} {question}", self.say(words::OTHER_MATCHES));
        let is_in_note = self
            .named_accounts(position)
            .into_iter()
            .filter_map(|(_, cover, _)| cover.links.fits.get(&target.name))
            .flat_map(|counts| [counts.chosen_among, counts.successive_holders])
            .any(|noted| usize::try_from(noted) == Ok(count));
        if is_in_note {
            return others;
        }

        format!("{} {others}", words::match_count(language, count))
    }

    /// Returns the accounts that are disclosed for the target at `position`, each with the position
    /// and the cover of its part.
    pub(super) fn named_accounts(&self, position: usize) -> Vec<(usize, &'a Cover, &str)> {
        let mut named = Vec::new();
        for outcome in &self.outcomes[position] {
            if let Outcome::Disclosed { part, accounts, .. } = outcome
                && let Some(enclosure) = self.enclosure(*part)
            {
                for account in accounts {
                    named.push((*part, &enclosure.cover, account.as_str()));
                }
            }
        }
        named
    }

    /// Explains an outcome. `is_further` says that the target at `position` has an earlier line.
    fn details(&self, position: usize, outcome: &Outcome, is_further: bool) -> String {
        let language = self.outline.language;

        match outcome {
            Outcome::Disclosed {
                part,
                accounts,
                records,
                ..
            } => {
                let names: Vec<String> = accounts
                    .iter()
                    .map(|account| format_account(account, language))
                    .collect();
                let place = self.place(*part);
                let annex = self.annex_number(*part);
                words::disclosed(language, &names.join(", "), place, *records, annex)
            }
            Outcome::NotHeld { part } => self.not_held(*part),
            Outcome::NothingOfAccount { part } => {
                format!(
                    "{} {}",
                    self.say(words::LEADS_TO_ACCOUNT),
                    self.not_held(*part)
                )
            }
            Outcome::NothingOfAccounts { part, matching } => {
                format!(
                    "{} {}",
                    words::leads_to_accounts(language, *matching),
                    self.not_held(*part)
                )
            }
            Outcome::SearchIncomplete { part } => words::incomplete(language, self.place(*part)),
            Outcome::FormerHolder { part, holder } => self
                .enclosure(*part)
                .and_then(|enclosure| enclosure.cover.former_holders.get(*holder))
                .map(|holder| holder.sentence(language))
                .unwrap_or_default(),
            Outcome::OtherPorts(count) => words::other_ports(language, *count),
            Outcome::Ambiguous(count) => self.ambiguous(position, *count, is_further),
            Outcome::Shared => format!("{} {}", self.say(words::SHARED), self.question(position)),
            Outcome::NoneFits(count) => crate::texts::attribution::none_fits(language, *count),
            Outcome::SuccessiveHolders(count) => words::successive_holders(language, *count),
            Outcome::NoneFitsAnywhere => self.say(words::NONE_FITS_ANYWHERE).to_owned(),
            Outcome::NotEnclosed => self.say(words::NOT_ENCLOSED).to_owned(),
            Outcome::Unassigned { part } => words::unassigned(language, self.annex_number(*part)),
            Outcome::Unreadable { part } => words::unreadable(language, self.annex_number(*part)),
            Outcome::Open => self.say(words::OPEN).to_owned(),
            Outcome::Refused if is_further => self.say(words::REST_REFUSED).to_owned(),
            Outcome::Refused => self.say(words::REFUSED).to_owned(),
            Outcome::RestNotSearched => self.say(words::REST_NOT_SEARCHED).to_owned(),
            Outcome::NotSearched => self.say(words::NOT_SEARCHED).to_owned(),
            Outcome::OddSpelling => {
                let name = &self.outline.targets[position].name;
                OddSpelling::of(name)
                    .map(|odd| odd.not_searched(name, language))
                    .unwrap_or_default()
            }
        }
    }

    /// Says that a part has no records of a target. The jurisdiction may have older addresses than
    /// the last one, so an order for that has its own sentence.
    fn not_held(&self, part: usize) -> String {
        let language = self.outline.language;
        let place = self.place(part);
        let search = self.name_search(part);
        if self.cutoff(part).is_some() {
            let no_address = describe_none(&search, place, language);
            if !self.asks_for_numbers(part) {
                return no_address;
            }

            return format!(
                "{} {no_address}",
                words::no_current_number(language, &search, place)
            );
        }

        match &self.outline.parts[part].status {
            Status::NoData { kinds, period } => {
                let name = |kind: &Category| {
                    self.say(match kind {
                        Category::Phone => text::PHONE,
                        Category::Ip => text::IP,
                    })
                };
                let kinds: Vec<&str> = kinds.iter().map(name).collect();

                words::no_data(
                    language,
                    &search,
                    place,
                    &kinds.join(", "),
                    &format_period(*period),
                )
            }
            Status::Searched(_) => words::nobody(language, &search, place),
            _ => words::none_in_annex(language, &search, place, self.annex_number(part)),
        }
    }

    /// Returns each reason for a refusal once, and in a sequence that does not depend on who
    /// refused.
    fn reasons(&self) -> Vec<String> {
        if !self.has(|outcome| *outcome == Outcome::Refused) {
            return Vec::new();
        }

        let refusals: BTreeSet<&Vec<String>> = self
            .outline
            .parts
            .iter()
            .filter_map(|part| match &part.status {
                Status::Refused(reasons) => Some(reasons),
                _ => None,
            })
            .collect();

        let last = self.say(words::NO_INFERENCE).to_owned();
        refusals
            .into_iter()
            .flatten()
            .cloned()
            .chain([last])
            .collect()
    }
}
