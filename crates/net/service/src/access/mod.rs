//! Decides who may use the services' HTTP routes and the consoles' pages, and records who read an
//! order or an answer. docs/reference/access.md describes the rules for users.
//!
//! ```text
//! table    one table for each service: the action, the roles that may take it, and the condition
//! gate     checks every call against its service's table, and refuses an action that is not in it
//! ```
//!
//! The operations that processes call on vaults have their table in `bailiwick_transport`.

mod gate;
mod rule;
pub mod table;
#[cfg(test)]
mod tests;

pub use gate::{ROLES_PATH, Service, forbidden, guard};
pub use rule::{AccessRole, Condition, Rule, Table};
