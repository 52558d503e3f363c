//! Finds a request by its full id, by a prefix of its id, or by the case reference of its order.
//!
//! Ids are unique across all jurisdictions. A prefix or a reference must match exactly one request.
//! The jurisdictions list their requests, and the name is compared here, so that a court's
//! reference does not reach a jurisdiction that never got the order.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use bailiwick_api::request::{FindNamed, RequestSummary};
use bailiwick_envelope::request::Purpose;
use bailiwick_types::limits::TEXT_BYTES;
use bailiwick_types::{Jurisdiction, RequestId, RequestState, ShardId};
use futures::future::{BoxFuture, join_all};

use crate::calls;
use crate::cluster::{CallFailure, Cluster};
use crate::intake::{list_requests, read_request};

/// How long to wait for each jurisdiction's answer about a full id, which another one may have.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(5);
/// The number of requests that a jurisdiction lists at a time.
const PAGE: u32 = 1000;
/// The number of pages after which a list counts as incomplete, so that a vault cannot keep the
/// caller busy.
const PAGES: usize = 1000;
/// The number of matching requests that are kept for each jurisdiction.
const MAX_FOUND: usize = 16;
/// The number of digits in the shortest prefix of an id.
const MIN_ID_PREFIX_DIGITS: usize = 8;

/// The text by which a person refers to a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RequestName {
    /// The request's full id.
    Id(RequestId),
    /// At least the first 8 digits of the request's id, or the case reference of its order.
    Short(String),
}

impl From<RequestId> for RequestName {
    fn from(id: RequestId) -> Self {
        Self::Id(id)
    }
}

impl fmt::Display for RequestName {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Id(id) => id.fmt(formatter),
            Self::Short(text) => formatter.write_str(text),
        }
    }
}

/// The text is empty or too long to name a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected a request's id, at least its first 8 digits, or the case reference of its order")]
pub struct ParseRequestNameError;

impl FromStr for RequestName {
    type Err = ParseRequestNameError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let text = text.trim();
        match text.parse() {
            Ok(id) => Ok(Self::Id(id)),
            Err(_) if (1..=TEXT_BYTES).contains(&text.len()) => Ok(Self::Short(text.to_owned())),
            Err(_) => Err(ParseRequestNameError),
        }
    }
}

/// The reason that an id, id prefix or case reference did not identify exactly one request.
#[derive(Debug, thiserror::Error)]
pub enum FindError {
    /// No request matches.
    #[error("request {name} does not exist in {}", join_jurisdictions(looked))]
    Unknown {
        /// The id, id prefix or case reference that was given.
        name: String,
        /// The jurisdictions that were checked.
        looked: Vec<Jurisdiction>,
    },
    /// Several requests match.
    #[error(
        "{name} matches several requests: {}",
        describe_requests(requests, name)
    )]
    Ambiguous {
        /// The id prefix or case reference that was given.
        name: String,
        /// The matching requests, or the latest ones if there are many.
        requests: Vec<RequestSummary>,
    },
    /// A jurisdiction that might have the request did not answer.
    #[error(
        "{} did not answer, and may have request {name}",
        join_jurisdictions(silent)
    )]
    Silent {
        /// The id, id prefix or case reference that was given.
        name: String,
        /// The jurisdictions that did not answer.
        silent: Vec<Jurisdiction>,
    },
    /// The call to the cluster failed.
    #[error(transparent)]
    Call(#[from] CallFailure),
}

fn join_jurisdictions(jurisdictions: &[Jurisdiction]) -> String {
    jurisdictions
        .iter()
        .map(ToString::to_string)
        .collect::<Vec<String>>()
        .join(", ")
}

/// Lists the requests for an error message, with a longer prefix of each id than `name`.
fn describe_requests(requests: &[RequestSummary], name: &str) -> String {
    let digits = (name.len() + 4).clamp(12, 2 * RequestId::LENGTH);
    requests
        .iter()
        .map(|summary| {
            let id = summary.id.to_string();
            let authority = &summary.authority;
            let reference = &summary.reference;
            let jurisdiction = summary.jurisdiction;
            let state = summary.state;

            format!(
                "{} in {jurisdiction} ({authority}, {reference}, {state})",
                &id[..digits]
            )
        })
        .collect::<Vec<String>>()
        .join("; ")
}

/// Finds a request and its custody jurisdiction by id, id prefix or case reference. If `of` is
/// given, only that jurisdiction is checked. Otherwise all are checked, starting with `home` if
/// `name` is a full id.
///
/// # Errors
/// Returns [`FindError`] unless the name matches exactly one request.
pub fn find_request<'a>(
    cluster: &'a Cluster,
    name: &'a RequestName,
    of: Option<Jurisdiction>,
    home: Option<Jurisdiction>,
) -> BoxFuture<'a, Result<(Jurisdiction, RequestId), FindError>> {
    Box::pin(async move {
        match (name, of) {
            (RequestName::Id(id), Some(jurisdiction)) => Ok((jurisdiction, *id)),
            (RequestName::Id(id), None) => find_id(cluster, *id, home).await,
            (RequestName::Short(text), _) => find_named(cluster, text, of).await,
        }
    })
}

async fn find_id(
    cluster: &Cluster,
    id: RequestId,
    home: Option<Jurisdiction>,
) -> Result<(Jurisdiction, RequestId), FindError> {
    let mut silent = Vec::new();
    if let Some(jurisdiction) = home {
        match read_request(cluster, jurisdiction, id).await {
            Ok(_) => return Ok((jurisdiction, id)),
            Err(CallFailure::Refused(_)) => {}
            Err(_) => silent.push(jurisdiction),
        }
    }

    let looked = cluster.describe().await?.jurisdictions();
    let looks = looked
        .iter()
        .copied()
        .filter(|jurisdiction| home != Some(*jurisdiction))
        .map(|jurisdiction| async move {
            let read = read_request(cluster, jurisdiction, id);
            (
                jurisdiction,
                tokio::time::timeout(LOOKUP_TIMEOUT, read).await,
            )
        });

    for (jurisdiction, read) in join_all(looks).await {
        match read {
            Ok(Ok(_)) => return Ok((jurisdiction, id)),
            // A caller that has no role in a jurisdiction has no request there.
            Ok(Err(CallFailure::Refused(_))) => {}
            _ => silent.push(jurisdiction),
        }
    }

    let name = id.to_string();
    if silent.is_empty() {
        Err(FindError::Unknown { name, looked })
    } else {
        Err(FindError::Silent { name, silent })
    }
}

async fn find_named(
    cluster: &Cluster,
    name: &str,
    of: Option<Jurisdiction>,
) -> Result<(Jurisdiction, RequestId), FindError> {
    let looked = match of {
        Some(jurisdiction) => vec![jurisdiction],
        None => cluster.describe().await?.jurisdictions(),
    };

    let looks = looked.iter().copied().map(|jurisdiction| async move {
        // Every jurisdiction must answer, so each gets the caller's whole deadline.
        let found = match list_named(cluster, jurisdiction, name).await {
            // The list is incomplete, but the caller has said that the request is here.
            Ok(None) if of.is_some() => {
                let shard = ShardId::home(jurisdiction);
                let name = name.to_owned();
                let find = FindNamed { shard, name };
                let list = cluster.ask_shard(shard, calls::FIND_NAMED, &find).await;
                list.map(|list| Some(list.requests))
            }
            found => found,
        };

        (jurisdiction, found)
    });

    let mut requests = Vec::new();
    let mut silent = Vec::new();
    for (jurisdiction, found) in join_all(looks).await {
        match found {
            Ok(Some(named)) => requests.extend(named),
            Ok(None) | Err(CallFailure::Deadline { .. }) => silent.push(jurisdiction),
            Err(failure) if of.is_some() => return Err(failure.into()),
            Err(CallFailure::Refused(_)) => {}
            Err(_) => silent.push(jurisdiction),
        }
    }

    let name = name.to_owned();
    if !silent.is_empty() {
        return Err(FindError::Silent { name, silent });
    }
    if requests.len() > 1 && !begins_an_id(&name, &requests) {
        requests = without_searches(cluster, requests).await;
    }

    match pick_unique(&name, requests) {
        Ok(summary) => Ok((summary.jurisdiction, summary.id)),
        Err(requests) if requests.is_empty() => Err(FindError::Unknown { name, looked }),
        Err(requests) => Err(FindError::Ambiguous { name, requests }),
    }
}

/// Returns a jurisdiction's latest requests with this name, or `None` if its list is incomplete.
async fn list_named(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    name: &str,
) -> Result<Option<Vec<RequestSummary>>, CallFailure> {
    let mut named: Vec<RequestSummary> = Vec::new();
    let mut after = None;
    for _ in 0..PAGES {
        let page = list_requests(cluster, jurisdiction, after, PAGE, false).await?;
        after = page.requests.last().map(|summary| summary.id);
        for summary in page.requests {
            if has_name(&summary, name) && named.iter().all(|known| known.id != summary.id) {
                named.push(summary);
            }
            if named.len() > MAX_FOUND {
                named.remove(0);
            }
        }

        if !page.more {
            return Ok(Some(named));
        }

        // After an empty page, the next one would be the first again.
        if after.is_none() {
            break;
        }
    }

    Ok(None)
}

/// Returns whether `name` begins a request's id or is its reference. As in the vaults, separators
/// and letter case are ignored.
fn has_name(summary: &RequestSummary, name: &str) -> bool {
    let parts = |text: &str| -> Vec<String> {
        text.split(|letter: char| !letter.is_alphanumeric())
            .filter(|part| !part.is_empty())
            .map(str::to_lowercase)
            .collect()
    };
    let wanted = parts(name);
    summary.reference == name
        || (!wanted.is_empty() && parts(&summary.reference) == wanted)
        || (name.len() >= MIN_ID_PREFIX_DIGITS && begins_an_id(name, std::slice::from_ref(summary)))
}

/// Removes searches whose result has been delivered, unless that would leave nothing. After such a
/// search, the order continues as a request about the people who were found.
async fn without_searches(cluster: &Cluster, requests: Vec<RequestSummary>) -> Vec<RequestSummary> {
    let mut others = Vec::new();
    for summary in &requests {
        if !is_received_search(cluster, summary).await {
            others.push(summary.clone());
        }
    }
    if others.is_empty() { requests } else { others }
}

async fn is_received_search(cluster: &Cluster, summary: &RequestSummary) -> bool {
    if !matches!(
        summary.state,
        RequestState::Delivered | RequestState::Closed
    ) {
        return false;
    }
    read_request(cluster, summary.jurisdiction, summary.id)
        .await
        .is_ok_and(|view| view.request.purpose == Purpose::Search)
}

fn begins_an_id(name: &str, requests: &[RequestSummary]) -> bool {
    let beginning = name.to_ascii_lowercase();
    requests
        .iter()
        .any(|summary| summary.id.to_string().starts_with(&beginning))
}

/// Picks the only matching request, or returns the candidates.
///
/// Among requests with the same case reference, ended ones count only if all have ended. For an id
/// prefix, ended requests always count. Otherwise an attacker could enter a request with the same
/// prefix and have it taken for one that has ended.
fn pick_unique(
    name: &str,
    mut requests: Vec<RequestSummary>,
) -> Result<RequestSummary, Vec<RequestSummary>> {
    let by_id = begins_an_id(name, &requests);
    if !by_id && requests.iter().any(|summary| !summary.state.is_end()) {
        requests.retain(|summary| !summary.state.is_end());
    }
    match requests.len() {
        1 => Ok(requests.remove(0)),
        _ => Err(requests),
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::Timestamp;

    use super::*;

    fn request(first: u8, state: RequestState) -> RequestSummary {
        let jurisdiction = "DE".parse().expect("a state");
        RequestSummary {
            id: RequestId([first; 32]),
            jurisdiction,
            forum: jurisdiction,
            authority: "court-1".parse().expect("a name"),
            reference: "2026/4711".to_owned(),
            state,
            count: 1,
            not_after: Timestamp(0),
            workflow_approvals: Vec::new(),
            legal_approvals: Vec::new(),
        }
    }

    #[test]
    fn what_people_type_is_an_id_or_a_name() {
        let whole = "ab".repeat(32).parse::<RequestName>();
        assert_eq!(whole, Ok(RequestName::Id(RequestId([0xab; 32]))));
        for short in ["abababab", "2026/4711"] {
            let name = RequestName::Short(short.to_owned());
            assert_eq!(format!(" {short} ").parse(), Ok(name));
        }
        for wrong in [" ", &"a".repeat(TEXT_BYTES + 1)[..]] {
            assert_eq!(wrong.parse::<RequestName>(), Err(ParseRequestNameError));
        }
    }

    #[test]
    fn a_name_is_a_whole_reference_or_eight_digits_of_an_id() {
        let summary = request(0xab, RequestState::InReview);
        for name in ["2026/4711", "2026 - 4711", "ABABABAB"] {
            assert!(has_name(&summary, name), "{name}");
        }
        for name in ["4711", "202/64711", "abababa", "/"] {
            assert!(!has_name(&summary, name), "{name}");
        }
    }

    #[test]
    fn a_name_means_one_request_or_none() {
        let open = RequestState::InReview;
        let ended = RequestState::Recalled;
        let found = vec![request(1, ended), request(2, open)];
        let summary = pick_unique("2026/4711", found.clone()).expect("the open one");
        assert_eq!(summary.id, RequestId([2; 32]));

        let both = vec![request(1, open), request(2, open)];
        assert_eq!(pick_unique("2026/4711", both.clone()), Err(both.clone()));
        let ended = vec![request(1, ended)];
        assert!(
            pick_unique("2026/4711", ended).is_ok(),
            "people read those, too"
        );

        // A reviewer who means the recalled request must not approve the other one by mistake.
        assert_eq!(pick_unique("01010101", found.clone()), Err(found));
        let error = FindError::Ambiguous {
            name: "2026/4711".to_owned(),
            requests: both,
        };
        let text = error.to_string();
        assert!(text.contains("0202020202020 in DE"), "{text}");
    }
}
