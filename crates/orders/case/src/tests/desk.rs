//! A desk that keeps its cases in memory, and the e-mails, orders and answers that tests give it.

use std::time::Duration;

use bailiwick_api::desk::{ArrivalNotes, TypedField};
use bailiwick_casework::mail::changes::ChangeStatement;
use bailiwick_casework::mail::messages::{Conversation, FilingAction, SenderCheck};
use bailiwick_casework::mail::{Delivery, MailKind, SentMail};
use bailiwick_envelope::sha256;
use bailiwick_types::{Digest, Identity, Jurisdiction, Name, PeerRole, RequestId, Timestamp};

use crate::correspondence::{Dispatch, MailRecord};
use crate::plan::{EntryPlaces, Step};
use crate::{Case, Cases, Change, Decision, Effect, EnteredOrder, Entry, Event, RequestKey, apply};

pub(super) const START: Timestamp = Timestamp(1_800_000_000_000_000);
pub(super) const HOUR: Duration = Duration::from_hours(1);

pub(super) fn name(text: &str) -> Name {
    text.parse().expect("a name")
}

pub(super) fn place(code: &str) -> Jurisdiction {
    code.parse().expect("a jurisdiction")
}

/// One version of an order, as its court has written it.
#[derive(Clone)]
pub(super) struct Paper {
    pub(super) court: &'static str,
    pub(super) reference: String,
    pub(super) account: String,
    pub(super) issued_at: Timestamp,
    pub(super) is_emergency: bool,
}

impl Paper {
    /// Creates a routine order of the court `north`.
    pub(super) fn new(account: &str, issued_at: Timestamp) -> Self {
        Self {
            court: "north",
            reference: format!("2027/{account}"),
            account: account.to_owned(),
            issued_at,
            is_emergency: false,
        }
    }

    pub(super) fn json(&self) -> String {
        let Self {
            court,
            reference,
            account,
            issued_at,
            ..
        } = self;

        let priority = if self.is_emergency {
            "emergency"
        } else {
            "routine"
        };

        format!(
            r#"{{"forum": "DE", "instrument": "european-production-order", "legal_basis": "Regulation (EU) 2023/1543",
            "authority": "{court}", "officer": "judge", "issuer": "court", "reference": "{reference}", "case_type": "fraud",
            "subject_role": "suspect", "terms_violation": false, "priority": "{priority}", "issued_at": "{issued_at}",
            "valid_from": "{issued_at}", "valid_until": "2030-01-01T00:00:00Z", "documents": "{}",
            "scope": {{"subjects": ["{account}"], "kinds": ["ip"], "purpose": "history",
            "from": "2026-11-20T18:00:00Z", "to": "2026-11-20T19:00:00Z"}}}}"#,
            Digest([5; 32])
        )
    }

    /// Returns the form as a clerk fills it in.
    pub(super) fn form(&self) -> ArrivalNotes {
        let fields = [
            ("authority", self.court),
            ("reference", &self.reference),
            ("scope.subjects", &self.account),
        ];
        let mut notes = ArrivalNotes::default();
        notes
            .typed
            .extend(fields.map(|(name, value)| TypedField::new(name.to_owned(), value.to_owned())));
        notes.emergency = self.is_emergency;
        notes
    }

    pub(super) fn step(&self, jurisdiction: Jurisdiction, clerk: Name, at: Timestamp) -> Step {
        let order = sha256(self.json().as_bytes());
        Step {
            jurisdiction,
            is_search: false,
            call: sha256(format!("{order} {jurisdiction}").as_bytes()),
            order,
            reference: self.reference.clone(),
            by: Identity {
                trust_domain: name("provider.example"),
                role: PeerRole::Reviewer,
                region: None,
                id: clerk,
            },
            clerk: None,
            at,
            periods: Vec::new(),
            halvings: 0,
            cancelled: None,
        }
    }

    /// Reports a request that was entered when its case had this many `corrections`.
    pub(super) fn entered(&self, request: RequestKey, corrections: usize, clerk: Name) -> Change {
        Change::Entered(Box::new(Entry {
            request,
            order: Some(EnteredOrder {
                order_id: None,
                jurisdiction: request.0,
                request: request.1,
                order: self.json(),
                typed_subjects: self.account.clone(),
                findings: None,
                files: Vec::new(),
                is_search: false,
            }),
            corrections,
            is_search: false,
            is_signed: false,
            clerk: Some(clerk),
            places: EntryPlaces::default(),
        }))
    }
}

/// Creates an e-mail for whose `address` the mail server vouches. The register has it for `court`,
/// if there is one.
pub(super) fn mail(id: Digest, address: &str, court: Option<&str>, at: Timestamp) -> Case {
    Case {
        received_at: at,
        files: vec![id],
        mail: MailRecord {
            fingerprint: Some(id),
            is_aside: court.is_none(),
            is_untrusted: court.is_none(),
            sender: court.map(name),
            authorities: Vec::from_iter(court.map(name)),
            address: Some(address.to_owned()),
            check: Some(court.map_or(SenderCheck::Unregistered, |_| SenderCheck::Verified)),
            ..MailRecord::default()
        },
        ..Case::default()
    }
}

/// Sends the records of `requests`, encrypted with a passphrase.
pub(super) fn answer(id: Digest, requests: &[RequestKey], clerk: Name, at: Timestamp) -> Change {
    Change::Posted(Box::new(Dispatch {
        mail: SentMail {
            id,
            kind: MailKind::AnswerWithPassphrase,
            to: String::new(),
            by: Some(clerk),
            at,
            delivery: Delivery::Waiting,
            refusal: None,
            changed_at: at,
        },
        subject: String::new(),
        text: String::new(),
        in_reply_to: None,
        receipt: None,
        completes: requests.iter().map(|request| (*request, true)).collect(),
        is_denial: false,
        is_noted: false,
        needs_call: false,
    }))
}

pub(super) fn filed(action: FilingAction, case: Option<Digest>, by: Name) -> Change {
    Change::Filed(Decision {
        action,
        by,
        case,
        due: None,
        superseded: Vec::new(),
    })
}

/// Carries out an effect that only stores or deletes a case or a part, and returns any other.
pub(super) fn store(cases: &mut Cases, effect: Effect) -> Option<Effect> {
    match effect {
        Effect::Save(id, case) => cases.insert(id, *case),
        Effect::SaveLone(request, part) => cases.set_lone(request, part.map(|part| *part)),
        Effect::Delete(id) => cases.remove(id),
        other => return Some(other),
    }
    None
}

/// A desk with one clerk, at which an hour passes after each event.
pub(super) struct Desk {
    pub(super) cases: Cases,
    pub(super) now: Timestamp,
}

impl Desk {
    pub(super) fn new() -> Self {
        Self {
            cases: Cases::default(),
            now: START,
        }
    }

    /// Returns the effects that need the vaults or the files.
    pub(super) fn happen(&mut self, event: Event) -> Vec<Effect> {
        let effects = apply(&self.cases, event, self.now).expect("the event can happen");
        self.now = self.now.plus(HOUR);
        effects
            .into_iter()
            .filter_map(|effect| store(&mut self.cases, effect))
            .collect()
    }

    pub(super) fn change(&mut self, id: Digest, change: Change) -> Vec<Effect> {
        self.happen(Event::Case(id, change))
    }

    pub(super) fn state(&mut self, id: Digest, statement: ChangeStatement) {
        self.change(id, Change::Stated(statement, name("ada")));
    }

    pub(super) fn new_id(&self) -> Digest {
        sha256(&self.now.micros().to_be_bytes())
    }

    /// Receives an e-mail of the court `north`.
    pub(super) fn receive(&mut self) -> Digest {
        self.receive_from("office@north.example", Some("north"))
    }

    pub(super) fn receive_from(&mut self, address: &str, court: Option<&str>) -> Digest {
        let id = self.new_id();
        self.change(
            id,
            Change::Arrived(Box::new(mail(id, address, court, self.now))),
        );
        id
    }

    /// Enters the present version of the case `id` in Germany.
    pub(super) fn enter(&mut self, id: Digest, paper: &Paper) -> RequestKey {
        let request = (place("DE"), RequestId(self.new_id().0));
        let corrections = self.conversation(id).corrections.len();
        self.change(id, paper.entered(request, corrections, name("ada")));
        request
    }

    pub(super) fn conversation(&self, id: Digest) -> Conversation {
        self.cases.conversation(id, |_| true).expect("the case")
    }

    /// Returns the e-mails that the page of the case `id` asks about.
    pub(super) fn later(&self, id: Digest) -> Vec<Digest> {
        self.conversation(id)
            .later
            .iter()
            .map(|message| message.id)
            .collect()
    }
}
