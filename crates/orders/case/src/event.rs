//! Everything that can happen to a case, and the effects that the desk then carries out.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_answer::last_address::Unasked;
use bailiwick_api::desk::{ArrivalNotes, ExtendSecrecy, Handover};
use bailiwick_casework::entry_plan::Period;
use bailiwick_casework::mail::Delivery;
use bailiwick_casework::mail::changes::ChangeStatement;
use bailiwick_casework::mail::messages::{EnteredHold, FilingAction, OrderChange};
use bailiwick_casework::search_summary::SearchSummary;
use bailiwick_casework::standing::Finding;
use bailiwick_policy::Order;
use bailiwick_report::yearly::RequestFacts;
use bailiwick_types::{Digest, Jurisdiction, Name, RequestId, RequestState, Timestamp};

use crate::correspondence::{Dispatch, MailRecord};
use crate::findings::{Findings, Users};
use crate::lost::DisclosureCopy;
use crate::part::Part;
use crate::plan::{EntryPlaces, Step};
use crate::{Case, EnteredOrder, RequestKey};

/// Something that has happened.
pub enum Event {
    /// It concerns the case with this id.
    Case(Digest, Change),
    /// It concerns one request, which may have no case.
    Part(RequestKey, PartChange),
    /// The desk has started. E-mails of earlier releases come under the present rule.
    Started,
    /// Whatever has been closed for this time is deleted.
    Expired(Duration),
}

/// Something that happens to a case.
pub enum Change {
    /// Files or an e-mail have arrived, and the desk has stored the files.
    Arrived(Box<Case>),
    /// The same files were uploaded again, with this time of arrival.
    Uploaded(Timestamp),
    /// An e-mail whose sender could not be checked was delivered again, with this title and these
    /// facts.
    Redelivered(String, Box<MailRecord>),
    /// The case comes from a backup.
    Restored {
        /// The case as the backup has it.
        case: Box<Case>,
        /// The time of the backup.
        taken_at: Timestamp,
        /// The cases in which it has been unread since.
        unread_in: Vec<Digest>,
    },
    /// The desk needs the room of this e-mail, which [may be evicted](Case::may_be_evicted).
    Evicted,
    /// A clerk has said something about this e-mail.
    Stated(ChangeStatement, Name),
    /// A clerk has said which of the `shown` cases this e-mail is about.
    Compared {
        /// The cases that the clerk has seen.
        shown: Vec<Digest>,
        /// The cases that it is about.
        changed: Vec<Digest>,
    },
    /// A clerk has filed this message.
    Filed(Decision),
    /// The order's form was saved.
    Typed(ArrivalNotes),
    /// The time of arrival was corrected.
    Dated(Timestamp),
    /// The case goes to another clerk.
    HandedOver(Handover),
    /// A clerk has added this comment.
    Commented(String, Name),
    /// The order needs no request, or no further one.
    Closed(Name),
    /// The order needs a request in this jurisdiction. The flag marks a search.
    Announced(Jurisdiction, bool),
    /// These requests are to be entered, in place of any that are still planned.
    Planned(Vec<Step>),
    /// The desk has sent a planned request.
    Submitted {
        /// The step's call.
        call: Digest,
        /// The period that was sent.
        period: Option<Period>,
        /// Whether it was rejected for having too many records.
        is_too_large: bool,
    },
    /// The step with this call can no longer be sent, although an earlier attempt may have reached
    /// the vaults.
    Abandoned(Digest, Name),
    /// The desk has found these requests for the cancelled step with this call.
    Traced(Digest, Vec<RequestId>),
    /// A request has been entered.
    Entered(Box<Entry>),
    /// The order is about to be entered with another text.
    Retyped {
        /// The requests for the earlier text, each with whether it is a search.
        outdated: Vec<(RequestKey, bool)>,
        /// The clerk.
        by: Name,
        /// The jurisdiction, if the new text is entered in only one.
        only_in: Option<Jurisdiction>,
    },
    /// A colleague enters the requests again whose transcription is unsigned.
    TakenOver {
        /// Those requests.
        unsigned: Vec<RequestKey>,
        /// The colleague.
        by: Name,
        /// The steps that enter them again.
        steps: Vec<Step>,
    },
    /// The vaults have stopped a request. The flag says that it had been answered.
    Stopped(RequestKey, bool),
    /// The look-ups after the entry of a request have found this about each jurisdiction and
    /// account.
    LookedUp(RequestId, Vec<(Jurisdiction, String, Finding)>),
    /// Jurisdictions are left out of the answer.
    LeftOut {
        /// The jurisdictions.
        places: Vec<Jurisdiction>,
        /// The jurisdictions whose request was taken back.
        taken_back: Vec<Jurisdiction>,
        /// The caller.
        by: Name,
    },
    /// A search has this result.
    Searched(SearchSummary),
    /// A hold is about to be placed for the order.
    Preserving,
    /// That hold has been entered.
    Preserved(EnteredHold),
    /// The authority has been told about the holds.
    HoldsConfirmed,
    /// A clerk sends an e-mail to the authority.
    Posted(Box<Dispatch>),
    /// The e-mail with this id has come this far.
    Delivered(Digest, Delivery),
    /// The mail system has refused the e-mail with this id for good, and has given this reason.
    MailRefused(Digest, String),
    /// A clerk has taken note of the e-mails that have failed.
    FailuresNoted,
    /// This clerk has given the authority the passphrase.
    PassphraseGiven(Name),
    /// The desk has read the case's requests, for the notice to its users.
    Reviewed(Findings, Vec<DisclosureCopy>),
    /// The order stays secret for longer.
    SecrecyExtended(ExtendSecrecy, Name),
    /// The extension at this position is cancelled.
    ExtensionCancelled(usize, Name),
    /// A clerk who has seen these findings confirms the notice to these users.
    NoticeConfirmed(Findings, Users, Name),
    /// The backend has reported whether this notice was delivered.
    NoticeReported(Digest, bool),
    /// The users of the disclosures that a restore has lost have been told.
    LostSettled,
    /// A clerk has checked the restored case.
    Checked {
        /// The basis with which a longer secrecy in the vaults is adopted, if the case has any
        /// extension.
        basis: Option<String>,
        /// The clerk.
        by: Name,
    },
    /// Time has passed, so the unfinished effects are repeated.
    Tick,
}

/// A clerk's decision about a message.
pub struct Decision {
    /// What to do.
    pub action: FilingAction,
    /// The clerk.
    pub by: Name,
    /// The case that the decision is about, unless that is the message's own.
    pub case: Option<Digest>,
    /// That case's deadline, unless it has been answered.
    pub due: Option<Timestamp>,
    /// For a correction, the SHA-256 of each file of the present order, and that of its wrapped
    /// form.
    pub superseded: Vec<(Digest, Digest)>,
}

/// A request that has been entered from a case.
pub struct Entry {
    /// The request.
    pub request: RequestKey,
    /// Its order, unless an earlier call has created the request with another text.
    pub order: Option<EnteredOrder>,
    /// The number of corrections that the case had when the entry began.
    pub corrections: usize,
    /// Whether it is a search.
    pub is_search: bool,
    /// Whether an officer has signed the order.
    pub is_signed: bool,
    /// The person who has entered it, unless a program has.
    pub clerk: Option<Name>,
    /// The other jurisdictions that the order may need.
    pub places: EntryPlaces,
}

/// Something that happens to a request.
pub enum PartChange {
    /// Its authority needs a reply.
    Due,
    /// It needs no reply of its own.
    Settled,
    /// It has ended without a reply, so its order may have to be entered again.
    TakenBack,
    /// This clerk has sent its reply.
    Sent(Name),
    /// This clerk has sent its records or its denial, without the desk's e-mail.
    Answered(Name),
    /// Another copy of its part knows this.
    Merged(Part),
    /// Its part moves into its case, if there is one now.
    Gathered,
    /// This program has entered it in a clerk's name.
    TypedBy(Name),
    /// These jurisdictions could not be asked for the last address.
    Unasked(Unasked),
    /// Its authority knows of all retractions up to this time.
    Corrected(Timestamp),
    /// The webhook has accepted this reminder.
    Reminded(Digest),
    /// Only these reminders still apply.
    StillReminded(BTreeSet<Digest>),
    /// It gets a line for the yearly sheet.
    Booked {
        /// The line, if it has none yet.
        facts: Option<RequestFacts>,
        /// Its order, if that is known.
        order: Option<Box<Order>>,
        /// The case from which it was entered.
        case: Option<Digest>,
    },
    /// The vaults list it in this state. The flag says that it has expired.
    Listed(RequestState, bool),
}

/// Something that the desk must do. It does all effects of an event in their order, and may crash
/// after any.
pub enum Effect {
    /// Stores a case.
    Save(Digest, Box<Case>),
    /// Stores or deletes a part that has no case.
    SaveLone(RequestKey, Option<Box<Part>>),
    /// Deletes a case with its files.
    Delete(Digest),
    /// Deletes the file of a case that has this name.
    Discard(Digest, String),
    /// Has the vaults stop a request for this reason, and then reports [`Change::Stopped`].
    Stop(RequestKey, &'static str, OrderChange),
    /// Looks for the requests that a cancelled step has created, and then reports
    /// [`Change::Traced`].
    Trace(Step),
    /// Sends the next request of a step, and then reports [`Change::Submitted`].
    Submit(Step),
}
