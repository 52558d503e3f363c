//! Tests the decisions of a submission. The stories run the whole sequence against a cluster.

use std::assert_matches;

use bailiwick_api::Refusal;
use bailiwick_api::desk::EnterRequest;
use bailiwick_client::CallFailure;
use bailiwick_client::certificates::CertificatesError;
use bailiwick_client::intake::SealOrderError;
use bailiwick_daemon::failure::{Failure, FailureKind};
use bailiwick_envelope::SigningKey;
use bailiwick_envelope::case::Awaited;
use bailiwick_envelope::extensions::RequestProperties;
use bailiwick_envelope::order::FILES_BYTES;
use bailiwick_testkit::requests::in_review;
use bailiwick_types::{Category, RequestState};

use super::attachments::FileCounts;
use super::*;
use crate::entry::sign_order;
use crate::entry::tests::{ORDER, POLICY, ask, entry};

fn signed_order() -> Entered {
    let policy = Policy::parse(POLICY).expect("a policy");
    let key = PseudonymKey::new(1, [1; 32]);
    let officer = SigningKey::from_bytes(&[9; 32]);
    let ask = EnterRequest {
        package: sign_order(ORDER, [7; 32], &officer, Timestamp(1)).expect("signed"),
        ..ask(String::new(), Vec::new())
    };
    entry(&policy, &key).prepare(&ask).expect("an order")
}

fn timeout() -> CallFailure {
    CallFailure::Deadline {
        outcome_unknown: false,
        last: "timed out".to_owned(),
    }
}

#[test]
fn an_open_request_is_reused_unless_the_call_is_repeated_or_asks_for_another() {
    let own = in_review(signed_order().request, Awaited::Recipient);
    let mut request = own.request.clone();
    request.salt = [8; 32];

    let colleagues = in_review(request, Awaited::Recipient);
    let plan = |same: Option<&RequestView>, again| {
        let duplicates = Duplicates::from_again(again);
        choose_plan(&mut signed_order(), same.cloned(), duplicates)
    };
    assert_eq!(plan(None, false), Plan::Enter);
    assert_eq!(
        plan(Some(&colleagues), false),
        Plan::Reuse(Box::new(colleagues.clone()))
    );
    assert_eq!(plan(Some(&colleagues), true), Plan::Enter);
    assert_eq!(plan(Some(&own), false), Plan::Repeat);
    assert_eq!(plan(Some(&own), true), Plan::Repeat);
}

#[test]
fn an_unsigned_order_needs_a_small_file_or_a_call_back() {
    let seals_only = POLICY.replace("accepts_call_backs = true", "accepts_seals = true");
    let seals_only = Policy::parse(&seals_only).expect("a policy");
    let call_backs = Policy::parse(POLICY).expect("a policy");

    let is_accepted =
        |entered: &Entered, bytes: usize, policy: &Policy| match SealedAttachments::seal(
            entered,
            &[vec![0; bytes]],
            Some(policy),
        ) {
            Ok(_) => true,
            Err(SubmissionError::Unverifiable) => false,
            Err(other) => panic!("{other:?}"),
        };

    let mut entered = signed_order();
    assert!(is_accepted(&entered, FILES_BYTES, &seals_only));
    entered.ticket.as_mut().expect("a ticket").signature = None;
    assert!(is_accepted(&entered, 100, &seals_only));
    assert!(!is_accepted(&entered, FILES_BYTES, &seals_only));
    assert!(is_accepted(&entered, FILES_BYTES, &call_backs));

    entered.ticket = None;
    assert!(is_accepted(&entered, FILES_BYTES, &seals_only));
}

#[test]
fn missing_files_are_explained_by_their_real_cause() {
    let message = |total, uploads: &[Result<(), CallFailure>]| {
        let counts = FileCounts {
            total,
            small: 1,
            large: 2,
        };
        missing_files_warning(&counts, uploads).map(|warning| warning.to_string())
    };

    let refused = || Err(CallFailure::Refused(Refusal::NotFound("it".to_owned())));
    assert_eq!(message(3, &[Ok(()), Ok(())]), None);
    for (message, kept, cause) in [
        (message(4, &[Ok(()), Ok(())]), "3 of", "32 MiB"),
        (message(3, &[]), "1 of", "has already ended"),
        (message(3, &[Ok(()), refused()]), "2 of", "not accepted"),
        (
            message(4, &[refused(), Err(timeout())]),
            "1 of",
            "timed out",
        ),
    ] {
        let message = message.expect("a warning");
        assert!(
            message.contains(kept) && message.contains(cause),
            "{message}"
        );
    }
}

#[test]
fn a_recipient_of_other_authorities_is_warned_about() {
    let mut request = signed_order().request;
    let sample = include_str!("../../../../../config/trust.toml");
    let mut trust: TrustFile = toml::from_str(sample).expect("the sample");
    let section = &mut trust.jurisdictions[0];
    request.jurisdiction = section.jurisdiction;
    request.recipient.name = section.recipients[0].name.clone();
    section.recipients[0].authorities = Some([request.authority.clone()].into());
    assert!(recipient_warning(&trust, &request).is_none());
    request.authority = "another-court".parse().expect("a name");
    let warning = recipient_warning(&trust, &request).expect("a warning");
    assert_eq!(warning.code(), "recipient_not_allowed");
}

#[test]
fn an_outage_while_sealing_is_not_an_alarm() {
    let error = SealOrderError::Certificate(CertificatesError::Call(timeout()));
    let failure = Failure::from(SubmissionError::Seal(error));
    assert_eq!(failure.kind, FailureKind::Unreachable, "{failure}");
}

#[test]
fn an_account_id_that_looks_like_a_national_number_or_an_address_gets_a_warning() {
    let mut entered = signed_order();
    assert!(doubtful_accounts_warning(&entered).is_none());
    let subjects = ["0171 3920077", "203.0.113.60, Port 43210", "+491713920077"];
    entered
        .document
        .accounts
        .extend(subjects.map(str::to_owned));
    let warning = doubtful_accounts_warning(&entered);
    assert_matches!(warning, Some(Warning::DoubtfulAccounts(2)));
}

#[test]
fn a_file_that_does_not_fit_beside_the_earlier_ones_is_not_checked_for_a_seal() {
    let files = [
        vec![1; FILES_BYTES],
        vec![2; FILES_BYTES / 2],
        vec![3; FILES_BYTES / 2],
        vec![4; 100],
    ];
    let small = small_files(&signed_order(), &files);
    assert!(small.iter().eq([&files[1], &files[3]]));
}

#[test]
fn only_a_request_for_nothing_but_a_disclosed_last_address_is_a_repeat() {
    let ordinary = signed_order().request;
    let mut last_address = ordinary.clone();
    let mut properties = RequestProperties::under_keys(1);
    properties.is_for_last_address = true;
    properties.bind(&mut last_address, [1; 32]);

    let mut with_number = last_address.clone();
    let mut line = with_number.scope[0].clone();
    line.categories = vec![Category::Phone];
    with_number.scope.push(line);

    let mut earlier = in_review(last_address.clone(), Awaited::Recipient);
    assert!(!repeats_last_address(&last_address, None));
    assert!(!repeats_last_address(&last_address, Some(&earlier)));

    earlier.state = RequestState::Delivered;
    assert!(repeats_last_address(&last_address, Some(&earlier)));
    assert!(!repeats_last_address(&with_number, Some(&earlier)));
    assert!(!repeats_last_address(&ordinary, Some(&earlier)));
}
