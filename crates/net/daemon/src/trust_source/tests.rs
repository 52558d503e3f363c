//! Tests which versions of a signed trust file a service accepts, while it runs and when it starts.

use anyhow::Context;
use bailiwick_envelope::SigningKey;
use bailiwick_types::Name;
use tempfile::TempDir;

use super::*;
use crate::access::{Post, TrustedPeople};
use crate::signed_trust::sign;

fn key(seed: u8) -> SigningKey {
    SigningKey::from_bytes(&[seed; 32])
}

fn trust_text_with_clerk(clerk: &str) -> String {
    format!("[[jurisdictions]]\njurisdiction = 'FR'\nclerks = ['{clerk}']\n")
}

/// A machine whose organisation has the key 1.
struct Host(TempDir);

impl Host {
    fn write(&self, text: &str) -> std::io::Result<()> {
        std::fs::write(self.0.path().join("trust.toml"), text)
    }

    /// Starts a service, which cannot work with a file that lists the clerk `wrong`.
    fn start(&self) -> anyhow::Result<(Arc<TrustSource>, String)> {
        let folder = self.0.path();
        let signer = Some(IdentityKey::of(&key(1)));
        let source = TrustSource::open(&folder.join("trust.toml"), &folder.join("data"), signer);
        let obstacles =
            |text: &String| Vec::from_iter(text.contains("wrong").then(|| "unusable".to_owned()));
        let loaded = source.load(|text| Ok(text.to_owned()), obstacles)?;
        Ok((source, loaded.trust))
    }
}

fn has_access(source: &Arc<TrustSource>, clerk: &str) -> bool {
    let clerk: Name = clerk.parse().expect("a name");
    TrustedPeople::from_source(source.clone())
        .now()
        .is_ok_and(|people| people.has(&clerk, Post::Clerk, None))
}

#[test]
fn forged_changed_and_older_files_are_refused_also_after_a_restart() -> anyhow::Result<()> {
    let host = Host(tempfile::tempdir()?);
    let first = sign(&trust_text_with_clerk("eve"), 1, &key(1));
    let second = sign(&trust_text_with_clerk("ada"), 2, &key(1));
    host.write(&trust_text_with_clerk("eve"))?;
    assert!(host.start().is_err(), "there is no signed file at all");

    host.write(&first)?;
    let (source, _) = host.start()?;
    assert_eq!((source.new_version_on_disk(), source.fault()), (None, None));

    host.write(&second)?;
    let version = source
        .new_version_on_disk()
        .context("the second version is offered")?;
    assert_eq!(version.text(), second);

    source.save(&version)?;
    source.confirm(&version);

    for (text, reason) in [
        (trust_text_with_clerk("eve"), "it is not signed"),
        (
            sign(&trust_text_with_clerk("eve"), 3, &key(2)),
            "another organisation",
        ),
        (second.replace("'ada'", "'eve'"), "it was changed"),
        (first.replace("version 1", "version 3"), "it was changed"),
        (first.clone(), "version 1, which is older than version 2"),
        (
            sign(&trust_text_with_clerk("eve"), 2, &key(1)),
            "already signed as version 2",
        ),
    ] {
        host.write(&text)?;
        assert_eq!(source.new_version_on_disk(), None, "{reason}");
        let (restarted, in_use) = host.start()?;
        assert_eq!(in_use, second, "{reason}");

        for source in [&source, &restarted] {
            let fault = source.fault().context(reason)?;
            assert!(
                fault.contains(reason) && fault.contains("stays in force"),
                "{fault}"
            );
            assert!(
                has_access(source, "ada") && !has_access(source, "eve"),
                "{reason}"
            );
        }

        host.write(&second)?;
        for source in [&source, &restarted] {
            assert_eq!(
                (source.new_version_on_disk(), source.fault()),
                (None, None),
                "{reason}"
            );
        }
    }

    Ok(())
}

#[test]
fn a_signed_file_that_cannot_be_used_still_removes_a_person() -> anyhow::Result<()> {
    let host = Host(tempfile::tempdir()?);
    let first = sign(&trust_text_with_clerk("eve"), 1, &key(1));
    host.write(&first)?;
    host.start()?;
    host.write(&sign(&trust_text_with_clerk("wrong"), 2, &key(1)))?;
    let (source, in_use) = host.start()?;
    assert_eq!(in_use, first);
    assert!(
        source.new_version_on_disk().is_some(),
        "the service may try it again"
    );
    host.write(&first)?;
    assert!(!has_access(&source, "eve"));
    Ok(())
}
