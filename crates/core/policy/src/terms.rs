//! Extracts the terms of a policy that a shard enforces by itself: those for holds and retention.
//! The shard never sees the policy file, only its digest and these terms. The person who confirms a
//! policy change recomputes both from their own copy.

use bailiwick_envelope::proposal::{
    KeptDays, PolicyStatement, PolicyTerms, PreservationTerms, RetentionTerms,
};

use crate::law::Law;
use crate::policy::Policy;
use crate::retention::{CountsFrom, Retention, RetentionPeriod};

impl Policy {
    /// Returns the policy's digest, version and terms, which two people must agree on to bring it
    /// into force.
    pub fn statement(&self) -> PolicyStatement {
        PolicyStatement {
            digest: self.digest(),
            version: self.version(),
            terms: PolicyTerms {
                preservation: self.law().map(preservation_terms),
                retention: self.retention().map(retention_terms),
            },
        }
    }
}

fn preservation_terms(law: &Law) -> PreservationTerms {
    let preservation = law.preservation;
    PreservationTerms {
        initial_days: preservation.initial_days,
        extension_days: preservation.extension_days,
        extensions: preservation.extensions,
        quorum: preservation.quorum,
    }
}

fn retention_terms(retention: Retention) -> RetentionTerms {
    let kept = |period: RetentionPeriod| KeptDays {
        min: period.min_days,
        max: period.max_days,
    };
    RetentionTerms {
        ip: kept(retention.ip),
        phone: kept(retention.phone),
        keeps_numbers_in_use: retention.phone_counts_from == Some(CountsFrom::End),
    }
}
