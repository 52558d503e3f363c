//! Defines the origin and base path of a set of pages, and the parts that all pages share: the
//! guard middleware, the language switch and the static files.

use std::sync::Arc;

use axum::Router;
use axum::extract::DefaultBodyLimit;
use axum::middleware::from_fn_with_state;
use axum::routing::{get, post};

use crate::config::host_of;
use crate::guard;
use crate::page_error::PageError;
use crate::pages::{self, assets::Assets};

/// The maximum size of a form, in bytes. It allows the checklist's fourteen notes and a reason, or
/// a letter of 25,000 characters, where each character can take 9 bytes when URL-encoded.
const MAX_FORM_BYTES: usize = 256 << 10;

/// The web origin (scheme, host and port), base path and static files of a set of pages.
pub(crate) struct Site {
    /// The scheme, host and port that the browser's address bar shows.
    pub(crate) origin: String,
    /// The path prefix of all pages, or empty if they are at the root of the origin.
    pub(crate) base: String,
    pub(crate) assets: Assets,
}

impl Site {
    pub(crate) fn new(origin: &str, base: &str) -> Arc<Self> {
        Arc::new(Self {
            origin: origin.to_owned(),
            base: base.to_owned(),
            assets: Assets::new(),
        })
    }

    /// Adds the language switch and the static files to the routes `own`.
    pub(crate) fn with_shared(self: &Arc<Self>, own: Router) -> Router {
        let shared: Router = Router::new()
            .route("/language", post(pages::choose_language))
            .route("/assets/{name}", get(pages::assets::show))
            .with_state(self.clone());
        own.merge(shared)
    }

    /// Mounts `routes` below the base path, behind the middleware that rejects cross-site requests
    /// and adds security headers.
    pub(crate) fn router(self: &Arc<Self>, routes: Router) -> Router {
        let routes = routes
            .method_not_allowed_fallback(|| async { PageError::NotFound })
            .fallback(|| async { PageError::NotFound })
            .layer(DefaultBodyLimit::max(MAX_FORM_BYTES))
            .layer(from_fn_with_state(self.clone(), guard::guard));
        match self.base.as_str() {
            "" => routes,
            base => Router::new().nest_service(base, routes),
        }
    }

    /// Returns the value that browsers send as `Host`.
    pub(crate) fn host(&self) -> &str {
        host_of(&self.origin)
    }

    /// Returns whether browsers reach the site over TLS.
    pub(crate) fn is_secure(&self) -> bool {
        self.origin.starts_with("https://")
    }

    /// Returns `path` with the base path prepended, for use in links and redirects.
    pub(crate) fn address(&self, path: &str) -> String {
        match (self.base.as_str(), path) {
            ("", _) => path.to_owned(),
            (base, "/") => base.to_owned(),
            (base, _) => format!("{base}{path}"),
        }
    }

    /// Formats a `Set-Cookie` value that is limited to this site and hidden from scripts. A
    /// lifetime of 0 deletes the cookie.
    pub(crate) fn cookie(&self, name: &str, value: &str, seconds: u32) -> String {
        let secure = if self.is_secure() { "; Secure" } else { "" };
        let path = self.address("/");
        format!("{name}={value}; Path={path}; Max-Age={seconds}; HttpOnly; SameSite=Strict{secure}")
    }
}
