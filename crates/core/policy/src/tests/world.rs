//! A test fixture: a lawful request with its order and all its facts, under a sample policy. Each
//! test changes one detail.

use std::collections::BTreeSet;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::certificate::{
    TrustRoster, TrustedCommittee, TrustedMember, TrustedReviewer,
};
use bailiwick_envelope::request::{DisclosureRequest, Purpose, Recipient, ScopeLine};
use bailiwick_envelope::{EncapsulationKey, IdentityKey};
use bailiwick_types::{
    Category, Digest, Jurisdiction, Minute, Name, Role, Slot, SubjectPseudonym, Timestamp,
};

use crate::case::{
    AuthorityFact, CallbackFact, CaseFacts, DocumentFact, DualCriminalityFact, HoldFact,
    NoticeFact, OfficerFact, SignedBy,
};
use crate::order::{Offence, Order, OrderScope, Threat};
use crate::vocabulary::{
    AuthorityStatus, CaseType, Conflict, DataCategory, IssuerKind, Priority, SubjectRole,
    VictimClass,
};
use crate::{
    DecisionFact, Evaluation, InclusionFact, Outcome, Policy, PolicyPins, RecipientFact,
    RequestFacts, RuleId, Stage, evaluate_beside,
};

pub(super) const NOON: Timestamp = Timestamp(1_795_521_600_000_000);
pub(super) const HOUR: u64 = 3_600_000_000;
pub(super) const DAY: u64 = 24 * HOUR;

/// The sample policies for orders.
pub(super) const SHIPPED: [(&str, &str); 9] = [
    ("EU", include_str!("../../../../../config/policies/EU.toml")),
    ("FR", include_str!("../../../../../config/policies/FR.toml")),
    ("US", include_str!("../../../../../config/policies/US.toml")),
    ("GB", include_str!("../../../../../config/policies/GB.toml")),
    ("AE", include_str!("../../../../../config/policies/AE.toml")),
    ("IN", include_str!("../../../../../config/policies/IN.toml")),
    ("BR", include_str!("../../../../../config/policies/BR.toml")),
    ("DE", include_str!("../../../../../config/policies/DE.toml")),
    (
        "Europe",
        include_str!("../../../../../config/policies/Europe.toml"),
    ),
];

pub(super) fn shipped(name: &str) -> Policy {
    let (_, text) = SHIPPED.iter().find(|(known, _)| *known == name).unwrap();
    Policy::parse(text).unwrap()
}

/// Parses the European sample policy with `from` replaced by `to`.
pub(super) fn european(from: &str, to: &str) -> Policy {
    let text = SHIPPED[0].1.replacen(from, to, 1);
    assert_ne!(text, SHIPPED[0].1, "{from}");
    Policy::parse(&text).unwrap()
}

/// Returns the European sample policy without emergencies for traffic data.
pub(super) fn without_urgent_traffic() -> Policy {
    european("emergency_hours = 8\nmax_subjects", "max_subjects")
}

pub(super) fn name(text: &str) -> Name {
    text.parse().unwrap()
}

pub(super) fn jurisdiction(text: &str) -> Jurisdiction {
    text.parse().unwrap()
}

pub(super) fn reviewer_key(role: Role, slot: u8) -> IdentityKey {
    IdentityKey([role.code() * 16 + slot; 32])
}

fn committee(role: Role) -> TrustedCommittee {
    let member = |slot: u8| TrustedMember {
        slot: Slot::new(slot).unwrap(),
        name: name(&format!("{role}-{slot}")),
        organisation: name(role.as_str()),
        identity: IdentityKey([role.code() * 16 + 8 + slot; 32]),
        reviewers: vec![TrustedReviewer {
            person: name(&format!("person-{role}-{slot}")),
            key: reviewer_key(role, slot),
        }],
    };
    TrustedCommittee {
        needed: 2,
        members: (1..=4).map(member).collect(),
    }
}

pub(super) fn decided(slots: u8) -> Vec<DecisionFact> {
    let of = |role: Role, slot: u8| DecisionFact {
        role,
        slot: Slot::new(slot).unwrap(),
        key: reviewer_key(role, slot),
    };
    let both = |slot| Role::ALL.into_iter().map(move |role| of(role, slot));
    (1..=slots).flat_map(both).collect()
}

pub(super) fn line(subject: u8, minutes: u32) -> ScopeLine {
    let now = NOON.minute().0;
    ScopeLine {
        subject: SubjectPseudonym([subject; 16]),
        categories: Category::ALL.to_vec(),
        from: Minute(now - minutes),
        to: Minute(now),
    }
}

/// A lawful request with all the facts needed to evaluate it.
pub(super) struct World {
    pub(super) policy: Policy,
    pub(super) request: DisclosureRequest,
    pub(super) case: CaseFacts,
    pub(super) stage: Stage,
    pub(super) now: Timestamp,
    pub(super) received_at: Option<Timestamp>,
    /// The number of subjects that one phone number or IP address in the order matched.
    pub(super) people: u32,
    pub(super) repeated_subjects: usize,
    /// Whether the recipient may receive searches.
    pub(super) searches: bool,
    pub(super) decisions: Vec<DecisionFact>,
    pub(super) handed: bool,
    /// The digest of the verifier's own policy copies, if it differs from that of `policy`.
    pub(super) pins: Option<Digest>,
    roster: TrustRoster,
}

impl World {
    /// Returns a prosecutor's request to identify a fraud suspect, under a European Production
    /// Order.
    pub(super) fn new() -> Self {
        let policy = shipped("EU");
        Self::under(
            policy,
            "european-production-order",
            "Regulation (EU) 2023/1543",
            "staatsanwaltschaft-berlin",
            IssuerKind::Prosecutor,
        )
    }

    /// Returns a lawful request for identification under `policy`.
    pub(super) fn under(
        policy: Policy,
        instrument: &str,
        basis: &str,
        authority: &str,
        issuer: IssuerKind,
    ) -> Self {
        let forum = policy.jurisdiction();
        let slots = policy.quorum().workflow;
        let mut world = Self {
            request: request(forum, authority, basis, policy.digest()),
            case: case(forum, instrument, basis, authority, issuer),
            stage: Stage::Release,
            now: NOON,
            received_at: Some(Timestamp(NOON.0 - HOUR)),
            people: 0,
            repeated_subjects: 0,
            searches: false,
            decisions: decided(slots),
            handed: true,
            pins: None,
            roster: TrustRoster {
                workflow: committee(Role::Workflow),
                legal_review: committee(Role::LegalReview),
            },
            policy,
        };
        world.case.order.documents = world.request.documents;

        world
    }

    pub(super) fn changed(change: impl FnOnce(&mut Self)) -> Self {
        let mut world = Self::new();
        change(&mut world);
        world
    }

    /// Returns a lawful request for traffic data: a month's history, ordered by a court.
    pub(super) fn traffic() -> Self {
        Self::changed(|w| {
            w.request.purpose = Purpose::History;
            w.request.scope = vec![line(1, 43_200)];
            w.set_issuer(IssuerKind::Court);
            w.case.notification = Some(crate::case::NotificationFact {
                notified_at: Timestamp(NOON.0 - HOUR),
                answer: crate::case::EnforcingAnswer::Cleared,
            });
        })
    }

    /// Returns a lawful emergency request, with its threat and call-back.
    pub(super) fn emergency() -> Self {
        Self::changed(|w| {
            w.case.order.priority = Priority::Emergency;
            w.case.order.threat = Some(Threat {
                victim: VictimClass::Child,
                statement: "a child is missing".to_owned(),
            });
            w.case.callback = Some(CallbackFact {
                by: name("second-clerk"),
                contact: Digest([9; 32]),
                confirmed: true,
            });
        })
    }

    pub(super) fn set_issuer(&mut self, issuer: IssuerKind) {
        self.case.order.issuer = issuer;
        self.case.authority.as_mut().unwrap().kind = issuer;
    }

    pub(super) fn offence(&mut self) -> &mut Offence {
        self.case.order.offence.as_mut().unwrap()
    }

    pub(super) fn evaluate(&self) -> Evaluation {
        self.evaluate_under(&self.policy)
    }

    pub(super) fn evaluate_under(&self, policy: &Policy) -> Evaluation {
        self.evaluate_beside(policy, policy)
    }

    pub(super) fn evaluate_beside(&self, policy: &Policy, other: &Policy) -> Evaluation {
        let digest = policy.digest();
        let mut request = self.request.clone();
        (request.forum_policy, request.custody_policy) = (digest, digest);

        let recipients = [RecipientFact {
            name: request.recipient.name.clone(),
            key: request.recipient.key.recipient_hash(),
            certificate: request.recipient.certificate,
            authorities: vec![request.authority.clone()],
            any_authority: false,
            searches: self.searches,
        }];
        let facts = RequestFacts {
            request: &request,
            stage: self.stage,
            now: self.now,
            selected: Some(3),
            people: self.people,
            repeated_subjects: self.repeated_subjects,
            decisions: &self.decisions,
            roster: &self.roster,
            inclusion: Some(InclusionFact {
                request: request.id(),
                leaf_index: 4,
                size: 9,
            }),
            policies: Some(PolicyPins {
                forum: self.pins.unwrap_or(digest),
                custody: self.pins.unwrap_or(digest),
            }),
            recipients: &recipients,
            received_at: self.received_at,
            case: self.handed.then_some(&self.case),
        };
        evaluate_beside(policy, other, &facts)
    }

    pub(super) fn outcome(&self, rule: RuleId) -> Outcome {
        self.evaluate().findings()[&rule].outcome.clone()
    }

    /// Asserts that the rule fails with this code and names this field, and that the request is not
    /// permitted.
    #[track_caller]
    pub(super) fn fails(&self, rule: RuleId, expected: RefusalCode, field: &str) {
        match self.outcome(rule) {
            Outcome::Fail { code, reason } => {
                assert_eq!(code, expected, "{reason}");
                assert!(reason.as_str().contains(field), "{reason}");
            }
            other => panic!("{rule}: {other:?}"),
        }
        assert!(!self.evaluate().permits());
    }

    #[track_caller]
    pub(super) fn passes(&self, rule: RuleId) {
        assert_eq!(self.outcome(rule), Outcome::Pass, "{rule}");
    }

    #[track_caller]
    pub(super) fn is_not_about(&self, rule: RuleId) {
        assert_eq!(self.outcome(rule), Outcome::NotApplicable, "{rule}");
    }

    #[track_caller]
    pub(super) fn needs_human(&self, rule: RuleId, about: &str) {
        match self.outcome(rule) {
            Outcome::NeedsHuman { reason } => assert!(reason.as_str().contains(about), "{reason}"),
            other => panic!("{rule}: {other:?}"),
        }
        assert!(!self.evaluate().permits());
    }
}

impl World {
    /// Asserts that the reviewers decide the rule: it needs a human until both quorums have
    /// approved, and then passes.
    #[track_caller]
    pub(super) fn needs_reviewers(mut self, rule: RuleId, about: &str) {
        self.stage = Stage::Intake;
        self.needs_human(rule, about);
        self.stage = Stage::Release;
        self.passes(rule);
        self.decisions.truncate(2);
        self.needs_human(rule, about);
    }
}

pub(super) fn request(
    forum: Jurisdiction,
    authority: &str,
    basis: &str,
    digest: Digest,
) -> DisclosureRequest {
    DisclosureRequest {
        jurisdiction: forum,
        forum,
        scope: vec![line(1, 30)],
        purpose: Purpose::Identify,
        legal_basis: basis.to_owned(),
        authority: name(authority),
        reference: "2026/1".to_owned(),
        entered_by: name("clerk"),
        documents: Digest([5; 32]),
        recipient: Recipient {
            name: name("desk"),
            key: EncapsulationKey::new(&[7; 1216]).unwrap(),
            certificate: Digest([6; 32]),
        },
        cap: 50,
        not_after: Timestamp(NOON.0 + 30 * DAY),
        forum_policy: digest,
        custody_policy: digest,
        generation: 1,
        salt: [0; 32],
    }
}

fn case(
    forum: Jurisdiction,
    instrument: &str,
    basis: &str,
    authority: &str,
    issuer: IssuerKind,
) -> CaseFacts {
    let order = Order {
        forum,
        instrument: name(instrument),
        legal_basis: basis.to_owned(),
        law: None,
        authority: name(authority),
        officer: name("officer-weber"),
        issuer,
        validator: None,
        reference: "2026/1".to_owned(),
        offence: Some(Offence {
            code: name("fraud"),
            label: "sold phones that never existed".to_owned(),
            maximum_years: 5,
            states_sentence: true,
        }),
        case_type: CaseType::Fraud,
        subject_role: SubjectRole::Suspect,
        terms_violation: true,
        priority: Priority::Routine,
        threat: None,
        issued_at: Timestamp(NOON.0 - DAY),
        issued_offset: crate::UtcOffset::default(),
        offsets: crate::WrittenOffsets::default(),
        valid_from: Timestamp(NOON.0 - DAY),
        valid_until: Timestamp(NOON.0 + 30 * DAY),
        gag_until: None,
        documents: Digest([5; 32]),
        scope: OrderScope {
            is_current: false,
            last_address: None,
            extent: crate::vocabulary::Extent::Stated,
            connections: Vec::new(),
            subjects: vec!["u1".to_owned()],
            kinds: Category::ALL.into_iter().collect(),
            purpose: Purpose::Identify,
            from: Timestamp(NOON.0 - HOUR / 2),
            to: NOON,
        },
    };

    CaseFacts {
        arrived_at: None,
        authority: Some(AuthorityFact {
            name: name(authority),
            kind: issuer,
            status: AuthorityStatus::Active,
            is_logged: true,
            key_pinned: true,
            competences: DataCategory::ALL.iter().copied().collect(),
            callback_contact: Digest([9; 32]),
        }),
        officer: Some(OfficerFact {
            name: name("officer-weber"),
            authority: name(authority),
            key: IdentityKey([3; 32]),
            status: AuthorityStatus::Active,
            earlier_orders: 4,
            emergencies_today: 0,
        }),
        document: Some(DocumentFact {
            digest: Digest([5; 32]),
            attachments: Digest([5; 32]),
            signed_by: SignedBy::Officer(IdentityKey([3; 32])),
            signed_at: Timestamp(NOON.0 - DAY),
            certificate_from: Timestamp(NOON.0 - 100 * DAY),
            certificate_until: Timestamp(NOON.0 + 100 * DAY),
            validated_by: None,
        }),
        callback: None,
        notification: None,
        notice: Some(NoticeFact::AuthorityInforms),
        hold: Some(HoldFact {
            placed_at: Timestamp(NOON.0 - HOUR),
            until: Timestamp(NOON.0 + 60 * DAY),
        }),
        earlier: Some(Vec::new()),
        dual_criminality: Some(DualCriminalityFact {
            custody: true,
            establishment: true,
        }),
        conflict: Some(Conflict::None),
        protected: Some(BTreeSet::new()),
        points: Vec::new(),
        validate_by: None,
        unsigned_emergencies_today: 0,
        panel: Vec::new(),
        is_decided_before_ending: false,
        panel_refusal: None,
        needs_panel_elsewhere: false,
        order,
    }
}
