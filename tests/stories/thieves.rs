//! Tests that a thief cannot open any record with all of these: every vault's disk, all keys of one
//! committee, the operator's certificate, and one approver fewer than the other committee's quorum.
//! Computing or guessing from them does not help. As a control, the same code with one more
//! approver opens everything.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Context, ensure};
use bailiwick_api::evidence::ReadCiphertext;
use bailiwick_client::CallFailure;
use bailiwick_commands::request::new::enter;
use bailiwick_devcluster::layout::{INTAKE, JURISDICTIONS, OPERATOR, VAULTS, approver};
use bailiwick_envelope::evidence::Ciphertexts;
use bailiwick_tests::thieves::{Keys, Loot, StolenShard, private_keys, steal};
use bailiwick_tests::{Running, cluster, failed, inside, ip, phone, window};
use bailiwick_transport::Procedure;
use bailiwick_types::{Jurisdiction, RequestId, Role, ShardId};

/// The account, residence and value of each stored record.
const RECORDS: [(&str, &str, &str); 6] = [
    ("alice", "FR", "+33612345678"),
    ("alice", "FR", "192.0.2.7"),
    ("bob", "FR", "192.0.2.8"),
    ("carol", "DE", "+4915112345678"),
    ("dave", "US", "+14155552671"),
    ("dave", "US", "192.0.2.9"),
];

/// Returns the private keys on these approvers' disks.
fn stolen_keys(root: &Path, of: Jurisdiction, members: &[(Role, u8)]) -> anyhow::Result<Keys> {
    members
        .iter()
        .map(|(role, number)| {
            let member = approver(*role, *number);
            let data = root.join(member.as_str()).join("data");
            Ok(((*role, *number), private_keys(&data, of, None)?))
        })
        .collect()
}

/// Enters a request for all of a subject's records in the jurisdiction at index `place`. Returns
/// how many it selects.
async fn ask(cluster: &Running, place: usize, account: &str) -> anyhow::Result<u32> {
    let stage = &cluster.stage;
    let intake = stage.caller(INTAKE).map_err(failed)?;
    let order = stage.order(place, account, window(), &format!("theft-{account}"));
    let jurisdiction = JURISDICTIONS[place].0.parse()?;
    let view = enter(&intake, &order, jurisdiction).await.map_err(failed)?;
    Ok(view.selection.count)
}

/// Checks that the operator's certificate is not even allowed to ask for encrypted records.
async fn operator_reads_no_ciphertext(cluster: &Running) -> anyhow::Result<()> {
    let operator = cluster.stage.cluster(OPERATOR).map_err(failed)?;
    let shard = ShardId::home("FR".parse()?);
    let message = ReadCiphertext {
        shard,
        request: RequestId([7; 32]),
        from: 0,
        limit: 10,
    };
    let denied: Result<Ciphertexts, _> = operator
        .call(Some(shard), Procedure::ReadWholeRecords, &message)
        .await;
    ensure!(
        matches!(denied, Err(CallFailure::NotAuthorised(_))),
        "an operator may not even ask"
    );
    Ok(())
}

/// Returns one stolen copy of each shard. Checks that each shard is on exactly three vaults, all in
/// its region.
fn steal_all(root: &Path) -> anyhow::Result<Vec<StolenShard>> {
    let mut shards: BTreeMap<ShardId, StolenShard> = BTreeMap::new();
    let mut places: BTreeMap<ShardId, Vec<&str>> = BTreeMap::new();
    let trust = root.join("trust.toml");
    for (vault, region) in VAULTS {
        let data = root.join(format!("vault-{vault}/data"));
        for copy in steal(&data, &trust)? {
            places.entry(copy.shard).or_default().push(region);
            // The vault that was stopped first may lack the last request.
            let known = shards.get(&copy.shard).map_or(0, |known| known.loot.len());
            if copy.loot.len() > known {
                shards.insert(copy.shard, copy);
            }
        }
    }

    for (jurisdiction, region, _) in JURISDICTIONS {
        let shard = ShardId::home(jurisdiction.parse()?);
        let lies = places.get(&shard).context("each shard is stolen")?;
        ensure!(lies == &[region; 3], "{jurisdiction} lies in {lies:?}");
    }

    Ok(shards.into_values().collect())
}

/// In OpenBao, root can read without approvals (its issue 1669, also seen with 2.7.2). Here the
/// operator's certificate, all disks and one whole committee together cannot.
#[tokio::test(flavor = "multi_thread")]
async fn root_reads_nothing() -> anyhow::Result<()> {
    let mut cluster = cluster(env!("CARGO_BIN_EXE_bailiwick-process"), &[]).await?;
    let records = RECORDS.iter().enumerate().map(|(number, record)| {
        let (account, residence, value) = *record;
        let at = inside(window(), number as u64 + 1);
        if value.starts_with('+') {
            phone(account, residence, value, &at)
        } else {
            ip(account, residence, value, 4000 + number as u32, &at)
        }
    });
    cluster.put(records.collect()).await?;

    let mut selected = 0;
    for (place, account) in [(0, "alice"), (0, "bob"), (1, "carol"), (2, "dave")] {
        selected += ask(&cluster, place, account).await?;
    }

    ensure!(selected as usize == RECORDS.len(), "{selected} selected");

    operator_reads_no_ciphertext(&cluster).await?;

    // Stop gracefully, so that all disks are complete and readable.
    for service in cluster.stage.layout.services() {
        cluster.stage.stop(service.name.as_str()).map_err(failed)?;
    }

    let root = cluster.root().to_owned();
    let copies = steal_all(&root)?;
    let held: u64 = copies.iter().map(|copy| copy.records).sum();
    ensure!(held as usize == RECORDS.len(), "{held} records are held");

    let all: Vec<&Loot> = copies.iter().flat_map(|copy| &copy.loot).collect();
    let found: usize = all.iter().map(|loot| loot.records.len()).sum();
    ensure!(
        found == RECORDS.len(),
        "every record's ciphertext was found"
    );

    // Try each whole committee together with any one approver of the other.
    for whole in Role::ALL {
        let other = match whole {
            Role::Workflow => Role::LegalReview,
            Role::LegalReview => Role::Workflow,
        };

        for number in 1..=3 {
            let mut stolen: Vec<_> = (1..=3).map(|of| (whole, of)).collect();
            stolen.push((other, number));
            for loot in &all {
                let what = format!("all of {whole} and {other} slot {number}");
                let keys = stolen_keys(&root, loot.jurisdiction, &stolen)?;
                let known = loot.opens_nothing(&keys).with_context(|| what.clone())?;

                // The keys cover all three holder sets of one committee, and two of the other's
                // three.
                ensure!(known == 5 * loot.records.len(), "{what} say {known}");
            }
        }
    }

    both_quorums_open_everything(&root, &all)
}

/// Control: with one more approver the same code opens every record, and so does a correct guess of
/// the missing share.
fn both_quorums_open_everything(root: &Path, all: &[&Loot]) -> anyhow::Result<()> {
    let one_more = [
        (Role::Workflow, 1),
        (Role::Workflow, 3),
        (Role::LegalReview, 1),
        (Role::LegalReview, 2),
    ];

    let mut out = Vec::new();
    for loot in all {
        let keys = stolen_keys(root, loot.jurisdiction, &one_more)?;
        out.extend(loot.opens(&keys).context("both quorums' keys")?);

        let known = loot.derive(&keys)?;
        let keys = stolen_keys(root, loot.jurisdiction, &one_more[..3])?;
        let short = loot.derive(&keys)?;
        let right = loot.open(|index, role, set| {
            short
                .get(&(index, role, set))
                .or_else(|| known.get(&(index, role, set)))
                .copied()
        })?;
        ensure!(right.is_ok(), "the right guess would be noticed");
    }

    out.sort();
    let mut went_in: Vec<_> = RECORDS.iter().map(|(_, _, value)| *value).collect();
    went_in.sort_unstable();
    ensure!(out == went_in, "{out:?}");
    Ok(())
}
