//! Counts the clicks with which a clerk, a caller and four reviewers take an order from the court's
//! e-mail to the mailed answer and its passphrase.
//!
//! Each person's turn begins on their own list, and goes on only by clicks on visible controls.
//! Signing in, typing into text fields, and reloading a page while others work are not counted.

mod changes;
mod orders;

use anyhow::{Context, ensure};
use bailiwick_casework::profile::Profile;
use bailiwick_commands::{connect, lookup};
use bailiwick_devcluster::layout::{CLERK, COLLEAGUE, INTAKE};
use bailiwick_tests::browser::Browser;
use bailiwick_tests::development::Development;
use bailiwick_tests::eventually;
use bailiwick_types::RequestState;
use serde_json::json;

use self::orders::Order;
use super::mailed::REVIEWERS;
use super::{
    ADDRESSES, DEVELOPMENT, ENTER_FILE, ENTERED, PATIENCE, SEND_ORDER, SHOWN_PAGE, TAKE_ANSWER,
};

/// A script that types into visible text fields. It refuses any field that would take a click.
const TYPE: &str = "
for (const [name, value] of Object.entries(arguments[0])) {
  const [field] = document.getElementsByName(name);
  const takesText = ['text', 'textarea', 'number', 'datetime-local'].includes(field?.type);
  if (!takesText || !field.checkVisibility()) throw new Error(`${name} is no visible text field`);
  field.value = value;
  field.dispatchEvent(new Event('input', { bubbles: true }));
}";
/// A script that types a period, as a clerk may before she sees that the order wants the last
/// address. The form must then not send it. The script returns the height of the form with that
/// period.
const TYPE_PERIOD: &str = "
const form = document.querySelector('#typing form');
form.querySelector('[value=number-period]').click();
for (const name of ['scope.from', 'scope.to']) form.elements[name].value = '2026-01-01T00:00';
return form.offsetHeight;";
/// A script that returns the target of the link to the listed case with a file number.
const LISTED: &str = "
const links = [...document.querySelectorAll('table.cases th a')];
return links.find((link) => link.text.includes(arguments[0]))?.getAttribute('href');";
/// A script that returns whether the marked page has been replaced, and the new one has loaded.
const IS_REPLACED: &str = "return !window.isLeft && document.readyState === 'complete';";
/// The selector of the button that opens the records and e-mails the answer in one step.
const SEND_ANSWER: &str = "form[action$='/send'] button";
/// The selector of the yes to each question that has no answer yet.
const OPEN_QUESTION: &str = ".question:not(:has(:checked)) input[value='yes']";

#[tokio::test(flavor = "multi_thread")]
async fn routine_orders_take_few_clicks() -> anyhow::Result<()> {
    let mut team = Team::start(&[]).await?;
    let mut orders = [
        (Order::for_last_address(), 35),
        (Order::by_phone_number(1), 60),
        (Order::for_twenty_accounts(), 40),
    ];
    for (order, _) in &mut orders {
        order.store_records(&team.cluster.layout).await?;
    }

    team.follow_start_page().await?;
    for (order, goal) in orders {
        order.arrive(&team.cluster.layout).await?;
        team.answer_within(&order, goal).await?;
        if let Some(further) = &order.followed_by {
            Box::pin(team.change_hands_and_withdraw(further)).await?;
        }
    }

    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn orders_in_two_jurisdictions_take_few_clicks() -> anyhow::Result<()> {
    let mut team = Team::start(&["--search-abroad"]).await?;
    let mut orders = [
        (Order::for_user_abroad(), 45),
        (Order::by_phone_number(2), 72),
    ];
    for (order, _) in &mut orders {
        order.store_records(&team.cluster.layout).await?;
    }
    for (order, goal) in orders {
        order.arrive(&team.cluster.layout).await?;
        team.answer_within(&order, goal).await?;
    }
    Ok(())
}

/// The six people, who share one browser.
struct Team {
    browser: Browser,
    cluster: Development,
    /// The selector of each control that was clicked for the current order.
    clicks: Vec<String>,
}

impl Team {
    /// Starts a development cluster with these options, and signs everybody in.
    async fn start(options: &[&str]) -> anyhow::Result<Self> {
        bailiwick_tests::places::take_browser();
        let binary = env!("CARGO_BIN_EXE_bailiwick-process");
        let cluster = Development::start_with_options(binary, options, &[]).await?;
        let browser = Browser::start().await?;
        browser.open(&cluster.address).await?;
        browser.find(SEND_ORDER).await?;

        for person in [CLERK, COLLEAGUE].into_iter().chain(REVIEWERS) {
            browser
                .open(&format!("{}/{person}", cluster.address))
                .await?;
            browser.find(DEVELOPMENT).await?.click().await?;
            browser.find(".tabs").await?;
        }

        Ok(Self {
            browser,
            cluster,
            clicks: Vec::new(),
        })
    }

    /// Answers the start page's order, whose e-mail and letter a newcomer must be able to read.
    async fn follow_start_page(&mut self) -> anyhow::Result<()> {
        self.browser.open(&self.cluster.address).await?;
        self.leave_by(SEND_ORDER).await?;
        let order = Order::of_start_page(&self.cluster.layout).await?;
        self.answer_within(&order, 35).await
    }

    /// Answers an order with at most `goal` clicks, and checks what the court gets.
    #[expect(clippy::print_stdout, reason = "the manual quotes the counts")]
    async fn answer_within(&mut self, order: &Order, goal: usize) -> anyhow::Result<()> {
        self.clicks.clear();
        let answered = Box::pin(self.answer(order)).await;
        let shown = self.browser.script(SHOWN_PAGE, json!([])).await?;
        let name = order.name;
        let clicks = &self.clicks;
        let passphrase = answered.with_context(|| format!("{name}: {clicks:#?} led to {shown}"))?;
        println!("{name}: {} clicks", clicks.len());
        ensure!(
            clicks.len() <= goal,
            "{name} takes over {goal} clicks: {clicks:#?}"
        );
        order.check_answer(&self.cluster.layout, &passphrase).await
    }

    /// Takes an order from the clerk's list to the given passphrase, and returns that.
    async fn answer(&mut self, order: &Order) -> anyhow::Result<String> {
        self.type_in(order).await?;
        if order.searches > 0 {
            self.enter_and_approve(order, order.searches).await?;
            self.open_case(CLERK, order).await?;
            self.leave_by("form[action$='/search'] button").await?;
        }

        self.enter_and_approve(order, 1).await?;
        if let Some(further) = &order.followed_by {
            self.pass_further_mail(order, further).await?;
        } else {
            self.open_case(CLERK, order).await?;
        }

        if self.count(SEND_ANSWER).await? == 0 {
            self.leave_by(TAKE_ANSWER).await?;
            self.leave_by("form[action$='/mail'] button").await?;
        } else {
            self.leave_by(SEND_ANSWER).await?;
        }

        let passphrase = self.browser.find("dl div:last-child dd").await?;
        let passphrase = passphrase.text().await?;
        self.leave_by("#passphrase-given").await?;
        self.check_off_list(&order.reference).await?;
        Ok(passphrase)
    }

    async fn type_in(&mut self, order: &Order) -> anyhow::Result<()> {
        self.open_case(CLERK, order).await?;
        ensure!(self.count("#typing").await? == 0, "the form comes first");
        self.leave_by("#new-order").await?;

        let height = self.browser.script(TYPE_PERIOD, json!([])).await?;
        ensure!(
            height.as_u64().is_some_and(|pixels| pixels <= 2500),
            "{height} px"
        );

        for (name, value) in [
            ("asked", order.asked),
            ("subject_role", "suspect"),
            ("offence.code", "fraud"),
            ("terms_violation", "true"),
        ] {
            self.click(&format!("input[name='{name}'][value='{value}']"))
                .await?;
        }

        self.browser.script(TYPE, json!([order.typed()])).await?;
        self.leave_by("button[name='step']").await?;
        self.click("#usual-findings").await
    }

    /// Enters the `count` requests that the clerk's page offers, and has all six people sign each.
    /// For a user abroad, the page also offers the lead, which has no records.
    async fn enter_and_approve(&mut self, order: &Order, count: usize) -> anyhow::Result<()> {
        self.leave_by(ENTER_FILE).await?;
        let requests = self.browser.script(ADDRESSES, json!([ENTERED])).await?;
        let requests: Vec<String> = serde_json::from_value(requests)?;
        let entered = count + usize::from(order.is_abroad());
        ensure!(requests.len() == entered, "entered: {requests:?}");

        self.wait_until(&requests, RequestState::Incomplete).await?;
        if self.count(DEVELOPMENT).await? == 0 {
            // On a busy machine, the page appears before the approvers have checked the request.
            self.browser.open(&requests[0]).await?;
        }

        self.sign(entered).await?;
        self.open_case(COLLEAGUE, order).await?;
        self.sign(1).await?;

        for _ in 1..entered {
            let note = self.browser.find("#earlier-call").await?.text().await?;
            ensure!(note.contains("need not call again"), "{note}");
            self.sign(1).await?;
        }

        self.wait_until(&requests, RequestState::InReview).await?;
        for reviewer in REVIEWERS {
            self.open_case(reviewer, order).await?;
            for _ in 0..entered {
                self.judge().await?;
                self.sign(1).await?;
            }
        }

        let (lead, requests): (Vec<_>, Vec<_>) = requests
            .into_iter()
            .partition(|address| order.is_abroad() && address.contains("/requests/DE/"));
        self.wait_until(&lead, RequestState::NoData).await?;
        self.wait_until(&requests, RequestState::Disclosed).await
    }

    /// Answers each of the page's questions with a click of its own.
    async fn judge(&mut self) -> anyhow::Result<()> {
        let questions = self.count(OPEN_QUESTION).await?;
        ensure!(questions > 0, "the reviewer is asked nothing");
        ensure!(
            self.count(".question :checked").await? == 0,
            "an answer is preselected"
        );
        for _ in 0..questions {
            self.click(OPEN_QUESTION).await?;
        }
        Ok(())
    }

    /// Signs `count` statements, whose pages must follow one another by themselves.
    async fn sign(&mut self, count: usize) -> anyhow::Result<()> {
        for _ in 0..count {
            self.leave_by(DEVELOPMENT).await?;
        }
        Ok(())
    }

    /// Waits until a person's list has the order, and clicks on it.
    async fn open_case(&mut self, person: &str, order: &Order) -> anyhow::Result<()> {
        self.open_row(person, &order.reference).await
    }

    async fn open_row(&mut self, person: &str, title: &str) -> anyhow::Result<()> {
        let link = self.wait_for_row(person, title).await?;
        self.leave_by(&format!("table.cases a[href='{link}']"))
            .await
    }

    /// Waits until a person's list has a row with this text in its title, and returns its link.
    async fn wait_for_row(&self, person: &str, title: &str) -> anyhow::Result<String> {
        eventually(title, PATIENCE, || self.find_row(person, title)).await
    }

    async fn find_row(&self, person: &str, title: &str) -> anyhow::Result<Option<String>> {
        let list = format!("{}/{person}", self.cluster.address);
        self.browser.open(&list).await?;
        let link = self.browser.script(LISTED, json!([title])).await?;
        Ok(link.as_str().map(str::to_owned))
    }

    /// Waits until the clerk's list has no row with this text in its title. The mail service may
    /// still be sending.
    async fn check_off_list(&self, title: &str) -> anyhow::Result<()> {
        eventually(&format!("the end of {title}"), PATIENCE, || async {
            Ok(self.find_row(CLERK, title).await?.is_none().then_some(()))
        })
        .await
    }

    /// Waits until the requests at these URLs are in a state.
    async fn wait_until(&self, requests: &[String], state: RequestState) -> anyhow::Result<()> {
        let cluster = connect::cluster(&Profile::load(&self.cluster.layout.profile(INTAKE))?)?;
        for address in requests {
            let (_, path) = address.split_once("/requests/").context("a request")?;
            let (jurisdiction, id) = path.split_once('/').context("a request's id")?;
            eventually(state.as_str(), PATIENCE, || async {
                let view = lookup::read(&cluster, jurisdiction.parse()?, id.parse()?).await?;
                ensure!(view.state == state, "{path} is {}", view.state);
                Ok(Some(()))
            })
            .await?;
        }
        Ok(())
    }

    async fn count(&self, css: &str) -> anyhow::Result<usize> {
        let found = self.browser.script(ADDRESSES, json!([css])).await?;
        Ok(found.as_array().context("a list")?.len())
    }

    /// Clicks a control, and waits for the next page.
    async fn leave_by(&mut self, css: &str) -> anyhow::Result<()> {
        self.browser
            .script("window.isLeft = true;", json!([]))
            .await?;
        self.click(css).await?;
        let browser = &self.browser;
        eventually("the next page", PATIENCE, || async {
            Ok((browser.script(IS_REPLACED, json!([])).await? == true).then_some(()))
        })
        .await
    }

    /// Clicks a control with the mouse, which fails if it is hidden or folded away.
    async fn click(&mut self, css: &str) -> anyhow::Result<()> {
        self.clicks.push(css.to_owned());
        self.browser.find(css).await?.click().await
    }
}
