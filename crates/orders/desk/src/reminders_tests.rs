//! Tests which reminders are due, and uses a small mock receiver to check that each is signed,
//! retried and sent only once.

use std::collections::BTreeSet;
use std::path::PathBuf;

use bailiwick_api::queue::LegalCategory;
use bailiwick_envelope::request::Purpose;
use bailiwick_types::{RequestId, RequestState};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;

use super::*;

const KEY: [u8; 32] = [7; 32];
const NOW: Timestamp = Timestamp(1_800_000_000_000_000);

fn section(url: String, key: PathBuf) -> RemindersSection {
    RemindersSection {
        url,
        key,
        authorities: None,
        due_within_hours: BTreeSet::from([2, 24]),
        waited_hours: 48,
        every_seconds: 1,
    }
}

fn entry(due_in_hours: i64, waited_hours: u64) -> QueueEntry {
    let due = NOW.0.saturating_add_signed(due_in_hours * HOUR as i64);
    QueueEntry {
        id: RequestId([3; 32]),
        jurisdiction: "FR".parse().expect("a state"),
        number: 1,
        state: RequestState::InReview,
        forum: "FR".parse().expect("a state"),
        authority: "tribunal-paris".parse().expect("a name"),
        reference: "case-of-a-person".to_owned(),
        purpose: Purpose::History,
        category: LegalCategory::Traffic,
        ip_minutes: 60,
        count: 3,
        received_at: Timestamp(NOW.0 - waited_hours * HOUR).into(),
        due: Timestamp(due).into(),
        lapses: Timestamp(due).into(),
        overdue: due_in_hours <= 0,
        priority: None,
        waits_for: Vec::new(),
        needed: Vec::new(),
        undecided: Vec::new(),
    }
}

fn reminders_for(
    due_in_hours: i64,
    waited_hours: u64,
    section: &RemindersSection,
) -> Vec<Reminder> {
    let entry = entry(due_in_hours, waited_hours);
    due_reminders(&entry, entry.due.0, section, NOW)
}

#[test]
fn the_closest_distance_counts_and_each_is_another_reminder() {
    let section = section(String::new(), PathBuf::new());
    let about = |due, waited| {
        let reminders = reminders_for(due, waited, &section);
        let about = reminders
            .iter()
            .map(|reminder| (reminder.event.as_str(), reminder.hours));
        about.collect::<Vec<_>>()
    };
    assert_eq!(about(100, 1), []);
    assert_eq!(about(24, 1), [("due-soon", 24)]);
    assert_eq!(about(2, 1), [("due-soon", 2)]);
    assert_eq!(about(-1, 50), [("overdue", 0), ("waiting", 48)]);

    let ids: BTreeSet<_> = [(24, 1), (2, 1), (-1, 50)]
        .into_iter()
        .flat_map(|(due, waited)| reminders_for(due, waited, &section))
        .map(|reminder| reminder.id)
        .collect();
    assert_eq!(ids.len(), 4);
}

/// Accepts one HTTP request, answers with `status`, and returns the whole request as text.
async fn receive(listener: &TcpListener, status: &str) -> String {
    let (mut stream, _) = listener.accept().await.expect("a call");
    let mut request = Vec::new();
    let mut buffer = [0; 4096];
    while !request.ends_with(b"}") {
        let read = stream.read(&mut buffer).await.expect("a request");
        assert_ne!(read, 0, "a request to its end");
        request.extend_from_slice(&buffer[..read]);
    }
    let answer = format!("HTTP/1.1 {status}\r\ncontent-length: 0\r\n\r\n");
    stream.write_all(answer.as_bytes()).await.expect("answered");
    String::from_utf8(request).expect("text")
}

#[tokio::test]
async fn a_reminder_is_signed_retried_and_sent_once() {
    let folder = tempfile::tempdir().expect("a folder");
    let key = folder.path().join("key");
    files::write_secret(&key, &KEY).expect("written");

    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let address = listener.local_addr().expect("an address");
    let section = section(format!("http://{address}/hook?a=1"), key);
    let nobody = TlsFiles {
        certificate: PathBuf::new(),
        key: PathBuf::new(),
        authorities: PathBuf::new(),
        families: Vec::new(),
        revocations: None,
    };
    let begin = || {
        let inbox = crate::inbox::testing::open(folder.path(), 1).expect("an inbox");
        Reminders::new(&section, &nobody, inbox).expect("a receiver's address")
    };

    let reminders = reminders_for(1, 1, &section);
    assert_eq!(reminders.len(), 1);

    let metrics = ReminderMetrics::default();
    let mut sender = begin();
    let sending = sender.send_new(reminders.clone(), true, &metrics);
    let receiving = async {
        let first = receive(&listener, "503 Service Unavailable").await;
        (first, receive(&listener, "204 No Content").await)
    };
    let ((), (first, second)) = tokio::join!(sending, receiving);
    assert_eq!((metrics.failed.get(), metrics.sent.get()), (1, 1));

    let (head, body) = second.split_once("\r\n\r\n").expect("a body");
    assert!(first.ends_with(body), "the same reminder again");
    assert!(head.starts_with("POST /hook?a=1 HTTP/1.1"), "{head}");
    assert!(head.contains(&format!("\r\nhost: {address}\r\n")), "{head}");

    let signed = head
        .lines()
        .find_map(|line| line.strip_prefix("bailiwick-signature: "))
        .expect("a signature");
    let seconds = signed[2..]
        .split(',')
        .next()
        .expect("a time")
        .parse()
        .expect("seconds");
    assert_eq!(signed, signature(&KEY, seconds, body.as_bytes()));
    assert_ne!(signed, signature(&[8; 32], seconds, body.as_bytes()));

    for personal in ["case-of-a-person", "tribunal"] {
        assert!(!body.contains(personal), "{body}");
    }

    // A reminder that the receiver rejects does not block the next one.
    let late = reminders_for(-1, 50, &section);
    let sending = sender.send_new(late, false, &metrics);
    let receiving = async {
        receive(&listener, "400 Bad Request").await;
        receive(&listener, "204 No Content").await
    };
    let ((), _) = tokio::join!(sending, receiving);
    assert_eq!((metrics.failed.get(), metrics.sent.get()), (2, 2));

    // After a restart the reminder is still recorded as sent. If it were posted again, this call
    // would wait for an answer.
    begin().send_new(reminders, true, &metrics).await;
    assert_eq!(metrics.sent.get(), 2);

    // The same holds for a reminder that an earlier release has listed, even after that list is
    // gone.
    let old = reminders_for(24, 1, &section);
    let list = folder.path().join("reminded");
    std::fs::write(&list, format!("{}\n", old[0].id)).expect("written");

    for _ in 0..2 {
        let mut sender = begin();
        sender.send_new(old.clone(), true, &metrics).await;
        let part = sender.inbox.part((old[0].jurisdiction, old[0].request));
        assert_eq!((part.reminders, list.exists()), ([old[0].id].into(), false));
    }

    assert_eq!((metrics.failed.get(), metrics.sent.get()), (2, 2));
}
