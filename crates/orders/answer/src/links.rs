//! States what weakens the link between an order's phone number or IP address and an account: other
//! accounts that fit, and a linking record that is later than the order or may be forged.
//!
//! The linking record is often not among those that the answer discloses, so intake passes these
//! facts on in the request's cover note.

use bailiwick_types::Timestamp;

use crate::cover::Cover;
use crate::formatting::{format_account, format_instant};
use crate::language::Language;
pub use crate::link_facts::{FitCounts, IgnoredEnd, LinkingRecord, Links};
use crate::record::AnswerRecord;
use crate::texts::links as text;

/// Returns the reservations about the link between `target` and `account`. `records` are all
/// records of the answer.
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
    if counts.has_uncounted_rivals {
        reservations.push(text::uncounted_rivals(language, target));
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

    // An order with only a date may have been issued after a record of the same day was stored.
    let after_issue = |issued_at| match cover.order_date.filter(|date| !date.has_time) {
        Some(date) => text::since_date(language, &language.date(date.local)),
        None => text::since_time(language, &time(issued_at)),
    };
    for end in &cover.links.ignored_ends {
        if end.target == target && end.account == account {
            let stored = time(end.stored_at);
            let issued = after_issue(end.issued_at);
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
            &after_issue(issued_at),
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
    use bailiwick_envelope::origin::RecordOrigin;
    use bailiwick_envelope::theft::{DeclaredTheft, Sender, Theft};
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

        cover.order_date = Some(crate::order_date::OrderDate {
            local: at(86_400),
            has_time: false,
        });
        assert!(
            said(&cover, "late")[0]
                .ends_with("UTC, on or after the order's date (2 January 1970).")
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
