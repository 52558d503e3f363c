//! `bailiwick mail`, which connects an intake desk to the provider's mail system. It reads a
//! Maildir and runs a `sendmail` command. It listens on no port, has no key, and stores nothing of
//! its own.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! ```text
//! MAILDIR/new/          delivered, and not yet at the desk
//! MAILDIR/cur/          at the desk
//! MAILDIR/last-fetch    touched after each successful fetch, if a program fetches the mailbox
//! ```
//!
//! An e-mail leaves `new` only after the desk has it on disk, and the desk recognises one that it
//! gets twice. A crash just after sending repeats an e-mail, with the same `Message-ID`.

mod authentication;
mod desk;
mod headers;
mod incoming;
mod outgoing;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs::DirEntry;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::Context;
use bailiwick_casework::mail::is_address;
use bailiwick_casework::mail::service::{Outcome, Report};
use bailiwick_daemon::config::LogSection;
use bailiwick_daemon::{files, service};
use bailiwick_types::Digest;
use clap::Args;
use futures::future::BoxFuture;
use tokio_util::sync::CancellationToken;

use desk::{Desk, DeskSocket};

/// The pause between two passes.
const INTERVAL: Duration = Duration::from_secs(2);
/// The maximum number of e-mails that one pass reads, and that it sends.
const BATCH: usize = 20;
/// How long an e-mail that the desk did not take waits, so that it does not hold up the others.
const RETRY_AFTER: Duration = Duration::from_secs(30);
/// The file in the Maildir whose time of modification is that of the last successful fetch.
const LAST_FETCH: &str = "last-fetch";
/// How old that file may be. The shipped unit allows one fetch this much time.
const MAX_FETCH_AGE: Duration = Duration::from_mins(10);

/// The options of `bailiwick mail`.
#[derive(Clone, Debug, Args)]
pub struct MailOptions {
    /// The desk's socket for this service; `mail.socket` in its configuration names the same.
    #[arg(long, value_name = "FILE")]
    pub socket: PathBuf,
    /// The Maildir into which the authorities' e-mails are delivered. No other program may read it.
    #[arg(long, value_name = "FOLDER")]
    pub maildir: PathBuf,
    /// The address of that mailbox, from which e-mails are sent.
    #[arg(long, value_name = "ADDRESS", value_parser = address)]
    pub from: String,
    /// The name with which your own mail server begins its Authentication-Results headers, or
    /// `none` for Microsoft 365, which writes no name. Without it, no sender counts as
    /// authenticated, and no e-mail is acknowledged.
    #[arg(long, value_name = "NAME")]
    pub authserv_id: Option<String>,
    /// Write e-mails into this folder instead of sending them, for trials.
    #[arg(long, value_name = "FOLDER", conflicts_with = "sendmail")]
    pub outbox: Option<PathBuf>,
    /// Stop when standard input closes, for a process that must not outlive its parent.
    #[arg(long, hide = true)]
    pub exit_with_parent: bool,
    /// The program that sends e-mails, with its own arguments, such as `/usr/sbin/sendmail` or
    /// `msmtp`.
    #[arg(last = true, required_unless_present = "outbox")]
    pub sendmail: Vec<String>,
}

fn address(text: &str) -> Result<String, &'static str> {
    is_address(text)
        .then(|| text.to_owned())
        .ok_or("write a plain address, such as legal@example.org")
}

/// Runs the service until `stop` is cancelled.
///
/// # Errors
/// Returns an error if the Maildir cannot be read at the start.
pub fn run(
    options: MailOptions,
    stop: CancellationToken,
) -> BoxFuture<'static, anyhow::Result<()>> {
    Box::pin(async move {
        service::begin(&LogSection::default())?;
        for part in ["new", "cur"] {
            let folder = options.maildir.join(part);
            std::fs::read_dir(&folder).with_context(|| format!("read {}", folder.display()))?;
        }

        let desk = DeskSocket::new(options.socket.clone());
        let mut bridge = Bridge::new(options, desk);
        tracing::info!("the mail service is up");

        while !stop.is_cancelled() {
            let pass = move || {
                bridge.pass(Instant::now());
                bridge
            };
            bridge = tokio::task::spawn_blocking(pass).await?;
            stop.run_until_cancelled(tokio::time::sleep(INTERVAL)).await;
        }

        Ok(())
    })
}

/// Moves e-mails between the mail system and a desk.
struct Bridge<D> {
    options: MailOptions,
    desk: D,
    /// The last attempt to send, until the desk knows its result.
    attempt: Option<(Digest, Outcome)>,
    /// The reason that the e-mail of that attempt was refused, if it was.
    refusal: Option<String>,
    /// The reason that the last e-mail was deferred, if it was. The desk itself reports refused
    /// ones.
    sending_fault: Option<String>,
    maildir_fault: Option<String>,
    /// The files in `new` that the desk has not taken, with the time of the next try and the
    /// reason.
    stuck: BTreeMap<OsString, (Instant, String)>,
    is_desk_away: bool,
}

impl<D: Desk> Bridge<D> {
    fn new(options: MailOptions, desk: D) -> Self {
        Self {
            options,
            desk,
            attempt: None,
            refusal: None,
            sending_fault: None,
            maildir_fault: None,
            stuck: BTreeMap::new(),
            is_desk_away: false,
        }
    }

    /// Sends the desk's e-mails, and then gives it the new ones.
    fn pass(&mut self, now: Instant) {
        let sent = self.send();
        if let Err(error) = &sent
            && !self.is_desk_away
        {
            tracing::warn!("the desk does not answer: {error:#}");
        }
        self.is_desk_away = sent.is_err();
        if sent.is_ok() {
            let read = self.read(now);
            self.maildir_fault = read.err().map(|error| format!("{error:#}"));
        }
    }

    fn report(&self) -> Report {
        let stuck = self.stuck.values().next().map(|(_, reason)| {
            let count = self.stuck.len();
            format!("e-mails are stuck in the Maildir ({count}): {reason}")
        });
        let others = self.sending_fault.iter().chain(&self.maildir_fault);
        Report {
            attempt: self.attempt,
            refusal: self.refusal.clone(),
            faults: others
                .cloned()
                .chain(stuck)
                .chain(self.fetch_fault())
                .collect(),
        }
    }

    /// Returns a fault if the mailbox is fetched, and that has not succeeded for too long.
    fn fetch_fault(&self) -> Option<String> {
        let file = std::fs::metadata(self.options.maildir.join(LAST_FETCH)).ok()?;
        let age = file.modified().ok()?.elapsed().ok()?;
        (age > MAX_FETCH_AGE).then(|| {
            let minutes = age.as_secs() / 60;
            format!("the mailbox has not been fetched for {minutes} minutes")
        })
    }

    /// Fails only if the desk does.
    fn send(&mut self) -> anyhow::Result<()> {
        for _ in 0..BATCH {
            let next = self.desk.exchange(&self.report())?;
            let earlier = self.attempt.take();
            self.refusal = None;

            // A mail system that hangs must not keep new orders from being read.
            let is_failing = matches!(earlier, Some((_, Outcome::Deferred)));
            let Some(mail) = next.filter(|_| !is_failing) else {
                break;
            };

            // An e-mail that the desk has not seen may withdraw the order.
            if mail.attachment.is_some() && self.has_untried_mail() {
                break;
            }

            let (outcome, reason) = outgoing::send(&self.options, &mail);
            let fault = reason
                .as_ref()
                .map(|reason| format!("cannot send an e-mail: {reason}"));
            if let Some(fault) = &fault {
                tracing::warn!("{fault}");
            }

            self.attempt = Some((mail.id, outcome));
            self.refusal = reason.filter(|_| outcome == Outcome::Refused);
            self.sending_fault = fault.filter(|_| outcome == Outcome::Deferred);
        }

        Ok(())
    }

    /// Returns whether `new` has an e-mail that the desk was never offered, or cannot be listed.
    fn has_untried_mail(&self) -> bool {
        !self
            .new_mail()
            .is_ok_and(|names| names.iter().all(|name| self.stuck.contains_key(name)))
    }

    /// Returns the names of the files in `new`, oldest first.
    fn new_mail(&self) -> anyhow::Result<Vec<OsString>> {
        let new = self.options.maildir.join("new");
        let mut names: Vec<OsString> = std::fs::read_dir(&new)
            .and_then(|entries| entries.collect::<Result<Vec<DirEntry>, _>>())
            .with_context(|| format!("cannot read {}", new.display()))?
            .iter()
            .map(DirEntry::file_name)
            .filter(|name| !name.as_encoded_bytes().starts_with(b"."))
            .collect();
        // A Maildir's names begin with the time of delivery.
        names.sort();
        Ok(names)
    }

    fn read(&mut self, now: Instant) -> anyhow::Result<()> {
        let mut names = self.new_mail()?;
        self.stuck
            .retain(|name, _| names.binary_search(name).is_ok());
        names.retain(|name| self.stuck.get(name).is_none_or(|(next, _)| *next <= now));

        // E-mails that have never been tried come first.
        names.sort_by_key(|name| self.stuck.contains_key(name));
        for name in names.into_iter().take(BATCH) {
            match self.hand_over(&name) {
                Ok(()) => drop(self.stuck.remove(&name)),
                // A desk that has stopped has not refused the e-mail, which stays untried.
                Err(_) if self.desk.exchange(&self.report()).is_err() => break,
                Err(error) => {
                    let reason = format!("{error:#}");
                    tracing::warn!(file = ?name, "an e-mail stays in the Maildir: {reason}");
                    self.stuck.insert(name, (now + RETRY_AFTER, reason));
                }
            }
        }

        Ok(())
    }

    fn hand_over(&self, name: &OsString) -> anyhow::Result<()> {
        let path = self.options.maildir.join("new").join(name);
        let mail = incoming::read(&path, self.options.authserv_id.as_deref())?;
        self.desk.receive(&mail)?;
        let cur = self.options.maildir.join("cur");
        let mut seen = name.clone();
        if !seen.as_encoded_bytes().contains(&b':') {
            seen.push(":2,S");
        }
        std::fs::rename(&path, cur.join(seen))
            .and_then(|()| files::sync_folder(&cur))
            .with_context(|| format!("cannot move it to {}", cur.display()))
    }
}
