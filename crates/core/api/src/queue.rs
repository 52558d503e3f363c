//! The review queue, which lists the requests that are waiting for people, most urgent first, with
//! the decisions that they still need. An intake desk has its own view of it. The queue names no
//! subjects.

use bailiwick_envelope::request::Purpose;
use bailiwick_types::{Jurisdiction, Name, RequestId, Role, ShardId, Slot, worded_enum};
use serde::{Deserialize, Serialize};

use crate::moment::Moment;
use crate::request::RequestState;
use crate::schema::{enumerations, shapes};

/// The maximum number of entries in one page.
pub const QUEUE_PAGE: u32 = 1000;

/// The arguments of `Procedure::ReviewQueue`, which returns a [`QueuePage`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReviewQueue {
    /// The home shard.
    pub shard: ShardId,
    /// Start after the queued request that has this deadline and this sequence number.
    pub after: Option<(Moment, u32)>,
    /// The maximum number of entries to return, from 1 to 1,000.
    pub limit: u32,
    /// If set, return only the requests that this slot's reviewer has not decided.
    pub seat: Option<Seat>,
}

worded_enum! {
    /// The legal category of the requested data, which follows from the request's purpose and time
    /// window.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum LegalCategory {
        /// Data about a user's identity: the phone number.
        Subscriber => "subscriber",
        /// An address, port and time, requested only to identify the user behind them.
        Identification => "identification",
        /// A history of addresses.
        Traffic => "traffic",
    }
}

impl LegalCategory {
    /// Classifies a request. `ip_minutes` is its longest window of IP addresses, and
    /// `identify_minutes` is the longest window that the forum's policy still treats as an
    /// identification.
    pub fn of(purpose: Purpose, ip_minutes: u32, identify_minutes: u32) -> Self {
        match purpose {
            _ if ip_minutes == 0 => Self::Subscriber,
            Purpose::Identify | Purpose::Search if ip_minutes <= identify_minutes => {
                Self::Identification
            }
            _ => Self::Traffic,
        }
    }
}

/// The urgency of an order.
pub type Urgency = bailiwick_envelope::ticket::TicketPriority;

enumerations! {
    Urgency: [Urgency::Routine, Urgency::High, Urgency::Emergency];
    LegalCategory: LegalCategory::ALL;
}

shapes! {
    /// A slot of a committee, for which one reviewer decides.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
    pub struct Seat {
        /// The committee.
        pub role: Role,
        /// The slot.
        pub slot: Slot,
    }

    /// Approvals that a committee still has to give.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct Needed {
        /// The committee.
        pub role: Role,
        /// How many more.
        pub approvals: u8,
    }

    /// A request that waits for people.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct QueueEntry {
        /// The request.
        pub id: RequestId,
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The request's number within the jurisdiction.
        pub number: u32,
        /// The request's state.
        pub state: RequestState,
        /// The state that issued the order.
        pub forum: Jurisdiction,
        /// The authority.
        pub authority: Name,
        /// The authority's case reference.
        pub reference: String,
        /// The purpose of the request.
        pub purpose: Purpose,
        /// The legal category of the requested data.
        pub category: LegalCategory,
        /// The longest window of IP addresses asked for, in minutes; 0 when none are.
        pub ip_minutes: u32,
        /// The number of records found.
        pub count: u32,
        /// When the request was received.
        pub received_at: Moment,
        /// When the decision is due.
        pub due: Moment,
        /// When the request lapses.
        pub lapses: Moment,
        /// Whether the decision is overdue.
        pub overdue: bool,
        /// The urgency that the order's sender claims, if the order came with a ticket.
        pub priority: Option<Urgency>,
        /// The parties that must act next, as text for people to read.
        pub waits_for: Vec<String>,
        /// Approvals still needed.
        pub needed: Vec<Needed>,
        /// The slots that can decide now and have not done so.
        pub undecided: Vec<Seat>,
    }
}

/// A page of one jurisdiction's queue.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueuePage {
    /// The entries, the most urgent first.
    pub entries: Vec<QueueEntry>,
    /// Whether there are more entries.
    pub more: bool,
    /// The number of requests in the whole queue.
    pub open: u32,
    /// The number of those requests that are overdue.
    pub overdue: u32,
}

/// The arguments of `Procedure::OfficeQueue`, which returns an intake desk's view of the queue as
/// an [`OfficePage`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OfficeQueue {
    /// The home shard.
    pub shard: ShardId,
    /// The maximum number of requests to return, from 1 to 1,000. It applies separately to requests
    /// that need the desk's staff, requests that need the rights panel, and requests listed in
    /// `entered`.
    pub limit: u32,
    /// Requests that were entered through the desk.
    pub entered: Vec<RequestId>,
}

/// An intake desk's view of one jurisdiction's queue.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OfficePage {
    /// The most urgent requests that need the desk's staff or the rights panel, or that the desk
    /// entered. Each appears once.
    pub entries: Vec<QueueEntry>,
    /// Whether more requests need the desk's staff.
    pub more: bool,
    /// Whether more requests need the rights panel.
    pub more_panel: bool,
    /// Those of the requests that the desk listed as entered by itself that are still in the review
    /// queue.
    pub waiting: Vec<RequestId>,
}
