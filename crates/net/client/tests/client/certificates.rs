//! Tests reading a jurisdiction's key certificates. A recipient of old records needs every
//! certificate that the jurisdiction ever had.

use std::assert_matches;
use std::time::Duration;

use bailiwick_api::session::{CertificateList, ListCertificates};
use bailiwick_client::certificates::{CertificatesError, live_certificate, read_certificates};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_transport::Procedure;
use bailiwick_types::codec;
use tokio::net::TcpListener;

use crate::support::{Vault, World, answer, cluster, directory, france, only_page};

/// The client reads in pages, and stops if the vault repeats a page forever.
#[tokio::test]
async fn all_certificates_are_read_page_by_page() {
    let world = World::new();
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let own = listener.local_addr().expect("bound").to_string();
    let shown = world.certificates();
    let vault = Vault::on(listener, move |operation, payload| match operation {
        Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
        Procedure::ListCertificates => {
            let list: ListCertificates = codec::decode(payload).expect("a page is asked for");
            answer(&CertificateList {
                valid: shown.valid.clone(),
                checkpoint: shown.checkpoint.clone(),
                last: list.after + 1,
                more: true,
            })
        }
        other => panic!("{other} shows no certificates"),
    });

    let cluster = cluster(&[&vault], "recipient", Duration::from_secs(10));
    let now = bailiwick_client::now();
    let read = read_certificates(&cluster, &world.trust(), france(), now)
        .await
        .expect("verified");
    assert_eq!(read.len(), 1);

    assert_eq!(vault.asked(Procedure::ListCertificates).len(), 2);
}

/// A trust file may lack a past participant, such as a reviewer under `former`. Edges must still
/// seal under the current members' certificate, while a reader of old records gets an error that
/// says what is missing.
#[tokio::test]
async fn a_certificate_of_unknown_people_stops_no_sealing() {
    let mut world = World::new();
    let strangers = World::of_strangers();
    let certificate = strangers.certificate.body.id();
    let leaf = world.log(LeafContent::Certificate { certificate });
    let mut shown = world.certificates();
    let mut strange = world.certificates_with_leaf(leaf as usize).valid.remove(0);
    strange.certificate = strangers.certificate;
    shown.valid.push(strange);

    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let own = listener.local_addr().expect("bound").to_string();
    let vault = Vault::on(listener, move |operation, _| match operation {
        Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
        Procedure::ListCertificates => answer(&only_page(&shown)),
        Procedure::ReadCertificate => answer(&shown),
        other => panic!("{other} shows no certificates"),
    });

    let now = bailiwick_client::now();
    let trust = world.trust();
    let reach = |role| cluster(&[&vault], role, Duration::from_secs(10));
    let live = live_certificate(&reach("edge"), &trust, france(), now)
        .await
        .expect("the present members' certificate");
    assert_eq!(live.certificate.id(), world.certificate.body.id());

    let all = read_certificates(&reach("recipient"), &trust, france(), now).await;
    assert_matches!(all, Err(CertificatesError::Certificate { .. }));
}
