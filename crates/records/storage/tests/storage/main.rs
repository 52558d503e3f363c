//! The write-ahead log and the record store, including crashes and damaged files.

mod common;

mod damage;
mod patches;
mod record_store;
mod segments;
mod wal_calls_and_damage;
mod wal_crash;
mod wal_model;
