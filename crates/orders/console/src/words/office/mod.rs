//! The translated texts for a legal team's work other than requests.

pub(crate) mod mail;
pub(crate) mod order_case;
pub(crate) mod register;
pub(crate) mod user_notice;

pub(crate) use crate::texts::{
    accounts, erasure, forms, holds, report, retractions, search, waiting,
};
