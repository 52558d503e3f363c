//! A timer runs `key rotate` every day: where keys end soon, those of the next month are made and signed by all members
//! in one run. Fifty jurisdictions take an optimised build, which `benches/examples/schedule.rs` measures; a few show
//! here that it is done.

use bailiwick_tests::schedule::next_month;

const BINARY: &str = env!("CARGO_BIN_EXE_bailiwick-process");
/// More than one, so that members are asked by several logs at the same time.
const JURISDICTIONS: usize = 5;

#[tokio::test(flavor = "multi_thread")]
async fn one_run_makes_the_next_months_keys_of_all_jurisdictions() -> anyhow::Result<()> {
    next_month(BINARY, JURISDICTIONS).await.map(drop)
}
