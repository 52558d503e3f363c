//! Tests how processes give each other revocation lists, and which lists they refuse.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_transport::{
    ExchangeError, ExpectedPeer, RefusalReason, ServerOptions, TlsIdentity, exchange_lists,
    read_lists,
};
use rustls::pki_types::CertificateRevocationListDer;
use rustls::pki_types::pem::PemObject;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::time::timeout;

use crate::support::{
    Authority, Claims, DAY, DOMAIN, EDGE, Issued, Rig, SOON, VAULT, name, since_1970,
};

/// Returns a list that was made `days` ago, and is valid for 30 days.
fn aged(authority: &Authority, days: u32, serials: &[u64]) -> String {
    let made = since_1970() - DAY * days;
    authority.list_made(serials, made, made + DAY * 30)
}

/// Starts a process with `list` in its file, and with the lists that it has kept before.
fn start(issued: &Issued, list: &str) -> Arc<TlsIdentity> {
    let folder = issued.directory.path();
    let mut files = issued.files.clone();
    std::fs::write(files.revocations.insert(folder.join("lists.pem")), list).expect("written");
    TlsIdentity::load_with_kept_lists(files, name(DOMAIN), folder.join("kept.pem")).expect("loads")
}

async fn exchange(rig: &Rig, tls: &Arc<TlsIdentity>) -> Result<(), ExchangeError> {
    exchange_lists(tls, &rig.address(), &ExpectedPeer::vault()).await
}

#[tokio::test]
async fn a_list_spreads_after_the_last_one_expired_and_is_never_undone() {
    let authority = Authority::new();
    let [vault, edge, publisher, thief] =
        [VAULT, EDGE, EDGE, EDGE].map(|uri| authority.issue(&Claims::of(uri)));
    let expired = aged(&authority, 40, &[]);
    let older = aged(&authority, 1, &[]);
    let newest = aged(&authority, 0, &[thief.serial]);
    let rig = Rig::with(authority, start(&vault, &expired), ServerOptions::default()).await;
    let edge_tls = start(&edge, &expired);
    assert!(rig.dial(&edge_tls).await.is_err(), "the list has expired");

    exchange(&rig, &start(&publisher, &older))
        .await
        .expect("published");
    exchange(&rig, &edge_tls).await.expect("passed on");
    rig.dial(&edge_tls).await.expect("both have a current list");

    let thief_tls = start(&thief, &older);
    let stolen = rig.dial(&thief_tls).await.expect("not revoked yet");
    let publisher_tls = start(&publisher, &newest);
    exchange(&rig, &publisher_tls).await.expect("published");
    timeout(SOON, stolen.closed())
        .await
        .expect("the revocation closes it");

    let refused = exchange(&rig, &thief_tls).await;
    assert_matches!(refused, Err(ExchangeError::Connection(_)));

    // Neither a peer, a reload nor a restart brings an older list back.
    exchange(&rig, &edge_tls).await.expect("passed on");
    rig.server_tls.reload().expect("reloads");

    for tls in [
        &rig.server_tls,
        &edge_tls,
        &start(&vault, &older),
        &start(&edge, &expired),
    ] {
        assert_eq!(tls.revocation_lists(), publisher_tls.revocation_lists());
    }
}

#[tokio::test]
async fn forged_and_postdated_lists_are_refused() {
    let authority = Authority::new();

    // The forger copies the authority's name, but has another key.
    let forger = Authority::new();
    let vault = authority.issue(&Claims::of(VAULT));
    let list = aged(&authority, 1, &[]);
    let rig = Rig::with(authority, start(&vault, &list), ServerOptions::default()).await;
    let before = rig.server_tls.revocation_lists();

    let edge = rig.authority.issue(&Claims::of(EDGE));
    let honest = start(&edge, &list);
    let soon = since_1970() + Duration::from_hours(1);
    for (list, what) in [
        (aged(&forger, 0, &[]), "forged"),
        (
            rig.authority.list_made(&[], soon, soon + DAY),
            "dated in the future",
        ),
    ] {
        offer(&rig, &honest, &list).await;
        assert_eq!(rig.server_tls.revocation_lists(), before, "{what}");
    }

    offer(&rig, &honest, &aged(&rig.authority, 0, &[])).await;
    assert_ne!(
        rig.server_tls.revocation_lists(),
        before,
        "a real list is taken"
    );
}

#[tokio::test]
async fn a_list_from_an_older_copy_of_the_authority_undoes_no_revocation() {
    let authority = Authority::new();
    let [vault, edge, thief] = [VAULT, EDGE, EDGE].map(|uri| authority.issue(&Claims::of(uri)));

    // These two lists get lower numbers than the one in force, but later dates.
    let complete = aged(&authority, 2, &[thief.serial]);
    let forgetful = aged(&authority, 1, &[]);
    let in_force = aged(&authority, 3, &[thief.serial]);
    let rig = Rig::with(
        authority,
        start(&vault, &in_force),
        ServerOptions::default(),
    )
    .await;

    let restored = start(&edge, &forgetful);
    let refused = exchange(&rig, &restored).await;
    assert_matches!(refused, Err(ExchangeError::NotAccepted(_)));

    let read = read_lists(&restored, &rig.address(), &ExpectedPeer::vault()).await;
    let der = |pem: &String| CertificateRevocationListDer::from_pem_slice(pem.as_bytes()).ok();
    let read: Vec<_> = read.expect("read").iter().map(der).collect();
    assert_eq!(read, [der(&in_force)]);

    exchange(&rig, &start(&edge, &complete))
        .await
        .expect("it has every entry");

    // An authority may leave out a certificate that has expired.
    exchange(&rig, &start(&edge, &aged(&rig.authority, 0, &[])))
        .await
        .expect("its number is higher");
}

#[test]
fn a_revocation_in_the_file_replaces_a_list_that_was_signed_ahead() {
    let authority = Authority::new();
    let [vault, thief] = [VAULT, EDGE].map(|uri| authority.issue(&Claims::of(uri)));
    let signed_ahead = aged(&authority, 1, &[]);
    let revoking = aged(&authority, 3, &[thief.serial]);
    let made = |tls: Arc<TlsIdentity>| tls.revocation_lists()[0].made;
    let first = start(&vault, &signed_ahead);
    first.save_kept_lists();
    assert!(made(start(&vault, &revoking)) < made(first));
}

/// Sends a server one list, as a client with a valid certificate that checks nothing.
async fn offer(rig: &Rig, tls: &Arc<TlsIdentity>, pem: &str) {
    let mut config = (*tls.client_config_for(&ExpectedPeer::vault())).clone();
    config.alpn_protocols = vec![b"bailiwick-lists/1".to_vec()];
    let socket = tokio::net::TcpStream::connect(rig.address())
        .await
        .expect("connects");
    let mut stream = tokio_rustls::TlsConnector::from(Arc::new(config))
        .connect("peer.invalid".try_into().expect("a name"), socket)
        .await
        .expect("a handshake");

    let list = CertificateRevocationListDer::from_pem_slice(pem.as_bytes()).expect("PEM");
    for message in [Vec::new(), vec![list.to_vec()]] {
        let bytes = bailiwick_types::codec::encode(&message).expect("encodes");
        stream.write_u32(bytes.len() as u32).await.expect("sent");
        stream.write_all(&bytes).await.expect("sent");
    }

    stream.flush().await.expect("sent");
    stream
        .read_to_end(&mut Vec::new())
        .await
        .expect("the server ends the exchange");
}

/// A server without `tls.revocations` does not offer the exchange of lists in its handshake.
#[tokio::test]
async fn a_server_that_exchanges_no_lists_is_not_disturbed() {
    let rig = Rig::new(ServerOptions::default()).await;
    let edge = rig.authority.issue(&Claims::of(EDGE));
    let outcome = exchange(&rig, &start(&edge, &aged(&rig.authority, 0, &[]))).await;
    assert_matches!(outcome, Err(ExchangeError::NotSupported));
    assert_eq!(rig.server_tls.revocation_lists(), []);
    for reason in [RefusalReason::Handshake, RefusalReason::Hello] {
        assert_eq!(rig.server.counters().refused(reason), 0);
    }
}
