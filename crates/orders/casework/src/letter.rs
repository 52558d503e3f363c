//! The letter that refuses an order or asks questions about it, and the form of Annex III of
//! Regulation (EU) 2023/1543.
//!
//! A [`Content`] says what to write, and [the gate](crate::gate) writes it. For the command line,
//! [`content`] derives it from the state of the request and from what a clerk has stated.

mod draft;
#[cfg(test)]
mod tests;
mod writer;

use bailiwick_answer::impossibility::Certificate;
use bailiwick_answer::reply::is_wrongly_entered;
use bailiwick_answer::{Language, Reply};
use bailiwick_client::related::was_answered;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::search::SearchGap;
use bailiwick_policy::Policy;
use bailiwick_types::{Name, RequestState, Timestamp};

use crate::correspondence::OrderSaid;
use crate::correspondence::coverage::Coverage;
use crate::holds::coverage::Preserved;
use crate::profile::Profile;

pub use draft::{Content, Draft};
pub use writer::Form;

/// The clerk's options for a letter. Everything else is derived from the order and the request.
#[derive(Clone, Debug, Default)]
pub struct LetterRequest {
    /// The language; defaults to the authority's.
    pub language: Option<Language>,
    /// The code for why the order is not carried out; defaults to the code with which the request
    /// was refused.
    pub code: Option<String>,
    /// Questions for the authority; default to questions about what an incomplete request lacks.
    pub questions: Vec<String>,
    /// Whether to write the form of Annex III instead of a letter.
    pub annex_iii: bool,
    /// A further explanation of the reason. Used only in the Annex III form.
    pub explanation: Option<String>,
    /// Whether a hold preserves the data. Used only in the Annex III form.
    pub preserved: bool,
    /// When the order arrived; defaults to when it was entered, or to today.
    pub received: Option<Timestamp>,
    /// The records that the request could not look at, if it is a search.
    pub gaps: Vec<SearchGap>,
}

/// A finished letter or form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Letter {
    /// Its text.
    pub text: String,
    /// Warnings that the clerk should read before sending it.
    pub warnings: Vec<&'static str>,
}

/// Writes the letter or the form that a clerk asks for, without the gate's checks.
///
/// # Errors
/// As [`content`].
#[deprecated(note = "use `gate::say`")]
pub fn write(
    profile: &Profile,
    request: &LetterRequest,
    order: &OrderSaid,
    view: Option<&RequestView>,
    coverage: &Coverage,
) -> Result<Letter, Failure> {
    let policies: Vec<Policy> = view
        .into_iter()
        .flat_map(|view| [view.request.forum, view.request.jurisdiction])
        .filter_map(|jurisdiction| profile.policy(jurisdiction, None).ok())
        .collect();
    let policies: Vec<&Policy> = policies.iter().collect();
    let (content, warnings) = content(profile, request, order, view, coverage, &policies)?;
    let text = content.write(true).text;
    Ok(Letter { text, warnings })
}

/// Describes the letter or the form that a clerk asks for. Also returns the warnings that the clerk
/// should read before sending it.
///
/// # Errors
/// [`Failure`] when the order and the request do not belong together, or there is nothing to tell
/// the authority.
pub fn content<'a>(
    profile: &Profile,
    request: &'a LetterRequest,
    order: &'a OrderSaid,
    view: Option<&'a RequestView>,
    coverage: &'a Coverage,
    policies: &'a [&'a Policy],
) -> Result<(Content<'a>, Vec<&'static str>), Failure> {
    if let Some(view) = view {
        order.check_is_of(view)?;
    }

    let language = order.letter_language(profile, request.language, view)?;
    let reply = reply(request, view, language)?;
    let mut heading = order.heading(profile, view)?;
    if let Some(received) = request.received {
        heading.received_at = received;
    }

    let draft = Draft {
        heading,
        language,
        reply,
        order,
        view,
        coverage,
        gaps: &request.gaps,
        policies,
    };

    let entered = view
        .and_then(|view| view.case.as_ref())
        .map(|case| &case.ticket.instrument);
    let certificate = certificate(order.instrument.as_ref().or(entered));

    let mut warnings = Vec::new();
    if request.code.is_some() && view.is_some_and(|view| view.state.is_open()) {
        warnings.push("the request has not been refused yet: do not send the letter before it is");
    }

    let is_search = view.is_some_and(|view| view.request.purpose == Purpose::Search);
    if is_search && coverage.has_other_targets && draft.is_denial() {
        warnings.push(
            "the letter promises an answer for the order's other targets: see that they are entered",
        );
    }

    let mut sentences = Vec::new();
    let mut form = None;
    if request.annex_iii {
        sentences.extend(request.explanation.clone());
        form = Some(Form {
            certificate: certificate?.unwrap_or(Certificate::Production),
            is_preserved: request.preserved,
            holds: Preserved::Unclear,
        });
    } else if matches!(certificate, Ok(Some(_))) {
        warnings.push("a European order is answered with the form of Annex III: add --annex-iii");
    }

    Ok((
        Content {
            draft,
            sentences,
            form,
        },
        warnings,
    ))
}

/// Returns the type of European order for an instrument, or `None` if the instrument is unknown.
///
/// # Errors
/// Returns a usage [`Failure`] if the instrument is not a European order.
fn certificate(instrument: Option<&Name>) -> Result<Option<Certificate>, Failure> {
    let Some(instrument) = instrument else {
        return Ok(None);
    };
    Certificate::of(instrument).map(Some).ok_or_else(|| {
        Failure::usage(
            "there is no form for this order",
            format!("Annex III is for European orders, and this is a {instrument}"),
            "leave out --annex-iii for a letter",
        )
    })
}

/// Prevents a refusal letter for a request whose records were already disclosed. An Annex III form
/// with an explicit refusal code is still allowed, to report a part that could not be carried out.
fn check_refusable(view: &RequestView, request: &LetterRequest) -> Result<(), Failure> {
    let is_partly_impossible = request.annex_iii && request.code.is_some();
    if was_answered(view) && !is_partly_impossible {
        let remedy = match view.state {
            RequestState::Recalled => {
                "the authority may already have the records: tell it yourself that it must not \
                 use them"
            }
            _ => {
                "`bailiwick disclose open --package` writes the answer and its letter. If a part \
                 of a European order cannot be carried out, say so with --annex-iii and --code"
            }
        };

        return Err(Failure::refused(
            "there is nothing to refuse or to ask about",
            format!("the request is {}", view.state.as_str()),
            remedy,
        ));
    }

    Ok(())
}

/// Builds the reply from the clerk's refusal code or questions. If the clerk gave neither, derives
/// it from the request's state.
fn reply(
    request: &LetterRequest,
    view: Option<&RequestView>,
    language: Language,
) -> Result<Reply, Failure> {
    if let Some(view) = view {
        check_refusable(view, request)?;
    }

    let stated = request.code.as_deref().map(refusal_code).transpose()?;
    let questions = request.questions.clone();
    let asks = (!questions.is_empty()).then_some(RefusalCode::Incomplete);
    if let Some(code) = stated.or(asks) {
        return Ok(Reply { code, questions });
    }

    let remedy = "give the reason for the refusal with --code, or a question with --question";
    let Some(view) = view else {
        let why = "no request, reason or question was given";
        return Err(Failure::usage("there is nothing to write", why, remedy));
    };

    if is_wrongly_entered(view) {
        return Err(Failure::refused(
            "there is nothing to write to the authority",
            "the members refused the way the request was entered, not the order itself",
            "`bailiwick request show REQUEST` names the rule that failed. Enter the order again \
             with that corrected",
        ));
    }

    let remedy = match view.request.purpose {
        Purpose::Search if view.state.is_disclosed() => {
            "if the search found nobody, say so with --code data_not_held"
        }
        _ => remedy,
    };

    Reply::about(view, language).ok_or_else(|| {
        let why = format!(
            "the request is {}, and nothing in it needs an answer from the authority",
            view.state.as_str()
        );
        Failure::usage("there is nothing to write", why, remedy)
    })
}

/// Parses the code with which a reviewer or a panel member refuses.
///
/// # Errors
/// [`Failure`] (usage) if the code is unknown, or says that there are no records.
pub fn decision_code(word: &str) -> Result<RefusalCode, Failure> {
    let code = refusal_code(word)?;
    if code.is_for_people() {
        return Ok(code);
    }
    Err(Failure::usage(
        format!("cannot refuse with the code {word}"),
        "people judge the order, and not its result",
        "approve a lawful order even if it has no records, or refuse it with another code",
    ))
}

/// Parses a refusal code.
///
/// # Errors
/// [`Failure`] (usage) lists the valid codes.
pub fn refusal_code(word: &str) -> Result<RefusalCode, Failure> {
    RefusalCode::from_word(word).ok_or_else(|| {
        let words = RefusalCode::ALL.map(RefusalCode::as_str).join(", ");
        Failure::usage(
            format!("unknown refusal code: {word}"),
            format!("the codes are {words}"),
            "use one of them",
        )
    })
}
