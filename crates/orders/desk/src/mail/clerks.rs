//! The desk's HTTP handlers with which a clerk sorts e-mails, reads a case's correspondence,
//! comments on a case, and sends a letter or an answer.
//!
//! # Security
//! The address comes from the desk's own register, and never from an order or an
//! e-mail. A thief who forwards a genuine order therefore cannot have its answer sent elsewhere. An
//! entry that does not equal a logged one gives neither an address nor a telephone number.

use std::time::Instant;

use axum::http::StatusCode;
use bailiwick_answer::{Language, Reply};
use bailiwick_api::cases::CaseSearch;
use bailiwick_api::desk::{Nothing, OfArrival, OfRequest};
use bailiwick_case::correspondence::Dispatch;
use bailiwick_case::{Case, Change, Refused, RequestKey};
use bailiwick_casework::correspondence::OrderSaid;
use bailiwick_casework::correspondence::language::mail_language;
use bailiwick_casework::gate::Facts;
use bailiwick_casework::mail::messages::NewComment;
use bailiwick_casework::mail::{
    CaseMail, Delivery, MAILED_FILE_BYTES, MailKind, Mailbox, NewMail, SentMail, Sorting, addresses,
};
use bailiwick_casework::same_case::is_ended;
use bailiwick_casework::standing::is_denial;
use bailiwick_client::intake::read_request;
use bailiwick_daemon::access::Post;
use bailiwick_daemon::clock;
use bailiwick_envelope::case::RequestView;
use bailiwick_policy::vocabulary::{AuthorityStatus, EncryptionForm};
use bailiwick_policy::{AuthorityEntry, Order, Register};
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Digest, Jurisdiction, RequestId};
use base64::prelude::{BASE64_STANDARD, Engine};

use super::logged_entry::{LoggedEntry, not_logged};
use super::messages::check_reach;
use super::outgoing::subject;
use crate::Desk;
use crate::access::out_of_reach;
use crate::inbox::problem;
use crate::letters::refusal;
use crate::office::Completion;
use crate::order_case::covers;
use crate::texts::cover as text;
pub(super) use crate::texts::cover::LETTER;

/// The maximum number of e-mails that are sent about one case.
pub(super) const MAX_DISPATCHES: usize = 100;
const MAX_REFERENCE_CHARS: usize = 200;

/// Returns the register's entry for the authority of an arrival's order. There is none if the
/// authority is not active, or if the arrival's requests name different ones.
pub(super) fn addressee<'a>(register: &'a Register, case: &Case) -> Option<&'a AuthorityEntry> {
    let mut named = case.current_entries().map(|entry| {
        let order = Order::parse(&entry.order).ok()?;
        Some((order.forum, order.authority))
    });
    let first = named.next()??;
    let entry = register.authority(&first.1)?;
    let is_certain = named.all(|other| other.as_ref() == Some(&first));
    (is_certain && entry.forum == first.0 && entry.status == AuthorityStatus::Active)
        .then_some(entry)
}

impl Desk {
    /// Returns the number by which letters name a request's case. It is the one in the
    /// acknowledgement, and the request's own only if the inbox lacks its order.
    pub(crate) fn case_number(&self, jurisdiction: Jurisdiction, request: RequestId) -> String {
        let case = self.inbox.of_request(jurisdiction, request);
        case.map_or(Digest(request.0), |(id, ..)| id).short()
    }

    /// Makes a search for a case's number find the case's latest request. Letters of earlier
    /// releases have a request's number after a slash.
    pub(crate) fn resolve_case_number(&self, mut asked: CaseSearch) -> CaseSearch {
        let words = asked.q.as_deref().unwrap_or_default().trim();
        let number = words
            .split('/')
            .next()
            .unwrap_or_default()
            .to_ascii_lowercase();
        let latest = self.inbox.collect(|id, case| {
            let latest = case.entries.last()?;
            (id.short() == number).then_some(latest.request)
        });
        if let Some(request) = latest.first() {
            asked.q = Some(request.to_string());
        }
        asked
    }
}

pub(super) fn check_connected(desk: &Desk) -> Result<(), Problem> {
    let missing = || Problem::missing("mail", "the desk's configuration has no [mail] section");
    desk.config.mail.as_ref().map(drop).ok_or_else(missing)
}

/// Refuses a further e-mail about a case that has reached [`MAX_DISPATCHES`].
pub(super) fn check_dispatch_limit(case: &Case) -> Result<(), Problem> {
    if case.mail.dispatches.len() >= MAX_DISPATCHES {
        let reason = "the case has 100 e-mails already";
        return Err(Problem::new(StatusCode::CONFLICT, "id", "length", reason));
    }
    Ok(())
}

/// Returns the refusal of an e-mail for which the clerk was not shown the register's address.
pub(super) fn other_address() -> Problem {
    let status = StatusCode::CONFLICT;
    let reason = "it is not the address of an active authority in the desk's register";
    Problem::new(status, "shown_address", "other_address", reason)
}

/// Returns a case's outgoing e-mails, including those that still wait or have failed.
pub(super) fn sent_mail(case: Case) -> Vec<SentMail> {
    case.mail
        .dispatches
        .into_iter()
        .map(|dispatch| dispatch.mail)
        .collect()
}

/// Returns whether an authority's entry is in effect in its own state or where its order was
/// entered, and none of those jurisdictions has another.
async fn is_logged(desk: &Desk, entry: &AuthorityEntry, case: &Case) -> Result<bool, Problem> {
    let jurisdictions = case
        .current_entries()
        .map(|entered| entered.jurisdiction)
        .chain([entry.forum])
        .collect();
    Ok(LoggedEntry::read(desk, entry, jurisdictions).await? == LoggedEntry::Equal)
}

/// Returns the case of a request, if the caller is a clerk wherever its order was entered.
fn find_case(desk: &Call<Desk>, asked: OfRequest) -> Result<(Digest, Case), Problem> {
    check_connected(desk)?;
    let (id, case, _) = desk
        .inbox
        .of_request(asked.jurisdiction, asked.request)
        .ok_or_else(|| Problem::missing("request", "the desk's inbox does not have its order"))?;
    if !covers(&desk.reach(&desk.caller, Post::Clerk)?, &case) {
        return Err(out_of_reach());
    }
    Ok((id, case))
}

/// Returns those of the `answered` requests that the authority may hear about. An e-mail about the
/// others alone is refused, because its mere arrival would show that the order has a further part.
async fn keep_heard(
    desk: &Desk,
    case: &Case,
    mut answered: Vec<RequestView>,
) -> Result<Vec<RequestView>, Problem> {
    let leads = desk.leads().await?;
    if answered
        .iter()
        .all(|view| leads.is_lead(view) || view.state.is_disclosed())
    {
        return Ok(answered);
    }

    let mut requests = Vec::new();
    for entry in case.current_entries() {
        requests.push(read_request(&desk.cluster, entry.jurisdiction, entry.request).await?);
    }

    let latest = case.current_entries().next_back();
    let order = latest
        .map(|entry| OrderSaid::of_kept(&entry.order, []))
        .unwrap_or_default();
    let facts = Facts::new(&order.targets, requests, &leads, clock::now());
    let obstacle = answered
        .iter()
        .find_map(|view| facts.check_heard(view).err());

    answered.retain(|view| facts.check_heard(view).is_ok());
    match obstacle {
        Some(obstacle) if answered.is_empty() => Err(refusal(obstacle)),
        _ => Ok(answered),
    }
}

pub(crate) async fn mailbox(desk: Call<Desk>, _: Nothing) -> Result<Mailbox, Problem> {
    check_connected(&desk)?;
    Ok(Mailbox {
        items: desk.mailroom.unsorted(),
        discarded: desk.mailroom.discarded(),
        faults: desk.mailroom.service_faults(Instant::now()),
    })
}

pub(crate) async fn sort(
    desk: Call<Desk>,
    asked: OfArrival,
    sorting: Sorting,
) -> Result<Nothing, Problem> {
    let case = desk
        .inbox
        .get(asked.arrival)
        .and_then(|stored| stored.mail.reply_to);
    check_reach(&desk, case)?;
    let mailroom = desk.mailroom.clone();
    let by = desk.caller.id.clone();
    desk.in_inbox(move |_| mailroom.sort(asked.arrival, sorting.is_order, by, clock::now()))
        .await?;
    Ok(Nothing {})
}

pub(crate) async fn comment(
    desk: Call<Desk>,
    asked: OfArrival,
    new: NewComment,
) -> Result<Nothing, Problem> {
    check_reach(&desk, [asked.arrival])?;
    desk.change(
        asked.arrival,
        Change::Commented(new.text, desk.caller.id.clone()),
    )
    .await?;
    Ok(Nothing {})
}

/// Records that the caller has given the authority the passphrase of its answer.
pub(crate) async fn passphrase(
    desk: Call<Desk>,
    asked: OfArrival,
    _: Nothing,
) -> Result<Nothing, Problem> {
    check_reach(&desk, [asked.arrival])?;
    desk.change(
        asked.arrival,
        Change::PassphraseGiven(desk.caller.id.clone()),
    )
    .await?;
    Ok(Nothing {})
}

pub(crate) async fn read(desk: Call<Desk>, asked: OfRequest) -> Result<CaseMail, Problem> {
    let (id, case) = find_case(&desk, asked)?;
    let register = desk.register.get();
    let authority = addressee(&register, &case)
        .filter(|entry| addresses(&entry.callback_contact).next().is_some());
    let is_unlogged = match authority {
        Some(entry) => !is_logged(&desk, entry, &case).await?,
        None => false,
    };

    let authority = if is_unlogged { None } else { authority };
    let contact = authority.map_or("", |entry| entry.callback_contact.as_str());

    Ok(CaseMail {
        arrival: id,
        address: addresses(contact).next().map(str::to_owned),
        contact: contact.to_owned(),
        is_unlogged,
        encryption: authority.map(|entry| register.encryption(&entry.name)),
        sent: sent_mail(case),
        replies: desk
            .mailroom
            .items(|message| message.mail.reply_to == Some(id)),
    })
}

fn denies(view: &RequestView, language: Language) -> bool {
    is_denial(view) || Reply::nobody_found(view, language).is_some()
}

/// Returns the requests whose tasks an e-mail about `requests` completes, each with whether it is
/// their reply, and the views of all that the authority may hear about.
async fn read_answered(
    desk: &Desk,
    case: &Case,
    requests: &[RequestId],
) -> Result<(Vec<(RequestKey, bool)>, Vec<RequestView>), Problem> {
    let mut completes = Vec::new();
    let mut answered = Vec::new();
    for entry in case
        .entries
        .iter()
        .filter(|entry| requests.contains(&entry.request))
    {
        let view = read_request(&desk.cluster, entry.jurisdiction, entry.request).await?;
        if let Some(completion) = Completion::for_request(&view, clock::now()) {
            let request = (entry.jurisdiction, entry.request);
            completes.push((request, completion == Completion::Reply));
        }
        answered.push(view);
    }
    Ok((completes, Box::pin(keep_heard(desk, case, answered)).await?))
}

/// Writes the text of an e-mail, which only says what its attachment is.
fn cover_text(
    desk: &Desk,
    reference: &str,
    kind: MailKind,
    form: EncryptionForm,
    language: Language,
) -> String {
    let reference: String = reference
        .chars()
        .filter(|letter| !letter.is_control())
        .take(MAX_REFERENCE_CHARS)
        .collect();
    let sentence = language.of(match (kind, form) {
        (MailKind::AnswerForCertificate, EncryptionForm::Oaep) => text::FOR_CERTIFICATE,
        (MailKind::AnswerForCertificate, EncryptionForm::Pkcs1) => text::FOR_CERTIFICATE_PKCS1,
        (MailKind::AnswerWithPassphrase, _) => text::WITH_PASSPHRASE,
        (MailKind::Letter | MailKind::Acknowledgement, _) => text::LETTER,
    });
    let label = language.of(text::REFERENCE);
    let sender = desk.config.letterhead.join("\n");
    format!("{label} {reference}\n\n{sentence}\n\n{sender}")
}

pub(crate) async fn send(
    desk: Call<Desk>,
    asked: OfRequest,
    new: NewMail,
) -> Result<Nothing, Problem> {
    let (id, case) = find_case(&desk, asked)?;
    if new
        .requests
        .iter()
        .chain([&asked.request])
        .any(|request| case.mail.versions.is_replaced(*request))
    {
        return Err(problem(Refused::ORDER_CHANGED));
    }

    let register = desk.register.get();
    let (authority, to) = addressee(&register, &case)
        .and_then(|entry| Some((entry, addresses(&entry.callback_contact).next()?)))
        .filter(|(_, to)| *to == new.shown_address)
        .ok_or_else(other_address)?;
    if !is_logged(&desk, authority, &case).await? {
        return Err(not_logged(authority));
    }

    let file = BASE64_STANDARD
        .decode(&new.file)
        .ok()
        .filter(|file| file.len() <= MAILED_FILE_BYTES && new.kind.fits(file))
        .ok_or_else(|| {
            let reason = "neither a letter as a PDF nor an encrypted answer, of at most 16 MiB";
            Problem::input("file", "malformed", reason)
        })?;

    check_dispatch_limit(&case)?;

    // The desk must know of a disclosure before a restore can lose it.
    desk.refresh_notice_of(asked).await;
    let language = mail_language(&register, authority);
    let (completes, answered) = read_answered(&desk, &case, &new.requests).await?;
    let view = read_request(&desk.cluster, asked.jurisdiction, asked.request).await?;
    let form = register.encryption(&authority.name);
    let now = clock::now();
    let dispatch = Dispatch {
        mail: SentMail {
            id: new.id,
            kind: new.kind,
            to: to.to_owned(),
            by: Some(desk.caller.id.clone()),
            at: now,
            delivery: Delivery::Waiting,
            refusal: None,
            changed_at: now,
        },
        subject: subject(
            language,
            &desk.case_number(asked.jurisdiction, asked.request),
        ),
        text: cover_text(&desk, &view.request.reference, new.kind, form, language),
        in_reply_to: None,
        receipt: new.receipt,
        completes,
        is_denial: answered
            .iter()
            .chain([&view])
            .any(|view| denies(view, language)),
        is_noted: false,
        needs_call: false,
    };

    // The records may have been opened before their order ended.
    let mut views = answered.iter().chain([&view]);
    if dispatch.has_result() && views.any(|view| is_ended(view, &answered)) {
        return Err(problem(Refused::ORDER_CHANGED));
    }

    let mailroom = desk.mailroom.clone();
    desk.in_inbox(move |_| mailroom.post(id, dispatch, &file))
        .await?;
    Ok(Nothing {})
}
