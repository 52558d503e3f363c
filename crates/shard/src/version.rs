//! Versions of commands: what keeps replicas in step while a cluster has nodes of two builds.
//!
//! A replica that cannot decode a command cannot do what the others do with it. So every variant of a
//! command has the version that it came with; each node says in the directory up to which version it
//! applies commands; and nobody proposes a variant before all nodes apply it. Follows
//! docs/decisions/0011-versions-of-commands.md.
//!
//! Whoever appends a variant to [`CommandBody`] or [`DirectoryCommandBody`] states here the version after the last
//! released one, and raises [`CommandVersion::NEWEST`] to it. What an old variant did not carry before needs a variant of
//! its own: an earlier build stops at one that it does not know, and refuses what it cannot read otherwise.
//! Whoever changes what an older command does asks `adopted` first: a node that is upgraded does with it what the others
//! do, until all of them are.

use std::fmt;

use bailiwick_envelope::assessment::ReviewQuorum;
use bailiwick_envelope::erasure::ErasureStep;
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::notice::NoticeTerms;
use bailiwick_envelope::statement::Stated;
use bailiwick_types::codec;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{CommandKey, Name};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::command::{Command, CommandBody, Entry};
use crate::directory::{DirectoryCommand, DirectoryCommandBody};
use crate::keys::live_periods;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::requests::triage_row::READS_ENDED;
use crate::retention::ended_cases;
use crate::state::rows::{read, write};
use crate::state::tables::ADOPTED;

/// From this version on what a shard does as time goes by follows what is alive in it, and not all that ever was; and
/// what nobody needs any more is forgotten.
pub(crate) const VERSION_8: CommandVersion = CommandVersion(8);

/// The version of a command: every build applies all commands up to its newest. The first release (8ef5708) has 7. Later
/// versions bring:
///
/// - **8**: Blocks have tags of their records' contents, and members' own ids stand beside a vote. A quarter ends with
///   totals that name no case, and a log is padded at the end of a period. Ended requests and holds are deleted, and a
///   jump of the log's time deletes nothing for a day. Several authorities may validate an order. The log names which
///   service looks up when a person was active, and for which case. Members state who tells whom about a request, and
///   until when it is secret; nobody answers for an enforcing authority that was not notified.
/// - **9**: Passkeys sign decisions, which reviewers look at again. The log names each answer that a recipient makes, and
///   says once that an order's accounts are looked up. Requests keep the files that came with their order, and the
///   register of authorities names their seals. Notice can be settled of requests that ended without a disclosure.
/// - **10**: Passkeys sign statements, and decisions of the rights panel. Records have search tokens, and searches select
///   only sessions whose keys outlast them. What members said of an order's secrecy outlasts the enforcing authority's
///   answer. An edge learns the log's time, also where that is in another key period than its clock.
/// - **11**: A request waits on where the members do not believe who notified the enforcing authority, or answered for
///   it.
/// - **12**: Members also read the order of a request that ended before they had, as long as there are copies. Until a
///   quorum of each role has, nobody can state that it is no longer secret.
/// - **13**: Holds can be placed while the log's time stands still after a jump. At most 4,096 requests share an
///   authority and a reference.
/// - **14**: Clerks sign the transcription of an order. Large files of an order are kept in parts. A hold can rest on an
///   order that no officer signed. Sessions are also listed under the hours of their late addresses.
///   A request or a hold also gets the phone number that was in force when its window began. Blocks have tags of their
///   numbers, and edges can end numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct CommandVersion(pub u16);

impl CommandVersion {
    /// What every build applies.
    pub const FIRST: Self = Self(1);
    /// The newest that this build applies.
    pub const NEWEST: Self = Self(14);
}

impl fmt::Display for CommandVersion {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(formatter)
    }
}

impl CommandBody {
    /// The version that the variant came with. Names each of them, so that a new one does not compile
    /// without.
    pub fn version(&self) -> CommandVersion {
        match self {
            Self::Unused14(none)
            | Self::Unused27(none)
            | Self::Unused28(none)
            | Self::Unused39(none)
            | Self::Unused43(none) => match *none {},
            // Builds of version 13 cannot read this statement.
            Self::StateCase { statement }
            | Self::Vouch { statement }
            | Self::StateByPasskey { statement, .. }
                if statement.what == Stated::Transcribed =>
            {
                CommandVersion(14)
            }
            // Builds of version 7 cannot read in an assessment who tells whom.
            Self::Assess { assessment, .. } | Self::RefuseRequest { assessment }
                if assessment.notice != NoticeTerms::default() =>
            {
                CommandVersion(8)
            }
            Self::Genesis { .. }
            | Self::EnrolEdge { .. }
            | Self::RevokeEdge { .. }
            | Self::EnrolRecipient { .. }
            | Self::RevokeRecipient { .. }
            | Self::EnrolIntake { .. }
            | Self::RevokeIntake { .. }
            | Self::SetPolicy { .. }
            | Self::CallForKeys(_)
            | Self::OfferKeys { .. }
            | Self::SignCertificate { .. }
            | Self::OpenSession { .. }
            | Self::AcknowledgeSession { .. }
            | Self::AppendBlock { .. }
            | Self::Decide { .. }
            | Self::RecordRelease { .. }
            | Self::RefuseRelease { .. }
            | Self::RecallRequest { .. }
            | Self::RecordDelivery { .. }
            | Self::Freeze { .. }
            | Self::Unfreeze
            | Self::SetPartitions { .. }
            | Self::MirrorHome(_)
            | Self::InstallCertificate { .. }
            | Self::FreezePart { .. }
            | Self::RecordRoots { .. } => CommandVersion(1),
            // Builds of version 3 let every later generation take the place of a whole case.
            Self::Enter(Entry::Correction(_)) => CommandVersion(4),
            Self::Enter(_)
            | Self::RefuseRequest { .. }
            | Self::KeepRecords { .. }
            | Self::AllowDeletion { .. } => CommandVersion(3),
            // Builds of version 2 cannot read a quorum in an assessment.
            Self::Assess { assessment, .. } if assessment.quorum != ReviewQuorum::default() => {
                CommandVersion(3)
            }
            // Nor a decision that refuses a hold.
            Self::DecideHold { decision } if decision.statement.action == HoldAction::Refuse => {
                CommandVersion(3)
            }
            // Builds of version 2 take it in one state only.
            Self::StateCase { statement } if statement.what == Stated::NoticeSettled => {
                CommandVersion(3)
            }
            Self::Assess { .. }
            | Self::StateCase { .. }
            | Self::DecidePanel { .. }
            | Self::PassTime
            | Self::EnrolPanel { .. }
            | Self::RevokePanel { .. }
            | Self::BeginAnew { .. }
            | Self::SignContinuation { .. }
            | Self::ProposeChange(_)
            | Self::ConfirmChange { .. }
            | Self::StatePolicy(_)
            | Self::Settle
            | Self::DecideHold { .. }
            | Self::LinkHold { .. }
            | Self::CancelHold { .. }
            | Self::EraseSubject { .. } => CommandVersion(2),
            // Builds of version 3 keep no capsules.
            Self::RecordErasure {
                step: ErasureStep::Kept(_),
            } => CommandVersion(4),
            Self::OpenReportPeriod
            | Self::ClosePeriod { .. }
            | Self::RecordErasure { .. }
            | Self::ShredPeriod { .. }
            | Self::RecordRefusal { .. }
            | Self::ChangeRoster(_) => CommandVersion(3),
            Self::EndPeriod { .. } | Self::Vouch { .. } | Self::SweepAndLog | Self::CountBlocks => {
                CommandVersion(5)
            }
            Self::Adopt(version) => CommandVersion(6).max(*version),
            Self::FreezeLivePart { .. } | Self::IndexPeriods => CommandVersion(6),
            Self::AppendRecords { .. }
            | Self::Forget
            | Self::Pad { .. }
            | Self::LogLookup { .. } => CommandVersion(8),
            Self::LogAnswer { .. }
            | Self::DecideByPasskey { .. }
            | Self::ProposeSeals(_)
            | Self::EnterWithFiles(_)
            | Self::LookAgain(_)
            | Self::LogLookups { .. } => CommandVersion(9),
            Self::EnrolPanelPasskey { .. }
            | Self::DecidePanelByPasskey { .. }
            | Self::StateByPasskey { .. }
            | Self::AppendSearchable { .. }
            | Self::EnterSearch(_) => CommandVersion(10),
            Self::KeepFilePart { .. } | Self::AppendNumbers { .. } | Self::EndNumbers { .. } => {
                CommandVersion(14)
            }
        }
    }
}

impl DirectoryCommandBody {
    /// The version that the variant came with. Names each of them, so that a new one does not compile
    /// without.
    pub fn version(&self) -> CommandVersion {
        match self {
            Self::Initialise { .. }
            | Self::AddNode { .. }
            | Self::ChangeAddress { .. }
            | Self::RemoveNode { .. }
            | Self::CreateJurisdiction(_)
            | Self::ReplaceVoter { .. }
            | Self::BeginNode { .. }
            | Self::DrainNode { .. }
            | Self::NodeContact { .. }
            | Self::GroupMembers { .. }
            | Self::ChangeJurisdiction(_)
            | Self::RetireJurisdiction { .. }
            | Self::DeleteJurisdiction { .. }
            | Self::ConfigureAutopilot(_)
            | Self::NodeCommands { .. } => CommandVersion(1),
            Self::PlaceAnew { .. } => CommandVersion(3),
        }
    }
}

/// The version of an encoded command, of the directory or of a shard; `None` when it is not one.
pub fn version_of(command: &[u8], of_directory: bool) -> Option<CommandVersion> {
    if of_directory {
        let command = codec::decode::<DirectoryCommand>(command).ok()?;
        Some(command.body.version())
    } else {
        let command = codec::decode::<Command>(command).ok()?;
        Some(command.body.version())
    }
}

/// The version as of which older commands are applied, as [`CommandBody::Adopt`] has named it last.
///
/// # Errors
/// For a state of newer builds, as a snapshot may bring it: this one would do with it what the others do not.
pub fn adopted(store: &dyn ReadStore) -> Result<CommandVersion, StoreError> {
    let version = read(store, ADOPTED, &[])?.unwrap_or(CommandVersion::FIRST);
    match version > CommandVersion::NEWEST {
        true => Err(too_new(CommandVersion::NEWEST)),
        false => Ok(version),
    }
}

/// From now on older commands do what they do from this version on. It never falls.
pub(crate) fn adopt(machine: &mut Machine<'_>, version: CommandVersion) -> Result<Outcome, Stop> {
    if version > CommandVersion::NEWEST {
        return Err(too_new(CommandVersion::NEWEST).into());
    }
    let before = adopted(machine.reader())?;
    if version > before {
        write(machine.store, ADOPTED, &[], &version)?;
    }
    if before < VERSION_8 && version >= VERSION_8 {
        live_periods::begin(machine)?;
        ended_cases::begin(machine)?;
    } else if before < READS_ENDED && version >= READS_ENDED {
        ended_cases::begin_to_ask(machine)?;
    }
    Ok(Outcome::Accepted)
}

/// Whether [`VERSION_8`] is adopted.
pub(crate) fn has_version_8(store: &dyn ReadStore) -> Result<bool, StoreError> {
    Ok(adopted(store)? >= VERSION_8)
}

/// Why a replica stops that meets a command which its build does not apply.
pub fn too_new(newest: CommandVersion) -> StoreError {
    StoreError(format!(
        "a command in the log is newer than this build, which applies versions up to {newest}: start a \
         newer build"
    ))
}

/// How a shard's command begins, in every version.
pub(crate) type ShardHead = (CommandKey, [u8; 32], Name);
/// How a directory's command begins, in every version.
pub(crate) type DirectoryHead = (CommandKey, Name);

/// A command that does not decode: none at all, or one of a newer build.
///
/// # Errors
/// For one of a newer build. It must stop this replica: to refuse what the others apply would part them.
pub(crate) fn unreadable<Head: DeserializeOwned, Body: DeserializeOwned>(
    command: &[u8],
) -> Result<(), StoreError> {
    match codec::has_unknown_variant::<Head, Body>(command) {
        true => Err(too_new(CommandVersion::NEWEST)),
        false => Ok(()),
    }
}
