//! The middleware that decides who may see each of the console's pages, by the tables of routes and
//! roles in `bailiwick_service::access`. The console does not know who has which role. At every
//! HTTP request it asks the service behind the page, and that service checks each call again.

use std::sync::Arc;

use axum::extract::{MatchedPath, Request, State};
use axum::http::Method;
use axum::middleware::Next;
use axum::response::Response;
use bailiwick_service::access::{AccessRole, ROLES_PATH, Rule, Table, table};

use crate::page_error::PageError;
use crate::{Console, Serves};

/// The roles of the signed-in user, such as clerk or reviewer, which the access check attaches to
/// an HTTP request.
#[derive(Clone, Default)]
pub(crate) struct Roles(pub(crate) Vec<AccessRole>);

impl Console {
    /// Returns the access rules for the pages that only this kind of console has, a reviewers' or a
    /// clerks'.
    fn own_pages(&self) -> &'static Table {
        match self.config.serves {
            Serves::Approver => &table::REVIEWER_PAGES,
            Serves::Desk => &table::DESK_PAGES,
        }
    }

    /// Returns the access rule for a route, whose pattern still includes the console's base path.
    fn rule(&self, method: &Method, pattern: &str) -> Option<&'static Rule> {
        let (_, below) = pattern.split_once(self.site.base.as_str())?;
        let pattern = format!("/{}", below.trim_start_matches('/'));
        self.own_pages()
            .rule(method, &pattern)
            .or_else(|| table::SHARED_PAGES.rule(method, &pattern))
    }
}

/// Passes an HTTP request on only if its page has an access rule, and the visitor has one of the
/// roles that the rule allows.
pub(crate) async fn admit(
    State(console): State<Arc<Console>>,
    pattern: MatchedPath,
    request: Request,
    next: Next,
) -> Result<Response, PageError> {
    let rule = console
        .rule(request.method(), pattern.as_str())
        .ok_or(PageError::NotFound)?;
    if rule.roles.contains(&AccessRole::Anyone) {
        return Ok(next.run(request).await);
    }

    let (mut parts, body) = request.into_parts();
    let Some(session) = console.session(&parts.headers) else {
        return Ok(console.turn_away(parts, body).await);
    };

    let service = if rule.roles.contains(&AccessRole::AnswerClerk) {
        console.packages.as_ref().ok_or(PageError::NotFound)?
    } else {
        &console.upstream
    };

    let person = &session.person;
    let roles: Vec<AccessRole> = service.get(person, ROLES_PATH).await?;
    if rule.admits(&roles).is_none() {
        tracing::warn!(%person, action = rule.action, "access was refused");
        return Err(PageError::NotAllowed);
    }

    parts.extensions.insert(Roles(roles));
    Ok(next.run(Request::from_parts(parts, body)).await)
}

#[cfg(test)]
mod tests {
    use axum::body::Body;
    use tower::ServiceExt as _;

    use super::*;
    use crate::testing::World;

    const REFUSED: &str = "You do not have access";

    /// Fills in the parameters of a path's pattern.
    fn path_of(pattern: &str) -> String {
        let id = "03".repeat(32);
        pattern
            .replace("{jurisdiction}", "DE")
            .replace("{request}", &id)
            .replace("{order}", &id)
            .replace("{hold}", &id)
            .replace("{change}", &id)
            .replace(['{', '}'], "")
    }

    /// Lists the method and pattern of every route. A router shows its patterns only in its `Debug`
    /// output, and its methods only by refusing the other ones.
    async fn routed(world: &World) -> Vec<String> {
        let routes = world.console.routes();
        let shown = format!("{routes:?}");
        let (shown, _) = shown.split_once("fallback_router").expect("a router");
        let mut actions = Vec::new();
        for pattern in shown.split('"').filter(|part| part.starts_with('/')) {
            for method in ["GET", "POST", "PUT", "PATCH", "DELETE"] {
                let request = Request::builder().method(method).uri(path_of(pattern));
                let request = request.body(Body::empty()).expect("a request");
                let response = routes.clone().oneshot(request).await.expect("an answer");
                if response.status() != 405 {
                    actions.push(format!("{method} {pattern}"));
                }
            }
        }
        actions
    }

    #[tokio::test]
    async fn every_page_has_a_rule() {
        for world in [World::new(), World::at(&Arc::default())] {
            let (shared, own): (Vec<String>, Vec<String>) = routed(&world)
                .await
                .into_iter()
                .chain(["POST /development/assertion".to_owned()])
                .partition(|action| {
                    table::SHARED_PAGES
                        .rules
                        .iter()
                        .any(|rule| rule.action == action.as_str())
                });
            let mut differences = table::SHARED_PAGES.differences(shared);
            differences.extend(world.console.own_pages().differences(own));
            assert!(differences.is_empty(), "{differences:#?}");
        }
    }

    #[tokio::test]
    async fn every_page_admits_only_its_roles() {
        for world in [World::new(), World::at(&Arc::default())] {
            let ada = world.cookie();
            for rule in world.console.own_pages().rules {
                let (method, pattern) = rule.action.split_once(' ').expect("a method");
                let path = path_of(pattern);
                let visit = async |cookie: &str| match method {
                    "GET" => world.get(&path, cookie).await,
                    _ => world.post(&path, &[], cookie).await,
                };
                let stranger = visit("").await;
                assert!(stranger.location().starts_with("/sign-in"), "{rule:?}");

                for role in AccessRole::ALL {
                    world.give_roles(&[AccessRole::SignedIn, role]);
                    let page = visit(&ada).await;
                    let is_refused = page.status == 403 && page.text.contains(REFUSED);
                    assert_eq!(is_refused, !rule.roles.contains(&role), "{role:?} {rule:?}");
                }
            }
        }
    }

    #[tokio::test]
    async fn the_rights_panel_is_offered_no_work_of_clerks() {
        let world = World::at(&Arc::default());
        let ada = world.cookie();
        let request = path_of("/requests/DE/{request}");
        for (role, is_offered) in [(AccessRole::Clerk, true), (AccessRole::Panel, false)] {
            world.give_roles(&[role]);
            for (path, link) in [("/", "\"/orders\""), (request.as_str(), "/withdraw\"")] {
                let page = world.get(path, &ada).await;
                assert_eq!(page.status, 200, "{role:?} {path}");
                assert_eq!(page.text.contains(link), is_offered, "{role:?} {path}");
            }
        }
    }
}
