//! Tests that another jurisdiction's policy sends an order's lead to the rights panel.

use anyhow::ensure;
use bailiwick_devcluster::layout::INTAKE;
use bailiwick_tests::Running;
use bailiwick_types::RequestState;

use super::day::COURT_OFFICER;
use super::search::order;
use super::team::Case;

/// The name of a second profile of the intake.
const STRICT: &str = "intake-with-a-strict-france";

/// Only intake has a French policy that calls fraud a speech offence. The account has no records
/// anywhere, and the order still has to pass the panel in Germany.
pub(crate) async fn meets_the_panel_for_another_policy(cluster: &Running) -> anyhow::Result<()> {
    let german = std::fs::read_to_string(cluster.root().join("policies/DE.toml"))?;
    let french = german
        .replace("jurisdiction = \"DE\"", "jurisdiction = \"FR\"")
        .replace("speech_offences = [", "speech_offences = [\"fraud\", ");
    let files = [
        ("order.json", order("2026/140", "unknown-writer")?),
        ("DE.toml", german),
        ("FR.toml", french),
    ];
    let case = Case::open(cluster, "2026/140", &files)?;

    let layout = &cluster.stage.layout;
    let usual = std::fs::read_to_string(layout.profile(INTAKE))?;
    let strict = usual.replace("../policies", &case.folder().to_string_lossy());
    ensure!(strict != usual, "{usual}");

    std::fs::write(layout.profile(STRICT), strict)?;

    case.signs(COURT_OFFICER, "order").await?;
    let enter =
        "order enter order-signed.json --recipient desk-1.card.toml --findings findings.json";
    case.types(STRICT, enter).await?;
    std::fs::remove_file(layout.profile(STRICT))?;
    case.reaches("DE", RequestState::Escalated).await
}
