//! Tests the client against mock vaults, which use real connections and signatures but give
//! scripted answers. The tests cover vaults that are slow, faulty or lying. Whole clusters are
//! tested by the stories at the top of the repository.

mod calls;
mod certificates;
mod holdings;
mod log;
mod opened;
mod ranks;
mod receipt;
mod refusals;
mod releases;
mod sealing;
mod search_tokens;
mod shared_calls;
mod signing;
mod support;
mod unconfirmed;
