//! The entry point of a shard's state machine. It decodes a command, returns the earlier outcome if
//! the command is a retry, and otherwise converts it to its job, carries that out and remembers its
//! outcome. Blocks of records take a shorter path.

use std::cell::Cell;

use bailiwick_types::limits::ENTRY_BLOCKS;
use bailiwick_types::store::{StoreError, WriteStore};
use bailiwick_types::{CommandKey, Name, Timestamp, codec};

use crate::administration::{
    changes, consents, enrolment, freeze, genesis, passkey_changes, residency, root, signed, thefts,
};
use crate::adoption::adopt;
use crate::clock_jump::ClockJump;
use crate::compat::adopted::adopted;
use crate::compat::unknown::{ShardHead, check_undecodable};
use crate::compat::wire::{Command, CommandBody};
use crate::compat::{Feature, has_feature};
use crate::job::Job;
use crate::job::block_commands::{ListCommand, single_block, single_outcome};
use crate::job::conversion::into_job;
use crate::keys::{certificates, reserves, rosters};
use crate::machine::{Machine, Stop};
use crate::outcome::{BlockStored, Outcome};
use crate::partitioning::roots;
use crate::partitions::{self, growth};
use crate::records::blocks::{self, IncomingBlock};
use crate::records::numbers::{endings, reports, unconfirmed};
use crate::records::{indexes, lookups, sessions, stored_blocks};
use crate::rejection::{BlockRejection, ContinuationRejection, Rejection};
use crate::report::tally;
use crate::requests::{
    self, decisions, delivery, entry, file_parts, intake_notes, objections, order_endings, parts,
    releases, second_looks, timers, triage, triage_people,
};
use crate::retention::{self, partitioned, subject_erasure};
use crate::state::idempotency::{KeyStatus, command_digest, recall, remember};
use crate::state::rows::{ShardState, read, write};
use crate::state::tables::STATE;
use crate::{continuation, ended_cases, holds, losses, padding, period_end, retractions};

/// Applies one encoded [`Command`] at the log time `stamp`, and returns the encoded [`Outcome`].
///
/// The result depends only on the store and the arguments. Bytes that do not decode are rejected as
/// [`Rejection::Malformed`]. A rejected command changes nothing.
///
/// # Errors
/// [`StoreError`] when the disk fails, or for a command of a newer build.
pub fn apply(
    store: &mut dyn WriteStore,
    stamp: Timestamp,
    command: &[u8],
) -> Result<Vec<u8>, StoreError> {
    match decode_and_apply(store, stamp, command) {
        Ok(outcome) => Ok(outcome),
        Err(Stop::Rejected(rejection)) => Ok(Outcome::Rejected(rejection).to_bytes()),
        Err(Stop::Store(error)) => Err(error),
    }
}

fn decode_and_apply(
    store: &mut dyn WriteStore,
    stamp: Timestamp,
    command: &[u8],
) -> Result<Vec<u8>, Stop> {
    if let Some(ListCommand { salt, by, blocks }) = ListCommand::decode(command) {
        if !(1..=ENTRY_BLOCKS).contains(&blocks.len()) {
            return Err(Rejection::Malformed.into());
        }
        let blocks = blocks.iter().map(IncomingBlock::try_from);
        let results = apply_blocks(store, stamp, by, salt, blocks)?;
        return Ok(Outcome::BlocksStored(results).to_bytes());
    }

    let Ok(command) = codec::decode::<Command>(command) else {
        check_undecodable::<ShardHead, CommandBody>(command, adopted(store)?)?;
        return Err(Rejection::Malformed.into());
    };
    if let Some(block) = single_block(&command.body) {
        let results = apply_blocks(store, stamp, command.by, command.salt, [Ok(block)])?;
        return Ok(single_outcome(results).to_bytes());
    }
    if command.body.is_unreadable_by_earlier_builds()
        || (command.body.freezes_search() && !has_feature(store, Feature::PartitionedSearches)?)
    {
        return Err(Rejection::Malformed.into());
    }

    apply_command(store, stamp, command)
}

/// Stores blocks, and returns the result for each. The shard's state is read and written once for
/// all of them.
///
/// A resent block is recognised by its manifest. Remembering the outcome, as for other commands,
/// would cost a row for each command.
fn apply_blocks<'a>(
    store: &mut dyn WriteStore,
    stamp: Timestamp,
    by: Name,
    salt: [u8; 32],
    list: impl IntoIterator<Item = Result<IncomingBlock<'a>, BlockRejection>>,
) -> Result<Vec<Result<BlockStored, Rejection>>, Stop> {
    let state: ShardState = read(store, STATE, &[])?.ok_or(Rejection::NotInitialised)?;
    if state.leaves == 0 {
        return Err(ContinuationRejection::Closed.into());
    }

    let stamp = stamp.max(state.last_stamp);
    let jump = if ClockJump::is_jump(state.last_stamp, stamp) {
        ClockJump::at(store, state.last_stamp, stamp)?
    } else {
        None
    };

    let mut machine = Machine {
        store,
        state,
        stamp,
        jump,
        by,
        salt,
        logged: 0,
        adopted: Cell::new(None),
    };

    let mut results = Vec::new();
    for block in list {
        let stored = block
            .map_err(Stop::from)
            .and_then(|block| blocks::append(&mut machine, &block, retention::late::choose));
        results.push(match stored {
            Ok(stored) => Ok(stored),
            Err(Stop::Rejected(rejection)) => Err(rejection),
            Err(failure @ Stop::Store(_)) => return Err(failure),
        });
    }

    if results.iter().any(Result::is_ok) {
        save_state(machine, false)?;
    }

    Ok(results)
}

fn apply_command(
    store: &mut dyn WriteStore,
    stamp: Timestamp,
    command: Command,
) -> Result<Vec<u8>, Stop> {
    // A survivor that has received nothing, or whose log is closed, has lost writes too.
    if let CommandBody::RecordLoss { from } = command.body {
        losses::apply(store, from)?;
        return Ok(Outcome::Accepted.to_bytes());
    }

    let state = match (read::<ShardState>(store, STATE, &[])?, &command.body) {
        // An initialised shard has no leaves only while its audit log waits to be continued under a
        // new origin.
        (Some(state), body) if state.leaves == 0 => match body {
            CommandBody::SignContinuation { .. } => state,
            _ => return Err(ContinuationRejection::Closed.into()),
        },
        (Some(state), _) => state,
        (
            None,
            CommandBody::Genesis {
                cluster,
                shard,
                origin,
            },
        ) => genesis::first_state(*cluster, *shard, origin)?,
        (None, _) => return Err(Rejection::NotInitialised.into()),
    };

    let digest = command_digest(&command.body).ok_or(Rejection::Malformed)?;

    // Fail if the shard has adopted a command version that is too new for this build.
    let version = adopted(store)?;
    match recall(store, &command.key, &digest)? {
        KeyStatus::New => {}
        KeyStatus::Same(outcome) => return Ok(outcome),
        KeyStatus::Other => return Err(Rejection::KeyReused.into()),
    }

    let stamp = stamp.max(state.last_stamp);
    let jump = ClockJump::at(store, state.last_stamp, stamp)?;
    let mut machine = Machine {
        store,
        state,
        stamp,
        jump,
        by: command.by,
        salt: command.salt,
        logged: 0,
        adopted: Cell::new(Some(version)),
    };

    let (body, signature) = signed::check(&mut machine, command.body)?;
    let job = into_job(&machine, body)?;

    // A restore applies this job itself, before the group resumes its work.
    let is_offline = matches!(job, Job::BeginAnew { .. });
    let outcome = dispatch(&mut machine, command.key, job)?.to_bytes();
    if let Some(signature) = signature {
        signature.spend(&mut machine)?;
    }

    let remembered = &mut machine.state.remembered;
    remember(machine.store, remembered, &command.key, digest, &outcome)?;
    save_state(machine, is_offline)?;
    Ok(outcome)
}

/// Writes the rows that every successful command updates.
fn save_state(machine: Machine<'_>, is_offline: bool) -> Result<(), StoreError> {
    let Machine {
        store,
        mut state,
        stamp,
        jump,
        ..
    } = machine;
    if let Some(jump) = jump {
        jump.save_if_new(store, stamp)?;
    }
    if !is_offline {
        losses::close(store, stamp)?;
    }
    state.last_stamp = stamp;
    write(store, STATE, &[], &state)
}

/// Hands a job to the module that carries it out.
fn dispatch(machine: &mut Machine<'_>, key: CommandKey, job: Job) -> Result<Outcome, Stop> {
    if job.is_home_only() {
        machine.check_home()?;
    }

    match job {
        Job::Genesis {
            cluster,
            shard,
            origin,
        } => genesis::genesis(machine, cluster, shard, origin),
        Job::Enrol(kind, enrolled) => enrolment::enrol(machine, kind, enrolled),
        Job::Revoke(kind, name) => enrolment::revoke(machine, kind, name),
        Job::RevokePanel(name) => enrolment::revoke_panel(machine, name),
        Job::SetPolicy { digest, version } => enrolment::set_policy(machine, digest, version),
        Job::StatePolicy(statement) => changes::state_policy(machine, statement),
        Job::ProposeChange(change) => changes::propose(machine, *change),
        Job::ConfirmChange(change) => changes::confirm(machine, change),
        Job::ChangeByPasskey { change, consent } => {
            passkey_changes::apply(machine, change.map(|change| *change), &consent)
        }
        Job::Settle => {
            changes::settle(machine)?;
            holds::expire(machine)?;
            Ok(Outcome::Accepted)
        }
        Job::Freeze { reason } => freeze::freeze(machine, reason),
        Job::Unfreeze => consents::unfreeze(machine),
        Job::PublishSigners(roster) => root::publish(machine, *roster),
        Job::ConsentToDeletion => consents::consent_to_deletion(machine),
        Job::Residency(step) => residency::apply(machine, step),
        Job::DeclareTheft(theft) => thefts::declare(machine, theft),
        Job::DeclareLoss(since) => losses::declare(machine, since),
        Job::Adopt(version) => {
            let had_late_undoing = machine.has(Feature::LateUndoing)?;
            let had_waiting_holds = machine.has(Feature::WaitingHolds)?;
            let outcome = adopt(machine, version)?;
            if !had_late_undoing && machine.has(Feature::LateUndoing)? {
                retractions::follow_earlier_undoings(machine)?;
            }
            if !had_waiting_holds && machine.has(Feature::WaitingHolds)? {
                holds::protect_waiting(machine)?;
            }
            Ok(outcome)
        }

        Job::CallForKeys(plan, absent) => certificates::call_for_keys(machine, key, plan, absent),
        Job::ReserveKeys(reserve) => reserves::replace(machine, &reserve),
        Job::OfferKeys(offer) => certificates::offer_keys(machine, offer),
        Job::SignCertificate(certificate, signature) => {
            certificates::sign_certificate(machine, certificate, signature)
        }
        Job::ChangeRoster(update) => rosters::change(machine, *update),
        Job::ClosePeriod(kid) => period_end::close(machine, kid),
        Job::RecordErasure(step) => period_end::record(machine, step),
        Job::ShredPeriod(kid, groups) => period_end::shred(machine, kid, groups),

        Job::OpenSession(header) => sessions::open(machine, header),
        Job::AcknowledgeSession(acknowledgement) => {
            sessions::acknowledge(machine, &acknowledgement)
        }
        Job::EndNumbers { shard, endings } => endings::end(machine, shard, &endings),
        Job::ReportEndings {
            shard,
            backend,
            endings,
        } => reports::record(machine, shard, backend.as_ref(), &endings),
        Job::KeepEndings {
            shard,
            backend,
            endings,
        } => reports::keep(machine, shard, backend.as_ref(), &endings),
        Job::AcceptEndings(until) => unconfirmed::accept(machine, until),
        Job::ConfirmEndings => unconfirmed::confirm(machine),
        Job::CountBlocks => stored_blocks::begin(machine),
        Job::IndexPeriods => indexes::build(machine),
        Job::LogLookups { case, accounts } => lookups::log(machine, case, accounts),

        Job::EnterOrder {
            order,
            files,
            file_limit,
            extensions,
        } => entry::enter_order(machine, *order, &files, file_limit, extensions.as_ref()),
        Job::KeepNote(request, note) => intake_notes::store_note(machine, request, note),
        Job::KeepFilePart(request, part) => file_parts::store_part(machine, request, &part),
        Job::Assess { assessment, turn } => triage::assess(machine, assessment, turn),
        Job::RefuseRequest(assessment) => triage::refuse(machine, assessment),
        Job::StateCase {
            statement,
            service,
            rules,
        } => triage_people::record_statement(machine, *statement, service, rules),
        Job::EndOrder(ending) => order_endings::record(machine, *ending),
        Job::DecidePanel(decision) => triage_people::decide(machine, *decision),
        Job::Decide(approval) => decisions::decide(machine, *approval),
        Job::LookAgain(look) => second_looks::look_again(machine, *look),
        Job::KeepObjection {
            request,
            role,
            slot,
            sealed,
        } => objections::store_objection(machine, request, role, slot, &sealed),
        Job::RecordRelease(intent) => releases::record(machine, intent),
        Job::RefuseRelease(refusal, signature) => {
            releases::refuse(machine, refusal, signature.as_ref())
        }
        Job::RecordRefusal(refusal) => releases::record_refusal(machine, *refusal),
        Job::RecallRequest { request, reason } => {
            requests::recall::recall(machine, request, reason)
        }
        Job::RecordDelivery { request, count } => delivery::deliver(machine, request, count),
        Job::LogAnswer { request, manifest } => delivery::log_answer(machine, request, manifest),
        Job::PassTime => timers::fire_due_timers(machine),

        Job::EnterHold(order, origin) => entry::enter_hold(machine, *order, origin),
        Job::DecideHold(decision) if decision.is_by_passkey() => {
            holds::signers::decide_by_passkey(machine, *decision)
        }
        Job::DecideHold(decision) => holds::decide(machine, *decision),
        Job::LinkHold(hold, request) => holds::link(machine, hold, request),
        Job::CancelHold(hold) => holds::cancel(machine, hold),

        Job::SweepAndLog => retention::sweep(machine),
        Job::EraseSubject(shard, subject) => {
            subject_erasure::erase_subject(machine, shard, subject)
        }
        Job::DeleteAccount {
            shard,
            backend,
            subject,
            at,
        } => subject_erasure::delete_account(machine, shard, backend.as_ref(), subject, at),
        Job::PurgeErased => retention::purge::step(machine),
        Job::Retraction(step) => retractions::apply(machine, step),
        Job::EnterRetraction(retraction, size) => {
            retractions::enter_sized(machine, *retraction, size)
        }
        Job::Forget => ended_cases::forget(machine),

        Job::SetPartitions { count } => partitions::set_count(machine, count),
        Job::Grow(count, first_at) => growth::grow(machine, count, first_at),
        Job::CopyLayout(copied) => growth::copy(machine, copied),
        Job::MirrorHome(home) => partitions::mirror(machine, home),
        Job::InstallCertificate(certificate) => partitions::install(machine, *certificate),
        Job::CopyRosterUpdate(update) => rosters::copy(machine, *update),
        Job::ProveHome(proof) => partitions::proofs::accept(machine, proof),
        Job::FreezePart {
            request,
            spent,
            extensions,
        } => parts::freeze(machine, &request, &spent, extensions.as_ref()),
        Job::RecordRoots(roots) => roots::record_roots(machine, roots),
        Job::KeepRecords(shard, scopes) => partitioned::keep(machine, shard, scopes),
        Job::AllowDeletion {
            shard,
            leaves,
            policy,
        } => partitioned::allow(machine, shard, leaves, policy),

        Job::BeginAnew { reason } => continuation::begin_anew(machine, reason),
        Job::SignContinuation(statement, signature) => {
            continuation::sign(machine, *statement, signature)
        }
        Job::Pad { end, step } => padding::pad(machine, end, step),
        Job::OpenReportPeriod => tally::open_period(machine),
    }
}
