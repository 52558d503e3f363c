//! Tests that the current build can use all data that earlier releases stored.
//!
//! `fixtures/released/COMMIT.tar.xz` is the folder of `bailiwick dev` as that commit left it,
//! stopped gracefully in the middle of a request's review. Fixtures are never rewritten. A release
//! that changes a format adds a new one. The README in that folder lists what each has.
//!
//! Certificates, keys and retention expire, so the processes run with their clocks set to the
//! fixture's day. The fixture's addresses are fixed, so they also run in their own network
//! namespace.
//!
//! The `left_open` tests of `bailiwick-shard` cover the other states in which a release can leave a
//! request.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{AUDITOR, BACKEND, CLERK, INTAKE, OPERATOR, RECIPIENT};
use bailiwick_tests::clocks::Clocks;
use bailiwick_tests::eventually;
use bailiwick_tests::namespace::Namespace;
use bailiwick_tests::socket::call_as;
use bailiwick_types::Timestamp;
use serde_json::{Value, json};

/// The timeout for the cluster's thirteen processes to start and elect leaders.
const START: Duration = Duration::from_mins(2);
/// The number of records in each jurisdiction of the first release's cluster.
const RECORDS: u64 = 100;

/// An earlier release's cluster folder, running under the current build.
struct ReleasedCluster {
    folder: tempfile::TempDir,
    program: String,
    network: Namespace,
    cluster: Option<Child>,
    _clocks: Clocks,
}

impl Drop for ReleasedCluster {
    fn drop(&mut self) {
        if let Some(mut cluster) = self.cluster.take() {
            // Its child processes exit with it.
            let _ = cluster.kill();
            let _ = cluster.wait();
        }
    }
}

impl ReleasedCluster {
    /// Starts a release's cluster at `now`, which must be a few minutes after it was stopped.
    async fn open(release: &str, now: Timestamp) -> anyhow::Result<Self> {
        bailiwick_tests::places::take_one();
        let folder = tempfile::tempdir()?;
        let archive = format!("fixtures/released/{release}.tar.xz");
        let unpacked = Command::new("tar")
            .args(["--xattrs", "-xJf"])
            .arg(Path::new(env!("CARGO_MANIFEST_DIR")).join(archive))
            .arg("-C")
            .arg(folder.path())
            .status()
            .context("run tar")?;
        ensure!(unpacked.success(), "tar and xz unpack the folder");

        let (clocks, program) = Clocks::around(env!("CARGO_BIN_EXE_bailiwick-process"))?;
        clocks.set(now)?;
        let mut released = Self {
            folder,
            program,
            network: Namespace::new()?,
            cluster: None,
            _clocks: clocks,
        };
        released.start().await?;

        Ok(released)
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn text(&self, name: &str) -> anyhow::Result<String> {
        std::fs::read_to_string(self.path(name)).with_context(|| name.to_owned())
    }

    /// Returns the id that the fixture's file `names` has for a request, a hold or an e-mail.
    fn id(&self, name: &str) -> anyhow::Result<String> {
        let names = self.text("names")?;
        let id = names
            .lines()
            .find_map(|line| line.strip_prefix(name)?.strip_prefix('='));
        id.map(str::to_owned).with_context(|| name.to_owned())
    }

    /// Returns a command that runs the program in the cluster's network namespace.
    fn command(&self) -> Command {
        self.network.command(&self.program)
    }

    async fn start(&mut self) -> anyhow::Result<()> {
        let log = std::fs::File::create(self.path("said"))?;
        let cluster = self
            .command()
            .args(["dev", "--data"])
            .arg(self.path("dev"))
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .spawn();
        self.cluster = Some(cluster.context("start the cluster")?);

        eventually("the released cluster", START, || async {
            let said = self.text("said")?;
            Ok(said.contains("all services are ready").then_some(()))
        })
        .await
        .with_context(|| self.text("said").unwrap_or_default())?;

        let said = self.text("said")?;
        ensure!(said.contains("Open http://localhost:"), "{said}");
        Ok(())
    }

    /// Runs a command with the profile of `who`. Returns its JSON output, if any, or its error
    /// output if it fails.
    fn run(&self, who: &str, verb: &[&str]) -> anyhow::Result<Result<Value, String>> {
        let profile = self.path(&format!("dev/profiles/{who}.toml"));
        let ran = self
            .command()
            .arg("--profile")
            .arg(profile)
            .args(["--output", "json"])
            .args(verb)
            .current_dir(self.folder.path())
            .stdin(Stdio::null())
            .output()
            .context("run the program")?;
        if !ran.status.success() {
            return Ok(Err(String::from_utf8_lossy(&ran.stderr).into_owned()));
        }

        if ran.stdout.is_empty() {
            return Ok(Ok(Value::Null));
        }

        serde_json::from_slice(&ran.stdout)
            .map(Ok)
            .with_context(|| format!("{verb:?} prints JSON"))
    }

    /// Runs a command that must succeed, and returns its JSON output.
    fn done(&self, who: &str, verb: &[&str]) -> anyhow::Result<Value> {
        let ran = self.run(who, verb)?;
        ran.map_err(|said| anyhow::anyhow!("{who}: {verb:?}: {said}"))
    }

    fn state(&self, request: &str) -> anyhow::Result<String> {
        let view = self.done(INTAKE, &["request", "show", request])?;
        let state = view["state"].as_str().context("a state")?;
        Ok(state.to_owned())
    }

    /// Waits until a request is in `state`.
    fn reaches(&self, request: &str, state: &str) -> anyhow::Result<()> {
        let until = Instant::now() + START;
        loop {
            let now = self.state(request)?;
            if now == state {
                return Ok(());
            }
            ensure!(Instant::now() < until, "{request} is {now}, not {state}");
            std::thread::sleep(Duration::from_millis(300));
        }
    }

    fn approve(&self, request: &str, people: &[&str]) -> anyhow::Result<()> {
        let approve = ["review", "approve", request, "--yes"];
        let approve = [&approve[..], &["--checklist", "answers"]].concat();
        people
            .iter()
            .try_for_each(|person| self.done(person, &approve).map(drop))
    }

    /// Opens a request as the recipient, and returns its records.
    fn open_request(&self, request: &str) -> anyhow::Result<Vec<Value>> {
        let out = format!("opened-{request}");
        self.done(RECIPIENT, &["disclose", "open", request, "--out", &out])?;
        lines(&self.text(&out)?)
    }

    /// Returns the number of records in each jurisdiction, according to its leader.
    fn leading(&self) -> anyhow::Result<BTreeMap<String, u64>> {
        let status = self.done(OPERATOR, &["status"])?;
        let counts = status["groups"]
            .as_array()
            .context("groups")?
            .iter()
            .filter(|group| group["role"] == "leader")
            .filter_map(|group| {
                Some((
                    group["group"].as_str()?.to_owned(),
                    group["records"].as_u64()?,
                ))
            });
        Ok(counts.filter(|(group, _)| group.contains('/')).collect())
    }

    /// Returns the records that the fixture originally stored, by id.
    fn records(&self) -> anyhow::Result<BTreeMap<String, Value>> {
        self.text("records.ndjson")?
            .lines()
            .map(|line| {
                let record: Value = serde_json::from_str(line)?;
                let id = record["id"].as_str().context("an id")?.replace('-', "");
                Ok((id, record))
            })
            .collect()
    }
}

/// Parses newline-delimited JSON.
fn lines(text: &str) -> anyhow::Result<Vec<Value>> {
    text.lines()
        .map(|line| Ok(serde_json::from_str(line)?))
        .collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_cluster_of_8ef5708_opens_whole() -> anyhow::Result<()> {
    let released = ReleasedCluster::open("8ef5708", Timestamp::from_seconds(1_797_915_000)).await?;
    opens_whole(&released)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_cluster_of_05093598_opens_whole() -> anyhow::Result<()> {
    let released =
        ReleasedCluster::open("05093598", Timestamp::from_seconds(1_798_272_400)).await?;
    continues_where_it_stopped(&released, 3000)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_cluster_of_7386823c_opens_whole() -> anyhow::Result<()> {
    let released =
        ReleasedCluster::open("7386823c", Timestamp::from_seconds(1_798_365_000)).await?;
    // Four phone numbers were stored besides `records.ndjson`.
    continues_where_it_stopped(&released, 3004)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_cluster_of_a9c62c2a_opens_whole() -> anyhow::Result<()> {
    let released =
        ReleasedCluster::open("a9c62c2a", Timestamp::from_seconds(1_798_585_500)).await?;
    // Thirty records were stored besides `records.ndjson`.
    continues_where_it_stopped(&released, 3030)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_cluster_of_70d12863_opens_whole() -> anyhow::Result<()> {
    let released =
        ReleasedCluster::open("70d12863", Timestamp::from_seconds(1_798_754_760)).await?;
    // Thirty-one records were stored besides `records.ndjson`.
    continues_where_it_stopped(&released, 3031)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_cluster_of_d93d504d_opens_whole() -> anyhow::Result<()> {
    let released =
        ReleasedCluster::open("d93d504d", Timestamp::from_seconds(1_798_839_200)).await?;
    // Fifty-five records were stored besides `records.ndjson`.
    continues_where_it_stopped(&released, 3055)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_cluster_of_9fb254cf_opens_whole() -> anyhow::Result<()> {
    let released =
        ReleasedCluster::open("9fb254cf", Timestamp::from_seconds(1_798_903_700)).await?;
    // Fifty-seven records were stored besides `records.ndjson`.
    continues_where_it_stopped(&released, 3057)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_cluster_of_b9bd521f_opens_whole() -> anyhow::Result<()> {
    let released =
        ReleasedCluster::open("b9bd521f", Timestamp::from_seconds(1_798_958_930)).await?;
    holds_back_the_same(&released).await?;
    // Sixty-nine records were stored besides `records.ndjson`.
    continues_where_it_stopped(&released, 3069)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_cluster_of_7ac9827b_opens_whole() -> anyhow::Result<()> {
    let released =
        ReleasedCluster::open("7ac9827b", Timestamp::from_seconds(1_799_069_210)).await?;
    // Seventy-five records were stored besides `records.ndjson`.
    continues_where_it_stopped(&released, 3075)
}

#[tokio::test(flavor = "multi_thread")]
async fn the_cluster_of_79d911d51_opens_whole() -> anyhow::Result<()> {
    let released =
        ReleasedCluster::open("79d911d51", Timestamp::from_seconds(1_799_464_980)).await?;
    // Eighty-eight records were stored besides `records.ndjson`.
    continues_where_it_stopped(&released, 3088)
}

/// The desk of 1.5.0 has an unread reply, an unanswered e-mail that holds all cases of its
/// authority back, and a note of which a clerk has cleared all cases but one.
async fn holds_back_the_same(released: &ReleasedCluster) -> anyhow::Result<()> {
    let socket = released.path("dev/clerk/console.sock");
    let call = async |line: String, body: &str| {
        let (status, reply) = call_as(&socket, CLERK, &line, body).await?;
        ensure!(status == 200, "{line}: {status} {reply}");
        Ok(serde_json::from_str::<Value>(&reply)?)
    };
    let held = async || {
        let mut held = Vec::new();
        for name in ["unread", "further", "program", "empty"] {
            let request = released.id(&format!("{name}_request"))?;
            let kept = call(format!("GET /v1/requests/DE/{request}/order"), "").await?;
            held.extend((kept["has_unread_mail"] == true).then_some(name));
        }
        anyhow::Ok(held)
    };

    let before = held().await?;
    ensure!(before.len() == 4, "only {before:?} are held back");
    let read = format!("POST /v1/arrivals/{}/changes", released.id("unexplained")?);
    call(read, r#"{"changes": "read", "content": "new-order"}"#).await?;

    let after = held().await?;
    ensure!(after == ["unread", "empty"], "{after:?} are held back");
    Ok(())
}

/// Checks the cluster of a release after the first. Those fixtures have the same records and
/// requests.
fn continues_where_it_stopped(released: &ReleasedCluster, record_count: u64) -> anyhow::Result<()> {
    for (name, jurisdiction, state) in [
        ("delivered", "FR", "delivered"),
        ("waiting", "FR", "in-review"),
        ("unopened", "FR", "disclosed"),
        ("refused", "US", "refused"),
        ("closed", "DE", "closed"),
        ("held", "DE", "held-for-authority"),
    ] {
        let show = [
            "request",
            "show",
            &released.id(name)?,
            "--jurisdiction",
            jurisdiction,
        ];
        let request = released.done(INTAKE, &show)?;
        ensure!(request["state"] == state, "{name}: {request}");
    }

    let show = [
        "hold",
        "show",
        &released.id("hold")?,
        "--jurisdiction",
        "DE",
    ];
    let hold = released.done(INTAKE, &show)?;
    ensure!(hold["state"] == "active", "{hold}");

    released.done(AUDITOR, &["receipt", "verify", "receipt-delivered"])?;

    // The release froze US.
    let unfreeze = ["operator", "unfreeze", "US", "--reason", "a test", "--yes"];
    released.done(OPERATOR, &unfreeze)?;

    let count = || anyhow::Ok(released.leading()?.values().sum::<u64>());
    ensure!(count()? == record_count, "{:?}", released.leading()?);

    // The release derived ids from the values, so a second import recognises only the records with
    // their own.
    let records = lines(&released.text("records.ndjson")?)?;
    let copies = records
        .iter()
        .filter(|record| record["id"].is_null())
        .count();
    let import = released.done(BACKEND, &["record", "import", "records.ndjson"])?;
    ensure!(import["stored"] == copies, "{import}");
    ensure!(import["duplicate"] == records.len() - copies, "{import}");
    ensure!(count()? == record_count + copies as u64);

    // The workflow committee has approved this request, and one of its decisions is a passkey's.
    released.approve(&released.id("waiting")?, &["dora", "emil"])?;
    let mut opened: Vec<String> = released
        .open_request(&released.id("waiting")?)?
        .iter()
        .map(|record| record["value"].to_string())
        .collect();

    let mut expected: Vec<String> = records
        .iter()
        .filter(|record| record["account"] == "fr-2")
        .map(|record| identifier(record).to_string())
        .collect();
    opened.sort_unstable();
    expected.sort_unstable();
    ensure!(!opened.is_empty() && opened == expected, "{opened:?}");
    verify_logs(released)
}

fn verify_logs(released: &ReleasedCluster) -> anyhow::Result<()> {
    for jurisdiction in ["FR", "DE", "US"] {
        released.done(AUDITOR, &["log", "verify", jurisdiction])?;
    }
    Ok(())
}

/// Returns the phone number or IP address of an imported record.
fn identifier(record: &Value) -> &Value {
    match &record["phone"] {
        Value::Null => &record["ip"]["address"],
        phone => &phone["number"],
    }
}

/// Checks the cluster of the first release.
fn opens_whole(released: &ReleasedCluster) -> anyhow::Result<()> {
    // Every record exists exactly once, so importing the original file again adds nothing.
    let stored = released.records()?;
    let again = released.done(BACKEND, &["record", "import", "records.ndjson"])?;
    ensure!(again["duplicate"] == stored.len(), "{again}");

    let leading = released.leading()?;
    let counts: BTreeSet<_> = leading.values().copied().collect();
    ensure!(
        leading.len() == 3 && counts == BTreeSet::from([RECORDS]),
        "{leading:?}"
    );

    // The disclosed request is still delivered, and its receipt still verifies.
    let requests = released.text("requests")?;
    let (first, second) = requests.trim().split_once(' ').context("two requests")?;
    ensure!(released.state(first)? == "delivered");

    released.done(AUDITOR, &["receipt", "verify", "receipt-1"])?;

    // Its subject has yet to be notified.
    released.done(
        "anna",
        &["request", "state", first, "notice-settled", "--yes"],
    )?;
    ensure!(released.state(first)? == "closed");

    // The second review continues where it stopped: the workflow committee has already approved.
    ensure!(released.state(second)? == "in-review");
    released.approve(second, &["dora", "emil"])?;
    is_answered(released, &stored, second)?;
    follows_its_policy(released, &stored)?;
    verify_logs(released)
}

/// Checks that the release's policies stay in force until operators change them. Under those, the
/// provider notifies the enforcing authority of a German order, and the review waits for that
/// authority. No single person can state its answer.
fn follows_its_policy(
    released: &ReleasedCluster,
    stored: &BTreeMap<String, Value>,
) -> anyhow::Result<()> {
    let subject = stored
        .values()
        .rev()
        .find(|record| record["residence"] == "DE")
        .context("a German record")?;

    let mut order: Value = serde_json::from_str(include_str!("../../config/order.json"))?;
    let scope = &mut order["scope"];
    scope["subjects"] = json!([subject["account"]]);
    scope["kinds"] = json!(["phone", "ip"]);
    scope["from"] = json!("2026-12-22T03:00:00Z");
    scope["to"] = json!("2026-12-22T04:00:00Z");
    std::fs::write(released.path("order.json"), order.to_string())?;

    let findings = include_str!("../../config/findings.json");
    std::fs::write(released.path("findings.json"), findings)?;
    let key = "dev/keys/officer-amtsgericht-berlin.key";
    let sign = ["order", "sign", "order.json", "--key", key];
    released.done(INTAKE, &[&sign[..], &["--out", "signed.json"]].concat())?;

    let card = "dev/keys/desk-1.card.toml";
    let enter = ["order", "enter", "signed.json", "--jurisdiction", "DE"];
    let with = ["--recipient", card, "--findings", "findings.json"];
    let entered = released.done(INTAKE, &[&enter[..], &with].concat())?;
    let request = entered["request"].as_str().context("a request")?;

    released.reaches(request, "held-for-authority")?;
    let state = |what| ["request", "state", request, what, "--yes"];
    let said = released
        .run("anna", &state("enforcing-cleared"))?
        .err()
        .context("one person cleared it")?;
    ensure!(said.contains("has not been notified yet"), "{said}");
    ensure!(released.state(request)? == "held-for-authority");

    released.done("anna", &state("notified"))?;
    released.done("ben", &state("enforcing-cleared"))?;
    released.reaches(request, "in-review")?;
    released.approve(request, &["anna", "ben", "dora", "emil"])?;
    is_answered(released, stored, request)
}

/// Checks that the recipient opens exactly the stored records of one account in one jurisdiction.
fn is_answered(
    released: &ReleasedCluster,
    stored: &BTreeMap<String, Value>,
    request: &str,
) -> anyhow::Result<()> {
    let mut opened = BTreeMap::new();
    for record in released.open_request(request)? {
        let id = record["record"].as_str().context("an id")?;
        opened.insert(id.to_owned(), record["value"].clone());
    }

    let (first, _) = opened.first_key_value().context("it asks for records")?;
    let subject = stored.get(first).context("a record that went in")?;
    let same = |record: &Value| {
        ["account", "residence"]
            .iter()
            .all(|key| record[key] == subject[key])
    };
    let expected = stored
        .iter()
        .filter(|(_, record)| same(record))
        .map(|(id, record)| (id.clone(), identifier(record).clone()));
    ensure!(opened == expected.collect(), "{opened:?}");
    Ok(())
}
