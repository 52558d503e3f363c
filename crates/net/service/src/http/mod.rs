//! The HTTP servers that the services share. The edge and the intake desk serve JSON over HTTPS.
//! One table of routes produces both the router and the OpenAPI document, so the two always agree.
//!
//! A service answers its console from the same kind of table, on a Unix socket. Pages for the local
//! user are served on a loopback port.

mod api_error;
mod body;
mod body_budget;
#[cfg(test)]
mod body_tests;
pub mod local;
mod loopback;
mod problem;
mod route;
mod server;
mod signed_objects;
mod switch;

pub use crate::access::Service;
pub use api_error::{ApiError, ApiErrorBody};
pub use loopback::serve_own_user;
pub use problem::{Problem, refuse};
pub use route::{Call, Route, document, get, post, router};
pub use server::{serve, serve_plain, serve_router};
pub use signed_objects::{canonical, check_signature, signed};
pub use switch::Switch;
