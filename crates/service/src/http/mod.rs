//! JSON over HTTPS for services outside of the cluster: the edge's and the intake desk's. One table
//! of routes makes both the router and the OpenAPI document, so that neither can say more than the
//! other. The console beside a service is answered from such a table on a socket of its own.
//! Pages for the own user are served on a port of this machine.

mod admission;
mod body;
#[cfg(test)]
mod body_tests;
pub mod local;
mod loopback;
mod problem;
mod route;
mod server;
mod signed_objects;

pub use admission::{Listener, accept_connections};
pub use loopback::serve_own_user;
pub use problem::{Problem, refuse};
pub use route::{Call, Route, Service, document, get, post, router};
pub use server::{serve, serve_plain, serve_router};
pub use signed_objects::{canonical, check_signature, signed};
