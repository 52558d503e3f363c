//! Runs the commands of the tutorial, the README and the page on case systems on one
//! `bailiwick dev`, and those that it prints. `case_system/restarts.py` then kills the last page's
//! program after each of its steps.

use anyhow::{Context, ensure};
use bailiwick_tests::development::Development;
use bailiwick_tests::ending;
use bailiwick_tests::pages::{repository, run_as_shown};

const BINARY: &str = env!("CARGO_BIN_EXE_bailiwick-process");
const PAGE: &str = "docs/backends/case-system.md";

#[tokio::test(flavor = "multi_thread")]
async fn the_first_pages_work_and_their_program_survives_kills() -> anyhow::Result<()> {
    let cluster = Development::start_with_options(BINARY, &["--search-abroad"], &[]).await?;
    let variables = [
        ("DEV", cluster.layout.root().display().to_string()),
        (
            "DESK",
            format!("127.0.0.1:{}", cluster.layout.ports().clerk()),
        ),
        (
            "EDGE",
            format!("https://127.0.0.1:{}", cluster.layout.ports().edge()),
        ),
    ];
    let printed = cluster.printed_commands().await?;

    tokio::task::block_in_place(|| {
        follow_greeting(&printed)?;
        for name in ["docs/start/tutorial.md", "README.md", PAGE] {
            run_as_shown(name, BINARY, &variables)?;
        }

        let status = ending("python3")
            .arg("-B")
            .arg(repository().join("tests/stories/case_system/restarts.py"))
            .arg(BINARY)
            .envs(variables)
            .status()
            .context("run python3 (apt-get install python3)")?;
        ensure!(status.success(), "an order did not get its right answer");
        Ok(())
    })
}

/// Runs the greeting's commands. A file answers the reviewers' questions.
fn follow_greeting(commands: &str) -> anyhow::Result<()> {
    let answered = "review approve case-1 --checklist config/example-answers.txt --yes";
    let output = ending("bash")
        .args(["-ec", &commands.replace("review approve case-1", answered)])
        .current_dir(repository())
        .output()?;

    let shown = String::from_utf8_lossy(&output.stdout);
    ensure!(
        output.status.success() && shown.contains("+12025550143"),
        "{shown}{}",
        String::from_utf8_lossy(&output.stderr)
    );
    Ok(())
}
