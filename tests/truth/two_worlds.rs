//! Takes the same order through a cluster twice: for an account with records, and for one without.
//! Until both committees have approved, the court must get the same calls and the same letters. That also
//! holds for all that follows a retraction or its undoing.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, anyhow, ensure};
use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::{Value, json};

use crate::browser::Browser;
use crate::clerk::{CHECKLIST, FINDINGS, Request, SAMPLE_ORDER};
use crate::cluster::{Cluster, wait_for};
use crate::operator;
use crate::pdf;
use crate::retraction::{self, Retraction, WEEK};
use crate::sentences::{RETRACTED, UNDONE_LATE};
use crate::time::{self, DAY, HOUR, iso};

/// How an order is entered, and its letters are written.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Way {
    Commands,
    Api,
    Console,
}

/// What happens to an order.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Fate {
    /// The court does not confirm its scan, or its signed order lacks the maximum sentence.
    Doubtful,
    /// The target is a journalist. The rights panel passes the order on, and the reviewers refuse
    /// it.
    Refused,
    /// The reviewers approve that order.
    Approved,
    /// That order has a period, and its court sends it several times.
    Repeated,
    /// The order is ordinary. One reviewer objects, the panel passes it on, and another refuses.
    Objected,
    /// The order is ordinary, and lapses after only one committee has approved it.
    Lapsed,
}

struct Case<'a> {
    cluster: &'a Cluster,
    way: Way,
    /// The order's reference, its account, and the name of its files. It contains a digit.
    name: String,
    /// The path of the case in the console, or at the desk.
    path: String,
    id: String,
    /// The words of each letter that the court could get, and whether it could be called, after
    /// each step.
    seen: Vec<(String, Vec<String>)>,
}

/// Returns a text's words, without ids, numbers and times.
fn words(text: &str) -> Vec<String> {
    let is_word = |word: &&str| {
        !word.bytes().all(|byte| byte.is_ascii_hexdigit())
            && !word.bytes().any(|byte| byte.is_ascii_digit())
    };
    let all = text.split(|letter: char| !letter.is_alphanumeric());
    all.filter(is_word).map(str::to_owned).collect()
}

impl<'a> Case<'a> {
    fn new(cluster: &'a Cluster, way: Way, name: &str) -> Self {
        Self {
            cluster,
            way,
            name: name.to_owned(),
            path: String::new(),
            id: String::new(),
            seen: Vec::new(),
        }
    }

    fn run(&self, person: &str, command: &str, options: &str) -> Result<()> {
        let line = format!("{command} {} --jurisdiction DE {options} --yes", self.id);
        self.cluster.run(person, &line)?.checked().map(drop)
    }

    fn page(&self, person: &'static str) -> Result<Browser> {
        let mut browser = Browser::sign_in(self.cluster.console_port(), person)?;
        browser.load(&format!("/{person}/requests/DE/{}", self.id))?;
        Ok(browser)
    }

    fn state(&self, person: &'static str, what: &str) -> Result<()> {
        let request = Request {
            place: "DE".to_owned(),
            id: self.id.clone(),
        };
        crate::paper::state(&mut self.page(person)?, &request, what)
    }

    fn enter_signed(&mut self, fate: Fate) -> Result<()> {
        let cluster = self.cluster;
        let name = &self.name;
        let now = self.cluster.clock.now();
        let mut order: Value = serde_json::from_str(SAMPLE_ORDER)?;
        let mut findings: Value = serde_json::from_str(FINDINGS)?;
        order["reference"] = json!(name);
        (order["issued_at"], order["valid_from"]) = (json!(iso(now)), json!(iso(now)));
        order["valid_until"] = json!(iso(now + 2 * WEEK));
        order["scope"] = json!({"subjects": [name], "kinds": ["phone"], "purpose": "identify"});

        if fate == Fate::Doubtful {
            order["offence"] = json!({"code": "fraud", "label": "sold nothing"});
            order["scope"] = json!({
                "subjects": [name], "kinds": ["ip"], "purpose": "history",
                "from": iso(now - DAY), "to": iso(now - HOUR),
            });
        } else if fate == Fate::Lapsed {
            order["valid_until"] = json!(iso(now + DAY));
        } else if fate != Fate::Objected {
            findings["protected"] = json!(["journalist"]);
        }

        if fate == Fate::Repeated {
            order["scope"]["from"] = json!(iso(now - DAY));
            order["scope"]["to"] = json!(iso(now));
        }

        fs::write(cluster.path(&format!("{name}.unsigned")), order.to_string())?;
        fs::write(
            cluster.path(&format!("{name}.findings")),
            findings.to_string(),
        )?;
        let key = "dev/keys/officer-amtsgericht-berlin.key";
        let sign = format!("order sign {name}.unsigned --key {key} --out {name}.json");
        cluster.run("intake-1", &sign)?.checked()?;

        if self.way == Way::Api {
            let new = json!({"title": name, "files": [name]});
            let (_, added) = cluster.call_desk("POST", "/v1/arrivals", &new.to_string())?;
            let arrival = added["arrival"].as_str().context(added.to_string())?;
            self.path = format!("/v1/arrivals/{arrival}");

            let package: Value =
                serde_json::from_slice(&fs::read(cluster.path(&format!("{name}.json")))?)?;
            let findings = findings.to_string();
            let body = json!({"package": package, "recipient": "desk-1", "findings": findings});
            let path = format!("/v1/requests/DE?arrival={arrival}");
            let (_, entered) = cluster.call_desk("POST", &path, &body.to_string())?;
            self.id = entered["id"].as_str().context("no id")?.to_owned();
        } else {
            self.id = self.enter_file("")?;
        }

        Ok(())
    }

    /// Enters the signed order on the command line, and returns the id of its request.
    fn enter_file(&self, options: &str) -> Result<String> {
        let name = &self.name;
        let enter = format!(
            "order enter {name}.json --jurisdiction DE --recipient dev/keys/desk-1.card.toml \
             --findings {name}.findings {options}"
        );
        let printed = self.cluster.run("intake-1", &enter)?.checked()?.documents();
        let id = printed
            .first()
            .and_then(|entered| entered["request"].as_str());
        Ok(id.context("no request")?.to_owned())
    }

    fn enter_typed(&mut self, authority: &str) -> Result<()> {
        let mut mila = Browser::sign_in(self.cluster.console_port(), "mila")?;
        self.path = mila.drop_original(&format!("An invented order, {}", self.name))?;
        mila.submit(&self.path, "", &[("authority", authority)])?;

        let issued = iso(self.cluster.clock.now());
        let fields = [
            ("officer", "not-listed"),
            ("reference", &self.name),
            ("legal_basis", "Regulation (EU) 2023/1543"),
            ("issued_at", &issued[..16]),
            ("zone", &time::zone(0)),
            ("scope.subjects", &self.name),
            ("scope.kinds", "phone"),
            ("scope.purpose", "identify"),
            ("offence.label", "sold tickets that never existed"),
            ("offence.code", "fraud"),
            ("offence.maximum_years", "5"),
            ("case_type", "fraud"),
            ("subject_role", "suspect"),
            ("terms_violation", "true"),
        ];
        mila.submit(&self.path, "", &fields)?;

        let findings = [
            ("dual", "both"),
            ("conflict", "none"),
            ("protected", "journalist"),
        ];
        mila.submit("/enter", "", &findings)?;

        let mut links = mila.links("/mila/requests/DE/");
        links.push(mila.path.clone());
        let mut ids = links.iter().filter_map(|link| link.rsplit('/').next());
        self.id = ids
            .find(|id| id.len() == 64)
            .context(mila.text())?
            .to_owned();

        Ok(())
    }

    /// Waits until the request is in one of these states, and notes what the court could get then.
    fn settle(&mut self, states: &[&str]) -> Result<()> {
        let cluster = self.cluster;
        let id = &self.id;
        let show = format!("request show {id} --jurisdiction DE");
        let state = wait_for(|| {
            let shown = cluster.run("auditor-1", &show)?.checked()?.documents();
            let state = shown.first().and_then(|shown| shown["state"].as_str());
            Ok(state.filter(|it| states.contains(it)).map(str::to_owned))
        })
        .with_context(|| format!("{} is never {states:?}", self.name))?;

        let mut texts = Vec::new();
        match self.way {
            Way::Commands => {
                let options = format!("--jurisdiction DE --order {}.json", self.name);
                let letter = format!("request letter {id} {options} --language en");
                texts.push(cluster.run("intake-1", &letter)?.stdout);
            }
            Way::Api => {
                let path = format!("/v1/letters/DE/{id}");
                let part = r#"{"kind": "letter", "language": "en"}"#;
                let (status, letter) = cluster.call_desk("POST", &path, part)?;
                ensure!([200, 409].contains(&status), "{status}: {letter}");
                texts.extend((status == 200).then(|| letter.to_string()));
                let path = format!("{}/case?language=en", self.path);
                texts.push(cluster.call_desk("GET", &path, "")?.1["outline"].to_string());
            }
            Way::Console => {
                let mut noah = self.page("noah")?;
                let calls = noah.form("/state", "value=\"confirmed\"").is_some();
                texts.push(format!("is called: {calls}"));

                let path = self.path.replace("/mila/", "/noah/");
                let letter = noah.fetch(&format!("{path}/answer?language=en"), None)?;
                if letter.body.starts_with(b"%PDF") {
                    texts.push(format!("{:?}", pdf::read(&letter.body)?));
                }
            }
        }

        self.seen.push((state, words(&texts.join(" "))));
        Ok(())
    }

    /// Has the authority deny its order, and e-mails the refusal. Returns whether a clerk was
    /// offered an e-mail before that, the words of the e-mail, and the number of PDFs in its
    /// archive.
    fn refuse_by_mail(&mut self) -> Result<(bool, Vec<String>, usize)> {
        // The register has an e-mail address only for the prosecutors.
        self.enter_typed("staatsanwaltschaft-berlin")?;
        self.settle(&["incomplete"])?;

        let mut mila = self.page("mila")?;
        let page = format!("{}/case", self.path);
        let action = format!("{}/mail", self.path);
        mila.load(&page)?;

        let is_offered_early = mila.form(&action, "").is_some();
        self.state("mila", "transcribed")?;
        self.state("noah", "denied")?;
        self.settle(&["refused"])?;
        mila.load(&page)?;
        mila.submit(&action, "", &[])?;

        let mail = wait_for(|| {
            let files = fs::read_dir(self.cluster.path("dev/mail/outbox"))?;
            let mut mails = files.filter_map(|file| fs::read_to_string(file.ok()?.path()).ok());
            Ok(mails.find(|mail| mail.contains("answer.zip") && mail.contains(&self.name)))
        })?;
        let (text, attachment) = mail.rsplit_once("answer.zip").context("no attachment")?;
        let (_, body) = text.split_once(&self.name).context("no reference")?;
        let lines = attachment.lines().skip_while(|line| !line.is_empty());
        let encoded: String = lines.take_while(|line| !line.starts_with("--")).collect();
        let archive = BASE64_STANDARD.decode(encoded)?;

        // An archive names each file twice.
        let pdfs = archive.windows(4).filter(|bytes| bytes == b".pdf").count() / 2;
        Ok((is_offered_early, words(body), pdfs))
    }

    /// Takes the order to its end, or until it is cleared.
    fn play(&mut self, fate: Fate) -> Result<()> {
        if self.way == Way::Console {
            self.enter_typed("amtsgericht-berlin")?;
            self.settle(&["incomplete"])?;
            self.state("mila", "transcribed")?;
            if fate == Fate::Doubtful {
                self.state("noah", "denied")?;
                return self.settle(&["refused"]);
            }

            self.state("noah", "confirmed")?;
        } else {
            self.enter_signed(fate)?;
            if fate == Fate::Doubtful {
                self.settle(&["incomplete"])?;
                self.run("anna", "request state", "withdrawn")?;
                return self.settle(&["withdrawn"]);
            }
        }

        if fate == Fate::Objected {
            self.settle(&["in-review"])?;
            self.run("anna", "review refuse", "--code press_or_expression")?;
        }

        self.review(fate)?;
        self.settle(&[if fate == Fate::Approved {
            "no-data"
        } else {
            "refused"
        }])
    }

    /// Enters an ordinary order, which only the workflow committee approves.
    fn leave_undecided(&mut self) -> Result<()> {
        self.enter_signed(Fate::Lapsed)?;
        self.settle(&["in-review"])?;
        for person in ["anna", "ben"] {
            self.run(person, "review approve", "--checklist answers.txt")?;
        }
        self.settle(&["in-review"])
    }

    /// Has the rights panel pass the order on, and the reviewers decide.
    fn review(&mut self, fate: Fate) -> Result<()> {
        self.settle(&["escalated"])?;
        for person in ["gina", "hugo"] {
            self.run(person, "panel clear", "--checklist answers.txt")?;
        }

        self.settle(&["in-review"])?;
        let refuse = ("review refuse", "--code press_or_expression");
        let (people, (command, options)) = match fate {
            Fate::Refused => (&["anna", "ben"][..], refuse),
            Fate::Objected => (&["ben"][..], refuse),
            _ => (
                &["anna", "ben", "dora", "emil"][..],
                ("review approve", "--checklist answers.txt"),
            ),
        };
        for person in people {
            self.run(person, command, options)?;
        }

        Ok(())
    }

    /// Takes an entered order to its answer or its denial. Notes only which of the two notes about
    /// retractions that has, because the court may now learn whether there are records.
    fn answer(&mut self, has_records: bool) -> Result<()> {
        self.review(Fate::Repeated)?;

        let said = if has_records {
            let id = &self.id;
            let open = format!(
                "disclose open {id} --jurisdiction DE --package {id} --language en --wait-seconds 120"
            );
            self.cluster.run("desk-1", &open)?.checked()?;
            let letter = fs::read(self.cluster.path(&format!("{id}/answer.pdf")))?;
            words(&format!("{:?}", pdf::read(&letter)?))
        } else {
            self.settle(&["no-data"])?;
            self.seen.pop().context("no denial")?.1
        };

        let said = said.join(" ");
        for (name, note) in [("retracted", RETRACTED), ("undone", UNDONE_LATE)] {
            if said.contains(&words(note).join(" ")) {
                self.seen.push((name.to_owned(), Vec::new()));
            }
        }
        Ok(())
    }

    /// Enters an answered order although nothing has changed. The clerk gets its request back, and
    /// the court a refusal if the clerk insists.
    fn enter_duplicate(&mut self) -> Result<()> {
        ensure!(self.enter_file("")? == self.id, "it is entered anew");

        let duplicate = self.enter_file("--again")?;
        let answered = std::mem::replace(&mut self.id, duplicate);
        self.settle(&["refused"])?;
        self.id = answered;
        Ok(())
    }

    /// Notes the letter which says that the answer may be wrong, as a command and the console give
    /// it. The court then sends its order again.
    fn correct_and_repeat(&mut self, listed: &Value) -> Result<()> {
        let id = &self.id;
        let count = listed.to_string().matches(id).count();
        ensure!(count == 1, "the answer is not listed once in {listed}");

        let printed = retraction::run(self.cluster, "intake-1", "DE", &format!("letter {id}"))?;
        let mut mila = Browser::sign_in(self.cluster.console_port(), "mila")?;
        mila.load(&format!("/mila/corrections/DE/{id}"))?;

        for text in [printed.to_string(), mila.text()] {
            ensure!(text.contains(&self.name), "no reference in {text}");
            self.seen.push(("corrected".to_owned(), words(&text)));
        }

        self.id = self.enter_file("")?;
        Ok(())
    }
}

fn store(cluster: &Cluster, account: &str, number: u8) -> Result<()> {
    let at = iso(cluster.clock.now() - 2 * HOUR);
    let put = format!("record put --account {account} --residence DE --at {at}");
    for value in [
        format!("--phone +491713920{number:03}"),
        format!("--address 192.0.2.{number} --port 40000"),
    ] {
        let stored = cluster.run("backend-1", &format!("{put} {value}"))?;
        stored.checked()?;
    }
    Ok(())
}

/// Compares the outbox for an account in France, which refuses the order, with that for no account.
fn compare_mail(cluster: &Cluster) -> Result<()> {
    let put = "record put --account person01 --residence FR --phone +33639980001";
    let at = iso(cluster.clock.now() - 2 * HOUR);
    cluster
        .run("backend-1", &format!("{put} --at {at}"))?
        .checked()?;

    let mut worlds = Vec::new();
    for (name, is_abroad) in [("person01", true), ("person02", false)] {
        let mut case = Case::new(cluster, Way::Console, name);
        let mail = case.refuse_by_mail().context(name)?;

        let parts = case.page("mila")?.links("/requests/FR/");
        ensure!(parts.is_empty() != is_abroad, "{name}: {parts:?}");
        ensure!(mail.2 == 2, "{name} needs a letter and one form: {mail:?}");
        worlds.push((case.seen, mail));
    }

    ensure!(worlds[0] == worlds[1], "{worlds:#?}");
    Ok(())
}

/// Takes one step with all cases at once. Each court must see the same, in these `stages`.
fn step_together(
    cases: &mut [Case<'_>],
    stages: &[&str],
    step: impl Fn(&mut Case<'_>) -> Result<()> + Sync,
) -> Result<()> {
    let play = |case: &mut Case<'_>| {
        step(case).with_context(|| format!("{}, on the way to {stages:?}", case.name))?;
        anyhow::Ok(std::mem::take(&mut case.seen))
    };
    let worlds = std::thread::scope(|scope| {
        let threads = Vec::from_iter(cases.iter_mut().map(|case| scope.spawn(|| play(case))));
        threads
            .into_iter()
            .map(|thread| thread.join().map_err(|_| anyhow!("a case panicked"))?)
            .collect::<Result<Vec<_>>>()
    })?;

    for seen in &worlds {
        ensure!(*seen == worlds[0], "{seen:?}\n{:?}", worlds[0]);
        let met = seen.iter().map(|(stage, _)| stage);
        ensure!(met.eq(stages), "{seen:?} instead of {stages:?}");
    }
    Ok(())
}

/// Compares all that follows a retraction and its late undoing, for three accounts: `with_true`
/// has older records and gets wrong ones, the second gets only wrong ones, and the third has none.
fn compare_repetitions(cluster: &Cluster, with_true: &str) -> Result<()> {
    const REVIEWED: [&str; 2] = ["escalated", "in-review"];
    const CORRECTED: [&str; 2] = ["corrected"; 2];
    let [with_wrong, without] = ["person42", "person43"];
    let mut cases =
        [with_true, with_wrong, without].map(|name| Case::new(cluster, Way::Commands, name));

    let from = iso(cluster.clock.now() - 2);
    store(cluster, with_true, 42)?;
    store(cluster, with_wrong, 43)?;
    step_together(&mut cases, &REVIEWED, |case| {
        case.enter_signed(Fate::Repeated)?;
        case.answer(case.name != without)
    })?;

    // Only a disclosure makes the next entry a duplicate, and the court knows of that.
    step_together(&mut cases[..2], &["refused"], |case| case.enter_duplicate())?;

    let until = iso(cluster.clock.now());
    let selection = format!("--stored-from {from} --stored-until {until}");
    let mut retraction = Retraction::make(cluster, "DE", &selection)?;
    let answers = format!("answers {}", retraction.id);
    let listed = retraction::run(cluster, "intake-1", "DE", &answers)?;
    step_together(&mut cases, &CORRECTED, |case| {
        case.correct_and_repeat(&listed)
    })?;
    step_together(
        &mut cases,
        &[&REVIEWED[..], &["retracted"]].concat(),
        |case| case.answer(case.name == with_true),
    )?;

    // After this jump the vaults delete nothing for a day, so the wrong records come back.
    cluster.restart_at(cluster.clock.now() + WEEK + HOUR)?;
    operator::rotate_keys(cluster)?;
    retraction.undo(cluster)?;
    let listed = retraction::run(cluster, "intake-1", "DE", &answers)?;
    step_together(&mut cases, &CORRECTED, |case| {
        case.correct_and_repeat(&listed)
    })?;
    step_together(&mut cases, &[&REVIEWED[..], &["undone"]].concat(), |case| {
        case.answer(case.name != without)
    })
}

pub(crate) fn compare(program: &Path) -> Result<()> {
    let cluster = &Cluster::start(program, None, time::now() - WEEK - DAY, false)?;
    cluster.start_desk()?;
    let answers = CHECKLIST.lines().map(|line| format!("{line} yes\n"));
    fs::write(cluster.path("answers.txt"), String::from_iter(answers))?;
    let with_true = "person41";
    store(cluster, with_true, 41)?;
    let mut lapsing = ["person51", "person52"].map(|name| Case::new(cluster, Way::Commands, name));
    store(cluster, &lapsing[0].name, 51)?;
    step_together(&mut lapsing, &["in-review"; 2], |case| {
        case.leave_undecided()
    })?;
    compare_mail(cluster)?;

    let ways = [Way::Commands, Way::Api, Way::Console];
    let mut number = 10;
    let mut play = |way, fate, has_records| {
        number += 1;

        // An arrival's file is its name too, so the name must be valid Base64.
        let name = format!("person{number}");
        if has_records {
            store(cluster, &name, number)?;
        }

        let mut case = Case::new(cluster, way, &name);
        let played = case.play(fate).map(|()| case.seen);
        played.with_context(|| format!("{way:?}, {fate:?}, with records: {has_records}"))
    };

    for way in ways {
        // The console's orders are all about a journalist.
        let ordinary = (way != Way::Console).then_some(Fate::Objected);
        for fate in [Fate::Doubtful, Fate::Refused].into_iter().chain(ordinary) {
            let with = play(way, fate, true)?;
            let without = play(way, fate, false)?;
            ensure!(with == without, "{way:?}, {fate:?}:\n{with:?}\n{without:?}");
        }

        let seen = play(way, Fate::Approved, false)?;
        let denies = |(_, words): &(_, Vec<String>)| words.join(" ").contains("found no");
        let denials = Vec::from_iter(seen.iter().map(denies));
        ensure!(
            denials.iter().position(|it| *it) == Some(seen.len() - 1),
            "{way:?} must deny once the order is cleared, and only then: {seen:?}"
        );
    }

    // This moves the clock by a week.
    compare_repetitions(cluster, with_true)?;
    step_together(&mut lapsing, &["lapsed"], |case| case.settle(&["lapsed"]))
}
