//! What happens to a record that arrives: an edge opens a session, its approvers acknowledge it, and the edge's
//! sealed blocks are stored under it.

mod append;
mod labels;
mod numbers;
mod sessions;
