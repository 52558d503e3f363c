//! The intake desk's configuration file, as read by `bailiwick desk --config desk.toml`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::Duration;

use bailiwick_casework::mail::is_address;
use bailiwick_daemon::config::{
    ConfigError, ConsoleSection, LogSection, parse, rebase, refuse, require_revocations,
};
use bailiwick_envelope::IdentityKey;
use bailiwick_transport::TlsFiles;
use bailiwick_types::{Jurisdiction, Name};
use serde::{Deserialize, Serialize};

/// Configuration of an intake desk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DeskConfig {
    /// This desk's id, as in its certificate (with the role `intake`) and its enrolments.
    pub name: Name,
    /// The trust domain that all certificates of the cluster share.
    pub trust_domain: Name,
    /// The data folder. It records sent reminders and due letters, and holds the encrypted inbox of
    /// orders.
    pub data: PathBuf,
    /// The maximum size of the inbox in GiB, including closed cases that are still kept. A full
    /// inbox refuses new orders.
    #[serde(default = "default_inbox_gib")]
    pub inbox_gib: u32,
    /// How many days a case's files are kept after the case is over and the notice to its users is
    /// settled.
    #[serde(default = "default_kept_days")]
    pub kept_days: u16,
    /// How many days clerks have to tell a user, from the approval or from the end of the order's
    /// secrecy.
    #[serde(default = "default_notice_days")]
    pub notice_days: u16,
    /// The file with a key of the desk's own that encrypts the inbox. Without it, the desk uses
    /// its `signing_key`, and needs one of the two.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inbox_key: Option<PathBuf>,
    /// The `host:port` of the HTTPS API.
    pub listen: String,
    /// The `host:port` for health checks and metrics. It has no authentication, so keep it on
    /// loopback or a management network.
    pub health: String,
    /// The `host:port` of some vaults, through which the rest of the cluster is found.
    pub seeds: Vec<String>,
    /// The ids of the certificates that may call the desk, and of the people who use its console.
    /// An empty list admits no one.
    pub callers: BTreeSet<Name>,
    /// The ids of the backends that deliver notices to users. They can read only confirmed notices,
    /// and must not be among the `callers`.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub backends: BTreeSet<Name>,
    /// The folder with the policies, each named `<CODE>.toml`.
    pub policies: PathBuf,
    /// The desk's own trust file, which says to whose keys it encrypts orders.
    pub trust: PathBuf,
    /// The public key of this service's organisation. With it, the service accepts only a trust
    /// file that this key has signed, and reloads the file when it changes. Without it, a change
    /// needs a restart.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trust_signer: Option<IdentityKey>,
    /// The file with the desk's private key, which signs withdrawals and erasures in jurisdictions
    /// that require it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub signing_key: Option<PathBuf>,
    /// The file with the rights panel's private key, which opens the reasons for objections in the
    /// panel's console.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub panel_key: Option<PathBuf>,
    /// The card files of the recipients that a request may name.
    #[serde(default)]
    pub recipients: Vec<PathBuf>,
    /// The desk's own register of authorities, from which it shows the contact for a call-back.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub register: Option<PathBuf>,
    /// The provider's name and address for letters to authorities, as a list of lines.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub letterhead: Vec<String>,
    /// The name and position of the person who signs letters, a line for each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub signatory: Vec<String>,
    /// The TLS certificate and key, and the certificate authorities to accept.
    pub tls: TlsFiles,
    /// A table with the path of the pseudonym key of each jurisdiction in which the desk enters
    /// requests.
    #[serde(default)]
    pub pseudonym_keys: BTreeMap<Jurisdiction, PathBuf>,
    /// Reminders by webhook. Without this section, none are sent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reminders: Option<RemindersSection>,
    /// The socket for the clerks' console. The clerks must also be listed in `callers` and in the
    /// trust file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub console: Option<ConsoleSection>,
    /// The connection to `bailiwick mail`. Without this section, clerks move e-mails by hand.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mail: Option<MailSection>,
    /// The people who are told when new work waits. Without this section, nobody is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notices: Option<NoticesSection>,
    /// The backup of the desk's cases. Without this section, a lost disk loses them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backup: Option<DeskBackupSection>,
    /// How the service writes its log messages.
    #[serde(default)]
    pub log: LogSection,
    /// The file that these settings came from, which is read again with each new trust file.
    #[serde(skip)]
    pub file: Option<PathBuf>,
}

/// The backup of a desk's cases.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DeskBackupSection {
    /// The `.writer` file of a key that `bailiwick key generate backup` has made for this desk
    /// alone.
    pub key: PathBuf,
    /// An existing folder on a disk that survives the loss of the desk, in the desk's own region.
    pub folder: PathBuf,
    /// The time between two updates of the backup.
    #[serde(default = "default_backup_every")]
    pub every_seconds: u32,
    /// The number of daily copies, including today's. The desk deletes older ones.
    #[serde(default = "default_backup_days")]
    pub keep_days: u16,
}

/// Reminders by webhook.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RemindersSection {
    /// The `http://` or `https://` address to which reminders are posted.
    pub url: String,
    /// The file with the key that signs reminders, as 64 hexadecimal digits.
    pub key: PathBuf,
    /// The PEM file with the certificate authorities of an `https` receiver. The default is
    /// `tls.authorities`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub authorities: Option<PathBuf>,
    /// For each of these numbers, a reminder is sent when a decision is due within that many hours.
    #[serde(default = "default_due_within")]
    pub due_within_hours: BTreeSet<u32>,
    /// One reminder is sent when a request has waited this many hours.
    #[serde(default = "default_waited")]
    pub waited_hours: u32,
    /// How often to check the queue.
    #[serde(default = "default_every")]
    pub every_seconds: u32,
}

/// The connection to `bailiwick mail`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MailSection {
    /// The path of the Unix socket on which the desk answers the mail service.
    pub socket: PathBuf,
    /// The number of the mail service's system user. No other user is answered. The default is the
    /// desk's own user, which suits only development.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user: Option<u32>,
}

/// Announcements of new work. They say nothing about a case.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NoticesSection {
    /// The e-mail addresses that are told of the clerks' work.
    #[serde(default)]
    pub clerks: Vec<String>,
    /// The e-mail addresses that are told of the workflow committee's work.
    #[serde(default)]
    pub workflow: Vec<String>,
    /// The e-mail addresses that are told of the legal-review committee's work.
    #[serde(default)]
    pub legal_review: Vec<String>,
    /// The e-mail addresses that are told of the rights panel's work.
    #[serde(default)]
    pub panel: Vec<String>,
    /// Whether all announcements are also posted to the webhook of the reminders.
    #[serde(default)]
    pub webhook: bool,
    /// The least time between two announcements to the same people. An emergency does not wait for
    /// it.
    #[serde(default = "default_pause")]
    pub pause_minutes: u32,
}

fn default_backup_every() -> u32 {
    60
}

fn default_backup_days() -> u16 {
    7
}

fn default_pause() -> u32 {
    15
}

fn default_inbox_gib() -> u32 {
    20
}

fn default_kept_days() -> u16 {
    30
}

fn default_notice_days() -> u16 {
    7
}

fn default_due_within() -> BTreeSet<u32> {
    BTreeSet::from([2, 24])
}

fn default_waited() -> u32 {
    48
}

fn default_every() -> u32 {
    300
}

impl DeskConfig {
    /// Reads and validates a configuration file.
    ///
    /// # Errors
    /// Returns a [`ConfigError`] that names the file, the key and the reason.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let (mut config, base): (Self, _) = parse(path)?;
        config.file = Some(path.to_owned());
        let own = [&mut config.data, &mut config.policies, &mut config.trust];
        rebase(&base, own.into_iter().chain(&mut config.register));
        rebase(&base, &mut config.signing_key);
        rebase(&base, &mut config.panel_key);
        rebase(&base, &mut config.inbox_key);
        rebase(&base, &mut config.recipients);
        rebase(
            &base,
            config.console.iter_mut().map(|console| &mut console.socket),
        );
        rebase(&base, config.pseudonym_keys.values_mut());
        require_revocations(path, &config.trust_domain, &config.tls)?;
        config.tls.rebase(&base);

        if config.seeds.is_empty() {
            let reason = "empty: a desk dials out to vault nodes";
            return Err(refuse(path, "seeds", reason));
        }

        if let Some(reminders) = &mut config.reminders {
            rebase(&base, [&mut reminders.key]);
            rebase(&base, &mut reminders.authorities);
            if reminders.every_seconds == 0 {
                return Err(refuse(path, "reminders.every_seconds", "zero"));
            }
        }

        if let Some(mail) = &mut config.mail {
            rebase(&base, [&mut mail.socket]);
            if config
                .console
                .as_ref()
                .is_some_and(|console| console.socket == mail.socket)
            {
                return Err(refuse(path, "mail.socket", "it is the console's socket"));
            }
        }

        if let Some(backup) = &mut config.backup {
            rebase(&base, [&mut backup.key, &mut backup.folder]);
            if backup.folder.starts_with(&config.data) {
                return Err(refuse(
                    path,
                    "backup.folder",
                    "it is inside the data folder",
                ));
            }

            if backup.every_seconds == 0 {
                return Err(refuse(path, "backup.every_seconds", "zero"));
            }
            if backup.keep_days == 0 {
                return Err(refuse(path, "backup.keep_days", "zero"));
            }
        }

        if config.kept_days == 0 {
            return Err(refuse(path, "kept_days", "zero"));
        }
        if !config.backends.is_disjoint(&config.callers) {
            let reason = "one of them is also among the callers, which can read secret cases";
            return Err(refuse(path, "backends", reason));
        }

        config.check_announcements(path)?;
        Ok(config)
    }

    pub(crate) fn kept_time(&self) -> Duration {
        Duration::from_secs(u64::from(self.kept_days) * 86_400)
    }

    pub(crate) fn notice_time(&self) -> Duration {
        Duration::from_secs(u64::from(self.notice_days) * 86_400)
    }

    fn check_announcements(&self, path: &Path) -> Result<(), ConfigError> {
        let Some(notices) = &self.notices else {
            return Ok(());
        };
        if notices.webhook && self.reminders.is_none() {
            let reason = "there is no [reminders] section";
            return Err(refuse(path, "notices.webhook", reason));
        }

        for (key, addresses) in [
            ("notices.clerks", &notices.clerks),
            ("notices.workflow", &notices.workflow),
            ("notices.legal_review", &notices.legal_review),
            ("notices.panel", &notices.panel),
        ] {
            if !addresses.iter().all(|address| is_address(address)) {
                return Err(refuse(
                    path,
                    key,
                    "not plain addresses, such as ada@example.org",
                ));
            }

            if !addresses.is_empty() && self.mail.is_none() {
                return Err(refuse(path, key, "there is no [mail] section"));
            }
        }

        Ok(())
    }
}
