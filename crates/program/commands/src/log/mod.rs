//! `bailiwick log`: reads, mirrors and verifies a jurisdiction's audit log.
//!
//! `tail`, `verify`, `audit`, `answers` and `open` call the cluster. The other subcommands work on
//! a published log or on files, and need no certificate.

pub mod access;
mod answers;
pub mod audit;
pub mod mirror;
pub mod monitor;
pub mod open;

use std::path::PathBuf;

use bailiwick_casework::profile::pseudonym_key;
use bailiwick_client::auditor::{VerifiedLog, read_log};
use bailiwick_client::case_hash::CaseHash;
use bailiwick_client::named::RequestName;
use bailiwick_client::{TrustFile, calls};
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::runtime;
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::continuation::Continuation;
use bailiwick_envelope::declared_loss::LossDeclaration;
use bailiwick_envelope::ending::EndingAcceptance;
use bailiwick_envelope::event::{LoggedEvent, SNAPSHOT_CASE};
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::residency::ResidencyEvent;
use bailiwick_envelope::tally::CaseEvent;
use bailiwick_envelope::theft::TheftDeclaration;
use bailiwick_service::failure::OrFail;
use bailiwick_service::failure::calls::verification_failure;
use bailiwick_tlog::{MerkleTree, leaf_hash};
use bailiwick_types::{Digest, Jurisdiction, ShardId};
use clap::Subcommand;
use serde::Serialize;

use crate::caller::Caller;
use crate::connect::check_reads_log;
use crate::lookup::locate;
use crate::options::GlobalOptions;
use crate::output::{Output, counted};
use access::AccessOptions;
use audit::AuditOptions;
use mirror::CopyOptions;
use monitor::MonitorOptions;

/// `bailiwick log`.
#[derive(Debug, Subcommand)]
pub enum LogVerb {
    /// Show the last leaves.
    Tail {
        /// The jurisdiction.
        code: Jurisdiction,
        /// How many leaves.
        #[arg(short = 'n', long, default_value_t = 20)]
        lines: u32,
    },
    /// Recompute the whole log, and verify its checkpoint and cosignatures against the trust file.
    Verify {
        /// The jurisdiction.
        code: Jurisdiction,
    },
    /// Reconcile the whole log with the approvers' ledgers, and report where issued, logged and
    /// delivered records differ.
    Audit(AuditOptions),
    /// Show who read orders and answers, from the access log of an approver, a desk or a recipient,
    /// and check that the log is unbroken.
    Access(AccessOptions),
    /// Check that a file has the checklist answers behind a logged decision, and show that
    /// decision.
    Answers {
        /// The jurisdiction.
        code: Jurisdiction,
        /// The signed answers, including their line with the salt.
        #[arg(value_name = "FILE")]
        file: PathBuf,
    },
    /// Write what the log says about a request to a file that anybody can verify. First state
    /// notice-settled with `request state`.
    Open {
        /// The jurisdiction.
        code: Jurisdiction,
        /// The request's id, at least 8 digits of it, or the case reference of its order.
        request: RequestName,
        /// The new file.
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
    /// Show an auditor which case a look-up in the log was for. This needs the pseudonym key.
    ///
    /// The log has only a hash of the case. The auditor checks it with
    /// `printf '%s %s' SALT REFERENCE | sha256sum`.
    OpenCase {
        /// The jurisdiction whose log has the look-up.
        code: Jurisdiction,
        /// The authority's reference, exactly as it was entered.
        reference: String,
    },
    /// Verify a file that `log open` wrote, offline, and show it.
    Show {
        /// The file.
        #[arg(value_name = "FILE")]
        file: PathBuf,
        /// The trust file; defaults to the one in the profile.
        #[arg(long, value_name = "FILE")]
        trust: Option<PathBuf>,
    },
    /// Update your copy of a published log, and verify that it extends what was copied before.
    Mirror {
        /// What to copy, and whose signatures to trust.
        #[command(flatten)]
        copy: CopyOptions,
    },
    /// Check every leaf, tile and checkpoint of your copy, offline, and say where it was changed.
    Check {
        /// The copy's folder.
        #[arg(value_name = "DIR")]
        folder: PathBuf,
        /// Whose signatures to trust (C2SP tlog-policy; `bailiwick log policy` writes one).
        #[arg(long, value_name = "FILE")]
        policy: PathBuf,
    },
    /// Keep your copy up to date, and report problems by exit code, output and metrics.
    Monitor(MonitorOptions),
    /// Print the keys that a trust file trusts for a log as a C2SP tlog-policy, which other tools
    /// can read.
    Policy {
        /// The jurisdiction.
        code: Jurisdiction,
        /// The trust file.
        #[arg(long, value_name = "FILE")]
        trust: PathBuf,
    },
}

/// A table row that describes one leaf of the audit log.
#[derive(Clone, Debug, Serialize)]
pub struct LeafLine {
    /// The leaf's index in the log.
    pub index: u64,
    /// The time at which the leaf was logged.
    pub logged_at: String,
    /// The kind of leaf.
    pub kind: &'static str,
    /// The shortened id of the request that the leaf concerns, if any.
    pub request: Option<String>,
    /// A short summary of the leaf's content.
    pub says: String,
}

/// Runs a subcommand of `bailiwick log`.
///
/// # Errors
/// [`Failure`] when the log is unreachable or invalid. A fork, missing cosignatures and a stale log
/// each have their own exit code.
pub fn run(verb: &LogVerb, global: &GlobalOptions) -> Result<(), Failure> {
    let output = global.output();
    match verb {
        LogVerb::Tail {
            code: jurisdiction,
            lines,
        } => global.with_caller(async |caller| {
            let trust = caller.profile.trust_file()?;
            let mut leaves = read_whole(caller, &trust, *jurisdiction).await?.leaves;
            leaves.retain(|(_, leaf)| leaf.content != LeafContent::Padding);
            let skipped = leaves.len().saturating_sub(*lines as usize);
            let events = HashedEvents::read(caller, *jurisdiction).await?;
            print(&event_lines(&leaves[skipped..], &events), caller.output);
            Ok(())
        }),
        LogVerb::Verify { code: jurisdiction } => global.with_caller(async |caller| {
            let trust = caller.profile.trust_file()?;
            let log = read_whole(caller, &trust, *jurisdiction).await?;
            verify(&log, &trust, *jurisdiction, caller.output)
        }),
        LogVerb::Audit(options) => {
            global.with_caller(async |caller| audit::run(caller, options).await)
        }
        LogVerb::Access(options) => access::run(options, output),
        LogVerb::Answers {
            code: jurisdiction,
            file,
        } => global.with_caller(async |caller| answers::run(caller, *jurisdiction, file).await),
        LogVerb::Open {
            code: jurisdiction,
            request,
            out,
        } => global.with_caller(async |caller| {
            let which = locate(caller, request, Some(*jurisdiction)).await?;
            Box::pin(open::open(caller, which, out)).await
        }),
        LogVerb::OpenCase { code, reference } => {
            let opened = CaseHash::new(&pseudonym_key(&global.profile()?, *code)?, reference);
            output.fields(&[
                ("reference", reference.clone()),
                ("salt", opened.salt),
                ("hash", opened.hash.to_string()),
            ]);
            Ok(())
        }
        LogVerb::Show { file, trust } => {
            open::show(file, &global.trust_file(trust.as_deref())?, output)
        }
        LogVerb::Mirror { copy } => runtime::block_on(mirror::run(copy, output)),
        LogVerb::Check { folder, policy } => mirror::check_copy(folder, policy, output),
        LogVerb::Monitor(options) => runtime::block_on(monitor::run(options, output)),
        LogVerb::Policy {
            code: jurisdiction,
            trust,
        } => mirror::print_policy(*jurisdiction, trust),
    }
}

/// Reads and verifies a jurisdiction's whole audit log.
pub(super) async fn read_whole(
    caller: &Caller,
    trust: &TrustFile,
    jurisdiction: Jurisdiction,
) -> Result<VerifiedLog, Failure> {
    check_reads_log(&caller.profile, verification_failed_text(jurisdiction))?;
    read_log(&caller.cluster, trust, jurisdiction, 0)
        .await
        .or_fail(verification_failed_text(jurisdiction))
}

fn verification_failed_text(jurisdiction: Jurisdiction) -> String {
    format!("could not verify the log of {jurisdiction}")
}

fn verify(
    log: &VerifiedLog,
    trust: &TrustFile,
    jurisdiction: Jurisdiction,
    output: Output,
) -> Result<(), Failure> {
    recompute(log)
        .map_err(|error| verification_failure(verification_failed_text(jurisdiction), &error))?;
    let known = trust.jurisdiction(jurisdiction);
    let gap = known
        .map(|known| log.continuation(known))
        .transpose()
        .or_fail(verification_failed_text(jurisdiction))?
        .flatten();
    output.fields(&[
        ("jurisdiction", jurisdiction.to_string()),
        ("leaves", log.checkpoint.size().to_string()),
        ("root", log.checkpoint.root().to_string()),
        ("cosigned at", log.checkpoint.cosigned_at().to_string()),
        (
            "state",
            "recomputed, and cosigned by enough of both committees".to_owned(),
        ),
        (
            "gap",
            gap.map_or("none".to_owned(), Continuation::to_string),
        ),
    ]);

    Ok(())
}

/// The Merkle root computed from the leaves differs from the root in the cosigned checkpoint.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the {leaves} leaves have root {recomputed}, the checkpoint says {cosigned}")]
pub struct RootMismatch {
    leaves: usize,
    recomputed: Digest,
    cosigned: Digest,
}

/// Recomputes the Merkle tree of a complete log, and compares it with the checkpoint.
///
/// # Errors
/// [`RootMismatch`] when the root or the size differs.
pub fn recompute(log: &VerifiedLog) -> Result<(), RootMismatch> {
    let leaves: Vec<_> = log
        .leaves
        .iter()
        .map(|(_, leaf)| leaf_hash(&leaf.data()))
        .collect();
    let count = leaves.len();
    let recomputed = Digest(MerkleTree::from_leaves(leaves).root());
    if recomputed == log.checkpoint.root() && count as u64 == log.checkpoint.size() {
        return Ok(());
    }
    Err(RootMismatch {
        leaves: count,
        recomputed,
        cosigned: log.checkpoint.root(),
    })
}

/// Converts leaves and their indices into table rows.
pub fn leaf_lines(leaves: &[(u64, OpenedLeaf)]) -> Vec<LeafLine> {
    event_lines(leaves, &HashedEvents::default())
}

/// The events of which a leaf has only the hash.
#[derive(Default)]
struct HashedEvents {
    thefts: Vec<TheftDeclaration>,
    acceptances: Vec<EndingAcceptance>,
    residency: Vec<ResidencyEvent>,
    losses: Vec<LossDeclaration>,
}

impl HashedEvents {
    async fn read(caller: &Caller, jurisdiction: Jurisdiction) -> Result<Self, Failure> {
        let cluster = &caller.cluster;
        let home = ShardId::home(jurisdiction);
        let thefts = cluster
            .send(home, calls::READ_THEFT_DECLARATIONS, &home)
            .await;

        let acceptances = cluster
            .send(home, calls::READ_ENDING_ACCEPTANCES, &home)
            .await;
        let residency = cluster
            .send(home, calls::READ_RESIDENCY_EVENTS, &home)
            .await;
        let loss = bailiwick_casework::losses::read_declared(cluster, jurisdiction)
            .await
            .or_fail(format!("could not read the losses of {jurisdiction}"))?;

        Ok(Self {
            losses: loss.declarations,
            residency: residency
                .or_fail(format!("could not read the regions of {jurisdiction}"))?,
            thefts: thefts.or_fail(format!("could not read the thefts of {jurisdiction}"))?,
            acceptances: acceptances.or_fail(format!(
                "could not read the accepted endings of {jurisdiction}"
            ))?,
        })
    }
}

fn event_lines(leaves: &[(u64, OpenedLeaf)], events: &HashedEvents) -> Vec<LeafLine> {
    let line = |(index, leaf): &(u64, OpenedLeaf)| {
        let event = LoggedEvent::of(&leaf.content, &events.thefts)
            .with_acceptances(&events.acceptances)
            .with_residency(&events.residency)
            .with_losses(&events.losses);
        LeafLine {
            index: *index,
            logged_at: leaf.logged_at.to_string(),
            kind: event.kind(),
            request: leaf
                .content
                .request()
                .map(|request| request.to_string()[..8].to_owned()),
            says: match event {
                LoggedEvent::Theft(declaration) => {
                    format!("{} declares stolen: {}", declaration.by, declaration.theft)
                }
                LoggedEvent::EndingsAccepted(EndingAcceptance { by, until, .. }) => {
                    format!("{by} accepts the endings that had arrived by {until}")
                }
                LoggedEvent::Loss(Some(LossDeclaration { since, by, .. })) => match since {
                    Some(since) => format!("{by} declares the records since {since} lost"),
                    None => format!("{by} declares that no records were lost"),
                },
                LoggedEvent::Loss(None) => "the loss of an earlier cluster".to_owned(),
                LoggedEvent::Residency(Some(event)) => event.to_string(),
                LoggedEvent::Residency(None) => "regions, replicas or retirement".to_owned(),
                LoggedEvent::Retraction(marker) => {
                    let id = hex::encode(&marker.id[..4]);
                    format!("retraction {id} is {}", marker.phase.as_str())
                }
                LoggedEvent::TheftMarker => "a declared theft is in effect".to_owned(),
                _ => describe(&leaf.content),
            },
        }
    };

    leaves.iter().map(line).collect()
}

pub(super) fn print(lines: &[LeafLine], output: Output) {
    output.list(
        lines,
        &[
            ("leaf", |line| line.index.to_string()),
            ("logged at", |line| line.logged_at.clone()),
            ("kind", |line| line.kind.to_owned()),
            ("request", |line| line.request.clone().unwrap_or_default()),
            ("says", |line| line.says.clone()),
        ],
    );
}

/// Returns a remark that marks a passkey signature. Auditors need to know this, because the web
/// page could have shown the signer something other than the signed content.
fn how_signed(is_by_passkey: bool) -> &'static str {
    if is_by_passkey { ", by a passkey" } else { "" }
}

fn describe_case(
    case: u64,
    forum: Jurisdiction,
    events: impl Iterator<Item = CaseEvent>,
) -> String {
    let words: Vec<_> = events.map(CaseEvent::as_str).collect();
    format!("case {case} of {forum}: {}", words.join(", "))
}

fn records(count: impl Into<u64>) -> String {
    counted(count, "record", "records")
}

fn describe(content: &LeafContent) -> String {
    match content {
        LeafContent::Genesis { origin } => origin.clone(),
        LeafContent::Enrolment { digest } => digest.short(),
        LeafContent::Certificate { certificate } => Digest(certificate.0).short(),
        LeafContent::Request { .. } => "accepted".to_owned(),
        LeafContent::Selection(selection) => format!("{} frozen", records(selection.count)),
        LeafContent::Decision(approval) => {
            let statement = &approval.statement;
            let word = match statement.decision {
                Decision::Approve => "approves",
                Decision::Refuse(code) => code.as_str(),
            };
            let how = how_signed(approval.is_by_passkey());
            format!("{} {} {word}{how}", statement.role, statement.slot)
        }
        LeafContent::Release(intent) => {
            format!(
                "{} {} for {}",
                intent.role,
                intent.slot,
                records(intent.count)
            )
        }
        LeafContent::Refusal { code, .. } => code.as_str().to_owned(),
        LeafContent::Recall { reason, by, .. } => format!("{by}: {reason}"),
        LeafContent::Delivery { count, .. } => format!("{} opened", records(*count)),
        LeafContent::Freeze { reason, by } => format!("{by}: {reason}"),
        LeafContent::Unfreeze { by } => by.to_string(),
        LeafContent::Partitions { count: 1 } => "1 group".to_owned(),
        LeafContent::Partitions { count } => format!("{count} groups by subject"),
        LeafContent::PartitionRoot(root) => {
            format!("partition {} at {} leaves", root.partition, root.size)
        }
        LeafContent::Block { manifest } => manifest.short(),
        LeafContent::Part(part) => format!("{} frozen in this group", records(part.count)),
        LeafContent::Roster(signed) => {
            let update = &signed.update;
            let role = update.role;
            let slot = update.slot;
            let why = update.departure.as_str();
            format!("{role} slot {slot} gets a new member: {why}; takes effect a day later")
        }
        LeafContent::Hold(order) => {
            format!(
                "{} until {}: {}",
                order.authority, order.expires_at, order.basis
            )
        }
        LeafContent::HoldDecision(decision) => {
            let word = decision.statement.action.as_str();
            format!("{} {} {word}", decision.role, decision.slot)
        }
        LeafContent::HoldPasskey(decision) => {
            let word = decision.statement.action.as_str();
            let how = how_signed(decision.is_by_passkey());
            format!("{} {} {word}{how}", decision.role, decision.slot)
        }
        LeafContent::Statement(stated) => {
            let what = stated.what.as_str();
            let how = how_signed(stated.is_by_passkey());
            format!("{} states: {what}{how}", stated.by)
        }
        LeafContent::OrderEnding(ending) => {
            let stated = &ending.statement;
            let clerk = ending.clerk.iter().map(|clerk| format!(" for {clerk}"));
            format!(
                "{}{} states about the order {}: {}{}",
                stated.by,
                String::from_iter(clerk),
                ending.order().short(),
                stated.what.as_str(),
                how_signed(stated.is_by_passkey())
            )
        }
        LeafContent::Assessment(assessment) => {
            let word = assessment.disposition.as_str();
            format!("{} {} says {word}", assessment.role, assessment.slot)
        }
        LeafContent::Panel(decision) => {
            let word = match decision.decision {
                Decision::Approve => "approves",
                Decision::Refuse(code) => code.as_str(),
            };
            let how = how_signed(decision.is_by_passkey());
            format!("rights panel {} {word}{how}", decision.seat)
        }
        LeafContent::AuthorityChange(change) => {
            format!("{} is {}", change.authority, change.digest.short())
        }
        LeafContent::PolicyChange(change) => format!(
            "{} version {} from {}",
            change.jurisdiction, change.version, change.in_force
        ),
        LeafContent::Preservation(change) => {
            format!("{} until {}", change.phase.as_str(), change.until)
        }
        LeafContent::Order(order) => format!(
            "{} of {}, {}, {}",
            order.ticket.officer,
            order.ticket.authority,
            order.ticket.priority.as_str(),
            counted(order.subjects, "subject", "subjects")
        ),
        LeafContent::SubjectErasure(erasure) => format!(
            "{} erased{}",
            records(erasure.records),
            if erasure.refused {
                ", others must be kept"
            } else {
                ""
            }
        ),
        LeafContent::EnteredFor(entered) => format!(
            "{} entered by {}, submitted by {}",
            entered.entry.short(),
            entered.person,
            entered.service
        ),
        LeafContent::Continuation(signed) => signed.continuation.to_string(),
        LeafContent::ReportPeriod(quarter) => format!("{quarter} begins"),
        LeafContent::Carried(carried) => format!(
            "{}: {} requests and {} preservations are open",
            carried.class.forum, carried.open.pending, carried.open.preserved
        ),
        LeafContent::Tally(tally) => {
            describe_case(tally.case, tally.class.forum, tally.events.iter())
        }
        LeafContent::CaseStep(step) => {
            let counted = &step.counted;
            let forum = counted.class.forum;
            match counted.reversed_events() {
                Some(events) => {
                    let reversed = describe_case(step.case, forum, events.iter());
                    format!(
                        "{reversed} (taken back, because another jurisdiction counts the order)"
                    )
                }
                None => describe_case(step.case, forum, counted.events.iter()),
            }
        }
        LeafContent::QuarterTotal(total) => total.to_string(),
        LeafContent::PeriodClosed(closed) => {
            let period = Digest(closed.kid.0).short();
            let holds = closed.holds.len() + closed.others as usize;
            format!("the keys of period {period} are due; {holds} holds have records in it")
        }
        LeafContent::MemberRefusal(refusal) => {
            let role = refusal.role;
            let slot = refusal.slot;
            format!("{role} {slot} does not release: {}", refusal.reason)
        }
        LeafContent::Shredded { kid, records } => {
            let period = Digest(kid.0).short();
            format!("{records} records of period {period} are gone")
        }
        LeafContent::Swept { kid, records } => {
            let period = Digest(kid.0).short();
            format!("{records} due records of period {period} are gone")
        }
        LeafContent::Capsules(kept) => {
            let period = Digest(kept.kid.0).short();
            let hold = Digest(kept.hold.0).short();
            format!(
                "{} slot {} keeps capsules of {} records of hold {hold} in period {period}",
                kept.role, kept.slot, kept.count
            )
        }
        LeafContent::Stored { count, digest } => {
            format!("{count} blocks of records, {}", digest.short())
        }
        LeafContent::PeriodIndex(index) => {
            let period = Digest(index.kid.0).short();
            let kind = index.category;
            format!(
                "index of {} {kind} records of period {period}",
                index.records
            )
        }
        LeafContent::Tombstones(tombstones) => {
            format!("{} indexed records were erased", tombstones.records)
        }
        LeafContent::Lookup { by, case } if case.starts_with(SNAPSHOT_CASE) => {
            let group = &case[SNAPSHOT_CASE.len()..];
            format!("{by} downloaded a snapshot of {group}")
        }
        LeafContent::Lookup { by, case } if case.is_empty() => {
            format!("{by} looked up a person without a case")
        }
        LeafContent::Lookup { by, case } => format!("{by} looked up a person for case {case}"),
        LeafContent::Answer { by, manifest, .. } => {
            format!("{by} made the answer with manifest {manifest}")
        }
        LeafContent::SecondLook(look) => {
            let word = if look.takes_back() {
                "takes its decision back"
            } else {
                "confirms its approval"
            };
            format!("{} {} {word}", look.statement.role, look.statement.slot)
        }
        LeafContent::Padding => "nothing".to_owned(),
        LeafContent::EraseIntent(intent) => {
            let period = Digest(intent.kid.0).short();
            format!(
                "{} slot {} erases period {period}",
                intent.role, intent.slot
            )
        }
        LeafContent::Erased(done) => {
            let period = Digest(done.kid.0).short();
            format!(
                "{} slot {} has erased period {period}",
                done.role, done.slot
            )
        }
    }
}
