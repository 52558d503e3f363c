//! Tests that the gate enforces its table, and that the manual shows the tables as they are.

use std::sync::Arc;

use axum::Router;
use axum::body::Body;
use axum::http::Request;
use axum::routing::get;
use bailiwick_daemon::access::{ACCESS_LOG, AccessLog};
use bailiwick_types::{Identity, Jurisdiction, PeerRole};
use tower::ServiceExt as _;

use super::*;
use crate::http::Problem;

/// A service with the desk's table. A caller's id is the name of their only role, which they have
/// only in France.
struct NameBasedService(AccessLog);

impl Service for NameBasedService {
    const ACCESS: &'static Table = &table::DESK;

    fn roles(
        &self,
        caller: &Identity,
        place: Option<Jurisdiction>,
    ) -> Result<Vec<AccessRole>, Problem> {
        Ok(AccessRole::from_word(caller.id.as_str())
            .filter(|_| place.is_none_or(|jurisdiction| jurisdiction.as_str() == "FR"))
            .into_iter()
            .collect())
    }

    fn access_log(&self) -> Option<&AccessLog> {
        Some(&self.0)
    }
}

/// Builds a router that would answer `GET` and `POST` at each of the desk's paths, and at one more.
fn router(log: &AccessLog) -> Router {
    let paths: std::collections::BTreeSet<&str> = table::DESK
        .rules
        .iter()
        .filter_map(|rule| Some(rule.action.split_once(' ')?.1))
        .filter(|path| *path != ROLES_PATH)
        .chain(["/v1/unlisted"])
        .collect();
    let routes = paths.into_iter().fold(Router::new(), |routes, path| {
        routes.route(path, get(|| async { "read" }).post(|| async { "done" }))
    });
    let service = Arc::new(NameBasedService(log.clone()));
    guard(routes, &service).with_state(service)
}

async fn response_status(router: &Router, role: AccessRole, action: &str, place: &str) -> u16 {
    let (method, pattern) = action.split_once(' ').expect("a method and a path");
    let caller = Identity {
        trust_domain: "bailiwick.example".parse().expect("a name"),
        role: PeerRole::Reviewer,
        region: None,
        id: role.as_str().parse().expect("a name"),
    };
    let call = Request::builder()
        .method(method)
        .uri(
            pattern
                .replace("{jurisdiction}", place)
                .replace(['{', '}'], ""),
        )
        .extension(Arc::new(caller))
        .body(Body::empty())
        .expect("a call");
    let response = router.clone().oneshot(call).await.expect("an answer");
    response.status().as_u16()
}

#[tokio::test]
async fn the_gate_admits_only_what_the_table_lists() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let log = AccessLog::new(folder.path().to_owned());
    let router = router(&log);
    let mut expected = Vec::new();
    for role in AccessRole::ALL {
        for rule in table::DESK.rules {
            let is_bound =
                rule.condition != Condition::Always && rule.action.contains("{jurisdiction}");
            for place in ["FR", "DE"] {
                let may = rule.roles.contains(&role) && (place == "FR" || !is_bound);
                let status = response_status(&router, role, rule.action, place).await;
                assert_eq!(
                    status,
                    if may { 200 } else { 403 },
                    "{role:?} {rule:?} {place}"
                );

                let logged = rule.logged.filter(|_| may);
                expected.extend(logged.map(|action| format!("{} {action}", role.as_str())));
            }
        }

        for unlisted in ["GET /v1/unlisted", "POST /v1/unlisted", "POST /v1/queue"] {
            assert_eq!(response_status(&router, role, unlisted, "FR").await, 403);
        }
    }

    let mut logged = Vec::new();
    log.read(|entry, _| logged.push(format!("{} {}", entry.access.person, entry.access.action)))?;
    assert_eq!(logged, expected);
    Ok(())
}

#[tokio::test]
async fn an_access_that_cannot_be_logged_is_refused() -> anyhow::Result<()> {
    let file = tempfile::NamedTempFile::new()?;
    let router = router(&AccessLog::new(file.path().join(ACCESS_LOG)));
    for (action, expected) in [
        ("GET /v1/arrivals/{arrival}", 503),
        ("HEAD /v1/arrivals/{arrival}", 503),
        ("POST /v1/arrivals/{arrival}/closed", 503),
        ("GET /v1/tasks", 200),
    ] {
        let status = response_status(&router, AccessRole::Clerk, action, "FR").await;
        assert_eq!(status, expected, "{action}");
    }
    Ok(())
}

/// Formats a rule as the manual's row, whose last two cells may be empty.
fn manual_row(rule: &Rule) -> String {
    let roles: Vec<&str> = rule.roles.iter().map(|role| role.as_str()).collect();
    format!(
        "| `{}` | {} | {} | {} |",
        rule.action,
        roles.join(", "),
        rule.condition.as_str(),
        rule.logged.unwrap_or_default()
    )
    .replace("  ", " ")
}

fn manual_table(table: &Table) -> String {
    let head = "| Action | Roles | Condition | Logged as |\n|---|---|---|---|";
    let rows: Vec<String> = table.rules.iter().map(manual_row).collect();
    format!("### {}\n{head}\n{}\n\n", table.title, rows.join("\n"))
}

/// Compares the generated part of the page with the tables, after rewriting it if the variable is
/// set.
#[test]
fn the_manual_shows_every_table() {
    const WRITE: &str = "BAILIWICK_WRITE_REFERENCE";
    const PAGE: &str = "docs/reference/access.md";
    const BEGIN: &str =
        "<!-- Generated by crates/net/service/src/access/tests.rs. Do not edit. -->\n";
    const END: &str = "<!-- End of the generated part. -->\n";

    let path = format!("{}/../../../{PAGE}", env!("CARGO_MANIFEST_DIR"));
    let page = std::fs::read_to_string(&path).expect("the page is readable");
    let (before, rest) = page.split_once(BEGIN).expect(BEGIN);
    let (stored, after) = rest.split_once(END).expect(END);

    let generated: String = table::ALL.iter().map(manual_table).collect();
    if std::env::var_os(WRITE).is_some() {
        let rewritten = format!("{before}{BEGIN}{generated}{END}{after}");
        std::fs::write(&path, rewritten).expect("the page is writable");
    } else {
        assert!(
            stored == generated,
            "{PAGE} is out of date; run `{WRITE}=1 cargo test -p bailiwick-service --lib the_manual`"
        );
    }
}
