//! Extracts the terms of a policy that a shard enforces by itself: those for holds and retention.
//! The shard never sees the policy file, only its digest and these terms. The person who confirms a
//! policy change recomputes both from their own copy.

use bailiwick_envelope::proposal::{
    KeptDays, PolicyStatement, PolicyTerms, PreservationTerms, RetentionTerms,
};

use crate::law::{Law, RetentionPeriod};
use crate::policy::Policy;

impl Policy {
    /// Returns the policy's digest, version and terms, which two people must agree on to bring it
    /// into force.
    pub fn statement(&self) -> PolicyStatement {
        PolicyStatement {
            digest: self.digest(),
            version: self.version(),
            terms: self.law().map(terms).unwrap_or_default(),
        }
    }
}

fn terms(law: &Law) -> PolicyTerms {
    let kept = |period: RetentionPeriod| KeptDays {
        min: period.min_days,
        max: period.max_days,
    };
    let preservation = law.preservation;

    PolicyTerms {
        preservation: Some(PreservationTerms {
            initial_days: preservation.initial_days,
            extension_days: preservation.extension_days,
            extensions: preservation.extensions,
            quorum: preservation.quorum,
        }),
        retention: Some(RetentionTerms {
            ip: kept(law.retention.ip),
            phone: kept(law.retention.phone),
            keeps_numbers_in_use: law.retention.phone_counts_from == crate::law::CountsFrom::End,
        }),
    }
}
