//! The transport over real loopback sockets, with certificates made on the spot. One binary.

mod calls;
mod certificate_end;
mod families;
mod floods;
mod identity;
mod matrix;
mod reload;
mod routes;
mod streams;
mod support;
