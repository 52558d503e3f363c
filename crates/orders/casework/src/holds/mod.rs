//! Holds, which preserve records from deletion: making the order, reading a hold, and the steps
//! that people sign.
//!
//! The intake desk and the command line make their holds here. A hold discloses nothing.

pub mod cases;
pub mod confirmation;
pub mod coverage;
pub mod found;
pub mod named;

use std::time::Duration;

use bailiwick_api::hold::{HoldStep, HoldView};
use bailiwick_client::holds::{decide_hold, hold, read_hold, read_holds};
use bailiwick_client::intake::scope_line;
use bailiwick_client::{Cluster, now};
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::hold::{HoldAction, HoldDecision, HoldOrder, HoldStatement};
use bailiwick_envelope::letter_case::all_spellings;
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_service::failure::OrFail;
use bailiwick_threshold::{PseudonymKey, pseudonym};
use bailiwick_types::{Category, Digest, HoldId, Jurisdiction, Name, SubjectPseudonym, Timestamp};
use named::{HoldName, resolve_hold};

use crate::custody;

/// The scope, justification and duration of a new hold.
#[derive(Clone, Debug)]
pub struct NewHold<'a> {
    /// The account ids, without the mark of an order. Every spelling of each is covered.
    pub accounts: &'a [String],
    /// The kinds of record; empty for all kinds.
    pub kinds: &'a [Category],
    /// The start of the records to preserve.
    pub from: Timestamp,
    /// The end of the records to preserve.
    pub to: Timestamp,
    /// The order or the moderation case that asks for the hold.
    pub origin: &'a HoldOrigin,
    /// The name that stands for the authority if the origin is a moderation case.
    pub service: &'a Name,
    /// The law or finding that justifies the hold.
    pub basis: &'a str,
    /// The person or service that enters it.
    pub entered_by: &'a Name,
    /// When it begins.
    pub placed_at: Timestamp,
    /// How many days it lasts.
    pub days: u32,
}

impl NewHold<'_> {
    /// Builds the `HoldOrder` that places this hold in one jurisdiction, using that jurisdiction's
    /// pseudonym key.
    pub fn order(
        &self,
        jurisdiction: Jurisdiction,
        key: &PseudonymKey,
        salt: [u8; 32],
    ) -> HoldOrder {
        self.order_with(jurisdiction, key, &[], salt)
    }

    /// Works like [`Self::order`], and also covers the `people` whom a search has found.
    pub fn order_with(
        &self,
        jurisdiction: Jurisdiction,
        key: &PseudonymKey,
        people: &[SubjectPseudonym],
        mut salt: [u8; 32],
    ) -> HoldOrder {
        let kinds = if self.kinds.is_empty() {
            &Category::ALL[..]
        } else {
            self.kinds
        };

        let mut scope: Vec<_> = self
            .accounts
            .iter()
            .flat_map(|account| all_spellings(account))
            .map(|account| pseudonym(key, &account))
            .chain(people.iter().copied())
            .map(|subject| scope_line(subject, kinds.to_vec(), self.from, self.to))
            .collect();
        key.cover(&mut scope, &mut salt);

        HoldOrder {
            jurisdiction,
            scope,
            authority: match self.origin {
                HoldOrigin::Authority(ticket) => ticket.authority.clone(),
                HoldOrigin::Moderation(_) => self.service.clone(),
            },
            basis: self.basis.to_owned(),
            entered_by: self.entered_by.clone(),
            placed_at: self.placed_at,
            expires_at: self.placed_at.plus(DAY.saturating_mul(self.days)),
            salt,
        }
    }
}

/// Lists the holds of a jurisdiction.
///
/// # Errors
/// [`Failure`] when the cluster refuses or does not answer.
pub async fn list(cluster: &Cluster, jurisdiction: Jurisdiction) -> Result<Vec<HoldView>, Failure> {
    read_holds(cluster, jurisdiction)
        .await
        .or_fail(format!("could not read the holds of {jurisdiction}"))
}

/// Finds the hold that a person has named.
///
/// # Errors
/// [`Failure`] when the name matches no hold or several, or the cluster does not answer.
pub async fn find(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    name: &HoldName,
) -> Result<HoldId, Failure> {
    match name {
        HoldName::Id(id) => Ok(*id),
        HoldName::Short(name) => {
            resolve_hold(name, jurisdiction, &list(cluster, jurisdiction).await?)
        }
    }
}

/// Reads a hold, and checks that its order has the requested id, because people sign what they were
/// shown.
///
/// # Errors
/// [`Failure`] when the cluster does not answer, or answers with another hold.
pub async fn read(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    hold: HoldId,
) -> Result<HoldView, Failure> {
    read_hold(cluster, jurisdiction, hold)
        .await
        .or_fail(format!("could not read hold {hold}"))?
        .filter(|view| (view.id, view.order.id()) == (hold, hold))
        .ok_or_else(|| {
            Failure::refused(
                format!("cannot show hold {hold}"),
                "the cluster answered with another hold",
                "run it again; if the same happens, tell the operators of the vaults",
            )
        })
}

/// Places, links or cancels a hold.
///
/// # Errors
/// [`Failure`] when the cluster refuses or does not answer.
pub async fn change(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    step: HoldStep,
) -> Result<HoldView, Failure> {
    let what = match &step {
        HoldStep::Place { .. } => format!("could not place the hold in {jurisdiction}"),
        HoldStep::Link { hold, .. } => format!("could not link hold {hold}"),
        HoldStep::Cancel { hold } => format!("could not cancel hold {hold}"),
    };
    hold(cluster, jurisdiction, step).await.or_fail(what)
}

/// Submits a person's signed decision on a hold.
///
/// # Errors
/// [`Failure`] when the cluster refuses or does not answer.
pub async fn decide(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    decision: HoldDecision,
) -> Result<HoldView, Failure> {
    let what = format!(
        "could not submit the decision on hold {}",
        decision.statement.hold
    );
    decide_hold(cluster, jurisdiction, decision)
        .await
        .or_fail(what)
}

const DAY: Duration = Duration::from_hours(24);

/// Builds the statement that a person signs to place, refuse, extend or end a hold. If someone has
/// already signed the same action, their end time is reused, because only identical statements
/// count towards a quorum.
pub fn statement(view: &HoldView, action: HoldAction, days: Option<u32>) -> HoldStatement {
    let open = |known: &&HoldStatement| match action {
        HoldAction::Place | HoldAction::Refuse => known.until == view.until,
        HoldAction::Extend => days.is_none() && known.until > view.until,
        // When ending a hold, do not reuse an end time in the future, because that would extend the
        // hold.
        HoldAction::Release => known.until <= now(),
    };

    let mut same = view
        .decisions
        .iter()
        .map(|(decision, _)| &decision.statement)
        .filter(|known| known.action == action);

    let further = DAY.saturating_mul(days.unwrap_or(view.terms.extension_days));
    HoldStatement {
        hold: view.id,
        action,
        // The other people's decisions on the hold are not verified here, so only their end time is
        // reused.
        until: match (same.rfind(open), action) {
            (Some(known), _) => known.until,
            (None, HoldAction::Place | HoldAction::Refuse) => view.until,
            (None, HoldAction::Extend) => view.until.plus(further),
            (None, HoldAction::Release) => now(),
        },
        root: Digest::default(),
    }
}

/// Returns an error if the hold could not be placed in some of the `wanted` jurisdictions.
/// Otherwise the user would assume that the records there are protected, while they can still be
/// deleted.
pub fn placed(wanted: usize, missed: Vec<(Jurisdiction, Failure)>) -> Result<(), Failure> {
    let jurisdictions: Vec<Jurisdiction> = missed
        .iter()
        .map(|(jurisdiction, _)| *jurisdiction)
        .collect();
    let why: Vec<String> = missed
        .iter()
        .map(|(jurisdiction, failure)| format!("{jurisdiction}: {}", failure.why))
        .collect();

    match missed.into_iter().next() {
        None => Ok(()),
        Some((_, failure)) if wanted == 1 => Err(failure),
        Some(_) => Err(Failure::refused(
            format!(
                "no hold was placed in {}: the subject's records there can be deleted",
                custody::list(&jurisdictions)
            ),
            why.join("; "),
            "run it again with --jurisdiction for each of them",
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_hold_takes_an_id_as_it_is_written() {
        let key = PseudonymKey::new(1, [1; 32]);
        let name: Name = "intake-1".parse().expect("a name");
        for id in ["account(alice)", "account(+33612345678)", "+33612345678"] {
            let hold = NewHold {
                accounts: &[id.to_owned()],
                kinds: &[],
                from: Timestamp(0),
                to: Timestamp::from_seconds(3600),
                origin: &HoldOrigin::Moderation("case 1".to_owned()),
                service: &name,
                basis: "terms of service",
                entered_by: &name,
                placed_at: Timestamp(0),
                days: 1,
            };

            let order = hold.order("FR".parse().expect("a state"), &key, [0; 32]);
            let subjects: Vec<_> = order.scope.iter().map(|line| line.subject).collect();
            assert_eq!(subjects, [pseudonym(&key, id)], "{id}");
        }
    }

    #[test]
    fn failure_names_jurisdictions_without_a_hold() {
        let [de, us]: [Jurisdiction; 2] =
            ["DE", "US"].map(|jurisdiction| jurisdiction.parse().expect("a state"));
        let silent = |jurisdiction| {
            (
                jurisdiction,
                Failure::refused("nothing", "no answer", "wait"),
            )
        };
        assert_eq!(placed(3, Vec::new()), Ok(()));
        let failure = placed(3, vec![silent(de), silent(us)]).expect_err("two are missing");
        assert!(failure.what.contains("in DE, US"), "{failure}");
        assert_eq!(failure.why, "DE: no answer; US: no answer");
        assert_eq!(placed(1, vec![silent(de)]), Err(silent(de).1));
    }
}
