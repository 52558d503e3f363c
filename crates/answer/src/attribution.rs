//! Explains what links an account to an IP address in an order.
//!
//! Behind a carrier's NAT, a search also finds accounts that merely shared the address. Intake leaves
//! out those whose logins show other ports. The letter compares the opened logins of the rest with
//! the order, and says what it could not compare.

use std::net::IpAddr;
use std::time::Duration;

use bailiwick_types::Timestamp;

use crate::cover::{AddressSearch, AddressUse};
use crate::language::Language;
use crate::package::AnswerRecord;
use crate::pdf::Document;
use crate::readable::{continued, format_account, format_instant};
use crate::record_words::{describe_event, format_time};

/// The maximum number of logins of one account that the letter lists. The tables of records have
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
            Agreement::Same => ["same port", "même port", "gleicher Port"],
            Agreement::Different => ["different port", "port différent", "anderer Port"],
            _ => [
                "port not compared",
                "port non comparé",
                "Port nicht verglichen",
            ],
        });
        let second = language.of(match self.second {
            Agreement::Same => ["same second", "même seconde", "gleiche Sekunde"],
            Agreement::SameMinute => ["same minute", "même minute", "gleiche Minute"],
            Agreement::WithinError => [
                "within the clock's error",
                "dans la marge d'erreur de l'horloge",
                "innerhalb des Uhrenfehlers",
            ],
            Agreement::Different => ["different time", "heure différente", "andere Zeit"],
            Agreement::NotOrdered | Agreement::NotRecorded => [
                "time not compared",
                "heure non comparée",
                "Zeit nicht verglichen",
            ],
        });
        format!("{port}, {second}")
    }

    /// Returns the warning for an account whose closest login compares like this, if it needs one.
    fn warning(self) -> Option<[&'static str; 3]> {
        match self.port {
            _ if self.is_exact() => None,
            Agreement::Same => Some([
                "This account used the port in your order, but our records do not show that it did so at the time in your order.",
                "Ce compte a utilisé le port indiqué dans votre injonction, mais nos données n'établissent pas qu'il l'a fait à l'heure indiquée.",
                "Dieses Konto hat den Port aus Ihrer Anordnung benutzt. Unsere Daten zeigen aber nicht, dass dies zur dort genannten Zeit geschah.",
            ]),
            Agreement::Different => Some([
                "The port of each of these logins differs from the one in your order. This account may belong to another person who used the same address.",
                "Le port de chacune de ces connexions diffère de celui de votre injonction. Ce compte peut appartenir à une autre personne ayant utilisé la même adresse.",
                "Der Port jeder dieser Anmeldungen weicht von dem in Ihrer Anordnung ab. Dieses Konto kann einer anderen Person gehören, die dieselbe Adresse benutzt hat.",
            ]),
            _ => Some(PORT_NOT_SHOWN),
        }
    }
}

const PORT_NOT_SHOWN: [&str; 3] = [
    "This answer does not establish that this account used a port that your order names. The account may belong to another person who used the same address.",
    "Cette réponse n'établit pas que ce compte a utilisé un port indiqué dans votre injonction. Le compte peut appartenir à une autre personne ayant utilisé la même adresse.",
    "Diese Antwort belegt nicht, dass dieses Konto einen in Ihrer Anordnung genannten Port benutzt hat. Das Konto kann einer anderen Person gehören, die dieselbe Adresse benutzt hat.",
];

const PORT_NOT_STORED: [&str; 3] = [
    "Where the source port is given as unknown, our service did not store one for that login.",
    "Lorsque le port source est indiqué comme inconnu, notre service n'en a enregistré aucun pour cette connexion.",
    "Wo der Quellport als unbekannt angegeben ist, hat unser Dienst zu dieser Anmeldung keinen gespeichert.",
];

const MAY_BE_FORGED: [&str; 3] = [
    "One or more of this account's logins from this address may be forged. They may have been stored while an unauthorised person was able to add records.",
    "Une ou plusieurs connexions de ce compte depuis cette adresse sont peut-être falsifiées. Elles ont pu être stockées alors qu'une personne non autorisée était en mesure d'ajouter des données.",
    "Eine oder mehrere Anmeldungen dieses Kontos von dieser Adresse sind möglicherweise gefälscht. Sie können gespeichert worden sein, als Unbefugte Datensätze hinzufügen konnten.",
];

const NOBODY_NAMED: [&str; 3] = [
    "Others used this address, but none of the logins that we compared has a port that your order names. We therefore attribute this address to nobody.",
    "D'autres personnes ont utilisé cette adresse, mais aucune des connexions que nous avons comparées n'a un port indiqué dans votre injonction. Nous n'attribuons donc cette adresse à personne.",
    "Andere haben diese Adresse benutzt, aber keine der verglichenen Anmeldungen hat einen in Ihrer Anordnung genannten Port. Wir ordnen diese Adresse deshalb niemandem zu.",
];

const OTHERS_NOT_NAMED: [&str; 3] = [
    "The logins that we compared of other users of this address have other ports. We do not attribute this address to them.",
    "Les connexions d'autres utilisateurs de cette adresse que nous avons comparées ont d'autres ports. Nous ne leur attribuons pas cette adresse.",
    "Die von uns verglichenen Anmeldungen anderer Nutzer dieser Adresse haben andere Ports. Wir ordnen ihnen diese Adresse nicht zu.",
];

const OTHERS_NOT_COMPARED: [&str; 3] = [
    "This answer does not compare the ports of the remaining accounts that were found. One of them may have used a port that your order names.",
    "Cette réponse ne compare pas les ports des autres comptes trouvés. L'un d'eux peut avoir utilisé un port indiqué dans votre injonction.",
    "Diese Antwort vergleicht die Ports der übrigen gefundenen Konten nicht. Eines von ihnen kann einen in Ihrer Anordnung genannten Port benutzt haben.",
];

/// Returns the paragraph for an address that `accounts` accounts used, none of them with a port that
/// the order names.
pub fn nobody_named(language: Language, address: IpAddr, accounts: usize) -> String {
    let count = language.of([
        "Accounts with other ports:",
        "Comptes avec d'autres ports :",
        "Konten mit anderen Ports:",
    ]);
    let label = language.of(["IP address", "Adresse IP", "IP-Adresse"]);
    format!(
        "{label} {address}. {} {count} {accounts}.",
        language.of(NOBODY_NAMED)
    )
}

pub(crate) const NONE_FITS: [&str; 3] = [
    "Accounts that used this address: {count}. Our records do not show that any of them used it at the time and with the port that your order means, so we name nobody.",
    "Comptes ayant utilisé cette adresse : {count}. Nos données n'établissent pas que l'un d'eux l'a utilisée à l'heure et avec le port visés par votre injonction. Nous ne désignons donc personne.",
    "Konten, die diese Adresse benutzt haben: {count}. Unsere Daten zeigen nicht, dass eines davon sie zu der Zeit und mit dem Port benutzt hat, die Ihre Anordnung meint. Wir nennen deshalb niemanden.",
];

/// Returns the paragraph for an address that `accounts` accounts used, none of them demonstrably at
/// the order's time.
pub fn none_fits(language: Language, address: IpAddr, accounts: usize) -> String {
    let label = language.of(["IP address", "Adresse IP", "IP-Adresse"]);
    let text = language
        .of(NONE_FITS)
        .replace("{count}", &accounts.to_string());
    format!("{label} {address}. {text}")
}

impl AddressUse {
    /// Returns whether a login has this port, and this time if there is one.
    pub(crate) fn is_matched_by(self, login: &AnswerRecord) -> bool {
        Comparison::new(self, login).is_exact()
    }

    fn describe(self, language: Language) -> String {
        let label = language.of(["port", "port", "Port"]);
        let port = self.port.map(|port| format!("{label} {port}"));
        let whole = language.of(["the whole minute", "toute la minute", "die ganze Minute"]);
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
            None => Some(PORT_NOT_SHOWN),
        };
        let is_suspect = logins.iter().any(|(_, login)| login.suspect);
        about_port
            .into_iter()
            .chain(is_suspect.then_some(MAY_BE_FORGED))
            .map(|texts| language.of(texts).to_owned())
            .collect()
    }

    /// Adds the annex's section about this address. `records` are all records of the answer.
    pub(crate) fn add_to(
        &self,
        document: &mut Document,
        records: &[AnswerRecord],
        language: Language,
    ) {
        let label = language.of(["IP address", "Adresse IP", "IP-Adresse"]);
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
        document.paragraph(language.of([
            "Our search looked for the address in a period of time. Several people can use one address at the same time. The count below covers only the records that this search examined, so there may have been further users.",
            "Notre recherche a porté sur l'adresse pendant une période donnée. Plusieurs personnes peuvent utiliser une même adresse au même moment. Le nombre ci-dessous ne porte que sur les données examinées par cette recherche, et il peut donc y avoir eu d'autres utilisateurs.",
            "Unsere Suche galt der Adresse in einem bestimmten Zeitraum. Mehrere Personen können eine Adresse gleichzeitig benutzen. Die folgende Zahl betrifft nur die Daten, die diese Suche erfasst hat; es kann also weitere Nutzer gegeben haben.",
        ]));
        document.facts(&self.facts(ruled_out, language));
        if ruled_out > 0 {
            document.paragraph(language.of(if self.accounts.is_empty() {
                NOBODY_NAMED
            } else {
                OTHERS_NOT_NAMED
            }));
        }
        let label = language.of([
            "Login with another port:",
            "Connexion avec un autre port :",
            "Anmeldung mit anderem Port:",
        ]);
        for login in self.other_logins.iter().take(LOGINS_LISTED) {
            document.facts(&[(label, login.describe(language))]);
        }
        let examined = self.accounts.len() + ruled_out;
        if self.accounts_found.is_some_and(|found| found > examined)
            && self.ordered.iter().any(|ordered| ordered.port.is_some())
        {
            document.paragraph(language.of(OTHERS_NOT_COMPARED));
        }
        for account in &self.accounts {
            let label = language.of(["Account:", "Compte :", "Konto:"]);
            let logins = self.logins(account, records);
            document.together(|document| {
                document.facts(&[(label, format_account(account, language))]);
                add_logins(document, &logins, language);
            });
        }
    }

    fn facts(&self, ruled_out: usize, language: Language) -> Vec<(&'static str, String)> {
        let unknown = language.of(["unknown", "inconnu", "unbekannt"]);
        let found = language.of(["Accounts found:", "Comptes trouvés :", "Gefundene Konten:"]);
        let answered = language.of([
            "Of these, in this answer:",
            "Dont dans cette réponse :",
            "Davon in dieser Antwort:",
        ]);
        let ordered = language.of([
            "Your order names:",
            "Votre injonction indique :",
            "Ihre Anordnung nennt:",
        ]);
        let count = self
            .accounts_found
            .map_or_else(|| unknown.to_owned(), |count| count.to_string());
        let uses = self
            .ordered
            .iter()
            .filter(|used| **used != AddressUse::default())
            .map(|used| (ordered, used.describe(language)));
        let other_ports = language.of([
            "Of these, with other ports:",
            "Dont avec d'autres ports :",
            "Davon mit anderen Ports:",
        ]);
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
        document.paragraph(language.of([
            "We do not know the port or the second of the login that matched, because that record is encrypted and was not opened for this answer. An order for this account's IP addresses at that time would include it.",
            "Nous ne connaissons ni le port ni la seconde de la connexion trouvée, car cette donnée est chiffrée et n'a pas été ouverte pour cette réponse. Une injonction portant sur les adresses IP de ce compte à ce moment l'inclurait.",
            "Port und Sekunde der gefundenen Anmeldung kennen wir nicht, weil dieser Datensatz verschlüsselt ist und für diese Antwort nicht geöffnet wurde. Eine Anordnung zu den IP-Adressen dieses Kontos in dieser Zeit würde ihn umfassen.",
        ]));
        return;
    }
    let heads = [
        ["Time (UTC)", "Heure (UTC)", "Zeit (UTC)"],
        ["Source port", "Port source", "Quellport"],
        ["Event", "Événement", "Ereignis"],
        [
            "Compared with your order",
            "Comparaison avec votre injonction",
            "Vergleich mit Ihrer Anordnung",
        ],
    ];
    let unknown = language.of(["unknown", "inconnu", "unbekannt"]);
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
        document.paragraph(language.of(PORT_NOT_STORED));
    }
    if logins.len() > LOGINS_LISTED {
        document.paragraph(language.of([
            "The enclosed records have further logins from this address.",
            "Les données jointes contiennent d'autres connexions depuis cette adresse.",
            "Die beigefügten Datensätze enthalten weitere Anmeldungen von dieser Adresse.",
        ]));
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
