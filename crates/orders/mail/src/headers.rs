//! Reads the headers that decide how the desk treats an e-mail: who vouches for its sender
//! (RFC 8601), whether a program sent it (RFC 3834), and whether it is a bounce (RFC 3464).

use crate::authentication::{AuthenticationResults, DmarcResult, skip_comments, split_word};

/// The maximum size of a `Message-ID` that is repeated in a reply.
const MESSAGE_ID_BYTES: usize = 250;
const RESULTS: &str = "authentication-results";
/// The value of `--authserv-id` for a server that writes no name, as Exchange Online does.
const UNNAMED_SERVER: &str = "none";

/// An e-mail's unfolded headers in lower case, and its undecoded body.
pub(crate) struct Headers<'a> {
    fields: Vec<(String, String)>,
    /// The headers as they were written.
    head: &'a [u8],
    pub(crate) body: &'a [u8],
}

impl<'a> Headers<'a> {
    pub(crate) fn parse(file: &'a [u8]) -> Self {
        let mut fields: Vec<(String, String)> = Vec::new();
        let mut body = file;
        for line in file.split_inclusive(|byte| *byte == b'\n') {
            body = &body[line.len()..];
            let line = String::from_utf8_lossy(line).to_ascii_lowercase();
            let line = line.trim_end_matches(['\r', '\n']);
            if line.is_empty() {
                break;
            }

            if let Some((_, value)) = fields.last_mut().filter(|_| line.starts_with([' ', '\t'])) {
                value.push_str(line);
            } else if let Some((name, value)) = line.split_once(':') {
                fields.push((name.trim().to_owned(), value.trim().to_owned()));
            }
        }

        let head = &file[..file.len() - body.len()];
        Self { fields, head, body }
    }

    /// Returns the values of all headers with this name, from the top.
    pub(crate) fn all(&self, name: &str) -> impl Iterator<Item = &str> {
        let named = self.fields.iter().filter(move |field| field.0 == name);
        named.map(|(_, value)| value.as_str())
    }

    /// Returns whether `server` states that DMARC passed for the domain of `address`. Some servers
    /// name the parent domain that has the policy.
    pub(crate) fn is_authenticated(&self, server: &str, address: &str) -> bool {
        let domain = address.rsplit('@').next().unwrap_or_default();
        let is_sender = |checked: &str| {
            checked == domain || (checked.contains('.') && domain.ends_with(&format!(".{checked}")))
        };
        self.all("from").count() == 1
            && self.dmarc_result(server).is_some_and(|result| {
                result.outcome == "pass" && result.domain.as_deref().is_some_and(is_sender)
            })
    }

    /// Returns whether `server` could not check DMARC, because a DNS look-up failed.
    pub(crate) fn has_failed_lookup(&self, server: &str) -> bool {
        self.dmarc_result(server)
            .is_some_and(|result| result.outcome == "temperror")
    }

    /// Returns the first DMARC result in the headers that `server` has written in a row at the top.
    /// The sender may have written any later one.
    fn dmarc_result(&self, server: &str) -> Option<DmarcResult> {
        let is_unnamed = server == UNNAMED_SERVER;
        let is_own = |header: &AuthenticationResults| {
            header.first_word.eq_ignore_ascii_case(server)
                || (is_unnamed && header.first_word.contains('='))
        };
        self.fields
            .iter()
            .skip_while(|(name, _)| name != RESULTS)
            .take_while(|(name, _)| name == RESULTS)
            // Nothing tells a second header without a name from the sender's own.
            .take(if is_unnamed { 1 } else { usize::MAX })
            .map(|(_, value)| AuthenticationResults::parse(value))
            .take_while(is_own)
            .find_map(|header| header.dmarc())
    }

    /// Returns whether a program has sent the e-mail in reply to another, as for an absence.
    pub(crate) fn is_auto_replied(&self) -> bool {
        self.all("auto-submitted")
            .any(|value| keyword(value) == "auto-replied")
    }

    /// Returns whether the e-mail is an automatic reply, a report or mail from a list.
    pub(crate) fn is_automatic(&self) -> bool {
        self.fields.iter().any(|(name, value)| match name.as_str() {
            "auto-submitted" => keyword(value) != "no",
            "precedence" => ["bulk", "junk", "list", "auto_reply"].contains(&value.trim()),
            "return-path" => value.trim() == "<>",
            "content-type" => value.trim().starts_with("multipart/report"),
            "list-id" | "x-autoreply" => true,
            // Exchange's distribution lists suppress absence notes on people's e-mails too.
            "x-auto-response-suppress" => value
                .split(',')
                .any(|kind| ["all", "autoreply"].contains(&kind.trim())),
            _ => false,
        })
    }

    /// Returns whether the e-mail reports a failed delivery, and not only a delay.
    pub(crate) fn is_bounce(&self) -> bool {
        let says_failed = |line: &[u8]| {
            line.split_at_checked(7).is_some_and(|(name, value)| {
                name.eq_ignore_ascii_case(b"action:")
                    && value
                        .trim_ascii()
                        .to_ascii_lowercase()
                        .starts_with(b"failed")
            })
        };
        let is_report = self.is_report_of("delivery-status");
        self.all("x-failed-recipients").next().is_some()
            || (is_report && self.body.split(|byte| *byte == b'\n').any(says_failed))
    }

    /// Returns whether the e-mail reports a delay, a delivery, or that another e-mail has been
    /// displayed.
    pub(crate) fn is_harmless_report(&self) -> bool {
        !self.is_bounce()
            && (self.is_report_of("delivery-status")
                || self.is_report_of("disposition-notification"))
    }

    fn is_report_of(&self, kind: &str) -> bool {
        self.all("content-type")
            .any(|value| value.trim().starts_with("multipart/report") && value.contains(kind))
    }

    /// Returns whether the sender has given the e-mail a high priority.
    pub(crate) fn has_priority(&self) -> bool {
        self.all("importance").any(|value| value == "high")
            || self.all("x-priority").any(|value| value.starts_with('1'))
    }

    /// Returns the `Message-ID` in its own letter case, if it is safe to repeat in a header.
    pub(crate) fn message_id(&self) -> Option<String> {
        let id = self.all("message-id").next()?.trim();
        let is_safe = (3..=MESSAGE_ID_BYTES).contains(&id.len())
            && id.starts_with('<')
            && id.ends_with('>')
            && id.bytes().all(|byte| byte.is_ascii_graphic());
        let mut parts = is_safe.then(|| self.head.windows(id.len()))?;
        let written = parts.find(|part| part.eq_ignore_ascii_case(id.as_bytes()))?;
        String::from_utf8(written.to_vec()).ok()
    }
}

/// Returns the first word of a header's value, without its comments and parameters.
fn keyword(value: &str) -> String {
    split_word(skip_comments(value), &[';']).0
}
