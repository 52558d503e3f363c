//! Counts the clicks for what interrupts the routine: a further e-mail of the court, an absent
//! clerk, and a withdrawal.

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{CLERK, COLLEAGUE};
use bailiwick_types::RequestState;
use serde_json::json;

use super::super::mailed::{CONFIRMED, TRANSCRIBED};
use super::super::{ADDRESSES, ENTER_FILE, ENTERED, inspection};
use super::{Order, SEND_ANSWER, Team};

/// The subject of the e-mail with the withdrawal.
const LETTER: &str = "Letter from the registry";
const WITHDRAWAL_CLICKS: usize = 4;
const TAKEN_OVER: &str = "a colleague has taken the order over";
/// A script that asks for the letter of the page's case, and returns the status.
const LETTER_STATUS: &str = "
const { action } = document.querySelector('#commenting form');
return fetch(action.replace(/comments$/, 'answer')).then((reply) => reply.status);";
/// A script that returns the id of the button that withdraws the listed order with a file number.
const WITHDRAWS: &str = "
const buttons = [...document.querySelectorAll('button[id^=withdraw-]')];
return buttons.find((button) => button.closest('li, tr').textContent.includes(arguments[0]))?.id;";

impl Team {
    /// Opens an approved order after the court has sent a `further` one. That must cost exactly one
    /// click.
    pub(super) async fn pass_further_mail(
        &mut self,
        order: &Order,
        further: &Order,
    ) -> anyhow::Result<()> {
        further.arrive(&self.cluster.layout).await?;
        self.wait_for_row(CLERK, &further.reference).await?;
        self.open_case(CLERK, order).await?;
        ensure!(self.count(SEND_ANSWER).await? == 0, "nothing is held back");
        self.leave_by("#not-about-1").await?;
        ensure!(self.count(SEND_ANSWER).await? == 1, "one No is not enough");
        Ok(())
    }

    /// The clerk enters the further order, and leaves without signing. Her colleague takes it over,
    /// and the court then withdraws it.
    pub(super) async fn change_hands_and_withdraw(&mut self, order: &Order) -> anyhow::Result<()> {
        self.type_in(order).await?;
        let unsigned = self.enter_one(ENTER_FILE).await?;
        self.browser
            .open(&unsigned[0].replace(CLERK, COLLEAGUE))
            .await?;
        ensure!(self.count(TRANSCRIBED).await? == 0, "he can sign for her");

        let faults = inspection::faults(&self.browser, "case of an absent clerk").await?;
        ensure!(faults.is_empty(), "{faults:#?}");
        self.open_case(COLLEAGUE, order).await?;

        let own = self.enter_one("#take-over").await?;
        self.wait_until(&unsigned, RequestState::Withdrawn).await?;
        self.browser.open(&own[0]).await?;

        let shown = self.browser.find("main").await?.text().await?;
        ensure!(shown.contains(TAKEN_OVER), "{shown}");
        self.sign(1).await?;

        // The vaults take a transcription only from the person who entered it, and the call only
        // from another.
        self.open_case(CLERK, order).await?;
        ensure!(self.count(CONFIRMED).await? == 1, "the call is not next");

        self.sign(1).await?;
        self.wait_until(&own, RequestState::InReview).await?;

        self.withdraw(order).await?;
        self.wait_until(&own, RequestState::Withdrawn).await?;
        self.check_no_letter(&own[0]).await
    }

    /// A letter would call the stopped requests of a withdrawn order a refusal.
    async fn check_no_letter(&self, request: &str) -> anyhow::Result<()> {
        self.browser.open(request).await?;
        let links = self.count("a[href*='/orders/'][href$='/answer']").await?;
        let status = self.browser.script(LETTER_STATUS, json!([])).await?;
        ensure!(links == 0 && status == 404, "{links} links, and {status}");
        Ok(())
    }

    /// Clicks a button that enters one request. Returns its URL once the approvers have checked it.
    async fn enter_one(&mut self, button: &str) -> anyhow::Result<[String; 1]> {
        self.leave_by(button).await?;
        let entered = self.browser.script(ADDRESSES, json!([ENTERED])).await?;
        let shown = self.browser.find("main").await?.text().await?;
        let entered: [String; 1] = serde_json::from_value(entered)
            .with_context(|| format!("{button} has led to {shown}"))?;
        self.wait_until(&entered, RequestState::Incomplete).await?;
        Ok(entered)
    }

    /// Counts the clicks from the clerk's list until neither the withdrawal nor its order is on it.
    #[expect(clippy::print_stdout, reason = "the manual quotes the counts")]
    async fn withdraw(&mut self, order: &Order) -> anyhow::Result<()> {
        self.clicks.clear();
        order.withdraw(&self.cluster.layout, LETTER)?;
        self.open_row(CLERK, LETTER).await?;
        ensure!(self.count("#typing").await? == 0, "it opens as an order");

        self.leave_by("#change").await?;
        let arguments = json!([order.reference]);
        let button = self.browser.script(WITHDRAWS, arguments).await?;
        let button = button.as_str().context("the order is not offered")?;
        self.leave_by(&format!("#{button}")).await?;
        self.leave_by("#done").await?;

        for title in [LETTER, &order.reference] {
            self.check_off_list(title).await?;
        }

        println!("a withdrawal: {} clicks", self.clicks.len());
        ensure!(self.clicks.len() <= WITHDRAWAL_CLICKS, "{:#?}", self.clicks);
        Ok(())
    }
}
