//! Simulates a day of the team that answers authorities: eleven cases, each from the incoming file
//! to the outgoing one.
//!
//! The development cluster is extended in two ways. The Berlin police may claim emergencies, and
//! the Berlin court's orders also reach French records, because a provider with accounts in two
//! countries answers for both.

use std::ffi::OsStr;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_casework::keys::generate_signing_key;
use bailiwick_commands::setup::NodesFile;
use bailiwick_devcluster::ceremony::create;
use bailiwick_devcluster::layout::{INTAKE, OPERATOR, RECIPIENT};
use bailiwick_devcluster::people::{CALLBACK_CONTACT, officer};
use bailiwick_policy::Policy;
use bailiwick_tests::authorities::enrol;
use bailiwick_tests::{
    Running, failed, files, inside, phone, prepared_blank_cluster, rewrite, window,
};
use bailiwick_types::RequestState;
use futures::{FutureExt, StreamExt, TryStreamExt};
use toml::{Table, Value};

use super::arrivals::{SubjectIdentifier, certificate, emergency, preservation, requisition};
use super::search;
use super::team::Case;

const COURT: &str = "amtsgericht-berlin";
pub(crate) const COURT_OFFICER: &str = "officer-amtsgericht-berlin";
const POLICE: &str = "polizei-berlin";
/// The options for the fields that an order needs but ETSI's messages lack.
pub(crate) const OFFENCE: &str = "--set offence.code=fraud --set offence.maximum_years=5 --set terms_violation=true \
     --set 'offence.label=sold goods that never existed' --set subject_role=suspect \
     --set officer=officer-amtsgericht-berlin";
/// The options with which a clerk enters a signed order. The original document's name follows them.
pub(crate) const ENTER: &str = "--recipient desk-1.card.toml --findings findings.json --attachment";

/// How many cases the team works on at once. With more, their commands would starve the cluster.
pub(super) const CASES_AT_ONCE: usize = 4;

/// The account, residence and phone number of each subject.
const PEOPLE: [(&str, &str, &str); 7] = [
    ("clara", "DE", "+33612345601"),
    ("denis", "FR", "+33612345602"),
    ("emma", "DE", "+33612345603"),
    ("frieda", "DE", "+33612345604"),
    ("louise", "FR", "+33612345605"),
    ("gustav", "DE", "+33612345606"),
    ("ida", "DE", "+33612345607"),
];

/// Starts and sets up the cluster. The court is added to the German register, because only
/// registered authorities can validate an order.
pub(crate) async fn start(binary: &str) -> anyhow::Result<Running> {
    start_with(binary, |_| Ok(())).await
}

/// Works like [`start`], and lets `adapt` change the cluster's folder before anything runs.
pub(crate) async fn start_with(
    binary: &str,
    adapt: impl Fn(&Path) -> anyhow::Result<()>,
) -> anyhow::Result<Running> {
    let prepare_all = |root: &Path| prepare(root).and_then(|()| adapt(root));
    let mut cluster = prepared_blank_cluster(binary, prepare_all).await?;
    let operator = cluster.stage.operator().map_err(failed)?;
    let nodes = NodesFile::load(&cluster.root().join("nodes.toml")).map_err(failed)?;
    operator.initialise(nodes.nodes).await?;
    let reach = cluster.stage.cluster(OPERATOR).map_err(failed)?;
    create(&cluster.stage.layout, &reach, &operator, "DE", "eu")
        .await
        .map_err(failed)?;
    enrol(&cluster, "DE".parse()?, &[COURT]).await?;
    cluster.stage.set_up(|_| {}).await.map_err(failed)?;
    Ok(cluster)
}

/// Writes the register, the policy and the trust files before anything runs.
fn prepare(root: &Path) -> anyhow::Result<()> {
    let police = police(root)?;
    let french = std::fs::read_to_string(root.join("policies/FR.toml"))?
        .replace("forums = [\"FR\"]", "forums = [\"FR\", \"DE\"]")
        .replace(
            "[\"tribunal-paris\"]",
            "[\"tribunal-paris\", \"amtsgericht-berlin\"]",
        );

    let usual = std::fs::read_to_string(root.join("policies/DE.toml"))?;
    let german = usual.replace(r#"reach = ["DE", "FR"]"#, r#"reach = ["DE", "FR", "US"]"#);
    let digest = |policy: &str| -> anyhow::Result<String> {
        Ok(Policy::parse(policy)?.digest().to_string())
    };
    let digests = [("FR", digest(&french)?), ("DE", digest(&german)?)];
    for path in files(root)? {
        if path.ends_with("policies/FR.toml") {
            std::fs::write(&path, &french)?;
        } else if path.ends_with("policies/DE.toml") {
            std::fs::write(&path, &german)?;
        } else if path.ends_with("register.toml") {
            rewrite(&path, remove_keyless_police)?;
            let register = std::fs::read_to_string(&path)?;
            std::fs::write(&path, register + &police)?;
        } else if path.ends_with("trust.toml") {
            let trust = std::fs::read_to_string(&path)?;
            std::fs::write(&path, trust.replace(&digest(&usual)?, &digest(&german)?))?;
            rewrite(&path, |trust| believe(trust, &digests))?;
        } else if is_of_vault(&path) {
            rewrite(&path, publish_often)?;
        }
    }

    Ok(())
}

fn is_of_vault(path: &Path) -> bool {
    let name = path.file_name().and_then(OsStr::to_str);
    name.is_some_and(|name| name.starts_with("vault-") && name.ends_with(".toml"))
}

/// Makes a vault publish its logs every three seconds, so that the test need not wait long.
fn publish_often(vault: &mut Table) -> anyhow::Result<()> {
    let public = vault["public"].as_table_mut().context("[public]")?;
    public.insert("period_seconds".to_owned(), Value::Integer(3));
    Ok(())
}

/// Removes the development cluster's entry for the police, which has no key to sign orders with.
fn remove_keyless_police(register: &mut Table) -> anyhow::Result<()> {
    let authorities = register["authorities"].as_array_mut().context("a list")?;
    authorities.retain(|authority| authority["name"].as_str() != Some(POLICE));
    Ok(())
}

/// Generates keys for the police, and returns their entry for the register.
fn police(root: &Path) -> anyhow::Result<String> {
    let officer = officer(POLICE);
    let own_key = generate_signing_key(&root.join(format!("keys/{POLICE}.key")))?;
    let officer_key = generate_signing_key(&root.join(format!("keys/{officer}.key")))?;
    Ok(format!(
        r#"[[authorities]]
name = "{POLICE}"
forum = "DE"
kind = "police"
competences = ["subscriber", "identification"]
status = "active"
keys = ["{own_key}"]
callback_contact = "{CALLBACK_CONTACT}"

[[authorities.officers]]
name = "{officer}"
key = "{officer_key}"
status = "active"
valid_from = "2026-01-01T00:00:00Z"
valid_until = "2036-01-01T00:00:00Z"
"#
    ))
}

/// Edits a trust file so that approvers have the policies of both the records' state and the
/// issuing state. It also lets the recipient receive for the two added authorities.
fn believe(trust: &mut Table, digests: &[(&str, String); 2]) -> anyhow::Result<()> {
    let listed = trust["jurisdictions"].as_array_mut().context("a list")?;
    for entry in listed.iter_mut().filter_map(Value::as_table_mut) {
        let jurisdiction = entry["jurisdiction"]
            .as_str()
            .unwrap_or_default()
            .to_owned();
        let further = match jurisdiction.as_str() {
            "FR" => COURT,
            "DE" => POLICE,
            _ => continue,
        };

        if further == COURT {
            let policies: Vec<Value> = digests.iter().map(policy).collect();
            entry.insert("policies".to_owned(), policies.into());
        }

        let authorities = entry["recipients"][0]["authorities"].as_array_mut();
        authorities.context("a list")?.push(further.into());
    }

    Ok(())
}

/// Returns a trust file's entry for a policy and its digest.
fn policy((jurisdiction, digest): &(&str, String)) -> Value {
    let path = format!("policies/{jurisdiction}.toml");
    let entries = [
        ("jurisdiction", (*jurisdiction).to_owned()),
        ("path", path),
        ("digest", digest.clone()),
    ];
    let entries = entries.map(|(key, value)| (key.to_owned(), Value::from(value)));
    Value::Table(entries.into_iter().collect())
}

/// Runs all cases, several at once as on a busy day.
pub(crate) async fn of_a_team(cluster: &Running) -> anyhow::Result<()> {
    let at = inside(window(), 5);
    let records =
        PEOPLE.map(|(account, jurisdiction, number)| phone(account, jurisdiction, number, &at));
    cluster.put(records.into()).await?;
    cluster.put(search::records()).await?;

    futures::stream::iter([
        two_countries(cluster).boxed_local(),
        search::a_phone_number(cluster).boxed_local(),
        search::an_address(cluster).boxed_local(),
        search::another_persons_proof(cluster).boxed_local(),
        super::numbers::a_number_from_before_the_window(cluster).boxed_local(),
        super::numbers::the_current_number(cluster).boxed_local(),
        super::numbers::the_last_address(cluster).boxed_local(),
        super::numbers::a_mended_typo(cluster).boxed_local(),
        super::users::an_order_finds_a_user_who_moved(cluster).boxed_local(),
        super::lead::meets_the_panel_for_another_policy(cluster).boxed_local(),
        super::users::a_user_gets_their_own_data(cluster).boxed_local(),
        an_emergency(cluster).boxed_local(),
        a_preservation(cluster).boxed_local(),
        a_refusal(cluster).boxed_local(),
        partly_impossible(cluster).boxed_local(),
        a_secret(cluster).boxed_local(),
    ])
    .buffer_unordered(CASES_AT_ONCE)
    .try_collect()
    .await
}

/// One order names two people in different jurisdictions, and gets an answer from each.
async fn two_countries(cluster: &Running) -> anyhow::Result<()> {
    let whom = [
        SubjectIdentifier::Account("clara"),
        SubjectIdentifier::Account("denis"),
    ];
    let epoc = certificate("2026/101", &whom, false);
    let case = Case::open(cluster, "2026/101", &[("epoc.xml", epoc)])?;
    let convert = format!("order convert epoc.xml --out order.json {OFFENCE}");
    case.types(INTAKE, &convert).await?;
    case.signs(COURT_OFFICER, "order").await?;

    let enter = format!("order enter order-signed.json {ENTER} epoc.xml");
    case.types(INTAKE, &enter).await?;
    for (jurisdiction, whose) in [
        ("DE", ["clara", "+33612345601"]),
        ("FR", ["denis", "+33612345602"]),
    ] {
        if jurisdiction == "FR" {
            // The command leaves out another jurisdiction that does not answer within three
            // seconds.
            let show = "request show 2026/101 --jurisdiction FR";
            case.sees(INTAKE, show, "also asked", "in DE, 2026/101: delivered")
                .await?;

            // Germany leads the order, so its reviewers are not told of the French part.
            let review = "review show 2026/101 --jurisdiction DE";
            let shown = case.types("anna", review).await?;
            let others = shown["also asked"].to_string();
            ensure!(others != "null" && !others.contains("in FR"), "{shown}");

            // The court already has the German answer, so the French letter must not say that
            // nothing is disclosed.
            let letter = "request letter 2026/101 --jurisdiction FR --order epoc.xml --code overbroad --out letter.txt";
            case.types(INTAKE, letter).await?;

            let letter = case.text("letter.txt")?;
            let is_about_part = letter.contains("Ein Teil Ihrer Anordnung wird nicht ausgeführt");
            ensure!(
                is_about_part && !letter.contains("keine Daten herausgegeben"),
                "{letter}"
            );
        }

        case.is_approved(jurisdiction).await?;
        let of = format!("2026/101 --jurisdiction {jurisdiction} --order epoc.xml");
        let accounts = format!("request accounts {of} --out accounts-{jurisdiction}");
        case.types(INTAKE, &accounts).await?;

        let open = format!(
            "disclose open {of} --accounts accounts-{jurisdiction} --package {jurisdiction}"
        );
        case.types(RECIPIENT, &open).await?;
        ensure!(
            case.answer(jurisdiction)? == [whose.map(str::to_owned)],
            "{jurisdiction}"
        );
    }

    Ok(())
}

/// In an emergency, the police are called back, and the rights panel lets their first order
/// continue. A court validates it after the answer has been sent.
async fn an_emergency(cluster: &Running) -> anyhow::Result<()> {
    let typed = emergency("2026/103", "emma");
    let files = [("epoc.toml", typed), ("epoc.pdf", "%PDF-1.7".to_owned())];
    let case = Case::open(cluster, "2026/103", &files)?;
    let convert = "order convert epoc.toml --attachment epoc.pdf --out order.json";
    case.types(INTAKE, convert).await?;
    case.signs(officer(POLICE).as_str(), "order").await?;

    let enter = format!("order enter order-signed.json {ENTER} epoc.pdf");
    case.types(INTAKE, &enter).await?;
    case.reaches("DE", RequestState::Incomplete).await?;

    let called = format!("request state 2026/103 called-back --contact '{CALLBACK_CONTACT}' --yes");
    case.types("anna", &called).await?;
    case.reaches("DE", RequestState::Escalated).await?;

    for person in ["gina", "hugo"] {
        let clear = "panel clear 2026/103 --checklist answers.txt --yes";
        case.types(person, clear).await?;
    }

    case.is_approved("DE").await?;
    let open = "disclose open 2026/103 --order epoc.toml --package answer";
    case.types(RECIPIENT, open).await?;
    ensure!(case.answer("answer")? == [["emma", "+33612345603"].map(str::to_owned)]);

    let key = cluster.stage.layout.key(COURT).display().to_string();
    let validate = format!(
        "order validate order-signed.json --authority {COURT} --key {key} --out validated.json"
    );
    case.types(COURT, &validate).await?;

    let state = "request state 2026/103 validated --validation validated.json --yes";
    let after = case.types("dora", state).await?;
    let stated = after["stated"].as_str().unwrap_or_default();
    ensure!(stated.contains("validated by dora"), "{after}");
    Ok(())
}

/// Records are held before the court has decided, and disclosed once it has.
async fn a_preservation(cluster: &Running) -> anyhow::Result<()> {
    let files = [
        ("epoc-pr.toml", preservation("2026/104", "frieda")),
        ("epoc-pr.pdf", "%PDF-1.7".to_owned()),
        (
            "epoc.xml",
            certificate("2026/104", &[SubjectIdentifier::Account("frieda")], false),
        ),
    ];
    let case = Case::open(cluster, "2026/104", &files)?;

    let convert = "order convert epoc-pr.toml --attachment epoc-pr.pdf --out keep.json";
    case.types(INTAKE, convert).await?;
    case.signs(COURT_OFFICER, "keep").await?;

    let place = "hold place --subject frieda --ticket keep-signed.json --yes \
                 --basis 'Regulation (EU) 2023/1543, 2026/104'";
    case.types(INTAKE, place).await?;

    let agree = "hold agree 2026/104 --jurisdiction DE --yes";
    let kept = case.types("anna", agree).await?;
    ensure!(kept["state"] == "active", "{kept}");

    let convert = format!("order convert epoc.xml --out order.json {OFFENCE}");
    case.types(INTAKE, &convert).await?;
    case.signs(COURT_OFFICER, "order").await?;

    let enter = format!("order enter order-signed.json {ENTER} epoc.xml");
    case.types(INTAKE, &enter).await?;
    let link = "hold link 2026/104 --request 2026/104 --jurisdiction DE --yes";
    let linked = case.types(INTAKE, link).await?;
    ensure!(linked["state"] == "linked", "{linked}");

    case.is_approved("DE").await?;
    let open = "disclose open 2026/104 --order epoc.xml --package answer";
    case.types(RECIPIENT, open).await?;
    ensure!(case.answer("answer")? == [["frieda", "+33612345604"].map(str::to_owned)]);
    Ok(())
}

/// Two reviewers refuse, and the court gets a letter in its language.
async fn a_refusal(cluster: &Running) -> anyhow::Result<()> {
    let typed = requisition("2026/105", "louise");
    let files = [("order.toml", typed), ("order.pdf", "%PDF-1.7".to_owned())];
    let case = Case::open(cluster, "2026/105", &files)?;
    let convert = "order convert order.toml --attachment order.pdf --out order.json";
    case.types(INTAKE, convert).await?;

    let enter = format!("order enter order.json {ENTER} order.pdf");
    case.types(INTAKE, &enter).await?;
    case.reaches("FR", RequestState::InReview).await?;

    for person in ["anna", "ben"] {
        let refuse = "review refuse 2026/105 --code overbroad --yes";
        case.types(person, refuse).await?;
    }

    let letter = "request letter 2026/105 --order order.toml --out letter.txt";
    case.types(INTAKE, letter).await?;
    let letter = case.text("letter.txt")?;
    let why = "L'injonction demande plus de données que ce qui est nécessaire";
    ensure!(
        letter.contains(why) && letter.contains("Votre référence : 2026/105"),
        "{letter}"
    );
    Ok(())
}

/// Only one of two people has records. The court gets those, and the form that explains why there
/// are no others.
async fn partly_impossible(cluster: &Running) -> anyhow::Result<()> {
    let whom = [
        SubjectIdentifier::Account("gustav"),
        SubjectIdentifier::Account("nobody-here"),
    ];
    let epoc = certificate("2026/106", &whom, false);
    let case = Case::open(cluster, "2026/106", &[("epoc.xml", epoc)])?;
    let convert = format!("order convert epoc.xml --out order.json {OFFENCE}");
    case.types(INTAKE, &convert).await?;
    case.signs(COURT_OFFICER, "order").await?;

    let enter = format!("order enter order-signed.json {ENTER} epoc.xml");
    case.types(INTAKE, &enter).await?;
    case.is_approved_by_passkey("DE").await?;

    let accounts = "request accounts 2026/106 --order epoc.xml --out accounts";
    case.types(INTAKE, accounts).await?;
    let open = "disclose open 2026/106 --accounts accounts --order epoc.xml --package answer";
    case.types(RECIPIENT, open).await?;

    let again = "disclose package 2026/106 --records answer/records.json --out again";
    case.types(RECIPIENT, again).await?;
    for package in ["answer", "again"] {
        ensure!(case.answer(package)? == [["gustav", "+33612345606"].map(str::to_owned)]);
    }

    let form = "request letter 2026/106 --order order-signed.json --original epoc.xml --annex-iii \
                --code data_not_held --explanation 'Konto: nobody-here.' --out annex.txt";
    case.types(INTAKE, form).await?;

    let form = case.text("annex.txt")?;
    let why = "[x] die Daten waren bei Eingang weder vom Anbieter";
    ensure!(
        form.contains(why) && form.contains("Konto: nobody-here."),
        "{form}"
    );
    Ok(())
}

/// The court gets its answer, and the subject cannot be notified before the gag ends.
async fn a_secret(cluster: &Running) -> anyhow::Result<()> {
    let epoc = certificate("2026/107", &[SubjectIdentifier::Account("ida")], true);
    let case = Case::open(cluster, "2026/107", &[("epoc.xml", epoc)])?;
    let months = Duration::from_hours(60 * 24);
    let until = bailiwick_client::now().plus(months);
    let convert =
        format!("order convert epoc.xml --out order.json --set gag_until={until} {OFFENCE}");
    case.types(INTAKE, &convert).await?;
    case.signs(COURT_OFFICER, "order").await?;

    let enter = format!("order enter order-signed.json {ENTER} epoc.xml");
    case.types(INTAKE, &enter).await?;
    case.is_approved("DE").await?;

    let open = "disclose open 2026/107 --order epoc.xml --package answer";
    case.types(RECIPIENT, open).await?;
    ensure!(case.answer("answer")? == [["ida", "+33612345607"].map(str::to_owned)]);

    let settle = "request state 2026/107 notice-settled --yes";
    let said = case
        .tries("anna", settle)
        .await?
        .err()
        .context("the person would hear of it")?;
    ensure!(
        said.contains("nobody may tell the subject before"),
        "{said}"
    );
    Ok(())
}
