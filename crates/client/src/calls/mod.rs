//! The calls that a vault answers, each with the types of its request and reply. Clients and the
//! vault use the same constants, so a mismatch does not compile.
//!
//! ```no_run
//! # use bailiwick_client::{Cluster, SendError, calls};
//! # async fn example(cluster: &Cluster, shard: bailiwick_types::ShardId) -> Result<(), SendError> {
//! let is_frozen: bool = cluster.send(shard, calls::READ_FREEZE, &shard).await?;
//! # Ok(())
//! # }
//! ```
//!
//! ```compile_fail
//! # use bailiwick_client::{Cluster, SendError, calls};
//! # async fn example(cluster: &Cluster, shard: bailiwick_types::ShardId) -> Result<(), SendError> {
//! let is_frozen: u8 = cluster.send(shard, calls::READ_FREEZE, &shard).await?;
//! # Ok(())
//! # }
//! ```
//!
//! # What `NotFound` means
//! On the wire, [`Refusal::NotFound`] has three meanings. Edges and recipients may not ask a vault
//! for its version, so the refusal's text tells them apart. Every release uses the same texts.
//!
//! | The text | Meaning |
//! |---|---|
//! | starts with `operation `, or is the call's own text in the table | A vault is too old for the call. |
//! | starts with `group ` | The vault does not run the group at the moment, and so knows nothing about the item. |
//! | anything else | The item does not exist. |

mod table;

use std::fmt;
use std::marker::PhantomData;

use bailiwick_api::Refusal;
use bailiwick_envelope::authorisation::Authorisation;
use bailiwick_transport::Procedure;
use bailiwick_types::GroupId;
use bailiwick_types::codec::{self, CodecError};
use bytes::Bytes;
use serde::Serialize;
use serde::de::DeserializeOwned;

pub use table::*;

/// The start of the text of a `NotFound` for an operation that a vault does not know.
const UNKNOWN_OPERATION: &str = "operation ";
/// The start of the text of a `NotFound` for a group that a vault does not run.
const MISSING_GROUP: &str = "group ";

/// An operation of a vault, with the types of its request and reply.
pub struct Call<Request, Reply> {
    procedure: Procedure,
    too_old_text: Option<&'static str>,
    types: PhantomData<fn(Request) -> Reply>,
}

impl<Request, Reply> Call<Request, Reply> {
    /// Declares a call. Nothing checks the types here, so use this module's constants if you can.
    pub const fn new(procedure: Procedure) -> Self {
        Self {
            procedure,
            too_old_text: None,
            types: PhantomData,
        }
    }

    const fn with_too_old_text(mut self, text: &'static str) -> Self {
        self.too_old_text = Some(text);
        self
    }

    /// Returns the operation that is called.
    pub const fn procedure(self) -> Procedure {
        self.procedure
    }

    /// Returns the refusal that a vault sends while another vault is too old for this call.
    pub fn too_old(self) -> Refusal {
        match self.too_old_text {
            Some(text) => Refusal::NotFound(text.to_owned()),
            None => unknown_operation(self.procedure),
        }
    }

    /// Returns whether a refusal of this call says that a vault is too old for it.
    pub fn is_too_old(self, refusal: &Refusal) -> bool {
        matches!(refusal, Refusal::NotFound(text)
            if text.starts_with(UNKNOWN_OPERATION) || self.too_old_text == Some(text.as_str()))
    }

    /// Returns whether a refusal of this call says that the requested item does not exist.
    pub fn is_missing_item(self, refusal: &Refusal) -> bool {
        matches!(refusal, Refusal::NotFound(text) if !text.starts_with(MISSING_GROUP))
            && !self.is_too_old(refusal)
    }
}

impl<Request: Serialize, Reply: DeserializeOwned> Call<Request, Reply> {
    /// Encodes a request, for a caller that has its own connection.
    ///
    /// # Errors
    /// Fails if the request is too long.
    pub fn encode_request(self, request: &Request) -> Result<Bytes, CodecError> {
        codec::encode(request).map(Bytes::from)
    }

    /// Decodes a reply, for a caller that has its own connection.
    ///
    /// # Errors
    /// Fails if the bytes are not a reply to this call.
    pub fn decode_reply(self, reply: &[u8]) -> Result<Reply, CodecError> {
        codec::decode(reply)
    }
}

// Deriving these traits would require them of `Request` and `Reply` too.
impl<Request, Reply> Clone for Call<Request, Reply> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<Request, Reply> Copy for Call<Request, Reply> {}

impl<Request, Reply> fmt::Debug for Call<Request, Reply> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "Call({})", self.procedure)
    }
}

/// A call whose request may be followed by the caller's signature.
#[derive(Debug)]
pub struct SignedCall<Request, Reply>(Call<Request, Reply>);

impl<Request, Reply> SignedCall<Request, Reply> {
    pub(crate) const fn new(procedure: Procedure) -> Self {
        Self(Call::new(procedure))
    }

    const fn with_too_old_text(self, text: &'static str) -> Self {
        Self(self.0.with_too_old_text(text))
    }

    /// Returns the operation that is called.
    pub const fn procedure(&self) -> Procedure {
        self.0.procedure
    }

    /// Returns the same call without a signature.
    pub const fn unsigned(&self) -> Call<Request, Reply> {
        self.0
    }

    /// Returns the same call with a signature.
    pub(crate) const fn signed(&self) -> Call<(Request, Authorisation), Reply> {
        Call::new(self.0.procedure)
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
    Refusal::NotFound(format!("{MISSING_GROUP}{group} on this node"))
}

#[cfg(test)]
mod tests {
    use super::*;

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
}
