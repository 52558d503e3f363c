//! Enters a prepared request at the vaults. The desk and all commands call [`submit`], and differ
//! only in their [`Options`]. The steps are:
//!
//! 1. Add the other letter case of each UUID, adapt an order that is repeated after a retraction,
//!    look for the accounts' phone numbers and last addresses in other jurisdictions, and bind the
//!    cover note and the extensions to the request.
//! 2. Look for a request that was already entered for the same order.
//! 3. Check that the order is unambiguous, and that the approvers can authenticate it.
//! 4. Encrypt the order to the approvers, and submit it with the request and the small files.
//! 5. Upload the scope's aliases, the cover note and the large files.
//! 6. End the requests that the new one replaces.

mod arrival;
mod attachments;
mod error;
mod first_search;
mod lead;
mod refused_parts;
mod repetition;
mod restore;
#[cfg(test)]
mod tests;
mod warning;

use std::collections::BTreeMap;

use bailiwick_answer::last_address::Unasked;
use bailiwick_client::intake::{Intake, find_request};
use bailiwick_client::large_files::submit_large_file;
use bailiwick_client::normalise::target::{Reading, read_target};
use bailiwick_client::{Cluster, TrustFile};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_policy::Policy;
use bailiwick_policy::intake_note::IntakeNote;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::limits::SCOPE_LINES;
use bailiwick_types::{Jurisdiction, RequestId, ShardId, Timestamp};
use futures::future::BoxFuture;

use crate::confirmations::ConfirmationLookup;
use crate::cover_note::CoverNote;
use crate::custody::check_marks;
use crate::declared_thefts::ask_partition;
use crate::entered_before::{EnteredBefore, complete, withdraw_unsigned};
use crate::entry::Entered;
use crate::intake_notes::send_note;
use crate::last_address::{self, FitError, fit_request};
use crate::letter_case::cover_other_cases;
use crate::retractions::Retractions;
use attachments::{SealedAttachments, missing_files_warning};

pub use arrival::add_arrival;
pub use attachments::small_files;
pub use error::{ClosingStep, SubmissionError};
pub use first_search::keep_to_first_search;
pub use lead::adapt_lead;
pub use warning::{MissingFilesCause, Warning};

/// The caller's keys and choices for one call of [`submit`].
pub struct Options<'a> {
    /// The caller's trust file, against which the approvers' keys are verified.
    pub trust: &'a TrustFile,
    /// The custody jurisdiction's pseudonym key.
    pub pseudonyms: &'a PseudonymKey,
    /// The pseudonym key of each jurisdiction in which to look for later phone numbers.
    pub all_pseudonyms: &'a BTreeMap<Jurisdiction, &'a PseudonymKey>,
    /// The forum's policy. Without it, a call-back does not count as proof that an unsigned order
    /// is genuine.
    pub forum_policy: Option<&'a Policy>,
    /// The policies from which the order's lead is chosen.
    pub policies: &'a [&'a Policy],
    /// The contents of the files that came with the order, in the sequence in which its document
    /// lists them.
    pub files: &'a [Vec<u8>],
    /// When the order arrived, if that was recorded.
    pub received_at: Option<Timestamp>,
    /// The jurisdictions in which the caller knows the order to have a part. A further part waits
    /// until they have said whether their panel has refused it, unless it is an emergency.
    pub entered_in: &'a [Jurisdiction],
    /// The handling of an order that was entered before.
    pub duplicates: Duplicates,
    /// The lookups that reject ambiguous subjects. A caller leaves them out if it
    /// has checked the subjects itself.
    pub namesake_check: Option<NamesakeCheck<'a>>,
}

/// The ways in which [`submit`] can handle an open request for the same order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Duplicates {
    /// Return that request. Replace it instead if it lacks the order's signature or findings, and
    /// the new one has them.
    Reuse,
    /// Enter a second request. A signed order still replaces its unsigned version.
    EnterAgain,
    /// Do not look for one. This is for callers that replace a known request, or make up their own
    /// order.
    Ignore,
}

impl Duplicates {
    /// Returns the choice that the option `again` of a command or an HTTP call stands for.
    pub fn from_again(again: bool) -> Self {
        if again { Self::EnterAgain } else { Self::Reuse }
    }
}

/// The arguments of [`check_marks`] that depend on the caller.
pub struct NamesakeCheck<'a> {
    /// The pseudonym key of each jurisdiction to search.
    pub keys: BTreeMap<Jurisdiction, &'a PseudonymKey>,
    /// The case that the audit log records for the lookup.
    pub case: &'a str,
}

/// The result of [`submit`].
#[derive(Debug)]
pub struct Submission {
    /// The new request, or the existing one for the same order.
    pub view: RequestView,
    /// Whether the request existed before this call.
    pub was_entered_before: bool,
    /// What the clerk should know about the request.
    pub warnings: Vec<Warning>,
    /// The jurisdictions that this call could not ask for the last address. If the request has
    /// selected no records, nobody reads its cover note, so the caller must pass them to the
    /// letter.
    pub unasked: Unasked,
}

/// Enters a request with its order, files and cover note.
///
/// # Errors
/// Returns a [`SubmissionError`]. After [`SubmissionError::Unfinished`], the request is entered.
pub fn submit<'a>(
    cluster: &'a Cluster,
    mut entered: Entered,
    options: Options<'a>,
) -> BoxFuture<'a, Result<Submission, SubmissionError>> {
    Box::pin(async move {
        let case = match &options.namesake_check {
            Some(check) => check.case.to_owned(),
            None => entered.request.reference.clone(),
        };
        cover_other_cases(cluster, &mut entered, options.pseudonyms, &case).await;
        if entered.request.scope.len() > SCOPE_LINES {
            return Err(SubmissionError::TooManySpellings);
        }

        let repeated = Box::pin(repetition::adapt(cluster, &mut entered, options.pseudonyms))
            .await
            .map_err(SubmissionError::Lookup)?;
        if repetition::has_later_holder(&entered, bailiwick_client::now()) {
            return Err(SubmissionError::LaterHolder);
        }

        let jurisdiction = entered.request.jurisdiction;
        entered.limits.read_gaps(cluster, jurisdiction).await;
        let files = options.files;
        let lookup = ConfirmationLookup {
            cluster,
            trust: options.trust,
            keys: options.all_pseudonyms,
            case: &case,
        };
        let fit = Box::pin(fit_request(lookup, &mut entered, options.pseudonyms))
            .await
            .map_err(|error| match error {
                FitError::Lookup(failure) => SubmissionError::Lookup(failure),
                FitError::SecondMinute => SubmissionError::SecondMinute,
            })?;

        // Without its key, a jurisdiction counts as unanswered at once.
        let answering = |keys: &BTreeMap<Jurisdiction, &'a PseudonymKey>| {
            let mut keys = keys.clone();
            keys.retain(|jurisdiction, _| !fit.timed_out.contains(jurisdiction));
            keys
        };
        let keys = &answering(options.all_pseudonyms);
        let lookup = ConfirmationLookup { keys, ..lookup };

        let unasked = entered.limits.unasked.clone();
        let confirmations = lookup.for_request(&entered).await;
        let mut thefts = Vec::new();
        if let Some(found) = &entered.found {
            let retractions = Retractions::read(cluster, jurisdiction)
                .await
                .map_err(SubmissionError::Lookup)?;
            if found
                .records
                .iter()
                .any(|(_, link)| retractions.covers(link))
            {
                return Err(SubmissionError::RetractedLink);
            }

            let declared = ask_partition(cluster, ShardId::home(jurisdiction)).await;
            thefts = declared.map_err(SubmissionError::Lookup)?;
        }

        let note = CoverNote::attach(
            &mut entered,
            options.pseudonyms,
            files,
            options.received_at,
            confirmations,
            &thefts,
        );

        let extensions = note
            .as_ref()
            .and_then(|note| note.extend(&mut entered.request));
        let before = if options.duplicates == Duplicates::Ignore {
            EnteredBefore::default()
        } else {
            let is_signed = entered.ticket.is_some();
            EnteredBefore::find_except(cluster, &entered.request, is_signed, &repeated)
                .await
                .map_err(SubmissionError::Lookup)?
        };

        let mut warnings = Vec::new();
        if fit.has_earlier_cutoff {
            if options.duplicates == Duplicates::EnterAgain
                && repeats_last_address(&entered.request, before.same.as_ref())
            {
                return Err(SubmissionError::NeedsTimeOfIssue);
            }
            warnings.push(Warning::NeedsTimeOfIssue);
        }

        let plan = choose_plan(&mut entered, before.same, options.duplicates);
        let was_entered_before = match plan {
            Plan::Reuse(view) => {
                return Ok(Submission {
                    view: *view,
                    was_entered_before: true,
                    warnings,
                    unasked,
                });
            }
            Plan::Repeat => true,
            Plan::Replace(earlier) => {
                warnings.push(Warning::ReplacesIncomplete(earlier));
                false
            }
            Plan::Enter if options.duplicates == Duplicates::Ignore => false,
            // The vaults return this very request if it exists and has ended.
            Plan::Enter => find_request(cluster, jurisdiction, entered.request.id())
                .await
                .map_err(SubmissionError::Lookup)?
                .is_some(),
        };

        if !was_entered_before && let Some(ticket) = &entered.ticket {
            let places = keys.keys().copied().collect();
            refused_parts::check(cluster, &entered.request, ticket, &options, places).await?;
        }

        if let Some(check) = &options.namesake_check {
            check_marks(cluster, &answering(&check.keys), &entered, check.case)
                .await
                .map_err(SubmissionError::Namesake)?;
        }

        warnings.extend(recipient_warning(options.trust, &entered.request));
        warnings.extend(doubtful_accounts_warning(&entered));

        let attachments = SealedAttachments::seal(&entered, files, options.forum_policy)?;

        let intake = Intake::new(cluster.clone());
        let jurisdiction = entered.request.jurisdiction;
        let documents = intake
            .seal(options.trust, jurisdiction, &entered.document)
            .await
            .map_err(SubmissionError::Seal)?;

        let proofs = usize::from(entered.found.is_some());
        let small_count = attachments.small.len() - proofs;
        let is_for_last_address = entered.request.asks_for_last_address();
        let view = intake
            .submit_extended(
                (entered.request, extensions),
                entered.ticket,
                documents,
                attachments.small,
            )
            .await
            .map_err(|failure| SubmissionError::of_submit(failure, is_for_last_address))?;

        let aliases = options.pseudonyms.aliases_in(&view.request.scope);
        if !aliases.is_empty() && view.state.is_open() {
            let sent = send_note(cluster, &view, IntakeNote::Aliases(aliases)).await;
            warnings.extend(sent.err().map(Warning::AliasesMissing));
        }
        if let Some(note) = note {
            warnings.extend(note.submit(cluster, &view).await.map(Warning::CoverNote));
        }

        Box::pin(last_address::note::send(cluster, &view, &unasked)).await;
        let mut uploads = Vec::new();
        if view.state.is_open() {
            for file in &attachments.large {
                uploads.push(submit_large_file(cluster, jurisdiction, view.id, file).await);
            }
        }

        let counts = attachments::FileCounts {
            total: files.len(),
            small: small_count,
            large: attachments.large.len(),
        };
        warnings.extend(missing_files_warning(&counts, &uploads));

        warnings.extend(
            restore::restore_warning(cluster, options.trust, &view, &entered.document).await,
        );

        let closed = match intake.recall_earlier(&view.request).await {
            Ok(()) => withdraw_unsigned(&intake, jurisdiction, &before.unsigned)
                .await
                .map_err(|failure| (ClosingStep::WithdrawUnsigned, failure)),
            Err(failure) => Err((ClosingStep::RecallEarlier, failure)),
        };

        match closed {
            Ok(()) => Ok(Submission {
                view,
                was_entered_before,
                warnings,
                unasked,
            }),
            Err((step, failure)) => Err(SubmissionError::Unfinished {
                request: view.id,
                step,
                failure,
                warnings,
            }),
        }
    })
}

/// Returns whether `request` asks only for last addresses, which the `same` request has disclosed.
/// The approvers would refuse it as a duplicate.
fn repeats_last_address(request: &DisclosureRequest, same: Option<&RequestView>) -> bool {
    same.is_some_and(|view| view.state.is_disclosed())
        && request.last_address_lines().count() == request.scope.len()
}

/// How a new request relates to the open request for the same order.
#[derive(Debug, PartialEq, Eq)]
enum Plan {
    /// Enter the request.
    Enter,
    /// This very request exists. Send it again, because the first call may have been cut short.
    Repeat,
    /// Enter the request as a correction of this one.
    Replace(RequestId),
    /// Enter nothing, and return this request.
    Reuse(Box<RequestView>),
}

/// Decides what to do about the open request for the same order. For [`Plan::Replace`], this raises
/// the generation of `entered`.
fn choose_plan(entered: &mut Entered, same: Option<RequestView>, duplicates: Duplicates) -> Plan {
    match same {
        Some(earlier) if earlier.id == entered.request.id() => Plan::Repeat,
        Some(earlier) if duplicates == Duplicates::Reuse => {
            if complete(entered, &earlier) {
                Plan::Replace(earlier.id)
            } else {
                Plan::Reuse(Box::new(earlier))
            }
        }
        _ => Plan::Enter,
    }
}

/// Warns if subjects that count as account ids look like phone numbers or IP addresses as courts
/// write them.
fn doubtful_accounts_warning(entered: &Entered) -> Option<Warning> {
    let forum = Some(entered.request.forum);
    let count = entered
        .document
        .accounts
        .iter()
        .filter(|subject| read_target(subject, forum) != Reading::AsWritten)
        .count();
    (count > 0).then_some(Warning::DoubtfulAccounts(count))
}

/// Warns if the trust file does not allow the request's recipient to receive records for its
/// authority.
fn recipient_warning(trust: &TrustFile, request: &DisclosureRequest) -> Option<Warning> {
    let recipient = &request.recipient.name;
    let is_allowed = trust
        .jurisdiction(request.jurisdiction)?
        .may_receive_for(recipient, &request.authority);
    (!is_allowed).then(|| Warning::RecipientNotAllowed {
        recipient: recipient.clone(),
        authority: request.authority.clone(),
        jurisdiction: request.jurisdiction,
    })
}
