//! The stories: tests of the whole system, most of them on a cluster of real processes.
//!
//! All stories are in this one program, so that several can run at once;
//! [`bailiwick_tests::places`] decides how many. Stories that need another program, or Linux's
//! namespaces, are behind the feature `tools`. `.ci/tools` installs those programs, and a story
//! fails if its program is missing.

mod architecture;
mod attacks;
mod benchmark;
#[cfg(feature = "tools")]
mod campaign;
#[cfg(feature = "tools")]
mod case_system;
mod cluster;
#[cfg(feature = "tools")]
mod console;
#[cfg(feature = "tools")]
mod courts;
mod crashes;
#[cfg(feature = "tools")]
mod data_folder;
#[cfg(feature = "tools")]
mod deploy;
mod desk;
mod diagnosis;
mod drill;
#[cfg(feature = "tools")]
mod edge_memory;
#[cfg(feature = "tools")]
mod europe;
mod formats;
#[cfg(feature = "tools")]
mod generated_clients;
#[cfg(feature = "tools")]
mod install;
mod keeping;
#[cfg(feature = "tools")]
mod keys_and_time;
mod late_groups;
#[cfg(feature = "tools")]
mod legal_process;
mod main_job;
mod no_identifier_in_logs;
mod observability;
mod operations;
mod partitions;
#[cfg(feature = "tools")]
mod published_orders;
#[cfg(feature = "tools")]
mod released;
#[cfg(feature = "tools")]
mod reloading;
mod replicas;
mod schedule;
#[cfg(feature = "tools")]
mod shipping;
mod thieves;
#[cfg(feature = "tools")]
mod token;
mod transparency;
#[cfg(feature = "tools")]
mod vectors;
#[cfg(feature = "tools")]
mod walk_through;
mod without_a_cluster;
