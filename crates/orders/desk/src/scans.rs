//! Lets a program enter a scanned order. The request is entered in the name of a clerk, who signs
//! the transcription, so vaults and approvers keep that clerk from the call-back and the review.
//!
//! # Security
//! Vaults and approvers never learn the program's id. A caller who could sign anything about the
//! request may therefore name no clerk, and a clerk can be named only where a transcription counts.
//! An authority's seal replaces the transcription, so a sealed order is entered in the program's
//! own name.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_api::desk::EnterRequest;
use bailiwick_casework::entry::Entered;
use bailiwick_casework::submission::small_files;
use bailiwick_client::trust::JurisdictionTrust;
use bailiwick_daemon::access::Post;
use bailiwick_daemon::clock;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
use bailiwick_policy::emergency::EmergencyEvidence;
use bailiwick_policy::{AuthorityEntry, Policy};
use bailiwick_service::access::forbidden;
use bailiwick_service::http::Problem;
use bailiwick_types::seal::SealFailure;
use bailiwick_types::{Digest, Identity, Jurisdiction, Name, Role, Timestamp};

use super::Desk;
use super::access::PERSON;
use super::entry_reply::unavailable;

/// How long a call waits for the verification of a seal.
const SEAL_WAIT: Duration = Duration::from_secs(10);
/// The time of a verification is rounded up to this many seconds, so that a repeated call finds its
/// result.
const SEAL_TIME_STEP_SECONDS: u64 = 600;

/// Returns those of an arrival's `files` that an order names in `documents`: all of them, or a
/// single one.
fn named_files(files: &[Digest], documents: Digest) -> Vec<Digest> {
    std::iter::once(files)
        .chain(files.chunks(1))
        .find(|files| attachments_digest(files) == documents)
        .map_or_else(Vec::new, <[Digest]>::to_vec)
}

/// Returns whether the trust file lets `id` sign any decision or statement.
fn can_sign(trust: &JurisdictionTrust, id: &Name) -> bool {
    let mut reviewers = Role::ALL
        .into_iter()
        .flat_map(|role| &trust.roster.committee(role).members)
        .flat_map(|member| &member.reviewers);
    reviewers.any(|reviewer| reviewer.person == *id)
        || trust.panel.iter().any(|member| member.person == *id)
        || trust.caseworkers.iter().any(|known| known.person == *id)
}

/// Checks that a caller who names a clerk is only a program.
fn check_program(trust: Option<&JurisdictionTrust>, caller: &Identity) -> Result<(), Problem> {
    if caller.role == PERSON {
        return Err(forbidden("a person enters an order in their own name"));
    }
    if trust.is_some_and(|trust| can_sign(trust, &caller.id)) {
        let reason = "the trust file lets this caller sign statements or decisions, so it enters orders in its own \
                      name: call with an id that the trust file does not list";
        return Err(Problem::input("clerk", "caller_is_person", reason));
    }
    Ok(())
}

/// Returns whether the approvers would take a seal in place of the transcription. They make an
/// exception for an emergency that only a call-back can prove.
fn prefers_seal(
    forum: &Policy,
    custody: &Policy,
    instrument: &Name,
    priority: TicketPriority,
) -> bool {
    let accepted = EmergencyEvidence::under_both(forum, custody, instrument);
    let needs_call =
        priority == TicketPriority::Emergency && accepted.by_call_back && !accepted.by_seal;
    let terms = forum.law().and_then(|law| law.instruments.get(instrument));
    terms.is_some_and(|terms| terms.accepts_seals) && !needs_call
}

/// Returns the seals of an order's authority, if it has any and the approvers would accept one.
fn counting_seals(
    forum: Option<&Policy>,
    custody: Option<&Policy>,
    ticket: Option<&OrderTicket>,
    authority: Option<&AuthorityEntry>,
) -> Option<BTreeSet<Digest>> {
    let ticket = ticket?;
    let seals = &authority?.seals;
    let counts = prefers_seal(forum?, custody?, &ticket.instrument, ticket.priority);
    (counts && !seals.is_empty()).then(|| seals.clone())
}

/// Returns whether one of `files` has one of these `seals`. Blocks for at most [`SEAL_WAIT`].
fn has_seal(
    files: &[Vec<u8>],
    seals: &BTreeSet<Digest>,
    now: Timestamp,
) -> Result<bool, SealFailure> {
    let files: Vec<&[u8]> = files.iter().map(Vec::as_slice).collect();
    let at = Timestamp::from_seconds(now.seconds().next_multiple_of(SEAL_TIME_STEP_SECONDS));
    Ok(bailiwick_sandbox::find_seal(&files, seals, at, SEAL_WAIT)?.is_some())
}

/// Refuses to name a clerk while it is unknown whether the order has a seal.
fn seal_problem(failure: SealFailure) -> Problem {
    if failure == SealFailure::Pending {
        return unavailable(&failure.to_string());
    }
    let reason = format!("{failure}, or have a clerk enter the order in the console");
    Problem::input("clerk", "seal_unknown", &reason)
}

impl Desk {
    /// Returns whether the approvers would accept the order for its seal, and ask for no
    /// transcription.
    pub(super) async fn is_sealed(
        &self,
        entered: &Entered,
        files: &[Vec<u8>],
    ) -> Result<bool, Problem> {
        let request = &entered.request;
        let seals = counting_seals(
            self.forum_policy(request.forum, Some(request.jurisdiction)),
            self.policies
                .get(&request.jurisdiction)
                .map(|file| &file.policy),
            entered.ticket.as_ref(),
            self.register.get().authority(&request.authority),
        );
        let Some(seals) = seals else {
            return Ok(false);
        };

        let files = small_files(entered, files);
        tokio::task::spawn_blocking(move || has_seal(&files, &seals, clock::now()))
            .await
            .unwrap_or(Err(SealFailure::Pending))
            .map_err(seal_problem)
    }

    /// Gives a call without `attachments` the files of its arrival that the order names in
    /// `documents`.
    pub(super) fn attach_files(
        &self,
        ask: &mut EnterRequest,
        arrival: Option<Digest>,
        documents: Digest,
    ) {
        if ask.attachments.is_empty()
            && let Some(case) = arrival.and_then(|id| self.inbox.get(id))
        {
            ask.attachments = named_files(&case.files_to_enter(), documents);
        }
    }

    /// Returns whether the approvers would accept a signed transcription of the order.
    pub(super) fn takes_transcription(&self, entered: &Entered) -> bool {
        let unsigned = entered
            .ticket
            .as_ref()
            .filter(|ticket| ticket.signature.is_none());
        let instrument = unsigned.and_then(|ticket| {
            let law = self
                .forum_policy(ticket.forum, Some(entered.request.jurisdiction))?
                .law()?;
            law.instruments.get(&ticket.instrument)
        });
        instrument.is_some_and(|instrument| instrument.accepts_call_backs)
    }

    /// Returns whether the trust file lets a person sign transcriptions in `jurisdiction`.
    pub(super) fn can_transcribe(&self, jurisdiction: Jurisdiction, person: &Name) -> bool {
        self.caseworkers(jurisdiction)
            .any(|known| known.person == *person && known.may_state(&Stated::Transcribed))
    }

    /// Checks that the caller may enter a request in the name that it has.
    pub(super) fn check_clerk(&self, caller: &Identity, entered: &Entered) -> Result<(), Problem> {
        let clerk = &entered.request.entered_by;
        let jurisdiction = entered.request.jurisdiction;
        if *clerk == caller.id {
            return Ok(());
        }

        check_program(self.trust.jurisdiction(jurisdiction), caller)?;
        if !self.takes_transcription(entered) {
            let reason = "leave it out, because nobody signs a transcription of this order: that needs an unsigned \
                          order whose `documents` name the files of `arrival`, and an instrument that accepts call-backs";
            return Err(Problem::input("clerk", "no_transcription", reason));
        }

        if !self.can_transcribe(jurisdiction, clerk)
            || !self
                .people
                .now()?
                .has(clerk, Post::Clerk, Some(jurisdiction))
        {
            let reason = "expected a person whom the trust file lists among this jurisdiction's `caseworkers`, with \
                          `transcribed` in `states`";
            return Err(Problem::input("clerk", "not_a_caseworker", reason));
        }

        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_daemon::service::check_trust;
    use bailiwick_types::PeerRole;

    use super::*;

    #[test]
    fn only_files_that_the_order_names_are_attached() {
        let [scan, annex, other] = [1, 2, 3].map(|byte| Digest([byte; 32]));
        for (named, is_found) in [
            (&[scan, annex][..], true),
            (&[annex], true),
            (&[scan, other], false),
            (&[], false),
        ] {
            let found = named_files(&[scan, annex], attachments_digest(named));
            assert_eq!(found, if is_found { named } else { &[] });
        }
    }

    #[test]
    fn only_a_registered_seal_on_the_unchanged_file_counts() {
        let seal = include_bytes!("../../../core/release-checks/src/tests/case/seals/seal.der");
        let certificate =
            include_bytes!("../../../core/release-checks/src/tests/case/seals/certificate.der");
        let registered = bailiwick_envelope::sha256(certificate);
        for (form, listed, expected) in [
            ("account-1, please", registered, true),
            ("account-2, please", registered, false),
            ("account-1, please", Digest([1; 32]), false),
        ] {
            let files = [form.as_bytes().to_vec(), seal.to_vec()];
            let at = Timestamp::from_seconds(1_798_000_000);
            assert_eq!(
                has_seal(&files, &BTreeSet::from([listed]), at),
                Ok(expected),
                "{form}"
            );
        }
    }

    #[test]
    fn a_seal_replaces_the_transcription_unless_an_emergency_needs_its_call() {
        use TicketPriority::{Emergency, Routine};

        let instrument = "european-production-order".parse().expect("a name");
        let both = "accepts_seals = true\naccepts_call_backs = true";
        let by_call = format!("{both}\nemergency_by_call_back = true");
        let by_either = format!("{by_call}\nemergency_by_seal = true");
        for (settings, priority, expected) in [
            ("accepts_call_backs = true", Routine, false),
            (both, Routine, true),
            (by_call.as_str(), Routine, true),
            (by_call.as_str(), Emergency, false),
            (by_either.as_str(), Emergency, true),
        ] {
            let text = include_str!("../../../../config/policies/EU.toml")
                .replace("accepts_call_backs = true", settings);
            let policy = Policy::parse(&text).expect("a policy");
            let prefers = prefers_seal(&policy, &policy, &instrument, priority);
            assert_eq!(prefers, expected, "{settings}");
        }
    }

    #[test]
    fn files_are_verified_only_for_a_registered_seal_that_the_policy_accepts() {
        let heading = "[instruments.european-production-order]\n";
        let sample = include_str!("../../../../config/policies/EU.toml");
        let accepting = sample.replacen(heading, &format!("{heading}accepts_seals = true\n"), 1);
        let [accepting, plain] =
            [&accepting[..], sample].map(|text| Policy::parse(text).expect("a policy"));
        let name = |text: &str| text.parse::<Name>().expect("a name");
        let ticket = OrderTicket {
            forum: plain.jurisdiction(),
            instrument: name("european-production-order"),
            authority: name("tribunal-paris"),
            officer: name("not-listed"),
            order: Digest([5; 32]),
            priority: TicketPriority::Routine,
            signature: None,
        };

        let register =
            bailiwick_policy::Register::parse(include_str!("../../../../config/register.toml"));
        let mut entry = register
            .expect("the sample")
            .authority(&ticket.authority)
            .expect("the court")
            .clone();

        for (policy, seals, counts) in [
            (Some(&accepting), vec![Digest([1; 32])], true),
            (Some(&accepting), vec![], false),
            (Some(&plain), vec![Digest([1; 32])], false),
            (None, vec![Digest([1; 32])], false),
        ] {
            entry.seals = seals.into_iter().collect();
            let found = counting_seals(policy, policy, Some(&ticket), Some(&entry));
            assert_eq!(found.as_ref(), counts.then_some(&entry.seals));
        }
    }

    #[test]
    fn nobody_who_can_sign_passes_for_a_program() {
        let file =
            check_trust(include_str!("../../../../config/trust.toml"), &[]).expect("the sample");
        let trust = file
            .jurisdiction("FR".parse().expect("a code"))
            .expect("France");
        for (role, id, is_program) in [
            (PeerRole::Backend, "dora", false),
            (PeerRole::Backend, "gina", false),
            (PeerRole::Intake, "jonas", false),
            (PERSON, "keyless-clerk", false),
            (PeerRole::Backend, "backend-1", true),
        ] {
            let caller = Identity {
                trust_domain: "bailiwick.example".parse().expect("a name"),
                role,
                region: None,
                id: id.parse().expect("a name"),
            };
            assert_eq!(
                check_program(Some(trust), &caller).is_ok(),
                is_program,
                "{id}"
            );
        }
    }
}
