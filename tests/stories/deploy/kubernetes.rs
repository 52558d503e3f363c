//! Renders the Helm chart, and checks it against the Kubernetes schemas. `install/pods.py` installs
//! it on a real API server and runs its containers' commands, which takes too long for every
//! change.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, ensure};
use serde_json::{Value, json};

use super::{TOOLS, run, shipped, told, tool, yaml};

fn helm() -> Command {
    let mut command = Command::new(tool("helm"));
    command.args(["template", "eu", "--set", "code=9C1DT-4KQ7M-XW20E-HB5RA"]);
    command.arg(shipped("kubernetes"));
    command
}

fn fits_schemas(file: &Path) -> anyhow::Result<bool> {
    let mut command = Command::new(tool("kubernetes-validate"));
    let output = run(command.args(["--strict", "--quiet"]).arg(file), TOOLS)?;
    Ok(output.status.success())
}

/// Returns the resources of one kind whose selector matches a pod's labels.
fn selecting<'a>(resources: &'a [Value], kind: &str, labels: &Value) -> Vec<&'a Value> {
    let selects = |spec: &Value| {
        let selector = spec.get("podSelector").unwrap_or(&spec["selector"]);
        let wanted = selector.get("matchLabels").unwrap_or(selector).as_object();
        wanted.is_some_and(|wanted| wanted.iter().all(|(key, value)| labels[key] == *value))
    };
    resources
        .iter()
        .filter(|resource| resource["kind"] == kind && selects(&resource["spec"]))
        .collect()
}

#[test]
fn the_chart_fits_the_schemas_and_protects_every_pod() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let file = folder.path().join("rendered.yaml");
    let text = told(&mut helm(), TOOLS)?;
    std::fs::write(&file, text.replace("replicas:", "replikas:"))?;
    ensure!(!fits_schemas(&file)?, "an unknown key passes");

    std::fs::write(&file, text)?;
    ensure!(fits_schemas(&file)?, "the chart does not fit the schemas");

    let resources = yaml(&file)?;
    let pods: Vec<&Value> = resources
        .iter()
        .filter(|resource| resource["kind"] == "StatefulSet")
        .map(|set| &set["spec"]["template"])
        .collect();
    ensure!(pods.len() == 5, "{} pods", pods.len());

    for pod in pods {
        let labels = &pod["metadata"]["labels"];
        let is_vault = labels["app.kubernetes.io/component"] == "vault";
        let only = |kind| match selecting(&resources, kind, labels)[..] {
            [resource] => Ok(&resource["spec"]),
            _ => anyhow::bail!("{labels} needs exactly one {kind}"),
        };
        ensure!(only("PodDisruptionBudget")?["minAvailable"] == if is_vault { 2 } else { 1 });
        ensure!(only("Service")?["publishNotReadyAddresses"] == is_vault);
        ensure!(only("NetworkPolicy")?["policyTypes"] == json!(["Ingress", "Egress"]));

        for list in ["initContainers", "containers"] {
            for container in pod["spec"][list].as_array().context(list)? {
                ensure!(container["securityContext"]["readOnlyRootFilesystem"] == true);
                ensure!(container["resources"]["limits"]["memory"].is_string());
            }
        }
    }

    Ok(())
}

#[test]
fn the_chart_has_a_scrape_job_for_each_role_with_a_target() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let file = folder.path().join("rendered.yaml");
    let targets = r#"scrapeTargets={"desk":["desk-1:7421"],"drill":["desk-1:9100"],"monitor":[]}"#;
    let mut command = helm();
    command.args(["--show-only", "templates/monitoring.yaml"]);
    std::fs::write(&file, told(command.args(["--set-json", targets]), TOOLS)?)?;

    let map = yaml(&file)?.pop().context("a config map")?;
    let text = map["data"]["scrape-jobs.yml"].as_str();
    std::fs::write(&file, text.context("the jobs")?)?;

    let config = yaml(&file)?.pop().context("a configuration")?;
    let jobs = config["scrape_configs"].as_array().context("a list")?;
    let names: Vec<Value> = jobs.iter().map(|job| job["job_name"].clone()).collect();
    let expected =
        ["edge", "vault", "desk", "drill"].map(|role| json!(format!("bailiwick-eu-{role}")));
    ensure!(names == expected, "{names:?}");
    Ok(())
}

/// A rule of a network policy that names no peer admits everybody.
#[test]
fn the_chart_refuses_an_empty_list_of_callers() -> anyhow::Result<()> {
    let output = run(helm().args(["--set-json", "edge.callers=[]"]), TOOLS)?;
    let errors = String::from_utf8_lossy(&output.stderr);
    ensure!(errors.contains("edge.callers must name"), "{errors}");
    Ok(())
}
