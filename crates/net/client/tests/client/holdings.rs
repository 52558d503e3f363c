//! Tests the lookup of an order's accounts.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bailiwick_api::request::FoundAccounts;
use bailiwick_calls::lookups::accounts_with_records;
use bailiwick_envelope::layout::LayoutHistory;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_transport::Procedure;
use bailiwick_types::{Category, Minute, SubjectPseudonym};
use tokio::net::TcpListener;

use crate::support::{Vault, answer, cluster, directory, france, rejected};

#[tokio::test]
async fn an_orders_accounts_are_looked_up_at_once() {
    let lines = [1, 2].map(|number| ScopeLine {
        subject: SubjectPseudonym([number; 16]),
        categories: vec![Category::Ip],
        from: Minute(0),
        to: Minute(9),
    });
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let own = listener.local_addr().expect("bound").to_string();
    let has_grown = AtomicBool::new(false);
    let vault = Vault::on(listener, move |operation, _| match operation {
        Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
        Procedure::ReadLayout => answer(&LayoutHistory::new(1, Vec::new())),
        // This refusal says that the layout may have changed, so the client must read it again.
        Procedure::LookUpAccounts if !has_grown.swap(true, Ordering::SeqCst) => {
            rejected("upgrade_first")
        }
        // Index 2 was not asked about, so the client must ignore it.
        Procedure::LookUpAccounts => answer(&FoundAccounts { lines: vec![1, 2] }),
        other => panic!("{other} is no part of a look-up"),
    });

    let cluster = cluster(&[&vault], "auditor", Duration::from_secs(15));
    let found = accounts_with_records(&cluster, france(), &lines, "2026-0471")
        .await
        .expect("an answer");
    assert_eq!(found, BTreeSet::from([1]));
    assert_eq!(vault.asked(Procedure::ReadLayout).len(), 2);
}
