//! The HTTP server from which the public reads the audit logs.

use std::sync::Arc;

use axum::Router;
use axum::extract::{Path as Matched, State};
use axum::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, HOST, VARY};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use bailiwick_api::Refusal;
use bailiwick_daemon::service;
use bailiwick_service::http;
use bailiwick_shard::tiles;
use bailiwick_tlog::Tile;
use bailiwick_types::{Jurisdiction, ShardId};

use super::pages;
use crate::Vault;
use crate::queries::read_blocking;

/// The cache header of a checkpoint, which changes once per publication period.
const CHECKPOINT_CACHE: &str = "public, max-age=5";
/// The cache header of a tile, which never changes.
const TILE_CACHE: &str = "public, max-age=31536000, immutable";

impl Vault {
    /// Starts the public HTTP server and the periodic publication of the logs, if the configuration
    /// has a `public` section.
    pub(crate) async fn serve_public(self: &Arc<Self>) -> anyhow::Result<()> {
        let Some(public) = self.config.public.clone() else {
            return Ok(());
        };
        let listener = service::listen(&public.listen).await?;
        let router = Router::new()
            .route("/", get(index_page))
            .route("/log/{code}", get(log_page))
            .route("/log/{code}/", get(log_page))
            .route("/log/{code}/checkpoint", get(checkpoint))
            .route("/log/{code}/tile/{*rest}", get(tile))
            .with_state(self.clone());
        tokio::spawn(http::serve_plain(listener, router, self.stop.clone()));
        tokio::spawn(self.clone().publish(public));
        Ok(())
    }

    async fn read_tile(
        &self,
        jurisdiction: Jurisdiction,
        tile: Tile,
    ) -> Result<Option<Vec<u8>>, Refusal> {
        let _turn = self.published.reads.acquire().await;
        let store = self.local_view(ShardId::home(jurisdiction))?;
        read_blocking(move || tiles::log_tile(&store, tile)).await
    }
}

async fn index_page(State(vault): State<Arc<Vault>>) -> Response {
    let public = vault.config.public.as_ref();
    html(pages::index(&vault.published.all(), public))
}

async fn log_page(
    State(vault): State<Arc<Vault>>,
    Matched(jurisdiction): Matched<String>,
    headers: HeaderMap,
) -> Response {
    let published = jurisdiction
        .parse::<Jurisdiction>()
        .ok()
        .and_then(|jurisdiction| Some((jurisdiction, vault.published.checkpoint(jurisdiction)?)));
    let (Some((jurisdiction, note)), Some(public)) = (published, &vault.config.public) else {
        return not_found();
    };
    let host = headers
        .get(HOST)
        .and_then(|host| host.to_str().ok())
        .unwrap_or(&public.listen);
    html(pages::log(jurisdiction, &note, public, host))
}

async fn checkpoint(
    State(vault): State<Arc<Vault>>,
    Matched(jurisdiction): Matched<String>,
) -> Response {
    let note = jurisdiction
        .parse()
        .ok()
        .and_then(|jurisdiction| vault.published.checkpoint(jurisdiction));
    let Some(note) = note else {
        return not_found();
    };
    let headers = [
        (CONTENT_TYPE, "text/plain; charset=utf-8"),
        (CACHE_CONTROL, CHECKPOINT_CACHE),
    ];
    (headers, note.to_text()).into_response()
}

async fn tile(
    State(vault): State<Arc<Vault>>,
    Matched((jurisdiction, rest)): Matched<(String, String)>,
) -> Response {
    let published = jurisdiction
        .parse::<Jurisdiction>()
        .ok()
        .and_then(|jurisdiction| Some((jurisdiction, vault.published.checkpoint(jurisdiction)?)));
    let tile = format!("tile/{rest}").parse::<Tile>().ok();
    let (Some((jurisdiction, note)), Some(tile)) = (published, tile) else {
        return not_found();
    };

    // Newer leaves are in this node's store, but not published yet.
    if tile.end() > note.checkpoint().size {
        return not_found();
    }

    match vault.read_tile(jurisdiction, tile).await {
        Ok(Some(bytes)) => {
            let headers = [
                (CONTENT_TYPE, "application/octet-stream"),
                (CACHE_CONTROL, TILE_CACHE),
            ];
            (headers, bytes).into_response()
        }
        Ok(None) => not_found(),
        Err(_) => (
            StatusCode::SERVICE_UNAVAILABLE,
            "cannot read the log now: try again later\n",
        )
            .into_response(),
    }
}

fn html(page: String) -> Response {
    let headers = [
        (CONTENT_TYPE, "text/html; charset=utf-8"),
        (CACHE_CONTROL, CHECKPOINT_CACHE),
        (VARY, "host"),
        // Forbid scripts and external resources, whatever the page contains.
        (
            CONTENT_SECURITY_POLICY,
            "default-src 'none'; style-src 'unsafe-inline'",
        ),
    ];
    (headers, page).into_response()
}

fn not_found() -> Response {
    (StatusCode::NOT_FOUND, "no such file in this log\n").into_response()
}
