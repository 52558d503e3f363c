//! Tests that the trust file alone decides whether records get search tokens.

use std::assert_matches;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::cluster::Accepted;
use bailiwick_client::sealing::{MemoryHighWater, PreparedRecord, Sealing, store};
use bailiwick_envelope::block::SealedBlock;
use bailiwick_envelope::session_state::SessionState;
use bailiwick_transport::Procedure;
use bailiwick_types::{Category, SubjectPseudonym};
use tokio::net::TcpListener;

use crate::sealing::{identity, record};
use crate::support::{Vault, World, answer, cluster, directory, home, only_block, stored};

/// An edge that asked the vaults, and heard nothing in time, would store a record that no search
/// can find.
#[tokio::test]
async fn records_have_tokens_if_the_trust_file_enables_a_search() {
    let world = World::new();
    for search in [BTreeSet::from([Category::Phone]), BTreeSet::new()] {
        let certificates = world.certificates();
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
        let own = listener.local_addr().expect("bound").to_string();
        let vault = Vault::on(listener, move |operation, _| match operation {
            Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
            Procedure::ReadCertificate => answer(&certificates),
            Procedure::OpenSession => answer(&Accepted),
            Procedure::SessionStatus => answer(&SessionState::Confirmed),
            Procedure::AppendBlocks => stored(),
            other => panic!("{other} is nothing that an edge asks"),
        });

        let identity = identity(&world, Arc::new(MemoryHighWater::default()));
        let mut identity = Arc::into_inner(identity).expect("nobody else has it");
        identity.trust.jurisdictions[0].search = search.clone();
        let cluster = cluster(&[&vault], "edge", Duration::from_secs(10));
        let sealing = Sealing::start(cluster, home(), Arc::new(identity), 1);

        let mut prepared = PreparedRecord::new(home(), record(1), 1);
        prepared.identifier = Some(SubjectPseudonym([3; 16]));
        let results = store(vec![&sealing], vec![prepared]).await;
        assert_matches!(results[..], [Ok(_)], "{results:?}");

        let sent = only_block(&vault.asked(Procedure::AppendBlocks)[0]);
        let block = SealedBlock::from_wire(&sent).expect("a block");
        let has_token = block.records[0].search_token().is_some();
        assert_eq!(has_token, !search.is_empty());
    }
}
