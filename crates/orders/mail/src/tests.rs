//! Tests the service on a real Maildir and real commands, in front of a desk that only keeps notes.

use std::cell::{Cell, RefCell};
use std::path::Path;

use bailiwick_casework::mail::parcel::receipts_in;
use bailiwick_casework::mail::service::{Incoming, Outgoing, thread_id};
use bailiwick_envelope::order::ORIGINALS_BYTES;
use bailiwick_order_files::Mail;
use bailiwick_types::Timestamp;
use base64::prelude::{BASE64_STANDARD, Engine};

use super::*;

const PASSED: &str = "Authentication-Results: mx.example.org; dmarc=pass header.from=ag.example\n";
const ORDER: &str = "From: Amtsgericht <Post@ag.example>\nSubject: Order\nMessage-ID: <Ab@ag.example>\n\
    Content-Type: multipart/mixed; boundary=b\n\n--b\n\nSee the scan.\n--b\n\
    Content-Type: application/pdf; name=a.pdf\n\n%PDF-1.7\n--b--\n";
const OWN: Digest = Digest([0xab; 32]);

#[derive(Default)]
struct NotingDesk {
    received: RefCell<Vec<Incoming>>,
    reports: RefCell<Vec<Report>>,
    outgoing: RefCell<Vec<Outgoing>>,
    is_full: Cell<bool>,
}

impl Desk for &NotingDesk {
    fn receive(&self, mail: &Incoming) -> anyhow::Result<()> {
        anyhow::ensure!(mail.is_authenticated || !self.is_full.get(), "no room");
        self.received.borrow_mut().push(mail.clone());
        Ok(())
    }

    fn exchange(&self, report: &Report) -> anyhow::Result<Option<Outgoing>> {
        self.reports.borrow_mut().push(report.clone());
        Ok(self.outgoing.borrow_mut().pop())
    }
}

fn options(maildir: &Path, sendmail: &[&str]) -> MailOptions {
    for part in ["new", "cur"] {
        std::fs::create_dir_all(maildir.join(part)).expect("a folder");
    }
    MailOptions {
        socket: PathBuf::new(),
        maildir: maildir.to_owned(),
        from: "legal@example.org".to_owned(),
        authserv_id: Some("mx.example.org".to_owned()),
        outbox: None,
        exit_with_parent: false,
        sendmail: sendmail.iter().map(|word| (*word).to_owned()).collect(),
    }
}

fn read(mail: impl AsRef<[u8]>) -> Incoming {
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&file, mail).expect("written");
    incoming::read(file.path(), Some("mx.example.org")).expect("read")
}

fn letter() -> Outgoing {
    let file: Vec<u8> = (0..=255).cycle().take(200_000).collect();
    Outgoing {
        id: OWN,
        to: "post@ag.example".to_owned(),
        subject: "Case 1a2b3c4d".to_owned(),
        text: "Grüße\n.\nEnde".to_owned(),
        in_reply_to: None,
        attachment: Some(("letter.pdf".to_owned(), BASE64_STANDARD.encode(file))),
    }
}

#[test]
fn an_order_is_read_with_its_scan_and_the_time_of_our_own_server() {
    let received = "Received: by mx.example.org; Mon, 21 Dec 2020 10:30:00 +0100\n";
    let mail = read(format!("{received}{PASSED}{ORDER}"));
    assert_eq!(mail.address.as_deref(), Some("post@ag.example"));
    assert_eq!(mail.message_id.as_deref(), Some("<Ab@ag.example>"));
    assert_eq!(mail.files[0], BASE64_STANDARD.encode("%PDF-1.7"));

    let expected = Timestamp::parse_rfc3339("2020-12-21T09:30:00Z").expect("a time");
    assert_eq!(mail.received_at, expected);
    assert!(mail.is_authenticated && !mail.is_automatic && !mail.is_urgent);
    assert!(read(ORDER.replace("Order", "EILT! Order")).is_urgent);
    assert!(!read(ORDER.replace("Order", "Auskunft erteilt")).is_urgent);

    let again = format!("X-TUID: 1\n{PASSED}{ORDER}").replace('\n', "\r\n");
    assert_eq!(read(again).fingerprint, mail.fingerprint);
    let other = format!("{PASSED}{ORDER}").replace("scan", "scans");
    assert_ne!(read(other).fingerprint, mail.fingerprint);
    assert_ne!(read(ORDER).fingerprint, mail.fingerprint, "a forged copy");
}

#[test]
fn only_our_own_servers_top_header_authenticates() {
    let ours = "Authentication-Results: mx.example.org;";
    for forged in [
        PASSED.replace("mx.example.org", "mx.thief.example"),
        PASSED.replace("ag.example", "thief.example"),
        format!("{ours} dmarc=fail header.from=ag.example\n{PASSED}"),
        format!("{ours} spf=none (x; dmarc=pass header.from=ag.example )\n"),
        format!("{ours} spf=none smtp.mailfrom=\"; dmarc=pass header.from=ag.example \"\n"),
        format!("{PASSED}From: post@ag.example\n"),
        format!("{ours} arc=none\nReceived: by mx.example.org\n{PASSED}"),
        PASSED.replace("ag.example", "g.example"),
        PASSED.replace("ag.example", "example"),
        PASSED.replace("mx.example.org", "spf=pass"),
        format!("{ours} dmarc=pass reason=\"header.from=ag.example\" header.from=thief.example\n"),
        format!("{ours} dmarc=pass header.from=\"ag.example x\"\n"),
        format!("{ours} dmarc=pass header.from=\"ag.example\"@thief.example\n"),
        format!("{ours} dmarc=pass; spf=pass header.from=ag.example\n"),
        format!("{ours} spf=none smtp.mailfrom=\"\\\"; dmarc=pass header.from=ag.example \"\n"),
        format!("{ours} spf=none (\\) (x); dmarc=pass header.from=ag.example )\n"),
        format!("{ours} spf=none dmarc=pass header.from=ag.example\n"),
    ] {
        let mail = read(format!("{forged}{ORDER}"));
        assert!(!mail.is_authenticated, "{forged}");
    }
}

#[test]
fn every_form_of_rfc_8601_authenticates() {
    for results in [
        r#"mx.example.org; dmarc=pass header.from="ag.example""#,
        r#""mx.example.org"; dmarc=pass header.from=ag.example"#,
        r#"mx.example.org; dmarc=pass reason="a \"good\" one; (" header.from=ag.example;"#,
        r#"mx.example.org; dmarc=pass header.from="the post"@ag.example"#,
        "mx.example.org; dmarc=pass header.from=@ag.example",
        "(ours) mx.example.org(x) 1; dkim=pass header.b=ab/c=; DMARC=Pass header.from=ag.example",
        "mx.example.org;dmarc / 1 (v) = pass(p=reject (x))header . from\n\t= (y) ag.example",
    ] {
        let mail = read(format!("Authentication-Results: {results}\n{ORDER}"));
        assert!(mail.is_authenticated, "{results}");
    }
}

#[test]
fn only_an_automatic_reply_without_an_attachment_is_harmless() {
    let text = "From: post@ag.example\n\nI am away.\n";
    for (value, mail, is_auto_reply) in [
        ("auto-replied", text, true),
        ("Auto-Replied (away); owner-email=\"a@b\"", text, true),
        ("auto-replied", ORDER, false),
        ("auto-generated", text, false),
    ] {
        let mail = read(format!("Auto-Submitted: {value}\n{mail}"));
        assert_eq!(mail.is_auto_reply, is_auto_reply, "{value}");
    }
}

#[test]
fn a_mailbox_that_is_no_longer_fetched_is_a_fault() -> anyhow::Result<()> {
    let maildir = tempfile::tempdir()?;
    let desk = NotingDesk::default();
    let bridge = Bridge::new(options(maildir.path(), &[]), &desk);
    let file = std::fs::File::create(maildir.path().join(LAST_FETCH))?;
    assert!(bridge.report().faults.is_empty());
    file.set_modified(std::time::SystemTime::now() - MAX_FETCH_AGE * 2)?;
    let fault = "the mailbox has not been fetched for 20 minutes";
    assert_eq!(bridge.report().faults, [fault]);
    Ok(())
}

#[test]
fn the_headers_of_the_large_mail_services_authenticate() {
    let is_authenticated = |server, results: &str| {
        let file = format!("{results}From: post@court.ag.example\n\n");
        headers::Headers::parse(file.as_bytes()).is_authenticated(server, "post@court.ag.example")
    };
    let several = format!("Authentication-Results: mx.example.org; arc=none\n{PASSED}");
    assert!(is_authenticated("mx.example.org", &several));

    let unnamed = "Authentication-Results: spf=softfail (sender IP is 192.0.2.1);dmarc=pass action=none header.from=ag.example\n";
    assert!(is_authenticated("none", unnamed));
    assert!(!is_authenticated("none", PASSED));
    assert!(!is_authenticated(
        "none",
        &format!("Authentication-Results: spf=none\n{unnamed}")
    ));

    for (kinds, is_automatic) in [("DR, OOF", false), ("All", true)] {
        let mail = read(format!("X-Auto-Response-Suppress: {kinds}\n{ORDER}"));
        assert_eq!(mail.is_automatic, is_automatic);
    }
}

#[test]
fn a_follow_up_names_its_thread_and_our_case_numbers() {
    let mail = read(
        "From: post@ag.example\nSubject: Ihr Zeichen 1A2B3C4D\nReferences: <aB@ag.example>\n\nSee 5e6f7a8b/123.\n",
    );
    assert_eq!(mail.thread, [thread_id("<Ab@ag.example>")]);
    assert_eq!(mail.case_numbers, ["1a2b3c4d", "5e6f7a8b"]);
    assert_eq!(mail.words, "ihr zeichen 1a2b3c4d see 5e6f7a8b 123 ");
}

#[test]
fn automatic_mail_replies_and_bounces_are_told_apart() {
    for header in [
        "Auto-Submitted: auto-replied",
        "Precedence: bulk",
        "Return-Path: <>",
    ] {
        assert!(read(format!("{header}\n{ORDER}")).is_automatic, "{header}");
    }

    let reply = read(format!(
        "From: post@ag.example\nReferences: <x@y>\n <{OWN}@example.org>\n\nDanke, rc-0123456789ab.\n"
    ));
    assert_eq!(reply.references, [OWN]);
    assert_eq!(reply.receipts, receipts_in("RC-0123456789AB"));
    assert!(reply.receipts.len() == 1 && !reply.is_bounce && !reply.is_report);

    for (action, is_bounce) in [("failed", true), ("delayed", false)] {
        let report = read(format!(
            "From: MAILER-DAEMON@example.org\nContent-Type: multipart/report;\n report-type=delivery-status; \
             boundary=b\n\n--b\nContent-Type: message/delivery-status\n\nAction: {action}\n--b\n\
             Content-Type: text/rfc822-headers\n\nMessage-ID: <{OWN}@example.org>\n--b--\n"
        ));
        assert_eq!(
            (report.is_bounce, report.is_report, report.references),
            (is_bounce, !is_bounce, vec![OWN])
        );
    }
}

#[test]
fn no_file_is_too_odd_or_too_large_for_a_clerk_to_hear_of_it() {
    for file in [&b""[..], b"\xff\x00 no headers"] {
        let mail = read(file);
        assert!(mail.address.is_none() && mail.files == [BASE64_STANDARD.encode(file)]);
    }
    let mail = read([ORDER.as_bytes(), &vec![b'x'; ORIGINALS_BYTES]].concat());
    assert!(mail.title.starts_with("(over 32 MiB") && mail.files.concat().len() < 100_000);
}

#[test]
fn an_e_mail_stays_in_the_maildir_until_the_desk_has_it() -> anyhow::Result<()> {
    let maildir = tempfile::tempdir()?;
    let desk = NotingDesk::default();
    let mut bridge = Bridge::new(options(maildir.path(), &[]), &desk);
    let count = |part: &str| files::entries(&maildir.path().join(part)).map(|it| it.len());
    std::fs::write(maildir.path().join("new/1"), ORDER)?;
    std::fs::write(maildir.path().join("new/2"), format!("{PASSED}{ORDER}"))?;
    desk.is_full.set(true);

    let start = Instant::now();
    bridge.pass(start);
    assert_eq!((count("new")?, count("cur")?), (1, 1));

    let fault = "e-mails are stuck in the Maildir (1): no room";
    assert_eq!(bridge.report().faults, [fault]);

    desk.is_full.set(false);
    bridge.pass(start + RETRY_AFTER);
    assert_eq!((count("new")?, desk.received.borrow().len()), (0, 2));
    assert!(bridge.report().faults.is_empty());
    Ok(())
}

#[test]
fn no_answer_overtakes_an_e_mail_in_the_maildir() -> anyhow::Result<()> {
    let maildir = tempfile::tempdir()?;
    let desk = NotingDesk::default();
    let mut bridge = Bridge::new(options(maildir.path(), &["false"]), &desk);
    std::fs::write(maildir.path().join("new/1"), ORDER)?;
    for is_tried in [false, true] {
        desk.outgoing.borrow_mut().push(letter());
        bridge.pass(Instant::now());
        let reports = desk.reports.borrow();
        assert_eq!(
            reports.iter().any(|report| report.attempt.is_some()),
            is_tried
        );
        assert_eq!(desk.received.borrow().len(), 1);
    }
    Ok(())
}

#[test]
fn a_failed_dns_lookup_is_neither_a_pass_nor_a_failure() {
    let [passed, failed, unchecked] =
        ["pass", "fail", "temperror"].map(|result| read(PASSED.replace("pass", result) + ORDER));
    assert!(unchecked.has_failed_lookup && !unchecked.is_authenticated);
    assert!(!passed.has_failed_lookup && !failed.has_failed_lookup);
    assert_eq!(passed.other_fingerprint, Some(unchecked.fingerprint));
    assert_eq!(unchecked.other_fingerprint, Some(passed.fingerprint));
}

#[test]
fn the_desk_learns_how_sendmail_ended() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let saved = folder.path().join("saved");
    let save = format!("echo \"$@\" >{0}.arguments; cat >{0}", saved.display());
    for (script, outcome) in [
        ("exit 75", Outcome::Deferred),
        ("exit 0", Outcome::Deferred),
        ("exit 67", Outcome::Refused),
        ("exit 68", Outcome::Deferred),
        ("exit 69", Outcome::Deferred),
        (save.as_str(), Outcome::Accepted),
    ] {
        let desk = NotingDesk::default();
        desk.outgoing.borrow_mut().push(letter());
        let options = options(folder.path(), &["sh", "-c", script, "sendmail"]);
        Bridge::new(options, &desk).pass(Instant::now());
        let report = desk.reports.borrow_mut().pop().context("a report")?;
        assert_eq!(report.attempt, Some((OWN, outcome)), "{script}");
        assert_eq!(report.faults.is_empty(), outcome != Outcome::Deferred);
    }

    let arguments = std::fs::read_to_string(saved.with_extension("arguments"))?;
    assert_eq!(arguments, "-i -f legal@example.org -- post@ag.example\n");
    let sent = Mail::parse(&std::fs::read(&saved)?).context("an e-mail")?;
    let attached = BASE64_STANDARD.encode(&sent.attachments[0].contents);
    assert_eq!(
        Some(("letter.pdf".to_owned(), attached)),
        letter().attachment
    );

    let mut unsafe_mail = letter();
    unsafe_mail.subject += "\nBcc: thief@example.org";
    let (outcome, _) = outgoing::send(&options(folder.path(), &["true"]), &unsafe_mail);
    assert_eq!(outcome, Outcome::Refused);
    Ok(())
}

#[test]
fn a_final_reply_of_the_server_reaches_the_desk_at_once() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    for (code, label, reply, outcome) in [
        (
            69,
            "server message",
            "552 5.3.4 Error: too big",
            Outcome::Refused,
        ),
        (
            69,
            "Nachricht des Servers",
            "554-5.7.1 No ZIP files",
            Outcome::Refused,
        ),
        (65, "server message", "550 No such user", Outcome::Refused),
        (
            69,
            "server message",
            "451 4.3.0 Queue: 550 waiting",
            Outcome::Deferred,
        ),
        (
            77,
            "server message",
            "535 5.7.8 Wrong password",
            Outcome::Deferred,
        ),
    ] {
        let desk = NotingDesk::default();
        desk.outgoing.borrow_mut().push(letter());
        let script = format!(
            "echo 'msmtp: {label}: {reply}' >&2; echo 'msmtp: could not send mail' >&2; exit {code}"
        );
        let options = options(folder.path(), &["sh", "-c", &script, "sendmail"]);
        Bridge::new(options, &desk).pass(Instant::now());

        let report = desk.reports.borrow_mut().pop().context("a report")?;
        assert_eq!(report.attempt, Some((OWN, outcome)), "{reply}");
        if outcome == Outcome::Refused {
            assert_eq!(report.refusal.as_deref(), Some(reply));
        } else {
            assert_eq!(report.refusal, None);
            assert_eq!(report.faults, [format!("cannot send an e-mail: {reply}")]);
        }
    }
    Ok(())
}

/// Mailpit is an independent reader of MIME, and listens only on loopback ports of this test.
#[cfg(feature = "tools")]
#[test]
fn msmtp_delivers_a_letter_to_mailpit() -> anyhow::Result<()> {
    struct Server(std::process::Child);
    impl Drop for Server {
        fn drop(&mut self) {
            let _ = self.0.kill().and_then(|()| self.0.wait());
        }
    }

    let tools = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../target/tools");
    let folder = tempfile::tempdir()?;
    let bind = || std::net::TcpListener::bind("127.0.0.1:0");
    let smtp = bind()?;
    let web = bind()?;
    let port = smtp.local_addr()?.port();
    let address = web.local_addr()?;
    drop((smtp, web));

    let port_option = format!("--port={port}");
    let command = ["msmtp", "--host=127.0.0.1", &port_option];
    let options = options(folder.path(), &command);
    assert_eq!(outgoing::send(&options, &letter()).0, Outcome::Deferred);

    let _server = Server(
        std::process::Command::new(tools.join("mailpit/bin/mailpit"))
            .args(["--quiet", "--disable-version-check", "--smtp-disable-rdns"])
            .args(["--smtp", &format!("127.0.0.1:{port}")])
            .args(["--listen", &address.to_string(), "--database"])
            .arg(folder.path().join("mailpit.db"))
            .spawn()
            .context("run .ci/tools first")?,
    );

    let fetch = |path: &str| {
        std::process::Command::new("curl")
            .args(["--silent", "--fail", "--noproxy", "*"])
            .arg(format!("http://{address}/{path}"))
            .output()
    };

    let deadline = Instant::now() + Duration::from_mins(2);
    while !fetch("readyz")?.status.success()
        || outgoing::send(&options, &letter()).0 != Outcome::Accepted
    {
        anyhow::ensure!(Instant::now() < deadline, "Mailpit takes no e-mail");
        std::thread::sleep(Duration::from_millis(100));
    }

    let shown: serde_json::Value = serde_json::from_slice(&fetch("api/v1/message/latest")?.stdout)?;
    let text = shown["Text"].as_str().context("a text")?;
    assert_eq!(text.trim_end().replace('\r', ""), letter().text);
    assert_eq!(shown["MessageID"], format!("{OWN}@example.org"));

    let id = shown["ID"].as_str().context("an id")?;
    let file = fetch(&format!("api/v1/message/{id}/part/2"))?.stdout;
    let attached = ("letter.pdf".to_owned(), BASE64_STANDARD.encode(file));
    assert!(Some(attached) == letter().attachment);
    Ok(())
}
