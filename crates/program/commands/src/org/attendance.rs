//! Checks that enough approvers are running before one of their committee leaves.
//!
//! A quorum of the previous committee must sign the next key certificate. The approver that leaves
//! cannot be among them, because the change revokes its certificate. The vaults' answers are not
//! signed, so they only decide whether the administrator is asked to accept an outage.

use bailiwick_ceremony::{Kind, Roster};
use bailiwick_daemon::publishing::{self, ASK_TIMEOUT};
use bailiwick_daemon::runtime::block_on;
use bailiwick_service::calls::LIST_APPROVERS;
use bailiwick_types::{Name, PeerRole};
use futures::future::join_all;

use super::folder::OrgFolder;
use super::outages::{Finding, Outage};
use super::publisher::Publisher;
use crate::output::listed;

/// The approvers of one committee that stay in a change.
pub(super) struct RemainingApprovers {
    role: PeerRole,
    names: Vec<Name>,
    needed: u8,
}

impl RemainingApprovers {
    /// Compares two versions of one organisation's roster.
    pub(super) fn between(before: &Roster, after: &Roster) -> Self {
        let names = before
            .all(Kind::Approver)
            .filter(|old| {
                after
                    .members
                    .iter()
                    .any(|new| new.card.identity == old.card.identity)
            })
            .map(|approver| approver.card.name.clone())
            .collect();
        Self {
            role: PeerRole::approver(before.committee),
            names,
            needed: before.quorum().0,
        }
    }

    /// Returns an outage if fewer than a quorum of them are among the `running` approvers.
    pub(super) fn outage(&self, running: &[(PeerRole, Name)]) -> Option<Finding> {
        let absent: Vec<&Name> = self
            .names
            .iter()
            .filter(|name| !running.contains(&(self.role, (*name).clone())))
            .collect();
        let present = self.names.len() - absent.len();
        let needed = self.needed;
        let sentence = format!(
            "no vault is connected to {}, so only {present} of the committee's remaining approvers \
             can agree to this change, and {needed} must. No record would be stored or opened until \
             enough of them are back, and never again if they stay away. Start them first. \
             If their keys are gone, see docs/operators/lost-quorum.md",
            listed(absent, "")
        );
        (present < usize::from(needed)).then_some((Outage::LostKeys, sentence))
    }

    /// Returns the warning for an administrator who cannot ask the vaults.
    pub(super) fn warning(&self) -> String {
        format!(
            "no vault has said which approvers are running. No record is stored or opened after this \
             change unless {} of {} are, so have an operator check `bailiwick status` first",
            self.needed,
            listed(&self.names, "")
        )
    }
}

/// Returns the approvers of both committees that any vault is connected to. It returns `None` if no
/// vault names one, as when the organisation's folder is offline.
pub(super) fn running_approvers(folder: &OrgFolder) -> Option<Vec<(PeerRole, Name)>> {
    let publisher = Publisher::from_folder(folder, "the vaults were not asked").ok()?;
    let list = folder.organisation.roster().revocations.as_deref()?;
    let tls = publisher.identity(list).ok()?;
    let vaults = publisher.vaults();
    let replies = block_on(async {
        let cluster = publishing::client(tls);
        let calls = vaults
            .iter()
            .map(|address| cluster.send_to_node_within(address, LIST_APPROVERS, &(), ASK_TIMEOUT));
        Ok(join_all(calls).await)
    });
    let running: Vec<_> = replies.ok()?.into_iter().flatten().flatten().collect();
    (!running.is_empty()).then_some(running)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_needs_a_quorum_of_the_remaining_approvers_to_run() {
        let role = PeerRole::ApproverLegalReview;
        let name = |number: u8| format!("legal-{number}").parse::<Name>().expect("a name");
        let remaining = |count: u8| RemainingApprovers {
            role,
            names: (1..=count).map(name).collect(),
            needed: 3,
        };
        let running = |numbers: [u8; 3]| numbers.map(|number| (role, name(number)));
        assert!(remaining(3).outage(&running([1, 2, 3])).is_none());
        assert!(remaining(4).outage(&running([1, 2, 4])).is_none());

        // Of four approvers, the fourth leaves. It still runs, but does not count.
        let (_, sentence) = remaining(3).outage(&running([1, 2, 4])).expect("an outage");
        assert!(sentence.contains("to legal-3, so only 2"), "{sentence}");
    }
}
