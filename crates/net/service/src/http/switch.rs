//! Lets a service replace its routes while its connections stay open.

use axum::Router;
use axum::extract::Request;
use tokio::sync::watch;
use tower::ServiceExt;

/// A router that can be replaced. A call that has begun finishes with the router that it began
/// with.
#[derive(Debug)]
pub struct Switch(watch::Sender<Router>);

impl Switch {
    /// Starts with the router `first`.
    pub fn new(first: Router) -> Self {
        Self(watch::Sender::new(first))
    }

    /// Sends all further calls to `next`.
    pub fn set(&self, next: Router) {
        drop(self.0.send_replace(next));
    }

    /// Returns the router to serve, which passes each call to the current one.
    pub fn router(&self) -> Router {
        let current = self.0.subscribe();
        Router::new().fallback_service(tower::service_fn(move |call: Request| {
            let router = current.borrow().clone();
            router.oneshot(call)
        }))
    }
}
