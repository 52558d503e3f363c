//! Determines from its content which shard a command or a stored row belongs to. The check that
//! data is stored only in allowed regions uses this, because it must not trust a group's number.
//!
//! A block names only its session, and belongs to that session's shard. Commands that name no
//! jurisdiction, such as decisions and acknowledgements, contain no records. A request's notes and
//! sealed files name only that request, so the check does not cover them.

use bailiwick_envelope::Canonical;
use bailiwick_envelope::block::BorrowedBlock;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_types::codec;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Jurisdiction, SessionId, ShardId};

use crate::compat::wire::{Command, CommandBody};
use crate::directory::DirectoryCommand;
use crate::payloads::RetractionStep;
use crate::records::sessions;
use crate::signatures::HomeProof;
use crate::state::rows::rows_between;
use crate::state::tables::headers;

/// The number of rows read at a time.
const PAGE: usize = 256;

/// The owner of a command, according to its content.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CommandOwner {
    /// The command names this shard.
    Shard(ShardId),
    /// The command names this jurisdiction.
    Jurisdiction(Jurisdiction),
    /// The command opens this session, whose later blocks belong to this shard.
    Opens(SessionId, ShardId),
    /// The command is a block of this session.
    Block(SessionId),
    /// The command names no jurisdiction and contains no records.
    Nobody,
    /// The command belongs to the directory.
    Directory,
    /// The bytes do not decode as any command.
    Malformed,
    /// The command is a list with one block of each of these sessions.
    Blocks(Vec<SessionId>),
}

/// Determines the owner of an encoded command from a shard's Raft log.
pub fn owner_of_command(bytes: &[u8]) -> CommandOwner {
    let Ok(command) = codec::decode::<Command>(bytes) else {
        return CommandOwner::Malformed;
    };

    match command.body {
        CommandBody::Signed { command, .. } => {
            codec::decode(&command).map_or(CommandOwner::Malformed, owner_of_body)
        }
        body => owner_of_body(body),
    }
}

/// Determines the owner of a command whose signature has been taken off.
fn owner_of_body(body: CommandBody) -> CommandOwner {
    match body {
        // A command has at most one signature.
        CommandBody::Signed { .. } => CommandOwner::Malformed,
        CommandBody::Genesis { shard, .. } => CommandOwner::Shard(shard),
        CommandBody::OpenSession { header } => CommandOwner::Opens(header.id(), header.body.shard),
        CommandBody::AppendBlock { block }
        | CommandBody::AppendRecords { block, .. }
        | CommandBody::AppendNumbers { block, .. }
        | CommandBody::AppendRanked { block, .. }
        | CommandBody::AppendSearchable { block, .. } => match BorrowedBlock::from_wire(&block) {
            Ok(block) => CommandOwner::Block(block.manifest.sid),
            Err(_) => CommandOwner::Malformed,
        },
        CommandBody::AppendBlocks(blocks) => blocks
            .iter()
            .map(|block| BorrowedBlock::from_wire(&block.wire).map(|block| block.manifest.sid))
            .collect::<Result<_, _>>()
            .map_or(CommandOwner::Malformed, CommandOwner::Blocks),
        CommandBody::FreezePart { request }
        | CommandBody::FreezeLivePart { request, .. }
        | CommandBody::FreezeExtendedPart { request, .. } => {
            CommandOwner::Jurisdiction(request.jurisdiction)
        }
        CommandBody::Enter(entry) => CommandOwner::Jurisdiction(entry.jurisdiction()),
        CommandBody::EnterWithFiles(entry) | CommandBody::EnterSearch(entry) => {
            CommandOwner::Jurisdiction(entry.order.request.jurisdiction)
        }
        CommandBody::EnterExtended(entry) => {
            CommandOwner::Jurisdiction(entry.0.order.request.jurisdiction)
        }
        CommandBody::EnterRetraction(retraction, _)
        | CommandBody::Retraction(RetractionStep::Enter(retraction, _)) => {
            CommandOwner::Jurisdiction(retraction.jurisdiction)
        }
        CommandBody::Retraction(RetractionStep::Copy(state)) => {
            CommandOwner::Jurisdiction(state.retraction.jurisdiction)
        }
        // All holds of a list come from one home group.
        CommandBody::ProveHome(HomeProof::Holds(holds)) => match holds.first() {
            Some(hold) => CommandOwner::Jurisdiction(hold.order.jurisdiction),
            None => CommandOwner::Nobody,
        },
        CommandBody::EraseSubject { shard, .. }
        | CommandBody::DeleteAccount { shard, .. }
        | CommandBody::EndNumbers { shard, .. }
        | CommandBody::ReportEndings { shard, .. }
        | CommandBody::KeepEndings { shard, .. }
        | CommandBody::DeleteAccountAt { shard, .. }
        | CommandBody::KeepRecords { shard, .. }
        | CommandBody::AllowDeletion { shard, .. } => CommandOwner::Shard(shard),
        CommandBody::InstallCertificate { certificate } => {
            CommandOwner::Jurisdiction(certificate.body.jurisdiction)
        }
        // There is no wildcard, so that a new command cannot escape the check unnoticed.
        CommandBody::EnrolEdge { .. }
        | CommandBody::RevokeEdge { .. }
        | CommandBody::EnrolRecipient { .. }
        | CommandBody::RevokeRecipient { .. }
        | CommandBody::EnrolIntake { .. }
        | CommandBody::RevokeIntake { .. }
        | CommandBody::SetPolicy { .. }
        | CommandBody::CallForKeys(..)
        | CommandBody::OfferKeys { .. }
        | CommandBody::SignCertificate { .. }
        | CommandBody::AcknowledgeSession { .. }
        | CommandBody::Unused14(..)
        | CommandBody::Decide { .. }
        | CommandBody::RecordRelease { .. }
        | CommandBody::RefuseRelease { .. }
        | CommandBody::RecallRequest { .. }
        | CommandBody::RecordDelivery { .. }
        | CommandBody::Freeze { .. }
        | CommandBody::Unfreeze
        | CommandBody::SetPartitions { .. }
        | CommandBody::MirrorHome(..)
        | CommandBody::RecordRoots { .. }
        | CommandBody::Unused27(..)
        | CommandBody::Unused28(..)
        | CommandBody::Assess { .. }
        | CommandBody::StateCase { .. }
        | CommandBody::EndOrder(..)
        | CommandBody::DecidePanel { .. }
        | CommandBody::PassTime
        | CommandBody::EnrolPanel { .. }
        | CommandBody::RevokePanel { .. }
        | CommandBody::ProposeChange(..)
        | CommandBody::ConfirmChange { .. }
        | CommandBody::StatePolicy(..)
        | CommandBody::Settle
        | CommandBody::Unused39(..)
        | CommandBody::DecideHold { .. }
        | CommandBody::LinkHold { .. }
        | CommandBody::CancelHold { .. }
        | CommandBody::Unused43(..)
        | CommandBody::BeginAnew { .. }
        | CommandBody::SignContinuation { .. }
        | CommandBody::RefuseRequest { .. }
        | CommandBody::OpenReportPeriod
        | CommandBody::ClosePeriod { .. }
        | CommandBody::RecordErasure { .. }
        | CommandBody::ShredPeriod { .. }
        | CommandBody::RecordRefusal { .. }
        | CommandBody::ChangeRoster(..)
        | CommandBody::EndPeriod { .. }
        | CommandBody::Vouch { .. }
        | CommandBody::SweepAndLog
        | CommandBody::CountBlocks
        | CommandBody::Adopt(..)
        | CommandBody::IndexPeriods
        | CommandBody::Forget
        | CommandBody::Pad { .. }
        | CommandBody::LogLookup { .. }
        | CommandBody::LogAnswer { .. }
        | CommandBody::DecideByPasskey { .. }
        | CommandBody::ProposeSeals(..)
        | CommandBody::LookAgain(..)
        | CommandBody::LogLookups { .. }
        | CommandBody::EnrolPanelPasskey { .. }
        | CommandBody::DecidePanelByPasskey { .. }
        | CommandBody::StateByPasskey { .. }
        | CommandBody::KeepFilePart { .. }
        | CommandBody::PublishSigners(..)
        | CommandBody::ConsentToDeletion
        | CommandBody::PurgeErased
        | CommandBody::CopyRosterUpdate(..)
        | CommandBody::ProveHome(HomeProof::Unfreeze(_) | HomeProof::Policy(_))
        | CommandBody::DecideHoldByPasskey(..)
        | CommandBody::ChangeByPasskey { .. }
        | CommandBody::KeepObjection { .. }
        | CommandBody::DeclareTheft(..)
        | CommandBody::RecordLoss { .. }
        | CommandBody::Grow { .. }
        | CommandBody::CopyLayout(..)
        | CommandBody::NoteRequest(..)
        | CommandBody::PublishExtendedSigners(..)
        | CommandBody::AcceptEndings(..)
        | CommandBody::ConfirmEndings
        | CommandBody::ReserveKeys(..)
        | CommandBody::CallWithReserves(..)
        | CommandBody::Residency(..)
        | CommandBody::Retraction(RetractionStep::Decide(_) | RetractionStep::Delete)
        | CommandBody::DeclareLoss(..) => CommandOwner::Nobody,
    }
}

/// Determines the owner of an encoded command from the directory's Raft log. Bytes that are not a
/// directory command are examined as a shard's command.
pub fn owner_of_directory_command(bytes: &[u8]) -> CommandOwner {
    match codec::decode::<DirectoryCommand>(bytes) {
        Ok(_) => CommandOwner::Directory,
        Err(_) => owner_of_command(bytes),
    }
}

/// Returns whether a store has this session. If so, the session's blocks belong to the store's
/// shard.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn holds_session(store: &dyn ReadStore, sid: &SessionId) -> Result<bool, StoreError> {
    Ok(sessions::locate_session(store, sid)?.is_some())
}

/// Finds a stored session whose header names a shard other than `expected`. Such a session's
/// records do not belong in this store.
///
/// # Errors
/// [`StoreError`] when the disk fails or a header does not decode.
pub fn foreign_session(
    store: &dyn ReadStore,
    expected: ShardId,
) -> Result<Option<(SessionId, ShardId)>, StoreError> {
    let kind = headers(0).kind;
    for table in store
        .tables()?
        .into_iter()
        .filter(|table| table.kind == kind)
    {
        for row in rows_between(store, table, Vec::new(), None, PAGE) {
            let header = SessionHeader::from_bytes(&row?.1)
                .map_err(|error| StoreError(format!("a session's header: {error}")))?;
            if header.body.shard != expected {
                return Ok(Some((header.id(), header.body.shard)));
            }
        }
    }
    Ok(None)
}
