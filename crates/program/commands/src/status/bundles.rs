//! Shows who lacks the newest published bundle, from the versions that members report to the
//! vaults.

use bailiwick_ceremony::{Bundle, BundleVersion, Kind, Roster};
use bailiwick_client::Cluster;
use bailiwick_daemon::publishing::{
    ASK_TIMEOUT, BundleHolder, READ_BUNDLE_HOLDERS, is_in_use, list_manifests, vault_addresses,
};
use bailiwick_types::Name;
use futures::future::join_all;
use serde::Serialize;

use crate::output::listed;

/// The state of one organisation's published bundle.
#[derive(Debug, Serialize)]
pub(super) struct BundleRow {
    organisation: Name,
    version: u64,
    /// The members that have not reported this version. Backends report none, and are left out.
    behind: Vec<MemberBehind>,
}

#[derive(Debug, Serialize)]
struct MemberBehind {
    name: Name,
    is_service: bool,
    /// The version that it has reported, or `None` if no running vault has heard from it.
    version: Option<u64>,
}

impl BundleRow {
    /// Returns a row for each organisation that publishes its bundles. `own` names the members.
    pub(super) async fn read_all(cluster: &Cluster, own: &Bundle) -> Vec<Self> {
        if !is_in_use(cluster.tls()) {
            return Vec::new();
        }

        let vaults = vault_addresses(own);
        let calls = vaults.iter().map(|address| {
            cluster.send_to_node_within(address, READ_BUNDLE_HOLDERS, &(), ASK_TIMEOUT)
        });
        let (manifests, replies) = tokio::join!(
            list_manifests(cluster, &vaults, None, usize::MAX),
            join_all(calls)
        );
        let holders: Vec<BundleHolder> = replies.into_iter().flatten().flatten().collect();

        let row = |roster: &Roster| {
            let newest = manifests
                .iter()
                .map(|(_, manifest)| manifest)
                .filter(|manifest| manifest.is_signed_by(roster))
                .max_by_key(|manifest| manifest.version)?;
            (!newest.is_last).then(|| Self::new(roster, newest.version, &holders))
        };
        own.rosters().both().into_iter().filter_map(row).collect()
    }

    fn new(roster: &Roster, published: BundleVersion, holders: &[BundleHolder]) -> Self {
        let behind = roster
            .members
            .iter()
            .map(|member| &member.card)
            .filter(|card| card.kind != Kind::Backend && !card.has_only_passkeys())
            .filter_map(|card| {
                let role = card.kind.peer_role(roster.committee);
                let reported = holders
                    .iter()
                    .filter(|holder| holder.role == role && holder.name == card.name)
                    .map(|holder| holder.version)
                    .max();

                (reported < Some(published)).then(|| MemberBehind {
                    name: card.name.clone(),
                    is_service: card.kind.is_service(),
                    version: reported.map(|reported| reported.version),
                })
            });

        Self {
            organisation: roster.organisation.clone(),
            version: published.version,
            behind: behind.collect(),
        }
    }

    /// Returns the line for people. A person who is behind is no problem, because each command
    /// fetches.
    pub(super) fn describe(&self) -> String {
        let behind = self.behind.iter().map(|member| match member.version {
            Some(version) => format!("{} ({version})", member.name),
            None => format!("{} (unknown)", member.name),
        });
        format!(
            "bundle of {}: version {}; behind: {}",
            self.organisation,
            self.version,
            listed(behind, "nobody")
        )
    }

    /// Returns a problem for each service that is behind.
    pub(super) fn problems(&self) -> impl Iterator<Item = String> {
        self.behind.iter().filter(|member| member.is_service).map(|member| {
            format!(
                "{} has not fetched version {} of its bundle: if this lasts, copy the bundle by hand",
                member.name, self.version
            )
        })
    }
}
