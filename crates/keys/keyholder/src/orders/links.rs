//! Fetches what an approver needs to tell its reviewers when the records were stored that link an
//! order's numbers and addresses to accounts. The checks are in `bailiwick-release-checks`.
//!
//! A vault that gives no proof, or a wrong one, can only cause a finding. So can one that hides a
//! theft, because the approver's own copy of the log has its marker.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Context;
use bailiwick_api::coverage::{ProveBlock, ReadBlocksRoot};
use bailiwick_calls::calls;
use bailiwick_daemon::review::links::LinkReport;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::extensions::{CarryRules, RequestProperties};
use bailiwick_envelope::found::{FOUND_FILE, FoundAccounts};
use bailiwick_envelope::order::{OrderDocument, SealedFile};
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::search::FoundRecord;
use bailiwick_policy::{IntakeFindings, Order};
use bailiwick_release_checks::links::{EarlierBlocks, check_links};
use bailiwick_threshold::{Identifier, open_search_results};
use bailiwick_types::{ShardId, Timestamp};
use futures::future::join_all;

use super::reading::OrderEvaluator;

impl OrderEvaluator<'_> {
    /// Returns a report for each number and address of a request that follows a search.
    ///
    /// # Errors
    /// Fails if the declared thefts or the request's extensions cannot be read.
    pub(super) async fn link_reports(
        &self,
        document: &OrderDocument,
        request: &DisclosureRequest,
        files: &[SealedFile],
    ) -> anyhow::Result<Vec<LinkReport>> {
        let targets: Vec<&String> = document
            .accounts
            .iter()
            .filter(|account| Identifier::parse(account).is_some())
            .collect();
        let follows_search = request.purpose != Purpose::Search && !targets.is_empty();
        let Some(case) = document.case.as_ref().filter(|_| follows_search) else {
            return Ok(Vec::new());
        };

        // The approver refuses a request whose order cannot be parsed.
        let Ok(order) = Order::parse(&String::from_utf8_lossy(&case.order)) else {
            return Ok(Vec::new());
        };

        let mut found = files
            .iter()
            .find(|file| file.number == FOUND_FILE)
            .and_then(|file| open_search_results(document, file).ok())
            .unwrap_or_default();

        let home = ShardId::home(self.trust.jurisdiction());

        // The file is not verified here, so it must not direct calls to other jurisdictions.
        found
            .records
            .retain(|(_, record)| record.header.body.shard.jurisdiction == home.jurisdiction);

        let mut declared = Vec::new();
        let shards = found
            .records
            .iter()
            .map(|(_, record)| record.header.body.shard);
        for shard in shards.chain([home]).collect::<BTreeSet<_>>() {
            let reply = self.cluster.send(shard, calls::READ_THEFTS, &shard).await;
            declared.extend(reply.context("cannot read the declared thefts")?);
        }

        let has_hidden_theft = self.follower.has_hidden_theft(&declared);
        let covered = self.covered_records(&found, order.issued_at).await;
        let is_covered = |record: &FoundRecord| covered.contains(&record);
        let checks = check_links(&order, &found, self.trust, &declared, is_covered);
        let findings = IntakeFindings::from_bytes(&case.findings).unwrap_or_default();

        let ended_late = self.carry_rules(request).await?.ended_late;
        let report = |target: &String| {
            let check = checks.get(target);
            let fit = findings.fits.iter().find(|fit| fit.target == *target);
            LinkReport {
                target: target.clone(),
                stored_at: check.map(|check| check.stored_at.into()),
                is_after_order: check.is_some_and(|check| check.is_after_order),
                is_uncovered: check.is_none_or(|check| check.is_uncovered),
                is_suspect: has_hidden_theft || check.is_some_and(|check| check.is_suspect),
                is_other_time: check.is_some_and(|check| check.is_other_time),
                has_late_end: found.records.iter().any(|(linked, record)| {
                    linked == target && ended_late.contains(&record.label.subject)
                }),
                chosen_among: fit.map_or(0, |fit| fit.chosen_among),
                successive_holders: fit.map_or(0, |fit| fit.successive_holders),
                rivals: fit.map_or(0, |fit| fit.rivals),
                has_missing_search: findings.has_missing_search,
            }
        };

        Ok(targets.into_iter().map(report).collect())
    }

    async fn carry_rules(&self, request: &DisclosureRequest) -> anyhow::Result<CarryRules> {
        if !request.has_extensions() {
            return Ok(CarryRules::default());
        }
        let home = ShardId::home(self.trust.jurisdiction());
        let shown = self
            .cluster
            .send(home, calls::READ_EXTENSIONS, &(home, request.id()))
            .await
            .context("cannot read the request's extensions")?;
        RequestProperties::verify(request, shown.as_ref())?;
        Ok(shown.map(|list| list.carry_rules()).unwrap_or_default())
    }

    /// Returns the records whose blocks the audit log is proven to have covered by `until`.
    async fn covered_records<'a>(
        &self,
        found: &'a FoundAccounts,
        until: Timestamp,
    ) -> Vec<&'a FoundRecord> {
        let mut by_partition = BTreeMap::<ShardId, Vec<&FoundRecord>>::new();
        for (_, record) in &found.records {
            let shard = record.header.body.shard;
            by_partition.entry(shard).or_default().push(record);
        }

        let mut covered = Vec::new();
        for (shard, records) in by_partition {
            let Some(blocks) = self.earlier_blocks(shard, until).await else {
                continue;
            };

            let mut proofs = Vec::new();
            for record in records {
                proofs.push(self.if_covered(record, blocks));
            }

            covered.extend(join_all(proofs).await.into_iter().flatten());
        }

        covered
    }

    async fn earlier_blocks(&self, shard: ShardId, until: Timestamp) -> Option<EarlierBlocks> {
        let home = ShardId::home(self.trust.jurisdiction());
        let read = ReadBlocksRoot::new(shard, until, self.follower.size());
        let reply = self
            .cluster
            .send(home, calls::READ_BLOCKS_ROOT, &read)
            .await;
        let proven = reply
            .inspect_err(|error| tracing::warn!(%shard, %error, "cannot read the root of blocks"))
            .ok()??;
        EarlierBlocks::verify(self.follower, &proven, shard.partition, until)
    }

    async fn if_covered<'a>(
        &self,
        record: &'a FoundRecord,
        blocks: EarlierBlocks,
    ) -> Option<&'a FoundRecord> {
        let shard = record.header.body.shard;
        let manifest = &record.manifest;
        let read = ProveBlock::new(shard, manifest.sid, manifest.block, blocks.size());
        let reply = self.cluster.send(shard, calls::PROVE_BLOCK, &read).await;
        let proof = reply
            .inspect_err(|error| tracing::warn!(%shard, %error, "cannot read a block's proof"))
            .ok()??;
        blocks.covers(record, &proof).then_some(record)
    }
}
