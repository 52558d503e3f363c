//! Tests the state machine through its events.
//!
//! ```text
//! desk      a desk in memory, with the e-mails and orders that all tests use
//! model     courts, clerks and vaults that live through seeded days
//! reading   the changes that are done, and the deadline of an unread e-mail
//! entry     the halving of periods, cancelled plans, and the passphrase's task
//! upgrade   the e-mails of release 1.5.0
//! ```

mod desk;
mod entry;
mod model;
mod reading;
mod upgrade;
