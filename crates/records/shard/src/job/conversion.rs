//! Converts a command from the Raft log into its [`Job`].
//!
//! A stored log may have a command that was rejected because its content could not be read. A
//! replay must reject it with the same outcome, so the order of the checks matters:
//!
//! 1. [`CommandBody::is_unreadable_by_earlier_builds`] applies before the shard's state is read.
//! 2. [`check_content`] applies after a retry has been recognised and the signature verified.

use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::extensions::RequestExtensions;
use bailiwick_envelope::found::FOUND_FILE;
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_policy::intake_note::INTAKE_NOTE_FILE;
use bailiwick_types::codec;

use super::Job;
use crate::administration::enrolment::Kind;
use crate::compat::adopted::adopted;
use crate::compat::wire::{CommandBody, has_seals};
use crate::compat::{Feature, StatementRules};
use crate::machine::{Machine, Stop};
use crate::payloads::{Entry, OrderWithFiles};
use crate::period_end::Groups;
use crate::rejection::Rejection;
use crate::retention::subject_erasure::DeletedAt;

impl CommandBody {
    /// Returns whether the command fixes a partition's part of a search. Until the group has
    /// [`Feature::PartitionedSearches`], it is rejected like a command that does not decode.
    pub(crate) fn freezes_search(&self) -> bool {
        matches!(self, Self::FreezePart { request } if request.purpose == Purpose::Search)
    }

    /// Returns whether the command carries a search, or a statement or panel decision signed with a
    /// passkey, in a variant that predates them. In a stored log, such a command was rejected
    /// before any other check, so a replay must do the same.
    pub(crate) fn is_unreadable_by_earlier_builds(&self) -> bool {
        let is_search = |request: &DisclosureRequest| request.purpose == Purpose::Search;
        match self {
            Self::Enter(Entry::Order(order) | Entry::Correction(order)) => {
                is_search(&order.request)
            }
            Self::EnterWithFiles(entry) => is_search(&entry.order.request),
            Self::FreezeLivePart { request, .. } => is_search(request),
            Self::DecidePanel { decision } => decision.is_by_passkey(),
            Self::StateCase { statement } | Self::Vouch { statement } => statement.is_by_passkey(),
            _ => false,
        }
    }
}

/// Rejects content that its variant may not carry, or that needs a feature which the shard has not
/// adopted.
fn check_content(machine: &Machine<'_>, body: &CommandBody) -> Result<(), Stop> {
    if body.has_newer_passkey() && !machine.has(Feature::NewerPasskeys)? {
        return Err(Rejection::Malformed.into());
    }

    let is_malformed = match body {
        CommandBody::Decide { approval } if approval.is_by_passkey() => {
            return Err(Rejection::Malformed.into());
        }
        CommandBody::ProposeChange(change) => has_seals(change),
        CommandBody::DecideHoldByPasskey(decision) => {
            !decision.is_by_passkey() || !machine.has(Feature::OfficePasskeys)?
        }
        CommandBody::ChangeByPasskey { .. } => !machine.has(Feature::OfficePasskeys)?,
        _ => false,
    };

    if is_malformed {
        // Only the home group looks into these three commands. Other partitions answer `NotHome`.
        machine.check_home()?;
        return Err(Rejection::Malformed.into());
    }

    Ok(())
}

/// Checks a command's content and returns its job. The command's signature must have been removed.
pub(crate) fn into_job(machine: &Machine<'_>, body: CommandBody) -> Result<Job, Stop> {
    use CommandBody as Wire;

    check_content(machine, &body)?;
    Ok(match body {
        Wire::Unused14(none)
        | Wire::Unused27(none)
        | Wire::Unused28(none)
        | Wire::Unused39(none)
        | Wire::Unused43(none) => match none {},
        // `signed::check` has removed the only wrapper that a command may have.
        Wire::Signed { .. } => return Err(Rejection::Malformed.into()),
        // `apply` stores blocks without a job, and no signed command may contain them.
        Wire::AppendBlock { .. }
        | Wire::AppendRecords { .. }
        | Wire::AppendSearchable { .. }
        | Wire::AppendNumbers { .. }
        | Wire::AppendRanked { .. }
        | Wire::AppendBlocks(_) => return Err(Rejection::Malformed.into()),

        // These variants share a job.
        Wire::EnrolEdge { edge: name, key } => {
            Job::Enrol(Kind::Edge, Enrolment::Edge { name, key })
        }
        Wire::EnrolRecipient {
            name,
            key,
            certificate,
        } => Job::Enrol(
            Kind::Recipient,
            Enrolment::Recipient {
                name,
                key,
                certificate,
            },
        ),
        Wire::EnrolIntake { name } => Job::Enrol(Kind::Intake, Enrolment::Intake { name }),
        Wire::EnrolPanel { name, seat, key } => {
            Job::Enrol(Kind::Panel, Enrolment::Panel { name, seat, key })
        }
        Wire::EnrolPanelPasskey { name, seat, key } => {
            Job::Enrol(Kind::PanelPasskey, Enrolment::Panel { name, seat, key })
        }
        Wire::RevokeEdge { edge } => Job::Revoke(Kind::Edge, edge),
        Wire::RevokeRecipient { name } => Job::Revoke(Kind::Recipient, name),
        Wire::RevokeIntake { name } => Job::Revoke(Kind::Intake, name),
        Wire::ProposeChange(change) | Wire::ProposeSeals(change) => Job::ProposeChange(change),
        Wire::ShredPeriod { kid } => Job::ShredPeriod(kid, Groups::One),
        Wire::EndPeriod { kid } => Job::ShredPeriod(kid, Groups::Several),
        Wire::DeleteAccount {
            shard,
            subject,
            last,
        } => Job::DeleteAccount {
            shard,
            backend: None,
            subject,
            at: DeletedAt::Minute(last),
        },
        Wire::DeleteAccountAt {
            shard,
            backend,
            subject,
            at,
            covers_stored,
        } => Job::DeleteAccount {
            shard,
            backend,
            subject,
            at: if covers_stored {
                DeletedAt::Call(at)
            } else {
                DeletedAt::Stated(at)
            },
        },
        Wire::LogLookup { case } => Job::LogLookups { case, accounts: 1 },
        Wire::LogLookups { case, accounts } => Job::LogLookups { case, accounts },
        Wire::Enter(Entry::Order(order) | Entry::Correction(order)) => Job::EnterOrder {
            order,
            files: Vec::new(),
            file_limit: FOUND_FILE,
            extensions: None,
        },
        Wire::EnterWithFiles(entry) => enter_with_files(*entry, FOUND_FILE, None),
        // A search's follow-up may have one more file, which shows the subject that it found.
        Wire::EnterSearch(entry) => enter_with_files(*entry, FOUND_FILE + 1, None),
        Wire::EnterExtended(extended) => {
            let (entry, extensions) = *extended;
            enter_with_files(entry, FOUND_FILE + 1, Some(extensions))
        }
        Wire::NoteRequest(request, note) => Job::KeepNote(request, Some(note)),
        Wire::KeepFilePart { request, part }
            if (part.number, part.part) == (INTAKE_NOTE_FILE, 0)
                && machine.has(Feature::PseudonymKeys)? =>
        {
            Job::KeepNote(request, codec::decode(&part.bytes).ok())
        }
        Wire::PublishSigners(roster) => Job::PublishSigners(Box::new((*roster).into())),
        Wire::PublishExtendedSigners(roster) => Job::PublishSigners(roster),
        Wire::StateCase { statement } => Job::StateCase {
            statement,
            service: None,
            rules: StatementRules::for_plain_statement(adopted(machine.reader())?),
        },
        Wire::Vouch { statement } => Job::StateCase {
            statement,
            service: None,
            rules: StatementRules::for_vouching(adopted(machine.reader())?),
        },
        Wire::StateByPasskey { statement, service } => Job::StateCase {
            statement,
            service,
            rules: StatementRules::for_vouching(adopted(machine.reader())?),
        },
        Wire::DecidePanel { decision } | Wire::DecidePanelByPasskey { decision } => {
            Job::DecidePanel(decision)
        }
        Wire::Decide { approval } | Wire::DecideByPasskey { approval } => Job::Decide(approval),
        Wire::DecideHold { decision } => Job::DecideHold(Box::new(decision.into())),
        Wire::DecideHoldByPasskey(decision) => Job::DecideHold(decision),
        Wire::FreezePart { request } => Job::FreezePart {
            request,
            spent: Vec::new(),
            extensions: None,
        },
        Wire::FreezeLivePart { request, spent } => Job::FreezePart {
            request,
            spent,
            extensions: None,
        },
        Wire::FreezeExtendedPart {
            request,
            spent,
            extensions,
        } => Job::FreezePart {
            request,
            spent,
            extensions: Some(extensions),
        },

        // Each of these has a job of its own.
        Wire::Genesis {
            cluster,
            shard,
            origin,
        } => Job::Genesis {
            cluster,
            shard,
            origin,
        },
        Wire::RevokePanel { name } => Job::RevokePanel(name),
        Wire::SetPolicy { digest, version } => Job::SetPolicy { digest, version },
        Wire::StatePolicy(statement) => Job::StatePolicy(statement),
        Wire::ConfirmChange { change } => Job::ConfirmChange(change),
        Wire::ChangeByPasskey { change, consent } => Job::ChangeByPasskey { change, consent },
        Wire::Settle => Job::Settle,
        Wire::Freeze { reason } => Job::Freeze { reason },
        Wire::Unfreeze => Job::Unfreeze,
        Wire::DeclareTheft(theft) => Job::DeclareTheft(theft),
        Wire::EndOrder(ending) => Job::EndOrder(ending),
        Wire::DeclareLoss(since) => Job::DeclareLoss(since),
        // `apply` has already handled this command, unless it came inside a signed one.
        Wire::RecordLoss { .. } => return Err(Rejection::Malformed.into()),
        Wire::ConsentToDeletion => Job::ConsentToDeletion,
        Wire::Residency(step) => Job::Residency(step),
        Wire::Adopt(version) => Job::Adopt(version),
        Wire::CallForKeys(plan) => Job::CallForKeys(plan, Vec::new()),
        Wire::CallWithReserves(plan, absent) => Job::CallForKeys(plan, absent),
        Wire::ReserveKeys(reserve) => Job::ReserveKeys(reserve),
        Wire::OfferKeys { offer } => Job::OfferKeys(offer),
        Wire::SignCertificate {
            certificate,
            signature,
        } => Job::SignCertificate(certificate, signature),
        Wire::ChangeRoster(update) => Job::ChangeRoster(update),
        Wire::ClosePeriod { kid } => Job::ClosePeriod(kid),
        Wire::RecordErasure { step } => Job::RecordErasure(step),
        Wire::OpenSession { header } => Job::OpenSession(header),
        Wire::AcknowledgeSession { acknowledgement } => Job::AcknowledgeSession(acknowledgement),
        Wire::EndNumbers { shard, endings } => Job::EndNumbers { shard, endings },
        Wire::ReportEndings {
            shard,
            backend,
            endings,
        } => Job::ReportEndings {
            shard,
            backend,
            endings,
        },
        Wire::CountBlocks => Job::CountBlocks,
        Wire::IndexPeriods => Job::IndexPeriods,
        Wire::KeepFilePart { request, part } => Job::KeepFilePart(request, part),
        Wire::Assess { assessment, turn } => Job::Assess { assessment, turn },
        Wire::RefuseRequest { assessment } => Job::RefuseRequest(assessment),
        Wire::LookAgain(look) => Job::LookAgain(look),
        Wire::KeepObjection {
            request,
            seat: (role, slot),
            sealed,
        } => Job::KeepObjection {
            request,
            role,
            slot,
            sealed,
        },
        Wire::RecordRelease { intent } => Job::RecordRelease(intent),
        Wire::RefuseRelease { refusal, signature } => Job::RefuseRelease(refusal, signature),
        Wire::RecordRefusal { refusal } => Job::RecordRefusal(refusal),
        Wire::RecallRequest { request, reason } => Job::RecallRequest { request, reason },
        Wire::RecordDelivery { request, count } => Job::RecordDelivery { request, count },
        Wire::LogAnswer { request, manifest } => Job::LogAnswer { request, manifest },
        Wire::PassTime => Job::PassTime,
        Wire::Enter(Entry::Hold { order, origin }) => Job::EnterHold(order, origin),
        Wire::LinkHold { hold, request } => Job::LinkHold(hold, request),
        Wire::CancelHold { hold } => Job::CancelHold(hold),
        Wire::SweepAndLog => Job::SweepAndLog,
        Wire::EraseSubject { shard, subject } => Job::EraseSubject(shard, subject),
        Wire::KeepEndings {
            shard,
            backend,
            endings,
        } => Job::KeepEndings {
            shard,
            backend,
            endings,
        },
        Wire::AcceptEndings(until) => Job::AcceptEndings(until),
        Wire::ConfirmEndings => Job::ConfirmEndings,
        Wire::Retraction(step) => Job::Retraction(step),
        Wire::EnterRetraction(retraction, size) => Job::EnterRetraction(retraction, size),
        Wire::PurgeErased => Job::PurgeErased,
        Wire::Forget => Job::Forget,
        Wire::Grow { count, first_at } => Job::Grow(count, first_at),
        Wire::CopyLayout(copied) => Job::CopyLayout(copied),
        Wire::SetPartitions { count } => Job::SetPartitions { count },
        Wire::MirrorHome(home) => Job::MirrorHome(home),
        Wire::InstallCertificate { certificate } => Job::InstallCertificate(certificate),
        Wire::CopyRosterUpdate(update) => Job::CopyRosterUpdate(update),
        Wire::ProveHome(proof) => Job::ProveHome(proof),
        Wire::RecordRoots { roots } => Job::RecordRoots(roots),
        Wire::KeepRecords { shard, kept } => Job::KeepRecords(shard, kept),
        Wire::AllowDeletion {
            shard,
            leaves,
            policy,
        } => Job::AllowDeletion {
            shard,
            leaves,
            policy,
        },
        Wire::BeginAnew { reason } => Job::BeginAnew { reason },
        Wire::SignContinuation {
            continuation,
            signature,
        } => Job::SignContinuation(continuation, signature),
        Wire::Pad { end, step } => Job::Pad { end, step },
        Wire::OpenReportPeriod => Job::OpenReportPeriod,
    })
}

fn enter_with_files(
    entry: OrderWithFiles,
    file_limit: u8,
    extensions: Option<RequestExtensions>,
) -> Job {
    Job::EnterOrder {
        order: Box::new(entry.order),
        files: entry.files,
        file_limit,
        extensions,
    }
}
