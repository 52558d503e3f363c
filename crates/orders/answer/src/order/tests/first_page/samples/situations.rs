//! The situations that change a letter, each with the sentence that introduces its sample in the
//! manual.

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::origin::RecordOrigin;

use super::orders::{ACCOUNT, between, november, number};
use super::*;
use crate::grounds::Grounds;
use crate::links::{FitCounts, IgnoredEnd, LinkingRecord};

pub(super) fn add_numbers(page: &mut Page, usual: &Usual) {
    let end = "2026-11-25T09:30:00Z";
    page.heading("Phone numbers");
    page.sample(
        usual,
        "Your service has reported the number's end.",
        |answer| answer.records[0] = number(json!({ "until": end })),
    );
    page.sample(
        usual,
        "The account has confirmed the same number again.",
        |answer| {
            answer
                .records
                .push(record(ACCOUNT, NUMBER, "11-09", json!({})))
        },
    );

    for (when, doubt) in [
        (
            "The reported end was [over the daily budget](phone-rules.md#endings-over-the-budget).",
            "unconfirmed",
        ),
        (
            "The end was reported during [a declared theft](../operators/theft.md#a-stolen-backend-or-edge).",
            "theft",
        ),
        (
            "The vaults [cannot match](selection.md#an-account-under-several-pseudonyms) the reported end with the number.",
            "unmatched",
        ),
    ] {
        let fields =
            json!({ "at_least_until": end, "doubtful_end": end, "doubtful_because": doubt });
        page.sample(usual, when, |answer| answer.records[0] = number(fields));
    }

    page.sample(
        usual,
        "The account was deleted, and [its id was used again](answers.md#several-users-of-one-id).",
        |answer| {
            let deletion = "2026-11-05T12:00:00Z";
            let later =
                json!({ "earlier_account_deleted_at": deletion, "from": "2026-11-09T10:00:00Z" });
            answer.records[0] =
                number(json!({ "account_deleted_at": deletion, "until": deletion }));
            answer
                .records
                .push(record(ACCOUNT, "+493023125431", "11-09", later));
        },
    );
}

pub(super) fn add_last_addresses(page: &mut Page, account: &Usual) {
    let usual = &Usual::new(Answer::about_last_address());
    page.heading("The last address");
    page.sample(
        account,
        "The order has no period, and asks for the current number and [the last address](selection.md#the-last-address).",
        |answer| *answer = usual.answer.clone(),
    );
    page.sample(usual, "The account has no current number.", |answer| {
        answer.records.retain(|record| !record.is_phone());
    });

    page.sample(
        usual,
        "The jurisdiction discloses no last address, because it has none or another one has a newer address.",
        |answer| answer.records.retain(AnswerRecord::is_phone),
    );
    page.sample(
        usual,
        "Another jurisdiction accepts the order, but did not answer.",
        |answer| {
            let search = answer.cover.last_address.as_mut().unwrap();
            search.unasked.named.push("FR".parse().unwrap());
        },
    );
}

pub(super) fn add_denials(page: &mut Page, usual: &Usual) {
    page.heading("Nothing was found");
    page.sample(
        usual,
        "The account has no records in the period. The time of the search is the minute of the request's entry.",
        Answer::find_no_records,
    );
    page.sample(
        usual,
        "The account has a number, but no address in the period.",
        |answer| answer.records.retain(AnswerRecord::is_phone),
    );

    page.sample(
        usual,
        "A second jurisdiction has no records. The row's result is still \"Disclosed\".",
        |answer| {
            let kinds = Category::ALL.into();
            let period = november();
            answer.add_french_part(Status::NoData { kinds, period });
        },
    );
}

pub(super) fn add_address_searches(page: &mut Page, account: &Usual) {
    let usual = &Usual::new(Answer::about_address());
    page.heading("Who used an IP address");
    page.sample(
        account,
        "A login has the order's port, and also its second if the order gives a time.",
        |answer| *answer = usual.answer.clone(),
    );
    page.sample(
        usual,
        "No login has both the order's port and its second, so the letter quotes the closest one.",
        |answer| answer.cover.addresses[0].ordered[0].at = Some(at("2026-11-23T10:01:10Z")),
    );

    page.sample(
        usual,
        "Several accounts fit equally well, and the clerk has chosen one.",
        |answer| {
            let counts = answer.cover.links.fits.entry(ADDRESS.to_owned());
            counts.or_default().chosen_among = 2;
        },
    );

    let several = Matches {
        accounts: 7,
        is_ambiguous: true,
        ..Matches::default()
    };
    page.sample(
        usual,
        "The order gives no port, several accounts fit, and the clerk has chosen none.",
        |answer| {
            answer.outline.targets[0].ports.clear();
            answer.cover.addresses[0].ordered[0].port = None;
            answer.end_with_search(several, None);
        },
    );

    let others = Matches {
        other_ports: 3,
        ..Matches::default()
    };
    page.sample(
        usual,
        "The address was used only with other ports than the order's.",
        |answer| answer.end_with_search(others, None),
    );

    page.sample(
        usual,
        "The search covered [only a part of the order's period](answers.md#a-search-of-less-than-the-period), and found nobody.",
        |answer| {
            let searched = between("11-23T09:58", "11-23T10:03");
            answer.end_with_search(Matches::default(), Some(searched));
        },
    );
}

pub(super) fn add_number_searches(page: &mut Page, account: &Usual) {
    let usual = &Usual::new(Answer::about_number());
    let stored_at = at("2026-12-19T15:12:00Z");
    page.heading("Who had a phone number");
    page.sample(account, "One account had the number.", |answer| {
        *answer = usual.answer.clone()
    });
    page.sample(usual, "No account had the number.", |answer| {
        answer.end_with_search(Matches::default(), None);
    });

    page.sample(
        usual,
        "Two accounts had the number one after another.",
        |answer| {
            let later = json!({ "found_by": NUMBER, "from": "2026-11-20T10:00:00Z" });
            answer.records[0].until = Some("2026-11-08T16:40:00Z".to_owned());
            answer
                .records
                .push(record("marten7", NUMBER, "11-20", later));
            let counts = answer.cover.links.fits.entry(NUMBER.to_owned());
            counts.or_default().successive_holders = 2;
        },
    );

    page.sample(
        usual,
        "The record that links the number, or an address, to the account was stored after [the order's date](selection.md#the-orders-date).",
        |answer| {
            answer.cover.links.records.push(LinkingRecord {
                target: NUMBER.to_owned(),
                account: ACCOUNT.to_owned(),
                origin: RecordOrigin::new("edge-1".parse().unwrap(), stored_at, stored_at),
                is_suspect: false,
            });
        },
    );

    page.sample(
        usual,
        "A reported end would rule the account out, but was stored after the order's date.",
        |answer| {
            answer.cover.links.ignored_ends.push(IgnoredEnd {
                target: NUMBER.to_owned(),
                account: ACCOUNT.to_owned(),
                stored_at,
                issued_at: answer.cover.issued_at.unwrap(),
            });
        },
    );

    let rivals = FitCounts {
        rivals: 1,
        ..FitCounts::default()
    };
    page.sample(
        usual,
        "Another account fits the number or address only by a record that was stored after the order, or may be forged.",
        |answer| answer.cover.links.fits = [(NUMBER.to_owned(), rivals)].into(),
    );

    let Period { from, to } = between("03-01T00:00", "06-01T00:00");
    let gap = SearchGap::new(
        Category::Phone,
        GapCause::NoTokens,
        from.minute(),
        to.minute(),
    );
    page.sample(
        usual,
        "The search for a number or an address could not examine some records, whether or not it found somebody.",
        |answer| answer.cover.gaps.push(gap),
    );
}

pub(super) fn add_missing_records(page: &mut Page, usual: &Usual) {
    page.heading("Records that may be missing or false");
    page.sample(
        usual,
        "The period starts before [the oldest records that the policy keeps](answers.md#the-note-on-retention).",
        |answer| {
            answer.cover.retention.push(RetentionLimit {
                kind: Category::Ip,
                days: Some(45),
                counts_from_end: false,
                kept_from: at("2026-11-05T10:06:00Z"),
            });
        },
    );

    page.sample(
        usual,
        "The order asks for everything on record, and the policy allows only a shorter period.",
        |answer| {
            answer.cover.unsearched_before = Some(november().from);
            answer.outline.unsearched_before = answer.cover.unsearched_before;
        },
    );

    page.sample(
        usual,
        "A record's time of storage overlaps [a declared theft](../operators/theft.md#a-stolen-backend-or-edge).",
        |answer| answer.records[0].suspect = true,
    );
    page.sample(
        usual,
        "A thief may have hidden records of the period.",
        |answer| answer.cover.may_lack_records = true,
    );

    page.sample(
        usual,
        "[A loss of records](selection.md#after-records-were-lost) can affect the result.",
        |answer| {
            answer
                .cover
                .losses
                .push(between("11-14T02:00", "11-14T06:30"))
        },
    );

    page.sample(
        usual,
        "Records of the order's kinds and period were [retracted](../clerks/retract.md), whether or not they belong to its accounts. For phone numbers, that was less than seven days before the request.",
        |answer| answer.cover.has_retractions = true,
    );
    page.sample(
        usual,
        "Such a retraction was undone after its seventh day.",
        |answer| answer.cover.has_late_undoing = true,
    );
    page.sample(
        usual,
        "Another jurisdiction that accepts the order has not listed its losses or its retractions within five seconds.",
        |answer| answer.outline.has_unchecked_retractions = true,
    );
    page.sample(
        usual,
        "An account has two numbers for the same time.",
        |answer| {
            answer
                .records
                .push(number(json!({ "value": "+493023125119" })))
        },
    );
    page.sample(
        usual,
        "Some of the request's records [cannot be read](answers.md#records-that-cannot-be-read).",
        |answer| answer.cover.unreadable_records = 2,
    );
}

pub(super) fn add_unfinished_parts(page: &mut Page, usual: &Usual) {
    page.heading("A part that is open or refused");
    page.sample(
        usual,
        "A second jurisdiction has not decided yet.",
        |answer| answer.add_french_part(Status::Open),
    );

    let reasons = refusal_reasons(
        &Grounds::default(),
        RefusalCode::Overbroad,
        Language::English,
    );
    page.sample(
        usual,
        "A second jurisdiction has refused the order, here because it asks for too much.",
        |answer| answer.add_french_part(Status::Refused(reasons)),
    );

    page.sample(
        usual,
        "The clerk has left out a jurisdiction that accepts the order.",
        |answer| answer.outline.leaves_out_places = true,
    );
}
