//! `bailiwick operator drill`: takes an invented account through a complete disclosure on the live
//! cluster, and measures the time until its record is opened. The steps and the resulting metrics
//! are:
//!
//! ```text
//! record -> order (signed by the drill's officer) -> request -> decisions -> opened, compared -> receipt
//! bailiwick_drill_ok{jurisdiction}                                1 when all of that went well
//! bailiwick_drill_quorum_seconds{jurisdiction}                    from the request until its record was opened; absent after a failure
//! bailiwick_drill_last_success_timestamp_seconds{jurisdiction}    kept when a later drill fails
//! ```
//!
//! The drill gets no special treatment. Its order uses the instrument [`DRILL`], which
//! distinguishes it in the audit log and the transparency report. Every approver checks it against
//! its own policy, register and log. Real reviewers decide, unless the plan lists reviewer profiles
//! that approve automatically.

use std::path::{Path, PathBuf};
use std::time::Duration;

use bailiwick_api::edge::{PhoneInput, RecordInput, RecordStatus};
use bailiwick_casework::disclose::opened::{contradicted, disclosed};
use bailiwick_casework::keys::RecipientCard;
use bailiwick_casework::profile::Profile;
use bailiwick_client::Cluster;
use bailiwick_client::intake::{Intake, watch_request};
use bailiwick_client::normalise::format_record_id;
use bailiwick_client::receipt::{Receipt, ReceiptForm, make_receipt};
use bailiwick_client::recipient::Disclosure;
use bailiwick_commands::caller::Caller;
use bailiwick_commands::connect::edge;
use bailiwick_commands::log::monitor;
use bailiwick_commands::lookup::read;
use bailiwick_commands::order::submit_synthetic;
use bailiwick_commands::output::Output;
use bailiwick_commands::receipt::{invalid_receipt, receipt_failure};
use bailiwick_daemon::failure::{Failure, FailureKind, ForFile, WithRemedy, chain};
use bailiwick_daemon::files::read_signing_key;
use bailiwick_daemon::{joined, runtime, terminal};
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_envelope::ticket::DRILL;
use bailiwick_policy::Policy;
use bailiwick_service::failure::OrFail;
use bailiwick_service::failure::calls::{disclosure_failure, edge_failure, review_failure};
use bailiwick_types::{Jurisdiction, Name, RecordId, RequestState, Timestamp};
use clap::Args;
use serde::Deserialize;
use serde_json::json;
use tokio::time::Instant;

/// `bailiwick operator drill`.
#[derive(Clone, Debug, Args)]
pub struct DrillOptions {
    /// The plan: who takes part, and where the metrics go (TOML; see config/drill.toml).
    #[arg(long, value_name = "FILE")]
    pub plan: PathBuf,
    /// Show who would do what, and change nothing.
    #[arg(long)]
    pub dry_run: bool,
}

/// The delay before resending a record that an edge has temporarily refused.
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// The length of the time window that the order of a drill (a test disclosure) asks for. The window
/// ends when the drill starts, and the drill's record lies in its middle.
const WINDOW: Duration = Duration::from_mins(10);
/// The margin of the order's validity: it is dated an hour ago, and expires an hour after the
/// drill's deadline.
const HOUR: Duration = Duration::from_hours(1);

/// The keys of a desk's configuration that make up a profile.
const DESK_PROFILE_KEYS: [&str; 8] = [
    "name",
    "trust_domain",
    "seeds",
    "trust",
    "policies",
    "signing_key",
    "tls",
    "pseudonym_keys",
];

/// The plan of a drill. Relative paths are relative to the file.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DrillPlan {
    /// The jurisdiction to test. Its policy must define both an instrument and an authority named
    /// `drill`.
    pub jurisdiction: Jurisdiction,
    /// Profile of a backend service, which stores the record.
    pub backend: PathBuf,
    /// Profile of an intake service, or configuration of a desk, which enters the order.
    pub intake: PathBuf,
    /// Profile of a recipient, whose card is next to its private key or in its bundle.
    pub recipient: PathBuf,
    /// Profiles of reviewers whose approvals are automatic. Without any, people decide, as for any
    /// order.
    #[serde(default)]
    pub reviewers: Vec<PathBuf>,
    /// The name of the officer who signs the drill's order, as listed in the register of
    /// authorities.
    pub officer: Name,
    /// The officer's private key.
    pub officer_key: PathBuf,
    /// Seconds after which the drill counts as failed.
    pub deadline_seconds: u64,
    /// A file for Prometheus' textfile collector.
    pub metrics: Option<PathBuf>,
}

impl DrillPlan {
    /// Parses a drill plan, and resolves its relative paths against `base`.
    ///
    /// # Errors
    /// Returns a one-line message that describes why the plan is invalid.
    pub fn parse(text: &str, base: &Path) -> Result<Self, String> {
        let mut plan: Self = toml::from_str(text).map_err(|error| chain(&error))?;
        let paths = [
            &mut plan.backend,
            &mut plan.intake,
            &mut plan.recipient,
            &mut plan.officer_key,
        ]
        .into_iter()
        .chain(&mut plan.reviewers)
        .chain(&mut plan.metrics);
        for path in paths {
            *path = base.join(&*path);
        }
        Ok(plan)
    }

    fn load(path: &Path) -> Result<Self, Failure> {
        let text = std::fs::read_to_string(path).for_file(path)?;
        Self::parse(&text, path.parent().unwrap_or(Path::new("."))).or_usage(
            format!("{} is not a drill plan", path.display()),
            "compare it with config/drill.toml",
        )
    }
}

/// Runs `bailiwick operator drill`.
///
/// # Errors
/// Returns the [`Failure`] of the first step that fails. The metrics also record the failure.
pub(super) fn run(options: &DrillOptions, output: Output) -> Result<(), Failure> {
    runtime::block_on(async {
        let plan = DrillPlan::load(&options.plan)?;
        if options.dry_run {
            output.fields(&Drill::prepare(&plan)?.fields());
            return Ok(());
        }

        let held = match Drill::prepare(&plan) {
            Ok(drill) => drill.run().await,
            Err(failure) => Err(failure),
        };

        if let Some(path) = &plan.metrics {
            let known = std::fs::read_to_string(path).unwrap_or_default();
            let took = held.as_ref().ok().copied();
            monitor::write(path, &metrics(plan.jurisdiction, took, &known))?;
        }

        let took = held?;
        output.fields(&[
            ("jurisdiction", plan.jurisdiction.to_string()),
            ("drill", "from order to receipt without a fault".to_owned()),
            ("time to quorum", format!("{:.1} s", took.as_secs_f64())),
        ]);
        Ok(())
    })
}

/// A drill (a test disclosure on the live cluster), with its plan and the profiles of all
/// participants loaded.
struct Drill<'a> {
    plan: &'a DrillPlan,
    backend: Profile,
    intake: Profile,
    recipient: Profile,
    reviewers: Vec<Profile>,
    until: Instant,
}

/// The invented account, phone number and time window of one drill.
struct DrillData {
    account: String,
    number: String,
    from: Timestamp,
    to: Timestamp,
}

impl DrillData {
    fn draw() -> Result<Self, Failure> {
        let drawn = bailiwick_random::bytes::<32>();
        let [a, b, ..] = drawn;
        let now = bailiwick_client::now().seconds();
        Ok(Self {
            account: format!("drill-{}", hex::encode(&drawn[16..])),
            // These numbers are reserved for films, so no search for a real one finds a drill.
            number: format!("+493023125{:03}", u16::from_be_bytes([a, b]) % 1000),
            from: Timestamp::from_seconds(now - WINDOW.as_secs()),
            to: Timestamp::from_seconds(now),
        })
    }
}

impl<'a> Drill<'a> {
    fn prepare(plan: &'a DrillPlan) -> Result<Self, Failure> {
        let reviewers = plan.reviewers.iter().map(|path| Profile::load(path));
        let drill = Self {
            backend: Profile::load(&plan.backend)?,
            intake: load_intake(&plan.intake)?,
            recipient: Profile::load(&plan.recipient)?,
            reviewers: reviewers.collect::<Result<_, _>>()?,
            until: Instant::now() + Duration::from_secs(plan.deadline_seconds),
            plan,
        };
        check(&drill.intake.policy(plan.jurisdiction, None)?)?;
        Ok(drill)
    }

    fn fields(&self) -> Vec<(&'static str, String)> {
        let plan = self.plan;
        let people: Vec<&str> = self
            .reviewers
            .iter()
            .map(|reviewer| reviewer.name.as_str())
            .collect();
        let decided = if people.is_empty() {
            "by people, as with any order".to_owned()
        } else {
            format!("by {}, automatically", people.join(", "))
        };

        vec![
            ("jurisdiction", plan.jurisdiction.to_string()),
            (
                "record",
                format!(
                    "a phone number of an invented account, from {}",
                    self.backend.name
                ),
            ),
            (
                "order",
                format!(
                    "of the authority {DRILL}, signed by {}, entered by {}",
                    plan.officer, self.intake.name
                ),
            ),
            ("decided", decided),
            (
                "opened",
                format!("by {}, and compared", self.recipient.name),
            ),
            ("fails after", format!("{} s", plan.deadline_seconds)),
            ("done", "nothing: this was a dry run".to_owned()),
        ]
    }

    /// Runs all steps of the drill, and returns the time from entering the request to opening its
    /// record.
    async fn run(&self) -> Result<Duration, Failure> {
        let data = DrillData::draw()?;
        self.put(&data).await?;
        let intake = Caller::new(self.intake.clone(), Output::default())?;
        let entered = self.enter(&intake, &data).await?;
        let request = entered.id;
        let begun = Instant::now();
        terminal::note(&format!(
            "the drill's request {request} is waiting for decisions"
        ));

        let told = self.disclose(&intake, entered, &data, begun).await;
        if told.is_err() {
            // Recall the request so that reviewers do not keep working on a failed drill.
            let recalled = Intake::new(intake.cluster)
                .recall(self.plan.jurisdiction, request, "a drill that failed")
                .await;
            if let Err(error) = recalled {
                terminal::note(&format!("could not recall the drill's request: {error}"));
            }
        }

        told
    }

    /// Stores the drill's record. Retries with the same record id while the edge refuses it
    /// temporarily.
    async fn put(&self, data: &DrillData) -> Result<(), Failure> {
        let mut id = RecordId([0; 16]);
        id.0.copy_from_slice(&bailiwick_random::bytes::<16>());
        let at = Timestamp::from_seconds(data.to.minus(WINDOW / 2).seconds());
        let record = RecordInput {
            id: Some(format_record_id(&id)),
            account: data.account.clone(),
            residence: Some(self.plan.jurisdiction.to_string()),
            phone: Some(PhoneInput {
                number: data.number.clone(),
                confirmed_at: at.to_string(),
            }),
            ip: None,
        };

        let edge = edge(&self.backend)?;
        loop {
            let failure = match edge.put_one(&record).await {
                Ok(result) => match result.status {
                    RecordStatus::Stored | RecordStatus::Duplicate => return Ok(()),
                    status => {
                        let why = result
                            .error
                            .map(|error| error.to_string())
                            .unwrap_or_else(|| format!("{status:?}"));
                        let what = "the drill's record was not stored";
                        let failure = Failure::refused(what, why, "see the edge's log");
                        if status == RecordStatus::Refused {
                            return Err(failure);
                        }

                        failure
                    }
                },
                Err(error) if error.is_transient() || error.outcome_unknown() => {
                    edge_failure(&error)
                }
                Err(error) => return Err(edge_failure(&error)),
            };

            if Instant::now() >= self.until {
                return Err(failure);
            }

            tokio::time::sleep(RETRY_DELAY).await;
        }
    }

    async fn enter(&self, intake: &Caller, data: &DrillData) -> Result<RequestView, Failure> {
        let plan = self.plan;
        let now = bailiwick_client::now();
        let issued = Timestamp::from_seconds(now.minus(HOUR).seconds()).to_string();
        let lasts = HOUR + Duration::from_secs(plan.deadline_seconds);
        let order = json!({
            "forum": plan.jurisdiction, "instrument": DRILL, "legal_basis": "a drill",
            "authority": DRILL, "officer": plan.officer, "issuer": "court",
            "reference": data.account, "case_type": "fraud", "subject_role": "suspect",
            "offence": {"code": DRILL, "label": "none: this is a drill", "maximum_years": 1},
            "terms_violation": true, "priority": "routine", "issued_at": issued, "valid_from": issued,
            "valid_until": Timestamp::from_seconds(now.plus(lasts).seconds()).to_string(),
            "documents": attachments_digest(&[]),
            "scope": {"subjects": [data.account], "kinds": ["phone"], "purpose": "identify",
                "from": data.from.to_string(), "to": data.to.to_string()},
        });

        let file = Path::new("the drill's order");
        let key = read_signing_key(&plan.officer_key).for_file(&plan.officer_key)?;
        let recipient = RecipientCard::load(&card(&self.recipient)?)?;
        let jurisdiction = plan.jurisdiction;
        let signed = (&order, &key);
        submit_synthetic(intake, jurisdiction, signed, recipient, file).await
    }

    async fn disclose(
        &self,
        intake: &Caller,
        entered: RequestView,
        data: &DrillData,
        begun: Instant,
    ) -> Result<Duration, Failure> {
        let jurisdiction = self.plan.jurisdiction;
        let request = entered.id;
        self.await_approval(&intake.cluster, entered).await?;

        let recipient = Caller::new(self.recipient.clone(), intake.output)?.recipient()?;
        let left = self.until.saturating_duration_since(Instant::now());
        let opened = recipient
            .open(jurisdiction, request, left, false)
            .await
            .map_err(|error| disclosure_failure(&error))?;

        let took = begun.elapsed();
        compare(&opened, &data.number)?;
        recipient
            .acknowledge(&opened)
            .await
            .or_fail("could not acknowledge the delivery")?;

        let trust = self.intake.trust_file()?;
        let receipt = make_receipt(
            &intake.cluster,
            &trust,
            (jurisdiction, request),
            ReceiptForm::Whole,
        )
        .await
        .map_err(|error| receipt_failure(&error))?;
        let marked = Receipt::parse(&receipt.to_text())
            .and_then(|receipt| receipt.verify(&trust))
            .map_err(|error| invalid_receipt(&error))?
            .order
            .is_some_and(|order| order.instrument.as_str() == DRILL);
        ensure(marked, "the log does not say that this was a drill")?;
        Ok(took)
    }

    /// Waits until both committees have approved the drill's test request. Reviewers that the
    /// drill's plan file lists approve automatically, as soon as they can.
    async fn await_approval(&self, intake: &Cluster, entered: RequestView) -> Result<(), Failure> {
        let jurisdiction = self.plan.jurisdiction;
        let request = entered.id;
        let mut view = entered;
        let mut reviewers = self.reviewers.iter();
        loop {
            match view.state {
                RequestState::Approved
                | RequestState::Releasing
                | RequestState::Disclosed
                | RequestState::Delivered
                | RequestState::Closed => return Ok(()),
                state if state.is_end() => {
                    let code = view.refusal.map_or("no code", |code| code.as_str());
                    return Err(Failure::refused(
                        "the drill's request failed",
                        format!("it is {}, {code}", state.as_str()),
                        "`bailiwick request show REQUEST` says who decided what",
                    ));
                }
                RequestState::InReview => {
                    if let Some(reviewer) = reviewers.next() {
                        approve(reviewer, &view).await?;
                        view = read(intake, jurisdiction, request).await?;
                        continue;
                    }
                }
                _ => {}
            }

            let watched = watch_request(intake, jurisdiction, request, view.state);
            view = match tokio::time::timeout_at(self.until, watched).await {
                Ok(view) => view.or_fail("could not read the drill's request")?,
                Err(_) => return Err(timed_out(&view)),
            };
        }
    }
}

/// Reads the profile that enters the order. A desk's configuration serves as one, so that the drill
/// needs no clerk's key, which could also sign statements.
fn load_intake(path: &Path) -> Result<Profile, Failure> {
    let text = std::fs::read_to_string(path).for_file(path)?;
    let base = path.parent().unwrap_or(Path::new("."));
    let desk = joined::complete(&text, base)
        .ok()
        .and_then(|text| text.parse::<toml::Table>().ok())
        .filter(|config| config.contains_key("listen"));
    let Some(config) = desk else {
        return Profile::load(path);
    };

    let profile: toml::Table = config
        .into_iter()
        .filter(|(key, _)| DESK_PROFILE_KEYS.contains(&key.as_str()))
        .collect();

    Profile::parse(&profile.to_string(), base).or_usage(
        format!("{} is not a desk's configuration", path.display()),
        "compare it with config/desk.toml",
    )
}

/// Fails unless the policy allows drills, which are test disclosures of an invented account.
fn check(policy: &Policy) -> Result<(), Failure> {
    let drill: Name = DRILL.parse().expect("a word is a name");
    let known = policy
        .law()
        .is_some_and(|law| law.instruments.contains_key(&drill));
    if known && policy.reach().authorities.contains(&drill) {
        return Ok(());
    }
    Err(Failure::usage(
        format!(
            "the policy of {} does not allow drills",
            policy.jurisdiction()
        ),
        format!("it has no [instruments.{DRILL}] or no authority `{DRILL}`"),
        "add both, and add the authority to the register; see docs/operators/drill.md",
    ))
}

/// Returns the path of the recipient's card, the file with the public half of the profile's
/// recipient key. A recipient that has joined an organisation has it in its unpacked bundle.
fn card(recipient: &Profile) -> Result<PathBuf, Failure> {
    let key = recipient
        .recipient_key
        .as_ref()
        .ok_or_else(|| bailiwick_casework::profile::missing("recipient_key", "a recipient"))?;
    let beside = RecipientCard::beside(key);
    let bundled = recipient
        .trust
        .as_ref()
        .map(|trust| trust.with_file_name(format!("keys/{}.card.toml", recipient.name)))
        .filter(|bundled| bundled.exists() && !beside.exists());
    Ok(bundled.unwrap_or(beside))
}

async fn approve(profile: &Profile, view: &RequestView) -> Result<(), Failure> {
    let (_, reviewer) = Caller::new(profile.clone(), Output::default())?.reviewer()?;
    reviewer
        .decide(view, Decision::Approve, "a drill")
        .await
        .map(drop)
        .map_err(|error| review_failure(&error))
}

/// Fails unless the disclosure contains exactly the record that the drill stored.
fn compare(opened: &Disclosure, number: &str) -> Result<(), Failure> {
    for (role, slot, _) in contradicted(&opened.opening) {
        terminal::note(&format!(
            "{role} {slot} returned values that the others contradict"
        ));
    }
    let records = disclosed(&opened.opening);
    let same = matches!(&records[..], [record] if record.value == number);
    ensure(same, "the opened record is not the one that was stored")
}

fn ensure(holds: bool, why: &str) -> Result<(), Failure> {
    if holds {
        Ok(())
    } else {
        Err(Failure::refused(
            "the drill failed",
            why,
            "treat it as an incident: a real order would have failed too",
        ))
    }
}

fn timed_out(view: &RequestView) -> Failure {
    let awaited: Vec<String> = view.awaited.iter().map(ToString::to_string).collect();
    Failure::new(
        FailureKind::Unknown,
        "the drill did not finish in time",
        format!(
            "its request is {}, and is waiting for {}",
            view.state.as_str(),
            awaited.join(", ")
        ),
        "make sure that these members are running and these people know about the drill, then run \
         it again",
    )
}

/// Formats the metrics of one drill in the Prometheus text format. `known` is the previous drill's
/// metrics text, which supplies the time of the last success.
fn metrics(jurisdiction: Jurisdiction, took: Option<Duration>, known: &str) -> String {
    let labels = format!("{{jurisdiction=\"{jurisdiction}\"}}");
    let success = "bailiwick_drill_last_success_timestamp_seconds";
    let before = known.lines().find_map(|line| {
        let value = line.strip_prefix(success)?.strip_prefix(&labels)?;
        value.trim().parse::<u64>().ok()
    });
    let last = match took {
        Some(_) => Some(bailiwick_client::now().seconds()),
        None => before,
    };

    let mut text = String::new();
    let mut family = |name: &str, help: &str, value: Option<String>| {
        if let Some(value) = value {
            text += &format!("# HELP {name} {help}\n# TYPE {name} gauge\n{name}{labels} {value}\n");
        }
    };

    let help = "1 if the last drill went from order to receipt without a fault";
    let ok = u8::from(took.is_some()).to_string();
    family("bailiwick_drill_ok", help, Some(ok));

    let help = "From the drill's request until its record was opened";
    let seconds = took.map(|took| format!("{:.3}", took.as_secs_f64()));
    family("bailiwick_drill_quorum_seconds", help, seconds);

    let help = "When a drill last succeeded (Unix time)";
    family(success, help, last.map(|last| last.to_string()));
    text
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use super::*;

    #[test]
    fn a_joined_recipients_card_is_found_in_its_bundle() {
        let folder = tempfile::tempdir().unwrap();
        let path = |name: &str| folder.path().join(name);
        let text = "name = 'answers'\ntrust_domain = 'example.org'\n\
                    tls = { certificate = 'a', key = 'b', authorities = 'c' }";
        let mut profile: Profile = toml::from_str(text).unwrap();
        profile.trust = Some(path("bundle/trust.toml"));
        profile.recipient_key = Some(path("own.key"));
        std::fs::create_dir_all(path("bundle/keys")).unwrap();
        for name in ["bundle/keys/answers.card.toml", "own.card.toml"] {
            std::fs::write(path(name), "").unwrap();
            assert_eq!(card(&profile).unwrap(), path(name));
        }
    }

    #[test]
    fn a_desks_configuration_serves_as_the_intake_profile() {
        let samples = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../config");
        let desk = load_intake(&samples.join("desk.toml")).unwrap();
        assert_eq!(desk.name.as_str(), "intake-1");
        assert_eq!(desk.policies, Some(samples.join("policies")));
        let own = samples.join("profile-intake.toml");
        assert_eq!(load_intake(&own).unwrap(), Profile::load(&own).unwrap());
    }

    #[test]
    fn a_drills_number_belongs_to_nobody() {
        let number = DrillData::draw().unwrap().number;
        assert_eq!(number.strip_prefix("+493023125").map(str::len), Some(3));
    }

    #[test]
    fn failed_drill_keeps_the_last_success_timestamp() {
        let jurisdiction = "DE".parse().unwrap();
        let good = metrics(jurisdiction, Some(Duration::from_millis(1500)), "");
        assert!(good.contains("bailiwick_drill_ok{jurisdiction=\"DE\"} 1\n"));
        assert!(good.contains("bailiwick_drill_quorum_seconds{jurisdiction=\"DE\"} 1.500\n"));
        let last = good.lines().last().unwrap();
        let bad = metrics(jurisdiction, None, &good);
        assert!(bad.contains("bailiwick_drill_ok{jurisdiction=\"DE\"} 0\n"));
        assert!(!bad.contains("quorum_seconds"));
        assert_eq!(bad.lines().last().unwrap(), last);
        assert!(!metrics(jurisdiction, None, "").contains("last_success"));
    }
}
