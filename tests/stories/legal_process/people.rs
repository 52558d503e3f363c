//! The actors of the legal process test. Officers sign orders, a clerk enters them, caseworkers and
//! reviewers sign statements and decisions, and the recipient opens the records. Each uses their
//! own key and connection, as the command line does.

use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::ensure;
use bailiwick_api::desk::{EnterRequest, OrderPackage};
use bailiwick_api::moment::Moment;
use bailiwick_casework::disclose::opened::disclosed;
use bailiwick_casework::entry::{sign_order, validate_order};
use bailiwick_casework::keys::RecipientCard;
use bailiwick_casework::profile::recipient_key;
use bailiwick_client::case::{PanelPerson, Speaker};
use bailiwick_client::recipient::Recipient;
use bailiwick_client::reviewer::Reviewer;
use bailiwick_commands::order::submit;
use bailiwick_commands::request::read;
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::layout::{INTAKE, RECIPIENT, REVIEWERS, name};
use bailiwick_devcluster::people::PANEL;
use bailiwick_devcluster::stage::Window;
use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_envelope::statement::Stated;
use bailiwick_policy::register::contact_digest;
use bailiwick_tests::{Running, eventually, failed};
use bailiwick_types::{Category, Jurisdiction, RequestId, RequestState};
use serde_json::{Value, json};

use super::countries::{Authority, Country};
use super::world::{OFFICER, officer_key};

const DAY: Duration = Duration::from_hours(24);
/// The timeout for a request's state to change. It is long because all five countries work at once.
pub(crate) const PATIENCE: Duration = Duration::from_secs(90);
/// The description of the offence in every order. It is a canary that must appear in no process's
/// log.
pub(crate) const LABEL: &str = "sold canary-7f3a9c, a car that was not his";
/// The clerk's findings for every order, which raise no objection.
const FINDINGS: &str = r#"{"dual_criminality": {"custody": true, "establishment": true},
    "conflict": "none", "protected": []}"#;

/// The parameters that vary between orders.
pub(crate) struct OrderParameters {
    /// The scenario's name, which is also used in the order's reference and account id.
    pub(crate) story: &'static str,
    /// The offence's code.
    pub(crate) offence: &'static str,
    /// For an emergency, its index in `Country::urgent`. An emergency order asks for the immediate
    /// attribution of an IP address because a life is threatened.
    pub(crate) emergency: Option<usize>,
    /// The time window for which the order asks for records.
    pub(crate) window: Window,
}

/// The actors of one country.
pub(crate) struct People<'a> {
    /// The cluster that all countries share.
    pub(crate) cluster: &'a Running,
    /// The country in which they act.
    pub(crate) country: &'a Country,
}

impl People<'_> {
    /// Returns the country's jurisdiction.
    pub(crate) fn code(&self) -> Jurisdiction {
        self.country
            .code
            .parse()
            .expect("codes of the table are assigned")
    }

    fn issuer(&self, ask: &OrderParameters) -> &Authority {
        match ask.emergency {
            Some(turn) => &self.country.urgent[turn],
            None => &self.country.court,
        }
    }

    /// Returns the authority's order, signed by its officer and by any authority that must validate
    /// it first.
    pub(crate) fn order(&self, ask: &OrderParameters) -> anyhow::Result<OrderPackage> {
        let country = self.country;
        let issuer = self.issuer(ask);
        let now = bailiwick_client::now();
        let urgent = ask.emergency.is_some();
        let instrument = if urgent {
            &country.identify
        } else {
            &country.history
        };

        let validator = (country.always_validated && !urgent).then_some(&country.validator);
        let issued = now.minus(DAY).to_string();
        let mut order = json!({
            "forum": country.code, "instrument": instrument.name, "legal_basis": instrument.basis,
            "authority": issuer.name, "officer": OFFICER, "issuer": issuer.kind,
            "reference": ask.story, "case_type": "fraud", "subject_role": "suspect",
            "offence": {"code": ask.offence, "label": LABEL, "maximum_years": 5},
            "terms_violation": true, "priority": if urgent { "emergency" } else { "routine" },
            "issued_at": issued, "valid_from": issued, "valid_until": now.plus(DAY * 20).to_string(),
            "documents": attachments_digest(&[]),
            "scope": {"subjects": [country.account(ask.story)],
                "kinds": if urgent { json!(["ip"]) } else { json!(["phone", "ip"]) },
                "purpose": if urgent { "identify" } else { "history" },
                "from": ask.window.from.to_string(), "to": ask.window.to.to_string()},
        });
        if urgent {
            order["threat"] = json!({"victim": "child", "statement": "taken an hour ago"});
        }

        if let Some(validator) = validator {
            order["validator"] = json!({"kind": validator.kind, "authority": validator.name});
        }

        let key = read_signing_key(&officer_key(self.cluster.root(), issuer.name))?;
        let package = sign_order(&order.to_string(), rand::random(), &key, now)?;
        let Some(validator) = validator else {
            return Ok(package);
        };

        let key = read_signing_key(&officer_key(self.cluster.root(), validator.name))?;
        Ok(validate_order(package, name(validator.name), &key, now)?)
    }

    /// Runs the program as `person` would on their own device, with space-separated `arguments`.
    /// Returns its JSON output.
    pub(crate) async fn run(&self, person: &str, arguments: &str) -> anyhow::Result<Value> {
        let mut command = Command::new(env!("CARGO_BIN_EXE_bailiwick-process"));
        let profile = self.cluster.stage.layout.profile(person);
        command.args(["--output", "json", "--profile"]).arg(profile);
        command.args(arguments.split(' ')).stdin(Stdio::null());
        // All countries run in one task, so this must not block the others.
        let done = tokio::task::spawn_blocking(move || command.output()).await??;
        let told = String::from_utf8_lossy(&done.stderr);
        ensure!(done.status.success(), "{person}: {arguments}: {told}");
        Ok(serde_json::from_slice(&done.stdout)?)
    }

    /// Writes an order to a file, as its authority would send it. Returns the path.
    pub(crate) fn file(&self, name: &str, package: &OrderPackage) -> anyhow::Result<String> {
        let file = format!("{}-{name}.json", self.country.code);
        let path = self.cluster.root().join(file);
        std::fs::write(&path, serde_json::to_string(package)?)?;
        Ok(path.display().to_string())
    }

    /// Enters an order as a clerk. With `narrowed`, it enters a second generation for only the IP
    /// addresses from that time on.
    pub(crate) async fn enter(
        &self,
        package: &OrderPackage,
        narrowed: Option<Moment>,
    ) -> anyhow::Result<RequestView> {
        let intake = self.cluster.stage.caller(INTAKE).map_err(failed)?;
        let card = self.cluster.stage.layout.recipient_card();
        let recipient = RecipientCard::load(&card).map_err(failed)?;
        let ask = EnterRequest {
            findings: Some(FINDINGS.to_owned()),
            generation: narrowed.is_some().then_some(2),
            kinds: narrowed.is_some().then(|| vec![Category::Ip]),
            from: narrowed,
            ..EnterRequest::new(package.clone(), recipient.name.clone())
        };
        let file = Path::new("an order");
        submit(&intake, self.code(), &ask, recipient, file)
            .await
            .map_err(failed)
    }

    /// Returns the current state of a request.
    pub(crate) async fn view(&self, request: RequestId) -> anyhow::Result<RequestView> {
        let cluster = self.cluster.stage.cluster(INTAKE).map_err(failed)?;
        read(&cluster, self.code(), request).await.map_err(failed)
    }

    /// Waits until the request is in `state`.
    pub(crate) async fn reaches(
        &self,
        request: RequestId,
        state: RequestState,
    ) -> anyhow::Result<()> {
        eventually(state.as_str(), PATIENCE, || async {
            let view = self.view(request).await?;
            ensure!(view.state == state, "it is {}", view.state.as_str());
            Ok(Some(()))
        })
        .await
    }

    /// Signs and submits a statement as the caseworker `person`.
    pub(crate) async fn state(
        &self,
        person: &str,
        request: RequestId,
        what: Stated,
    ) -> anyhow::Result<RequestView> {
        let cluster = self.cluster.stage.cluster(person).map_err(failed)?;
        let key = read_signing_key(&self.cluster.stage.layout.key(person))?;
        let speaker = Speaker::new(cluster, name(person), key);
        Ok(speaker.state(self.code(), request, what).await?)
    }

    /// Has the rights panel's members decide one after another, until the request leaves the panel.
    pub(crate) async fn panel(&self, request: RequestId, decision: Decision) -> anyhow::Result<()> {
        for (_, person) in PANEL {
            let view = self.view(request).await?;
            if view.state != RequestState::Escalated {
                return Ok(());
            }
            let profile = self.cluster.stage.profile(person).map_err(failed)?;
            let (seat, key) = profile.panel().map_err(failed)?;
            let cluster = self.cluster.stage.cluster(person).map_err(failed)?;
            let person = PanelPerson::new(cluster, seat, key);
            person.decide(&view, decision, "read").await?;
        }
        Ok(())
    }

    /// Performs the call-backs and panel decisions that a request needs before its review. Returns
    /// the states in which it waited.
    pub(crate) async fn clear(&self, request: RequestId) -> anyhow::Result<Vec<RequestState>> {
        let mut waited = Vec::new();
        loop {
            let view = eventually("members' word", PATIENCE, || async {
                let view = self.view(request).await?;
                let moved =
                    view.state != RequestState::Triage && waited.last() != Some(&view.state);
                ensure!(moved, "it is {}: {:?}", view.state.as_str(), view.case);
                Ok(Some(view))
            })
            .await?;

            match view.state {
                RequestState::InReview => return Ok(waited),
                RequestState::Incomplete => {
                    let contact = format!("switchboard of {}", view.request.authority);
                    let contact = contact_digest(&contact);
                    let confirmed = true;
                    let called = Stated::CalledBack { contact, confirmed };
                    self.state("anna", request, called).await?;
                }
                RequestState::Escalated => self.panel(request, Decision::Approve).await?,
                other => anyhow::bail!("{}: {:?}, {:?}", other.as_str(), view.refusal, view.case),
            }

            waited.push(view.state);
        }
    }

    /// Has all reviewers approve, and returns the values that the recipient opens.
    pub(crate) async fn disclose(&self, request: RequestId) -> anyhow::Result<Vec<String>> {
        for (_, _, person) in REVIEWERS {
            let profile = self.cluster.stage.profile(person).map_err(failed)?;
            let (section, key) = profile.reviewer().map_err(failed)?;
            let cluster = self.cluster.stage.cluster(person).map_err(failed)?;
            let reviewer = Reviewer::new(cluster, section.role, section.slot, key);
            let view = self.view(request).await?;
            reviewer.decide(&view, Decision::Approve, "read").await?;
        }

        if self.view(request).await?.state == RequestState::HeldForAuthority {
            let code = self.country.code;
            ensure!(
                code == "DE",
                "the enforcing authority has no part in {code}"
            );

            let state = self
                .state("anna", request, Stated::EnforcingCleared)
                .await?
                .state;
            ensure!(
                state == RequestState::HeldForAuthority,
                "one person cleared it"
            );

            self.state("dora", request, Stated::EnforcingCleared)
                .await?;
        }

        let profile = self.cluster.stage.profile(RECIPIENT).map_err(failed)?;
        let cluster = self.cluster.stage.cluster(RECIPIENT).map_err(failed)?;
        let key = recipient_key(&profile).map_err(failed)?;
        let opened = Recipient::new(cluster, profile.trust_file().map_err(failed)?, key)
            .open(self.code(), request, PATIENCE, false)
            .await;
        if opened.is_err() {
            let refusals = self.view(request).await?.member_refusals;
            opened
                .as_ref()
                .map_err(|error| anyhow::anyhow!("{error}: {refusals:?}"))?;
        }

        let mut values: Vec<_> = disclosed(&opened?.opening)
            .into_iter()
            .map(|record| record.value)
            .collect();
        values.sort();
        self.reaches(request, RequestState::Disclosed).await?;
        Ok(values)
    }

    /// Checks that a request is refused with this code, without any reviewer's decision or release.
    pub(crate) async fn is_refused(
        &self,
        request: RequestId,
        code: RefusalCode,
    ) -> anyhow::Result<()> {
        self.reaches(request, RequestState::Refused).await?;
        let view = self.view(request).await?;
        ensure!(view.refusal == Some(code), "{:?}", view.refusal);
        ensure!(view.releases.is_empty() && view.decisions.is_empty());
        Ok(())
    }
}
