//! Tests certification paths like those of qualified issuers, and the operator's revocation lists.

use std::assert_matches;

use super::*;

const POLICY: &str = "certificatePolicies=critical,0.4.0.194112.1.2";
const QUALIFIED: &str = "1.3.6.1.5.5.7.1.3=critical,DER:300a3008060604008e460101";

/// Creates a root, an issuer below it and a seal, with one more extension on each of the last two.
fn below_root(issuer_key: &str, of_issuer: &str, of_seal: &str) -> Court {
    let court = Court(tempfile::tempdir().unwrap());
    court.certify("root", EC, "/CN=Root", "");
    let issuer = format!(" -CA root -CAkey root.key -addext {of_issuer}");
    court.certify("issuer", issuer_key, "/CN=Issuer", &issuer);
    let seal = format!(
        " -CA issuer -CAkey issuer.key -addext basicConstraints=CA:FALSE -addext {of_seal}"
    );
    court.certify("seal", EC, "/O=Amtsgericht/CN=Siegel", &seal);
    court
}

fn verify_for_revocation(
    court: &Court,
    trusted: &TrustedCertificates,
) -> Result<Revocation, SignatureRefusal> {
    let signature = court.sign(ORDER, " -certfile issuer");
    verify(ORDER, Some(&signature), trusted, now()).map(|all| all[0].revocation)
}

/// Returns name constraints that permit only subjects in the organisation `name`.
fn only_organisation(name: &str) -> String {
    let wrap = |tag: u8, bytes: &[u8]| [&[tag, u8::try_from(bytes.len()).unwrap()], bytes].concat();
    let value = [&b"\x06\x03\x55\x04\x0a"[..], &wrap(0x0c, name.as_bytes())].concat();
    let tags = [0x30, 0x31, 0x30, 0xa4, 0x30, 0xa0, 0x30];
    let der = tags.into_iter().fold(value, |inner, tag| wrap(tag, &inner));
    format!("2.5.29.30=critical,DER:{}", hex::encode(der))
}

#[test]
fn paths_of_qualified_issuers_are_accepted() {
    for (key, of_issuer, of_seal) in [
        (EC, POLICY, POLICY),
        (EC, QUALIFIED, QUALIFIED),
        (EC, only_organisation("Amtsgericht").as_str(), SEAL),
        (
            "ec -pkeyopt ec_paramgen_curve:brainpoolP384r1",
            POLICY,
            SEAL,
        ),
    ] {
        let court = below_root(key, of_issuer, of_seal);
        let mut trusted = court.trusted_certificates("root");
        let list = court.revocation_list(None);
        trusted.add_revocation_list(&list).unwrap();
        let result = verify_for_revocation(&court, &trusted);
        assert_eq!(result, Ok(Revocation::NotRevoked), "{of_issuer}");
    }
}

#[test]
fn an_invalid_path_is_refused_with_its_reason() {
    for (key, of_issuer, of_seal, reason) in [
        (
            EC,
            POLICY,
            "1.2.3.4=critical,DER:0500",
            "critical extension",
        ),
        (
            EC,
            only_organisation("Landgericht").as_str(),
            SEAL,
            "may not certify",
        ),
        (EC, "keyUsage=digitalSignature", SEAL, "may not issue"),
        (
            EC,
            "basicConstraints=CA:FALSE",
            SEAL,
            "no trusted certificate",
        ),
        ("rsa:1024", POLICY, SEAL, "algorithm"),
    ] {
        let court = below_root(key, of_issuer, of_seal);
        let refused =
            verify_for_revocation(&court, &court.trusted_certificates("root")).unwrap_err();
        assert!(refused.to_string().contains(reason), "{refused}");
    }
}

#[test]
fn the_trusted_issuers_own_limits_apply() {
    for (of_root, reason) in [
        (" -addext basicConstraints=CA:TRUE,pathlen:1", None),
        (
            " -addext basicConstraints=CA:TRUE,pathlen:0",
            Some("may not issue"),
        ),
        (" -addext keyUsage=cRLSign", Some("may not issue")),
        (" -days 1", Some("valid")),
    ] {
        let court = below_root(EC, POLICY, SEAL);
        court.run_openssl(&format!(
            "req -x509 -key root.key -subj /CN=Root -out root{of_root}"
        ));

        let signature = court.sign(ORDER, " -certfile issuer");
        let result = verify(
            ORDER,
            Some(&signature),
            &court.trusted_certificates("root"),
            hours_from_now(48),
        );

        match (result, reason) {
            (Ok(_), None) => {}
            (Err(refusal), Some(reason)) => {
                assert!(refusal.to_string().contains(reason), "{refusal}")
            }
            (result, _) => panic!("{of_root}: {:?}", result.err()),
        }
    }
}

#[test]
fn an_issuer_with_the_right_name_and_another_key_is_not_trusted() {
    let [court, forger] = [(); 2].map(|()| below_root(EC, POLICY, SEAL));
    for name in ["root", "issuer"] {
        let refused =
            verify_for_revocation(&forger, &court.trusted_certificates(name)).unwrap_err();
        assert_matches!(refused, SignatureRefusal::Untrusted(_), "{name}");
    }
    let mut trusted = court.trusted_certificates("root");
    let forged = forger.revocation_list(None);
    trusted.add_revocation_list(&forged).unwrap();
    assert_eq!(
        verify_for_revocation(&court, &trusted),
        Ok(Revocation::Unknown)
    );
}

/// The signature comes without its issuer's certificate, so the list's own signature cannot be
/// verified. The list is also the last of many in one file.
#[test]
fn a_signer_on_a_given_list_is_never_accepted() {
    let court = Court::new(EC, SEAL);
    let signature = court.sign(ORDER, "");
    let lists = [
        court.revocation_list(None).repeat(40),
        court.revocation_list(Some(hours_from_now(1))),
    ];
    for name in ["seal", "issuer"] {
        let mut trusted = court.trusted_certificates(name);
        trusted.add_revocation_list(&lists.concat()).unwrap();
        let refused = verify(ORDER, Some(&signature), &trusted, hours_from_now(2)).unwrap_err();
        assert_matches!(refused, SignatureRefusal::Revoked(_), "{refused}");
    }
}

/// The issuer certifies itself twice for another organisation. Name constraints do not apply to
/// such certificates' own names.
#[test]
fn an_issuer_cannot_lift_its_own_name_constraints() {
    let court = below_root(EC, &only_organisation("Amtsgericht"), SEAL);
    let other = only_organisation("Landgericht");
    for (name, above) in [("second", "issuer"), ("third", "second")] {
        let issued = format!(" -CA {above} -CAkey {above}.key -addext {other}");
        court.certify(name, EC, "/CN=Issuer", &issued);
    }

    let issued = " -CA third -CAkey third.key -addext basicConstraints=CA:FALSE";
    court.certify("seal", EC, "/O=Landgericht/CN=Siegel", issued);
    let chain =
        ["issuer", "second", "third"].map(|name| fs::read(court.folder().join(name)).unwrap());
    fs::write(court.folder().join("chain"), chain.concat()).unwrap();

    let signature = court.sign(ORDER, " -certfile chain");
    let refused = verify(
        ORDER,
        Some(&signature),
        &court.trusted_certificates("root"),
        now(),
    )
    .unwrap_err();
    assert!(
        refused.to_string().contains("name constraints"),
        "{refused}"
    );
}

#[test]
fn der_lists_that_are_joined_in_one_file_are_refused() {
    let court = Court::new(EC, SEAL);
    court.revocation_list(None);
    court.run_openssl("crl -in list -outform DER -out list.der");
    let list = fs::read(court.folder().join("list.der")).unwrap();
    let mut trusted = court.trusted_certificates("issuer");
    assert!(trusted.add_revocation_list(&list).is_ok());
    assert!(trusted.add_revocation_list(&list.repeat(2)).is_err());
}
