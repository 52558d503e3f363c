//! Tests search tokens during an upgrade. Vaults of earlier releases do not accept tokens, but no
//! record may be lost because of that.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bailiwick_api::cluster::Accepted;
use bailiwick_api::search::{AppendSearchable, SearchSupport};
use bailiwick_api::session::{AppendRecords, RecordsStored};
use bailiwick_client::calls::unknown_operation;
use bailiwick_client::normalise::ContentTag;
use bailiwick_client::sealing::{MemoryHighWater, Sealed, Sealing};
use bailiwick_envelope::block::{SealedBlock, SealedRecord};
use bailiwick_envelope::session_state::SessionState;
use bailiwick_transport::Procedure;
use bailiwick_types::{Category, SubjectPseudonym, codec};
use bytes::Bytes;
use tokio::net::TcpListener;

use crate::sealing::{identity, record};
use crate::support::{Vault, World, answer, cluster, directory, home};

const SOON: Duration = Duration::from_secs(10);

/// Decodes a block, and returns its last record.
fn last_of(block: &Bytes) -> SealedRecord {
    SealedBlock::from_wire(block)
        .expect("a block")
        .records
        .pop()
        .expect("a record")
}

/// The leader is upgraded, and then a node of the earlier release becomes the leader again.
#[tokio::test]
async fn records_have_tokens_as_long_as_the_leader_takes_them() {
    let world = World::new();
    let certificates = world.certificates();
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let own = listener.local_addr().expect("bound").to_string();
    let is_upgraded = Arc::new(AtomicBool::new(false));
    let takes_tokens = is_upgraded.clone();
    let vault = Vault::on(listener, move |operation, _| match operation {
        Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
        Procedure::ReadCertificate => answer(&certificates),
        Procedure::OpenSession => answer(&Accepted),
        Procedure::SessionStatus => answer(&SessionState::Confirmed),
        Procedure::AppendRecords => answer(&RecordsStored::default()),
        Procedure::SearchSupport | Procedure::AppendSearchable
            if !takes_tokens.load(Ordering::SeqCst) =>
        {
            Err(unknown_operation(operation))
        }
        Procedure::SearchSupport => answer(&SearchSupport { is_supported: true }),
        Procedure::AppendSearchable => answer(&RecordsStored::default()),
        other => panic!("{other} is nothing that an edge asks"),
    });

    let identity = identity(&world, Arc::new(MemoryHighWater::default()));
    let mut identity = Arc::into_inner(identity).expect("nobody else has it");
    identity.trust.jurisdictions[0].search = BTreeSet::from([Category::Phone]);

    let cluster = cluster(&[&vault], "edge", SOON);
    let sealing = Sealing::start(cluster, home(), Arc::new(identity), 1);
    let put = async |number: u16| {
        let identifiers = vec![Some(SubjectPseudonym([3; 16]))];
        let contents = vec![ContentTag::NONE];
        let results = sealing
            .put_searchable(vec![record(number)], contents, identifiers, 1)
            .await
            .expect("sealed");
        assert_eq!(results, [Sealed::Stored]);
    };

    put(0).await;
    assert!(vault.asked(Procedure::AppendSearchable).is_empty());

    is_upgraded.store(true, Ordering::SeqCst);
    let mut number = 0;
    let upgraded = async {
        while vault.asked(Procedure::AppendSearchable).is_empty() {
            number += 1;
            put(number).await;
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    tokio::time::timeout(SOON, upgraded)
        .await
        .expect("an edge asks again whether tokens are taken");

    let blocks = vault.asked(Procedure::AppendSearchable);
    let message: AppendSearchable = codec::decode(&blocks[0]).expect("a block");
    assert!(last_of(&message.block).search_token().is_some());

    is_upgraded.store(false, Ordering::SeqCst);
    put(number + 1).await;
    let blocks = vault.asked(Procedure::AppendRecords);
    let message: AppendRecords = codec::decode(&blocks[blocks.len() - 1]).expect("a block");
    let stored = last_of(&message.block);
    assert_eq!(stored.record, record(number + 1).record);
    assert!(stored.search_token().is_none());
}
