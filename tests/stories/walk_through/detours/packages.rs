//! Tests the options that decide how an answer's package is encrypted, delivered and worded.

use anyhow::{Context, ensure};
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::layout::{BACKEND, EDGE, INTAKE, RECIPIENT, name};
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::block::{SealedBlock, block_root};
use bailiwick_envelope::record::{IpEvent, IpRecord, Plaintext, TransportProtocol};
use bailiwick_tests::sealing::ActingEdge;
use bailiwick_tests::{Running, eventually, inside, phone, window};
use bailiwick_threshold::RecordToSeal;
use bailiwick_types::{RecordId, RequestState};
use base64::prelude::{BASE64_STANDARD, Engine};
use rcgen::KeyPair;
use serde_json::Value;

use super::super::arrivals::{self, SubjectIdentifier};
use super::super::day::{COURT_OFFICER, OFFENCE};
use super::super::team::PATIENCE;
use super::signatures::{certificate, openssl};
use super::{
    Case, EARLY, LATE, advised_option, enter, order_for_logins, signed, store_logins, values,
};

/// Returns the text of a PDF in a case's folder, on one line.
fn letter(case: &Case<'_>, path: &str) -> anyhow::Result<String> {
    let pdf = std::fs::read(case.folder().join(path)).context(path.to_owned())?;
    let text = bailiwick_answer::pdf::text_of(&pdf).context("a PDF")?;
    Ok(text.replace('\n', " "))
}

/// A court asks for an encrypted answer, but its certificate has expired. Both commands take a new
/// certificate, or write clear text.
pub(super) async fn an_expired_certificate(cluster: &Running) -> anyhow::Result<()> {
    const NUMBER: &str = "+33612345642";
    let record = phone("encrypted", "DE", NUMBER, &inside(window(), 5));
    cluster.put(vec![record]).await?;

    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
    let expired = certificate("Court", 2021).self_signed(&key)?;
    let epoc = arrivals::certificate(
        "2026/421",
        &[SubjectIdentifier::Account("encrypted")],
        false,
    );
    let files = [
        (
            "epoc.xml",
            arrivals::encrypted(&epoc, &BASE64_STANDARD.encode(expired.der())),
        ),
        (
            "court.pem",
            certificate("Court", 2090).self_signed(&key)?.pem(),
        ),
        ("court.key", key.serialize_pem()),
    ];
    let case = Case::with_detours(cluster, "2026/421", &files)?;
    let convert = format!("order convert epoc.xml --out order.json {OFFENCE}");
    case.types(INTAKE, &convert).await?;
    case.signs(COURT_OFFICER, "order").await?;
    enter(&case, "--attachment epoc.xml").await?;
    case.is_approved("DE").await?;

    // The records open only once, so the recipient has to keep a copy of an encrypted answer.
    let unkept = "disclose open 2026/421 --package answer --encrypt-to court.pem";
    ensure!(case.fails(RECIPIENT, unkept).await?.contains("--out FILE"));

    for (command, keep, package) in [
        (
            "disclose open 2026/421 --no-acknowledgement --package",
            "--out kept",
            "opened",
        ),
        (
            "disclose package 2026/421 --records kept --out",
            "",
            "again",
        ),
    ] {
        let said = case
            .fails(RECIPIENT, &format!("{command} {package}"))
            .await?;
        ensure!(
            said.contains("--encrypt-to") && said.contains("--unencrypted"),
            "{said}"
        );

        let clear = format!("{command} {package} --unencrypted --delivery 'by courier'");
        case.types(RECIPIENT, &clear).await?;
        ensure!(values(&case, package)? == [NUMBER]);
        let manifest: Value =
            serde_json::from_str(&case.text(&format!("{package}/manifest.json"))?)?;
        ensure!(manifest["delivery"] == "by courier", "{manifest}");

        let folder = format!("{package}-encrypted");
        let encrypted = format!("{command} {folder} --encrypt-to court.pem {keep}");
        case.types(RECIPIENT, &encrypted).await?;
        for file in std::fs::read_dir(case.folder().join(&folder))? {
            let path = file?.path();
            ensure!(path.extension() == Some("p7m".as_ref()), "{path:?}");
        }

        let decrypt = format!(
            "cms -decrypt -binary -inform DER -in {folder}/records.json.p7m -inkey court.key"
        );
        ensure!(openssl(&case, &decrypt)? == case.text(&format!("{package}/records.json"))?);
    }
    Ok(())
}

/// Writes the answer to a whole order into `folder`, and checks that both of its letters are in
/// English.
async fn package_in_english(
    case: &Case<'_>,
    command: &str,
    folder: &str,
    request: &str,
) -> anyhow::Result<()> {
    case.types(RECIPIENT, &format!("{command} --out {folder}"))
        .await?;
    for path in [
        format!("{folder}/answer.pdf"),
        format!("{folder}/{}/answer.pdf", &request[..8]),
    ] {
        let text = letter(case, &path)?;
        ensure!(text.contains("Dear Sir or Madam"), "{path}: {text}");
        ensure!(!text.contains("Anordnung"), "{path}: {text}");
    }
    Ok(())
}

/// All letters of a package have the same language, whether intake or the recipient has chosen it.
pub(super) async fn one_language(cluster: &Running) -> anyhow::Result<()> {
    let put = format!(
        "record put --account polyglot --residence DE --address {EARLY} --port 4201 --at {} \
         --transport udp --event message",
        inside(window(), 2)
    );
    store_logins(cluster, "polyglot-abroad", "FR").await?;
    let order = order_for_logins("2026/422", &["polyglot", "polyglot-abroad"])?;
    let case = signed(cluster, "2026/422", &order).await?;
    case.types(BACKEND, &put).await?;

    let request = enter(&case, "--jurisdiction DE").await?;
    enter(&case, "--jurisdiction FR").await?;
    case.is_approved("DE").await?;
    case.types(RECIPIENT, &format!("disclose open {request} --out kept"))
        .await?;
    let record: Value = serde_json::from_str(&case.text("kept")?)?;
    ensure!(
        record["transport"] == "udp" && record["event"] == "message",
        "{record}"
    );

    let outline = format!("request letter {request} --order order-signed.json --whole-order --out");
    let package = format!("disclose package {request} --records kept --outline");
    case.types(INTAKE, &format!("{outline} open.json")).await?;
    let translated = format!("{package} open.json --language en");
    package_in_english(&case, &translated, "partial", &request).await?;

    // Once the French part is refused, the outline has German sentences.
    case.reaches("FR", RequestState::InReview).await?;
    for (person, body) in [("anna", "review"), ("gina", "panel"), ("hugo", "panel")] {
        let refuse = format!("{body} refuse 2026/422 --jurisdiction FR --code overbroad --yes");
        case.types(person, &refuse).await?;
    }
    case.types(INTAKE, &format!("{outline} german.json"))
        .await?;
    let mixed = format!("{package} german.json --language en --out mixed");
    let said = case.fails(RECIPIENT, &mixed).await?;

    let again = format!(
        "{outline} english.json {}",
        advised_option(&said, "--language")?
    );
    case.types(INTAKE, &again).await?;
    package_in_english(&case, &format!("{package} english.json"), "whole", &request).await
}

/// Stores a French login as a faulty edge would: with one wrong bit in its ciphertext.
async fn store_damaged_login(cluster: &Running, account: &str) -> anyhow::Result<()> {
    let record = RecordToSeal {
        record: RecordId(rand::random()),
        subject: cluster.subject(account)?,
        plaintext: Plaintext::Ip(IpRecord {
            address: "192.0.2.203".parse()?,
            port: Some(4203),
            transport: TransportProtocol::Tcp,
            event: IpEvent::Login,
            seen_at: window().from,
            accuracy_ms: 0,
        }),
    };
    let now = bailiwick_client::now();
    let edge = ActingEdge::of(cluster, now).await?;
    let mut message = edge.open(now).await?.seal(&[record], now)?;

    let mut block = SealedBlock::from_wire(&message.blocks[0].wire)?;
    block.records[0].ciphertext[0] ^= 1;
    block.manifest.root = block_root(&block.place(home(), &name(EDGE)), &block.records);
    block.signature = block
        .manifest
        .sign(&read_signing_key(&cluster.stage.layout.key(EDGE))?);
    message.blocks[0].wire = block.to_wire().into();
    edge.append(&message).await
}

/// One record never opens. The others are sent only with the advised option, and the letter says
/// that one is missing.
pub(super) async fn an_unreadable_record(cluster: &Running) -> anyhow::Result<()> {
    store_logins(cluster, "unreadable", "FR").await?;
    store_damaged_login(cluster, "unreadable").await?;
    let request = cluster.request("unreadable", "2026/423").await?.id;
    let reviewers = ["anna", "ben", "chloe", "dora", "emil", "fay"];
    cluster.approve(request, &reviewers).await?;
    eventually("every approver's release", PATIENCE, || async {
        let releases = cluster.view(request).await?.releases;
        Ok((releases.len() == reviewers.len()).then_some(()))
    })
    .await?;

    let case = Case::with_detours(cluster, "2026/423", &[])?;
    let open = "disclose open 2026/423 --package answer --language en --wait-seconds 10";
    let said = case.fails(RECIPIENT, open).await?;
    ensure!(said.contains("--without-unreadable"), "{said}");
    ensure!(!case.folder().join("answer").exists());

    case.types(RECIPIENT, &format!("{open} --without-unreadable"))
        .await?;
    ensure!(values(&case, "answer")? == [EARLY, LATE]);
    let text = letter(&case, "answer/answer.pdf")?;
    ensure!(
        text.contains("This answer is therefore incomplete"),
        "{text}"
    );
    Ok(())
}
