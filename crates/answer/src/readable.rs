//! `answer.pdf`: a letter that restates the order and its result, the records of each account, and a certificate of
//! authenticity. The letter and the certificate are signed by a person, outside this program.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_types::{Category, Timestamp};

use crate::authenticity::CertificateText;
use crate::cover::{Cover, Lookup, Period};
use crate::grounds::{Grounds, translate_citation};
use crate::heading::{BLANK, CLOSING, GREETING, Heading};
use crate::language::Language;
use crate::letter::{Letter, MAY_LACK_RECORDS};
use crate::loss::{self, Statements};
use crate::package::{AnswerRecord, ListedFile, NOT_KNOWN};
use crate::pdf::{Document, PrintedPdf};
use crate::storage::format_storage;

const ACCOUNT: [&str; 3] = ["Account", "Compte", "Konto"];
const DATA: [&str; 3] = ["Data", "Données", "Daten"];
const STORED: [&str; 3] = ["Stored (UTC)", "Stockage (UTC)", "Gespeichert (UTC)"];

/// The certificate's last statement, which introduces the list of files.
const FILES_CERTIFIED: [&str; 3] = [
    "The files below contain the same records. Their SHA-256 hashes show whether they have been changed.",
    "Les fichiers ci-dessous contiennent les mêmes données. Leur empreinte SHA-256 permet de vérifier qu'ils n'ont pas été modifiés.",
    "Die folgenden Dateien enthalten dieselben Datensätze. Ihre SHA-256-Prüfsummen zeigen, ob sie verändert wurden.",
];

/// The remark that explains code points in square brackets.
pub(crate) const ESCAPES: [&str; 3] = [
    "Characters that this document cannot show are printed as Unicode code points in square brackets. The files records.csv and records.json contain the original characters.",
    "Les caractères que ce document ne peut pas afficher sont remplacés par leur point de code Unicode entre crochets. Les fichiers records.csv et records.json contiennent les caractères d'origine.",
    "Zeichen, die dieses Dokument nicht darstellen kann, stehen als Unicode-Codepunkte in eckigen Klammern. Die Dateien records.csv und records.json enthalten die ursprünglichen Zeichen.",
];

/// The contents of `answer.pdf`.
pub(crate) struct AnswerDocument<'a> {
    pub(crate) heading: &'a Heading,
    pub(crate) cover: &'a Cover,
    pub(crate) language: Language,
    /// The records, sorted by account, kind and time.
    pub(crate) records: &'a [AnswerRecord],
}

impl AnswerDocument<'_> {
    /// Renders `answer.pdf` for `request`. The certificate of authenticity at its end lists
    /// `files`.
    pub(crate) fn print(&self, request: &str, files: &[ListedFile]) -> PrintedPdf {
        let mut document = Document::new();
        self.add_letter(&mut document);
        if !self.records.is_empty() {
            document.new_page();
            self.add_record_tables(&mut document);
        }
        document.new_page();
        self.add_certificate(&mut document, request, files);
        document.finish(&self.heading.reference)
    }

    fn say(&self, texts: [&'static str; 3]) -> &'static str {
        self.language.of(texts)
    }

    fn add_letter(&self, document: &mut Document) {
        let shared = self.records.iter().filter(|record| record.may_be_shared());
        let letter = Letter::Answer {
            records: self.records.len(),
            without_port: shared.count(),
        };
        document.letterhead(&self.heading.sender);
        document.paragraph(&self.heading.authority);
        document.space(6.0);
        document.paragraph(&self.language.date(self.heading.written_at));
        document.title(letter.subject(self.language));
        document.facts(&order_facts(self.heading, self.cover, self.language));
        document.paragraph(self.say(GREETING));
        self.add_findings(
            document,
            [
                "In response to your order, we have searched our records for the following data:",
                "En exécution de votre injonction, nous avons recherché les données suivantes :",
                "auf Ihre Anordnung haben wir nach folgenden Daten gesucht:",
            ],
        );
        if !document.escaped().is_empty() {
            document.paragraph(self.say(ESCAPES));
        }
        let body = letter.body(&Grounds::default(), self.language);
        // The signature must not stand alone on a page.
        document.keep_together(85.0 + 27.0 * body.len() as f32);
        for paragraph in &body {
            document.paragraph(paragraph);
        }
        document.text(self.say(CLOSING));
        document.signature(&self.heading.signature_lines(self.language));
    }

    /// Adds the answer as an annex to the letter about its whole order.
    pub(crate) fn add_annex(
        &self,
        document: &mut Document,
        title: &str,
        request: &str,
        files: &[ListedFile],
    ) {
        document.new_page();
        document.title(title);
        self.add_findings(
            document,
            [
                "We have searched our records for the following data:",
                "Nous avons recherché les données suivantes :",
                "Wir haben nach folgenden Daten gesucht:",
            ],
        );
        if self.records.iter().any(AnswerRecord::may_be_shared) {
            document.paragraph(self.say(crate::letter::SHARED_ADDRESS));
        }
        if !self.records.is_empty() {
            self.add_record_tables(document);
        }
        document.new_page();
        self.add_certificate(document, request, files);
    }

    /// Adds what was looked up and found, after the sentence `opening`.
    fn add_findings(&self, document: &mut Document, opening: [&'static str; 3]) {
        let counts = self.count_records();
        self.add_results(document, opening, &counts);
        self.add_identifiers(document);
        for search in &self.cover.addresses {
            search.add_to(document, self.records, self.language);
        }
        self.add_limits(document, &counts);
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
    fn add_results(
        &self,
        document: &mut Document,
        opening: [&'static str; 3],
        counts: &Counts<'_>,
    ) {
        let mut periods: BTreeMap<(&str, Category), BTreeSet<Period>> = BTreeMap::new();
        for asked in &self.cover.asked {
            let key = (asked.account.as_str(), asked.kind);
            periods.entry(key).or_default().insert(asked.period);
        }
        if periods.is_empty() {
            return;
        }
        document.paragraph(self.say(opening));
        let when = if self.cover.is_current {
            ["As of (UTC)", "Situation au (UTC)", "Stand (UTC)"]
        } else {
            [
                "Period searched (UTC)",
                "Période examinée (UTC)",
                "Durchsuchter Zeitraum (UTC)",
            ]
        };
        let write = |searched: Period| {
            if self.cover.is_current {
                format_minute(searched.from)
            } else {
                format_period(searched)
            }
        };
        let heads = [ACCOUNT, DATA, when, ["Records", "Résultats", "Datensätze"]];
        let none = self.say(["none", "aucun", "keine"]);
        let rows = periods.into_iter().map(|((account, kind), periods)| {
            let periods: Vec<String> = periods.into_iter().map(write).collect();
            let count = counts.get(&(account, kind.as_str()));
            [
                format_account(account, self.language),
                self.kind_label(kind).to_owned(),
                periods.join("; "),
                count.map_or(none.to_owned(), usize::to_string),
            ]
        });
        let heads = heads.map(|head| self.say(head));
        document.table([125.0, 110.0, 175.0, 65.0], heads, rows);
    }

    /// Adds a table of the order's phone numbers and IP addresses, each with the account that it
    /// led to. An order that names accounts has no such table.
    fn add_identifiers(&self, document: &mut Document) {
        let matches: BTreeSet<(&str, &str)> = self
            .records
            .iter()
            .filter_map(|record| Some((record.found_by.as_deref()?, record.account.as_str())))
            .collect();
        if matches.is_empty() {
            return;
        }
        let named = [
            "Phone number or IP address in your order",
            "Numéro ou adresse IP indiqué dans votre injonction",
            "Telefonnummer oder IP-Adresse in Ihrer Anordnung",
        ];
        let account = ["Account found", "Compte trouvé", "Gefundenes Konto"];
        let rows = matches
            .into_iter()
            .map(|(named, account)| [named.to_owned(), format_account(account, self.language)]);
        document.table([300.0, 175.0], [self.say(named), self.say(account)], rows);
    }

    /// Adds paragraphs that explain empty results and the limits of the answer's coverage.
    fn add_limits(&self, document: &mut Document, counts: &Counts<'_>) {
        let is_missing = |lookup: &Lookup| {
            !counts.contains_key(&(lookup.account.as_str(), lookup.kind.as_str()))
        };
        if self.cover.asked.iter().any(is_missing) {
            document.paragraph(self.say([
                "Where the table says \"none\", we found no such records of that account for that period.",
                "Lorsque le tableau indique « aucun », nous n'avons trouvé aucune donnée de ce type pour ce compte et cette période.",
                "Wo die Tabelle „keine“ nennt, haben wir zu diesem Konto und Zeitraum keine solchen Daten gefunden.",
            ]));
        }
        if self.cover.may_lack_records {
            document.paragraph(self.say(MAY_LACK_RECORDS));
        }
        if let Some(reservation) = self.loss_reservation() {
            document.paragraph(&reservation);
        }
        if self.records.iter().any(AnswerRecord::is_phone) {
            document.paragraph(self.say([
                "The times of a phone number are those that our service gave for a confirmation, an end or a new number. The start and the end of a period are known only to the minute. Where no end was reported, we have none on record, which does not prove that the account still has the number. A number can pass to another person without our knowledge.",
                "Les dates d'un numéro de téléphone sont celles que notre service a indiquées pour une confirmation, une fin ou un nouveau numéro. Le début et la fin d'une période ne sont connus qu'à la minute près. Lorsqu'aucune fin n'a été signalée, nous n'en avons enregistré aucune, ce qui ne prouve pas que le compte a encore ce numéro. Un numéro peut être attribué à une autre personne sans que nous le sachions.",
                "Die Zeiten einer Telefonnummer sind die, die unser Dienst für eine Bestätigung, ein Ende oder eine neue Nummer angegeben hat. Beginn und Ende eines Zeitraums sind nur auf die Minute genau bekannt. Wo ein Ende nicht gemeldet wurde, haben wir keines verzeichnet; das beweist nicht, dass das Konto die Nummer noch hat. Eine Nummer kann ohne unser Wissen auf eine andere Person übergehen.",
            ]));
        }
        if let Some(custody) = self.cover.custody {
            let covered = self.say(crate::letter::COVERED);
            document.paragraph(&format!("{covered} {custody}."));
        }
        if !self.cover.left_out.is_empty() {
            document.text(self.say([
                "Your order also names the following, which this answer does not cover:",
                "Votre injonction désigne aussi les éléments suivants, sur lesquels cette réponse ne porte pas :",
                "Ihre Anordnung nennt außerdem Folgendes, das diese Antwort nicht umfasst:",
            ]));
            let indented = |name: &String| format!("    {name}");
            let names: Vec<String> = self.cover.left_out.iter().map(indented).collect();
            document.paragraph(&names.join("\n"));
        }
    }

    fn loss_reservation(&self) -> Option<String> {
        let is_found = |record: &AnswerRecord| record.found_by.is_some();
        let statements = Statements {
            has_records: !self.records.is_empty(),
            has_numbers: self.records.iter().any(AnswerRecord::is_phone),
            has_search: !self.cover.addresses.is_empty() || self.records.iter().any(is_found),
        };
        loss::full_reservation(&self.cover.losses, statements, self.language)
    }

    fn add_record_tables(&self, document: &mut Document) {
        document.title(self.say(["Records", "Données communiquées", "Datensätze"]));
        for account_records in self.records.chunk_by(|a, b| a.account == b.account) {
            document.heading(&format_account(&account_records[0].account, self.language));
            if let Some(found_by) = &account_records[0].found_by {
                let label = self.say(["Found by:", "Trouvé par :", "Gefunden über:"]);
                document.text(&format!("{label} {found_by}"));
            }
            for kind_records in account_records.chunk_by(|a, b| a.kind == b.kind).rev() {
                if kind_records[0].kind == Category::Ip.as_str() {
                    self.add_addresses(document, kind_records);
                } else {
                    self.add_numbers(document, kind_records);
                }
            }
        }
    }

    fn add_numbers(&self, document: &mut Document, records: &[AnswerRecord]) {
        let heads = [
            self.say(["Phone number", "Numéro de téléphone", "Telefonnummer"]),
            self.say(["From (UTC)", "Depuis (UTC)", "Von (UTC)"]),
            self.say(["Until (UTC)", "Jusqu'au (UTC)", "Bis (UTC)"]),
            self.say(STORED),
        ];
        let rows = records.iter().map(|record| {
            let from = record.from.as_ref().unwrap_or(&record.at);
            let mut end = self.format_end(record);
            if record.has_uncertain_period(self.cover) {
                end.push_str(self.say([" (uncertain)", " (incertain)", " (unsicher)"]));
            }
            [
                record.value.clone(),
                format_instant(from),
                end,
                format_storage(record, self.language),
            ]
        });
        document.table([97.0, 100.0, 158.0, 120.0], heads, rows);
    }

    /// Formats what is known about the end of a phone number. A number without a reported end may
    /// have passed to somebody else, so it is never described as being in use.
    fn format_end(&self, record: &AnswerRecord) -> String {
        match (&record.until, &record.at_least_until, &record.from) {
            (Some(until), ..) => format_instant(until),
            (None, Some(until), _) => {
                let at_least = self.say(["at least", "au moins", "mindestens"]);
                format!("{at_least} {}", format_instant(until))
            }
            (None, None, Some(_)) => {
                let confirmed = Timestamp::parse_rfc3339(&record.at)
                    .map_or_else(|_| record.at.clone(), |at| self.language.date(at));
                self.say([
                    "confirmed on {}; no end was reported",
                    "confirmé le {} ; aucune fin n'a été signalée",
                    "bestätigt am {}; ein Ende wurde nicht gemeldet",
                ])
                .replace("{}", &confirmed)
            }
            (None, None, None) => self.say(["unknown", "inconnu", "unbekannt"]).to_owned(),
        }
    }

    fn add_addresses(&self, document: &mut Document, records: &[AnswerRecord]) {
        let heads = [
            self.say(["IP address", "Adresse IP", "IP-Adresse"]),
            self.say(["Time (UTC)", "Heure (UTC)", "Zeit (UTC)"]),
            self.say(["Source port", "Port source", "Quellport"]),
            self.say(["Protocol", "Protocole", "Protokoll"]),
            self.say(STORED),
        ];
        let unknown = self.say(["unknown", "inconnu", "unbekannt"]);
        let rows = records.iter().map(|record| {
            let port = record.port.map(|port| port.to_string());
            [
                record.value.clone(),
                format_instant(&record.at),
                port.unwrap_or_else(|| unknown.to_owned()),
                record.transport.as_deref().unwrap_or(unknown).to_owned(),
                format_storage(record, self.language),
            ]
        });
        // An address must never be broken over two lines, so the times make room for IPv6.
        let widths = if records.iter().any(|record| record.value.contains(':')) {
            [202.0, 83.0, 55.0, 55.0, 80.0]
        } else {
            [90.0, 135.0, 65.0, 60.0, 125.0]
        };
        document.table(widths, heads, rows);
    }

    fn add_certificate(&self, document: &mut Document, request: &str, files: &[ListedFile]) {
        let text = CertificateText::for_answer(self.cover, self.language);
        let usual_title = self.say([
            "Certificate of authenticity",
            "Attestation d'authenticité",
            "Echtheitsbescheinigung",
        ]);
        document.letterhead(&self.heading.sender);
        document.title(text.title.as_deref().unwrap_or(usual_title));
        let count = [
            "Number of records:",
            "Nombre de données :",
            "Anzahl der Datensätze:",
        ];
        let id = [
            "Request in our log:",
            "Demande dans notre journal :",
            "Vorgang in unserem Protokoll:",
        ];
        let mut facts = self.heading.references(self.language).to_vec();
        facts.push((self.say(id), request.to_owned()));
        facts.push((self.say(count), self.records.len().to_string()));
        document.facts(&facts);
        document.paragraph(self.say([
            "I certify the following:",
            "J'atteste ce qui suit :",
            "Ich bescheinige Folgendes:",
        ]));
        let reservation = self.cover.may_lack_records.then_some(MAY_LACK_RECORDS);
        let statements = text
            .statements_about(self.records, self.language)
            .into_iter()
            .chain(reservation.map(|text| self.say(text).to_owned()))
            .chain(self.loss_reservation())
            .chain([self.say(FILES_CERTIFIED).to_owned()]);
        for (number, statement) in (1..).zip(statements) {
            document.paragraph(&format!("{number}. {statement}"));
        }
        let heads = [self.say(["File", "Fichier", "Datei"]), "SHA-256"];
        let rows = files
            .iter()
            .map(|file| [file.name.clone(), file.sha256.clone()]);
        document.table([100.0, 375.0], heads, rows);
        let place = self.say(["Place and date:", "Lieu et date :", "Ort und Datum:"]);
        // The signature must be on the same page as the declaration that it confirms.
        document.keep_together(90.0 + 50.0 * text.declaration.len() as f32);
        for paragraph in &text.declaration {
            document.paragraph(paragraph);
        }
        document.space(14.0);
        document.text(&format!("{place} {}", BLANK.repeat(5)));
        document.signature(&self.heading.signature_lines(self.language));
    }

    fn kind_label(&self, kind: Category) -> &'static str {
        self.say(match kind {
            Category::Ip => ["IP addresses", "Adresses IP", "IP-Adressen"],
            Category::Phone if self.cover.is_current => [
                "Number on record",
                "Numéro enregistré",
                "Hinterlegte Nummer",
            ],
            Category::Phone => ["Phone numbers", "Numéros de téléphone", "Telefonnummern"],
        })
    }
}

/// Returns the order's facts, each with its label.
pub(crate) fn order_facts(
    heading: &Heading,
    cover: &Cover,
    language: Language,
) -> Vec<(&'static str, String)> {
    let optional = [
        (
            [
                "Order issued on",
                "Injonction émise le",
                "Anordnung erlassen am",
            ],
            cover.issued_at.map(|at| language.date(at)),
        ),
        (
            ["Legal basis:", "Base légale :", "Rechtsgrundlage:"],
            cover
                .legal_basis
                .as_deref()
                .map(|cited| translate_citation(cited, language)),
        ),
        (
            [
                "Period ordered (UTC):",
                "Période demandée (UTC) :",
                "Verlangter Zeitraum (UTC):",
            ],
            cover.ordered.map(format_period),
        ),
    ];
    let known = optional
        .into_iter()
        .filter_map(|(label, value)| Some((language.of(label), value?)));
    let references = heading.references(language);
    references.into_iter().chain(known).collect()
}

/// The number of records of each account and kind.
type Counts<'a> = BTreeMap<(&'a str, &'a str), usize>;

/// Formats an account for the letter. An unknown account is described in the letter's language.
pub(crate) fn format_account(account: &str, language: Language) -> String {
    let unknown = language.of(["Account not known", "Compte inconnu", "Konto nicht bekannt"]);
    match account.strip_prefix(NOT_KNOWN) {
        Some(person) if person.starts_with(" (") => format!("{unknown}{person}"),
        _ => account.to_owned(),
    }
}

/// Formats an RFC 3339 time in UTC for people, without the `T` and the `Z`.
pub(crate) fn format_instant(text: &str) -> String {
    text.trim_end_matches('Z').replacen('T', " ", 1)
}

/// Formats a time for people, without its seconds if they are zero.
pub(crate) fn format_minute(at: Timestamp) -> String {
    let text = format_instant(&at.to_string());
    text.strip_suffix(":00").unwrap_or(&text).to_owned()
}

pub(crate) fn format_period(period: Period) -> String {
    format!(
        "{} – {}",
        format_minute(period.from),
        format_minute(period.to)
    )
}
