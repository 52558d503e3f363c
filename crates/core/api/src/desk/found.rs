//! The intake desk's JSON types for orders that identify people by phone number or IP address. They
//! are used after a search has found the subjects behind those numbers and addresses.

use bailiwick_types::Jurisdiction;
use serde::{Deserialize, Serialize};

use super::{EnterRequest, OrderPackage, redacted_debug};
use crate::moment::Moment;
use crate::schema::shapes;

shapes! {
    /// An order with the results of the searches for its phone numbers and IP addresses.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct AskedFound {
        /// The order.
        pub package: OrderPackage,
        /// The text of each result file that `bailiwick disclose search` wrote for the order. Those
        /// of other jurisdictions serve to find the best match.
        pub found: Vec<String>,
    }

    /// The subjects that were found for an order's phone numbers and IP addresses.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct FoundPeople {
        /// Each number and address that was searched for.
        pub searched: Vec<FoundBy>,
    }

    /// A phone number or an IP address that was searched for, with the subjects that were found.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    pub struct FoundBy {
        /// The number or address, as the order has it.
        pub subject: String,
        /// The people who had the number or used the address before the order's window ended. The
        /// order may mean only one of them.
        pub people: Vec<PersonFound>,
    }

    /// The subjects whom an order can mean by its phone numbers and IP addresses.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct MatchedPeople as FoundPeople {
        /// Each number and address that was searched for.
        pub searched: Vec<MatchedBy>,
        /// The jurisdictions whose result a request must wait for.
        #[serde(default)]
        pub pending: Vec<Jurisdiction>,
        /// The jurisdictions whose search was not entered, was refused, or has no complete result.
        #[serde(default)]
        pub failed: Vec<Jurisdiction>,
    }

    /// A phone number or an IP address that was searched for, with the subjects whom the order can
    /// mean.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct MatchedBy as FoundBy {
        /// The number or address, as the order has it.
        pub subject: String,
        /// The people who had the number or used the address in the order's window, without those
        /// whom its ports rule out.
        pub people: Vec<PersonFound>,
        /// The number of accounts that were found, including those that are not listed.
        #[serde(default)]
        pub accounts_found: u32,
        /// The number of accounts that used only other ports than the order names.
        #[serde(default)]
        pub other_ports: u32,
        /// Whether each of the order's ports leads to at most one person, so that nobody has to
        /// choose.
        #[serde(default)]
        pub is_settled: bool,
        /// Further people who fit only by records that were stored after the order, or that may be
        /// forged. A request is about them only if they are chosen.
        #[serde(default)]
        pub rivals: Vec<PersonFound>,
        /// Whether the accounts that were found are left out, because another jurisdiction has a
        /// better match.
        #[serde(default)]
        pub is_outranked: bool,
        /// Whether the order singles nobody out among the accounts of this jurisdiction and
        /// another.
        #[serde(default)]
        pub is_shared: bool,
    }

    /// A subject that a search found.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub struct PersonFound {
        /// The person's pseudonym: 32 hexadecimal digits.
        pub person: String,
        /// The number of this person's records that contain the phone number or address.
        pub records: u32,
        /// The minute of the first of those records.
        pub first: Moment,
        /// The minute of the last of those records.
        pub last: Moment,
    }

    /// The body that enters a request about the subjects that a search found.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    pub struct EnterFound {
        /// The order, and the details of the request to enter for it.
        pub enter: EnterRequest,
        /// The text of each result file that `bailiwick disclose search` wrote for the order. Those
        /// of other jurisdictions serve to find the best match.
        pub found: Vec<String>,
        /// The people that the order means, if several were found for one number or address. Give
        /// at least the first 8 digits of each pseudonym. If a person can be chosen for several
        /// numbers or addresses, add `@` and the one that you mean.
        #[serde(default)]
        pub people: Vec<String>,
    }
}

redacted_debug!(AskedFound, FoundBy, MatchedBy, EnterFound);
