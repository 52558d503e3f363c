//! Takes an order on paper to its answer in the clerk's console. The clerk types numbers, addresses
//! and times as the court wrote them, and a colleague calls the court back.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};

use anyhow::{Context, Result, ensure};

use crate::browser::{Browser, attribute};
use crate::clerk::{Answer, Choices, Clerk, Package, Request};
use crate::cluster::{find, wait_for};
use crate::orders::{Target, Use};
use crate::time::{self, HOUR, MINUTE, Time, german, german_offset, iso};

/// The states of a request between its review and the release of the approvers' shares.
const UNRELEASED: [&str; 3] = ["in-review", "approved", "releasing"];

struct Office<'a> {
    clerk: &'a Clerk<'a>,
    mila: Browser,
    noah: Browser,
    choices: Choices,
}

/// Types the order in, and returns the page's text if it offers no way to enter the order.
pub(crate) fn refusal_of_search(clerk: &Clerk<'_>) -> Result<Option<String>> {
    let mut office = Office::open_for(clerk)?;
    office.type_order()?;
    let mila = office.mila;
    Ok(mila.form("/enter", "").is_none().then_some(mila.page))
}

pub(crate) fn answer_typed_order(clerk: &Clerk<'_>) -> Result<Answer> {
    let mut office = Office::open_for(clerk)?;
    let case = office.type_order()?;
    let mut requests = office.enter()?;
    let mut is_searched_at_home = false;
    if clerk.order.needs_search() {
        let searches = requests;
        ensure!(
            searches.len() == clerk.order.places.len(),
            "these searches were entered: {searches:?}"
        );

        let mut approved = None;
        for search in &searches {
            office.vouch(search)?;
            if clerk.review_search(search)? {
                clerk.state_after(search, &UNRELEASED)?;
                approved = Some(search);
                is_searched_at_home |= clerk.is_at_home(search);
            }
        }

        // One click runs all of them.
        if let Some(search) = approved {
            office.submit_when_offered(search, "/search")?;
        }

        office.mila.load(&case)?;
        requests = office.enter()?;

        // The page of the case also links to its searches.
        requests.retain(|request| searches.iter().all(|search| search.id != request.id));
    }

    clerk.check_lead(&requests)?;
    let mut packages = Vec::new();
    for request in &requests {
        office.vouch(request)?;
        if clerk.approve(request)? {
            packages.push(office.open(request)?);
        }
    }

    let letter = office
        .mila
        .fetch(&format!("{case}/answer?language=en"), None)?;
    ensure!(
        letter.body.starts_with(b"%PDF"),
        "the case has no letter: {}",
        letter.text()
    );

    // The same file starts a new case only after its answer has been sent.
    office.mila.load(&format!("{case}/case"))?;
    office.mila.submit("/sent", "", &[])?;

    Ok(Answer {
        duplicate: None,
        packages,
        letter: letter.body,
        early_letter: None,
        choices: office.choices,
        has_open_search: is_searched_at_home && !clerk.is_led(&requests),
    })
}

fn page(browser: &Browser, request: &Request) -> String {
    format!(
        "/{}/requests/{}/{}",
        browser.person, request.place, request.id
    )
}

impl<'a> Office<'a> {
    fn open_for(clerk: &'a Clerk<'a>) -> Result<Self> {
        let console = clerk.cluster.console_port();
        Ok(Self {
            clerk,
            mila: Browser::sign_in(console, "mila")?,
            noah: Browser::sign_in(console, "noah")?,
            choices: Choices::new(),
        })
    }

    /// Writes a target in one of the ways that courts do.
    fn write_target(&self, position: usize, target: &Target) -> String {
        match target {
            Target::Account(name) => name.clone(),
            Target::Number(number) => match (number.strip_prefix("+49171"), position % 4) {
                (Some(rest), 0) => format!("0171 {rest}"),
                (Some(rest), 1) => format!("0171/{rest}"),
                (Some(rest), 2) => format!("0049 171 {rest}"),
                _ => number.clone(),
            },
            Target::Address { address, uses } => {
                let lines = uses
                    .iter()
                    .map(|used| self.write_use(position, *address, *used));
                lines.collect::<Vec<_>>().join("\n")
            }
        }
    }

    fn write_use(&self, position: usize, address: IpAddr, used: Use) -> String {
        let line = match (address, used.port) {
            (_, Some(port)) if position.is_multiple_of(2) => format!("{address}, Port {port}"),
            (_, Some(port)) => SocketAddr::new(address, port).to_string(),
            (IpAddr::V4(address), None) => address
                .octets()
                .map(|octet| format!("{octet:03}"))
                .join("."),
            (IpAddr::V6(address), None) => address.to_string().to_uppercase(),
        };

        let Some(at) = used.at else {
            return line;
        };

        let (day, time, zone) = german(at.from);
        let time = if at.is_minute() { &time[..5] } else { &time };

        // Without a period, only the line itself can give the day.
        if position.is_multiple_of(2) && !self.clerk.order.is_current {
            format!("{line}, {time} {zone}")
        } else {
            format!("IP {line} am {day} um {time} Uhr ({zone})")
        }
    }

    /// Writes the zone, the order's date and the period. The form includes the period's last minute
    /// or second.
    fn write_times(&self) -> [String; 4] {
        let order = self.clerk.order;
        let window = order.window;

        // A time near a change of the clocks can be ambiguous.
        let is_german = order.offset == german_offset(order.issued_at)
            && [window.from, window.to]
                .iter()
                .all(|at| german_offset(at - 2 * HOUR) == german_offset(at + 2 * HOUR));
        let zone = if is_german {
            "Europe/Berlin"
        } else {
            &time::zone(order.offset)
        };

        let issued = order.issued();
        if order.is_current {
            let issued = &issued[..if order.has_only_date() { 10 } else { 16 }];
            return [zone, issued, "", ""].map(str::to_owned);
        }

        let shown = |at: Time| {
            at + if is_german {
                german_offset(at)
            } else {
                order.offset
            }
        };

        let from = shown(window.from);
        let to = shown(window.to);

        // The form takes a period of whole hours to end before the minute that is typed.
        let in_minutes = window == window.widened() && (to - MINUTE - from) % HOUR != 0;
        let (last, length) = if in_minutes {
            (to - MINUTE, 16)
        } else {
            (to - 1, 19)
        };

        [
            zone,
            &issued[..16],
            &iso(from)[..length],
            &iso(last)[..length],
        ]
        .map(str::to_owned)
    }

    /// Drops the order and types it in. Returns the path of its page.
    fn type_order(&mut self) -> Result<String> {
        let order = self.clerk.order;
        let targets: Vec<String> = order
            .targets
            .iter()
            .enumerate()
            .map(|(position, target)| self.write_target(position, target))
            .collect();
        let (targets, [zone, issued, from, to]) = (targets.join("\n"), self.write_times());

        let original = format!("An invented order, {}", order.reference);
        let case = self.mila.drop_original(&original)?;
        self.mila
            .submit(&case, "", &[("authority", "amtsgericht-berlin")])?;

        let mut fields = vec![
            ("officer", "not-listed"),
            ("reference", &order.reference),
            ("legal_basis", "Regulation (EU) 2023/1543"),
            ("issued_at", &issued),
            ("zone", &zone),
            ("scope.subjects", &targets),
            ("scope.kinds", "phone"),
            ("scope.purpose", "identify"),
            ("scope.from", &from),
            ("scope.to", &to),
            ("offence.label", "sold tickets that never existed"),
            ("offence.code", "other"),
            ("offence.maximum_years", "5"),
            ("case_type", "fraud"),
            ("subject_role", "suspect"),
            ("terms_violation", "true"),
        ];
        fields.extend(order.asks_for_logins.then_some(("scope.kinds", "ip")));
        fields.extend(order.last_address.map(|_| ("scope.last_address", "true")));
        self.mila.submit(&case, "", &fields)?;

        Ok(case)
    }

    /// Follows the page's advice when a jurisdiction has not answered its look-up, as during a
    /// repair.
    fn reload_if_advised(&mut self) -> Result<()> {
        wait_for(|| {
            if !self.mila.page.contains("Reload this page to ask again.") {
                return Ok(Some(()));
            }
            let path = self.mila.path.clone();
            self.mila.load(&path).map(|()| None)
        })
    }

    /// Enters the order on the current page. If several people match a target, the clerk takes the
    /// first, or nobody. The clerk never takes those whose records came after the order.
    fn enter(&mut self) -> Result<Vec<Request>> {
        let order = self.clerk.order;
        self.reload_if_advised()?;
        let offers = self.mila.page.split("<fieldset").filter_map(|group| {
            let mut subjects = order.targets.iter().map(Target::subject);
            let target =
                subjects.find(|subject| group.contains(&format!("have used {subject}. ")))?;
            let first = group.split("<input").nth(1)?;
            let name = attribute(first, "name").filter(|name| name.starts_with("person-"))?;
            Some((target, (name, attribute(first, "value")?)))
        });

        let mut choices = Vec::new();

        // Each jurisdiction offers its own people, and the clerk chooses once for a target.
        for (position, (target, choice)) in BTreeMap::from_iter(offers).into_iter().enumerate() {
            let chooses = !order.is_cautious || position % 2 == 1;
            self.choices.insert(target, chooses);
            choices.extend(chooses.then_some(choice));
        }

        let mut fields = vec![
            ("dual", "both"),
            ("conflict", "none"),
            ("protected", "none"),
        ];
        fields.extend(
            choices
                .iter()
                .map(|(name, person)| (name.as_str(), person.as_str())),
        );

        self.mila.submit("/enter", "", &fields)?;
        let mut links = self.mila.links("/mila/requests/");
        links.push(self.mila.path.clone());

        let mut requests: Vec<Request> = links
            .iter()
            .filter_map(|link| link.strip_prefix("/mila/requests/")?.split_once('/'))
            .filter(|(_, id)| id.len() == 64)
            .map(|(place, id)| Request {
                place: place.to_owned(),
                id: id.to_owned(),
            })
            .collect();
        requests.sort_by(|a, b| a.id.cmp(&b.id));
        requests.dedup_by(|a, b| a.id == b.id);

        let has_nobody =
            !self.choices.is_empty() && self.mila.page.contains("Nothing was entered.");
        ensure!(
            (has_nobody || !requests.is_empty())
                && !self.mila.page.contains("It was not entered here"),
            "the order was not entered: {}",
            self.mila.text()
        );
        Ok(requests)
    }

    /// Signs the statements that a request needs.
    fn vouch(&mut self, request: &Request) -> Result<()> {
        if self.clerk.state_after(request, &["received", "triage"])? == "incomplete" {
            state(&mut self.mila, request, "transcribed")?;
            state(&mut self.noah, request, "confirmed")?;
        }
        Ok(())
    }

    /// Sends a form that a request's page shows once the approvers have released their shares.
    fn submit_when_offered(&mut self, request: &Request, action: &str) -> Result<()> {
        wait_for_form(&mut self.mila, request, action, "")?;
        self.mila.submit(action, "", &[])
    }

    fn open(&mut self, request: &Request) -> Result<Package> {
        self.clerk.state_after(request, &UNRELEASED)?;
        self.submit_when_offered(request, "/answer")?;
        let archive = self
            .mila
            .fetch(&format!("/mila/packages/{}", request.id), None)?
            .body;
        Package::read(self.clerk.order.place(&request.place)?, |name| {
            unzip(&archive, name)
                .with_context(|| format!("the answer has no {name}: {}", self.mila.text()))
        })
    }
}

/// Loads a request's page until it offers a form. It offers none while the approvers are at work.
fn wait_for_form(
    browser: &mut Browser,
    request: &Request,
    action: &str,
    marker: &str,
) -> Result<()> {
    wait_for(|| {
        browser.load(&page(browser, request))?;
        Ok(browser.form(action, marker).map(drop))
    })
    .with_context(|| browser.text())
}

/// Signs a statement about a request.
pub(crate) fn state(browser: &mut Browser, request: &Request, what: &str) -> Result<()> {
    let button = format!("value=\"{what}\"");
    wait_for_form(browser, request, "/state", &button)?;
    browser.submit("/state", &button, &[("what", what)])?;
    browser.sign("/decide")
}

/// Returns a file of a ZIP archive without compression. Its size is 12 bytes before its name.
fn unzip(archive: &[u8], name: &str) -> Option<Vec<u8>> {
    let at = find(archive, name.as_bytes())?;
    let size = u32::from_le_bytes(archive.get(at.checked_sub(12)?..at - 8)?.try_into().ok()?);
    Some(
        archive
            .get(at + name.len()..)?
            .get(..size as usize)?
            .to_vec(),
    )
}
