//! Rejections of approvers' assessments, people's statements and the rights panel's decisions about
//! a case.

use bailiwick_types::{Name, RequestState, Role, Slot, Timestamp};
use serde::{Deserialize, Serialize};

reasons! {
    /// The reason that an assessment, a statement or a decision of the rights panel is rejected.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum CaseRejection {
        /// The request came without an order's ticket.
        #[error("the request has no ticket of an order")]
        NoOrder => CaseNoOrder,
        /// The action is not possible in the request's current state.
        #[error("{event}: not possible while the request is {}", state.as_str())]
        State { state: RequestState, event: String } => CaseState,
        /// The assessment answers an outdated round, because a new statement has started another
        /// one.
        #[error("turn: this answers round {got}, but round {asked} is open now")]
        Turn { asked: u32, got: u32 } => CaseTurn,
        /// The order's key certificate has no such approver, or that approver did not sign the
        /// assessment.
        #[error("{role} slot {slot} is not a member of the order's certificate, or did not sign this")]
        Member { role: Role, slot: Slot } => CaseMember,
        /// The signature is invalid, or the sender is not the person named in the message.
        #[error("{0} did not sign this")]
        Signature(Name) => CaseSignature,
        /// The sender is not an intake service, a reviewer in the order's key certificate, or a
        /// member of the rights panel, or the action is reserved for another person.
        #[error(
            "{0} may not do this: a transcription, a file or a note must come from the person who \
             entered the request, an objection from its reviewer, and anything else from intake, a \
             reviewer or the rights panel"
        )]
        Person(Name) => CasePerson,
        /// A person who entered the request may not confirm it, and one who entered or reviewed it
        /// may not decide for the rights panel.
        #[error("{0} entered or reviews the request: somebody else must do this")]
        OwnRequest(Name) => CaseOwnRequest,
        /// The request already has the maximum number of statements.
        #[error("a request can have at most {limit} statements")]
        TooMany { limit: u32 } => CaseTooMany,
        /// The validation is for another order, or its signer is not registered as able to validate
        /// it.
        #[error(
            "validation: it is for another order, or whoever signed it is not in the register \
             (`bailiwick authority list CODE`). A validation on paper needs the registered contact, \
             and an emergency that no officer signed"
        )]
        Validation => CaseValidation,
        /// The enforcing authority's time to object is over.
        #[error("objection: the enforcing authority's time to object is over")]
        ObjectionLate => CaseObjectionLate,
        /// This seat of the rights panel has already made a different decision.
        #[error("seat {seat} of the rights panel has decided already")]
        SeatDecided { seat: Slot } => CaseSeatDecided,
        /// The decision names a selection other than the request's.
        #[error("the decision is about another selection of records than the request's")]
        Selection => CaseSelection,
        /// The request has an order's ticket, so approvers must assess it instead of using this
        /// kind of refusal.
        #[error("the request came with an order's ticket, or was entered before orders were kept")]
        Order => CaseOrder,
        /// The person who stated that the enforcing authority was notified may not also state its
        /// consent.
        #[error(
            "{0} stated that the enforcing authority was notified: somebody else must state its \
             consent"
        )]
        SamePerson(Name) => CaseSamePerson,
        /// The validating authority is the police or an agency, or is of the same kind as the
        /// order's issuer.
        #[error("validation: {0} may not validate this issuer's orders")]
        Validator(Name) => CaseValidator,
        /// The enforcing authority has not been notified yet, so it cannot have cleared the
        /// request.
        #[error(
            "the enforcing authority has not been notified yet: notify it, state that, and then \
             state its answer"
        )]
        NotNotified => CaseNotNotified,
        /// The issuing authority has notified the enforcing authority itself, so the provider need
        /// not.
        #[error("the issuing authority notified the enforcing authority itself: nobody else needs to")]
        AuthorityNotifies => CaseAuthorityNotifies,
        /// The order forbids informing the subject before this time.
        #[error("the order is secret until {until}: nobody may tell the subject before then")]
        Secret { until: Timestamp } => CaseSecret,
        /// Making this request public would reveal another request for the same case, which is
        /// still secret.
        #[error(
            "another request for the same case is open, or its subject has not been told yet: \
             finish that one first"
        )]
        SameCase => CaseSameCase,
        /// The request ended before enough approvers had read its order to agree on when its
        /// secrecy ends.
        #[error(
            "too few members have read the order to know until when it is secret: try again when \
             more of them have"
        )]
        Unread => CaseUnread,
    }
}
