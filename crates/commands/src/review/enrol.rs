//! `bailiwick review enrol`: a person's passkey as trust files state it. Needs neither profile nor cluster.
//!
//! Two people run it: the person with what their browser said, and the keeper of the trust file with what was sent to them.
//! The digits that they read to each other fix the key, the name and the page.

use bailiwick_envelope::passkey::{Credential, CredentialError, PasskeyKey};
use bailiwick_service::failure::{Failure, WithRemedy};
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
}

/// Prints the entry, and the digits to compare.
///
/// # Errors
/// [`Failure`] (usage) names what no browser would have given.
pub(super) fn run(options: &EnrolOptions, output: Output) -> Result<(), Failure> {
    let passkey = passkey(options).or_usage(
        format!("could not write {}'s entry for trust files", options.person),
        "copy the whole line from the page on which the passkey was created",
    )?;
    output.fields(&[
        ("compare", passkey.digits_to_compare()),
        ("identity", passkey.identity().to_string()),
        ("passkey", stated(&passkey)),
        ("reviewer", entry(&options.person, &passkey)),
    ]);
    output.say(
        "Compare the digits and letters after `compare` by phone with those on the person's page. If they are the same, add \
         the last line to this member's `reviewers` in every trust file. For the rights panel and caseworkers, add an entry \
         like the one with their key file, but with `passkey = ` and the value above in the place of `key`.",
    );
    Ok(())
}

fn passkey(options: &EnrolOptions) -> Result<Credential, CredentialError> {
    // Scripts write base64 in two alphabets, with and without padding.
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

/// A line of `reviewers` in a trust file.
fn entry(person: &Name, passkey: &Credential) -> String {
    format!("{{ person = \"{person}\", passkey = {} }}", stated(passkey))
}

/// What every entry with a passkey has.
fn stated(passkey: &Credential) -> String {
    let (rp_id, origin, key) = (passkey.rp_id(), passkey.origin(), passkey.key());
    let (algorithm, public_key) = (key.algorithm(), hex::encode(key.as_bytes()));
    format!(
        "{{ rp_id = \"{rp_id}\", origin = \"{origin}\", algorithm = \"{algorithm}\", public_key = \"{public_key}\" }}"
    )
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::certificate::TrustedReviewer;
    use serde::Deserialize;

    use super::*;

    /// A member in a trust file, as far as this is about it.
    #[derive(Deserialize)]
    struct Member {
        reviewers: Vec<TrustedReviewer>,
    }

    /// The public key of docs/vectors/passkey.json as a browser gives it.
    const KEY: &str = "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEHPJ/JdpZEgikI5wuMk8QT1hVJU\
                       eaKe3u3YMPSOd66uVZ5LfabAEG4gbOOQyTq5ihWl7DiH5X8Mwr7OgDuSDEIw==";

    fn options(origin: &str, key: &str) -> EnrolOptions {
        EnrolOptions {
            person: "ada".parse().expect("a name"),
            origin: origin.to_owned(),
            key: key.to_owned(),
            rp_id: None,
        }
    }

    #[test]
    fn the_printed_entry_is_one_of_a_trust_file() {
        let options = options("https://decide.example.org:8443", KEY);
        let passkey = passkey(&options).expect("a passkey");
        assert_eq!(passkey.rp_id(), "decide.example.org");
        let text = format!("reviewers = [{}]", entry(&options.person, &passkey));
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
