//! The test's own counts. They follow docs/auditors/reports.md, and use none of the product's
//! counting.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_policy::vocabulary::CaseType;
use bailiwick_types::{Quarter, Timestamp};

/// The issuing states, with their names and their scopes in the yearly sheet.
pub const STATES: [(&str, &str, Option<&str>); 4] = [
    ("FR", "France", Some("FR")),
    ("DE", "Germany", Some("DE")),
    ("GR", "Greece", Some("EL")),
    ("US", "United States", None),
];

/// Something that the quarterly report counts.
pub enum Fact {
    /// The column of this name grows by one.
    Event(&'static str),
    /// The number of open cases in the column of this name changes.
    Open(&'static str, i64),
    Refusal(&'static str),
    /// The subjects and the number of records of a disclosure.
    Disclosure(Vec<u8>, usize),
    /// The seconds from the entry until the order was found genuine.
    TimeToAuthenticate(u64),
    /// The seconds from the entry until the approval or refusal.
    TimeToDecide(u64),
}

/// An order as the yearly sheet should see it.
pub struct YearlyOrder {
    /// The scope of its state, if a member state's authority sent it.
    pub scope: Option<&'static str>,
    pub received_at: Timestamp,
    pub case_type: Option<CaseType>,
    pub seconds_to_inform: Option<u64>,
    pub seconds_to_answer: Option<u64>,
}

#[derive(Default)]
pub struct Model {
    /// Each fact with its time and its row: the state, instrument, category and priority.
    pub facts: Vec<(Timestamp, String, Fact)>,
    pub orders: Vec<YearlyOrder>,
}

impl Model {
    fn facts_in(&self, quarter: Quarter) -> impl Iterator<Item = (&str, &Fact)> {
        self.facts
            .iter()
            .filter(move |(at, ..)| (quarter.begin()..quarter.end()).contains(at))
            .map(|(_, class, fact)| (class.as_str(), fact))
    }

    fn open_at_end(&self, quarter: Quarter, class: &str, column: &str) -> i64 {
        let change = |(at, of, fact): &(Timestamp, String, Fact)| match fact {
            Fact::Open(name, change) if *name == column && of == class && *at < quarter.end() => {
                *change
            }
            _ => 0,
        };
        self.facts.iter().map(change).sum()
    }

    /// Returns the rows of a quarter: those in which something happened, or is still open.
    pub fn classes(&self, quarter: Quarter) -> BTreeSet<String> {
        let all: BTreeSet<&str> = self
            .facts
            .iter()
            .map(|(_, class, _)| class.as_str())
            .collect();
        let open = all.into_iter().filter(|class| {
            ["pending_end", "gagged_end", "preservation_active_end"]
                .iter()
                .any(|column| self.open_at_end(quarter, class, column) > 0)
        });
        let active = self.facts_in(quarter).map(|(class, _)| class);
        active.chain(open).map(str::to_owned).collect()
    }

    /// Returns a cell of `report.csv`.
    pub fn cell(&self, quarter: Quarter, class: &str, column: &str) -> String {
        let mut events = 0;
        let mut refusals: BTreeMap<&str, usize> = BTreeMap::new();
        let [mut disclosures, mut users, mut records] = [0; 3];
        let [mut to_authenticate, mut to_decide] = [Vec::new(), Vec::new()];
        for (_, fact) in self.facts_in(quarter).filter(|(of, _)| *of == class) {
            match fact {
                Fact::Event(name) => events += usize::from(*name == column),
                Fact::Open(..) => {}
                Fact::Refusal(code) => *refusals.entry(code).or_default() += 1,
                Fact::Disclosure(subjects, count) => {
                    disclosures += 1;
                    users += subjects.len();
                    records += count;
                }
                Fact::TimeToAuthenticate(seconds) => to_authenticate.push(*seconds),
                Fact::TimeToDecide(seconds) => to_decide.push(*seconds),
            }
        }

        let refused = |code: &str| refusals.get(code).copied().unwrap_or(0);
        match column {
            "pending_end" | "gagged_end" | "preservation_active_end" => {
                self.open_at_end(quarter, class, column).to_string()
            }
            "refused" => refusals.values().sum::<usize>().to_string(),
            "refused_by_code" => {
                let codes = [
                    "authenticity",
                    "not_reachable_use_mla",
                    "press_or_expression",
                    "political_offence",
                ];
                let codes = codes.into_iter().filter(|code| refused(code) > 0);
                Vec::from_iter(codes.map(|code| format!("{code}:{}", refused(code)))).join(" ")
            }
            "fraud_detected" => refused("authenticity").to_string(),
            "referred_to_mla" => refused("not_reachable_use_mla").to_string(),
            "affected_users_sum" | "records_disclosed" if (1..10).contains(&disclosures) => {
                String::new()
            }
            "affected_users_sum" => users.to_string(),
            "records_disclosed" => records.to_string(),
            "affected_users_distinct" if disclosures > 0 => String::new(),
            "median_hours_ack" => percentile(&to_authenticate, 50),
            "median_hours_decide" => percentile(&to_decide, 50),
            "p95_hours_decide" => percentile(&to_decide, 95),
            _ => events.to_string(),
        }
    }

    /// Returns the rows of `short.csv`.
    pub fn countries(&self, quarter: Quarter) -> Vec<Vec<String>> {
        let classes = self.classes(quarter);
        let row = |(code, name, _): (&str, &str, _)| {
            let mut fulfilled = 0;
            let mut users: Vec<u8> = Vec::new();
            for (class, fact) in self.facts_in(quarter) {
                if let Fact::Disclosure(subjects, _) = fact
                    && class.starts_with(code)
                    && !class.contains("drill")
                {
                    fulfilled += 1;
                    users.extend(subjects);
                }
            }

            let distinct = BTreeSet::from_iter(&users).len();
            let users = if distinct < 10 { users.len() } else { distinct };
            vec![
                name.to_owned(),
                quarter.to_string(),
                format!("{fulfilled}"),
                users.to_string(),
            ]
        };

        STATES
            .into_iter()
            .filter(|(code, ..)| classes.iter().any(|class| class.starts_with(code)))
            .map(row)
            .collect()
    }

    fn orders_of(&self, year: u32) -> impl Iterator<Item = &YearlyOrder> {
        let start = format!("{year}-");
        self.orders.iter().filter(move |order| {
            order.scope.is_some() && order.received_at.to_string().starts_with(&start)
        })
    }

    /// Returns the scopes of the yearly sheet's blocks.
    pub fn scopes(&self, year: u32) -> Vec<&'static str> {
        let states: BTreeSet<&str> = self
            .orders_of(year)
            .filter_map(|order| order.scope)
            .collect();
        std::iter::once("TOTAL").chain(states).collect()
    }

    /// Returns the columns K to M of a block's row, which has a number from 1 to 91.
    pub fn yearly_figures(&self, year: u32, scope: &str, row: usize) -> [String; 3] {
        let orders: Vec<&YearlyOrder> = self
            .orders_of(year)
            .filter(|order| scope == "TOTAL" || order.scope == Some(scope))
            .filter(|order| row == 1 || template_rows(order.case_type).contains(&row))
            .collect();

        [
            orders.len().to_string(),
            median(
                orders
                    .iter()
                    .filter_map(|order| order.seconds_to_inform)
                    .collect(),
            ),
            median(
                orders
                    .iter()
                    .filter_map(|order| order.seconds_to_answer)
                    .collect(),
            ),
        ]
    }

    /// Returns the numbers with which the columns R to T end.
    pub fn yearly_context(&self, year: u32) -> [usize; 3] {
        let orders = || self.orders_of(year);
        [
            orders().filter(|order| order.case_type.is_none()).count(),
            orders().filter_map(|order| order.seconds_to_inform).count(),
            orders().filter_map(|order| order.seconds_to_answer).count(),
        ]
    }
}

/// Returns the template's rows for the category and the keyword of a type of case. The match has no
/// wildcard, so that a new type needs a decision.
fn template_rows(case_type: Option<CaseType>) -> [usize; 2] {
    use CaseType as Type;
    match case_type.unwrap_or(Type::NotSpecified) {
        Type::Harassment => [13, 20],
        Type::Cybercrime => [30, 35],
        Type::Defamation => [36, 37],
        Type::HateSpeech => [36, 39],
        Type::ChildExploitation => [54, 60],
        Type::Terrorism | Type::MissingPerson | Type::Other => [61, 66],
        Type::Fraud | Type::MoneyLaundering | Type::Corruption | Type::Theft => [67, 74],
        Type::Drugs => [80, 81],
        Type::HumanTrafficking => [84, 88],
        Type::SexualAbuse | Type::Violence => [84, 90],
        Type::NotSpecified => [91, 91],
    }
}

/// Returns the shortest of the times that `percent` of them do not exceed, in hours rounded down.
fn percentile(seconds: &[u64], percent: usize) -> String {
    let is_enough = |limit: &&u64| {
        seconds.iter().filter(|time| time <= limit).count() * 100 >= seconds.len() * percent
    };
    let time = seconds.iter().filter(is_enough).min();
    time.map_or_else(String::new, |time| {
        format!("{}.{}", time / 3600, time % 3600 / 360)
    })
}

/// Returns the median in hours, to the nearest tenth.
fn median(mut seconds: Vec<u64>) -> String {
    seconds.sort_unstable();
    let mut middle = &seconds[..];
    while let [_, inner @ .., _] = middle
        && !inner.is_empty()
    {
        middle = inner;
    }
    if middle.is_empty() {
        return String::new();
    }
    let mean = middle.iter().sum::<u64>() as f64 / middle.len() as f64;
    format!("{:.1}", (mean / 360.0).round() / 10.0)
}
