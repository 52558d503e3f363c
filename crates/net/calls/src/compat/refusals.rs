//! Converts between [`VaultRefusal`] and the released [`Refusal`], whose texts carry the facts for
//! which it has no variant. Released programs read these texts, so they are part of the wire
//! format.
//!
//! | The refusal | Meaning |
//! |---|---|
//! | `NotFound`, starting with `operation ` or with the call's own text | A vault is too old for the call. |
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

/// Returns the text with which released vaults refuse a call until all other vaults are upgraded.
/// A new call needs no such text.
fn own_too_old_text(procedure: Procedure) -> Option<&'static str> {
    Some(match procedure {
        Procedure::AppendSearchable => "room for search tokens, before all nodes are upgraded,",
        Procedure::AppendNumbers => "support for number tags",
        Procedure::EndNumbers => "support for ending numbers",
        Procedure::LookUpAccounts => "look-ups of several accounts, before all nodes are upgraded,",
        Procedure::DeleteAccount => "support for deleting accounts",
        Procedure::SubmitWithFiles => "room for an order's files, before all nodes are upgraded,",
        Procedure::SubmitFilePart => {
            "room for an order's large files, before all nodes are upgraded,"
        }
        Procedure::LogAnswer => "a leaf for answers, before all nodes are upgraded,",
        _ => return None,
    })
}

/// Returns the refusal that a vault sends while another vault is too old for a call.
pub(crate) fn too_old(procedure: Procedure) -> Refusal {
    match own_too_old_text(procedure) {
        Some(text) => Refusal::NotFound(text.to_owned()),
        None => unknown_operation(procedure),
    }
}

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

/// Returns the meaning of a refusal. `procedure` is that of the refused call, if it is known.
pub(crate) fn read(refusal: &Refusal, procedure: Option<Procedure>) -> VaultRefusal {
    let own_text = procedure.and_then(own_too_old_text);
    match refusal {
        Refusal::NotFound(text)
            if text.starts_with(UNKNOWN_OPERATION) || own_text == Some(text.as_str()) =>
        {
            VaultRefusal::TooOld {
                lacking: text.clone(),
            }
        }
        Refusal::NotFound(text) => match text.strip_prefix(MISSING_GROUP.0) {
            Some(rest) => {
                let group = rest.strip_suffix(MISSING_GROUP.1).unwrap_or(rest);
                VaultRefusal::GroupNotRunning(group.to_owned())
            }
            None => VaultRefusal::NotFound(text.clone()),
        },
        Refusal::Rejected {
            code: RejectionCode::RequestOverCap,
            message,
        } => {
            let mut numbers = message.split(' ').filter_map(|word| word.parse().ok());
            match (numbers.next(), numbers.next()) {
                (Some(found), Some(cap)) => VaultRefusal::OverCap { found, cap },
                _ => VaultRefusal::Other(refusal.clone()),
            }
        }
        _ => VaultRefusal::Other(refusal.clone()),
    }
}

impl From<&Refusal> for VaultRefusal {
    fn from(refusal: &Refusal) -> Self {
        read(refusal, None)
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
    use crate::calls::*;

    /// Returns whether `call` reads the text as "too old" and as "missing".
    fn meaning<Request, Reply>(call: Call<Request, Reply>, text: &str) -> (bool, bool) {
        let refusal = Refusal::NotFound(text.to_owned());
        (call.is_too_old(&refusal), call.is_missing_item(&refusal))
    }

    /// The texts are copied from the released vaults.
    #[test]
    fn the_refusals_of_released_vaults_keep_their_meaning() {
        let until_upgraded = |what: &str| format!("{what}, before all nodes are upgraded,");
        let too_old = [
            meaning(LOG_ANSWER, &until_upgraded("a leaf for answers")),
            meaning(APPEND_SEARCHABLE, &until_upgraded("room for search tokens")),
            meaning(
                LOOK_UP_ACCOUNTS,
                &until_upgraded("look-ups of several accounts"),
            ),
            meaning(
                SUBMIT_WITH_FILES,
                &until_upgraded("room for an order's files"),
            ),
            meaning(
                SUBMIT_FILE_PART,
                &until_upgraded("room for an order's large files"),
            ),
            meaning(APPEND_NUMBERS, "support for number tags"),
            meaning(END_NUMBERS.unsigned(), "support for ending numbers"),
            meaning(DELETE_ACCOUNT.unsigned(), "support for deleting accounts"),
            meaning(LOOK_UP, "operation log-lookup there"),
            meaning(READ_FREEZE, "operation read-freeze on this node"),
        ];
        assert_eq!(too_old, [(true, false); 10]);
        assert_eq!(meaning(READ_REQUEST, "request 25388b61"), (false, true));

        for text in ["group 1 on this node", "group 1 here"] {
            assert_eq!(meaning(READ_REQUEST, text), (false, false), "{text}");
        }
    }

    #[test]
    fn a_call_without_a_text_of_its_own_can_be_refused_as_too_old() {
        assert!(READ_FREEZE.is_too_old(&READ_FREEZE.too_old()));
        assert!(!READ_FREEZE.is_too_old(&LOG_ANSWER.too_old()));
    }

    #[test]
    fn every_meaning_survives_the_wire_whatever_its_wording() {
        let rejected = Refusal::Rejected {
            code: RejectionCode::Retired,
            message: "the scope selects 3 records, more than the cap of 2".to_owned(),
        };
        for meaning in [
            LOG_ANSWER.explain(&LOG_ANSWER.too_old()),
            VaultRefusal::GroupNotRunning("FR/0".to_owned()),
            VaultRefusal::NotFound("request 25388b61".to_owned()),
            VaultRefusal::OverCap {
                found: 140,
                cap: 100,
            },
            VaultRefusal::Other(rejected),
        ] {
            assert_eq!(LOG_ANSWER.explain(&meaning.clone().into()), meaning);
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
