//! The texts of an intake desk's pages. Texts for enumerated values, such as kinds of task, are in
//! [`tables`].

pub(crate) mod facts;
pub(crate) mod tables;

pub(crate) use crate::texts::desk::*;
