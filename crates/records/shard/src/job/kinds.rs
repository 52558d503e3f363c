//! Names the kinds of job, so that a test can check that its histories have every one.

use std::cell::Cell;

use bailiwick_types::codec;
use bailiwick_types::store::WriteStore;

use super::Job;
use super::conversion::into_job;
use crate::compat::wire::{Command, CommandBody};
use crate::machine::Machine;
use crate::state::rows::{ShardState, read};
use crate::state::tables::STATE;

/// The kind of the commands that store blocks of records, which need no job.
const BLOCKS: &str = "Blocks";

/// Defines [`JOB_KINDS`] and the match over all jobs from one list, so that a new job does not
/// compile until it is in both.
macro_rules! kinds {
    ($($name:ident,)+) => {
        /// The names of all kinds of job.
        pub const JOB_KINDS: &[&str] = &[BLOCKS, $(stringify!($name),)+];

        impl Job {
            fn kind(&self) -> &'static str {
                match self {
                    $(Self::$name { .. } => stringify!($name),)+
                }
            }
        }
    };
}

kinds! {
    Genesis, Enrol, Revoke, RevokePanel, SetPolicy, StatePolicy, ProposeChange, ConfirmChange,
    ChangeByPasskey, Settle, Freeze, Unfreeze, PublishSigners, ConsentToDeletion, Residency,
    DeclareTheft, Adopt, CallForKeys, ReserveKeys, OfferKeys, SignCertificate, ChangeRoster,
    ClosePeriod, RecordErasure, ShredPeriod, OpenSession, AcknowledgeSession, EndNumbers,
    ReportEndings, KeepEndings, AcceptEndings, ConfirmEndings, CountBlocks, IndexPeriods,
    LogLookups, EnterOrder, KeepNote, KeepFilePart, Assess, RefuseRequest, StateCase, DecidePanel,
    Decide, LookAgain, KeepObjection, RecordRelease, RefuseRelease, RecordRefusal, RecallRequest,
    RecordDelivery, LogAnswer, PassTime, EnterHold, DecideHold, LinkHold, CancelHold, SweepAndLog,
    EraseSubject, DeleteAccount, PurgeErased, Retraction, Forget, SetPartitions, Grow, CopyLayout,
    MirrorHome, InstallCertificate, CopyRosterUpdate, ProveHome, FreezePart, RecordRoots,
    KeepRecords, AllowDeletion, BeginAnew, SignContinuation, Pad, OpenReportPeriod,
    EnterRetraction, DeclareLoss, EndOrder,
}

/// Returns the kind of job that a command asks of a shard, and changes nothing. Returns `None` if
/// the command is malformed, or the shard has not begun.
pub fn job_kind(store: &mut dyn WriteStore, command: Command) -> Option<&'static str> {
    let body = match command.body {
        CommandBody::Signed { command, .. } => codec::decode(&command).ok()?,
        body if body.is_block() => return Some(BLOCKS),
        body => body,
    };

    let state: ShardState = read(store, STATE, &[]).ok()??;
    let machine = Machine {
        store,
        stamp: state.last_stamp,
        state,
        jump: None,
        by: command.by,
        salt: command.salt,
        logged: 0,
        adopted: Cell::new(None),
    };
    Some(into_job(&machine, body).ok()?.kind())
}
