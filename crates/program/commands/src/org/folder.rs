//! An organisation's folder on its administrator's machine.
//!
//! ```text
//! private/         organisation.key, encryption.key, authority.key: they never leave this machine
//! state.toml       the roster, the accepted roster of the other organisation, issued certificates
//! settings.toml    the organisation's own budgets, and the settings of its services
//! register.toml    its own register of authorities, if it has one
//! revocations.pem  the revocation lists of its own issuer, if it has one
//! authority.pem    its certificate authority, for programs that call an edge or a desk
//! <name>.roster    for the other organisation
//! <name>.bundle    for its own machines
//! <name>.courier   if the folder is offline: for the machine that publishes; it is secret
//! <name>.succession, <name>.consent  a new key's request, and this organisation's consent to one
//! backup-<region>.toml  the place of a region's backups, for a rehearsal
//! ```

use std::fs::{File, Permissions};
use std::net::SocketAddr;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use anyhow::Context;
use bailiwick_casework::files::{parse, write_new};
use bailiwick_ceremony::configuration::VAULT_HEALTH_PORT;
use bailiwick_ceremony::{
    Authority, Bundle, CeremonyError, Code, Courier, DEFAULT_SETTINGS, Organisation,
    OrganisationKeys, OwnFiles, State,
};
use bailiwick_daemon::failure::{Failure, FailureKind, ForFile, WithRemedy};
use bailiwick_daemon::files::{self, read_secret, read_signing_key, write_secret};
use bailiwick_daemon::signed_trust;
use bailiwick_daemon::terminal::note;
use bailiwick_policy::Register;
use bailiwick_release_checks::TrustFile;
use bailiwick_service::config::{BackupSection, PublicSection};
use bailiwick_threshold::DecapsulationKey;
use bailiwick_transport::tls::check_loadable;

use super::{courier, earlier_custody};
use crate::output::Output;

const STATE: &str = "state.toml";
const SETTINGS: &str = "settings.toml";
/// The lines with which a new provider's settings begin.
pub const PROVIDER_SETTINGS: &str = "\
# Your first jurisdiction also keeps the records of all countries that have no policy.
# To turn them away, put unserved = \"refuse\" here or into the table [edge].
unserved = \"unknown\"

";
const REGISTER: &str = "register.toml";
const SIGNING_KEY: &str = "private/organisation.key";
const ENCRYPTION_KEY: &str = "private/encryption.key";
const AUTHORITY_KEY: &str = "private/authority.key";
const AUTHORITY: &str = "authority.pem";
const REVOCATIONS: &str = "revocations.pem";
/// The file whose presence says that the organisation's key has named a new one.
const HANDED_OVER: &str = "handed-over";

/// An organisation's folder, locked against other commands.
pub struct OrgFolder {
    path: PathBuf,
    /// The organisation. Changes take effect with [`OrgFolder::save`] or [`OrgFolder::write`].
    pub organisation: Organisation,
    /// The organisation's own files.
    pub own: OwnFiles,
    /// Whether signing has added to the settings in `own`.
    has_added_settings: bool,
    _lock: File,
}

/// A signed roster and bundle that are checked, but not written yet.
pub struct Signed {
    roster: String,
    bundle: Option<String>,
    courier: Option<Courier>,
    /// The name and text of each region's backup file.
    backups: Vec<(PathBuf, String)>,
}

impl OrgFolder {
    /// Writes a new organisation's keys and first files.
    ///
    /// # Errors
    /// Fails if the folder already holds an organisation, or cannot be written.
    pub fn create(path: &Path, organisation: Organisation) -> Result<Self, Failure> {
        let mut settings = DEFAULT_SETTINGS.to_owned();
        if organisation.roster().is_provider() {
            settings.insert_str(0, PROVIDER_SETTINGS);
        }
        let own = OwnFiles {
            settings,
            ..OwnFiles::default()
        };
        Self::create_with(path, organisation, own)
    }

    /// Works like [`OrgFolder::create`], and writes those of the files `own` that the folder lacks.
    pub(super) fn create_with(
        path: &Path,
        organisation: Organisation,
        own: OwnFiles,
    ) -> Result<Self, Failure> {
        if path.join(STATE).exists() || path.join(SIGNING_KEY).exists() {
            return Err(Failure::usage(
                "no organisation was created",
                format!("{} already holds one", path.display()),
                "keep it, because all its machines depend on its keys; choose another --dir",
            ));
        }

        files::create_private_folder(&path.join("private")).for_file(path)?;
        let keys = organisation.keys();
        write_secret(&path.join(SIGNING_KEY), keys.signing.as_bytes()).for_file(path)?;
        write_secret(&path.join(ENCRYPTION_KEY), &keys.encryption.to_bytes()).for_file(path)?;
        if let Some(authority) = &keys.authority {
            let key = authority.private_key();
            write_new(&path.join(AUTHORITY_KEY), key.as_bytes())?;
        }

        for private in ["private", SIGNING_KEY, ENCRYPTION_KEY, AUTHORITY_KEY] {
            files::optional(files::give_to_folder_owner(&path.join(private))).for_file(path)?;
        }

        for (name, text) in [
            (SETTINGS, Some(own.settings)),
            (REGISTER, own.register),
            (REVOCATIONS, own.revocations),
        ] {
            if let Some(text) = text.filter(|_| !path.join(name).exists()) {
                write_public(&path.join(name), &text)?;
            }
        }

        write_public(&path.join(AUTHORITY), &organisation.roster().authority)?;
        let folder = Self {
            path: path.to_owned(),
            organisation,
            own: own_files(path)?,
            has_added_settings: false,
            _lock: lock(path)?,
        };
        folder.save()?;

        Ok(folder)
    }

    /// Returns whether a folder holds an organisation.
    pub(super) fn exists(path: &Path) -> bool {
        path.join(STATE).exists()
    }

    /// Opens an organisation's folder.
    ///
    /// # Errors
    /// Fails if the folder holds no organisation, or one of its files is damaged.
    pub fn open(path: &Path) -> Result<Self, Failure> {
        if !Self::exists(path) {
            return Err(Failure::usage(
                format!("{} is not an organisation's folder", path.display()),
                format!("it has no {STATE}"),
                "give the folder with --dir, or create one with `bailiwick org init`",
            ));
        }

        let lock = lock(path)?;
        let state: State = parse(&path.join(STATE), |text| toml::from_str(text))?;
        let authority = read_optional(&path.join(AUTHORITY_KEY))?
            .map(|key| Authority::load(state.authority(), &key))
            .transpose()
            .for_file(path.join(AUTHORITY_KEY))?;

        let seed = read_secret(&path.join(ENCRYPTION_KEY)).for_file(path)?;
        let keys = OrganisationKeys {
            signing: read_signing_key(&path.join(SIGNING_KEY)).for_file(path)?,
            encryption: DecapsulationKey::from_bytes(&seed),
            authority,
        };

        Ok(Self {
            path: path.to_owned(),
            organisation: Organisation::restore(keys, state).for_file(path)?,
            own: own_files(path)?,
            has_added_settings: false,
            _lock: lock,
        })
    }

    /// Returns the subfolder that only the administrator may read.
    pub(super) fn private(&self) -> PathBuf {
        self.path.join("private")
    }

    /// Returns the path of the file `<organisation>.<kind>`.
    pub(super) fn document_path(&self, kind: &str) -> PathBuf {
        let name = &self.organisation.roster().organisation;
        self.path.join(format!("{name}.{kind}"))
    }

    /// Writes the file `<organisation>.<kind>`, and returns its path for the user.
    pub(super) fn write_document(&self, kind: &str, text: &str) -> Result<String, Failure> {
        let path = self.document_path(kind);
        write_public(&path, text)?;
        Ok(path
            .strip_prefix(".")
            .unwrap_or(&path)
            .display()
            .to_string())
    }

    /// Stops this folder from signing further changes, which the new folder with this code would
    /// lack.
    pub(super) fn hand_over(&self, code: &Code) -> Result<(), Failure> {
        write_public(&self.path.join(HANDED_OVER), &format!("{code}\n"))
    }

    /// Saves the organisation's state.
    ///
    /// # Errors
    /// Fails if the file cannot be written.
    pub fn save(&self) -> Result<(), Failure> {
        let path = self.path.join(STATE);
        let text = toml::to_string(self.organisation.state()).for_file(&path)?;
        // The timer for revocation lists runs as the folder's owner, and the administrator may be
        // root.
        files::replace(&path, text.as_bytes())
            .and_then(|()| files::give_to_folder_owner(&path))
            .for_file(&path)
    }

    /// Signs the next roster and bundle, and checks that services would accept the trust file, the
    /// certificate authorities and the revocation lists.
    ///
    /// # Errors
    /// Fails if the roster or the organisation's own files break a rule.
    pub fn sign(&mut self) -> Result<Signed, Failure> {
        let what = "nothing was changed";
        if let Some(code) = read_optional(&self.path.join(HANDED_OVER))? {
            return Err(Failure::refused(
                what,
                format!("this key has handed over to the key {}", code.trim()),
                format!(
                    "make the change in the new key's folder; if that one will never take over, \
                     delete the file {HANDED_OVER}"
                ),
            ));
        }

        self.ensure_ready_to_sign(what)?;
        if let Some(register) = &self.own.register {
            Register::parse(register).or_usage(what, "correct the register of authorities")?;
        }

        let published = self
            .organisation
            .publish(
                &self.own,
                bailiwick_client::now(),
                &mut bailiwick_random::rng(),
            )
            .map_err(refusal(what))?;

        for roster in std::iter::once(self.organisation.roster()).chain(self.organisation.peer()) {
            check_loadable(&roster.authority, roster.revocations.as_deref()).map_err(|reason| {
                let name = &roster.organisation;
                Failure::refused(
                    what,
                    format!("services cannot load the authority or the list of {name}: {reason}"),
                    "that organisation must correct the files of its issuer",
                )
            })?;
        }

        let key = &self.organisation.keys().signing;
        let mut signed = Signed {
            roster: published.roster,
            bundle: None,
            courier: None,
            backups: Vec::new(),
        };

        if let Some(mut bundle) = published.bundle {
            let last = self.document_path("bundle");
            self.has_added_settings |=
                earlier_custody::record(&last, &mut bundle, &mut self.own.settings)?;

            let remedy = format!("correct the change, or {SETTINGS}");
            TrustFile::parse(&bundle.trust).or_usage(what, remedy)?;
            for (region, text) in &bundle.backups {
                let remedy = format!("correct [backup.{region}] in {SETTINGS}");
                BackupSection::check_text(text, Path::new(SETTINGS)).or_usage(what, remedy)?;
                let name = format!("backup-{region}.toml");
                signed.backups.push((name.into(), text.clone()));
            }

            check_public_log(&bundle).or_usage(what, format!("correct [public] in {SETTINGS}"))?;
            bundle.trust = signed_trust::sign(&bundle.trust, bundle.version(), key);
            if bundle.peer_file.is_none() {
                let name = &bundle.peer.organisation;
                note(&format!(
                    "warning: your machines cannot check what this bundle says about {name}; run \
                     `bailiwick org trust {name}.roster` once more"
                ));
            }

            let text = bundle.sign(key).map_err(refusal(what))?;
            let now = bailiwick_client::now();
            let rng = &mut bailiwick_random::rng();
            signed.courier = self
                .organisation
                .make_courier(&text, now, rng)
                .map_err(refusal(what))?;
            signed.bundle = Some(text);
        }

        Ok(signed)
    }

    /// Saves the state, writes the roster and the bundle, and prints the result.
    ///
    /// # Errors
    /// Fails if a file cannot be written.
    pub fn write(&self, signed: &Signed, output: Output) -> Result<(), Failure> {
        if let Some(register) = &self.own.register {
            write_public(&self.path.join(REGISTER), register)?;
        }
        if self.has_added_settings {
            write_public(&self.path.join(SETTINGS), &self.own.settings)?;
        }

        for (name, text) in &signed.backups {
            write_public(&self.path.join(name), text)?;
        }

        // The state comes before the signed files, so that no version is ever signed twice.
        self.save()?;
        let roster = self.organisation.roster();
        write_public(&self.path.join(AUTHORITY), &roster.authority)?;

        let mut fields = vec![("version", roster.version.to_string())];
        for (kind, text) in [
            ("roster", Some(&signed.roster)),
            ("bundle", signed.bundle.as_ref()),
        ] {
            if let Some(text) = text {
                fields.push((kind, self.write_document(kind, text)?));
            }
        }

        let path = self.document_path(courier::EXTENSION);
        if let Some(courier) = &signed.courier {
            let bytes = courier.to_bytes().for_file(&path)?;
            files::replace(&path, &bytes).for_file(&path)?;
            let shown = path.strip_prefix(".").unwrap_or(&path).display();
            fields.push(("courier", format!("{shown}, until {}", courier.ends())));
            note("no change takes effect through the courier until its machine has the new file");
        } else {
            files::optional(std::fs::remove_file(&path)).for_file(&path)?;
        }

        if let Some(rosters) = self.organisation.rosters() {
            fields.push(("digest", rosters.digest().to_string()));
        }

        fields.extend(roster.missing().into_iter().map(|line| ("missing", line)));
        if let Some(peer) = self.organisation.peer().filter(|_| signed.bundle.is_none()) {
            let name = &peer.organisation;
            let line = format!("the pseudonym keys, which come with the next roster of {name}");
            fields.push(("missing", line));
        }

        let step = self.organisation.next_succession_step();
        fields.extend(step.map(|step| ("next", step.to_owned())));
        output.fields(&fields);
        Ok(())
    }

    /// Signs and writes the next roster and bundle.
    ///
    /// # Errors
    /// Fails as [`OrgFolder::sign`] and [`OrgFolder::write`] do.
    pub fn publish(&mut self, output: Output) -> Result<(), Failure> {
        let signed = self.sign()?;
        self.write(&signed, output)
    }
}

/// Returns a function that turns a refusal of the set-up into the failure of the action `what`.
pub(crate) fn refusal(what: &str) -> impl FnOnce(CeremonyError) -> Failure {
    move |error| {
        let kind = match error {
            CeremonyError::Malformed { .. } => FailureKind::Usage,
            _ => FailureKind::Refused,
        };
        Failure::new(kind, what, error.to_string(), error.remedy())
    }
}

/// Replaces a file that holds no secret, and lets all users read it.
pub(crate) fn write_public(path: &Path, text: &str) -> Result<(), Failure> {
    files::replace(path, text.as_bytes())
        .and_then(|()| std::fs::set_permissions(path, Permissions::from_mode(0o644)))
        .for_file(path)
}

/// Checks that the vaults can start with a bundle's section `[public]`.
fn check_public_log(bundle: &Bundle) -> anyhow::Result<()> {
    let Some(table) = bundle.services.public.clone() else {
        return Ok(());
    };

    let public: PublicSection = toml::Table::try_from(table)?.try_into()?;
    public.check(Path::new(SETTINGS))?;
    let Ok(listen) = public.listen.parse::<SocketAddr>() else {
        anyhow::bail!("public.listen: expected an IP address with a port, such as 0.0.0.0:7431");
    };

    let port = listen.port();
    let suffix = format!(":{port}");
    anyhow::ensure!(
        port != VAULT_HEALTH_PORT
            && !bundle
                .own
                .vaults()
                .iter()
                .any(|vault| vault.address.ends_with(&suffix)),
        "public.listen: a vault already listens on port {port}"
    );
    Ok(())
}

fn own_files(path: &Path) -> Result<OwnFiles, Failure> {
    let settings = path.join(SETTINGS);
    Ok(OwnFiles {
        settings: std::fs::read_to_string(&settings).for_file(&settings)?,
        register: read_optional(&path.join(REGISTER))?,
        revocations: read_optional(&path.join(REVOCATIONS))?,
    })
}

pub(super) fn read_optional(path: &Path) -> Result<Option<String>, Failure> {
    files::optional(std::fs::read_to_string(path)).for_file(path)
}

fn lock(path: &Path) -> anyhow::Result<File> {
    let named = || format!("cannot lock {}", path.display());
    let file = File::open(path.join("private")).with_context(named)?;
    file.lock().with_context(named)?;
    Ok(file)
}
