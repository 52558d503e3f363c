//! Opened records in the form in which a recipient prints and keeps them.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_answer::Language;
use bailiwick_answer::doubt::DoubtfulEnd;
use bailiwick_answer::elsewhere::Elsewhere;
use bailiwick_api::account::AccountDeletions;
use bailiwick_client::storage_times::StorageTimes;
use bailiwick_envelope::record::{IpEvent, IpRecord, Plaintext, TransportProtocol};
use bailiwick_threshold::{OpenedRecord, Opening};
use bailiwick_types::{Role, Slot};
use serde::Serialize;

use super::in_force::InForce;
use crate::correspondence::accounts::unnamed;

/// An opened record in the output.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct DisclosedRecord {
    /// The record's index in the selection.
    pub index: u32,
    /// The record's id.
    pub record: String,
    /// The record's kind: `phone` or `ip`.
    pub kind: &'static str,
    /// The phone number with its leading `+`, or the IP address.
    pub value: String,
    /// The source port, when it is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub port: Option<u16>,
    /// The transport protocol and the event.
    #[serde(flatten, skip_serializing_if = "Option::is_none")]
    pub circumstances: Option<Circumstances>,
    /// The exact time at which the number was confirmed or the address was seen.
    pub at: String,
    /// When the account had the phone number.
    #[serde(flatten, skip_serializing_if = "Option::is_none")]
    pub in_force: Option<InForce>,
    /// The result of asking the other jurisdictions about the account.
    #[serde(flatten)]
    pub elsewhere: Elsewhere,
    /// A reported end of a phone number that is not relied on.
    #[serde(flatten, skip_serializing_if = "Option::is_none")]
    pub doubt: Option<DoubtfulEnd>,
    /// When the record was stored.
    #[serde(flatten, skip_serializing_if = "Option::is_none")]
    pub storage: Option<Storage>,
    /// When the record's account was deleted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub account_deleted_at: Option<String>,
    /// When an earlier account with the same id was deleted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub earlier_account_deleted_at: Option<String>,
    /// The record's account. If that is unknown, `subject` followed by the first digits of the
    /// pseudonym.
    pub account: String,
    /// The subject's pseudonymous name, if only the opened records say which account it is.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
}

impl DisclosedRecord {
    /// Describes when the account had the phone number, for a table in a terminal.
    pub fn describe_span(&self) -> String {
        let span = self.in_force.as_ref();
        let mut parts = match self.elsewhere.end(Language::English) {
            Some(end) => vec![span.map_or(end.clone(), |span| format!("{}; {end}", span.from))],
            None => Vec::from_iter(span.map(ToString::to_string)),
        };
        parts.extend(self.doubt.iter().map(|end| end.mark(Language::English)));

        if self.elsewhere.not_asked_elsewhere {
            parts.push("another jurisdiction could not be asked".to_owned());
        }
        if self.elsewhere.may_start_earlier {
            parts.push("may have begun earlier".to_owned());
        }
        if self.elsewhere.period_not_checked {
            parts.push("not all reports about the account could be checked".to_owned());
        }
        if !self.elsewhere.former_holder.is_empty() {
            parts.push("former holder of the order's number".to_owned());
        }

        parts.join("; ")
    }
}

/// The period within which the vaults stored a record, in whole minutes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Storage {
    /// The start of the period.
    pub stored_from: String,
    /// The end of the period.
    pub stored_until: String,
    /// Whether a stolen backend or edge may have sent the record.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub suspect: bool,
}

impl std::fmt::Display for Storage {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let mark = if self.suspect { " (may be forged)" } else { "" };
        write!(
            formatter,
            "{} to {}{mark}",
            self.stored_from, self.stored_until
        )
    }
}

/// The details of an IP record other than its address and port.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Circumstances {
    /// `tcp`, `udp` or `unknown`.
    pub transport: TransportProtocol,
    /// The type of event during which the address was seen.
    pub event: IpEvent,
    /// The possible error of the clock, in milliseconds.
    pub accuracy_ms: u32,
    /// Whether the service did not know the source port: several subscribers may share the address.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub port_unknown: bool,
}

/// Converts opened records to the output format. Subjects are named by pseudonym, because their
/// accounts are not known at this point.
pub fn disclosed(opening: &Opening) -> Vec<DisclosedRecord> {
    let record = |opened: &OpenedRecord| {
        let (value, port, circumstances, at) = match &opened.plaintext {
            Plaintext::Phone(phone) => {
                let number = format!("+{}", phone.digits);
                (number, None, None, phone.confirmed_at)
            }
            Plaintext::Ip(ip) => {
                let address = ip.address.to_string();
                (address, ip.port, Some(circumstances(ip)), ip.seen_at)
            }
        };

        DisclosedRecord {
            index: opened.index,
            record: opened.label.record.to_string(),
            kind: opened.label.category.as_str(),
            value,
            port,
            circumstances,
            at: at.to_string(),
            in_force: None,
            elsewhere: Elsewhere::default(),
            doubt: None,
            storage: None,
            account_deleted_at: None,
            earlier_account_deleted_at: None,
            account: unnamed(&opened.label.subject),
            subject: None,
        }
    };

    opening.records.iter().map(record).collect()
}

/// Converts opened records like [`disclosed`], and adds when each was stored.
pub fn disclosed_with_storage(opening: &Opening, times: &StorageTimes) -> Vec<DisclosedRecord> {
    let mut records = disclosed(opening);
    for (record, opened) in records.iter_mut().zip(&opening.records) {
        record.storage = times.period(&opened.label).map(|period| Storage {
            stored_from: period.from.to_string(),
            stored_until: period.until.to_string(),
            suspect: period.is_suspect,
        });
    }
    records
}

/// Adds the deletions of their account ids to the records. `deletions` has them by index.
pub fn add_deletions(records: &mut [DisclosedRecord], deletions: &BTreeMap<u32, AccountDeletions>) {
    for record in records {
        let known = deletions.get(&record.index).copied().unwrap_or_default();
        record.account_deleted_at = known.own.map(|minute| minute.to_string());
        record.earlier_account_deleted_at = known.earlier.map(|minute| minute.to_string());
    }
}

/// Removes the records whose indices are not in `kept`, and numbers the others again, so that no
/// gap shows that any were removed.
pub fn keep_only(records: &mut Vec<DisclosedRecord>, kept: &BTreeSet<u32>) {
    records.retain(|record| kept.contains(&record.index));
    for (index, record) in (0..).zip(records) {
        record.index = index;
    }
}

fn circumstances(ip: &IpRecord) -> Circumstances {
    Circumstances {
        transport: ip.transport,
        event: ip.event,
        accuracy_ms: ip.accuracy_ms,
        port_unknown: ip.port.is_none(),
    }
}

/// Serialises records as JSON lines, the format that `--out` writes.
pub fn lines(records: &[DisclosedRecord]) -> Result<String, serde_json::Error> {
    records
        .iter()
        .map(|record| serde_json::to_string(record).map(|line| line + "\n"))
        .collect()
}

/// Lists the approvers whose shares conflicted with those of the other approvers, each with the
/// number of records affected.
pub fn contradicted(opening: &Opening) -> Vec<(Role, Slot, usize)> {
    let mut counts: BTreeMap<(Role, Slot), usize> = BTreeMap::new();
    for contradiction in &opening.contradicted {
        *counts
            .entry((contradiction.role, contradiction.slot))
            .or_default() += 1;
    }
    counts
        .into_iter()
        .map(|((role, slot), count)| (role, slot, count))
        .collect()
}

#[cfg(test)]
mod tests {
    use bailiwick_answer::package::AnswerRecord;
    use bailiwick_envelope::SigningKey;
    use bailiwick_envelope::header::{HeaderBody, SessionHeader};
    use bailiwick_envelope::label::Label;
    use bailiwick_envelope::record::PhoneRecord;
    use bailiwick_envelope::theft::{DeclaredTheft, Sender, Theft};
    use bailiwick_types::{
        Category, Digest, KeyId, RecordId, SessionNonce, ShardId, SubjectPseudonym, Timestamp,
    };

    use super::*;

    fn at(time: &str) -> Timestamp {
        Timestamp::parse_rfc3339(&format!("2026-12-01T{time}Z")).expect("an instant")
    }

    /// Returns the header of a session that lasts from `opened` until 08:10:45.
    fn header(opened: &str) -> SessionHeader {
        let body = HeaderBody {
            suite: 1,
            kid: KeyId([1; 32]),
            shard: ShardId::home("DE".parse().expect("a jurisdiction")),
            edge: "edge-1".parse().expect("a name"),
            edge_certificate: Digest::default(),
            nonce: SessionNonce([1; 16]),
            opened_at: at(opened),
            expires_at: at("08:10:45"),
            max_block: 1,
            commitments: Vec::new(),
        };
        SessionHeader::sign(body, Vec::new(), &SigningKey::from_bytes(&[1; 32]))
    }

    #[test]
    fn the_time_of_storage_comes_only_from_the_header_that_the_label_names() {
        let own = header("08:00:45");
        let confirmed_at = at("01:00:00");
        let record = OpenedRecord {
            index: 0,
            label: Label {
                sid: own.id(),
                block: 0,
                index: 0,
                jurisdiction: own.body.shard.jurisdiction,
                edge: own.body.edge.clone(),
                record: RecordId([1; 16]),
                pseudonym_version: 1,
                subject: SubjectPseudonym([1; 16]),
                category: Category::Phone,
                minute: confirmed_at.minute(),
            },
            plaintext: Plaintext::Phone(PhoneRecord {
                digits: "33199001214".to_owned(),
                confirmed_at,
            }),
        };

        let opening = Opening {
            records: vec![record],
            unopened: Vec::new(),
            contradicted: Vec::new(),
            unfit: Vec::new(),
            tried: 1,
        };

        for (shown, now, period) in [
            (&own, "12:00:00", Some(("07:59:00", "08:12:00"))),
            // The session is still open.
            (&own, "08:03:10", Some(("07:59:00", "08:05:00"))),
            // A vault has backdated the header.
            (&header("01:00:00"), "12:00:00", None),
        ] {
            let mut times = StorageTimes::default();
            times.insert(shown, at(now), &[]);
            let line = lines(&disclosed_with_storage(&opening, &times)).expect("JSON");
            let saved: AnswerRecord = serde_json::from_str(&line).expect("a record");
            assert_eq!(
                saved.stored_from.zip(saved.stored_until),
                period.map(|(from, until)| (at(from).to_string(), at(until).to_string()))
            );
        }

        // Only a theft that overlaps the session marks the record.
        for (sender, id, since, declared_at, is_suspect) in [
            (Sender::Backend, "backend-1", "08:05:00", "11:00:00", true),
            (Sender::Backend, "backend-1", "09:00:00", "11:00:00", false),
            (Sender::Backend, "backend-1", "01:00:00", "07:00:00", false),
            (Sender::Edge, "edge-1", "01:00:00", "07:00:00", true),
            (Sender::Edge, "edge-2", "01:00:00", "11:00:00", false),
        ] {
            let theft = Theft::new(sender, id.parse().expect("a name"), at(since));
            let thefts = [DeclaredTheft::new(theft, at(declared_at))];
            let mut times = StorageTimes::default();
            times.insert(&own, at("12:00:00"), &thefts);
            let line = lines(&disclosed_with_storage(&opening, &times)).expect("JSON");
            let saved: AnswerRecord = serde_json::from_str(&line).expect("a record");
            assert_eq!(saved.suspect, is_suspect, "{thefts:?}");
        }
    }
}
