//! The desk's HTTP handlers for refusals, questions and denials. They add what the inbox knows to
//! an order's facts, and `bailiwick_casework::gate` decides what may be written.

use axum::http::StatusCode;
use bailiwick_answer::impossibility::Certificate;
use bailiwick_answer::order::Status;
use bailiwick_answer::reply::is_wrongly_entered;
use bailiwick_answer::{Language, Reply};
use bailiwick_api::cases::{OrderStatement, StatementFile};
use bailiwick_api::desk::{LetterKind, LetterPart, LetterText, OfArrival, OfRequest};
use bailiwick_casework::gate::{self, Ask, Notes, Statement, say};
use bailiwick_casework::holds::coverage::Preserved;
use bailiwick_casework::letter::{Content, Draft, Form};
use bailiwick_casework::losses::has_result;
use bailiwick_casework::sources::{LetterFacts, Sources};
use bailiwick_casework::standing::Obstacle;
use bailiwick_client::holds::read_holds;
use bailiwick_client::intake::read_request;
use bailiwick_daemon::access::Post;
use bailiwick_daemon::clock;
use bailiwick_envelope::case::RequestView;
use bailiwick_policy::Policy;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::RequestId;

use super::Desk;
use super::order_case::outline;

/// Chooses the reply about a request, if its state has one.
type ReplyRule = fn(&RequestView, Language) -> Option<Reply>;

pub(super) async fn letter(
    desk: Call<Desk>,
    asked: OfRequest,
    part: LetterPart,
) -> Result<LetterText, Problem> {
    let statement = Box::pin(write(&desk, &[asked], &part, Reply::about)).await?;
    Ok(statement.into_letter())
}

/// Only the recipient sees a search's result, so the case must have been given that.
pub(super) async fn nobody_found(
    desk: Call<Desk>,
    asked: OfRequest,
    part: LetterPart,
) -> Result<LetterText, Problem> {
    let statement = Box::pin(write(&desk, &[asked], &part, Reply::nobody_found)).await?;
    Ok(statement.into_letter())
}

pub(super) async fn correction(desk: Call<Desk>, asked: OfRequest) -> Result<LetterText, Problem> {
    desk.home_shard(asked.jurisdiction).await?;
    let view = read_request(&desk.cluster, asked.jurisdiction, asked.request).await?;
    let order = desk.order_said(asked).await?;
    let policies: Vec<&Policy> = desk.policies.values().map(|file| &file.policy).collect();
    let sources = desk.sources(&policies, &order);
    let mut known = Box::pin(read_facts(&desk, &sources, asked)).await?;
    if desk.inbox.sent((asked.jurisdiction, view.id)).is_some() && has_result(&view) {
        known.facts.sent.push(view.id);
    }
    let language = desk.letter_language(None, &order, &view)?;
    let heading = desk.heading(&view);
    let case = desk.inbox.of_request(asked.jurisdiction, view.id);
    let is_withdrawn = case.is_some_and(|(_, case, _)| case.mail.versions.is_withdrawn());
    let statement = gate::correction(&known.facts, &heading, language, &view, is_withdrawn);
    Ok(statement.map_err(refusal)?.into_letter())
}

pub(super) async fn statement(
    desk: Call<Desk>,
    asked: OfArrival,
    part: LetterPart,
) -> Result<OrderStatement, Problem> {
    let (_, outline) = Box::pin(outline(&desk, asked.arrival, None)).await?;
    let mut requests = Vec::new();
    let parts = outline.mentioned().parts;
    for part in &parts {
        let has_request = parts
            .iter()
            .any(|other| !other.is_search && other.jurisdiction == part.jurisdiction);
        match part.status {
            Status::Open => return Err(conflict("part_open", "the order is unfinished")),
            Status::Opened => {
                let reason =
                    "records were opened: `bailiwick disclose package --outline` writes the answer";
                return Err(conflict("no_letter", reason));
            }
            // The request about the people whom a search found has their letter.
            Status::Searched(ref report)
                if has_request && report.matches.values().any(|found| found.accounts > 0) => {}
            _ => requests.push(OfRequest {
                jurisdiction: part.jurisdiction,
                request: part.request,
            }),
        }
    }

    let rule: ReplyRule =
        |view, language| Reply::about(view, language).or(Reply::nobody_found(view, language));
    let statement = Box::pin(write(&desk, &requests, &part, rule)).await?;
    let mut reply = OrderStatement::default();
    reply.subject = statement.subject().to_owned();

    for (name, text) in statement.into_files() {
        let text = String::from_utf8_lossy_owned(text);
        reply.files.push(StatementFile::new(name, text));
    }

    Ok(reply)
}

/// Asks the gate for the letters about some requests of one order.
async fn write(
    desk: &Call<Desk>,
    requests: &[OfRequest],
    part: &LetterPart,
    rule: ReplyRule,
) -> Result<Statement, Problem> {
    let withdrawn = || conflict("no_letter", "the order has been withdrawn");
    let order = desk
        .order_said(*requests.first().ok_or_else(withdrawn)?)
        .await?;
    let policies: Vec<&Policy> = desk.policies.values().map(|file| &file.policy).collect();
    let sources = desk.sources(&policies, &order);

    let mut letters = Vec::new();
    for request in requests {
        letters.push(read_facts(desk, &sources, *request).await?);
    }

    let mut contents = Vec::new();
    for letter in &letters {
        let view = &letter.view;
        let language = desk.letter_language(part.language.as_deref(), &order, view)?;
        let draft = Draft {
            heading: desk.heading(view),
            language,
            reply: rule(view, language).ok_or_else(|| no_letter(view))?,
            order: &order,
            view: Some(view),
            coverage: &letter.coverage,
            gaps: &letter.gaps,
            policies: &policies,
        };

        let form = match part.kind {
            LetterKind::Letter => None,
            LetterKind::AnnexIii => Some(prepare_form(desk, &sources, view).await?),
        };

        contents.push(Content {
            draft,
            sentences: Vec::new(),
            form,
        });
    }

    // The letters are about one order, and so have the same facts.
    say(&letters[0].facts, Ask::Letters(contents)).map_err(refusal)
}

/// Reads the facts for a letter about a request, or about its lead's.
async fn read_facts(
    desk: &Call<Desk>,
    sources: &Sources<'_>,
    asked: OfRequest,
) -> Result<LetterFacts, Problem> {
    desk.home_shard(asked.jurisdiction).await?;
    let view = read_request(&desk.cluster, asked.jurisdiction, asked.request).await?;
    let case = desk.inbox.of_request(asked.jurisdiction, asked.request);
    let mut dispensable = desk
        .inbox
        .part((asked.jurisdiction, asked.request))
        .unasked
        .named;
    let mut entries: Option<Vec<RequestId>> = None;
    if let Some((_, case, _)) = &case {
        dispensable.extend(&case.mail.versions.whereabouts.left_out);
        entries = Some(case.current_entries().map(|entry| entry.request).collect());
    }

    let mut letter = sources
        .for_letter(view, &dispensable, entries.as_deref())
        .await?;
    let view = &letter.view;
    let jurisdiction = letter.view.request.jurisdiction;
    if jurisdiction != asked.jurisdiction
        && !desk.reach(&desk.caller, Post::Clerk)?.covers(jurisdiction)
    {
        return Err(refusal(Obstacle::Lead(jurisdiction)));
    }

    if let Some((id, case, _)) = &case {
        letter.facts.notes = Some(desk.notes(*id, case, &letter.facts.requests));
        letter.facts.searches.clone_from(&case.searches);
    } else if view.case.is_none() {
        letter.facts.notes = Some(Notes::without_order());
    }

    letter.coverage.unasked = desk.inbox.part((jurisdiction, view.id)).unasked;
    Ok(letter)
}

async fn prepare_form(
    desk: &Desk,
    sources: &Sources<'_>,
    view: &RequestView,
) -> Result<Form, Problem> {
    let certificate = view
        .case
        .as_ref()
        .and_then(|case| Certificate::of(&case.ticket.instrument))
        .ok_or_else(|| {
            let reason = "Annex III applies only to European orders: send a letter instead";
            Problem::input("kind", "no_form", reason)
        })?;

    let holds = read_holds(&desk.cluster, view.request.jurisdiction).await?;
    let mut accepting = sources.accepting(view);
    accepting.remove(&view.request.jurisdiction);

    let holds = match Preserved::of(&view.request, &holds, clock::now()) {
        // A part that the form must not mention may protect records.
        Preserved::No if !accepting.is_empty() => Preserved::Unclear,
        holds => holds,
    };

    Ok(Form {
        certificate,
        is_preserved: false,
        holds,
    })
}

fn conflict(code: &'static str, reason: &str) -> Problem {
    Problem::new(StatusCode::CONFLICT, "request", code, reason)
}

fn no_letter(view: &RequestView) -> Problem {
    let reason = if is_wrongly_entered(view) {
        "members refused how the request was entered, and not the order: enter it again"
    } else if view.state.is_pending() {
        "the request has not been decided yet: its `waits_for` says what is missing"
    } else {
        "nothing in its state is for the authority to be told"
    };
    conflict("no_letter", reason)
}

/// Says what the clerk can do about the gate's obstacle.
pub(super) fn refusal(obstacle: Obstacle) -> Problem {
    let (code, remedy) = match obstacle {
        Obstacle::Uncompared => (
            "not_compared",
            ": a colleague states that on the request's page",
        ),
        Obstacle::Missing(_) => (
            "part_open",
            ": enter it there, or leave that part out of its case",
        ),
        Obstacle::OtherPart(_) | Obstacle::Panel(_) => {
            ("part_open", ": answer the whole order in one letter")
        }
        Obstacle::Lead(_) => (
            "lead_open",
            ": enter it there, or write only about that request",
        ),
        Obstacle::NoOrderText => (
            "no_letter",
            ": the desk keeps only orders that were entered from an arrival, so write this letter with `bailiwick request letter --order`",
        ),
        Obstacle::NoSearchResult(_) => (
            "no_letter",
            ": run the search on its page, or add its result to the case",
        ),
        Obstacle::UnreadMail => ("unread_mail", ": a clerk reads it on the case's page"),
        Obstacle::Unchecked | Obstacle::Retracted => {
            ("no_letter", ": enter it again as the next generation")
        }
        Obstacle::Undecided
        | Obstacle::Refused
        | Obstacle::Ended
        | Obstacle::Unread
        | Obstacle::NotEntered
        | Obstacle::FoundSomebody
        | Obstacle::HasRecords
        | Obstacle::Unknown => ("no_letter", ""),
    };

    conflict(code, &format!("{obstacle}{remedy}"))
}
