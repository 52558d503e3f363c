//! Takes a court's order for an account's records from its entry to the recipient's
//! acknowledgement.

use std::path::Path;
use std::time::Duration;

use anyhow::ensure;
use bailiwick_api::desk::{EnterRequest, OrderPackage};
use bailiwick_casework::entry::sign_order;
use bailiwick_casework::keys::RecipientCard;
use bailiwick_client::now;
use bailiwick_commands::order::submit;
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::layout::{INTAKE, JURISDICTIONS};
use bailiwick_devcluster::people::officer;
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_policy::Policy;
use bailiwick_tests::{Running, eventually, failed, files, rewrite};
use bailiwick_types::limits::SELECTION_RECORDS;
use bailiwick_types::{Minute, RequestId, RequestState};
use serde_json::json;

use crate::DAY;

/// The timeout for each stage of a request.
const PATIENCE: Duration = Duration::from_mins(30);
/// The number of records that each approver may release in a day.
const DAILY_RECORDS: i64 = 4_000_000;
/// The reviewers who approve: two of each committee.
const APPROVING: [&str; 4] = ["anna", "ben", "dora", "emil"];
/// Part of the error message for an order that matches more records than a request's cap allows.
const TOO_MANY: &str = "more than the cap of";
const FINDINGS: &str = include_str!("../../../config/findings.json");
const POLICY: &str = include_str!("../../../config/policies/FR.toml");

/// Changes the shipped French policy to have no minimum retention and one-day key periods.
/// Raises the approvers' budgets so that they can release all the records.
pub(crate) fn prepare_policy(root: &Path) -> anyhow::Result<()> {
    let policy = POLICY
        .replace(
            "min_days = 365\nmax_days = 365\n",
            "min_days = 0\nmax_days = 30\n",
        )
        .replace(
            "min_days = 1825\nmax_days = 1825\n",
            "min_days = 0\nmax_days = 30\n",
        );

    let digest = |text: &str| anyhow::Ok(Policy::parse(text)?.digest().to_string());
    let shipped_policy = std::fs::read_to_string(root.join("policies/FR.toml"))?;
    let before = digest(&shipped_policy)?;
    let after = digest(&policy)?;
    for path in files(root)? {
        if path.ends_with("policies/FR.toml") {
            std::fs::write(&path, &policy)?;
        } else if path.ends_with("trust.toml") {
            let trust = std::fs::read_to_string(&path)?;
            std::fs::write(&path, trust.replace(&before, &after))?;
            rewrite(&path, |trust| {
                let budget = &mut trust["jurisdictions"][0]["budget"];
                budget["records_per_request"] = i64::from(SELECTION_RECORDS).into();
                budget["records_per_day"] = DAILY_RECORDS.into();
                Ok(())
            })?;
        }
    }

    Ok(())
}

/// The orders about one account.
pub(crate) struct Orders<'a> {
    pub(crate) cluster: &'a Running,
    pub(crate) account: &'a str,
}

impl Orders<'_> {
    /// Returns the court's order for a time window, signed by the court's officer.
    fn signed_order(&self, from: Minute, to: Minute) -> anyhow::Result<OrderPackage> {
        let now = now();
        let court = JURISDICTIONS[0].2;
        let officer = officer(court);
        let issued = now.minus(DAY).to_string();
        let order = json!({
            "forum": "FR", "instrument": "requisition", "legal_basis": "CPP 60-1",
            "authority": court, "officer": officer, "issuer": "court",
            "reference": format!("{}-{}", self.account, from.0), "case_type": "fraud", "subject_role": "suspect",
            "offence": {"code": "fraud", "label": "sold goods that never existed", "maximum_years": 5},
            "terms_violation": true, "priority": "routine", "issued_at": issued, "valid_from": issued,
            "valid_until": now.plus(20 * DAY).to_string(), "documents": attachments_digest(&[]),
            "scope": {"subjects": [self.account], "kinds": ["ip"], "purpose": "history",
                "from": from.to_string(), "to": to.to_string()},
        });
        let key = read_signing_key(&self.cluster.stage.layout.key(officer.as_str()))?;
        Ok(sign_order(&order.to_string(), rand::random(), &key, now)?)
    }

    /// Enters an order as a clerk. Returns `None` if the order matches too many records.
    pub(crate) async fn enter_order(
        &self,
        from: Minute,
        to: Minute,
    ) -> anyhow::Result<Option<RequestId>> {
        let stage = &self.cluster.stage;
        let intake = stage.caller(INTAKE).map_err(failed)?;
        let card = stage.layout.recipient_card();
        let recipient = RecipientCard::load(&card).map_err(failed)?;
        let ask = EnterRequest {
            findings: Some(FINDINGS.to_owned()),
            cap: Some(SELECTION_RECORDS),
            ..EnterRequest::new(self.signed_order(from, to)?, recipient.name.clone())
        };
        match submit(&intake, home(), &ask, recipient, Path::new("an order")).await {
            Ok(view) => Ok(Some(view.id)),
            Err(failure) if failure.to_string().contains(TOO_MANY) => Ok(None),
            Err(failure) => Err(failed(failure)),
        }
    }

    /// Has both committees approve the request and the recipient open it. Returns the number of
    /// records.
    pub(crate) async fn disclose(&self, request: RequestId) -> anyhow::Result<u64> {
        self.wait_for_state(request, RequestState::InReview).await?;
        self.cluster.approve(request, &APPROVING).await?;
        let (recipient, opened) = self
            .cluster
            .stage
            .open(request, PATIENCE, false)
            .await
            .map_err(failed)?;
        let opened = opened?;
        let records = &opened.opening.records;

        let unopened = &opened.opening.unopened;
        ensure!(unopened.is_empty(), "{} did not open", unopened.len());
        recipient.acknowledge(&opened).await?;
        self.wait_for_state(request, RequestState::Delivered)
            .await?;
        Ok(records.len() as u64)
    }

    async fn wait_for_state(&self, request: RequestId, state: RequestState) -> anyhow::Result<()> {
        eventually(state.as_str(), PATIENCE, || async {
            let view = self.cluster.view(request).await?;
            Ok((view.state == state).then_some(()))
        })
        .await
    }
}
