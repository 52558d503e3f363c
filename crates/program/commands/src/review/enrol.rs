//! `bailiwick review enrol`: formats a person's passkey as an entry for trust files. It needs no
//! profile or cluster.
//!
//! Two people run it: the passkey's owner with the values from their browser, and the trust file's
//! owner with the values that were sent to them. They then compare the printed digits, which depend
//! on the public key, the relying party id and the page's origin.

use bailiwick_ceremony::Passkey;
use bailiwick_daemon::failure::{Failure, ForFile, WithRemedy};
use bailiwick_envelope::passkey::{Credential, CredentialError, PasskeyKey};
use bailiwick_types::Name;
use base64::prelude::{BASE64_STANDARD_NO_PAD, Engine as _};
use clap::Args;

use crate::output::Output;

/// `bailiwick review enrol`.
#[derive(Clone, Debug, Args)]
pub struct EnrolOptions {
    /// The person's id, as in the other entries of the trust file.
    #[arg(long)]
    pub person: Name,
    /// The address of the page on which the person decides, without a path.
    #[arg(long, value_name = "URL")]
    pub origin: String,
    /// The public key as the browser gives it (base64 of `getPublicKey()`).
    #[arg(long, value_name = "BASE64")]
    pub key: String,
    /// The name that the passkey was made for; defaults to the whole host name of the origin.
    #[arg(long, value_name = "HOST")]
    pub rp_id: Option<String>,
    /// Write the passkey to this file, for `bailiwick org admit`.
    #[arg(long, value_name = "FILE")]
    pub out: Option<std::path::PathBuf>,
}

/// Prints the trust file entry for a passkey, and the check digits that its owner and the trust
/// file's owner compare.
///
/// # Errors
/// Returns a usage [`Failure`] that names the invalid value.
pub(super) fn run(options: &EnrolOptions, output: Output) -> Result<(), Failure> {
    let passkey = passkey(options).or_usage(
        format!("could not write {}'s entry for trust files", options.person),
        "copy the whole line from the page on which the passkey was created",
    )?;
    if let Some(path) = &options.out {
        let compare = passkey.digits_to_compare();
        let person = options.person.clone();
        let text = toml::to_string(&Passkey { person, passkey }).for_file(path)?;
        std::fs::write(path, text).for_file(path)?;
        output.fields(&[("compare", compare), ("file", path.display().to_string())]);
        return Ok(());
    }

    output.fields(&[
        ("compare", passkey.digits_to_compare()),
        ("identity", passkey.identity().to_string()),
        ("passkey", format_passkey(&passkey)),
        ("reviewer", format_trust_entry(&options.person, &passkey)),
    ]);
    output.say(
        "Compare the digits and letters after `compare` by phone with those on the person's page. If they are the same, add \
         the last line to this member's `reviewers` in every trust file. For the rights panel and caseworkers, add an entry \
         like the one with their key file, but with `passkey = ` and the value above in the place of `key`.",
    );

    Ok(())
}

fn passkey(options: &EnrolOptions) -> Result<Credential, CredentialError> {
    // Accept both the standard and the URL-safe base64 alphabet, with or without padding.
    let base64 = options
        .key
        .trim()
        .trim_end_matches('=')
        .replace('-', "+")
        .replace('_', "/");
    let spki = BASE64_STANDARD_NO_PAD
        .decode(base64)
        .map_err(|_| CredentialError::Key)?;
    let key = PasskeyKey::from_spki(&spki)?;

    let origin = options.origin.as_str();
    let host = origin
        .split_once("://")
        .map_or(origin, |(_, rest)| rest)
        .split([':', '/'])
        .next()
        .unwrap_or_default();
    let rp_id = options.rp_id.as_deref().unwrap_or(host);
    Credential::new(rp_id, origin, key)
}

/// Formats an entry for the `reviewers` list of a trust file.
fn format_trust_entry(person: &Name, passkey: &Credential) -> String {
    format!(
        "{{ person = \"{person}\", passkey = {} }}",
        format_passkey(passkey)
    )
}

/// Formats the value of `passkey` in a trust file entry.
fn format_passkey(passkey: &Credential) -> String {
    let rp_id = passkey.rp_id();
    let origin = passkey.origin();
    let key = passkey.key();
    let algorithm = key.algorithm();
    let public_key = hex::encode(key.as_bytes());
    format!(
        "{{ rp_id = \"{rp_id}\", origin = \"{origin}\", algorithm = \"{algorithm}\", public_key = \"{public_key}\" }}"
    )
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::certificate::TrustedReviewer;
    use serde::Deserialize;

    use super::*;

    /// The part of an approver's trust file entry that these tests need.
    #[derive(Deserialize)]
    struct Member {
        reviewers: Vec<TrustedReviewer>,
    }

    /// The public key from docs/vectors/passkey.json, in the encoding that a browser returns.
    const KEY: &str = "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEHPJ/JdpZEgikI5wuMk8QT1hVJU\
                       eaKe3u3YMPSOd66uVZ5LfabAEG4gbOOQyTq5ihWl7DiH5X8Mwr7OgDuSDEIw==";

    fn options(origin: &str, key: &str) -> EnrolOptions {
        EnrolOptions {
            person: "ada".parse().expect("a name"),
            origin: origin.to_owned(),
            key: key.to_owned(),
            rp_id: None,
            out: None,
        }
    }

    #[test]
    fn the_printed_entry_is_one_of_a_trust_file() {
        let options = options("https://decide.example.org:8443", KEY);
        let passkey = passkey(&options).expect("a passkey");
        assert_eq!(passkey.rp_id(), "decide.example.org");
        let text = format!(
            "reviewers = [{}]",
            format_trust_entry(&options.person, &passkey)
        );
        let member: Member = toml::from_str(&text).expect("a part of a trust file");
        let reviewer = &member.reviewers[0];
        assert_eq!(
            (reviewer.person.as_str(), reviewer.key),
            ("ada", passkey.identity())
        );
        let identity = passkey.identity().to_string();
        assert!(identity.starts_with(&passkey.digits_to_compare().replace(' ', "")));
    }

    #[test]
    fn every_spelling_of_base64_is_one_key() {
        let origin = "https://decide.example.org";
        let plain = passkey(&options(origin, KEY));
        let url = KEY.replace('+', "-").replace('/', "_");
        assert!(plain.is_ok());
        assert_eq!(passkey(&options(origin, url.trim_end_matches('='))), plain);
        for (origin, key, error) in [
            (origin, &KEY[4..], CredentialError::Key),
            (origin, "no key", CredentialError::Key),
            ("decide.example.org", KEY, CredentialError::Origin),
            ("https://decide.example.org/", KEY, CredentialError::Origin),
            ("http://decide.example.org", KEY, CredentialError::Origin),
        ] {
            assert_eq!(passkey(&options(origin, key)), Err(error), "{origin}");
        }
    }
}
