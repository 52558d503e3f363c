//! An order, and which accounts and records it means.

use std::net::IpAddr;
use std::ops::RangeInclusive;

use anyhow::{Context, Result};

use crate::time::{DAY, MINUTE, Time, Window, iso, long_date, minute, zone};
use crate::timeline::Stage;
use crate::world::{Account, End, Holding, Login, Place, World};

/// A login this close to the order's time may be the one that it means, because clocks differ.
const TOLERANCE: i64 = 2 * MINUTE;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Target {
    /// The id as the court wrote it, which may be misspelt.
    Account(String),
    Number(String),
    /// An address, with one or two uses of it.
    Address {
        address: IpAddr,
        uses: Vec<Use>,
    },
}

/// What an order says about one use of an address.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Use {
    pub(crate) port: Option<u16>,
    /// One second, or a whole minute if the order gives no seconds.
    pub(crate) at: Option<Window>,
}

/// How well a record fits a target, the best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fit {
    Exact,
    /// The login has the order's port, and nearly its time.
    Close,
    /// The connection may have begun earlier, or its port was not stored.
    Possible,
}

/// A record that leads from a target to an account.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Link {
    pub(crate) fit: Fit,
    pub(crate) place: Place,
    pub(crate) stored: Stage,
    /// Whether the provider must have the record, and it lies in the order's very period.
    pub(crate) is_certain: bool,
}

/// Returns a link, and that of its record's late copy if there may be one.
fn with_copy(link: Option<Link>, has_copy: bool) -> Vec<Link> {
    match link {
        Some(link) if has_copy => {
            let copy = Link {
                stored: Stage::Late,
                is_certain: false,
                ..link
            };
            vec![link, copy]
        }
        link => Vec::from_iter(link),
    }
}

impl Use {
    /// Returns how well a login from the address fits. One with another port does not fit at all,
    /// and neither does one from long after the order's time.
    fn fit(self, login: &Login) -> Option<Fit> {
        let earliest = login.at - login.clock_error;
        let latest = login.at + login.clock_error;
        let (after, before) = self
            .at
            .map_or((0, 0), |at| (earliest - (at.to - 1), at.from - latest));
        let has_port = self.port.is_some() && self.port == login.port;
        if after > TOLERANCE || self.port.is_some() && login.port.is_some() && !has_port {
            return None;
        }
        Some(match after.max(before) {
            ..=0 if has_port || self.port.is_none() => Fit::Exact,
            ..=TOLERANCE if has_port => Fit::Close,
            _ => Fit::Possible,
        })
    }
}

impl Target {
    /// Returns the target as a signed order and a letter name it.
    pub(crate) fn subject(&self) -> String {
        match self {
            Self::Account(text) | Self::Number(text) => text.clone(),
            Self::Address { address, .. } => address.to_string(),
        }
    }

    pub(crate) fn needs_search(&self) -> bool {
        !matches!(self, Self::Account(_))
    }

    /// Returns the uses of an address. Any other target has one use, without a port or a time.
    pub(crate) fn uses(&self) -> &[Use] {
        match self {
            Self::Address { uses, .. } => uses,
            _ => &[Use {
                port: None,
                at: None,
            }],
        }
    }
}

/// The choice of the last address in place of a period.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LastAddress {
    /// The end of the day, if the order has only a date. It is then issued at the day's start.
    pub(crate) day_end: Option<Time>,
}

/// An account in one jurisdiction. A search cannot recognise it in another one.
pub(crate) type Candidate<'a> = (&'a Account, Place);

#[derive(Clone, Debug)]
pub(crate) struct Order {
    pub(crate) reference: String,
    /// The start of the day, if the order has only a date.
    pub(crate) issued_at: Time,
    /// How far the court's clock is ahead of UTC.
    pub(crate) offset: i64,
    /// The court's state.
    pub(crate) forum: Place,
    /// The jurisdictions that disclose to that court.
    pub(crate) places: &'static [Place],
    /// The jurisdictions that carry out the order's search. The reviewers of the others refuse it.
    pub(crate) searched: &'static [Place],
    pub(crate) targets: Vec<Target>,
    pub(crate) asks_for_logins: bool,
    pub(crate) window: Window,
    /// The order has no period, and asks for the current number. `window` is then the present.
    pub(crate) is_current: bool,
    pub(crate) last_address: Option<LastAddress>,
    /// The order was answered in [`Stage::Late`], and its court has sent it again.
    pub(crate) is_repeated: bool,
    /// The order came on paper, and a clerk types it into the console.
    pub(crate) is_typed: bool,
    /// The court gets a partial answer, and the reviewers then refuse the order.
    pub(crate) is_refused: bool,
    /// If several people fit a target, the clerk of a typed order chooses the first only for every
    /// second such target, and otherwise nobody.
    pub(crate) is_cautious: bool,
}

impl Order {
    pub(crate) fn has_only_date(&self) -> bool {
        (self.issued_at + self.offset) % DAY == 0
    }

    /// Returns the date that the order bears, as a letter writes it.
    pub(crate) fn date(&self) -> String {
        long_date(self.issued_at + self.offset)
    }

    /// Writes the time of issue on the court's clock.
    pub(crate) fn issued(&self) -> String {
        iso(self.issued_at + self.offset).replace('Z', &zone(self.offset))
    }

    /// Returns the words for a time since the issue. An order with only a date must not be given a
    /// time.
    pub(crate) fn since_issue(&self) -> String {
        if self.has_only_date() {
            return format!("on or after the order's date ({})", self.date());
        }
        let time = iso(self.issued_at).replace('T', " ").replace('Z', " UTC");
        format!("after the order was issued ({time})")
    }

    /// Returns the order as its court sends it again. Without a period, it keeps the time during
    /// which it was first `entered`.
    pub(crate) fn repeat(&self, entered: Window) -> Self {
        Self {
            window: if self.is_current {
                entered
            } else {
                self.window
            },
            is_repeated: true,
            ..self.clone()
        }
    }

    /// Returns whether this repeats an order without a period, and somebody has got one of its
    /// numbers since the first entry.
    pub(crate) fn has_later_holder(&self, world: &World) -> bool {
        let is_named = |number: &str| self.targets.iter().any(|target| target.subject() == number);
        let mut holdings = world.accounts.iter().flat_map(|account| &account.holdings);

        self.is_repeated
            && self.is_current
            && holdings.any(|holding| is_named(&holding.number) && self.window.to < holding.start())
    }

    /// Returns whether a letter may give this minute as that of the current number.
    pub(crate) fn is_present(&self, world: &World, stated: Time) -> bool {
        if self.is_repeated {
            return self.window.widened().contains(stated);
        }
        world.during(Stage::Orders).contains(stated)
    }

    pub(crate) fn is_history(&self) -> bool {
        self.asks_for_logins && self.window.to - self.window.from > 60 * MINUTE
    }

    pub(crate) fn needs_search(&self) -> bool {
        self.targets.iter().any(Target::needs_search)
    }

    /// Returns whether the order needs a search that can find nobody.
    pub(crate) fn has_empty_search(&self, world: &World) -> bool {
        let mut searched = self.targets.iter().filter(|target| target.needs_search());
        self.needs_search() && searched.all(|target| self.possible(world, target).is_empty())
    }

    pub(crate) fn has_refused_search(&self, target: &Target) -> bool {
        target.needs_search() && self.searched != self.places
    }

    /// Returns the target that a letter names in this way. It may write a UUID as it is stored.
    pub(crate) fn target(&self, subject: &str) -> Result<&Target> {
        self.targets
            .iter()
            .find(|target| target.subject().eq_ignore_ascii_case(subject))
            .with_context(|| format!("the order does not name {subject}"))
    }

    /// Returns the jurisdiction that a letter names, which must be one that answers the court.
    pub(crate) fn place(&self, code: &str) -> Result<Place> {
        let mut places = self.places.iter().copied();
        places
            .find(|place| *place == code)
            .with_context(|| format!("{code} does not answer this court"))
    }

    /// Returns whether the order names the account itself.
    pub(crate) fn names(&self, account: &Account) -> bool {
        self.targets.iter().any(|target| matches!(target, Target::Account(name) if name.eq_ignore_ascii_case(&account.name)))
    }

    /// Returns whether the order has an address with neither a time nor a period.
    pub(crate) fn lacks_time(&self) -> bool {
        self.is_current
            && self.targets.iter().any(|target| {
                matches!(target, Target::Address { uses, .. } if uses.iter().any(|used| used.at.is_none()))
            })
    }

    /// Returns the period that the order means for a target. Without a period of its own, an
    /// address has that of its times.
    pub(crate) fn window_of(&self, target: &Target) -> Window {
        let times = target.uses().iter().filter_map(|used| used.at);
        let from = times.clone().map(|at| at.from);
        let to = times.map(|at| at.to);
        match from.min().zip(to.max()) {
            Some((from, to)) if self.is_current => Window {
                from: from - TOLERANCE,
                to: to + TOLERANCE,
            },
            _ => self.window,
        }
    }

    /// Returns the last minute in which the last address can have been used. Nobody logs in while
    /// the clerks work.
    pub(crate) fn cut_off(&self, world: &World) -> Option<Time> {
        Some(match self.last_address?.day_end {
            Some(end) => (end - MINUTE).min(world.during(Stage::Orders).from),
            None => minute(self.issued_at),
        })
    }

    /// Returns whether a letter may give this minute as the cut-off.
    pub(crate) fn is_cut_off(&self, world: &World, stated: Time) -> bool {
        let entered = world.during(Stage::Orders);
        self.cut_off(world).is_some_and(|cut_off| {
            stated == cut_off || entered.contains(cut_off) && entered.contains(stated)
        })
    }

    /// Returns the period in which the order asks for logins.
    pub(crate) fn login_window(&self, world: &World) -> Window {
        self.cut_off(world).map_or(self.window, |last| Window {
            from: 0,
            to: last + MINUTE,
        })
    }

    /// Returns the logins that take the place of this one as the last address, if the provider has
    /// them. Only the jurisdictions that answer the court count, and an account that a search found
    /// is known only in that jurisdiction.
    pub(crate) fn later_logins<'a>(
        &self,
        world: &World,
        account: &'a Account,
        login: &Login,
    ) -> Vec<&'a Login> {
        let is_later = |later: &&Login| {
            self.last_address.is_some()
                && minute(login.at) < minute(later.at)
                && self.login_window(world).contains(later.at)
                && self.places.contains(&later.place)
                && (later.place == login.place || self.names(account))
        };
        account.logins.iter().filter(is_later).collect()
    }

    /// Returns whether the order's period has the login, and the provider must have it.
    pub(crate) fn covers(&self, world: &World, account: &Account, login: &Login) -> bool {
        self.asks_for_logins
            && self.login_window(world).contains(login.at)
            && world.must_keep_login(account, login)
    }

    fn candidates<'a>(&self, world: &'a World) -> impl Iterator<Item = Candidate<'a>> {
        let places = self.places;
        world
            .accounts
            .iter()
            .flat_map(move |account| places.iter().map(move |place| (account, *place)))
    }

    /// Returns how many accounts had a target in any of `places`, with any port and at any time of
    /// the period: from those whose records the provider must have, to those whose records it may
    /// have.
    pub(crate) fn users(
        &self,
        world: &World,
        target: &Target,
        places: &[Place],
    ) -> RangeInclusive<usize> {
        let count = |is_certain: bool| {
            let has_link = |account: &&Account| {
                self.links(world, account, target, Use::default())
                    .into_iter()
                    .any(|link| places.contains(&link.place) && (link.is_certain || !is_certain))
            };
            world.accounts.iter().filter(has_link).count()
        };
        count(true)..=count(false)
    }

    /// Returns whether two jurisdictions may have records of a number or an address.
    pub(crate) fn is_in_two_places(&self, world: &World, target: &Target) -> bool {
        let has_users = |place: &&Place| *self.users(world, target, &[**place]).end() > 0;
        self.places.iter().filter(has_users).count() > 1
    }

    /// Returns whether one account certainly had a target in two jurisdictions.
    pub(crate) fn has_user_in_two_places(&self, world: &World, target: &Target) -> bool {
        let count = |places: &[Place]| *self.users(world, target, places).start();
        count(self.places) < self.places.chunks(1).map(count).sum::<usize>()
    }

    /// Returns the accounts that an answer may name for a target.
    pub(crate) fn possible<'a>(&self, world: &'a World, target: &Target) -> Vec<Candidate<'a>> {
        self.matching(world, target, false)
    }

    /// Returns the accounts of a target whose matching records the provider must still have.
    pub(crate) fn certain<'a>(&self, world: &'a World, target: &Target) -> Vec<Candidate<'a>> {
        self.matching(world, target, true)
    }

    /// Returns how many accounts in a jurisdiction fit a target best.
    pub(crate) fn fits(
        &self,
        world: &World,
        target: &Target,
        place: Place,
    ) -> RangeInclusive<usize> {
        let count = |all: Vec<Candidate<'_>>| all.iter().filter(|(_, at)| *at == place).count();
        count(self.certain(world, target))..=count(self.possible(world, target))
    }

    /// Returns whether a target certainly fits too many accounts to name one by default. The
    /// holders of a number may follow one another across jurisdictions.
    pub(crate) fn is_shared(&self, world: &World, target: &Target) -> bool {
        let mut places = self.places.iter();
        match target {
            // Each use can have its own user.
            Target::Address { address, uses } => uses.iter().any(|used| {
                let address = *address;
                let uses = vec![*used];
                self.certain(world, &Target::Address { address, uses })
                    .len()
                    > 1
            }),
            _ => places.any(|place| *self.fits(world, target, place).start() > 1),
        }
    }

    /// Returns whether the records of a stage were stored after the order, or may be forged.
    pub(crate) fn doubts(&self, world: &World, stage: Stage) -> bool {
        stage == Stage::Theft || world.during(stage).from > self.issued_at
    }

    /// Returns whether the order names a holding's number, and was issued while the provider knew
    /// of the holding but not of its end. The end must then not rule the account out.
    pub(crate) fn ignores_end(&self, world: &World, holding: &Holding) -> bool {
        holding.has_late_end
            && self.doubts(world, Stage::Late)
            && self
                .targets
                .contains(&Target::Number(holding.number.clone()))
    }

    /// Returns whether a number of the account ended before the period, according to a report that
    /// was stored after the order.
    pub(crate) fn has_late_end(&self, world: &World, account: &Account) -> bool {
        let mut holdings = account.holdings.iter();
        self.doubts(world, Stage::Late)
            && holdings.any(|holding| holding.has_late_end && holding.until() <= self.window.from)
    }

    /// Works like [`Self::has_late_end`], but also counts a confirmation abroad that the thief has
    /// sent, or of which only a late copy may be left.
    pub(crate) fn has_late_move(&self, world: &World, account: &Account) -> bool {
        let is_forged =
            |holding: &Holding| holding.forged_move.is_some_and(|at| at < self.window.from);
        let precedes_theft = self.issued_at < world.during(Stage::Theft).from;
        let has_copy = |holding: &Holding| {
            let mut times = holding.confirmations.iter();
            times.any(|at| {
                *at < self.window.from && world.may_be_copy(account, holding.place, false, *at)
            })
        };
        self.has_late_end(world, account)
            || (self.doubts(world, Stage::Late) && account.holdings.iter().any(has_copy))
            || (precedes_theft && account.holdings.iter().any(is_forged))
    }

    /// Returns the records that lead to an account from a number, or from one use of an address.
    pub(crate) fn links(
        &self,
        world: &World,
        account: &Account,
        target: &Target,
        used: Use,
    ) -> Vec<Link> {
        let of_holding = |holding: &Holding| {
            let is_kept = world.must_keep_holding(account, holding);
            let mut holding = holding.clone();
            if holding.has_late_end && self.doubts(world, Stage::Late) {
                holding.end = End::Open;
            }

            let holding = &holding;
            let is_replaced =
                world.shows_takeover(holding, self.searched, self.window.from, self.issued_at);

            // A record from after the order does not displace an earlier one.
            let is_lost = holding.lost_at() <= self.window.from
                && !world
                    .accounts
                    .iter()
                    .flat_map(|other| &other.holdings)
                    .any(|next| {
                        holding.end == End::Unreported(next.start())
                            && next.number == holding.number
                            && self.searched.contains(&next.place)
                            && self.doubts(world, next.stored)
                            && !self.doubts(world, holding.stored)
                    });

            (world.may_overlap(account, holding, self.window) && !is_replaced).then(|| Link {
                fit: Fit::Exact,
                place: holding.place,
                stored: holding.stored,
                is_certain: holding.overlaps(self.window) && !is_lost && is_kept,
            })
        };

        let window = self.window_of(target);
        let of_login = |login: &Login| {
            Some(Link {
                fit: used.fit(login)?,
                place: login.place,
                stored: login.stored,
                is_certain: window.contains(login.at) && world.must_keep_login(account, login),
            })
        };

        match target {
            Target::Account(_) => Vec::new(),
            Target::Number(number) => account
                .holdings
                .iter()
                .filter(|holding| {
                    holding.number == *number && self.searched.contains(&holding.place)
                })
                .flat_map(|holding| {
                    let mut times = holding.confirmations.iter();
                    let has_copy =
                        times.any(|at| world.may_be_copy(account, holding.place, false, *at));
                    with_copy(of_holding(holding), has_copy)
                })
                .collect(),
            Target::Address { address, .. } => account
                .logins
                .iter()
                .filter(|login| login.address == *address && self.searched.contains(&login.place))
                .filter(|login| window.widened().contains(login.at))
                .flat_map(|login| {
                    let has_copy = world.may_have_copy(account, login.place, true, login.at);
                    with_copy(of_login(login), has_copy)
                })
                .collect(),
        }
    }

    /// Returns the records that lead to an account from a target, in any of its uses.
    pub(crate) fn all_links(&self, world: &World, account: &Account, target: &Target) -> Vec<Link> {
        target
            .uses()
            .iter()
            .flat_map(|used| self.links(world, account, target, *used))
            .collect()
    }

    /// Returns the accounts that fit a target best. With `is_certain`, they do so whichever records
    /// the provider still has. Otherwise they may do so.
    fn matching<'a>(
        &self,
        world: &'a World,
        target: &Target,
        is_certain: bool,
    ) -> Vec<Candidate<'a>> {
        let rank = |(account, place): Candidate<'_>, used: Use, is_certain: bool| {
            self.links(world, account, target, used)
                .into_iter()
                .filter(|link| link.place == place && (link.is_certain || !is_certain))
                .map(|link| (self.doubts(world, link.stored), link.fit))
                .min()
        };

        let matches = |&(account, place): &Candidate<'_>| {
            if let Target::Account(name) = target {
                return name.eq_ignore_ascii_case(&account.name);
            }

            target.uses().iter().any(|used| {
                rank((account, place), *used, is_certain).is_some_and(|own| {
                    self.candidates(world).all(|other| {
                        (&other.0.name, other.1) == (&account.name, place)
                            || rank(other, *used, !is_certain).is_none_or(|best| own <= best)
                    })
                })
            })
        };

        self.candidates(world).filter(matches).collect()
    }

    /// Returns whether a target means exactly one account, so that no clerk may have to choose.
    pub(crate) fn is_clear(&self, world: &World, target: &Target) -> bool {
        let certain = self.certain(world, target);
        let possible = self.possible(world, target);
        possible.len() == 1
            && certain.iter().any(|(account, _)| {
                self.all_links(world, account, target)
                    .into_iter()
                    .any(|link| {
                        link.is_certain
                            && link.fit < Fit::Possible
                            && !self.doubts(world, link.stored)
                    })
            })
    }

    pub(crate) fn describe(&self) -> String {
        let form = if self.is_typed { "typed" } else { "signed" };
        let again = if self.is_repeated { "repeated " } else { "" };
        let kinds = match (self.last_address, self.asks_for_logins, self.is_current) {
            (Some(last), ..) => &format!("current numbers and {last:?}"),
            (None, true, _) => "numbers and logins",
            (None, false, true) => "current numbers",
            (None, false, false) => "numbers",
        };
        let from = iso(self.window.from);
        let to = iso(self.window.to);
        format!(
            "{again}{form} order {} from {} for {kinds}, {from} until before {to}, issued at {}",
            self.reference,
            self.forum,
            self.issued()
        )
    }
}
