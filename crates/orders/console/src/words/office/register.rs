//! The translated texts for the pages about the register of authorities.

pub(crate) use crate::texts::register::*;
use crate::words::Text;

/// The steps that remain after a change, each with the people who take it.
pub(crate) const REMAINING: [[Text; 2]; 3] = [
    [STEP_1_WHO, STEP_1_WHAT],
    [STEP_2_WHO, STEP_2_WHAT],
    [STEP_3_WHO, STEP_3_WHAT],
];
