//! Answers the questions of the reviewers' console, which runs in another process. This module
//! opens orders, and shows the same findings as `bailiwick order read`. It signs nothing, releases
//! nothing, and takes no part in the checks before a release.
//!
//! # Security
//! The console is trusted to say which person is reading, and the trust file says whether that
//! person may. No order, file or decision leaves this process before the access log has an entry
//! for it. The console gets no key, and `vault_calls` lists the only calls that it can make.

mod case;
mod holds;
mod objection;
mod original;
mod possible;
pub mod protocol;
mod seat;
mod second_look;
mod socket;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod trust_tests;
mod vault_calls;

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex};

use anyhow::Context;
use arc_swap::ArcSwap;
use bailiwick_calls::{Cluster, ClusterOptions};
use bailiwick_daemon::access::{ACCESS_LOG, Access, AccessLog, Post, TrustedPeople};
use bailiwick_daemon::config::ConsoleSection;
use bailiwick_daemon::http::{Denial, StatusCode};
use bailiwick_envelope::IdentityKey;
use bailiwick_release_checks::{
    EarlierRequests, JurisdictionTrust, LogFollower, PolicyCopies, Seat,
};
use bailiwick_types::{CertificateId, Jurisdiction, Name, codec};
use futures::future::BoxFuture;
use serde::Serialize;
use tokio_util::sync::CancellationToken;

use super::orders::own_copy::DEADLINE;
use super::{Approver, policy_copies};
use protocol::{Fault, Json, Question};

pub use seat::check_author;
pub use second_look::revocable_decision;
pub(crate) use socket::serve_questions;

/// A function that starts to listen on the console's socket, for a cluster with this trust domain.
pub type SocketServer =
    fn(Arc<Questions>, &ConsoleSection, &Name, CancellationToken) -> io::Result<()>;

/// Answers a console's questions under the trust file that is in force.
pub struct Questions(ArcSwap<ReviewService>);

impl Questions {
    /// Returns the encoded answer to an encoded [`Question`].
    pub fn answer(&self, person: Name, question: Vec<u8>) -> BoxFuture<'static, Vec<u8>> {
        let service = self.0.load_full();
        Box::pin(async move {
            let answer = service.answer(&person, &question).await;
            answer.unwrap_or_else(|fault| encode(Err::<(), _>(fault)))
        })
    }

    /// Has `next` answer all further questions.
    pub(crate) fn set(&self, next: ReviewService) {
        self.0.store(Arc::new(next));
    }
}

/// The state from which questions are answered, for one version of the trust file.
pub(crate) struct ReviewService {
    approver: Arc<Approver>,
    cluster: Cluster,
    custodies: BTreeMap<Jurisdiction, CustodyData>,
    people: TrustedPeople,
    access_log: AccessLog,
    /// A cache of the reviewer keys that each key certificate lists for this approver's slot.
    certified: Mutex<BTreeMap<CertificateId, Vec<IdentityKey>>>,
}

/// The data against which the orders of one custody jurisdiction are checked.
struct CustodyData {
    policies: PolicyCopies,
    /// A cache of the earlier requests that were read to build previous pages.
    earlier: Mutex<EarlierRequests>,
}

/// Proof that the trust file lists a person as this approver's reviewer in one jurisdiction.
struct Reviewer<'a> {
    person: &'a Name,
    trust: &'a JurisdictionTrust,
    custody: &'a CustodyData,
}

/// Starts serving the console, if the configuration names a socket. If that fails, the error is
/// reported and the rest of the approver keeps running.
pub(crate) fn start(
    approver: &Arc<Approver>,
    serve: SocketServer,
    stop: CancellationToken,
) -> Option<Arc<Questions>> {
    let section = approver.config.console.as_ref()?;
    let served = ReviewService::open(approver.clone()).and_then(|service| {
        let questions = Arc::new(Questions(ArcSwap::from_pointee(service)));
        let config = &approver.config;
        serve(
            questions.clone(),
            section,
            &config.trust_domain,
            stop.clone(),
        )
        .and_then(|()| approver.console.listen(section, &config.data, stop))
        .with_context(|| format!("cannot listen on {}", section.socket.display()))?;

        Ok(questions)
    });
    if let Err(error) = &served {
        let fault = format!("cannot answer its reviewers' console: {error:#}");
        approver.console.fail(fault);
    }

    served.ok()
}

impl ReviewService {
    /// Prepares the answers under `approver`'s trust file.
    pub(crate) fn open(approver: Arc<Approver>) -> anyhow::Result<Self> {
        let config = &approver.config;
        let cluster = Cluster::new(ClusterOptions {
            seeds: config.seeds.clone(),
            tls: approver.tls.clone(),
            deadline: DEADLINE,
        });
        approver.limit_to_voters(&cluster);

        let mut custodies = BTreeMap::new();
        for jurisdiction in &config.jurisdictions {
            let trust = approver.jurisdiction_trust(*jurisdiction)?;
            let custody = CustodyData {
                policies: policy_copies(config, trust)?,
                earlier: Mutex::default(),
            };
            custodies.insert(*jurisdiction, custody);
        }

        Ok(Self {
            cluster,
            custodies,
            people: TrustedPeople::from_source(approver.source.clone()),
            access_log: AccessLog::new(config.data.join(ACCESS_LOG)),
            certified: Mutex::default(),
            approver,
        })
    }

    async fn answer(&self, person: &Name, question: &[u8]) -> Result<Vec<u8>, Fault> {
        let question: Question = codec::decode(question).map_err(|_| {
            let reason = "the console and the key holder run different releases: restart both";
            Denial::new(StatusCode::BAD_GATEWAY, "service", "version", reason)
        })?;
        let places = self.reviewer_jurisdictions(person)?;

        // With an unsigned trust file, a person can sign in and enrol a passkey before being
        // listed.
        let may_be_unlisted =
            matches!(question, Question::Seat) && !self.approver.source.is_signed();
        if places.is_empty() && !may_be_unlisted {
            return Err(forbidden(person, "the trust file does not list this reviewer").into());
        }

        let reviewer_in = |jurisdiction| self.admit(person, &places, jurisdiction);
        Ok(match question {
            Question::Seat => encode(Ok(Json(self.seat_facts(&places)))),
            Question::Authorities => encode(Ok(self.authority_titles())),
            Question::Case(place, request) => {
                let reviewer = reviewer_in(place)?;
                let case = Box::pin(self.read_case(&reviewer, &places, request)).await?;
                self.record(person, "read-order", format!("{place}/{request}"))
                    .await?;
                encode(Ok(case))
            }
            Question::File(place, request, number) => {
                let reviewer = reviewer_in(place)?;
                let file = self.read_file(reviewer.trust, request, number).await?;
                let object = format!("{place}/{request}/{number}");
                self.record(person, "read-original", object).await?;
                encode(Ok(Json(file)))
            }
            Question::Possible(place, request) => {
                let reviewer = reviewer_in(place)?;
                encode(self.read_possible(&reviewer, request).await.map(Json))
            }
            Question::Objection(place, request, answers) => {
                let reviewer = reviewer_in(place)?;
                self.record(person, "send-objection", format!("{place}/{request}"))
                    .await?;
                encode(self.send_objection(&reviewer, request, answers).await)
            }
            Question::HoldRecords(place, hold) => {
                let reviewer = reviewer_in(place)?;
                encode(self.count_held_accounts(&reviewer, hold).await)
            }
            Question::Vault(call) => encode(self.forward(person, &places, call).await),
        })
    }

    /// Returns the served jurisdictions in which the trust file on disk lists a person as one of
    /// this approver's reviewers.
    fn reviewer_jurisdictions(&self, person: &Name) -> Result<Vec<Jurisdiction>, Denial> {
        let Seat { role, slot } = self.seat();
        Ok(self
            .people
            .now()?
            .places(person, Post::Reviewer(role, slot))
            .into_iter()
            .filter(|jurisdiction| self.custodies.contains_key(jurisdiction))
            .collect())
    }

    /// Admits a person to one of the `places` in which they are a reviewer.
    fn admit<'a>(
        &'a self,
        person: &'a Name,
        places: &[Jurisdiction],
        jurisdiction: Jurisdiction,
    ) -> Result<Reviewer<'a>, Denial> {
        let trust = self.approver.jurisdiction_trust(jurisdiction).ok();
        match trust.zip(self.custodies.get(&jurisdiction)) {
            Some((trust, custody)) if places.contains(&jurisdiction) => Ok(Reviewer {
                person,
                trust,
                custody,
            }),
            _ => Err(forbidden(
                person,
                "the trust file does not list this reviewer there",
            )),
        }
    }

    async fn record(&self, person: &Name, action: &str, object: String) -> Result<(), Fault> {
        let access = Access::new(person.as_str(), "reviewer", action, &object);
        Ok(self.access_log.record_call(access).await?)
    }

    /// Returns this approver's committee and slot.
    fn seat(&self) -> Seat {
        Seat {
            role: self.approver.config.role,
            slot: self.approver.config.slot,
        }
    }

    /// Returns the latest state of a jurisdiction's audit log that this approver has folded.
    fn followed_log(&self, jurisdiction: Jurisdiction) -> Option<Arc<LogFollower>> {
        self.approver.followed.get(&jurisdiction)?.load_full()
    }
}

fn forbidden(person: &Name, reason: &str) -> Denial {
    tracing::warn!(%person, reason, "access was refused");
    Denial::new(StatusCode::FORBIDDEN, "person", "not_allowed", reason)
}

/// Encodes an answer. If that fails, the console gets no bytes, and reports them as malformed.
fn encode<Answer: Serialize>(answer: Result<Answer, Fault>) -> Vec<u8> {
    codec::encode_file(&answer).unwrap_or_default()
}
