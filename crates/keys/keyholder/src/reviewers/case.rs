//! Opens and checks an order for a case's page, and adds what only this approver knows about its
//! request.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::Context;
use bailiwick_api::console::{FoundDay, ObjectionDetail, OrderSheet, PolicySheet, RuleSheet};
use bailiwick_api::evidence::{PAGE_RECORDS, ReadEvidence};
use bailiwick_api::partition::ReadPart;
use bailiwick_calls::orders::read_request;
use bailiwick_calls::{CallFailure, calls};
use bailiwick_daemon::review::account_records::AccountRecords;
use bailiwick_envelope::approval::{Approval, Decision};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::evidence::{Evidence, EvidenceRecord, PartPage};
use bailiwick_envelope::layout::Layout;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::AttributedText;
use bailiwick_release_checks::{JurisdictionTrust, LogFollower, SubjectRefusal, SubjectsConfirmed};
use bailiwick_types::{Category, Jurisdiction, Minute, RequestId, ShardId};
use futures::future::BoxFuture;
use tokio::task::block_in_place;

use super::protocol::{Case, CaseFacts, Fault, Json};
use super::second_look::{own_decision, second_look_effect};
use super::{CustodyData, ReviewService, Reviewer};
use crate::orders::own_copy::own_copy;
use crate::orders::reading::OrderEvaluator;
use crate::{CheckedOrder, PolicyResult, RuleResult};

/// The maximum number of pages of labels to read for one view of a case. They hold 102,400 records.
const LABEL_PAGES: u32 = 100;
/// The time for counting a large selection's records by day. The chart must not keep the page from
/// opening.
const COUNTING_TIME: Duration = Duration::from_secs(3);
const MINUTES_PER_DAY: u32 = 24 * 60;

impl ReviewService {
    /// Reads a request and its order for a reviewer, whose jurisdictions are `places`.
    pub(super) async fn read_case(
        &self,
        reviewer: &Reviewer<'_>,
        places: &[Jurisdiction],
        request: RequestId,
    ) -> Result<Case, Fault> {
        let Reviewer {
            person,
            trust,
            custody,
        } = *reviewer;
        let (order, context) = tokio::join!(
            self.read_order(trust, custody, request),
            self.fetch_request_with_days(trust.jurisdiction(), request)
        );
        let (view, days) = context?;

        let matches = order
            .iter()
            .flat_map(|read| &read.searches)
            .map(|search| {
                let mut matched = bailiwick_api::desk::MatchedBy::default();
                matched.subject = search.address.to_string();
                matched.accounts_found = search.accounts;
                matched.other_ports = search.other_ports;
                matched
            })
            .collect();

        let links = order.iter().flat_map(|read| read.links.clone()).collect();
        let order = order.map(order_sheet).map_err(|error| format!("{error:#}"));
        let records = match &order {
            Ok(order) if view.state.is_open() => {
                let keys: BTreeMap<_, _> = places
                    .iter()
                    .filter_map(|place| Some((*place, self.approver.pseudonyms.get(place)?)))
                    .collect();
                let case = AttributedText {
                    text: &view.request.reference,
                    author: person.as_str(),
                }
                .to_string();
                AccountRecords::look_up(&self.cluster, &keys, &view.request, &order.accounts, &case)
                    .await
            }
            _ => Vec::new(),
        };

        let log = self.followed_log(trust.jurisdiction());
        let log = log.as_deref();
        let reconsidered = second_look_effect(log, trust, request);
        let facts = CaseFacts {
            order,
            matches,
            links,
            records,
            days,
            objections: objection_details(&view, trust),
            now: self.possible_decisions(trust, &view, person, &reconsidered),
            own: own_decision(&view, trust, self.seat(), person, log),
            taken_back: [true, false]
                .into_iter()
                .any(|approves| reconsidered.is_taken_back(person, approves)),
        };
        Ok((view, Json(facts)))
    }

    /// Decrypts the order of a request, and checks it against this approver's rules. The result is
    /// the same as that of `bailiwick order read`, but comes from the keys and the log in memory.
    fn read_order<'a>(
        &'a self,
        trust: &'a JurisdictionTrust,
        custody: &'a CustodyData,
        request: RequestId,
    ) -> BoxFuture<'a, anyhow::Result<CheckedOrder>> {
        Box::pin(async move {
            let approver = &self.approver;
            let jurisdiction = trust.jurisdiction();
            let order_copy = own_copy(&self.cluster, jurisdiction, request)
                .await?
                .context("no vault has this member's copy of the order for this request")?;

            let pseudonyms = approver
                .pseudonyms
                .get(&jurisdiction)
                .with_context(|| format!("`pseudonym_keys` has no entry for {jurisdiction}"))?;
            let disclosure_request = &order_copy.request;
            let sealed = &order_copy.sealed;
            let keys = approver.keys.lock().await;
            let opened =
                SubjectsConfirmed::verify(&keys, trust, pseudonyms, disclosure_request, sealed);

            drop(keys);
            let opened = match opened {
                Err(SubjectRefusal::Sealed(error)) => {
                    let advice = "this member's keys cannot open the order now; if the approver \
                                  has only just started, try again in a minute";
                    return Err(error).context(advice);
                }
                opened => opened,
            };

            let log = self
                .followed_log(jurisdiction)
                .context("this approver does not follow the log yet; try again in a minute")?;
            let reader = OrderEvaluator {
                config: &approver.config,
                trust,
                policies: &custody.policies,
                follower: &log,
                earlier: &custody.earlier,
                cluster: &self.cluster,
            };

            let opened = match opened {
                Err(SubjectRefusal::NotFound) => {
                    let files = reader.fetch_attachments(disclosure_request.id()).await?;
                    let own_sources = (trust, pseudonyms, &custody.policies, &*log);
                    block_in_place(|| {
                        approver.confirm_search_results(&order_copy, &files, own_sources)
                    })?
                }
                opened => opened,
            };

            let subjects = opened.context("the order and the request do not belong together")?;
            reader
                .read(
                    subjects.seat(),
                    subjects.document(),
                    Some(&subjects),
                    disclosure_request,
                )
                .await
        })
    }

    /// Fetches the request, and the number of its records on each day.
    async fn fetch_request_with_days(
        &self,
        jurisdiction: Jurisdiction,
        request: RequestId,
    ) -> Result<(RequestView, Vec<FoundDay>), CallFailure> {
        let view = read_request(&self.cluster, jurisdiction, request).await?;
        let days = self.found_days(&view).await;
        Ok((view, days))
    }

    /// Counts the records of a request's selection for each day. Returns an empty list if the
    /// vaults do not show all the records, or if there are too many to read for one page.
    async fn found_days(&self, view: &RequestView) -> Vec<FoundDay> {
        // A search selects sessions, so its selection says nothing about individual records.
        if view.request.purpose == Purpose::Search {
            return Vec::new();
        }

        let log = self.followed_log(view.request.jurisdiction);
        let count = view.selection.count;
        let mut days = BTreeMap::new();
        let mut selected_records = 0;
        let mut pages = 0;

        let begun = Instant::now();
        for (partition, size) in touched_partitions(view, log.as_deref()) {
            let mut from = 0;
            while selected_records < count && pages < LABEL_PAGES {
                if selected_records > PAGE_RECORDS && begun.elapsed() > COUNTING_TIME {
                    return Vec::new();
                }

                pages += 1;
                let Ok(records) = self.fetch_record_page(view, partition, size, from).await else {
                    return Vec::new();
                };
                if records.is_empty() {
                    break;
                }

                let read = records.len() as u32;
                (from, selected_records) = (from + read, selected_records + read);
                for record in records {
                    note_day(&mut days, record.label.minute, record.label.category);
                }
            }
        }

        if selected_records == count {
            days.into_values().collect()
        } else {
            Vec::new()
        }
    }

    /// Reads one page of the selected records in a partition. Only their labels are used.
    async fn fetch_record_page(
        &self,
        view: &RequestView,
        partition: u16,
        size: u64,
        from: u32,
    ) -> Result<Vec<EvidenceRecord>, CallFailure> {
        let request = view.id;
        let limit = PAGE_RECORDS;
        let shard = ShardId {
            jurisdiction: view.request.jurisdiction,
            partition,
        };
        if partition == 0 {
            let read = ReadEvidence {
                shard,
                request,
                from,
                limit,
            };
            let page: Evidence = self
                .cluster
                .send(shard, calls::READ_EVIDENCE, &read)
                .await?;
            return Ok(page.records);
        }

        let read = ReadPart {
            shard,
            request,
            from,
            limit,
            size,
        };
        let page: PartPage = self.cluster.send(shard, calls::READ_PART, &read).await?;
        Ok(page.evidence.records)
    }
}

/// Returns the partitions that hold a request's subjects, each with the size up to which the audit
/// log has committed to that partition's log.
fn touched_partitions(view: &RequestView, log: Option<&LogFollower>) -> BTreeMap<u16, u64> {
    let layout = log.map_or(Layout::new(1), |log| {
        let logged = log
            .facts()
            .request(view.id)
            .and_then(|history| history.logged());
        log.partitions()
            .layout_at(logged.map_or(u64::MAX, |place| place.index))
    });

    let size = |partition: u16| {
        log.and_then(|log| log.partitions().root_at(partition, log.size()))
            .map_or(0, |root| root.size)
    };

    layout
        .of_request(&view.request)
        .into_iter()
        .map(|partition| (partition, size(partition)))
        .collect()
}

fn note_day(days: &mut BTreeMap<u32, FoundDay>, at: Minute, category: Category) {
    let begin = at.0 - at.0 % MINUTES_PER_DAY;
    let day = days.entry(begin).or_insert_with(|| FoundDay {
        day: Minute(begin).start().into(),
        addresses: 0,
        phones: 0,
    });
    match category {
        Category::Ip => day.addresses += 1,
        Category::Phone => day.phones += 1,
    }
}

fn objection_details(view: &RequestView, trust: &JurisdictionTrust) -> Vec<ObjectionDetail> {
    let objection = |approval: &Approval| {
        let statement = &approval.statement;
        let role = statement.role;
        let slot = statement.slot;
        let Decision::Refuse(code) = statement.decision else {
            return None;
        };

        let person = trust
            .roster()
            .reviewer(role, slot, &approval.reviewer)
            .cloned();

        Some(ObjectionDetail {
            role,
            slot,
            person,
            code: code.as_str().to_owned(),
            at: statement.decided_at.into(),
        })
    };

    view.decisions.iter().filter_map(objection).collect()
}

fn order_sheet(read: CheckedOrder) -> OrderSheet {
    OrderSheet {
        accounts: read.accounts,
        files: read.files,
        text: read.text,
        refusal: read.refusal,
        policies: read.policies.into_iter().map(policy_sheet).collect(),
    }
}

fn policy_sheet(read: PolicyResult) -> PolicySheet {
    let rule = |read: RuleResult| RuleSheet {
        rule: read.rule.to_owned(),
        demand: read.demand.to_owned(),
        outcome: read.outcome.to_owned(),
        reason: read.reason,
        evidence: read.evidence,
    };
    PolicySheet {
        jurisdiction: read.jurisdiction,
        follows: read.follows,
        rules: read.rules.into_iter().map(rule).collect(),
    }
}
