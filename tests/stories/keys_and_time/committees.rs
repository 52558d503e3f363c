//! Tests committees with a quorum of three of five: ten approver processes, while an import runs.
//!
//! A request asks for a record of a past day. Once three reviewers of each committee have approved,
//! those six approvers release their shares. The other four then approve and release too. The
//! recipient opens the record with every quorum of one committee combined with every quorum of the
//! other, each time using only those six approvers' shares. So all hundred combinations need only
//! one order and no restarts.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::evidence::{PAGE_RECORDS, Partials, ReadCiphertext, ReadPartials};
use bailiwick_casework::disclose::opened::disclosed;
use bailiwick_casework::profile::recipient_key;
use bailiwick_client::certificates::read_certificates;
use bailiwick_devcluster::layout::{EDGE, RECIPIENT};
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::evidence::Ciphertexts;
use bailiwick_envelope::selection::Selection;
use bailiwick_tests::clocks::Clocks;
use bailiwick_tests::unstated_retention::certify_first_keys;
use bailiwick_tests::{Size, blank_cluster_of, eventually, failed};
use bailiwick_threshold::{
    OpeningError, SelectedRecord, VerifiedPartial, open_partial, open_records,
};
use bailiwick_transport::Procedure;
use bailiwick_types::{RequestId, RequestState, Role, ShardId, SlotMask, Threshold};

use super::inflow::Inflow;
use super::{A_DAY, ENDS, FRANCE, Story, create_france, turn};

/// The quorum of each committee. `MEMBERS` is its size.
const NEEDED: u8 = 3;
const MEMBERS: u8 = 5;
/// The set of all slots of one committee.
const ALL: SlotMask = SlotMask((1 << MEMBERS) - 1);
/// The reviewers of three workflow and two legal-review approvers. `THIRD` completes the quorum,
/// and `OTHERS` are the rest.
const TOO_FEW: [&str; 5] = ["anna", "ben", "chloe", "dora", "emil"];
const THIRD: [&str; 1] = ["fay"];
const OTHERS: [&str; 4] = ["jonas", "klara", "nora", "oskar"];
const ADDRESS: &str = "192.0.2.1";
/// A time span that always reaches the next day, whenever the test runs.
const LATER: Duration = Duration::from_hours(25);

impl Story {
    /// Starts a cluster with five approvers per committee, except those in `start_later`. French
    /// keys are certified for four days, and each is kept for three more.
    pub(super) async fn of_five(
        start_later: &[&str],
        prepare: impl Fn(&Path) -> anyhow::Result<()>,
    ) -> anyhow::Result<Self> {
        let committee = Threshold::new(NEEDED, MEMBERS)?;
        let story = Self::in_france(committee, 3, start_later, prepare).await?;
        story.cluster.ready(EDGE).await?;
        Ok(story)
    }

    /// Starts a France-only cluster with committees of this size, except the services in
    /// `start_later`.
    pub(super) async fn in_france(
        committee: Threshold,
        keep_days: u32,
        start_later: &[&str],
        prepare: impl Fn(&Path) -> anyhow::Result<()>,
    ) -> anyhow::Result<Self> {
        turn().await;
        let (clocks, program) = Clocks::around(env!("CARGO_BIN_EXE_bailiwick-process"))?;
        let cluster =
            blank_cluster_of(Size::France, committee, &program, start_later, prepare).await?;
        create_france(&cluster).await?;
        let story = Self {
            cluster,
            clocks,
            program,
        };
        certify_first_keys(&story.cluster, 4, keep_days).await?;
        Ok(story)
    }

    /// Waits until exactly `members` approvers have logged their release.
    async fn is_released_by(&self, request: RequestId, members: usize) -> anyhow::Result<()> {
        eventually("releases", ENDS, || async {
            let view = self.cluster.view(request).await?;
            let released = view.releases.len();
            let refusals = view.member_refusals;
            ensure!(released == members, "{released} released; {refusals:?}");
            Ok(Some(()))
        })
        .await
    }
}

/// The recipient's data for a request: its one record, and every approver's partial.
struct Delivery {
    certificate: VerifiedCertificate,
    selection: Selection,
    records: Vec<SelectedRecord>,
    partials: Vec<VerifiedPartial>,
}

impl Delivery {
    /// Reads and verifies all approvers' partials, using the processes' clock.
    async fn of_all(story: &Story, request: RequestId) -> anyhow::Result<Self> {
        let stage = &story.cluster.stage;
        let profile = stage.profile(RECIPIENT).map_err(failed)?;
        let key = recipient_key(&profile).map_err(failed)?;
        let trust = profile.trust_file().map_err(failed)?;
        let desk = stage.cluster(RECIPIENT).map_err(failed)?;
        let shard = ShardId::home(home());

        let certificate = read_certificates(&desk, &trust, home(), story.clocks.now())
            .await?
            .into_iter()
            .next()
            .context("a certificate")?;

        let known = 0;
        let wait_ms = 0;
        let message = ReadPartials {
            shard,
            request,
            known,
            wait_ms,
        };
        let sealed = eventually("the values of all members", ENDS, || async {
            let read: Partials = desk
                .call(Some(shard), Procedure::ReadPartials, &message)
                .await?;
            let is_all = read.partials.len() == usize::from(2 * MEMBERS);
            Ok(is_all.then_some(read.partials))
        })
        .await?;

        let partials = sealed
            .iter()
            .map(|partial| {
                let role = partial.place.role;
                let slot = partial.place.slot;
                let identity = certificate
                    .body()
                    .committee(role)
                    .member(slot)
                    .context("a member")?
                    .identity;
                anyhow::Ok(open_partial(&key, partial, &identity)?)
            })
            .collect::<anyhow::Result<Vec<_>>>()?;

        let from = 0;
        let limit = PAGE_RECORDS;
        let message = ReadCiphertext {
            shard,
            request,
            from,
            limit,
        };
        let read: Ciphertexts = desk
            .call(Some(shard), Procedure::ReadWholeRecords, &message)
            .await?;
        let (_, kid) = *read.periods.first().context("a key period")?;
        let records = read.records.into_iter().map(|record| SelectedRecord {
            index: record.index,
            label: record.label,
            alpha: record.alpha,
            ciphertext: record.ciphertext.to_vec(),
            kid,
        });

        Ok(Self {
            certificate,
            selection: story.cluster.view(request).await?.selection,
            records: records.collect(),
            partials,
        })
    }

    /// Opens the records with only the given approvers' shares.
    fn open(
        &self,
        workflow: SlotMask,
        legal_review: SlotMask,
    ) -> Result<Vec<String>, OpeningError> {
        let is_given = |partial: &&VerifiedPartial| {
            let place = partial.place();
            let members = match place.role {
                Role::Workflow => workflow,
                Role::LegalReview => legal_review,
            };
            members.contains(place.slot)
        };

        let given: Vec<_> = self.partials.iter().filter(is_given).cloned().collect();
        let periods = self
            .records
            .iter()
            .map(|record| (record.kid, &self.certificate));
        let periods = BTreeMap::from_iter(periods);
        let request = self.selection.request;
        let opened = open_records(&periods, request, &self.selection, &self.records, &given)?;

        Ok(disclosed(&opened)
            .into_iter()
            .map(|record| record.value)
            .collect())
    }
}

/// Returns every set of `size` slots of a committee.
fn groups(size: u8) -> impl Iterator<Item = SlotMask> {
    (0..=ALL.0)
        .map(SlotMask)
        .filter(move |group| group.count() == size)
}

#[tokio::test(flavor = "multi_thread")]
async fn every_quorum_of_three_of_five_opens_live_records() -> anyhow::Result<()> {
    let story = Story::of_five(&[], |_| Ok(())).await?;
    let mut inflow = Inflow::begin(&story, FRANCE, A_DAY).await?;
    story.put("live", ADDRESS)?;

    let operator = story.cluster.stage.operator().map_err(failed)?;
    let later = story.clocks.now().plus(LATER);
    story.pass(&operator, later).await?;
    inflow.goes_on(&story, 1).await?;

    let window = [story.ago(28 * 60), story.ago(24 * 60)];
    let asked = story.request("live", &window, "three-of-five")?;
    let request = asked.parse()?;
    story.approve(&asked, &TOO_FEW)?;

    let state = story.cluster.view(request).await?.state;
    ensure!(state == RequestState::InReview, "two are enough: {state:?}");
    story.approve(&asked, &THIRD)?;
    story.is_released_by(request, 6).await?;

    // A request that is already disclosed still accepts further approvals.
    story.approve(&asked, &OTHERS)?;
    story.is_released_by(request, 10).await?;

    let received = Delivery::of_all(&story, request).await?;
    for workflow in groups(NEEDED) {
        for legal_review in groups(NEEDED) {
            let opened = received
                .open(workflow, legal_review)
                .with_context(|| format!("{workflow:?} with {legal_review:?}"))?;
            ensure!(opened == [ADDRESS], "{opened:?}");
        }
    }

    for few in groups(NEEDED - 1) {
        let opened = [received.open(few, ALL), received.open(ALL, few)];
        ensure!(opened.iter().all(Result::is_err), "{few:?}: {opened:?}");
    }

    inflow.end().await?;
    inflow.is_there(&story, 0).await?;
    inflow.is_there(&story, 1).await
}
