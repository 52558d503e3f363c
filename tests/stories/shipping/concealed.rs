//! Tests that the vaults' files confirm no guess of a number or an address, and what that means for
//! the senders that repeat their records.

use std::time::Duration;

use anyhow::ensure;
use bailiwick_client::normalise::format_record_id;
use bailiwick_devcluster::layout::VAULTS;
use bailiwick_envelope::{HashTag, MacTag, hash, mac};
use bailiwick_tests::importing::Import;
use bailiwick_tests::{Running, files, inside, offsets_of, rewrite, window};
use bailiwick_types::{RecordId, Timestamp};
use serde_json::json;

use super::{BINARY, ingest, login, with_id};

const RECORD_KEY: [u8; 32] = [9; 32];
const DIGITS: &str = "33612345678";

pub(super) async fn stored_values_cannot_be_tested(cluster: &mut Running) -> anyhow::Result<()> {
    let at = inside(window(), 4);
    let key = cluster.root().join("record.key");
    bailiwick_daemon::files::write_secret(&key, &RECORD_KEY)?;

    // The settings of 1.7.0 no longer turn anything off.
    rewrite(&cluster.root().join("edge-1/edge-1.toml"), |config| {
        config.insert("record_key".into(), key.display().to_string().into());
        config.insert("conceal_addresses".into(), false.into());
        config.insert("conceal_numbers".into(), false.into());
        Ok(())
    })?;
    cluster.restart("edge-1").await?;

    let own_id = |number: u8| format_record_id(&RecordId([number; 16]));
    let phone = json!({"number": format!("+{DIGITS}"), "confirmed_at": at});
    let number = |account: &str| json!({"account": account, "phone": phone}).to_string();
    expect(cluster, &number("caller-1"), "stored").await?;
    expect(cluster, &with_id(&number("caller-2"), &own_id(2)), "stored").await?;
    for account in ["caller-1", "caller-2"] {
        for tag in tags_of_right_guess(account, Timestamp::parse_rfc3339(&at)?) {
            ensure!(!disks_have(cluster, account, tag)?, "{account}: {tag:?}");
        }
    }

    // A reused id hides another address only if the account and the exact time are the same.
    let record = with_id(&login("tested", "FR", &at), &own_id(1));
    let a_moment_later = Timestamp(Timestamp::parse_rfc3339(&at)?.0 + 1).to_string();
    for (record, outcome) in [
        (record.clone(), "stored"),
        (record.replace("192.0.2.5", "192.0.2.6"), "duplicate"),
        (record.replace(&at, &a_moment_later), "refused"),
        (record.replace("tested", "other"), "refused"),
        (login("tested", "FR", &at), "stored"),
        (login("tested", "FR", &at), "stored"),
    ] {
        expect(cluster, &record, outcome).await?;
    }

    // An ending with only the digits is stored, but leaves the number on record in the window.
    let before = window().from.seconds() - 3600;
    let earlier = number("caller-3").replace(&at, &(before - 60).to_string());
    let ending = json!({"account": "caller-3", "number": format!("+{DIGITS}"), "ended_at": before});
    expect(cluster, &earlier, "stored").await?;
    expect(cluster, &ending.to_string(), "stored").await?;

    let request = cluster.request("caller-3", "caller-3").await?.id;
    cluster
        .approve(request, &["anna", "ben", "dora", "emil"])
        .await?;
    let values = cluster.values(request).await?;
    ensure!(values == [format!("+{DIGITS}")], "{values:?}");

    let metrics = cluster.scrape("edge-1").await?;
    let doubtful = metrics.value("bailiwick_edge_unusable_endings_total", &[]);
    ensure!(doubtful == Some(1.0), "{doubtful:?} endings are counted");

    let without_id = metrics.value("bailiwick_edge_records_without_id_total", &[]);
    ensure!(without_id == Some(4.0), "{without_id:?} records had no id");
    imports_once(cluster, &at).await
}

async fn expect(cluster: &Running, record: &str, outcome: &str) -> anyhow::Result<()> {
    let (_, answer) = ingest(cluster, record).await?;
    ensure!(answer[outcome] == 1, "{record} is not {outcome}: {answer}");
    Ok(())
}

/// Returns the content tag and the number tag that 1.7.0 stored with an account's number
/// (docs/explanation/cryptography.md sections 6 and 15). A derived id began with the first.
fn tags_of_right_guess(account: &str, at: Timestamp) -> [[u8; 4]; 2] {
    let keyed = |tag, fields: &[&[u8]]| {
        let input = hash(tag, |e| {
            for field in fields {
                e.bytes(field);
            }
        });
        mac(&RECORD_KEY, MacTag::Record, &input.0)
    };
    let account = account.as_bytes();
    let value = keyed(HashTag::Identifier, &[DIGITS.as_bytes()]);
    let content = [account, b"phone", &at.0.to_be_bytes(), &value[..2]];
    let [a, b, c, d, ..] = keyed(HashTag::Record, &content);
    let key = keyed(HashTag::Record, &[b"", b"key"]);
    let pad = keyed(HashTag::Record, &[account, b"number"]);
    [
        [a, b, c, d],
        [key[0], key[1], pad[0] ^ value[0], pad[1] ^ value[1]],
    ]
}

/// Returns whether a vault's files have a tag near the account's pseudonym.
fn disks_have(cluster: &Running, account: &str, tag: [u8; 4]) -> anyhow::Result<bool> {
    let subject = cluster.subject(account)?.0;
    let mut copies = 0;
    let mut is_confirmed = false;
    for (vault, _) in VAULTS {
        for file in files(&cluster.root().join(format!("vault-{vault}/data")))? {
            // A running vault may have merged the file into another.
            let bytes = match std::fs::read(&file) {
                Err(error) if error.kind() == std::io::ErrorKind::NotFound => continue,
                read => read?,
            };

            for start in offsets_of(&subject, &bytes) {
                let near = &bytes[start.saturating_sub(64)..bytes.len().min(start + 1024)];
                is_confirmed |= near.windows(4).any(|bytes| bytes == tag);
                copies += 1;
            }
        }
    }

    ensure!(copies > 0, "no file has the record of {account}");
    Ok(is_confirmed)
}

async fn imports_once(cluster: &Running, at: &str) -> anyhow::Result<()> {
    let file = cluster.root().join("concealed.csv");

    // The first run stores nothing, so it does not stop the corrected file.
    for (address, succeeds, summary) in [
        ("10.0.0.5", false, "stored 0, already there 0"),
        ("192.0.2.5", true, "stored 2, already there 0"),
        ("192.0.2.5", true, "stored 0, already there 2"),
        ("192.0.2.6", true, "has changed since an earlier import"),
        ("192.0.2.6", true, "stored 0, already there 2"),
    ] {
        let rows = format!("imported,FR,{address}0,{at}\nimported,FR,{address},{at}\n");
        std::fs::write(&file, format!("account,residence,address,seen_at\n{rows}"))?;
        let log = file.with_extension("log");
        std::fs::write(&log, "")?;

        let import = Import::start(BINARY, cluster, &file)?;
        let has_succeeded = import.end(Duration::from_mins(1)).await?;
        let said = std::fs::read_to_string(&log)?;
        let has_warned = said.contains("searches for IP addresses are off in FR, US.");
        ensure!(
            has_succeeded == succeeds && (has_warned || !succeeds) && said.contains(summary),
            "{said}"
        );
    }

    let numbers = cluster.root().join("concealed-numbers.csv");
    for (change, succeeds, summary) in [
        ("", true, "stored 1, already there 0"),
        ("", true, "stored 0, already there 1"),
        ("\n", false, "an ending by id would miss the copies"),
    ] {
        let rows = format!("account,phone,confirmed_at\nimported,+{DIGITS},{at}\n{change}");
        std::fs::write(&numbers, rows)?;
        let import = Import::start(BINARY, cluster, &numbers)?;
        let has_succeeded = import.end(Duration::from_mins(1)).await?;
        let said = std::fs::read_to_string(numbers.with_extension("log"))?;
        ensure!(
            has_succeeded == succeeds && said.contains(summary),
            "{said}"
        );
    }

    Ok(())
}
