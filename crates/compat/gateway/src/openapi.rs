//! The OpenAPI documents of the services that have an HTTP API.

use serde_json::Value;

/// A service that has an OpenAPI document.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Documented {
    /// The edge, which takes records.
    Edge,
    /// The intake desk.
    Desk,
}

/// Builds the OpenAPI document of a service.
pub fn openapi(service: Documented) -> Value {
    match service {
        Documented::Edge => crate::edge::openapi(),
        Documented::Desk => crate::desk::openapi(),
    }
}
