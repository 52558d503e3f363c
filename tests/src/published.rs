//! Builds a published audit log without a cluster: leaves, test keys, and the folder of files that
//! a vault would serve.

use std::io::Write;
use std::path::Path;

use anyhow::Context;
use bailiwick_client::mirror::LogFolder;
use bailiwick_tlog::tiles::{TILE_WIDTH, bundle_to_bytes};
use bailiwick_tlog::{
    Checkpoint, LogPolicy, NoteVerifier, SignedCheckpoint, Tile, TileKind, TreeEdge, cosign,
    leaf_hash, sign_checkpoint,
};
use ed25519_dalek::SigningKey;
use flate2::Compression;
use flate2::write::GzEncoder;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

/// The log's origin.
pub const ORIGIN: &str = "log.example/FR";
/// The log's witnesses, two of which must cosign.
pub const WITNESSES: [&str; 3] = ["first.example", "second.example", "third.example"];

fn key(number: u8) -> SigningKey {
    SigningKey::from_bytes(&[number; 32])
}

/// Returns the text of a log policy that trusts this log and its witnesses.
///
/// # Errors
/// Fails only if `ORIGIN` or one of `WITNESSES` is not a valid name.
pub fn policy_text() -> anyhow::Result<String> {
    let log = NoteVerifier::ed25519(ORIGIN, key(1).verifying_key())?;
    let mut text = format!("log {log}\n");
    for (number, name) in (2..).zip(WITNESSES) {
        let witness = NoteVerifier::cosigner(name, key(number).verifying_key())?;
        text += &format!("witness {name} {witness}\n");
    }
    Ok(text
        + &format!(
            "group all-three 2 {}\nquorum all-three\n",
            WITNESSES.join(" ")
        ))
}

/// Returns the parsed log policy that trusts this log.
///
/// # Errors
/// Fails in the same cases as [`policy_text`].
pub fn policy() -> anyhow::Result<LogPolicy> {
    Ok(LogPolicy::parse(&policy_text()?)?)
}

/// Returns `count` distinct leaves.
pub fn leaves(count: u64) -> Vec<Vec<u8>> {
    (0..count)
        .map(|index| format!("leaf {index}").into_bytes())
        .collect()
}

/// Returns a checkpoint that the log has signed, and that the first `cosigned` witnesses have
/// cosigned at `time`.
///
/// # Errors
/// Fails if a name or the time is invalid.
pub fn checkpoint(tree: &TreeEdge, cosigned: usize, time: u64) -> anyhow::Result<SignedCheckpoint> {
    let checkpoint = Checkpoint::new(ORIGIN, tree.size(), tree.root())?;
    let signature = sign_checkpoint(ORIGIN, &key(1), &checkpoint)?;
    let mut note = SignedCheckpoint::new(checkpoint.clone(), signature)?;
    for (number, name) in (2..).zip(WITNESSES).take(cosigned) {
        note.add_signature(cosign(name, &key(number), &checkpoint, time)?)?;
    }
    Ok(note)
}

/// Writes a log's files as a vault publishes them: entry bundles, tiles, and a checkpoint cosigned
/// by all witnesses.
///
/// # Errors
/// Fails if a file cannot be written.
pub fn publish(folder: &Path, leaves: &[Vec<u8>], time: u64) -> anyhow::Result<SignedCheckpoint> {
    let folder = LogFolder::new(folder);
    let mut tree = TreeEdge::default();
    for leaf in leaves {
        for full in tree.push(leaf_hash(leaf)) {
            folder.write_hashes(full.tile, &full.hashes)?;
        }
    }
    for (tile, hashes) in tree.partial() {
        folder.write_hashes(tile, hashes)?;
    }
    write_entries(&folder, leaves)?;
    let note = checkpoint(&tree, WITNESSES.len(), time)?;
    folder.write("checkpoint", note.to_text().as_bytes())?;
    Ok(note)
}

/// Writes only the entry bundles of a log.
///
/// # Errors
/// Fails if a file cannot be written.
pub fn write_entries(folder: &LogFolder, leaves: &[Vec<u8>]) -> anyhow::Result<()> {
    for (index, bundle) in (0..).zip(leaves.chunks(TILE_WIDTH as usize)) {
        let tile = Tile::new(TileKind::Entries, index, bundle.len() as u64)?;
        let bytes = bundle_to_bytes(bundle.iter().map(Vec::as_slice))?;
        folder.write(&tile.to_string(), &bytes)?;
    }
    Ok(())
}

/// Serves a log's folder on the loopback interface, and returns its URL. Like other log servers, it
/// compresses entry bundles even if the client did not ask for that.
///
/// # Errors
/// Fails if no port is free.
pub async fn serve(folder: &Path) -> anyhow::Result<String> {
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let address = listener.local_addr()?;
    let folder = folder.to_owned();
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let folder = folder.clone();
            tokio::spawn(async move { answer(stream, &folder).await });
        }
    });
    Ok(format!("http://{address}"))
}

async fn answer(mut stream: TcpStream, folder: &Path) -> anyhow::Result<()> {
    let mut request = Vec::new();
    while !request.ends_with(b"\r\n\r\n") {
        anyhow::ensure!(stream.read_buf(&mut request).await? > 0, "a whole request");
    }

    let request = String::from_utf8(request)?;
    let path = request
        .split(' ')
        .nth(1)
        .context("a path")?
        .trim_start_matches('/');
    let (head, body) = match std::fs::read(folder.join(path)) {
        Ok(bytes) if path.starts_with("tile/entries/") => {
            let mut packed = GzEncoder::new(Vec::new(), Compression::fast());
            packed.write_all(&bytes)?;
            ("200 OK\r\ncontent-encoding: gzip", packed.finish()?)
        }
        Ok(bytes) => ("200 OK", bytes),
        Err(_) => ("404 Not Found", Vec::new()),
    };

    let length = body.len();
    let head = format!("HTTP/1.1 {head}\r\ncontent-length: {length}\r\nconnection: close\r\n\r\n");
    stream.write_all(&[head.as_bytes(), &body].concat()).await?;
    Ok(())
}
