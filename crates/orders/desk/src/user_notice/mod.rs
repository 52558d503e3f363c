//! The desk's HTTP handlers for telling users that their records were disclosed. Clerks extend an
//! order's secrecy and confirm its notice. The provider's backend fetches confirmed notices, and
//! reports their delivery. The rules are in `bailiwick_case::notice`.

pub(super) mod restored;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use axum::http::StatusCode;
use bailiwick_answer::Language;
use bailiwick_answer::user_notice::NoticeLetter;
use bailiwick_api::desk::{
    CancelExtension, ConfirmNotice, ExtendSecrecy, Nothing, NoticeCase, NoticeDelivery, NoticeText,
    OfArrival, OfRequest, OfUserNotice, RequestDetail, UserNotice, UserNotices,
};
use bailiwick_case::findings::{CasePart, Disclosure, Findings, Users};
use bailiwick_case::lost::DisclosureCopy;
use bailiwick_case::same_case::NOTICES_AT_ONCE;
use bailiwick_case::{Case, Change, Refused};
use bailiwick_casework::intake_notes::send_note;
use bailiwick_casework::review::history::{self, Signers};
use bailiwick_client::intake::find_request;
use bailiwick_daemon::access::Post;
use bailiwick_daemon::clock;
use bailiwick_envelope::case::{Awaited, PendingStep, RequestView};
use bailiwick_envelope::statement::Stated;
use bailiwick_import::account_list::look_in;
use bailiwick_policy::intake_note::IntakeNote;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Category, Digest, Identity, RequestState, Timestamp};
use base64::prelude::{BASE64_STANDARD, Engine};

use super::Desk;
use super::access::out_of_reach;
use super::accounts::unusable_list;
use super::arrivals::no_such_arrival;
use super::inbox::problem;
use super::office::title;
use super::order_case::{covers, no_case};

fn count(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

fn conflict(field: &'static str, code: &'static str, reason: &'static str) -> Problem {
    problem(Refused::conflict(field, code, reason))
}

fn vaults_not_told(reason: &str) -> Problem {
    let status = StatusCode::SERVICE_UNAVAILABLE;
    Problem::new(status, "secrecy", "vaults_not_told", reason)
}

fn has_request(case: &Case, asked: OfRequest) -> bool {
    case.entries
        .iter()
        .any(|entry| entry.jurisdiction == asked.jurisdiction && entry.request == asked.request)
}

impl Desk {
    /// Returns an arrival with at least one request, if the caller works in all its jurisdictions.
    fn own_case(&self, caller: &Identity, id: Digest) -> Result<Case, Problem> {
        let case = self
            .inbox
            .get(id)
            .filter(|case| !case.entries.is_empty())
            .ok_or_else(no_case)?;
        if covers(&self.reach(caller, Post::Clerk)?, &case) {
            return Ok(case);
        }
        Err(out_of_reach())
    }

    /// Reads a case's requests from the vaults, and stores what follows for its notice.
    async fn refresh_notice(&self, id: Digest) -> Result<(Findings, Users), Problem> {
        let case = self.inbox.get(id).ok_or_else(no_such_arrival)?;
        let mut parts = Vec::new();
        for entry in &case.entries {
            let view = find_request(&self.cluster, entry.jurisdiction, entry.request).await?;

            // The id covers the request's subjects, so a vault cannot have another user told.
            if view
                .as_ref()
                .is_some_and(|view| view.request.id() != entry.request)
            {
                let reason = "the vaults returned another request";
                return Err(conflict("request", "conflict", reason));
            }

            let order = serde_json::from_str(&entry.order)
                .map_err(|_| conflict("order", "malformed", "its secrecy cannot be read"))?;
            let is_settled_in_history = match &view {
                Some(view) => self.is_settled_in_history(view).await?,
                None => false,
            };

            let part = CasePart {
                order,
                view,
                law: None,
                is_settled_in_history,
                is_lost: false,
            };
            parts.extend(case.notice.lost_parts(entry.request, &part, clock::now()));
            parts.push(part);
        }

        for part in &mut parts {
            part.law = part.view.as_ref().and_then(|view| {
                self.forum_policy(view.request.forum, Some(view.request.jurisdiction))?
                    .law()
            });
        }

        let now = clock::now();
        let mut findings = Findings::new(&parts, now);
        let extended = self.inbox.look(|cases| cases.extended_elsewhere(id));
        findings.secret_until = findings.secret_until.max(extended);

        let users = Users::new(&parts, |jurisdiction| {
            Some(&self.custodies.get(&jurisdiction)?.pseudonyms)
        });
        let copies = DisclosureCopy::of_parts(&parts);
        self.change(id, Change::Reviewed(findings.clone(), copies))
            .await?;
        Ok((findings, users))
    }

    /// Reads a request's history only if its view could not show that its notice is settled.
    async fn is_settled_in_history(&self, view: &RequestView) -> Result<bool, Problem> {
        let keeps_state = matches!(view.state, RequestState::Disclosed | RequestState::Recalled);
        if view.case.is_some() || !keeps_state {
            return Ok(false);
        }
        let request = OfRequest {
            jurisdiction: view.request.jurisdiction,
            request: view.id,
        };
        let events = history::events(&self.cluster, request, &Signers::default()).await?;
        let settled = Some(Stated::NoticeSettled.as_str());
        Ok(events
            .iter()
            .any(|event| event.what == "stated" && event.outcome.as_deref() == settled))
    }

    /// Updates the notice of every case that may have changed, and closes the cases that are over.
    /// A case whose requests cannot be read stays as it is.
    pub(super) async fn refresh_notices(&self) {
        let now = clock::now();

        // This makes up for an outage, an upgrade or a restore. Cancellations are repeated too.
        let extended = self.inbox.collect(|id, case| {
            case.notice
                .extensions
                .iter()
                .any(|extension| now < extension.until.0)
                .then_some(id)
        });

        for id in extended {
            if self.send_extension(id).await.is_err() {
                tracing::warn!("cannot tell the vaults of an extended secrecy");
            }
        }

        self.refresh_where(|case| case.needs_findings(now)).await;
    }

    /// Tells the vaults until when the secrecy of a case's requests is extended. A jurisdiction
    /// that does not answer does not keep the others from being told.
    async fn send_extension(&self, id: Digest) -> Result<(), Problem> {
        // A restored case may have missed a longer extension, which its own would replace.
        if self.inbox.look(|cases| cases.unchecked_since(id)).is_some() {
            return Err(vaults_not_told(
                "the desk has recorded the change, and tells the vaults once a clerk has checked \
                 the restored case",
            ));
        }

        let _sending = self.sending_extension.lock().await;
        let mut is_complete = true;
        let arrivals = self.inbox.look(|cases| cases.whole_case(id));
        for id in &arrivals {
            let until = self
                .inbox
                .look(|cases| cases.extended_until(*id))
                .unwrap_or_default();
            for entry in self
                .inbox
                .get(*id)
                .map(|case| case.entries)
                .unwrap_or_default()
            {
                let sent =
                    match find_request(&self.cluster, entry.jurisdiction, entry.request).await {
                        Ok(Some(view)) => {
                            send_note(&self.cluster, &view, IntakeNote::SecretUntil(until)).await
                        }
                        missing => missing.map(drop),
                    };
                is_complete &= sent.is_ok();
            }
        }

        if !is_complete {
            let reason = "the desk has recorded the change, but could not tell the vaults: it tries \
                          again every hour, or you can repeat the call";
            return Err(vaults_not_told(reason));
        }

        // The findings may still have an end of secrecy that the vaults no longer show.
        for id in arrivals {
            self.refresh_notice(id).await?;
        }

        Ok(())
    }

    /// Updates the notice of a request's case at once, because a clerk has just worked on it.
    pub(super) async fn refresh_notice_of(&self, asked: OfRequest) {
        self.refresh_where(|case| has_request(case, asked)).await;
    }

    async fn refresh_where(&self, is_wanted: impl Fn(&Case) -> bool + Send) {
        let ids = self.inbox.collect(|id, case| is_wanted(case).then_some(id));
        let mut failures = 0;
        for id in ids {
            failures += usize::from(self.refresh_notice(id).await.is_err());
        }
        if failures > 0 {
            tracing::warn!(failures, "cannot tell whether some cases need a notice");
        }
    }

    /// Returns the end of a request's extended secrecy, unless that has passed.
    fn extension_of(&self, asked: OfRequest) -> Option<Timestamp> {
        self.inbox
            .look(|cases| {
                cases
                    .entered_from(asked.request)
                    .filter_map(|id| cases.extended_until(id))
                    .max()
            })
            .filter(|end| clock::now() < *end)
    }

    /// Refuses to settle a request's notice during an extension, of which the vaults may not know
    /// yet.
    pub(super) fn check_not_extended(&self, asked: OfRequest) -> Result<(), Problem> {
        if self.extension_of(asked).is_some() {
            return Err(problem(Refused::SECRET));
        }
        Ok(())
    }

    /// Makes a request show its extended secrecy in place of what the vaults say about the notice.
    pub(super) fn add_extension(&self, detail: &mut RequestDetail) {
        let Some(extended) = self.extension_of(OfRequest {
            jurisdiction: detail.jurisdiction,
            request: detail.id,
        }) else {
            return;
        };

        let ordered = detail.case.as_ref().and_then(|case| case.secret_until);
        let until = ordered.map_or(extended, |ordered| ordered.0.max(extended));
        if let Some(case) = &mut detail.case {
            case.secret_until = Some(until.into());
        }

        let mut steps = detail.steps();
        steps.retain(|step| {
            !matches!(
                step,
                PendingStep::Action(Awaited::Notice | Awaited::Secrecy(_))
            )
        });
        steps.push(Awaited::Secrecy(until).into());
        detail.set_steps(&steps);
    }

    fn notice_texts(&self, order: &Disclosure, kinds: &[Category]) -> Vec<NoticeText> {
        let letter = NoticeLetter {
            authority: &title(&self.register.get(), &order.authority),
            forum: order.forum,
            reference: &order.reference,
            legal_basis: &order.legal_basis,
            kinds,
            sender: &self.config.letterhead,
        };

        let write = |language: Language| {
            let mut text = NoticeText::default();
            text.language = language.to_string();
            text.subject = NoticeLetter::subject(language).to_owned();
            text.text = letter.write(language);
            text
        };
        Language::ALL.into_iter().map(write).collect()
    }
}

pub(super) async fn read(desk: Call<Desk>, asked: OfArrival) -> Result<NoticeCase, Problem> {
    desk.own_case(&desk.caller, asked.arrival)?;
    let (findings, users) = desk.refresh_notice(asked.arrival).await?;
    let case = desk.own_case(&desk.caller, asked.arrival)?;
    let now = clock::now();
    let record = &case.notice;
    let reported = |report| {
        record
            .reports
            .values()
            .filter(|known| **known == report)
            .count()
    };
    let mut reply = NoticeCase::default();
    reply.stage = case.notice_stage(now);
    reply.assignee.clone_from(&case.assignee);

    reply.due = case
        .notice_due(desk.config.notice_time(), now)
        .map(Into::into);
    reply.secret_until = case.secret_until().map(Into::into);
    reply.extensions.clone_from(&record.extensions);
    reply.restored_from = desk
        .inbox
        .look(|cases| cases.unchecked_since(asked.arrival))
        .map(Into::into);

    reply.can_confirm = case.confirmable(now).is_ok() && reply.restored_from.is_none();
    reply.waiting = count(record.waiting().len());
    reply.delivered = count(reported(Some(true)));
    reply.undeliverable = count(reported(Some(false)));
    reply.stopped = count(reported(None)).saturating_sub(reply.waiting);
    reply.kept_until = case
        .closed_at
        .map(|at| at.plus(desk.config.kept_time()).into());

    if let Some(confirmation) = &record.confirmation {
        reply.confirmed_by = Some(confirmation.by.clone());
        reply.confirmed_at = Some(confirmation.at.into());
        reply.skipped = count(confirmation.skipped);
    }

    if let Some(order) = &findings.disclosed {
        reply.authority = title(&desk.register.get(), &order.authority);
        reply.reference.clone_from(&order.reference);
        if reply.can_confirm {
            let kinds: BTreeSet<Category> = users
                .named
                .values()
                .chain(users.unnamed.values())
                .flatten()
                .copied()
                .collect();
            reply.texts = desk.notice_texts(order, &Vec::from_iter(kinds));
            reply.unnamed = count(users.unnamed.len());
            reply.accounts = users.named.into_keys().collect();
        }
    }

    reply.lost = findings.lost;
    reply.unsettled = findings.unsettled;
    Ok(reply)
}

/// Records the extension before it tells the vaults, so that it stops notices during an outage too.
pub(super) async fn extend(
    desk: Call<Desk>,
    asked: OfArrival,
    extension: ExtendSecrecy,
) -> Result<Nothing, Problem> {
    desk.own_case(&desk.caller, asked.arrival)?;
    let by = desk.caller.id.clone();
    desk.change(asked.arrival, Change::SecrecyExtended(extension, by))
        .await?;
    desk.send_extension(asked.arrival).await?;
    Ok(Nothing {})
}

pub(super) async fn cancel_extension(
    desk: Call<Desk>,
    asked: OfArrival,
    cancelled: CancelExtension,
) -> Result<Nothing, Problem> {
    desk.own_case(&desk.caller, asked.arrival)?;
    let by = desk.caller.id.clone();
    let index = cancelled.extension as usize;
    desk.change(asked.arrival, Change::ExtensionCancelled(index, by))
        .await?;
    desk.send_extension(asked.arrival).await?;
    Ok(Nothing {})
}

/// Looks for the users whom a search has found in a list of accounts, which is not kept.
fn name_users(desk: &Desk, mut users: Users, list: &str) -> Result<Users, Problem> {
    let list = BASE64_STANDARD
        .decode(list)
        .map_err(|_| Problem::input("list", "malformed", "not base64"))?;
    let jurisdictions: BTreeSet<_> = users
        .unnamed
        .keys()
        .map(|(jurisdiction, _)| *jurisdiction)
        .collect();
    for jurisdiction in jurisdictions {
        let wanted = users
            .unnamed
            .keys()
            .filter_map(|(found_in, subject)| (*found_in == jurisdiction).then_some(*subject))
            .collect();
        let looked = look_in(
            list.clone(),
            &desk.custody(jurisdiction)?.pseudonyms,
            wanted,
        );
        users.name(
            jurisdiction,
            looked.map_err(|error| unusable_list(&error))?.accounts,
        );
    }
    Ok(users)
}

pub(super) async fn confirm(
    desk: Call<Desk>,
    asked: OfArrival,
    sent: ConfirmNotice,
) -> Result<Nothing, Problem> {
    let id = asked.arrival;
    desk.own_case(&desk.caller, id)?;
    let (findings, users) = desk.refresh_notice(id).await?;
    if sent.settle_lost {
        desk.change(id, Change::LostSettled).await?;
        return Ok(Nothing {});
    }

    // Before this check, the list would reveal the accounts of a case that is still secret.
    desk.own_case(&desk.caller, id)?
        .confirmable(clock::now())
        .map_err(problem)?;
    if desk.inbox.look(|cases| cases.unchecked_since(id)).is_some() {
        return Err(problem(Refused::UNCHECKED));
    }
    if desk.inbox.look(|cases| cases.has_unread_reply(id)) {
        let reason = "an e-mail about this case is unread, and may extend its secrecy";
        return Err(conflict("notice", "unread_reply", reason));
    }

    let search = move || {
        let users = match &sent.list {
            Some(list) => name_users(&desk, users, list)?,
            None => users,
        };
        Ok::<_, Problem>((desk, users))
    };

    let (desk, users) = tokio::task::spawn_blocking(search).await.map_err(|_| {
        let reason = "the search of the list was interrupted: try again";
        Problem::new(StatusCode::SERVICE_UNAVAILABLE, "call", "stopping", reason)
    })??;
    if !users.unnamed.is_empty() && !sent.skip_unknown {
        let reason = "it lacks the account of a user whom a search has found";
        return Err(Problem::input("list", "incomplete", reason));
    }

    let by = desk.caller.id.clone();
    desk.change(id, Change::NoticeConfirmed(findings, users, by))
        .await?;
    Ok(Nothing {})
}

/// The reply depends on no case other than those in it, so it reveals nothing about secret ones.
pub(super) async fn fetch(desk: Call<Desk>, _: Nothing) -> Result<UserNotices, Problem> {
    let confirmed = desk.inbox.look(|cases| cases.offered(clock::now()));
    let mut reply = UserNotices::default();
    reply.notices = confirmed
        .iter()
        .flat_map(|confirmation| {
            confirmation
                .waiting
                .iter()
                .map(|user| (&confirmation.order, user))
        })
        .take(NOTICES_AT_ONCE)
        .map(|(order, user)| {
            let mut notice = UserNotice::default();
            notice.id = user.notice;
            notice.account.clone_from(&user.account);
            notice.authority = title(&desk.register.get(), &order.authority);
            notice.forum = order.forum.to_string();
            notice.reference.clone_from(&order.reference);
            notice.legal_basis.clone_from(&order.legal_basis);
            notice.kinds.clone_from(&user.kinds);
            notice.texts = desk.notice_texts(order, &user.kinds);

            notice
        })
        .collect();

    Ok(reply)
}

pub(super) async fn report(
    desk: Call<Desk>,
    asked: OfUserNotice,
    delivery: NoticeDelivery,
) -> Result<Nothing, Problem> {
    let notice = asked.notice;
    let id = desk
        .inbox
        .collect(|id, case| case.notice.reports.contains_key(&notice).then_some(id))
        .pop()
        .ok_or_else(|| Problem::missing("notice", "the desk does not have it"))?;
    desk.change(id, Change::NoticeReported(notice, delivery.delivered))
        .await?;
    Ok(Nothing {})
}
