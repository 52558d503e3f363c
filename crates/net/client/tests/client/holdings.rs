//! Tests the lookup of an order's accounts. They are looked up in one call, or one by one on vaults
//! of an earlier release.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_api::request::{FoundAccounts, LookUp};
use bailiwick_calls::lookups::accounts_with_records;
use bailiwick_client::calls::unknown_operation;
use bailiwick_envelope::evidence::LabelList;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_transport::Procedure;
use bailiwick_types::{Category, Minute, RecordId, SubjectPseudonym, codec};
use tokio::net::TcpListener;

use crate::support::{Vault, answer, cluster, directory, france};

#[tokio::test]
async fn an_orders_accounts_are_looked_up_at_once() {
    let lines = [1, 2].map(|number| ScopeLine {
        subject: SubjectPseudonym([number; 16]),
        categories: vec![Category::Ip],
        from: Minute(0),
        to: Minute(9),
    });
    for (is_earlier, looks) in [(false, 0), (true, 2)] {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
        let own = listener.local_addr().expect("bound").to_string();
        let vault = Vault::on(listener, move |operation, payload| match operation {
            Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
            Procedure::LookUpAccounts if is_earlier => Err(unknown_operation(operation)),
            // Index 2 was not asked about, so the client must ignore it.
            Procedure::LookUpAccounts => answer(&FoundAccounts { lines: vec![1, 2] }),
            _ => {
                let look: LookUp = codec::decode(payload).expect("a look-up");
                let has_record = look.list.subject == SubjectPseudonym([2; 16]);
                let record = (Category::Ip, Minute(0), RecordId([1; 16]));
                answer(&LabelList {
                    labels: has_record.then_some(record).into_iter().collect(),
                    more: false,
                })
            }
        });

        let cluster = cluster(&[&vault], "auditor", Duration::from_secs(15));
        let found = accounts_with_records(&cluster, france(), &lines, "2026-0471")
            .await
            .expect("an answer");
        assert_eq!(found, BTreeSet::from([1]));
        assert_eq!(vault.asked(Procedure::LookUp).len(), looks);
    }
}
