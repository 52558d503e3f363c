//! Lays out the letter that answers a whole order: a table of its targets, the reasons for refusals, and an annex for
//! each request whose records are enclosed.

use std::collections::BTreeSet;

use bailiwick_types::Category;

use super::{Enclosure, Outcome, Outline, Status, outcomes, words};
use crate::cover::Cover;
use crate::heading::{CLOSING, GREETING};
use crate::letter::MAY_LACK_RECORDS;
use crate::loss::{self, Statements};
use crate::pdf::{Document, PrintedPdf};
use crate::readable::{AnswerDocument, ESCAPES, format_account, format_period, order_facts};
use crate::unsearched;

/// Prints the letter. An enclosure is left out unless the outline lists its request as opened.
pub fn print(outline: &Outline, enclosures: &[Enclosure]) -> PrintedPdf {
    let annexes = (outline.parts.iter().enumerate())
        .filter(|(_, part)| part.status == Status::Opened)
        .filter_map(|(number, part)| {
            let enclosure = enclosures.iter().find(|it| it.request == part.request)?;
            Some((number, enclosure))
        });
    let letter = OrderLetter {
        outline,
        annexes: annexes.collect(),
        outcomes: outcomes(outline, enclosures),
    };
    let mut document = Document::new();
    letter.add_letter(&mut document);
    for (part, enclosure) in &letter.annexes {
        let annex = AnswerDocument {
            heading: &outline.heading,
            // The letter's table already says what became of the other targets.
            cover: &Cover {
                left_out: Vec::new(),
                ..enclosure.cover.clone()
            },
            language: outline.language,
            records: &enclosure.records,
        };
        let title = letter.about_part(words::ANNEX, *part);
        let request = enclosure.request.to_string();
        annex.add_annex(&mut document, &title, &request, &enclosure.files);
    }
    document.finish(&outline.heading.reference)
}

struct OrderLetter<'a> {
    outline: &'a Outline,
    /// The enclosures, each after the position of its part.
    annexes: Vec<(usize, &'a Enclosure)>,
    outcomes: Vec<BTreeSet<Outcome>>,
}

impl OrderLetter<'_> {
    fn say(&self, texts: [&'static str; 3]) -> &'static str {
        self.outline.language.of(texts)
    }

    fn has(&self, is_wanted: impl Fn(&Outcome) -> bool) -> bool {
        self.outcomes.iter().flatten().any(is_wanted)
    }

    fn add_letter(&self, document: &mut Document) {
        let outline = self.outline;
        let heading = &outline.heading;
        let language = outline.language;
        let is_partial = self.has(|outcome| *outcome == Outcome::Open);
        document.letterhead(&heading.sender);
        document.paragraph(&heading.authority);
        document.space(6.0);
        document.paragraph(&language.date(heading.written_at));
        document.title(self.say(if is_partial {
            words::PARTIAL_TITLE
        } else {
            words::TITLE
        }));
        let cover = Cover {
            legal_basis: Some(outline.legal_basis.clone()),
            issued_at: outline.issued_at,
            ordered: outline.period,
            ..Cover::default()
        };
        document.facts(&order_facts(heading, &cover, language));
        document.paragraph(self.say(GREETING));
        document.paragraph(self.say(words::OPENING));
        self.add_table(document);

        let names_place = |outcome: &Outcome| {
            matches!(outcome, Outcome::Disclosed { .. }) || outcome.denial().is_some()
        };
        let denies_account = outline
            .targets
            .iter()
            .zip(&self.outcomes)
            .any(|(target, said)| {
                target.kind.is_none() && said.iter().any(|it| matches!(it, Outcome::NotHeld { .. }))
            });
        let may_lack_records = outline.may_lack_records
            || self.annexes.iter().any(|(_, it)| it.cover.may_lack_records);
        let has_result = self.has(|outcome| {
            !matches!(
                outcome,
                Outcome::Open | Outcome::Refused | Outcome::NotSearched
            )
        });
        if let Some(reservation) = self.loss_reservation().filter(|_| has_result) {
            document.paragraph(&reservation);
        }
        for (applies, remark) in [
            (may_lack_records && has_result, MAY_LACK_RECORDS),
            (is_partial, words::PARTIAL),
            (self.has(names_place), words::COVERAGE),
            (outline.period.is_some(), words::PERIOD_END),
            (denies_account, words::SPELLING),
            (!self.annexes.is_empty(), words::ANNEXES),
            (!document.escaped().is_empty(), ESCAPES),
        ] {
            if applies {
                document.paragraph(self.say(remark));
            }
        }
        self.add_gaps(document);
        self.add_refusals(document);
        document.keep_together(85.0);
        document.text(self.say(CLOSING));
        document.signature(&heading.signature_lines(language));
    }

    /// Returns the reservation of the table. Each annex has its own about its records.
    fn loss_reservation(&self) -> Option<String> {
        let outline = self.outline;
        let of_annexes = self.annexes.iter().flat_map(|(_, it)| &it.cover.losses);
        let losses: Vec<_> = outline.losses.iter().chain(of_annexes).copied().collect();
        let statements = Statements {
            has_search: outline.targets.iter().any(|target| target.kind.is_some()),
            ..Statements::default()
        };
        loss::full_reservation(&losses, statements, outline.language)
    }

    fn add_table(&self, document: &mut Document) {
        let language = self.outline.language;
        let mut rows = Vec::new();
        for (target, outcomes) in self.outline.targets.iter().zip(&self.outcomes) {
            for (number, outcome) in outcomes.iter().enumerate() {
                rows.push([
                    target.label(language),
                    outcome.label(language).to_owned(),
                    self.details(outcome, number > 0),
                ]);
            }
        }
        let heads = words::COLUMNS.map(|head| self.say(head));
        document.table([140.0, 90.0, 245.0], heads, rows.into_iter());
    }

    /// Fills the jurisdiction of a part and the number of its annex into a sentence.
    fn about_part(&self, texts: [&'static str; 3], part: usize) -> String {
        let annex = self
            .annexes
            .iter()
            .take_while(|(it, _)| *it != part)
            .count()
            + 1;
        self.say(texts)
            .replace("{place}", self.outline.parts[part].jurisdiction.as_str())
            .replace("{annex}", &annex.to_string())
    }

    /// Explains an outcome. `is_further` says that the target has an earlier line.
    fn details(&self, outcome: &Outcome, is_further: bool) -> String {
        let language = self.outline.language;
        let counted = |texts, count: &usize| self.say(texts).replace("{count}", &count.to_string());
        match outcome {
            Outcome::Disclosed {
                part,
                accounts,
                records,
                is_doubtful,
            } => {
                let names: Vec<String> = accounts
                    .iter()
                    .map(|account| format_account(account, language))
                    .collect();
                // The accounts come last, because their names could look like placeholders.
                let disclosed = self
                    .about_part(words::DISCLOSED, *part)
                    .replace("{count}", &records.to_string())
                    .replace("{accounts}", &names.join(", "));
                if *is_doubtful {
                    format!("{disclosed} {}", self.say(words::DOUBTFUL))
                } else {
                    disclosed
                }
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
                    counted(words::LEADS_TO_ACCOUNTS, matching),
                    self.not_held(*part)
                )
            }
            Outcome::SearchIncomplete { part } => self.about_part(words::INCOMPLETE, *part),
            Outcome::OtherPorts(count) => counted(words::OTHER_PORTS, count),
            Outcome::Ambiguous(count) if is_further => counted(words::OTHER_MATCHES, count),
            Outcome::Ambiguous(count) => counted(words::AMBIGUOUS, count),
            Outcome::NoneFits(count) => counted(crate::attribution::NONE_FITS, count),
            Outcome::SuccessiveHolders(count) => counted(words::SUCCESSIVE_HOLDERS, count),
            Outcome::AnsweredSeparately => self.say(words::SEPARATELY).to_owned(),
            Outcome::Open => self.say(words::OPEN).to_owned(),
            Outcome::Refused if is_further => self.say(words::REST_REFUSED).to_owned(),
            Outcome::Refused => self.say(words::REFUSED).to_owned(),
            Outcome::RestNotSearched => self.say(words::REST_NOT_SEARCHED).to_owned(),
            Outcome::NotSearched => self.say(words::NOT_SEARCHED).to_owned(),
        }
    }

    fn not_held(&self, part: usize) -> String {
        match &self.outline.parts[part].status {
            Status::NoData { kinds, period } => {
                let name = |kind: &Category| {
                    self.say(match kind {
                        Category::Phone => {
                            ["phone numbers", "numéros de téléphone", "Telefonnummern"]
                        }
                        Category::Ip => ["IP addresses", "adresses IP", "IP-Adressen"],
                    })
                };
                let kinds: Vec<&str> = kinds.iter().map(name).collect();
                self.about_part(words::NO_DATA, part)
                    .replace("{kinds}", &kinds.join(", "))
                    .replace("{period}", &format_period(*period))
            }
            Status::Searched(_) => self.about_part(words::NOBODY, part),
            _ => self.about_part(words::NONE_IN_ANNEX, part),
        }
    }

    fn add_gaps(&self, document: &mut Document) {
        let mut gaps = BTreeSet::new();
        for (target, outcomes) in self.outline.targets.iter().zip(&self.outcomes) {
            for outcome in outcomes {
                if let Outcome::SearchIncomplete { part } = outcome
                    && let Status::Searched(report) = &self.outline.parts[*part].status
                {
                    let all = report.gaps.iter().copied();
                    gaps.extend(all.filter(|gap| Some(gap.category) == target.kind));
                }
            }
        }
        if !gaps.is_empty() {
            document.heading(self.say(words::GAPS));
            for paragraph in unsearched::paragraphs(&Vec::from_iter(gaps), self.outline.language) {
                document.paragraph(&paragraph);
            }
        }
    }

    /// Adds each reason once, and in a sequence that does not depend on who refused.
    fn add_refusals(&self, document: &mut Document) {
        let refusals: BTreeSet<&Vec<String>> = (self.outline.parts.iter())
            .filter_map(|part| match &part.status {
                Status::Refused(reasons) => Some(reasons),
                _ => None,
            })
            .collect();
        if !self.has(|outcome| *outcome == Outcome::Refused) {
            return;
        }
        document.heading(self.say(words::REFUSAL));
        for paragraph in refusals.into_iter().flatten() {
            document.paragraph(paragraph);
        }
        document.paragraph(self.say(words::NO_INFERENCE));
    }
}
