//! Tests when a client signs a command. Every command that reaches a vault costs a Raft entry, even
//! if it is refused.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_api::numbers::ReportEndings;
use bailiwick_api::root::RootStatus;
use bailiwick_client::{Cluster, calls};
use bailiwick_envelope::SigningKey;
use bailiwick_envelope::authorisation::{Action, Authorisation};
use bailiwick_envelope::ending::{Ending, EndingKind, EndingReceipt};
use bailiwick_envelope::rank::{EventTime, Rank};
use bailiwick_transport::Procedure;
use bailiwick_types::{Minute, SubjectPseudonym, codec};
use tokio::net::TcpListener;

use crate::support::{ORIGIN, Vault, answer, cluster, directory, home, rejected};

/// The mock group's log.
#[derive(Clone)]
struct Log {
    origin: &'static str,
    /// How far the log time is ahead of the client's clock.
    lead: Duration,
}

/// Starts a mock vault that accepts only endings with a current signature for its log.
async fn start(log: Arc<Mutex<Log>>) -> (Vault, Cluster) {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let own = listener.local_addr().expect("bound").to_string();
    let vault = Vault::on(listener, move |operation, payload| {
        let log = log.lock().expect("not poisoned").clone();
        let log_time = bailiwick_client::now().plus(log.lead);
        match operation {
            Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
            Procedure::ReadRoot => {
                let mut status = RootStatus::default();
                status.origin = log.origin.to_owned();
                status.log_time = log_time;
                answer(&status)
            }
            _ => {
                let Ok((message, signed)) =
                    codec::decode::<(ReportEndings, Authorisation)>(payload)
                else {
                    return rejected("signature-needed");
                };

                let action = Action::ReportEndings(None, message.endings);
                if signed.verify((log.origin, home()), &action).is_err() {
                    rejected("signature-invalid")
                } else if log_time.since(signed.signed_at) > Duration::from_mins(10) {
                    rejected("signature-expired")
                } else {
                    answer(&Vec::<EndingReceipt>::new())
                }
            }
        }
    });

    let edge = cluster(&[&vault], "edge", Duration::from_secs(20));
    (
        vault,
        edge.with_signing_key(SigningKey::from_bytes(&[1; 32])),
    )
}

/// Ends a number, and returns how many commands that took.
async fn commands_for_an_ending(vault: &Vault, edge: &Cluster) -> usize {
    let before = vault.asked(Procedure::ReportEndings).len();
    let at = EventTime::new(Minute(1), Rank::NONE);
    let endings = vec![Ending::new(
        SubjectPseudonym([1; 16]),
        at,
        EndingKind::AnyNumber,
    )];
    let action = Action::ReportEndings(None, endings.clone());
    let message = ReportEndings::new(home(), None, endings);
    let reply = edge.send_signed(home(), calls::REPORT_ENDINGS, message, action);
    reply.await.expect("the signature is accepted");
    vault.asked(Procedure::ReportEndings).len() - before
}

#[tokio::test]
async fn an_ending_is_signed_at_once_until_the_log_changes() {
    let log = Arc::new(Mutex::new(Log {
        origin: ORIGIN,
        lead: Duration::ZERO,
    }));
    let (vault, edge) = start(log.clone()).await;
    assert_eq!(commands_for_an_ending(&vault, &edge).await, 2);
    assert_eq!(commands_for_an_ending(&vault, &edge).await, 1);
    assert_eq!(vault.asked(Procedure::ReadRoot).len(), 1);

    // A restore continues the log under a new origin.
    log.lock().expect("not poisoned").origin = "bailiwick.example/fr/2";
    assert_eq!(commands_for_an_ending(&vault, &edge).await, 3);
    assert_eq!(commands_for_an_ending(&vault, &edge).await, 1);

    // A wrong clock has moved the log time ahead, so the edge must read that time for each command.
    log.lock().expect("not poisoned").lead = Duration::from_hours(1);
    assert_eq!(commands_for_an_ending(&vault, &edge).await, 3);
    assert_eq!(commands_for_an_ending(&vault, &edge).await, 2);
}
