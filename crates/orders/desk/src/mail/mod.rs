//! The desk's side of its correspondence by e-mail. `bailiwick mail` parses and sends the e-mails.
//! The desk keeps them with their arrivals. These modules turn calls into events, and
//! `bailiwick_case` decides what follows from them.
//!
//! ```text
//! incoming           an arriving e-mail's sender, its room and its acknowledgement
//! vaults             what vaults and reviewers are told of a correction or a withdrawal
//! outgoing           the e-mails that wait to be sent, and what becomes of them
//! logged_entry       whether two people have vouched for an authority's address
//! socket             the calls of the mail service
//! clerks             the calls of the console
//! messages           its calls that read and file a case's messages
//! interim            its calls for a letter about an order that cannot be entered yet
//! ```

pub(super) mod clerks;
mod incoming;
pub(super) mod interim;
mod logged_entry;
pub(super) mod messages;
mod outgoing;
pub(super) mod socket;
#[cfg(test)]
mod tests;
pub(super) mod vaults;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use bailiwick_casework::mail::service::Outgoing;
use bailiwick_locks::lock;
use bailiwick_types::{Digest, Timestamp};

use super::inbox::Inbox;

/// How long the mail service may be silent. It calls every few seconds, unless `sendmail` keeps it
/// waiting for up to a minute.
const MAX_SILENCE: Duration = Duration::from_mins(3);

/// The desk's correspondence. Its methods block on the disk.
pub(super) struct Mailroom {
    inbox: Arc<Inbox>,
    /// How long the inbox keeps a closed case, and so recognises its e-mails.
    kept: Duration,
    state: Mutex<State>,
    /// The time of the mail service's last call, and the faults that it reported.
    last_report: Mutex<(Instant, Vec<String>)>,
}

/// The state that a restart may lose. Its lock also lets only one call at a time read the cases and
/// then change their e-mails.
#[derive(Default)]
struct State {
    /// The acknowledgements of the last hour.
    acknowledged: Vec<RecentAcknowledgement>,
    /// The time before which a deferred e-mail is not tried again.
    retry_at: BTreeMap<Digest, Timestamp>,
    /// The announcements to the provider's own people that have not been sent.
    announcements: Vec<Outgoing>,
}

/// An acknowledgement that counts towards the hourly limits.
struct RecentAcknowledgement {
    at: Timestamp,
    address: String,
    /// Whether the address is that of a registered authority.
    is_registered: bool,
}

impl Mailroom {
    pub(super) fn new(inbox: Arc<Inbox>, kept: Duration) -> Self {
        Self {
            inbox,
            kept,
            state: Mutex::default(),
            last_report: Mutex::new((Instant::now(), Vec::new())),
        }
    }

    /// Returns the reasons why e-mails do not come in or go out at present.
    fn service_faults(&self, now: Instant) -> Vec<String> {
        let (heard_at, faults) = lock(&self.last_report).clone();
        if now.duration_since(heard_at) > MAX_SILENCE {
            return vec!["the mail service has not called for three minutes".to_owned()];
        }
        faults
    }

    /// Returns the faults for the desk's health.
    pub(super) fn faults(&self, now: Instant) -> Vec<String> {
        let (failed, _) = self
            .inbox
            .measure(|case| case.open_failures().next().is_some());

        let mut faults = self.service_faults(now);
        if failed > 0 {
            faults.push(format!("cases with an e-mail that was not sent: {failed}"));
        }
        faults
            .iter()
            .map(|fault| format!("mail: {fault}"))
            .collect()
    }
}
