//! Tests that a vault abroad gets none of a jurisdiction's calls by describing the cluster falsely.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use anyhow::ensure;
use bailiwick_api::session::Certificates;
use bailiwick_tests::lying_vault::LyingVault;
use bailiwick_tests::{NOTHING, PATIENCE, eventually, failed, rewrite};
use bailiwick_transport::Procedure;
use bailiwick_types::codec;

use super::story;

/// An American vault claims to be every vault, and passes all calls on. An edge reads a
/// jurisdiction's keys before it seals anything, so those calls show for which jurisdictions it
/// accepts that vault.
#[tokio::test(flavor = "multi_thread")]
async fn an_edge_sends_nothing_to_a_false_leader_abroad() -> anyhow::Result<()> {
    story(async |cluster| {
        let asked = Arc::new(Mutex::new(BTreeSet::new()));
        let noted = asked.clone();
        let listen = move |operation, reply: bytes::Bytes| {
            if operation == Procedure::ReadCertificate {
                let read: Certificates = codec::decode(&reply).expect("a vault's answer");
                let codes = read
                    .valid
                    .iter()
                    .map(|found| found.certificate.body.jurisdiction.to_string());
                noted.lock().expect("nothing panics here").extend(codes);
            }

            reply
        };

        let liar = LyingVault::start(cluster, &["edge-1"], Arc::new(listen)).await?;
        let path = cluster.root().join("edge-1/edge-1.toml");
        let honest = std::fs::read_to_string(&path)?;
        rewrite(&path, |config| {
            config.insert("seeds".into(), vec![liar.address.clone()].into());
            Ok(())
        })?;
        cluster.stage.stop("edge-1").map_err(failed)?;
        cluster.stage.start_one("edge-1").map_err(failed)?;

        let so_far = || -> Vec<String> {
            asked
                .lock()
                .expect("nothing panics here")
                .iter()
                .cloned()
                .collect()
        };

        let called = eventually("a call", PATIENCE, || async { Ok(so_far().pop()) }).await;
        tokio::time::sleep(NOTHING).await;
        std::fs::write(&path, honest)?;
        cluster.restart("edge-1").await?;
        called?;
        ensure!(so_far() == ["US"], "{:?}", so_far());
        Ok(())
    })
    .await
}
