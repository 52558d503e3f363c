//! Fills the French group with records as fast as it can store them. Each of four lanes has one
//! block in flight, and seals its next block in the meantime.

use std::net::Ipv4Addr;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use bailiwick_api::blocks::AppendBlocks;
use bailiwick_benches::records::BATCH;
use bailiwick_client::now;
use bailiwick_envelope::record::{IpEvent, IpRecord, Plaintext, TransportProtocol};
use bailiwick_tests::eventually;
use bailiwick_tests::sealing::ActingEdge;
use bailiwick_threshold::RecordToSeal;
use bailiwick_types::{RecordId, SubjectPseudonym, Timestamp};
use tokio::task::JoinHandle;

/// The number of parallel lanes. Each has its own session.
const LANES: u64 = 4;
/// How long to retry a block that is not acknowledged.
const PATIENCE: Duration = Duration::from_mins(1);
/// The number of records between two progress messages.
const PROGRESS_RECORDS: u64 = 1_000_000;

/// Returns an id or pseudonym for `number`. Those of consecutive numbers lie far apart, as real
/// ones do.
pub(crate) fn scattered_id(number: u64) -> [u8; 16] {
    let odd = 0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835;
    (u128::from(number) + 1).wrapping_mul(odd).to_be_bytes()
}

/// Returns a login record whose IP address is derived from `number`.
pub(crate) fn login_record(
    number: u64,
    id: [u8; 16],
    subject: SubjectPseudonym,
    seen_at: Timestamp,
) -> RecordToSeal {
    let ip = IpRecord {
        address: Ipv4Addr::from(0x5000_0000 + (number as u32 & 0x00FF_FFFF)).into(),
        port: Some(40_000),
        transport: TransportProtocol::Tcp,
        event: IpEvent::Login,
        seen_at,
        accuracy_ms: 0,
    };
    RecordToSeal {
        record: RecordId(id),
        subject,
        plaintext: Plaintext::Ip(ip),
    }
}

/// Stores `count` records. `record` builds each record from its number.
pub(crate) async fn fill<Make>(edge: ActingEdge, count: u64, record: Make) -> anyhow::Result<()>
where
    Make: Fn(u64) -> RecordToSeal + Clone + Send + Sync + 'static,
{
    fill_in_blocks(edge, count, BATCH, record).await
}

/// Works like [`fill`], with `block_records` records in each block.
pub(crate) async fn fill_in_blocks<Make>(
    edge: ActingEdge,
    count: u64,
    block_records: usize,
    record: Make,
) -> anyhow::Result<()>
where
    Make: Fn(u64) -> RecordToSeal + Clone + Send + Sync + 'static,
{
    let filling = Arc::new(FillState {
        edge,
        block_records,
        stored: AtomicU64::new(0),
        started_at: Instant::now(),
    });
    let begin = |lane: u64| {
        let numbers = count * lane / LANES..count * (lane + 1) / LANES;
        tokio::spawn(filling.clone().fill_lane(numbers, record.clone()))
    };
    let lanes: Vec<_> = (0..LANES).map(begin).collect();
    for lane in lanes {
        lane.await??;
    }
    Ok(())
}

/// The state that the lanes share while they fill the group.
struct FillState {
    edge: ActingEdge,
    block_records: usize,
    stored: AtomicU64,
    started_at: Instant,
}

impl FillState {
    /// Stores the records with the given `numbers`, in order.
    async fn fill_lane(
        self: Arc<Self>,
        numbers: Range<u64>,
        record: impl Fn(u64) -> RecordToSeal,
    ) -> anyhow::Result<()> {
        let mut session = self.edge.open(now()).await?;
        let mut under_way: Option<JoinHandle<anyhow::Result<()>>> = None;
        for first in numbers.clone().step_by(self.block_records) {
            if session.is_exhausted(now()) {
                session = self.edge.open(now()).await?;
            }

            let end = numbers.end.min(first + self.block_records as u64);
            let records: Vec<_> = (first..end).map(&record).collect();
            let block = session.seal(&records, now())?;
            if let Some(before) = under_way.take() {
                before.await??;
            }

            under_way = Some(tokio::spawn(self.clone().append(block, end - first)));
        }

        match under_way {
            Some(last) => last.await?,
            None => Ok(()),
        }
    }

    async fn append(self: Arc<Self>, block: AppendBlocks, records: u64) -> anyhow::Result<()> {
        eventually("a block to be stored", PATIENCE, || async {
            self.edge.append(&block).await.map(Some)
        })
        .await?;
        let before = self.stored.fetch_add(records, Ordering::Relaxed);
        let after = before + records;
        if before / PROGRESS_RECORDS < after / PROGRESS_RECORDS {
            let seconds = self.started_at.elapsed().as_secs_f64();
            println!("  {after} records after {seconds:.0} s");
        }
        Ok(())
    }
}
