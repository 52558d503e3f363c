//! Tests an approver that is built from the sample files, and knows no vault.

use std::time::Duration;

use bailiwick_testkit::parties::france;
use bailiwick_transport::TlsFiles;

use super::*;
use crate::keys::disk_check;
use crate::wrapping::MasterSource;

const MASTER_KEY: &str = "master.key";

/// Builds the approver of workflow slot 1 in France, whose reviewer is `reviewer`. It writes the
/// trust file in `folder`, and starts no task.
pub(super) fn sample_approver(folder: &Path, reviewer: &str) -> anyhow::Result<Arc<Approver>> {
    let crates = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let samples = crates.join("../config");
    let mut config = ApproverConfig::load(&samples.join("approver-workflow.toml"))?;
    config.file = None;
    config.data = folder.join("data");
    config.jurisdictions = vec![france()];
    config.seeds.clear();

    let trust = std::fs::read_to_string(samples.join("trust.toml"))?;
    let trust = trust.replace("\"anna\"", &format!("\"{reviewer}\""));
    config.trust = folder.join("trust.toml");
    std::fs::write(&config.trust, &trust)?;

    let policy = "policies/minimal.toml";
    std::fs::create_dir_all(folder.join("policies"))?;
    std::fs::copy(samples.join(policy), folder.join(policy))?;

    let master = folder.join(MASTER_KEY);
    if !master.exists() {
        files::write_secret(&master, &[2; 32])?;
    }
    let identity = files::read_signing_key(&master)?;
    config.wrapping = Some(MasterSource::KeyFile(master));

    // No connection is made, so any certificate will do.
    let fixtures = crates.join("net/client/tests/client/fixtures");
    let files = TlsFiles {
        certificate: fixtures.join("auditor.pem"),
        key: fixtures.join("auditor.key.pem"),
        authorities: fixtures.join("authorities.pem"),
        families: Vec::new(),
        revocations: None,
    };
    let tls = TlsIdentity::load(files, config.trust_domain.clone())?;

    let mut registry = prometheus_client::registry::Registry::default();
    Ok(Arc::new(Approver {
        metrics: Arc::new(ApproverMetrics::register(
            &mut registry,
            &config.jurisdictions,
        )),
        followed: empty_followed_logs(&config),
        console: Arc::default(),
        reasons: Arc::default(),
        disk_check: Arc::default(),
        keys: Arc::new(Mutex::new(MemberKeys::new(config.name.clone(), identity))),
        keystore: Arc::new(Keystore::open(&config.data, config.wrapping.as_ref())?),
        source: own_trust::trust_source(&config),
        trust_file: TrustFile::parse(&trust)?,
        replaced: CancellationToken::new(),
        vaults: Arc::new(VaultConnections::new(Vec::new(), tls.clone())),
        pseudonyms: BTreeMap::new(),
        tls,
        options: ApproverOptions::default(),
        config,
    }))
}

/// Waits until the approver's report says whether its keys are locked. It gives up before the next
/// regular check of the disk.
async fn reports_locked(approver: &Approver, is_locked: bool) -> anyhow::Result<()> {
    let reported = async {
        while approver.disk_check.result(france()).is_locked != is_locked {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    Ok(tokio::time::timeout(Duration::from_secs(40), reported).await?)
}

#[tokio::test]
async fn a_repeated_check_of_the_disk_ends_the_alarm_about_a_lost_wrapping_key()
-> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let approver = sample_approver(folder.path(), "anna")?;
    let master = folder.path().join(MASTER_KEY);
    let moved = folder.path().join("moved.key");

    std::fs::rename(&master, &moved)?;
    tokio::spawn(disk_check::run(Current::new(approver.clone())));
    reports_locked(&approver, true).await?;
    assert!(approver.wrapping_fault().is_some());

    std::fs::rename(&moved, &master)?;
    approver.disk_check.repeat();
    reports_locked(&approver, false).await?;
    assert_eq!(approver.wrapping_fault(), None);
    Ok(())
}
