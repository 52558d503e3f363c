//! Measures how many records per second an edge can send to a mock vault that stores
//! nothing. The figure covers sealing, encoding, TLS and framing at both ends, all on one machine.
//!
//! `cargo run --release -p bailiwick-client --features programs --example sealing_speed`
#![allow(
    clippy::print_stdout,
    reason = "an example shows its figures to whoever runs it"
)]
#![allow(dead_code, reason = "the tests' scripted vault can do more")]

#[path = "../tests/client/support.rs"]
mod support;

use std::sync::Arc;
use std::time::{Duration, Instant};

use bailiwick_api::cluster::Accepted;
use bailiwick_client::sealing::{MemoryHighWater, Sealing, SealingIdentity};
use bailiwick_envelope::SigningKey;
use bailiwick_envelope::record::{PhoneRecord, Plaintext};
use bailiwick_envelope::session_state::SessionState;
use bailiwick_threshold::RecordToSeal;
use bailiwick_transport::Procedure;
use bailiwick_types::{RecordId, SubjectPseudonym};
use support::{Vault, World, answer, cluster, directory, home, name, put};
use tokio::net::TcpListener;

const RUN: Duration = Duration::from_secs(4);

fn record() -> RecordToSeal {
    RecordToSeal {
        record: RecordId(rand::random()),
        subject: SubjectPseudonym(rand::random()),
        plaintext: Plaintext::Phone(PhoneRecord {
            digits: "33612345678".to_owned(),
            confirmed_at: bailiwick_client::now().minus(Duration::from_mins(1)),
        }),
    }
}

async fn vault(world: &World) -> Vault {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let own = listener.local_addr().expect("bound").to_string();
    let certificates = world.certificates();
    let script = move |operation, _: &bytes::Bytes| match operation {
        Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
        Procedure::ReadCertificate => answer(&certificates),
        Procedure::OpenSession => answer(&Accepted),
        Procedure::SessionStatus => answer(&SessionState::Confirmed),
        _ => support::stored(),
    };
    Vault::on(listener, script)
}

/// Returns the records stored per second when `callers` tasks each send `records` records per call.
async fn measure(callers: usize, records: usize) -> f64 {
    let world = World::new();
    let vault = vault(&world).await;
    let identity = Arc::new(SealingIdentity {
        edge: name("edge-1"),
        key: SigningKey::from_bytes(&[42; 32]),
        trust: world.trust(),
        session_lifetime: Duration::from_mins(10),
        high_water: Arc::new(MemoryHighWater::default()),
    });

    let cluster = cluster(&[&vault], "edge", Duration::from_secs(10));
    let sealing = Arc::new(Sealing::start(cluster, home(), identity, 1));
    put(&sealing, vec![record()])
        .await
        .expect("a first session");

    let begun = Instant::now();
    let mut running = tokio::task::JoinSet::new();
    for _ in 0..callers {
        let sealing = sealing.clone();
        running.spawn(async move {
            let mut stored = 0;
            while begun.elapsed() < RUN {
                let batch = (0..records).map(|_| record()).collect();
                stored += put(&sealing, batch).await.expect("stored").len();
            }
            stored
        });
    }

    let stored: usize = running.join_all().await.into_iter().sum();
    stored as f64 / begun.elapsed().as_secs_f64()
}

#[tokio::main]
async fn main() {
    for (callers, records) in [(64, 1), (500, 1), (16, 100), (4, 1000), (8, 1000)] {
        let rate = measure(callers, records).await;
        println!("{callers} callers, {records} records a call: {rate:.0} records/s");
    }
}
