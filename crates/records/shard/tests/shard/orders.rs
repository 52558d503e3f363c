//! Helpers for tests of cases: orders with tickets and encrypted copies, approvers' assessments,
//! and people's statements. A vault never decrypts a copy, so a few bytes stand in for each.

use std::assert_matches;
use std::time::Duration;

use bailiwick_envelope::approval::{Decision, DecisionSignature};
use bailiwick_envelope::assessment::{AssessedDisposition, Assessment, CaseTerms, ReviewQuorum};
use bailiwick_envelope::notice::NoticeTerms;
use bailiwick_envelope::order::SealedDocument;
use bailiwick_envelope::order_ending::OrderEnding;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::ticket::{OrderTicket, OrderValidation, TicketPriority};
use bailiwick_envelope::{IdentityKey, Signature, SigningKey};
use bailiwick_policy::vocabulary::IssuerKind;
use bailiwick_shard::{CommandBody, Entry, Outcome, SubmittedOrder, query};
use bailiwick_types::{CertificateId, Digest, RequestId, RequestState, Role, Timestamp};

use crate::changes::{change, enrolment, entry};
use crate::world::*;

/// The time at which [`triaged`] submits its request.
pub const START_OF_CASE: Timestamp = START;

/// The terms that the approvers state for a routine order.
pub const TERMS: CaseTerms = CaseTerms {
    panel: 2,
    decide_within_s: 8 * 3600,
    correct_within_s: 2 * 3600,
    window_s: 4 * 3600,
    objection_s: 0,
    validate_within_s: 0,
};

/// The terms that the approvers state for an emergency order that is not validated yet.
pub const URGENT: CaseTerms = CaseTerms {
    window_s: 0,
    objection_s: 6 * 3600,
    validate_within_s: 12 * 3600,
    ..TERMS
};

pub fn ticket(priority: TicketPriority) -> OrderTicket {
    let unsigned = OrderTicket {
        forum: jurisdiction(),
        instrument: name("requisition"),
        authority: name("parquet-paris"),
        officer: name("officer-1"),
        order: Digest([8; 32]),
        priority,
        signature: None,
    };
    unsigned.sign(&SigningKey::from_bytes(&[77; 32]), START)
}

/// Builds a shard with records of subject 1, three intake services, and a judge who may validate
/// orders.
pub fn stocked() -> World {
    stocked_among(&[("judge", IssuerKind::Judge)])
}

/// Builds a shard with records of subject 1, three intake services, and these authorities in its
/// register.
pub fn stocked_among(authorities: &[(&str, IssuerKind)]) -> World {
    let mut world = World::blank();
    world.genesis();
    stock_among(world, authorities)
}

/// Adds these authorities, records of subject 1 and three intake services to a newly initialised
/// shard.
pub fn stock_among(mut world: World, authorities: &[(&str, IssuerKind)]) -> World {
    for (authority, kind) in authorities {
        let mut entry = entry(authority, &format!("officer-{authority}"));
        entry.kind = *kind;
        let enrolled = enrolment(&world, &entry);
        change(&mut world, &enrolled);
    }
    world.furnish();
    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 4);
    world.append(&mut session, records);
    for intake in ["intake-2", "intake-3"] {
        let name = name(intake);
        world.by("operator", CommandBody::EnrolIntake { name });
    }
    world
}

/// Builds a shard with one request that has an order's ticket and no assessments yet.
pub fn triaged(priority: TicketPriority) -> (World, RequestId) {
    let mut world = stocked();
    let id = world.enter(1, Some(ticket(priority)), |_| {});
    (world, id)
}

/// Builds a statement that the judge has validated an order, signed with `key`.
pub fn validated(order: Digest, key: &SigningKey) -> Stated {
    validated_by("judge", order, key)
}

pub fn validated_by(authority: &str, order: Digest, key: &SigningKey) -> Stated {
    let signed = OrderValidation::sign(name(authority), order, START, key);
    Stated::Validated(Box::new(signed))
}

pub fn person(by: &str) -> SigningKey {
    let mut seed = [100; 32];
    seed[..by.len()].copy_from_slice(by.as_bytes());
    SigningKey::from_bytes(&seed)
}

impl World {
    /// Builds an order for a subject, with a copy for every approver.
    pub fn order(&self, subject: u8, ticket: Option<OrderTicket>, salt: u8) -> SubmittedOrder {
        self.order_of(self.request(subject, salt), ticket)
    }

    pub fn order_of(
        &self,
        request: DisclosureRequest,
        ticket: Option<OrderTicket>,
    ) -> SubmittedOrder {
        let certificate = self.newest_certificate().certificate.body.id();
        Self::order_under(certificate, request, ticket)
    }

    /// Builds an order with a copy for every approver of the given certificate.
    pub fn order_under(
        certificate: CertificateId,
        request: DisclosureRequest,
        ticket: Option<OrderTicket>,
    ) -> SubmittedOrder {
        let copy = |(role, slot)| SealedDocument {
            certificate,
            digest: request.documents,
            role,
            slot,
            sealed: vec![role as u8, slot.number()],
        };
        SubmittedOrder {
            documents: members().into_iter().map(copy).collect(),
            request: Box::new(request),
            ticket,
            parts: None,
        }
    }

    /// Submits an order for a subject after applying `change` to its request, and returns the
    /// request's id.
    pub fn enter(
        &mut self,
        subject: u8,
        ticket: Option<OrderTicket>,
        change: impl FnOnce(&mut DisclosureRequest),
    ) -> RequestId {
        let mut request = self.request(subject, 1);
        change(&mut request);
        let order = self.order_of(request, ticket);
        let entry = Entry::Order(Box::new(order));
        match self.by("intake-1", CommandBody::Enter(entry)) {
            Outcome::RequestLogged { request, .. } => request,
            other => panic!("{other:?}"),
        }
    }

    pub fn assessment(
        &self,
        request: RequestId,
        role: Role,
        number: u8,
        disposition: AssessedDisposition,
    ) -> Assessment {
        let is_urgent = query::request(&self.store, request, self.now)
            .expect("memory")
            .and_then(|found| found.case)
            .is_some_and(|case| case.ticket.priority == TicketPriority::Emergency);
        let unsigned = Assessment {
            request,
            role,
            slot: slot(number),
            disposition,
            findings: Digest([6; 32]),
            terms: if is_urgent { URGENT } else { TERMS },
            quorum: ReviewQuorum::default(),
            notice: NoticeTerms::default(),
            at: self.now,
            signature: Signature([0; 64]),
        };
        Assessment::sign(unsigned, &identity(role, slot(number)))
    }

    /// Has an approver assess a request in the current round, and returns the request's new state.
    pub fn assess(
        &mut self,
        id: RequestId,
        role: Role,
        number: u8,
        says: AssessedDisposition,
    ) -> RequestState {
        let assessment = self.assessment(id, role, number, says);
        let turn = self.turn(id);
        match self.by("member", CommandBody::Assess { assessment, turn }) {
            Outcome::StateChanged { state, .. } => state,
            other => panic!("{other:?}"),
        }
    }

    pub fn turn(&self, id: RequestId) -> u32 {
        let member = member_name(Role::Workflow, slot(1));
        let order = query::order_for(&self.store, id, Role::Workflow, &member);
        order.expect("memory").map_or(0, |order| order.turn)
    }

    /// Has two approvers of each committee make the same assessment.
    pub fn assess_all(&mut self, id: RequestId, says: AssessedDisposition) {
        for role in Role::ALL {
            for number in 1..=2 {
                self.assess(id, role, number, says);
            }
        }
    }

    pub fn case_statement(&self, id: RequestId, by: &str, what: Stated) -> CaseStatement {
        CaseStatement::sign(id, what, name(by), self.now, &person(by))
    }

    /// Returns the command with which `by` states something about a whole order.
    pub fn about_order(&self, order: Digest, by: &str, what: Stated) -> CommandBody {
        CommandBody::EndOrder(Box::new(OrderEnding {
            statement: self.case_statement(OrderEnding::subject(order), by, what),
            case: None,
            clerk: None,
        }))
    }

    pub fn end_order(&mut self, order: Digest, by: &str, what: Stated) -> Outcome {
        self.by(by, self.about_order(order, by, what))
    }

    pub fn say(&mut self, id: RequestId, by: &str, what: Stated) -> Outcome {
        let statement = Box::new(self.case_statement(id, by, what));
        self.by(by, CommandBody::StateCase { statement })
    }

    pub fn vouch(&mut self, id: RequestId, by: &str, what: Stated) -> Outcome {
        let statement = Box::new(self.case_statement(id, by, what));
        self.by(by, CommandBody::Vouch { statement })
    }

    /// Makes a statement that must be accepted, and returns the request's new state.
    pub fn stated(&mut self, id: RequestId, by: &str, what: Stated) -> RequestState {
        match self.say(id, by, what) {
            Outcome::StateChanged { state, .. } => state,
            other => panic!("{other:?}"),
        }
    }

    /// Enrols three people on the rights panel.
    pub fn seat_panel(&mut self) {
        for number in 1..=3 {
            let by = format!("panel-{number}");
            let body = CommandBody::EnrolPanel {
                name: name(&by),
                seat: slot(number),
                key: IdentityKey::of(&person(&by)),
            };
            assert_eq!(self.by("operator", body), Outcome::Accepted);
        }
    }

    pub fn panel_decision(&self, id: RequestId, number: u8, decision: Decision) -> PanelDecision {
        let unsigned = PanelDecision {
            request: id,
            selection: self.view(id).selection.id(),
            seat: slot(number),
            decision,
            checklist: Digest([3; 32]),
            at: self.now,
            key: IdentityKey([0; 32]),
            signature: DecisionSignature::MISSING,
        };
        PanelDecision::sign(unsigned, &person(&format!("panel-{number}")))
    }

    pub fn panel(&mut self, id: RequestId, number: u8, decision: Decision) -> RequestState {
        let by = format!("panel-{number}");
        let decision = Box::new(self.panel_decision(id, number, decision));
        match self.by(&by, CommandBody::DecidePanel { decision }) {
            Outcome::StateChanged { state, .. } => state,
            other => panic!("{other:?}"),
        }
    }

    /// Has a quorum of each committee release a request.
    pub fn disclose(&mut self, id: RequestId) {
        for role in Role::ALL {
            for number in 1..=2 {
                let outcome = self.release(id, role, number);
                assert_matches!(outcome, Outcome::ReleaseLogged { .. });
            }
        }
    }

    /// Advances the time by `hours`, and applies the timers that are then due.
    pub fn pass(&mut self, hours: u64) {
        self.now = self.now.plus(Duration::from_secs(hours * 3600));
        self.by("vault-1", CommandBody::PassTime);
    }
}
