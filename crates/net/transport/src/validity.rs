//! Checks that the certificates of both sides stay valid while a connection is open.
//!
//! A connection closes when either certificate expires, or when reloaded certificate authorities or
//! revocation lists no longer accept the peer. Shortly before a known expiry, new calls go to
//! another connection, so that running ones can finish.

use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_types::Timestamp;
use rustls::CertificateError;
use rustls::pki_types::{CertificateDer, UnixTime};
use tokio::sync::watch;
use tokio::time::sleep;

use crate::limits::{REVOCATIONS_OVERDUE, VALIDITY_CHECK_PERIOD};
use crate::tls::{TlsIdentity, not_after};

/// Why an open connection has to close.
#[derive(Debug, thiserror::Error)]
pub enum NoLongerValid {
    /// One side's certificate has expired.
    #[error("a certificate of this connection expired at {0}")]
    Ended(Timestamp),
    /// The peer's certificate is no longer accepted, because it was revoked or its authority was
    /// removed.
    #[error("the peer's certificate is no longer accepted")]
    Refused(#[source] rustls::Error),
}

/// The TLS state captured just before a handshake, so that a reload during the handshake is not
/// missed.
pub struct PendingHandshake {
    tls: Arc<TlsIdentity>,
    changes: watch::Receiver<u64>,
    own_end: Timestamp,
}

/// Whether the peer is the client or the server, which determines how its certificate is verified.
#[derive(Clone, Copy, Debug)]
enum PeerSide {
    Client,
    Server,
}

/// The certificates of an open connection, for checking that they remain valid.
pub struct Validity {
    tls: Arc<TlsIdentity>,
    changes: watch::Receiver<u64>,
    side: PeerSide,
    peer: Vec<CertificateDer<'static>>,
    /// The expiry time of whichever side's certificate expires first.
    ends: Timestamp,
}

bailiwick_types::debug_as!(Validity as validity: "Validity({:?} until {})", validity.side, validity.ends);

impl PendingHandshake {
    /// Captures the current TLS state. Call this before taking the handshake's configuration from
    /// `tls`.
    pub fn new(tls: &Arc<TlsIdentity>) -> Self {
        Self {
            changes: tls.changes(),
            own_end: tls.not_after(),
            tls: tls.clone(),
        }
    }

    /// Finishes the handshake of an incoming connection. `peer` is the client's verified chain, end
    /// entity first.
    pub fn accepted(self, peer: &[CertificateDer<'_>]) -> Validity {
        self.with(PeerSide::Client, peer)
    }

    /// Finishes the handshake of an outgoing connection. `peer` is the server's verified chain, end
    /// entity first.
    pub fn dialled(self, peer: &[CertificateDer<'_>]) -> Validity {
        self.with(PeerSide::Server, peer)
    }

    fn with(self, side: PeerSide, peer: &[CertificateDer<'_>]) -> Validity {
        // A verified certificate always parses. If it does not, treat it as already expired.
        let peer_end = peer
            .first()
            .and_then(|first| not_after(first).ok())
            .unwrap_or_default();
        Validity {
            tls: self.tls,
            changes: self.changes,
            side,
            peer: peer
                .iter()
                .map(|certificate| certificate.clone().into_owned())
                .collect(),
            ends: self.own_end.min(peer_end),
        }
    }
}

impl Validity {
    /// Returns whether both certificates stay valid for longer than `time` from now.
    pub fn lasts(&self, time: Duration) -> bool {
        self.time_left() > time
    }

    /// Waits until a certificate expires within `notice`, which is the time to send new calls
    /// elsewhere. Never returns if that is already the case when it is called.
    pub async fn ending(&self, notice: Duration) {
        if !self.lasts(notice) {
            return pending().await;
        }
        while self.lasts(notice) {
            sleep((self.time_left() - notice).min(VALIDITY_CHECK_PERIOD)).await;
        }
    }

    /// Waits until a certificate has expired or is no longer accepted, and returns the reason.
    pub async fn invalidated(&self) -> NoLongerValid {
        let mut changes = self.changes.clone();
        loop {
            let reloaded = tokio::select! {
                // Check the clock periodically, because it may be corrected and machines may sleep.
                () = sleep(self.time_left().min(VALIDITY_CHECK_PERIOD)) => false,
                changed = changes.changed() => changed.is_ok(),
            };
            if self.time_left().is_zero() {
                return NoLongerValid::Ended(self.ends);
            }
            if (reloaded || self.tls.has_list_ended_for(REVOCATIONS_OVERDUE))
                && let Err(error) = self.verify()
            {
                return NoLongerValid::Refused(error);
            }
        }
    }

    /// Verifies the peer's certificate again. A recently expired revocation list blocks new
    /// connections but is tolerated here, so that a forgotten renewal does not stop the whole
    /// cluster at once.
    fn verify(&self) -> Result<(), rustls::Error> {
        let verified = match self.side {
            PeerSide::Client => self.tls.verify_client(&self.peer).map(drop),
            PeerSide::Server => self.tls.verify_server(&self.peer),
        };
        match verified {
            Err(rustls::Error::InvalidCertificate(
                CertificateError::ExpiredRevocationListContext { time, next_update },
            )) if time.as_secs() - next_update.as_secs() < REVOCATIONS_OVERDUE.as_secs() => Ok(()),
            verified => verified,
        }
    }

    fn time_left(&self) -> Duration {
        let now = UnixTime::now().as_secs();
        Duration::from_secs(self.ends.seconds().saturating_sub(now))
    }
}
