//! Integration tests for the state machines of a jurisdiction's shard and of the directory.
#![allow(
    clippy::unwrap_used,
    unreachable_pub,
    reason = "a failed unwrap is a failed test; the modules are one binary's"
)]

mod any_command;
mod audit;
mod block_lists;
mod block_tree;
mod case_replay;
mod cases;
mod changes;
mod compat;
mod continuation;
mod cost;
mod crashes;
mod decisions;
mod deletions;
mod denials;
mod directory;
mod doubtful_records;
mod entries;
mod erasures;
mod extensions;
mod finding;
mod growth;
mod held_model;
mod history;
mod holds;
mod home_proofs;
mod indexes;
mod kept;
mod lapse;
mod late_records;
mod left_open;
mod limits;
mod log;
mod lookups;
mod losses;
mod notices;
mod number_order;
mod numbers;
mod numbers_in_use;
mod office_passkeys;
mod orders;
mod padding;
mod partitions;
mod passkeys;
mod people_with_passkeys;
mod pseudonym_keys;
mod queue;
mod rejection_codes;
mod released_logs;
mod relocate;
mod replay;
mod reports;
mod requests;
mod reserves;
mod residency;
mod retention;
mod retractions;
mod rosters;
mod sealed;
mod searches;
mod secret_case;
mod sessions;
mod signed;
mod split_numbers;
mod stolen_backend;
mod sweep_queue;
mod tally;
mod thefts;
mod totals;
mod unconfirmed;
mod world;
mod writing;
