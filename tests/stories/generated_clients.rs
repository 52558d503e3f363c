//! Generates Python and TypeScript clients from the edge's OpenAPI document, and stores records
//! with them. A mistake in the document either breaks their compilation or makes the edge refuse a
//! call. Another story runs a Python client of the desk in the same way.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::BACKEND;
use bailiwick_tests::{Running, cluster};

/// Returns the folder of a tool that `.ci/tools` has installed.
fn tools(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../target/tools")
        .join(name)
}

fn own(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("stories/generated_clients")
        .join(name)
}

/// Runs a program in the generated client's folder, and returns its output.
fn run(folder: &Path, program: PathBuf, arguments: &[&str]) -> anyhow::Result<String> {
    let output = Command::new(&program)
        .args(arguments)
        .current_dir(folder)
        .output()
        .with_context(|| format!("{}: run .ci/tools first", program.display()))?;
    let said = String::from_utf8_lossy(&output.stdout).into_owned();
    let wrong = String::from_utf8_lossy(&output.stderr);
    ensure!(
        output.status.success(),
        "{}: {said}{wrong}",
        program.display()
    );
    Ok(said)
}

/// Runs a client, passing it the edge's address and a backend's certificate.
fn call(cluster: &Running, folder: &Path, program: &Path, client: &Path) -> anyhow::Result<()> {
    let tls = cluster.root().join("tls");
    let port = cluster.stage.layout.ports().edge();
    let output = Command::new(program)
        .arg(client)
        .current_dir(folder)
        .env("EDGE", format!("https://localhost:{port}"))
        .env("CERTIFICATE", tls.join(format!("{BACKEND}.pem")))
        .env("KEY", tls.join(format!("{BACKEND}.key")))
        .env("AUTHORITIES", tls.join("authority.pem"))
        .env("PYTHONPATH", folder)
        .output()
        .with_context(|| program.display().to_string())?;

    let wrong = String::from_utf8_lossy(&output.stderr);
    ensure!(
        output.status.success() && output.stdout == b"done\n",
        "{}: {wrong}",
        client.display()
    );
    Ok(())
}

/// Generates a Python package from the document `SERVICE.json`, and returns the interpreter that
/// can run it.
fn generate_python(folder: &Path, service: &str) -> anyhow::Result<PathBuf> {
    let bin = tools("python").join("bin");
    let generate = format!(
        "generate --meta none --fail-on-warning --path {service}.json --config python.yaml"
    );
    std::fs::write(
        folder.join("python.yaml"),
        format!("package_name_override: bailiwick_{service}_client\npost_hooks: []\n"),
    )?;
    let arguments: Vec<&str> = generate.split(' ').collect();
    run(folder, bin.join("openapi-python-client"), &arguments)?;
    Ok(bin.join("python"))
}

/// Runs a program that uses the edge's Python package.
fn python(cluster: &Running, folder: &Path) -> anyhow::Result<()> {
    call(
        cluster,
        folder,
        &generate_python(folder, "edge")?,
        &own("client.py"),
    )
}

/// Takes scanned orders through the cluster's running desk. `account` has one phone number, in
/// Germany.
pub(crate) fn desk(cluster: &Running, binary: &str, account: &str) -> anyhow::Result<()> {
    let folder = cluster.root().join("desk-client");
    std::fs::create_dir_all(&folder)?;
    std::fs::write(
        folder.join("desk.json"),
        bailiwick_desk::openapi().to_string(),
    )?;

    let port = cluster.stage.layout.ports().desk();
    let output = Command::new(generate_python(&folder, "desk")?)
        .arg(own("desk.py"))
        .current_dir(&folder)
        .env("DESK", format!("https://localhost:{port}"))
        .env("DEV", cluster.root())
        .env("BIN", binary)
        .env("ACCOUNT", account)
        .env("PYTHONPATH", &folder)
        .output()?;
    let wrong = String::from_utf8_lossy(&output.stderr);
    ensure!(
        output.status.success() && output.stdout == b"done\n",
        "desk.py: {wrong}"
    );
    Ok(())
}

/// Generates TypeScript types and functions from the document, and compiles and runs a program that
/// uses them.
fn typescript(cluster: &Running, folder: &Path) -> anyhow::Result<()> {
    let modules = tools("node")
        .join("node_modules")
        .canonicalize()
        .context("run .ci/tools first")?;
    std::os::unix::fs::symlink(&modules, folder.join("node_modules"))?;
    std::fs::write(folder.join("package.json"), r#"{"type": "module"}"#)?;

    for file in ["client.ts", "tsconfig.json", "openapi-ts.config.mjs"] {
        std::fs::copy(own(file), folder.join(file))?;
    }

    let bin = modules.join(".bin");
    run(folder, bin.join("openapi-ts"), &[])?;
    run(folder, bin.join("tsc"), &[])?;
    call(
        cluster,
        folder,
        Path::new("node"),
        Path::new("built/client.js"),
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn clients_made_from_the_document_hand_in_records() -> anyhow::Result<()> {
    let cluster = cluster(env!("CARGO_BIN_EXE_bailiwick-process"), &[]).await?;
    for (name, language) in [
        (
            "python",
            python as fn(&Running, &Path) -> anyhow::Result<()>,
        ),
        ("typescript", typescript),
    ] {
        let folder = cluster.root().join(name);
        std::fs::create_dir_all(&folder)?;
        let document = serde_json::to_vec(&bailiwick_edge::openapi())?;
        std::fs::write(folder.join("edge.json"), document)?;
        language(&cluster, &folder).context(name)?;
    }
    Ok(())
}
