//! Writes an e-mail in MIME, and hands it to the `sendmail` command.

use std::io::Write;
use std::process::{Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use bailiwick_casework::mail::is_address;
use bailiwick_casework::mail::service::{Outcome, Outgoing};
use bailiwick_daemon::{clock, files};

use crate::MailOptions;

const SENDMAIL_TIMEOUT: Duration = Duration::from_secs(60);
/// How often to check whether `sendmail` has ended.
const POLL: Duration = Duration::from_millis(20);
/// The exit codes of `sysexits.h` that blame the e-mail itself: its data and its user. An unknown
/// host is not among them, because a failed DNS look-up has the same code.
const PERMANENT: [i32; 2] = [65, 67];
/// The number of base64 characters in a line.
const LINE: usize = 76;

/// Sends an e-mail. Returns the result, and the fault unless the mail system has taken it.
pub(crate) fn send(options: &MailOptions, mail: &Outgoing) -> (Outcome, Option<String>) {
    let fault = |outcome, why: String| (outcome, Some(format!("cannot send an e-mail: {why}")));
    let Some(message) = compose(&options.from, mail) else {
        return fault(Outcome::Refused, "one of its headers is invalid".to_owned());
    };

    if let Some(outbox) = &options.outbox {
        let path = outbox.join(format!("{}.eml", mail.id.short()));
        return match files::replace(&path, message.as_bytes()) {
            Ok(()) => (Outcome::Accepted, None),
            Err(error) => fault(Outcome::Deferred, format!("{}: {error}", path.display())),
        };
    }

    match sendmail(options, &mail.to, message) {
        Ok(status) if status.success() => (Outcome::Accepted, None),
        Ok(status) => {
            let outcome = match status.code() {
                Some(code) if PERMANENT.contains(&code) => Outcome::Refused,
                _ => Outcome::Deferred,
            };
            fault(outcome, format!("sendmail ended with {status}"))
        }
        Err(error) => fault(Outcome::Deferred, format!("{error:#}")),
    }
}

/// Returns `None` if a value could add a header or an argument.
fn compose(from: &str, mail: &Outgoing) -> Option<String> {
    let Outgoing {
        id,
        to,
        subject,
        text,
        in_reply_to,
        attachment,
    } = mail;
    let is_safe = [subject]
        .into_iter()
        .chain(in_reply_to)
        .chain(attachment.iter().map(|(name, _)| name))
        .all(|value| value.bytes().all(|byte| (b' '..=b'~').contains(&byte)));
    if !is_safe || !is_address(to) {
        return None;
    }

    let now = jiff::Timestamp::from_second(clock::now().seconds().try_into().ok()?).ok()?;
    let date = now.strftime("%a, %d %b %Y %H:%M:%S +0000");
    let (_, domain) = from.split_once('@')?;
    let mut message = format!(
        "From: {from}\nTo: {to}\nSubject: {subject}\nDate: {date}\nMessage-ID: <{id}@{domain}>\n\
         MIME-Version: 1.0\n"
    );
    if let Some(earlier) = in_reply_to {
        message += &format!("In-Reply-To: {earlier}\nReferences: {earlier}\n");
    }

    let body = format!(
        "Content-Type: text/plain; charset=utf-8\nContent-Transfer-Encoding: 8bit\n\n{text}\n"
    );
    let Some((name, base64)) = attachment else {
        let kind = if in_reply_to.is_some() {
            "replied"
        } else {
            "generated"
        };
        return Some(format!("{message}Auto-Submitted: auto-{kind}\n{body}"));
    };

    let boundary = &id.to_string()[..32];
    message += &format!(
        "Content-Type: multipart/mixed; boundary={boundary}\n\n--{boundary}\n{body}\n--{boundary}\n\
         Content-Type: application/octet-stream\nContent-Transfer-Encoding: base64\n\
         Content-Disposition: attachment; filename=\"{name}\"\n\n"
    );

    for line in base64.as_bytes().chunks(LINE) {
        message += std::str::from_utf8(line).ok()?;
        message.push('\n');
    }

    Some(format!("{message}--{boundary}--\n"))
}

/// Runs the `sendmail` command without a shell.
fn sendmail(options: &MailOptions, to: &str, message: String) -> anyhow::Result<ExitStatus> {
    let (program, arguments) = options.sendmail.split_first().context("no command")?;
    let mut child = Command::new(program)
        .args(arguments)
        .args(["-i", "-f", &options.from, "--", to])
        .stdin(Stdio::piped())
        .spawn()
        .with_context(|| format!("cannot start {program}"))?;
    let mut input = child.stdin.take().context("no standard input")?;

    // Writing blocks if the command does not read, so it must not delay the timeout.
    let writer = std::thread::spawn(move || input.write_all(message.as_bytes()));
    let deadline = Instant::now() + SENDMAIL_TIMEOUT;
    while Instant::now() < deadline {
        match child.try_wait()? {
            Some(status) if !status.success() => return Ok(status),
            Some(status) if writer.is_finished() => match writer.join() {
                Ok(Ok(())) => return Ok(status),
                _ => bail!("{program} did not read the whole e-mail"),
            },
            _ => std::thread::sleep(POLL),
        }
    }

    child.kill().and_then(|()| child.wait())?;
    bail!("{program} did not end within a minute")
}
