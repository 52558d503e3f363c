//! The messages with which people find requests, whether open or ended, and read their history. A
//! search looks at a request's id, authority, case reference and clerk, and never at its subjects.

use bailiwick_types::{Digest, Jurisdiction, Name, RequestId, Role, ShardId, Slot, Timestamp};
use serde::{Deserialize, Serialize};

use crate::desk::{ArrivalDetail, OfRequest, RequestDetail};
use crate::moment::Moment;
use crate::request::{RequestState, RequestView};
use crate::schema::shapes;

/// The maximum number of requests in one page of a search.
pub const CASES_PAGE: u32 = 200;
/// The maximum number of words in a search.
pub const SEARCH_WORDS: usize = 32;
/// The maximum number of requests that can be read in one call.
pub const REQUESTS_AT_ONCE: usize = 400;

/// The arguments of `Procedure::SearchCases`, which returns [`FoundCases`]. Requests are ordered by
/// the time at which they were logged and then by id, the newest first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SearchCases {
    /// The home shard.
    pub shard: ShardId,
    /// The words that must all match, each with the authorities whose titles contain it.
    pub words: Vec<(String, Vec<Name>)>,
    /// The states to list. If it is empty, all states are listed.
    pub states: Vec<RequestState>,
    /// The position next to which the page lies, or `None` for the first page.
    pub from: Option<(Timestamp, RequestId)>,
    /// Whether the page has the requests that are newer than `from`, and not the older ones.
    pub newer: bool,
    /// The maximum number of requests to return, up to [`CASES_PAGE`].
    pub limit: u32,
}

impl SearchCases {
    /// Asks for the newest `limit` requests of a shard.
    pub fn new(shard: ShardId, limit: u32) -> Self {
        Self {
            shard,
            words: Vec::new(),
            states: Vec::new(),
            from: None,
            newer: false,
            limit,
        }
    }
}

/// One jurisdiction's page of a search.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FoundCases {
    /// The requests of the page.
    pub requests: Vec<RequestView>,
    /// The number of requests in each state that match the words, including the states that were
    /// not asked for.
    pub totals: Vec<(RequestState, u32)>,
    /// The number of matching requests at `from` or on its other side.
    pub passed: u32,
}

/// The arguments of `Procedure::ReadHistory`, which returns the audit log's leaves about a request
/// as a list of [`bailiwick_envelope::leaf::OpenedLeaf`], oldest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ReadHistory {
    /// The home shard.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
}

impl ReadHistory {
    /// Asks for the history of a request.
    pub fn new(jurisdiction: Jurisdiction, request: RequestId) -> Self {
        let shard = ShardId::home(jurisdiction);
        Self { shard, request }
    }
}

shapes! {
    /// Selects a page of requests, the newest first.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct CaseSearch {
        /// The words to look for. Each must be a part of the case reference or of the authority's
        /// name, the first 8 or more digits of the request's id, or the id of the person who
        /// entered the request. Letter case and punctuation are ignored.
        pub q: Option<String>,
        /// The states to list, separated by commas. The default is all states.
        pub states: Option<String>,
        /// The `next` value of the previous page.
        pub after: Option<String>,
        /// The `previous` value of the next page.
        pub before: Option<String>,
        /// The maximum number of requests to return, from 1 to 200. The default is 50.
        pub limit: Option<u32>,
    }

    /// A page of the requests that match a search.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct CaseList {
        /// The requests, the newest first. Their `to_sign` is empty.
        pub requests: Vec<RequestDetail>,
        /// The number of matching requests on all pages.
        pub total: u32,
        /// The number of matching requests on earlier pages.
        pub offset: u32,
        /// The number of requests in each state that match the words, including the states that
        /// were not asked for.
        pub totals: Vec<StateTotal>,
        /// The cursor for the previous page, if there is one.
        pub previous: Option<String>,
        /// The cursor for the next page, if there is one.
        pub next: Option<String>,
        /// The jurisdictions that did not answer. Their requests are missing.
        pub missing: Vec<Jurisdiction>,
        /// The newest arrivals that match the words and have yet to be entered. Only a desk's first
        /// page has them.
        pub waiting_arrivals: Vec<ArrivalDetail>,
        /// The newest arrivals that match the words and were closed without a request.
        pub closed_arrivals: Vec<ArrivalDetail>,
        /// The requests on this page whose order has further requests.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub parts: Vec<OrderPart>,
        /// The case of each request that was entered from the desk's inbox.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub arrivals: Vec<OrderPart>,
        /// The case number of each of `requests`, or an empty text if it could not be read. Only an
        /// approver lists them.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub case_numbers: Vec<String>,
    }

    /// A request, with the arrival from which it was entered.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct OrderPart {
        /// The request.
        pub request: RequestId,
        /// The arrival with the order.
        pub arrival: Digest,
    }

    /// Identifies the case of an order.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct OfOrderCase {
        /// The arrival with the order.
        pub arrival: Digest,
        /// The language of the answer: `en`, `fr` or `de`. The default is the authority's.
        pub language: Option<String>,
    }

    /// All requests of one order.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct OrderCase {
        /// The requests, the oldest first. Their `to_sign` is empty.
        pub requests: Vec<RequestDetail>,
        /// The outline of the answer, as the text of a file for
        /// `bailiwick disclose package --outline`.
        pub outline: String,
    }

    /// All that an authority is sent about an order without opened records.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct OrderStatement {
        /// The subject line of the message.
        pub subject: String,
        /// The letters. Send them all under these names, because other names or another number of
        /// files can show where the records are.
        pub files: Vec<StatementFile>,
    }

    /// One letter of a statement.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct StatementFile {
        /// The file's name.
        pub name: String,
        /// The whole letter.
        pub text: String,
    }

    /// The result of one of an order's searches.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct SearchToNote {
        /// The text of the file that `bailiwick disclose search` wrote.
        pub found: String,
        /// The files of the order's searches in other jurisdictions. All are compared, and kept.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub others: Option<Vec<String>>,
    }

    /// The number of requests in one state.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct StateTotal {
        /// The state.
        pub state: RequestState,
        /// The number of requests.
        pub count: u32,
    }

    /// Names several requests to read.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct WantedRequests {
        /// The requests, at most 400.
        pub requests: Vec<OfRequest>,
    }

    /// Several requests. A request that is unknown or cannot be read at the moment is left out.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct ReadRequests {
        /// The requests. Their `to_sign` is empty.
        pub requests: Vec<RequestDetail>,
        /// Those of the requests whose order has further requests.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub parts: Vec<OrderPart>,
        /// The case of each request that was entered from the desk's inbox.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub arrivals: Vec<OrderPart>,
        /// Those of the requests whose case a clerk has taken.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub assigned: Vec<AssignedRequest>,
    }

    /// A request whose case a clerk has taken.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct AssignedRequest {
        /// The request.
        pub request: RequestId,
        /// The clerk.
        pub assignee: Name,
    }

    /// Everything that has happened to a request.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct CaseHistory {
        /// The events, the oldest first.
        pub events: Vec<CaseEvent>,
    }

    /// One event in a request's history.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct CaseEvent {
        /// The time at which the event was logged.
        pub at: Moment,
        /// `arrived`, `typed`, `entered`, `assessed`, `stated`, `panel-decided`, `decided`,
        /// `confirmed`, `taken-back`, `released`, `denied`, `not-released`, `refused`, `replaced`,
        /// `lapsed`, `stopped`, `opened` or `sent`. Later releases may add more.
        pub what: String,
        /// The person or service that acted, if it is known.
        pub by: Option<Name>,
        /// The committee of the approver or reviewer that acted.
        pub role: Option<Role>,
        /// The slot in that committee, or the seat on the rights panel.
        pub slot: Option<Slot>,
        /// An assessment's disposition, the kind of statement, or the decision: `approve` or the
        /// code of a refusal.
        pub outcome: Option<String>,
        /// The rule behind an assessment, such as `R12`.
        pub rule: Option<String>,
        /// The reason that was given for stopping the request or for not releasing it.
        pub note: Option<String>,
    }
}

impl OrderPart {
    /// Links a request to the arrival with its order.
    pub fn new(request: RequestId, arrival: Digest) -> Self {
        Self { request, arrival }
    }
}

impl StatementFile {
    /// Creates a file from its name and its text.
    pub fn new(name: String, text: String) -> Self {
        Self { name, text }
    }
}

impl AssignedRequest {
    /// Links a request to the clerk who has taken its case.
    pub fn new(request: RequestId, assignee: Name) -> Self {
        Self { request, assignee }
    }
}

impl StateTotal {
    /// Creates the total of one state.
    pub fn new(state: RequestState, count: u32) -> Self {
        Self { state, count }
    }
}

impl CaseEvent {
    /// Creates an event that has no details except the person or service that acted.
    pub fn new(at: Timestamp, what: &str, by: Option<Name>) -> Self {
        Self {
            at: at.into(),
            what: what.to_owned(),
            by,
            role: None,
            slot: None,
            outcome: None,
            rule: None,
            note: None,
        }
    }
}
