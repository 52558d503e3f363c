//! Serves the style sheet, the script and the icon. Their URLs contain a hash of their content, so
//! browsers can cache them indefinitely.

use std::sync::Arc;

use axum::extract::{Path, State};
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::response::{IntoResponse, Response};
use bailiwick_envelope::sha256;

use crate::page_error::PageError;
use crate::site::Site;

/// The style sheet of all consoles. It shares its colours and typography with the public report
/// pages.
pub const STYLE: &str = concat!(
    include_str!("../../../../core/report/assets/base.css"),
    include_str!("../../assets/console.css"),
    include_str!("../../assets/review.css"),
    include_str!("../../assets/form.css")
);

/// A static file that the pages refer to.
pub(crate) struct Asset {
    /// The file's name below `/assets/`.
    pub(crate) name: String,
    kind: &'static str,
    content: &'static str,
}

impl Asset {
    fn new(ending: &str, kind: &'static str, content: &'static str) -> Self {
        let hash = sha256(content.as_bytes()).short();
        Self {
            name: format!("{hash}.{ending}"),
            kind,
            content,
        }
    }
}

/// All static files of the console.
pub(crate) struct Assets {
    pub(crate) css: Asset,
    pub(crate) js: Asset,
    pub(crate) icon: Asset,
}

impl Assets {
    pub(crate) fn new() -> Self {
        let js = include_str!("../../assets/console.js");
        let icon = include_str!("../../assets/icon.svg");
        Self {
            css: Asset::new("css", "text/css; charset=utf-8", STYLE),
            js: Asset::new("js", "text/javascript; charset=utf-8", js),
            icon: Asset::new("svg", "image/svg+xml", icon),
        }
    }
}

/// `GET /assets/{name}`: serves a static file.
pub(crate) async fn show(
    State(site): State<Arc<Site>>,
    Path(name): Path<String>,
) -> Result<Response, PageError> {
    let Assets { css, js, icon } = &site.assets;
    let Asset { kind, content, .. } = [css, js, icon]
        .into_iter()
        .find(|asset| asset.name == name)
        .ok_or(PageError::NotFound)?;
    let headers = [
        (CONTENT_TYPE, *kind),
        (CACHE_CONTROL, "public, max-age=31536000, immutable"),
    ];
    Ok((headers, *content).into_response())
}
