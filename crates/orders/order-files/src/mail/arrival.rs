//! Finds the time at which an e-mail arrived.

use bailiwick_types::Timestamp;
use mail_parser::{HeaderName, MessageParser};

use super::{HEADER_BYTES, Mail, is_mail, without_mark};

impl Mail {
    /// Returns the time at which the last mail server received the e-mail in `file`, or `None` if
    /// the file does not say. Each server adds its `Received` header above the others, so only the
    /// first one is known not to come from the sender.
    pub fn received_at(file: &[u8]) -> Option<Timestamp> {
        let file = is_mail(file).then(|| without_mark(file))?;
        let headers = &file[..file.len().min(HEADER_BYTES)];
        let message = MessageParser::default().parse_headers(headers)?;
        let first = message.headers().all(HeaderName::Received).next()?;
        let date = first.value().as_received()?.date()?;
        let seconds = u64::try_from(date.to_timestamp()).ok()?;
        date.is_valid().then(|| Timestamp::from_seconds(seconds))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SENT: &str = "From: office@court.example\nSubject: Order\n\
        Date: Fri, 01 Jan 2016 00:03:00 +0100\n\nAn order.\n";

    #[test]
    fn only_the_last_servers_time_is_the_time_of_arrival() {
        let mail = format!(
            "Received: from mx.court.example\n\tby mx.messenger.example with ESMTPS;\n\
             \tMon, 21 Dec 2026 10:30:00 +0100 (CET)\n\
             Received: from fax by mx.court.example; Fri, 01 Jan 2016 00:04:00 +0100\n{SENT}"
        );
        let expected = Timestamp::parse_rfc3339("2026-12-21T09:30:00Z").expect("a time");
        assert_eq!(Mail::received_at(mail.as_bytes()), Some(expected));
        assert_eq!(Mail::received_at(SENT.as_bytes()), None);
        assert_eq!(Mail::received_at(b"%PDF-1.7"), None);
    }

    #[test]
    fn an_unreadable_first_header_does_not_let_the_senders_own_count() {
        let mail = format!(
            "Received: ; Mon, 21 Dec 2026 300:30:00 +0100\n\
             Received: from fax by mx.court.example; Fri, 01 Jan 2016 00:04:00 +0100\n{SENT}"
        );
        assert_eq!(Mail::received_at(mail.as_bytes()), None);
    }

    #[test]
    fn the_name_of_an_american_time_zone_gives_its_offset() {
        let mail = format!("Received: by mx.example; Mon, 21 Dec 2026 10:30:00 EST\n{SENT}");
        let expected = Timestamp::parse_rfc3339("2026-12-21T15:30:00Z").expect("a time");
        assert_eq!(Mail::received_at(mail.as_bytes()), Some(expected));
    }
}
