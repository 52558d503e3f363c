//! Keeps a new group from getting stuck when one of its first voters loses its log.
//!
//! The group's first entry names its voters by their node numbers. A node that has lost its log
//! rejoins under [another id](super::member_id), which takes a majority of the old ones. Two rules
//! keep that majority:
//!
//! - The maker keeps its number if no other voter has an entry, and creates the group again.
//!   Nothing can have been committed then, and only the maker can have stood for election.
//! - A first voter that opens the group late keeps its number too. Its disk may have gone back to a
//!   time before the group, so it [asks the others](crate::repair::inquiry) as after a power cut.
//!   If it then goes on without a voter that may have the only other copy of an entry, the group
//!   records a possible loss.

use std::io;

use bailiwick_storage::LogEnd;
use bailiwick_types::GroupId;
use futures::future::join_all;

use crate::error::HostError;
use crate::group::{GroupSpec, group_directory};
use crate::host::Host;
use crate::membership::member_id::{self, MemberId, vote_record, was_removed};
use crate::network::wire::Target;
use crate::raft::Vote;
use crate::repair::store::LogEnds;
use crate::storage::group_machine::run_blocking;
use crate::storage::log_store::write_durably;

impl Host {
    /// Lets the maker of a group that has not begun start again, if its log has lost the beginning.
    /// Fails with [`HostError::LacksEntries`] while another voter may have entries but does not
    /// answer.
    pub(crate) async fn resume_creation(&self, spec: &GroupSpec) -> Result<(), HostError> {
        if !self.has_lost_creation(spec).map_err(HostError::storage)? {
            return Ok(());
        }

        let target = Target {
            group: spec.id,
            kind: spec.kind,
        };

        let mut calls = Vec::new();
        for voter in spec.voters.iter().filter(|voter| **voter != self.node()) {
            calls.push(self.ask_entry(*voter, target, 0));
        }

        let answers = join_all(calls).await;
        if answers.iter().flatten().any(|copy| !copy.is_absent()) {
            return Ok(());
        }
        if answers.iter().any(Option::is_none) {
            return Err(HostError::LacksEntries(spec.id));
        }

        tracing::warn!(group = %spec.kind, "the log has lost the group's creation, and no other voter has it; creating the group again");
        let log = self.wal().group(spec.id);
        let ends = run_blocking(move || LogEnds::read(&log)).await;
        let last = ends.map_err(HostError::storage)?.end();
        let term = last.map_or(0, |last| last.leader_id.term);
        self.save_original_id(spec.id, term).await
    }

    /// Returns whether this node is the group's maker, but could neither create it nor stand for
    /// election.
    fn has_lost_creation(&self, spec: &GroupSpec) -> io::Result<bool> {
        let node = self.node();
        let disk = &*self.options().disk;
        if !spec.can_be_created_again() || spec.id.maker(&spec.voters) != Some(node) {
            return Ok(false);
        }
        let state = self.wal().group(spec.id).state();
        let has_entries = state.last.is_some() || state.purged.is_some();
        Ok(match member_id::in_log(&state, node)? {
            None => disk.exists(&group_directory(spec.id))? && !was_removed(disk, spec.id)?,
            Some(member) if member != MemberId::original(node) => true,
            Some(_) => !has_entries && !member_id::is_blank(&state),
        })
    }

    /// Gives a first voter its original id in a group that has begun, if its disk has no trace of
    /// the group.
    pub(crate) async fn join_late(&self, id: GroupId) -> Result<(), HostError> {
        let has_folder = self.options().disk.exists(&group_directory(id));
        let member = member_id::in_log(&self.wal().group(id).state(), self.node());
        if has_folder.map_err(HostError::storage)?
            || member.map_err(HostError::storage)?.is_some()
            || self.loss_reports().has_any()
        {
            return Ok(());
        }

        // The id comes first, because a doubt is only kept while the log has a group that has not
        // resolved it.
        self.save_original_id(id, 0).await?;
        let wal = self.wal().clone();
        let saved = run_blocking(move || {
            let end = wal.log_end().max(LogEnd::Uncertain);
            wal.set_log_end(end).map_err(io::Error::other)
        });
        saved.await.map_err(HostError::storage)
    }

    /// Durably makes the node's number its member id, with a vote for itself in `term`.
    async fn save_original_id(&self, id: GroupId, term: u64) -> Result<(), HostError> {
        let vote = Vote::new(term, MemberId::original(self.node()).0);
        let record = vote_record(&vote, None).map_err(HostError::storage)?;
        write_durably(|done| self.wal().group(id).save_vote(record, done)).await
    }
}
