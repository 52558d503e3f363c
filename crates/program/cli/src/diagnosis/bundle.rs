//! Writes the bundle of `operator debug`: a folder of diagnostic files that is safe to share.
//!
//! The bundle contains no personal identifiers, keys or records. Configurations are stripped of
//! comments and refer to secrets only by path. Data folders are listed but never copied. Only the
//! end of each log file is included, with IP addresses and phone numbers removed.

use std::io::{Read, Seek, SeekFrom};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use bailiwick_casework::files::write_new;
use bailiwick_client::Cluster;
use bailiwick_client::operator::Operator;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::probe::get;
use futures::future::LocalBoxFuture;
use serde::Serialize;

use super::scrub::Scrubber;
use super::service::ServiceFile;
use super::{Finding, of_service};

/// The number of bytes to include from the end of each log file.
const LOG_BYTES: u64 = 1 << 20;
/// The maximum number of files listed from a data folder.
const LISTED_FILES: usize = 10_000;
/// The paths to fetch from a running service's health listener, each with its file name in the
/// bundle.
const PAGES: [(&str, &str); 3] = [
    ("/v1/sys/health", "health.json"),
    ("/readyz", "readyz.txt"),
    ("/metrics", "metrics.txt"),
];
/// The text of the bundle's `README.txt`.
const README: &str = "\
A bundle of `bailiwick operator debug`. It holds no identifier of a person, no key and no record:
configurations without comments, secrets named by their paths only, data folders listed and never
copied, the ends of logs without addresses and numbers that are not the cluster's own.
Read it before you hand it on.
";

/// One file in the folder of diagnostic files that `operator debug` writes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Entry {
    /// The file's path within the folder of diagnostic files.
    pub file: String,
    /// The file's size in bytes.
    pub bytes: u64,
}

/// A folder of diagnostic files (a bundle) that `operator debug` is writing.
pub struct Bundle {
    root: PathBuf,
    scrubber: Scrubber,
    entries: Vec<Entry>,
}

impl Bundle {
    /// Creates the bundle's folder, readable only by its owner.
    ///
    /// # Errors
    /// [`Failure`] (usage) when the folder already exists or cannot be created.
    pub fn create(root: &Path, services: &[ServiceFile]) -> Result<Self, Failure> {
        std::fs::DirBuilder::new()
            .mode(0o700)
            .create(root)
            .for_file(root)?;

        let mut own: Vec<String> = Vec::new();
        for service in services {
            own.extend(service.listen().map(str::to_owned));
            own.push(service.health().to_owned());
            own.extend(service.peers().into_iter().map(|peer| peer.address));
        }

        let mut bundle = Self {
            root: root.to_owned(),
            scrubber: Scrubber::sparing(own.iter().map(String::as_str)),
            entries: Vec::new(),
        };
        bundle.write("README.txt", README)?;
        Ok(bundle)
    }

    /// Returns the diagnostic files that have been written so far.
    pub fn entries(&self) -> &[Entry] {
        &self.entries
    }

    /// Adds a local service's configuration, diagnosis, file listing and health pages to the
    /// bundle, and returns the diagnosis.
    ///
    /// # Errors
    /// [`Failure`] when the bundle cannot be written.
    pub fn add_service<'a>(
        &'a mut self,
        service: &'a ServiceFile,
    ) -> LocalBoxFuture<'a, Result<Vec<Finding>, Failure>> {
        Box::pin(async move {
            let name = service.name().to_string();
            let folder = self.root.join(&name);
            std::fs::DirBuilder::new()
                .mode(0o700)
                .create(&folder)
                .for_file(&folder)?;

            let configuration = service.to_toml();
            self.write(&format!("{name}/configuration.toml"), &configuration)?;
            let findings = of_service(service).await;
            self.write_json(&format!("{name}/diagnosis.json"), &findings)?;
            self.write(&format!("{name}/files.txt"), &listing(service.data()))?;

            for (page, file) in PAGES {
                let text = match get(service.health(), page).await {
                    Ok((_, body)) => body,
                    Err(error) => format!("not answered: {error:#}\n"),
                };
                self.write(&format!("{name}/{file}"), &text)?;
            }

            Ok(findings)
        })
    }

    /// Adds the end of a log file, with IP addresses and phone numbers removed.
    ///
    /// # Errors
    /// [`Failure`] when the log cannot be read or the bundle cannot be written.
    pub fn add_log(&mut self, log: &Path) -> Result<(), Failure> {
        let tail = tail(log).for_file(log)?;
        let name = log
            .file_name()
            .map(|name| name.to_string_lossy().into_owned())
            .unwrap_or_default();
        let number = self.entries.len();
        let file = format!("log-{number}-{name}");
        let clean = self.scrubber.scrub(&tail);
        self.write(&file, &clean)
    }

    /// Adds the status of the whole cluster. If the cluster does not answer, the error is written
    /// to the bundle instead.
    ///
    /// # Errors
    /// [`Failure`] when the bundle cannot be written.
    pub fn add_cluster<'a>(
        &'a mut self,
        cluster: &'a Cluster,
    ) -> LocalBoxFuture<'a, Result<(), Failure>> {
        Box::pin(async move {
            match cluster.describe().await {
                Ok(description) => self.write_json("cluster.json", &description)?,
                Err(error) => self.write("cluster.txt", &format!("not answered: {error}\n"))?,
            }

            match Operator::new(cluster.clone()).status().await {
                Ok(nodes) => {
                    let nodes: Vec<_> = nodes
                        .into_iter()
                        .map(|(node, status)| (node, status.map_err(|error| error.to_string())))
                        .collect();
                    self.write_json("status.json", &nodes)
                }
                Err(error) => self.write("status.txt", &format!("not answered: {error}\n")),
            }
        })
    }

    fn write_json(&mut self, file: &str, value: &impl Serialize) -> Result<(), Failure> {
        let text = serde_json::to_string_pretty(value)
            .map_err(|error| anyhow::anyhow!("cannot write {file} as JSON: {error}"))?;
        self.write(file, &text)
    }

    fn write(&mut self, file: &str, text: &str) -> Result<(), Failure> {
        let path = self.root.join(file);
        write_new(&path, text.as_bytes())?;
        self.entries.push(Entry {
            file: file.to_owned(),
            bytes: text.len() as u64,
        });
        Ok(())
    }
}

/// Reads the end of a log file, starting at a line boundary.
fn tail(log: &Path) -> std::io::Result<String> {
    let mut file = std::fs::File::open(log)?;
    let begin = file.metadata()?.len().saturating_sub(LOG_BYTES);
    file.seek(SeekFrom::Start(begin))?;
    let mut bytes = Vec::new();
    file.take(LOG_BYTES).read_to_end(&mut bytes)?;
    let text = String::from_utf8_lossy_owned(bytes);
    if begin == 0 {
        return Ok(text);
    }
    Ok(text
        .split_once('\n')
        .map_or(String::new(), |(_, whole)| whole.to_owned()))
}

/// Lists the names and sizes of the files in a data folder, but not their content.
fn listing(data: &Path) -> String {
    let mut lines = Vec::new();
    let mut folders = vec![data.to_owned()];
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(&folder).into_iter().flatten().flatten() {
            let path = entry.path();
            if path.is_dir() {
                folders.push(path);
                continue;
            }

            let bytes = entry.metadata().map_or(0, |metadata| metadata.len());
            let shown = path.strip_prefix(data).unwrap_or(&path).display();
            lines.push(format!("{bytes:>14}  {shown}"));
            if lines.len() >= LISTED_FILES {
                folders.clear();
                break;
            }
        }
    }

    lines.sort_by(|left, right| left[16..].cmp(&right[16..]));
    lines.join("\n") + "\n"
}
