//! States what weakens the link between an order's phone number or IP address and an account: other
//! accounts that fit, and a linking record that is later than the order or may be forged.
//!
//! The linking record is often not among those that the answer discloses, so intake passes these
//! facts on in the request's cover note.

use std::collections::BTreeMap;

use bailiwick_envelope::origin::RecordOrigin;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_types::Timestamp;
use serde::{Deserialize, Serialize};

use crate::cover::Cover;
use crate::language::Language;
use crate::package::AnswerRecord;
use crate::readable::{format_account, format_instant};
use crate::texts::links as text;

/// How the numbers and addresses of an order led to the accounts in an answer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Links {
    /// The records with which intake proved the links to the approvers.
    pub records: Vec<LinkingRecord>,
    /// The counts for each number or address that did not lead to just one account.
    pub fits: BTreeMap<String, FitCounts>,
    /// The ends that would have ruled out an account, had they been stored before the order.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ignored_ends: Vec<IgnoredEnd>,
}

/// A report that an account no longer had an order's number when the period began, which was stored
/// after the order was issued.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IgnoredEnd {
    /// The number.
    pub target: String,
    /// The account, exactly as its records name it.
    pub account: String,
    /// When the report was stored.
    pub stored_at: Timestamp,
    /// The order's date.
    pub issued_at: Timestamp,
}

/// A record that links a phone number or an IP address to an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinkingRecord {
    /// The number or address.
    pub target: String,
    /// The account, exactly as its records name it.
    pub account: String,
    /// When and by which edge the record was stored.
    pub origin: RecordOrigin,
    /// Whether a thief may have sent it.
    pub is_suspect: bool,
}

/// How many accounts fit a phone number or an IP address. A count that does not apply is 0.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct FitCounts {
    /// The accounts that fit, if the order singles none out and the clerk chose.
    pub chosen_among: u32,
    /// The accounts that had the number one after another.
    pub successive_holders: u32,
    /// The accounts that fit only by records that were stored after the order, or may be forged.
    pub rivals: u32,
    /// Whether the clerk chose among the accounts of several jurisdictions. They cannot be counted,
    /// because one account has another pseudonym in each.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_shared: bool,
    /// Whether the search in another jurisdiction has given no complete result.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_missing_search: bool,
}

impl Links {
    /// Returns whether there are neither records nor counts.
    pub fn is_empty(&self) -> bool {
        self.records.is_empty() && self.fits.is_empty()
    }

    /// Marks the records that a thief may have sent, and returns whether any is newly marked.
    pub fn mark_thefts(&mut self, thefts: &[DeclaredTheft]) -> bool {
        let mut has_changed = false;
        for record in self.records.iter_mut().filter(|record| !record.is_suspect) {
            record.is_suspect = record.origin.is_suspect(thefts);
            has_changed |= record.is_suspect;
        }
        has_changed
    }
}

/// Returns the reservations about the link between `target` and `account`. `records` are all records
/// of the answer.
pub fn reservations(
    cover: &Cover,
    (target, account): (&str, &str),
    records: &[AnswerRecord],
    language: Language,
) -> Vec<String> {
    let counts = cover.links.fits.get(target).copied().unwrap_or_default();
    let mut reservations = Vec::new();
    match counts.chosen_among {
        _ if counts.is_shared => reservations.push(text::shared(language, target)),
        0 => {}
        1 => reservations.push(text::contested(language, target, 1)),
        count => reservations.push(text::chosen(language, target, count)),
    }
    if counts.successive_holders > 0 {
        reservations.push(text::successive(
            language,
            target,
            counts.successive_holders,
        ));
    }
    if counts.rivals > 0 {
        reservations.push(text::rivals(language, target, counts.rivals));
    }
    if counts.has_missing_search {
        reservations.push(text::missing_search(language, target));
    }
    let mut links = cover
        .links
        .records
        .iter()
        .filter(|link| link.target == target && link.account == account);
    let name = format_account(account, language);
    let time = |at: Timestamp| format_instant(&Timestamp::from_seconds(at.seconds()).to_string());
    for end in &cover.links.ignored_ends {
        if end.target == target && end.account == account {
            let (stored, issued) = (time(end.stored_at), time(end.issued_at));
            reservations.push(text::ignored_end(language, target, &name, &stored, &issued));
        }
    }
    let last = links
        .clone()
        .map(|link| &link.origin)
        .max_by_key(|origin| origin.stored_at);
    if let Some((origin, issued_at)) = last.zip(cover.issued_at)
        && origin.is_after(issued_at)
    {
        reservations.push(text::after_order(
            language,
            target,
            &name,
            &time(origin.stored_at),
            &time(issued_at),
        ));
    }
    // An opened login that may be forged is among the reservations of its address.
    let is_stated = records.iter().any(|record| {
        record.suspect && !record.is_phone() && record.account == account && record.value == target
    });
    if links.any(|link| link.is_suspect) && !is_stated {
        reservations.push(text::suspect(language, target, &name));
    }
    reservations
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::theft::{Sender, Theft};
    use bailiwick_types::Name;

    use super::*;

    const NUMBER: &str = "+33612345678";

    #[test]
    fn a_link_is_questioned_only_for_its_own_reasons() {
        let at = Timestamp::from_seconds;
        let name = |text: &str| text.parse::<Name>().expect("a name");
        let link = |account: &str, stored| LinkingRecord {
            target: NUMBER.to_owned(),
            account: account.to_owned(),
            origin: RecordOrigin::new(name("edge-1"), at(stored), at(3600)),
            is_suspect: false,
        };
        let mut cover = Cover {
            issued_at: Some(at(600)),
            ..Cover::default()
        };
        cover.links.records = vec![link("early", 600), link("late", 601)];
        let said =
            |cover: &Cover, account| reservations(cover, (NUMBER, account), &[], Language::English);
        assert!(said(&cover, "early").is_empty());
        assert_eq!(
            said(&cover, "late"),
            [
                "A record that links +33612345678 to account late was stored at 1970-01-01 00:10:01 \
              UTC, after the order was issued (1970-01-01 00:10:00 UTC)."
            ]
        );

        let theft = Theft::new(Sender::Backend, name("backend-1"), at(601));
        let thefts = [DeclaredTheft::new(theft, at(700))];
        assert!(cover.links.mark_thefts(&thefts) && !cover.links.mark_thefts(&thefts));
        assert!(said(&cover, "late")[1].contains("may be forged"));

        let counts = FitCounts {
            chosen_among: 3,
            ..FitCounts::default()
        };
        cover.links.fits.insert(NUMBER.to_owned(), counts);
        let [count] = &said(&cover, "early")[..] else {
            panic!("not one reservation");
        };
        assert!(count.starts_with("Accounts that fit +33612345678 equally well: 3."));
    }
}
