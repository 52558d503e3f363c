//! Asks one jurisdiction for the confirmations of some accounts, and verifies its reply.
//!
//! # Security
//! A confirmation counts only with the signature of an edge in the caller's own trust file, so a
//! vault cannot invent one. A vault can still leave one out.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use bailiwick_api::confirmations::{LookUpConfirmations, TRACES_PER_SUBJECT};
use bailiwick_client::case_hash::logged_case;
use bailiwick_client::trust::TrustedEdge;
use bailiwick_client::{Cluster, calls, partitions, pseudonym_keys};
use bailiwick_envelope::ending::{NumberTrace, TraceKind};
use bailiwick_envelope::evidence::{Evidence, EvidenceRecord};
use bailiwick_envelope::letter_case::all_spellings;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_threshold::{PseudonymKey, pseudonym};
use bailiwick_types::{Category, Jurisdiction, ShardId, SubjectPseudonym};

use super::{Confirmation, ConfirmationLookup};

/// How long to wait for one jurisdiction.
const PATIENCE: Duration = Duration::from_secs(10);
/// The maximum number of pages from one partition. A page has dozens of records at least.
const PAGES: usize = 256;

/// One jurisdiction's verified reply.
pub(super) struct Reply {
    /// The confirmations of each account that was asked about.
    pub(super) accounts: Vec<Vec<Confirmation>>,
    /// The traces of each account. Unless they were asked for, they have only its records and the
    /// endings that name no number.
    pub(super) traces: Vec<Vec<NumberTrace>>,
    /// The thefts that are declared in the partitions that have confirmations.
    pub(super) thefts: Vec<DeclaredTheft>,
}

/// Returns a jurisdiction's reply, or `None` if it cannot be asked or its reply is not proven.
pub(super) async fn ask(
    lookup: ConfirmationLookup<'_>,
    jurisdiction: Jurisdiction,
    accounts: &[String],
    wants_traces: bool,
) -> Option<Reply> {
    let reading = Box::pin(read(lookup, jurisdiction, accounts, wants_traces));
    wait_for(jurisdiction, reading).await
}

async fn wait_for(
    jurisdiction: Jurisdiction,
    reading: impl Future<Output = anyhow::Result<Reply>>,
) -> Option<Reply> {
    tokio::time::timeout(PATIENCE, reading)
        .await
        .context("it did not answer")
        .and_then(|reply| reply)
        .inspect_err(|error| {
            tracing::warn!(%jurisdiction, "cannot look for later confirmations: {error:#}");
        })
        .ok()
}

async fn read(
    lookup: ConfirmationLookup<'_>,
    jurisdiction: Jurisdiction,
    accounts: &[String],
    wants_traces: bool,
) -> anyhow::Result<Reply> {
    let cluster = lookup.cluster;
    let key = *lookup
        .keys
        .get(&jurisdiction)
        .context("this machine does not have its pseudonym key")?;
    pseudonym_keys::check_current(cluster, jurisdiction, key).await?;

    let pseudonyms: Vec<_> = accounts
        .iter()
        .map(|account| all_pseudonyms(key, account))
        .collect();
    let trust = lookup.trust.jurisdiction(jurisdiction);
    let edges = trust.map_or(&[][..], |trust| &trust.edges[..]);

    read_subjects(
        cluster,
        &logged_case(key, lookup.case),
        jurisdiction,
        &pseudonyms,
        Some(edges),
        wants_traces,
    )
    .await
}

/// Returns an account's pseudonyms under every key and in every spelling.
pub(super) fn all_pseudonyms(key: &PseudonymKey, account: &str) -> Vec<SubjectPseudonym> {
    let mut all = Vec::new();
    for spelling in all_spellings(account) {
        all.extend(key.all_pseudonyms(pseudonym(key, &spelling)));
    }
    all
}

/// Returns the traces of accounts that are given by their pseudonyms, or `None` if the look-up
/// fails. The caller needs neither a pseudonym key nor the edges' keys.
pub(crate) async fn ask_for_traces(
    cluster: &Cluster,
    case: &str,
    jurisdiction: Jurisdiction,
    accounts: &[Vec<SubjectPseudonym>],
) -> Option<Vec<Vec<NumberTrace>>> {
    let reading = read_subjects(cluster, case, jurisdiction, accounts, None, true);
    Some(wait_for(jurisdiction, Box::pin(reading)).await?.traces)
}

/// Asks about accounts that are given by their pseudonyms. Without `edges`, the reply has only
/// traces.
async fn read_subjects(
    cluster: &Cluster,
    case: &str,
    jurisdiction: Jurisdiction,
    accounts: &[Vec<SubjectPseudonym>],
    edges: Option<&[TrustedEdge]>,
    wants_traces: bool,
) -> anyhow::Result<Reply> {
    let mut owners = BTreeMap::<SubjectPseudonym, BTreeSet<usize>>::new();
    for (index, subjects) in accounts.iter().enumerate() {
        for subject in subjects {
            owners.entry(*subject).or_default().insert(index);
        }
    }

    let layout = partitions::layout(cluster, jurisdiction).await?;
    let subjects: Vec<SubjectPseudonym> = owners.keys().copied().collect();
    let asked: BTreeSet<u16> = subjects
        .iter()
        .map(|subject| layout.of_numbers(subject))
        .collect();

    let mut reply = Reply {
        accounts: vec![Vec::new(); accounts.len()],
        traces: vec![Vec::new(); accounts.len()],
        thefts: Vec::new(),
    };
    for partition in asked {
        let shard = ShardId {
            jurisdiction,
            partition,
        };
        let mut question = LookUpConfirmations::new(shard, subjects.clone(), case.to_owned());
        question.wants_traces = wants_traces;

        let part = read_partition(cluster, edges, question).await?;
        for trace in part.traces {
            for index in owners.get(&trace.subject).into_iter().flatten() {
                reply.traces[*index].push(trace);
            }
        }

        let found = part.confirmations;
        if found.is_empty() {
            continue;
        }

        let thefts = cluster.send(shard, calls::READ_THEFTS, &shard).await?;
        for (subject, mut confirmation) in found {
            confirmation.mark(&thefts);
            for index in owners.get(&subject).into_iter().flatten() {
                reply.accounts[*index].push(confirmation.clone());
            }
        }

        reply.thefts.extend(thefts);
    }

    Ok(reply)
}

/// One partition's verified reply.
#[derive(Default)]
struct PartReply {
    confirmations: Vec<(SubjectPseudonym, Confirmation)>,
    /// The traces, including one for each confirmation.
    traces: Vec<NumberTrace>,
}

impl PartReply {
    /// Takes the traces of `subjects`, up to the limit for each. An overflow stands for the rest.
    fn add_traces(&mut self, subjects: &[SubjectPseudonym], traces: &[NumberTrace]) {
        let mut counts: BTreeMap<SubjectPseudonym, usize> =
            subjects.iter().map(|subject| (*subject, 0)).collect();
        for trace in traces {
            let Some(count) = counts.get_mut(&trace.subject) else {
                continue;
            };
            *count += 1;
            if *count <= TRACES_PER_SUBJECT {
                self.traces.push(*trace);
            } else if *count == TRACES_PER_SUBJECT + 1 {
                let rest = NumberTrace::new(trace.subject, trace.minute, TraceKind::Overflow);
                self.traces.push(rest);
            }
        }
    }
}

async fn read_partition(
    cluster: &Cluster,
    edges: Option<&[TrustedEdge]>,
    mut question: LookUpConfirmations,
) -> anyhow::Result<PartReply> {
    let shard = question.shard;
    let mut part = PartReply::default();
    for _ in 0..PAGES {
        let call = calls::LOOK_UP_CONFIRMATIONS;
        let page = cluster.send(shard, call, &question).await?;
        if question.after.is_none() {
            question.wants_traces = false;
            part.add_traces(&question.subjects, &page.traces);
        }
        if page.evidence.records.is_empty() {
            return Ok(part);
        }

        for record in &page.evidence.records {
            let label = &record.label;
            question.after = Some((label.subject, label.minute));
            if let Some(edges) = edges {
                let confirmation = verify(&question, edges, &page.evidence, record)?;
                part.confirmations.push((label.subject, confirmation));
            }

            let kind = TraceKind::Record(label.record);
            part.traces
                .push(NumberTrace::new(label.subject, label.minute, kind));
        }
    }

    bail!("its reply has more than {PAGES} pages")
}

/// Checks that a trusted edge has signed this record as a phone record of one of the subjects.
fn verify(
    question: &LookUpConfirmations,
    edges: &[TrustedEdge],
    page: &Evidence,
    record: &EvidenceRecord,
) -> anyhow::Result<Confirmation> {
    let label = &record.label;
    ensure!(
        label.category == Category::Phone
            && label.jurisdiction == question.shard.jurisdiction
            && question.subjects.contains(&label.subject),
        "a record has another kind, jurisdiction or account than was asked for"
    );

    let edge = edges
        .iter()
        .find(|edge| edge.name == label.edge)
        .with_context(|| format!("edge {} is not in the trust file", label.edge))?;
    let block = page
        .blocks
        .iter()
        .find(|block| (block.manifest.sid, block.manifest.block) == (label.sid, label.block))
        .context("a record comes without its block")?;
    let manifest = &block.manifest;
    manifest
        .verify(&edge.key, &block.signature)
        .context("the edge did not sign a record's block")?;

    let leaf = label.manifest_leaf(&record.alpha, &record.ciphertext_hash);
    manifest
        .includes(label.index, &leaf, &record.proof)
        .context("a record is not in its block")?;

    Ok(Confirmation {
        minute: label.minute,
        is_suspect: edge.stolen_since.is_some(),
        is_late: false,
        edge: label.edge.clone(),
        sealed_at: manifest.edge_time,
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::block::BatchManifest;
    use bailiwick_envelope::evidence::EvidenceBlock;
    use bailiwick_envelope::label::Label;
    use bailiwick_envelope::{IdentityKey, SigningKey};
    use bailiwick_testkit::parties::name;
    use bailiwick_types::{Digest, Minute, RecordId, SessionId, Timestamp};
    use serde_json::json;

    use super::*;

    const SUBJECT: SubjectPseudonym = SubjectPseudonym([1; 16]);

    fn label() -> Label {
        Label {
            sid: SessionId([2; 32]),
            block: 0,
            index: 0,
            jurisdiction: "FR".parse().expect("a jurisdiction"),
            edge: name("edge-1"),
            record: RecordId([3; 16]),
            pseudonym_version: 1,
            subject: SUBJECT,
            category: Category::Phone,
            minute: Minute(20),
        }
    }

    /// Verifies the label `shown` against a block that has only the label `sealed`, and that the
    /// key `signer` has signed. The trust file has key 1.
    fn check(sealed: &Label, signer: u8, shown: Label) -> anyhow::Result<Confirmation> {
        let alpha = Digest([4; 32]);
        let ciphertext_hash = Digest([5; 32]);
        let manifest = BatchManifest {
            sid: sealed.sid,
            block: 0,
            count: 1,
            root: sealed.manifest_leaf(&alpha, &ciphertext_hash),
            previous: Digest::default(),
            edge_time: Timestamp(7),
        };
        let signature = manifest.sign(&SigningKey::from_bytes(&[signer; 32]));
        let page = Evidence {
            sessions: Vec::new(),
            blocks: vec![EvidenceBlock {
                manifest,
                signature,
            }],
            records: vec![EvidenceRecord {
                index: 0,
                label: shown,
                alpha,
                ciphertext_hash,
                proof: Vec::new(),
            }],
        };

        let key = IdentityKey::of(&SigningKey::from_bytes(&[1; 32]));
        let edge = serde_json::from_value(json!({"name": "edge-1", "key": key}))?;
        let shard = ShardId::home(label().jurisdiction);
        let question = LookUpConfirmations::new(shard, vec![SUBJECT], String::new());
        verify(&question, &[edge], &page, &page.records[0])
    }

    #[test]
    fn a_subject_with_too_many_traces_counts_as_not_checked() {
        let trace = |subject| NumberTrace::new(subject, Minute(20), TraceKind::Handover);
        for count in [TRACES_PER_SUBJECT, TRACES_PER_SUBJECT + 1] {
            let mut traces = vec![trace(SUBJECT); count];
            traces.insert(0, trace(SubjectPseudonym([9; 16])));
            let mut part = PartReply::default();
            part.add_traces(&[SUBJECT], &traces);
            let mut expected = vec![trace(SUBJECT); TRACES_PER_SUBJECT];
            let rest = NumberTrace::new(SUBJECT, Minute(20), TraceKind::Overflow);
            expected.extend((count > TRACES_PER_SUBJECT).then_some(rest));
            assert_eq!(part.traces, expected);
        }
    }

    #[test]
    fn a_vault_cannot_invent_a_confirmation() -> anyhow::Result<()> {
        let genuine = check(&label(), 1, label())?;
        assert_eq!((genuine.minute, genuine.is_suspect), (Minute(20), false));
        let refusal =
            |result: anyhow::Result<Confirmation>| result.expect_err("a refusal").to_string();
        assert!(refusal(check(&label(), 2, label())).contains("did not sign"));

        type Change = fn(&mut Label);
        let changes: [(Change, &str); 5] = [
            (|label| label.category = Category::Ip, "another kind"),
            (|label| label.subject.0[0] = 9, "another kind"),
            (
                |label| label.jurisdiction = "US".parse().expect("a jurisdiction"),
                "another kind",
            ),
            (|label| label.edge = name("edge-2"), "not in the trust file"),
            (|label| label.block = 1, "without its block"),
        ];

        for (change, reason) in changes {
            let mut other = label();
            change(&mut other);

            // The vault shows another genuine record, either as it is or under the expected label.
            assert!(refusal(check(&other, 1, other.clone())).contains(reason));
            assert!(refusal(check(&other, 1, label())).contains("not in its block"));
        }

        let backdated = Label {
            minute: Minute(19),
            ..label()
        };
        assert!(refusal(check(&label(), 1, backdated)).contains("not in its block"));
        Ok(())
    }
}
