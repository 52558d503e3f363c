//! Sends the vaults the approver's *roster of signers*: its signed list of the keys that may sign
//! commands. The vaults derive the jurisdiction's root from the rosters of both committees. The
//! roster is sent to every new leader, and after every new key certificate, because the certificate
//! decides whose rosters count.

use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_calls::calls;
use bailiwick_daemon::clock;
use bailiwick_envelope::extensions::ExtendedRoster;
use bailiwick_envelope::signers::SignerRoster;
use bailiwick_types::{RejectionCode, ShardId};
use tokio::time::Instant;

use super::connections::{Link, LinkError};
use super::leader_connection::LeaderConnection;

/// The delay before trying again after a temporary failure, or while a vault awaits its upgrade.
const RETRY: Duration = Duration::from_secs(2);
/// The delay before sending this approver's list of signers for the root again after the vaults
/// have rejected it, for example because this approver does not have its slot yet.
const RETRY_REJECTED: Duration = Duration::from_mins(10);

/// The last attempt to send the current leader this approver's list of signers for the root.
#[derive(Default)]
pub(super) struct RosterAttempt {
    /// The number of key certificates in the log when the list of signers was last sent.
    certificates: usize,
    /// The time of the next attempt, if the last one failed.
    retry_at: Option<Instant>,
}

impl LeaderConnection<'_> {
    fn logged_certificate_count(&self) -> usize {
        self.log().facts().certificates().count()
    }

    /// Returns the time until this approver must send its list of signers for the root, or `None`
    /// if no attempt is planned.
    pub(super) fn time_until_roster_due(&self) -> Option<Duration> {
        if self.logged_certificate_count() != self.roster_attempt.certificates {
            return Some(Duration::ZERO);
        }
        let retry_at = self.roster_attempt.retry_at?;
        Some(retry_at.saturating_duration_since(Instant::now()))
    }

    /// Signs the signers in the trust file, and sends them to the leader. A failure does not stop
    /// the approver's other work.
    pub(super) async fn send_roster(&mut self) {
        let member = &self.member;
        self.roster_attempt = RosterAttempt {
            certificates: self.logged_certificate_count(),
            retry_at: None,
        };

        let keys = member.approver.keys.lock().await;
        let pseudonyms = member.approver.pseudonyms.get(&member.shard.jurisdiction);
        let signed = keys.sign_roster_of_signers(&member.trust, pseudonyms, clock::now());

        // The approver's slot was checked when the follower was created.
        let Ok(roster) = signed else { return };
        let extended = keys.extend_roster(&roster, pseudonyms);
        drop(keys);

        let pause = match publish(&self.link, member.shard, roster, extended).await {
            Ok(Accepted) => return,
            Err(LinkError::Refused(Refusal::Rejected { code, message }))
                if code != RejectionCode::UpgradeFirst =>
            {
                tracing::warn!(shard = %member.shard, message, "the leader refused this member's roster of signers");
                RETRY_REJECTED
            }
            Err(error) => {
                tracing::debug!(shard = %member.shard, %error, "the roster of signers is not sent yet");
                RETRY
            }
        };

        self.roster_attempt.retry_at = Some(Instant::now() + pause);
    }
}

/// Sends the list, with its extensions if it has any.
async fn publish(
    link: &Link,
    shard: ShardId,
    plain: SignerRoster,
    extended: Option<ExtendedRoster>,
) -> Result<Accepted, LinkError> {
    match extended {
        Some(extended) => {
            link.call(calls::PUBLISH_EXTENDED_SIGNERS, &(shard, extended))
                .await
        }
        None => {
            link.call(calls::PUBLISH_SIGNERS, &(shard, vec![plain]))
                .await
        }
    }
}
