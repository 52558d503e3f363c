//! Tests that the trust file decides whose questions the key holder answers.

use bailiwick_testkit::parties::{france, name};
use bailiwick_types::RequestId;
use serde::de::DeserializeOwned;

use super::protocol::SeatFacts;
use super::*;
use crate::tests::sample_approver;

const UNLISTED: &str = "the trust file does not list this reviewer";

async fn ask<Answer: DeserializeOwned>(
    questions: &Questions,
    person: &str,
    question: Question,
) -> Result<Answer, Fault> {
    let question = codec::encode(&question).expect("encodes");
    let answer = questions.answer(name(person), question).await;
    codec::decode_file(&answer).expect("decodes")
}

/// Returns the reason why a person must not ask a question.
async fn refusal(questions: &Questions, person: &str, question: Question) -> String {
    let Err(Fault::Denied(denial)) = ask::<()>(questions, person, question).await else {
        panic!("{person} was not refused");
    };
    assert_eq!(denial.status(), StatusCode::FORBIDDEN);
    assert_eq!((&*denial.field, &*denial.code), ("person", "not_allowed"));
    denial.reason
}

/// Returns the approver's reviewers, and the jurisdictions in which `person` is one of them.
async fn seat(questions: &Questions, person: &str) -> (Vec<Name>, Vec<Jurisdiction>) {
    let answer = ask(questions, person, Question::Seat).await;
    let Json::<SeatFacts>(facts) = answer.expect("answered");
    let reviewers = facts
        .detail
        .reviewers
        .into_iter()
        .map(|reviewer| reviewer.person);
    let places = facts.places.iter().map(|place| place.jurisdiction);
    (reviewers.collect(), places.collect())
}

#[tokio::test]
async fn only_the_current_reviewers_of_this_slot_are_answered() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let open = |reviewer| ReviewService::open(sample_approver(folder.path(), reviewer)?);
    let questions = Questions(ArcSwap::from_pointee(open("anna")?));
    let case = |jurisdiction| Question::Case(jurisdiction, RequestId([1; 32]));
    assert_eq!(
        seat(&questions, "anna").await,
        (vec![name("anna")], vec![france()])
    );

    // Ben reviews for another slot, and Dora for this slot of the other committee.
    for person in ["ben", "dora", "zoe"] {
        assert_eq!(refusal(&questions, person, case(france())).await, UNLISTED);
        assert_eq!(seat(&questions, person).await, (vec![name("anna")], vec![]));
    }

    let abroad = refusal(&questions, "anna", case("DE".parse()?)).await;
    assert_eq!(abroad, format!("{UNLISTED} there"));

    // Access ends as soon as the file on disk changes, even before that file is in force.
    let next = open("zoe")?;
    assert_eq!(refusal(&questions, "anna", case(france())).await, UNLISTED);
    assert_eq!(seat(&questions, "anna").await, (vec![name("anna")], vec![]));

    questions.set(next);
    assert_eq!(
        seat(&questions, "zoe").await,
        (vec![name("zoe")], vec![france()])
    );
    Ok(())
}
