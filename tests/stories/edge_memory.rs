//! Reads the whole memory of an edge after its sessions have ended, and looks for their keys and
//! for a generator that yields them. The edge hides its memory from its own user, so this needs the
//! right to trace any process.

use std::collections::BTreeSet;
use std::fs::File;
use std::os::unix::fs::FileExt;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::layout::{EDGE, approver};
use bailiwick_edge::config::EdgeConfig;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::{Decoder, HashTag, HpkeTag, MacTag, hash};
use bailiwick_tests::thieves::{private_keys, steal};
use bailiwick_tests::{failed, french_cluster, inside, ip, rewrite, window};
use bailiwick_threshold::{DecapsulationKey, Prf, hpke};
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};

type Key = [u8; 32];

const SESSION: Duration = Duration::from_secs(6);
const SESSIONS: u32 = 3;
const PAGE: usize = 4096;
/// The constant that precedes the key in the state of ChaCha.
const CHACHA: &[u8] = b"expand 32-byte k";
/// More than the generator of `rand` draws from one key.
const STREAM_BYTES: usize = 128 << 10;

/// Returns all memory that a process can have written to, without the pages that have only zeros.
fn read_memory(process: u32) -> anyhow::Result<Vec<u8>> {
    let memory = File::open(format!("/proc/{process}/mem")).context("run this test as root")?;
    let mut copy = Vec::new();
    for line in std::fs::read_to_string(format!("/proc/{process}/maps"))?.lines() {
        let (range, rights) = line.split_once(' ').context("a mapping")?;
        let (start, end) = range.split_once('-').context("a range")?;
        if !rights.starts_with("rw") {
            continue;
        }

        let start = u64::from_str_radix(start, 16)?;
        let end = u64::from_str_radix(end, 16)?;
        for address in (start..end).step_by(PAGE) {
            let mut page = [0; PAGE];
            memory.read_exact_at(&mut page, address)?;
            if page != [0; PAGE] {
                copy.extend_from_slice(&page);
            }
        }
    }

    Ok(copy)
}

/// Returns how many of `keys` are in `bytes`, at any offset.
fn count_keys(bytes: &[u8], keys: &BTreeSet<Key>) -> usize {
    let start = |key: &[u8]| usize::from(key[0]) << 8 | usize::from(key[1]);
    let mut may_start = vec![false; 1 << 16];
    for key in keys {
        may_start[start(key)] = true;
    }
    let present = bytes
        .windows(32)
        .filter(|part| may_start[start(part)] && keys.contains(*part));
    present.collect::<BTreeSet<_>>().len()
}

/// Winds back every ChaCha generator in `memory`, and returns their output from the beginning.
fn replay_generators(memory: &[u8]) -> Vec<u8> {
    let seeds: BTreeSet<&Key> = memory
        .windows(CHACHA.len() + 32)
        .filter(|state| state[0] == CHACHA[0] && state.starts_with(CHACHA))
        .filter_map(|state| state.last_chunk())
        .collect();
    let mut output = vec![0; seeds.len() * STREAM_BYTES];
    for (seed, stream) in seeds.into_iter().zip(output.chunks_mut(STREAM_BYTES)) {
        StdRng::from_seed(*seed).fill_bytes(stream);
    }
    output
}

/// Opens a session's parts with the approvers' private keys. Returns each session key `kap`, with
/// its search key and its chain and block keys for the first blocks
/// (docs/explanation/cryptography.md sections 5 and 6).
fn session_keys(header: &SessionHeader, private: &[DecapsulationKey]) -> anyhow::Result<Vec<Key>> {
    let body = &header.body;
    let mut keys = Vec::new();
    for part in &header.parts {
        let info = HpkeTag::Part.info(|e| {
            e.digest(&body.hash())
                .u8(part.role.code())
                .u8(part.slot.number());
        });
        let opened = private
            .iter()
            .find_map(|key| hpke::open(key, &info, &part.sealed).ok())
            .context("an approver opens its part")?;
        let mut decoder = Decoder::new(&opened);

        while let Ok(holders) = decoder.u8("holders") {
            let key: Key = decoder.array("key")?;
            let context = hash(HashTag::Context, |e| {
                e.bytes(&body.kid.0)
                    .bytes(&body.nonce.0)
                    .u8(part.role.code())
                    .u8(holders);
            });
            let derive = |tag| Prf::new(&key).mac(tag, &context.0);
            let commitment = derive(MacTag::Commitment);
            ensure!(
                body.commitments
                    .iter()
                    .any(|stated| stated.value == commitment),
                "the header commits to the key"
            );

            keys.extend([key, derive(MacTag::Search)]);
            let mut chain = derive(MacTag::Root);
            for _ in 0..4 {
                keys.extend([chain, Prf::new(&chain).mac(MacTag::Block, &[0; 32])]);
                chain = Prf::new(&chain).mac(MacTag::Next, &[0; 32]);
            }
        }
    }

    Ok(keys)
}

/// Control: the search recomputes an erased key from the state of the generator of `rand`.
#[test]
fn a_generator_in_memory_gives_its_earlier_keys_away() -> anyhow::Result<()> {
    let mut generator = Box::new(StdRng::from_seed(rand::random()));
    let mut key = [0; 32];
    generator.fill_bytes(&mut key);
    generator.fill_bytes(&mut [0; PAGE]);
    let mut state = vec![0; size_of::<StdRng>()];
    let address = std::ptr::from_ref::<StdRng>(&generator).expose_provenance();
    File::open("/proc/self/mem")?.read_exact_at(&mut state, address as u64)?;
    let keys = BTreeSet::from([key]);
    ensure!(count_keys(&state, &keys) == 0, "the key itself is gone");
    ensure!(count_keys(&replay_generators(&state), &keys) == 1);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn an_edges_memory_yields_no_key_of_an_ended_session() -> anyhow::Result<()> {
    let mut cluster = french_cluster(env!("CARGO_BIN_EXE_bailiwick-process")).await?;
    let root = cluster.root().to_owned();
    let config = root.join(EDGE).join(format!("{EDGE}.toml"));
    rewrite(&config, |table| {
        let seconds = i64::try_from(SESSION.as_secs())?;
        table.insert("session_seconds".to_owned(), seconds.into());
        Ok(())
    })?;

    cluster.restart(EDGE).await?;
    let at = inside(window(), 3);
    for port in 1..=SESSIONS {
        cluster
            .put(vec![ip("remembered", "FR", "192.0.2.7", port, &at)])
            .await?;
        tokio::time::sleep(SESSION + Duration::from_secs(1)).await;
    }

    let paused = cluster.pause(EDGE)?;
    tokio::time::sleep(Duration::from_millis(200)).await;
    let memory = read_memory(cluster.process(EDGE)?)?;
    drop(paused);

    // The request's evidence names the sessions that sealed the records.
    cluster.request("remembered", "memory-1").await?;
    for service in cluster.stage.layout.services() {
        cluster.stage.stop(service.name.as_str()).map_err(failed)?;
    }

    let mut headers = Vec::new();
    for vault in cluster.stage.layout.vaults() {
        let shards = steal(
            &root.join(format!("vault-{vault}/data")),
            &root.join("trust.toml"),
        )?;
        if let Some(loot) = shards.into_iter().flat_map(|shard| shard.loot).next() {
            headers = loot.sessions.into_values().collect();
        }
    }

    ensure!(
        headers.len() == SESSIONS as usize,
        "{} sessions",
        headers.len()
    );

    let mut private = Vec::new();
    for part in &headers[0].parts {
        let data = root
            .join(approver(part.role, part.slot.number()).as_str())
            .join("data");
        let seeds = private_keys(&data, "FR".parse()?, None)?;
        private.extend(seeds.iter().map(DecapsulationKey::from_bytes));
    }

    let mut keys = BTreeSet::new();
    for header in &headers {
        keys.extend(session_keys(header, &private)?);
    }

    // Control: the copy has a key that the edge still needs.
    let identity = EdgeConfig::load(&config)?.signing_key;
    let identity = BTreeSet::from([read_signing_key(&identity)?.to_bytes()]);
    ensure!(count_keys(&memory, &identity) == 1, "the memory was read");

    let left = count_keys(&memory, &keys);
    let recomputed = count_keys(&replay_generators(&memory), &keys);
    ensure!(
        (left, recomputed) == (0, 0),
        "of {} keys, {left} are in memory, and a generator yields {recomputed}",
        keys.len()
    );
    Ok(())
}
