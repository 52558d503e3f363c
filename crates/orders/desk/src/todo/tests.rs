//! Tests how the inbox's cases and the vaults' requests become a list, and who may see it.

use std::io;
use std::time::Duration;

use bailiwick_casework::review::views;
use bailiwick_casework::tasks::{Duty, RequestStanding, Urgency};
use bailiwick_envelope::case::Awaited;
use bailiwick_testkit::requests::{in_review, request};
use bailiwick_types::RequestId;

use super::*;
use crate::access::Reach;
use crate::inbox::Inbox;
use crate::inbox::testing::{MONDAY, enter, open};

fn waiting_for(awaited: Awaited, (jurisdiction, id): RequestKey) -> OpenRequest {
    let detail = views::detail(&in_review(request("DE"), awaited));
    OpenRequest {
        standing: RequestStanding {
            of: OfRequest {
                jurisdiction,
                request: id,
            },
            deadline: MONDAY.plus(Duration::from_hours(1)),
            ..RequestStanding::from(&detail)
        },
        forum: detail.forum,
        authority: detail.authority,
        reference: detail.reference,
        received_at: MONDAY.into(),
        contact: None,
        detail: None,
    }
}

/// Stores an e-mail, with what the desk has found out about it.
fn receive(inbox: &Inbox, number: u8, mail: serde_json::Value) -> io::Result<Digest> {
    let id = Digest([number; 32]);
    let mail = serde_json::from_value(mail)?;
    inbox.add_mail(id, String::new(), MONDAY, &[vec![number]], mail)?;
    Ok(id)
}

fn rows(
    inbox: &Inbox,
    viewer: &Viewer,
    requests: &[OpenRequest],
) -> Vec<(Option<Digest>, Vec<Duty>)> {
    let listing = Listing {
        inbox,
        policies: Vec::new(),
        notice_time: Duration::ZERO,
        viewer,
        now: MONDAY,
    };
    let list = TodoList::new(listing.cases(requests, Scope::Open));
    let emergencies = list
        .cases
        .iter()
        .filter(|case| case.urgency == Urgency::Emergency);
    assert!(emergencies.count() <= 1, "only a verified e-mail is one");

    list.cases
        .iter()
        .map(|case| {
            (
                case.arrival,
                case.tasks.iter().map(|task| task.duty).collect(),
            )
        })
        .collect()
}

#[test]
fn each_open_case_is_one_row_for_those_who_may_see_it() -> io::Result<()> {
    use serde_json::json;

    let data = tempfile::tempdir()?;
    let inbox = open(data.path(), 1)?;
    let (case, part) = enter(&inbox, 1, false)?;
    enter(&inbox, 2, true)?;

    let stranger = receive(&inbox, 10, json!({ "is_aside": true }))?;
    let forged = receive(&inbox, 11, json!({ "is_urgent": true }))?;
    let urgent = receive(&inbox, 12, json!({ "is_urgent": true, "sender": "court" }))?;
    receive(&inbox, 13, json!({ "is_aside": true, "reply_to": case }))?;

    let lost_case = Digest([7; 32]);
    let orphan = receive(
        &inbox,
        14,
        json!({ "is_aside": true, "reply_to": lost_case }),
    )?;

    let elsewhere = (part.0, RequestId([9; 32]));
    let requests = [
        waiting_for(Awaited::Panel(2), part),
        waiting_for(Awaited::Notification, elsewhere),
    ];

    let expected = [
        (Some(urgent), vec![Duty::Enter]),
        (Some(forged), vec![Duty::Enter]),
        (None, vec![Duty::Notification]),
        (Some(case), vec![Duty::ReadMessage, Duty::Panel]),
        (Some(stranger), vec![Duty::SortMail]),
        (Some(orphan), vec![Duty::SortMail]),
    ];
    assert_eq!(rows(&inbox, &Viewer::DESK, &requests), expected);

    let member = Viewer {
        on_panel: Reach::EVERYWHERE,
        ..Viewer::clerk(Reach::NOWHERE)
    };
    assert_eq!(
        rows(&inbox, &member, &requests),
        [(None, vec![Duty::Panel])]
    );
    assert!(rows(&inbox, &Viewer::clerk(Reach::NOWHERE), &requests).is_empty());
    Ok(())
}

#[test]
fn an_unentered_order_is_listed_with_what_is_known_of_it() -> io::Result<()> {
    use bailiwick_api::desk::TypedField;

    let data = tempfile::tempdir()?;
    let inbox = open(data.path(), 1)?;
    let id = receive(&inbox, 10, serde_json::json!({ "sender": "court" }))?;
    for (typed, authority) in [("not-listed", None), ("police", Some("police"))] {
        let fields = [("authority", typed), ("reference", "7/26")];
        let fields = fields.map(|(name, value)| TypedField::new(name.into(), value.into()));
        inbox.update(id, |case| case.notes.typed = fields.to_vec())?;

        let listing = Listing {
            inbox: &inbox,
            policies: Vec::new(),
            notice_time: Duration::ZERO,
            viewer: &Viewer::DESK,
            now: MONDAY,
        };
        let case = listing.cases([], Scope::Open).remove(0);
        let names = [&case.authority, &case.sender, &case.typed_authority];
        let names = names.map(|name| name.as_ref().map(bailiwick_types::Name::as_str));
        assert_eq!(names, [None, Some("court"), authority]);
        assert_eq!(case.typed_reference.as_deref(), Some("7/26"));
    }

    Ok(())
}

#[test]
fn a_partly_entered_order_stays_on_the_list() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let inbox = open(data.path(), 1)?;
    let (id, _) = enter(&inbox, 2, true)?;
    assert!(rows(&inbox, &Viewer::DESK, &[]).is_empty());
    let missing = ("NL".parse().expect("a state"), false);
    inbox.update(id, |case| case.mail.versions.missing.extend([missing]))?;
    assert_eq!(
        rows(&inbox, &Viewer::DESK, &[]),
        [(Some(id), vec![Duty::Enter])]
    );
    Ok(())
}
