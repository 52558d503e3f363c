//! Replays past requests under a policy, so that a draft can be tested against real requests before
//! it comes into force.
//!
//! The input is one JSON object, `{"requests": [..]}`, in which each request has its order and
//! findings. A replay evaluates the rules as they would have been at receipt. Decisions, inclusion
//! in the audit log and recipient keys belong to a later stage, and are assumed to be valid.
//! Accounts are replaced by hashes, and the results contain no text from the orders.

use std::collections::BTreeSet;

use bailiwick_envelope::certificate::{TrustRoster, TrustedCommittee};
use bailiwick_envelope::request::{DisclosureRequest, Recipient, ScopeLine};
use bailiwick_envelope::{EncapsulationKey, HashTag, IdentityKey, hash};
use bailiwick_types::{Digest, Jurisdiction, Minute, Name, SubjectPseudonym, Timestamp};
use serde::Deserialize;

use crate::case::{
    AuthorityFact, CallbackFact, CaseFacts, DocumentFact, DualCriminalityFact, EarlierFact,
    EnforcingAnswer, HoldFact, NoticeFact, NotificationFact, OfficerFact, SignedBy,
};
use crate::evaluation::{Evaluation, evaluate};
use crate::facts::{InclusionFact, PolicyPins, RecipientFact, RequestFacts, Stage};
use crate::findings::PointEntry;
use crate::order::{Order, OrderFile, OrderRefusal, Validator, describe};
use crate::policy::Policy;
use crate::vocabulary::{AuthorityStatus, Conflict, DataCategory, IssuerKind, ProtectedSubject};

/// The maximum size of a replay file in bytes, enough for 10,000 requests of about 3 KiB.
pub const REPLAY_BYTES: usize = 32 << 20;
/// The maximum number of requests in a replay file.
pub const REPLAY_REQUESTS: usize = 10_000;
/// The placeholder for values that a replay does not have, such as the officer's key and the
/// call-back contact.
const STAND_IN: [u8; 32] = [1; 32];

/// The reason why a file of past requests cannot be replayed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReplayError {
    /// The file is too long, or has too many requests.
    #[error("past requests: too many for one file")]
    TooLong,
    /// The file is not JSON of the expected shape.
    #[error("past requests: {0}")]
    Form(String),
    /// A field of a request is invalid.
    #[error("past request {label}: {field}: {reason}")]
    Field {
        /// The request's label.
        label: String,
        /// The field.
        field: String,
        /// The problem with the field's value.
        reason: String,
    },
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PastFile {
    requests: Vec<PastEntry>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PastEntry {
    label: String,
    received_at: String,
    custody: Jurisdiction,
    entered_by: Name,
    cap: u32,
    order: OrderFile,
    #[serde(default)]
    findings: FindingsEntry,
    expected: Option<String>,
}

#[derive(Deserialize, Default)]
#[serde(deny_unknown_fields, default)]
struct FindingsEntry {
    authority: Option<AuthorityEntry>,
    officer: Option<OfficerEntry>,
    document: Option<DocumentEntry>,
    callback: Option<CallbackEntry>,
    notification: Option<NotificationEntry>,
    notice: Option<NoticeWord>,
    hold: Option<HoldEntry>,
    earlier: Option<EarlierWord>,
    dual_criminality: Option<DualCriminalityFact>,
    conflict: Option<Conflict>,
    protected: Option<BTreeSet<ProtectedSubject>>,
    points: Vec<PointEntry>,
    validate_by: Option<String>,
    panel: Vec<Name>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct AuthorityEntry {
    kind: IssuerKind,
    status: AuthorityStatus,
    key_pinned: bool,
    competences: BTreeSet<DataCategory>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct OfficerEntry {
    status: AuthorityStatus,
    signed: bool,
    earlier_orders: u32,
    emergencies_today: u32,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct DocumentEntry {
    digest: Digest,
    signed_at: String,
    certificate_from: String,
    certificate_until: String,
    validated_by: Option<Name>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct CallbackEntry {
    by: Name,
    registered_contact: bool,
    confirmed: bool,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct NotificationEntry {
    notified_at: String,
    answer: EnforcingAnswer,
}

#[derive(Deserialize, Clone, Copy)]
#[serde(rename_all = "kebab-case")]
enum NoticeWord {
    ProviderInforms,
    AuthorityInforms,
    Gagged,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct HoldEntry {
    placed_at: String,
    until: String,
}

#[derive(Deserialize, Clone, Copy)]
#[serde(rename_all = "kebab-case")]
enum EarlierWord {
    None,
    SameRequest,
    SameDocuments,
}

/// One past request.
#[derive(Clone, Debug)]
pub struct PastRequest {
    label: String,
    received_at: Timestamp,
    request: DisclosureRequest,
    case: CaseFacts,
    expected: Option<String>,
}

/// Reads a file of past requests.
///
/// # Errors
/// [`ReplayError`] names the request and the field.
pub fn parse_past_requests(text: &str) -> Result<Vec<PastRequest>, ReplayError> {
    if text.len() > REPLAY_BYTES {
        return Err(ReplayError::TooLong);
    }
    let file: PastFile =
        serde_json::from_str(text).map_err(|error| ReplayError::Form(describe(&error)))?;
    if file.requests.len() > REPLAY_REQUESTS {
        return Err(ReplayError::TooLong);
    }
    file.requests
        .into_iter()
        .map(PastRequest::from_entry)
        .collect()
}

impl PastRequest {
    /// Returns the request's label in the file.
    pub fn label(&self) -> &str {
        &self.label
    }

    /// Returns the forum of the request's order.
    pub fn forum(&self) -> Jurisdiction {
        self.request.forum
    }

    /// Returns whether `policy` sets the terms of this request. That is the policy of its forum, or
    /// that of its custody jurisdiction for a European order.
    pub fn is_under(&self, policy: &Policy) -> bool {
        [self.request.forum, self.request.jurisdiction].contains(&policy.jurisdiction())
            && policy.sets_terms_for(self.request.forum, Some(&self.case.order.instrument))
    }

    /// Returns the outcome that the file of past requests expects from the policy, such as
    /// `review`, if it gives one.
    pub fn expected(&self) -> Option<&str> {
        self.expected.as_deref()
    }

    /// Evaluates the request as intake would have at receipt, had `policy` been in force then.
    pub fn evaluate(&self, policy: &Policy) -> Evaluation {
        let policy = policy.as_in_force_by(self.received_at);
        let digest = policy.digest();
        let mut request = self.request.clone();
        (request.forum_policy, request.custody_policy) = (digest, digest);

        let recipient = &request.recipient;
        let recipients = [RecipientFact {
            name: recipient.name.clone(),
            key: recipient.key.recipient_hash(),
            certificate: recipient.certificate,
            authorities: vec![request.authority.clone()],
            any_authority: false,
            searches: false,
        }];

        let nobody = TrustedCommittee {
            needed: 2,
            members: Vec::new(),
        };
        let roster = TrustRoster {
            workflow: nobody.clone(),
            legal_review: nobody,
        };
        let facts = RequestFacts {
            request: &request,
            stage: Stage::Intake,
            now: self.received_at,
            selected: None,
            people: 0,
            repeated_subjects: 0,
            decisions: &[],
            roster: &roster,
            inclusion: None::<InclusionFact>,
            policies: Some(PolicyPins {
                forum: digest,
                custody: digest,
            }),
            recipients: &recipients,
            received_at: Some(self.received_at),
            case: Some(&self.case),
        };
        evaluate(&policy, &facts)
    }

    fn from_entry(entry: PastEntry) -> Result<Self, ReplayError> {
        let label = entry.label.clone();
        let wrong = |field: &str, reason: String| ReplayError::Field {
            label: label.clone(),
            field: field.to_owned(),
            reason,
        };
        let instant = |field: &str, text: &str| {
            Timestamp::parse_rfc3339(text).map_err(|error| wrong(field, error.to_string()))
        };

        let order = Order::from_file(entry.order)
            .map_err(|refusal: OrderRefusal| wrong(refusal.field, refusal.reason))?;
        let received_at = instant("received_at", &entry.received_at)?;
        let request = request(
            &order,
            entry.custody,
            &entry.entered_by,
            received_at,
            entry.cap,
        );
        let case = entry
            .findings
            .into_case(order, &request, &instant, &wrong)?;

        Ok(Self {
            label: entry.label,
            received_at,
            request,
            case,
            expected: entry.expected,
        })
    }
}

/// Hashes a subject into a pseudonym that is used only for replays.
fn pseudonym(subject: &str) -> SubjectPseudonym {
    let digest = hash(HashTag::CommandKey, |e| {
        e.text("replay").text(subject);
    });
    let mut short = [0; 16];
    short.copy_from_slice(&digest.0[..16]);
    SubjectPseudonym(short)
}

/// Builds the request that intake would have entered, with the window rounded outward to whole
/// minutes.
fn request(
    order: &Order,
    custody: Jurisdiction,
    entered_by: &Name,
    at: Timestamp,
    cap: u32,
) -> DisclosureRequest {
    let asked = &order.scope;
    let (from, to) = asked.window_at(at);
    let (from, to) = Minute::around(from, to);
    let line = |subject: &String| ScopeLine {
        subject: pseudonym(subject),
        categories: asked.kinds.iter().copied().collect(),
        from,
        to,
    };
    let mut scope: Vec<ScopeLine> = asked.subjects.iter().map(line).collect();
    scope.sort();

    DisclosureRequest {
        jurisdiction: custody,
        forum: order.forum,
        scope,
        purpose: asked.purpose,
        legal_basis: order.legal_basis.clone(),
        authority: order.authority.clone(),
        reference: order.reference.clone(),
        entered_by: entered_by.clone(),
        documents: order.documents,
        recipient: Recipient {
            name: order.authority.clone(),
            key: EncapsulationKey::new(&[1; EncapsulationKey::LENGTH]).expect("a key's length"),
            certificate: Digest(STAND_IN),
        },
        cap,
        not_after: order.valid_until,
        forum_policy: Digest(STAND_IN),
        custody_policy: Digest(STAND_IN),
        generation: 1,
        salt: [0; 32],
    }
}

impl FindingsEntry {
    fn into_case(
        self,
        order: Order,
        request: &DisclosureRequest,
        instant: &dyn Fn(&str, &str) -> Result<Timestamp, ReplayError>,
        wrong: &dyn Fn(&str, String) -> ReplayError,
    ) -> Result<CaseFacts, ReplayError> {
        let authority = self.authority.map(|entry| AuthorityFact {
            name: order.authority.clone(),
            kind: entry.kind,
            status: entry.status,
            is_logged: true,
            key_pinned: entry.key_pinned,
            competences: entry.competences,
            callback_contact: Digest(STAND_IN),
        });

        let signed = self.officer.as_ref().is_some_and(|officer| officer.signed);
        let officer = self.officer.map(|entry| OfficerFact {
            name: order.officer.clone(),
            authority: order.authority.clone(),
            key: IdentityKey(STAND_IN),
            status: entry.status,
            earlier_orders: entry.earlier_orders,
            emergencies_today: entry.emergencies_today,
        });

        let document = self
            .document
            .map(|entry| entry.into_fact(&order, signed, instant))
            .transpose()?;
        let callback = self.callback.map(|entry| CallbackFact {
            by: entry.by,
            contact: Digest(if entry.registered_contact {
                STAND_IN
            } else {
                [2; 32]
            }),
            confirmed: entry.confirmed,
        });

        let notification = match self.notification {
            Some(entry) => Some(NotificationFact {
                notified_at: instant("notification.notified_at", &entry.notified_at)?,
                answer: entry.answer,
            }),
            None => None,
        };

        let notice = self.notice.and_then(|word| match word {
            NoticeWord::ProviderInforms => Some(NoticeFact::ProviderInforms),
            NoticeWord::AuthorityInforms => Some(NoticeFact::AuthorityInforms),
            // The input says that the order is secret. If the order has no date on which secrecy
            // ends, treat the notice to the subject as not recorded.
            NoticeWord::Gagged => order.gag_until.map(|until| NoticeFact::Gagged { until }),
        });

        let hold = match self.hold {
            Some(entry) => Some(HoldFact {
                placed_at: instant("hold.placed_at", &entry.placed_at)?,
                until: instant("hold.until", &entry.until)?,
            }),
            None => None,
        };

        let points = self
            .points
            .into_iter()
            .map(PointEntry::point)
            .collect::<Result<Vec<_>, _>>()
            .map_err(|(field, reason)| wrong(field, reason))?;

        let validate_by = self
            .validate_by
            .map(|text| instant("validate_by", &text))
            .transpose()?;

        Ok(CaseFacts {
            order,
            arrived_at: None,
            authority,
            officer,
            document,
            callback,
            notification,
            notice,
            hold,
            earlier: self.earlier.map(|word| earlier(word, request)),
            dual_criminality: self.dual_criminality,
            conflict: self.conflict,
            protected: self.protected,
            points,
            validate_by,
            unsigned_emergencies_today: 0,
            panel: self.panel,
            is_decided_before_ending: false,
            panel_refusal: None,
            needs_panel_elsewhere: false,
        })
    }
}

impl DocumentEntry {
    /// Converts a past request's description of its documents to a `DocumentFact`. The digest in it
    /// is that of the order's files. The encrypted order is not available in a replay, and is
    /// assumed to match. A validating authority is assumed to be registered in the role that the
    /// order gives it.
    fn into_fact(
        self,
        order: &Order,
        signed: bool,
        instant: &dyn Fn(&str, &str) -> Result<Timestamp, ReplayError>,
    ) -> Result<DocumentFact, ReplayError> {
        let named = order.validator.as_ref().map(|validator| validator.kind);
        let validated_by = self.validated_by.map(|authority| Validator {
            kind: named.unwrap_or(order.issuer),
            authority,
        });
        Ok(DocumentFact {
            digest: order.documents,
            attachments: self.digest,
            signed_by: SignedBy::Officer(IdentityKey(if signed { STAND_IN } else { [2; 32] })),
            signed_at: instant("document.signed_at", &self.signed_at)?,
            certificate_from: instant("document.certificate_from", &self.certificate_from)?,
            certificate_until: instant("document.certificate_until", &self.certificate_until)?,
            validated_by,
        })
    }
}

fn earlier(word: EarlierWord, request: &DisclosureRequest) -> Vec<EarlierFact> {
    let fact = |reference: &str| EarlierFact {
        authority: request.authority.clone(),
        reference: reference.to_owned(),
        scope: request.scope.clone(),
        documents: request.documents,
        answered: true,
        is_for_last_address: false,
        may_be_repeated: false,
        ending: None,
    };
    match word {
        EarlierWord::None => Vec::new(),
        EarlierWord::SameRequest => vec![fact(&request.reference)],
        EarlierWord::SameDocuments => vec![fact("")],
    }
}
