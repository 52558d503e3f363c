//! The texts of the pages for enrolling passkeys.

use super::Text;
pub(crate) use crate::texts::enrol::*;

/// The instructions for creating and for testing the sign-in passkey.
pub(crate) const FIRST: [Text; 2] = [FIRST_STEP_1_4, FIRST_STEP_2_4];
/// The instructions for creating and for testing the decision passkey.
pub(crate) const SECOND: [Text; 2] = [SECOND_STEP_3_4, SECOND_STEP_4_4];
pub(crate) const ONLY: [Text; 2] = [ONLY_STEP_1_2, ONLY_STEP_2_2];
