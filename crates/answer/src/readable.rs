//! The annex of an answer: what was looked up, the records of each account, and a certificate of
//! authenticity. A person signs the certificate, outside this program.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_types::{Category, Timestamp};

use crate::authenticity::CertificateText;
use crate::cover::{Cover, Lookup, Period};
use crate::grounds::translate_citation;
use crate::heading::{BLANK, Heading};
use crate::language::Language;
use crate::package::{AccountName, AnswerRecord, ListedFile};
use crate::pdf::{Cell, Document, Paragraph};
use crate::record_words::{UNKNOWN, describe_end, describe_event, format_time};
use crate::storage::format_storage;
use crate::users;

const ACCOUNT: [&str; 3] = ["Account", "Compte", "Konto"];
const DATA: [&str; 3] = ["Data", "Données", "Daten"];
const STORED: [&str; 3] = ["Stored (UTC)", "Stockage (UTC)", "Gespeichert (UTC)"];

/// The certificate's last statement, which introduces the list of files.
const FILES_CERTIFIED: [&str; 3] = [
    "The files below contain the same records. Their SHA-256 hashes show whether they have been changed.",
    "Les fichiers ci-dessous contiennent les mêmes données. Leur empreinte SHA-256 permet de vérifier qu'ils n'ont pas été modifiés.",
    "Die folgenden Dateien enthalten dieselben Datensätze. Ihre SHA-256-Prüfsummen zeigen, ob sie verändert wurden.",
];

/// The certificate's statement if records may have been hidden or lost. The letter has the reason.
const MAY_BE_INCOMPLETE: [&str; 3] = [
    "These records may be incomplete or out of date. The notes in our letter say why, and are part of this certificate.",
    "Ces données peuvent être incomplètes ou périmées. Les remarques de notre lettre en donnent la raison et font partie de cette attestation.",
    "Diese Datensätze können unvollständig oder überholt sein. Die Hinweise in unserem Schreiben nennen den Grund und sind Teil dieser Bescheinigung.",
];

/// The remark that explains code points in square brackets.
pub(crate) const ESCAPES: [&str; 3] = [
    "Characters that this document cannot show are printed as Unicode code points in square brackets. The files records.csv and records.json contain the original characters.",
    "Les caractères que ce document ne peut pas afficher sont remplacés par leur point de code Unicode entre crochets. Les fichiers records.csv et records.json contiennent les caractères d'origine.",
    "Zeichen, die dieses Dokument nicht darstellen kann, stehen als Unicode-Codepunkte in eckigen Klammern. Die Dateien records.csv und records.json enthalten die ursprünglichen Zeichen.",
];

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
            for search in &self.cover.addresses {
                search.add_to(document, self.records, self.language);
            }
            self.add_record_tables(document);
        });
        document.space(6.0);
        document.together(|document| self.add_certificate(document, request, files));
    }

    fn say(&self, texts: [&'static str; 3]) -> &'static str {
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
        document.table([105.0, 115.0, 190.0, 65.0], heads, rows);
    }

    fn explain_empty_lookups(&self, document: &mut Document, counts: &Counts<'_>) {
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
    }

    fn add_record_tables(&self, document: &mut Document) {
        for records in self.records.chunk_by(|a, b| a.account == b.account) {
            let account = format_account(&records[0].account, self.language);
            document.section(&account, &continued(&account, self.language), |document| {
                if let Some(found_by) = &records[0].found_by {
                    let label = self.say(["Found by:", "Trouvé par :", "Gefunden über:"]);
                    document.text(&format!("{label} {found_by}"));
                }
                for user in users::of_account(records, self.language) {
                    self.add_user(document, &account, &user);
                }
            });
        }
        if self.records.iter().any(AnswerRecord::is_phone) {
            document.paragraph(self.say([
                "Our service gave the times of a phone number. Its start and end are known only to the minute.",
                "Les dates d'un numéro proviennent de notre service. Son début et sa fin sont connus à la minute près.",
                "Die Zeiten einer Nummer hat unser Dienst angegeben. Beginn und Ende sind nur minutengenau bekannt.",
            ]));
        }
        let has_error = |record: &AnswerRecord| record.accuracy_ms.is_some_and(|error| error > 0);
        if self.records.iter().any(has_error) {
            document.paragraph(self.say([
                "The value after ± is the possible error of the clock, as our service gave it.",
                "La valeur qui suit ± est l'erreur possible de l'horloge, telle que notre service l'a indiquée.",
                "Der Wert nach ± ist die mögliche Abweichung der Uhr, wie unser Dienst sie angegeben hat.",
            ]));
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
            ["Phone number", "Numéro", "Telefonnummer"],
            ["From (UTC)", "Depuis (UTC)", "Von (UTC)"],
            [
                "Last confirmed (UTC)",
                "Dernière confirmation (UTC)",
                "Zuletzt bestätigt (UTC)",
            ],
            ["Until (UTC)", "Jusqu'au (UTC)", "Bis (UTC)"],
            STORED,
        ];
        let label = self.say([
            "last confirmation:",
            "dernière confirmation :",
            "letzte Bestätigung:",
        ]);
        let rows = records.iter().map(|record| {
            let first = format_storage(record, self.language);
            let last = record
                .last_record()
                .map(|last| format!("{label} {}", format_storage(&last, self.language)));
            let stored = [first].into_iter().chain(last).map(Paragraph::Plain);
            [
                Cell::from(record.value.clone()),
                format_instant(record.from.as_ref().unwrap_or(&record.at)).into(),
                format_instant(record.last_confirmed_at()).into(),
                describe_end(record, self.cover, self.language).into(),
                Cell(stored.collect()),
            ]
        });
        let heads = heads.map(|head| self.say(head));
        document.table([88.0, 70.0, 102.0, 90.0, 125.0], heads, rows);
    }

    fn add_addresses(&self, document: &mut Document, records: &[AnswerRecord]) {
        let heads = [
            ["IP address", "Adresse IP", "IP-Adresse"],
            ["Time (UTC)", "Heure (UTC)", "Zeit (UTC)"],
            ["Source port", "Port source", "Quellport"],
            ["Protocol", "Protocole", "Protokoll"],
            ["Event", "Événement", "Ereignis"],
            STORED,
        ];
        let unknown = self.say(UNKNOWN);
        let rows = records.iter().map(|record| {
            let port = record.port.map(|port| port.to_string());
            [
                record.value.clone(),
                format_time(record),
                port.unwrap_or_else(|| unknown.to_owned()),
                record.transport.as_deref().unwrap_or(unknown).to_owned(),
                describe_event(record, self.language).to_owned(),
                format_storage(record, self.language),
            ]
        });
        let heads = heads.map(|head| self.say(head));
        document.table([84.0, 102.0, 55.0, 55.0, 62.0, 117.0], heads, rows);
    }

    fn add_certificate(&self, document: &mut Document, request: &str, files: &[ListedFile]) {
        let text = CertificateText::for_answer(self.cover, self.language);
        let usual_title = self.say([
            "Certificate of authenticity",
            "Attestation d'authenticité",
            "Echtheitsbescheinigung",
        ]);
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
        let provider = self.say(["Provider:", "Fournisseur :", "Anbieter:"]);
        let [yours, ours, _] = self.heading.references(self.language);
        let mut facts = vec![yours, ours];
        if !self.heading.sender.is_empty() {
            facts.insert(0, (provider, self.heading.sender.join(", ")));
        }
        facts.push((self.say(id), request.to_owned()));
        facts.push((self.say(count), self.records.len().to_string()));
        document.facts(&facts);
        document.paragraph(self.say([
            "I certify the following:",
            "J'atteste ce qui suit :",
            "Ich bescheinige Folgendes:",
        ]));
        let may_be_incomplete = self.cover.may_lack_records || !self.cover.losses.is_empty();
        let mut statements = text.statements_about(self.records, self.language);
        statements.extend(may_be_incomplete.then(|| self.say(MAY_BE_INCOMPLETE).to_owned()));
        for (number, statement) in (1..).zip(&statements) {
            document.paragraph(&format!("{number}. {statement}"));
        }
        let place = self.say(["Place and date:", "Lieu et date :", "Ort und Datum:"]);
        // The signature must be on the same page as the statements that precede it.
        document.together(|document| {
            let number = statements.len() + 1;
            document.paragraph(&format!("{number}. {}", self.say(FILES_CERTIFIED)));
            let heads = [self.say(["File", "Fichier", "Datei"]), "SHA-256"];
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
    match AccountName::from_listed(account) {
        AccountName::Unknown(subject) => format!("{unknown} ({subject})"),
        AccountName::Known(account) => account,
    }
}

/// Returns the heading with which a section goes on after a page break.
pub(crate) fn continued(heading: &str, language: Language) -> String {
    let remark = language.of(["continued", "suite", "Fortsetzung"]);
    format!("{heading} ({remark})")
}

/// Formats an RFC 3339 time in UTC for people, without the `T` and the `Z`.
pub(crate) fn format_instant(text: &str) -> String {
    text.trim_end_matches('Z').replacen('T', " ", 1)
}

/// Formats an RFC 3339 time in UTC for people, without its seconds if they are zero.
pub(crate) fn format_briefly(text: &str) -> String {
    let text = format_instant(text);
    text.strip_suffix(":00").unwrap_or(&text).to_owned()
}

/// Formats a time for people, without its seconds if they are zero.
pub(crate) fn format_minute(at: Timestamp) -> String {
    format_briefly(&at.to_string())
}

pub(crate) fn format_period(period: Period) -> String {
    format!(
        "{} – {}",
        format_minute(period.from),
        format_minute(period.to)
    )
}
