//! The translated texts for a legal team's work other than requests.

pub(crate) mod accounts;
pub(crate) mod erasure;
pub(crate) mod forms;
pub(crate) mod holds;
pub(crate) mod mail;
pub(crate) mod order_case;
pub(crate) mod register;
pub(crate) mod report;
pub(crate) mod search;
pub(crate) mod user_notice;
pub(crate) mod waiting;
