//! The desk's HTTP handlers that read the review queue, list, read and withdraw requests, and
//! forward decisions and statements that people signed with key files or passkeys.

use std::sync::Arc;

use axum::http::StatusCode;
use bailiwick_api::desk::{
    ListPart, ListReply, OfRequest, QueuePart, QueueReply, RequestDetail, SignedObject,
    WatchRequest, Withdrawal,
};
use bailiwick_api::order::{DecidePanel, StateCase};
use bailiwick_api::request::Decide;
use bailiwick_api::schema::{Described, Schemas};
use bailiwick_casework::order_endings::NamedOrder;
use bailiwick_casework::review::queue::{
    categorise, categorise_last_addresses, is_last_address_traffic, page_size, queue_page,
};
use bailiwick_casework::review::views;
use bailiwick_client::calls;
use bailiwick_client::intake::{Intake, list_requests, read_request, watch_request};
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::approval::Approval;
use bailiwick_envelope::keys::SignatureError;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_policy::lead::Leads;
use bailiwick_policy::next_step::missing_finding;
use bailiwick_service::http::{Call, Problem, check_signature, signed};
use bailiwick_types::limits::TEXT_BYTES;
use bailiwick_types::{Jurisdiction, Name, RequestId, ShardId};
use serde::Serialize;

use super::Desk;
use super::access::attributed;

impl Desk {
    /// Returns a jurisdiction's home shard, or an error if the cluster does not have the
    /// jurisdiction. Without this check, a call would wait until its deadline.
    pub(super) async fn home_shard(&self, jurisdiction: Jurisdiction) -> Result<ShardId, Problem> {
        if self.is_served(jurisdiction).await? {
            Ok(ShardId::home(jurisdiction))
        } else {
            let status = StatusCode::NOT_FOUND;
            let reason = "the cluster has none";
            Err(Problem::new(status, "jurisdiction", "not_served", reason))
        }
    }

    /// Returns whether the cluster has a jurisdiction, or an error if no vault says so in time.
    pub(super) async fn is_served(&self, jurisdiction: Jurisdiction) -> Result<bool, Problem> {
        if !self.served.load().contains(&jurisdiction) {
            let served = self.cluster.describe().await?.jurisdictions();
            self.served.store(Arc::new(served.into_iter().collect()));
        }
        Ok(self.served.load().contains(&jurisdiction))
    }

    /// Returns the policies from which each order's lead follows.
    pub(super) async fn leads(&self) -> Result<Leads<'_>, Problem> {
        let mut served: Vec<_> = self.served.load().iter().copied().collect();
        if self
            .custodies
            .keys()
            .any(|jurisdiction| !served.contains(jurisdiction))
        {
            served = self.cluster.describe().await?.jurisdictions();
        }
        let policies = self.policies.values().map(|file| &file.policy);
        Ok(Leads::new(policies, served))
    }

    /// Refuses a decision by the person who entered the request or hold. A vault cannot check this,
    /// because it knows that person only by name, and a reviewer who decides through a desk only by
    /// key. The desk's trust file links the two.
    pub(super) fn refuse_own_decision(
        &self,
        jurisdiction: Jurisdiction,
        key: &IdentityKey,
        entered_by: &Name,
    ) -> Result<(), Problem> {
        if self.reviewer(jurisdiction, key) != Some(entered_by) {
            return Ok(());
        }
        let reason = "the key is of who entered it";
        Err(Problem::input("signed.reviewer", "own_request", reason))
    }

    /// Returns the name of the reviewer who owns `key`, according to the trust file.
    fn reviewer(&self, jurisdiction: Jurisdiction, key: &IdentityKey) -> Option<&Name> {
        self.trust.jurisdiction(jurisdiction)?.reviewer(key)
    }
}

pub(super) async fn queue(desk: Call<Desk>, part: QueuePart) -> Result<QueueReply, Problem> {
    if let Some(jurisdiction) = part.jurisdiction {
        desk.home_shard(jurisdiction).await?;
    }
    let mut queue = queue_page(&desk.cluster, part, &[]).await?;
    for entry in &mut queue.requests {
        let policy = desk.forum_policy(entry.forum, Some(entry.jurisdiction));
        categorise(entry, policy);
    }
    categorise_last_addresses(&desk.cluster, &mut queue.requests, |entry| {
        desk.forum_policy(entry.forum, Some(entry.jurisdiction))
            .is_some_and(is_last_address_traffic)
    })
    .await;
    Ok(queue)
}

pub(super) async fn list(desk: Call<Desk>, part: ListPart) -> Result<ListReply, Problem> {
    let limit = page_size(part.limit)?;
    desk.home_shard(part.jurisdiction).await?;
    let found = list_requests(&desk.cluster, part.jurisdiction, part.after, limit, false).await?;
    Ok(ListReply {
        requests: found.requests.into_iter().map(views::listed).collect(),
        more: found.more,
    })
}

/// The reply to reading a request. `RequestDetail` is released, and cannot get a further field.
#[derive(Serialize)]
pub(super) struct RequestReply {
    #[serde(flatten)]
    detail: RequestDetail,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    lacks_findings: bool,
}

impl Described for RequestReply {
    /// The document adds `lacks_findings` to `RequestDetail`, so that generated clients keep that
    /// type.
    fn schema(schemas: &mut Schemas) -> serde_json::Value {
        schemas.of::<RequestDetail>()
    }
}

pub(super) async fn read(desk: Call<Desk>, asked: WatchRequest) -> Result<RequestReply, Problem> {
    let jurisdiction = asked.jurisdiction;
    let request = asked.request;
    desk.home_shard(jurisdiction).await?;

    let view = match asked.unless {
        None => read_request(&desk.cluster, jurisdiction, request).await?,
        Some(state) => watch_request(&desk.cluster, jurisdiction, request, state).await?,
    };

    let mut detail = views::detail(&view);
    detail.contact = desk.contact_to_call(&view);
    desk.add_own_facts(&mut detail);
    desk.mark_voided(&view, &mut detail);
    desk.mark_outdated(&view, &mut detail).await;

    let lacks_findings = missing_finding(&view).is_some();
    Ok(RequestReply {
        detail,
        lacks_findings,
    })
}

pub(super) async fn withdraw(
    desk: Call<Desk>,
    asked: OfRequest,
    body: Withdrawal,
) -> Result<RequestDetail, Problem> {
    if !(1..=TEXT_BYTES).contains(&body.reason.len()) {
        let reason = "outside 1 to 1,024 bytes";
        return Err(Problem::input("reason", "length", reason));
    }

    let intake = Intake::new(desk.cluster.clone());
    let jurisdiction = asked.jurisdiction;
    let request = asked.request;
    desk.home_shard(jurisdiction).await?;
    let reason = attributed(&body.reason, &desk.caller.id);
    let view = intake.recall(jurisdiction, request, &reason).await?;
    desk.last_views.note_end(&desk.inbox, &view);
    Ok(views::detail(&view))
}

pub(super) async fn decide(
    desk: Call<Desk>,
    asked: OfRequest,
    body: SignedObject,
) -> Result<RequestDetail, Problem> {
    let approval: Approval = signed(&body)?;
    check_signed(asked.request, approval.statement.request, approval.verify())?;
    let shard = desk.home_shard(asked.jurisdiction).await?;
    let known = read_request(&desk.cluster, asked.jurisdiction, asked.request).await?;
    let entered_by = &known.request.entered_by;
    desk.refuse_own_decision(asked.jurisdiction, &approval.reviewer, entered_by)?;

    let message = Decide { shard, approval };
    let decided = desk.cluster.send(shard, calls::DECIDE, &message);
    Ok(views::detail(&decided.await?))
}

pub(super) async fn state(
    desk: Call<Desk>,
    asked: OfRequest,
    body: SignedObject,
) -> Result<RequestDetail, Problem> {
    let statement: CaseStatement = signed(&body)?;
    let is_about_request = statement.request == asked.request;
    let may_name_order = statement.what.is_about_order();
    let verified = statement.verify();
    check_signature(
        is_about_request || may_name_order,
        "signed.request",
        verified,
    )?;
    let person = desk.reviewer(asked.jurisdiction, &statement.key);
    if person.is_some_and(|person| *person != statement.by) {
        let reason = "the key is another person's";
        return Err(Problem::input("signed.by", "authenticity", reason));
    }

    desk.check_statement(asked.jurisdiction, &statement)?;
    let shard = desk.home_shard(asked.jurisdiction).await?;
    if !is_about_request {
        let view = read_request(&desk.cluster, asked.jurisdiction, asked.request).await?;
        let order = NamedOrder::behind(&view)
            .filter(|order| order.subject() == statement.request)
            .ok_or_else(|| {
                Problem::input("signed.request", "other", "it is about another order")
            })?;
        Box::pin(desk.log_everywhere(&statement, &order, asked.jurisdiction)).await?;

        let view = read_request(&desk.cluster, asked.jurisdiction, asked.request).await?;
        return Ok(views::detail(&view));
    }

    let settles_notice = statement.what == Stated::NoticeSettled;
    if settles_notice {
        desk.check_not_extended(asked)?;
    }

    let message = StateCase { shard, statement };
    let view = desk
        .cluster
        .send(shard, calls::STATE_CASE, &message)
        .await?;
    if settles_notice {
        desk.refresh_notice_of(asked).await;
    }
    if may_name_order && let Some(order) = NamedOrder::behind(&view) {
        Box::pin(desk.log_everywhere(&message.statement, &order, asked.jurisdiction)).await?;
    }

    Ok(views::detail(&view))
}

pub(super) async fn decide_panel(
    desk: Call<Desk>,
    asked: OfRequest,
    body: SignedObject,
) -> Result<RequestDetail, Problem> {
    let decision: PanelDecision = signed(&body)?;
    check_signed(asked.request, decision.request, decision.verify())?;
    desk.check_panel_decision(asked.jurisdiction, &decision)?;
    let shard = desk.home_shard(asked.jurisdiction).await?;

    let message = DecidePanel { shard, decision };
    let decided = desk.cluster.send(shard, calls::DECIDE_PANEL, &message);
    Ok(views::detail(&decided.await?))
}

fn check_signed(
    asked: RequestId,
    signed: RequestId,
    verified: Result<(), SignatureError>,
) -> Result<(), Problem> {
    check_signature(signed == asked, "signed.request", verified)
}
