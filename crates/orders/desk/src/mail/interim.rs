//! The desk's HTTP handlers for a letter about an order that has not been entered, and
//! for the confirmation of a preservation.
//!
//! # Security
//! As for every letter, the address comes from the desk's own register. Until that has the
//! authority, the only known addresses are those that the order's sender chose, so nothing is sent.
//! Two people must have logged the entry. The interim letter is the same whatever records exist, so
//! it need not wait a day for that entry to take effect. A confirmation is not, and waits.

use axum::http::StatusCode;
use bailiwick_answer::Language;
use bailiwick_api::desk::{Nothing, OfArrivalLetter};
use bailiwick_case::Case;
use bailiwick_case::correspondence::Dispatch;
use bailiwick_casework::correspondence::language::mail_language;
use bailiwick_casework::mail::{
    Delivery, MAILED_FILE_BYTES, MailKind, NewMail, SentMail, Stationery, addresses,
};
use bailiwick_daemon::clock;
use bailiwick_policy::vocabulary::AuthorityStatus;
use bailiwick_policy::{AuthorityEntry, Register};
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Digest, Name};
use base64::prelude::{BASE64_STANDARD, Engine};

use super::clerks::{LETTER, check_connected, check_dispatch_limit, other_address, sent_mail};
use super::logged_entry::{LoggedEntry, not_logged};
use super::outgoing::subject;
use crate::Desk;
use crate::preservations::own_case;

/// Returns the address and the language of an active authority.
fn addressee<'a>(register: &'a Register, authority: &Name) -> Option<(&'a str, Language)> {
    let entry = register
        .authority(authority)
        .filter(|entry| entry.status == AuthorityStatus::Active)?;
    let address = addresses(&entry.callback_contact).next()?;
    Some((address, mail_language(register, entry)))
}

/// Returns whether two people have logged an entry, and no jurisdiction has another. No order says
/// which state the authority belongs to, and the entry's own word may be false.
/// For a preservation that has been entered, the entry must also be in effect.
async fn is_logged(desk: &Desk, entry: &AuthorityEntry, case: &Case) -> Result<bool, Problem> {
    let jurisdictions = desk.custodies.keys().copied().collect();
    let logged = LoggedEntry::read(desk, entry, jurisdictions).await?;
    let has_holds =
        case.notes.preservation && (case.confirm_holds_by.is_some() || !case.is_waiting());
    Ok(logged == LoggedEntry::Equal || (logged == LoggedEntry::Waiting && !has_holds))
}

/// Returns an arrival that has no request, or is a preservation. The letters of any other belong to
/// its requests.
fn unentered_case(desk: &Call<Desk>, id: Digest) -> Result<Case, Problem> {
    let case = own_case(desk, id)?;
    if case.entries.is_empty() || case.notes.preservation {
        return Ok(case);
    }
    let reason = "the order has been entered";
    Err(Problem::new(
        StatusCode::CONFLICT,
        "arrival",
        "conflict",
        reason,
    ))
}

/// Checks a clerk's letter, and returns the authority's language and the PDF.
pub(super) fn check(
    register: &Register,
    authority: &Name,
    new: &NewMail,
) -> Result<(Language, Vec<u8>), Problem> {
    let (_, language) = addressee(register, authority)
        .filter(|(to, _)| *to == new.shown_address)
        .ok_or_else(other_address)?;
    BASE64_STANDARD
        .decode(&new.file)
        .ok()
        .filter(|file| file.len() <= MAILED_FILE_BYTES && MailKind::Letter.fits(file))
        .map(|file| (language, file))
        .ok_or_else(|| Problem::input("file", "malformed", "not a PDF of at most 16 MiB"))
}

pub(crate) async fn read(desk: Call<Desk>, asked: OfArrivalLetter) -> Result<Stationery, Problem> {
    let case = unentered_case(&desk, asked.arrival)?;
    let register = desk.register.get();

    // The page also offers a hold and a download, so it must not fail with one jurisdiction's
    // vaults.
    let can_send = match register.authority(&asked.authority) {
        Some(entry) if desk.config.mail.is_some() => {
            is_logged(&desk, entry, &case).await.unwrap_or(false)
        }
        _ => false,
    };

    Ok(Stationery {
        letterhead: desk.config.letterhead.clone(),
        signatory: desk.config.signatory.clone(),
        address: if can_send {
            addressee(&register, &asked.authority).map(|(address, _)| address.to_owned())
        } else {
            None
        },
        sent: sent_mail(case),
    })
}

pub(crate) async fn send(
    desk: Call<Desk>,
    asked: OfArrivalLetter,
    new: NewMail,
) -> Result<Nothing, Problem> {
    check_connected(&desk)?;
    let case = unentered_case(&desk, asked.arrival)?;
    check_dispatch_limit(&case)?;

    let register = desk.register.get();
    let (language, file) = check(&register, &asked.authority, &new)?;
    if let Some(entry) = register.authority(&asked.authority)
        && !is_logged(&desk, entry, &case).await?
    {
        return Err(not_logged(entry));
    }

    let now = clock::now();
    let sender = desk.config.letterhead.join("\n");
    let dispatch = Dispatch {
        mail: SentMail {
            id: new.id,
            kind: MailKind::Letter,
            to: new.shown_address,
            by: Some(desk.caller.id.clone()),
            at: now,
            delivery: Delivery::Waiting,
            refusal: None,
            changed_at: now,
        },
        subject: subject(language, &asked.arrival.short()),
        text: format!("{}\n\n{sender}", language.of(LETTER)),
        in_reply_to: None,
        receipt: None,
        completes: Vec::new(),
        is_denial: false,
        is_noted: false,
        needs_call: false,
    };

    let mailroom = desk.mailroom.clone();
    desk.in_inbox(move |_| mailroom.post(asked.arrival, dispatch, &file))
        .await?;
    Ok(Nothing {})
}
