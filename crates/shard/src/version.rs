//! Command versions, which keep replicas in step while a cluster runs two different builds during
//! an upgrade (docs/decisions/0011-versions-of-commands.md).
//!
//! A replica that cannot decode a command cannot apply it as the others do. Every command variant
//! therefore has the version that introduced it. Each node reports to the directory the newest
//! version that it supports, and no variant is proposed before all nodes support it.
//!
//! When you add a variant to [`CommandBody`] or [`DirectoryCommandBody`], give it the version after
//! the last released one here, and raise [`CommandVersion::NEWEST`] to that. New content for an old
//! variant needs a new variant, because an earlier build stops at an unknown variant but merely
//! rejects other data that it cannot decode. When you change the effect of an existing command,
//! check `adopted` first, so that an upgraded node behaves like the others until all are upgraded.

use std::fmt;

use bailiwick_envelope::approval::DecisionSignature;
use bailiwick_envelope::assessment::ReviewQuorum;
use bailiwick_envelope::certificate::Period;
use bailiwick_envelope::erasure::ErasureStep;
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::notice::NoticeTerms;
use bailiwick_envelope::proposal::Change;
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
use crate::rejection::SignerRejection;
use crate::requests::triage_row::READS_ENDED;
use crate::retention::ended_cases;
use crate::state::rows::{read, write};
use crate::state::tables::ADOPTED;

/// The first command version in which a shard's periodic work depends only on its live data and not
/// on its whole history, and in which data that is no longer needed is deleted.
pub(crate) const VERSION_8: CommandVersion = CommandVersion(8);
/// The first command version in which phone numbers can stay while they are in use.
pub(crate) const NUMBERS_IN_USE: CommandVersion = CommandVersion(15);

/// The first command version in which each replica verifies the signature on a command that
/// destroys or unlocks data, and does not trust the leader.
pub const SIGNED_COMMANDS: CommandVersion = CommandVersion(15);
/// The first command version in which further partitions verify the signatures behind an unfreeze,
/// a new retention and the release of a hold.
pub const HOME_PROOFS_SINCE: CommandVersion = CommandVersion(16);
/// The first command version that accepts RSA passkeys, and unusual spellings of the JSON (WebAuthn
/// client data) that a browser has a passkey sign.
pub(crate) const NEWER_PASSKEYS: CommandVersion = CommandVersion(15);
/// The first command version in which passkeys sign decisions about holds and changes of the register.
pub(crate) const OFFICE_PASSKEYS: CommandVersion = CommandVersion(16);

/// The first command version in which a backdated phone number does not delete another at once.
pub(crate) const DELAYED_NUMBER_DELETION: CommandVersion = CommandVersion(16);
/// The first command version in which a backend can neither avoid nor raise the daily limits on
/// removing records.
pub(crate) const FIRM_BUDGETS: CommandVersion = CommandVersion(17);

/// The version of a command. Every build applies all commands up to its newest version. The first
/// release (8ef5708) has version 7. Later versions add:
///
/// - **8**: Blocks carry tags of their records' contents, and a Raft group's members have their own
///   ids, which tell a node's present membership from its earlier ones. A quarter ends with totals
///   that name no case, and the audit log is padded at the end of each publication period. Ended
///   requests and holds are deleted, and deletion pauses for a day after a jump of the log time.
///   Several authorities may validate an order. The log records which service looks up a subject's
///   activity, and for which case. Approvers state who informs the subject and the enforcing
///   authority, and until when an order is secret. An enforcing authority must be notified before
///   its answer can be stated.
/// - **9**: Passkeys can sign decisions, and reviewers can take a second look at those. The log
///   records each answer that a recipient makes, and has one leaf for the lookup of all of an
///   order's accounts. Requests keep the files that came with their order, and the register lists
///   authorities' seals. Notice can be settled for requests that ended without a disclosure.
/// - **10**: Passkeys can sign statements and the rights panel's decisions. Records have search
///   tokens, and a search selects only sessions whose keys outlast it. Approvers' statements about
///   an order's secrecy are kept after the enforcing authority's answer. An edge learns the log
///   time even if that is in a different key period from its own clock.
/// - **11**: A request keeps waiting if the approvers distrust the person who stated the enforcing
///   authority's notification or answer.
/// - **12**: Approvers also read the order of a request that ended before they had read it, as long
///   as its copies exist. Its secrecy cannot be lifted until a quorum of each committee has read
///   it.
/// - **13**: Holds can be placed while the deletion time lags behind after a jump of the log time.
///   At most 4,096 requests may share an authority and a reference.
/// - **14**: Clerks sign their transcription of an order. An order's large files are stored in
///   parts. A hold can be based on an order that no officer signed. Sessions are also listed under
///   the hours of their late addresses. A request or hold also covers the phone number that was in
///   force at the start of its window. Blocks carry tags of their phone numbers, and edges can end
///   numbers.
/// - **15**:
///   - Commands that destroy or unlock data carry signatures, which every replica verifies.
///     Statements and second looks are checked against the approvers' rosters of signers. A key
///     certificate keeps a quorum of each previous committee. Deleting a group takes two people and
///     a day. An unknown version or command is rejected, and no longer stops a replica.
///   - Other partitions copy the home group's roster updates, and ignore its outdated messages for
///     only ten minutes.
///   - Passkeys may have RSA keys. The report counts a search together with the request that
///     follows it.
///   - A search that can examine none of the stored records is refused, and does not end as `no-data`.
///   - Phone numbers can stay while they are in use, under lasting key periods. With several
///     partitions, holds and requests also keep the periods of numbers from before their windows.
///   - Edges can report deleted accounts. An erasure leaves a tombstone, has a daily budget, and
///     needs no retention in the policy.
/// - **16**:
///   - The leaves that decide or end a request are listed under it, for its history.
///   - Passkeys can sign decisions about holds and changes of the register. The root says whether
///     two keys that decide about a hold belong to one person.
///   - Other partitions verify the signatures behind the home group's messages.
///   - The reason for an objection is stored, sealed to the rights panel.
///   - A phone number whose end is reported late is deleted only after a delay, and no request
///     selects it meanwhile.
/// - **17**: The daily limits on removing records follow the group's size of a week earlier. An
///   account's deletion counts whatever its date is, and deleting a number that a backdated one has
///   replaced has a limit too.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct CommandVersion(pub u16);

impl CommandVersion {
    /// The first version, which every build supports.
    pub const FIRST: Self = Self(1);
    /// The newest version that this build supports.
    pub const NEWEST: Self = Self(17);
}

impl fmt::Display for CommandVersion {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(formatter)
    }
}

impl CommandBody {
    /// Returns the version that introduced this command. The match lists every variant, so that a
    /// new one does not compile until it has a version.
    pub fn version(&self) -> CommandVersion {
        match self {
            Self::Unused14(none)
            | Self::Unused27(none)
            | Self::Unused28(none)
            | Self::Unused39(none)
            | Self::Unused43(none) => match *none {},
            // Builds of version 14 do not know lasting periods, and cannot read these terms.
            Self::CallForKeys(plan) if plan.periods.iter().any(Period::is_lasting) => {
                NUMBERS_IN_USE
            }
            Self::StatePolicy(policy) if policy.terms.keeps_numbers_in_use() => NUMBERS_IN_USE,
            Self::ProposeChange(change) if matches!(&**change, Change::Policy(policy) if policy.terms.keeps_numbers_in_use()) => {
                NUMBERS_IN_USE
            }
            _ if self.has_newer_passkey() => NEWER_PASSKEYS,
            // Builds of version 13 cannot read this statement.
            Self::StateCase { statement }
            | Self::Vouch { statement }
            | Self::StateByPasskey { statement, .. }
                if statement.what == Stated::Transcribed =>
            {
                CommandVersion(14)
            }
            // Builds of version 7 cannot decode an assessment's terms for informing the subject.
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
            // In builds of version 3, a correction replaces all earlier requests of the case.
            Self::Enter(Entry::Correction(_)) => CommandVersion(4),
            Self::Enter(_)
            | Self::RefuseRequest { .. }
            | Self::KeepRecords { .. }
            | Self::AllowDeletion { .. } => CommandVersion(3),
            // Builds of version 2 cannot read a quorum in an assessment.
            Self::Assess { assessment, .. } if assessment.quorum != ReviewQuorum::default() => {
                CommandVersion(3)
            }
            // Builds of version 2 cannot decode a decision that refuses a hold.
            Self::DecideHold { decision } if decision.statement.action == HoldAction::Refuse => {
                CommandVersion(3)
            }
            // Builds of version 2 accept this statement in only one state of the request.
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
            Self::DeleteAccount { .. } | Self::PurgeErased => CommandVersion(15),
            // Builds of version 3 do not support capsules.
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
            Self::PublishSigners(_) | Self::Signed { .. } | Self::ConsentToDeletion => {
                SIGNED_COMMANDS
            }
            Self::CopyRosterUpdate(_) => SIGNED_COMMANDS,
            Self::ProveHome(_) => HOME_PROOFS_SINCE,
            Self::DecideHoldByPasskey(_) | Self::ChangeByPasskey { .. } => OFFICE_PASSKEYS,
            Self::KeepObjection { .. } => CommandVersion(16),
            Self::KeepFilePart { .. } | Self::AppendNumbers { .. } | Self::EndNumbers { .. } => {
                CommandVersion(14)
            }
        }
    }
}

impl CommandBody {
    /// Returns whether the command has a passkey's signature that builds before [`NEWER_PASSKEYS`]
    /// reject.
    pub(crate) fn has_newer_passkey(&self) -> bool {
        let signature = match self {
            Self::DecideByPasskey { approval } => &approval.signature,
            Self::DecidePanelByPasskey { decision } => &decision.signature,
            Self::StateByPasskey { statement, .. } => &statement.signature,
            Self::LookAgain(look) => &look.signature,
            _ => return false,
        };
        matches!(signature, DecisionSignature::Passkey(assertion) if assertion.needs_version_15())
    }
}

impl DirectoryCommandBody {
    /// Returns the version that introduced this command. The match lists every variant, so that a
    /// new one does not compile until it has a version.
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

/// Returns the version of an encoded command for the directory or for a shard, or `None` if it does
/// not decode.
pub fn version_of(command: &[u8], of_directory: bool) -> Option<CommandVersion> {
    if of_directory {
        let command = codec::decode::<DirectoryCommand>(command).ok()?;
        Some(command.body.version())
    } else {
        let command = codec::decode::<Command>(command).ok()?;
        Some(command.body.version())
    }
}

/// Returns the version that decides how the shard applies existing commands, as last set by
/// [`CommandBody::Adopt`].
///
/// # Errors
/// Fails if that version is too new for this build, as can happen after it installs a snapshot.
/// This build would then apply commands differently from the other replicas.
pub fn adopted(store: &dyn ReadStore) -> Result<CommandVersion, StoreError> {
    let version = read(store, ADOPTED, &[])?.unwrap_or(CommandVersion::FIRST);
    if version > CommandVersion::NEWEST {
        Err(too_new(CommandVersion::NEWEST))
    } else {
        Ok(version)
    }
}

/// Makes the shard apply existing commands as `version` defines them. The adopted version never
/// decreases.
pub(crate) fn adopt(machine: &mut Machine<'_>, version: CommandVersion) -> Result<Outcome, Stop> {
    let before = adopted(machine.reader())?;
    if version > CommandVersion::NEWEST {
        check_unknown(before)?;
        return Err(SignerRejection::Version(version).into());
    }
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

/// Returns whether the shard has adopted [`VERSION_8`] or a later version.
pub(crate) fn has_version_8(store: &dyn ReadStore) -> Result<bool, StoreError> {
    Ok(adopted(store)? >= VERSION_8)
}

/// Returns the error that stops a replica when it meets a command that is too new for its build.
pub fn too_new(newest: CommandVersion) -> StoreError {
    StoreError(format!(
        "a command in the log is newer than this build, which applies versions up to {newest}: start a \
         newer build"
    ))
}

/// The fields with which a shard's command starts in every version.
pub(crate) type ShardHead = (CommandKey, [u8; 32], Name);
/// The fields with which a directory's command starts in every version.
pub(crate) type DirectoryHead = (CommandKey, Name);

/// Checks that a replica may reject a version or command that it does not know, given the version
/// that its group uses.
///
/// From version 15 on, only a faulty leader can propose one. No command is proposed before every
/// vault has reported support for it, and a downgraded vault starts its groups only after the
/// directory has accepted its lower version. Stopping would let one leader stop all replicas.
///
/// # Errors
/// Fails if the group uses an earlier version, which lacks that guarantee, or a newer one.
fn check_unknown(in_use: CommandVersion) -> Result<(), StoreError> {
    if (SIGNED_COMMANDS..=CommandVersion::NEWEST).contains(&in_use) {
        Ok(())
    } else {
        Err(too_new(CommandVersion::NEWEST))
    }
}

/// Checks whether a command that does not decode is merely malformed, or comes from a newer build.
///
/// # Errors
/// Fails for a command from a newer build. This replica must then stop, because rejecting a command
/// that the others apply would make the replicas diverge.
pub(crate) fn unreadable<Head: DeserializeOwned, Body: DeserializeOwned>(
    command: &[u8],
    in_use: CommandVersion,
) -> Result<(), StoreError> {
    if codec::has_unknown_variant::<Head, Body>(command) {
        check_unknown(in_use)
    } else {
        Ok(())
    }
}
