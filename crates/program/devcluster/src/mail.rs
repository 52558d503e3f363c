//! Builds an example order in the form that courts really use: an e-mail with a PDF, and no
//! signature that a program could verify.

use std::time::Duration;

use bailiwick_answer::on_pages;
use bailiwick_api::edge::{IpInput, PhoneInput, RecordInput};
use bailiwick_envelope::record::{IpEvent, TransportProtocol};
use bailiwick_types::Timestamp;
use base64::prelude::{BASE64_STANDARD, Engine};

use super::court::FORUM;
use super::people::title;
use super::stage::{Window, random_id};

/// The phone number and the IP address that the answer must give for each of the two accounts.
pub const RECORDS: [(&str, &str); 2] = [
    ("+4915112345671", "192.0.2.71"),
    ("+4915112345672", "192.0.2.72"),
];
/// The numbers that the second account had before its present one, oldest first.
pub const REPLACED_NUMBERS: [&str; 2] = ["+4915112345601", "+4915112345602"];
/// An IP address that the example order's first account used on the day before the order's time
/// window.
pub const EARLIER_ADDRESS: &str = "192.0.2.70";
/// The phone numbers of the example order's accounts. Each row has the account's index, the number,
/// and how many days before the order's time window the number was confirmed.
const NUMBERS: [(usize, &str, u32); 4] = [
    (0, RECORDS[0].0, 5 * 365 + 1),
    (1, REPLACED_NUMBERS[0], 3 * 365),
    (1, REPLACED_NUMBERS[1], 100),
    (1, RECORDS[1].0, 20),
];
/// The IP addresses of the example order's accounts. Each row has the account's index, the address,
/// and how many days before the order's time window it was used.
const ADDRESSES: [(usize, &str, u32); 3] = [
    (0, EARLIER_ADDRESS, 1),
    (0, RECORDS[0].1, 0),
    (1, RECORDS[1].1, 0),
];
const DAY: Duration = Duration::from_hours(24);
/// The number of base64 characters in one line of an e-mail.
const LINE: usize = 76;

/// A court's order for the phone numbers and IP addresses of two accounts.
#[derive(Clone, Debug)]
pub struct MailedOrder {
    /// The court's file number.
    pub reference: String,
    /// The ids of the two accounts. The first is in Cyrillic.
    pub accounts: [String; 2],
    /// The hour that the order asks about. The order is issued at the end of that hour.
    pub window: Window,
    /// The id and the e-mail address of the authority.
    pub sender: (&'static str, &'static str),
    /// Whether the order asks for the first account's current number and last address instead.
    pub is_for_last_address: bool,
}

impl MailedOrder {
    /// Creates an order. `number` makes its reference and account ids unique.
    pub fn new(number: u16, now: Timestamp) -> Self {
        Self {
            reference: format!("{}/{number}", &now.to_string()[..4]),
            accounts: [format!("Иван-{number}"), format!("example-{number}")],
            window: Window::recent(now),
            sender: (FORUM.1, "registry@court.example.org"),
            is_for_last_address: false,
        }
    }

    /// Returns each confirmation of a phone number, as its account, number and time.
    pub fn numbers(&self) -> [(&str, &str, Timestamp); 4] {
        NUMBERS.map(|row| self.dated(row))
    }

    /// Returns each login, as its account, address and time.
    pub fn logins(&self) -> [(&str, &str, Timestamp); 3] {
        ADDRESSES.map(|row| self.dated(row))
    }

    fn dated<'a>(
        &'a self,
        (account, value, days): (usize, &'a str, u32),
    ) -> (&'a str, &'a str, Timestamp) {
        (
            &self.accounts[account],
            value,
            self.window.from.minus(DAY * days),
        )
    }

    /// Returns the records that the messenger would have stored for the two accounts.
    pub fn records(&self) -> Vec<RecordInput> {
        let record = |account: &str, phone, ip| RecordInput {
            id: Some(random_id()),
            account: account.to_owned(),
            residence: Some(FORUM.0.to_owned()),
            phone,
            ip,
        };

        let numbers = self.numbers().map(|(account, number, at)| {
            let phone = PhoneInput {
                number: number.to_owned(),
                confirmed_at: at.to_string(),
            };
            record(account, Some(phone), None)
        });

        let logins = self.logins().map(|(account, address, at)| {
            let ip = IpInput {
                address: address.to_owned(),
                port: Some(40_001),
                transport: TransportProtocol::Tcp,
                event: IpEvent::Login,
                seen_at: at.to_string(),
                accuracy_ms: 20,
            };
            record(account, None, Some(ip))
        });
        numbers.into_iter().chain(logins).collect()
    }

    /// Returns the order as a PDF document.
    pub fn pdf(&self) -> Vec<u8> {
        let [from, to] =
            [self.window.from, self.window.to].map(|at| at.to_string()[..16].replace('T', " "));
        let [first, second] = &self.accounts;
        let demand = if self.is_for_last_address {
            format!(
                "The holder of this account is suspected of fraud:\n\n{first}\n\n\
                 He is said to have sold goods that never existed. The maximum sentence is 5 years.\n\n\
                 To identify him, you are ordered to disclose his phone number, and the IP address that he used last."
            )
        } else {
            format!(
                "The holders of these accounts are suspected of fraud:\n\n{first}\n{second}\n\n\
                 They are said to have sold goods that never existed. The maximum sentence is 5 years.\n\n\
                 To identify them, you are ordered to disclose their phone numbers, and the IP addresses that they used from \
                 {from} to {to} UTC."
            )
        };

        let text = format!(
            "{court}\n\nEuropean Production Order\nunder Regulation (EU) 2023/1543\n\nCase {reference}, issued on {to} UTC\n\n\
             {demand}\n\nSigned: the presiding judge\n\n(This court and its order are invented.)\n",
            court = title(self.sender.0),
            reference = self.reference,
        );
        on_pages(&text, "European Production Order")
    }

    /// Returns the e-mail with the attached PDF, in the format in which mail programs save it.
    pub fn mail(&self) -> String {
        let mut attachment = String::new();
        for (at, letter) in BASE64_STANDARD.encode(self.pdf()).chars().enumerate() {
            if at % LINE == 0 {
                attachment.push_str("\r\n");
            }
            attachment.push(letter);
        }

        format!(
            "From: {court} <{address}>\r\nTo: legal@example.org\r\nSubject: Order in case {reference}\r\n\
             MIME-Version: 1.0\r\nContent-Type: multipart/mixed; boundary=part\r\n\r\n\
             --part\r\nContent-Type: text/plain\r\n\r\nPlease find the court's order attached.\r\n\
             --part\r\nContent-Type: application/pdf; name=order.pdf\r\nContent-Transfer-Encoding: base64\r\n\
             {attachment}\r\n--part--\r\n",
            address = self.sender.1,
            court = title(self.sender.0),
            reference = self.reference,
        )
    }
}
