//! The two keys of a cluster's backups. Vaults have the [`WriterKey`], with which they can write a
//! backup but not read one. The [`BackupKey`] reads backups, and is kept offline.
//!
//! ```text
//! secret   = SHA-256(E("bailiwick/v1/backup/secret", seed of the private key, ""))
//! tag(x)   = SHA-256(E("bailiwick/v1/backup/tag", secret, x))
//! info     = E("backup", object name, part number, whether it is the last part)
//! part     = HPKE(public key, info, tag(info) | data)
//! writer   = hex(secret | public key), and for a region's key a space and the region
//! seed of a region's key = SHA-256(E("bailiwick/v1/backup/region", seed, region))
//! ```
//!
//! # Security
//! Anyone with the public key can encrypt, so each part starts with a tag that needs the secret.
//! The tag is encrypted, and therefore cannot be copied to other data. A region's vaults share the
//! secret: it keeps out other regions and those who can only write to the target, but not a vault
//! of that region that has been taken over.

use std::fs::OpenOptions;
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use bailiwick_daemon::files;
use bailiwick_envelope::{EncapsulationKey, Encoder, sha256};
use bailiwick_threshold::{DecapsulationKey, hpke};
use bailiwick_types::{Digest, Region};
use zeroize::Zeroizing;

/// The extension of the file with the writer key.
const WRITER_EXTENSION: &str = "writer";
/// The number of bytes before the data in a sealed part: the encapsulated key and the tag.
pub const PART_HEAD_BYTES: usize = hpke::ENCAPSULATED + 32;

/// The place of one encrypted part in a backup. A part can be opened only in its place.
#[derive(Clone, Copy, Debug)]
pub struct PartPlace<'a> {
    /// The name of the object to which the part belongs.
    pub object: &'a str,
    /// The part's number, from 0.
    pub number: u32,
    /// Whether this is the object's last part.
    pub is_last: bool,
}

impl PartPlace<'_> {
    fn info(self) -> Vec<u8> {
        let mut encoder = Encoder::new();
        encoder
            .text("backup")
            .text(self.object)
            .u32(self.number)
            .u8(self.is_last.into());
        encoder.finish()
    }
}

/// The key with which vaults encrypt and authenticate backups.
pub struct WriterKey {
    secret: Zeroizing<[u8; 32]>,
    public: EncapsulationKey,
    region: Option<Region>,
}

bailiwick_types::debug_as!(WriterKey: "WriterKey(redacted)");

impl WriterKey {
    /// Reads the file that [`generate`] wrote beside the private key.
    ///
    /// # Errors
    /// Fails if the file cannot be read, or has another kind of key.
    pub fn read(path: &Path) -> anyhow::Result<Self> {
        let text = std::fs::read_to_string(path)
            .map(Zeroizing::new)
            .with_context(|| format!("cannot read {}", path.display()))?;
        let parse = || {
            let (digits, region) = match text.trim().split_once(' ') {
                Some((digits, region)) => (digits, Some(region.parse().ok()?)),
                None => (text.trim(), None),
            };

            let bytes = Zeroizing::new(hex::decode(digits).ok()?);
            let (secret, public) = bytes.split_first_chunk::<32>()?;
            let public = EncapsulationKey::new(public).ok()?;
            hpke::check_recipient(&public).ok()?;

            let secret = Zeroizing::new(*secret);
            Some(Self {
                secret,
                public,
                region,
            })
        };

        parse().with_context(|| {
            format!(
                "{} is not the .{WRITER_EXTENSION} file from `bailiwick key generate backup`",
                path.display()
            )
        })
    }

    /// Returns the region for which the key was made, or `None` if any region may use it.
    pub fn region(&self) -> Option<&Region> {
        self.region.as_ref()
    }

    /// Returns a value that depends on `message`, and that nobody can compute without this key.
    pub fn tag(&self, message: &[u8]) -> Digest {
        hash_with_secret("bailiwick/v1/backup/tag", &self.secret, message)
    }

    /// Encrypts one part of an object.
    ///
    /// # Errors
    /// Fails if the data is too long for one message.
    pub fn seal(&self, place: PartPlace<'_>, data: &[u8]) -> anyhow::Result<Vec<u8>> {
        let mut part = [&[0; PART_HEAD_BYTES][..], data].concat();
        self.seal_in_place(place, &mut part, 0)?;
        Ok(part)
    }

    /// Works like [`WriterKey::seal`] without a copy. From `start` on, `buffer` has
    /// [`PART_HEAD_BYTES`] unused bytes and then the data. The sealed part replaces both, and is 16
    /// bytes longer.
    ///
    /// # Errors
    /// Fails if the buffer is too short, or the data is too long for one message.
    pub fn seal_in_place(
        &self,
        place: PartPlace<'_>,
        buffer: &mut Vec<u8>,
        start: usize,
    ) -> anyhow::Result<()> {
        let info = place.info();
        let context = hpke::SenderContext::new(&mut bailiwick_random::rng(), &self.public, &info)?;
        buffer
            .get_mut(start + hpke::ENCAPSULATED..start + PART_HEAD_BYTES)
            .context("the buffer has no room for the part's head")?
            .copy_from_slice(&self.tag(&info).0);
        buffer.resize(buffer.len() + hpke::OVERHEAD - hpke::ENCAPSULATED, 0);
        Ok(context.seal_in_place(&mut buffer[start..])?)
    }
}

/// The private key that reads backups.
pub struct BackupKey {
    seed: Zeroizing<[u8; 32]>,
    private: DecapsulationKey,
    writer: WriterKey,
}

bailiwick_types::debug_as!(BackupKey: "BackupKey(redacted)");

impl BackupKey {
    /// Derives both keys from the 32 bytes in the private key's file.
    pub fn from_seed(seed: &[u8; 32]) -> Self {
        let private = DecapsulationKey::from_bytes(seed);
        let writer = WriterKey {
            secret: Zeroizing::new(hash_with_secret("bailiwick/v1/backup/secret", seed, &[]).0),
            public: private.encapsulation_key(),
            region: None,
        };
        Self {
            seed: Zeroizing::new(*seed),
            private,
            writer,
        }
    }

    /// Derives the keys of one region, from which no other region's keys can be computed.
    #[must_use]
    pub fn for_region(&self, region: &Region) -> Self {
        let name = region.as_str().as_bytes();
        let seed =
            Zeroizing::new(hash_with_secret("bailiwick/v1/backup/region", &self.seed, name).0);
        let mut key = Self::from_seed(&seed);
        key.writer.region = Some(region.clone());
        key
    }

    /// Reads the private key's file.
    ///
    /// # Errors
    /// Fails if the file cannot be read, or has another kind of key.
    pub fn read(path: &Path) -> anyhow::Result<Self> {
        ensure!(
            WriterKey::read(path).is_err(),
            "{} is the vaults' key, which cannot read a backup",
            path.display()
        );
        Ok(Self::from_seed(&*files::read_secret(path)?))
    }

    /// Returns the key that belongs on the vaults.
    pub fn writer(&self) -> &WriterKey {
        &self.writer
    }

    /// Decrypts one part of an object. Returns `None` if it was changed, belongs in another place,
    /// or was not sealed with this key's [`WriterKey`].
    pub fn open(&self, place: PartPlace<'_>, sealed: &[u8]) -> Option<Vec<u8>> {
        let info = place.info();
        let plaintext = hpke::open(&self.private, &info, sealed).ok()?;
        let (tag, data) = plaintext.split_first_chunk::<32>()?;
        // Comparing hashes keeps the comparison's duration from revealing the tag.
        (sha256(tag) == sha256(&self.writer.tag(&info).0)).then(|| data.to_vec())
    }
}

/// Generates a private key in the new file `private`, and writes a writer key for any region beside
/// it. Returns the path of the writer key.
///
/// # Errors
/// Fails if either file exists or cannot be written.
pub fn generate(private: &Path) -> anyhow::Result<PathBuf> {
    let key = random_key();
    write_files(private, &key, &key.writer)
}

/// Works like [`generate`], but the writer key is that of one region.
///
/// # Errors
/// Fails if either file exists or cannot be written.
pub fn generate_for_region(private: &Path, region: &Region) -> anyhow::Result<PathBuf> {
    let key = random_key();
    write_files(private, &key, &key.for_region(region).writer)
}

/// Derives a region's private key into the new file `private`, and writes its writer key beside it.
/// Returns the path of the writer key.
///
/// # Errors
/// Fails if either file exists or cannot be written.
pub fn derive(main: &BackupKey, region: &Region, private: &Path) -> anyhow::Result<PathBuf> {
    let key = main.for_region(region);
    write_files(private, &key, &key.writer)
}

fn random_key() -> BackupKey {
    let mut seed = Zeroizing::new([0; 32]);
    bailiwick_random::fill(seed.as_mut_slice());
    BackupKey::from_seed(&seed)
}

fn write_files(private: &Path, key: &BackupKey, writer: &WriterKey) -> anyhow::Result<PathBuf> {
    let path = private.with_extension(WRITER_EXTENSION);
    ensure!(
        path != private,
        "the private key's name must not end in .{WRITER_EXTENSION}"
    );
    ensure!(!path.exists(), "{} exists already", path.display());

    files::write_secret(private, &key.seed)?;
    let secret = Zeroizing::new(hex::encode(writer.secret.as_slice()));
    let public = hex::encode(writer.public.as_bytes());
    let region = writer.region().map(|region| format!(" {region}"));
    let write = || {
        let mut options = OpenOptions::new();
        let mut file = options
            .write(true)
            .create_new(true)
            .mode(0o600)
            .open(&path)?;
        writeln!(
            file,
            "{}{public}{}",
            *secret,
            region.as_deref().unwrap_or("")
        )?;
        file.sync_all()?;

        files::sync_parent(&path)
    };

    write().with_context(|| format!("cannot write {}", path.display()))?;
    Ok(path)
}

fn hash_with_secret(purpose: &str, secret: &[u8; 32], message: &[u8]) -> Digest {
    // The buffer must not grow, because that would leave a copy of the secret behind.
    let mut encoder = Encoder::with_capacity(128 + message.len());
    encoder.text(purpose).bytes(secret).bytes(message);
    sha256(&Zeroizing::new(encoder.finish()))
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLACE: PartPlace<'_> = PartPlace {
        object: "FR/1.base",
        number: 3,
        is_last: false,
    };

    #[test]
    fn a_part_opens_only_in_its_place_and_only_if_a_vault_sealed_it() {
        let folder = tempfile::tempdir().expect("a folder");
        let private = folder.path().join("backup.key");
        let path = generate(&private).expect("generated");
        assert!(generate(&private).is_err(), "no key is overwritten");
        assert!(WriterKey::read(&private).is_err() && BackupKey::read(&path).is_err());

        let writer = WriterKey::read(&path).expect("read");
        let key = BackupKey::read(&private).expect("read");
        let sealed = writer.seal(PLACE, b"rows").expect("sealed");
        assert_eq!(key.open(PLACE, &sealed), Some(b"rows".to_vec()));

        let object = "DE/1.base";
        let number = 4;
        let is_last = true;
        for other in [
            PartPlace { object, ..PLACE },
            PartPlace { number, ..PLACE },
            PartPlace { is_last, ..PLACE },
        ] {
            assert_eq!(key.open(other, &sealed), None, "{other:?}");
        }

        assert_eq!(BackupKey::from_seed(&[1; 32]).open(PLACE, &sealed), None);

        let only_public = WriterKey {
            secret: Zeroizing::new([0; 32]),
            public: writer.public,
            region: None,
        };
        let forged = only_public.seal(PLACE, b"rows").expect("sealed");
        assert_eq!(key.open(PLACE, &forged), None);
    }

    #[test]
    fn a_regions_keys_neither_write_nor_read_for_another_region() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let [main_path, us_path] = ["backup.key", "us.key"].map(|name| folder.path().join(name));
        let eu: Region = "eu".parse()?;
        let us: Region = "us".parse()?;
        let eu_writer = WriterKey::read(&generate_for_region(&main_path, &eu)?)?;
        let main = BackupKey::read(&main_path)?;
        let us_writer = WriterKey::read(&derive(&main, &us, &us_path)?)?;
        assert_eq!(
            (eu_writer.region(), us_writer.region()),
            (Some(&eu), Some(&us))
        );

        let sealed = [
            eu_writer.seal(PLACE, b"rows")?,
            us_writer.seal(PLACE, b"rows")?,
        ];
        let opens = |key: &BackupKey| {
            sealed
                .each_ref()
                .map(|part| key.open(PLACE, part).is_some())
        };
        assert_eq!(opens(&main.for_region(&eu)), [true, false]);
        assert_eq!(opens(&main.for_region(&us)), [false, true]);
        assert_eq!(opens(&BackupKey::read(&us_path)?), [false, true]);
        assert_eq!(opens(&main), [false, false]);
        Ok(())
    }
}
