//! Gives the clerk's desk of a development cluster a mailbox, which needs no mail program.
//!
//! ```text
//! mail/Maildir/new/     copy an e-mail here to deliver it
//! mail/outbox/          the e-mails that the desk has sent
//! mail/certificates/    the authorities' certificates for encryption, as <authority>.pem
//! mail/example.eml      an order of the prosecutor, as our own mail server would deliver it
//! mail/records.json     the records that the order asks for, as a backend sends them
//! ```

use std::path::PathBuf;

use anyhow::Context;
use bailiwick_api::edge::PutRecords;
use bailiwick_daemon::files;
use bailiwick_desk::config::{MailSection, NoticesSection};

use super::console::clerk;
use super::layout::Layout;
use super::mail::MailedOrder;
use super::people::{PROSECUTOR, PROSECUTORS_ADDRESS};
use super::supervise::{EXIT_WITH_PARENT, Fleet};

/// The name of the invented provider's mail server.
const SERVER: &str = "mx.example.org";
const SOCKET: &str = "mail.sock";
/// The number in the example order's reference and accounts.
const EXAMPLE: u16 = 17;

/// Returns the folder of the mailbox.
pub fn folder(layout: &Layout) -> PathBuf {
    layout.root().join("mail")
}

/// Returns the prosecutor's order with this number.
pub fn prosecutors_order(number: u16) -> MailedOrder {
    MailedOrder {
        sender: (PROSECUTOR, PROSECUTORS_ADDRESS),
        ..MailedOrder::new(number, bailiwick_client::now())
    }
}

/// Returns an order's e-mail with the header in which our own mail server vouches for its sender.
pub fn authenticated(order: &MailedOrder) -> String {
    let domain = order.sender.1.rsplit('@').next().unwrap_or_default();
    let mail = order.mail();
    format!("Authentication-Results: {SERVER}; dmarc=pass header.from={domain}\r\n{mail}")
}

/// Delivers an order to the clerk's desk, as our own mail server would.
pub(crate) fn deliver(layout: &Layout, order: &MailedOrder) -> anyhow::Result<()> {
    let maildir = folder(layout).join("Maildir");
    let name = format!("{}.order", bailiwick_client::now().0);
    let [written, delivered] = ["tmp", "new"].map(|part| maildir.join(part).join(&name));
    let mail = format!(
        "Message-ID: <{name}@example.org>\r\n{}",
        authenticated(order)
    );
    std::fs::write(&written, mail)
        .and_then(|()| std::fs::rename(&written, delivered))
        .with_context(|| format!("cannot deliver an e-mail to {}", maildir.display()))
}

/// Returns an e-mail in the outbox that has an answer, and whose text names this file number.
pub(crate) fn find_answer(layout: &Layout, reference: &str) -> Option<String> {
    let names_it = |mail: &str| {
        mail.match_indices(reference)
            .any(|(at, _)| !mail[at + reference.len()..].starts_with(char::is_alphanumeric))
    };
    std::fs::read_dir(folder(layout).join("outbox"))
        .ok()?
        .filter_map(|entry| std::fs::read_to_string(entry.ok()?.path()).ok())
        .find(|mail| {
            mail.split_once("filename=\"answer")
                .is_some_and(|(text, _)| names_it(text))
        })
}

/// Starts the clerk's desk and its mail service.
pub(super) fn start_with_desk(layout: &Layout, fleet: &mut Fleet) -> anyhow::Result<()> {
    let mailbox = folder(layout);
    write_folder(layout).with_context(|| format!("cannot write {}", mailbox.display()))?;
    let address = |people: &str| vec![format!("{people}@example.org")];
    let desk = clerk::write_desk(layout, |config| {
        config.mail = Some(MailSection {
            socket: PathBuf::from(SOCKET),
            user: None,
        });
        config.notices = Some(NoticesSection {
            clerks: address("clerks"),
            workflow: address("workflow"),
            legal_review: address("legal-review"),
            panel: address("panel"),
            webhook: false,
            pause_minutes: 1,
        });
    })?;
    fleet.start(desk.name.as_str(), &desk.arguments())?;

    let arguments = [
        "mail".to_owned(),
        format!("--socket={}", clerk::folder(layout).join(SOCKET).display()),
        format!("--maildir={}", mailbox.join("Maildir").display()),
        format!("--outbox={}", mailbox.join("outbox").display()),
        "--from=legal@example.org".to_owned(),
        format!("--authserv-id={SERVER}"),
        EXIT_WITH_PARENT.to_owned(),
    ];
    fleet.start("mail", &arguments)
}

fn write_folder(layout: &Layout) -> anyhow::Result<()> {
    let mailbox = folder(layout);
    for part in [
        "Maildir/new",
        "Maildir/cur",
        "Maildir/tmp",
        "outbox",
        "certificates",
    ] {
        std::fs::create_dir_all(mailbox.join(part))?;
    }

    let order = prosecutors_order(EXAMPLE);
    let records = order.records();
    let records = serde_json::to_vec(&PutRecords { records })?;
    files::replace(&mailbox.join("records.json"), &records)?;

    Ok(files::replace(
        &mailbox.join("example.eml"),
        authenticated(&order).as_bytes(),
    )?)
}
