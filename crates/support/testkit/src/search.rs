//! A small model checker: a breadth-first search that takes every possible step from every
//! reachable state, and returns a shortest run that violates a property.
//!
//! Unlike the states of a general model checker, a state here need not be comparable, so it can
//! hold the product's own types. The model summarises each state as a key, and the search visits
//! one state for each key.

use std::collections::{BTreeSet, VecDeque};

/// A system whose runs can be searched.
pub trait Model {
    /// The system's state.
    type State;
    /// The summary by which two states count as the same.
    type Key: Ord;
    /// One action of a party.
    type Step: Clone;
    /// A property that a run has violated.
    type Violation;

    /// Returns a state's summary.
    fn key(&self, state: &Self::State) -> Self::Key;

    /// Returns every step that is possible in a state.
    fn steps(&self, state: &Self::State) -> Vec<Self::Step>;

    /// Returns the state after a step.
    ///
    /// # Errors
    /// Returns the property that the step violates.
    fn apply(
        &mut self,
        state: &Self::State,
        step: &Self::Step,
    ) -> Result<Self::State, Self::Violation>;
}

/// A shortest run that violates a property.
#[derive(Debug)]
pub struct Counterexample<Step, Violation> {
    /// The violated property.
    pub violation: Violation,
    /// The steps from the initial state, of which the last one violates the property.
    pub steps: Vec<Step>,
}

/// Visits every state that is reachable from `initial`, and returns their number.
///
/// # Errors
/// Returns the first violation that is found.
pub fn explore<M: Model>(
    model: &mut M,
    initial: M::State,
) -> Result<usize, Counterexample<M::Step, M::Violation>> {
    let mut seen = BTreeSet::from([model.key(&initial)]);
    let mut queue = VecDeque::from([(initial, Vec::<M::Step>::new())]);
    while let Some((state, before)) = queue.pop_front() {
        for step in model.steps(&state) {
            let result = model.apply(&state, &step);
            let mut steps = before.clone();
            steps.push(step);

            match result {
                Ok(next) => {
                    if seen.insert(model.key(&next)) {
                        queue.push_back((next, steps));
                    }
                }
                Err(violation) => return Err(Counterexample { violation, steps }),
            }
        }
    }

    Ok(seen.len())
}
