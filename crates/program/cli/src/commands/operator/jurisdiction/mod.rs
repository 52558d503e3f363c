//! `bailiwick operator jurisdiction`: creates, lists, changes and retires jurisdictions.

mod deletion;
mod growth;
mod residency;

use std::path::PathBuf;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::{Accepted, CreateJurisdiction, NodeStatus};
use bailiwick_client::signing::consent_to_deletion;
use bailiwick_client::{CallFailure, calls};
use bailiwick_commands::confirmation::ConfirmOptions;
use bailiwick_commands::options::GlobalOptions;
use bailiwick_commands::setup::{command_key, read_new_policy};
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::residency::Residency;
use bailiwick_service::failure::OrFail;
use bailiwick_shard::directory::{ChangeJurisdiction, DirectoryCommandBody};
use bailiwick_topology::{ClusterView, JurisdictionEntry, JurisdictionState};
use bailiwick_types::{Jurisdiction, Region, RejectionCode, ShardId};
use clap::{Args, Subcommand};
use serde::Serialize;

use super::admin::Admin;
use deletion::RemainingData;
use residency::TWO_OPERATORS;

/// `bailiwick operator jurisdiction`.
#[derive(Debug, Subcommand)]
pub enum JurisdictionVerb {
    /// Create a jurisdiction and its groups.
    Create(CreateOptions),
    /// List the jurisdictions and their rules.
    List,
    /// Change a jurisdiction's rules. Replicas then move automatically.
    ///
    /// Once it has keys, a new region or fewer replicas take two operators and a day.
    Change {
        /// The jurisdiction.
        code: Jurisdiction,
        /// A region whose nodes may hold its records; may be repeated. Replaces the whole list.
        #[arg(long = "region")]
        regions: Vec<Region>,
        /// How many voters each group has.
        #[arg(long)]
        replicas: Option<u8>,
        /// The policy file that new groups start with.
        #[arg(long, value_name = "FILE")]
        policy: Option<PathBuf>,
        /// Raise the number of partitions, up to 64. New IP addresses use them after half an hour.
        #[arg(long, value_name = "COUNT", conflicts_with_all = ["regions", "replicas", "policy"])]
        partitions: Option<u16>,
        /// Fail unless the jurisdiction is at this version; defaults to the current one.
        #[arg(long)]
        expected_version: Option<u64>,
        /// Whether to ask first.
        #[command(flatten)]
        confirm: ConfirmOptions,
    },
    /// Stop accepting records and requests of a jurisdiction; with `--delete-data`, delete a
    /// retired one from all nodes.
    ///
    /// Once it has keys, each of the two takes two operators and a day.
    Retire {
        /// The jurisdiction.
        code: Jurisdiction,
        /// Delete all data of a retired jurisdiction, on every node. It must be frozen, and must
        /// have no records unless --force says how many.
        #[arg(long)]
        delete_data: bool,
        /// Delete it although it still has this many records. The number must be exact.
        #[arg(long, value_name = "COUNT", requires = "delete_data")]
        force: Option<u64>,
        /// Fail unless the jurisdiction is at this version; defaults to the current one.
        #[arg(long)]
        expected_version: Option<u64>,
        /// Whether to ask first.
        #[command(flatten)]
        confirm: ConfirmOptions,
    },
}

/// `bailiwick operator jurisdiction create`.
#[derive(Clone, Debug, Args)]
pub struct CreateOptions {
    /// Its ISO 3166-1 alpha-2 code.
    pub code: Jurisdiction,
    /// A region whose nodes may hold its records; may be repeated.
    #[arg(long = "region", required = true)]
    pub regions: Vec<Region>,
    /// How many voters each group has.
    #[arg(long, default_value_t = 3)]
    pub replicas: u8,
    /// How many groups its subjects are spread over, 1 to 64. You can add more later.
    #[arg(long, default_value_t = 1)]
    pub partitions: u16,
    /// Its policy file.
    #[arg(long, value_name = "FILE")]
    pub policy: PathBuf,
}

/// Runs `bailiwick operator jurisdiction`.
///
/// # Errors
/// [`Failure`] when an input is wrong, or the cluster refuses or does not answer.
pub(super) fn run(verb: &JurisdictionVerb, global: &GlobalOptions) -> Result<(), Failure> {
    global.with_caller(async |caller| Admin(caller).jurisdiction(verb).await)
}

/// A table row that describes one jurisdiction.
#[derive(Clone, Debug, Serialize)]
struct JurisdictionRow {
    jurisdiction: String,
    state: String,
    regions: Vec<String>,
    leaving: Vec<String>,
    replicas: u8,
    partitions: u16,
    policy: String,
    version: u64,
}

fn texts(regions: &[Region]) -> Vec<String> {
    regions.iter().map(ToString::to_string).collect()
}

fn row(view: &ClusterView, entry: &JurisdictionEntry) -> JurisdictionRow {
    JurisdictionRow {
        jurisdiction: entry.jurisdiction.to_string(),
        state: entry.state.to_string(),
        regions: texts(&entry.allowed_regions),
        leaving: texts(&entry.leaving_regions),
        replicas: entry.replicas,
        partitions: view.group_count(entry.jurisdiction).max(entry.partitions),
        policy: entry.policy.to_string(),
        version: entry.version,
    }
}

fn entry_of(view: &ClusterView, jurisdiction: Jurisdiction) -> Result<&JurisdictionEntry, Failure> {
    view.jurisdiction(jurisdiction).ok_or_else(|| {
        Failure::usage(
            format!("no such jurisdiction: {jurisdiction}"),
            "the directory does not list it",
            "list the jurisdictions with `bailiwick operator jurisdiction list`",
        )
    })
}

impl Admin<'_> {
    async fn jurisdiction(&self, verb: &JurisdictionVerb) -> Result<(), Failure> {
        match verb {
            JurisdictionVerb::Create(options) => self.create(options).await,
            JurisdictionVerb::List => self.list_jurisdictions().await,
            JurisdictionVerb::Change {
                code,
                partitions: Some(count),
                expected_version,
                confirm,
                ..
            } => self.grow(*code, *count, *expected_version, *confirm).await,
            JurisdictionVerb::Change {
                code: jurisdiction,
                partitions: None,
                regions,
                replicas,
                policy,
                expected_version,
                confirm,
            } => {
                let policy = match policy {
                    Some(path) => Some(read_new_policy(path, *jurisdiction)?.digest()),
                    None => None,
                };

                let allowed_regions = (!regions.is_empty()).then(|| regions.clone());
                let change = ChangeJurisdiction {
                    jurisdiction: *jurisdiction,
                    expected: expected_version.unwrap_or_default(),
                    allowed_regions,
                    replicas: *replicas,
                    policy,
                };
                self.change_rules(change, *expected_version, *confirm).await
            }
            JurisdictionVerb::Retire {
                code: jurisdiction,
                delete_data: false,
                force: _,
                expected_version,
                confirm,
            } => {
                self.retire(*jurisdiction, *expected_version, *confirm)
                    .await
            }
            JurisdictionVerb::Retire {
                code: jurisdiction,
                delete_data: true,
                force,
                expected_version,
                confirm,
            } => {
                self.delete(*jurisdiction, *force, *expected_version, *confirm)
                    .await
            }
        }
    }

    async fn create(&self, options: &CreateOptions) -> Result<(), Failure> {
        let jurisdiction = options.code;
        let command = CreateJurisdiction {
            key: command_key()?,
            jurisdiction,
            allowed_regions: options.regions.clone(),
            replicas: options.replicas,
            partitions: options.partitions,
            policy: read_new_policy(&options.policy, jurisdiction)?.digest(),
        };
        let _: Accepted = self
            .cluster
            .send(None, calls::CREATE_JURISDICTION, &command)
            .await
            .or_fail(format!("could not create {jurisdiction}"))?;

        self.output.fields(&[
            ("jurisdiction", jurisdiction.to_string()),
            ("regions", texts(&options.regions).join(", ")),
            ("partitions", options.partitions.to_string()),
            ("state", "created".to_owned()),
        ]);
        Ok(())
    }

    async fn list_jurisdictions(&self) -> Result<(), Failure> {
        let view = self.view().await?;
        let rows: Vec<_> = view
            .jurisdictions
            .iter()
            .map(|entry| row(&view, entry))
            .collect();
        self.output.list(
            &rows,
            &[
                ("jurisdiction", |row| row.jurisdiction.clone()),
                ("state", |row| row.state.clone()),
                ("regions", |row| row.regions.join(", ")),
                ("leaving", |row| row.leaving.join(", ")),
                ("replicas", |row| row.replicas.to_string()),
                ("partitions", |row| row.partitions.to_string()),
                ("version", |row| row.version.to_string()),
            ],
        );

        Ok(())
    }

    async fn change_rules(
        &self,
        mut change: ChangeJurisdiction,
        expected: Option<u64>,
        confirm: ConfirmOptions,
    ) -> Result<(), Failure> {
        let jurisdiction = change.jurisdiction;
        let view = self.view().await?;
        let entry = entry_of(&view, jurisdiction)?;
        change.expected = expected.unwrap_or(entry.version);

        let mut consequences = Vec::new();
        if let Some(regions) = &change.allowed_regions {
            let left: Vec<String> = entry
                .allowed_regions
                .iter()
                .filter(|old| !regions.contains(old))
                .map(ToString::to_string)
                .collect();
            consequences.push(format!(
                "records of {jurisdiction} may be stored in {} and nowhere else",
                texts(regions).join(", ")
            ));

            if !left.is_empty() {
                consequences.push(format!(
                    "its replicas leave {} step by step; each is deleted there once another has it",
                    left.join(", ")
                ));
            }
        }

        if let Some(replicas) = change.replicas {
            consequences.push(format!(
                "each group of {jurisdiction} has {replicas} voters instead of {}",
                entry.replicas
            ));
        }

        if change.policy.is_some() {
            consequences.push(format!(
                "new groups of {jurisdiction} start with this policy; change the existing ones with \
                 `bailiwick policy propose`"
            ));
        }

        if consequences.is_empty() {
            return Err(Failure::usage(
                format!("could not change {jurisdiction}"),
                "no change was given",
                "give --region, --replicas, --policy or --partitions",
            ));
        }

        let what = format!("could not change {jurisdiction}");
        let mut rules = None;
        if (change.allowed_regions.is_some() || change.replicas.is_some())
            && let Some(kept) = self.kept_rules(&what, &view, entry).await?
        {
            let regions = change.allowed_regions.take();
            let new = Residency::new(
                regions.unwrap_or_else(|| kept.regions.clone()),
                change.replicas.take().unwrap_or(kept.replicas),
                kept.is_retired,
            );
            consequences.extend(new.needs_consent(&kept).then(|| TWO_OPERATORS.to_owned()));
            rules = Some(new);
        }

        if !self.confirm(confirm, &consequences)? {
            return Ok(());
        }

        let mut waiting = None;
        if let Some(rules) = rules {
            waiting = self
                .ask_for_rules(&what, &view, entry, expected, rules)
                .await?;
            if change.policy.is_none() {
                return self.show(jurisdiction, waiting).await;
            }
            change.expected = entry_of(&self.view().await?, jurisdiction)?.version;
        }

        self.change(&what, DirectoryCommandBody::ChangeJurisdiction(change))
            .await?;
        self.show(jurisdiction, waiting).await
    }

    async fn retire(
        &self,
        jurisdiction: Jurisdiction,
        expected: Option<u64>,
        confirm: ConfirmOptions,
    ) -> Result<(), Failure> {
        let view = self.view().await?;
        let entry = entry_of(&view, jurisdiction)?;
        let what = format!("could not retire {jurisdiction}");
        let kept = self.kept_rules(&what, &view, entry).await?;
        let mut consequences = vec![format!(
            "{jurisdiction} stops accepting records, keys and requests, for good. Its data stays \
             readable, and approved requests are still released."
        )];
        consequences.extend(kept.is_some().then(|| TWO_OPERATORS.to_owned()));

        if !self.confirm(confirm, &consequences)? {
            return Ok(());
        }
        if let Some(kept) = kept {
            let rules = Residency::new(kept.regions, kept.replicas, true);
            let waiting = self.ask_for_rules(&what, &view, entry, expected, rules);
            return self.show(jurisdiction, waiting.await?).await;
        }

        let body = DirectoryCommandBody::RetireJurisdiction {
            jurisdiction,
            expected: expected.unwrap_or(entry.version),
        };
        self.change(&what, body).await?;
        self.show(jurisdiction, None).await
    }

    /// Deletes all data of a retired jurisdiction. The jurisdiction must be frozen, and if it still
    /// has records, `force` must be their exact number.
    async fn delete(
        &self,
        jurisdiction: Jurisdiction,
        force: Option<u64>,
        expected: Option<u64>,
        confirm: ConfirmOptions,
    ) -> Result<(), Failure> {
        let view = self.view().await?;
        let entry = entry_of(&view, jurisdiction)?;
        let what = format!("could not delete {jurisdiction}");
        if entry.state != JurisdictionState::Retired {
            return Err(Failure::refused(
                what,
                format!("{jurisdiction} is {}", entry.state),
                format!("first run `bailiwick operator jurisdiction retire {jurisdiction}`"),
            ));
        }

        let groups: Vec<_> = view
            .groups
            .iter()
            .map(|group| group.shard)
            .filter(|shard| shard.jurisdiction == jurisdiction)
            .collect();

        let remaining = RemainingData::from_statuses(jurisdiction, &self.statuses(&view).await);
        remaining
            .check(jurisdiction, &groups, force)
            .map_err(|refusal| Failure::refused(&what, refusal.to_string(), refusal.remedy()))?;

        let consequences = [format!(
            "ALL data of {jurisdiction} is deleted on every node: {} records, the requests and the log. \
             Only a snapshot can bring it back, and its code cannot be used again. Two operators \
             must run this command, and one of them must run it again a day later.",
            remaining.records()
        )];
        if !self.confirm(confirm, &consequences)? {
            return Ok(());
        }

        self.consent(&what, &groups).await?;
        let body = DirectoryCommandBody::DeleteJurisdiction {
            jurisdiction,
            expected: expected.unwrap_or(entry.version),
        };
        self.change(&what, body).await?;
        self.show(jurisdiction, None).await
    }

    /// Records this operator's consent to deleting a jurisdiction in each of its groups, and
    /// succeeds if all of them may now be deleted. The home group comes first, because it knows the
    /// holds and requests.
    async fn consent(&self, what: &str, groups: &[ShardId]) -> Result<(), Failure> {
        let mut groups = groups.to_vec();
        groups.sort_by_key(|shard| shard.partition);
        let mut pending = None;
        for shard in groups {
            match consent_to_deletion(&self.cluster, shard).await {
                Err(CallFailure::Refused(Refusal::Rejected {
                    code: RejectionCode::ConsentNeeded,
                    message,
                })) => pending = Some(message),
                consented => consented.or_fail(what)?,
            }
        }

        match pending {
            Some(message) => Err(Failure::refused(
                what,
                "your consent is recorded, but nothing is deleted yet",
                message,
            )),
            None => Ok(()),
        }
    }

    /// Collects the status of every node that answers.
    async fn statuses(&self, view: &ClusterView) -> Vec<NodeStatus> {
        let asked = view
            .nodes
            .iter()
            .map(|node| self.cluster.send_to_node(&node.address, calls::STATUS, &()));
        futures::future::join_all(asked)
            .await
            .into_iter()
            .flatten()
            .collect()
    }

    /// Prints a jurisdiction's present rules, and the field that describes a `waiting` change.
    async fn show(
        &self,
        jurisdiction: Jurisdiction,
        waiting: Option<(&'static str, String)>,
    ) -> Result<(), Failure> {
        let view = self.view().await?;
        let entry = entry_of(&view, jurisdiction)?;
        let mut fields = vec![
            ("jurisdiction", jurisdiction.to_string()),
            ("state", entry.state.to_string()),
            ("regions", texts(&entry.allowed_regions).join(", ")),
            ("leaving", texts(&entry.leaving_regions).join(", ")),
            ("replicas", entry.replicas.to_string()),
            ("version", entry.version.to_string()),
        ];
        fields.extend(waiting);
        self.output.fields(&fields);
        Ok(())
    }
}
