//! Seals the written reason for a reviewer's objection to the rights panel, and opens it there.
//!
//! ```text
//! sealed = HPKE(panel's key; info = E("documents", "objection", request, R, m); {answers, order})
//! ```
//!
//! # Security
//! Anyone can seal a message to the panel's public key. The panel therefore accepts answers only
//! if the logged refusal has their digest, and an order only if the request's ticket has its
//! digest. A vault can withhold a reason, but cannot read or change it.

use bailiwick_api::objection::SubmitObjection;
#[cfg(feature = "full")]
use bailiwick_api::objection::{ObjectionList, OfObjection, OpenedObjection};
#[cfg(feature = "full")]
use bailiwick_calls::JurisdictionTrust;
#[cfg(feature = "full")]
use bailiwick_calls::orders::read_objection;
use bailiwick_calls::{CallFailure, Cluster, calls};
use bailiwick_envelope::approval::{Approval, Decision, checklist_digest};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order::CaseDocument;
use bailiwick_envelope::people::PanelKey;
#[cfg(feature = "full")]
use bailiwick_envelope::ticket::order_digest;
use bailiwick_envelope::{EncapsulationKey, HpkeTag};
#[cfg(feature = "full")]
use bailiwick_threshold::DecapsulationKey;
use bailiwick_threshold::{SealToError, hpke};
use bailiwick_types::{Digest, ShardId};
use serde::{Deserialize, Serialize};

/// The plaintext that a reviewer sends to the rights panel.
#[derive(Serialize, Deserialize)]
pub struct Objection {
    /// The checklist text that the reviewer signed, which contains the written reason.
    answers: String,
    /// The order's JSON, and the salt of its digest. The panel's desk has only the orders that were
    /// entered through it.
    order: Option<(String, Digest)>,
}

/// The reason that an objection's text did not reach the vaults. The objection itself still counts.
#[derive(Debug, thiserror::Error)]
pub enum SendError {
    /// The trust file has no key of the rights panel.
    #[error("the trust file has no panel_key")]
    NoKey,
    /// The key in the trust file is not valid.
    #[error("panel_key in the trust file is not a valid key")]
    Key(#[from] SealToError),
    /// No logged refusal has the digest of these answers.
    #[error("no logged refusal has these answers")]
    NotLogged,
    /// The vaults did not store the reason.
    #[error(transparent)]
    Call(#[from] CallFailure),
}

/// Returns the logged refusal that has the digest of `answers`.
pub fn refusal_with<'a>(view: &'a RequestView, answers: &str) -> Option<&'a Approval> {
    let digest = checklist_digest(answers);
    refusals(view).find(|refusal| refusal.statement.checklist == digest)
}

fn refusals(view: &RequestView) -> impl Iterator<Item = &Approval> {
    view.decisions
        .iter()
        .filter(|approval| approval.statement.decision != Decision::Approve)
}

impl Objection {
    /// Combines a reviewer's signed answers with the order, if the sender can read it.
    pub fn new(answers: String, case: Option<&CaseDocument>) -> Self {
        let order = case.and_then(|case| {
            let text = String::from_utf8(case.order.clone()).ok()?;
            Some((text, Digest(case.order_salt)))
        });
        Self { answers, order }
    }

    /// Seals the objection to the panel and stores it with its request. Does nothing if the request
    /// has ended, because the panel then has nothing to decide.
    ///
    /// # Errors
    /// [`SendError`].
    pub async fn send(
        &self,
        cluster: &Cluster,
        view: &RequestView,
        key: Option<&PanelKey>,
    ) -> Result<(), SendError> {
        let refusal = refusal_with(view, &self.answers).ok_or(SendError::NotLogged)?;
        if !view.state.is_open() {
            return Ok(());
        }
        let sealed = self.seal(&key.ok_or(SendError::NoKey)?.0, refusal)?;
        let shard = ShardId::home(view.request.jurisdiction);
        let message = SubmitObjection::new(shard, refusal, sealed);
        let () = cluster
            .send(shard, calls::SUBMIT_OBJECTION, &message)
            .await
            .map_err(CallFailure::from)?;
        Ok(())
    }

    fn seal(&self, key: &EncapsulationKey, refusal: &Approval) -> Result<Vec<u8>, SealToError> {
        let plaintext = serde_json::to_vec(self).expect("an objection consists of texts");
        hpke::seal(
            &mut bailiwick_random::rng(),
            key,
            &info(refusal),
            &plaintext,
        )
    }

    /// Opens the reason for `refusal`. `order` is the order's digest in the request's ticket.
    #[cfg(feature = "full")]
    fn open(
        key: &DecapsulationKey,
        refusal: &Approval,
        order: Option<Digest>,
        sealed: &[u8],
    ) -> Option<Self> {
        let plaintext = hpke::open(key, &info(refusal), sealed).ok()?;
        let mut opened: Self = serde_json::from_slice(&plaintext).ok()?;
        opened
            .order
            .take_if(|(text, salt)| Some(order_digest(text.as_bytes(), &salt.0)) != order);
        (checklist_digest(&opened.answers) == refusal.statement.checklist).then_some(opened)
    }
}

/// Lists the objections to a request, with the reasons that the panel's private `key` opens.
///
/// # Errors
/// [`CallFailure`] when the vaults do not answer.
#[cfg(feature = "full")]
pub async fn read_objections(
    cluster: &Cluster,
    view: &RequestView,
    trust: Option<&JurisdictionTrust>,
    key: Option<&DecapsulationKey>,
) -> Result<ObjectionList, CallFailure> {
    let shard = ShardId::home(view.request.jurisdiction);
    let order = view.case.as_ref().map(|case| case.ticket.order);
    let mut list = ObjectionList::default();
    let refusals: Vec<&Approval> = refusals(view).collect();
    for refusal in refusals {
        let of = OfObjection::new(shard, refusal);
        let sealed = read_objection(cluster, &of).await?;
        let code = refusal.statement.decision.as_str();
        let mut entry = OpenedObjection::new(of.role, of.slot, code);
        entry.person = trust.and_then(|trust| trust.reviewer(&refusal.reviewer).cloned());

        let opened = key
            .zip(sealed)
            .and_then(|(key, sealed)| Objection::open(key, refusal, order, &sealed));
        if let Some(opened) = opened {
            entry.answers = Some(opened.answers);
            list.order = opened.order.map(|(text, _)| text).or(list.order.take());
        }

        list.objections.push(entry);
    }

    Ok(list)
}

fn info(refusal: &Approval) -> Vec<u8> {
    let statement = &refusal.statement;
    HpkeTag::Documents.info(|e| {
        e.text("objection")
            .bytes(statement.request.as_bytes())
            .u8(statement.role.code())
            .u8(statement.slot.number());
    })
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use bailiwick_envelope::SigningKey;
    use bailiwick_envelope::approval::{ApprovalStatement, RefusalCode};
    use bailiwick_types::{RequestId, Role, SelectionId, Slot, Timestamp};

    use super::*;

    const ANSWERS: &str = "Objection: Иван is a journalist.\n";

    fn refusal() -> Approval {
        let statement = ApprovalStatement {
            request: RequestId([1; 32]),
            selection: SelectionId([2; 32]),
            role: Role::Workflow,
            slot: Slot::new(1).unwrap(),
            rosters: Vec::new(),
            decision: Decision::Refuse(RefusalCode::PressOrExpression),
            checklist: checklist_digest(ANSWERS),
            decided_at: Timestamp(0),
        };
        Approval::sign(statement, &SigningKey::from_bytes(&[1; 32]))
    }

    #[test]
    fn only_the_panel_opens_a_reason_and_only_the_signed_one() {
        let [panel, other] = [1, 2].map(|seed| DecapsulationKey::from_bytes(&[seed; 32]));
        let seal = |answers: &str, order: &str| {
            let objection = Objection {
                answers: answers.to_owned(),
                order: Some((order.to_owned(), Digest([3; 32]))),
            };
            objection
                .seal(&panel.encapsulation_key(), &refusal())
                .unwrap()
        };

        let ticket = Some(order_digest(b"{}", &[3; 32]));
        let open = |key, sealed: Vec<u8>| Objection::open(key, &refusal(), ticket, &sealed);

        let opened = open(&panel, seal(ANSWERS, "{}")).unwrap();
        assert_eq!(opened.answers, ANSWERS);
        assert_eq!(opened.order.unwrap().0, "{}");
        assert!(open(&other, seal(ANSWERS, "{}")).is_none());
        assert!(open(&panel, seal("Objection: none.\n", "{}")).is_none());
        assert!(open(&panel, seal(ANSWERS, "[]")).unwrap().order.is_none());
    }
}
