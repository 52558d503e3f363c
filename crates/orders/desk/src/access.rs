//! Decides in which roles a caller uses the desk, and checks the conditions that
//! `bailiwick_service::access::table::DESK` puts on its routes.

use std::collections::BTreeSet;

use axum::http::StatusCode;
use bailiwick_api::desk::OrderPackage;
use bailiwick_client::intake::read_request;
use bailiwick_client::register::read_register_from;
use bailiwick_daemon::access::{AccessLog, Post};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::ticket::OrderTicket;
use bailiwick_policy::vocabulary::AuthorityStatus;
use bailiwick_policy::{AttributedText, AuthorityEntry, ErrorCause, Register};
use bailiwick_service::access::{AccessRole, Service, Table, forbidden, table};
use bailiwick_service::http::{Problem, canonical};
use bailiwick_types::{Identity, Jurisdiction, Name, PeerRole, RequestId, RequestState};

use super::Desk;

/// The `PeerRole` given to people who use the desk through the console. No certificate with this
/// role may call a desk, so the role distinguishes people from programs.
pub(super) const PERSON: PeerRole = PeerRole::Reviewer;

/// The jurisdictions in which a caller may act as a clerk or as a member of the rights panel.
/// `None` means all of them, and applies to programs.
pub(super) struct Reach(Option<BTreeSet<Jurisdiction>>);

impl Reach {
    pub(super) const EVERYWHERE: Self = Self(None);
    pub(super) const NOWHERE: Self = Self(Some(BTreeSet::new()));

    pub(super) fn is_empty(&self) -> bool {
        self.0.as_ref().is_some_and(BTreeSet::is_empty)
    }

    pub(super) fn covers(&self, jurisdiction: Jurisdiction) -> bool {
        self.0
            .as_ref()
            .is_none_or(|covered| covered.contains(&jurisdiction))
    }
}

impl Service for Desk {
    const ACCESS: &'static Table = &table::DESK;

    fn roles(
        &self,
        caller: &Identity,
        jurisdiction: Option<Jurisdiction>,
    ) -> Result<Vec<AccessRole>, Problem> {
        if caller.role == PeerRole::Backend && self.config.backends.contains(&caller.id) {
            return Ok(vec![AccessRole::Backend]);
        }

        let is_recipient = caller.role == PeerRole::Recipient;
        if is_recipient && self.recipients.contains_key(&caller.id) {
            return Ok(vec![AccessRole::Recipient]);
        }
        if is_recipient || !self.config.callers.contains(&caller.id) {
            let reason = "this desk's configuration does not name it among its callers";
            let status = StatusCode::FORBIDDEN;
            return Err(Problem::new(status, "certificate", "not_a_caller", reason));
        }
        if caller.role != PERSON {
            return Ok(vec![AccessRole::Program]);
        }

        let people = self.people.now()?;
        Ok([
            (Post::Clerk, AccessRole::Clerk),
            (Post::Panel, AccessRole::Panel),
        ]
        .into_iter()
        .filter(|(post, _)| people.has(&caller.id, *post, jurisdiction))
        .map(|(_, role)| role)
        .chain([AccessRole::SignedIn])
        .collect())
    }

    fn access_log(&self) -> Option<&AccessLog> {
        Some(&self.access_log)
    }
}

impl Desk {
    /// Returns the jurisdictions in which the trust file on disk lists the caller in the given job
    /// (`post`), such as clerk.
    pub(super) fn reach(&self, caller: &Identity, post: Post) -> Result<Reach, Problem> {
        if caller.role != PERSON {
            return Ok(Reach::EVERYWHERE);
        }
        Ok(Reach(Some(self.people.now()?.places(&caller.id, post))))
    }

    /// Returns the desk's jurisdictions in which the caller has the given job.
    pub(super) fn jurisdictions_for(
        &self,
        caller: &Identity,
        post: Post,
    ) -> Result<Vec<Jurisdiction>, Problem> {
        let reach = self.reach(caller, post)?;
        Ok(self
            .custodies
            .keys()
            .copied()
            .filter(|jurisdiction| reach.covers(*jurisdiction))
            .collect())
    }

    /// Checks that the caller may read a request's order. A clerk always may, and a member of the
    /// rights panel only if the request has come before the panel.
    pub(super) async fn check_order_reader(
        &self,
        caller: &Identity,
        jurisdiction: Jurisdiction,
        request: RequestId,
    ) -> Result<(), Problem> {
        if self.reach(caller, Post::Clerk)?.covers(jurisdiction)
            || is_before_panel(&read_request(&self.cluster, jurisdiction, request).await?)
        {
            return Ok(());
        }
        Err(forbidden(
            "this request has not come before the rights panel",
        ))
    }

    /// Refuses a clerk's order that was signed with a key other than its officer's. Any key makes a
    /// valid signature, and the desk would tell whether the order's accounts have records before
    /// an approver has seen the order.
    pub(super) async fn check_officer(
        &self,
        caller: &Identity,
        package: &OrderPackage,
    ) -> Result<(), Problem> {
        if caller.role != PERSON {
            return Ok(());
        }
        let Some(ticket) = package.ticket.as_deref() else {
            return Ok(());
        };

        let ticket: OrderTicket = canonical("order.ticket", ticket)?;
        if is_by_officer(&ticket, &self.register.get())
            || self.is_by_enrolled_officer(&ticket).await?
        {
            return Ok(());
        }

        let reason = format!(
            "the register does not have the signing key for {} of {}: the order is forged, \
             or the register is out of date",
            ticket.officer, ticket.authority
        );
        Err(Problem::input("order.ticket", "authenticity", &reason)
            .because(ErrorCause::UnregisteredKey))
    }

    /// Returns whether the vaults' register of one of the desk's jurisdictions has the key that
    /// signed a ticket. A desk needs no register of its own for this check.
    async fn is_by_enrolled_officer(&self, ticket: &OrderTicket) -> Result<bool, Problem> {
        let mut failure = None;
        for jurisdiction in self.custodies.keys() {
            let page = read_register_from(&self.cluster, *jurisdiction, &ticket.authority);
            let authorities = match page.await {
                Ok(register) => register.authorities,
                Err(error) => {
                    failure = Some(error);
                    continue;
                }
            };

            let is_enrolled = authorities
                .iter()
                .filter_map(|known| AuthorityEntry::from_bytes(&known.entry).ok())
                .filter(|entry| entry.name == ticket.authority)
                .any(|entry| has_signer(&entry, ticket));
            if is_enrolled {
                return Ok(true);
            }
        }

        failure.map_or(Ok(false), |error| Err(error.into()))
    }
}

/// Returns the refusal for a clerk who does not work in all jurisdictions of an order.
pub(super) fn out_of_reach() -> Problem {
    forbidden("the order has a request in a jurisdiction in which you are not a clerk")
}

pub(super) fn is_before_panel(view: &RequestView) -> bool {
    view.state == RequestState::Escalated
        || view
            .case
            .as_ref()
            .is_some_and(|case| !case.panel.is_empty())
}

fn is_by_officer(ticket: &OrderTicket, register: &Register) -> bool {
    register
        .authority(&ticket.authority)
        .is_some_and(|entry| has_signer(entry, ticket))
}

/// Returns whether a ticket was signed with the key of its officer, and neither that officer nor
/// the authority has been suspended. A key is suspended when it may have been stolen.
fn has_signer(entry: &AuthorityEntry, ticket: &OrderTicket) -> bool {
    entry
        .officer(&ticket.officer)
        .zip(ticket.signature.as_ref())
        .is_some_and(|(officer, signed)| {
            officer.key == signed.key
                && officer.status == AuthorityStatus::Active
                && entry.status == AuthorityStatus::Active
        })
}

/// Adds the caller's name to a text for the audit log, which otherwise names only the desk.
pub(super) fn attributed(text: &str, caller: &Name) -> String {
    let author = caller.as_str();
    AttributedText { text, author }.to_string()
}

#[cfg(test)]
mod tests {
    use bailiwick_types::limits::TEXT_BYTES;

    use super::*;

    #[test]
    fn a_suspended_key_does_not_pass_for_its_officer() {
        use bailiwick_envelope::SigningKey;
        use bailiwick_envelope::ticket::TicketPriority;
        use bailiwick_types::{Digest, Timestamp};

        let sample = include_str!("../../../../config/register.toml");
        let register = Register::parse(sample).expect("the sample");
        let has_officers = |entry: &&AuthorityEntry| !entry.officers.is_empty();
        let mut entry = register
            .authorities()
            .find(has_officers)
            .expect("an entry")
            .clone();
        let unsigned = OrderTicket {
            forum: entry.forum,
            instrument: "order".parse().expect("a name"),
            authority: entry.name.clone(),
            officer: entry.officers[0].name.clone(),
            order: Digest([1; 32]),
            priority: TicketPriority::Routine,
            signature: None,
        };

        let ticket = unsigned.sign(&SigningKey::from_bytes(&[9; 32]), Timestamp(1));
        assert!(!has_signer(&entry, &ticket), "another key");
        entry.officers[0].key = ticket.signature.as_ref().expect("signed").key;

        let [active, suspended] = [AuthorityStatus::Active, AuthorityStatus::Suspended];
        for (authority, officer, passes) in [
            (active, active, true),
            (active, suspended, false),
            (suspended, active, false),
        ] {
            entry.status = authority;
            entry.officers[0].status = officer;
            assert_eq!(has_signer(&entry, &ticket), passes);
        }
    }

    #[test]
    fn no_certificate_passes_for_a_person() {
        let operation = bailiwick_transport::Procedure::UseDesk;
        assert!(!bailiwick_transport::allowed(PERSON, operation));
    }

    #[test]
    fn a_long_text_cannot_push_the_name_out() {
        let mila = "mila".parse().expect("a name");
        assert_eq!(attributed("mistake", &mila), "mistake [by mila]");
        let long = attributed(&format!("a{}", "é".repeat(TEXT_BYTES)), &mila);
        assert!(long.len() <= TEXT_BYTES && long.ends_with("é [by mila]"));
    }
}
