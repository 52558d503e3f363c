//! Takes a signed order to its answer on the command line, and plays the reviewers for all orders.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::sync::RwLock;

use anyhow::{Context, Result, bail, ensure};
use serde_json::{Value, json};

use crate::cluster::{Cluster, wait_for};
use crate::orders::{Order, Target, Use};
use crate::time::{DAY, Window, iso};
use crate::world::{Place, World};

pub(crate) const CHECKLIST: &str = include_str!("../../config/checklist.txt");
pub(crate) const FINDINGS: &str = include_str!("../../config/findings.json");
pub(crate) const SAMPLE_ORDER: &str = include_str!("../../config/order.json");

/// Keeps the panel from refusing an order between the approvals of another. If both are about one
/// person, approvers would refuse that release, and the order would have to be entered again.
static VOTES: RwLock<()> = RwLock::new(());

/// The targets for which the clerk was asked to choose a person, each with whether the clerk did.
pub(crate) type Choices = BTreeMap<String, bool>;

/// What the authority receives.
pub(crate) struct Answer {
    /// The package of each jurisdiction whose records were opened.
    pub(crate) packages: Vec<Package>,
    /// The PDF of the letter that answers the whole order.
    pub(crate) letter: Vec<u8>,
    /// The PDF of a letter that was written before the reviewers had decided.
    pub(crate) early_letter: Option<Vec<u8>>,
    pub(crate) choices: Choices,
    /// Whether the order was searched in its court's state, and no request followed there.
    pub(crate) has_open_search: bool,
    /// The request that the clerk got by entering a repeated order once more, as it is shown.
    pub(crate) duplicate: Option<Value>,
}

/// The files in which one request discloses its records.
pub(crate) struct Package {
    pub(crate) place: Place,
    pub(crate) json: Vec<u8>,
    pub(crate) csv: Vec<u8>,
    pub(crate) pdf: Vec<u8>,
}

impl Package {
    pub(crate) fn read(place: Place, file: impl Fn(&str) -> Result<Vec<u8>>) -> Result<Self> {
        Ok(Self {
            place,
            json: file("records.json")?,
            csv: file("records.csv")?,
            pdf: file("answer.pdf")?,
        })
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Request {
    pub(crate) place: String,
    pub(crate) id: String,
}

impl std::fmt::Display for Request {
    /// Writes the arguments by which a command names the request.
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(formatter, "{} --jurisdiction {}", self.id, self.place)
    }
}

pub(crate) struct Clerk<'a> {
    pub(crate) cluster: &'a Cluster,
    pub(crate) world: &'a World,
    pub(crate) order: &'a Order,
}

impl Clerk<'_> {
    /// Returns the name of one of this order's files.
    fn file(&self, ending: &str) -> String {
        let again = if self.order.is_repeated { "again." } else { "" };
        format!("{}.{again}{ending}", self.order.reference.replace('/', "-"))
    }

    fn write(&self, ending: &str, text: &str) -> Result<String> {
        fs::write(self.cluster.path(&self.file(ending)), text)?;
        Ok(self.file(ending))
    }

    fn read(&self, name: &str) -> Result<Vec<u8>> {
        fs::read(self.cluster.path(name)).with_context(|| format!("no file {name}"))
    }

    fn run(&self, person: &str, arguments: &str) -> Result<Vec<Value>> {
        Ok(self.cluster.run(person, arguments)?.checked()?.documents())
    }

    /// Waits until a request is in none of these states, and returns its state.
    pub(crate) fn state_after(&self, request: &Request, passing: &[&str]) -> Result<String> {
        wait_for(|| {
            let shown = self.run("auditor-1", &format!("request show {request}"))?;
            let state = shown
                .first()
                .and_then(|shown| shown["state"].as_str())
                .context("no state")?;
            Ok((!passing.contains(&state)).then(|| state.to_owned()))
        })
    }

    /// Has both committees approve a request. Returns false if it ends without a disclosure.
    pub(crate) fn approve(&self, request: &Request) -> Result<bool> {
        // A typed order stays incomplete until the approvers have seen the call-back.
        let passing = [
            "received",
            "triage",
            if self.order.is_typed {
                "incomplete"
            } else {
                ""
            },
        ];

        let is_reached = self.order.place(&request.place).is_ok();
        let checklist = self.checklist_option()?;
        let mut reviewers = vec!["emil", "dora", "ben", "anna"];

        let mut awaits_consent = self.is_notified();
        loop {
            match self.state_after(request, &passing)?.as_str() {
                "no-data" if reviewers.is_empty() => return Ok(false),
                "refused" if !is_reached => return Ok(false),
                // The panel's refusal of another order about one of these people can come at any
                // time.
                "escalated" if self.refusal_mark(request).exists() => {
                    for person in ["gina", "hugo"] {
                        self.run(person, &format!("panel clear {request} {checklist} --yes"))?;
                    }
                }
                "in-review" | "held-for-authority" if awaits_consent => {
                    self.clear_enforcing_authority(request)?;
                    awaits_consent = false;
                }
                "in-review" if is_reached && !reviewers.is_empty() => {
                    let _approving = VOTES.read();
                    while let Some(person) = reviewers.last()
                        && self.review(person, request, &format!("approve {checklist}"))?
                    {
                        reviewers.pop();
                    }
                }
                "approved" | "releasing" if reviewers.is_empty() => {
                    self.state_after(request, &["approved", "releasing"])?;
                }
                "disclosed" if reviewers.is_empty() => return Ok(true),
                _ => bail!(
                    "{}",
                    self.cluster
                        .run("auditor-1", &format!("request show {request}"))?
                        .stdout
                ),
            }
        }
    }

    /// Has a reviewer decide. Returns false if the request has gone to the rights panel instead.
    fn review(&self, person: &str, request: &Request, decision: &str) -> Result<bool> {
        match self.run(person, &format!("review {decision} {request} --yes")) {
            Ok(_) => Ok(true),
            Err(_) if self.state_after(request, &[])? == "escalated" => Ok(false),
            Err(error) => Err(error),
        }
    }

    /// Returns the file that exists once the panel is to refuse a request in this jurisdiction.
    fn refusal_mark(&self, request: &Request) -> PathBuf {
        self.cluster.path(&format!("refused-in-{}", request.place))
    }

    /// Returns whether the court has notified an enforcing authority of the order.
    fn is_notified(&self) -> bool {
        self.order.is_history() && self.order.forum == "DE"
    }

    fn clear_enforcing_authority(&self, request: &Request) -> Result<()> {
        for person in ["anna", "dora"] {
            self.run(
                person,
                &format!("request state {request} enforcing-cleared --yes"),
            )?;
        }
        Ok(())
    }

    /// Works like [`Self::approve`], but has the reviewers refuse where the order is not searched.
    pub(crate) fn review_search(&self, search: &Request) -> Result<bool> {
        if self
            .order
            .searched
            .contains(&self.order.place(&search.place)?)
        {
            return self.approve(search);
        }

        // A refusal by the rights panel would stop the order's further parts.
        let checklist = self.checklist_option()?;
        let mut reviewers = vec!["ben", "anna"];
        loop {
            let state = self.state_after(search, &["received", "triage", "incomplete"])?;
            match (state.as_str(), reviewers.last()) {
                ("refused", None) => return Ok(false),
                ("escalated", _) => {
                    for person in ["gina", "hugo"] {
                        self.run(person, &format!("panel clear {search} {checklist} --yes"))?;
                    }
                }
                ("in-review", Some(person)) => {
                    if self.review(person, search, "refuse --code overbroad")? {
                        reviewers.pop();
                    }
                }
                _ => bail!("the search {search} is {state}"),
            }
        }
    }

    /// Writes a yes to every question, and returns the option that names the file.
    fn checklist_option(&self) -> Result<String> {
        let answers: String = CHECKLIST
            .lines()
            .map(|question| format!("{question} yes\n"))
            .collect();
        Ok(format!(
            "--checklist {}",
            self.write("checklist", &answers)?
        ))
    }

    fn refuse_request(&self, request: &Request) -> Result<()> {
        fs::write(self.refusal_mark(request), "")?;
        // A reviewer's refusal takes the request to the rights panel.
        self.review("anna", request, "refuse --code overbroad")?;
        let _refusing = VOTES.write();
        for person in ["gina", "hugo"] {
            self.run(
                person,
                &format!("panel refuse {request} --code overbroad --yes"),
            )?;
        }
        self.state_after(request, &["in-review", "escalated"])?;
        Ok(())
    }

    /// Plays the court. Returns the file of the signed order, and the options with which it is
    /// entered. A repetition is the very same file.
    fn sign(&self) -> Result<(String, String)> {
        let order = self.order;
        let signed = format!("{}.json", order.reference.replace('/', "-"));
        let findings = self.write("findings", FINDINGS)?;
        let options = format!("--recipient dev/keys/desk-1.card.toml --findings {findings}");
        if order.is_repeated {
            return Ok((signed, options));
        }

        let mut document: Value = serde_json::from_str(SAMPLE_ORDER)?;
        let court = if order.forum == "DE" {
            "amtsgericht-berlin"
        } else {
            "tribunal-paris"
        };

        for (field, value) in [
            ("forum", order.forum.to_owned()),
            ("authority", court.to_owned()),
            ("officer", format!("officer-{court}")),
            ("reference", order.reference.clone()),
            ("issued_at", order.issued()),
            ("valid_from", iso(order.issued_at)),
            ("valid_until", iso(self.world.now + 20 * DAY)),
        ] {
            document[field] = value.into();
        }

        let mut scope = json!({
            "subjects": order.targets.iter().map(Target::subject).collect::<Vec<_>>(),
            "kinds": if order.asks_for_logins { json!(["phone", "ip"]) } else { json!(["phone"]) },
            "purpose": if order.is_history() { "history" } else { "identify" },
        });
        if !order.is_current {
            (scope["from"], scope["to"]) =
                (iso(order.window.from).into(), iso(order.window.to).into());
        }

        if let Some(last) = order.last_address {
            scope["last_address"] = true.into();
            if let Some(end) = last.day_end {
                scope["day_end"] = iso(end).into();
            }
        }

        let connections: Vec<Value> = order
            .targets
            .iter()
            .flat_map(|target| {
                let uses = target.uses().iter().filter(|used| **used != Use::default());
                uses.map(|used| json!({"address": target.subject(), "port": used.port, "at": used.at.map(write_time)}))
            })
            .collect();
        if !connections.is_empty() {
            scope["connections"] = connections.into();
        }

        document["scope"] = scope;
        let unsigned = self.write("unsigned", &document.to_string())?;
        self.run(
            "intake-1",
            &format!("order sign {unsigned} --key dev/keys/officer-{court}.key --out {signed}"),
        )?;

        Ok((signed, options))
    }

    /// Tries to enter the search, and returns why that failed. Returns `None` if it was entered.
    pub(crate) fn refusal_of_search(&self) -> Result<Option<String>> {
        let (signed, options) = self.sign()?;
        let command = format!("request search --order {signed} {options}");
        let output = self.cluster.run("intake-1", &command)?;
        Ok((!output.is_success).then_some(output.stderr))
    }

    pub(crate) fn answer_signed_order(&self) -> Result<Answer> {
        let (signed, options) = self.sign()?;
        let mut found = String::new();
        let mut searches = Vec::new();
        if self.order.needs_search() {
            searches = requests(&self.run(
                "intake-1",
                &format!("request search --order {signed} {options}"),
            )?);
            ensure!(
                searches.len() == self.order.places.len(),
                "these searches were entered: {searches:?}"
            );
        }

        let mut is_searched_at_home = false;
        for search in &searches {
            if self.review_search(search)? {
                is_searched_at_home |= self.is_at_home(search);
                let file = self.file(&format!("{}.found", search.place));
                self.run("desk-1", &format!("disclose search {search} --out {file}"))?;
                found += &format!(" --found {file}");
            }
        }

        let mut command = format!("order enter {signed} {options} {found} --cap 1000");

        // A search among no records leaves no file, so only the order's accounts remain.
        let is_fruitless = self.order.needs_search() && found.is_empty();
        for target in self.order.targets.iter().filter(|_| is_fruitless) {
            if let Target::Account(name) = target {
                command += &format!(" --subject {name}");
            }
        }

        let (entered, choices) = if is_fruitless && !command.contains("--subject") {
            (Vec::new(), Choices::new())
        } else {
            self.enter(&mut command)?
        };
        self.check_lead(&entered)?;

        if self.order.is_refused {
            return self.refuse(&entered, &signed);
        }

        let mut opened = Vec::new();
        let mut packages = Vec::new();
        for request in &entered {
            if self.approve(request)? {
                packages.push(self.open(request)?);
                opened.push(request);
            }
        }

        let whole = format!("--order {signed} --whole-order {found}");
        let letter = match opened.split_first() {
            Some((first, others)) => self.letter_with_records(first, others, &whole)?,
            None => {
                let any = entered.first().or(searches.first());
                self.letter(any.context("nothing was entered")?, &whole, "pdf")?
            }
        };

        // Only the European policy has the rule against duplicates.
        let mut duplicate = None;
        if self.order.is_repeated && opened.iter().any(|request| request.place == "DE") {
            duplicate = Some(self.enter_once_more(&command)?);
        }

        Ok(Answer {
            duplicate,
            packages,
            letter,
            early_letter: None,
            choices,
            has_open_search: is_searched_at_home && !self.is_led(&entered),
        })
    }

    /// Insists on entering an answered order in DE. Returns the request as it is
    /// shown after the approvers' checks.
    fn enter_once_more(&self, command: &str) -> Result<Value> {
        let command = format!("{command} --jurisdiction DE --again");
        let entered = requests(&self.run("intake-1", &command)?);
        let request = entered.first().context("nothing was entered")?;
        self.state_after(request, &["received", "triage"])?;
        let mut shown = self.run("auditor-1", &format!("request show {request}"))?;
        shown.pop().context("the request is not shown")
    }

    /// Returns whether a request is in the state of the order's court.
    pub(crate) fn is_at_home(&self, request: &Request) -> bool {
        request.place == self.order.forum
    }

    pub(crate) fn is_led(&self, entered: &[Request]) -> bool {
        entered.iter().any(|request| self.is_at_home(request))
    }

    /// Checks that an order with an account was entered in its court's state, whoever has records.
    pub(crate) fn check_lead(&self, entered: &[Request]) -> Result<()> {
        ensure!(
            self.is_led(entered) || self.order.targets.iter().all(Target::needs_search),
            "the lead is not among {entered:?}"
        );
        Ok(())
    }

    /// Writes a partial answer, has the reviewers refuse the order, and writes the last answer.
    fn refuse(&self, entered: &[Request], signed: &str) -> Result<Answer> {
        let any = entered.first().context("nothing was entered")?;
        let whole = format!("--order {signed} --whole-order");
        let mut waiting = Vec::new();
        for request in entered {
            let state = self.state_after(request, &["received", "triage"])?;
            if ["in-review", "escalated"].contains(&state.as_str()) {
                waiting.push(request);
            }
        }

        let early_letter = Some(self.letter(any, &whole, "early.pdf")?);
        for request in waiting {
            self.refuse_request(request)?;
        }

        Ok(Answer {
            packages: Vec::new(),
            letter: self.letter(any, &whole, "pdf")?,
            early_letter,
            choices: Choices::new(),
            has_open_search: false,
            duplicate: None,
        })
    }

    /// Enters the order. If several people match a target, the clerk adds the first to `command`.
    /// Returns the requests, and those targets.
    fn enter(&self, command: &mut String) -> Result<(Vec<Request>, Choices)> {
        let mut choices = Choices::new();
        for _ in 0..=self.order.targets.len() {
            let output = self.cluster.run("intake-1", command)?;
            let entered = requests(&output.documents());
            let reason = output
                .stderr
                .split_once("`: ")
                .map_or("", |(_, reason)| reason);
            let person = reason
                .split("subject ")
                .nth(1)
                .and_then(|rest| rest.get(..16));

            match person {
                Some(person) if entered.is_empty() && reason.contains("--person") => {
                    let mut subjects = self.order.targets.iter().map(Target::subject);
                    let target = subjects
                        .find(|subject| reason.contains(&format!("for {subject}, ")))
                        .with_context(|| format!("no target is named in: {reason}"))?;
                    *command += &format!(" --person {person}@{target}");
                    choices.insert(target, true);
                }
                // A search that leads to nobody leaves nothing to enter.
                _ if entered.is_empty()
                    && !reason.contains("nobody")
                    && !reason.contains("other ports") =>
                {
                    bail!("{}", output.stderr)
                }
                _ => return Ok((entered, choices)),
            }
        }

        bail!("`{command}` still asks for a person")
    }

    fn records_of(&self, request: &Request) -> String {
        self.file(&format!("{}.records", request.place))
    }

    fn open(&self, request: &Request) -> Result<Package> {
        let records = self.records_of(request);
        let folder = self.file(&format!("{}.package", request.place));
        let options = "--language en --wait-seconds 120";
        self.run(
            "desk-1",
            &format!("disclose open {request} --out {records} --package {folder} {options}"),
        )?;
        Package::read(self.order.place(&request.place)?, |name| {
            self.read(&format!("{folder}/{name}"))
        })
    }

    /// Writes a letter or its outline into the order's file with this ending, and returns its
    /// bytes.
    fn letter(&self, request: &Request, options: &str, ending: &str) -> Result<Vec<u8>> {
        let file = self.file(ending);
        // With `--jurisdiction`, the letter would answer only for that part of the order.
        let id = &request.id;
        self.run(
            "intake-1",
            &format!("request letter {id} {options} --language en --out {file}"),
        )?;
        self.read(&file)
    }

    fn letter_with_records(
        &self,
        request: &Request,
        others: &[&Request],
        options: &str,
    ) -> Result<Vec<u8>> {
        self.letter(request, options, "outline.json")?;
        let [outline, folder] = ["outline.json", "whole"].map(|ending| self.file(ending));
        let records = self.records_of(request);
        let mut options = format!("--records {records} --outline {outline} --language en");
        for other in others {
            options += &format!(" --part {}={}", other.id, self.records_of(other));
        }
        self.run(
            "desk-1",
            &format!("disclose package {request} {options} --out {folder}"),
        )?;
        self.read(&format!("{folder}/answer.pdf"))
    }
}

/// Writes a second, or a minute without its seconds.
fn write_time(at: Window) -> String {
    if at.is_minute() {
        format!("{}Z", &iso(at.from)[..16])
    } else {
        iso(at.from)
    }
}

/// Returns the requests that a command printed.
fn requests(documents: &[Value]) -> Vec<Request> {
    let request = |document: &Value| {
        Some(Request {
            place: document["custody, forum"].as_str()?.get(..2)?.to_owned(),
            id: document["request"].as_str()?.to_owned(),
        })
    };
    documents.iter().filter_map(request).collect()
}
