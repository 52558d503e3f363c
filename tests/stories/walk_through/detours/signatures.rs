//! Tests the commands that check an authority's signature and describe a reviewer's passkey.

use std::process::Command;

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::INTAKE;
use bailiwick_tests::Running;
use base64::prelude::{BASE64_STANDARD, Engine};
use rcgen::{
    BasicConstraints, CertificateParams, CertificateRevocationListParams, DnType, IsCa, Issuer,
    KeyIdMethod, KeyPair, PublicKeyData, RevokedCertParams, date_time_ymd,
};

use super::{Case, field};

/// Returns the parameters of a certificate that is valid from 2020 until the start of `end_year`.
pub(super) fn certificate(name: &str, end_year: i32) -> CertificateParams {
    let mut parameters = CertificateParams::default();
    parameters.distinguished_name.push(DnType::CommonName, name);
    parameters.serial_number = Some(u64::from(end_year.unsigned_abs()).into());
    parameters.not_before = date_time_ymd(2020, 1, 1);
    parameters.not_after = date_time_ymd(end_year, 1, 1);
    parameters
}

/// Runs OpenSSL in a case's folder, as an authority would, and returns its output.
pub(super) fn openssl(case: &Case<'_>, line: &str) -> anyhow::Result<String> {
    let done = Command::new("openssl")
        .args(line.split(' '))
        .current_dir(case.folder())
        .output()
        .context("run openssl (apt-get install openssl)")?;
    ensure!(done.status.success(), "{line}: {done:?}");
    Ok(String::from_utf8(done.stdout)?)
}

/// Returns an issuer's current list, which has revoked the certificate with one serial number.
fn revocations(issuer: &Issuer<'_, KeyPair>, serial_number: u64) -> anyhow::Result<String> {
    let list = CertificateRevocationListParams {
        this_update: date_time_ymd(2022, 1, 1),
        next_update: date_time_ymd(2099, 1, 1),
        crl_number: serial_number.into(),
        issuing_distribution_point: None,
        revoked_certs: vec![RevokedCertParams {
            serial_number: serial_number.into(),
            revocation_time: date_time_ymd(2021, 6, 1),
            reason_code: None,
            invalidity_date: None,
        }],
        key_identifier_method: KeyIdMethod::Sha256,
    };
    Ok(list.signed_by(issuer)?.pem()?)
}

/// `order verify` asks for the time of arrival if a certificate has expired, and for the issuer's
/// list if it cannot tell whether one is revoked.
pub(super) async fn of_an_authority(cluster: &Running) -> anyhow::Result<()> {
    let mut root = certificate("Example issuer", 2100);
    root.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let root_key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
    let trusted = root.self_signed(&root_key)?.pem();
    let issuer = Issuer::new(root, root_key);

    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
    let issue = |name, end_year| certificate(name, end_year).signed_by(&key, &issuer);
    let files = [
        ("order.txt", "An order".to_owned()),
        ("issuer.pem", trusted),
        ("judge.key", key.serialize_pem()),
        ("former.pem", issue("Former judge", 2021)?.pem()),
        ("present.pem", issue("Present judge", 2090)?.pem()),
        ("other.crl", revocations(&issuer, 7)?),
        ("own.crl", revocations(&issuer, 2090)?),
    ];
    let case = Case::with_detours(cluster, "a signed document", &files)?;
    for judge in ["former", "present"] {
        let sign = format!(
            "cms -sign -binary -in order.txt -signer {judge}.pem -inkey judge.key -outform DER -out {judge}.p7s"
        );
        openssl(&case, &sign)?;
    }

    let former = "order verify order.txt --trusted issuer.pem --signature former.p7s";
    let said = case.fails(INTAKE, former).await?;
    ensure!(said.contains("say when with --received"), "{said}");
    let in_time = format!("{former} --received 2020-06-01T00:00:00Z");
    let signer = field(&case.types(INTAKE, &in_time).await?, "signed by")?;
    ensure!(signer.contains("Former judge"), "{signer}");

    let present = former.replace("former", "present");
    let revoked = field(&case.types(INTAKE, &present).await?, "revoked")?;
    ensure!(revoked.ends_with("give it with --revoked"), "{revoked}");

    let with_list = format!("{present} --revoked other.crl");
    let revoked = field(&case.types(INTAKE, &with_list).await?, "revoked")?;
    ensure!(revoked.starts_with("no, "), "{revoked}");
    let said = case
        .fails(INTAKE, &format!("{present} --revoked own.crl"))
        .await?;
    ensure!(said.contains("revoked"), "{said}");
    Ok(())
}

/// A passkey may be made for a domain above its page's host, but for no other.
pub(super) async fn a_passkey_for_a_domain(cluster: &Running) -> anyhow::Result<()> {
    let case = Case::with_detours(cluster, "a passkey", &[])?;
    let key = BASE64_STANDARD
        .encode(KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?.subject_public_key_info());
    let enrol =
        format!("review enrol --person ada --origin https://review.example.org --key {key}");

    let for_host = case.types("ada", &enrol).await?;
    let for_domain = case
        .types("ada", &format!("{enrol} --rp-id example.org"))
        .await?;
    ensure!(field(&for_host, "passkey")?.contains(r#"rp_id = "review.example.org""#));
    ensure!(field(&for_domain, "passkey")?.contains(r#"rp_id = "example.org""#));
    ensure!(for_host["compare"] != for_domain["compare"]);

    let said = case
        .fails("ada", &format!("{enrol} --rp-id example.net"))
        .await?;
    ensure!(said.contains("could not write ada's entry"), "{said}");
    Ok(())
}
