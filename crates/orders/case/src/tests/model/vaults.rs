//! Vaults that give the same id for the same call, and that recognise no other duplicate.

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_api::desk::OfRequest;
use bailiwick_casework::tasks::RequestStanding;
use bailiwick_envelope::case::{Awaited, Correction, PendingStep};
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::sha256;
use bailiwick_types::{Jurisdiction, Name, RequestId, RequestState, Role, Timestamp};

use super::Fault;
use super::courts::Version;
use crate::plan::Step;

pub(super) struct Request {
    pub(super) version: Version,
    pub(super) place: Jurisdiction,
    /// The clerk who must sign its transcription. Until she has, it is `Incomplete`.
    pub(super) by: Name,
    pub(super) state: RequestState,
    reference: String,
    at: Timestamp,
}

impl Request {
    pub(super) fn take_back(&mut self) {
        if self.state.is_disclosed() {
            self.state = RequestState::Recalled;
        } else if self.state.is_open() {
            self.state = RequestState::Withdrawn;
        }
    }

    pub(super) fn standing(&self, request: RequestId, is_due: bool) -> RequestStanding {
        let deadline = self.at.plus(Duration::from_hours(10 * 24));
        let step = match self.state {
            RequestState::Incomplete => Some(PendingStep::Correction(
                Correction::Transcription(self.by.clone()),
                deadline,
            )),
            RequestState::InReview => {
                Some(PendingStep::Action(Awaited::Approvals(Role::Workflow, 2)))
            }
            _ => None,
        };

        RequestStanding {
            of: OfRequest {
                jurisdiction: self.place,
                request,
            },
            state: self.state,
            purpose: Purpose::History,
            deadline,
            lapses: deadline,
            is_emergency: false,
            steps: Vec::from_iter(step),
            unsent: Some(is_due),
            is_wrongly_entered: false,
            lacks_findings: false,
        }
    }
}

#[derive(Default)]
pub(super) struct Vaults(pub(super) BTreeMap<RequestId, Request>);

impl Vaults {
    /// Returns the request for a call, and whether it is new. As at a real desk, the call includes
    /// the counts of the case's versions, and gets a new request once its own has been taken back.
    pub(super) fn submit(
        &mut self,
        step: &Step,
        version: Version,
        counts: (usize, usize),
        now: Timestamp,
    ) -> Result<(RequestId, bool), Fault> {
        let mut id =
            RequestId(sha256(format!("{} {} {counts:?}", step.call, step.by).as_bytes()).0);
        while let Some(known) = self.0.get(&id) {
            if !known.state.is_end() {
                return Ok((id, false));
            }
            id = RequestId(sha256(&id.0).0);
        }

        let mut standing = self.0.values().filter(|other| !other.state.is_end());
        if standing.any(|other| (other.version, other.place) == (version, step.jurisdiction)) {
            return Err(Fault::MadeTwice);
        }

        let request = Request {
            version,
            place: step.jurisdiction,
            by: step.by.id.clone(),
            state: RequestState::Incomplete,
            reference: step.reference.clone(),
            at: now,
        };
        self.0.insert(id, request);

        Ok((id, true))
    }

    /// Returns the requests that a cancelled step may have created, by what the log shows of them.
    pub(super) fn trace(&self, step: &Step) -> Vec<RequestId> {
        let until = step.cancelled.as_ref().map_or(step.at, |change| change.at);
        let is_like = |request: &Request| {
            (request.place, &request.by, &request.reference)
                == (step.jurisdiction, &step.by.id, &step.reference)
                && (step.at..=until).contains(&request.at)
        };
        self.0
            .iter()
            .filter_map(|(id, request)| is_like(request).then_some(*id))
            .collect()
    }

    pub(super) fn get_mut(&mut self, id: RequestId) -> &mut Request {
        self.0.get_mut(&id).expect("the vaults have the request")
    }
}
