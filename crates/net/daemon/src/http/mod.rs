//! Serves HTTP connections without a router, which is all that health checks and the key holder's
//! socket need. `bailiwick_service::http` builds the other services' routes on it.

mod admission;
mod connection;
mod denial;
pub mod local;
mod woken;

pub use admission::{Listener, accept_connections};
pub use connection::{
    CONNECTIONS, Call, CloseMode, LAST_ANSWERS, MAX_CONNECTION_AGE, Reply, protocol, reply,
    serve_calls, serve_http, serve_tcp, text_reply, wait_for_max_age_or_stop,
};
pub use denial::Denial;
pub use hyper::StatusCode;
