//! The facts that a verifier, such as an approver, has established about the order behind a
//! request. The rules take them as input. A fact that has not been established is `None`, and no
//! rule treats that as a pass.

use std::collections::BTreeSet;
use std::net::IpAddr;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::{Digest, Name, Timestamp};
use serde::Deserialize;

use crate::order::{Order, Validator};
use crate::vocabulary::{AuthorityStatus, Conflict, DataCategory, IssuerKind, ProtectedSubject};

/// An authority as listed in the verifier's own register.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuthorityFact {
    /// The authority's name.
    pub name: Name,
    /// The role in which the authority issues orders.
    pub kind: IssuerKind,
    /// The authority's enrolment status.
    pub status: AuthorityStatus,
    /// Whether the audit log's latest entry for the authority is this one. An entry is logged only
    /// after two people have signed it and its waiting time has passed.
    pub is_logged: bool,
    /// Whether the register lists at least one key for the authority. For an order that no officer
    /// signed, a listed certificate for the authority's electronic seal is enough.
    pub key_pinned: bool,
    /// The categories of data that the authority may order. If empty, it may order none.
    pub competences: BTreeSet<DataCategory>,
    /// Digest of the contact that a call-back must use.
    pub callback_contact: Digest,
}

/// An officer as listed in the verifier's own register.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OfficerFact {
    /// The officer's name.
    pub name: Name,
    /// The authority that the officer belongs to.
    pub authority: Name,
    /// The officer's pinned key.
    pub key: IdentityKey,
    /// The officer's enrolment status.
    pub status: AuthorityStatus,
    /// The number of this officer's earlier orders that were answered. It is 0 for a new officer.
    pub earlier_orders: u32,
    /// The number of other emergency orders that the officer sent on the same UTC day.
    pub emergencies_today: u32,
}

/// The evidence that an order is genuine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SignedBy {
    /// An officer signed the order with this key, and the signature was verified.
    Officer(IdentityKey),
    /// The authority put an electronic signature or seal on a file, and it was verified.
    Seal {
        /// The number, counted from 1, of the order's file that has the authority's electronic
        /// seal.
        file: u8,
        /// The number of the order's file that has a second authority's electronic seal, if that
        /// authority validated the order in this way.
        validation: Option<u8>,
        /// Whether a current revocation list from the certificate's issuer shows that the
        /// certificate is not revoked.
        not_revoked: bool,
    },
    /// The authority did not sign electronically. A clerk typed the order in from the files that
    /// came with it.
    Transcription {
        /// Whether the clerk who entered the request has signed a statement that the transcription
        /// matches those files.
        is_signed: bool,
    },
}

/// An order's documents and their verified signatures.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DocumentFact {
    /// The digest that the verifier computed of the order document, which was encrypted to it with
    /// the request.
    pub digest: Digest,
    /// The digest that the verifier computed of the files that came with the order. The order
    /// states the expected value.
    pub attachments: Digest,
    /// The verified evidence that the order is genuine.
    pub signed_by: SignedBy,
    /// When the order was signed.
    pub signed_at: Timestamp,
    /// The first instant at which the signing certificate is valid.
    pub certificate_from: Timestamp,
    /// The first instant at which the signing certificate is no longer valid.
    pub certificate_until: Timestamp,
    /// The authority whose validation signature was verified, with its role according to the
    /// verifier's own register.
    pub validated_by: Option<Validator>,
}

/// A call to the authority to confirm that an order is genuine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CallbackFact {
    /// The person who made the call.
    pub by: Name,
    /// The digest of the contact that was called.
    pub contact: Digest,
    /// Whether the authority confirmed the order.
    pub confirmed: bool,
}

/// The enforcing authority's response to a notification.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum EnforcingAnswer {
    /// The enforcing authority has not answered yet.
    None,
    /// The enforcing authority cleared the request.
    Cleared,
    /// The enforcing authority objects.
    Objected,
}

/// The notification of the enforcing authority.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NotificationFact {
    /// When the enforcing authority was notified.
    pub notified_at: Timestamp,
    /// The enforcing authority's response.
    pub answer: EnforcingAnswer,
}

/// How the subject learns of the disclosure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoticeFact {
    /// The provider informs the subject.
    ProviderInforms,
    /// The issuing authority informs the subject.
    AuthorityInforms,
    /// The order is secret, so the subject must not be informed for now.
    Gagged {
        /// The time at which the order stops being secret.
        until: Timestamp,
    },
}

/// The dates of an existing hold on the records that a request asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HoldFact {
    /// When the hold was placed.
    pub placed_at: Timestamp,
    /// The first instant after the hold ends.
    pub until: Timestamp,
}

/// An earlier request with which the current request is compared, to detect duplicates.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EarlierFact {
    /// The authority that asked.
    pub authority: Name,
    /// The earlier request's case reference.
    pub reference: String,
    /// The earlier request's scope.
    pub scope: Vec<ScopeLine>,
    /// The digest of the earlier request's documents.
    pub documents: Digest,
    /// Whether the earlier request was answered, or still may be. If it ended unanswered, the
    /// authority may ask again, and the reviewers are told.
    pub answered: bool,
    /// Whether the earlier request asked for the last address.
    pub is_for_last_address: bool,
    /// Whether a retraction, or its undoing, lets the authority repeat the earlier request. It then
    /// does not count as `answered`.
    pub may_be_repeated: bool,
    /// What the end of the earlier request's order means for the present one, if anything.
    pub ending: Option<Ending>,
}

/// How the end of an order concerns the present request. An order ends when it is withdrawn,
/// annulled or objected to, or when its validation is overdue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Ending {
    /// The present order has ended.
    SameOrder,
    /// The enforcing authority has objected to the present order. That may concern only a part of
    /// it.
    Objection,
    /// An order in the same case has ended since the present one was issued. It may be the present
    /// order, typed again.
    SameCase,
}

/// When the rights panel refused an earlier request about one of a request's subjects.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum PanelRefusal {
    /// The panel refused before both committees' reviewers had approved the current request.
    BeforeApproval,
    /// The panel refused after they had approved it.
    AfterApproval,
}

/// Whether the alleged conduct is also an offence outside the issuing state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DualCriminalityFact {
    /// Whether it is an offence in the custody jurisdiction.
    pub custody: bool,
    /// Whether it is an offence where the provider is established.
    pub establishment: bool,
}

/// An IP address that the order attributes to a user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AttributionPoint {
    /// The address.
    pub address: IpAddr,
    /// The source port, if stated.
    pub port: Option<u16>,
    /// The exact instant, if stated.
    pub at: Option<Timestamp>,
    /// Whether several users share the address, or `None` if that is unknown.
    pub shared: Option<bool>,
}

/// All facts that the verifier has about the order behind a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CaseFacts {
    /// The order.
    pub order: Order,
    /// When the order reached the provider, if intake states it. The verifier cannot check this.
    pub arrived_at: Option<Timestamp>,
    /// The issuing authority, from the verifier's own register.
    pub authority: Option<AuthorityFact>,
    /// The officer, from the verifier's own register.
    pub officer: Option<OfficerFact>,
    /// The order's documents. `None` if the order came unsigned, in which case it can never be
    /// approved.
    pub document: Option<DocumentFact>,
    /// The call-back to the authority, if one was made.
    pub callback: Option<CallbackFact>,
    /// The notification of the enforcing authority.
    pub notification: Option<NotificationFact>,
    /// The notice to the subject.
    pub notice: Option<NoticeFact>,
    /// The hold that protects the requested records, if any.
    pub hold: Option<HoldFact>,
    /// Related earlier requests, or `None` if they were not looked up.
    pub earlier: Option<Vec<EarlierFact>>,
    /// Whether the conduct is also an offence elsewhere, or `None` if that was not checked.
    pub dual_criminality: Option<DualCriminalityFact>,
    /// Whether a third country's law forbids the disclosure, or `None` if that was not checked.
    pub conflict: Option<Conflict>,
    /// The protected groups to which the subject belongs, such as journalists. `None` if that was
    /// not checked, and empty if there are none.
    pub protected: Option<BTreeSet<ProtectedSubject>>,
    /// The IP addresses that the order attributes to a user. Empty if it names only accounts.
    pub points: Vec<AttributionPoint>,
    /// The recorded deadline by which an unvalidated emergency order must be validated, or else be
    /// recalled.
    pub validate_by: Option<Timestamp>,
    /// For an emergency order that no officer signed, the number of such orders that the authority
    /// confirmed before it on the same UTC day.
    pub unsigned_emergencies_today: u32,
    /// The members of the rights panel whose signed approval of this request was verified.
    pub panel: Vec<Name>,
    /// Whether a reviewer has decided on the request before an ending that concerns it.
    pub is_decided_before_ending: bool,
    /// The rights panel's first refusal of an earlier request about one of the subjects, if any.
    pub panel_refusal: Option<PanelRefusal>,
    /// Whether the request is its order's lead, and another jurisdiction's policy demands the
    /// panel.
    pub needs_panel_elsewhere: bool,
}
