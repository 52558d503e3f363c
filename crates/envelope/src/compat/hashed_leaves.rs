//! The leaves of a declared theft and of accepted endings. Released approvers stop cosigning at a kind
//! of leaf that they do not know, and released auditors could never read that log again. The log
//! therefore has only the hash of such an event, in the form of an enrolment.

use crate::ending::EndingAcceptance;
use crate::leaf::LeafContent;
use crate::tags::{HashTag, hash};
use crate::theft::TheftDeclaration;

impl TheftDeclaration {
    /// Returns the content of the leaf that logs this declaration.
    pub fn leaf(&self) -> LeafContent {
        let digest = hash(HashTag::CommandKey, |e| {
            self.theft.encode(e).text(self.by.as_str());
        });
        LeafContent::Enrolment { digest }
    }
}

impl EndingAcceptance {
    /// Returns the content of the leaf that logs this acceptance.
    pub fn leaf(&self) -> LeafContent {
        let digest = hash(HashTag::CommandKey, |e| {
            e.text("accept-endings")
                .u64(self.until.0)
                .text(self.by.as_str());
        });
        LeafContent::Enrolment { digest }
    }
}
