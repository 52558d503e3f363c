//! Finds the states that a policy admits although none of their orders could be answered, so that
//! the set-up can object before the first order arrives.

use bailiwick_types::Jurisdiction;

use crate::european::{PRODUCTION_ORDER, production_order};
use crate::policy::Policy;
use crate::vocabulary::{DataCategory, Route};

/// A state whose orders a jurisdiction admits, but could not answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the policy of {custody} admits orders of {forum} that could not be answered: {}", self.explain())]
pub struct Unanswerable {
    /// The jurisdiction whose policy admits the state.
    pub custody: Jurisdiction,
    /// The state that would issue the orders.
    pub forum: Jurisdiction,
    /// The reason why they could not be answered.
    pub obstacle: Obstacle,
}

/// The reason why a state's orders could not be answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// The state is in `reach.forums`, but no policy defines its instruments.
    NoPolicy,
    /// The state is in `reach.forums`, but none of its instruments reaches the jurisdiction.
    NoInstrument,
    /// The state is in `reach.european`, but its own policy has no European Production Order that
    /// reaches the jurisdiction.
    NoEuropeanInstrument,
    /// The two policies disagree on who informs the subject or notifies the enforcing authority.
    OtherProcedure,
}

impl Unanswerable {
    /// Lists the states that the policy `custody` admits in vain, given all of a cluster's
    /// `policies`.
    pub fn find(custody: &Policy, policies: &[Policy]) -> Vec<Self> {
        let reach = custody.reach();
        reach
            .forums
            .union(&reach.european)
            .filter(|forum| **forum != custody.jurisdiction())
            .filter_map(|forum| {
                let own = policies.iter().find(|own| own.jurisdiction() == *forum);
                let obstacle = match (own, reach.european.contains(forum)) {
                    (None, _) => reach.forums.contains(forum).then_some(Obstacle::NoPolicy),
                    (Some(own), true) => european_obstacle(custody, own),
                    (Some(own), false) => {
                        (!reaches(own, custody.jurisdiction())).then_some(Obstacle::NoInstrument)
                    }
                };
                Some(Self {
                    custody: custody.jurisdiction(),
                    forum: *forum,
                    obstacle: obstacle?,
                })
            })
            .collect()
    }

    /// Checks the `policies` of a cluster after those of the jurisdictions in `changed` were added
    /// or replaced. A fault between two other policies does not stop the change.
    ///
    /// # Errors
    /// Returns the first state that is admitted in vain.
    pub fn check_change(changed: &[Jurisdiction], policies: &[Policy]) -> Result<(), Self> {
        policies
            .iter()
            .flat_map(|custody| Self::find(custody, policies))
            .find(|found| changed.contains(&found.custody) || changed.contains(&found.forum))
            .map_or(Ok(()), Err)
    }

    fn explain(&self) -> String {
        let Self { custody, forum, .. } = self;
        match self.obstacle {
            Obstacle::NoPolicy => format!(
                "{forum} has no policy. Remove it from `reach.forums`, and list it in \
                 `reach.european` if it sends European orders"
            ),
            Obstacle::NoInstrument => format!(
                "no direct instrument in the policy of {forum} has {custody} in its `reach`. Add \
                 it there, or remove {forum} from `reach.forums`"
            ),
            Obstacle::NoEuropeanInstrument => format!(
                "the policy of {forum} applies too, and has no direct instrument \
                 `{PRODUCTION_ORDER}` with {custody} in its `reach`. Add that, or remove {forum} \
                 from `reach.european`"
            ),
            Obstacle::OtherProcedure => format!(
                "the policy of {forum} applies too, and has other values for `informs` or \
                 `notify` in `{PRODUCTION_ORDER}`. Make them equal"
            ),
        }
    }
}

/// Returns whether a state's own policy lets any order reach `custody` (rule R18).
fn reaches(own: &Policy, custody: Jurisdiction) -> bool {
    own.law().is_none_or(|law| {
        law.instruments.values().any(|instrument| {
            instrument.route == Route::Direct && instrument.reach.contains(&custody)
        })
    })
}

/// Checks that a European order could pass both policies. Its case follows the procedure of the
/// issuing state's `own` policy, so rules R23 and R24 of `custody` must expect the same.
fn european_obstacle(custody: &Policy, own: &Policy) -> Option<Obstacle> {
    let (name, ours) = production_order(custody.law())?;
    let Some((_, theirs)) = production_order(own.law())
        .filter(|(_, theirs)| theirs.reach.contains(&custody.jurisdiction()))
    else {
        return Some(Obstacle::NoEuropeanInstrument);
    };

    let informs = |policy: &Policy| policy.law().map(|law| law.informs(name));
    let notifies_alike = DataCategory::ALL
        .iter()
        .filter_map(|category| Some((ours.terms(*category)?.notify?, theirs.terms(*category)?)))
        .all(|(notify, theirs)| theirs.notify == Some(notify));
    (informs(custody) != informs(own) || !notifies_alike).then_some(Obstacle::OtherProcedure)
}
