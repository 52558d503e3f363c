//! The demonstration's first part: an ordinary order, which a court e-mails as a PDF. It has no
//! verifiable signature, so a clerk and a colleague vouch for it instead.

use std::time::Duration;

use bailiwick_answer::Language;
use bailiwick_client::case::Speaker;
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::statement::Stated;
use bailiwick_policy::register::typed_contact_digest;
use bailiwick_threshold::{Opening, pseudonym};
use bailiwick_types::{RequestId, RequestState};
use serde_json::json;

use super::orders::wait_for_state;
use super::timeline::{Timeline, expect};
use crate::court::{self, FORUM};
use crate::layout::{INTAKE, RECIPIENT, name};
use crate::mail::{MailedOrder, RECORDS};
use crate::people::{CALLBACK_CONTACT, officer};
use crate::stage::Stage;
use bailiwick_casework::disclose::opened::disclosed;
use bailiwick_casework::keys::RecipientCard;
use bailiwick_casework::profile::pseudonym_key;
use bailiwick_commands::order::submit_transcribed;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_service::failure::OrFail;
use bailiwick_service::failure::calls::{disclosure_failure, review_failure};

/// The clerk and her colleague. Both have key files, and neither reviews this order.
const CLERK: &str = "chloe";
const COLLEAGUE: &str = "fay";
const REVIEWERS: [&str; 4] = ["anna", "ben", "dora", "emil"];
/// The timeout for the approvers to release their shares.
const PATIENCE: Duration = Duration::from_secs(10);

/// Runs the part of the demonstration in which a court's e-mailed order is entered, approved and
/// answered.
pub(super) async fn run(stage: &Stage, timeline: &Timeline) -> Result<(), Failure> {
    timeline.note("Part 1: an ordinary order, from the court's e-mail to our answer");
    let order = MailedOrder::new(4711, bailiwick_client::now());
    let records = order.records();
    let stored = stage.put(records.clone(), 1).await?;
    expect(
        stored == records.len(),
        "the two users' records are stored",
        || stored.to_string(),
    )?;

    let [first, second] = &order.accounts;
    let (_, _, confirmed) = order.numbers()[0];
    timeline.step(&format!(
        "Our messenger has two users. {first} confirmed his phone number five years ago, on {}, and still has it. {second} has changed \
         numbers twice. Their numbers and IP addresses are stored so that none of our staff can read them.",
        Language::English.date(confirmed),
    ));

    let request = enter(stage, &order).await?.id;
    wait_for_state(stage, request, RequestState::Incomplete).await?;
    state(stage, CLERK, request, Stated::Transcribed).await??;
    timeline.step(
        "A court e-mails a scanned order for the phone numbers of both users, and the IP addresses that they used during \
         one hour. A clerk types it in, and signs that her copy says what the original says.",
    );

    let called = confirmed_call();
    let own_call = state(stage, CLERK, request, called.clone()).await?;
    expect(own_call.is_err(), "the clerk's own call is refused", || {
        "it was taken".to_owned()
    })?;
    state(stage, COLLEAGUE, request, called).await??;

    let view = wait_for_state(stage, request, RequestState::InReview).await?;
    timeline.step(
        "Anybody could have sent that e-mail, and the clerk may not confirm it herself. A colleague calls the court at the \
         number in our register, and signs that it confirmed the order.",
    );

    let opening = approve_and_open(stage, &view).await?;
    timeline.step(
        "Two reviewers of each of two independent committees compare the order with the original and with the law, and \
         approve it. Only now can the records be read. The answer to the court lists:",
    );

    let key = pseudonym_key(&stage.profile(INTAKE)?, court::jurisdiction())?;
    let records = disclosed(&opening);
    for (account, (number, address)) in order.accounts.iter().zip(RECORDS) {
        let mut values: Vec<&str> = records
            .iter()
            .zip(&opening.records)
            .filter(|(_, opened)| opened.label.subject == pseudonym(&key, account))
            .map(|(record, _)| record.value.as_str())
            .collect();
        values.sort_unstable();
        expect(
            values == [number, address],
            "the account's present number and its address",
            || values.join(", "),
        )?;

        timeline.detail(&format!(
            "{account}: phone number {number}, IP address {address}"
        ));
    }

    timeline.detail("The two replaced numbers, and an address from the day before, were not ordered and stay unreadable.");
    Box::pin(last_address(stage, timeline, order)).await
}

/// Answers a second order, which asks for the first user's number and last address.
async fn last_address(
    stage: &Stage,
    timeline: &Timeline,
    first: MailedOrder,
) -> Result<(), Failure> {
    let order = MailedOrder {
        reference: format!("{}a", first.reference),
        is_for_last_address: true,
        ..first
    };
    let request = enter(stage, &order).await?.id;
    wait_for_state(stage, request, RequestState::Incomplete).await?;
    state(stage, CLERK, request, Stated::Transcribed).await??;
    state(stage, COLLEAGUE, request, confirmed_call()).await??;

    let view = wait_for_state(stage, request, RequestState::InReview).await?;
    let records = disclosed(&approve_and_open(stage, &view).await?);
    let mut values: Vec<&str> = records.iter().map(|record| record.value.as_str()).collect();
    values.sort_unstable();

    let (account, (number, address)) = (&order.accounts[0], RECORDS[0]);
    expect(
        values == [number, address],
        "the account's number and its last address",
        || values.join(", "),
    )?;
    timeline.step(&format!(
        "Another order names no period, and asks for the number and the last IP address of {account}. After the same \
         checks, only his newest minute opens: {number}, {address}."
    ));

    Ok(())
}

fn confirmed_call() -> Stated {
    Stated::CalledBack {
        contact: typed_contact_digest(CALLBACK_CONTACT),
        confirmed: true,
    }
}

/// Has both committees approve a request, and opens its records.
async fn approve_and_open(stage: &Stage, view: &RequestView) -> Result<Opening, Failure> {
    for person in REVIEWERS {
        let (_, reviewer) = stage.caller(person)?.reviewer()?;
        let decided = reviewer
            .decide(view, Decision::Approve, "compared with the original")
            .await;
        decided.map_err(|error| review_failure(&error))?;
    }
    let recipient = stage.caller(RECIPIENT)?.recipient()?;
    let opened = recipient
        .open(court::jurisdiction(), view.id, PATIENCE, false)
        .await;
    Ok(opened.map_err(|error| disclosure_failure(&error))?.opening)
}

/// Enters the clerk's transcription of the order, together with the original PDF.
async fn enter(stage: &Stage, order: &MailedOrder) -> Result<RequestView, Failure> {
    let original = stage.layout.root().join("order.pdf");
    std::fs::write(&original, order.pdf()).for_file(&original)?;
    let mut typed = court::order(
        officer(FORUM.1).as_str(),
        "",
        &order.reference,
        order.window,
    );
    typed["scope"]["subjects"] = json!(order.accounts);
    typed["scope"]["kinds"] = json!(["phone", "ip"]);

    if order.is_for_last_address {
        typed["scope"] = json!({
            "subjects": [order.accounts[0]], "kinds": ["phone", "ip"], "purpose": "identify", "last_address": true,
        });
    }

    let recipient = RecipientCard::load(&stage.layout.recipient_card())?;
    let intake = stage.caller(INTAKE)?;
    submit_transcribed(
        &intake,
        court::jurisdiction(),
        (&typed, &original),
        recipient,
        name(CLERK),
    )
    .await
}

/// Has a person sign a statement. The inner result is the cluster's answer.
async fn state(
    stage: &Stage,
    person: &str,
    request: RequestId,
    what: Stated,
) -> Result<Result<RequestView, Failure>, Failure> {
    let key = stage.profile(person)?.statement_key()?;
    let speaker = Speaker::new(stage.cluster(person)?, name(person), key);
    let stated = speaker.state(court::jurisdiction(), request, what).await;
    Ok(stated.or_fail("could not submit the statement"))
}
