//! `bailiwick request state`: signs a statement about an open case, such as a call-back to the
//! authority. The statement is logged unencrypted, and the signing key never leaves this device.
//! Each approver decides by its own trust file whether to accept the signer.

use std::path::PathBuf;

use bailiwick_casework::order_file::signed_part;
use bailiwick_client::case::Speaker;
use bailiwick_client::named::RequestName;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal;
use bailiwick_envelope::case::{Awaited, RequestView};
use bailiwick_envelope::statement::Stated;
use bailiwick_policy::emergency::{called_contact, paper_validation};
use bailiwick_policy::register::typed_contact_digest;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Digest, Jurisdiction, Name, Timestamp};
use clap::{Args, ValueEnum};

use super::ending;
use crate::caller::Caller;
use crate::confirmation::ensure_yes;
use crate::display::{show, summary};
use crate::lookup::read_named;
use crate::output;

/// `bailiwick request state`.
#[derive(Clone, Debug, Args)]
pub struct StateOptions {
    /// The request's id, at least 8 digits of it, or the case reference of its order.
    pub request: RequestName,
    /// The statement.
    #[arg(value_enum)]
    pub what: StatedWord,
    /// The custody jurisdiction; by default the request is looked for in all.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// The contact that was called back, as in the register. For `called-back`, its telephone
    /// number is enough. Only its digest is logged.
    #[arg(long, required_if_eq("what", "called-back"))]
    pub contact: Option<String>,
    /// The contact did not confirm the order.
    #[arg(long, requires = "contact")]
    pub denied: bool,
    /// The order as written by `bailiwick order validate`, or only the signature in hexadecimal.
    #[arg(long, value_name = "FILE")]
    pub validation: Option<PathBuf>,
    /// The authority that validated an unsigned emergency order on paper, and confirmed this at
    /// --contact. Two people must state it.
    #[arg(long, value_name = "AUTHORITY", requires = "contact", conflicts_with_all = ["validation", "denied"])]
    pub validator: Option<Name>,
    /// Sign without asking.
    #[arg(long)]
    pub yes: bool,
}

/// The possible statements, in the words of the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum StatedWord {
    /// The authority was called back; needs --contact.
    CalledBack,
    /// You notified the enforcing authority. Do not state this if the issuing authority notifies
    /// it.
    Notified,
    /// The enforcing authority cleared the request after it was notified.
    EnforcingCleared,
    /// The enforcing authority objected to the request.
    EnforcingObjected,
    /// Another authority validated the order afterwards; needs --validation, or --validator and
    /// --contact.
    Validated,
    /// A court annulled the order.
    Annulled,
    /// The subject was informed, or may be; or an order that was not answered is no longer secret.
    /// Do not state this before the order's secrecy ends.
    NoticeSettled,
    /// The authority withdrew the order.
    Withdrawn,
    /// The order says what its original says. State this if you entered it without an officer's
    /// signature, or if a colleague's request found no records.
    Transcribed,
    /// The order was not withdrawn, annulled or objected to after all. Two people must state this
    /// within 72 hours, and one of them must be a reviewer of the legal-review committee.
    Reinstated,
    /// For an emergency while the desk is down: you have read its mailbox, and no e-mail corrects
    /// or withdraws the order. Commands then do without the desk for an hour.
    MailboxChecked,
}

/// Signs and sends a statement.
///
/// # Errors
/// [`Failure`] when the user does not confirm, or the cluster refuses or does not answer.
pub async fn run(caller: &Caller, options: &StateOptions) -> Result<(), Failure> {
    let key = caller.profile.statement_key()?;
    let mut what = statement_from_options(options)?;
    let view = read_named(caller, &options.request, options.jurisdiction).await?;
    if let (Stated::Validated(validation), Some(case)) = (&mut what, &view.case)
        && options.validator.is_some()
    {
        validation.order = case.ticket.order;
    }

    check_notice(&view, &what, bailiwick_client::now())?;
    output::note_fields(&summary(&view));
    if what == Stated::NoticeSettled && is_unread(&view) {
        terminal::note(
            "no member has read the order yet, so the log does not show whether it is secret: \
             check the order before you sign",
        );
    }

    let question = format!(
        "{} signs this statement, which is logged: {}.",
        caller.profile.name,
        describe_statement(&what, view.state.is_end() && view.releases.is_empty())
    );

    let remedy = "run it again once this has happened";
    ensure_yes(options.yes, &question, "nothing was signed", remedy)?;
    if what.is_about_order() {
        return ending::state(caller, &key, &view, what).await;
    }

    let speaker = Speaker::new(caller.cluster.clone(), caller.profile.name.clone(), key);
    let after = speaker
        .state(view.request.jurisdiction, view.id, what)
        .await
        .or_fail("could not submit the statement")?;
    show(&after, caller.output);
    Ok(())
}

/// Refuses a `notice-settled` statement, which says that the subject may be informed, while the
/// order is still secret. This happens before the user is asked to sign. The cluster would refuse
/// the statement as well.
fn check_notice(view: &RequestView, what: &Stated, now: Timestamp) -> Result<(), Failure> {
    let is_secret = |awaited: &Awaited| matches!(awaited, Awaited::Secrecy(until) if now < *until);
    match view.awaited.iter().find(|awaited| is_secret(awaited)) {
        Some(Awaited::Secrecy(until)) if *what == Stated::NoticeSettled => Err(Failure::refused(
            "nothing was signed",
            format!("the order is secret until {until}: nobody may tell the subject before then"),
            "inform the subject after that time, then state it",
        )),
        _ => Ok(()),
    }
}

/// Returns whether no approver has assessed the order yet, so that it is unknown how long the order
/// must stay secret. This happens, for example, when a request has just ended because it matched no
/// records.
fn is_unread(view: &RequestView) -> bool {
    view.case
        .as_ref()
        .is_some_and(|case| case.assessments.is_empty())
}

/// Builds the statement from the options. A validation on paper still lacks the order's digest.
fn statement_from_options(options: &StateOptions) -> Result<Stated, Failure> {
    Ok(match options.what {
        StatedWord::CalledBack => {
            let contact = options
                .contact
                .as_deref()
                .ok_or_else(|| missing_option("--contact"))?;

            Stated::CalledBack {
                contact: parse_contact(contact)?,
                confirmed: !options.denied,
            }
        }
        StatedWord::Notified => Stated::Notified,
        StatedWord::EnforcingCleared => Stated::EnforcingCleared,
        StatedWord::EnforcingObjected => Stated::EnforcingObjected,
        StatedWord::Validated => {
            if let Some((validator, contact)) =
                options.validator.clone().zip(options.contact.as_deref())
            {
                let contact = parse_contact(contact)?;
                let validation = paper_validation(validator, Digest([0; 32]), contact);
                return Ok(Stated::Validated(Box::new(validation)));
            }

            let file = options
                .validation
                .as_deref()
                .ok_or_else(|| missing_option("--validation"))?;
            let validation = signed_part(file, "validation", |package| package.validation.as_ref());
            Stated::Validated(Box::new(validation?))
        }
        StatedWord::Annulled => Stated::Annulled,
        StatedWord::NoticeSettled => Stated::NoticeSettled,
        StatedWord::Withdrawn => Stated::Withdrawn,
        StatedWord::Transcribed => Stated::Transcribed,
        StatedWord::Reinstated => Stated::Reinstated,
        StatedWord::MailboxChecked => Stated::MailboxChecked,
    })
}

/// Returns the digest of the contact that was called, which must not be blank.
fn parse_contact(typed: &str) -> Result<Digest, Failure> {
    if typed.trim().is_empty() {
        return Err(Failure::usage(
            "nothing was signed",
            "--contact is blank",
            "give the contact that you called, as in the register",
        ));
    }
    Ok(typed_contact_digest(typed))
}

fn missing_option(option: &str) -> Failure {
    let why = format!("this statement needs {option}");
    Failure::usage("nothing was signed", why, "run it again with that option")
}

/// Describes a statement and its consequences. `has_ended` means that the request has ended without
/// any release.
fn describe_statement(what: &Stated, has_ended: bool) -> String {
    let words = match what {
        Stated::CalledBack { confirmed, .. } => {
            if *confirmed {
                "the authority was called back and confirmed the order"
            } else {
                "the authority was called back and did not confirm the order; it is refused"
            }
        }
        Stated::Notified => "the enforcing authority was notified; its time to object begins",
        Stated::EnforcingCleared => {
            "the enforcing authority told you that it does not object; a second person may have to state the same"
        }
        Stated::EnforcingObjected => {
            "the enforcing authority objects; the request is refused, or recalled after disclosure"
        }
        Stated::Validated(validation) if called_contact(validation).is_some() => {
            return format!(
                "{} validated the order on paper, and confirmed this to you by phone; two people must state this",
                validation.authority
            );
        }
        Stated::Validated(validation) => {
            return format!("{} validated the order", validation.authority);
        }
        Stated::Annulled => {
            "a court annulled the order; its requests stop, and it cannot be entered again"
        }
        Stated::NoticeSettled if has_ended => {
            "the order is no longer secret; anybody may be told who issued it and how it ended"
        }
        Stated::NoticeSettled => {
            "the subject was informed, by you or by the responsible authority; the request is \
             closed"
        }
        Stated::Withdrawn => {
            "the authority withdrew the order; its requests stop, and it cannot be entered again"
        }
        Stated::Transcribed => "the order that was entered says what its original says",
        Stated::MailboxChecked => {
            "you have read the desk's mailbox, and no e-mail corrects or withdraws the order; for an hour, it can be answered while the desk is down"
        }
        Stated::Reinstated => {
            "the order has not ended after all; once two people have stated this, one of them for the legal-review committee, it can be entered again"
        }
    };

    words.to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_statement_has_a_command_line_name() {
        let words = StatedWord::value_variants()
            .iter()
            .filter_map(|word| Some(word.to_possible_value()?.get_name().to_owned()));
        let known = Stated::KNOWN_WORDS.iter().copied();
        let further = [Stated::Reinstated, Stated::MailboxChecked].map(|what| what.as_str());
        assert!(words.eq(known.chain(further)));
    }

    #[test]
    fn a_blank_contact_is_rejected() {
        #[derive(clap::Parser)]
        struct CommandLine {
            #[command(flatten)]
            options: StateOptions,
        }

        for statement in ["called-back", "validated --validator landgericht-berlin"] {
            for (contact, is_valid) in [("+49 30 1234567", true), ("", false), (" ", false)] {
                let words = ["state", "--contact", contact, "01010101"]
                    .into_iter()
                    .chain(statement.split(' '));
                let line = <CommandLine as clap::Parser>::try_parse_from(words).expect("options");
                let stated = statement_from_options(&line.options);
                assert_eq!(stated.is_ok(), is_valid, "{statement}: {contact:?}");
            }
        }
    }
}
