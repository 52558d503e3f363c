//! Tests that an edge cannot write without being enrolled, or under another edge's id. Also tests
//! records that an edge must refuse.

use std::net::{IpAddr, Ipv4Addr};
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::cluster::{Accepted, EnrolmentKind};
use bailiwick_api::edge::{BODY_BYTES, PutRecords, RecordInput, RecordStatus};
use bailiwick_api::session::{OpenSession, ReadSession};
use bailiwick_client::certificates::live_certificate;
use bailiwick_client::edge_http::EdgeFailure;
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_commands::connect::edge;
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::layout::{BACKEND, EDGE, OPERATOR};
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::record::{IpEvent, IpRecord, Plaintext, TransportProtocol};
use bailiwick_envelope::session_state::SessionState;
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_tests::sealing::{append, untagged};
use bailiwick_tests::{PATIENCE, Running, eventually, failed, inside, ip, window};
use bailiwick_threshold::{RecordToSeal, Sealer, SessionParameters, open_session};
use bailiwick_transport::Procedure;
use bailiwick_types::{Jurisdiction, PeerRole, RecordId, ShardId};

use super::story;

/// Starts a session as the edge with this id and key. Returns the message that registers it, and
/// its `Sealer`.
async fn session(
    cluster: &Running,
    reach: &Cluster,
    jurisdiction: Jurisdiction,
    id: &str,
    key: &SigningKey,
) -> anyhow::Result<(OpenSession, Sealer)> {
    let trust = cluster
        .stage
        .profile(OPERATOR)
        .map_err(failed)?
        .trust_file()
        .map_err(failed)?;

    let now = bailiwick_client::now();
    let live = live_certificate(reach, &trust, jurisdiction, now).await?;
    let shard = ShardId::home(jurisdiction);
    let parameters = SessionParameters {
        certificate: &live.certificate,
        period: live.period,
        high_water: None,
        shard,
        edge: id.parse()?,
        edge_key: key,
        now,
        lifetime: Duration::from_mins(10),
        max_block: 16,
    };
    let (header, sealer) = open_session(&mut rand::rng(), parameters)?;
    Ok((OpenSession { shard, header }, sealer))
}

async fn open(reach: &Cluster, message: &OpenSession) -> Result<Accepted, CallFailure> {
    reach
        .call(Some(message.shard), Procedure::OpenSession, message)
        .await
}

fn refused_with<T>(answer: Result<T, CallFailure>, code: &str) -> anyhow::Result<()> {
    match answer {
        Err(failure) if failure.code() == Some(code) => Ok(()),
        Err(other) => Err(other).context(format!("refused otherwise than with {code}")),
        Ok(_) => anyhow::bail!("accepted, and not refused with {code}"),
    }
}

/// Returns the highest number of US records that any vault reports.
async fn american_records(cluster: &Running) -> anyhow::Result<u64> {
    let america = ShardId::home("US".parse()?);
    let operator = cluster.stage.operator().map_err(failed)?;
    let mut most = 0;
    for (_, status) in operator.status().await? {
        let groups = status.map(|status| status.groups).unwrap_or_default();
        let of_america = groups.iter().filter(|g| g.shard == Some(america));
        most = of_america.map(|group| group.records).fold(most, u64::max);
    }
    Ok(most)
}

/// An edge tries to write to a jurisdiction in which it is not enrolled. The first attacker is the
/// real edge process after its US enrolment is revoked. The second is an edge with its own
/// certificate and key, which is enrolled only in Germany.
#[tokio::test(flavor = "multi_thread")]
async fn an_edge_cannot_write_where_it_is_not_enrolled_end_to_end() -> anyhow::Result<()> {
    story(async |cluster| {
        let operator = cluster.stage.operator().map_err(failed)?;
        let america: Jurisdiction = "US".parse()?;
        let backend = edge(&cluster.stage.profile(BACKEND).map_err(failed)?).map_err(failed)?;
        let at = inside(window(), 3);

        // Use a new port each time, because the same record again would be a duplicate.
        let port = std::cell::Cell::new(4071);
        let both = || {
            port.set(port.get() + 1);
            PutRecords {
                records: vec![
                    ip("yves", "FR", "192.0.2.71", port.get(), &at),
                    ip("yuri", "US", "192.0.2.72", port.get(), &at),
                ],
            }
        };

        let stored = |of: usize| {
            let backend = &backend;
            let both = both();
            async move {
                let status = backend.put(&both).await?.results[of].status;
                Ok((status == RecordStatus::Stored).then_some(()))
            }
        };

        eventually("both are taken while it is enrolled", PATIENCE, || {
            stored(1)
        })
        .await?;

        // After the revocation, the open session accepts no more blocks and no new session can
        // start.
        operator
            .revoke(america, EnrolmentKind::Edge, EDGE.parse()?)
            .await?;

        let before = american_records(cluster).await?;
        for _ in 0..3 {
            let reply = backend.put(&both()).await?;
            let french = &reply.results[0];
            let american = &reply.results[1];
            ensure!(french.status == RecordStatus::Stored, "France: {french:?}");
            let refused = american.status != RecordStatus::Stored && american.error.is_some();
            ensure!(refused, "the United States: {american:?}");
        }

        let after = american_records(cluster).await?;
        ensure!(after == before, "{after} records where there were {before}");

        // Control: once the edge is enrolled again, it can write again.
        let key = IdentityKey::of(&read_signing_key(&cluster.stage.layout.key(EDGE))?);
        let name = EDGE.parse()?;
        operator
            .enrol(america, Enrolment::Edge { name, key })
            .await?;
        eventually("enrolled again, it writes", PATIENCE, || stored(1)).await?;

        // A new edge with a valid TLS certificate, which gets enrolled only in Germany.
        let (tls, _) = cluster.stranger(PeerRole::Edge, "edge-2")?;
        let reach = cluster.as_peer(tls);
        let key = SigningKey::from_bytes(&[77; 32]);
        let germany: Jurisdiction = "DE".parse()?;
        let (french, _) = session(cluster, &reach, home(), "edge-2", &key).await?;
        let (german, _) = session(cluster, &reach, germany, "edge-2", &key).await?;
        refused_with(open(&reach, &french).await, "session-not-enrolled")?;
        refused_with(open(&reach, &german).await, "session-not-enrolled")?;

        let name = "edge-2".parse()?;
        let key = IdentityKey::of(&key);
        operator
            .enrol(germany, Enrolment::Edge { name, key })
            .await?;
        open(&reach, &german).await.context("Germany took it in")?;
        refused_with(open(&reach, &french).await, "session-not-enrolled")?;

        // A German session that is sent to France is refused for naming the wrong shard, whichever
        // edge sends it.
        let astray = OpenSession {
            shard: ShardId::home(home()),
            header: german.header.clone(),
        };
        refused_with(open(&reach, &astray).await, "session-wrong-shard")
    })
    .await
}

/// An edge tries to write under another edge's id, with that edge's stolen signing key. It fails
/// because the vault goes by the connection's TLS certificate, which is the thief's own.
#[tokio::test(flavor = "multi_thread")]
async fn an_edge_cannot_write_under_another_edges_id_end_to_end() -> anyhow::Result<()> {
    story(async |cluster| {
        let (tls, _) = cluster.stranger(PeerRole::Edge, "edge-3")?;
        let thief = cluster.as_peer(tls);
        let owner = cluster.as_peer(cluster.tls(EDGE)?);
        let stolen = read_signing_key(&cluster.stage.layout.key(EDGE))?;
        let (opening, mut sealer) = session(cluster, &owner, home(), EDGE, &stolen).await?;
        refused_with(open(&thief, &opening).await, "session-other-edge")?;

        // Control: the same message is accepted when its owner sends it.
        open(&owner, &opening).await?;
        let shard = opening.shard;
        let read = ReadSession {
            shard,
            sid: sealer.sid(),
            wait_ms: 2_000,
        };
        eventually("the session's confirmation", PATIENCE, || async {
            let state: SessionState = owner
                .call_waiting(
                    Some(shard),
                    Procedure::SessionStatus,
                    &read,
                    Duration::from_secs(2),
                )
                .await?;
            Ok((state == SessionState::Confirmed).then_some(()))
        })
        .await?;

        // The same holds for a block.
        let address = IpRecord {
            address: IpAddr::V4(Ipv4Addr::new(192, 0, 2, 81)),
            port: Some(4081),
            transport: TransportProtocol::Tcp,
            event: IpEvent::Login,
            seen_at: window().from,
            accuracy_ms: 0,
        };
        let record = RecordToSeal {
            record: RecordId([81; 16]),
            subject: cluster.subject("zoe")?,
            plaintext: Plaintext::Ip(address),
        };

        let block = sealer.seal(&[record], 1, bailiwick_client::now())?;
        let block = untagged(shard, &block);

        refused_with(append(&thief, &block).await, "block-other-edge")?;
        ensure!(
            cluster.request("zoe", "zoe-1").await?.selection.count == 0,
            "nothing was stored"
        );

        append(&owner, &block).await.context("its owner may")?;
        ensure!(
            cluster.request("zoe", "zoe-2").await?.selection.count == 1,
            "one is stored"
        );
        Ok(())
    })
    .await
}

/// The response to an oversized body, however long, says what is wrong and that nothing was stored.
#[tokio::test(flavor = "multi_thread")]
async fn a_body_that_is_too_long_is_refused_by_name() -> anyhow::Result<()> {
    story(async |cluster| {
        let backend = edge(&cluster.stage.profile(BACKEND).map_err(failed)?).map_err(failed)?;
        let mut record = ip("yves", "FR", "192.0.2.83", 4083, &inside(window(), 1));
        record.account = "y".repeat(BODY_BYTES);
        let refused = backend.put_one(&record).await;
        let Err(EdgeFailure::Refused { status, error }) = refused else {
            anyhow::bail!("a body of over {BODY_BYTES} bytes: {refused:?}");
        };
        ensure!(status == 413 && error.field == "body", "{status} {error}");
        ensure!(error.code == "too_long", "{error}");
        Ok(())
    })
    .await
}

/// A record of another second that reuses an id is refused, and not treated as a duplicate. The test
/// retries because a new cluster takes a moment to start detecting this.
#[tokio::test(flavor = "multi_thread")]
async fn no_two_records_have_the_same_id() -> anyhow::Result<()> {
    story(async |cluster| {
        let backend = edge(&cluster.stage.profile(BACKEND).map_err(failed)?).map_err(failed)?;
        let number = std::cell::Cell::new(0);
        let attempt = || {
            number.set(number.get() + 1);
            let id = format!("0e3f5a1c-9d2b-4c6e-8f70-{:012}", number.get());
            let record = |address, seconds: u64| RecordInput {
                id: Some(id.clone()),
                ..ip(
                    "same-id",
                    "FR",
                    address,
                    4084,
                    &(window().from.seconds() + seconds).to_string(),
                )
            };

            let backend = &backend;
            let first = record("192.0.2.84", 61);
            let other = record("192.0.2.85", 62);
            async move {
                let stored = backend.put_one(&first).await?;
                ensure!(stored.status == RecordStatus::Stored, "{stored:?}");
                let again = backend.put_one(&first).await?;
                ensure!(again.status == RecordStatus::Duplicate, "{again:?}");
                let other = backend.put_one(&other).await?;
                Ok((other.status == RecordStatus::Refused).then_some(other))
            }
        };

        let error = eventually("the other record is refused", PATIENCE, attempt)
            .await?
            .error
            .context("a reason")?;
        ensure!(error.field == "id" && error.code == "conflict", "{error}");
        Ok(())
    })
    .await
}
