//! Tests the rarer ways to enter an order, and the letters about orders that get no records.

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{INTAKE, RECIPIENT};
use bailiwick_envelope::sha256;
use bailiwick_tests::{Running, inside, window};
use serde_json::json;
use toml::Table;

use super::super::day::COURT_OFFICER;
use super::{
    Case, EARLY, ENTERING, LATE, advised_command, approve, enter, field, order_for_logins, signed,
    store_logins, values,
};

/// Fills in an empty form, and fails if it lacks one of the `typed` fields.
fn fill_in(form: &mut Table, typed: Table) -> anyhow::Result<()> {
    for (name, value) in typed {
        match (form.get_mut(&name), value) {
            (Some(toml::Value::Table(section)), toml::Value::Table(fields)) => {
                fill_in(section, fields)?;
            }
            (Some(empty), value) => *empty = value,
            (None, _) => anyhow::bail!("the form has no field {name}"),
        }
    }
    Ok(())
}

/// A clerk tries to enter a PDF, and then the typed form. The advice leads to the court's answer.
pub(super) async fn a_pdf_is_typed_in(cluster: &Running) -> anyhow::Result<()> {
    store_logins(cluster, "typed-in", "DE").await?;
    let case = Case::with_detours(cluster, "2026/411", &[("epoc.pdf", "%PDF-1.7".to_owned())])?;
    let said = case
        .fails(INTAKE, &format!("order enter epoc.pdf {ENTERING}"))
        .await?;
    let template = advised_command(&said)?;
    ensure!(template == "order template epoc", "{said}");

    let mut form: Table =
        String::from_utf8(case.output(INTAKE, template).await?.stdout)?.parse()?;
    let typed = json!({
        "authority": {"state": "DE", "issuing": "Amtsgericht Berlin", "issuing_file": "2026/411"},
        "identifiers": {
            "users": ["typed-in"], "from": window().from.to_string(), "to": window().to.to_string(),
        },
        "data": {"identification": true},
        "case": {"offence": "Fraud, section 263 of the Criminal Code"},
        "issuing": {"kind": "court", "date": window().to.to_string()[..10]},
        "order": {
            "officer": COURT_OFFICER, "subject_role": "suspect", "terms_violation": true,
            "offence": {"code": "fraud", "maximum_years": 5},
        },
    });
    fill_in(&mut form, Table::try_from(typed)?)?;
    std::fs::write(case.folder().join("epoc.toml"), form.to_string())?;

    let said = case
        .fails(INTAKE, &format!("order enter epoc.toml {ENTERING}"))
        .await?;
    let convert = format!("{} --attachment epoc.pdf", advised_command(&said)?);
    case.types(INTAKE, &convert).await?;
    case.signs(COURT_OFFICER, "order").await?;

    let request = enter(&case, "--attachment epoc.pdf").await?;
    approve(&case, &request).await?;
    case.types(RECIPIENT, "disclose open 2026/411 --package answer")
        .await?;
    ensure!(values(&case, "answer")? == [EARLY, LATE]);

    // Only a policy knows the forms of its own instruments.
    let national = "order template subject-access";
    ensure!(case.fails(INTAKE, national).await?.contains("--policy"));
    let with_policy = |code: &str| {
        let policy = cluster.root().join(format!("policies/{code}.toml"));
        format!("{national} --policy {}", policy.display())
    };
    let printed = case.output(INTAKE, &with_policy("DE")).await?.stdout;
    let form: Table = String::from_utf8(printed)?.parse()?;
    ensure!(form["instrument"]["name"].as_str() == Some("subject-access"));

    let said = case.fails(INTAKE, &with_policy("FR")).await?;
    ensure!(said.contains("the policy has no instruments"), "{said}");
    Ok(())
}

/// A narrower request replaces the earlier one, needs new approvals, and discloses less.
pub(super) async fn a_narrower_request(cluster: &Running) -> anyhow::Result<()> {
    store_logins(cluster, "narrowed", "DE").await?;
    let order = order_for_logins("2026/412", &["narrowed"])?;
    let case = signed(cluster, "2026/412", &order).await?;

    let capped = format!("order enter order-signed.json {ENTERING} --cap 1");
    ensure!(case.fails(INTAKE, &capped).await?.contains("raise --cap"));
    let wide = enter(&case, "--cap 2").await?;
    let show = format!("request show {wide}");
    case.sees(INTAKE, &show, "state", "in-review").await?;
    case.approve("DE", &["anna"]).await?;

    let narrow = format!("request narrow {wide} order-signed.json {ENTERING}");
    let said = case.fails(INTAKE, &narrow).await?;
    ensure!(said.contains("as much as the earlier one"), "{said}");

    let later = format!("{narrow} --from {}", inside(window(), 30));
    let narrower = case.types(INTAKE, &later).await?;
    ensure!(narrower["approved by"] == "workflow none; legal-review none");
    ensure!(case.types(INTAKE, &show).await?["state"] == "recalled");

    let request = field(&narrower, "request")?;
    approve(&case, &request).await?;
    let open = format!("disclose open {request} --package answer");
    case.types(RECIPIENT, &open).await?;
    ensure!(values(&case, "answer")? == [LATE]);
    Ok(())
}

/// A request for too short a time has ended without records, so it can no longer be recalled.
pub(super) async fn again_after_a_wrong_denial(cluster: &Running) -> anyhow::Result<()> {
    store_logins(cluster, "too-short", "DE").await?;
    let order = order_for_logins("2026/417", &["too-short"])?;
    let case = signed(cluster, "2026/417", &order).await?;
    let wrong = enter(&case, &format!("--from {}", inside(window(), 50))).await?;
    approve(&case, &wrong).await?;
    let show = format!("request show {wrong}");
    case.sees(INTAKE, &show, "state", "no-data").await?;

    // Only the order shows that the request has left out a part of it.
    let next = field(&case.types(INTAKE, &show).await?, "next")?;
    let (_, advised) = next.split_once(": bailiwick ").context(next.clone())?;
    let letter = advised.replace("ORDER", "order-signed.json --language en");
    let text = field(&case.types(INTAKE, &letter).await?, "letter")?;
    ensure!(text.contains("for part of your order"), "{text}");
    let without_order = advised.replace("--order ORDER", "");
    let said = case.fails(INTAKE, &without_order).await?;
    ensure!(
        said.contains("the order's text, as it was entered"),
        "{said}"
    );

    let recall = format!("request recall {wrong} --reason 'a wrong time'");
    let said = case.fails(INTAKE, &recall).await?;
    ensure!(advised_command(&said)?.replace("REQUEST", &wrong) == show);
    ensure!(said.contains("enter the order again"), "{said}");

    let request = enter(&case, "").await?;
    approve(&case, &request).await?;
    let open = format!("disclose open {request} --package answer");
    case.types(RECIPIENT, &open).await?;
    ensure!(values(&case, "answer")? == [EARLY, LATE]);
    Ok(())
}

/// `request new` pins the policies and the document that it is given.
pub(super) async fn without_an_order(cluster: &Running) -> anyhow::Result<()> {
    const SCAN: &str = "a scan";
    store_logins(cluster, "unordered", "FR").await?;
    let read =
        |code: &str| std::fs::read_to_string(cluster.root().join(format!("policies/{code}.toml")));
    let outdated = |policy: String| policy.replace("max_records = 100000", "max_records = 77");
    let files = [
        ("scan.txt", SCAN.to_owned()),
        ("FR.toml", read("FR")?),
        ("DE.toml", read("DE")?),
        ("other.toml", outdated(read("FR")?)),
    ];
    let case = Case::with_detours(cluster, "2026/413", &files)?;
    let new = format!(
        "request new --kind ip --from {} --to {} --purpose identify --legal-basis 'CPP 60-1' \
         --authority tribunal-paris --recipient desk-1.card.toml",
        window().from,
        window().to
    );

    let about_account = format!("{new} --subject unordered --reference 2026/413");
    for (options, reason) in [
        (
            "--custody-policy other.toml",
            "another policy than the one in force",
        ),
        (
            "--forum-policy other.toml",
            "another policy than the one in force",
        ),
        (
            "--forum DE --custody-policy DE.toml",
            "DE.toml is not FR's policy",
        ),
        (
            "--forum DE --forum-policy FR.toml",
            "FR.toml is not DE's policy",
        ),
    ] {
        let said = case
            .fails(INTAKE, &format!("{about_account} {options}"))
            .await?;
        ensure!(said.contains(reason), "{options}: {said}");
    }

    let right = "--custody-policy FR.toml --forum-policy FR.toml --document scan.txt";
    case.types(INTAKE, &format!("{about_account} {right}"))
        .await?;
    let approver = cluster.root().join("workflow-1/workflow-1.toml");
    let read = format!("order read 2026/413 --config {}", approver.display());
    let shown = case.types("anna", &read).await?.to_string();
    ensure!(
        shown.contains(&sha256(SCAN.as_bytes()).to_string()),
        "{shown}"
    );

    let about_digits = format!("{new} --subject 4915100000098 --reference 2026/414");
    let said = case.fails(INTAKE, &about_digits).await?;
    ensure!(said.contains("again with --accounts-as-written"), "{said}");
    let as_written = format!("{about_digits} --accounts-as-written");
    ensure!(case.types(INTAKE, &as_written).await?["state"] == "no-data");
    Ok(())
}

/// An order that cannot be entered leads to its letter, and that to the European form.
pub(super) async fn an_overbroad_order(cluster: &Running) -> anyhow::Result<()> {
    let order = order_for_logins("2026/415", &["*"])?;
    let case = Case::with_detours(cluster, "2026/415", &[("order.json", order.to_string())])?;
    let said = case
        .fails(INTAKE, &format!("order enter order.json {ENTERING}"))
        .await?;
    let letter = format!("{} --language en", advised_command(&said)?);

    let written = case.output(INTAKE, &letter).await?;
    let text = String::from_utf8(written.stdout)?;
    ensure!(text.contains("Your reference: 2026/415"), "{text}");
    ensure!(String::from_utf8(written.stderr)?.contains("add --annex-iii"));

    for (options, has_both) in [
        ("", false),
        ("--preserved --received 2026-03-02T10:00:00Z", true),
    ] {
        let line = format!("{letter} --annex-iii {options}");
        let form = field(&case.types(INTAKE, &line).await?, "letter")?;
        ensure!(
            form.contains("[x] are being preserved") == has_both,
            "{form}"
        );
        ensure!(form.contains("EPOC-PR: 2 March 2026") == has_both, "{form}");
    }
    Ok(())
}

/// A letter that finds no last address names the jurisdiction that could not be asked.
pub(super) async fn no_last_address(cluster: &Running) -> anyhow::Result<()> {
    let mut order = order_for_logins("2026/416", &[])?;
    order["scope"] = json!({
        "subjects": ["never-seen"], "kinds": ["ip"], "purpose": "identify", "last_address": true,
    });
    let case = signed(cluster, "2026/416", &order).await?;
    approve(&case, &enter(&case, "").await?).await?;

    let reservation = "could not ask our own systems in FR";
    let letter = "request letter 2026/416 --order order-signed.json --language en";
    let unasked = format!("{letter} --unasked FR");
    case.sees(INTAKE, &unasked, "letter", reservation).await?;
    let plain = field(&case.types(INTAKE, letter).await?, "letter")?;
    ensure!(!plain.contains(reservation), "{plain}");
    Ok(())
}
