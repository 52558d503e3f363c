//! The calls that a vault answers, each with the types of its request and reply. Clients and the
//! vault use the same constants, so a mismatch does not compile.
//!
//! ```no_run
//! # use bailiwick_calls::{Cluster, SendError, calls};
//! # async fn example(cluster: &Cluster, shard: bailiwick_types::ShardId) -> Result<(), SendError> {
//! let is_frozen: bool = cluster.send(shard, calls::READ_FREEZE, &shard).await?;
//! # Ok(())
//! # }
//! ```
//!
//! ```compile_fail
//! # use bailiwick_calls::{Cluster, SendError, calls};
//! # async fn example(cluster: &Cluster, shard: bailiwick_types::ShardId) -> Result<(), SendError> {
//! let is_frozen: u8 = cluster.send(shard, calls::READ_FREEZE, &shard).await?;
//! # Ok(())
//! # }
//! ```
//!
//! # What `NotFound` means
//! [`bailiwick_api::Refusal::NotFound`] has several meanings, so never match on it. Convert it to a
//! [`VaultRefusal`], which has a variant for each.

/// Declares the calls, each as `CONSTANT = Procedure: Call<Request, Reply>`.
macro_rules! calls {
    ($($name:ident = $procedure:ident: $kind:ident<$request:ty, $reply:ty>;)*) => {
        $(
            #[doc = concat!("The call of [`Procedure::", stringify!($procedure), "`].")]
            pub const $name: $kind<$request, $reply> =
                $kind::new(Procedure::$procedure);
        )*
    };
}

mod key_holder;
mod refusal;
mod refusal_texts;
#[cfg(feature = "full")]
mod table;

use std::fmt;
use std::marker::PhantomData;

#[cfg(feature = "full")]
use bailiwick_envelope::authorisation::Authorisation;
use bailiwick_transport::Procedure;
use bailiwick_types::codec::{self, CodecError};
use bytes::Bytes;
use serde::Serialize;
use serde::de::DeserializeOwned;

pub use key_holder::*;
pub use refusal::VaultRefusal;
#[cfg(feature = "full")]
pub use table::*;

pub(crate) use refusal_texts::unknown_code;
pub use refusal_texts::{missing_group, unknown_operation};

/// An operation of a vault, with the types of its request and reply.
pub struct Call<Request, Reply> {
    procedure: Procedure,
    types: PhantomData<fn(Request) -> Reply>,
}

impl<Request, Reply> Call<Request, Reply> {
    /// Declares a call. Nothing checks the types here, so use this module's constants if you can.
    pub const fn new(procedure: Procedure) -> Self {
        Self {
            procedure,
            types: PhantomData,
        }
    }

    /// Returns the operation that is called.
    pub const fn procedure(self) -> Procedure {
        self.procedure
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
    /// Declares a call. Nothing checks the types here.
    #[doc(hidden)]
    pub const fn new(procedure: Procedure) -> Self {
        Self(Call::new(procedure))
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
    #[cfg(feature = "full")]
    pub(crate) const fn signed(&self) -> Call<(Request, Authorisation), Reply> {
        Call::new(self.0.procedure)
    }
}
