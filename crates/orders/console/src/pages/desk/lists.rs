//! Provides the choices in the order form from the desk's register and policies, and derives the
//! fields that follow from a choice so that the clerk need not type them.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_api::desk::{AuthorityCard, AuthorityCards, PolicyText};
use bailiwick_envelope::ticket::DRILL;
use bailiwick_order_files::Draft;
use bailiwick_policy::law::{CategoryTerms, Instrument};
use bailiwick_policy::vocabulary::{DataCategory, Extent};
use bailiwick_policy::{Law, Policy};
use bailiwick_types::limits::REQUEST_LIFETIME;
use bailiwick_types::{Jurisdiction, Name, Timestamp};

use super::authority_search::{self, SEARCHES};
use super::draft::OrderDraft;
use crate::page_error::PageError;
use crate::pages::case::facts::NOT_LISTED;
use crate::pages::cases::query;
use crate::visit::Visit;

/// The size up to which the form lists the whole register.
const SMALL_REGISTER: &str = "50";

/// The registered authorities, and the policy of the state that issued an order.
#[derive(Default)]
pub(super) struct Lists {
    /// All authorities of a small register. Of a large one, it has at least those that the order
    /// names.
    pub(super) authorities: Vec<AuthorityCard>,
    /// For a large register, the matches that each field with an authority offers.
    pub(super) matches: Option<BTreeMap<&'static str, Vec<AuthorityCard>>>,
    /// The issuing state's policy, or `None` if the state is not known yet or the desk has no
    /// policy for it.
    pub(super) policy: Option<Policy>,
    /// The issuing state. It may have no policy of its own, so that `policy` is that of a
    /// jurisdiction which admits its European orders.
    pub(super) forum: Option<Jurisdiction>,
}

/// Fetches a state's policy from the desk.
pub(super) async fn policy(
    visit: &Visit,
    jurisdiction: Jurisdiction,
) -> Result<Option<Policy>, PageError> {
    match visit
        .get::<PolicyText>(&format!("/v1/policies/{jurisdiction}"))
        .await
    {
        Err(PageError::NotFound) => Ok(None),
        read => Ok(Policy::parse(&read?.text).ok()),
    }
}

impl Lists {
    /// Fetches the register and the issuing state's policy from the desk.
    pub(super) async fn read(visit: &Visit, draft: &OrderDraft) -> Result<Self, PageError> {
        let status = draft.status_with(&Self::default());
        let named = query(&[
            ("limit", SMALL_REGISTER),
            ("authority", status.authority().unwrap_or_default()),
            (
                "validator",
                status.id("validator.authority").unwrap_or_default(),
            ),
        ]);
        let cards: AuthorityCards = visit.get(&format!("/v1/register{named}")).await?;
        visit.console.add_titles(&cards.authorities);

        let mut lists = Self {
            authorities: cards.authorities,
            matches: cards.more.then(BTreeMap::new),
            policy: None,
            forum: None,
        };
        if let Some(matches) = &mut lists.matches {
            for (key, search) in SEARCHES {
                let words = draft.typed_text(search).unwrap_or_default();
                matches.insert(key, authority_search::find(visit, words).await?);
            }
        }

        if let Some(forum) = draft.status_with(&lists).forum() {
            lists.policy = policy(visit, forum).await?;
            lists.forum = Some(forum);
        }

        Ok(lists)
    }

    pub(super) fn law(&self) -> Option<&Law> {
        self.policy.as_ref()?.law()
    }

    pub(super) fn authority(&self, name: Option<&str>) -> Option<&AuthorityCard> {
        self.authorities
            .iter()
            .find(|card| Some(card.authority.as_str()) == name)
    }

    /// Returns the authorities that the field `key` offers, if its value is `chosen`.
    pub(super) fn offered(&self, key: &str, chosen: Option<&str>) -> Vec<&AuthorityCard> {
        let Some(matches) = &self.matches else {
            return self.authorities.iter().collect();
        };
        let others = matches
            .get(key)
            .into_iter()
            .flatten()
            .filter(|card| Some(card.authority.as_str()) != chosen);
        self.authority(chosen).into_iter().chain(others).collect()
    }

    /// Returns the issuing state's instruments, except those for drills and for users' own requests.
    pub(super) fn instruments(&self) -> impl Iterator<Item = (&Name, &Instrument)> {
        self.law()
            .into_iter()
            .flat_map(|law| &law.instruments)
            .filter(|(name, instrument)| name.as_str() != DRILL && instrument.offices.is_empty())
            .filter(|(name, _)| {
                let known = self.policy.as_ref().zip(self.forum);
                known.is_none_or(|(policy, forum)| policy.sets_terms_for(forum, Some(name)))
            })
    }

    pub(super) fn instrument(&self, name: Option<&str>) -> Option<&Instrument> {
        self.instruments()
            .find(|(known, _)| Some(known.as_str()) == name)
            .map(|(_, instrument)| instrument)
    }

    /// Returns the laws of all instruments, because the clerk chooses both in the same step.
    pub(super) fn laws(&self) -> BTreeSet<&String> {
        self.instruments()
            .flat_map(|(_, instrument)| &instrument.legal_bases)
            .collect()
    }

    /// Returns the terms of the order's instrument for each category of data.
    pub(super) fn terms(&self, order: &Draft) -> impl Iterator<Item = &CategoryTerms> + use<'_> {
        let instrument = self.instrument(order.value("instrument"));
        DataCategory::ALL
            .iter()
            .filter_map(move |category| instrument?.terms(*category))
    }

    /// Fills in the order's fields that follow from the others. An authority's state and role are
    /// taken from the register, even if the order says otherwise.
    pub(super) fn complete(&self, order: Draft) -> Draft {
        let mut known = Draft::default();
        if let Some(card) = self.authority(order.value("authority")) {
            imply(&mut known, "forum", card.forum);
            imply(&mut known, "issuer", &card.kind);
        }
        if let Some(card) = self.authority(order.value("validator.authority")) {
            imply(&mut known, "validator.kind", &card.kind);
        }

        let mut usual = Draft::default();
        imply(&mut usual, "priority", "routine");
        if self
            .authority(order.value("authority"))
            .is_some_and(|card| card.officers.is_empty())
        {
            imply(&mut usual, "officer", NOT_LISTED);
        }

        if let [(only, _)] = self.instruments().collect::<Vec<_>>()[..] {
            imply(&mut usual, "instrument", only);
        }

        if self
            .law()
            .is_some_and(|law| !law.safeguards.require_terms_violation)
        {
            imply(&mut usual, "terms_violation", false);
        }

        if let Some(issued) = order
            .value("issued_at")
            .and_then(|at| Timestamp::parse_rfc3339(at).ok())
        {
            imply(&mut usual, "valid_from", issued);
            imply(&mut usual, "valid_until", issued.plus(REQUEST_LIFETIME));
        }

        if asks_for_numbers_only(&order) {
            imply(&mut usual, "scope.purpose", "identify");
            if order
                .value("scope.from")
                .or(order.value("scope.to"))
                .is_none()
                && order.extent() == Extent::Stated
            {
                usual = usual.without_period();
            }
        }

        let order = usual.with(&order).with(&known);
        match self.instrument(order.value("instrument")) {
            Some(instrument) => order.under_laws(&instrument.legal_bases),
            None => order,
        }
    }
}

pub(super) fn asks_for_numbers_only(order: &Draft) -> bool {
    order.texts("scope.kinds") == ["phone"]
}

/// Sets a field of a draft order that follows from other fields. An invalid value is left out, and
/// the form then asks the clerk for it.
pub(super) fn imply(draft: &mut Draft, key: &str, value: impl ToString) {
    let _ = draft.set(key, &value.to_string());
}
