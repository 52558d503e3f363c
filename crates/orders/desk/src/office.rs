//! The desk's HTTP handlers for clerks' work other than entering orders: the headings of letters,
//! and previews of the records that an order would match.
//!
//! Statements about a case are signed by the person who makes them, and are handled in `requests`
//! and `signers`.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_answer::Heading;
use bailiwick_answer::reply::is_wrongly_entered;
use bailiwick_api::desk::{AskedHoldings, Nothing, OfRequest, OfficeDetail, OfficePart};
use bailiwick_api::moment::Moment;
use bailiwick_api::schema::{Described, Object, Schemas};
use bailiwick_case::PartChange;
use bailiwick_casework::confirmations::ConfirmationLookup;
use bailiwick_casework::correspondence::OrderSaid;
use bailiwick_casework::correspondence::language::registered_language;
use bailiwick_casework::display_name::display_name;
use bailiwick_casework::last_address::LastAddresses;
use bailiwick_casework::lookup::{LookupReply, Spellings};
use bailiwick_casework::losses::Inquiry;
use bailiwick_casework::mail::is_mail;
use bailiwick_casework::reading::has_skipped_checks;
use bailiwick_casework::review::views;
use bailiwick_client::holdings::AskedAccounts;
use bailiwick_client::intake::{Intake, read_request, scope_line};
use bailiwick_daemon::access::Post;
use bailiwick_daemon::clock;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_policy::origin::Origin;
use bailiwick_policy::{ErrorCause, Register};
use bailiwick_service::http::{Call, Problem};
use bailiwick_threshold::{PseudonymKey, named_pseudonym};
use bailiwick_types::limits::{SCOPE_LINES, TEXT_BYTES};
use bailiwick_types::{Category, Identity, Jurisdiction, Name, RequestState, Timestamp};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::Desk;
use super::access::attributed;
use super::others_requests::records_wait;

pub(super) async fn office(desk: Call<Desk>, part: OfficePart) -> Result<OfficeDetail, Problem> {
    Ok(OfficeDetail {
        name: desk.config.name.clone(),
        jurisdictions: desk.jurisdictions_for(&desk.caller, Post::Clerk)?,
        recipients: desk.recipients.keys().cloned().collect(),
        authorities: match part.titles {
            Some(false) => Vec::new(),
            _ => views::titles(&desk.register.get()),
        },
    })
}

impl Desk {
    /// Returns an authority's call-back contact from the desk's register. An order also gives a
    /// number, but a forger would supply a false one.
    pub(super) fn contact(&self, forum: Jurisdiction, authority: &Name) -> Option<String> {
        let register = self.register.get();
        let known = register.authority(authority)?;
        (known.forum == forum).then(|| known.callback_contact.clone())
    }

    /// Reads the details of a request's order from the inbox. If the order was entered elsewhere,
    /// they stay blank for the clerk to fill in.
    pub(super) async fn order_said(&self, asked: OfRequest) -> Result<OrderSaid, Problem> {
        let Some((id, case, entry)) = self.inbox.of_request(asked.jurisdiction, asked.request)
        else {
            return Ok(OrderSaid::default());
        };

        let is_mailed = case.is_mailed() || case.mail.versions.count() > 0;
        let mut said = self
            .in_inbox(move |inbox| {
                let is_replaced = case.mail.versions.is_replaced(entry.request);
                let digests = if is_replaced {
                    entry.files.as_slice()
                } else {
                    case.order_files()
                };

                // The mail service has extracted the attachments, so the desk need not parse
                // e-mails.
                let files = digests
                    .iter()
                    .filter_map(|digest| inbox.file(id, digest).ok())
                    .filter(|file| !(is_mailed && is_mail(file)));
                Ok(OrderSaid::of_kept(&entry.order, files))
            })
            .await?;

        if let Some(id) = said
            .validated_by
            .as_ref()
            .and_then(|id| id.parse::<Name>().ok())
        {
            said.validated_by = Some(title(&self.register.get(), &id));
        }

        Ok(said)
    }

    /// Returns the language with the `chosen` code, or else the authority's.
    pub(super) fn letter_language(
        &self,
        chosen: Option<&str>,
        order: &OrderSaid,
        view: &RequestView,
    ) -> Result<bailiwick_answer::Language, Problem> {
        let Some(code) = chosen else {
            let registered = registered_language(&self.register.get(), &view.request.authority);
            return Ok(order.language(registered, Some(view)));
        };
        code.parse()
            .map_err(|_| Problem::input("language", "unknown", "neither en, fr nor de"))
    }

    /// Builds the heading of a letter about a request.
    pub(super) fn heading(&self, view: &RequestView) -> Heading {
        Heading {
            sender: self.config.letterhead.clone(),
            signatory: self.config.signatory.clone(),
            authority: title(&self.register.get(), &view.request.authority),
            reference: view.request.reference.clone(),
            case: self.case_number(view.request.jurisdiction, view.id),
            received_at: self
                .inbox
                .of_request(view.request.jurisdiction, view.id)
                .map_or(view.logged_at, |(_, case, _)| case.version_received_at()),
            written_at: clock::now(),
        }
    }
}

/// Returns an authority's display name for letters.
pub(super) fn title(register: &Register, authority: &Name) -> String {
    let title = register.titles().get(authority).map(String::as_str);
    display_name(authority, title)
}

/// The meaning of marking a request's last task as done.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Completion {
    /// The authority has been sent the request's answer or refusal.
    Reply,
    /// The request has no reply of its own, because it is a search or must be entered again.
    NoReply,
}

impl Completion {
    /// Returns `None` for a request that is open, or whose records can still be opened.
    pub(super) fn for_request(view: &RequestView, now: Timestamp) -> Option<Self> {
        let is_searched = view.request.purpose == Purpose::Search && view.state.is_disclosed();
        if view.state.is_open() || records_wait(view.state, view.request.not_after, now) {
            None
        } else if is_searched || is_wrongly_entered(view) || has_skipped_checks(view) {
            Some(Self::NoReply)
        } else {
            Some(Self::Reply)
        }
    }
}

pub(super) async fn mark_sent(
    desk: Call<Desk>,
    asked: OfRequest,
    _: Nothing,
) -> Result<Nothing, Problem> {
    desk.home_shard(asked.jurisdiction).await?;
    let view = read_request(&desk.cluster, asked.jurisdiction, asked.request).await?;
    let completion = Completion::for_request(&view, clock::now());
    let request = (asked.jurisdiction, asked.request);
    if completion.is_none() || !desk.inbox.is_due(request) {
        return Err(Problem::missing("request", "no letter about it is due"));
    }

    let change = match completion {
        Some(Completion::Reply)
            if view.state.is_disclosed() || view.state == RequestState::NoData =>
        {
            PartChange::Answered(desk.caller.id.clone())
        }
        Some(Completion::Reply) => PartChange::Sent(desk.caller.id.clone()),
        _ if view.state.is_disclosed() && view.request.purpose == Purpose::Search => {
            PartChange::Settled
        }
        _ => PartChange::TakenBack,
    };

    desk.change_part(request, change).await?;
    desk.refresh_notice_of(asked).await;
    Ok(Nothing {})
}

/// The parameters of a call that asks whether accounts have records.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct HoldingsIn {
    pub(super) jurisdiction: Jurisdiction,
    pub(super) last_address_before: Option<Moment>,
    pub(super) forum: Option<Jurisdiction>,
    pub(super) authority: Option<Name>,
    pub(super) instrument: Option<Name>,
}

impl Described for HoldingsIn {
    const NAME: Option<&'static str> = Some("HoldingsIn");

    fn schema(schemas: &mut Schemas) -> Value {
        let last = "For an order for the last address: an account's IP records count only if no jurisdiction \
                    has a newer one before this time. The window then applies only to phone numbers.";
        let forum = "The state that has issued the order for the last address. Only the jurisdictions that \
                     accept the order are then asked for addresses.";
        Object::new("Where to look for records.")
            .field::<Jurisdiction>(schemas, "jurisdiction", "The jurisdiction.", false)
            .field::<Option<Moment>>(schemas, "last_address_before", last, false)
            .field::<Option<Jurisdiction>>(schemas, "forum", forum, false)
            .field::<Option<Name>>(schemas, "authority", "That order's authority.", false)
            .field::<Option<Name>>(schemas, "instrument", "That order's instrument.", false)
            .finish(true)
    }
}

pub(super) async fn holdings(
    desk: Call<Desk>,
    asked: HoldingsIn,
    ask: AskedHoldings,
) -> Result<LookupReply, Problem> {
    look_up(&desk, &desk.caller, &desk.pseudonym_keys(), asked, ask).await
}

/// Looks accounts up in one jurisdiction. Only those in `keys` are asked for newer numbers and
/// addresses.
pub(super) async fn look_up(
    desk: &Desk,
    caller: &Identity,
    keys: &BTreeMap<Jurisdiction, &PseudonymKey>,
    asked: HoldingsIn,
    ask: AskedHoldings,
) -> Result<LookupReply, Problem> {
    let jurisdiction = asked.jurisdiction;
    desk.home_shard(jurisdiction).await?;
    let spellings = Spellings::new(&ask.accounts).map_err(|error| {
        Problem::input("accounts", error.code(), &error.to_string())
            .because(ErrorCause::from(error))
    })?;
    let mut lines = desk.lines(jurisdiction, &ask, &spellings)?;
    let case = attributed(&ask.reference, &caller.id);
    let lookup = ConfirmationLookup {
        cluster: &desk.cluster,
        trust: &desk.trust,
        keys,
        case: &case,
    };

    let ids: Vec<String> = spellings.ids().map(str::to_owned).collect();
    let mut newest = BTreeSet::new();
    let mut is_refused = false;
    if let Some(Moment(end)) = asked.last_address_before {
        let refusing = asked.forum.map_or_else(BTreeSet::new, |forum| {
            let origin = Origin {
                forum,
                authority: asked.authority.as_ref(),
                instrument: asked.instrument.as_ref(),
            };
            origin.out_of_reach(desk.policies.values().map(|file| &file.policy))
        });
        is_refused = refusing.contains(&jurisdiction);

        if !is_refused {
            let mut keys = keys.clone();
            keys.retain(|other, _| !refusing.contains(other));
            let accepting = ConfirmationLookup {
                keys: &keys,
                ..lookup
            };
            let replies = LastAddresses::look_up(accepting, &ids, end.minute()).await;

            match replies.newest_in(jurisdiction, &ids) {
                Some(accounts) => newest = accounts,
                None => return Ok(LookupReply::unknown(jurisdiction)),
            }
        }

        for line in &mut lines {
            line.categories.retain(|kind| *kind != Category::Ip);
        }

        lines.retain(|line| !line.categories.is_empty());
    }

    let mut found = BTreeSet::new();
    let mut replaced = BTreeSet::new();
    if let Some(line) = lines.first() {
        let key = &desk.custody(jurisdiction)?.pseudonyms;
        let intake = Intake::new(desk.cluster.clone());
        match intake
            .accounts_with_records((jurisdiction, key), &lines, &case)
            .await
        {
            Ok(accounts) => found = accounts,
            Err(_) => return Ok(LookupReply::unknown(jurisdiction)),
        }

        let asked = AskedAccounts {
            accounts: &ids,
            line,
            case: &case,
        };
        replaced = lookup
            .only_replaced_numbers(jurisdiction, asked, &found)
            .await;
    }

    if is_refused && found.is_subset(&replaced) {
        // Its addresses were not looked up, so the reply must not call it empty.
        let mut reply = spellings.reply(jurisdiction, &BTreeSet::new());
        reply.places.empty.clear();
        return Ok(reply);
    }

    replaced.retain(|index| !newest.contains(index));
    found.extend(newest);
    let inquiry = Inquiry::of_lookup(&lines);
    Ok(LookupReply {
        replaced: spellings.fully_replaced(&found, &replaced),
        may_be_lost: inquiry.is_doubtful(&desk.cluster, jurisdiction).await,
        ..spellings.reply(jurisdiction, &found)
    })
}

impl Desk {
    /// Validates a call that asks whether some accounts have records, and builds a `ScopeLine` with
    /// each account's pseudonym, kinds and window.
    fn lines(
        &self,
        jurisdiction: Jurisdiction,
        ask: &AskedHoldings,
        spellings: &Spellings,
    ) -> Result<Vec<ScopeLine>, Problem> {
        let custody = self.custody(jurisdiction)?;
        if ask.kinds.is_empty() {
            return Err(Problem::input("kinds", "length", "none"));
        }
        if ask.from >= ask.to {
            let reason = "the window ends before it starts";
            return Err(Problem::input("to", "range", reason).because(ErrorCause::EndBeforeStart));
        }
        if !(1..=TEXT_BYTES).contains(&ask.reference.len()) {
            let reason = "outside 1 to 1,024 bytes";
            return Err(Problem::input("reference", "length", reason));
        }

        if !(1..=SCOPE_LINES).contains(&spellings.covered) {
            return Err(Problem::input("accounts", "length", "outside 1 to 256")
                .because(ErrorCause::AccountCount));
        }

        let line = |account: &str| {
            let subject = named_pseudonym(&custody.pseudonyms, account);
            scope_line(subject, ask.kinds.clone(), ask.from.0, ask.to.0)
        };
        Ok(spellings.ids().map(line).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_letter_is_addressed_to_the_authority_by_its_name() {
        let sample = include_str!("../../../../config/register.toml");
        let register = Register::parse(sample).expect("the sample");
        for (id, name) in [
            ("tribunal-paris", "Tribunal judiciaire de Paris"),
            ("amtsgericht-hamburg", "Amtsgericht Hamburg"),
        ] {
            let id = id.parse().expect("a name");
            assert_eq!(title(&register, &id), name);
        }
    }
}
