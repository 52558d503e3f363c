//! Measures the processor time that a large disclosure costs for each record, from the order to the
//! acknowledgement, in all processes together.
//!
//! One account's records fill whole blocks, as after an import. Another's have a block each, so that
//! every approver checks a signature for each record.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_benches::processor::Reading;
use bailiwick_benches::records::BATCH;
use bailiwick_client::now;
use bailiwick_tests::prepared_cluster;
use bailiwick_tests::sealing::ActingEdge;
use bailiwick_types::Minute;

use crate::filling::{fill_in_blocks, login, scattered};
use crate::orders::{Orders, prepare};
use crate::{own_binary, step};

/// The account with one record in each block has this many times fewer records.
const FEWER: u64 = 5;
const PATIENCE: Duration = Duration::from_secs(10 * 60);
/// The time in which the vaults write new records to their stores.
const SETTLING: Duration = Duration::from_secs(7);

pub(crate) async fn measure(records: u64) -> anyhow::Result<()> {
    let binary = own_binary()?;
    let start = prepared_cluster(&binary, &[], prepare);
    let cluster = step("start a cluster", PATIENCE, start).await?;
    let minute = Minute(now().minute().0 - 10);
    let accounts = [
        ("imported", 0, records, BATCH),
        ("live", records, records / FEWER, 1),
    ];
    for (account, first, count, block) in accounts {
        let subject = cluster.subject(account)?;
        let edge = ActingEdge::of(&cluster, now()).await?;
        let record =
            move |number| login(number, scattered(first + number), subject, minute.start());
        let what = format!("store {count} records in blocks of {block}");
        step(&what, PATIENCE, fill_in_blocks(edge, count, block, record)).await?;
    }
    tokio::time::sleep(SETTLING).await;
    for (account, _, count, block) in accounts {
        let orders = Orders {
            cluster: &cluster,
            account,
        };
        let before = Reading::take();
        let disclose = async {
            let request = orders.enter(minute, Minute(minute.0 + 1)).await?;
            orders.disclose(request.context("too many records")?).await
        };
        let what = format!("disclose {count} records in blocks of {block}");
        let disclosed = step(&what, PATIENCE, disclose).await?;
        ensure!(disclosed == count, "only {disclosed} were disclosed");
        Reading::take().print_since(&before, &what, (count as usize, "record"));
    }
    Ok(())
}
