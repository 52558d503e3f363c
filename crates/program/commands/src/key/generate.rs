//! `bailiwick key generate`: generates a key pair. Needs no cluster.

use std::path::{Path, PathBuf};

use bailiwick_casework::keys::{
    RecipientCard, generate_panel_key, generate_recipient_key, generate_signing_key,
};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_envelope::sha256;
use bailiwick_service::backup_key::{self, BackupKey};
use bailiwick_types::{Digest, Name, Region};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use clap::{Args, ValueEnum};

use crate::output::Output;

/// `bailiwick key generate`.
#[derive(Clone, Debug, Args)]
pub struct GenerateOptions {
    /// The kind of key.
    pub kind: KeyKind,
    /// The new file for the private key.
    #[arg(long, value_name = "FILE")]
    pub out: PathBuf,
    /// The recipient's id, for its card.
    #[arg(long)]
    pub name: Option<Name>,
    /// The PEM certificate that vouches for a recipient's key.
    #[arg(long, value_name = "FILE")]
    pub certificate: Option<PathBuf>,
    /// The region whose vaults get the backup key's .writer file. Without it, that file works in
    /// every region, so that each region could forge the others' backups.
    #[arg(long)]
    pub region: Option<Region>,
    /// Derive a further region's backup keys from this private key, which also reads their backups.
    #[arg(long, value_name = "FILE", requires = "region")]
    pub from: Option<PathBuf>,
}

/// The kind of a key pair.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum KeyKind {
    /// An approver's or edge's Ed25519 key.
    Identity,
    /// A recipient's X-Wing key; a card with the public half is written beside it.
    Recipient,
    /// A reviewer's Ed25519 key.
    Reviewer,
    /// The rights panel's X-Wing key, to which the reasons for objections are sealed.
    Panel,
    /// The key that reads backups; the vaults' key, which only writes them, is written beside it.
    Backup,
}

/// Generates a key pair, and for a recipient also writes its card.
///
/// # Errors
/// [`Failure`] when a file exists or cannot be written, or a recipient's options are missing.
pub(super) fn run(options: &GenerateOptions, output: Output) -> Result<(), Failure> {
    let out = options.out.as_path();
    if options.kind == KeyKind::Backup {
        let writer = match (&options.region, &options.from) {
            (Some(region), Some(main)) => backup_key::derive(&BackupKey::read(main)?, region, out)?,
            (Some(region), None) => backup_key::generate_for_region(out, region)?,
            (None, _) => backup_key::generate(out)?,
        };

        output.fields(&[
            ("private", out.display().to_string()),
            ("writer", writer.display().to_string()),
        ]);
        return Ok(());
    }

    if options.region.is_some() {
        return Err(Failure::usage(
            "no key was generated",
            "only a backup key belongs to a region",
            "leave out --region and --from",
        ));
    }

    if options.kind != KeyKind::Recipient {
        let key = if options.kind == KeyKind::Panel {
            generate_panel_key(out)?
        } else {
            generate_signing_key(out)?.to_string()
        };
        output.fields(&[("private", out.display().to_string()), ("public", key)]);
        return Ok(());
    }

    let (Some(name), Some(certificate)) = (&options.name, &options.certificate) else {
        return Err(Failure::usage(
            "no recipient key was generated",
            "the recipient's card needs an id, and a certificate for the key",
            "give --name and --certificate",
        ));
    };

    let digest = certificate_digest(certificate)?;
    let key = generate_recipient_key(out)?;
    let card = RecipientCard::new(name.clone(), digest, &key);
    let path = RecipientCard::beside(out);
    let text = toml::to_string(&card).for_file(&path)?;
    std::fs::write(&path, text).for_file(&path)?;
    output.fields(&[
        ("private", out.display().to_string()),
        ("card", path.display().to_string()),
        ("public", key.recipient_hash().to_string()),
    ]);

    Ok(())
}

/// Returns the SHA-256 digest of the DER encoding of the first certificate in a PEM file.
fn certificate_digest(path: &Path) -> Result<Digest, Failure> {
    let text = std::fs::read_to_string(path).for_file(path)?;
    let wrong = || {
        let what = format!("{} is not a PEM certificate", path.display());
        Failure::usage(
            what,
            "it contains no certificate",
            "give the recipient's certificate",
        )
    };

    let begin = "-----BEGIN CERTIFICATE-----";
    let body: String = text
        .split_once(begin)
        .ok_or_else(wrong)?
        .1
        .split_once("-----END CERTIFICATE-----")
        .ok_or_else(wrong)?
        .0
        .split_whitespace()
        .collect();

    BASE64_STANDARD
        .decode(&body)
        .map(|der| sha256(&der))
        .map_err(|_| wrong())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digest_uses_only_the_first_pem_certificate() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("desk-1.pem");
        let digest = |text: &str| {
            std::fs::write(&path, text).expect("written");
            certificate_digest(&path)
        };

        let pem = |body: &str| {
            format!("-----BEGIN CERTIFICATE-----\n{body}\n-----END CERTIFICATE-----\n")
        };
        let own = pem("b3du");

        let issuer = pem("aXNzdWVy");
        for text in [
            format!("{own}{issuer}"),
            format!("\u{feff}{own}"),
            own.replace('\n', "\r\n  "),
            own.replace('\n', ""),
        ] {
            assert_eq!(digest(&text), Ok(sha256(b"own")), "{text:?}");
        }

        let damaged = pem("b3d");
        assert!(digest(&format!("{damaged}{issuer}")).is_err());
    }
}
