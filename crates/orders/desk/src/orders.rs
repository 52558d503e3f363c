//! The desk's HTTP handlers that check an order, enter it as a request, and read the policies that
//! apply to orders.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::http::StatusCode;
use bailiwick_api::desk::{
    EnterRequest, Nothing, OfJurisdiction, OrderPackage, OrderSummary, PolicyLine, PolicyList,
    PolicyText,
};
use bailiwick_casework::entry::{Entered, Entry, read_package};
use bailiwick_casework::order_summary;
use bailiwick_casework::search::{check_recipient, needs_search};
use bailiwick_daemon::clock;
use bailiwick_policy::{OrderRefusal, Policy};
use bailiwick_service::http::{Call, Problem};
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::{Digest, Identity, Jurisdiction};
use hmac::{Hmac, KeyInit, Mac};
use serde::Serialize;
use sha2::Sha256;

use super::access::PERSON;
use super::entering::{EnterIn, EntryCall, EntryPlace, Preparation};
use super::entry_reply::{EntryPreparation, EntryReply, findings_problem, read_order};
use super::{Custody, Desk};

pub(super) async fn check(
    desk: Call<Desk>,
    _: Nothing,
    package: OrderPackage,
) -> Result<OrderSummary, Problem> {
    let (order, signed) = read_order(&package)?;
    desk.check_officer(&desk.caller, &package).await?;
    let search = desk.searchable(&order);
    if search.is_empty() {
        needs_search(&order.scope.subjects, [])?;
    }
    Ok(OrderSummary {
        search,
        ..order_summary(&order, signed)
    })
}

fn line(policy: &Policy) -> PolicyLine {
    PolicyLine {
        jurisdiction: policy.jurisdiction(),
        version: policy.version(),
        digest: policy.digest(),
    }
}

pub(super) async fn policies(desk: Call<Desk>, _: Nothing) -> Result<PolicyList, Problem> {
    let policies = desk.policies.values().map(|file| line(&file.policy));
    Ok(PolicyList {
        policies: policies.collect(),
    })
}

pub(super) async fn policy(desk: Call<Desk>, asked: OfJurisdiction) -> Result<PolicyText, Problem> {
    let file = desk
        .forum_policy(asked.jurisdiction, None)
        .and_then(|policy| desk.policies.get(&policy.jurisdiction()))
        .ok_or_else(|| {
            let reason = "the desk has no policy of it";
            Problem::new(StatusCode::NOT_FOUND, "jurisdiction", "not_found", reason)
        })?;
    let PolicyLine {
        jurisdiction,
        version,
        digest,
    } = line(&file.policy);
    Ok(PolicyText {
        jurisdiction,
        version,
        digest,
        text: file.text.clone(),
    })
}

/// Derives a request's salts from the call and the caller. Repeating a call therefore gives the
/// same request, and a digest reveals nothing about the call without the desk's key.
pub(super) fn salts<Ask: Serialize>(
    custody: &Custody,
    caller: &Identity,
    ask: &Ask,
) -> Result<[[u8; 32]; 2], Problem> {
    let unwritable = |_| Problem::input("body", "malformed", "not writable as JSON");
    let asked = serde_json::to_vec(ask).map_err(unwritable)?;
    let salt = |what: u8| {
        let mut mac = <Hmac<Sha256> as KeyInit>::new_from_slice(custody.salts.as_slice())
            .expect("HMAC takes a key of any length");
        mac.update(&[what]);
        mac.update(&bailiwick_envelope::sha256(caller.to_string().as_bytes()).0);
        mac.update(&asked);
        mac.finalize().into_bytes().into()
    };
    Ok([salt(1), salt(2)])
}

pub(super) async fn enter(
    desk: Call<Desk>,
    asked: EntryPlace,
    ask: EnterRequest,
) -> Result<EntryReply, Problem> {
    desk.service()
        .enter_request(&desk.caller, &asked.into(), ask)
        .await
}

/// Checks or announces the request that [`enter`] would enter.
pub(super) async fn prepare(
    desk: Call<Desk>,
    mut asked: EnterIn,
    ask: EnterRequest,
) -> Result<EntryPreparation, Problem> {
    asked.only.get_or_insert(Preparation::Check);
    let reply = desk.service().enter_request(&desk.caller, &asked, ask);
    Ok(EntryPreparation(reply.await?))
}

impl Desk {
    /// Enters a request about an order's accounts, or a search.
    pub(super) async fn enter_request(
        self: &Arc<Self>,
        caller: &Identity,
        parameters: &EnterIn,
        mut ask: EnterRequest,
    ) -> Result<EntryReply, Problem> {
        let jurisdiction = parameters.jurisdiction;
        self.home_shard(jurisdiction).await?;
        let (order, _) = read_order(&ask.package)?;
        self.attach_files(&mut ask, parameters.arrival, order.documents);

        let is_search = ask.search == Some(true);
        self.check_officer(caller, &ask.package).await?;
        let entered = self.prepare(parameters, caller, &ask, &ask, |entry| {
            if is_search {
                entry.prepare_search(&ask)
            } else {
                entry.prepare(&ask)
            }
        })?;

        if is_search && let Some(trust) = self.trust.jurisdiction(jurisdiction) {
            check_recipient(trust, &ask.recipient)?;
        }

        // The console has no way to insist, and a second person compares such an id instead.
        if !is_search && caller.role != PERSON && ask.accounts_as_written != Some(true) {
            let subjects = ask.subjects.as_ref().unwrap_or(&order.scope.subjects);
            Box::pin(self.check_subjects(caller, jurisdiction, subjects, &order.reference)).await?;
        }

        let call = EntryCall {
            caller,
            parameters,
            ask: &ask,
            found: None,
        };
        self.enter(call, entered).await
    }

    /// Returns the keys with which the desk enters requests in a jurisdiction.
    pub(super) fn custody(&self, jurisdiction: Jurisdiction) -> Result<&Custody, Problem> {
        self.custodies.get(&jurisdiction).ok_or_else(|| {
            let reason = "the desk has no pseudonym key of it";
            Problem::input("jurisdiction", "not_served", reason)
        })
    }

    /// Gathers the policies, keys and recipient for an order, and calls `make` to build its
    /// request. The salts are derived from `asked`, so the same call gives the same request.
    pub(super) fn prepare<Asked: Serialize>(
        &self,
        parameters: &EnterIn,
        caller: &Identity,
        ask: &EnterRequest,
        asked: &Asked,
        make: impl FnOnce(Entry<'_>) -> Result<Entered, OrderRefusal>,
    ) -> Result<Entered, Problem> {
        let missing = |field, reason| Problem::input(field, "not_served", reason);
        let jurisdiction = parameters.jurisdiction;
        let custody = self.custody(jurisdiction)?;
        let policy = |jurisdiction| self.policies.get(&jurisdiction).map(|file| &file.policy);
        let own =
            policy(jurisdiction).ok_or(missing("jurisdiction", "the desk has no policy of it"))?;
        let (order, is_signed) = read_package(&ask.package)?;
        let forum = self
            .forum_policy(order.forum, Some(jurisdiction))
            .ok_or(missing("order.forum", "the desk has no policy of it"))?;

        let recipient = self
            .recipients
            .get(&ask.recipient)
            .ok_or(missing("recipient", "the desk has no card of it"))?;

        // A correction can have the same text as an earlier version, whose request has been
        // stopped.
        let case = parameters.arrival.and_then(|id| self.inbox.get(id));
        let is_search = ask.search == Some(true);
        let version = case
            .as_ref()
            .map_or((0, 0), |case| case.version_of(&order, is_search, is_signed));

        // A clerk who enters the order after taking its request back wants a new one. A program may
        // only be repeating its call.
        let taken_back = match &case {
            Some(case) if caller.role == PERSON => case.count_taken_back(jurisdiction),
            _ => 0,
        };

        let salts = match version {
            _ if taken_back > 0 => salts(custody, caller, &(asked, version, taken_back))?,
            (0, 0) => salts(custody, caller, asked)?,
            (corrections, 0) => salts(custody, caller, &(asked, corrections))?,
            version => salts(custody, caller, &(asked, version))?,
        };

        let entry = Entry {
            custody: own,
            forum,
            pseudonyms: &custody.pseudonyms,
            naming_key: &self.custodies.values().next().unwrap_or(custody).pseudonyms,
            entered_by: parameters.clerk.as_ref().unwrap_or(&caller.id).clone(),
            recipient: recipient.clone(),
            now: clock::now(),
            salts,
            sends_files: parameters.arrival.is_some(),
        };
        let entered = make(entry).map_err(|refusal| findings_problem(ask, refusal))?;
        self.check_clerk(caller, &entered)?;

        Ok(entered)
    }

    /// Reads the files that came with an order, if it arrived through the inbox.
    pub(super) async fn order_files(
        &self,
        arrival: Option<Digest>,
        ask: &EnterRequest,
    ) -> Result<Vec<Vec<u8>>, Problem> {
        let Some(id) = arrival else {
            return Ok(Vec::new());
        };
        let wanted = ask.attachments.clone();
        self.in_inbox(move |inbox| wanted.iter().map(|file| inbox.file(id, file)).collect())
            .await
    }

    /// Returns the pseudonym key of each jurisdiction in which the desk enters requests.
    pub(super) fn pseudonym_keys(&self) -> BTreeMap<Jurisdiction, &PseudonymKey> {
        self.custodies
            .iter()
            .map(|(jurisdiction, custody)| (*jurisdiction, &custody.pseudonyms))
            .collect()
    }
}
