//! The reasons why an order cannot be entered with a file of search results.

use bailiwick_envelope::found::FOUND_RECORDS;
use bailiwick_service::http::Problem;

use super::Searched;

/// The reason why an order cannot be entered with a file of search results.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FoundError {
    /// The file does not contain search results, or has been altered.
    #[error("{0}")]
    Damaged(String),
    /// The file is in an unsupported format.
    #[error("another version of bailiwick wrote it")]
    Version,
    /// The search was for other numbers and addresses.
    #[error("it is what was found for another order")]
    OtherOrder,
    /// Several subjects had the number or address, and the user has not chosen among them.
    #[error("several people had the same number or address: say who is meant")]
    Choice(Box<Searched>),
    /// The person with these digits can be chosen for each of these targets, and the choice names
    /// none.
    #[error("a chosen person fits several numbers or addresses: add @ and the one that you mean")]
    SeveralTargets(String, Vec<String>),
    /// A choice names a number or an address that the order does not.
    #[error("a chosen person is followed by @, but not by one of the order's numbers or addresses")]
    UnknownTarget,
    /// Others used the order's addresses, but nobody with a port that the order names.
    #[error("the logins from the order's address have other ports than the order names")]
    OtherPorts,
    /// Others used the order's addresses, but only long after the times that the order names.
    #[error(
        "nobody fits: the logins from the order's address are later than its time, or have other ports"
    )]
    OtherTimes,
    /// The search may have missed a login that fits better than a weak one.
    #[error("the search is incomplete, and a login that fits only weakly may be a stranger's")]
    Incomplete,
    /// The order matches more subjects than one request may cover.
    #[error("the order means {0} people, and a request can be about {FOUND_RECORDS}")]
    TooMany(usize),
    /// The order can mean only people whom the search in another jurisdiction has found.
    #[error("nobody fits here, because another jurisdiction has a better match")]
    Outranked,
}

impl From<FoundError> for Problem {
    fn from(error: FoundError) -> Self {
        let (field, code) = match &error {
            // Do not pass on the parser's message, because it may quote a value from the file.
            FoundError::Damaged(_) => {
                let reason = "no file as `bailiwick disclose search` writes it";
                return Self::input("found", "malformed", reason);
            }
            FoundError::Version => ("found", "version"),
            FoundError::OtherOrder => ("found", "other_order"),
            FoundError::OtherPorts => ("found", "other_ports"),
            FoundError::Incomplete => ("found", "incomplete"),
            FoundError::Outranked => ("found", "outranked"),
            FoundError::OtherTimes => ("found", "other_times"),
            FoundError::Choice(_) | FoundError::SeveralTargets(..) | FoundError::UnknownTarget => {
                ("people", "choice")
            }
            FoundError::TooMany(_) => ("enter.subjects", "length"),
        };

        Self::input(field, code, &error.to_string())
    }
}
