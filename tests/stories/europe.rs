//! Answers another member state's order under the policy that the operator's guide takes by
//! default. `europe/paper_order.sh` has the steps and the checks.

#[test]
fn the_default_policy_answers_a_dutch_courts_paper_order() -> anyhow::Result<()> {
    let script = "tests/stories/europe/paper_order.sh";
    bailiwick_tests::pages::run(script, env!("CARGO_BIN_EXE_bailiwick-process"), &[])
}
