//! Tests what intake finds out about the rest of an order before it writes to the authority: its
//! other requests, and the jurisdictions in which a request or a search is missing.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_casework::correspondence::OrderSaid;
use bailiwick_casework::correspondence::coverage::{Coverage, OtherParts};
use bailiwick_casework::entered_before::EnteredBefore;
use bailiwick_casework::missing_searches::MissingSearches;
use bailiwick_casework::profile::{Profile, pseudonym_key};
use bailiwick_casework::reading::wait_for_reading;
use bailiwick_casework::whole_order::MissingRequests;
use bailiwick_client::Cluster;
use bailiwick_devcluster::layout::INTAKE;
use bailiwick_envelope::case::RequestView;
use bailiwick_policy::Order;
use bailiwick_policy::vocabulary::Priority;
use bailiwick_tests::{Running, failed, inside, ip, window};
use bailiwick_types::{Jurisdiction, RequestState};

/// Intake's look-ups, made through the library.
pub(super) struct Clerk {
    profile: Profile,
    reach: Cluster,
    /// The only jurisdiction that allows searches.
    germany: Jurisdiction,
    france: Jurisdiction,
}

impl Clerk {
    pub(super) fn new(cluster: &Running) -> anyhow::Result<Self> {
        Ok(Self {
            profile: cluster.stage.profile(INTAKE).map_err(failed)?,
            reach: cluster.stage.cluster(INTAKE).map_err(failed)?,
            germany: "DE".parse()?,
            france: "FR".parse()?,
        })
    }

    /// Checks that only the very order of a `search` in review waits for its result.
    pub(super) async fn waits_for_search(
        &self,
        text: &str,
        search: &RequestView,
    ) -> anyhow::Result<()> {
        let order = Order::parse(text)?;
        let missing = self.missing_searches(&order).await?;
        ensure!(missing.pending == [self.germany], "{missing:?}");
        ensure!(missing.failed.is_empty(), "{missing:?}");

        let mut emergency = order.clone();
        emergency.priority = Priority::Emergency;
        let mut other_case = order.clone();
        other_case.reference = "2026/80".to_owned();
        let mut other_court = order;
        other_court.authority = "another-court".parse()?;
        for order in [emergency, other_case, other_court] {
            self.lacks_search(&order).await?;
        }

        // The same search in another jurisdiction would leave the German one to be entered.
        let said = OrderSaid::of_kept(text, []);
        let missing = self.missing_requests(&said, search).await?;
        ensure!(missing == MissingRequests::default(), "{missing:?}");

        let mut abroad = search.clone();
        abroad.request.jurisdiction = self.france;
        let missing = self.missing_requests(&said, &abroad).await?;
        ensure!(missing.searches == [self.germany], "{missing:?}");
        Ok(())
    }

    /// Checks that a search without records stands for its own period, and for no longer one.
    pub(super) async fn relies_on_empty_search(&self, text: &str) -> anyhow::Result<()> {
        let mut order = Order::parse(text)?;
        let missing = self.missing_searches(&order).await?;
        ensure!(missing == MissingSearches::default(), "{missing:?}");

        order.scope.from = order.scope.from.minus(Duration::from_mins(5));
        self.lacks_search(&order).await
    }

    /// Checks that a letter about a `search` would know of the open `request` that followed it.
    pub(super) async fn finds_other_part(
        &self,
        text: &str,
        search: &RequestView,
        request: &RequestView,
    ) -> anyhow::Result<()> {
        let order = OrderSaid::of_kept(text, []);
        let key = pseudonym_key(&self.profile, self.germany).map_err(failed)?;
        let everywhere: Vec<Jurisdiction> = self.profile.keyed_jurisdictions().collect();
        let (coverage, others) =
            Coverage::find_with_others(&self.reach, search, &order, Some(&key), &everywhere)
                .await?;

        let mut expected = Coverage {
            targets: order.targets.clone(),
            other_parts: OtherParts::Answerable,
            ..Coverage::default()
        };
        ensure!(coverage == expected, "{coverage:?}");
        ensure!(others.iter().map(|other| other.id).eq([request.id]));

        let coverage =
            Coverage::find(&self.reach, search, &order, Some(&key), &[self.france]).await?;
        expected.other_parts = OtherParts::Absent;
        expected.has_unchecked_places = true;
        ensure!(coverage == expected, "{coverage:?}");

        let before = EnteredBefore::find(&self.reach, &request.request, true).await?;
        ensure!(before.same.map(|same| same.id) == Some(request.id));
        Ok(())
    }

    /// Checks that a "no data" letter would be held back if an earlier release had ended `request`
    /// at its entry, before any approver had read the order.
    pub(super) async fn waits_for_approvers(&self, request: &RequestView) -> anyhow::Result<()> {
        let mut ended = request.clone();
        ended.state = RequestState::NoData;
        ended.rosters.clear();

        // The time for which a caller waits has passed.
        ended.logged_at = ended.logged_at.minus(Duration::from_mins(1));
        let (_, is_unread) = wait_for_reading(&self.reach, ended.clone()).await;
        ensure!(!is_unread, "both committees have read the order");

        ended.case.as_mut().context("a case")?.assessments.clear();
        let (_, is_unread) = wait_for_reading(&self.reach, ended).await;
        ensure!(is_unread, "no committee has read the order");
        Ok(())
    }

    /// Checks that an account's records in a second jurisdiction count as missing only if that
    /// jurisdiction accepts orders from the authority's state.
    pub(super) async fn finds_records_abroad(&self, cluster: &Running) -> anyhow::Result<()> {
        let at = inside(window(), 2);
        let records = ["FR", "DE"].map(|place| ip("odile", place, "192.0.2.91", 4091, &at));
        cluster.put(records.into()).await?;

        let mut view = cluster.request("odile", "2026/82").await?;
        let order = OrderSaid {
            reference: Some("2026/82".to_owned()),
            targets: vec!["odile".to_owned()],
            ..OrderSaid::default()
        };
        let missing = self.missing_requests(&order, &view).await?;
        ensure!(missing == MissingRequests::default(), "{missing:?}");

        view.request.forum = self.germany;
        let missing = self.missing_requests(&order, &view).await?;
        let expected = MissingRequests {
            disclosures: [self.germany].into(),
            ..MissingRequests::default()
        };
        ensure!(missing == expected, "{missing:?}");
        Ok(())
    }

    async fn lacks_search(&self, order: &Order) -> anyhow::Result<()> {
        let missing = self.missing_searches(order).await?;
        ensure!(missing.pending.is_empty(), "{missing:?}");
        ensure!(missing.failed == [self.germany], "{missing:?}");
        Ok(())
    }

    async fn missing_searches(&self, order: &Order) -> anyhow::Result<MissingSearches> {
        let key = pseudonym_key(&self.profile, self.germany).map_err(failed)?;
        let keys = BTreeMap::from([(self.germany, &key)]);
        Ok(MissingSearches::find(&self.reach, order, &[], &[self.germany], &keys).await)
    }

    async fn missing_requests(
        &self,
        order: &OrderSaid,
        view: &RequestView,
    ) -> anyhow::Result<MissingRequests> {
        let requests = std::slice::from_ref(view);
        let finding = MissingRequests::find(&self.profile, &self.reach, order, requests);
        Box::pin(finding).await.map_err(failed)
    }
}
