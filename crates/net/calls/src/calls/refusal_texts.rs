//! Converts between [`VaultRefusal`] and the [`Refusal`] on the wire, whose texts carry the facts
//! for which it has no variant. Release 1.7.0 reads and writes these texts, so they are part of the
//! wire format.
//!
//! | The refusal | Meaning |
//! |---|---|
//! | `NotFound`, starting with `operation ` | A vault is too old for the call. |
//! | `NotFound`, starting with `group ` | The vault does not run the group. |
//! | any other `NotFound` | The item does not exist. |
//! | `Rejected` with the code `request-over-cap` | The first number counts the records, and the second is the cap. |

use bailiwick_api::Refusal;
use bailiwick_transport::Procedure;
use bailiwick_types::{GroupId, RejectionCode};

use crate::calls::VaultRefusal;

/// The start of the text of a `NotFound` for an operation that a vault does not know.
const UNKNOWN_OPERATION: &str = "operation ";
/// The words around the name of a group that a vault does not run.
const MISSING_GROUP: (&str, &str) = ("group ", " on this node");

/// Returns a vault's refusal of an operation that it does not serve.
pub fn unknown_operation(procedure: Procedure) -> Refusal {
    Refusal::NotFound(format!("{UNKNOWN_OPERATION}{procedure} on this node"))
}

/// Returns the refusal that stands for a vault's answer that it does not know an operation's code.
pub(crate) fn unknown_code(procedure: Procedure) -> Refusal {
    Refusal::NotFound(format!("{UNKNOWN_OPERATION}{procedure} there"))
}

/// Returns a vault's refusal of a call to a group that it does not run.
pub fn missing_group(group: GroupId) -> Refusal {
    VaultRefusal::GroupNotRunning(group.to_string()).into()
}

impl From<&Refusal> for VaultRefusal {
    fn from(refusal: &Refusal) -> Self {
        match refusal {
            Refusal::NotFound(text) if text.starts_with(UNKNOWN_OPERATION) => Self::TooOld {
                lacking: text.clone(),
            },
            Refusal::NotFound(text) => match text.strip_prefix(MISSING_GROUP.0) {
                Some(rest) => {
                    let group = rest.trim_suffix(MISSING_GROUP.1);
                    Self::GroupNotRunning(group.to_owned())
                }
                None => Self::NotFound(text.clone()),
            },
            Refusal::Rejected {
                code: RejectionCode::RequestOverCap,
                message,
            } => {
                let mut numbers = message.split(' ').filter_map(|word| word.parse().ok());
                match (numbers.next(), numbers.next()) {
                    (Some(found), Some(cap)) => Self::OverCap { found, cap },
                    _ => Self::Other(refusal.clone()),
                }
            }
            _ => Self::Other(refusal.clone()),
        }
    }
}

impl From<VaultRefusal> for Refusal {
    fn from(refusal: VaultRefusal) -> Self {
        match refusal {
            VaultRefusal::TooOld { lacking: text } | VaultRefusal::NotFound(text) => {
                Self::NotFound(text)
            }
            VaultRefusal::GroupNotRunning(group) => {
                Self::NotFound([MISSING_GROUP.0, &group, MISSING_GROUP.1].concat())
            }
            VaultRefusal::OverCap { found, cap } => Self::Rejected {
                code: RejectionCode::RequestOverCap,
                message: format!("the scope selects {found} records, more than the cap of {cap}"),
            },
            VaultRefusal::Other(refusal) => refusal,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The texts are copied from release 1.7.0.
    #[test]
    fn the_refusals_of_released_vaults_keep_their_meaning() {
        let meaning = |text: &str| VaultRefusal::from(&Refusal::NotFound(text.to_owned()));
        for text in [
            "operation log-lookup there",
            "operation read-freeze on this node",
        ] {
            let lacking = text.to_owned();
            assert_eq!(meaning(text), VaultRefusal::TooOld { lacking });
        }

        let request = "request 25388b61";
        assert_eq!(meaning(request), VaultRefusal::NotFound(request.to_owned()));
        let group = VaultRefusal::GroupNotRunning("1".to_owned());
        assert_eq!(meaning("group 1 on this node"), group);
    }

    #[test]
    fn every_meaning_survives_the_wire_whatever_its_wording() {
        let rejected = Refusal::Rejected {
            code: RejectionCode::Retired,
            message: "the scope selects 3 records, more than the cap of 2".to_owned(),
        };
        for meaning in [
            VaultRefusal::from(&unknown_operation(Procedure::LogAnswer)),
            VaultRefusal::GroupNotRunning("FR/0".to_owned()),
            VaultRefusal::NotFound("request 25388b61".to_owned()),
            VaultRefusal::OverCap {
                found: 140,
                cap: 100,
            },
            VaultRefusal::Other(rejected),
        ] {
            assert_eq!(VaultRefusal::from(&meaning.clone().into()), meaning);
        }
    }

    #[test]
    fn released_consoles_find_the_number_of_matches() {
        let refusal = Refusal::from(VaultRefusal::OverCap {
            found: 140,
            cap: 100,
        });
        let released = "the scope selects 140 records, more than the cap of 100";
        assert_eq!(refusal.to_string(), released);
    }
}
