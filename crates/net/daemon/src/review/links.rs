//! What an approver tells its reviewers about the step from a number or an address to an account.

use bailiwick_api::moment::Moment;
use bailiwick_api::schema::{Described, Object, Schemas};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// An approver's findings about one phone number or IP address of an order. It has no `Debug`,
/// because it names that number or address.
#[derive(Clone, Serialize, Deserialize)]
pub struct LinkReport {
    /// The number or address.
    pub target: String,
    /// When the last of the linking records was stored, if the vaults showed any.
    pub stored_at: Option<Moment>,
    /// Whether that is after the order's date.
    pub is_after_order: bool,
    /// Whether nothing proves that the audit log covered the records by the order's date.
    pub is_uncovered: bool,
    /// Whether a thief may have sent one of the records.
    pub is_suspect: bool,
    /// Whether one account's logins were all long after the order's time.
    pub is_other_time: bool,
    /// Whether the request ignores an end of the number, because that was stored after the order.
    #[serde(default)]
    pub has_late_end: bool,
    /// How many accounts the clerk chose from, as intake states it. It is 0 without a choice.
    pub chosen_among: u32,
    /// How many accounts had the number one after another, as intake states it. It is 0 for one.
    pub successive_holders: u32,
    /// How many further accounts fit only by later or suspect records, as intake states it.
    pub rivals: u32,
    /// Whether the search in another jurisdiction has given no complete result, as intake states
    /// it.
    #[serde(default)]
    pub has_missing_search: bool,
}

/// One thing about a link that a reviewer must find explained before approving.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkFinding {
    /// A linking record was stored at this time, which is after the order's date.
    AfterOrder(Moment),
    /// Only the edge says that the linking records are older than the order.
    Uncovered,
    /// A thief may have sent a linking record.
    Suspect,
    /// An account's logins were all long after the order's time.
    OtherTime,
    /// An account is not ruled out only because the end of its number was stored after the order.
    LateEnd,
    /// The order singles nobody out, and the clerk chose among this many fitting accounts.
    Chosen(u32),
    /// This many accounts had the number one after another.
    Successive(u32),
    /// This many further accounts fit only by later or suspect records.
    Rivals(u32),
    /// The search in another jurisdiction has given no complete result.
    MissingSearch,
}

impl LinkReport {
    /// Lists the findings. A link that was in the log before the order, and fits alone, has none.
    pub fn findings(&self) -> Vec<LinkFinding> {
        let count = |count: u32| Some(count).filter(|count| *count > 0);
        let late = self.stored_at.filter(|_| self.is_after_order);
        [
            late.map(LinkFinding::AfterOrder),
            (self.is_uncovered && late.is_none()).then_some(LinkFinding::Uncovered),
            self.is_suspect.then_some(LinkFinding::Suspect),
            self.is_other_time.then_some(LinkFinding::OtherTime),
            self.has_late_end.then_some(LinkFinding::LateEnd),
            count(self.chosen_among).map(LinkFinding::Chosen),
            count(self.successive_holders).map(LinkFinding::Successive),
            count(self.rivals).map(LinkFinding::Rivals),
            self.has_missing_search
                .then_some(LinkFinding::MissingSearch),
        ]
        .into_iter()
        .flatten()
        .collect()
    }
}

impl std::fmt::Display for LinkFinding {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::AfterOrder(at) => write!(
                formatter,
                "a record that links it to an account was stored on or after the order's date, at {}",
                at.0
            ),
            Self::Uncovered => formatter.write_str(
                "the audit log does not prove that the linking records existed on the order's date",
            ),
            Self::Suspect => formatter.write_str(
                "a linking record may be forged: it is from the time of a declared theft",
            ),
            Self::OtherTime => {
                formatter.write_str("an account logged in only long after the order's time")
            }
            Self::LateEnd => formatter.write_str(
                "an account is reported to have given it up before the period, but that was stored \
                 on or after the order's date",
            ),
            Self::Chosen(count) => write!(
                formatter,
                "the order singles nobody out, and the clerk chose; accounts that fit: {count}"
            ),
            Self::Successive(count) => {
                write!(formatter, "{count} accounts had it one after another")
            }
            Self::Rivals(count) => write!(
                formatter,
                "further accounts that fit only by records that were stored on or after the order's date or \
                 may be forged: {count}"
            ),
            Self::MissingSearch => formatter.write_str(
                "the search in another jurisdiction was not carried out or not completed, and an \
                 account there may fit better",
            ),
        }
    }
}

impl Described for LinkReport {
    const NAME: Option<&'static str> = Some("LinkReport");

    fn schema(schemas: &mut Schemas) -> Value {
        let mut object = Object::new(
            "An approver's findings about the records that link a number or an address to accounts.",
        )
        .field::<String>(schemas, "target", "The number or address.", false)
        .field::<Option<Moment>>(schemas, "stored_at", "When the last one was stored.", false);
        for (name, description) in [
            ("is_after_order", "Whether that is after the order's date."),
            (
                "is_uncovered",
                "Whether the audit log fails to prove that they are older than the order.",
            ),
            ("is_suspect", "Whether a thief may have sent one."),
            (
                "is_other_time",
                "Whether an account logged in only long after the order's time.",
            ),
            (
                "has_late_end",
                "Whether an end of the number is ignored because it was stored after the order.",
            ),
            (
                "has_missing_search",
                "Whether the search in another jurisdiction has given no complete result.",
            ),
        ] {
            object = object.field::<bool>(schemas, name, description, false);
        }

        for (name, description) in [
            (
                "chosen_among",
                "How many fitting accounts the clerk chose from, or 0.",
            ),
            (
                "successive_holders",
                "How many accounts had the number one after another, or 0.",
            ),
            (
                "rivals",
                "How many further accounts fit only by later or suspect records.",
            ),
        ] {
            object = object.field::<u32>(schemas, name, description, false);
        }

        object.finish(false)
    }
}
