//! The translated texts for the page about the notice to a case's users.

use bailiwick_api::desk::NoticeStage;

pub(crate) use crate::texts::user_notice::*;
use crate::words::Text;

/// Returns the colour, the name and the meaning of a stage.
pub(crate) fn stage(stage: NoticeStage) -> (&'static str, [Text; 2]) {
    match stage {
        NoticeStage::NotOwed => ("yes", [STAGE_NOT_OWED, STAGE_NOT_OWED_MEANING]),
        NoticeStage::ByAuthority => ("no", [STAGE_BY_AUTHORITY, STAGE_BY_AUTHORITY_MEANING]),
        NoticeStage::Secret => ("no", [STAGE_SECRET, STAGE_SECRET_MEANING]),
        NoticeStage::Due => ("open", [STAGE_DUE, STAGE_DUE_MEANING]),
        NoticeStage::Confirmed => ("open", [STAGE_CONFIRMED, STAGE_CONFIRMED_MEANING]),
        NoticeStage::Reported => ("open", [STAGE_REPORTED, STAGE_REPORTED_MEANING]),
        NoticeStage::Settled => ("yes", [STAGE_SETTLED, STAGE_SETTLED_MEANING]),
        _ => ("open", [STAGE_OTHER, STAGE_OTHER_MEANING]),
    }
}
