//! The requests that a caller enters for an order in one call, and the consecutive periods into
//! which a request with too many records is divided.

use bailiwick_api::desk::{EnterFound, EnterRequest};
use bailiwick_api::schema::{Described, Object, Schemas};
use bailiwick_policy::{Order, Policy};
use bailiwick_types::{Jurisdiction, Minute, Name, Timestamp};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The maximum number of requests into which a period is divided.
pub const MAX_PERIODS: u32 = 12;

/// All requests that are to be entered for an order.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EntryPlan {
    /// The caseworker who signs the transcription, if that is not the caller.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clerk: Option<Name>,
    /// The requests.
    pub requests: Vec<PlannedRequest>,
}

/// The request for one jurisdiction. It has either `request` or `found`.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PlannedRequest {
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// A request about the order's accounts, or a search.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request: Option<EnterRequest>,
    /// A request about the people whom searches have found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub found: Option<EnterFound>,
    /// The number of consecutive periods to begin with. Each one with too many records is halved.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub periods: Option<u32>,
}

impl PlannedRequest {
    /// Returns the fields that both kinds of request have, unless it has neither or both.
    pub fn ask(&self) -> Option<&EnterRequest> {
        let found = self.found.as_ref().map(|found| &found.enter);
        self.request.as_ref().xor(found)
    }

    /// Narrows the request to one of its periods.
    pub fn narrow(&mut self, period: Period) {
        let found = self.found.as_mut().map(|found| &mut found.enter);
        if let Some(ask) = self.request.as_mut().or(found) {
            ask.from = Some(period.from.into());
            ask.to = Some(period.to.into());
        }
    }
}

impl Described for EntryPlan {
    const NAME: Option<&'static str> = Some("EntryPlan");

    fn schema(schemas: &mut Schemas) -> Value {
        let clerk = "For a scanned order, the caseworker who signs its transcription.";
        let requests = "The requests, with at most one for each jurisdiction.";
        Object::new("All requests that are to be entered for an order.")
            .field::<Option<Name>>(schemas, "clerk", clerk, false)
            .field::<Vec<PlannedRequest>>(schemas, "requests", requests, false)
            .finish(true)
    }
}

impl Described for PlannedRequest {
    const NAME: Option<&'static str> = Some("PlannedRequest");

    fn schema(schemas: &mut Schemas) -> Value {
        let request = "A request about the order's accounts, or a search.";
        let found = "A request about the people whom searches have found.";
        let periods = "Divides the period into this many requests, from 1 to 12. A period with more records than `cap` \
                       is then halved, up to 12 requests in all. Without this, the period is never divided.";
        Object::new("The request for one jurisdiction. It has either `request` or `found`.")
            .field::<Jurisdiction>(schemas, "jurisdiction", "The jurisdiction.", false)
            .field::<Option<EnterRequest>>(schemas, "request", request, false)
            .field::<Option<EnterFound>>(schemas, "found", found, false)
            .field::<Option<u32>>(schemas, "periods", periods, false)
            .finish(true)
    }
}

/// The period of a request, which can be divided among several requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Period {
    /// The start, inclusive.
    pub from: Timestamp,
    /// The end, exclusive.
    pub to: Timestamp,
    /// The minimum length of a part. A shorter part of a history would be judged as an
    /// identification.
    pub shortest_minutes: u32,
}

impl Period {
    /// Returns the period that `ask` selects, unless it is a search or the order has no period.
    pub fn of(order: &Order, ask: &EnterRequest, policy: &Policy) -> Option<Self> {
        let from = ask.from.map_or(order.scope.from, |from| from.0);
        let to = ask.to.map_or(order.scope.to, |to| to.0);
        let (Minute(first), Minute(end)) = Minute::around(from, to);
        let limit = policy.limits().max_identify_minutes;
        let exceeded = limit.filter(|limit| end.saturating_sub(first) > *limit);
        (ask.search.is_none() && !order.scope.is_current).then_some(Self {
            from,
            to,
            shortest_minutes: exceeded.map_or(1, |limit| limit + 1),
        })
    }

    /// Divides the period into `count` parts, unless they would be too many or too short. They meet
    /// at whole minutes, so no login is in two of them.
    pub fn divide(self, count: u32) -> Option<Vec<Self>> {
        let (Minute(first), Minute(end)) = Minute::around(self.from, self.to);
        let length = end.saturating_sub(first).checked_div(count)?;
        let start = |index| match index {
            0 => self.from,
            _ if index == count => self.to,
            _ => Minute(first + index * length).start(),
        };
        let part = |index| Self {
            from: start(index),
            to: start(index + 1),
            ..self
        };
        (count <= MAX_PERIODS && length >= self.shortest_minutes)
            .then(|| (0..count).map(part).collect())
    }
}
