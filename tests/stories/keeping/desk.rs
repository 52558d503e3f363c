//! Tests holds and policy changes through the intake desk's HTTP API. People sign on their own
//! devices, and the desk forwards their signed messages without being able to alter them.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::layout::BACKEND;
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::consent::{ChangeConsent, ChangeStep};
use bailiwick_envelope::hold::{HoldAction, HoldDecision, HoldOrder, HoldStatement};
use bailiwick_envelope::proposal::Change;
use bailiwick_policy::Policy;
use bailiwick_tests::desk::start_desk;
use bailiwick_tests::https::HttpsClient;
use bailiwick_tests::{Running, failed, inside, ip, window};
use bailiwick_transport::ExpectedPeer;
use bailiwick_types::{Digest, PeerRole, Timestamp};
use serde_json::{Value, json};

const DAY: Duration = Duration::from_hours(24);

fn code_of(body: &Value) -> &str {
    body["error"]["code"].as_str().unwrap_or_default()
}

/// Signs a decision on a hold as `person` would on their own device, based on what the desk shows.
fn signed(
    cluster: &Running,
    person: &str,
    shown: &Value,
    action: HoldAction,
    until: Timestamp,
) -> anyhow::Result<Value> {
    let order = hex::decode(shown["to_sign"].as_str().context("an order")?)?;
    let order = HoldOrder::from_bytes(&order)?;
    ensure!(
        shown["id"] == json!(order.id()),
        "the id is computed, not believed"
    );

    let profile = cluster.stage.profile(person).map_err(failed)?;
    let (section, key) = profile.reviewer().map_err(failed)?;
    let statement = HoldStatement {
        hold: order.id(),
        action,
        until,
        root: Digest::default(),
    };
    let decision = HoldDecision::sign(statement, section.role, section.slot, &key);
    Ok(json!({ "signed": hex::encode(decision.to_bytes()) }))
}

/// Has two people refuse a hold, so that it never takes effect.
async fn refuse(cluster: &Running, team: &mut HttpsClient, placed: &Value) -> anyhow::Result<()> {
    let path = format!(
        "/v1/holds/FR/{}/decisions",
        placed["id"].as_str().context("an id")?
    );
    let until = Timestamp::parse_rfc3339(placed["until"].as_str().context("an end")?)?;
    for (person, state) in [("ben", "received"), ("emil", "rejected")] {
        let word = signed(cluster, person, placed, HoldAction::Refuse, until)?;
        let (status, decided) = team.json("POST", &path, &word).await?;
        ensure!(status == 200 && decided["state"] == state, "{decided}");
    }
    Ok(())
}

/// Takes a hold through its life: it is placed, agreed to by a person of each committee, extended
/// and released.
async fn holds(cluster: &Running, team: &mut HttpsClient) -> anyhow::Result<()> {
    let mut ask = json!({
        "subjects": ["asked"], "basis": "terms, section 4", "days": 30, "case": "mod-4712"
    });
    let (status, nothing) = team.json("POST", "/v1/holds/FR", &ask).await?;
    ensure!(
        status == 200 && nothing["state"] == "not-available",
        "nothing is known of the account: {nothing}"
    );

    let known = ip("asked", "FR", "192.0.2.45", 4500, &inside(window(), 1));
    cluster.put(vec![known]).await?;
    ask["days"] = json!(29);

    let (status, refused) = team.json("POST", "/v1/holds/FR", &ask).await?;
    ensure!(status == 200 && refused["state"] == "received", "{refused}");
    refuse(cluster, team, &refused).await?;
    ask["days"] = json!(28);

    let (status, placed) = team.json("POST", "/v1/holds/FR", &ask).await?;
    ensure!(
        status == 200 && placed["state"] == "received" && placed["entered_by"] == BACKEND,
        "{status}: {placed}"
    );

    let path = format!("/v1/holds/FR/{}", placed["id"].as_str().context("an id")?);
    let decisions = format!("{path}/decisions");
    let until = Timestamp::parse_rfc3339(placed["until"].as_str().context("an end")?)?;
    let later = until.plus(DAY);
    for (action, until, state) in [
        (HoldAction::Place, until, "active"),
        (HoldAction::Extend, later, "extended"),
        (HoldAction::Release, later, "released"),
    ] {
        let before = team.json("GET", &path, &Value::Null).await?.1;
        let anna = signed(cluster, "anna", &placed, action, until)?;
        let (status, first) = team.json("POST", &decisions, &anna).await?;
        ensure!(
            status == 200 && first["state"] == before["state"],
            "one person is no quorum: {first}"
        );

        let dora = signed(cluster, "dora", &placed, action, until)?;
        let (status, second) = team.json("POST", &decisions, &dora).await?;
        ensure!(status == 200 && second["state"] == state, "{second}");

        let text = dora["signed"].as_str().context("hexadecimal")?;
        let last = if text.ends_with('0') { "1" } else { "0" };
        let forged = json!({ "signed": format!("{}{last}", &text[..text.len() - 1]) });
        let (status, refused) = team.json("POST", &decisions, &forged).await?;
        ensure!(
            status == 422 && code_of(&refused) == "authenticity",
            "{refused}"
        );
    }

    let (_, listed) = team.json("GET", "/v1/holds/FR", &Value::Null).await?;
    let listed = listed["holds"].as_array().context("holds")?;
    ensure!(
        listed.iter().any(|hold| hold["id"] == placed["id"]),
        "{listed:?}"
    );
    Ok(())
}

/// Checks that one member of the rights panel can propose a policy and another confirm it, and that
/// other people cannot.
async fn changes(cluster: &Running, team: &mut HttpsClient, policy: &Policy) -> anyhow::Result<()> {
    let change = Change::Policy(policy.statement());
    let word = |person: &str, step| -> anyhow::Result<String> {
        let key = read_signing_key(&cluster.stage.layout.key(person))?;
        let now = bailiwick_client::now();
        let consent = ChangeConsent::sign(home(), change.id(), step, now, &key);
        Ok(hex::encode(consent.to_bytes()))
    };
    let propose = |person: &str| -> anyhow::Result<Value> {
        let signed = word(person, ChangeStep::Propose)?;
        Ok(json!({ "change": hex::encode(change.to_bytes()), "signed": signed }))
    };
    let (status, refused) = team
        .json("POST", "/v1/changes/FR", &propose("anna")?)
        .await?;
    ensure!(
        status == 409 && code_of(&refused) == "change-person",
        "{refused}"
    );

    let (status, taken) = team
        .json("POST", "/v1/changes/FR", &propose("gina")?)
        .await?;
    ensure!(
        status == 200 && taken["change"] == json!(change.id()),
        "{taken}"
    );

    let path = format!("/v1/changes/FR/{}/confirmations", change.id());
    let own = json!({ "signed": word("gina", ChangeStep::Confirm)? });
    let (status, refused) = team.json("POST", &path, &own).await?;
    ensure!(
        status == 409,
        "nobody confirms what they proposed: {refused}"
    );

    let other = json!({ "signed": word("hugo", ChangeStep::Confirm)? });
    let (status, confirmed) = team.json("POST", &path, &other).await?;
    let due = Timestamp::parse_rfc3339(confirmed["due"].as_str().unwrap_or_default());
    ensure!(
        status == 200 && due? > bailiwick_client::now().plus(DAY / 2),
        "{confirmed}"
    );

    let (_, listed) = team.json("GET", "/v1/changes/FR", &Value::Null).await?;
    let found = listed["changes"]
        .as_array()
        .context("changes")?
        .iter()
        .find(|proposal| proposal["id"] == json!(change.id()))
        .context("the change")?;
    ensure!(
        found["proposed_by"] == "gina" && found["confirmed_by"] == "hugo",
        "{found}"
    );

    let (status, known) = team.json("GET", "/v1/authorities/FR", &Value::Null).await?;
    ensure!(status == 200 && known["more"] == false, "{known}");
    Ok(())
}

/// Starts an intake desk, and runs the checks of holds and policy changes against it.
pub(crate) async fn through_the_desk(
    cluster: &Running,
    binary: &str,
    policy: &Policy,
) -> anyhow::Result<()> {
    let _desk = start_desk(cluster, binary).await?;
    let port = cluster.stage.layout.ports().desk();
    let expected = ExpectedPeer::role(PeerRole::Intake);
    let mut team = HttpsClient::new(port, cluster.tls(BACKEND)?, expected);
    holds(cluster, &mut team).await?;
    changes(cluster, &mut team, policy).await
}
