//! Tests the transport over real loopback sockets, with freshly generated certificates. All tests
//! are in one binary.

mod calls;
mod certificate_end;
mod families;
mod floods;
mod identity;
mod list_exchange;
mod matrix;
mod reload;
mod routes;
mod streams;
mod support;
