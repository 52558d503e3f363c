//! Produces the answer to an authority: formats the opened records, packages them, encrypts the
//! package, and stores it.

pub mod answer;
mod confirmed_again;
pub mod deliveries;
pub mod doubts;
pub mod encryption;
pub mod file_list;
pub(crate) mod findings;
pub mod handout;
pub mod in_force;
pub mod kept_packages;
pub mod lapse;
pub mod opened;
mod other_ports;
pub mod replacements;
mod signer;
pub mod split_numbers;
pub mod thefts;
pub mod unreadable;
