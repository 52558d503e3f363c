//! The translated texts for the page that shows all requests of an order.

pub(crate) use crate::texts::order_case::*;
use crate::words::Text;

pub(crate) const READY: [Text; 2] = [READY_TITLE, READY_MEANING];
pub(crate) const OPEN: [Text; 2] = [OPEN_TITLE, OPEN_MEANING];
