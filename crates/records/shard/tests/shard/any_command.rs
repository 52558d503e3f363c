//! Tests that no committed command can stop a replica: any command in any state must give an
//! outcome. An error would end the process, and would do so again at every restart, because the
//! command stays in the Raft log. Every state that is reached must also survive a backup.

use std::assert_matches;
use std::collections::BTreeSet;

use bailiwick_envelope::Signature;
use bailiwick_envelope::acknowledgement::Verdict;
use bailiwick_envelope::approval::{Approval, Decision, RefusalCode};
use bailiwick_envelope::assessment::AssessedDisposition as Says;
use bailiwick_envelope::ending::EndingKind;
use bailiwick_envelope::erasure::{EraseIntent, ErasureStep};
use bailiwick_envelope::extensions::{CarryRules, RequestProperties};
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::order::{FilePart, SealedFile};
use bailiwick_envelope::partition::KeptScope;
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::refusal::SignedRefusal;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_shard::{
    Command, CommandBody, CommandVersion, Entry, JOB_KINDS, MemberRefusal, OrderWithFiles, Outcome,
    job_kind, query,
};
use bailiwick_types::store::{MemoryStore, StoreError};
use bailiwick_types::{CommandKey, Digest, Minute, Role, Timestamp, codec};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use crate::backups::check_backup;
use crate::changes::{change, enrolment, entry, propose};
use crate::erasures::{erase, first_period, keep, settle};
use crate::holds::{agree, order, place};
use crate::orders::*;
use crate::partitions::{Trio, subject_in};
use crate::retention::write;
use crate::world::*;
use crate::{continuation, passkeys, people_with_passkeys, rosters, searches};

type History = Vec<(Timestamp, Vec<u8>)>;

/// Runs an order from its entry to the recipient's acknowledgement, with commands from every party
/// that can take part.
fn a_case() -> World {
    let (mut world, id) = triaged(TicketPriority::Routine);
    world.seat_panel();
    world.by("vault-1", CommandBody::OpenReportPeriod);
    world.assess_all(id, Says::Escalate { rule: 12 });
    world.say(id, "intake-2", Stated::Notified);
    world.vouch(id, "intake-3", Stated::EnforcingCleared);

    for number in 1..=2 {
        world.panel(id, number, Decision::Approve);
    }

    world.assess_all(id, Says::Review);
    world.approve(id);
    let reason = "a doubt".to_owned();
    let role = Role::Workflow;
    let at = slot(3);
    let refusal = MemberRefusal {
        request: id,
        role,
        slot: at,
        reason: reason.clone(),
    };
    let body = CommandBody::RefuseRelease {
        signature: Some(refusal.sign(&identity(role, at))),
        refusal,
    };
    world.by("member", body);

    let refusal = SignedRefusal {
        request: id,
        role: Role::LegalReview,
        slot: at,
        check: "policy".to_owned(),
        reason,
        refused_at: world.now,
        signature: Signature([0; 64]),
    };
    let refusal = Box::new(refusal.sign(&identity(Role::LegalReview, at)));
    world.by("member", CommandBody::RecordRefusal { refusal });
    world.disclose(id);

    let request = id;
    let count = 1;
    let manifest = Digest([1; 32]);
    world.by("desk", CommandBody::LogAnswer { request, manifest });
    world.by("desk", CommandBody::RecordDelivery { request, count });

    let reason = "annulled".to_owned();
    world.by("operator", CommandBody::RecallRequest { request, reason });

    let plain = world.enter(1, None, |request| request.salt = [9; 32]);
    let refuses = Says::Refuse {
        rule: 9,
        code: RefusalCode::Overbroad,
    };
    let assessment = world.assessment(plain, Role::Workflow, 1, refuses);
    world.by("member", CommandBody::RefuseRequest { assessment });

    let mut next = world.order(1, Some(ticket(TicketPriority::Routine)), 1);
    next.request.generation = 2;
    let with_files = Box::new(OrderWithFiles {
        order: next.clone(),
        files: Vec::new(),
    });

    let next = Entry::Correction(Box::new(next));
    world.by("intake-1", CommandBody::Enter(next));
    world.by("intake-1", CommandBody::EnterWithFiles(with_files));

    let scan = SealedFile {
        number: 0,
        sealed: vec![7; 40].into(),
    };
    for part in FilePart::of(&scan) {
        let request = plain;
        world.by("intake-1", CommandBody::KeepFilePart { request, part });
    }

    world.by("person-3", crate::decisions::reason(plain, 1, &[7; 40]));
    let statement = world.statement(id, Role::Workflow, 3);
    let approval = Approval::sign(statement, &reviewer(Role::Workflow, slot(3)));
    let approval = Box::new(approval);
    world.by("person-3", CommandBody::DecideByPasskey { approval });
    world
}

/// Runs two requests without an order. One gets a file and a sealed objection, and an approver
/// refuses the other. An edge then stores an ending as unconfirmed.
fn plain_requests() -> World {
    let mut world = stocked();
    world.adopt();
    let request = world.enter(1, None, |_| {});
    let scan = SealedFile {
        number: 0,
        sealed: vec![7; 40].into(),
    };
    for part in FilePart::of(&scan) {
        world.by("intake-1", CommandBody::KeepFilePart { request, part });
    }

    let role = Role::LegalReview;
    let code = RefusalCode::Overbroad;
    world.decide(request, role, 3, Decision::Refuse(code));
    let reason = crate::decisions::reason(request, 3, &[7; 40]);
    world.by(&format!("person-{role}-3"), reason);

    let request = world.submitted(1, 2);
    world.approve(request);
    let assessment = world.assessment(request, role, 1, Says::Refuse { rule: 9, code });
    world.by("member", CommandBody::RefuseRequest { assessment });

    world.by("edge-1", crate::unconfirmed::over_budget(&world));
    world
}

/// Returns a further partition that has copied the replacement of an approver.
fn a_copied_roster() -> World {
    let (_, mut further, copy) = crate::signed::with_successor();
    further.by("leader", copy);
    further
}

/// Stores records, places a hold on some of them, and runs their key period to its end.
fn an_ended_period(adopted: bool) -> World {
    let mut world = World::governed();
    if adopted {
        world.adopt();
    }

    let (kid, erase_by) = first_period(&world);
    world.by("vault-1", CommandBody::CountBlocks);
    write(&mut world, &[1, 2, 3], 1);

    let session = world.open("edge-1", 2);
    let records = world.records_of(3, 5);
    let block = session.block(world.now, records).to_wire().into();
    let contents = vec![1; 20].into();
    world.by("edge-1", CommandBody::AppendRecords { block, contents });
    crate::numbers::confirm(&mut world, &[(1, 2)]);
    crate::numbers::end(&mut world, &[START.minute()]);
    crate::number_order::store(&mut world, Some(2), START.minus(DAY));

    let elsewhere = EndingKind::ConfirmedElsewhere(NumberTag::NONE);
    crate::number_order::report(&mut world, elsewhere, START);
    crate::number_order::delete(&mut world, Timestamp(0), false);

    let stolen = (bailiwick_envelope::theft::Sender::Backend, "backend-1");
    crate::thefts::propose_and_confirm(&mut world, stolen);
    world.answer(session.sid, Role::Workflow, 1, Verdict::Ok);

    let mut hold = order(&world, 2, 1);
    hold.scope[0].from = Minute(0);
    place(&mut world, &hold);
    agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);

    let request = world.submitted(2, 1);
    let link = CommandBody::LinkHold {
        hold: hold.id(),
        request,
    };
    world.by("intake-1", link);

    let mut other = order(&world, 3, 2);
    place(&mut world, &other);
    world.by("intake-1", CommandBody::CancelHold { hold: other.id() });
    other.salt = [3; 32];

    let origin = HoldOrigin::Moderation("case 4712".to_owned());
    let order = Box::new(other);
    world.by(
        "intake-1",
        CommandBody::Enter(Entry::Hold { order, origin }),
    );
    world.now = START.plus(DAY * 2);

    while matches!(
        world.by("vault-1", CommandBody::IndexPeriods),
        Outcome::Swept { more: true, .. }
    ) {}

    world.now = erase_by;
    settle(&mut world);
    let closed = crate::erasures::closings(&world);
    for held in closed.iter().flat_map(|closed| &closed.holds) {
        for (role, number) in [
            (Role::Workflow, 1),
            (Role::Workflow, 2),
            (Role::LegalReview, 1),
            (Role::LegalReview, 2),
        ] {
            world.by("member", keep(kid, held, role, number));
        }
    }

    for number in 1..=3 {
        erase(&mut world, (kid, erase_by), Role::Workflow, number);
    }

    settle(&mut world);
    let shard = world.shard;
    let subject = subject(1);
    world.by("intake-1", CommandBody::EraseSubject { shard, subject });
    world.by("vault-1", CommandBody::SweepAndLog);
    crate::deletions::delete(&mut world, 2);
    crate::deletions::purge(&mut world);

    world
}

/// Changes the policy and the register, replaces an approver, and continues the audit log under a
/// new origin.
fn changes_of_people() -> World {
    let mut world = World::governed();
    let court = enrolment(&world, &entry("tribunal-paris", "martin"));
    change(&mut world, &court);

    let next = bailiwick_envelope::proposal::Change::Policy(policy(2, 400));
    propose(&mut world, "operator-1", &next);
    let update = rosters::update(&world);
    world.by("operator", rosters::signed(&update, &rosters::ENOUGH));

    let on = continuation::ended(&mut world, "a fire");
    for (role, number) in [
        (Role::Workflow, 1),
        (Role::Workflow, 2),
        (Role::LegalReview, 1),
        (Role::LegalReview, 2),
    ] {
        continuation::sign(&mut world, &on, role, number);
    }

    world.by("operator", CommandBody::Unfreeze);
    let seals = CommandBody::ProposeSeals(Box::new(court));
    world.by("operator-1", seals);
    world
}

/// Runs a jurisdiction with three partitions, and a request that touches all of them.
fn partitions() -> Vec<World> {
    let mut trio = Trio::filled();
    let partitions = [0, 1, 2];
    let request = trio.request(&partitions);
    let parted = trio.parted(&request, &partitions);
    trio.submit(&parted);

    let [home, further, _] = &mut trio.groups;
    let roots = parted.frozen.roots.clone();
    home.by("vault-1", CommandBody::RecordRoots { roots });

    let shard = further.shard;
    let kept = vec![KeptScope {
        id: Digest([7; 32]),
        scope: request.scope.clone(),
    }];
    further.by("vault-1", CommandBody::KeepRecords { shard, kept });

    let policy = policy(1, 31);
    let leaves = 9;
    let body = CommandBody::AllowDeletion {
        shard,
        leaves,
        policy,
    };
    further.by("vault-1", body);

    let (kid, _) = first_period(home);
    further.now = START.plus(DAY * 40);
    further.by("vault-1", CommandBody::EndPeriod { kid });

    let mut late = home.request(subject_in(1), 9);
    late.not_after = START.plus(DAY * 90);
    let request = Box::new(late);
    let spent = vec![kid];
    further.by("vault-1", CommandBody::FreezeLivePart { request, spent });
    further.adopt();

    let mut ruled = home.request(subject_in(1), 10);
    ruled.not_after = START.plus(DAY * 90);
    let mut rules = CarryRules::default();
    rules.replaced.push(ruled.scope[0].subject);

    let list = RequestProperties::under_keys(1).bind_with_rules(&mut ruled, [1; 32], &rules);
    let body = CommandBody::FreezeExtendedPart {
        request: Box::new(ruled),
        spent: Vec::new(),
        extensions: list.unwrap(),
    };
    let outcome = further.by("vault-1", body);
    assert_matches!(outcome, Outcome::PartFrozen { .. });
    trio.groups.into()
}

/// Returns commands that need no valid signature and can be sent in any state.
fn simple(world: &World) -> Vec<(&'static str, CommandBody)> {
    let (kid, erase_by) = first_period(world);
    let names = ["edge-1", "desk", "intake-2", "panel-1"].map(name);
    let [edge, recipient, intake, panel] = names;
    let early = EraseIntent::sign(
        kid,
        Role::Workflow,
        slot(1),
        erase_by,
        &reviewer(Role::Workflow, slot(1)),
    );

    vec![
        ("operator", CommandBody::RevokeEdge { edge }),
        ("operator", CommandBody::RevokeRecipient { name: recipient }),
        ("operator", CommandBody::RevokeIntake { name: intake }),
        ("operator", CommandBody::RevokePanel { name: panel }),
        (
            "operator",
            CommandBody::Freeze {
                reason: "a raid".to_owned(),
            },
        ),
        ("operator", CommandBody::Unfreeze),
        ("operator", CommandBody::RecordLoss { from: START }),
        ("operator", CommandBody::DeclareLoss(Some(START))),
        (
            "intake-1",
            world.about_order(Digest([77; 32]), "intake-1", Stated::Withdrawn),
        ),
        ("edge-1", crate::unconfirmed::over_budget(world)),
        ("operator", CommandBody::AcceptEndings(world.now)),
        ("vault-1", CommandBody::ConfirmEndings),
        ("vault-1", CommandBody::PassTime),
        ("vault-1", CommandBody::Settle),
        ("vault-1", CommandBody::Forget),
        ("vault-1", CommandBody::PurgeErased),
        (
            "vault-1",
            CommandBody::Pad {
                end: world.now,
                step: u16::MAX,
            },
        ),
        (
            "intake-1",
            CommandBody::LogLookup {
                case: "x".repeat(1024),
            },
        ),
        (
            "intake-1",
            CommandBody::LogLookups {
                case: String::new(),
                accounts: 3,
            },
        ),
        ("vault-1", CommandBody::ShredPeriod { kid }),
        ("vault-1", CommandBody::ClosePeriod { kid }),
        ("vault-1", CommandBody::Adopt(CommandVersion::NEWEST)),
        (
            "member",
            CommandBody::RecordErasure {
                step: ErasureStep::Intent(early),
            },
        ),
    ]
}

fn stories() -> Vec<World> {
    let mut worlds = vec![
        a_case(),
        plain_requests(),
        a_copied_roster(),
        an_ended_period(false),
        an_ended_period(true),
        changes_of_people(),
        passkeys::reconsidered(),
        people_with_passkeys::signed(),
        searches::searched().0,
        crate::signed::history(),
        crate::block_lists::history(),
        crate::reserves::history(),
        crate::residency::history(),
        crate::extensions::history(),
        crate::home_proofs::history(),
        crate::retractions::history(),
        crate::late_records::history(true),
        crate::further_parts::history(),
    ];
    worlds.extend(partitions());
    worlds.extend(crate::growth::histories());
    worlds.extend(crate::office_passkeys::histories());

    for world in &mut worlds {
        let before = world.clone();
        for (by, body) in simple(&before) {
            world.by(by, body);
        }
    }

    worlds
}

fn body_number(command: &[u8]) -> u32 {
    let command: Command = codec::decode(command).expect("a command");
    let body = codec::encode(&command.body).expect("encodes");
    u32::from_le_bytes(*body.first_chunk().expect("a variant's number"))
}

/// Copies a command under a fresh key. One time in four, it also overwrites some of its bytes.
fn mutated_command(rng: &mut StdRng, command: &[u8]) -> Vec<u8> {
    let mut command: Command = codec::decode(command).expect("a command");
    command.key = CommandKey(rng.random());
    let mut bytes = command.to_bytes().expect("encodes");
    if rng.random_ratio(1, 4) {
        // Turn a number of any width into its maximum or into zero.
        let length = [1, 2, 4, 8][rng.random_range(0..4)];
        let at = rng.random_range(0..bytes.len() - length);
        let with = if rng.random() { u8::MAX } else { 0 };
        bytes[at..at + length].fill(with);
    }
    bytes
}

/// Picks the next log time at random: the command's original one, a step of a minute, days or a
/// year, or the largest possible timestamp.
fn stamp(rng: &mut StdRng, now: Timestamp, own: Timestamp) -> Timestamp {
    match rng.random_range(0..100) {
        0..60 => own,
        60..80 => now.plus(DAY / 1440),
        80..95 => now.plus(DAY * rng.random_range(1..40)),
        95..99 => now.plus(DAY * 400),
        _ => Timestamp(u64::MAX),
    }
}

/// Applies a command, and adds the kind of its job to `done` unless it is rejected.
fn apply(
    store: &mut MemoryStore,
    stamp: Timestamp,
    command: &[u8],
    done: &mut BTreeSet<&'static str>,
) -> Result<(), StoreError> {
    let outcome = bailiwick_shard::apply(store, stamp, command)?;
    let outcome = Outcome::from_bytes(&outcome).expect("an outcome");
    if !matches!(outcome, Outcome::Rejected(_)) {
        done.extend(job_kind(store, codec::decode(command).expect("a command")));
    }
    Ok(())
}

#[test]
fn no_command_stops_a_replica_whatever_its_state() {
    let stories = stories();
    let histories: Vec<&History> = stories.iter().map(|world| &world.history).collect();
    let seen: BTreeSet<u32> = histories
        .iter()
        .copied()
        .flatten()
        .map(|(_, command)| body_number(command))
        .collect();

    let is_variant =
        |number: &u32| !codec::has_unknown_variant::<(), CommandBody>(&number.to_le_bytes());
    let missing: Vec<u32> = (0..)
        .take_while(is_variant)
        .filter(|number| !seen.contains(number))
        .collect();

    // These command numbers are reserved, and no value can have them.
    assert_eq!(missing, [14, 27, 28, 39, 43], "no story has the others");

    let mut done = BTreeSet::new();
    for story in &stories {
        let mut store = MemoryStore::default();
        for (stamp, command) in &story.history {
            apply(&mut store, *stamp, command, &mut done).expect("memory");
        }
        check_backup(&store);
    }

    let seeds = std::env::var("BAILIWICK_SEEDS").map_or(256, |seeds| seeds.parse().unwrap());
    for seed in 0..seeds {
        let mut rng = StdRng::seed_from_u64(seed);
        let shape = &stories[rng.random_range(0..stories.len())];
        let (mut store, mut now) = if rng.random_ratio(1, 8) {
            (MemoryStore::default(), START)
        } else {
            (shape.store.clone(), shape.now)
        };

        for _ in 0..12 {
            let history = histories[rng.random_range(0..histories.len())];
            let from = rng.random_range(0..history.len());

            // Replay a run of consecutive commands, because that reaches deeper states than a
            // single one.
            for (own, command) in history.iter().skip(from).take(rng.random_range(1..8)) {
                let command = mutated_command(&mut rng, command);
                now = now.max(stamp(&mut rng, now, *own));
                match apply(&mut store, now, &command, &mut done) {
                    Ok(()) => {}
                    // The changed bytes may look like a command of a newer build, which is meant to
                    // stop the replica.
                    Err(error) => assert!(
                        error.0.contains("start a newer build"),
                        "seed {seed}: {error} by {:?}",
                        codec::decode::<Command>(&command)
                    ),
                }
            }
        }

        let size = query::log_size(&store).expect("memory");
        query::leaves(&store, size.saturating_sub(500), 500)
            .unwrap_or_else(|error| panic!("seed {seed}: {error}"));
        check_backup(&store);
    }

    let missing: Vec<_> = JOB_KINDS
        .iter()
        .filter(|kind| !done.contains(*kind))
        .collect();
    assert!(
        missing.is_empty(),
        "no history that was backed up has carried out {missing:?}"
    );
}
