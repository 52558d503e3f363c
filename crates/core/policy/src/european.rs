//! Lets one jurisdiction answer the European orders of other states (Regulation (EU) 2023/1543).
//!
//! An order normally passes two policies: that of the state that issued it, which defines its
//! instrument, and that of the jurisdiction that keeps the records. The regulation is the same in
//! every participating state, so a policy can define the European instruments for all states in
//! its `reach.european`. Such a state then needs no policy. If it has one, an order must pass both.

use bailiwick_types::{Jurisdiction, Name};

use crate::law::{Instrument, Law};
use crate::policy::{Policy, PolicyError, Reach, field};
use crate::vocabulary::Route;

/// The name of the instrument for European Production Orders.
pub const PRODUCTION_ORDER: &str = "european-production-order";
const PRESERVATION_ORDER: &str = "european-preservation-order";

fn is_european(instrument: &Name) -> bool {
    [PRODUCTION_ORDER, PRESERVATION_ORDER].contains(&instrument.as_str())
}

impl Reach {
    /// Returns whether an order of `forum` may ask this jurisdiction directly. An unknown
    /// instrument may be a European one.
    pub fn accepts(&self, forum: Jurisdiction, instrument: Option<&Name>) -> bool {
        self.forums.contains(&forum)
            || (self.european.contains(&forum) && instrument.is_none_or(is_european))
    }
}

impl Policy {
    /// Returns whether this policy sets the terms of an order that `forum` issued under
    /// `instrument`. It does for all orders of its own state, and for the European orders that it
    /// admits. An unknown instrument may be a European one.
    pub fn sets_terms_for(&self, forum: Jurisdiction, instrument: Option<&Name>) -> bool {
        self.jurisdiction() == forum
            || (self.reach().european.contains(&forum) && instrument.is_none_or(is_european))
    }

    /// Returns whether this policy can take the place of one that `forum` does not have.
    ///
    /// # Security
    /// A state in `reach.forums` may also send its national orders, whose terms only its own policy
    /// sets. Without that policy, no rule would check them.
    pub fn stands_in_for(&self, forum: Jurisdiction) -> bool {
        self.reach().european.contains(&forum) && !self.reach().forums.contains(&forum)
    }
}

/// Finds the policy that defines the instruments of `forum`: its own, or else that of the `custody`
/// jurisdiction, if that admits its European orders. While the jurisdiction is unknown, the first
/// policy that admits them is taken.
pub fn forum_policy<'a>(
    policies: impl IntoIterator<Item = &'a Policy>,
    forum: Jurisdiction,
    custody: Option<Jurisdiction>,
) -> Option<&'a Policy> {
    policies
        .into_iter()
        .filter(|policy| policy.jurisdiction() == forum || policy.stands_in_for(forum))
        .filter(|policy| {
            custody.is_none_or(|custody| [forum, custody].contains(&policy.jurisdiction()))
        })
        .min_by_key(|policy| policy.jurisdiction() != forum)
}

/// Returns the instrument for European Production Orders, if they come directly under this law.
pub(crate) fn production_order(law: Option<&Law>) -> Option<(&Name, &Instrument)> {
    law?.instruments.iter().find(|(name, instrument)| {
        name.as_str() == PRODUCTION_ORDER && instrument.route == Route::Direct
    })
}

/// Checks that a policy could answer the states in its `reach.european`.
pub(crate) fn check_european(reach: &Reach, law: Option<&Law>) -> Result<(), PolicyError> {
    let reason = if let Some(both) = reach.european.intersection(&reach.never).next() {
        format!("{both} is listed in `never` too")
    } else if !reach.european.is_empty() && production_order(law).is_none() {
        format!("needs [instruments.{PRODUCTION_ORDER}] with the route `direct`")
    } else {
        return Ok(());
    };
    Err(field("reach.european", reason))
}
