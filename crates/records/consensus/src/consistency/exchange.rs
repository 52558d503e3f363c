//! Exchanges digests between the replicas of each group, to detect replicas that have diverged.
//!
//! Every node periodically asks the others for digests of the entries they have applied, and judges
//! its own replicas by the answers. A replica that differs stops serving and leading. It still
//! votes and accepts log entries, so that acknowledged writes stay on a majority of disks.
//!
//! Whole contents are compared on demand, and when the running digests do not cover all data, as on
//! the first start after an upgrade from a release without them. The group's leader picks a log
//! entry, and each member takes a view of its store at exactly that entry.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bailiwick_transport::{Procedure, Refusal};
use bailiwick_types::{GroupId, NodeId};
use bytes::Bytes;
use futures::StreamExt;
use futures::future::{BoxFuture, join_all};
use serde::{Deserialize, Serialize};
use tokio::time::{sleep, timeout};

use crate::consistency::agreement::Agreement;
use crate::consistency::comparison::{Content, ReplicaComparison, ReplicaReport};
use crate::error::AdministerError;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::network::wire::{Target, refusal, refuse};
use crate::raft::{LogId, decode, encode};
use crate::repair::member_calls::MemberCall;
use crate::repair::ranges::RangeQuestion;
use crate::storage::group_machine::run_blocking;

/// The maximum number of groups for which one call asks another vault for its replicas' digests.
/// Even if each group reports all its digests, the answer is only a fifth of the maximum message
/// size.
const GROUPS: usize = 64;
/// The maximum number of concurrent calls.
const CALLS: usize = 8;
/// How long to wait for another node's answer.
const ANSWER_DEADLINE: Duration = Duration::from_secs(5);
/// How many entries past the end of the Raft log the leader places the index at which all replicas
/// hash their data. Each attempt uses the next, larger distance, because no replica may apply that
/// entry before all have been told about it.
const COMPARISON_INDEX_LEADS: [u64; 5] = [4, 32, 256, 1024, 4096];
/// The time allowed for the log to reach the entry at which whole contents are compared. The leader
/// appends blank entries to get there.
const REACH_DEADLINE: Duration = Duration::from_secs(30);

/// The payload of `Procedure::RaftDigest`. New variants must be appended and never replace old
/// ones, so that a node refuses a variant that it does not know.
#[derive(Serialize, Deserialize)]
pub(crate) enum DigestCall {
    /// Asks for the digests of these groups. The answer has a report for each group that the
    /// receiver hosts.
    Report(Vec<ReportQuery>),
    /// Asks the receiver to digest the group's whole content at a log index. The answer says
    /// whether that is still possible, that is, whether the receiver has not yet passed the index.
    Contents(Target, u64),
    /// Asks the leader for a snapshot taken after this log index, to replace the caller's content.
    /// The leader answers as soon as it has started the transfer.
    Send(Target, u64),
    /// Asks the leader whether a voter other than the caller had the same content digest at or
    /// after this log index. The leader starts a comparison if it needs one.
    Confirm(Target, u64),
    /// A call about losses, space, history or backups.
    Member(Target, MemberCall),
    /// Asks for the rows of a range as they were after an entry, to mend the caller's store.
    Range(Target, LogId, RangeQuestion),
    /// Asks for the entry with this index, which the caller's damaged log has lost.
    Entry(Target, u64),
}

/// The query for one group in [`DigestCall::Report`].
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct ReportQuery {
    target: Target,
    /// The log index up to which the caller already has the receiver's running digests.
    after: u64,
}

/// Compares this node's replicas with the other nodes' periodically, until the host is dropped.
pub(crate) async fn watch(host: Weak<Host>) {
    loop {
        let Some(strong) = host.upgrade() else { return };
        let period = strong.timings().compare_period;
        drop(strong);
        sleep(period).await;
        let Some(host) = host.upgrade() else { return };
        host.compare_replicas().await;
    }
}

impl Host {
    /// Runs one round of comparison: fetches the other nodes' reports, and updates the verdict of
    /// each local replica.
    async fn compare_replicas(&self) {
        let groups = self.all();
        let mut calls: BTreeMap<NodeId, Vec<ReportQuery>> = BTreeMap::new();
        for group in &groups {
            let (_, members) = group.voters_and_members();
            for member in members.into_iter().filter(|member| *member != self.node()) {
                let target = group.target();
                let after = group.comparison.last(member);
                calls
                    .entry(member)
                    .or_default()
                    .push(ReportQuery { target, after });
            }
        }

        let calls = calls.iter().flat_map(|(node, asked)| {
            asked
                .chunks(GROUPS)
                .map(|asked| self.ask_reports(*node, asked.to_vec()))
        });
        let answers: Vec<_> = futures::stream::iter(calls.collect::<Vec<_>>())
            .buffer_unordered(CALLS)
            .collect()
            .await;

        let mut said: BTreeMap<GroupId, BTreeMap<NodeId, ReplicaReport>> = BTreeMap::new();
        for (group, node, report) in answers.into_iter().flatten() {
            said.entry(group).or_default().insert(node, report);
        }

        for group in groups {
            let said = said.remove(&group.id).unwrap_or_default();
            let answered: Vec<NodeId> = said.keys().copied().collect();
            group.release_past_states(&answered, self.timings());
            if answered.is_empty() {
                group.note_laggards(&answered);
                continue;
            }

            let concluded = async {
                let agreement = group.compare(self.node(), said).await?;
                self.apply_agreement(&group, agreement).await
            };
            if let Err(error) = concluded.await {
                tracing::error!(group = %group.kind, %error, "comparing the replicas failed");
            }

            group.note_laggards(&answered);
            self.compare_contents_if_due(&group).await;
        }
    }

    async fn ask_reports(
        &self,
        node: NodeId,
        asked: Vec<ReportQuery>,
    ) -> Vec<(GroupId, NodeId, ReplicaReport)> {
        let groups: Vec<GroupId> = asked.iter().map(|asked| asked.target.group).collect();
        let answer = self.ask_digests(node, &DigestCall::Report(asked)).await;
        // A node that is unreachable, or whose answer is malformed, contributes no reports.
        let reports: Option<Vec<Option<ReplicaReport>>> =
            answer.and_then(|answer| decode(&answer).ok());
        groups
            .into_iter()
            .zip(reports.unwrap_or_default())
            .filter_map(|(group, report)| Some((group, node, report?)))
            .collect()
    }

    /// Returns the digest of the whole content that a node's replica has, if that replica serves.
    pub(crate) async fn ask_content(&self, node: NodeId, target: Target) -> Option<Content> {
        let after = u64::MAX;
        let mut reports = self
            .ask_reports(node, vec![ReportQuery { target, after }])
            .await;
        let (.., report) = reports.pop()?;
        report.content.filter(|_| report.agreement.serves())
    }

    pub(crate) async fn ask_digests(&self, node: NodeId, call: &DigestCall) -> Option<Bytes> {
        let payload = encode(call).ok()?;
        self.ask(node, Procedure::RaftDigest, payload, ANSWER_DEADLINE)
            .await
            .ok()
    }

    /// Serves [`Procedure::RaftDigest`].
    pub(crate) async fn answer_digests(
        &self,
        from: NodeId,
        payload: Bytes,
    ) -> Result<Bytes, Refusal> {
        let malformed = |error: io::Error| refuse(refusal::MALFORMED, error.to_string());
        let failed = |error: io::Error| refuse(refusal::STOPPED, error.to_string());
        match decode(&payload).map_err(malformed)? {
            DigestCall::Report(asked) if asked.len() > GROUPS => {
                let text = format!("{} groups in one call (limit {GROUPS})", asked.len());
                Err(refuse(refusal::MALFORMED, text))
            }
            DigestCall::Report(asked) => {
                let known = |asked: &ReportQuery| {
                    Some((self.target(from, asked.target).ok()?, asked.after))
                };
                let known: Vec<_> = asked.iter().map(known).collect();
                let reports = run_blocking(move || {
                    let report =
                        |(group, after): (Arc<HostedGroup>, u64)| group.replica_report(after);
                    known
                        .into_iter()
                        .map(|known| known.map(report).transpose())
                        .collect::<io::Result<Vec<_>>>()
                });
                encode(&reports.await.map_err(failed)?).map_err(malformed)
            }
            DigestCall::Contents(target, index) => {
                let is_to_come = self
                    .target(from, target)?
                    .digest_contents_at(index, self.wal())
                    .is_ok();
                encode(&is_to_come).map_err(malformed)
            }
            DigestCall::Member(target, call) => {
                let group = self.target(from, target)?;
                self.answer_member(from, &group, call).await
            }
            DigestCall::Send(target, above) => {
                let group = self.target(from, target)?;
                self.send_content(&group, from, above)?;
                encode(&()).map_err(malformed)
            }
            DigestCall::Confirm(target, since) => {
                let group = self.target(from, target)?;
                encode(&self.confirm_content(&group, from, since)?).map_err(malformed)
            }
            DigestCall::Range(target, at, question) => {
                let group = self.target(from, target)?;
                self.answer_range(&group, at, question)
                    .await
                    .map_err(failed)
            }
            DigestCall::Entry(target, index) => {
                if self.find_group(target.group).is_some() || !self.is_listed(from, target.group) {
                    self.target(from, target)?;
                }
                self.check_region(from, target.group)?;
                self.answer_entry(target, index).await.map_err(failed)
            }
        }
    }

    /// Saves and logs a replica's new verdict. If the replica leads the group but may no longer
    /// serve, transfers leadership to a voter that may.
    pub(crate) async fn apply_agreement(
        &self,
        group: &Arc<HostedGroup>,
        agreement: Agreement,
    ) -> io::Result<()> {
        let before = group.machine.checks().agreement();
        if agreement != before {
            let machine = group.machine.clone();
            run_blocking(move || machine.save_agreement(agreement)).await?;
            match agreement {
                Agreement::Agrees => {
                    tracing::info!(group = %group.kind, "this replica matches the others and serves again")
                }
                Agreement::Chosen => {
                    tracing::warn!(group = %group.kind, "an operator chose this replica as the correct one")
                }
                Agreement::Differs { index } => {
                    group.claim_differing_entries(self.node());
                    tracing::error!(group = %group.kind, index, "alarm: this replica differs from most others and has stopped serving")
                }
                Agreement::Disputed { index } => {
                    tracing::error!(group = %group.kind, index, "alarm: replicas differ and no majority agrees; all of them have stopped serving")
                }
            }
        }

        // Update whether the replica may stand for election even if its `Agreement` is unchanged
        // here, because a snapshot may have reset that value.
        group.update_candidacy();
        if !agreement.serves() {
            self.hand_over_leadership(group).await;
        }

        Ok(())
    }

    /// Transfers the leadership of a replica that may not serve to the best voter that may, if it
    /// leads and there is one.
    pub(crate) async fn hand_over_leadership(&self, group: &HostedGroup) {
        if group.leader() != Some(self.node()) {
            return;
        }

        let (voters, _) = group.voters_and_members();
        let report = self.group_report(group.id);
        let distance = |node: &NodeId| {
            let member = report.as_ref().and_then(|report| report.member(*node));
            let silent = member.and_then(|member| member.silent_ms);
            let is_silent = silent
                .is_none_or(|silent| Duration::from_millis(silent) > self.timings().patience());
            let trailing = member.and_then(|member| member.trailing);
            (is_silent, trailing.unwrap_or(u64::MAX), silent)
        };

        let next_leader = group
            .replica_comparison(self.node())
            .others
            .into_iter()
            .filter(|other| voters.contains(&other.node) && other.agreement.serves())
            .map(|other| other.node)
            .min_by_key(distance);
        if let Some(to) = next_leader
            && let Err(error) = self.transfer_leader(group.id, to).await
        {
            tracing::warn!(group = %group.kind, %to, %error, "leadership transfer failed; trying again later");
        }
    }

    async fn compare_contents_if_due(&self, group: &Arc<HostedGroup>) {
        let leads = group.leader() == Some(self.node()) && !group.machine.is_damaged();
        // Digest only one group at a time, because an upgrade can leave many to compare.
        let is_free = || !self.all().iter().any(|group| group.is_digesting());
        if !leads || !group.wants_contents(self.node()) || !is_free() {
            return;
        }
        match self.have_contents_digested(group).await {
            Ok(index) => tracing::info!(group = %group.kind, index, "comparing whole contents"),
            Err(error) => {
                tracing::info!(group = %group.kind, %error, "whole contents cannot be compared yet")
            }
        }
    }

    /// Asks every member to digest its whole content at the same log entry, and returns that
    /// entry's index.
    pub(crate) async fn have_contents_digested(
        &self,
        group: &Arc<HostedGroup>,
    ) -> Result<u64, AdministerError> {
        let (_, members) = group.voters_and_members();
        group.note_activity();
        for ahead in COMPARISON_INDEX_LEADS {
            let index = group.status().last_log + ahead;
            let call = &DigestCall::Contents(group.target(), index);
            let asked = members
                .iter()
                .filter(|member| **member != self.node())
                .map(|member| self.ask_digests(*member, call));

            let mine = group.digest_contents_at(index, self.wal());

            // Members that do not answer are ignored. If any member is already past the index, try
            // again with a later one.
            let mut answers = join_all(asked)
                .await
                .into_iter()
                .flatten()
                .filter_map(|answer| decode::<bool>(&answer).ok());
            if mine.is_err() || answers.any(|is_to_come| !is_to_come) {
                continue;
            }

            group.begin_contents(self.node(), index);
            let reach = async {
                while group.machine.applied_index() < index {
                    group
                        .raft
                        .write_blank()
                        .await
                        .map_err(|_| AdministerError::Unknown)?;
                }

                Ok(index)
            };
            return timeout(REACH_DEADLINE, reach)
                .await
                .map_err(|_| AdministerError::Unknown)?;
        }

        Err(AdministerError::Unknown)
    }

    /// Starts comparing the whole contents of the replicas of a group that this node leads. Returns
    /// the log index at which they are compared. [`Host::replica_comparison`] then reports the
    /// result on every member.
    ///
    /// # Errors
    /// Returns an [`AdministerError`], which is `Unknown` if the members did not reach a common
    /// entry.
    pub fn compare_contents(&self, id: GroupId) -> BoxFuture<'_, Result<u64, AdministerError>> {
        Box::pin(async move {
            let group = self.led_group(id)?;
            self.have_contents_digested(&group).await
        })
    }

    /// Returns whether this node's replica of a group agrees with the others, or `None` if this
    /// node does not host the group.
    pub fn agreement(&self, id: GroupId) -> Option<Agreement> {
        Some(self.find_group(id)?.machine.checks().agreement())
    }

    /// Returns this node's view of how a group's replicas compare, or `None` if this node does not
    /// host the group.
    pub fn replica_comparison(&self, id: GroupId) -> Option<ReplicaComparison> {
        Some(self.find_group(id)?.replica_comparison(self.node()))
    }
}
