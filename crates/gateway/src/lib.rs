//! The services through which other systems reach a cluster over HTTP. None of them holds a key that opens a record.
//!
//! ```text
//! edge      takes records from the messenger's backend, and seals them
//! desk      takes orders, and lists the work that waits for people
//! witness   cosigns a log's checkpoints from outside the cluster
//! openapi   the OpenAPI documents of the edge and the desk
//! ```

pub mod desk;
pub mod edge;
pub mod openapi;
pub mod witness;
