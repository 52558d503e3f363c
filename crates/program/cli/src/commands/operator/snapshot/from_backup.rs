//! Reads a continuous backup for `bailiwick operator snapshot restore` and `verify`.

use std::path::{Path, PathBuf};

use bailiwick_commands::output::Output;
use bailiwick_daemon::data_lock::DataLock;
use bailiwick_daemon::failure::{Failure, ForFile, WithRemedy};
use bailiwick_daemon::files;
use bailiwick_daemon::runtime::block_on;
use bailiwick_daemon::terminal::note;
use bailiwick_service::backup_key::BackupKey;
use bailiwick_service::config::{BackupSection, VaultConfig};
use bailiwick_types::{ClusterId, Timestamp};
use bailiwick_vault::archive::{Retrieval, Scope, Source, WORK_FOLDER};
use bailiwick_vault::backup::RestoreOptions;
use clap::Args;

use super::{print, verify_files};

/// The options that select a continuous backup.
#[derive(Clone, Debug, Default, Args)]
pub struct BackupOptions {
    /// The private key from `key generate backup`. With it, the snapshots come from the backup
    /// that the section `backup` of --config names.
    #[arg(long, value_name = "FILE", requires = "config")]
    pub backup_key: Option<PathBuf>,
    /// Also read the backup that this configuration names, such as another region's; may be
    /// repeated.
    #[arg(long, value_name = "FILE", requires = "backup_key")]
    pub also_from: Vec<PathBuf>,
    /// The cluster's id, if the backups of several clusters are in one place.
    #[arg(long, value_name = "ID", requires = "backup_key")]
    pub cluster: Option<ClusterId>,
    /// Ignore the part of the backup that is dated after this time (RFC 3339).
    #[arg(long, value_name = "TIME", requires = "backup_key", value_parser = Timestamp::parse_rfc3339)]
    pub until: Option<Timestamp>,
}

/// `bailiwick operator snapshot verify`.
#[derive(Debug, Args)]
pub struct VerifyOptions {
    /// The files.
    #[arg(required_unless_present = "backup_key", value_name = "FILE")]
    pub files: Vec<PathBuf>,
    /// The backup whose restore is rehearsed.
    #[command(flatten)]
    pub backup: BackupOptions,
    /// A vault's configuration, or a file that has only its section `backup`.
    #[arg(long, value_name = "FILE", requires = "backup_key")]
    pub config: Option<PathBuf>,
    /// Keep the backup's snapshot files in this folder. Without it, the command works in a
    /// temporary folder.
    #[arg(long, value_name = "DIR", requires = "backup_key")]
    pub out: Option<PathBuf>,
    /// If the rehearsal passes, store an empty file for each group in the backup, so that `status`
    /// shows when it passed.
    #[arg(long, requires = "backup_key", conflicts_with = "until")]
    pub record: bool,
    /// Also read the backups that the files `backup-*.toml` in this folder name, because only one
    /// region backs up the directory. A backup that cannot be read is left out.
    #[arg(long, value_name = "DIR", requires = "backup_key")]
    pub other_regions: Option<PathBuf>,
}

/// A folder with decrypted snapshots, which is deleted when this is dropped.
pub(super) struct WorkFolder(PathBuf);

impl WorkFolder {
    /// Creates the folder, and replaces any that a killed command has left.
    fn create(path: PathBuf) -> Result<Self, Failure> {
        files::optional(std::fs::remove_dir_all(&path)).for_file(&path)?;
        let mut builder = std::fs::DirBuilder::new();
        std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700)
            .create(&path)
            .for_file(&path)?;
        Ok(Self(path))
    }
}

impl Drop for WorkFolder {
    fn drop(&mut self) {
        if let Err(error) = std::fs::remove_dir_all(&self.0) {
            note(&format!("cannot delete {}: {error}", self.0.display()));
        }
    }
}

impl BackupOptions {
    /// Returns the backup to read, or `None` if no key was given.
    fn source(&self, config: &Path) -> Result<Option<Source>, Failure> {
        let Some(key) = &self.backup_key else {
            return Ok(None);
        };
        let paths = std::iter::once(config).chain(self.also_from.iter().map(PathBuf::as_path));
        Ok(Some(Source {
            sections: paths
                .map(|path| BackupSection::load(path).for_file(path))
                .collect::<Result<_, _>>()?,
            key: BackupKey::read(key).or_usage(
                "cannot use the backup's key",
                "give the private key from `bailiwick key generate backup`",
            )?,
            cluster: self.cluster,
            until: self.until,
        }))
    }

    /// Adds the backup's snapshots to the files of a restore, if a key was given. The files exist
    /// until the returned folder is dropped.
    pub(super) fn add_files(
        &self,
        path: &Path,
        config: &VaultConfig,
        options: &mut RestoreOptions,
    ) -> Result<Option<WorkFolder>, Failure> {
        let Some(source) = self.source(path)? else {
            return Ok(None);
        };
        let what = "nothing was restored";
        let _lock = DataLock::take(&config.data).or_refused(what, "stop the node first")?;
        let work = WorkFolder::create(config.data.join(WORK_FOLDER))?;
        let scope = match &options.nodes {
            Some(nodes) => Scope::NewVault(config.node, nodes),
            None => Scope::StoppedVault(config),
        };
        let retrieval = retrieve(&source, scope, &options.files, &work.0, what)?;
        options.files.extend(retrieval.files);
        Ok(Some(work))
    }
}

fn retrieve(
    source: &Source,
    scope: Scope<'_>,
    given: &[PathBuf],
    work: &Path,
    what: &str,
) -> Result<Retrieval, Failure> {
    let retrieval = block_on(async {
        source.retrieve(scope, given, work).await.map_err(|error| {
            let remedy = "check the key, the backup's folder or bucket, and this machine's disk";
            Failure::refused(what, format!("{error:#}"), remedy)
        })
    })?;
    for line in retrieval.faults.iter().chain(&retrieval.notes) {
        note(&format!("warning: {line}"));
    }
    Ok(retrieval)
}

/// Adds the further regions whose files are in an organisation's folder. Each has its own
/// rehearsal, so its failure does not fail this one.
fn add_other_regions(source: &mut Source, folder: &Path) -> Result<(), Failure> {
    let mut paths = Vec::new();
    for entry in std::fs::read_dir(folder).for_file(folder)? {
        let entry = entry.for_file(folder)?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if name.starts_with("backup-") && name.ends_with(".toml") {
            paths.push(entry.path());
        }
    }

    paths.sort();
    block_on(async {
        for path in paths {
            let added = match BackupSection::load(&path) {
                Ok(section) => source.add_region(section).await,
                Err(error) => Err(error.into()),
            };

            if let Err(error) = added {
                let path = path.display();
                note(&format!("warning: {path} is left out: {error:#}"));
            }
        }

        Ok(())
    })
}

/// Verifies snapshot files, and rehearses the restore of a backup if a key was given.
pub(super) fn verify(options: &VerifyOptions, output: Output) -> Result<(), Failure> {
    let mut source = match &options.config {
        Some(config) => options.backup.source(config)?,
        None => None,
    };
    if let (Some(source), Some(folder)) = (&mut source, &options.other_regions) {
        add_other_regions(source, folder)?;
    }

    let region = source
        .as_ref()
        .and_then(|source| source.sections.first())
        .and_then(|section| section.region.as_ref());
    let (Some(source), Some(region)) = (&source, region) else {
        print(&verify_files(&options.files)?, output);
        return Ok(());
    };

    let temporary;
    let work = match &options.out {
        Some(out) => out,
        None => {
            let name = format!("bailiwick-rehearsal-{}", std::process::id());
            temporary = WorkFolder::create(std::env::temp_dir().join(name))?;
            &temporary.0
        }
    };

    let what = "the backup could not be read";
    let retrieval = retrieve(source, Scope::Region(region), &options.files, work, what)?;
    let files = [options.files.as_slice(), &retrieval.files].concat();
    print(&verify_files(&files)?, output);

    match retrieval.faults.first() {
        None if options.record => block_on(async {
            source.record_rehearsal(&retrieval).await.map_err(|error| {
                let remedy = "check that this machine may write to the backup's folder or bucket";
                Failure::refused(
                    "the rehearsal passed, but was not recorded",
                    format!("{error:#}"),
                    remedy,
                )
            })
        }),
        None => Ok(()),
        Some(fault) => Err(Failure::refused(
            "the backup is not sound",
            fault,
            "the table shows what a restore would reach; `bailiwick status` shows whether the \
             vaults still write backups",
        )),
    }
}
