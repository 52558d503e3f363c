//! A test fixture that takes an order through filing, statements, assessment and release, under the
//! complete sample policy.

use std::time::Duration;

use bailiwick_envelope::approval::{Decision, DecisionSignature};
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::change::LoggedOrder;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::order::{CaseDocument, OrderDocument, attachments_digest};
use bailiwick_envelope::order_ending::OrderEnding;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority, order_digest};
use bailiwick_envelope::{Canonical, IdentityKey, SigningKey};
use bailiwick_policy::{IntakeFindings, Register};
use bailiwick_threshold::pseudonym::case_hash;
use bailiwick_types::{Digest, Minute, Name, Role, SelectionId, Slot, Timestamp};

use super::super::world::{Case, NOON, World, name, pseudonym_key, seat, signing_key};
use crate::assess::Judgement;
use crate::case::CaseRefusal;
use crate::refusal::ReleaseRefusal;

pub(super) const POLICY: &str = include_str!("../../../../../../config/policies/FR.toml");
pub(super) const CONTACT: &str = "+33 1 99 00 12 34";
pub(super) const HOUR: Duration = Duration::from_hours(1);

pub(super) const ORDER: &str = r#"{
  "forum": "FR", "instrument": "requisition", "legal_basis": "CPP 60-1",
  "authority": "tribunal-paris", "officer": "officer-martin", "issuer": "investigating-judge",
  "reference": "2026/1",
  "offence": {"code": "fraud", "label": "sold phones that never existed", "maximum_years": 5},
  "case_type": "fraud", "subject_role": "suspect", "terms_violation": true, "priority": "routine",
  "issued_at": "2026-11-24T08:00:00Z", "valid_from": "2026-11-24T08:00:00Z",
  "valid_until": "2026-12-24T08:00:00Z", "documents": "DOCUMENTS",
  "scope": {"subjects": ["account-1"], "kinds": ["phone", "ip"], "purpose": "identify",
    "from": "2026-11-24T10:50:00Z", "to": "2026-11-24T11:20:00Z"}
}"#;

const FINDINGS: &str = r#"{"dual_criminality": {"custody": true, "establishment": true},
  "conflict": "none", "protected": []}"#;

pub(super) fn register() -> String {
    let key = |label: &str| IdentityKey::of(&signing_key(label));
    let officer = |name: &str| {
        format!(
            "[[authorities.officers]]\nname = \"{name}\"\nkey = \"{}\"\nstatus = \"active\"\n\
             valid_from = \"2026-01-01T00:00:00Z\"\nvalid_until = \"2027-01-01T00:00:00Z\"\n",
            key(name)
        )
    };

    let authority = |name: &str, kind: &str| {
        format!(
            "[[authorities]]\nname = \"{name}\"\nforum = \"FR\"\nkind = \"{kind}\"\n\
             competences = [\"subscriber\", \"identification\"]\nstatus = \"active\"\n\
             keys = [\"{}\"]\ncallback_contact = \"{CONTACT}\"\n",
            key(name)
        )
    };

    let paris = authority("tribunal-paris", "investigating-judge");
    let officers = officer("officer-martin") + &officer("officer-roux");
    paris + &officers + &authority("parquet-paris", "prosecutor") + &officer("officer-petit")
}

/// An order as it arrives at intake, with the request to enter for it.
pub(super) struct Filing {
    pub(super) order: String,
    pub(super) instrument: &'static str,
    pub(super) officer: &'static str,
    pub(super) key: SigningKey,
    priority: TicketPriority,
    pub(super) accounts: Vec<u8>,
    pub(super) attachments: Vec<Digest>,
    pub(super) is_signed: bool,
    pub(super) signed_at: Timestamp,
    pub(super) arrived_at: Option<Timestamp>,
    pub(super) request: DisclosureRequest,
}

pub(super) struct Story {
    pub(super) world: World,
}

impl Story {
    /// Starts a story whose instrument has these settings in place of `accepts_call_backs`.
    pub(super) fn with_evidence(settings: &str) -> Self {
        let mut story = Self::new();
        let policy = POLICY.replace("accepts_call_backs = true", settings);
        story.world.use_policy(|_| policy.clone());
        story
    }

    pub(super) fn new() -> Self {
        Self::in_world(World::new())
    }

    fn in_world(mut world: World) -> Self {
        world.use_policy(|_| POLICY.to_owned());
        world.register = Register::parse(&register()).unwrap();
        Self { world }
    }

    pub(super) fn filing(&self, salt: u8) -> Filing {
        let mut request = self.world.request(salt);
        let noon = NOON.minute().0;
        let line = &mut request.scope[0];
        (line.from, line.to) = (Minute(noon - 70), Minute(noon - 40));

        Filing {
            order: ORDER.to_owned(),
            instrument: "requisition",
            officer: "officer-martin",
            key: signing_key("officer-martin"),
            priority: TicketPriority::Routine,
            accounts: vec![1],
            attachments: vec![Digest([7; 32])],
            is_signed: true,
            signed_at: NOON.minus(3 * HOUR),
            arrived_at: None,
            request,
        }
    }

    /// Returns a filing with its own case reference, so that it is no duplicate of an earlier one.
    pub(super) fn other_case(&self, number: u8) -> Filing {
        let mut filing = self.filing(number);
        filing.request.reference = format!("2026/{number}");
        filing.order = filing.order.replace("2026/1", &filing.request.reference);
        filing
    }

    pub(super) fn emergency_filing(&self) -> Filing {
        let mut filing = self.filing(1);
        let threat = "\"priority\": \"emergency\", \"threat\": {\"victim\": \"child\", \
                      \"statement\": \"a child is missing\"}";
        filing.order = ORDER.replace("\"priority\": \"routine\"", threat);
        filing.priority = TicketPriority::Emergency;
        filing
    }

    /// Submits a filing as an honest clerk would, and logs the request with its ticket.
    pub(super) fn submit_filing(&mut self, filing: Filing) -> Case {
        let (request, ticket) = self.seal(filing);
        self.submit(request, ticket)
    }

    pub(super) fn seal(&mut self, filing: Filing) -> (DisclosureRequest, OrderTicket) {
        let attachments = filing.attachments;
        let documents = attachments_digest(&attachments).to_string();
        let order = filing.order.replace("DOCUMENTS", &documents).into_bytes();
        let ticket = OrderTicket {
            forum: filing.request.forum,
            instrument: name(filing.instrument),
            authority: filing.request.authority.clone(),
            officer: name(filing.officer),
            order: order_digest(&order, &[3; 32]),
            priority: filing.priority,
            signature: None,
        };

        let ticket = if filing.is_signed {
            ticket.sign(&filing.key, filing.signed_at)
        } else {
            ticket
        };

        let mut request = filing.request;
        let document = OrderDocument {
            reference: request.reference.clone(),
            pseudonym_version: 1,
            accounts: filing
                .accounts
                .iter()
                .map(|number| format!("account-{number}"))
                .collect(),
            attachments,
            salt: [8; 32],
            case: Some(CaseDocument {
                order,
                order_salt: [3; 32],
                ticket: ticket.clone(),
                validation: None,
                findings: IntakeFindings {
                    arrived_at: filing.arrived_at,
                    ..IntakeFindings::parse(FINDINGS).unwrap()
                }
                .to_bytes(),
            }),
        };
        request.documents = document.digest();
        self.world.documents.insert(request.documents, document);

        (request, ticket)
    }

    pub(super) fn submit(&mut self, request: DisclosureRequest, ticket: OrderTicket) -> Case {
        let case = self.world.find(&request);
        self.submit_selection(&case, ticket);
        case
    }

    /// Logs a request with its ticket, and with the selection that `case` has.
    pub(super) fn submit_selection(&mut self, case: &Case, ticket: OrderTicket) {
        let request = &case.request;
        self.world.submit_case(case);
        self.world
            .log_leaf(LeafContent::Order(Box::new(LoggedOrder {
                request: request.id(),
                subjects: request.subject_count() as u16,
                ticket,
            })));
        self.world
            .earlier
            .add_fetched(request.id(), request)
            .unwrap();
    }

    pub(super) fn log_statement(&mut self, case: &Case, person: &str, stated: Stated) {
        let by = name(person);
        let key = signing_key(person);
        let statement = CaseStatement::sign(case.request.id(), stated, by, self.world.now, &key);
        self.world
            .log_leaf(LeafContent::Statement(Box::new(statement)));
    }

    pub(super) fn log_panel_decision(
        &mut self,
        case: &Case,
        person: &str,
        number: u8,
        decision: Decision,
    ) {
        self.panel_about(case, case.selection.id(), person, number, decision);
    }

    pub(super) fn panel_about(
        &mut self,
        case: &Case,
        selection: SelectionId,
        person: &str,
        number: u8,
        decision: Decision,
    ) {
        let vote = self.vote(case, selection, person, number, decision);
        self.world.log_leaf(vote);
    }

    /// Signs the vote of the panel member in the seat `number`.
    pub(super) fn vote(
        &self,
        case: &Case,
        selection: SelectionId,
        person: &str,
        number: u8,
        decision: Decision,
    ) -> LeafContent {
        let unsigned = PanelDecision {
            request: case.request.id(),
            selection,
            seat: Slot::new(number).unwrap(),
            decision,
            checklist: Digest([4; 32]),
            at: self.world.now,
            key: IdentityKey([0; 32]),
            signature: DecisionSignature::MISSING,
        };
        let decision = PanelDecision::sign(unsigned, &signing_key(person));
        LeafContent::Panel(Box::new(decision))
    }

    /// Returns an approver's assessment of a case after it has read the whole log, and verifies the
    /// assessment's signature.
    pub(super) fn assess(&mut self, case: &Case) -> AssessedDisposition {
        let seat = seat(Role::LegalReview, 2);
        let now = self.world.now;
        self.world.sync();

        let id = case.request.id();
        let judgement = match self.world.assemble_case(case, seat) {
            Ok((_, known_case)) => {
                Judgement::evaluate(&known_case, &case.request, &self.world.case_sources(), now)
                    .unwrap()
            }
            Err(ReleaseRefusal::Subjects(refusal)) => Judgement::from_subject_refusal(id, &refusal),
            Err(ReleaseRefusal::Case(refusal)) => Judgement::from_case_refusal(id, &refusal),
            Err(other) => panic!("{other}"),
        };

        let keys = &self.world.member(seat).keys;
        let assessment = keys.assess(&judgement, seat, now);
        assessment.verify(&keys.identity()).unwrap();
        assert_eq!((assessment.request, assessment.slot), (id, seat.slot));
        assessment.disposition
    }

    pub(super) fn approve(&mut self, case: &Case) {
        self.world.approve_by_quorums(case);
    }

    /// Runs every check of a release at one approver.
    pub(super) fn run_release_checks(&mut self, case: &Case) -> Result<(), ReleaseRefusal> {
        let seat = seat(Role::Workflow, 1);
        let approvable = self.world.approvable(case, seat)?;
        self.world.release_order(approvable).map(|_| ())
    }

    pub(super) fn case_refusal(&mut self, case: &Case) -> CaseRefusal {
        self.world.sync();
        match self.world.assemble_case(case, seat(Role::Workflow, 1)) {
            Err(ReleaseRefusal::Case(refusal)) => refusal,
            other => panic!("{other:?}"),
        }
    }
}

/// Signs a statement about the whole order of `case`, and returns its leaf for any jurisdiction.
pub(in crate::tests) fn about_order(
    world: &World,
    case: &Case,
    stated: Stated,
    (by, key): (Name, &SigningKey),
) -> LeafContent {
    let request = &case.request;
    let document = world.documents[&request.documents].case.as_ref().unwrap();
    let subject = OrderEnding::subject(document.ticket.order);
    LeafContent::OrderEnding(Box::new(OrderEnding {
        statement: CaseStatement::sign(subject, stated, by, world.now, key),
        case: Some(case_hash(
            &pseudonym_key(),
            &request.authority,
            &request.reference,
        )),
        clerk: None,
    }))
}

/// Returns the leaf of the desk's ending of the order of `case`.
pub(in crate::tests) fn ending(world: &World, case: &Case, stated: Stated) -> LeafContent {
    about_order(
        world,
        case,
        stated,
        (name("desk-1"), &signing_key("desk-1")),
    )
}

/// Returns the leaf of a reviewer's statement that the order of `case` has not ended after all.
pub(in crate::tests) fn revocation(
    world: &World,
    case: &Case,
    role: Role,
    slot: u8,
) -> LeafContent {
    let member = world.member(seat(role, slot));
    let signer = (member.person.clone(), &member.reviewer);
    about_order(world, case, Stated::Reinstated, signer)
}

/// Puts `world` under the complete sample policy, and enters one signed order.
pub(in crate::tests) fn with_order(world: World) -> (World, Case) {
    let mut story = Story::in_world(world);
    let case = story.submit_filing(story.filing(1));
    (story.world, case)
}
