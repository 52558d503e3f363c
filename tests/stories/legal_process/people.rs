//! Who acts in the stories: officers sign orders, intake enters them, people state, clear and approve, and
//! the desk opens. Each with the own key and over the own connection, as the command line does it.

use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::ensure;
use bailiwick_api::desk::{EnterRequest, OrderPackage};
use bailiwick_api::moment::Moment;
use bailiwick_api::request::{RequestState, RequestView};
use bailiwick_cli::commands::disclose::{disclosed, recipient_key};
use bailiwick_cli::commands::order::submit;
use bailiwick_cli::commands::request::read;
use bailiwick_cli::dev::layout::{INTAKE, RECIPIENT, REVIEWERS, name};
use bailiwick_cli::dev::people::PANEL;
use bailiwick_cli::dev::stage::Window;
use bailiwick_cli::keys::RecipientCard;
use bailiwick_client::case::{PanelPerson, Speaker};
use bailiwick_client::recipient::Recipient;
use bailiwick_client::reviewer::Reviewer;
use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::order::attachments_digest;
use bailiwick_envelope::statement::Stated;
use bailiwick_node::desk::entry::{sign_order, validate_order};
use bailiwick_node::files::read_signing_key;
use bailiwick_policy::register::contact_digest;
use bailiwick_tests::{PATIENCE, Running, eventually, failed};
use bailiwick_types::{Category, Jurisdiction, RequestId};
use serde_json::{Value, json};

use super::countries::{Authority, Country};
use super::world::{OFFICER, officer_key};

const DAY: Duration = Duration::from_secs(86_400);
/// The conduct, as every order describes it: words that stand in no log.
pub(crate) const LABEL: &str = "sold canary-7f3a9c, a car that was not his";
/// What intake found out about every order: nothing stands against it.
const FINDINGS: &str = r#"{"dual_criminality": {"custody": true, "establishment": true},
    "conflict": "none", "protected": []}"#;

/// What an order asks for, and why.
pub(crate) struct Ask {
    /// Its story, which is its reference and account, too.
    pub(crate) story: &'static str,
    /// The offence.
    pub(crate) offence: &'static str,
    /// Whether a life is threatened: an address is to be attributed at once.
    pub(crate) emergency: Option<usize>,
    /// The window of data.
    pub(crate) window: Window,
}

/// The people of one country.
pub(crate) struct People<'a> {
    /// The cluster.
    pub(crate) cluster: &'a Running,
    /// The country.
    pub(crate) country: &'a Country,
}

impl People<'_> {
    /// The jurisdiction.
    pub(crate) fn code(&self) -> Jurisdiction {
        self.country
            .code
            .parse()
            .expect("codes of the table are assigned")
    }

    fn issuer(&self, ask: &Ask) -> &Authority {
        match ask.emergency {
            Some(turn) => &self.country.urgent[turn],
            None => &self.country.court,
        }
    }

    /// The authority's order, signed by its officer, and by whoever has to validate it first.
    pub(crate) fn order(&self, ask: &Ask) -> anyhow::Result<OrderPackage> {
        let (country, issuer, now) = (self.country, self.issuer(ask), bailiwick_client::now());
        let urgent = ask.emergency.is_some();
        let instrument = match urgent {
            true => &country.identify,
            false => &country.history,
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

    /// Runs the program as somebody would on their own device, and returns what it answers. Spaces separate
    /// the arguments.
    pub(crate) async fn run(&self, person: &str, arguments: &str) -> anyhow::Result<Value> {
        let mut command = Command::new(env!("CARGO_BIN_EXE_bailiwick-process"));
        let profile = self.cluster.stage.layout.profile(person);
        command.args(["--output", "json", "--profile"]).arg(profile);
        command.args(arguments.split(' ')).stdin(Stdio::null());
        // The countries share a task: none may wait for another one's program.
        let done = tokio::task::spawn_blocking(move || command.output()).await??;
        let told = String::from_utf8_lossy(&done.stderr);
        ensure!(done.status.success(), "{person}: {arguments}: {told}");
        Ok(serde_json::from_slice(&done.stdout)?)
    }

    /// A file with an order as its authority sends it.
    pub(crate) fn file(&self, name: &str, package: &OrderPackage) -> anyhow::Result<String> {
        let file = format!("{}-{name}.json", self.country.code);
        let path = self.cluster.root().join(file);
        std::fs::write(&path, serde_json::to_string(package)?)?;
        Ok(path.display().to_string())
    }

    /// Intake enters an order, from a later instant on where it was narrowed.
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

    /// The request as it stands.
    pub(crate) async fn view(&self, request: RequestId) -> anyhow::Result<RequestView> {
        let cluster = self.cluster.stage.cluster(INTAKE).map_err(failed)?;
        read(&cluster, self.code(), request).await.map_err(failed)
    }

    /// Waits until the request is in a state.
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

    /// A caseworker states something.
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

    /// The rights panel decides, one after the other, until the request is no longer before it.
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

    /// Does what a request waits for before its reviewers, and says what that was.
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
                    let (contact, confirmed) = (contact_digest(&contact), true);
                    let called = Stated::CalledBack { contact, confirmed };
                    self.state("anna", request, called).await?;
                }
                RequestState::Escalated => self.panel(request, Decision::Approve).await?,
                other => anyhow::bail!("{}: {:?}, {:?}", other.as_str(), view.refusal, view.case),
            }
            waited.push(view.state);
        }
    }

    /// All reviewers approve; the desk opens what they released.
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

    /// Nothing is ever released for a request that was refused with this code.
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
