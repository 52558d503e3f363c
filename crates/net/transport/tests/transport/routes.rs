//! Connections that take long to open, and connections that go through a relay.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_transport::relay::copy_both_ways;
use bailiwick_transport::{
    ConnectOptions, Connection, ExpectedPeer, Handler, Pool, PoolOptions, Procedure, Purpose,
    Refusal, Server, ServerOptions, StreamReceiver, StreamSender, dial,
};
use bailiwick_types::Identity;
use bytes::Bytes;
use futures::future::BoxFuture;
use tokio::net::TcpListener;
use tokio::time::{Instant, sleep, timeout};

use crate::support::{EDGE, Rig, SOON, eventually};

#[tokio::test]
async fn callers_with_short_deadlines_get_a_connection_that_is_slow_to_open() {
    let rig = Rig::new(ServerOptions::default()).await;
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let address = listener.local_addr().expect("bound").to_string();
    let server = rig.address();
    tokio::spawn(async move {
        while let Ok((mut near, _)) = listener.accept().await {
            let server = server.clone();
            tokio::spawn(async move {
                sleep(Duration::from_millis(300)).await;
                let mut far = dial(&server).await.expect("connects");
                let _ = tokio::io::copy_bidirectional(&mut near, &mut far).await;
            });
        }
    });

    let pool = Pool::new(rig.authority.tls(EDGE), PoolOptions::default());
    let expect = ExpectedPeer::vault();
    let until = Instant::now() + SOON;
    let hasty = || {
        timeout(
            Duration::from_millis(50),
            pool.connection(&address, &expect, Purpose::Interactive),
        )
    };

    while !matches!(hasty().await, Ok(Ok(_))) {
        assert!(
            Instant::now() < until,
            "every caller starts connecting anew"
        );
    }
}

/// A handler that relays each stream to the address in its header.
struct Relay;

impl Handler for Relay {
    fn call(
        &self,
        _: Arc<Identity>,
        _: Procedure,
        _: Bytes,
        _: Instant,
    ) -> BoxFuture<'_, Result<Bytes, Refusal>> {
        Box::pin(async { Err(Refusal::new(1, "only streams")) })
    }

    fn stream(
        &self,
        _: Arc<Identity>,
        _: Procedure,
        header: Bytes,
        sender: StreamSender,
        receiver: StreamReceiver,
    ) -> BoxFuture<'_, Result<(), Refusal>> {
        Box::pin(async move {
            let socket = dial(String::from_utf8_lossy(&header).into_owned())
                .await
                .expect("connects");
            copy_both_ways(socket, sender, receiver).await;
            Ok(())
        })
    }
}

#[tokio::test]
async fn a_relayed_connection_is_between_its_two_ends() {
    let rig = Rig::new(ServerOptions::default()).await;
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let relay_tls = rig
        .authority
        .tls("spiffe://bailiwick.example/vault/eu-west/2");
    let relay = Server::serve(
        listener,
        relay_tls,
        Arc::new(Relay),
        ServerOptions::default(),
    )
    .expect("serves");

    let edge = rig.authority.tls(EDGE);
    let relay_address = relay.local_addr().to_string();
    let via = Connection::connect(
        &relay_address,
        &edge,
        ExpectedPeer::vault(),
        ConnectOptions::default(),
    )
    .await
    .expect("connects");
    let relayed = via
        .relay_to(
            &rig.address(),
            &edge,
            ExpectedPeer::vault(),
            ConnectOptions::default(),
        )
        .await
        .expect("connects through the relay");

    // Each end sees the other's certificate, and not the relay's.
    assert_eq!(*relayed.peer(), rig.server_tls.identity());
    let seen = relayed.call(Procedure::Directory, Bytes::new(), SOON).await;
    assert_eq!(seen.expect("answers"), EDGE.as_bytes());

    // A message larger than the stream's window passes in both directions.
    let block = Bytes::from(vec![7; 3 << 20]);
    let echoed = relayed
        .call(Procedure::AppendBlocks, block.clone(), SOON)
        .await;
    assert!(echoed.expect("answers") == block);

    drop(relayed);
    eventually("the relay closes its end", || rig.server.peers().is_empty()).await;
}
