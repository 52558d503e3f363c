//! Stores short-lived values between a page and the submission of its form, such as passkey
//! enrolments and statements to sign. Each is retrieved with an unguessable, single-use token that
//! the form carries. The code calls this token a ticket; it is unrelated to an order's ticket.

use std::collections::VecDeque;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use bailiwick_locks::lock;
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};

/// The maximum number of values that are stored for forms that have yet to be submitted. Adding
/// another drops the oldest.
const MAX_TICKETS: usize = 1024;
/// How long the single-use token in a form is valid.
pub(crate) const TICKET_LIFETIME: Duration = Duration::from_mins(10);

/// Returns an unguessable token: 32 random bytes in base64url.
pub(crate) fn secret() -> String {
    BASE64_URL_SAFE_NO_PAD.encode(bailiwick_random::bytes::<32>())
}

/// A store of short-lived values, each of which can be taken once with a random token that a form
/// carries.
pub(crate) struct Tickets<T>(Mutex<VecDeque<(String, Instant, T)>>);

impl<T> Default for Tickets<T> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<T> Tickets<T> {
    /// Stores a value, and returns the random token with which it can be taken once.
    pub(crate) fn keep(&self, value: T) -> String {
        let ticket = secret();
        self.keep_as(ticket.clone(), value);
        ticket
    }

    /// Stores the result of a form under its spent token, in case the form is sent again.
    pub(crate) fn keep_as(&self, ticket: String, value: T) {
        let mut kept = lock(&self.0);
        if kept.len() >= MAX_TICKETS {
            kept.pop_front();
        }
        kept.push_back((ticket, Instant::now(), value));
    }

    /// Removes and returns the value that is stored under the token `ticket`, unless it was already
    /// taken or has expired.
    pub(crate) fn take(&self, ticket: &str) -> Option<T> {
        self.take_at(ticket, Instant::now())
    }

    /// Works like [`Self::take`], but leaves the value for further calls.
    pub(crate) fn get(&self, ticket: &str) -> Option<T>
    where
        T: Clone,
    {
        lock(&self.0)
            .iter()
            .find(|(known, since, _)| known == ticket && since.elapsed() < TICKET_LIFETIME)
            .map(|(_, _, value)| value.clone())
    }

    fn take_at(&self, ticket: &str, now: Instant) -> Option<T> {
        let mut kept = lock(&self.0);
        kept.retain(|(_, since, _)| now.duration_since(*since) < TICKET_LIFETIME);
        let at = kept.iter().position(|(known, ..)| known == ticket)?;
        kept.remove(at).map(|(_, _, value)| value)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_ticket_is_taken_once_and_in_time() {
        let tickets = Tickets::default();
        let [first, second] = [1, 2].map(|value| tickets.keep(value));
        assert_eq!(tickets.take(&first), Some(1));
        assert_eq!(tickets.take(&first), None);
        assert_eq!(
            tickets.take_at(&second, Instant::now() + TICKET_LIFETIME),
            None
        );

        let oldest = tickets.keep(0);
        for value in 0..MAX_TICKETS {
            tickets.keep(value);
        }
        assert_eq!(tickets.take(&oldest), None);
    }
}
