//! Detects that an order has already been entered. Two clerks may have the same order, or a clerk
//! may retry after a lost response. The second attempt then shows the existing request instead of
//! creating another.
//!
//! This check only saves work, and is not a safeguard. Each approver detects duplicate requests by
//! itself (R20).

use bailiwick_api::request::{RequestList, RequestSummary};
use bailiwick_client::intake::{Intake, find_requests, list_requests, read_request};
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::case::{Awaited, RequestView};
use bailiwick_envelope::request::{DisclosureRequest, Purpose, ScopeLine};
use bailiwick_policy::next_step::missing_finding;
use bailiwick_policy::revision::{check_correction, contains};
use bailiwick_policy::{IntakeFindings, is_same_reference};
use bailiwick_types::{Category, Jurisdiction, RequestId, SubjectPseudonym, Timestamp};
use futures::future::BoxFuture;

use super::entry::Entered;
use crate::request_pages::{PAGE, read_pages};

/// Earlier requests for the same case that have not ended.
#[derive(Clone, Debug, Default)]
pub struct EnteredBefore {
    /// The latest earlier request that covers the whole scope of the new one.
    pub same: Option<RequestView>,
    /// Requests entered for the same order before its officer signed it. They cannot be approved.
    pub unsigned: Vec<RequestId>,
}

impl EnteredBefore {
    /// Searches the latest 16 requests about the same subjects for duplicates of `request`.
    /// `is_signed` says whether its order has the officer's signature.
    ///
    /// # Errors
    /// Returns [`CallFailure`] if a call to the cluster fails.
    pub fn find<'a>(
        cluster: &'a Cluster,
        request: &'a DisclosureRequest,
        is_signed: bool,
    ) -> BoxFuture<'a, Result<Self, CallFailure>> {
        Self::find_except(cluster, request, is_signed, &[])
    }

    /// Works like [`Self::find`], but does not take the `repeated` requests for duplicates.
    pub(crate) fn find_except<'a>(
        cluster: &'a Cluster,
        request: &'a DisclosureRequest,
        is_signed: bool,
        repeated: &'a [RequestId],
    ) -> BoxFuture<'a, Result<Self, CallFailure>> {
        Box::pin(async move {
            let jurisdiction = request.jurisdiction;
            let subjects = request.scope.iter().map(|line| line.subject).collect();
            let found = find_requests(cluster, jurisdiction, subjects, None).await?;
            let mut before = Self::default();
            for summary in found
                .requests
                .iter()
                .filter(|summary| is_alive(summary, request) && !repeated.contains(&summary.id))
            {
                let view = read_request(cluster, jurisdiction, summary.id).await?;
                before.note(view, request, is_signed);
            }
            Ok(before)
        })
    }

    fn note(&mut self, view: RequestView, request: &DisclosureRequest, is_signed: bool) {
        let waits_for_order = |awaited: &Awaited| matches!(awaited, Awaited::Correction(_));
        if is_signed && view.case.is_none() {
            if view.awaited.iter().any(waits_for_order) && asks_for_all(request, &view.request) {
                self.unsigned.push(view.id);
            }
        } else if view.request.generation >= request.generation
            && (asks_for_all(&view.request, request) || both_ask_for_current_number(&view, request))
            && is_answered_alike(&view.request, request)
            // A caller that retries gets its own request back, even if another was entered since.
            && self.same.as_ref().is_none_or(|same| same.id != request.id())
        {
            self.same = Some(view);
        }
    }
}

/// Turns `entered` into a correction of `earlier`, if the approvers sent `earlier` back for missing
/// findings and `entered` supplies them. This is the intent when a clerk repeats a command with
/// `--findings`. Returns whether `entered` was changed.
pub fn complete(entered: &mut Entered, earlier: &RequestView) -> bool {
    let case = entered.document.case.as_ref();
    let findings = case.and_then(|case| IntakeFindings::from_bytes(&case.findings).ok());
    let is_answered = missing_finding(earlier)
        .zip(findings)
        .is_some_and(|(rule, findings)| findings.answers(rule));
    let later = DisclosureRequest {
        generation: earlier.request.generation.saturating_add(1),
        ..entered.request.clone()
    };
    let takes_place = is_answered && check_correction(&earlier.request, &later).is_ok();
    if takes_place {
        entered.request = later;
    }
    takes_place
}

/// Withdraws the requests for the unsigned versions of an order after the signed order has been
/// entered, so that a reference to the case means the signed one.
///
/// # Errors
/// Returns [`CallFailure`] if a call fails. A request that has already ended is not an error.
pub fn withdraw_unsigned<'a>(
    intake: &'a Intake,
    jurisdiction: Jurisdiction,
    unsigned: &'a [RequestId],
) -> BoxFuture<'a, Result<(), CallFailure>> {
    Box::pin(async move {
        for request in unsigned {
            let reason = "the signed order was entered in its place";
            match intake.recall(jurisdiction, *request, reason).await {
                Ok(_) | Err(CallFailure::Refused(_)) => {}
                Err(failure) => return Err(failure),
            }
        }
        Ok(())
    })
}

/// Returns whether `summary` belongs to the same case as `request` and has not ended.
fn is_alive(summary: &RequestSummary, request: &DisclosureRequest) -> bool {
    !summary.state.is_end() && is_of_case(summary, request)
}

/// Finds the requests of the case of `request` in its jurisdiction, in any order. The result has all
/// those about one of `subjects`, and may have the others.
///
/// # Errors
/// Returns [`CallFailure`] if a call to the cluster fails.
pub async fn requests_of_case(
    cluster: &Cluster,
    request: &DisclosureRequest,
    subjects: Vec<SubjectPseudonym>,
) -> Result<Vec<RequestSummary>, CallFailure> {
    let is_wanted = |summary: &RequestSummary| is_of_case(summary, request);
    all_requests_about(cluster, request.jurisdiction, subjects, is_wanted).await
}

/// Finds the requests that are wanted, among at least all those about one of `subjects`.
pub(crate) async fn all_requests_about(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    subjects: Vec<SubjectPseudonym>,
    is_wanted: impl Fn(&RequestSummary) -> bool,
) -> Result<Vec<RequestSummary>, CallFailure> {
    let latest = find_requests(cluster, jurisdiction, subjects, None).await?;
    let read_page = |after| list_requests(cluster, jurisdiction, after, PAGE, false);
    complete_list(latest, read_page, is_wanted).await
}

/// Returns the wanted requests among the `latest`. A vault finds only 16 by their subjects, so if
/// there are more, this reads the list of all requests instead.
async fn complete_list<'a>(
    latest: RequestList,
    read_page: impl Fn(Option<RequestId>) -> BoxFuture<'a, Result<RequestList, CallFailure>>,
    is_wanted: impl Fn(&RequestSummary) -> bool,
) -> Result<Vec<RequestSummary>, CallFailure> {
    if latest.more {
        return Ok(read_pages(read_page, is_wanted).await?.requests);
    }

    let mut wanted = latest.requests;
    wanted.retain(is_wanted);
    Ok(wanted)
}

/// Returns whether `summary` belongs to the same case as `request`.
fn is_of_case(summary: &RequestSummary, request: &DisclosureRequest) -> bool {
    (summary.forum, &summary.authority) == (request.forum, &request.authority)
        && is_same_reference(&summary.reference, &request.reference)
}

/// Returns whether the scope of `request` covers the whole scope of `other`.
fn asks_for_all(request: &DisclosureRequest, other: &DisclosureRequest) -> bool {
    let scope = &request.scope;
    // A search for a phone number extends to the present by default, so the ends are not compared.
    let is_same_number = |wide: &ScopeLine, line: &ScopeLine| {
        let is_number = line.categories == [Category::Phone];
        other.purpose == Purpose::Search
            && is_number
            && wide.subject == line.subject
            && (wide.from..wide.to).contains(&line.from)
    };
    let has = |line: &ScopeLine| {
        scope
            .iter()
            .any(|wide| contains(wide, line) || is_same_number(wide, line))
    };
    other.scope.iter().all(has)
}

/// Returns whether both requests are for an order without a period. Such a request asks for the
/// numbers of the minute in which it is entered, so entering the order again gives a later window.
fn both_ask_for_current_number(earlier: &RequestView, request: &DisclosureRequest) -> bool {
    // Allow one minute of difference: a request is logged shortly after it is made, and by another
    // clock.
    let is_current = |line: &ScopeLine, entered: Timestamp| {
        line.categories == [Category::Phone]
            && line.to.0 - line.from.0 == 1
            && line.from.0.abs_diff(entered.minute().0) <= 1
    };

    request.scope.iter().all(|line| {
        let is_same = |before: &ScopeLine| {
            before.subject == line.subject && is_current(before, earlier.logged_at)
        };

        // The cut-off of an order with only a date can also be the minute of its entry.
        let is_same_address = |before: &ScopeLine| {
            (before.subject, before.from) == (line.subject, line.from)
                && before.to.0.abs_diff(line.to.0) <= 1
        };

        // The logins that a search matched have the same minutes each time.
        earlier.request.scope.contains(line)
            || (line.categories == [Category::Ip]
                && earlier.request.last_address_lines().any(is_same_address))
            || (is_current(line, bailiwick_client::now())
                && earlier.request.scope.iter().any(is_same))
    })
}

/// Returns whether two requests have the same recipient, purpose and kind of answer. If they were
/// treated as duplicates otherwise, the second would never get its answer.
fn is_answered_alike(request: &DisclosureRequest, other: &DisclosureRequest) -> bool {
    (&request.recipient, request.purpose) == (&other.recipient, other.purpose)
        && request.asks_for_last_address() == other.asks_for_last_address()
}

#[cfg(test)]
mod tests {
    use bailiwick_api::desk::EnterRequest;
    use bailiwick_envelope::assessment::{
        AssessedDisposition, Assessment, CaseTerms, ReviewQuorum,
    };
    use bailiwick_envelope::case::CaseView;
    use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
    use bailiwick_envelope::{Signature, SigningKey};
    use bailiwick_policy::Policy;
    use bailiwick_testkit::requests;
    use bailiwick_threshold::PseudonymKey;
    use bailiwick_types::{Digest, Minute, RequestState, Role, Slot, SubjectPseudonym, Timestamp};

    use super::*;
    use crate::entry::sign_order;
    use crate::entry::tests::{ORDER, POLICY, ask, entry};

    fn request(generation: u32, minutes: u32) -> DisclosureRequest {
        DisclosureRequest {
            scope: vec![ScopeLine {
                subject: SubjectPseudonym([1; 16]),
                categories: vec![Category::Ip],
                from: Minute(0),
                to: Minute(minutes),
            }],
            generation,
            ..requests::request("DE")
        }
    }

    /// Returns a first-generation request with a one-hour window, with or without a signed order.
    fn entered(is_signed: bool) -> RequestView {
        let request = request(1, 60);
        let ticket = OrderTicket {
            forum: request.forum,
            instrument: "european-production-order".parse().expect("a name"),
            authority: request.authority.clone(),
            officer: "officer-1".parse().expect("a name"),
            order: Digest([8; 32]),
            priority: TicketPriority::Routine,
            signature: None,
        };
        let case = CaseView {
            ticket,
            terms: None,
            assessments: Vec::new(),
            statements: Vec::new(),
            panel: Vec::new(),
            decide_by: None,
        };

        RequestView {
            case: is_signed.then_some(case),
            ..requests::in_review(request, Awaited::Correction(Timestamp(1)))
        }
    }

    fn before(view: &RequestView, request: &DisclosureRequest, is_signed: bool) -> EnteredBefore {
        let mut before = EnteredBefore::default();
        before.note(view.clone(), request, is_signed);
        before
    }

    #[test]
    fn an_order_is_entered_once_unless_more_is_asked() {
        let view = entered(true);
        let is_same = |request| before(&view, &request, true).same.is_some();
        assert!(is_same(request(1, 60)) && is_same(request(1, 30)));
        assert!(!is_same(request(1, 90)), "it asks for more");
        assert!(!is_same(request(2, 60)), "it replaces the earlier one");
        let mut other = request(1, 60);
        other.purpose = Purpose::Identify;
        assert!(!is_same(other), "it is for another purpose");
        let mut other = request(1, 60);
        other.recipient.name = "desk-2".parse().expect("a name");
        assert!(!is_same(other), "it is for another recipient");
    }

    #[test]
    fn a_number_is_searched_for_once_though_time_goes_on() {
        let search = |kind, minutes| {
            let mut request = request(1, minutes);
            request.purpose = Purpose::Search;
            request.scope[0].categories = vec![kind];
            request
        };
        for (kind, is_same) in [(Category::Phone, true), (Category::Ip, false)] {
            let entered = search(kind, 60);
            assert_eq!(asks_for_all(&entered, &search(kind, 61)), is_same, "{kind}");
        }
        let earlier = search(Category::Phone, 60);
        let mut later = search(Category::Phone, 120);
        later.scope[0].from = earlier.scope[0].to;
        assert!(!asks_for_all(&earlier, &later) && !asks_for_all(&later, &earlier));
    }

    #[test]
    fn a_repeated_call_finds_its_own_request() {
        let own = entered(true);
        let mut later = own.clone();
        later.request.salt = [4; 32];
        later.id = later.request.id();
        let mut before = EnteredBefore::default();
        for view in [own.clone(), later] {
            before.note(view, &own.request, true);
        }
        assert_eq!(before.same.map(|same| same.id), Some(own.id));
    }

    #[test]
    fn a_signed_order_takes_the_place_of_its_unsigned_version() {
        let order = request(1, 60);
        let mut unsigned = entered(false);
        let signed = before(&unsigned, &order, true);
        assert!(signed.same.is_none());
        assert_eq!(signed.unsigned, [unsigned.id]);
        let again = before(&unsigned, &order, false);
        assert!(again.same.is_some() && again.unsigned.is_empty());
        // If the policy has no instruments, the unsigned request can be approved as it is.
        unsigned.awaited.clear();
        assert!(before(&unsigned, &order, true).unsigned.is_empty());
    }

    /// The approvers send a request back if it has no findings, although the authority has nothing
    /// to correct.
    #[test]
    fn findings_complete_the_request_that_lacks_them() {
        let policy = Policy::parse(POLICY).expect("a policy");
        let key = PseudonymKey::new(1, [1; 32]);
        let officer = SigningKey::from_bytes(&[9; 32]);
        let enter = |findings: Option<&str>| {
            let package = sign_order(ORDER, [7; 32], &officer, Timestamp(1)).expect("signed");
            let ask = EnterRequest {
                package,
                findings: findings.map(str::to_owned),
                ..ask(String::new(), Vec::new())
            };
            entry(&policy, &key).prepare(&ask).expect("an order")
        };

        let mut earlier = entered(true);
        earlier.request = enter(None).request;
        earlier.state = RequestState::Incomplete;

        let sent_back = Assessment {
            request: earlier.id,
            role: Role::Workflow,
            slot: Slot::new(1).expect("a slot"),
            disposition: AssessedDisposition::Incomplete { rule: 11 },
            findings: Digest([2; 32]),
            terms: CaseTerms::default(),
            quorum: ReviewQuorum::default(),
            notice: Default::default(),
            at: Timestamp(1),
            signature: Signature([0; 64]),
        };

        let case = earlier.case.as_mut().expect("it came with its order");
        case.assessments.push(sent_back);
        let dual = r#"{"dual_criminality": {"custody": true, "establishment": true}}"#;
        for (findings, generation) in [
            (None, 1),
            (Some(r#"{"conflict": "none"}"#), 1),
            (Some(dual), 2),
        ] {
            let mut later = enter(findings);
            assert_eq!(complete(&mut later, &earlier), generation == 2);
            assert_eq!(later.request.generation, generation, "{findings:?}");
        }

        earlier.state = RequestState::InReview;
        assert!(!complete(&mut enter(Some(dual)), &earlier), "it lacks none");
    }

    fn summary(reference: &str, state: RequestState) -> RequestSummary {
        let order = request(1, 60);
        RequestSummary {
            id: order.id(),
            jurisdiction: order.jurisdiction,
            forum: order.forum,
            authority: order.authority,
            reference: reference.to_owned(),
            state,
            count: 1,
            not_after: order.not_after,
            workflow_approvals: Vec::new(),
            legal_approvals: Vec::new(),
        }
    }

    #[test]
    fn a_request_before_the_latest_sixteen_is_found_on_any_page() {
        let all: Vec<RequestSummary> = (0..50)
            .map(|number| RequestSummary {
                id: RequestId([number; 32]),
                ..summary(
                    if number % 20 == 0 { "own" } else { "other" },
                    RequestState::Closed,
                )
            })
            .collect();
        let read_page = |after: Option<RequestId>| -> BoxFuture<'static, _> {
            let start = after.map_or(0, |id| usize::from(id.0[0]) + 1);
            let requests = all.iter().skip(start).take(7).cloned().collect();
            let more = start + 7 < all.len();
            Box::pin(async move { Ok(RequestList { requests, more }) })
        };

        for (more, expected) in [(false, vec![40]), (true, vec![0, 20, 40])] {
            let requests = all[34..].to_vec();
            let is_own = |summary: &RequestSummary| summary.reference == "own";
            let listing = complete_list(RequestList { requests, more }, read_page, is_own);
            let found = futures::FutureExt::now_or_never(listing).expect("no waiting");
            let numbers: Vec<u8> = found
                .expect("a list")
                .iter()
                .map(|own| own.id.0[0])
                .collect();
            assert_eq!(numbers, expected);
        }
    }

    #[test]
    fn only_open_requests_of_the_same_case_are_duplicates() {
        let order = request(1, 60);
        for state in [RequestState::Triage, RequestState::Delivered] {
            assert!(is_alive(&summary("2026-4711", state), &order), "{state}");
        }

        assert!(!is_alive(
            &summary("2026/4712", RequestState::Triage),
            &order
        ));

        for state in [RequestState::NoData, RequestState::Withdrawn] {
            assert!(!is_alive(&summary("2026/4711", state), &order), "{state}");
        }
    }
}
