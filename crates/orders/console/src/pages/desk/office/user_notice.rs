//! The page on which clerks extend an order's secrecy, and confirm the notice to its users. The
//! desk decides what is allowed.

use std::time::Duration;

use axum::extract::multipart::Multipart;
use axum::extract::{FromRequest, Request};
use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_api::desk::{
    CancelExtension, ConfirmNotice, ExtendSecrecy, Nothing, NoticeCase, NoticeStage,
};
use bailiwick_api::moment::Moment;
use bailiwick_types::{Digest, Timestamp};
use base64::prelude::{BASE64_STANDARD, Engine};

use super::restored;
use super::sheet::{Form, FormInput, Link, NO_HINT, Part, Row, Sheet};
use crate::moments;
use crate::page_error::PageError;
use crate::pages::case::facts::{Fact, Value, fact, instant};
use crate::pages::cases::case_number;
use crate::pages::desk::fields::Field;
use crate::pages::desk::until::parse_end;
use crate::pages::desk::upload::receive;
use crate::visit::{Fields, PathParameters, Visit, parse_field};
use crate::words::office::{accounts, user_notice as w};
use crate::words::{Text, case, cases, queue};

/// How much later than in UTC a day ends in the last time zone.
const LAST_ZONE: Duration = Duration::from_hours(12);

/// Returns the time at which a typed day has ended everywhere, so that the court's time zone does
/// not matter.
fn end_of_day(text: &str) -> Option<Timestamp> {
    if text.len() != "2027-01-31".len() {
        return None;
    }
    Some(parse_end(text, None)?.plus(LAST_ZONE))
}

pub(in crate::pages::desk) fn path(id: Digest) -> String {
    format!("/orders/{id}/notice")
}

fn to_page(visit: &Visit, id: Digest) -> Response {
    Redirect::to(&visit.console.address(&path(id))).into_response()
}

fn facts(visit: &Visit, notice: &NoticeCase) -> Vec<Fact> {
    let time = |name: Text, at: Option<Moment>| {
        at.map(|at| fact(visit.say(name), instant(visit.language, at.0)))
    };
    let text = |name: Text, text: Option<String>| text.map(|text| fact(visit.say(name), text));
    let number = |name, count: u32| text(name, (count > 0).then(|| count.to_string()));
    let order = format!("{}, {}", notice.authority, notice.reference);
    let [assignee, confirmed_by] =
        [&notice.assignee, &notice.confirmed_by].map(|name| name.as_ref().map(ToString::to_string));

    [
        text(queue::CASE, (!notice.authority.is_empty()).then_some(order)),
        time(case::SECRET, notice.secret_until),
        time(queue::DUE, notice.due),
        text(cases::IN_CHARGE, assignee),
        text(w::CONFIRMED_BY, confirmed_by),
        time(w::CONFIRMED_AT, notice.confirmed_at),
        number(w::WAITING, notice.waiting),
        number(w::DELIVERED, notice.delivered),
        number(w::UNDELIVERABLE, notice.undeliverable),
        number(w::SKIPPED, notice.skipped),
        time(w::KEPT_UNTIL, notice.kept_until),
    ]
    .into_iter()
    .flatten()
    .collect()
}

fn add_confirmation(
    visit: &Visit,
    sheet: &mut Sheet,
    id: Digest,
    notice: &NoticeCase,
    typed: &FormInput,
) {
    sheet.subheading(visit.say(w::MESSAGE));
    sheet.text(visit.say(w::MESSAGE_HINT));
    let mut preview = Vec::new();
    if !notice.accounts.is_empty() {
        preview.push(Fact {
            name: visit.say(case::ACCOUNTS),
            values: notice.accounts.iter().cloned().map(Value::from).collect(),
        });
    }

    if notice.unnamed > 0 {
        preview.push(fact(visit.say(w::UNNAMED), notice.unnamed.to_string()));
    }

    let language = visit.language.to_string();
    if let Some(text) = notice.texts.iter().find(|text| text.language == language) {
        preview.push(fact(visit.say(w::SUBJECT), text.subject.as_str()));
        preview.push(Fact {
            name: visit.say(w::TEXT),
            values: text.text.split("\n\n").map(Value::from).collect(),
        });
    }

    sheet.add(Part::Facts(preview));

    let check_box = |name: &str, label: Text, text: Text| Field {
        is_many: true,
        ..typed.choice(visit, name, [label, NO_HINT], [("yes", visit.say(text))])
    };

    let mut fields = Vec::new();
    if notice.unnamed > 0 {
        fields.push(Field {
            kind: "file",
            ..typed.field(visit, "list", [accounts::LIST, w::LIST_HINT])
        });
        fields.push(check_box("anyway", accounts::IF_MISSING, w::ANYWAY));
    }

    fields.push(check_box("checked", w::CHECK, w::CHECKED));
    sheet.add(Part::Form(Form::new(visit, &path(id), fields, w::CONFIRM)));
}

fn add_settlement(
    visit: &Visit,
    sheet: &mut Sheet,
    id: Digest,
    notice: &NoticeCase,
    typed: &FormInput,
) {
    sheet.subheading(visit.say(w::SETTLE));
    if !notice.unsettled.is_empty() {
        sheet.text(visit.say(w::SETTLE_HINT));
        let links = notice.unsettled.iter().map(|request_ref| Link {
            url: visit.case_link(request_ref.jurisdiction, request_ref.request),
            text: format!(
                "{} ({})",
                case_number(request_ref.request),
                request_ref.jurisdiction
            ),
        });
        sheet.add(Part::Links(links.collect()));
    }

    if !notice.lost.is_empty() {
        sheet.text(visit.say(w::LOST_HINT));
        let told = Field {
            is_many: true,
            ..typed.choice(
                visit,
                "told",
                [w::LOST, NO_HINT],
                [("yes", visit.say(w::TOLD))],
            )
        };
        let mut form = Form::new(visit, &path(id), vec![told], w::SETTLE);
        form.buttons[0].value = "settle";
        sheet.add(Part::Form(form));
    }
}

fn add_secrecy(
    visit: &Visit,
    sheet: &mut Sheet,
    id: Digest,
    notice: &NoticeCase,
    typed: &FormInput,
) {
    let language = visit.language;
    let action = format!("/orders/{id}/secrecy");
    sheet.subheading(visit.say(w::EXTEND));
    sheet.text(visit.say(w::EXTEND_HINT));

    let rows = notice.extensions.iter().map(|extension| Row {
        first: Link::plain(&extension.basis),
        values: vec![
            instant(language, extension.until.0),
            format!(
                "{}, {}",
                extension.by,
                moments::day(language, extension.at.0)
            )
            .into(),
            extension
                .cancelled_by
                .as_ref()
                .map_or_else(|| "–".to_owned(), ToString::to_string)
                .into(),
        ],
    });
    if !notice.extensions.is_empty() {
        let columns = [w::BASIS, case::SECRET, w::RECORDED_BY, w::CANCELLED_BY];
        sheet.table(visit, &columns, rows.collect());
    }

    let fields = vec![
        Field {
            kind: "date",
            ..typed.field(visit, "until", [w::LAST_DAY, w::LAST_DAY_HINT])
        },
        typed.field(visit, "basis", [w::BASIS, w::BASIS_HINT]),
    ];
    let mut form = Form::new(visit, &action, fields, w::EXTEND);
    form.buttons[0].colour = "";
    sheet.add(Part::Form(form));

    let of_colleagues: Vec<(usize, String)> = notice
        .extensions
        .iter()
        .enumerate()
        .filter(|(_, extension)| extension.cancelled_by.is_none() && extension.by != visit.person)
        .map(|(index, extension)| (index, moments::at(language, extension.until.0)))
        .collect();

    if !of_colleagues.is_empty() {
        sheet.subheading(visit.say(w::CANCEL));
        let texts = [w::EXTENSION, w::CANCEL_HINT];
        let field = typed.choice(visit, "extension", texts, of_colleagues);
        let mut form = Form::new(visit, &action, vec![field], w::CANCEL);
        form.buttons[0].colour = "no";
        form.buttons[0].value = "cancel";
        sheet.add(Part::Form(form));
    }
}

async fn show_page(visit: &Visit, id: Digest, typed: &FormInput) -> Result<Response, PageError> {
    let notice: NoticeCase = visit.get(&format!("/v1/arrivals/{id}/notice")).await?;
    let mut sheet = Sheet::below(visit, cases::NOTICE_TASK, &format!("/orders/{id}/case"));
    let (colour, [name, meaning]) = w::stage(notice.stage);
    sheet.add(Part::State {
        colour,
        name: visit.say(name),
        meaning: visit.say(meaning),
    });

    if let Some(taken_at) = notice.restored_from {
        restored::add_check(visit, &mut sheet, id, taken_at);
    }
    if notice.stopped > 0 {
        sheet.note(visit.say(w::STOPPED));
    }

    let facts = facts(visit, &notice);
    if !facts.is_empty() {
        sheet.add(Part::Facts(facts));
    }
    if notice.can_confirm {
        add_confirmation(visit, &mut sheet, id, &notice, typed);
    }
    if matches!(notice.stage, NoticeStage::Due | NoticeStage::Reported) {
        add_settlement(visit, &mut sheet, id, &notice, typed);
    }

    add_secrecy(visit, &mut sheet, id, &notice, typed);
    Ok(sheet.show())
}

/// `GET /orders/{order}/notice`: shows the page.
pub(super) async fn show(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
) -> Result<Response, PageError> {
    show_page(&visit, id, &FormInput::default()).await
}

/// `POST /orders/{order}/notice`: confirms the notice, or settles that of a lost request. The form
/// is multipart if it takes a list of accounts.
pub(super) async fn confirm(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    request: Request,
) -> Result<Response, PageError> {
    let kind = request.headers().get(CONTENT_TYPE);
    let (values, list) = if kind.is_some_and(|kind| kind.as_bytes().starts_with(b"multipart/")) {
        let mut sent = receive(Multipart::from_request(request, &()).await).await?;
        let list = sent.other_files.remove("list");
        (sent.fields.into_iter().collect(), list)
    } else {
        let Fields(values) = Fields::<Vec<(String, String)>>::from_request(request, &()).await?;
        (values, None)
    };

    let mut typed = FormInput::new(values);
    let settle_lost = typed.text("action") == "settle";
    let (check_box, error) = if settle_lost {
        ("told", w::TOLD_ERROR)
    } else {
        ("checked", w::CHECK_ERROR)
    };

    if typed.text(check_box) != "yes" {
        typed.reject(check_box, error);
        return show_page(&visit, id, &typed).await;
    }

    let mut asked = ConfirmNotice::default();
    asked.settle_lost = settle_lost;
    asked.list = list.map(|list| BASE64_STANDARD.encode(list));
    asked.skip_unknown = typed.text("anyway") == "yes";

    let upstream = format!("/v1/arrivals/{id}/notice");
    match visit.post(&upstream, &asked).await {
        Ok(Nothing {}) => return Ok(to_page(&visit, id)),
        Err(PageError::Refused { error, .. }) if error.basic.field == "list" => {
            let is_read = error.basic.code == "incomplete";
            typed.reject("list", if is_read { w::MISSING } else { w::UNREADABLE });
        }
        Err(page_error) => return Err(page_error),
    }

    show_page(&visit, id, &typed).await
}

/// `POST /orders/{order}/secrecy`: extends the order's secrecy, or cancels an extension.
pub(super) async fn change_secrecy(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Fields(values): Fields<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    let mut typed = FormInput::new(values);
    let upstream = format!("/v1/arrivals/{id}/secrecy");
    let sent = if typed.text("action") == "cancel" {
        let parse_index = |text: String| parse_field::<u32>(&text).ok();
        let Some(index) = typed.check("extension", w::EXTENSION_ERROR, parse_index) else {
            return show_page(&visit, id, &typed).await;
        };

        let mut asked = CancelExtension::default();
        asked.extension = index;
        let upstream = format!("{upstream}/cancellation");
        visit.post(&upstream, &asked).await
    } else {
        let until = typed.check("until", w::LAST_DAY_ERROR, |text| end_of_day(&text));
        let basis = typed.check("basis", w::BASIS_ERROR, |text| {
            (!text.is_empty()).then_some(text)
        });
        let Some((until, basis)) = until.zip(basis) else {
            return show_page(&visit, id, &typed).await;
        };

        let asked = ExtendSecrecy::new(until.into(), basis);
        visit.post(&upstream, &asked).await
    };

    match sent {
        Ok(Nothing {}) => return Ok(to_page(&visit, id)),
        Err(PageError::Refused { error, .. }) if error.basic.code == "range" => {
            typed.reject("until", w::LAST_DAY_ERROR);
        }
        Err(PageError::Refused { error, .. }) if error.basic.field == "basis" => {
            typed.reject("basis", w::BASIS_ERROR);
        }
        Err(page_error) => return Err(page_error),
    }

    show_page(&visit, id, &typed).await
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;
    use crate::testing::World;

    #[tokio::test]
    async fn a_found_user_needs_a_list_and_the_clerks_word() {
        let world = World::at(&std::sync::Arc::default());
        let ada = world.cookie();
        let id = Digest([3; 32]);
        let upstream = format!("/v1/arrivals/{id}/notice");
        let mut notice = NoticeCase::default();
        (notice.stage, notice.can_confirm, notice.unnamed) = (NoticeStage::Due, true, 1);
        notice.accounts = vec!["<b>zoe".to_owned()];
        world.office.answer(&upstream, &notice);

        let page = world.get(&path(id), &ada).await;
        assert!(page.text.contains(r#"name="list""#) && page.text.contains("zoe"));
        assert!(!page.text.contains("<b>zoe"));

        let page = world
            .upload(&path(id), &[("anyway", "yes")], &[], &ada)
            .await;
        assert_eq!(page.status, 422);
        assert!(world.office.posted::<ConfirmNotice>(&upstream).is_empty());

        let fields = [("anyway", "yes"), ("checked", "yes")];
        world.upload(&path(id), &fields, &[], &ada).await;
        let posted: Vec<ConfirmNotice> = world.office.posted(&upstream);
        assert_matches!(&posted[..], [asked] if asked.skip_unknown);
    }

    #[tokio::test]
    async fn a_lost_request_is_settled_on_the_page() {
        let world = World::at(&std::sync::Arc::default());
        let ada = world.cookie();
        let id = Digest([3; 32]);
        let upstream = format!("/v1/arrivals/{id}/notice");
        let mut notice = NoticeCase::default();
        notice.stage = NoticeStage::Reported;
        notice.lost.push(bailiwick_api::desk::OfRequest {
            jurisdiction: "DE".parse().expect("a state"),
            request: bailiwick_types::RequestId([4; 32]),
        });

        world.office.answer(&upstream, &notice);
        let fields = [("action", "settle"), ("told", "yes")];
        let page = world.upload(&path(id), &fields[..1], &[], &ada).await;
        assert_eq!(page.status, 422);
        assert!(page.text.contains(r#"value="settle""#));

        world.upload(&path(id), &fields, &[], &ada).await;
        let posted: Vec<ConfirmNotice> = world.office.posted(&upstream);
        assert_matches!(&posted[..], [asked] if asked.settle_lost);
    }

    #[test]
    fn the_last_day_of_secrecy_has_ended_in_every_time_zone() {
        let end = Timestamp::parse_rfc3339("2027-03-31T23:59:59-12:00").expect("a time");
        let after = end.plus(Duration::from_secs(1));
        assert_eq!(end_of_day("2027-03-31"), Some(after));
        for text in ["", "2027-02-30", "2027-03-31T00:00"] {
            assert_eq!(end_of_day(text), None, "{text}");
        }
    }
}
