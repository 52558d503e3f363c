//! `bailiwick status`: shows all vault nodes with their groups, leaders and replication lag, and
//! the state of the other services. The exit code is 1 if a group does not work, or with `--check`
//! if there is any problem that needs an operator.

mod authorities;
mod backups;
mod bundles;
mod custody;
mod evidence;
mod faults;
mod losses;
mod margins;
mod numbers;
mod older_records;
mod production;
mod pseudonym_keys;
mod reserves;
mod retractions;
mod services;
mod thefts;
mod unreported;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_api::approver::Unfollowed;
use bailiwick_api::cluster::{GroupStatus, NodeStatus, RefusingGroup, VersionsInForce};
use bailiwick_ceremony::Bundle;
use bailiwick_client::operator::Operator;
use bailiwick_client::signing::read_root;
use bailiwick_client::{CallFailure, Cluster, TrustFile, calls};
use bailiwick_daemon::config::is_for_production;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::joined::MemberFolder;
use bailiwick_envelope::theft::Theft;
use bailiwick_service::failure::{OrFail, ToFailure};
use bailiwick_types::{GroupId, Jurisdiction, ShardId, VaultNode};
use serde::Serialize;
use tokio::time::Instant;

use crate::health;
use crate::options::GlobalOptions;
use crate::output::{Output, listed, printable};
use backups::{BackupRow, describe_backups, missing_backups};
use bundles::BundleRow;
use custody::CustodyRules;
use evidence::Evidence;
use faults::{GroupFault, at_risk, ensure_no_faults, group_name, leaderless_groups};
use margins::{FaultyReplica, describe_spares, spare_vaults};
use older_records::OlderRecords;
use production::MissingPart;
use reserves::ReserveRow;
use services::{JurisdictionRow, Overview};
use thefts::TheftReport;
use unreported::UncheckedJurisdiction;

/// The maximum duration of a Raft election. A group without a leader is polled for this long before
/// it is reported as a fault.
const MAX_ELECTION_TIME: Duration = Duration::from_secs(5);
/// The interval between two polls while a group has no leader.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// The width at which long lines are wrapped.
const COLUMNS: usize = 80;

/// A table row that describes one group's replica on one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
struct Row {
    node: String,
    region: String,
    version: String,
    group: String,
    role: &'static str,
    term: u64,
    applied: u64,
    lag: u64,
    records: u64,
    leaves: u64,
    frozen: bool,
}

/// A node that does not answer.
#[derive(Clone, Debug, Serialize)]
struct UnreachableNode {
    node: String,
    address: String,
    reason: String,
}

impl UnreachableNode {
    fn new(node: VaultNode, failure: &CallFailure) -> Self {
        Self {
            node: node.name.to_string(),
            reason: failure.of_question(&node.address),
            address: node.address,
        }
    }

    /// Formats the node as one line. The address is added only if the reason does not already
    /// contain it.
    fn describe(&self) -> String {
        let Self {
            node,
            address,
            reason,
        } = self;
        if reason.contains(address) {
            format!("down: {node}: {reason}")
        } else {
            format!("down: {node} at {address}: {reason}")
        }
    }
}

/// The version of replicated commands that the cluster uses, and the nodes that prevent a newer
/// version.
#[derive(Debug, PartialEq, Eq, Serialize)]
struct Commands {
    in_force: u16,
    /// The newest version of the replicated commands that any node supports.
    newest: u16,
    /// The nodes that do not support the newest version of the replicated commands.
    behind: Vec<String>,
}

impl From<VersionsInForce> for Commands {
    fn from(versions: VersionsInForce) -> Self {
        let newest = versions
            .nodes
            .iter()
            .filter_map(|(_, newest)| *newest)
            .max()
            .unwrap_or_default()
            .max(versions.commands);
        let behind = versions
            .nodes
            .iter()
            .filter(|(_, said)| said.is_none_or(|said| said < newest));

        Self {
            in_force: versions.commands,
            newest,
            behind: behind.map(|(name, _)| name.to_string()).collect(),
        }
    }
}

/// A voter that may not become leader, because some approvers do not know the key with which it
/// signs checkpoints.
#[derive(Debug, Serialize)]
struct IneligibleLeader {
    node: String,
    jurisdiction: String,
    /// The approvers that do not know the key with which this vault signs checkpoints.
    unknown_to: Vec<String>,
}

impl From<Unfollowed> for IneligibleLeader {
    fn from(found: Unfollowed) -> Self {
        Self {
            node: found.name.to_string(),
            jurisdiction: found.shard.jurisdiction.to_string(),
            unknown_to: found.by.iter().map(ToString::to_string).collect(),
        }
    }
}

#[derive(Serialize)]
struct Document {
    cluster: Option<String>,
    commands: Option<Commands>,
    groups: Vec<Row>,
    may_not_lead: Vec<IneligibleLeader>,
    down: Vec<UnreachableNode>,
    /// The jurisdictions, and the directory, that would stop working if one more vault failed.
    at_risk: Vec<String>,
    /// For each group with a leader, the number of further vaults that it can lose.
    can_lose: BTreeMap<String, usize>,
    faulty_replicas: Vec<FaultyReplica>,
    backups: Vec<BackupRow>,
    /// The published bundles, each with the members that lack it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    bundles: Vec<BundleRow>,
    /// What the cluster lacks for production, or `None` if the profile has no bundle.
    missing_for_production: Option<Vec<MissingPart>>,
    /// Where records without a jurisdiction of their own go, if the profile has the provider's
    /// bundle.
    #[serde(flatten)]
    custody: Option<CustodyRules>,
    /// Groups that do not work.
    faults: Vec<GroupFault>,
    /// Whether every jurisdiction can store records, or `None` if that is unknown because of the
    /// jurisdictions in `unreported`.
    stores_records: Option<bool>,
    /// Whether every jurisdiction can answer orders, or `None` if that is unknown.
    answers_orders: Option<bool>,
    /// The state of the other services, or `None` if the vaults do not report it.
    system: Option<Overview>,
    /// The jurisdictions whose leader sent no report on approvers and edges.
    unreported: Vec<UncheckedJurisdiction>,
    /// The jurisdictions that require no signatures on commands that destroy or unlock data.
    /// That is a problem, except in a cluster for development.
    without_root: Vec<Jurisdiction>,
    #[serde(flatten)]
    thefts: TheftReport,
    #[serde(flatten)]
    losses: losses::LossReport,
    /// The jurisdictions' later pseudonym keys.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pseudonym_keys: Vec<pseudonym_keys::KeyRow>,
    /// The retractions that are in their first seven days.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    retractions: Vec<retractions::RetractionRow>,
    /// How long each approver's reserve of keys lasts.
    key_reserves: Vec<ReserveRow>,
    /// All problems that need an operator, one line each.
    problems: Vec<String>,
    /// The jurisdictions that lack a working group.
    #[serde(skip)]
    stopped: BTreeSet<Jurisdiction>,
    /// The groups whose leaders refuse new records.
    #[serde(skip)]
    refusing: Vec<RefusingGroup>,
}

/// Whether the jurisdictions can do one of their jobs.
enum Ability {
    Yes,
    /// These jurisdictions cannot. The set is empty if the cluster has no jurisdiction.
    No(BTreeSet<Jurisdiction>),
    /// No jurisdiction is known to be unable, but these could not be checked.
    Unknown(BTreeSet<Jurisdiction>),
}

impl Ability {
    fn to_bool(&self) -> Option<bool> {
        match self {
            Self::Yes => Some(true),
            Self::No(_) => Some(false),
            Self::Unknown(_) => None,
        }
    }

    fn describe(&self) -> String {
        let (word, codes) = match self {
            Self::Yes => return "yes".to_owned(),
            Self::No(codes) => ("NO", codes),
            Self::Unknown(codes) => ("unknown", codes),
        };
        if codes.is_empty() {
            word.to_owned()
        } else {
            format!("{word} ({})", listed(codes, ""))
        }
    }
}

impl Document {
    /// Sums up one job of the jurisdictions. `can` reads the verdict of each that has a report.
    /// Any other is unable if it lacks a working group, or is among `refusing`.
    fn ability(
        &self,
        can: fn(&JurisdictionRow) -> bool,
        refusing: impl Iterator<Item = Jurisdiction>,
    ) -> Ability {
        let rows = self.system.iter().flat_map(|system| &system.jurisdictions);
        let mut unable = self.stopped.clone();
        unable.extend(refusing);
        for row in rows.clone() {
            if can(row) {
                unable.remove(&row.health.jurisdiction);
            } else {
                unable.insert(row.health.jurisdiction);
            }
        }

        if !unable.is_empty() {
            Ability::No(unable)
        } else if self.system.is_none() || !self.unreported.is_empty() {
            Ability::Unknown(
                self.unreported
                    .iter()
                    .map(|unreported| unreported.jurisdiction)
                    .collect(),
            )
        } else if rows.count() == 0 {
            Ability::No(unable)
        } else {
            Ability::Yes
        }
    }

    fn ability_to_store(&self) -> Ability {
        let groups = self.refusing.iter().map(|group| group.shard.jurisdiction);
        let unreported = self
            .unreported
            .iter()
            .filter(|unreported| unreported.frozen)
            .map(|unreported| unreported.jurisdiction);
        self.ability(|row| row.health.stores_records, groups.chain(unreported))
    }

    fn ability_to_answer(&self) -> Ability {
        let mut unknown: BTreeSet<Jurisdiction> = self
            .system
            .iter()
            .flat_map(|system| system.older_records.unknown.iter().copied())
            .collect();

        let groups = self
            .refusing
            .iter()
            .filter(|group| group.refuses_orders)
            .map(|group| group.shard.jurisdiction);
        let unreported = self
            .unreported
            .iter()
            .filter(|unreported| unreported.frozen)
            .map(|unreported| unreported.jurisdiction);
        let refusing = groups.chain(unreported).chain(self.thefts.waiting());

        match self.ability(|row| row.health.answers_orders, refusing) {
            Ability::Yes if !unknown.is_empty() => Ability::Unknown(unknown),
            Ability::Unknown(codes) => {
                unknown.extend(codes);
                Ability::Unknown(unknown)
            }
            known => known,
        }
    }

    /// Builds the first line of the output, which says whether records can be stored and orders can
    /// be answered.
    fn verdict(&self) -> String {
        format!(
            "records can be stored: {}; orders can be answered: {}",
            self.ability_to_store().describe(),
            self.ability_to_answer().describe()
        )
    }

    /// Returns one line for each problem of the vaults.
    fn vault_problems(&self) -> Vec<String> {
        let ineligible = self.may_not_lead.iter().map(|voter| {
            format!(
                "{} may not lead {}: its note key is missing from the trust files of {}",
                voter.node,
                voter.jurisdiction,
                voter.unknown_to.join(", ")
            )
        });

        let at_risk = (!self.at_risk.is_empty()).then(|| {
            format!(
                "one more vault failure would stop {}",
                self.at_risk.join(", ")
            )
        });

        let faults = self
            .faults
            .iter()
            .map(|fault| format!("does not work: {}: {}", fault.group, fault.found));
        let refusing = self.refusing.iter().map(|group| {
            let work = if group.refuses_orders {
                "records and orders"
            } else {
                "records"
            };
            format!("the leader of {} refuses new {work}", group.shard)
        });

        ineligible
            .chain(self.down.iter().map(UnreachableNode::describe))
            .chain(self.faulty_replicas.iter().map(FaultyReplica::describe))
            .chain(at_risk)
            .chain(faults)
            .chain(refusing)
            .collect()
    }

    /// Computes the summary fields and the list of problems from the other fields.
    fn conclude(&mut self) {
        self.stores_records = self.ability_to_store().to_bool();
        self.answers_orders = self.ability_to_answer().to_bool();
        self.problems = self.vault_problems();
        if let Some(system) = &self.system {
            let lines = system.problems.iter().chain(&system.older_records.problems);
            self.problems.extend(lines.cloned());
        }

        self.problems.extend(
            self.unreported
                .iter()
                .flat_map(UncheckedJurisdiction::problems),
        );
        self.problems.extend(self.thefts.problems());
        if self.problems.is_empty() && self.stores_records == Some(false) {
            self.problems
                .push("no jurisdiction can store records".to_owned());
        }
    }
}

/// Runs `bailiwick status`.
///
/// # Errors
/// [`Failure`] (unreachable) when no node answers, (refused) when a group does not work or `check`
/// finds a problem.
pub fn run(only: Option<Jurisdiction>, check: bool, global: &GlobalOptions) -> Result<(), Failure> {
    global.with_caller(async |caller| {
        // Without a trust file, approvers can be counted but not named.
        let trust = caller.profile.trust_file().ok();
        let joined = MemberFolder::from_config(&global.profile_path()?)?;
        let refused_bundle = joined.as_ref().and_then(|joined| joined.refresh().err());
        let bundle = joined.as_ref().map(MemberFolder::accepted).transpose()?;

        let until = Instant::now() + MAX_ELECTION_TIME;
        let (mut document, up) = loop {
            let reading = read_status(&caller.cluster, trust.as_ref(), bundle.as_ref(), only);
            let (document, up) = Box::pin(reading).await?;
            let is_settled = document.faults.is_empty() && document.unreported.is_empty();
            if is_settled || Instant::now() >= until {
                break (document, up);
            }

            tokio::time::sleep(POLL_INTERVAL).await;
        };

        if let Some(bundle) = &bundle {
            document.bundles = BundleRow::read_all(&caller.cluster, bundle).await;
            authorities::note_missing(&mut document, &caller.cluster, bundle).await;
            let mut missing = MissingPart::list(&bundle.services);
            missing.extend(document.system.iter().flat_map(MissingPart::reported));
            document.missing_for_production = Some(missing);
            document.custody = CustodyRules::of(bundle);
        }

        if is_for_production(&caller.profile.trust_domain) {
            let desks = document
                .system
                .iter()
                .flat_map(|system| &system.desks_without_backup);
            let problems = missing_backups(&document.backups, desks);
            document.problems.extend(problems);

            let unsigned = |code| format!("{code} has no root of signing keys");
            document
                .problems
                .extend(document.without_root.iter().map(unsigned));
        }

        document
            .problems
            .extend(document.bundles.iter().flat_map(BundleRow::problems));
        document
            .problems
            .extend(refused_bundle.map(|error| format!("this profile: {error:#}")));

        // A group that does not work would make the count wait, and fails the command anyway.
        if let Some(system) = document
            .system
            .as_ref()
            .filter(|_| document.faults.is_empty())
        {
            let served: Vec<_> = system
                .jurisdictions
                .iter()
                .map(|row| row.health.jurisdiction)
                .collect();
            document
                .problems
                .extend(numbers::problems(caller, &served).await);
        }

        if caller.output.is_json() {
            caller.output.document(&document, String::new);
        } else {
            print(&document, up, caller.output);
        }

        ensure_no_faults(&document.faults)?;
        match document.problems.first() {
            Some(first) if check => Err(Failure::refused(
                "the system needs an operator",
                printable(first),
                "fix the problems that are listed; docs/runbooks.md describes the steps",
            )),
            _ => Ok(()),
        }
    })
}

/// Queries every node once, and returns the status document and the number of nodes that answered.
async fn read_status(
    cluster: &Cluster,
    trust: Option<&TrustFile>,
    bundle: Option<&Bundle>,
    only: Option<Jurisdiction>,
) -> Result<(Document, usize), Failure> {
    let what = "could not reach the cluster";
    let description = cluster.describe().await.or_fail(what)?;
    let operator = Operator::new(cluster.clone());
    let (statuses, mut services) = tokio::join!(operator.status(), operator.services());
    let statuses = statuses.or_fail(what)?;
    let mut nodes = Vec::new();
    let mut down = Vec::new();
    let mut commands = None;

    let mut faulty_replicas = Vec::new();
    let mut backups = Vec::new();
    let mut may_not_lead = Vec::new();
    let mut refusing: Vec<RefusingGroup> = Vec::new();
    for (node, answered) in statuses {
        match answered {
            Ok(mut status) => {
                if commands.is_none() {
                    let asked = cluster.send_to_node(&node.address, calls::READ_VERSIONS, &());
                    commands = asked.await.ok().map(Commands::from);
                }

                let asked = cluster.send_to_node(&node.address, calls::READ_FOLLOWERS, &());
                may_not_lead.extend(asked.await.unwrap_or_default());
                let is_shown = |group: &GroupStatus| {
                    only.is_none_or(|jurisdiction| {
                        group.shard.is_some_and(|s| s.jurisdiction == jurisdiction)
                    })
                };
                status.groups.retain(is_shown);

                let asked = cluster.send_to_node(&node.address, calls::READ_REPLICA_FAULTS, &());
                let faults = asked.await.unwrap_or_default();
                faulty_replicas.extend(FaultyReplica::list(&status, faults));

                let asked = cluster.send_to_node(&node.address, calls::READ_REFUSING_GROUPS, &());
                refusing.extend(asked.await.unwrap_or_default());
                backups.extend(BackupRow::read(cluster, &node, only).await);
                nodes.push(status);
            }
            // The nodes are up, but the caller has no permission.
            Err(error @ CallFailure::NotAuthorised(_)) => {
                return Err(error.to_failure("could not read the status of the nodes"));
            }
            Err(error) => down.push(UnreachableNode::new(node, &error)),
        }
    }

    may_not_lead
        .retain(|found| only.is_none_or(|jurisdiction| found.shard.jurisdiction == jurisdiction));
    refusing.retain(|group| only.is_none_or(|only| group.shard.jurisdiction == only));

    for needs in services.iter_mut().flat_map(|all| &mut all.jurisdictions) {
        needs.frozen |= has_frozen_partition(&nodes, needs.jurisdiction);
    }

    let faults = leaderless_groups(&description, &nodes, only);
    let unreported = UncheckedJurisdiction::find(&nodes, services.as_ref());
    let observations = health::observe_all(cluster, services.as_ref(), &nodes, only).await;
    let now = bailiwick_client::now();
    let mut document = Document {
        stopped: description
            .groups
            .iter()
            .filter(|group| {
                faults
                    .iter()
                    .any(|fault| fault.group == group_name(group.shard))
            })
            .filter_map(|group| Some(group.shard?.jurisdiction))
            .collect(),
        faults,
        refusing,
        bundles: Vec::new(),
        stores_records: None,
        answers_orders: None,
        system: None,
        unreported,
        without_root: Vec::new(),
        thefts: TheftReport::default(),
        losses: losses::LossReport::default(),
        pseudonym_keys: Vec::new(),
        retractions: Vec::new(),
        key_reserves: Vec::new(),
        problems: Vec::new(),
        at_risk: at_risk(&description, &nodes, only),
        can_lose: spare_vaults(&nodes, &faulty_replicas),
        faulty_replicas,
        backups,
        missing_for_production: None,
        custody: None,
        cluster: description.cluster.map(|id| id.to_string()),
        commands,
        groups: rows(&nodes),
        may_not_lead: may_not_lead
            .into_iter()
            .map(IneligibleLeader::from)
            .collect(),
        down,
    };

    let shards: Vec<ShardId> = description
        .groups
        .iter()
        .filter_map(|group| group.shard)
        .filter(|shard| only.is_none_or(|jurisdiction| shard.jurisdiction == jurisdiction))
        .collect();
    let thefts: Vec<Theft> = bundle
        .iter()
        .flat_map(|bundle| bundle.rosters().provider.edge_thefts())
        .collect();
    document.thefts = TheftReport::read(cluster, shards.clone(), &document.stopped, &thefts).await;

    if let Some(services) = &services {
        let mut evidence = Evidence::list(services, &observations, trust, only);
        for entry in &mut evidence {
            entry.add_groups(&document);
        }

        // This skips the jurisdictions that answer no orders for one of the causes so far.
        let older_records = OlderRecords::read(cluster, trust, &nodes, &mut evidence, now).await;
        for entry in &mut evidence {
            entry.add_roster(&document, bundle);
        }

        let mut system = Overview::evaluate(services, &evidence, only, now);
        system.older_records = older_records;
        document.system = Some(system);
    }

    let working = document
        .system
        .iter()
        .flat_map(|system| &system.jurisdictions)
        .map(|row| row.health.jurisdiction)
        .filter(|jurisdiction| !document.stopped.contains(jurisdiction))
        .collect();

    let homes: Vec<Jurisdiction> = shards
        .iter()
        .filter(|shard| shard.partition == 0 && !document.stopped.contains(&shard.jurisdiction))
        .map(|shard| shard.jurisdiction)
        .collect();

    let reported = document
        .system
        .iter()
        .flat_map(|system| &system.jurisdictions)
        .filter(|row| !document.stopped.contains(&row.health.jurisdiction))
        .collect();
    document.retractions = retractions::RetractionRow::read(cluster, &homes).await;
    let (key_reserves, pseudonym_keys, without_root, losses) = tokio::join!(
        Box::pin(ReserveRow::read(&operator, trust, reported)),
        pseudonym_keys::KeyRow::read(cluster, homes),
        jurisdictions_without_root(cluster, working),
        losses::LossReport::read(cluster, shards, &document.stopped),
    );
    document.key_reserves = key_reserves;
    document.without_root = without_root;
    document.losses = losses;
    document.pseudonym_keys = pseudonym_keys;
    document.conclude();

    Ok((document, nodes.len()))
}

/// Returns whether the leader of one of a jurisdiction's further partitions is frozen. Such a
/// partition stays frozen after the home group until it has verified the operators' signatures.
fn has_frozen_partition(nodes: &[NodeStatus], jurisdiction: Jurisdiction) -> bool {
    let is_further = |shard: ShardId| shard.jurisdiction == jurisdiction && shard.partition > 0;
    nodes.iter().any(|node| {
        node.groups.iter().any(|group| {
            group.frozen && group.leader == Some(node.node) && group.shard.is_some_and(is_further)
        })
    })
}

/// Returns those jurisdictions whose leader answers that they require no signatures on commands
/// that destroy or unlock data.
async fn jurisdictions_without_root(
    cluster: &Cluster,
    codes: Vec<Jurisdiction>,
) -> Vec<Jurisdiction> {
    let asked = codes.into_iter().map(|jurisdiction| async move {
        let reading = read_root(cluster, ShardId::home(jurisdiction));
        let status = tokio::time::timeout(MAX_ELECTION_TIME, reading)
            .await
            .ok()?
            .ok()?;
        let is_required = status.root.is_some_and(|root| root.requires_signatures);
        (!is_required).then_some(jurisdiction)
    });
    futures::future::join_all(asked)
        .await
        .into_iter()
        .flatten()
        .collect()
}

fn print(document: &Document, up: usize, output: Output) {
    let cluster = document.cluster.as_deref().unwrap_or("not initialised");
    let all = up + document.down.len();
    say_wrapped(output, &document.verdict());
    output.say(&format!("cluster {cluster}, {up} of {all} nodes up"));
    if let Some(commands) = &document.commands {
        output.say(&describe_versions(commands));
    }

    output.list(
        &document.groups,
        &[
            ("node", |row| row.node.clone()),
            ("region", |row| row.region.clone()),
            ("group", |row| row.group.clone()),
            ("role", |row| row.role.to_owned()),
            ("term", |row| row.term.to_string()),
            ("applied", |row| row.applied.to_string()),
            ("lag", |row| row.lag.to_string()),
            ("records", |row| row.records.to_string()),
            ("log", |row| row.leaves.to_string()),
            ("releases", |row| {
                (if row.frozen { "frozen" } else { "open" }).to_owned()
            }),
        ],
    );

    for line in describe_spares(&document.can_lose) {
        say_wrapped(output, &line);
    }

    for line in describe_backups(&document.backups) {
        say_wrapped(output, &line);
    }

    for row in &document.bundles {
        say_wrapped(output, &row.describe());
    }

    for line in document.custody.iter().flat_map(CustodyRules::lines) {
        say_wrapped(output, &line);
    }

    for part in document.missing_for_production.iter().flatten() {
        output.say(&part.describe());
    }

    if let Some(system) = &document.system {
        system.print(output);
    }

    for line in document.key_reserves.iter().filter_map(ReserveRow::line) {
        say_wrapped(output, &line);
    }

    for jurisdiction in &document.without_root {
        output.say(&format!(
            "{jurisdiction} has no root of signing keys, so its leading vault can unfreeze, recall and\n  \
             erase on its own word. To fix this, run `bailiwick operator signers {jurisdiction}`."
        ));
    }

    for row in &document.retractions {
        output.say(&row.line());
    }

    let keys = document
        .pseudonym_keys
        .iter()
        .map(|row| row.line())
        .collect();
    for line in [document.thefts.lines(), document.losses.lines(), keys].concat() {
        output.say(&line);
    }

    // Lines about vaults are never wrapped, because scripts search them.
    let of_vaults = document.vault_problems();
    for line in &of_vaults {
        output.say(line);
    }

    for line in &document.problems[of_vaults.len()..] {
        say_wrapped(output, line);
    }
}

/// Prints a line, wrapping it with indented continuation lines if it is too wide.
fn say_wrapped(output: Output, text: &str) {
    let mut line = String::new();
    for word in text.split_whitespace() {
        if !line.is_empty() && line.len() + 1 + word.len() > COLUMNS {
            output.say(&line);
            line = " ".to_owned();
        }
        if !line.is_empty() {
            line.push(' ');
        }
        line.push_str(&printable(word));
    }
    output.say(&line);
}

/// Describes the command version in force, and the nodes that must be upgraded for a newer one.
fn describe_versions(commands: &Commands) -> String {
    let in_force = format!("commands of version {} in force", commands.in_force);
    if commands.newest == commands.in_force {
        return in_force;
    }
    let newest = commands.newest;
    let behind = commands.behind.join(", ");
    format!("{in_force}; version {newest} takes effect once {behind} is upgraded")
}

/// Builds one table row per node and group. Lag is measured against the longest Raft log in the
/// group.
fn rows(nodes: &[NodeStatus]) -> Vec<Row> {
    let mut furthest: BTreeMap<GroupId, u64> = BTreeMap::new();
    for group in nodes.iter().flat_map(|node| &node.groups) {
        let seen = furthest.entry(group.id).or_default();
        *seen = (*seen).max(group.last_log);
    }

    let row = |node: &NodeStatus, group: &GroupStatus| Row {
        node: node.name.to_string(),
        region: node.region.to_string(),
        version: node.version.clone(),
        group: group_name(group.shard),
        role: match group.leader {
            Some(leader) if leader == node.node => "leader",
            _ if group.voters.contains(&node.node) => "voter",
            _ => "learner",
        },
        term: group.term,
        applied: group.applied,
        lag: furthest
            .get(&group.id)
            .map_or(0, |last| last.saturating_sub(group.applied)),
        records: group.records,
        leaves: group.leaves,
        frozen: group.frozen,
    };

    nodes
        .iter()
        .flat_map(|node| node.groups.iter().map(move |group| row(node, group)))
        .collect()
}

#[cfg(test)]
mod tests {
    use bailiwick_types::{NodeId, Timestamp};

    use super::*;

    pub(super) fn node(id: u64, applied: u64) -> NodeStatus {
        let group = GroupStatus {
            id: GroupId(1),
            shard: None,
            leader: Some(NodeId(1)),
            term: 3,
            last_log: applied,
            applied,
            voters: vec![NodeId(1)],
            records: 0,
            leaves: 0,
            frozen: false,
        };

        NodeStatus {
            node: NodeId(id),
            name: format!("vault-{id}").parse().expect("a name"),
            region: "eu".parse().expect("a region"),
            version: "0".to_owned(),
            started_at: Timestamp(0),
            groups: vec![group],
        }
    }

    #[test]
    fn pending_version_names_the_nodes_to_upgrade() {
        let node = |name: &str, newest| (name.parse().expect("a name"), newest);
        let mut versions = VersionsInForce {
            commands: 1,
            nodes: vec![node("vault-1", Some(2)), node("vault-2", Some(1))],
        };
        assert_eq!(
            describe_versions(&versions.clone().into()),
            "commands of version 1 in force; version 2 takes effect once vault-2 is upgraded"
        );
        versions.commands = 2;
        versions.nodes[1].1 = Some(2);
        let shown = describe_versions(&versions.into());
        assert_eq!(shown, "commands of version 2 in force");
    }

    #[test]
    fn a_stopped_node_is_named_with_its_address_once() {
        let address = "127.0.0.1:7413";
        let stopped = |outcome_unknown, last: &str| {
            let node = VaultNode {
                id: NodeId(3),
                name: "vault-3".parse().expect("a name"),
                region: "eu".parse().expect("a region"),
                address: address.to_owned(),
            };

            let last = last.to_owned();
            let failure = CallFailure::Deadline {
                outcome_unknown,
                last,
            };
            UnreachableNode::new(node, &failure).describe()
        };

        let refused = stopped(false, &format!("cannot reach {address}"));
        assert_eq!(refused, "down: vault-3: cannot reach 127.0.0.1:7413");
        let silent = stopped(true, "no answer in time; the outcome is unknown");
        assert_eq!(silent, "down: vault-3: no answer from 127.0.0.1:7413");
    }

    #[test]
    fn a_partition_counts_as_frozen_only_if_its_leader_is() {
        let [france, germany] = ["FR", "DE"].map(|code| code.parse().expect("a code"));
        let frozen = |id| {
            let mut node = node(id, 0);
            node.groups[0].shard = Some(ShardId {
                jurisdiction: france,
                partition: 1,
            });
            node.groups[0].frozen = true;
            [node]
        };
        assert!(has_frozen_partition(&frozen(1), france));
        assert!(!has_frozen_partition(&frozen(1), germany));
        assert!(!has_frozen_partition(&frozen(2), france));
    }

    #[test]
    fn lag_is_counted_against_the_furthest_node() {
        let rows = rows(&[node(1, 90), node(2, 70)]);
        assert_eq!((rows[0].role, rows[0].lag), ("leader", 0));
        assert_eq!((rows[1].role, rows[1].lag), ("learner", 20));
    }
}
