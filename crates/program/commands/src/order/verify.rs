//! `bailiwick order verify`: checks the electronic signature on an authority's document against
//! certificates that the user trusts, and shows the signer. An authority checks an answer's signed
//! list of files in the same way. The command works locally, and enters no request.

use std::fs::File;
use std::io::Write;
use std::path::{Path, PathBuf};

use bailiwick_casework::disclose::file_list::{FileList, SIGNATURE};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::optional;
use bailiwick_signature::{
    EarlierRevision, SignatureRefusal, TrustedCertificates, earlier_revisions, unpack, verify,
};
use bailiwick_types::Digest;
use bailiwick_types::seal::{Revocation, VerifiedSignature};
use clap::Args;

use crate::options::instant;
use crate::output::{Output, listed};

/// `bailiwick order verify`.
#[derive(Clone, Debug, Args)]
pub struct VerifyOptions {
    /// The document, exactly as it came. For an answer, give its manifest.json: the files beside it
    /// are then checked too.
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// The signature, if it came in a separate file (.p7s). A signature inside a PDF or a .p7m
    /// file is found automatically.
    #[arg(long, value_name = "FILE")]
    pub signature: Option<PathBuf>,
    /// The certificates that you trust (PEM or DER): the authority's own, or its issuer's. Instead
    /// of a file, you can give the SHA-256 fingerprint of the signer's certificate.
    #[arg(long, value_name = "FILE")]
    pub trusted: PathBuf,
    /// A list of certificates that an issuer has revoked (CRL, in DER or PEM); may be repeated.
    /// Lists that came with the signature are read anyway.
    #[arg(long, value_name = "FILE")]
    pub revoked: Vec<PathBuf>,
    /// When the document arrived (RFC 3339), if not now: a certificate may have expired since.
    #[arg(long, value_name = "TIME")]
    pub received: Option<String>,
    /// Write the document inside a .p7m file to this new file, if its signature is valid.
    #[arg(long, value_name = "FILE", conflicts_with = "signature")]
    pub out: Option<PathBuf>,
}

/// Runs `bailiwick order verify`.
///
/// # Errors
/// [`Failure`] (refused) when the document has no valid signature from a trusted signer.
pub fn run(options: &VerifyOptions, output: Output) -> Result<(), Failure> {
    let file = &options.file;
    let document = std::fs::read(file).for_file(file)?;
    let list = FileList::parse(&document);
    let folder = file
        .parent()
        .filter(|folder| !folder.as_os_str().is_empty())
        .unwrap_or(Path::new("."));

    let detached = match &options.signature {
        Some(file) => Some(std::fs::read(file).for_file(file)?),
        None if list.is_some() => {
            optional(std::fs::read(folder.join(SIGNATURE))).for_file(folder)?
        }
        None => None,
    };

    let mut trusted = read_trusted(&options.trusted)?;
    for file in &options.revoked {
        let list = std::fs::read(file).for_file(file)?;
        trusted.add_revocation_list(&list).for_file(file)?;
    }

    let received = match &options.received {
        Some(text) => instant("received", text)?,
        None => bailiwick_client::now(),
    };

    let unpacked = detached.is_none().then(|| unpack(&document)).flatten();
    let earlier = match detached {
        Some(_) => Vec::new(),
        None => earlier_revisions(unpacked.as_ref().unwrap_or(&document), &trusted, received),
    };

    let verified =
        verify(&document, detached.as_deref(), &trusted, received).map_err(|refusal| {
            let mut why = refusal.to_string();
            for revision in &earlier {
                let signer = &revision.signature.signer;
                let bytes = revision.bytes;
                why += &format!("; {signer} signed an earlier revision, the first {bytes} bytes");
            }

            let what = format!("{} does not count as signed", file.display());
            let remedy = match list {
                Some(_) => "compare --trusted with the fingerprint that the provider has given you, and if it is right, ask for the answer again",
                None => remedy(&refusal),
            };
            Failure::refused(what, why, remedy)
        })?;

    let mut shown: Vec<_> = verified.iter().flat_map(fields).collect();
    shown.extend(
        earlier
            .iter()
            .map(|revision| ("earlier", describe_revision(revision))),
    );

    if let Some(list) = list {
        let others = list.check(folder)?;
        // A recipient's certificate has no issuer that could revoke it.
        shown.retain(|(name, _)| *name != "revoked");
        let names = list.files.iter().map(|file| &file.name);
        shown.push(("unchanged", listed(names, "none")));
        shown.push(("not listed", listed(others, "none")));
        shown.push(("reference", list.reference));
    }

    if let Some(out) = &options.out {
        let mut written = File::create_new(out).for_file(out)?;
        written
            .write_all(unpacked.as_ref().unwrap_or(&document))
            .for_file(out)?;
        shown.push(("document", out.display().to_string()));
    } else if unpacked.is_some() {
        let how = "inside this file: write it out with --out";
        shown.push(("document", how.to_owned()));
    }

    output.fields(&shown);
    Ok(())
}

/// Reads `--trusted`, which is a file with certificates or else a fingerprint.
fn read_trusted(given: &Path) -> Result<TrustedCertificates, Failure> {
    let digits = given.to_string_lossy().replace([':', ' '], "");
    match digits.to_lowercase().parse::<Digest>() {
        Ok(fingerprint) if !given.exists() => {
            Ok(TrustedCertificates::from_signers([fingerprint].into()))
        }
        _ => TrustedCertificates::read(&std::fs::read(given).for_file(given)?).for_file(given),
    }
}

fn describe_revision(revision: &EarlierRevision) -> String {
    format!(
        "{} signed an earlier revision, the first {} bytes, after which {}",
        revision.signature.signer, revision.bytes, revision.addition
    )
}

fn fields(signature: &VerifiedSignature) -> Vec<(&'static str, String)> {
    let mut fields = vec![
        ("signed by", signature.signer.clone()),
        ("certificate", format!("SHA-256 {}", signature.certificate)),
    ];
    if let Some(at) = signature.signed_at {
        fields.push(("signed at", format!("{at}, according to the signer")));
    }
    let revoked = match signature.revocation {
        Revocation::NotRevoked => "no, according to its issuer's current list",
        Revocation::Unknown => "unknown: get its issuer's current list, and give it with --revoked",
    };
    fields.push(("revoked", revoked.to_owned()));
    fields
}

fn remedy(refusal: &SignatureRefusal) -> &'static str {
    match refusal {
        SignatureRefusal::Missing => {
            "give its .p7s file with --signature, or ask the authority for a signed PDF"
        }
        SignatureRefusal::InXml => {
            "ask the authority for a signed PDF instead, or for a .p7s file beside the XML"
        }
        SignatureRefusal::Unsupported(_) => {
            "if it contains a signed PDF, or a document with a .p7s file, take them out and verify \
             those; otherwise ask the authority for a signed PDF"
        }
        SignatureRefusal::Detached => "name the document, and give this file with --signature",
        SignatureRefusal::Malformed
        | SignatureRefusal::Algorithm
        | SignatureRefusal::NoCertificate
        | SignatureRefusal::Purpose(_) => {
            "ask the authority for a signed PDF, or for a .p7s file with its certificate"
        }
        SignatureRefusal::OtherDocument | SignatureRefusal::Outside => {
            "use the file exactly as it arrived, or ask for it again"
        }
        SignatureRefusal::AddedTo(..) => {
            "copy only those bytes with `head --bytes`, and read and verify that copy, or ask for \
             a new file"
        }
        SignatureRefusal::Revoked(_) | SignatureRefusal::RevokedSince(_) => {
            "call the authority at its registered number, and ask for a new signature"
        }
        SignatureRefusal::NotValid(_) => {
            "if the document arrived earlier, say when with --received; if not, ask for a new signature"
        }
        SignatureRefusal::Untrusted(_) | SignatureRefusal::Path(..) => {
            "call the authority at its registered number, and compare its certificate before you add it to --trusted"
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use super::*;
    use crate::output::OutputForm;

    #[test]
    fn failed_verification_says_what_to_ask_for() {
        let folder = tempfile::tempdir().unwrap();
        let keep = |name: &str, text: &str| {
            let file = folder.path().join(name);
            std::fs::write(&file, text).unwrap();
            file
        };

        let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
        let issuer = rcgen::CertificateParams::default().self_signed(&key);
        let mut options = VerifyOptions {
            file: keep("order.xml", "<order/>"),
            signature: None,
            trusted: keep("issuer.pem", &issuer.unwrap().pem()),
            revoked: Vec::new(),
            received: None,
            out: None,
        };

        let output = Output::new(OutputForm::Json);
        let unsigned = run(&options, output).unwrap_err();
        assert!(unsigned.remedy.contains("--signature"), "{unsigned}");

        options.file = keep(
            "signed.xml",
            "<order><Signature xmlns='http://www.w3.org/2000/09/xmldsig#'/></order>",
        );

        let signed_inside = run(&options, output).unwrap_err();
        assert!(signed_inside.remedy.contains(".p7s"), "{signed_inside}");
        options.signature = Some(keep("order.xml.p7s", "no signature"));

        let damaged = run(&options, output).unwrap_err();
        assert!(damaged.why.contains("CMS message"), "{damaged}");
        options.revoked = vec![options.file.clone()];

        let no_list = run(&options, output).unwrap_err();
        assert!(no_list.why.contains("CRL"), "{no_list}");
        options.trusted = options.file.clone();

        let nobody = run(&options, output).unwrap_err();
        assert!(nobody.why.contains("X.509"), "{nobody}");
    }
}
