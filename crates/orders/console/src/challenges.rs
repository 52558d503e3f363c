//! Issues the challenges that a passkey must sign when a person signs in.
//!
//! Any visitor can ask for a challenge, so the console stores none: a stranger could otherwise push
//! other people's challenges out. Instead, the sign-in form carries a token (`ticket` in the code),
//! from which the challenge is derived with a secret. A challenge is remembered only after an
//! enrolled passkey has signed it.

use std::collections::HashMap;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use bailiwick_envelope::sha256;
use bailiwick_locks::lock;
use bailiwick_types::Digest;

use crate::tickets::{TICKET_LIFETIME, secret};

/// The source of sign-in challenges, with the ones that have been used.
pub(crate) struct Challenges {
    /// A random secret that keeps sign-in challenges unpredictable, and invalidates sign-in forms
    /// from before a restart.
    secret: String,
    begun: Instant,
    /// The challenges with which a person has signed in and that have not expired, with the time of
    /// their issue.
    used: Mutex<HashMap<Digest, Duration>>,
}

impl Challenges {
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            secret: secret(),
            begun: now,
            used: Mutex::default(),
        }
    }

    /// Returns a new token for the sign-in form, which consists of the time and a random value, and
    /// the passkey challenge that is derived from it.
    pub(crate) fn issue(&self, now: Instant) -> (String, Digest) {
        let ticket = format!("{}.{}", now.duration_since(self.begun).as_secs(), secret());
        let challenge = self.challenge(&ticket);
        (ticket, challenge)
    }

    /// Derives the passkey challenge from a sign-in form's token. A changed token yields another
    /// challenge.
    pub(crate) fn challenge(&self, ticket: &str) -> Digest {
        let ticket = sha256(ticket.as_bytes());
        sha256(format!("{}{ticket}", self.secret).as_bytes())
    }

    /// Marks a sign-in form's token as used, after a passkey has signed its challenge. Returns
    /// `false` if the token has expired or was used before.
    pub(crate) fn spend(&self, ticket: &str, now: Instant) -> bool {
        let now = now.duration_since(self.begun);
        let is_fresh = |issued: Duration| now.saturating_sub(issued) < TICKET_LIFETIME;
        let mut used = lock(&self.used);
        used.retain(|_, issued| is_fresh(*issued));
        ticket
            .split_once('.')
            .and_then(|(seconds, _)| seconds.parse().ok())
            .map(Duration::from_secs)
            .filter(|issued| is_fresh(*issued))
            .is_some_and(|issued| used.insert(self.challenge(ticket), issued).is_none())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_challenge_is_used_once_and_in_time() {
        let now = Instant::now();
        let challenges = Challenges::new(now);
        let [(first, challenge), (second, _)] = [(); 2].map(|()| challenges.issue(now));
        assert_eq!(challenges.challenge(&first), challenge);
        assert_ne!(challenges.challenge(&format!("9{first}")), challenge);
        assert_ne!(Challenges::new(now).challenge(&first), challenge);
        assert!(challenges.spend(&first, now) && !challenges.spend(&first, now));
        for ticket in [first, second] {
            assert!(!challenges.spend(&ticket, now + TICKET_LIFETIME));
        }
    }
}
