//! Tests the edge's settings `conceal_addresses` and `conceal_numbers` against a thief who has the
//! record key and the vaults' files, and with the senders that repeat their records. The settings
//! stay on afterwards.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_client::normalise::{RecordKey, format_record_id};
use bailiwick_devcluster::layout::{BACKEND, VAULTS};
use bailiwick_envelope::record::{IpEvent, IpRecord, PhoneRecord, Plaintext, TransportProtocol};
use bailiwick_tests::importing::Import;
use bailiwick_tests::joiner::done_as;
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

    let own_id = |number: u8| format_record_id(&RecordId([number; 16]));
    for (number, is_concealed) in [(1, false), (2, true)] {
        rewrite(&cluster.root().join("edge-1/edge-1.toml"), |config| {
            config.insert("record_key".into(), key.display().to_string().into());
            config.insert("conceal_addresses".into(), is_concealed.into());
            config.insert("conceal_numbers".into(), is_concealed.into());
            Ok(())
        })?;
        cluster.restart("edge-1").await?;

        for has_id in [false, true] {
            let account = format!("tested-{number}-{has_id}");
            let mut record = login(&account, "FR", &at);
            if has_id {
                record = with_id(&record, &own_id(number));
            }

            expect(cluster, &record, "stored").await?;
            let is_confirmed = disks_confirm_login(cluster, &account, &at)?;
            ensure!(is_confirmed != is_concealed, "{account}: {is_confirmed}");

            let account = format!("caller-{number}-{has_id}");
            let phone = json!({"number": format!("+{DIGITS}"), "confirmed_at": at});
            let mut record = json!({"account": account, "phone": phone}).to_string();
            if has_id {
                record = with_id(&record, &own_id(10 + number));
            }

            expect(cluster, &record, "stored").await?;
            let confirmed = disks_confirm_number(cluster, &account, &at)?;
            ensure!(confirmed == [!is_concealed; 2], "{account}: {confirmed:?}");
        }
    }

    // An id is recognised whether or not its record was concealed, and hides a different address.
    for number in [1, 2] {
        let record = with_id(
            &login(&format!("tested-{number}-true"), "FR", &at),
            &own_id(number),
        );
        expect(cluster, &record, "duplicate").await?;
        expect(
            cluster,
            &record.replace("192.0.2.5", "192.0.2.6"),
            "duplicate",
        )
        .await?;
        expect(cluster, &record.replace("tested-", "other-"), "refused").await?;
    }

    expect(cluster, &login("tested-2-false", "FR", &at), "stored").await?;
    for number in [1, 2] {
        let account = format!("caller-{number}-true");
        let ending =
            json!({"account": account, "residence": "FR", "ended_at": inside(window(), 5)});
        let mut by_digits = ending.clone();
        by_digits["number"] = format!("+{DIGITS}").into();
        expect(cluster, &by_digits.to_string(), "refused").await?;
        expect(
            cluster,
            &with_id(&ending.to_string(), &own_id(10 + number)),
            "stored",
        )
        .await?;
    }

    let metrics = cluster.scrape("edge-1").await?;
    let refused = metrics.value("bailiwick_edge_unusable_endings_total", &[]);
    ensure!(refused == Some(2.0), "{refused:?} endings are counted");

    let without_id = metrics.value("bailiwick_edge_records_without_id_total", &[]);
    ensure!(without_id == Some(3.0), "{without_id:?} records had no id");
    imports_once(cluster, &at).await
}

async fn expect(cluster: &Running, record: &str, outcome: &str) -> anyhow::Result<()> {
    let (_, answer) = ingest(cluster, record).await?;
    ensure!(answer[outcome] == 1, "{record} is not {outcome}: {answer}");
    Ok(())
}

/// Returns whether the vaults' files have the content tag of the right guess, and its number tag.
fn disks_confirm_number(cluster: &Running, account: &str, at: &str) -> anyhow::Result<[bool; 2]> {
    let guess = Plaintext::Phone(PhoneRecord {
        digits: DIGITS.to_owned(),
        confirmed_at: Timestamp::parse_rfc3339(at)?,
    });
    let key = RecordKey::new(RECORD_KEY);
    Ok([
        disks_have(cluster, account, key.identify_as(account, &guess).1.0)?,
        disks_have(cluster, account, key.tag_of_number(account, DIGITS).0)?,
    ])
}

/// Returns whether the vaults' files have the content tag of the right guess. A derived id begins
/// with it.
fn disks_confirm_login(cluster: &Running, account: &str, at: &str) -> anyhow::Result<bool> {
    let guess = Plaintext::Ip(IpRecord {
        address: "192.0.2.5".parse()?,
        port: Some(40005),
        transport: TransportProtocol::Tcp,
        event: IpEvent::Login,
        seen_at: Timestamp::parse_rfc3339(at)?,
        accuracy_ms: 0,
    });
    let (_, tag) = RecordKey::new(RECORD_KEY).identify_as(account, &guess);
    disks_have(cluster, account, tag.0)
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
        let has_succeeded = import.end(Duration::from_secs(60)).await?;
        let said = std::fs::read_to_string(&log)?;
        let warnings = [
            "stores them again",
            "searches for IP addresses are off in FR, US.",
        ];
        let has_warned = warnings.iter().all(|warning| said.contains(warning));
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
        let has_succeeded = import.end(Duration::from_secs(60)).await?;
        let said = std::fs::read_to_string(numbers.with_extension("log"))?;
        ensure!(
            has_succeeded == succeeds && said.contains(summary),
            "{said}"
        );
    }

    let path = file.display().to_string();
    let imported = done_as(
        cluster,
        BINARY,
        BACKEND,
        &["record", "import", "--line-ids", &path],
    )
    .await;
    let said = imported
        .err()
        .context("imported with ids that test guesses")?
        .to_string();
    ensure!(said.contains("leave --line-ids out"), "{said}");
    Ok(())
}
