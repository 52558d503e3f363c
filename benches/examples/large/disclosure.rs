//! Measures the processor time that a large disclosure costs for each record, from the order to the
//! acknowledgement, in all processes together.
//!
//! One account's records fill whole blocks, as after an import. Another's have a block each, so
//! that every approver checks a signature for each record. A third account has one record in each
//! block among those of other people, as on a busy service, so that the vaults cannot read ahead.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_benches::processor::Reading;
use bailiwick_benches::records::BATCH;
use bailiwick_client::now;
use bailiwick_tests::prepared_cluster;
use bailiwick_tests::sealing::ActingEdge;
use bailiwick_types::{Minute, SubjectPseudonym};

use crate::filling::{fill_in_blocks, login_record, scattered_id};
use crate::orders::{Orders, prepare_policy};
use crate::{own_binary, run_timed_step};

/// The accounts with one record in each block have this many times fewer records.
const FEWER: u64 = 5;
/// The size of the blocks in which an account has one record among those of other people.
const SHARED_BLOCK: usize = 100;
const PATIENCE: Duration = Duration::from_mins(10);
/// The time in which the vaults write new records to their stores.
const SETTLING: Duration = Duration::from_secs(7);

pub(crate) async fn measure(records: u64) -> anyhow::Result<()> {
    let binary = own_binary()?;
    let start = prepared_cluster(&binary, &[], prepare_policy);
    let cluster = run_timed_step("start a cluster", PATIENCE, start).await?;
    let minute = Minute(now().minute().0 - 10);

    // Each account has a number of records, a block size, and a distance between its records.
    let accounts = [
        ("imported", records, BATCH, 1),
        ("alone", records / FEWER, 1, 1),
        ("shared", records / FEWER, SHARED_BLOCK, SHARED_BLOCK as u64),
    ];

    let mut first = 0;
    for (account, count, block, distance) in accounts {
        let subject = cluster.subject(account)?;
        let edge = ActingEdge::of(&cluster, now()).await?;
        let record = move |number: u64| {
            // The account's record has another place in each block.
            let owner = if number % distance == number / distance * 37 % distance {
                subject
            } else {
                SubjectPseudonym(scattered_id(!number))
            };
            login_record(number, scattered_id(first + number), owner, minute.start())
        };

        let stored = count * distance;
        let label = format!("store {stored} records in blocks of {block}");
        run_timed_step(
            &label,
            PATIENCE,
            fill_in_blocks(edge, stored, block, record),
        )
        .await?;
        first += stored;
    }

    tokio::time::sleep(SETTLING).await;
    for (account, count, block, _) in accounts {
        let orders = Orders {
            cluster: &cluster,
            account,
        };
        let before = Reading::take();

        let disclose = async {
            let request = orders.enter_order(minute, Minute(minute.0 + 1)).await?;
            orders.disclose(request.context("too many records")?).await
        };
        let label = format!("disclose {count} records in blocks of {block}");
        let disclosed = run_timed_step(&label, PATIENCE, disclose).await?;
        ensure!(disclosed == count, "only {disclosed} were disclosed");
        Reading::take().print_since(&before, &label, (count as usize, "record"));
    }

    Ok(())
}
