//! Writes an e-mail in MIME, and hands it to the `sendmail` command.

use std::io::{Read, Write};
use std::process::{ChildStderr, Command, ExitStatus, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use bailiwick_casework::mail::is_address;
use bailiwick_casework::mail::service::{Outcome, Outgoing};
use bailiwick_daemon::{clock, files};

use crate::MailOptions;

const SENDMAIL_TIMEOUT: Duration = Duration::from_mins(1);
/// How often to check whether `sendmail` has ended.
const POLL: Duration = Duration::from_millis(20);
/// The exit codes of `sysexits.h` that blame the e-mail itself: its data and its user. An unknown
/// host is not among them, because a failed DNS look-up has the same code.
const PERMANENT: [i32; 2] = [65, 67];
/// The exit code with which msmtp reports most replies of the server, both temporary and final.
const UNAVAILABLE: i32 = 69;
/// How much of the command's error output is kept.
const OUTPUT_BYTES: u64 = 16 << 10;
/// How long to wait for that output after a failure. A child of the command may keep it open.
const OUTPUT_TIMEOUT: Duration = Duration::from_secs(5);
/// The maximum length of the reason that a clerk is shown, in characters.
const REASON_CHARS: usize = 500;
/// The number of base64 characters in a line.
const LINE: usize = 76;

/// Sends an e-mail. Returns the result, and the reason unless the mail system has taken it.
pub(crate) fn send(options: &MailOptions, mail: &Outgoing) -> (Outcome, Option<String>) {
    let (outcome, reason) = match (compose(&options.from, mail), &options.outbox) {
        (None, _) => (Outcome::Refused, "one of its headers is invalid".to_owned()),
        (Some(message), Some(outbox)) => {
            let path = outbox.join(format!("{}.eml", mail.id.short()));
            match files::replace(&path, message.as_bytes()) {
                Ok(()) => return (Outcome::Accepted, None),
                Err(error) => (Outcome::Deferred, format!("{}: {error}", path.display())),
            }
        }
        (Some(message), None) => match sendmail(options, &mail.to, message) {
            Ok((status, _)) if status.success() => return (Outcome::Accepted, None),
            Ok((status, output)) => explain_failure(status, &output),
            Err(error) => (Outcome::Deferred, format!("{error:#}")),
        },
    };
    (outcome, Some(reason))
}

/// Decides whether a failure of `sendmail` is final, and finds the reason in its error output. A
/// rejected password has a final reply too, but another exit code: the operator can correct it.
fn explain_failure(status: ExitStatus, output: &str) -> (Outcome, String) {
    let reply: Vec<&str> = output.lines().filter_map(server_reply).collect();
    let is_final = match status.code() {
        Some(UNAVAILABLE) => reply.last().is_some_and(|line| line.starts_with('5')),
        code => code.is_some_and(|code| PERMANENT.contains(&code)),
    };

    let reason = if !reply.is_empty() {
        reply.join(" ")
    } else if output.trim().is_empty() {
        format!("sendmail ended with {status}")
    } else {
        format!("sendmail ended with {status}: {}", output.trim())
    };
    let reason = reason.replace(char::is_control, " ");

    let outcome = if is_final {
        Outcome::Refused
    } else {
        Outcome::Deferred
    };
    (outcome, reason.chars().take(REASON_CHARS).collect())
}

/// Returns the negative SMTP reply that a line quotes, as in `msmtp: server message: 552 Too big`.
/// The words before it depend on the locale.
fn server_reply(line: &str) -> Option<&str> {
    line.match_indices(": ")
        .map(|(at, colon)| line[at + colon.len()..].trim())
        .find(|rest| {
            matches!(
                rest.as_bytes(),
                [b'4' | b'5', b'0'..=b'5', b'0'..=b'9']
                    | [b'4' | b'5', b'0'..=b'5', b'0'..=b'9', b' ' | b'-', ..]
            )
        })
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

/// Runs the `sendmail` command without a shell. Returns its status, and its error output if it has
/// failed.
fn sendmail(
    options: &MailOptions,
    to: &str,
    message: String,
) -> anyhow::Result<(ExitStatus, String)> {
    let (program, arguments) = options.sendmail.split_first().context("no command")?;
    let mut child = Command::new(program)
        .args(arguments)
        .args(["-i", "-f", &options.from, "--", to])
        .stdin(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .with_context(|| format!("cannot start {program}"))?;
    let mut input = child.stdin.take().context("no standard input")?;
    let output = read_output(child.stderr.take().context("no error output")?);

    // Writing blocks if the command does not read, so it must not delay the timeout.
    let writer = std::thread::spawn(move || input.write_all(message.as_bytes()));
    let deadline = Instant::now() + SENDMAIL_TIMEOUT;
    while Instant::now() < deadline {
        match child.try_wait()? {
            Some(status) if !status.success() => {
                return Ok((
                    status,
                    output.recv_timeout(OUTPUT_TIMEOUT).unwrap_or_default(),
                ));
            }
            Some(status) if writer.is_finished() => match writer.join() {
                Ok(Ok(())) => return Ok((status, String::new())),
                _ => bail!("{program} did not read the whole e-mail"),
            },
            _ => std::thread::sleep(POLL),
        }
    }

    child.kill().and_then(|()| child.wait())?;
    bail!("{program} did not end within a minute")
}

/// Reads a command's error output in the background, and logs its beginning. The channel gets the
/// same text.
fn read_output(mut pipe: ChildStderr) -> Receiver<String> {
    let (sender, receiver) = mpsc::channel();
    std::thread::spawn(move || {
        let mut bytes = Vec::new();
        let _ = pipe.by_ref().take(OUTPUT_BYTES).read_to_end(&mut bytes);
        let output = String::from_utf8_lossy(&bytes).into_owned();
        if !output.is_empty() {
            tracing::warn!(output, "sendmail has written to its error output");
        }
        let _ = sender.send(output);

        // The command must not block on a full pipe.
        std::io::copy(&mut pipe, &mut std::io::sink())
    });
    receiver
}
