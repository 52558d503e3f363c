//! Tests that expired revocation lists and expired or revoked certificates are refused by both
//! sides, even on open connections.

use std::assert_matches;
use std::time::Duration;

use bailiwick_testkit::stalls::undisturbed;
use bailiwick_transport::{
    CallError, ConnectError, ExpectedPeer, Pool, PoolOptions, Procedure, Purpose, RefusalReason,
    ServerOptions,
};
use bytes::Bytes;
use rustls::HandshakeKind;
use rustls::client::Resumption;
use tokio::io::AsyncReadExt;
use tokio::time::timeout;

use crate::identity::{attacker, greeted};
use crate::support::{
    Authority, Claims, DAY, EDGE, Rig, SOON, VAULT, eventually, load, since_1970,
};

const MINUTE: Duration = Duration::from_mins(1);
/// A certificate lifetime that is short enough for a test to wait for.
const SHORT: Duration = Duration::from_secs(4);

/// An expired list cannot show recent revocations, so no connection is accepted or made until it is
/// replaced. Open connections get one more hour.
#[tokio::test]
async fn a_revocation_list_that_ran_out_lets_nobody_in() {
    undisturbed(async || {
        let authority = Authority::new();
        let mut server = authority.issue(&Claims::of(VAULT));
        authority.revoke(&[], &mut server);

        let lists = server.files.revocations.clone().expect("written");
        let rig = Rig::with(authority, load(&server), ServerOptions::default()).await;
        let edge = rig.authority.tls(EDGE);
        let open = rig.dial(&edge).await.expect("the list is current");

        let made = since_1970() - DAY;
        let replace = |ended: Duration| {
            // Each list has a higher number, because an older one would not replace the one in
            // force.
            let list = rig.authority.list_made(&[], made, since_1970() - ended);
            std::fs::write(&lists, list).expect("written");
            rig.server_tls.reload().expect("an old list is loaded");
        };
        replace(MINUTE);

        let [list] = &rig.server_tls.revocation_lists()[..] else {
            panic!("one list")
        };
        assert!(list.issuer.contains("authority"), "{}", list.issuer);

        let refused = rig.dial(&edge).await;
        assert_matches!(refused, Err(ConnectError::Handshake { .. }));
        let called = open.call(Procedure::Directory, Bytes::new(), SOON).await;
        assert!(called.is_ok(), "{called:?}");

        replace(61 * MINUTE);
        timeout(SOON, open.closed()).await.expect("an hour is over");

        rig.authority.revoke(&[], &mut server);
        rig.server_tls.reload().expect("reloads");
        rig.dial(&edge).await.expect("mended without a restart");

        // The same holds when the client has the expired list.
        let mut client = rig.authority.issue(&Claims::of(EDGE));
        rig.authority.revoke(&[], &mut client);

        let lists = client.files.revocations.clone().expect("written");
        rig.dial(&load(&client)).await.expect("the list is current");
        let list = rig.authority.list(&[], since_1970() - MINUTE);
        std::fs::write(lists, list).expect("written");

        let dialled = rig.dial(&load(&client)).await;
        assert_matches!(dialled, Err(ConnectError::Handshake { .. }));
    })
    .await;
}

/// Appending new lists to the file works, because each authority's newest list is used.
#[tokio::test]
async fn an_old_list_beside_a_new_one_hides_nothing() {
    undisturbed(async || {
        let authority = Authority::new();
        let mut server = authority.issue(&Claims::of(VAULT));
        let lost = authority.issue(&Claims::of(EDGE));
        authority.revoke(&[lost.serial], &mut server);
        let lists = server.files.revocations.clone().expect("written");
        let new = std::fs::read_to_string(&lists).expect("reads");
        let old = authority.list(&[], since_1970() - MINUTE);
        std::fs::write(&lists, old + &new).expect("written");
        let rig = Rig::with(authority, load(&server), ServerOptions::default()).await;
        rig.dial(&rig.authority.tls(EDGE)).await.expect("connects");
        assert!(rig.dial(&load(&lost)).await.is_err(), "it is revoked");
        assert_eq!(rig.server_tls.revocation_lists().len(), 1);
    })
    .await;
}

/// If only the client has a list that revokes the server, the client closes the connection.
#[tokio::test]
async fn a_client_leaves_a_server_that_was_revoked() {
    undisturbed(async || {
        let authority = Authority::new();
        let server = authority.issue(&Claims::of(VAULT));
        let mut client = authority.issue(&Claims::of(EDGE));
        authority.revoke(&[], &mut client);

        let rig = Rig::with(authority, load(&server), ServerOptions::default()).await;
        let tls = load(&client);
        let open = rig.dial(&tls).await.expect("not yet revoked");
        tls.reload().expect("reloads");

        let called = open.call(Procedure::Directory, Bytes::new(), SOON).await;
        assert!(called.is_ok(), "a reload that changes nothing ends nothing");

        rig.authority.revoke(&[server.serial], &mut client);
        tls.reload().expect("reloads");
        timeout(SOON, open.closed()).await.expect("closes");
    })
    .await;
}

/// A client moves to a new connection before its certificate expires, and running calls can finish.
/// The server has no grace period here, so the client must do this by itself.
#[tokio::test]
async fn a_client_renews_its_connection_before_a_certificate_ends() {
    undisturbed(async || {
        let options = ServerOptions {
            age_grace: Duration::ZERO,
            ..ServerOptions::default()
        };
        let rig = Rig::new(options).await;
        let mut short = Claims::of(EDGE);
        short.lasts = Some(Duration::from_secs(13));

        let mut client = rig.authority.issue(&short);
        let tls = load(&client);
        let pool = Pool::new(tls.clone(), PoolOptions::default());
        let address = rig.address();
        let expect = ExpectedPeer::vault();
        let connect = || pool.connection(&address, &expect, Purpose::Interactive);
        let old = connect().await.expect("connects");
        let running = tokio::spawn({
            let old = old.clone();
            async move { old.call(Procedure::SessionStatus, Bytes::new(), SOON).await }
        });

        eventually("runs", || rig.running() == 1).await;
        rig.authority.reissue(&Claims::of(EDGE), &mut client);
        tls.reload().expect("renewed");

        eventually("new calls go elsewhere", || old.is_closed()).await;
        let late = old.call(Procedure::Directory, Bytes::new(), SOON).await;
        assert_eq!(late, Err(CallError::NotSent));

        let new = connect().await.expect("connects anew");
        let called = new.call(Procedure::Directory, Bytes::new(), SOON).await;
        assert!(called.is_ok(), "{called:?}");

        rig.behaviours.gate.add_permits(1);
        assert!(running.await.expect("joins").is_ok(), "it may finish");
        timeout(SOON, old.closed()).await.expect("closes");
        assert!(!new.is_closed(), "the new certificate lasts");
    })
    .await;
}

/// A server closes a connection when either side's certificate expires, even if the client would
/// keep it.
#[tokio::test]
async fn a_server_ends_a_connection_with_either_certificate() {
    undisturbed(async || {
        let ends = async |server_lasts, client_lasts| {
            let authority = Authority::new();
            let mut claims = Claims::of(VAULT);
            claims.lasts = server_lasts;

            let tls = load(&authority.issue(&claims));
            let rig = Rig::with(authority, tls, ServerOptions::default()).await;
            let mut claims = Claims::of(EDGE);
            claims.lasts = client_lasts;

            let client = attacker(&rig.authority.issue(&claims));
            let mut stream = greeted(&rig, client).await.expect("let in");
            let mut rest = Vec::new();
            let read = timeout(SOON, stream.read_to_end(&mut rest)).await;
            assert!(read.is_ok(), "the server goes on");

            let withdrawn = RefusalReason::CertificateWithdrawn;
            let counters = rig.server.counters();
            eventually("counted", || counters.refused(withdrawn) == 1).await;
        };

        tokio::join!(ends(Some(SHORT), None), ends(None, Some(SHORT)));
    })
    .await;
}

/// A resumed TLS session would present no certificate, and so would bypass later revocations.
#[tokio::test]
async fn no_session_is_resumed() {
    undisturbed(async || {
        let rig = Rig::new(ServerOptions::default()).await;
        let mut client = attacker(&rig.authority.issue(&Claims::of(EDGE)));
        client.resumption = Resumption::in_memory_sessions(8);
        for _ in 0..2 {
            // Any session tickets would arrive before the answer to the hello.
            let stream = greeted(&rig, client.clone()).await.expect("let in");
            assert_eq!(
                stream.get_ref().1.handshake_kind(),
                Some(HandshakeKind::Full)
            );
        }
        assert_eq!(rig.server_tls.server_config_http().send_tls13_tickets, 0);
    })
    .await;
}
