//! Tests who can read orders and answers, on the sockets of a real approver, desk and service for
//! answers. Every route is tried with every kind of person, and the logs must name the readers.

use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use bailiwick_api::desk::OrderPackage;
use bailiwick_casework::entry::sign_order;
use bailiwick_casework::profile::pseudonym_key;
use bailiwick_casework::yearly_report::YearlyReport;
use bailiwick_client::auditor::read_log;
use bailiwick_client::case_hash::CaseHash;
use bailiwick_client::intake::Intake;
use bailiwick_daemon::access::{ACCESS_LOG, AccessLog};
use bailiwick_devcluster::ceremony::wait_ready;
use bailiwick_devcluster::console::{clerk, example};
use bailiwick_devcluster::layout::{AUDITOR, BACKEND, CONSOLE_SOCKET, INTAKE, RECIPIENT};
use bailiwick_envelope::SigningKey;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_keyholder::config::ApproverConfig;
use bailiwick_service::access::{AccessRole, Table, table};
use bailiwick_tests::https::HttpsClient;
use bailiwick_tests::socket::call_as;
use bailiwick_tests::{Group, PATIENCE, Running, ending, eventually, failed};
use bailiwick_transport::ExpectedPeer;
use bailiwick_types::{Jurisdiction, PeerRole, Quarter, RequestId};
use serde_json::{Value, json};

use super::story;

const BINARY: &str = env!("CARGO_BIN_EXE_bailiwick-process");
/// Two clerks, a member of the rights panel, the reviewers of two approvers, and a stranger.
const PEOPLE: [&str; 6] = ["mila", "noah", "gina", "anna", "ben", "zoe"];

/// A service's socket, with the folder of its access log.
struct Socket {
    path: PathBuf,
    log: PathBuf,
}

impl Socket {
    /// Makes a call, checks its status, and returns its body.
    async fn expect(
        &self,
        status: u16,
        person: &str,
        line: &str,
        body: Value,
    ) -> anyhow::Result<String> {
        let body = if body.is_null() {
            String::new()
        } else {
            body.to_string()
        };
        let (found, said) = call_as(&self.path, person, line, &body).await?;
        ensure!(found == status, "{person}: {line}: {found} {said}");
        Ok(said)
    }

    async fn get(&self, status: u16, person: &str, path: &str) -> anyhow::Result<String> {
        self.expect(status, person, &format!("GET {path}"), Value::Null)
            .await
    }

    async fn post(&self, person: &str, path: &str, body: Value) -> anyhow::Result<Value> {
        let said = self
            .expect(200, person, &format!("POST {path}"), body)
            .await?;
        Ok(serde_json::from_str(&said)?)
    }

    /// Tries every route as every person. Only `holders` have roles at this service.
    async fn walk(&self, table: Table, holders: &[(&str, AccessRole)]) -> anyhow::Result<()> {
        let id = "0a".repeat(32);
        for rule in table
            .rules
            .iter()
            .filter(|rule| rule.roles != [AccessRole::SignedIn])
        {
            let line = ["{request}", "{arrival}", "{hold}", "{change}"]
                .iter()
                .fold(rule.action.to_owned(), |line, name| line.replace(name, &id))
                .replace("{jurisdiction}", "DE")
                .replace("{file}", "0");
            for person in PEOPLE {
                let may = holders
                    .iter()
                    .any(|(holder, role)| *holder == person && rule.roles.contains(role));
                let (status, said) = call_as(&self.path, person, &line, "").await?;
                ensure!((status != 403) == may, "{person}: {line}: {status} {said}");
            }
        }

        Ok(())
    }

    /// Returns the person and action of each access to a request.
    fn logged(&self, request: RequestId) -> anyhow::Result<Vec<String>> {
        let mut found = Vec::new();
        let report = AccessLog::new(self.log.clone()).read(|entry, _| {
            if entry.access.object.contains(&request.to_string()) {
                found.push(format!("{} {}", entry.access.person, entry.access.action));
            }
        })?;
        ensure!(report.fault.is_none(), "{report:?}");
        Ok(found)
    }
}

async fn start_desk(cluster: &Running) -> anyhow::Result<(Socket, Group)> {
    let desk = clerk::desk(&cluster.stage.layout)?;

    // Here the backend only delivers notices.
    let mut config: toml::Table = toml::from_str(&std::fs::read_to_string(&desk.config)?)?;
    let callers = config["callers"].as_array_mut().context("callers")?;
    callers.retain(|caller| caller.as_str() != Some(BACKEND));
    config.insert("backends".to_owned(), vec![BACKEND].into());
    std::fs::write(&desk.config, toml::to_string(&config)?)?;

    let mut command = ending(BINARY);
    command.args(["desk", "--config"]).arg(&desk.config);
    let process = Group::start(command, &cluster.root().join("logs/clerk.log"))?;
    wait_ready("the desk", desk.health, "/readyz")
        .await
        .map_err(failed)?;

    let socket = Socket {
        path: desk.config.with_file_name(CONSOLE_SOCKET),
        log: desk.config.with_file_name("data").join(ACCESS_LOG),
    };
    Ok((socket, process))
}

async fn a_backend_reads_only_notices(cluster: &Running) -> anyhow::Result<()> {
    let port = cluster.stage.layout.ports().clerk();
    let desk = ExpectedPeer::role(PeerRole::Intake);
    let mut backend = HttpsClient::new(port, cluster.tls(BACKEND)?, desk);
    for (path, expected) in [
        ("/v1/user-notices", 200),
        ("/v1/cases", 403),
        ("/v1/tasks", 403),
        ("/v1/arrivals", 403),
    ] {
        let (status, reply) = backend.json("GET", path, &Value::Null).await?;
        ensure!(status == expected, "{path}: {reply}");
    }
    Ok(())
}

/// Starts `disclose serve` for mila, and for zoe, whom the trust file does not name.
async fn start_answers(cluster: &Running, folder: &Path) -> anyhow::Result<(Socket, Group)> {
    let socket = Socket {
        path: folder.join("answers.sock"),
        log: folder.join("answers").join(ACCESS_LOG),
    };
    let mut command = ending(BINARY);
    command
        .arg("--profile")
        .arg(cluster.stage.layout.profile(RECIPIENT))
        .args(["disclose", "serve", "--socket", "answers.sock"])
        .args(["--folder", "answers", "--person", "mila", "--person", "zoe"])
        .current_dir(folder);

    let process = Group::start(command, &folder.join("said"))?;
    eventually("the socket for answers", PATIENCE, || async {
        Ok(socket.path.exists().then_some(()))
    })
    .await?;
    Ok((socket, process))
}

/// Runs `check` while the trust file does not name `person`. No service is restarted.
async fn without(
    trust: &Path,
    person: &str,
    check: impl Future<Output = anyhow::Result<String>>,
) -> anyhow::Result<()> {
    let before = std::fs::read_to_string(trust)?;
    std::fs::write(
        trust,
        before.replace(&format!("\"{person}\""), "\"successor\""),
    )?;
    check.await?;
    Ok(std::fs::write(trust, before)?)
}

/// A clerk of other jurisdictions can neither change a case that is entered in DE, nor answer for
/// its message.
async fn a_foreign_clerk_states_nothing(
    trust: &Path,
    desk: &Socket,
    arrival: &str,
) -> anyhow::Result<()> {
    let before = std::fs::read_to_string(trust)?;
    let abroad = |section: &str| {
        if section.contains("jurisdiction = \"DE\"") {
            return section.replace("\"noah\"", "\"successor\"");
        }
        section.to_owned()
    };

    let sections = before.split_inclusive("[[jurisdictions]]");
    std::fs::write(trust, sections.map(abroad).collect::<String>())?;
    let line = format!("POST /v1/arrivals/{arrival}/changes");
    for statement in [
        json!({"changes": "read", "content": "neither"}),
        json!({"changes": "mark", "changed": [arrival], "cleared": []}),
    ] {
        let said = desk.expect(403, "noah", &line, statement).await?;
        ensure!(said.contains("in which you are not a clerk"), "{said}");
    }

    for (route, body) in [
        ("comments", json!({"text": "Call after two."})),
        ("passphrase", json!({})),
        ("takeover", json!({})),
    ] {
        let line = format!("POST /v1/arrivals/{arrival}/{route}");
        desk.expect(403, "noah", &line, body).await?;
    }

    Ok(std::fs::write(trust, before)?)
}

/// Has a clerk enter, read and withdraw an order. The panel may do none of that.
async fn an_order(
    cluster: &Running,
    desk: &Socket,
    jurisdiction: Jurisdiction,
) -> anyhow::Result<()> {
    let file = example::file(&cluster.stage.layout).await.map_err(failed)?;
    let package: OrderPackage = serde_json::from_str(&file)?;
    let own_key = SigningKey::from_bytes(&[9; 32]);
    let forged = sign_order(&package.order, [7; 32], &own_key, bailiwick_client::now())?;

    let enter = |package: &OrderPackage| json!({"package": package, "recipient": RECIPIENT});
    for (line, body) in [
        ("POST /v1/orders/check", json!(forged)),
        ("POST /v1/requests/DE", enter(&forged)),
    ] {
        let said = desk.expect(422, "mila", line, body).await?;
        ensure!(said.contains("register does not have"), "{said}");
    }

    let look = json!({
        "accounts": ["nobody"], "kinds": ["ip"], "reference": "access-1",
        "from": "2026-01-01T00:00:00Z", "to": "2026-01-02T00:00:00Z",
    });
    desk.post("noah", "/v1/holdings/DE", look).await?;

    let files = json!({"title": "an order", "files": ["YW4gb3JkZXI="]});
    let kept = desk.post("mila", "/v1/arrivals", files).await?;
    let arrival = kept["arrival"].as_str().context("an id")?;
    let path = format!("/v1/requests/DE?arrival={arrival}");
    let as_noah = format!("POST {path}&clerk=noah");
    desk.expect(403, "mila", &as_noah, enter(&package)).await?;

    let entered = desk.post("mila", &path, enter(&package)).await?;
    let id: RequestId = entered["id"].as_str().context("an id")?.parse()?;
    let order = format!("/v1/requests/DE/{id}/order");
    desk.get(200, "noah", &order).await?;
    desk.get(403, "gina", &order).await?;
    desk.get(403, "gina", &order.replace("order", "files/0"))
        .await?;

    let trust = cluster.root().join("trust.toml");
    without(&trust, "noah", desk.get(403, "noah", &order)).await?;
    a_foreign_clerk_states_nothing(&trust, desk, arrival).await?;

    let withdrawal = order.replace("order", "withdrawal");
    desk.post("mila", &withdrawal, json!({"reason": "entered twice"}))
        .await?;

    let logged = desk.logged(id)?;
    ensure!(logged == ["noah read-order", "mila withdraw"], "{logged:?}");

    let trust = cluster.trust(AUDITOR)?;
    let auditor = cluster.stage.cluster(AUDITOR).map_err(failed)?;
    let intake = cluster.stage.profile(INTAKE).map_err(failed)?;
    let key = pseudonym_key(&intake, jurisdiction).map_err(failed)?;
    let looked_up = format!("{} [by noah]", CaseHash::new(&key, "access-1").hash);

    eventually("both names in the audit log", PATIENCE, || async {
        let log = read_log(&auditor, &trust, jurisdiction, 0).await?;
        let named = log.leaves.iter().filter(|(_, leaf)| match &leaf.content {
            LeafContent::Lookup { case, .. } => *case == looked_up,
            LeafContent::Recall { reason, .. } => reason == "entered twice [by mila]",
            _ => false,
        });
        Ok((named.count() == 2).then_some(()))
    })
    .await
}

/// The yearly sheet counts the desk's own orders with their type of case, and the others without.
async fn the_yearly_sheet(desk: &Socket) -> anyhow::Result<()> {
    let year = Quarter::of(bailiwick_client::now()).year();
    let wanted = |year: u32| json!({"year": year, "service": "=Chat"});
    let line = "POST /v1/yearly-reports";
    desk.expect(422, "mila", line, wanted(year + 1)).await?;

    let said = desk.expect(200, "mila", line, wanted(year)).await?;
    let report: YearlyReport = serde_json::from_str(&said)?;
    let orders = report.orders;
    let unknown = report.without_case_type;
    ensure!((1..orders).contains(&unknown), "{unknown} of {orders}");

    let total = report.csv.lines().nth(1).context("a total")?;
    ensure!(
        total.starts_with("All,'=Chat,")
            && total.contains(&format!(",TOTAL,,TOTAL,,,,,{orders},"))
            && total.contains("may be missing"),
        "{total}"
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_right_people_read_orders_and_answers() -> anyhow::Result<()> {
    story(async |cluster| {
        bailiwick_tests::reporting::avoid_end_of_quarter().await;
        let layout = &cluster.stage.layout;
        let folder = tempfile::tempdir()?;
        let (desk, _desk) = start_desk(cluster).await?;
        let (answers, _answers) = start_answers(cluster, folder.path()).await?;
        let config = ApproverConfig::load(&cluster.root().join("workflow-1/workflow-1.toml"))?;
        let approver = Socket {
            path: config.console.context("a console")?.socket,
            log: config.data.join(ACCESS_LOG),
        };

        let office = [
            ("mila", AccessRole::Clerk),
            ("noah", AccessRole::Clerk),
            ("gina", AccessRole::Panel),
        ];
        desk.walk(table::DESK, &office).await?;
        a_backend_reads_only_notices(cluster).await?;
        approver
            .walk(table::APPROVER, &[("anna", AccessRole::Reviewer)])
            .await?;

        answers
            .walk(table::ANSWERS, &[("mila", AccessRole::AnswerClerk)])
            .await?;

        let view = example::enter(layout).await.map_err(failed)?;
        let id = view.id;
        let jurisdiction = view.request.jurisdiction;
        Box::pin(an_order(cluster, &desk, jurisdiction)).await?;
        the_yearly_sheet(&desk).await?;

        let case = format!("/v1/cases/{jurisdiction}/{id}");
        approver.get(200, "anna", &case).await?;
        without(&config.trust, "anna", approver.get(403, "anna", &case)).await?;
        ensure!(approver.logged(id)? == ["anna read-order"]);

        example::approve(layout, &view).await.map_err(failed)?;
        let open = json!({"jurisdiction": jurisdiction, "request": id});
        answers.post("mila", "/v1/packages", open).await?;

        let package = format!("/v1/packages/{id}");
        let zip = answers.get(200, "mila", &package).await?;
        ensure!(zip.contains("records.csv"));

        let trust = cluster.root().join("trust.toml");
        without(&trust, "mila", answers.get(403, "mila", &package)).await?;

        let operator = cluster.stage.operator().map_err(failed)?;
        operator
            .freeze(jurisdiction, true, "a test of access")
            .await?;

        let said = answers.get(409, "mila", &package).await?;
        ensure!(said.contains("is frozen"), "{said}");
        operator
            .freeze(jurisdiction, false, "a test of access")
            .await?;
        answers.get(200, "mila", &package).await?;

        let intake = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?);
        intake
            .recall(jurisdiction, id, "the order was taken back")
            .await?;

        let said = answers.get(409, "mila", &package).await?;
        ensure!(said.contains("recalled"), "{said}");
        let list = answers.get(200, "mila", "/v1/packages").await?;
        ensure!(!list.contains(&id.to_string()), "{list}");

        let mut again = ending(BINARY);
        again
            .arg("--profile")
            .arg(layout.profile(RECIPIENT))
            .args(["disclose", "package", &id.to_string(), "--out", "again"])
            .args(["--records", &format!("answers/{id}/records.json")])
            .current_dir(folder.path());

        let refused = tokio::task::spawn_blocking(move || again.output()).await??;
        let said = String::from_utf8(refused.stderr)?;
        ensure!(
            !refused.status.success() && said.contains("withheld"),
            "{said}"
        );

        let logged = answers.logged(id)?;
        let download = "mila download-answer";
        ensure!(
            logged == ["mila open-answer", download, download],
            "{logged:?}"
        );
        Ok(())
    })
    .await
}
