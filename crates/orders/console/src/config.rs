//! The configuration of `bailiwick console`: one TOML file, in which unknown keys are refused.
//! Relative paths are relative to the file.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use bailiwick_daemon::config::{ConfigError, LogSection, parse, refuse};
use bailiwick_envelope::passkey::{Credential, PasskeyKey};
use bailiwick_types::Name;
use serde::{Deserialize, Serialize};

/// Configuration of a console.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ConsoleConfig {
    /// This console's name in its log messages.
    pub name: Name,
    /// The service beside which the console runs: `approver` or `desk`.
    pub serves: Serves,
    /// That service's Unix socket, as named in its `[console]` section.
    pub socket: PathBuf,
    /// For a desk's console: the socket of `bailiwick disclose serve`. Without it, clerks cannot
    /// download answers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub packages: Option<PathBuf>,
    /// For a desk's console: the folder with the authorities' certificates for e-mailed answers,
    /// each named `<authority>.pem`. An authority without one gets its answers with a passphrase.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificates: Option<PathBuf>,
    /// The data folder, which holds invitations and the people who may sign in. It holds no key
    /// that could sign a decision.
    pub data: PathBuf,
    /// The address that browsers show: the scheme, the name, and the port unless it is 443, without
    /// a final slash. If it changes, all passkeys must be enrolled again.
    pub origin: String,
    /// The `host:port` for browsers. Without `[tls]`, it must be an address of this machine only.
    pub listen: String,
    /// The time after which an idle user is signed out, from 5 to 480 minutes.
    #[serde(default = "default_idle_minutes")]
    pub idle_minutes: u16,
    /// A certificate that browsers trust. Leave it out if a proxy on the same machine provides TLS.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<BrowserTls>,
    /// How the service writes its log messages.
    #[serde(default)]
    pub log: LogSection,
    /// The path below which all pages are, such as `/anna`. Only development clusters have one.
    #[serde(skip)]
    pub base: String,
}

/// The kind of service that a console is the front end for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Serves {
    /// An approver. The console is for that approver's reviewers.
    Approver,
    /// An intake desk. The console is for its clerks and caseworkers, and for the rights panel.
    Desk,
}

/// A certificate that browsers trust.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BrowserTls {
    /// The certificate chain, PEM.
    pub certificate: PathBuf,
    /// The private key, PEM.
    pub key: PathBuf,
}

fn default_idle_minutes() -> u16 {
    20
}

impl ConsoleConfig {
    /// Reads and validates a configuration file.
    ///
    /// # Errors
    /// Returns a [`ConfigError`] that names the file, the invalid key and the reason.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let (mut config, base): (Self, PathBuf) = parse(path)?;
        let tls = config.tls.iter_mut();
        for entry in [&mut config.socket, &mut config.data]
            .into_iter()
            .chain(&mut config.packages)
            .chain(&mut config.certificates)
            .chain(tls.flat_map(|tls| [&mut tls.certificate, &mut tls.key]))
        {
            *entry = base.join(&*entry);
        }
        match config.fault() {
            None => Ok(config),
            Some((key, reason)) => Err(refuse(path, key, reason)),
        }
    }

    /// Returns the first invalid configuration key, and the reason why it is invalid.
    fn fault(&self) -> Option<(&'static str, &'static str)> {
        if self.serves == Serves::Approver && self.packages.is_some() {
            let reason = "an approver's reviewers get no answers: leave it out";
            return Some(("packages", reason));
        }

        // Only the origin is being validated, so a dummy public key is enough.
        let passkey = Credential::new(self.rp_id(), &self.origin, PasskeyKey::EdDsa([0; 32]));
        if passkey.is_err() {
            let reason = "write the address as the browser shows it, such as https://decide.example.org, with nothing after \
                          the name or port";
            return Some(("origin", reason));
        }
        if self.tls.is_none() && !is_loopback(&self.listen) {
            let reason = "without [tls] only an address of this machine, such as 127.0.0.1:8443";
            return Some(("listen", reason));
        }
        if !(5..=480).contains(&self.idle_minutes) {
            return Some(("idle_minutes", "outside 5 to 480"));
        }

        None
    }

    /// Returns the WebAuthn relying party id of all passkeys, which is the origin's full host name.
    pub(crate) fn rp_id(&self) -> &str {
        self.host().split(':').next().unwrap_or_default()
    }

    /// Returns the origin's host name and any port, as browsers send them in `Host`.
    fn host(&self) -> &str {
        host_of(&self.origin)
    }
}

/// Returns the host name of an origin, with its port if it has one.
pub(crate) fn host_of(origin: &str) -> &str {
    origin.split_once("://").map_or(origin, |(_, host)| host)
}

fn is_loopback(listen: &str) -> bool {
    let address: Result<SocketAddr, _> = listen.parse();
    match address {
        Ok(address) => address.ip().is_loopback(),
        Err(_) => listen.starts_with("localhost:"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn load(change: (&str, &str)) -> Result<ConsoleConfig, String> {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("console.toml");
        let sample = include_str!("../../../../config/console.toml");
        assert!(sample.contains(change.0), "the sample has {}", change.0);
        std::fs::write(&path, sample.replacen(change.0, change.1, 1)).expect("written");
        ConsoleConfig::load(&path).map_err(|error| error.to_string())
    }

    #[test]
    fn the_origin_is_an_address_on_which_passkeys_sign() {
        let config = load(("", "")).expect("the sample");
        assert_eq!(config.rp_id(), "decide.example.org");
        assert_eq!(config.host(), "decide.example.org");
        assert!(config.tls.is_some());

        for origin in [
            "https://decide.example.org/",
            "https://192.0.2.7",
            "http://decide.example.org",
            "decide.example.org",
        ] {
            let error = load(("https://decide.example.org", origin)).expect_err(origin);
            assert!(error.contains("origin: write the address"), "{error}");
        }

        let with_port = load((
            "https://decide.example.org",
            "https://decide.example.org:8443",
        ));
        let config = with_port.expect("a port may be stated");
        assert_eq!(config.host(), "decide.example.org:8443");
        assert_eq!(config.rp_id(), "decide.example.org");
    }

    /// Without TLS, anyone who could read the traffic could take over the session.
    #[test]
    fn without_tls_only_loopback_addresses_are_allowed() {
        let open = |listen: &str| ConsoleConfig {
            listen: listen.to_owned(),
            tls: None,
            ..load(("", "")).expect("the sample")
        };
        for listen in ["0.0.0.0:443", "192.0.2.7:443", "decide.example.org:443"] {
            assert!(open(listen).fault().is_some(), "{listen}");
        }
        for listen in ["127.0.0.1:8443", "[::1]:8443", "localhost:8443"] {
            assert_eq!(open(listen).fault(), None, "{listen}");
        }
    }

    #[test]
    fn impossible_values_are_named() {
        for (change, key) in [
            (("idle_minutes = 20", "idle_minutes = 4"), "idle_minutes"),
            (("idle_minutes = 20", "idle = 20"), "idle"),
            (("\"approver\"", "\"vault\""), "serves"),
            (
                ("idle_minutes = 20", "packages = \"answers.sock\""),
                "packages",
            ),
        ] {
            let error = load(change).expect_err(key);
            assert!(error.contains(key), "{error}");
        }
    }
}
