//! The entry point of a shard's state machine. It decodes a command, returns the earlier outcome if
//! the command is a retry, and otherwise checks it, writes its changes and remembers its outcome.

use bailiwick_types::store::{StoreError, WriteStore};
use bailiwick_types::{Timestamp, codec};

use crate::administration::enrolment::{self, Kind};
use crate::administration::{changes, consents, freeze, genesis, passkey_changes, root, signed};
use crate::command::{Command, CommandBody, has_seals};
use crate::holds;
use crate::keys::{certificates, rosters};
use crate::log::{continuation, padding};
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::partitions::{self, parts};
use crate::period_end::{self, Groups};
use crate::records::numbers::endings;
use crate::records::{blocks, indexes, lookups, sessions, stored_blocks};
use crate::rejection::{ContinuationRejection, Rejection};
use crate::report::tally;
use crate::requests::{
    self, decisions, delivery, entry, file_parts, releases, second_looks, timers, triage,
    triage_people,
};
use crate::retention::{self, ended_cases, partitioned, subject_erasure};
use crate::state::clock_jump::ClockJump;
use crate::state::idempotency::{Known, command_digest, recall, remember};
use crate::state::rows::{ShardState, read, write};
use crate::state::tables::STATE;
use crate::version::{ShardHead, adopt, adopted, unreadable};
use crate::view::Enrolled;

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
    let Ok(command) = codec::decode::<Command>(command) else {
        unreadable::<ShardHead, CommandBody>(command, adopted(store)?)?;
        return Ok(Outcome::Rejected(Rejection::Malformed).to_bytes());
    };
    if command.body.is_unread_before() {
        return Ok(Outcome::Rejected(Rejection::Malformed).to_bytes());
    }
    match apply_command(store, stamp, command) {
        Ok(outcome) => Ok(outcome),
        Err(Stop::Rejected(rejection)) => Ok(Outcome::Rejected(rejection).to_bytes()),
        Err(Stop::Store(error)) => Err(error),
    }
}

fn apply_command(
    store: &mut dyn WriteStore,
    stamp: Timestamp,
    command: Command,
) -> Result<Vec<u8>, Stop> {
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
    // A resent block is recognised by its manifest. Remembering its outcome, as for other commands,
    // would cost a row per block.
    let digest = match &command.body {
        CommandBody::AppendBlock { .. }
        | CommandBody::AppendRecords { .. }
        | CommandBody::AppendSearchable { .. }
        | CommandBody::AppendNumbers { .. } => None,
        body => Some(command_digest(body).ok_or(Rejection::Malformed)?),
    };
    if let Some(digest) = &digest {
        // Fail if the shard has adopted a command version that is too new for this build. Blocks
        // skip this read because they are so frequent.
        adopted(store)?;
        match recall(store, &command.key, digest)? {
            Known::New => {}
            Known::Same(outcome) => return Ok(outcome),
            Known::Other => return Err(Rejection::KeyReused.into()),
        }
    }
    let stamp = stamp.max(state.last_stamp);
    let jump = if digest.is_some() || ClockJump::is_one(state.last_stamp, stamp) {
        ClockJump::at(store, state.last_stamp, stamp)?
    } else {
        None
    };
    let mut machine = Machine {
        store,
        state,
        stamp,
        jump,
        by: command.by,
        salt: command.salt,
        logged: 0,
    };
    let (body, signature) = signed::check(&mut machine, command.body)?;
    let outcome = dispatch(&mut machine, command.key, body)?.to_bytes();
    if let Some(signature) = signature {
        signature.spend(&mut machine)?;
    }
    let Machine {
        store, mut state, ..
    } = machine;
    if let Some(digest) = digest {
        remember(store, &mut state.remembered, &command.key, digest, &outcome)?;
    }
    if let Some(jump) = jump {
        jump.keep(store, stamp)?;
    }
    state.last_stamp = stamp;
    write(store, STATE, &[], &state)?;
    Ok(outcome)
}

fn dispatch(
    machine: &mut Machine<'_>,
    key: bailiwick_types::CommandKey,
    body: CommandBody,
) -> Result<Outcome, Stop> {
    use CommandBody as Body;
    if body.has_newer_passkey() && adopted(machine.reader())? < crate::version::NEWER_PASSKEYS {
        return Err(Rejection::Malformed.into());
    }
    if body.is_of_home() {
        machine.check_home()?;
    }
    match body {
        Body::Genesis {
            cluster,
            shard,
            origin,
        } => genesis::genesis(machine, cluster, shard, origin),
        Body::EnrolEdge { edge: name, key } => {
            enrolment::enrol(machine, Kind::Edge, Enrolled::Edge { name, key })
        }
        Body::RevokeEdge { edge } => enrolment::revoke(machine, Kind::Edge, edge),
        Body::EnrolRecipient {
            name,
            key,
            certificate,
        } => {
            let enrolled = Enrolled::Recipient {
                name,
                key,
                certificate,
            };
            enrolment::enrol(machine, Kind::Recipient, enrolled)
        }
        Body::RevokeRecipient { name } => enrolment::revoke(machine, Kind::Recipient, name),
        Body::EnrolIntake { name } => {
            enrolment::enrol(machine, Kind::Intake, Enrolled::Intake { name })
        }
        Body::RevokeIntake { name } => enrolment::revoke(machine, Kind::Intake, name),
        Body::SetPolicy { digest, version } => enrolment::set_policy(machine, digest, version),
        Body::CallForKeys(plan) => certificates::call_for_keys(machine, key, plan),
        Body::OfferKeys { offer } => certificates::offer_keys(machine, offer),
        Body::SignCertificate {
            certificate,
            signature,
        } => certificates::sign_certificate(machine, certificate, signature),
        Body::OpenSession { header } => sessions::open(machine, header),
        Body::AcknowledgeSession { acknowledgement } => {
            sessions::acknowledge(machine, &acknowledgement)
        }
        Body::AppendBlock { block } => blocks::append(machine, &block, None),
        Body::AppendRecords { block, contents } => blocks::append(machine, &block, Some(&contents)),
        // Content that earlier builds cannot decode has its own command variants. Those builds
        // reject it under the old variants, so this build must do the same.
        Body::Decide { approval } if approval.is_by_passkey() => Err(Rejection::Malformed.into()),
        Body::ProposeChange(change) if has_seals(&change) => Err(Rejection::Malformed.into()),
        Body::Decide { approval } | Body::DecideByPasskey { approval } => {
            decisions::decide(machine, *approval)
        }
        Body::RecordRelease { intent } => releases::record(machine, intent),
        Body::RefuseRelease { refusal, signature } => {
            releases::refuse(machine, refusal, signature.as_ref())
        }
        Body::RecallRequest { request, reason } => {
            requests::recall::recall(machine, request, reason)
        }
        Body::RecordDelivery { request, count } => delivery::deliver(machine, request, count),
        Body::Freeze { reason } => freeze::freeze(machine, reason),
        Body::Unfreeze => consents::unfreeze(machine),
        Body::PublishSigners(roster) => root::publish(machine, *roster),
        Body::CopyRosterUpdate(update) => rosters::copy(machine, *update),
        Body::ProveHome(proof) => partitions::proofs::accept(machine, proof),
        Body::ConsentToDeletion => consents::consent_to_deletion(machine),
        // `signed::check` has removed the only wrapper that a command may have.
        Body::Signed { .. } => Err(Rejection::Malformed.into()),
        Body::SetPartitions { count } => partitions::set_count(machine, count),
        Body::MirrorHome(home) => partitions::mirror(machine, home),
        Body::InstallCertificate { certificate } => partitions::install(machine, *certificate),
        Body::FreezePart { request } => parts::freeze(machine, &request, &[]),
        Body::RecordRoots { roots } => partitions::record_roots(machine, roots),
        Body::Assess { assessment, turn } => triage::assess(machine, assessment, turn),
        Body::StateCase { statement } => triage_people::state(machine, *statement),
        Body::DecidePanel { decision } | Body::DecidePanelByPasskey { decision } => {
            triage_people::decide(machine, *decision)
        }
        Body::PassTime => timers::pass(machine),
        Body::EnrolPanel { name, seat, key } => {
            enrolment::enrol(machine, Kind::Panel, Enrolled::Panel { name, seat, key })
        }
        Body::EnrolPanelPasskey { name, seat, key } => {
            let enrolled = Enrolled::Panel { name, seat, key };
            enrolment::enrol(machine, Kind::PanelPasskey, enrolled)
        }
        Body::RevokePanel { name } => enrolment::revoke_panel(machine, name),
        Body::ProposeChange(change) | Body::ProposeSeals(change) => {
            changes::propose(machine, *change)
        }
        Body::ConfirmChange { change } => changes::confirm(machine, change),
        Body::StatePolicy(statement) => changes::state_policy(machine, statement),
        Body::Settle => changes::settle(machine),
        Body::DecideHold { decision } => holds::decide(machine, decision.into()),
        Body::DecideHoldByPasskey(decision) => {
            holds::signers::decide_by_passkey(machine, *decision)
        }
        Body::ChangeByPasskey { change, consent } => {
            passkey_changes::apply(machine, change.map(|change| *change), &consent)
        }
        Body::LinkHold { hold, request } => holds::link(machine, hold, request),
        Body::CancelHold { hold } => holds::cancel(machine, hold),
        Body::EraseSubject { shard, subject } => {
            subject_erasure::erase_subject(machine, shard, subject)
        }
        Body::DeleteAccount {
            shard,
            subject,
            last,
        } => subject_erasure::delete_account(machine, shard, subject, last),
        Body::PurgeErased => retention::purge::step(machine),
        Body::BeginAnew { reason } => continuation::begin_anew(machine, reason),
        Body::SignContinuation {
            continuation,
            signature,
        } => continuation::sign(machine, *continuation, signature),
        Body::Enter(entry) => entry::enter(machine, entry),
        Body::EnterWithFiles(with) => entry::enter_order(machine, with.order, &with.files),
        Body::RefuseRequest { assessment } => triage::refuse(machine, assessment),
        Body::KeepRecords {
            shard,
            kept: scopes,
        } => partitioned::keep(machine, shard, scopes),
        Body::AllowDeletion {
            shard,
            leaves,
            policy,
        } => partitioned::allow(machine, shard, leaves, policy),
        Body::OpenReportPeriod => tally::open_period(machine),
        Body::ClosePeriod { kid } => period_end::close(machine, kid),
        Body::RecordErasure { step } => period_end::record(machine, step),
        Body::ShredPeriod { kid } => period_end::shred(machine, kid, Groups::One),
        Body::EndPeriod { kid } => period_end::shred(machine, kid, Groups::Several),
        Body::RecordRefusal { refusal } => releases::record_refusal(machine, *refusal),
        Body::ChangeRoster(signed) => rosters::change(machine, *signed),
        Body::Vouch { statement } => triage_people::vouch(machine, *statement, None),
        Body::StateByPasskey { statement, service } => {
            triage_people::vouch(machine, *statement, service)
        }
        Body::SweepAndLog => retention::sweep(machine),
        Body::CountBlocks => stored_blocks::begin(machine),
        Body::Adopt(version) => adopt(machine, version),
        Body::IndexPeriods => indexes::build(machine),
        Body::FreezeLivePart { request, spent } => parts::freeze(machine, &request, &spent),
        Body::Forget => ended_cases::forget(machine),
        Body::Pad { end, step } => padding::pad(machine, end, step),
        Body::LogLookup { case } => lookups::log(machine, case, 1),
        Body::LogLookups { case, accounts } => lookups::log(machine, case, accounts),
        Body::LogAnswer { request, manifest } => delivery::answer(machine, request, manifest),
        Body::LookAgain(look) => second_looks::look_again(machine, *look),
        Body::AppendSearchable { block, contents } => {
            blocks::append_searchable(machine, &block, &contents, &[])
        }
        Body::AppendNumbers {
            block,
            contents,
            numbers,
        } => blocks::append_searchable(machine, &block, &contents, &numbers),
        Body::EndNumbers {
            shard,
            endings: ended,
        } => endings::end(machine, shard, &ended),
        Body::EnterSearch(with) => entry::enter_search(machine, with.order, &with.files),
        Body::KeepFilePart { request, part } => file_parts::keep(machine, request, &part),
        Body::KeepObjection {
            request,
            seat,
            sealed,
        } => requests::objections::keep(machine, request, seat, &sealed),
    }
}
