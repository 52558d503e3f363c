//! The messages in which a desk serves tasks.

use bailiwick_api::desk::{OfRequest, RequestDetail};
use bailiwick_api::moment::Moment;
use bailiwick_api::schema::{Described, Object, Schemas};
use bailiwick_envelope::case::PendingStep;
use bailiwick_types::{Digest, Jurisdiction, Name, Timestamp};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Actor, CaseStanding, Duty, Phase, Urgency, case_tasks};

/// Declares a message, and describes its fields in the desk's OpenAPI document. A field after
/// `unsent` is not part of the JSON.
macro_rules! message {
    (
        #[doc = $about:literal] $name:ident { $(#[doc = $doc:literal] $field:ident: $kind:ty,)+ }
        $(unsent { #[doc = $own_doc:literal] $own:ident: $own_kind:ty, })?
    ) => {
        #[doc = $about]
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        pub struct $name {
            $(#[doc = $doc] pub $field: $kind,)+
            $(#[doc = $own_doc] #[serde(skip)] pub $own: $own_kind,)?
        }

        impl Described for $name {
            const NAME: Option<&'static str> = Some(stringify!($name));

            fn schema(schemas: &mut Schemas) -> Value {
                Object::new($about)
                    $(.field::<$kind>(schemas, stringify!($field), $doc, false))+
                    .finish(false)
            }
        }
    };
}

message! {
    /// One thing that remains to be done in a case.
    CaseTask {
        /// What has to be done.
        duty: Duty,
        /// How urgent it is.
        urgency: Urgency,
        /// The task's deadline, if it has one.
        due: Option<Moment>,
        /// The request that the task is about, unless it is about the whole case.
        request: Option<OfRequest>,
        /// The message to read.
        message: Option<Digest>,
        /// The number of approvals that the committee has yet to give.
        approvals: Option<u8>,
        /// The authority's contact in the desk's own register, if the task needs it.
        contact: Option<String>,
    }
    unsent {
        /// The request's own step from which the task comes.
        step: Option<PendingStep>,
    }
}

message! {
    /// A case with its tasks.
    CaseTasks {
        /// The case's id. An order that was entered without the desk's inbox has none.
        arrival: Option<Digest>,
        /// The case number, which is the start of that id or else of the request's.
        number: String,
        /// The arrival's title, such as an e-mail's sender and subject.
        title: String,
        /// The authority, once the order has been entered.
        authority: Option<Name>,
        /// The authority's case reference, once the order has been entered.
        reference: String,
        /// The registered authority that has sent the order's e-mail, if that is verified.
        sender: Option<Name>,
        /// The authority that a clerk has chosen in the order's form.
        typed_authority: Option<Name>,
        /// The case reference that a clerk has typed in the order's form.
        typed_reference: Option<String>,
        /// The time at which the order arrived.
        received_at: Moment,
        /// The legal deadline, for as long as the authority waits.
        due: Option<Moment>,
        /// How far the case has come. Earlier releases omit it.
        phase: Option<Phase>,
        /// Whether the arrival is an e-mail whose changes are unfinished. Earlier releases omit it.
        is_open_change: Option<bool>,
        /// The urgency of the most urgent task.
        urgency: Urgency,
        /// The clerk who has taken the case.
        assignee: Option<Name>,
        /// The tasks. The first is the one to do next.
        tasks: Vec<CaseTask>,
        /// The case's requests. A list has only open ones, and only for its first cases.
        requests: Vec<RequestDetail>,
    }
}

message! {
    /// The open cases.
    TodoList {
        /// The cases, by urgency and then by deadline.
        cases: Vec<CaseTasks>,
        /// Whether clerks have more tasks than are listed.
        more: bool,
        /// Whether the rights panel has more tasks than are listed.
        more_panel: bool,
        /// The jurisdictions that did not answer, and whose tasks may be missing.
        missing: Vec<Jurisdiction>,
    }
}

impl CaseTask {
    /// Creates a task about a whole case.
    pub fn new(duty: Duty, urgency: Urgency, due: Option<Timestamp>) -> Self {
        Self {
            duty,
            urgency,
            due: due.map(Moment),
            request: None,
            message: None,
            approvals: None,
            contact: None,
            step: None,
        }
    }

    /// Returns the key that sorts tasks by urgency, and then by deadline.
    pub fn rank(&self) -> (Urgency, Timestamp) {
        let due = self.due.map_or(Timestamp(u64::MAX), |due| due.0);
        (self.urgency, due)
    }
}

impl CaseTasks {
    /// Creates a case without a name or tasks.
    pub fn new(received_at: Moment) -> Self {
        Self {
            arrival: None,
            number: String::new(),
            title: String::new(),
            authority: None,
            reference: String::new(),
            sender: None,
            typed_authority: None,
            typed_reference: None,
            received_at,
            due: None,
            phase: None,
            is_open_change: None,
            urgency: Urgency::Routine,
            assignee: None,
            tasks: Vec::new(),
            requests: Vec::new(),
        }
    }

    /// Sets the tasks, the deadline and the urgency from the case's facts.
    pub fn set_tasks(&mut self, standing: &CaseStanding, now: Timestamp) {
        self.tasks = case_tasks(standing, now);
        self.due = standing.deadline(now).map(|(_, due)| due.into());
        self.urgency = self
            .tasks
            .iter()
            .map(|task| task.urgency)
            .min()
            .unwrap_or(Urgency::Routine);
    }

    /// Returns the next task of `actor`.
    pub fn next_for(&self, actor: Actor) -> Option<&CaseTask> {
        self.tasks.iter().find(|task| task.duty.actor() == actor)
    }

    /// Returns the key that sorts cases: the rank of the most pressing task of the clerks, or of
    /// anybody if they have none.
    pub fn rank(&self) -> (Urgency, Timestamp) {
        self.tasks
            .iter()
            .map(|task| (task.duty.actor() != Actor::Clerk, task.rank()))
            .min()
            .map_or((Urgency::Routine, Timestamp(u64::MAX)), |(_, rank)| rank)
    }
}

impl TodoList {
    /// Creates a complete list of these cases, and sorts it.
    pub fn new(mut cases: Vec<CaseTasks>) -> Self {
        cases.sort_by_cached_key(|case| (case.rank(), case.received_at));
        Self {
            cases,
            more: false,
            more_panel: false,
            missing: Vec::new(),
        }
    }
}

impl Default for TodoList {
    fn default() -> Self {
        Self::new(Vec::new())
    }
}
